"""Measure what became of every resource in two sessions, and rank the differences."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Mapping, Sequence
from math import inf
from typing import Any, Final, Literal, NamedTuple

from hasim.core.cib import INFINITY
from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.history.timeline import OutageInterval, Timeline
from hasim.replay.replay import Replay
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.cluster_status import unpack_cached
from hasim.simulator.stack.status.records import MonitorFailureRecord
from hasim.views.timeline_series import PlacementSegment, StepSeries, build_placement_series

TOLERANCE_SECONDS: Final = 1.0
"""Durations that differ by no more than this are the same."""
_MOVE_SECONDS: Final = 10.0
"""The difference in downtime that is as notable as ending up on another node."""


class ResourceSummary(NamedTuple):
    """What became of a primitive, group, or clone. `Comparison.summary` describes the fields."""

    resource: str
    state: str
    nodes: tuple[str, ...]
    promoted: tuple[str, ...]
    fail_count: int
    outages: int
    downtime: float
    duplicated: float
    fenced: tuple[str, ...]
    skipped: int

    @property
    def is_healthy(self) -> bool:
        """Whether the resource ends up working as it should."""
        return self.state in ("running", "promoted")


class Difference(NamedTuple):
    """One way in which a resource fares differently. Differences sort by `severity`, and then by `seconds`."""

    severity: int
    seconds: float
    kind: Literal["duplicated", "placement", "downtime", "outages"]


SummaryPair = tuple[ResourceSummary, ResourceSummary]


def summarize_resources(first: Replay, second: Replay, preferred: str) -> dict[str, SummaryPair]:
    """Return both summaries of `preferred`, each primitive, and each service, but not of a newly added fence device."""
    names = [preferred, *first.replay.timeline().configuration.primitives]
    for configuration in (first.replay.timeline().configuration, second.replay.timeline().configuration):
        for service in configuration.services:
            names += [*configuration.members[service], service]
    before, after = build_placement_series(first.replay.timeline()), build_placement_series(second.replay.timeline())
    return {name: (_summarize(first, name, before), _summarize(second, name, after)) for name in dict.fromkeys(names)}


def _summarize(session: Replay, name: str, placement: Mapping[str, StepSeries[PlacementSegment]]) -> ResourceSummary:
    timeline = session.replay.timeline()
    members = timeline.configuration.members.get(name, (name,))
    series = [placement[member] for member in members if member in placement]
    # The last member of a group runs only where all others do.
    final = series[-1].current if series else PlacementSegment()
    counts = {(row.resource, row.node): row.fail_count for row in timeline.fail_counts if row.resource in members}
    outages = timeline.select_outages([name])
    downtime = sum(timeline.resolve_end(outage.end) - outage.start for outage in outages)
    duplications = timeline.list_duplications(name)
    duplicated = sum(timeline.resolve_end(end) - start for start, end in duplications)
    if name not in timeline.configuration.members:
        state = "absent"
    elif not final.nodes:
        state = "stopped"
    elif duplications and duplications[-1][1] is None:
        state = "duplicated"
    elif counts and _is_blocked(session, name):
        state = "blocked"
    elif name in timeline.configuration.promotable and not final.promoted:
        state = "unpromoted"
    elif outages and outages[-1].end is None:
        state = "unavailable"
    else:
        state = "promoted" if final.promoted else "running"
    return ResourceSummary(
        resource=name,
        state=state,
        nodes=final.nodes,
        promoted=final.promoted,
        fail_count=min(sum(counts.values()), INFINITY),
        outages=len(outages),
        downtime=round(float(downtime), 3),
        duplicated=round(float(duplicated), 3),
        fenced=tuple(dict.fromkeys(event.node for event in timeline.fencings)),
        skipped=sum(action.is_skipped for action in timeline.actions),
    )


def _is_blocked(session: Replay, name: str) -> bool:
    cib = session.cib()
    resource = unpack_cached(cib, int(session.world.now), session.world.timezone).resource(name) if cib else None
    return resource is not None and resource.failed and resource.blocked


def list_differences(before: ResourceSummary, after: ResourceSummary) -> list[Difference]:
    """Return the ways in which a resource fares differently, starting with the largest."""
    if before.state != after.state:
        # A problem that has not ended can look shorter than one that has, so the durations are not compared.
        severity = 4 if "duplicated" in (before.state, after.state) else 3
        return [Difference(severity, 0, "placement")]
    differences = []
    # The duration of a problem that continues in both sessions depends on when they happen to end.
    duration_severity = 1 if after.is_healthy else 0
    seconds = abs(after.duplicated - before.duplicated)
    if bool(after.duplicated) != bool(before.duplicated):
        differences.append(Difference(2, seconds, "duplicated"))
    elif seconds > TOLERANCE_SECONDS:
        differences.append(Difference(duration_severity, seconds, "duplicated"))
    is_elsewhere = (after.nodes, after.promoted) != (before.nodes, before.promoted)
    if is_elsewhere:
        differences.append(Difference(1, _MOVE_SECONDS, "placement"))
    seconds = abs(after.downtime - before.downtime)
    if seconds > TOLERANCE_SECONDS:
        differences.append(Difference(duration_severity, seconds, "downtime"))
    elif after.outages != before.outages and not is_elsewhere:
        differences.append(Difference(1, seconds, "outages"))
    return sorted(differences, reverse=True)


def choose_subject(summaries: Mapping[str, SummaryPair], timeline: Timeline, preferred: str) -> str:
    """Return the resource with clients that differs most. A tie, or no difference at all, favors `preferred`."""
    members = timeline.configuration.members
    services = {name: service for service in timeline.configuration.services for name in (service, *members[service])}
    largest = {}
    for name, pair in summaries.items():
        has_clients = name in services or name not in members  # The latter is a service that a command created.
        if has_clients and (differences := list_differences(*pair)):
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


def compare_phases(builder: AlternativeBuilder[Any], resource: str) -> dict[str, list[float]]:
    """Return the seconds in the original and in the alternative of each part of a resource's downtime.

    Besides the phases, the parts are "chance" (detection by an unchanged monitor), "pause" (waiting for the same action
    of the user, or for the end), and "unshared" (the outages that only one session has).
    """
    timelines = builder.original.replay.timeline(), builder.alternative.replay.timeline()
    times = (
        [each.original.time / 1000 for each in builder.actions],
        [each.alternative.time / 1000 for each in builder.actions],
    )
    outages = [_index_outages(timelines[side], resource, times[side]) for side in (0, 1)]
    old_interval, new_interval = map(find_longest_interval, timelines)
    parts: defaultdict[str, list[float]] = defaultdict(lambda: [0.0, 0.0])
    for side, timeline in enumerate(timelines):
        for key, outage in outages[side].items():
            twin = outages[1 - side].get(key)
            if twin is None:
                parts["unshared"][side] += timeline.resolve_end(outage.end) - outage.start
                continue
            phases = timeline.split_outage(resource, outage.start, outage.end)
            seconds = dict(phases.seconds)
            if _get_interval(phases.detected_by) and old_interval == new_interval:
                seconds["chance"] = seconds.pop("detection")
            last = bisect_left(times[side], outage.end or inf)
            if outage.end is None and twin.end is None:
                seconds["pause"] = seconds.pop("waiting")
            elif outage.end and twin.end and last > key[0] and last == bisect_left(times[1 - side], twin.end):
                seconds["pause"] = timeline.split_outage(resource, outage.start, times[side][last - 1]).waiting
                seconds["waiting"] -= seconds["pause"]
            for part, length in seconds.items():
                parts[part][side] += length
    return parts


def _index_outages(
    timeline: Timeline, resource: str, action_times: Sequence[float]
) -> dict[tuple[int, int], OutageInterval]:
    """Return the outages by the number of earlier actions, and by their position after the last of those."""
    outages: dict[tuple[int, int], OutageInterval] = {}
    for outage in timeline.select_outages([resource]):
        count = bisect_right(action_times, outage.start)
        outages[count, sum(key[0] == count for key in outages)] = outage
    return outages


def _get_interval(record: EventRecord | None) -> float:
    """Return the interval in seconds of a monitor that found a failure as soon as it ran, or 0 for any other event."""
    return record.interval / 1000 if isinstance(record, MonitorFailureRecord) and not record.status else 0


def find_longest_interval(timeline: Timeline) -> float:
    """Return the longest interval in seconds of the monitors that found a failure, or 0 if none did."""
    return max((_get_interval(record) for episode in timeline.episodes for record in episode.records), default=0)
