"""Simulated RPM packages: the catalog, their files and the package manager."""
