"""Questions whose answer is in the logs. A session records the answer as ``echo TIME NAME... # answer``."""

import re
import shlex
from collections.abc import Sequence
from contextlib import suppress
from typing import Final, NamedTuple
from unicodedata import normalize

from hasim.course.errors import ExerciseError
from hasim.replay.log.inputs import RunAction
from hasim.replay.log.steps import Step
from hasim.simulator.linux.programs.system.timespec import parse_log_time
from hasim.simulator.linux.time_formats import find_time_of_day
from hasim.simulator.stack.world import World

_TOLERANCE_SECONDS: Final = 1
"""Several daemons log the same event, and the clock can tick between their messages."""
_SECONDS_PER_DAY: Final = 86_400
_MARKER: Final = " # answer"
_OPERATIONS: Final = "start|stop|monitor|promote|demote|migrate_to|migrate_from|reload|notify"
_SYNONYMS: Final = {"start": "starting|起動|開始", "stop": "stopping|停止", "monitor": "monitoring|監視|モニター?"}
_STAMP, _TIME_OF_DAY = slice(0, 15), slice(7, 15)
"""Where a journal line has "Jan 01 09:00:00", and only "09:00:00"."""


class _JournalLine(NamedTuple):
    node: str
    text: str


class LogAnswer(NamedTuple):
    """The time and the names of an answer, and the journal line that has the time."""

    words: tuple[str, ...]
    node: str
    line: str
    times: tuple[str, ...]
    """Every time that the logs give for the event."""
    patterns: tuple[str, ...]
    kinds: dict[str, str]
    """For each kind of name, such as "node", a pattern that matches all names of that kind."""

    def get_kind(self, name: str) -> str:
        """Return the key of `kinds` that describes one of the names, or else "name"."""
        return next((kind for kind, pattern in self.kinds.items() if re.fullmatch(pattern, name)), "name")

    def matches(self, given: Sequence[str]) -> bool:
        """Return whether the fields of an answer are correct. The first has the time, and any can be a pasted line.

        For example, ["09:05:12", "node1"] is compared with `words`, which has the expected time and then the names.
        """
        time, *names = (normalize("NFKC", field) for field in given)  # NFKC converts full-width characters.
        # A pasted line about an earlier event ends with the time of that event: "... at Jan  1 09:05:12 2025".
        recalled = re.search(r" at (\w{3} .*)", time)
        given_time = recalled[1] if recalled else time
        if not any(is_same_time(given_time, each) for each in self.times):
            return False
        # Each expected name must be the only one offered. If the other fields have none, it may be in the first.
        for name in self.words[1:]:
            offered = self._find_names(" ".join(names), name) or self._find_names(time, name)
            if offered != {name.lower()}:
                return False
        return True

    def lacks_only_seconds(self, given: Sequence[str]) -> bool:
        """Return whether an answer has the correct names, and the correct hour and minute without any seconds."""
        time, *names = given
        if find_time_of_day(time) is not None:
            return False
        for each in self.times:
            seconds = (find_time_of_day(each) or 0) % 60
            completed = re.sub(
                r"(?<![\d:])(\d\d?) ?[:時] ?(\d\d?)分?", rf"\1:\2:{seconds:02}", normalize("NFKC", time), count=1
            )
            if self.matches([completed, *names]):
                return True
        return False

    def is_incomplete(self, given: Sequence[str]) -> bool:
        """Return whether an answer leaves fields empty, and the others are correct."""
        fields = [*given, *[""] * (len(self.words) - len(given))]
        return not all(fields) and self.matches(
            [field or word for field, word in zip(fields, self.words, strict=False)]
        )

    def _find_names(self, text: str, name: str) -> set[str]:
        """Return the words of a text that are of the same kind as `name`, such as all node names, in lowercase."""
        # A pasted line can mention two nodes, and the question's pattern selects the one that is meant.
        groups: list[str] = []
        for question_pattern in self.patterns:
            for match in re.finditer(question_pattern, text):
                groups += match.groups()
        if name in groups:
            text = " ".join(groups)
        # Normalize the spelling, and then collect every word of the same kind as the name.
        kind = self.get_kind(name)
        text = re.sub("fail-count-|last-failure-", "", text.lower())  # "fail-count-web" names the resource "web".
        text = re.sub("(?<=[a-z0-9])[\u2010-\u2015\u2212ー]", "-", text)  # Input methods replace the hyphen.
        if kind == "operation":
            for operation, synonyms in _SYNONYMS.items():
                text = re.sub(synonyms, f" {operation} ", text)
        # If the kind is unknown, any word is a candidate. Only whole words count, so "web" is not found in "web-ip".
        pattern = self.kinds.get(kind, rf"{re.escape(name)}|[^\s,]+")
        found = re.findall(rf"(?<![a-z0-9-])(?:{pattern})(?![a-z0-9-])", text, re.IGNORECASE)
        # The other parts of the correct answer are not rival candidates.
        return set(found) - {other.lower() for other in self.words if other != name}


