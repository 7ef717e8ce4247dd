"""Self-contained HTML reports of a session."""
