"""The magics package."""
