"""Lessons in a notebook: opening them, lectures, exercises, predictions."""
