"""What `hasim availability` answers, without files."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, fields
from math import isfinite
from typing import Any, Final

from hasim.analysis.availability.estimate import AvailabilityEstimate, ConfidenceInterval, estimate_availability
from hasim.analysis.availability.failure_rates import DAY, HOUR, YEAR, FailureRates, parse_rates, serialize_rates
from hasim.analysis.availability.sensitivity import SETTINGS, vary_setting
from hasim.analysis.formatters.terminal import format_table, wrap_text
from hasim.i18n import LANGUAGES, format_list, translate
from hasim.importers import ImportedConfig

LONG: Final = ["years=", "seconds=", "seed=", "rates=", "vary=", "lang=", "format="]
USAGE_TEXT: Final = (
    "usage: hasim availability FILE [--years N] [--vary SETTING=VALUE,VALUE...] [--rates machine=2y/4h,link=never...]\n"
    "                          [--seconds N] [--seed N] [--lang en|ja] [--format text|json] [-o PICTURE]\n"
    f"SETTING: {', '.join(SETTINGS)}"
)
MIN_CAUSE_SHARE: Final = 0.01
"""Causes with a smaller share are not told."""
TEN: Final = 10
_UNITS: Final = (("s", 1.0, 0.0), ("min", 60.0, 60.0), ("h", HOUR, HOUR), ("d", DAY, 2 * DAY), ("y", YEAR, 2 * YEAR))
"""Each unit, its seconds, and from how many on it is used: nobody has to read of "1 days"."""


@dataclass(frozen=True, slots=True)
class AvailabilityOptions:
    """What is asked for; `seconds` is the longest time that all of it may take."""

    years: int = 1000
    seconds: float = 60
    seed: int = 1
    rates: FailureRates = FailureRates()  # noqa: RUF009 - it is frozen
    setting: str = ""
    values: tuple[str, ...] = ()
    lang: str = "en"
    format: str = "text"


@dataclass(frozen=True, slots=True)
class AvailabilityReport:
    """The estimate for the configuration as it is, and those for the values of a setting."""

    options: AvailabilityOptions
    current: AvailabilityEstimate
    variants: tuple[tuple[str, AvailabilityEstimate], ...] = ()
    warnings: tuple[str, ...] = ()
    """What somebody has to know of how the configuration was taken in."""

    def list_estimates(self) -> list[tuple[str, AvailabilityEstimate]]:
        """All estimates, each with what it is of."""
        return [(translate("years.now", self.options.lang), self.current), *self.variants]


def parse_options(given: Mapping[str, str]) -> AvailabilityOptions:
    """The options as typed. ValueError, with a reason if there is a better one than the usage."""
    words = {name.removeprefix("--"): value for name, value in given.items()}
    setting, _, values = words.get("vary", "").partition("=")
    found = AvailabilityOptions(
        int(words.get("years", 1000)),
        float(words.get("seconds", 60)),
        int(words.get("seed", 1)),
        parse_rates(words.get("rates", "")),
        setting,
        tuple(filter(None, values.split(","))),
        words.get("lang", "en"),
        words.get("format", "text"),
    )
    right = found.years > 0 and found.seconds > 0 and found.lang in LANGUAGES and found.format in ("text", "json")
    if not right or bool(setting) != bool(found.values) or (setting and setting not in SETTINGS):
        raise ValueError
    return found


def build_report(
    taken: ImportedConfig,
    chosen: AvailabilityOptions,
    limit: Callable[[float], Callable[[], bool]],
    progress: Callable[[int, int], None],
) -> AvailabilityReport:
    """Play the years of a configuration, and those of its variants; each gets its part of the time.

    `limit` makes a question "is there time left?" of seconds. A KeyboardInterrupt ends all of it.
    """
    part = chosen.seconds / (1 + len(chosen.values))
    stopped = False

    def estimate(given: ImportedConfig) -> AvailabilityEstimate:
        nonlocal stopped
        session = given.create_session(chosen.lang)
        found = estimate_availability(session, chosen.years, chosen.rates, chosen.seed, limit(part), progress)
        stopped = found.interrupted
        return found

    now = estimate(taken)
    others: list[tuple[str, AvailabilityEstimate]] = []
    if not stopped and chosen.setting:
        for each in vary_setting(taken, chosen.setting, chosen.values, estimate):
            others.append(each)
            if stopped:
                break
    return AvailabilityReport(chosen, now, tuple(others), tuple(taken.list_warnings(chosen.lang)))


# -- for people --------------------------------------------------------------------------------------------------------


def format_text(found: AvailabilityReport) -> str:
    """The whole answer for a terminal of 80 columns."""
    return "\n".join(_iter_lines(found, found.options.lang)) + "\n"


def _iter_lines(found: AvailabilityReport, lang: str) -> Iterator[str]:
    now, chosen = found.current, found.options
    if not now.services:
        yield from wrap_text(translate("years.none", lang))
        return
    yield from wrap_text(translate("years.head", lang, count=now.years, seed=chosen.seed))
    if now.years < chosen.years:
        yield from wrap_text(translate("years.stopped", lang, years=now.years, count=chosen.years))
    yield from ["", translate("years.title.down", lang)]
    rows = []
    for one in now.services:
        more = translate("years.more", lang, percent=format_percent(one.availability), count=f"{one.outages:.2g}")
        rows.append((one.name, format_downtime(one.hours_down, lang), more))
    yield from format_table(rows)
    yield from wrap_text(translate("years.sure", lang))
    for one in now.services:
        if one.concurrent_writes:
            yield from wrap_text(translate("years.torn", lang, service=one.name, count=f"{one.concurrent_writes:.2g}"))
    yield from ["", translate("years.title.causes", lang)]
    yield from format_table([(one.name, _format_causes(one.causes, one.hours_down.mean, lang)) for one in now.services])
    if found.variants:
        yield from ["", translate("years.title.setting", lang, setting=chosen.setting)]
        yield from format_table(
            [
                (label, one.name, format_downtime(one.hours_down, lang))
                for label, of in found.list_estimates()
                for one in of.services
            ]
        )
    yield from ["", translate("years.title.rates", lang)]
    yield from _format_rates(chosen.rates, lang)
    yield from ["", translate("years.title.left", lang), *wrap_text(translate("years.left", lang))]


def _format_causes(causes: Mapping[str, float], whole: float, lang: str) -> str:
    told = [
        translate(
            "years.cause", lang, share=f"{100 * hours / whole:.0f}", cause=translate(f"years.cause.{cause}", lang)
        )
        for cause, hours in sorted(causes.items(), key=lambda each: -each[1])
        if hours >= MIN_CAUSE_SHARE * whole
    ]
    return translate("list.separator", lang).join(told) or "-"


def _format_rates(rates: FailureRates, lang: str) -> Iterator[str]:
    never = []
    for each in fields(FailureRates):
        rate = getattr(rates, each.name)
        if not rate.mttf and each.name != "call":
            never.append(each.name)
            continue
        words = {"every": format_duration(rate.mttf, lang), "lasts": format_duration(rate.mttr, lang)}
        yield from wrap_text(translate(f"years.rate.{each.name}", lang, **words))
    if never:
        yield from wrap_text(translate("years.rate.never", lang, names=format_list(never, lang)))
    yield from wrap_text(translate("years.means", lang))


def format_downtime(given: ConfidenceInterval, lang: str) -> str:
    """An interval of hours in the units that fit."""
    mean, low, high = (format_duration(hours * HOUR, lang) for hours in (given.mean, given.low, given.high))
    return translate("years.down", lang, mean=mean, low=low, high=high)


def format_duration(seconds: float, lang: str) -> str:
    """A time in its largest unit, with two digits."""
    if seconds == float("inf"):
        return "∞"
    unit, size, _ = next((each for each in reversed(_UNITS) if seconds >= each[2]), _UNITS[0])
    count = seconds / size
    return translate(
        f"years.unit.{unit}", lang, count=f"{count:.0f}" if count >= TEN else f"{count:.1f}".removesuffix(".0")
    )


def format_percent(part: float) -> str:
    """A part of the time with as many nines as there are, and one digit more."""
    for digits in range(1, 9):
        told = f"{100 * part:.{digits}f}"
        if told.rstrip("0").rstrip(".") != "100" and told[-1] != "9":
            return told
    return "100"


# -- for programs ------------------------------------------------------------------------------------------------------


def format_json(found: AvailabilityReport) -> str:
    """Everything, in hours a year."""
    chosen = found.options
    data: dict[str, Any] = {"years": found.current.years, "seed": chosen.seed, "rates": serialize_rates(chosen.rates)}
    data["services"] = _serialize_estimate(found.current)
    if found.variants:
        data["setting"] = chosen.setting
        data["values"] = {
            value: {"years": one.years, "services": _serialize_estimate(one)} for value, one in found.variants
        }
    data["remarks"] = found.warnings
    data["left_out"] = translate("years.left", chosen.lang)
    return json.dumps(data, ensure_ascii=False, indent=1) + "\n"


def _serialize_estimate(estimate: AvailabilityEstimate) -> dict[str, Any]:
    return {
        one.name: {
            "available": one.availability,
            "hours_down": one.hours_down.mean,
            "interval": [one.hours_down.low, one.hours_down.high if isfinite(one.hours_down.high) else None],
            "outages": one.outages,
            "data_torn": one.concurrent_writes,
            "causes": one.causes,
        }
        for one in estimate.services
    }
