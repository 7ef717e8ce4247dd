"""Parser for times as systemd accepts them: ``09:30``, ``2026-11-23 09:30:10``, ``yesterday``, ``-5min``."""

import re
from datetime import datetime, timedelta

from hasim.simulator.linux.time_formats import MONTHS, to_local_time

_UNITS = {
    "s": 1, "sec": 1, "second": 1, "m": 60, "min": 60, "minute": 60, "h": 3600, "hr": 3600, "hour": 3600,
    "d": 86400, "day": 86400, "w": 604800, "week": 604800,
}  # fmt: skip
_SPAN = re.compile(r"(?<!\d)(\d+(?:\.\d+)?)\s*([a-z]+)\s*", re.I)
_POINT = re.compile(r"(?:(\d{4})-(\d\d?)-(\d\d?))?[ T]?(?:(\d\d?):(\d\d)(?::(\d\d))?)?")
_DAYS = {"yesterday": -1, "today": 0, "tomorrow": 1}


def parse_timespec(text: str, now: float, timezone: str) -> float | None:
    """Parse a systemd time specification into epoch seconds, or return None."""
    text = text.strip()
    local_now = to_local_time(now, timezone)
    if text == "now":
        return now
    if text in _DAYS:
        return (_midnight(local_now) + timedelta(days=_DAYS[text])).timestamp()
    if re.fullmatch(r"@\d+(\.\d+)?", text):
        return float(text[1:])
    if text.endswith(" ago") or text[:1] in ("-", "+"):
        span = _parse_span(text.removesuffix(" ago").lstrip("+-"))
        return None if span is None else now + (span if text.startswith("+") else -span)
    return _parse_timestamp(text, local_now)


def _midnight(moment: datetime) -> datetime:
    return moment.replace(hour=0, minute=0, second=0, microsecond=0)


def _parse_span(text: str) -> float | None:
    pieces = _SPAN.findall(text)
    if not pieces or _SPAN.sub("", text).strip():
        return None
    units = [_UNITS.get(unit.lower(), _UNITS.get(unit.lower().removesuffix("s"))) for _, unit in pieces]
    if any(unit is None for unit in units):
        return None
    return sum(float(number) * (unit or 0) for (number, _), unit in zip(pieces, units, strict=True))


def _parse_timestamp(text: str, base: datetime) -> float | None:
    match = _POINT.fullmatch(text)
    if match is None or not text:
        return None
    year, month, day, hour, minute, second = (int(group) if group else None for group in match.groups())
    try:
        if year is not None:
            base = base.replace(year=year, month=month or 1, day=day or 1)
        return _midnight(base).replace(hour=hour or 0, minute=minute or 0, second=second or 0).timestamp()
    except ValueError:
        return None


def parse_log_time(line: str, now: float, timezone: str) -> float:
    """Parse the timestamp of a journal line such as ``May 03 09:46:48`` into epoch seconds.

    Use the most recent year that does not put the time in the future.
    """
    local_now = to_local_time(now, timezone)
    hour, minute, second = (int(part) for part in line[7:15].split(":"))
    month, day = MONTHS.index(line[:3]) + 1, int(line[4:6])
    for year in (local_now.year, *range(local_now.year - 1, local_now.year - 5, -1)):
        try:
            candidate = local_now.replace(
                year=year, month=month, day=day, hour=hour, minute=minute, second=second, microsecond=0
            ).timestamp()
        except ValueError:  # 29 February in a year that is not a leap year
            continue
        if candidate <= now:
            break
    return candidate
