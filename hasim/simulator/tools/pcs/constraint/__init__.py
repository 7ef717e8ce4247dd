"""The commands of `pcs constraint`."""
