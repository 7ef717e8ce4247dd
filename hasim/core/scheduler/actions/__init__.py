"""Planning the actions that bring resources to their assigned nodes and roles."""
