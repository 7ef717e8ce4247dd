"""The simulated network: links, name resolution, reachability, and firewalls."""
