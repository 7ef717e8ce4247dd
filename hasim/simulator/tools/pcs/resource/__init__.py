"""The commands of `pcs resource`."""
