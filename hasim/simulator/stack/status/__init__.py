"""The observable state of a cluster: node status, service availability, and event records."""
