"""The course: exercises that are judged from the state of the model, and grades.

=================== =========================================================================
`Task`              asks to bring a cluster into a state, which is then judged
`Question`          asks what will happen; the model finds out and judges the answer
`Goal`, `Slip`      a condition for the final state, and a known misconception with its hint
`Misreading`        a wrong answer that a known misconception leads to
`Start`             the cluster on which an exercise begins
`find`, `catalogue` the exercises of the lessons by name
`grade`             replays and judges a saved session
=================== =========================================================================

This package uses no widgets. The exercises do not contain their solutions: these are in the tests, so that
learners do not see them.
"""

from hasim.course.exercise import Exercise, Goal, Slip, Task, Verdict
from hasim.course.grading.autograde import Grade, grade
from hasim.course.question import Misreading, Question
from hasim.course.registry import catalogue, find
from hasim.course.start import Start
from hasim.i18n.message import Message

__all__ = [
    "Exercise",
    "Goal",
    "Grade",
    "Message",
    "Misreading",
    "Question",
    "Slip",
    "Start",
    "Task",
    "Verdict",
    "catalogue",
    "find",
    "grade",
]
