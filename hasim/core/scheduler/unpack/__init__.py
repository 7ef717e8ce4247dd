"""Reading the CIB into the working set: options, nodes, resources, constraints."""
