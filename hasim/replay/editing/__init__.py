"""Changes to the configuration, made now or in an alternative to the session."""
