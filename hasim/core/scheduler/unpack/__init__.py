"""Unpack the options, nodes, resources, and constraints of a CIB into the working set."""
