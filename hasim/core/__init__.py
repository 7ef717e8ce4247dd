"""Nodes, quorum, resources, constraints, fail counts, and the scheduler."""
