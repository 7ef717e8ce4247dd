"""Reusable widgets and HTML renderers. They observe the controller and never import the Board."""
