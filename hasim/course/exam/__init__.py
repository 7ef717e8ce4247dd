"""The exam: four tasks whose details follow from a number that the teacher chooses.

Names, addresses, nodes and faults are drawn, so what solves the tasks of one number does not solve those of another.
The slips (known misconceptions) are for the teacher's table, and for practising.
"""

from __future__ import annotations

from functools import cache
from typing import Final

from hasim.course.exam import build_site, fencing, rolling_reboot, troubleshooting
from hasim.course.exercise import TaskExercise

PRACTICE_EXAM: Final = 1
"""The number of the exam if nobody has chosen one."""


@cache
def build_exam(number: int) -> tuple[TaskExercise, ...]:
    """The tasks of the exam with that number, the same ones on every machine."""
    return tuple(module.build_task(number) for module in (build_site, troubleshooting, fencing, rolling_reboot))
