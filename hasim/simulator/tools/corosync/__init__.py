"""Corosync's command-line tools, one module per program."""
