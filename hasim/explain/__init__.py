"""Explains the state of a cluster: what each score is made of, and the true cause of a resource's or a node's state.

======== ==================================================================================================
receipts the receipt of one score: each addition with its cause
cause    one cause: a fact, how it reaches the resource, an edit that removes it, and its remedies
state    what a decision means for a resource, so that two decisions can be compared
finding  finds the possible causes, with a module for each kind
proof    removes causes in a copy of the configuration, and runs the scheduler again
answer   the answer as text and as parts
asking   `why` and `remedies`; `asking_node` has `why_node`
whatif   the smallest changes that bring a resource to a node, each tried
======== ==================================================================================================

The package itself exports only the receipts, so that importing it stays cheap.
"""

from hasim.explain.scores import ScoreBreakdown, break_down_score, describe_fact, describe_score_cause, list_scores

__all__ = ["ScoreBreakdown", "break_down_score", "describe_fact", "describe_score_cause", "list_scores"]
