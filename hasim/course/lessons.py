"""The lessons of the course: their order, durations, prerequisites and initial clusters."""

from __future__ import annotations

import json
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any, Final

from hasim.course.exercise import ExerciseSetup
from hasim.data import load_toml
from hasim.i18n import Message


@dataclass(frozen=True, slots=True)
class Lesson:
    """An entry of the course index.

    Attributes
    ----------
    name : str
        The notebook's name without its extension, such as ``"05-scores-and-constraints"``.
    title : Message
        The title, without the lesson number.
    minutes : int
        The expected duration, including the exercises.
    topics : tuple of str
        The prefixes of the lesson's exercise ids, such as ``"scores"`` for ``"scores/home"``.
    prerequisite : int or None
        The number of the lesson to take first.
    setup : ExerciseSetup or None
        The initial cluster, or None if the lesson creates its clusters later.
    is_core : bool
        Whether the lesson is on the core path. The other lessons are optional.
    pcs_setup : ExerciseSetup or None
        The initial cluster of the pcs edition, if it differs from `setup`.
    pause_seconds : float
        The simulated time that passes before each cell or click while the cluster is healthy. It can change when a
        monitor operation detects a failure, so check the lesson's text after changing it.
    incidents : tuple of str
        The ids of the incidents in the lesson.
    plots_votes : bool
        Whether the timeline has a strip for the votes.
    """

    name: str
    title: Message
    minutes: int
    topics: tuple[str, ...]
    prerequisite: int | None = None
    setup: ExerciseSetup | None = None
    is_core: bool = False
    pcs_setup: ExerciseSetup | None = None
    pause_seconds: float = 60
    incidents: tuple[str, ...] = ()
    plots_votes: bool = False

    @property
    def number(self) -> int:
        """The lesson number, starting at 1."""
        return int(self.name.partition("-")[0])


def _build_lesson(name: str, table: dict[str, Any]) -> Lesson:
    fields: dict[str, Any] = table | {"title": Message(table["title"])}
    fields |= {key: tuple(table.get(key, ())) for key in ("topics", "incidents")}
    for key in table.keys() & {"setup", "pcs_setup"}:
        fields[key] = ExerciseSetup.from_table(table[key])
    return Lesson(name, **fields)


LESSONS: Final = tuple(_build_lesson(name, table) for name, table in load_toml("lessons").items())
"""All lessons, in order."""


def get_lesson(number: int) -> Lesson:
    """Return the lesson with the given number, or raise ValueError."""
    for lesson in LESSONS:
        if lesson.number == number:
            return lesson
    raise ValueError(f"There is no lesson {number!r}. Give a number from 1 to {len(LESSONS)}.")


@cache
def load_builtin() -> dict[str, Any]:
    """Return the compiled built-in sources by name."""
    paths = sorted(Path(__file__).with_name("compiled").glob("*.lesson.json"))
    return {path.name.partition(".")[0]: json.loads(path.read_bytes()) for path in paths}
