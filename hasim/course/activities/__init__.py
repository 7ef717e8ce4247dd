"""Tasks and incidents, built from their definitions in a lesson."""
