"""The exam: four tasks whose details are derived from a number chosen by the instructor.

Names, addresses, nodes and faults vary with the number. Each task also requires a value given only in its text, so
no fixed script solves it for every number.
"""

from __future__ import annotations

from functools import cache
from typing import Final

from hasim.course.exam import build_site, fencing, rolling_reboot, troubleshooting
from hasim.course.exercise import TaskExercise

PRACTICE_EXAM: Final = 1
"""The default exam number."""


@cache
def build_exam(number: int) -> tuple[TaskExercise, ...]:
    """Build the tasks for an exam number. The result is the same on every machine."""
    return tuple(module.build_task(number) for module in (build_site, troubleshooting, fencing, rolling_reboot))
