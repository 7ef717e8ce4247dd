"""The state and the commands of a Board. Nothing in this package imports ipywidgets."""
