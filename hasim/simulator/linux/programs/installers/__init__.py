"""The package managers: front ends for one catalog and one transaction model."""
