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

INTERVAL_DAYS: Final = (1, 3, 7, 14, 30, 60)
"""Days until an exercise comes back, by how many times in a row it was solved on different days."""
LOG_FILE: Final = "practice.jsonl"


@dataclass(frozen=True, slots=True)
class PracticeAttempt:
    """An exercise that was judged on a day; `good` if all its goals were reached, or the answer was right."""

    exercise: str
    day: date
    solved: bool


@dataclass(frozen=True, slots=True)
class ScheduledReview:
    """An exercise and the day on which it comes back. `times` is how often in a row it has been solved."""

    exercise: str
    day: date
    last_attempt: date
    streak: int


def schedule_reviews(checks: Iterable[PracticeAttempt]) -> list[ScheduledReview]:
    """Every exercise that was solved or tried, the one that is due first at the head."""
    by_name: dict[str, list[PracticeAttempt]] = {}
    for each in checks:
        by_name.setdefault(each.exercise, []).append(each)
    return sorted(
        (_schedule_review(name, found) for name, found in by_name.items()), key=lambda due: (due.day, due.exercise)
    )


def _schedule_review(name: str, checks: Sequence[PracticeAttempt]) -> ScheduledReview:
    times, last = 0, checks[-1].day
    for _, of_day in groupby(checks, key=lambda each: each.day):
        first, *_ = of_day
        times = times + 1 if first.solved else 0  # what was found only after a mistake is not known yet
    return ScheduledReview(
        name, last + timedelta(INTERVAL_DAYS[min(max(times - 1, 0), len(INTERVAL_DAYS) - 1)]), last, times
    )


def read_attempts(folder: Path) -> list[PracticeAttempt]:
    """The checks noted in the folder, oldest first; lines that make no sense are left out."""
    try:
        lines = (folder / LOG_FILE).read_text(encoding="utf-8").splitlines()
    except (OSError, UnicodeDecodeError):
        return []
    found = []
    for line in lines:
        try:
            row = json.loads(line)
            found.append(PracticeAttempt(str(row["exercise"]), date.fromisoformat(row["day"]), bool(row["good"])))
        except (ValueError, KeyError, TypeError):
            continue
    return found


def record_attempt(folder: Path, check: PracticeAttempt) -> None:
    """Add a check. Raises OSError if that is impossible."""
    folder.mkdir(exist_ok=True)
    row = {"exercise": check.exercise, "day": check.day.isoformat(), "good": check.solved}
    with (folder / LOG_FILE).open("a", encoding="utf-8") as file:
        file.write(json.dumps(row) + "\n")
