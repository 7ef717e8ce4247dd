"""Lesson exercises. Each module defines a tuple `EXERCISES` in lesson order."""
