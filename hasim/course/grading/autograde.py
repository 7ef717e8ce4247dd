"""Grades saved sessions: each is replayed and judged again, whatever the learner's own screen showed."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass, replace
from hashlib import blake2b

from hasim.course.exam import PRACTICE_EXAM
from hasim.course.exercise import Exercise, ExerciseResult, TaskExercise
from hasim.course.registry import load_exercises
from hasim.i18n import translate
from hasim.session import Session, SessionError
from hasim.session.autosave_journal import drop_partial_line
from hasim.session.inputs import SessionInput, SettleAction, WaitAction, format_session_file, parse_session_file
from hasim.session.steps import Step

MAX_INPUTS = 5_000
"""The greatest number of inputs of a session that is replayed; no learner needs more."""


@dataclass(frozen=True, slots=True)
class SessionGrade:
    """The grade of one saved session.

    `goals_met` of `goals` were reached; `points` are 100 for all of them, else the share of what was left to do at the
    start; `misconception` is the name of a recognised one; `inputs` is the number of the learner's inputs, `seconds`
    the simulated time that they took. `work` is a hash of what was done, to be compared with that of others, "" if
    there is nothing to compare. `remark` says why there is nothing to grade, else "".
    """

    learner: str
    exercise: str = ""
    done: bool = False
    goals_met: int = 0
    goals: int = 0
    points: int = 0
    misconception: str = ""
    inputs: int = 0
    seconds: float = 0.0
    fingerprint: str = ""
    remark: str = ""


def grade_session(learner: str, text: str, *, exam: int = PRACTICE_EXAM, lang: str = "en") -> SessionGrade:
    """Grade the text of a session file; `exam` is the number of the exam that the teacher has chosen.

    Errors are described in the grade's remark, in the language `lang`; the only exception that is raised is
    MemoryError.
    """
    found = SessionGrade(learner)
    try:
        if text.count("\n") > MAX_INPUTS:
            return replace(found, remark=translate("grade.long", lang, count=MAX_INPUTS))
        text = drop_partial_line(text)
        head, _ = parse_session_file(text)
        found = replace(found, exercise=str(head.get("exercise", "")))
        exercise = load_exercises(exam).get(found.exercise)
        if exercise is None:
            return replace(found, remark=translate("grade.unknown" if found.exercise else "grade.no-exercise", lang))
        if any(head.get(name) != value for name, value in exercise.setup.metadata.items()):
            return replace(found, remark=translate("grade.other-exam", lang, number=exam))
        own_language = format_session_file({**head, "lang": lang}, ()) + text.lstrip().partition("\n")[2]
        session = Session.loads(own_language)
        if not exercise.setup.is_origin_of(session):
            return replace(found, remark=translate("grade.elsewhere", lang))
        return _evaluate_session(found, exercise, session, lang)
    except SessionError as error:
        return replace(found, remark=translate("grade.no-session", lang, reason=error))
    except MemoryError:
        raise
    except Exception as error:  # files from others can be wrong in unforeseen ways
        return replace(found, remark=translate("grade.fault", lang, reason=f"{type(error).__name__}: {error}"))


def _evaluate_session(found: SessionGrade, exercise: Exercise, session: Session, lang: str) -> SessionGrade:
    verdict = exercise.evaluate(session, str(session.header.get("answer", "")))
    return replace(
        found,
        done=bool(verdict.done),
        goals_met=verdict.goals_met,
        goals=len(verdict.goals),
        points=_compute_points(verdict, exercise),
        misconception=verdict.misconception,
        inputs=len(session.history),
        seconds=(session.world.time - session.initial_world.time) / 1000,
        fingerprint=_hash_actions(session.history) if isinstance(exercise, TaskExercise) else "",
        remark=translate("grade.no-answer", lang) if verdict.done is None else "",
    )


def _compute_points(verdict: ExerciseResult, exercise: Exercise) -> int:
    """The points. Goals that are met at the start give none, and losing one costs as much as another goal gives."""
    if verdict.done or not isinstance(exercise, TaskExercise):
        return 100 if verdict.done else 0
    before = exercise.evaluate(exercise.setup.create_session())
    left = len(before.goals) - before.goals_met  # 0 if all goals are met at the start, and the task is to lose none
    return max(0, 100 * (verdict.goals_met - before.goals_met) // left) if left else 0


def _hash_actions(steps: Iterable[Step]) -> str:
    """A hash that is the same for all who did the same things in the same order, however long they waited."""
    actions = (step.input.action for step in steps)
    plain = [SessionInput(each).to_json() for each in actions if not isinstance(each, WaitAction | SettleAction)]
    return blake2b(json.dumps(plain, sort_keys=True).encode(), digest_size=8).hexdigest() if plain else ""
