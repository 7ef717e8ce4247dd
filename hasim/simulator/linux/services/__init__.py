"""A simulation of systemd and of the services that it starts, such as Apache."""
