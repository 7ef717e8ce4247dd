"""Exercises whose cluster is generated from a number.

A defect is injected into a fault-tolerant base cluster. Its effect is determined by injecting faults.
"""

from collections.abc import Callable, Mapping
from typing import Final

from hasim.course.exercise import TaskExercise
from hasim.course.generated import weak_spot

TASK_GENERATORS: Final[Mapping[str, Callable[[int], TaskExercise]]] = {weak_spot.NAME: weak_spot.build_task}
"""Maps an exercise id to the function that builds it from a number."""
