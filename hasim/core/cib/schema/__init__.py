"""Validate a configuration against the CIB schema."""
