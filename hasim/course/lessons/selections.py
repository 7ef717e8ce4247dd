"""The exam, the short test, the on-call list, and practice, each of which is a selection of activities."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache
from typing import TYPE_CHECKING, Final

from hasim.course.activities.factory import build_question, build_task
from hasim.course.activities.incidents import INCIDENT_PREFIX
from hasim.course.activities.task import Task
from hasim.course.learner.spaced_repetition import PracticeAttempt, ScheduledReview, schedule_reviews
from hasim.course.lessons.registry import list_ids, list_tables
from hasim.course.questions.quiz import Question
from hasim.course.variants import Table, select_variant

if TYPE_CHECKING:
    import pandas as pd

BEFORE, AFTER = "before", "after"
PHASES: Final = (BEFORE, AFTER)
"""The phases of the short test. They cover the same concepts, but the correct answers differ."""


def _select_topic(topic: str) -> dict[str, Table]:
    return {name: table for name, table in list_tables().items() if name.startswith(f"{topic}/")}


def build_exam(number: int) -> tuple[Task, ...]:
    """Build the tasks for an exam number. The result is the same on every machine."""
    return tuple(build_task(name, table, number) for name, table in _select_topic("exam").items())


def build_test(phase: str) -> tuple[Question, ...]:
    """Build the questions of the short test for one of `PHASES`."""
    return tuple(build_question(name, table) for name, table in _select_topic(phase).items())


@cache
def list_test_ids() -> frozenset[str]:
    """Return the ids of the questions in both phases of the short test."""
    return frozenset(name for phase in PHASES for name in _select_topic(phase))


def select_reviews(attempts: Iterable[PracticeAttempt]) -> list[ScheduledReview]:
    """Schedule the attempted activities that are still available, earliest first."""
    known = list_ids("exercise", "quiz", "incident")
    return [review for review in schedule_reviews(attempts) if review.exercise in known]


def select_incidents() -> dict[str, Table]:
    """Return the tables of the built-in incidents by id, ordered by level and then by lesson."""
    tables = {name: table for name, table in _select_topic("incidents").items() if "trigger" in table}
    return dict(sorted(tables.items(), key=lambda item: (item[1]["level"], item[1]["lesson"])))


def list_incident_ids() -> list[str]:
    """List the ids of `select_incidents` without their prefix."""
    return [name.removeprefix(INCIDENT_PREFIX) for name in select_incidents()]


def list_incidents(lang: str = "en") -> pd.DataFrame:
    """List the built-in incidents.

    Parameters
    ----------
    lang : str, default "en"
        The language of the titles.

    Returns
    -------
    pandas.DataFrame
        One row per incident, easiest first. The columns are ``id``, ``level`` (1 to 3), ``topic``, ``kind`` ("outage",
        "post-mortem", or "risk"), ``lesson`` (the number of the lesson that covers it), and ``title``.

    Examples
    --------
    >>> list_incidents().set_index("id").loc["no-failover", "topic"]
    'constraints'
    """
    import pandas as pd

    columns = ["level", "topic", "kind", "lesson", "title"]
    rows = []
    for name, table in select_incidents().items():
        values = [select_variant(table[column], lang) for column in columns]
        rows.append([name.removeprefix(INCIDENT_PREFIX), *values])
    return pd.DataFrame(rows, columns=["id", *columns])
