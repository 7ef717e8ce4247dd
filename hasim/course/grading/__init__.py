"""Grading of saved sessions, the gradebook, and the class progress table."""
