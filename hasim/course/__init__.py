"""Exercises that are evaluated against the simulated cluster, and their grading.

A `Task` asks the learner to bring a cluster into a given state. A `Question` asks what the cluster will do. Both are
written in a lesson's source file and compiled by ``hasim build``. `get_exercise` and `load_exercises` look them up by
id, `load_task` and `load_incident` start an attempt, and `grade_session` grades a saved one. `grade_submissions`
grades a class.

This package has no widgets; see `hasim.lab.exercise`.
"""

from importlib import import_module
from typing import TYPE_CHECKING, Any

from hasim.course.errors import ExerciseError
from hasim.course.exercise import ExerciseResult, ExerciseSetup
from hasim.course.questions.question import ClusterQuestion

if TYPE_CHECKING:
    from hasim.course.activities.task import Task
    from hasim.course.grading.autograde import SessionGrade, grade_session
    from hasim.course.grading.report import ClassReport, grade_submissions
    from hasim.course.lessons.attempt import TaskAttempt, load_incident, load_task
    from hasim.course.lessons.registry import get_exercise, load_exercises
    from hasim.course.lessons.selections import list_incidents
    from hasim.course.questions.quiz import Question

__all__ = [
    "ClassReport",
    "ClusterQuestion",
    "ExerciseError",
    "ExerciseResult",
    "ExerciseSetup",
    "Question",
    "SessionGrade",
    "Task",
    "TaskAttempt",
    "get_exercise",
    "grade_session",
    "grade_submissions",
    "list_incidents",
    "load_exercises",
    "load_incident",
    "load_task",
]
_LAZY_NAMES = {
    "lessons.attempt": ("TaskAttempt", "load_incident", "load_task"),
    "grading.autograde": ("SessionGrade", "grade_session"),
    "grading.report": ("ClassReport", "grade_submissions"),
    "questions.quiz": ("Question",),
    "lessons.registry": ("get_exercise", "load_exercises"),
    "lessons.selections": ("list_incidents",),
    "activities.task": ("Task",),
}


def __dir__() -> list[str]:
    """Return the module's names, including the lazily imported ones, for tab completion and the API reference."""
    return sorted({*globals(), *__all__})


def __getattr__(name: str) -> Any:
    """Import the registry and the grader on first use, because a Board starts without them."""
    for module, names in _LAZY_NAMES.items():
        if name in names:
            return getattr(import_module(f"{__name__}.{module}"), name)
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
