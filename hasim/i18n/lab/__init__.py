"""The messages of the Board and its panels."""
