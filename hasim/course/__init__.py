"""Exercises that are evaluated against the simulated cluster, and their grading.

A `Task` asks the learner to bring a cluster into a given state. A `Question` asks what the cluster will do. Both are
written in a lesson's source file and compiled by ``hasim build``. `get_exercise` and `load_exercises` look them up by
id, `load_task` and `load_incident` start an attempt, and `grade_session` grades a saved one. `grade_submissions`
grades a class.

This package has no widgets; see `hasim.lab.exercise`.
"""

from typing import TYPE_CHECKING

from hasim.course.errors import ExerciseError
from hasim.course.exercise import ExerciseResult, ExerciseSetup
from hasim.course.questions.question import ClusterQuestion
from hasim.util.lazy_imports import defer_imports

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

_MODULES = {
    "Task": "hasim.course.activities.task",
    "SessionGrade": "hasim.course.grading.autograde",
    "grade_session": "hasim.course.grading.autograde",
    "ClassReport": "hasim.course.grading.report",
    "grade_submissions": "hasim.course.grading.report",
    "TaskAttempt": "hasim.course.lessons.attempt",
    "load_incident": "hasim.course.lessons.attempt",
    "load_task": "hasim.course.lessons.attempt",
    "get_exercise": "hasim.course.lessons.registry",
    "load_exercises": "hasim.course.lessons.registry",
    "list_incidents": "hasim.course.lessons.selections",
    "Question": "hasim.course.questions.quiz",
}
# A Board starts without the registry and the grader.
__getattr__, __dir__ = defer_imports(__name__, _MODULES)
