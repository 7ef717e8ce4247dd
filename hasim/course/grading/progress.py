"""Shows how far each learner of a class is, and who is stuck, from the autosaved sessions in their folders."""

from __future__ import annotations

import unicodedata
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from hasim.course.grading.autograde import SessionGrade
from hasim.i18n import translate
from hasim.session.autosave_journal import parse_journal
from hasim.session.inputs import SessionError

_MAX_CELL_WIDTH = 40
"""The greatest width of a cell, in columns of the screen."""
_COLUMNS = ("idle", "learner", "notebook", "done", "open", "last")


@dataclass(frozen=True, slots=True)
class SavedSessionFile:
    """A session file: its name without the folder, the seconds since it was last written, and its text."""

    name: str
    age: float
    text: str


@dataclass(frozen=True, slots=True)
class LearnerProgress:
    """How far a learner is. `idle` are the minutes since the last input, None if there is none.

    `done` of `begun` exercises are done; `open` names the others, each with its misconception if one is recognised.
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
    """How far a learner is, by the files in the learner's folder. `grade` judges one of them."""
    newest = sorted(files, key=lambda file: file.age)
    if not newest:
        return LearnerProgress(learner)
    grades = [found for found in map(grade, newest) if found.exercise]
    still = [
        f"{one.exercise}: {one.misconception}" if one.misconception else one.exercise for one in grades if not one.done
    ]
    notebook = newest[0].name.partition(".")[0]
    done = sum(one.done for one in grades)
    return LearnerProgress(
        learner, newest[0].age / 60, notebook, done, len(grades), tuple(still), _find_last_action(newest[0].text)
    )


def _find_last_action(text: str) -> str:
    """The last command, saved file or fault."""
    try:
        found = parse_journal(text)
    except SessionError:
        return ""
    told = (_describe_input(data) for data in reversed(found.done if found is not None else ()))
    return next(filter(None, told), "")


def _describe_input(data: Any) -> str:
    if not isinstance(data, dict):
        return ""
    return str(data.get("run") or data.get("write") or data.get("fault") or "")


def format_progress_table(rows: Iterable[LearnerProgress], lang: str) -> str:
    """The class as lines of text: learners without sessions first, then those who have been idle for longest."""
    known = sorted(rows, key=lambda row: (row.idle_minutes is not None, -(row.idle_minutes or 0), row.learner))
    cells = [[translate(f"class.{name}", lang) for name in _COLUMNS], *(_format_row(row, lang) for row in known)]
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
    """A text on one line of limited width, without control characters, which could affect the terminal."""
    line = "".join(letter if letter.isprintable() else " " for letter in text)
    while _measure_width(line) > _MAX_CELL_WIDTH:
        line = line[: _MAX_CELL_WIDTH - 1 if len(line) > _MAX_CELL_WIDTH else -2] + "…"
    return line


def _measure_width(text: str) -> int:
    return sum(2 if unicodedata.east_asian_width(letter) in "WF" else 1 for letter in text)


def _pad(text: str, width: int) -> str:
    return text + " " * (width - _measure_width(text))


__all__: Sequence[str] = ["LearnerProgress", "SavedSessionFile", "format_progress_table", "summarize_progress"]
