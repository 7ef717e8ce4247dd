"""Network servers other than Apache. Each is a single process that listens on the ports in its configuration."""
