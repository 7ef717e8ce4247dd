"""Measure what became of every resource in two sessions, and rank the differences."""

from __future__ import annotations

from collections.abc import Mapping
from math import inf
from typing import Final, Literal, NamedTuple

from hasim.cib import INFINITY
from hasim.replay.timeline import Timeline
from hasim.views.timeline_series import PlacementSegment, StepSeries, build_placement_series

TOLERANCE_SECONDS: Final = 1.0
"""Durations that differ by no more than this are the same."""
_MOVE_SECONDS: Final = 10.0
"""The difference in downtime that is as notable as ending up on another node."""


class ResourceSummary(NamedTuple):
    """What became of a primitive, group, or clone. `Comparison.summary` describes the fields."""

    resource: str
    nodes: tuple[str, ...]
    promoted: tuple[str, ...]
    available: bool
    fail_count: int
    outages: int
    downtime: float
    duplicated: float
    fenced: tuple[str, ...]
    skipped: int


class Difference(NamedTuple):
    """One way in which a resource fares differently. Differences sort by `severity`, and then by `seconds`."""

    severity: int
    seconds: float
    kind: Literal["duplicated", "placement", "downtime", "outages"]


SummaryPair = tuple[ResourceSummary, ResourceSummary]


def summarize_resources(first: Timeline, second: Timeline, preferred: str) -> dict[str, SummaryPair]:
    """Return both summaries of `preferred`, each primitive, and each service, but not of a newly added fence device."""
    names = [preferred, *first.configuration.primitives]
    for timeline in (first, second):
        for service in timeline.configuration.services:
            names += [*timeline.configuration.members[service], service]
    before, after = build_placement_series(first), build_placement_series(second)
    return {name: (summarize(first, name, before), summarize(second, name, after)) for name in dict.fromkeys(names)}


def summarize(timeline: Timeline, name: str, placement: Mapping[str, StepSeries[PlacementSegment]]) -> ResourceSummary:
    """Return the summary of a resource, given the result of `build_placement_series`."""
    members = timeline.configuration.members.get(name, (name,))
    # The last member of a group runs only where all others do.
    series = [placement[member] for member in members if member in placement]
    final = series[-1].current if series else PlacementSegment()
    counts = {(row.resource, row.node): row.fail_count for row in timeline.fail_counts if row.resource in members}
    outages = timeline.select_outages([name])
    downtime = sum(timeline.resolve_end(outage.end) - outage.start for outage in outages)
    return ResourceSummary(
        resource=name,
        nodes=final.nodes,
        promoted=final.promoted,
        available=bool(final.nodes) and all(outage.end is not None for outage in outages),
        fail_count=min(sum(counts.values()), INFINITY),
        outages=len(outages),
        downtime=round(float(downtime), 3),
        duplicated=max((_measure_duplication(timeline, name, each) for each in series), default=0.0),
        fenced=tuple(dict.fromkeys(event.node for event in timeline.fencings)),
        skipped=sum(action.is_skipped for action in timeline.actions),
    )


def is_duplicated(timeline: Timeline, name: str, nodes: tuple[str, ...], promoted: tuple[str, ...]) -> bool:
    """Return whether a resource may not run, or be promoted, on so many nodes at once."""
    service = timeline.configuration.resources.get(name)
    if name not in timeline.cloned:
        return len(nodes) > 1
    return service is not None and (len(nodes) > (service.clone_max or inf) or len(promoted) > service.promoted)


def _measure_duplication(timeline: Timeline, name: str, series: StepSeries[PlacementSegment]) -> float:
    seconds = 0.0
    for start, end, segment in series.list_periods():
        if is_duplicated(timeline, name, *segment):
            seconds += min(end, timeline.end) - max(start, timeline.start)
    return round(seconds, 3)


def list_differences(before: ResourceSummary, after: ResourceSummary) -> list[Difference]:
    """Return the ways in which a resource fares differently, starting with the largest."""
    differences = []
    seconds = abs(after.duplicated - before.duplicated)
    if seconds > TOLERANCE_SECONDS or bool(after.duplicated) != bool(before.duplicated):
        differences.append(Difference(3, seconds, "duplicated"))
    if after.available != before.available:
        differences.append(Difference(2, 0, "placement"))
    elif (after.nodes, after.promoted) != (before.nodes, before.promoted):
        differences.append(Difference(1, _MOVE_SECONDS, "placement"))
    seconds = abs(after.downtime - before.downtime)
    if seconds > TOLERANCE_SECONDS:
        differences.append(Difference(1, seconds, "downtime"))
    elif after.outages != before.outages:
        differences.append(Difference(1, seconds, "outages"))
    return sorted(differences, reverse=True)


def choose_subject(summaries: Mapping[str, SummaryPair], timeline: Timeline, preferred: str) -> str:
    """Return the resource with clients that differs most. A tie, or no difference at all, favors `preferred`."""
    members = timeline.configuration.members
    services = {name: service for service in timeline.configuration.services for name in (service, *members[service])}
    largest = {}
    for name, pair in summaries.items():
        # Resources that exist only in the alternative are services too.
        if name in services or name not in members:
            if differences := list_differences(*pair):
                largest[name] = differences[0]
    if not largest:
        return preferred
    top = max(largest.values())

    def rank(name: str) -> tuple[bool, ...]:
        difference = largest[name]
        is_largest = difference.severity == top.severity and difference.seconds >= top.seconds - TOLERANCE_SECONDS
        is_primitive = members.get(name, (name,)) == (name,)
        # The plot shows the outages of the whole service, so the figures should be the same as those.
        pairs = zip(summaries[name], summaries[services.get(name, name)], strict=True)
        is_typical = all(abs(own.downtime - whole.downtime) <= TOLERANCE_SECONDS for own, whole in pairs)
        is_moved_instance = difference.kind == "placement" and name in timeline.cloned
        return is_largest, is_primitive, not is_moved_instance, is_typical, name == preferred

    return max(reversed(largest), key=rank)


def choose_member(summaries: Mapping[str, SummaryPair], timeline: Timeline, resource: str, preferred: str) -> str:
    """Return the primitive that represents a resource: the member that differs most."""
    members = timeline.configuration.members.get(resource, (resource,))
    return max(members, key=lambda name: (list_differences(*summaries[name])[:1], name == preferred))
