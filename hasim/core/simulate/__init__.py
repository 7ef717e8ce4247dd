"""Simulation of a transition on a copy of the CIB, as in ``crm_simulate``."""