def find_answer(world: World, match: str | Sequence[str], last: bool = False) -> LogAnswer:
    """Search the journals of all nodes in order of time, and return the time and the groups of a match.

    Each further pattern is searched for from the previous match on. The time is that of the first pattern's first
    match, or of its last match with `last`. Raises ExerciseError if a pattern does not match.
    """
    first, *others = [match] if isinstance(match, str) else match
    lines = _merge_journals(world)

    index, found = _search_lines(lines, first, start=0, last=last)
    node, line = lines[index]
    words = [line[_TIME_OF_DAY], *found.groups()]
    times = _list_event_times(line, lines)
    for pattern in others:
        index, found = _search_lines(lines, pattern, start=index)
        words += found.groups()
    return LogAnswer(tuple(words), node, line, tuple(times), (first, *others), _build_name_patterns(world, lines))


def _search_lines(
    lines: Sequence[_JournalLine], pattern: str, start: int, last: bool = False
) -> tuple[int, re.Match[str]]:
    """Return the index and the match of the first or last matching line from `start` on, or raise ExerciseError."""
    indexes = range(start, len(lines))
    if last:
        indexes = indexes[::-1]
    for index in indexes:
        if found := re.search(pattern, lines[index].text):
            return index, found
    raise ExerciseError(f"no line of the journals matches {pattern!r}")


def _list_event_times(line: str, lines: Sequence[_JournalLine]) -> list[str]:
    """List the time of a journal line and, if it reports a failed operation, the time at which that began."""
    times = [line[_TIME_OF_DAY]]
    # Such as "Result of monitor operation for httpd on node1: not running".
    failure = re.search(r"Result of (\S+) operation for (\S+) on (\S+): (?!ok)", line)
    if not failure:
        return times
    # The controller logs when a failed operation ended. The scheduler and the status show when it began.
    operation, resource, node = failure.groups()
    report = re.escape(f"recorded for {operation} of {resource} on {node} at ")
    timestamps = [text[_STAMP] for _, text in lines]
    with suppress(ExerciseError):
        _, reported = _search_lines(lines, f"{report}(.*)", start=timestamps.index(line[_STAMP]))
        times.append(reported[1])
    return times


def _build_name_patterns(world: World, lines: Sequence[_JournalLine]) -> dict[str, str]:
    """Return a regular expression for each kind of name, such as "node", that matches all names of that kind."""
    resources = {name for _, text in lines for name in re.findall(r"operation for (\S+) on ", text)}
    patterns = {"operation": _OPERATIONS, "file": r"pe-[a-z]+-\d+"}
    for kind, names in (("node", set(world.machines)), ("resource", resources)):
        ordered = sorted(names, reverse=True)  # "web2" must be tried before "web".
        patterns[kind] = "|".join(map(re.escape, ordered))
    return patterns


def _merge_journals(world: World) -> list[_JournalLine]:
    """Return the lines of all journals in order of time, except the further lines of long messages."""
    lines = []
    for node, machine in world.machines.items():
        for text in str(machine.journal).splitlines():
            lines.append(_JournalLine(node, text))
    # A message starts with a timestamp such as "Jan 01 09:00:00". Its continuation lines have none.
    stamps = {text[_STAMP] for _, text in lines if re.match(r"[A-Z][a-z]{2} \d\d \d\d:\d\d:\d\d ", text)}
    times = {stamp: parse_log_time(stamp, world.now, world.timezone) for stamp in stamps}
    stamped = [line for line in lines if line.text[_STAMP] in times]
    return sorted(stamped, key=lambda line: times[line.text[_STAMP]])


def format_command(fields: Sequence[str]) -> str:
    """Return the command that records an answer."""
    return f"echo {shlex.join(fields)}{_MARKER}"


def parse_command(line: str) -> list[str]:
    """Return the fields of a result of `format_command`, or an empty list for any other command."""
    if line.startswith("echo ") and line.endswith(_MARKER):
        with suppress(ValueError):  # A quote is not closed.
            return shlex.split(line.removesuffix(_MARKER))[1:]
    return []


def read_answer(history: Sequence[Step]) -> list[str]:
    """Return the fields of the last answer, or an empty list.

    Work that was saved before the answer form existed has the answer in a plain ``echo`` with a time of day.
    """
    fallback: list[str] = []
    for step in reversed(history):
        action = step.input.action
        if not isinstance(action, RunAction):
            continue
        # Such as "echo 09:05:12 node1 > answer.txt". The arguments end at a redirection.
        echo = re.match(r"\s*echo\s(?P<arguments>[^>]*)", action.line)
        if not echo:
            continue
        if fields := parse_command(action.line):  # An answer from the form takes precedence over any plain echo.
            return fields
        # A redirected command prints nothing, but its arguments are still an answer.
        text = step.result.stdout or echo["arguments"]
        words = text.replace(",", " ").split()
        times = [word for word in words if re.search(r"\d:\d\d:\d\d", word)]
        if times and not fallback:
            names = [word for word in words if word not in times]
            fallback = [times[0], *names]
    return fallback


def is_same_time(first: str, second: str) -> bool:
    """Return whether two texts have the same time of day, within the tolerance."""
    one = find_time_of_day(first)
    other = find_time_of_day(second)
    if one is None or other is None:
        return False
    error = (one - other) % _SECONDS_PER_DAY
    return min(error, _SECONDS_PER_DAY - error) <= _TOLERANCE_SECONDS
