"""matplotlib plots of a session, also available as methods of ``session.plot``."""
