"""Timestamp formats of logs and system tools."""

import re
import struct
from contextlib import suppress
from datetime import datetime, tzinfo
from io import BytesIO
from math import floor
from unicodedata import normalize
from zoneinfo import ZoneInfo

from hasim.util.caching import cache_by_value

DAYS = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")
MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")


_ABBREVIATION = r"(?:[A-Za-z]{3,}|<[A-Za-z0-9+-]{3,}>)"
_OFFSET = r"[+-]?\d{1,2}(?::\d\d){0,2}"
_POSIX_ZONE = re.compile(rf"(?P<standard>{_ABBREVIATION}{_OFFSET})(?P<summer>{_ABBREVIATION}(?:{_OFFSET})?)?", re.ASCII)
_DEFAULT_RULES = ",M3.2.0,M11.1.0"
"""The daylight saving rules that the C library assumes if ``TZ`` gives none."""


@cache_by_value(256)
def get_timezone(name: str) -> tzinfo:
    """Return the time zone with a name such as ``Asia/Tokyo`` or ``JST-9``; raise ValueError for an unknown one."""
    # The tzdata fallback imports the name's folders as packages, which fails in many ways.
    with suppress(KeyError, ValueError, OSError, TypeError, ImportError, RecursionError):
        return ZoneInfo(name)
    with suppress(ValueError):
        if match := _POSIX_ZONE.match(name):
            return _parse_posix_zone(name + (_DEFAULT_RULES if match["summer"] and "," not in name else ""))
    raise ValueError(f"unknown time zone {name!r}")


def _parse_posix_zone(text: str) -> tzinfo:
    """Parse a POSIX time zone by passing it to zoneinfo as the footer of an empty TZif file (RFC 8536)."""
    if not text.isprintable():
        raise ValueError(text)
    block = struct.pack(">4sc15x6llBB4s", b"TZif", b"2", 0, 0, 0, 0, 1, 4, 0, 0, 0, b"UTC")
    zone = ZoneInfo.from_file(BytesIO(2 * block + f"\n{text}\n".encode()), key=text)
    for month in (1, 7):
        datetime(2020, month, 1, tzinfo=zone).utcoffset()  # Raises ValueError for an offset of 24 hours or more.
    return zone


def resolve_tz_variable(value: str) -> str:
    """Return the name for `get_timezone` that a value of ``TZ`` selects. As in the C library, the fallback is UTC.

    >>> [resolve_tz_variable(value) for value in (":Asia/Tokyo", "JST-9", "JST-9!", "Mars/Olympus")]
    ['Asia/Tokyo', 'JST-9', 'JST-9', 'UTC']
    """
    name = value.removeprefix(":")
    candidates = [name]
    if match := _POSIX_ZONE.match(name):
        candidates += [match[0], match["standard"]]
    for candidate in candidates:
        with suppress(ValueError):
            get_timezone(candidate)
            return candidate
    return "UTC"


def to_local_time(epoch: float, name: str) -> datetime:
    """Convert epoch seconds to a datetime in the given time zone."""
    return datetime.fromtimestamp(epoch, get_timezone(name))


def format_syslog_time(epoch: float, name: str) -> str:
    """Format a time like syslog: ``May  3 09:46:48``."""
    return _format_log_time(floor(epoch), name, "2d")


def format_journal_time(epoch: float, name: str) -> str:
    """Format a time like journalctl: ``May 03 09:46:48``."""
    return _format_log_time(floor(epoch), name, "02d")


@cache_by_value(8)
def _format_log_time(second: int, name: str, day_format: str) -> str:
    moment = to_local_time(second, name)
    return f"{MONTHS[moment.month - 1]} {moment.day:{day_format}} {moment:%H:%M:%S}"


def format_systemd_time(epoch: float, name: str) -> str:
    """Format a time like ``systemctl status``: ``Sun 2020-05-03 09:46:48 JST``."""
    moment = to_local_time(epoch, name)
    return f"{DAYS[moment.weekday()]} {moment:%Y-%m-%d %H:%M:%S} {moment.tzname()}"


def format_date(epoch: float, name: str) -> str:
    """Format a time like ``date`` in the C locale: ``Sun May  3 09:46:48 JST 2020``."""
    moment = to_local_time(epoch, name)
    day = f"{DAYS[moment.weekday()]} {MONTHS[moment.month - 1]} {moment.day:2d}"
    return f"{day} {moment:%H:%M:%S} {moment.tzname()} {moment.year}"


def find_time_of_day(text: str) -> int | None:
    """Return the first time of day in a text as seconds since midnight, or None if there is none with seconds.

    >>> [find_time_of_day(text) for text in ("2026-03-22T01:00:05.2+09:00", "1:00:05 PM", "01.00.05", "01:00")]
    [3605, 46805, 3605, None]
    """
    text = normalize("NFKC", text).strip().lower()
    match = re.search(r"(?<![\d:])(\d\d?) ?[:h時] ?([0-5]?\d) ?[:m分] ?([0-5]?\d)(?!\d)", text)
    # Within a longer text, these forms could be a version, a date, or a process ID.
    match = match or re.fullmatch(r"(\d\d?)[-. ]?([0-5]\d)[-. ]?([0-5]\d)", text)
    if match is None:
        return None
    hours, minutes, seconds = map(int, match.groups())
    if half := re.match(r"[.\d ]*([ap])\.?m\b", text[match.end() :]) or re.search("午([前後])", text):
        hours = hours % 12 + (12 if half[1] in "p後" else 0)
    return 3600 * hours + 60 * minutes + seconds
