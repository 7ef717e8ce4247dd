"""When an exercise comes back: after days that grow as long as it is solved, from the next day on after a mistake.

What was done is kept beside the learner's sessions, a line for each check, so it survives a restart and moves with the
lessons' folder.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from itertools import groupby
from pathlib import Path
from typing import Final

DAYS: Final = (1, 3, 7, 14, 30, 60)
"""Days until an exercise comes back, by how many times in a row it was solved on different days."""
FILE: Final = "practice.jsonl"


@dataclass(frozen=True, slots=True)
class Check:
    """An exercise that was judged on a day; `good` if all its goals were reached, or the answer was right."""

    exercise: str
    day: date
    good: bool


@dataclass(frozen=True, slots=True)
class Due:
    """An exercise and the day on which it comes back. `times` is how often in a row it has been solved."""

    exercise: str
    day: date
    last: date
    times: int


def schedule(checks: Iterable[Check]) -> list[Due]:
    """Every exercise that was solved or tried, the one that is due first at the head."""
    by_name: dict[str, list[Check]] = {}
    for each in checks:
        by_name.setdefault(each.exercise, []).append(each)
    return sorted((_due(name, found) for name, found in by_name.items()), key=lambda due: (due.day, due.exercise))


def _due(name: str, checks: Sequence[Check]) -> Due:
    times, last = 0, checks[-1].day
    for _, of_day in groupby(checks, key=lambda each: each.day):
        first, *_ = of_day
        times = times + 1 if first.good else 0  # what was found only after a mistake is not known yet
    return Due(name, last + timedelta(DAYS[min(max(times - 1, 0), len(DAYS) - 1)]), last, times)


def read(folder: Path) -> list[Check]:
    """The checks noted in the folder, oldest first; lines that make no sense are left out."""
    try:
        lines = (folder / FILE).read_text(encoding="utf-8").splitlines()
    except (OSError, UnicodeDecodeError):
        return []
    found = []
    for line in lines:
        try:
            row = json.loads(line)
            found.append(Check(str(row["exercise"]), date.fromisoformat(row["day"]), bool(row["good"])))
        except (ValueError, KeyError, TypeError):
            continue
    return found


def note(folder: Path, check: Check) -> None:
    """Add a check. Raises OSError if that is impossible."""
    folder.mkdir(exist_ok=True)
    row = {"exercise": check.exercise, "day": check.day.isoformat(), "good": check.good}
    with (folder / FILE).open("a", encoding="utf-8") as file:
        file.write(json.dumps(row) + "\n")
