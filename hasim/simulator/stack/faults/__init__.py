"""Fault injection, and the shell commands that make a resource fail."""
