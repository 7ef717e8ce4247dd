"""Plots of a session, drawn with matplotlib and also available as methods of ``session.plot``."""
