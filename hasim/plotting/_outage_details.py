"""What the Board shows when an outage on the timeline is clicked."""

from __future__ import annotations

from collections.abc import Mapping
from math import inf

from hasim.explain.live.triggers import describe_triggers
from hasim.i18n import translate
from hasim.i18n.display import format_duration, format_seconds
from hasim.plotting._time_scale import TimeScale
from hasim.plotting.rendering import OutageDetails, PhaseDetails
from hasim.replay.history.timeline import WEBSITE, Timeline
from hasim.views.labels import join_with_commas
from hasim.views.timeline_series import ClientSeries, format_reason


def list_outage_details(
    timeline: Timeline, client: ClientSeries, scale: TimeScale, heights: tuple[float, float], lang: str
) -> list[OutageDetails]:
    """Describe the outages that are visible on a scale. `heights` are the top and bottom of their strip."""
    top, bottom = heights
    outages = []
    for period in client.list_outages():
        if period.end < scale.start or period.start > scale.end:
            continue
        start = max(period.start, timeline.start)
        end = min(period.end, timeline.end)
        split = timeline.split_outage(client.service, start, end)
        phases = [_describe_phase(phase, seconds, lang) for phase, seconds in _round_phases(split.seconds).items()]
        title_key = "plot.outage.open" if period.end == inf else "plot.outage"
        details = OutageDetails(
            start=start,
            left=float(scale.locate(period.start) / scale.width),
            right=float(scale.locate(period.end) / scale.width),
            top=float(top),
            bottom=float(bottom),
            title=translate(title_key, lang, duration=format_duration(end - start, lang)),
            trigger=describe_triggers(split.triggers, lang),
            responses=_describe_responses(client, start, end, lang),
            phases=phases,
        )
        outages.append(details)
    return outages


def _round_phases(phases: Mapping[str, float]) -> dict[str, float]:
    """Round the end of each phase, so that the lengths add up to the rounded total. Omit the phases that vanish."""
    rounded = {}
    elapsed = 0.0
    start = 0.0
    for phase, seconds in phases.items():
        elapsed += seconds
        end = float(format_seconds(elapsed))  # Round in the same way as the displayed total.
        if end > start:
            rounded[phase] = round(end - start, 1)
        start = end
    return rounded


def _describe_responses(client: ClientSeries, start: float, end: float, lang: str) -> str:
    """List what the website's clients got during an outage. Other services have no simulated client."""
    if client.service != WEBSITE:
        return ""
    periods = [period for period in client.reason.list_periods() if period.start < end and period.end > start]
    responses = dict.fromkeys(format_reason(period.value, lang) for period in periods if period.value)
    if not responses:
        return ""
    return translate("plot.outage.responses", lang, responses=join_with_commas(responses, lang))


def _describe_phase(phase: str, seconds: float, lang: str) -> PhaseDetails:
    return PhaseDetails(
        phase=phase,
        seconds=seconds,
        label=translate(f"plot.phase.{phase}", lang),
        duration=format_duration(seconds, lang),
        meaning=translate(f"plot.phase.{phase}.meaning", lang),
    )
