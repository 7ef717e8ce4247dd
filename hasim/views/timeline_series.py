"""Series and alternative text for the fail-count and placement-history plots."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from dataclasses import replace
from itertools import pairwise
from math import inf
from typing import NamedTuple

from hasim.cib import INFINITY
from hasim.i18n import format_list, translate
from hasim.replay.timeline import ActionMarker, PlacementInterval, Timeline
from hasim.views.cluster import ClusterView
from hasim.views.service import format_seconds, measure_downtime

RECENT_ACTIONS = 12
"""The number of recent actions shown in the figure that is displayed after each step."""
_MAX_DESCRIBED = 8


class PlacementSegment(NamedTuple):
    """A period, in seconds, in which a primitive ran on the same nodes in the same roles."""

    start: float
    end: float
    nodes: tuple[str, ...]
    promoted: tuple[str, ...]


class Moment(NamedTuple):
    """A frame or event of the diagram: its time, its state, and the start of its step. Times are in milliseconds."""

    time: int
    view: ClusterView
    since: float = inf

    def locate(self, timeline: Timeline) -> float:
        """Return the position on the timeline in seconds. The view of an event may already include its effects."""
        changes = [*(span.start / 1000 for span in timeline.service_spans), *(row.time for row in timeline.fail_counts)]
        time, client = max([self.time / 1000, *(at for at in changes if at <= self.view.time / 1000)]), self.view.client
        for span in timeline.service_spans:
            if client and span.start == self.view.time > 0 and bool(span.nodes) != client.served:
                return min(time, (span.start - 1) / 1000)  # The change comes later within the same millisecond.
        return time


def crop_to_recent(timeline: Timeline, keep_from: float) -> Timeline:
    """Limit a timeline to the last `RECENT_ACTIONS` actions, so that the latest step stays legible.

    The time after `keep_from` is kept. So are all outages, because their total covers the whole session.
    """
    if len(timeline.actions) <= RECENT_ACTIONS:
        return timeline
    first = min(keep_from, timeline.actions[-RECENT_ACTIONS].time)
    start = max(timeline.start, first - max(1, 0.03 * (timeline.end - first)))
    earlier = {(row.resource, row.node): row for row in timeline.fail_counts if row.time < start}
    carried = [row._replace(time=start, cause="initial") for row in earlier.values() if row.fail_count]
    return replace(
        timeline,
        start=start,
        placement=tuple(row for row in timeline.placement if row.end is None or row.end > start),
        fail_counts=(*carried, *(row for row in timeline.fail_counts if row.time >= start)),
        thresholds=tuple(row for row in timeline.thresholds if row.end is None or row.end > start),
        membership=tuple(row for row in timeline.membership if row.end is None or row.end > start),
        actions=tuple(row for row in timeline.actions if row.time >= start),
    )


def select_primitives(timeline: Timeline, names: Collection[str]) -> Timeline:
    """Limit a timeline to some primitives."""
    primitives = tuple(name for name in timeline.primitives if name in names)
    return replace(
        timeline,
        primitives=primitives,
        placement=tuple(row for row in timeline.placement if row.resource in names),
        fail_counts=tuple(row for row in timeline.fail_counts if row.resource in names),
    )


def add_lead_in(timeline: Timeline, fraction: float) -> Timeline:
    """Extend the initial placement to before time 0 so that the first action does not hide it."""
    if timeline.start != 0:
        return timeline
    start = -fraction * max(timeline.end, 20)
    return replace(
        timeline,
        start=start,
        placement=tuple(row if row.start else row._replace(start=start) for row in timeline.placement),
        thresholds=tuple(row if row.start else row._replace(start=start) for row in timeline.thresholds),
        membership=tuple(row if row.start else row._replace(start=start) for row in timeline.membership),
    )


def build_failcount_series(timeline: Timeline) -> dict[tuple[str, str], list[tuple[float, int]]]:
    """Return (seconds, fail count) points from start to end, for each (primitive, node) that has had a failure."""
    series: dict[tuple[str, str], list[tuple[float, int]]] = {}
    for change in timeline.fail_counts:
        first = [] if change.cause == "initial" else [(max(0, timeline.start), 0)]
        series.setdefault((change.resource, change.node), first).append((change.time, change.fail_count))
    return {key: [*points, (timeline.end, points[-1][1])] for key, points in series.items()}


def build_placement_segments(timeline: Timeline) -> dict[str, tuple[PlacementSegment, ...]]:
    """Divide the history of each primitive into segments. The last one is the current placement."""
    intervals: dict[str, list[PlacementInterval]] = {name: [] for name in timeline.primitives}
    for interval in timeline.placement:
        intervals[interval.resource].append(interval)
    return {name: _split(rows, timeline) for name, rows in intervals.items()}


def _split(intervals: list[PlacementInterval], timeline: Timeline) -> tuple[PlacementSegment, ...]:
    changes: dict[float, dict[str, str]] = defaultdict(dict, {timeline.start: {}})
    for interval in intervals:
        changes[max(interval.start, timeline.start)][interval.node] = interval.role
        if interval.end is not None:
            changes[interval.end][interval.node] = ""
    roles = dict.fromkeys(timeline.nodes, "")
    segments = []
    for start, end in pairwise([*sorted(changes), timeline.end]):
        roles |= changes[start]
        nodes = tuple(node for node, role in roles.items() if role)
        segments.append(PlacementSegment(start, end, nodes, tuple(n for n in nodes if roles[n] == "Promoted")))
    return tuple(segments)


def describe_downtime(timeline: Timeline, time: float, lang: str, since: float = inf) -> list[str]:
    """Return labels, from long to short, for the service's latest outage and total downtime up to `time` seconds.

    The outages after `since` count as one, as they do in the caption of the step that began then.
    """
    end = round(1000 * time)
    outages = [span for span in timeline.service_spans if not span.nodes and span.start <= end]
    if not outages:
        return []
    latest = [span for span in outages if span.end / 1000 > since] or outages[-1:]
    seconds, total = (format_seconds(measure_downtime(spans, 0, end)) for spans in (latest, outages))
    keys: tuple[str, ...] = ("latest", "latest.short", "total") if seconds != total else ("downtime",)
    if outages[-1].end / 1000 < since < inf:  # The latest outage would be mistaken for a result of this step.
        keys = ("earlier", "total")
    return [translate(f"plot.service.{key}", lang, seconds=seconds, total=total) for key in keys]


def format_action(action: ActionMarker, lang: str) -> str:
    """Return the label of a marker. Words of a command are not translated."""
    return action.name if action.is_command else translate(f"plot.action.{action.name}", lang)


def describe_failcounts(timeline: Timeline, lang: str) -> str:
    """Return the alternative text of the fail-count plot."""
    clauses = []
    for (resource, node), points in build_failcount_series(timeline).items():
        values = _join_steps(["INFINITY" if count >= INFINITY else str(count) for _, count in points[:-1]])
        clauses.append(f"{translate('plot.failcounts.series', lang, resource=resource, node=node)}: {values}")
    clauses = [
        *(_truncate(clauses, lang) or [translate("plot.failcounts.empty", lang)]),
        *describe_downtime(timeline, timeline.end, lang)[:1],
    ]
    return _join_clauses(translate("plot.failcounts.title", lang), clauses, lang)


def describe_history(timeline: Timeline, lang: str) -> str:
    """Return the alternative text of the placement-history plot."""
    stopped = translate("plot.history.stopped", lang)
    clauses = [
        f"{name}: {_join_steps([format_list(list(segment.nodes), lang) or stopped for segment in segments])}"
        for name, segments in build_placement_segments(timeline).items()
    ]
    clauses = _truncate(clauses, lang) or [translate("plot.history.empty", lang)]
    return _join_clauses(translate("plot.history.title", lang), clauses, lang)


def _join_steps(values: list[str]) -> str:
    return " → ".join(values if len(values) <= _MAX_DESCRIBED else ["…", *values[-_MAX_DESCRIBED:]])


def _truncate(clauses: list[str], lang: str) -> list[str]:
    rest = len(clauses) - _MAX_DESCRIBED
    return [*clauses[:_MAX_DESCRIBED], translate("plot.more", lang, count=rest)] if rest > 0 else clauses


def _join_clauses(title: str, clauses: list[str], lang: str) -> str:
    return translate(
        "plot.alt_text", lang, title=title, details=translate("sentence.join", lang).join(filter(None, clauses))
    )
