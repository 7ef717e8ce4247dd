"""SAP agents. SAP instances and databases are assumed to be installed on every node."""
