"""Typed view models and networkx graphs that every renderer reads. This package does not import matplotlib."""
