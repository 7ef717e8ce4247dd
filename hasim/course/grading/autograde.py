"""Grades saved sessions: each is replayed and judged again, whatever the learner's own screen showed."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass, replace
from hashlib import blake2b

from hasim.course.exam import PRACTICE
from hasim.course.exercise import Exercise, Task, Verdict
from hasim.course.registry import catalogue
from hasim.i18n import say
from hasim.session import Session, SessionError
from hasim.session.autosave_journal import whole
from hasim.session.inputs import Input, Settle, Wait, read_lines, write_lines
from hasim.session.steps import Step

MOST_INPUTS = 5_000
"""The greatest number of inputs of a session that is replayed; no learner needs more."""


@dataclass(frozen=True, slots=True)
class Grade:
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
    work: str = ""
    remark: str = ""


def grade(learner: str, text: str, *, exam: int = PRACTICE, lang: str = "en") -> Grade:
    """Grade the text of a session file; `exam` is the number of the exam that the teacher has chosen.

    Errors are described in the grade's remark, in the language `lang`; the only exception that is raised is
    MemoryError.
    """
    found = Grade(learner)
    try:
        if text.count("\n") > MOST_INPUTS:
            return replace(found, remark=say("grade.long", lang, most=MOST_INPUTS))
        text = whole(text)
        head, _ = read_lines(text)
        found = replace(found, exercise=str(head.get("exercise", "")))
        exercise = catalogue(exam).get(found.exercise)
        if exercise is None:
            return replace(found, remark=say("grade.unknown" if found.exercise else "grade.no-exercise", lang))
        if any(head.get(name) != value for name, value in exercise.start.remarks.items()):
            return replace(found, remark=say("grade.other-exam", lang, number=exam))
        own_language = write_lines({**head, "lang": lang}, ()) + text.lstrip().partition("\n")[2]
        session = Session.loads(own_language)
        if not exercise.start.begins(session):
            return replace(found, remark=say("grade.elsewhere", lang))
        return _judged(found, exercise, session, lang)
    except SessionError as error:
        return replace(found, remark=say("grade.no-session", lang, reason=error))
    except MemoryError:
        raise
    except Exception as error:  # files from others can be wrong in unforeseen ways
        return replace(found, remark=say("grade.fault", lang, reason=f"{type(error).__name__}: {error}"))


def _judged(found: Grade, exercise: Exercise, session: Session, lang: str) -> Grade:
    verdict = exercise.judge(session, str(session.head.get("answer", "")))
    return replace(
        found,
        done=bool(verdict.done),
        goals_met=verdict.met,
        goals=len(verdict.marks),
        points=_points(verdict, exercise),
        misconception=verdict.slip,
        inputs=len(session.history),
        seconds=(session.world.time - session.origin.time) / 1000,
        work=_work(session.history) if isinstance(exercise, Task) else "",
        remark=say("grade.no-answer", lang) if verdict.done is None else "",
    )


def _points(verdict: Verdict, exercise: Exercise) -> int:
    """The points. Goals that are met at the start give none, and losing one costs as much as another goal gives."""
    if verdict.done or not isinstance(exercise, Task):
        return 100 if verdict.done else 0
    before = exercise.judge(exercise.start.session())
    left = len(before.marks) - before.met  # 0 if all goals are met at the start, and the task is to lose none
    return max(0, 100 * (verdict.met - before.met) // left) if left else 0


def _work(steps: Iterable[Step]) -> str:
    """A hash that is the same for all who did the same things in the same order, however long they waited."""
    actions = (step.input.action for step in steps)
    plain = [Input(each).to_json() for each in actions if not isinstance(each, Wait | Settle)]
    return blake2b(json.dumps(plain, sort_keys=True).encode(), digest_size=8).hexdigest() if plain else ""
