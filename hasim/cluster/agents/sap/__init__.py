"""Agents for SAP. SAP's programs cannot be installed here: instances and databases count as installed on every node."""
