"""`pcs stonith`: fence devices, fencing levels and SBD."""
