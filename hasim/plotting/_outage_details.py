"""What the Board shows when an outage on the timeline is clicked."""

from __future__ import annotations

from math import inf

from hasim.explain.live.reactions import describe_triggers
from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.plotting._time_scale import TimeScale
from hasim.plotting.rendering import OutageDetails, PhaseDetails
from hasim.replay.history.timeline import Timeline
from hasim.views.timeline_series import ClientSeries


def list_outage_details(timeline: Timeline, client: ClientSeries, scale: TimeScale, lang: str) -> list[OutageDetails]:
    """Describe the outages that are visible on a scale."""
    outages = []
    for period in client.status.list_periods():
        if period.value != "down" or period.end < scale.start or period.start > scale.end:
            continue
        start, end = max(period.start, timeline.start), min(period.end, timeline.end)
        split = timeline.split_outage(client.service, start, end)
        phases = [_describe_phase(phase, seconds, lang) for phase, seconds in split.seconds.items() if seconds]
        title_key = "plot.outage.open" if period.end == inf else "plot.outage"
        details = OutageDetails(
            start=start,
            left=float(scale.locate(period.start) / scale.width),
            right=float(scale.locate(period.end) / scale.width),
            title=translate(title_key, lang, duration=format_duration(end - start, lang)),
            trigger=describe_triggers(split.triggers, lang),
            phases=phases,
        )
        outages.append(details)
    return outages


def _describe_phase(phase: str, seconds: float, lang: str) -> PhaseDetails:
    return PhaseDetails(
        phase=phase,
        seconds=seconds,
        label=translate(f"plot.phase.{phase}", lang),
        duration=format_duration(seconds, lang),
        meaning=translate(f"plot.phase.{phase}.meaning", lang),
    )
