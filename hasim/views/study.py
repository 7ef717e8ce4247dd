"""The wording of a study of random failures."""

from __future__ import annotations

from collections.abc import Mapping
from math import ceil, floor, isnan, log10
from typing import Any, Final, NamedTuple

from hasim.analysis.availability_estimate import AvailabilityEstimate
from hasim.analysis.random_failures import FailureModel
from hasim.i18n import translate
from hasim.i18n.display import UNIT_SECONDS, format_duration
from hasim.replay.editing.alternative import NODE_COUNT, SettingChange
from hasim.views.comparison import format_change

YEAR_SECONDS: Final = 365 * UNIT_SECONDS["days"]


class StudyRow(NamedTuple):
    """The results of one design. `availabilities` has one value per run, and `textbook` is NaN if it does not apply."""

    label: str
    estimate: AvailabilityEstimate
    availabilities: tuple[float, ...]
    textbook: float


def format_settings(settings: Mapping[str, Any], lang: str) -> str:
    """Return the label of a design."""
    labels = []
    for name, value in settings.items():
        if name == NODE_COUNT.name:
            labels.append(translate("study.nodes", lang, count=value))
        else:
            labels.append(format_change(SettingChange(name, value), lang))
    return translate("list.separator", lang).join(labels)


def format_availability(estimate: AvailabilityEstimate, lang: str) -> str:
    """Return the confidence interval, rounded outward to the digits that it supports.

    >>> format_availability(AvailabilityEstimate(0.99213, 0.98957, 0.99469), "en")
    '98.9% to 99.5%'
    >>> format_availability(AvailabilityEstimate(0.999998, 0.99917, 0.999999), "en")
    'at least 99.91%'
    """
    if isnan(estimate.mean):
        return translate("study.availability.unknown", lang)
    if isnan(estimate.low):  # There is a mean, but no interval.
        percent = floor(estimate.mean * 1000) / 10
        key = "study.availability.single.high" if percent >= 99.9 else "study.availability.single"
        return translate(key, lang, value=f"{percent:g}")

    # Keep the decimals up to the first significant digit of the interval's width.
    width_percent = 100 * max(estimate.high - estimate.low, 1e-9)
    decimals = max(0, ceil(-log10(width_percent)))
    scale = 10**decimals
    low = floor(100 * estimate.low * scale) / scale
    high = ceil(100 * estimate.high * scale) / scale
    if low == high:
        return f"{low:g}%"
    if low == 0 and high >= 100:  # The interval rules nothing out.
        return translate("study.availability.uncertain", lang)
    key = "study.availability.at_least" if high >= 100 else "study.availability.interval"
    return translate(key, lang, low=f"{low:.10g}", high=f"{high:.10g}")


def format_yearly_downtime(availability: float, lang: str) -> str:
    """Return the downtime per year that corresponds to an availability. Long ones stay in hours, as in the plot."""
    seconds = (1 - availability) * YEAR_SECONDS
    if seconds >= 10 * UNIT_SECONDS["hours"]:
        return translate("duration.hours", lang, number=round(seconds / UNIT_SECONDS["hours"]))
    return format_duration(round(seconds), lang)


def describe_row(row: StudyRow, lang: str) -> str:
    """Return one line with the results of a design."""
    availability = format_availability(row.estimate, lang)
    if not row.availabilities:
        return f"{row.label}: {availability}"
    fields = {"label": row.label, "availability": availability}
    fields["downtime"] = format_yearly_downtime(row.estimate.mean, lang)
    if isnan(row.textbook):
        return translate("study.row", lang, **fields)
    return translate("study.row.textbook", lang, textbook=format_yearly_downtime(row.textbook, lang), **fields)


def format_parameters(model: FailureModel, lang: str) -> str:
    """Return the mean times to failure and to repair, and the length of a run."""
    means = {"node_mttf": model.node_mttf, "node_mttr": model.node_mttr, "resource_mttf": model.resource_mttf}
    parts = [
        translate(f"study.mean.{name}", lang, duration=format_duration(seconds, lang))
        for name, seconds in means.items()
        if seconds
    ]
    parts.append(translate("study.run_length", lang, duration=format_duration(model.duration, lang)))
    return translate("list.separator", lang).join(parts)


def describe_model(model: FailureModel, lang: str) -> list[str]:
    """Return the assumptions of a study."""
    sentences = [translate("study.assumptions", lang, means=format_parameters(model, lang))]
    if model.response_time:
        sentences.append(translate("study.administrator", lang, duration=format_duration(model.response_time, lang)))
    return sentences
