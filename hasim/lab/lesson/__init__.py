"""Widgets that lesson notebooks call: exercises, practice, demos, the pre/post-test and cluster import."""
