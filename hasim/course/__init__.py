"""Exercises that are evaluated against the simulated cluster, and their grading.

A `TaskExercise` asks the learner to bring a cluster into a given state. A `QuizExercise` asks a `ClusterQuestion`
about what the cluster will do. `get_exercise` and `load_exercises` look exercises up by id, and `grade_session`
grades
a saved session.

This package has no widgets; see `hasim.lab.exercise`. Solutions are kept in the test suite, out of the learners'
sight.
"""

from hasim.course.exercise import Exercise, ExerciseResult, ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.grading.autograde import SessionGrade, grade_session
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.registry import get_exercise, load_exercises
from hasim.i18n import Message

__all__ = [
    "ClusterQuestion",
    "Distractor",
    "Exercise",
    "ExerciseResult",
    "ExerciseSetup",
    "Message",
    "Misconception",
    "QuizExercise",
    "SessionGrade",
    "TaskExercise",
    "TaskGoal",
    "get_exercise",
    "grade_session",
    "load_exercises",
]
