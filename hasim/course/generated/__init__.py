"""Exercises that make their own clusters: another one for every number.

========= ==========================================================================
cluster   a small cluster that survives every single fault
flaws     misconceptions, each of which is built into one
played    which faults a learner has let happen, and what the same faults would do now
weak_spot the exercise: find what takes it down, and mend it
========= ==========================================================================

Nothing here knows an answer: what takes a cluster down is tried, as `hasim check` does.
"""

from collections.abc import Callable, Mapping
from typing import Final

from hasim.course.exercise import TaskExercise
from hasim.course.generated import weak_spot

TASK_GENERATORS: Final[Mapping[str, Callable[[int], TaskExercise]]] = {weak_spot.NAME: weak_spot.build_task}
"""What makes the exercise of a number, by the exercise's name."""
