"""What `hasim availability` answers, without files."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, fields
from math import isfinite
from typing import Any, Final

from hasim.analysis.availability.estimate import Estimate, Interval, availability
from hasim.analysis.availability.failure_rates import DAY, HOUR, YEAR, Rates, plain, read_rates
from hasim.analysis.availability.sensitivity import SETTINGS, varied
from hasim.analysis.formatters.outages_text import width, wrapped
from hasim.i18n import LANGUAGES, join, say
from hasim.importers import Taken

LONG: Final = ["years=", "seconds=", "seed=", "rates=", "vary=", "lang=", "format="]
USAGE_TEXT: Final = (
    "usage: hasim availability FILE [--years N] [--vary SETTING=VALUE,VALUE...] [--rates machine=2y/4h,link=never...]\n"
    "                          [--seconds N] [--seed N] [--lang en|ja] [--format text|json] [-o PICTURE]\n"
    f"SETTING: {', '.join(SETTINGS)}"
)
LEAST: Final = 0.01
"""Causes with a smaller share are not told."""
TEN: Final = 10
_UNITS: Final = (("s", 1.0, 0.0), ("min", 60.0, 60.0), ("h", HOUR, HOUR), ("d", DAY, 2 * DAY), ("y", YEAR, 2 * YEAR))
"""Each unit, its seconds, and from how many on it is used: nobody has to read of "1 days"."""


@dataclass(frozen=True, slots=True)
class Asked:
    """What is asked for; `seconds` is the longest time that all of it may take."""

    years: int = 1000
    seconds: float = 60
    seed: int = 1
    rates: Rates = Rates()  # noqa: RUF009 - it is frozen
    setting: str = ""
    values: tuple[str, ...] = ()
    lang: str = "en"
    format: str = "text"


@dataclass(frozen=True, slots=True)
class Found:
    """The estimate for the configuration as it is, and those for the values of a setting."""

    asked: Asked
    now: Estimate
    others: tuple[tuple[str, Estimate], ...] = ()
    remarks: tuple[str, ...] = ()
    """What somebody has to know of how the configuration was taken in."""

    def rows(self) -> list[tuple[str, Estimate]]:
        """All estimates, each with what it is of."""
        return [(say("years.now", self.asked.lang), self.now), *self.others]


def asked(given: Mapping[str, str]) -> Asked:
    """The options as typed. ValueError, with a reason if there is a better one than the usage."""
    words = {name.removeprefix("--"): value for name, value in given.items()}
    setting, _, values = words.get("vary", "").partition("=")
    found = Asked(
        int(words.get("years", 1000)),
        float(words.get("seconds", 60)),
        int(words.get("seed", 1)),
        read_rates(words.get("rates", "")),
        setting,
        tuple(filter(None, values.split(","))),
        words.get("lang", "en"),
        words.get("format", "text"),
    )
    right = found.years > 0 and found.seconds > 0 and found.lang in LANGUAGES and found.format in ("text", "json")
    if not right or bool(setting) != bool(found.values) or (setting and setting not in SETTINGS):
        raise ValueError
    return found


def estimated(
    taken: Taken, chosen: Asked, limit: Callable[[float], Callable[[], bool]], progress: Callable[[int, int], None]
) -> Found:
    """Play the years of a configuration, and those of its variants; each gets its part of the time.

    `limit` makes a question "is there time left?" of seconds. A KeyboardInterrupt ends all of it.
    """
    part = chosen.seconds / (1 + len(chosen.values))
    stopped = False

    def estimate(given: Taken) -> Estimate:
        nonlocal stopped
        session = given.session(chosen.lang)
        found = availability(session, chosen.years, chosen.rates, chosen.seed, limit(part), progress)
        stopped = found.interrupted
        return found

    now = estimate(taken)
    others: list[tuple[str, Estimate]] = []
    if not stopped and chosen.setting:
        for each in varied(taken, chosen.setting, chosen.values, estimate):
            others.append(each)
            if stopped:
                break
    return Found(chosen, now, tuple(others), tuple(taken.remarks(chosen.lang)))


# -- for people --------------------------------------------------------------------------------------------------------


def text(found: Found) -> str:
    """The whole answer for a terminal of 80 columns."""
    return "\n".join(_lines(found, found.asked.lang)) + "\n"


def _lines(found: Found, lang: str) -> Iterator[str]:
    now, chosen = found.now, found.asked
    if not now.services:
        yield from wrapped(say("years.none", lang), 0)
        return
    yield from wrapped(say("years.head", lang, years=now.years, seed=chosen.seed), 0)
    if now.years < chosen.years:
        yield from wrapped(say("years.stopped", lang, years=now.years, wanted=chosen.years), 0)
    yield from ["", say("years.title.down", lang)]
    rows = []
    for one in now.services:
        more = say("years.more", lang, percent=percent(one.available), outages=f"{one.outages:.2g}")
        rows.append((one.name, down(one.down, lang), more))
    yield from _columns(rows)
    yield from wrapped(say("years.sure", lang), 0)
    for one in now.services:
        if one.torn:
            yield from wrapped(say("years.torn", lang, service=one.name, count=f"{one.torn:.2g}"), 0)
    yield from ["", say("years.title.causes", lang)]
    yield from _columns([(one.name, _causes(one.causes, one.down.mean, lang)) for one in now.services])
    if found.others:
        yield from ["", say("years.title.setting", lang, setting=chosen.setting)]
        yield from _columns(
            [(label, one.name, down(one.down, lang)) for label, of in found.rows() for one in of.services]
        )
    yield from ["", say("years.title.rates", lang)]
    yield from _assumed(chosen.rates, lang)
    yield from ["", say("years.title.left", lang), *wrapped(say("years.left", lang), 0)]


def _columns(rows: Sequence[Sequence[str]]) -> Iterator[str]:
    """Rows with their columns below each other; the last one is wrapped where it does not fit."""
    wide = [max(width(row[place]) for row in rows) + 2 for place in range(len(rows[0]) - 1)]
    for row in rows:
        left = "".join(cell + " " * (size - width(cell)) for cell, size in zip(row, wide, strict=False))
        first, *rest = wrapped(row[-1], sum(wide))
        yield (left + first.lstrip()).rstrip()
        yield from rest


def _causes(causes: Mapping[str, float], whole: float, lang: str) -> str:
    told = [
        say("years.cause", lang, share=f"{100 * hours / whole:.0f}", cause=say(f"years.cause.{cause}", lang))
        for cause, hours in sorted(causes.items(), key=lambda each: -each[1])
        if hours >= LEAST * whole
    ]
    return ("、" if lang == "ja" else ", ").join(told) or "-"


def _assumed(rates: Rates, lang: str) -> Iterator[str]:
    never = []
    for each in fields(Rates):
        rate = getattr(rates, each.name)
        if not rate.every and each.name != "call":
            never.append(each.name)
            continue
        words = {"every": span(rate.every, lang), "lasts": span(rate.lasts, lang)}
        yield from wrapped(say(f"years.rate.{each.name}", lang, **words), 0)
    if never:
        yield from wrapped(say("years.rate.never", lang, names=join(never, lang)), 0)
    yield from wrapped(say("years.means", lang), 0)


def down(given: Interval, lang: str) -> str:
    """An interval of hours in the units that fit."""
    mean, low, high = (span(hours * HOUR, lang) for hours in (given.mean, given.low, given.high))
    return say("years.down", lang, mean=mean, low=low, high=high)


def span(seconds: float, lang: str) -> str:
    """A time in its largest unit, with two digits."""
    if seconds == float("inf"):
        return "∞"
    unit, size, _ = next((each for each in reversed(_UNITS) if seconds >= each[2]), _UNITS[0])
    count = seconds / size
    return say(f"years.unit.{unit}", lang, count=f"{count:.0f}" if count >= TEN else f"{count:.1f}".removesuffix(".0"))


def percent(part: float) -> str:
    """A part of the time with as many nines as there are, and one digit more."""
    for digits in range(1, 9):
        told = f"{100 * part:.{digits}f}"
        if told.rstrip("0").rstrip(".") != "100" and told[-1] != "9":
            return told
    return "100"


# -- for programs ------------------------------------------------------------------------------------------------------


def as_json(found: Found) -> str:
    """Everything, in hours a year."""
    chosen = found.asked
    data: dict[str, Any] = {"years": found.now.years, "seed": chosen.seed, "rates": plain(chosen.rates)}
    data["services"] = _plain(found.now)
    if found.others:
        data["setting"] = chosen.setting
        data["values"] = {value: {"years": one.years, "services": _plain(one)} for value, one in found.others}
    data["remarks"] = found.remarks
    data["left_out"] = say("years.left", chosen.lang)
    return json.dumps(data, ensure_ascii=False, indent=1) + "\n"


def _plain(estimate: Estimate) -> dict[str, Any]:
    return {
        one.name: {
            "available": one.available,
            "hours_down": one.down.mean,
            "interval": [one.down.low, one.down.high if isfinite(one.down.high) else None],
            "outages": one.outages,
            "data_torn": one.torn,
            "causes": one.causes,
        }
        for one in estimate.services
    }
