"""Spaced repetition of exercises: the interval grows with each success and resets after a mistake.

Attempts are logged as JSON Lines next to the learner's saved sessions.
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
"""The review intervals in days, for streaks of 1, 2, 3 and more successes."""
LOG_FILE: Final = "practice.jsonl"


@dataclass(frozen=True, slots=True)
class PracticeAttempt:
    """One evaluation of an exercise."""

    exercise: str
    day: date
    solved: bool


@dataclass(frozen=True, slots=True)
class ScheduledReview:
    """The next review of an exercise. `streak` counts the consecutive practice days on which it was solved."""

    exercise: str
    day: date
    last_attempt: date
    streak: int


def schedule_reviews(attempts: Iterable[PracticeAttempt]) -> list[ScheduledReview]:
    """Schedule every attempted exercise, earliest first."""
    by_name: dict[str, list[PracticeAttempt]] = {}
    for attempt in attempts:
        by_name.setdefault(attempt.exercise, []).append(attempt)
    return sorted(
        (_schedule_review(name, history) for name, history in by_name.items()),
        key=lambda review: (review.day, review.exercise),
    )


def _schedule_review(name: str, attempts: Sequence[PracticeAttempt]) -> ScheduledReview:
    streak, last = 0, attempts[-1].day
    for _, same_day in groupby(attempts, key=lambda attempt: attempt.day):
        first, *_ = same_day
        streak = streak + 1 if first.solved else 0  # Only the first attempt of a day counts.
    return ScheduledReview(
        name, last + timedelta(INTERVAL_DAYS[min(max(streak - 1, 0), len(INTERVAL_DAYS) - 1)]), last, streak
    )


def read_attempts(folder: Path) -> list[PracticeAttempt]:
    """Read the attempt log, oldest first, skipping invalid lines."""
    try:
        lines = (folder / LOG_FILE).read_text(encoding="utf-8").splitlines()
    except (OSError, UnicodeDecodeError):
        return []
    attempts = []
    for line in lines:
        try:
            row = json.loads(line)
            attempts.append(PracticeAttempt(str(row["exercise"]), date.fromisoformat(row["day"]), bool(row["good"])))
        except (ValueError, KeyError, TypeError):
            continue
    return attempts


def record_attempt(folder: Path, attempt: PracticeAttempt) -> None:
    """Append to the attempt log. Raises OSError on failure."""
    folder.mkdir(exist_ok=True)
    row = {"exercise": attempt.exercise, "day": attempt.day.isoformat(), "good": attempt.solved}
    with (folder / LOG_FILE).open("a", encoding="utf-8") as file:
        file.write(json.dumps(row) + "\n")
