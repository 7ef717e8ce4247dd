"""Determine the state of each resource on each node from the operation history in the status section."""
