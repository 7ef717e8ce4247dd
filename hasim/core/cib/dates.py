"""ISO 8601 dates, durations and date specifications in rules."""

import re
from calendar import monthrange
from datetime import UTC, datetime, timedelta, timezone, tzinfo

from hasim.core.cib.element import Element
from hasim.core.cib.value_parsing import parse_integer

_DATE = re.compile(
    r"\s*(?:(?P<year>\d{4})-?W(?P<week>\d{2})-?(?P<weekday>\d)|(?P<oyear>\d{4})-?(?P<ordinal>\d{3})(?!\d)"
    r"|(?P<cyear>\d{4})-?(?P<month>\d{2})-?(?P<day>\d{2}))(?:[T ]+(?P<time>.*))?\s*$"
)
_TIME = re.compile(
    r"(?P<hour>\d{2})(?::?(?P<minute>\d{2})(?::?(?P<second>\d{2})(?:[.,]\d*)?)?)?\s*"
    r"(?:(?P<utc>Z)|(?P<sign>[+-])(?P<oh>\d{2}):?(?P<om>\d{2})?)?\s*$"
)


def parse_date(text: str | None, zone: tzinfo = UTC) -> datetime | None:
    """Parse an ISO 8601 date, or return None if it is invalid.

    Calendar (``2005-01-20``), ordinal (``2005-020``), and week dates (``2005-W03-4``) are accepted, with an optional
    time of day and offset. A date without an offset is interpreted in `zone`.

    >>> parse_date("2005-020T12:30").isoformat()
    '2005-01-20T12:30:00+00:00'
    """
    match = _DATE.match(text) if text else None
    if match is None:
        return None
    try:
        day = _read_day(match)
        return _add_time_of_day(day, match["time"], zone)
    except ValueError, OverflowError:
        return None


def _read_day(match: re.Match[str]) -> datetime:
    if match["week"]:
        return datetime.fromisocalendar(int(match["year"]), int(match["week"]), int(match["weekday"]))
    if match["ordinal"]:
        return datetime(int(match["oyear"]), 1, 1) + timedelta(days=int(match["ordinal"]) - 1)
    return datetime(int(match["cyear"]), int(match["month"]), int(match["day"]))


def _add_time_of_day(day: datetime, time: str | None, zone: tzinfo) -> datetime | None:
    """Return `day` at the given time and offset, or None if they are invalid. 24:00 is the start of the next day."""
    if not time:
        return day.replace(tzinfo=zone)
    match = _TIME.match(time)
    if match is None:
        return None
    if match["utc"]:
        zone = UTC
    elif match["sign"]:
        offset = timedelta(hours=int(match["oh"]), minutes=int(match["om"] or 0))
        zone = timezone(-offset if match["sign"] == "-" else offset)
    hour, minute, second = int(match["hour"]), int(match["minute"] or 0), int(match["second"] or 0)
    if hour == 24 and minute == second == 0:
        return (day + timedelta(days=1)).replace(tzinfo=zone)
    return day.replace(hour=hour, minute=minute, second=second, tzinfo=zone)


def add_period(start: datetime, period: Element) -> datetime | None:
    """Add a ``duration`` element to a date, or return None on overflow.

    Years and months are added first and clamped: 31 January plus one month is the last day of February.
    """

    def amount(name: str) -> int:
        return parse_integer(period.get(name)) or 0

    months_since_year_0 = start.year * 12 + start.month - 1 + amount("years") * 12 + amount("months")
    year, month_index = divmod(months_since_year_0, 12)
    month = month_index + 1
    try:
        day = min(start.day, monthrange(year, month)[1])
        shifted = start.replace(year=year, month=month, day=day)
        names = ("weeks", "days", "hours", "minutes", "seconds")
        return shifted + timedelta(**{name: amount(name) for name in names})
    except ValueError, OverflowError:
        return None


def matches_date_spec(moment: datetime, spec: Element) -> bool:
    """Return whether a time, in its own time zone, matches every field of a ``date_spec``."""
    week_year, week, weekday = moment.isocalendar()
    fields = {
        "years": moment.year,
        "months": moment.month,
        "monthdays": moment.day,
        "hours": moment.hour,
        "minutes": moment.minute,
        "seconds": moment.second,
        "yeardays": moment.timetuple().tm_yday,
        "weekyears": week_year,
        "weeks": week,
        "weekdays": weekday,
    }
    return all(_is_in_range(value, spec.attributes[name]) for name, value in fields.items() if name in spec.attributes)


def _is_in_range(value: int, text: str) -> bool:
    """Return whether `value` is in the inclusive range ``n``, ``n-m``, ``n-``, or ``-m``."""
    low_text, dash, high_text = text.partition("-")
    low, high = parse_integer(low_text), parse_integer(high_text)
    if not dash:
        return value == low
    if low is None and high is None:
        return False
    return (low is None or low <= value) and (high is None or value <= high)
