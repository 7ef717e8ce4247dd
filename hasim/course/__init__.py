"""The course: exercises that are judged from the state of the model, and grades.

=================== =========================================================================
`TaskExercise`              asks to bring a cluster into a state, which is then judged
`QuizExercise`          asks what will happen; the model finds out and judges the answer
`TaskGoal`, `Misconception`      a condition for the final state, and a known misconception with its hint
`Distractor`        a wrong answer that a known misconception leads to
`ExerciseSetup`             the cluster on which an exercise begins
`get_exercise`, `load_exercises` the exercises of the lessons by name
`grade_session`             replays and judges a saved session
=================== =========================================================================

This package uses no widgets. The exercises do not contain their solutions: these are in the tests, so that
learners do not see them.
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
