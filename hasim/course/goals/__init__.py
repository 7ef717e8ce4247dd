"""The conditions that goals are made of."""
