"""Assigning each resource to a node."""
