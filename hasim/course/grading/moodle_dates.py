"""Rewrite the dates of a Moodle worksheet, which it writes in the user's language but parses only in English."""

import re
from contextlib import suppress
from datetime import datetime
from functools import cache
from unicodedata import normalize

NO_DATE = "-"
_LANGUAGES = ("de", "fr", "es", "pt", "it", "nl", "sv", "da", "nb", "fi", "pl", "cs", "ru", "tr")
"""Those in which the headings of a roster are known, and which spell the month."""
_ENGLISH = re.compile(r"(Mon|Tues|Wednes|Thurs|Fri|Satur|Sun)day, [ -~]+")
_TIME = re.compile(r"(\d\d?)\s*[:.h時时시]\s*(\d\d)(?::\d\d)?(?=\D*\Z)")
_MORNING = re.compile(r"\d ?a\.? ?m\.?\Z|午前|上午|오전")
_AFTERNOON = re.compile(r"\d ?p\.? ?m\.?\Z|午後|下午|오후")


def convert_date(cell: str) -> str | None:
    """Return a date in a form that Moodle parses, or None if it is not understood.

    Moodle skips a row if the grade has changed after this date, which protects a mark that is newer than the export.
    """
    if cell.strip() in ("", NO_DATE) or _ENGLISH.fullmatch(cell):
        return cell
    text = normalize("NFKC", cell).casefold()
    if not (time := _TIME.search(text)):
        return None
    hour, minute = map(int, time.groups())
    if _AFTERNOON.search(text):
        hour = hour % 12 + 12
    elif _MORNING.search(text):
        hour %= 12
    with suppress(ValueError, OverflowError):
        year, month, day = _read_day(text[: time.start()])
        return datetime(year, month, day, hour, minute).isoformat(" ", "minutes")
    return None


def _read_day(text: str) -> tuple[int, int, int]:
    """Return the year, month, and day. Raise ValueError if they are unclear, as in 1/8/2027."""
    numbers = list(map(int, re.findall(r"\d+", text)))
    if len(numbers) == 3 and numbers[0] > 31:
        year, month, day = numbers
    elif len(numbers) == 3 and re.search(rf"\b{numbers[1]}[月월]", text):
        day, month, year = numbers
    else:
        day, year = sorted(numbers)
        (month,) = {_load_months()[word] for word in re.findall(r"[^\W\d]+", text) if word in _load_months()}
    return year, month, day


@cache
def _load_months() -> dict[str, int]:
    from babel.dates import get_month_names

    return {
        name.casefold(): number
        for language in ("en", *_LANGUAGES)
        for names in (get_month_names("wide", "format", language), get_month_names("wide", "stand-alone", language))
        for number, name in names.items()
    }
