"""The ``crm configure`` level, which edits, verifies, and commits the configuration."""
