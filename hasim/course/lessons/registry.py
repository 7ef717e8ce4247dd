"""Look up activities by id: those of the built-in lessons, the built-in incidents, and an instructor's."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from functools import cache
from typing import Final

from hasim.course.activities.factory import Activity, build_activity, build_task, classify_table
from hasim.course.activities.incidents import INCIDENT_PREFIX
from hasim.course.activities.revisions import list_graded_ids, read_revisions
from hasim.course.activities.task import Task
from hasim.course.errors import describe_unknown
from hasim.course.lessons.compiled import load_builtin
from hasim.course.variants import Table

PRACTICE_EXAM: Final = 1
"""The default exam number."""
_registered: dict[str, Table] = {}
_registered_archives: dict[str, Table] = {}


def register_activities(tables: Mapping[str, Table], archive: Table | None = None) -> None:
    """Make the compiled activities of an instructor's lesson, and their earlier revisions, available by id."""
    _registered.update(tables)
    _registered_archives.update(dict.fromkeys(tables, archive or {}))


def find_revisions(name: str) -> dict[str, Table]:
    """Return the tables of a graded activity by revision, oldest first, even if it has been removed."""
    if name in _registered:
        return read_revisions({"activities": _registered, "revisions": _registered_archives[name]}, name)
    # An activity that has moved leaves its earlier revisions in another lesson, so read its present lesson last.
    lessons = sorted(load_builtin().values(), key=lambda lesson: name in lesson["activities"])
    revisions: dict[str, Table] = {}
    for lesson in lessons:
        revisions |= read_revisions(lesson, name)
    return revisions


@contextmanager
def isolate_registry() -> Iterator[None]:
    """Forget the activities that are registered during the block."""
    previous = dict(_registered)
    try:
        yield
    finally:
        _registered.clear()
        _registered.update(previous)


def list_gradable_ids() -> list[str]:
    """List the built-in graded activities in course order, including those that have been removed."""
    return list(dict.fromkeys(name for lesson in load_builtin().values() for name in list_graded_ids(lesson)))


def list_tables() -> dict[str, Table]:
    """Return the tables of the built-in activities by id, in course order."""
    return {name: table for lesson in load_builtin().values() for name, table in lesson["activities"].items()}


def list_ids(*kinds: str) -> list[str]:
    """List the ids of the built-in and registered activities for which `classify_table` returns one of `kinds`."""
    tables = list_tables() | _registered
    return [name for name, table in tables.items() if classify_table(table) in kinds]


def get_table(name: str) -> Table:
    """Return the compiled table of an activity, which must not be modified. Raise KeyError if the id is unknown."""
    return _registered.get(name) or list_tables()[name]


def expand_id(name: str) -> str:
    """Return the id for the name of a built-in incident. Return any other name unchanged."""
    incident_id = INCIDENT_PREFIX + name
    return incident_id if incident_id in list_tables() | _registered else name


def require_id(name: str, *kinds: str) -> str:
    """Return the full id of an activity of one of the kinds. Raise KeyError, with the nearest id, if there is none."""
    full_id = expand_id(name)
    known = list_ids(*kinds)
    if full_id not in known:
        raise KeyError(describe_unknown(kinds[0], full_id, (each.removeprefix(INCIDENT_PREFIX) for each in known)))
    return full_id


def load_step(name: str, tools: str = "crm") -> Task:
    """Return a "Your turn" step. Raise KeyError if the id is unknown."""
    return build_task(name, get_table(require_id(name, "step")), tools=tools)


@cache
def load_exercises(exam: int = PRACTICE_EXAM) -> dict[str, Activity]:
    """Return the built-in exercises and questions by id.

    Parameters
    ----------
    exam : int, default 1
        The seed for exam tasks.

    Returns
    -------
    dict of str to Task or Question
        Lesson exercises in lesson order, then exam tasks and the pre/post-test. The dict is cached and must not be
        modified. For incidents, see `list_incidents`.

    Examples
    --------
    >>> list(load_exercises())[:2]
    ['failover/bring-back', 'failover/one-more']
    """
    tables = list_tables().items()
    return {
        name: build_activity(name, table, exam)
        for name, table in tables
        if classify_table(table) in ("exercise", "quiz")
    }


def get_exercise(name: str, exam: int = PRACTICE_EXAM) -> Activity:
    """Return the graded activity with the given id.

    Parameters
    ----------
    name : str
        The id, such as ``"scores/home"``.
    exam : int, default 1
        The seed for exam tasks and other activities that have variants.

    Returns
    -------
    Task or Question
        The activity.

    Raises
    ------
    KeyError
        If the id is unknown. The message names the nearest valid id.

    Examples
    --------
    >>> get_exercise("exam/build", exam=7).setup.metadata
    {'exam': 7}
    """
    name = require_id(name, "exercise", "quiz", "incident")
    return build_activity(name, get_table(name), exam)
