"""Plays a transition on a copy of the CIB, without machines."""
