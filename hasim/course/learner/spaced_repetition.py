"""Spaced repetition of exercises: the interval grows with each success and resets after a mistake.

Attempts are logged as JSON Lines next to the learner's saved sessions.
"""

import json
from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from itertools import groupby
from pathlib import Path
from typing import Final

from hasim.host_files import HostStorage

INTERVAL_DAYS: Final = (1, 3, 7, 14, 30, 60)
"""The review intervals in days, for streaks of 1, 2, 3 and more successes."""
LOG_FILE: Final = "practice.jsonl"


@dataclass(frozen=True, slots=True)
class PracticeAttempt:
    """One evaluation of an exercise. `was_helped` means that a hint had revealed the solution."""

    exercise: str
    day: date
    solved: bool
    was_helped: bool = False

    @property
    def status(self) -> str:
        """The outcome: "solved", "helped" or "failed". The last two are misses."""
        if not self.solved:
            return "failed"
        return "helped" if self.was_helped else "solved"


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
    reviews = [_schedule_review(name, history) for name, history in by_name.items()]
    return sorted(reviews, key=lambda review: (review.day, review.exercise))


def _schedule_review(name: str, attempts: Sequence[PracticeAttempt]) -> ScheduledReview:
    """Schedule one exercise. The more practice days in a row it was solved, the longer the interval."""
    streak = 0
    last = attempts[-1].day
    for _, same_day in groupby(attempts, key=lambda attempt: attempt.day):
        first, *_ = same_day
        streak = streak + 1 if first.status == "solved" else 0  # Only the first attempt of a day counts.
    # A miss (a streak of 0) gets the shortest interval, and a long streak stays at the longest.
    level = min(max(streak, 1), len(INTERVAL_DAYS))
    return ScheduledReview(name, last + timedelta(days=INTERVAL_DAYS[level - 1]), last, streak)


def recommend_exercise(topics: Mapping[str, str], attempts: Iterable[PracticeAttempt]) -> str:
    """Choose the next exercise from `topics`, which maps ids to topics, easiest first.

    A miss is followed by a new exercise on its topic, and comes up again after two other exercises.
    """
    statuses = _find_latest_statuses(attempts, topics)
    tried = list(statuses)
    missed = [name for name in tried if statuses[name] != "solved"]
    new = [name for name in topics if name not in statuses]
    if tried and tried[-1] in missed:  # The latest exercise was missed.
        for name in new:
            if topics[name] == topics[tried[-1]]:
                return name
    for name in tried[:-2]:  # At least two other exercises have followed these.
        if name in missed:
            return name
    candidates = new or missed or tried
    return candidates[0]


def _find_latest_statuses(attempts: Iterable[PracticeAttempt], exercises: Container[str]) -> dict[str, str]:
    """Return the status of the latest attempt at each of `exercises`, with the most recent exercise last."""
    statuses: dict[str, str] = {}
    for attempt in attempts:
        if attempt.exercise in exercises:
            statuses.pop(attempt.exercise, None)  # Inserting the key again moves it to the end.
            statuses[attempt.exercise] = attempt.status
    return statuses


def read_attempts(folder: Path | None) -> list[PracticeAttempt]:
    """Read the attempt log, oldest first, skipping invalid lines."""
    try:
        lines = HostStorage().read(str(folder / LOG_FILE)).splitlines() if folder else []
    except OSError:
        return []
    attempts = []
    for line in lines:
        try:
            row = json.loads(line)
            day = date.fromisoformat(row["day"])
            attempts.append(PracticeAttempt(str(row["exercise"]), day, bool(row["good"]), bool(row.get("helped"))))
        except ValueError, KeyError, TypeError:
            continue
    return attempts


def record_attempt(folder: Path, attempt: PracticeAttempt) -> None:
    """Append to the attempt log. Raises OSError on failure."""
    folder.mkdir(exist_ok=True)
    row = {"exercise": attempt.exercise, "day": attempt.day.isoformat(), "good": attempt.solved}
    HostStorage().append(str(folder / LOG_FILE), json.dumps(row | {"helped": attempt.was_helped}) + "\n")
