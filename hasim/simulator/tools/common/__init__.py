"""Option parsing, CIB file access, and output formats that the tools share."""
