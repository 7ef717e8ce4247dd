"""Shows how far each learner of a class is, and who is stuck, from the autosaved sessions in their folders."""

from __future__ import annotations

import unicodedata
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from hasim.course.grading.autograde import Grade
from hasim.i18n import say
from hasim.session.autosave_journal import find
from hasim.session.inputs import SessionError

_WIDEST = 40
"""The greatest width of a cell, in columns of the screen."""
_COLUMNS = ("idle", "learner", "notebook", "done", "open", "last")


@dataclass(frozen=True, slots=True)
class Saved:
    """A session file: its name without the folder, the seconds since it was last written, and its text."""

    name: str
    age: float
    text: str


@dataclass(frozen=True, slots=True)
class Whereabouts:
    """How far a learner is. `idle` are the minutes since the last input, None if there is none.

    `done` of `begun` exercises are done; `open` names the others, each with its misconception if one is recognised.
    """

    learner: str
    idle: float | None = None
    notebook: str = ""
    done: int = 0
    begun: int = 0
    open: tuple[str, ...] = ()
    last: str = ""


def whereabouts(learner: str, files: Iterable[Saved], grade: Callable[[Saved], Grade]) -> Whereabouts:
    """How far a learner is, by the files in the learner's folder. `grade` judges one of them."""
    newest = sorted(files, key=lambda file: file.age)
    if not newest:
        return Whereabouts(learner)
    grades = [found for found in map(grade, newest) if found.exercise]
    still = [
        f"{one.exercise}: {one.misconception}" if one.misconception else one.exercise for one in grades if not one.done
    ]
    notebook = newest[0].name.partition(".")[0]
    done = sum(one.done for one in grades)
    return Whereabouts(learner, newest[0].age / 60, notebook, done, len(grades), tuple(still), _last(newest[0].text))


def _last(text: str) -> str:
    """The last command, saved file or fault."""
    try:
        found = find(text)
    except SessionError:
        return ""
    told = (_told(data) for data in reversed(found.done if found is not None else ()))
    return next(filter(None, told), "")


def _told(data: Any) -> str:
    if not isinstance(data, dict):
        return ""
    return str(data.get("run") or data.get("write") or data.get("fault") or "")


def table(rows: Iterable[Whereabouts], lang: str) -> str:
    """The class as lines of text: learners without sessions first, then those who have been idle for longest."""
    known = sorted(rows, key=lambda row: (row.idle is not None, -(row.idle or 0), row.learner))
    cells = [[say(f"class.{name}", lang) for name in _COLUMNS], *(_cells(row, lang) for row in known)]
    widths = [max(map(_width, column)) for column in zip(*cells, strict=True)]
    return "".join("  ".join(map(_padded, line, widths)).rstrip() + "\n" for line in cells)


def _cells(row: Whereabouts, lang: str) -> list[str]:
    if row.idle is None:
        return ["-", _cut(row.learner), say("class.nothing", lang), "", "", ""]
    done = f"{row.done}/{row.begun}" if row.begun else ""
    return [f"{row.idle:.0f}", *map(_cut, (row.learner, row.notebook, done, "; ".join(row.open), row.last))]


def _cut(text: str) -> str:
    """A text on one line of limited width, without control characters, which could affect the terminal."""
    line = "".join(letter if letter.isprintable() else " " for letter in text)
    while _width(line) > _WIDEST:
        line = line[: _WIDEST - 1 if len(line) > _WIDEST else -2] + "…"
    return line


def _width(text: str) -> int:
    return sum(2 if unicodedata.east_asian_width(letter) in "WF" else 1 for letter in text)


def _padded(text: str, width: int) -> str:
    return text + " " * (width - _width(text))


__all__: Sequence[str] = ["Saved", "Whereabouts", "table", "whereabouts"]
