"""What the commands have in common: exit statuses, errors and progress on standard error, the time zone."""

from __future__ import annotations

import os
import re
import sys
import time
from datetime import UTC, datetime, tzinfo
from typing import TYPE_CHECKING
from zoneinfo import ZoneInfo

from hasim.host_files import read_text

if TYPE_CHECKING:
    from hasim.importers import ImportedConfig

OK, ERROR, UNIMPLEMENTED, USAGE, DATA, NO_INPUT, INTERNAL_ERROR, CANNOT_WRITE, CONFIG = 0, 1, 3, 64, 65, 66, 70, 73, 78
INTERRUPTED = 130
LOG_INTERVAL = 10
"""Seconds between two lines in a log that say how far a command has come."""


def fail(line: str, status: int) -> int:
    """Print an error and return the exit status."""
    print(escape_control_characters(f"hasim: {line}"), file=sys.stderr)
    return status


def escape_control_characters(text: str) -> str:
    r"""Make foreign text safe to print on this terminal: control characters are shown like ``\x1b``."""
    return re.sub(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]", lambda found: f"\\x{ord(found[0]):02x}", text)


def load_config(path: str, lang: str, *, runs: bool = True) -> ImportedConfig:
    """Take in a configuration; what of it is missing, and for what stand-ins act if it `runs`, is told on stderr."""
    from hasim.importers import parse_config

    taken = parse_config(read_text(path))
    for line in taken.list_warnings(lang, runs=runs):
        print(escape_control_characters(line if line.startswith(" ") else f"{path}: {line}"), file=sys.stderr)
    return taken


class ProgressBar:
    """Prints progress on standard error: one line that is overwritten on a terminal, else a line every 50 steps."""

    def __init__(self, verb: str) -> None:
        self._verb = verb

    def __call__(self, done: int, of: int) -> None:
        if sys.stderr.isatty():
            print(f"\rhasim {self._verb} {done} of {of}", end="\n" if done == of else "", file=sys.stderr, flush=True)
        elif done == of or done % 50 == 0:
            print(f"hasim {self._verb} {done} of {of}", file=sys.stderr, flush=True)


class StatusLine:
    """Says on standard error what is being done: on a terminal in one line that is overwritten, else now and then."""

    def __init__(self) -> None:
        self._begun = self._last = time.monotonic()

    def __call__(self, words: str) -> None:
        now = time.monotonic()
        minutes, seconds = divmod(int(now - self._begun), 60)
        if sys.stderr.isatty():
            print(f"\r{minutes}:{seconds:02} {words}\x1b[K", end="", file=sys.stderr, flush=True)
        elif now > self._last + LOG_INTERVAL:
            self._last = now
            print(f"{minutes}:{seconds:02} {words}", file=sys.stderr, flush=True)

    def end(self) -> None:
        """Makes room for the answer."""
        if sys.stderr.isatty():
            print("\r\x1b[K", end="", file=sys.stderr, flush=True)


class Deadline:
    """Whether there is time left; it begins to run with the first question."""

    def __init__(self, seconds: float) -> None:
        self._seconds = seconds
        self._end: float | None = None

    def __call__(self) -> bool:
        if self._end is None:
            self._end = time.monotonic() + self._seconds
        return time.monotonic() < self._end


def get_local_timezone() -> tzinfo:
    """The time zone of the real machine, found as the real tools do: TZ, then /etc/localtime."""
    name = os.environ.get("TZ", "").lstrip(":")
    try:
        if name:
            return ZoneInfo(name)
        with open("/etc/localtime", "rb") as file:
            return ZoneInfo.from_file(file)
    except (OSError, ValueError):
        return datetime.now().astimezone().tzinfo or UTC
