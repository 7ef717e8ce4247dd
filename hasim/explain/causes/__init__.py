"""Finds the possible causes of a resource's state; `hasim.explain.counterfactual` then shows which of them are true.

======== ==============================================================
walk     everything that may prevent a resource from running
failed   failed operations
alone    a start that failed because another resource was not there yet
lost     lost nodes: missing votes, and fencing that does not happen
rules    the node attribute that makes a location rule apply
circle   constraints that contradict each other
place    why a resource runs on its node and not on another
restarts why a resource is restarted
======== ==============================================================
"""
