"""Measure the same facts about every service in two sessions, and list those that differ."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from itertools import pairwise
from typing import Final, Literal, NamedTuple

from hasim.core.failcount import sum_fail_counts
from hasim.core.settings import read_property
from hasim.i18n.display import format_seconds, subtract_duplicated
from hasim.replay.history.episodes import Outcome
from hasim.replay.history.record_fields import strip_instance_number
from hasim.replay.history.timeline import FailCountChange, Timeline, sum_periods
from hasim.replay.replay import Replay
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.cluster_status import unpack_cached
from hasim.simulator.stack.status.records import MonitorFailureRecord
from hasim.simulator.stack.status.service_availability import ServicePartKind
from hasim.simulator.stack.status.viewpoint import is_outside_partition
from hasim.views.timeline_series import PlacementSegment, StepSeries, build_placement_series, find_service

TOLERANCE_SECONDS: Final = 0.5
"""Durations that differ by no more than this are the same."""
_EXPIRY_TOLERANCE_SECONDS: Final = 2
"""Pacemaker counts the age of a failure in whole seconds."""
_MOVE_SECONDS: Final = 10.0
"""The difference in downtime that is as notable as ending up on another node."""

Fact = Literal["ending", "duplicated", "unfenced_takeovers", "fencings", "skipped", "down", "promoted", "nodes"]
"""The attributes of `ServiceOutcome` that a comparison tells, in the order in which it does."""
_CLUSTER_FACTS: Final = ("fencings", "skipped")
"""The facts that are the same for every service of a run."""


class ServiceOutcome(NamedTuple):
    """What became of a whole service in one run. `Comparison.summary` describes all fields but the last."""

    resource: str
    state: str
    nodes: tuple[str, ...]
    promoted: tuple[str, ...]
    fail_count: int
    outages: int
    downtime: float
    duplicated: float
    unfenced_takeovers: int
    fencings: int
    fenced: tuple[str, ...]
    skipped: int
    has_open_outage: bool

    @property
    def ending(self) -> str:
        """How it ends: "running", "down", "duplicated", "absent", or "blocked" while it still serves its clients."""
        if self.state in ("duplicated", "absent"):
            return self.state
        if self.has_open_outage or self.state in ("stopped", "unpromoted"):
            return "down"
        return "blocked" if self.state == "blocked" else "running"

    @property
    def is_healthy(self) -> bool:
        """Whether the service ends up working as it should."""
        return self.ending == "running"

    @property
    def down(self) -> float:
        """The seconds of `downtime` in which it did not run on too many nodes."""
        return subtract_duplicated(self.downtime, self.duplicated)


OutcomePair = tuple[ServiceOutcome, ServiceOutcome]


def summarize_services(first: Replay, second: Replay) -> dict[str, OutcomePair]:
    """Return the outcomes in both sessions of each service that either has, or of "" if neither has one."""
    timelines = first.replay.timeline(), second.replay.timeline()
    names = dict.fromkeys(name for timeline in timelines for name in timeline.configuration.services)
    before, after = map(build_placement_series, timelines)
    return {name: (_summarize(first, name, before), _summarize(second, name, after)) for name in names or [""]}


def _summarize(session: Replay, name: str, placement: Mapping[str, StepSeries[PlacementSegment]]) -> ServiceOutcome:
    """Return what became of a service in one session."""
    timeline = session.replay.timeline()
    members = timeline.configuration.members.get(name) or (name,)
    segments = [placement[member].current for member in members if member in placement] or [PlacementSegment()]
    is_duplicated = timeline.is_multiple_active(name)
    # The last member of a group runs only where all others do, but any of them can be the one that runs twice.
    final = max(segments, key=lambda segment: len(segment.nodes)) if is_duplicated else segments[-1]
    if not final.nodes:  # A resource that has failed to stop stays on its node, with or without its processes.
        nodes = session.running().get(members[-1]) or list_blocked_nodes(session, members)
        final = final._replace(nodes=tuple(nodes))
    # Later rows overwrite earlier ones, which leaves the final count of each member on each node.
    counts = {(row.resource, row.node): row.fail_count for row in timeline.fail_counts if row.resource in members}
    return ServiceOutcome(
        resource=name,
        state="duplicated" if is_duplicated else _classify_end(session, name, final),
        nodes=final.nodes,
        promoted=final.promoted,
        fail_count=sum_fail_counts(counts.values()),
        outages=len(timeline.select_outages([name])),
        downtime=sum_periods(timeline.list_unavailable_periods([name])),
        duplicated=timeline.measure_duplicated([name], timeline.start, None),
        unfenced_takeovers=max(_count_unfenced_takeovers(timeline, member) for member in members),
        fencings=len(timeline.fencings),
        fenced=tuple(dict.fromkeys(event.node for event in timeline.fencings)),
        skipped=sum(action.is_skipped for action in timeline.actions),
        has_open_outage=timeline.is_down(name),
    )


def _classify_end(session: Replay, name: str, final: PlacementSegment) -> str:
    """Return the `ServiceOutcome.state` of a service that ends with the placement `final`, on no node too many."""
    timeline = session.replay.timeline()
    members = timeline.configuration.members.get(name)
    if not members:
        return "absent"
    if not final.nodes:
        return "stopped"
    if list_blocked_nodes(session, members):
        return "blocked"
    if members[-1] in timeline.configuration.promotable and not final.promoted:
        return "unpromoted"
    if timeline.is_down(name):
        return "unavailable"
    return "promoted" if final.promoted else "running"


def list_blocked_nodes(session: Replay, members: Collection[str]) -> list[str]:
    """Return the nodes on which a member of a service has failed and the cluster cannot recover it."""
    cib = session.cib()
    if not cib:
        return []
    working_set = unpack_cached(cib, int(session.world.now), session.world.timezone)
    blocked = [leaf for leaf in working_set.leaves() if leaf.configured_id in members and leaf.failed and leaf.blocked]
    return sorted({node.name for leaf in blocked for node in leaf.active_on})


def _count_unfenced_takeovers(timeline: Timeline, primitive: str) -> int:
    """Return how often a primitive, or the promoted role of a clone, was taken from a lost node without fencing."""
    is_clone = primitive in timeline.cloned
    begin_kinds, end_kind = (("promoted",), "demoted") if is_clone else (("started", "moved", "restarted"), "stopped")
    rows = (row for row in timeline.placement if row.resource == primitive)
    host = next((row.node for row in rows if row.role == "Promoted" or not is_clone), "")
    stop = None  # The outcome with which `host` has given the primitive up.
    count = 0
    for outcome in (each for episode in timeline.episodes for each in episode.outcomes if each.resource == primitive):
        if outcome.kind == end_kind and outcome.node == host:
            stop = outcome
        elif outcome.kind in begin_kinds:
            # A node that stops its resources in another partition cannot report that.
            is_stop_known = stop is not None and not is_outside_partition(stop.decision.cib, outcome.node)
            count += outcome.kind != "restarted" and not is_stop_known and _has_skipped_fencing(outcome, host)
            host, stop = outcome.node, None
    return count


def _has_skipped_fencing(outcome: Outcome, node: str) -> bool:
    """Return whether the cluster decided on an outcome with fencing disabled, after it had lost a node unexpectedly."""
    cib = outcome.decision.cib
    is_expected = any(state.get("uname") == node and state.get("expected") == "member" for state in cib.status.children)
    return is_expected and is_outside_partition(cib, node) and not read_property(cib, "fencing")


def list_differences(before: ServiceOutcome, after: ServiceOutcome) -> list[Fact]:
    """Return the facts that differ between two outcomes of a service, in a fixed order."""
    duplicated_change = abs(after.duplicated - before.duplicated)
    # The nodes of a service that is down, or that ends in another way, are beside the point.
    is_placed_in_both = before.ending == after.ending != "down"
    is_promoted_elsewhere = before.promoted != after.promoted
    differs: dict[Fact, bool] = {
        "ending": before.ending != after.ending,
        "duplicated": duplicated_change > TOLERANCE_SECONDS or bool(before.duplicated) != bool(after.duplicated),
        "unfenced_takeovers": before.unfenced_takeovers != after.unfenced_takeovers,
        "fencings": before.fencings != after.fencings,
        "skipped": before.skipped != after.skipped,
        "down": abs(after.down - before.down) > TOLERANCE_SECONDS,
        "promoted": is_placed_in_both and is_promoted_elsewhere,
        "nodes": is_placed_in_both and not is_promoted_elsewhere and before.nodes != after.nodes,
    }
    if not any(differs.values()) and before.outages != after.outages:
        # Another outage is a difference however short it is, provided that the rounded totals show it.
        differs["down"] = format_seconds(before.down) != format_seconds(after.down)
    return [fact for fact, is_different in differs.items() if is_different]


def choose_service(outcomes: Mapping[str, OutcomePair], timeline: Timeline, preferred: str) -> str:
    """Return the service that differs most. A tie, or no difference at all, favors the one that has `preferred`."""
    acted_on = list_acted_on(timeline)
    preferred_service = find_service(timeline, preferred)
    facts_by_service = {name: list_own_differences(*pair) for name, pair in outcomes.items()}
    promotable = {name for name, pair in outcomes.items() if any(outcome.promoted for outcome in pair)}
    does_primary_differ = any(facts_by_service[name] for name in promotable)

    def rank(name: str) -> tuple[tuple[float, ...], bool]:
        before, after = outcomes[name]
        facts = facts_by_service[name]
        if not facts:
            return (), name == preferred_service
        is_elsewhere = "promoted" in facts or "nodes" in facts
        criteria = (
            "ending" in facts,
            "duplicated" in facts,
            # The length of an outage that continues depends on when the runs happen to end.
            before.is_healthy and after.is_healthy,
            name in acted_on,
            not (does_primary_differ and _is_address(timeline, name)),
            round(max(abs(after.downtime - before.downtime), _MOVE_SECONDS * is_elsewhere)),
            name in promotable,
            name not in timeline.cloned,
        )
        return criteria, name == preferred_service

    return max(outcomes, key=rank)


def list_own_differences(before: ServiceOutcome, after: ServiceOutcome) -> list[Fact]:
    """Return the facts of `list_differences` that are not about the whole cluster."""
    return [fact for fact in list_differences(before, after) if fact not in _CLUSTER_FACTS]


def list_acted_on(timeline: Timeline) -> list[str]:
    """Return the services that the user's actions named, the latest first.

    A clone counts only if it is promotable. Otherwise, its remaining instances go on serving.
    """
    replicated = set(timeline.cloned).difference(timeline.configuration.promotable)
    targets = (name for action in reversed(timeline.actions) for name in action.targets if name not in replicated)
    return list(dict.fromkeys(find_service(timeline, name) for name in targets))


def _is_address(timeline: Timeline, service: str) -> bool:
    resource = timeline.configuration.resources.get(service)
    return resource is not None and all(part.kind is ServicePartKind.ADDRESS for part in resource.parts)


def find_lead(outcomes: Mapping[str, OutcomePair], timelines: Sequence[Timeline], chosen: str) -> str:
    """Return the service to lead with: `chosen`, or one that the user acted on and that ends alike by another route.

    `chosen` stays if it differs in more than its downtime or its nodes.
    """
    acted_on = [name for name in list_acted_on(timelines[0]) if name in outcomes]
    facts = list_own_differences(*outcomes[chosen])
    if chosen in acted_on or not {"down", "nodes", "promoted"}.issuperset(facts):
        return chosen
    for name in acted_on:
        first, second = (_list_route(timeline, name) for timeline in timelines)
        if first != second and all(outcome.is_healthy for outcome in outcomes[name]):
            return name
    return chosen


def _list_route(timeline: Timeline, service: str) -> list[tuple[str, str, str]]:
    """Return each stay of the members of a service on a node."""
    members = timeline.list_members(service)
    return sorted((row.resource, row.node, row.role) for row in timeline.placement if row.resource in members)


class CountDifference(NamedTuple):
    """A fail count that differs between two runs: its "final" or "highest" value, or the seconds until its "expiry"."""

    kind: Literal["final", "highest", "expiry"]
    resource: str
    node: str
    before: float
    after: float


def compare_fail_counts(first: Timeline, second: Timeline, preferred: Collection[str]) -> CountDifference | None:
    """Return the most notable difference between the fail counts of two runs. The `preferred` primitives come first."""
    rows: defaultdict[tuple[str, str], tuple[list[FailCountChange], ...]] = defaultdict(lambda: ([], []))
    for side, timeline in enumerate((first, second)):
        for row in timeline.fail_counts:
            if row.resource in first.primitives and row.resource in second.primitives:
                rows[row.resource, row.node][side].append(row)
    pairs = sorted(rows, key=lambda pair: pair[0] not in preferred)
    for kind in ("final", "highest", "expiry"):
        for resource, node in pairs:
            before, after = (_measure_count(kind, changes) for changes in rows[resource, node])
            is_comparable = kind != "expiry" or (before and after)
            if is_comparable and abs(after - before) > (_EXPIRY_TOLERANCE_SECONDS if kind == "expiry" else 0):
                return CountDifference(kind, resource, node, before, after)
    return None


def _measure_count(kind: str, changes: Sequence[FailCountChange]) -> float:
    """Return a value of `CountDifference` for the changes of one fail count, or 0 if there is none."""
    if kind == "expiry":
        return next((new.time - old.time for old, new in pairwise(changes) if new.cause == "expired"), 0)
    counts = [0, *(row.fail_count for row in changes)]
    return counts[-1] if kind == "final" else max(counts)


def is_better(outcome: ServiceOutcome, other: ServiceOutcome) -> bool:
    """Return whether one outcome looks better than the other in any respect."""
    return (
        (outcome.is_healthy and not other.is_healthy)
        or outcome.duplicated < other.duplicated - TOLERANCE_SECONDS
        or outcome.down < other.down - TOLERANCE_SECONDS
    )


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
            if _was_unmonitored(timeline, phases.detected_by):  # The time until the monitor resumed is the user's.
                seconds["waiting"] += seconds.pop("detection")
            elif is_same_interval and _get_interval(phases.detected_by):  # It is 0 unless a monitor found the failure.
                seconds["chance"] = seconds.pop("detection")
            for part, length in seconds.items():
                seconds_by_phase[part][side] += length
    return seconds_by_phase


def _get_interval(record: EventRecord | None) -> float:
    """Return the interval in seconds of a monitor that found a failure as soon as it ran, or 0 for any other event."""
    return record.interval / 1000 if isinstance(record, MonitorFailureRecord) and not record.status else 0


def _was_unmonitored(timeline: Timeline, record: EventRecord | None) -> bool:
    """Return whether a monitor found a kill that preceded its start, as after maintenance, whatever its interval."""
    if not isinstance(record, MonitorFailureRecord):
        return False
    name = strip_instance_number(record.resource)
    kills = [each for each in timeline.actions if each.is_kill and each.time <= record.time / 1000]
    hits = [each for each in kills if any(name in timeline.list_members(target) for target in each.targets)]
    return bool(hits) and name in hits[-1].unmonitored


def find_longest_interval(timeline: Timeline) -> float:
    """Return the longest interval in seconds of the running monitors that found a failure, or 0 if none did."""
    records = (record for episode in timeline.episodes for record in episode.select(MonitorFailureRecord))
    return max((_get_interval(record) for record in records if not _was_unmonitored(timeline, record)), default=0)
