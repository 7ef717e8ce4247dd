"""Execution of shell commands, agent scripts, and tools on a simulated node."""
