"""Modify a CIB by editing elements and name-value pairs, applying patches, and selecting elements by XPath."""
