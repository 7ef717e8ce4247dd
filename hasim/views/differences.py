"""Measure what became of every resource in two sessions, and rank the differences."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from typing import Final, Literal, NamedTuple

from hasim.core.failcount import sum_fail_counts
from hasim.replay.history.timeline import Timeline, sum_periods
from hasim.replay.replay import Replay
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.cluster_status import unpack_cached
from hasim.simulator.stack.status.records import MonitorFailureRecord
from hasim.views.timeline_series import PlacementSegment, StepSeries, build_placement_series

TOLERANCE_SECONDS: Final = 0.5
"""Durations that differ by no more than this are the same."""
_MOVE_SECONDS: Final = 10.0
"""The difference in downtime that is as notable as ending up on another node."""
_UNCERTAIN, _ORDINARY, _DUPLICATED_IN_ONE, _OTHER_STATE, _ENDS_DUPLICATED = range(5)
"""The values of `Difference.severity`, from the least to the most severe."""


class ResourceOutcome(NamedTuple):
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


SummaryPair = tuple[ResourceOutcome, ResourceOutcome]


def summarize_resources(first: Replay, second: Replay, preferred: str) -> dict[str, SummaryPair]:
    """Return the outcomes in both sessions of `preferred`, the original's primitives, and each service and member."""
    original = first.replay.timeline()
    alternative = second.replay.timeline()
    names = [preferred, *original.configuration.primitives]
    for configuration in (original.configuration, alternative.configuration):
        for service in configuration.services:
            names += [*configuration.members[service], service]
    before = build_placement_series(original)
    after = build_placement_series(alternative)
    return {name: (_summarize(first, name, before), _summarize(second, name, after)) for name in dict.fromkeys(names)}


def _summarize(session: Replay, name: str, placement: Mapping[str, StepSeries[PlacementSegment]]) -> ResourceOutcome:
    """Return what became of a primitive, group, or clone in one session."""
    timeline = session.replay.timeline()
    members = timeline.configuration.members.get(name, (name,))
    series = [placement[member] for member in members if member in placement]
    # The last member of a group runs only where all others do.
    final = series[-1].current if series else PlacementSegment()
    if not final.nodes:  # The processes of a resource that has failed to stop still exist.
        final = final._replace(nodes=tuple(session.running().get(members[-1], ())))
    # Later rows overwrite earlier ones, which leaves the final count of each member on each node.
    counts = {(row.resource, row.node): row.fail_count for row in timeline.fail_counts if row.resource in members}

    outages = timeline.select_outages([name])
    is_down = timeline.is_down(name)
    split_brains = timeline.select_multiple_active([name])
    duplicated = sum_periods((row.start, timeline.resolve_end(row.end)) for row in split_brains)
    is_duplicated = any(row.end is None for row in split_brains)

    state = _classify_end(session, name, final, is_duplicated=is_duplicated, is_down=is_down, has_failed=bool(counts))
    return ResourceOutcome(
        resource=name,
        state=state,
        nodes=final.nodes,
        promoted=final.promoted,
        fail_count=sum_fail_counts(counts.values()),
        outages=len(outages),
        downtime=sum_periods(timeline.list_unavailable_periods([name])),
        duplicated=duplicated,
        fenced=tuple(dict.fromkeys(event.node for event in timeline.fencings)),
        skipped=sum(action.is_skipped for action in timeline.actions),
    )


def _classify_end(
    session: Replay, name: str, final: PlacementSegment, *, is_duplicated: bool, is_down: bool, has_failed: bool
) -> str:
    """Return the `ResourceOutcome.state` of a resource that ends with the placement `final`."""
    configuration = session.replay.timeline().configuration
    if name not in configuration.members:
        return "absent"
    if not final.nodes:
        return "stopped"
    if is_duplicated:
        return "duplicated"
    if has_failed and _is_blocked(session, name):
        return "blocked"
    if name in configuration.promotable and not final.promoted:
        return "unpromoted"
    if is_down:
        return "unavailable"
    return "promoted" if final.promoted else "running"


def _is_blocked(session: Replay, name: str) -> bool:
    """Return whether a resource has failed and the cluster cannot recover it."""
    cib = session.cib()
    if not cib:
        return False
    resource = unpack_cached(cib, int(session.world.now), session.world.timezone).resource(name)
    return resource is not None and resource.failed and resource.blocked


def list_differences(before: ResourceOutcome, after: ResourceOutcome) -> list[Difference]:
    """Return the ways in which a resource fares differently, starting with the largest.

    `before` is its outcome in the original session, and `after` in the alternative. Their `duplicated` is the time for
    which it was active on too many nodes.
    """
    if before.state != after.state:
        severity = _ENDS_DUPLICATED if "duplicated" in (before.state, after.state) else _OTHER_STATE
        return [Difference(severity, 0, "placement")]
    differences = []
    # The duration of a problem that continues in both sessions depends on when they happen to end.
    duration_severity = _ORDINARY if after.is_healthy else _UNCERTAIN

    duplicated_change = abs(after.duplicated - before.duplicated)
    is_duplicated_in_one = bool(after.duplicated) != bool(before.duplicated)
    if is_duplicated_in_one:
        differences.append(Difference(_DUPLICATED_IN_ONE, duplicated_change, "duplicated"))
    elif duplicated_change > TOLERANCE_SECONDS:
        differences.append(Difference(duration_severity, duplicated_change, "duplicated"))

    is_elsewhere = (after.nodes, after.promoted) != (before.nodes, before.promoted)
    if is_elsewhere:
        # Ending up on another node ranks like this many seconds of downtime.
        differences.append(Difference(_ORDINARY, _MOVE_SECONDS, "placement"))

    downtime_change = abs(after.downtime - before.downtime)
    if downtime_change > TOLERANCE_SECONDS:
        differences.append(Difference(duration_severity, downtime_change, "downtime"))
    elif after.outages != before.outages and not is_elsewhere:
        differences.append(Difference(_ORDINARY, downtime_change, "outages"))
    return sorted(differences, reverse=True)


