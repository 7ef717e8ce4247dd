"""The programs of the base system, for files, text, processes, services, packages and the network."""
