"""Questions whose answer is in the logs. The learner answers with an ``echo`` command on any node."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final, NamedTuple

from hasim.cluster.world import World
from hasim.course.errors import ExerciseError
from hasim.linux.programs.system.timespec import parse_log_time
from hasim.replay.inputs import RunAction
from hasim.replay.steps import Step

_TOLERANCE_SECONDS: Final = 1
"""Several daemons log the same event, and the clock can tick between their messages."""
_SECONDS_PER_DAY: Final = 86_400


class LogAnswer(NamedTuple):
    """The words of an answer, and the journal line that has its time."""

    words: tuple[str, ...]
    node: str
    line: str


def find_answer(world: World, match: str | Sequence[str], last: bool = False) -> LogAnswer:
    """Search the journals of all nodes in order of time, and return the time and the groups of a match.

    Each further pattern is searched for from the previous match on. The time is that of the first pattern's first
    match, or of its last match with `last`. Raises ExerciseError if a pattern does not match.
    """
    first, *others = [match] if isinstance(match, str) else match
    lines = [(node, line) for node, machine in world.machines.items() for line in str(machine.journal).splitlines()]
    times = {stamp: parse_log_time(stamp, world.now, world.timezone) for stamp in _list_stamps(lines)}
    lines = sorted((item for item in lines if item[1][:15] in times), key=lambda item: times[item[1][:15]])

    def search(pattern: str, start: int, is_last: bool = False) -> tuple[int, re.Match[str]]:
        indexes = range(start, len(lines))
        for index in reversed(indexes) if is_last else indexes:
            if found := re.search(pattern, lines[index][1]):
                return index, found
        raise ExerciseError(f"no line of the journals matches {pattern!r}")

    index, found = search(first, 0, last)
    node, line = lines[index]
    words = [line[7:15], *found.groups()]
    for pattern in others:
        index, found = search(pattern, index)
        words += found.groups()
    return LogAnswer(tuple(words), node, line)


def _list_stamps(lines: Sequence[tuple[str, str]]) -> set[str]:
    """Return the timestamps. The further lines of a long message have none."""
    return {line[:15] for _, line in lines if re.match(r"[A-Z][a-z]{2} \d\d \d\d:\d\d:\d\d ", line)}


def format_command(words: Sequence[str]) -> str:
    """Return the command that gives an answer."""
    return f"echo {' '.join(words)}"


def format_template(count: int) -> str:
    """Return the command for an answer of `count` words, with placeholders."""
    return format_command(["HH:MM:SS", *["NAME"] * (count - 1)])


def read_answer(history: Sequence[Step]) -> list[str]:
    """Return the words of the last ``echo`` command that contains a time of day."""
    for step in reversed(history):
        action = step.input.action
        if isinstance(action, RunAction) and (echo := re.match(r"\s*echo\s([^>]*)", action.line)):
            # A redirected command prints nothing, but its arguments are still an answer.
            words = (step.result.stdout or echo[1]).replace(",", " ").split()
            if any(_parse_clock(word) is not None for word in words):
                return words
    return []


def matches_answer(given: Sequence[str], expected: Sequence[str]) -> bool:
    """Return whether the words are the expected ones, in any order. A file needs neither its folder nor its suffix.

    >>> matches_answer(["/tmp/pe-warn-0.bz2", "3:10:00"], ["03:09:59", "pe-warn-0"])
    True
    >>> matches_answer(["03:09:57"], ["03:09:59"]), matches_answer(["03:09:57", "03:09:59"], ["03:09:59"])
    (False, False)
    """
    times = [seconds for word in given if (seconds := _parse_clock(word)) is not None]
    names = [word.rpartition("/")[2].removesuffix(".bz2").lower() for word in given if _parse_clock(word) is None]
    if len(times) != 1 or sorted(names) != sorted(word.lower() for word in expected[1:]):
        return False
    error = (times[0] - (_parse_clock(expected[0]) or 0)) % _SECONDS_PER_DAY
    return min(error, _SECONDS_PER_DAY - error) <= _TOLERANCE_SECONDS


def _parse_clock(word: str) -> int | None:
    match = re.fullmatch(r"([0-9]{1,2}):([0-9]{2}):([0-9]{2})(\.[0-9]+)?", word)
    return 3600 * int(match[1]) + 60 * int(match[2]) + int(match[3]) if match else None
