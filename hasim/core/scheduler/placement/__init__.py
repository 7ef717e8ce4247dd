"""Assign each resource to a node."""
