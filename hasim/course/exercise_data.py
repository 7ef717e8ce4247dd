"""Build exercises from their content in ``data/exercises.toml`` and their predicates."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from hasim.course.availability import run_trial
from hasim.course.conditions import Table, build_goal
from hasim.course.exercise import ExerciseError, ExerciseSetup, Misconception, SessionPredicate, TaskExercise, TaskGoal
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.data import load_toml
from hasim.i18n import Message
from hasim.session import Session

_Answer = Callable[[Session, Session], str]
_SEPARATE_KEYS = ("misconceptions", "solution", "pcs_solution", "alternatives", "live")


def load_task(name: str, *, misconceptions: Mapping[str, SessionPredicate], **arguments: Any) -> TaskExercise:
    """Build the task with the id `name`.

    `misconceptions` maps the name of each hint to its predicate, the most specific one first. ``fields`` fills in the
    placeholders of the texts. Other arguments are passed to `TaskExercise`.
    """
    hints, arguments = _load_content(name, arguments)
    _check_names(name, hints, misconceptions)
    known = [Misconception(key, predicate, hints[key]) for key, predicate in misconceptions.items()]
    return TaskExercise(name, misconceptions=known, **arguments)


def load_data_tasks() -> list[TaskExercise]:
    """Build the tasks whose goals and misconceptions are conditions in the data file."""
    return [load_data_task(name) for name, table in load_toml("exercises").items() if "goals" in table]


def load_data_quizzes() -> list[QuizExercise]:
    """Build the quizzes whose question and wrong answers are all in the data file."""
    tables = {name: table for name, table in load_toml("exercises").items() if "question" in table}
    return [
        load_quiz(name) for name, table in tables.items() if table.get("answers", {}).keys() == table["hints"].keys()
    ]


def load_data_task(name: str, **arguments: Any) -> TaskExercise:
    """Build a task from the conditions in its table. `arguments` are passed to `load_task`."""
    table = load_toml("exercises")[name]
    try:
        goals = [build_goal(goal) for goal in table["goals"]]
        trials = [goal["failover"] for goal in table["goals"] if "failover" in goal]
        mistakes = {key: _build_detector(item, goals, trials) for key, item in table["misconceptions"].items()}
        return load_task(name, misconceptions=mistakes, goals=goals, **arguments)
    except (ExerciseError, LookupError, TypeError) as error:
        raise ExerciseError(f"task {name}: {error!r}") from None


def _build_detector(mistake: Table, goals: list[TaskGoal], trials: list[Table]) -> SessionPredicate:
    """Return the predicate of a misconception, which can reuse the results of the goals and their trials."""
    condition = {key: value for key, value in mistake.items() if key not in ("example", "met", "unmet", "problem")}
    expected = [(goals[number - 1], key == "met") for key in ("met", "unmet") for number in mistake.get(key, ())]
    expected += [(build_goal({"text": ""} | condition), True)] if condition else []

    def detect(session: Session) -> bool:
        errors = filter(None, (run_trial(session, **options) for options in trials))
        has_problem = "problem" not in mistake or any(error.key in mistake["problem"] for error in errors)
        return has_problem and all(goal.predicate(session) == met for goal, met in expected)

    return detect


def load_quiz(name: str, *, answers: Mapping[str, _Answer] | None = None, **arguments: Any) -> QuizExercise:
    """Build the quiz with the id `name`.

    `answers` maps the names of distractors to functions that compute their answers, in addition to the fixed answers
    in the data file. Other arguments are passed to `QuizExercise`.
    """
    hints, arguments = _load_content(name, arguments)
    fixed = {key: _return_answer(answer) for key, answer in arguments.pop("answers", {}).items()}
    answers = {**fixed, **(answers or {})}
    _check_names(name, hints, answers)
    if isinstance(arguments["question"], list):
        arguments["question"] = ClusterQuestion(*arguments["question"])
    distractors = [Distractor(key, answers[key], hint) for key, hint in hints.items()]
    return QuizExercise(name, distractors=distractors, **arguments)


def _load_content(name: str, arguments: dict[str, Any]) -> tuple[dict[str, Message], dict[str, Any]]:
    """Return the hints of an exercise, and the rest of its table merged with `arguments`."""
    content = {key: value for key, value in load_toml("exercises")[name].items() if key not in _SEPARATE_KEYS}
    content |= arguments
    fields = content.pop("fields", {})
    hints = {key: Message(text, **fields) for key, text in content.pop("hints").items()}
    content |= {key: Message(content[key], **fields) for key in ("title", "text")}
    if isinstance(content.get("setup"), dict):
        content["setup"] = ExerciseSetup.from_table(content["setup"])
    return hints, content


def _check_names(name: str, hints: Mapping[str, Message], mistakes: Mapping[str, object]) -> None:
    if unmatched := hints.keys() ^ mistakes.keys():
        raise ExerciseError(f"{name}: the hints do not match the known mistakes: {', '.join(sorted(unmatched))}")


def _return_answer(answer: str) -> _Answer:
    return lambda before, after: answer
