"""Explanations that need a running simulation: its machines, history, and commands. Advice is in `advice`."""