def choose_subject(summaries: Mapping[str, SummaryPair], timeline: Timeline, preferred: str) -> str:
    """Return the resource with clients that differs most. A tie, or no difference at all, favors `preferred`.

    Of equally severe differences, those of a service that the user acted on come first. A member stands for its
    service only if it has the same outages, so a running IP address never stands for a website that is down.
    """
    members = timeline.configuration.members
    service_of: dict[str, str] = {}  # The service of each member, and of the service itself.
    for service in timeline.configuration.services:
        service_of |= dict.fromkeys((service, *members[service]), service)

    def represents_service(name: str) -> bool:
        return _has_same_outages(summaries[name], summaries[service_of.get(name, name)])

    largest: dict[str, Difference] = {}  # The largest difference of each candidate.
    for name, (before, after) in summaries.items():
        has_clients = name in service_of or name not in members  # The latter is a service that a command created.
        if has_clients and represents_service(name) and (differences := list_differences(before, after)):
            largest[name] = differences[0]
    if not largest:
        return preferred if represents_service(preferred) else service_of[preferred]
    largest = _prefer_acted_on(largest, timeline, service_of)
    top = max(largest.values())

    def rank(name: str) -> tuple[bool, ...]:
        """Return the criteria that favor a candidate, starting with the most important one."""
        difference = largest[name]
        is_largest = difference.severity == top.severity and difference.seconds >= top.seconds - TOLERANCE_SECONDS
        is_primitive = members.get(name, (name,)) == (name,)
        is_moved_instance = difference.kind == "placement" and name in timeline.cloned
        is_promoted_twice = any(each.state == "duplicated" and each.promoted for each in summaries[name])
        return (
            is_largest,
            is_primitive,
            is_promoted_twice,
            not is_moved_instance,
            name == preferred,
        )

    return max(reversed(largest), key=rank)  # Of equally ranked resources, the last one wins.


def _has_same_outages(member: SummaryPair, service: SummaryPair) -> bool:
    """Return whether a member has the outages of its whole service, which the plot shows, in both sessions."""
    for own, whole in zip(member, service, strict=True):
        is_same_length = abs(own.downtime - whole.downtime) <= TOLERANCE_SECONDS
        if not is_same_length or (own.outages, own.is_healthy) != (whole.outages, whole.is_healthy):
            return False
    return True


def _prefer_acted_on(
    differences: dict[str, Difference], timeline: Timeline, service_of: Mapping[str, str]
) -> dict[str, Difference]:
    """Return only the differences of the services that the user acted on, unless another one is more severe."""
    targets = {name for action in timeline.actions for name in action.targets if name not in timeline.cloned}
    services = {service_of.get(name, name) for name in targets}
    acted_on = {name: difference for name, difference in differences.items() if service_of.get(name) in services}
    if acted_on and max(acted_on.values()).severity == max(differences.values()).severity:
        return acted_on
    return differences


def choose_member(summaries: Mapping[str, SummaryPair], timeline: Timeline, resource: str, preferred: str) -> str:
    """Return the primitive that represents a resource: of the members that end down, the one that differs most."""
    members = timeline.configuration.members.get(resource, (resource,))

    def rank(name: str) -> tuple[bool, list[Difference], bool]:
        before, after = summaries[name]
        ends_down = not (before.is_healthy and after.is_healthy)
        largest = list_differences(before, after)[:1]  # An empty list ranks lowest.
        return ends_down, largest, name == preferred

    return max(members, key=rank)


def compare_phases(first: Timeline, second: Timeline, resource: str) -> dict[str, list[float]]:
    """Return the seconds that a resource's outages spent in each phase, in the first timeline and in the second.

    Detection by an unchanged monitor counts as "chance", because it depends only on when the failure occurs.
    """
    is_same_interval = find_longest_interval(first) == find_longest_interval(second)
    seconds_by_phase: defaultdict[str, list[float]] = defaultdict(lambda: [0.0, 0.0])
    for side, timeline in enumerate((first, second)):
        for outage in timeline.select_outages([resource]):
            phases = timeline.split_outage(resource, outage.start, outage.end)
            seconds = phases.seconds
            if is_same_interval and _get_interval(phases.detected_by):  # It is 0 unless a monitor found the failure.
                seconds["chance"] = seconds.pop("detection")
            for part, length in seconds.items():
                seconds_by_phase[part][side] += length
    return seconds_by_phase


def _get_interval(record: EventRecord | None) -> float:
    """Return the interval in seconds of a monitor that found a failure as soon as it ran, or 0 for any other event."""
    return record.interval / 1000 if isinstance(record, MonitorFailureRecord) and not record.status else 0


def find_longest_interval(timeline: Timeline) -> float:
    """Return the longest interval in seconds of the monitors that found a failure, or 0 if none did."""
    return max((_get_interval(record) for episode in timeline.episodes for record in episode.records), default=0)
