"""The class progress table, built from the learners' autosaved sessions."""

from __future__ import annotations

import unicodedata
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any

from hasim.course.grading.autograde import SessionGrade
from hasim.i18n import translate
from hasim.session.autosave_journal import parse_journal
from hasim.session.inputs import SessionError

_MAX_CELL_WIDTH = 40
"""In terminal columns."""
_COLUMNS = ("idle", "learner", "notebook", "done", "open", "last")


@dataclass(frozen=True, slots=True)
class SavedSessionFile:
    """A session file's base name, age in seconds, and content."""

    name: str
    age: float
    text: str


@dataclass(frozen=True, slots=True)
class LearnerProgress:
    """A row of the progress table. `idle_minutes` is None if the learner has no sessions.

    `unsolved` lists started exercises that are not done, each with its misconception if one was detected.
    """

    learner: str
    idle_minutes: float | None = None
    notebook: str = ""
    done: int = 0
    started: int = 0
    unsolved: tuple[str, ...] = ()
    last_action: str = ""


def summarize_progress(
    learner: str, files: Iterable[SavedSessionFile], grade: Callable[[SavedSessionFile], SessionGrade]
) -> LearnerProgress:
    """Summarize a learner's session files, using `grade` to grade each."""
    newest = sorted(files, key=lambda file: file.age)
    if not newest:
        return LearnerProgress(learner)
    grades = [result for result in map(grade, newest) if result.exercise]
    unsolved = [
        f"{result.exercise}: {result.misconception}" if result.misconception else result.exercise
        for result in grades
        if not result.done
    ]
    notebook = newest[0].name.partition(".")[0]
    done = sum(result.done for result in grades)
    return LearnerProgress(
        learner, newest[0].age / 60, notebook, done, len(grades), tuple(unsolved), _find_last_action(newest[0].text)
    )


def _find_last_action(text: str) -> str:
    """Return the last command, written file or fault."""
    try:
        journal = parse_journal(text)
    except SessionError:
        return ""
    descriptions = (_describe_input(data) for data in reversed(journal.done if journal is not None else ()))
    return next(filter(None, descriptions), "")


def _describe_input(data: Any) -> str:
    if not isinstance(data, dict):
        return ""
    return str(data.get("run") or data.get("write") or data.get("fault") or "")


def format_progress_table(rows: Iterable[LearnerProgress], lang: str) -> str:
    """Format the table with learners without sessions first, then by decreasing idle time."""
    ordered = sorted(rows, key=lambda row: (row.idle_minutes is not None, -(row.idle_minutes or 0), row.learner))
    cells = [[translate(f"class.{name}", lang) for name in _COLUMNS], *(_format_row(row, lang) for row in ordered)]
    widths = [max(map(_measure_width, column)) for column in zip(*cells, strict=True)]
    return "".join("  ".join(map(_pad, line, widths)).rstrip() + "\n" for line in cells)


def _format_row(row: LearnerProgress, lang: str) -> list[str]:
    if row.idle_minutes is None:
        return ["-", _truncate(row.learner), translate("class.nothing", lang), "", "", ""]
    done = f"{row.done}/{row.started}" if row.started else ""
    return [
        f"{row.idle_minutes:.0f}",
        *map(_truncate, (row.learner, row.notebook, done, "; ".join(row.unsolved), row.last_action)),
    ]


def _truncate(text: str) -> str:
    """Truncate text to the cell width and replace control characters, which could affect the terminal."""
    line = "".join(char if char.isprintable() else " " for char in text)
    while _measure_width(line) > _MAX_CELL_WIDTH:
        line = line[: _MAX_CELL_WIDTH - 1 if len(line) > _MAX_CELL_WIDTH else -2] + "…"
    return line


def _measure_width(text: str) -> int:
    return sum(2 if unicodedata.east_asian_width(char) in "WF" else 1 for char in text)


def _pad(text: str, width: int) -> str:
    return text + " " * (width - _measure_width(text))
