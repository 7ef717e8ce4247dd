"""Compiled lessons, their notebooks and checkpoints, and the lookup of activities by id."""
