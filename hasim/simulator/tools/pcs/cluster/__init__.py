"""The commands of `pcs cluster`, `quorum`, `host` and `pcsd`."""
