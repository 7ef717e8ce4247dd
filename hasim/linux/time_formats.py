"""Timestamp formats of logs and system tools."""

from __future__ import annotations

from datetime import datetime, tzinfo
from functools import cache
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

DAYS = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")
MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")


@cache
def get_timezone(name: str) -> tzinfo:
    """Return the time zone with that name, such as ``Asia/Tokyo``; raise ValueError for an unknown one."""
    try:
        return ZoneInfo(name)
    except (ZoneInfoNotFoundError, ValueError, OSError):
        raise ValueError(f"unknown time zone {name!r}") from None


def to_local_time(epoch: float, name: str) -> datetime:
    """Convert epoch seconds to a datetime in the given time zone."""
    return datetime.fromtimestamp(epoch, get_timezone(name))


def format_syslog_time(epoch: float, name: str) -> str:
    """Format a time like syslog: ``May  3 09:46:48``."""
    moment = to_local_time(epoch, name)
    return f"{MONTHS[moment.month - 1]} {moment.day:2d} {moment:%H:%M:%S}"


def format_journal_time(epoch: float, name: str) -> str:
    """Format a time like journalctl: ``May 03 09:46:48``."""
    moment = to_local_time(epoch, name)
    return f"{MONTHS[moment.month - 1]} {moment.day:02d} {moment:%H:%M:%S}"


def format_systemd_time(epoch: float, name: str) -> str:
    """Format a time like ``systemctl status``: ``Sun 2020-05-03 09:46:48 JST``."""
    moment = to_local_time(epoch, name)
    return f"{DAYS[moment.weekday()]} {moment:%Y-%m-%d %H:%M:%S} {moment.tzname()}"


def format_date(epoch: float, name: str) -> str:
    """Format a time like ``date`` in the C locale: ``Sun May  3 09:46:48 JST 2020``."""
    moment = to_local_time(epoch, name)
    day = f"{DAYS[moment.weekday()]} {MONTHS[moment.month - 1]} {moment.day:2d}"
    return f"{day} {moment:%H:%M:%S} {moment.tzname()} {moment.year}"
