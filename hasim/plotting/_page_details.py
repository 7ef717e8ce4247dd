"""What the Board shows when a column or an outage of the timeline is pointed at or clicked."""

from collections.abc import Mapping, Sequence
from math import ceil, inf

from hasim.explain.live.triggers import describe_triggers
from hasim.i18n import translate
from hasim.i18n.display import UNIT_SECONDS, format_duration, format_seconds
from hasim.plotting._block_chart import BlockChart
from hasim.plotting.timeline_page import Area, ColumnDetails, OutageDetails, PhaseDetails, TimelinePage
from hasim.replay.history.outage_phases import PHASES
from hasim.replay.history.timeline import WEBSITE, Timeline
from hasim.simulator.linux.time_formats import to_local_time
from hasim.views.labels import join_with_commas
from hasim.views.timeline_columns import describe_step
from hasim.views.timeline_series import ClientSeries, Outage, format_reason


def describe_page(chart: BlockChart, moments: Sequence[int], end: float) -> TimelinePage:
    """Describe the columns and the outages of a page that shows some `moments`, and ends at `end` seconds."""
    timeline = chart.timeline
    columns = []
    ends = [*chart.boundaries[1:], end]
    for index, step in enumerate(chart.steps):
        clock = to_local_time(timeline.origin + chart.times[index], timeline.timezone)
        time = f"{clock:%H:%M:%S}" if timeline.end < UNIT_SECONDS["days"] else f"{clock:%m-%d %H:%M}"
        area = _locate(chart, index + 0.5, index + 1.5, chart.rows[0].top, chart.bottom + chart.measure_labels())
        last_ms = None if ends[index] == inf else ceil(round(1000 * ends[index], 3)) - 1
        columns.append(ColumnDetails(area=area, text=f"{time} {describe_step(step, chart.lang)}", last_ms=last_ms))

    outages = []
    for block, rows in zip(chart.blocks, chart.rows, strict=True):
        _, bars = chart.convert(block)
        for bar, following in zip(bars, [*bars[1:], None], strict=False):
            # The rest of the last column has the length of the outage, and is a part of its button.
            column_end = inf if bar.end == inf else round(bar.end) + 0.5
            area = _locate(chart, bar.start, min(column_end, following.start if following else inf), *rows[:2])
            outages.append(describe_outage(timeline, block.client, bar, area, chart.lang))
    return TimelinePage(moments=list(moments), columns=columns, outages=outages)


def _locate(chart: BlockChart, start: float, end: float, top: float, bottom: float) -> Area:
    """Return a part of the chart as fractions of the image. y points up in matplotlib, and down in the result."""
    left, lower, right, upper = chart.extents
    x_scale = (right - left) / chart.width
    y_scale = (upper - lower) / chart.height
    return Area(
        left=left + x_scale * chart.scale.locate(start),
        right=left + x_scale * chart.scale.locate(end),
        top=1 - upper + y_scale * top,
        bottom=1 - upper + y_scale * bottom,
    )


def describe_outage(timeline: Timeline, client: ClientSeries, outage: Outage, area: Area, lang: str) -> OutageDetails:
    """Describe the outages of one bar, with the sum of their phases."""
    periods = [(start, min(end, timeline.end)) for start, end in outage.periods]
    splits = [timeline.split_outage(client.service, start, end) for start, end in periods]
    phases = {phase: sum(split.seconds[phase] for split in splits) for phase in PHASES}
    # The episodes leave out the preparation of an exercise, so the phases of its outages are unknown.
    if not timeline.episodes or round(1000 * periods[0][0]) < timeline.episodes[0].start:
        phases = {}
    duration = format_duration(round(sum(end - start for start, end in periods), 3), lang)
    if outage.state == "conflict":
        title = translate("plot.outage.conflict", lang, duration=duration)
    elif len(periods) > 1:
        title = translate("plot.outage.several", lang, number=len(periods), duration=duration)
    else:
        title = translate("plot.outage.open" if outage.end == inf else "plot.outage", lang, duration=duration)
    return OutageDetails(
        start=periods[0][0],
        area=area,
        title=title,
        trigger=describe_triggers(splits[0].triggers, lang),
        responses=_describe_responses(client, periods[0][0], periods[-1][1], lang),
        phases=[_describe_phase(phase, seconds, lang) for phase, seconds in _round_phases(phases).items()],
    )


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
