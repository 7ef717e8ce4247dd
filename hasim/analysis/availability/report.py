"""The logic and output formats of ``hasim availability``, without file access."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, fields
from math import isfinite
from typing import Any, Final

from hasim.analysis.availability.estimate import (
    AvailabilityEstimate,
    ConfidenceInterval,
    estimate_availability,
    vary_setting,
)
from hasim.analysis.availability.failure_rates import DAY, HOUR, YEAR, FailureRates, serialize_rates
from hasim.analysis.formatters.terminal import format_table, wrap_text
from hasim.i18n import format_list, translate
from hasim.importers import ImportedConfig

MIN_CAUSE_SHARE: Final = 0.01
"""Causes with a smaller share of the downtime are omitted from the text."""
TEN: Final = 10
_UNITS: Final = (("s", 1.0, 0.0), ("min", 60.0, 60.0), ("h", HOUR, HOUR), ("d", DAY, 2 * DAY), ("y", YEAR, 2 * YEAR))
"""Each unit, its length in seconds, and the duration from which it is used (to avoid "1 days")."""


@dataclass(frozen=True, slots=True)
class AvailabilityOptions:
    """Options of ``hasim availability``. `seconds` limits the total run time."""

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
    """The estimates for the current configuration and for each value of a varied setting."""

    options: AvailabilityOptions
    current: AvailabilityEstimate
    variants: tuple[tuple[str, AvailabilityEstimate], ...] = ()
    warnings: tuple[str, ...] = ()
    """Warnings from importing the configuration."""

    def list_estimates(self) -> list[tuple[str, AvailabilityEstimate]]:
        """List all estimates with their labels."""
        return [(translate("years.now", self.options.lang), self.current), *self.variants]


def build_report(
    config: ImportedConfig,
    options: AvailabilityOptions,
    limit: Callable[[float], Callable[[], bool]],
    progress: Callable[[int, int], None],
) -> AvailabilityReport:
    """Estimate a configuration and its variants, dividing the time equally. KeyboardInterrupt stops all of them.

    `limit` turns seconds into a predicate that is true until they have elapsed.
    """
    budget = options.seconds / (1 + len(options.values))
    stopped = False

    def estimate(variant: ImportedConfig) -> AvailabilityEstimate:
        nonlocal stopped
        session = variant.create_session(options.lang)
        result = estimate_availability(session, options.years, options.rates, options.seed, limit(budget), progress)
        stopped = result.interrupted
        return result

    current = estimate(config)
    variants: list[tuple[str, AvailabilityEstimate]] = []
    if not stopped and options.setting:
        for labelled in vary_setting(config, options.setting, options.values, estimate):
            variants.append(labelled)
            if stopped:
                break
    return AvailabilityReport(options, current, tuple(variants), tuple(config.list_warnings(options.lang)))


def format_text(report: AvailabilityReport) -> str:
    """Format the report as terminal text."""
    return "\n".join(_iter_lines(report, report.options.lang)) + "\n"


def _iter_lines(report: AvailabilityReport, lang: str) -> Iterator[str]:
    current, options = report.current, report.options
    if not current.services:
        yield from wrap_text(translate("years.none", lang))
        return
    yield from wrap_text(translate("years.head", lang, count=current.years, seed=options.seed))
    if current.years < options.years:
        yield from wrap_text(translate("years.stopped", lang, years=current.years, count=options.years))
    yield from ["", translate("years.title.down", lang)]
    rows = []
    for service in current.services:
        details = translate(
            "years.more", lang, percent=format_percent(service.availability), count=f"{service.outages:.2g}"
        )
        rows.append((service.name, format_downtime(service.hours_down, lang), details))
    yield from format_table(rows)
    yield from wrap_text(translate("years.sure", lang))
    for service in current.services:
        if service.concurrent_writes:
            yield from wrap_text(
                translate("years.torn", lang, service=service.name, count=f"{service.concurrent_writes:.2g}")
            )
    yield from ["", translate("years.title.causes", lang)]
    yield from format_table(
        [(service.name, _format_causes(service.causes, service.hours_down.mean, lang)) for service in current.services]
    )
    if report.variants:
        yield from ["", translate("years.title.setting", lang, setting=options.setting)]
        yield from format_table(
            [
                (label, service.name, format_downtime(service.hours_down, lang))
                for label, estimate in report.list_estimates()
                for service in estimate.services
            ]
        )
    yield from ["", translate("years.title.rates", lang)]
    yield from _format_rates(options.rates, lang)
    yield from ["", translate("years.title.left", lang), *wrap_text(translate("years.left", lang))]


def _format_causes(causes: Mapping[str, float], total: float, lang: str) -> str:
    shares = [
        translate(
            "years.cause", lang, share=f"{100 * hours / total:.0f}", cause=translate(f"years.cause.{cause}", lang)
        )
        for cause, hours in sorted(causes.items(), key=lambda item: -item[1])
        if hours >= MIN_CAUSE_SHARE * total
    ]
    return translate("list.separator", lang).join(shares) or "-"


def _format_rates(rates: FailureRates, lang: str) -> Iterator[str]:
    never = []
    for field in fields(FailureRates):
        model = getattr(rates, field.name)
        if not model.mttf and field.name != "call":
            never.append(field.name)
            continue
        values = {"every": format_duration(model.mttf, lang), "lasts": format_duration(model.mttr, lang)}
        yield from wrap_text(translate(f"years.rate.{field.name}", lang, **values))
    if never:
        yield from wrap_text(translate("years.rate.never", lang, names=format_list(never, lang)))
    yield from wrap_text(translate("years.means", lang))


def format_downtime(interval: ConfidenceInterval, lang: str) -> str:
    """Format a confidence interval of hours in suitable units."""
    mean, low, high = (format_duration(hours * HOUR, lang) for hours in (interval.mean, interval.low, interval.high))
    return translate("years.down", lang, mean=mean, low=low, high=high)


def format_duration(seconds: float, lang: str) -> str:
    """Format a duration in the largest suitable unit, with at least two significant digits."""
    if seconds == float("inf"):
        return "∞"
    unit, size, _ = next((entry for entry in reversed(_UNITS) if seconds >= entry[2]), _UNITS[0])
    count = seconds / size
    return translate(
        f"years.unit.{unit}", lang, count=f"{count:.0f}" if count >= TEN else f"{count:.1f}".removesuffix(".0")
    )


def format_percent(fraction: float) -> str:
    """Format a fraction as a percentage with all leading nines and one more digit."""
    for digits in range(1, 9):
        text = f"{100 * fraction:.{digits}f}"
        if text.rstrip("0").rstrip(".") != "100" and text[-1] != "9":
            return text
    return "100"


def format_json(report: AvailabilityReport) -> str:
    """Format the report as JSON, in hours per year."""
    options = report.options
    data: dict[str, Any] = {
        "years": report.current.years,
        "seed": options.seed,
        "rates": serialize_rates(options.rates),
    }
    data["services"] = _serialize_estimate(report.current)
    if report.variants:
        data["setting"] = options.setting
        data["values"] = {
            value: {"years": estimate.years, "services": _serialize_estimate(estimate)}
            for value, estimate in report.variants
        }
    data["remarks"] = report.warnings
    data["left_out"] = translate("years.left", options.lang)
    return json.dumps(data, ensure_ascii=False, indent=1) + "\n"


def _serialize_estimate(estimate: AvailabilityEstimate) -> dict[str, Any]:
    return {
        service.name: {
            "available": service.availability,
            "hours_down": service.hours_down.mean,
            "interval": [
                service.hours_down.low,
                service.hours_down.high if isfinite(service.hours_down.high) else None,
            ],
            "outages": service.outages,
            "data_torn": service.concurrent_writes,
            "causes": service.causes,
        }
        for service in estimate.services
    }
