"""Schedule the actions that move resources to their assigned nodes and roles."""
