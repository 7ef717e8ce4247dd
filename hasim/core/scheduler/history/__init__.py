"""Reading the status section: the state of resources on each node, from their recorded operations."""
