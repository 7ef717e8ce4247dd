"""Ordering the planned actions, and adapting each to the actions that it is ordered after."""
