"""Order the scheduled actions, and update their flags according to the orderings."""
