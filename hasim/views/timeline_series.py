"""The series of the time plots, the choice of the resource that the timeline follows, and their alternative text."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from math import inf
from operator import itemgetter
from typing import Final, Generic, NamedTuple, Self, TypeVar

from hasim.i18n import has_message, translate
from hasim.i18n.display import format_duration
from hasim.replay.history.actions import Action
from hasim.replay.history.episodes import Episode
from hasim.replay.history.timeline import WEBSITE, PlacementInterval, Timeline
from hasim.simulator.stack.status.records import FailCountRecord
from hasim.simulator.stack.status.service_availability import ServicePartKind
from hasim.views.cluster import ClusterView

RECENT_ACTIONS: Final = 12
"""The largest number of actions that the Board's timeline shows at once."""
CONFLICTS: Final = ("double address", "multiple active")
"""The reasons for an outage in which the service runs on too many nodes."""
LOST_STATES: Final = ("off", "offline", "fenced", "inquorate", "split")
"""The states of a node that is down or cut off."""
_TRANSIENT_SECONDS: Final = 1.5
"""A node passes through shorter states whenever it joins the cluster or is reset."""
_EPSILON_SECONDS: Final = 1e-6
_V = TypeVar("_V")


class Period(NamedTuple, Generic[_V]):
    """A value from `start` to `end` seconds. The initial period starts at -inf, and the current one ends at inf."""

    start: float
    end: float
    value: _V


@dataclass(frozen=True, slots=True)
class StepSeries(Generic[_V]):
    """A value that changes at certain times. `changes` are (seconds, value) pairs, the first of which is at -inf."""

    changes: tuple[tuple[float, _V], ...]

    @classmethod
    def from_changes(cls, initial: _V, changes: Iterable[tuple[float, _V]]) -> Self:
        """Create a series from chronological changes. Of those at the same time, the last one counts."""
        kept = [(-inf, initial)]
        for time, value in dict(changes).items():
            if value != kept[-1][1]:
                kept.append((time, value))
        return cls(tuple(kept))

    @classmethod
    def from_intervals(cls, rows: Iterable[tuple[_V, float, float | None]], start: float, default: _V) -> Self:
        """Create a series that begins at `start` from chronological (value, start, end) rows."""
        rows = list(rows)
        changes = (pair for value, at, end in rows for pair in ((at, value), (end, default)))
        initial = rows[0][0] if rows and rows[0][1] <= start else default
        return cls.from_changes(initial, ((time, value) for time, value in changes if time is not None))

    @property
    def current(self) -> _V:
        """The last value."""
        return self.changes[-1][1]

    def get(self, time: float) -> _V:
        """Return the value at a time."""
        return self.changes[max(bisect_right(self.changes, time, key=itemgetter(0)) - 1, 0)][1]

    def crop(self, start: float, end: float) -> Self:
        """Keep the changes up to `end`, beginning with the one that is in effect just before `start`."""
        first, last = (bisect_right(self.changes, time, key=itemgetter(0)) for time in (start - _EPSILON_SECONDS, end))
        return type(self)(self.changes[max(first - 1, 0) : last])

    def with_current(self, time: float, value: _V) -> Self:
        """Return a series that has `value` from `time` on, instead of any change at that time."""
        earlier = self.changes[:-1] if self.changes[-1][0] == time and len(self.changes) > 1 else self.changes
        return type(self)(earlier if earlier[-1][1] == value else (*earlier, (time, value)))

    def list_periods(self) -> list[Period[_V]]:
        """Return the period of each value."""
        ends = [*(time for time, _ in self.changes[1:]), inf]
        return [Period(start, end, value) for (start, value), end in zip(self.changes, ends, strict=True)]


class NodeSeries(NamedTuple):
    """The history of a node, and of one resource on it.

    A role is "running", "promoted", "unpromoted", "duplicate", "overpromoted" (more than
    ``promoted-max``), "workers" (only the child processes of a web server are
    left), or "". A state is "fenced" or one of those of `NodeStateReader.read`.
    """

    name: str
    role: StepSeries[str]
    fail_count: StepSeries[int]
    state: StepSeries[str]


class ClientSeries(NamedTuple):
    """The history of a service: whether it is "served", "down" or not offered (""), and why it is down.

    An IP address alone serves nobody, so its status is "address" instead of "served".
    """

    service: str
    status: StepSeries[str]
    reason: StepSeries[str]


class ResourceSeries(NamedTuple):
    """Everything that the timeline shows about one primitive. A threshold of 0 means that there is none."""

    resource: str
    is_exclusive: bool
    client: ClientSeries
    threshold: StepSeries[int]
    nodes: tuple[NodeSeries, ...]
    actions: tuple[Action, ...]

    @property
    def needs_fail_counts(self) -> bool:
        """Whether fail counts are worth showing: there are some, or there is a threshold and no node was lost."""
        if any(count for node in self.nodes for _, count in node.fail_count.changes):
            return True
        has_lost_node = any(state in LOST_STATES for node in self.nodes for _, state in node.state.changes)
        return bool(self.threshold.current) and not has_lost_node

    def crop(self, start: float, end: float, view: ClusterView | None = None) -> ResourceSeries:
        """Return the history from `start` as it was known at `end`, with at least the last action.

        Several events can share a millisecond, so only the diagram's `view` has the exact state of such a moment.
        """
        service, status, reason = self.client
        status, reason = status.crop(start, end), reason.crop(start, end)
        nodes = [
            NodeSeries(name, role.crop(start, end), count.crop(start, end), state.crop(start, end))
            for name, role, count, state in self.nodes
        ]
        if view is not None and view.client is not None and service == WEBSITE:
            status = status.with_current(end, "served" if view.client.served else "down")
            reason = reason.with_current(end, "" if view.client.served else view.client.result)
        for shown in (item for item in view.resources if item.id == self.resource) if view else ():
            for index, (name, role, count, state) in enumerate(nodes):
                current = "running" if role.current in ("", "duplicate", "workers") else role.current
                current = "duplicate" if self.is_exclusive and len(shown.running) > 1 else current
                rest = "workers" if role.current == "workers" else ""
                role = role.with_current(end, current if name in shown.running else rest)
                nodes[index] = NodeSeries(name, role, count.with_current(end, shown.fail_counts.get(name, 0)), state)
        stop = bisect_right(self.actions, end, key=itemgetter(0))
        return self._replace(
            client=ClientSeries(service, status, reason),
            threshold=self.threshold.crop(start, end),
            nodes=tuple(nodes),
            actions=self.actions[bisect_left(self.actions, start, key=itemgetter(0), hi=max(stop - 1, 0)) : stop],
        )


class PlacementSegment(NamedTuple):
    """The nodes on which a primitive runs, and those on which it is promoted."""

    nodes: tuple[str, ...] = ()
    promoted: tuple[str, ...] = ()


class Moment(NamedTuple):
    """A frame or event of the diagram: its time in milliseconds, and the state that it shows."""

    time: int
    view: ClusterView

    def locate(self, changes: Sequence[float], actions: Sequence[Action]) -> float:
        """Return the position on the timeline in seconds. The view of an event may already include its effects."""
        end = self.view.time / 1000
        is_next_step = any(action.time == end for action in actions)
        count = (bisect_left if is_next_step else bisect_right)(changes, end)
        return max([self.time / 1000, *changes[max(count - 1, 0) : count]])


class ResourceSelection(NamedTuple):
    """A resource that the user selected at `time` seconds."""

    resource: str
    time: float = inf


def choose_resource(timeline: Timeline, selection: ResourceSelection | None = None) -> str:
    """Return the primitive that the latest episode concerned, or "" if there are no resources.

    An episode that concerned none, such as a change of a property, keeps the previous choice. A `selection` applies
    until a later episode concerns another primitive.
    """
    primitives, failed = _list_by_importance(timeline), list_failed(timeline)
    services = timeline.configuration.services
    selected = timeline.list_members(selection.resource) if selection and selection.resource else ()
    down = _collect_members(timeline, (row.resource for row in timeline.select_outages(services) if row.end is None))
    # Among equally concerned primitives, the first of this ranking is shown.
    ranking = sorted(primitives, key=lambda name: (name not in selected, name not in down, name not in failed))

    since = -inf
    if len(timeline.actions) >= RECENT_ACTIONS:
        since = timeline.actions[-RECENT_ACTIONS].time
    if selection and ranking and ranking[0] in selected:
        since = max(since, selection.time)
    for episode in reversed(timeline.episodes):
        if max([episode.start, *(trigger.time for trigger in episode.triggers)]) / 1000 < since:
            break
        concerned = _find_concerned(timeline, episode)
        if name := next((name for name in ranking if name in concerned), ""):
            return name
    with_clients = _collect_members(timeline, services)
    return next((name for name in ranking if name in selected or name in with_clients), next(iter(primitives), ""))


def _find_concerned(timeline: Timeline, episode: Episode) -> set[str]:
    """Return the primitives that an episode is about."""
    services = timeline.configuration.services
    counts = (each for each in episode.select(FailCountRecord) if each.cause in ("failure", "cleanup", "expired"))
    failed_or_cleared = {each.resource.partition(":")[0] for each in counts}
    named = _collect_members(timeline, (name for trigger in episode.triggers for name in trigger.resources))
    # What is lost together with its node has no outcome until it starts elsewhere.
    lost = {row.resource for row in timeline.placement if row.end is not None and row.end >= episode.start / 1000}
    affected = lost | {outcome.resource for outcome in episode.outcomes}

    with_clients = _collect_members(timeline, services)
    for names in (failed_or_cleared, named & affected, affected, named):
        if names & with_clients:
            return names & with_clients
    return failed_or_cleared  # These are fence devices and the like, which matter less than a service.


def _collect_members(timeline: Timeline, resources: Iterable[str]) -> set[str]:
    return {name for resource in resources for name in timeline.list_members(resource)}


def find_latest_outage(timeline: Timeline, client: ClientSeries) -> tuple[float, float] | None:
    """Return the start and end of a service's last outage, unless a later episode has acted on any service."""
    outages = [period for period in client.status.list_periods() if period.value == "down"]
    if not outages:
        return None
    with_clients = _collect_members(timeline, timeline.configuration.services)
    for episode in reversed(timeline.episodes):
        if episode.start / 1000 <= outages[-1].end:
            break
        if any(outcome.resource in with_clients for outcome in episode.outcomes):
            return None
    return outages[-1].start, outages[-1].end


def _list_by_importance(timeline: Timeline) -> list[str]:
    """Return the current primitives, starting with the server of the main service and ending with fence devices."""
    configuration = timeline.configuration
    names: list[str] = []
    for service in (configuration.website, *timeline.spans):
        if service in configuration.resources:
            parts = configuration.resources[service].parts[::-1]
            ranked = sorted(parts, key=lambda part: (not part.is_web_server, part.kind is ServicePartKind.ADDRESS))
            names += [part.id for part in ranked if part.id in configuration.primitives]
    shown = set(timeline.primitives)
    return [name for name in dict.fromkeys([*names, *configuration.primitives]) if name in shown]


def list_failed(timeline: Timeline, view: ClusterView | None = None) -> list[str]:
    """Return the primitives that have a fail count in `view`, or else at the end of the timeline."""
    if view is not None:
        return [resource.id for resource in view.resources if resource.fail_counts]
    counts = {(row.resource, row.node): row.fail_count for row in timeline.fail_counts}
    failed = {name for (name, _), count in counts.items() if count}
    return [name for name in timeline.configuration.primitives if name in failed]


def _choose_service(timeline: Timeline, resource: str) -> str:
    """Return the service of a primitive, or the main service for one that has no clients, such as a fence device.

    The diagram and the captions report on the website. Another service therefore replaces it only if it has an address
    or data of its own, and never hides an outage of the website after the last action by being up.
    """
    configuration, website = timeline.configuration, timeline.spans.get(WEBSITE, ())
    own = (name for name in configuration.services if resource in configuration.members[name])
    service = next((name for name in own if name in timeline.spans), timeline.main_resource)
    if service == WEBSITE or not (website and website[-1].is_current):
        return service
    is_auxiliary = all(part.kind is ServicePartKind.PROGRAM for part in configuration.resources[service].parts)
    if is_auxiliary or service in configuration.website_services:
        return WEBSITE
    since = timeline.actions[-1].time if timeline.actions else timeline.start
    has_outage = any(not span.nodes and (span.is_current or span.end / 1000 > since) for span in website)
    is_up = any(span.nodes for span in timeline.spans[service][-1:])
    return WEBSITE if has_outage and is_up else service


def build_client_series(timeline: Timeline, resource: str = "") -> ClientSeries:
    """Return the Client strip for a primitive, by default the one from `choose_resource`."""
    configuration = timeline.configuration
    service = _choose_service(timeline, resource or choose_resource(timeline))
    parts = configuration.resources[service].parts if service in configuration.resources else ()
    up = "address" if {part.kind for part in parts} == {ServicePartKind.ADDRESS} else "served"
    spans = (
        (up if span.nodes else "down", span.start / 1000, None if span.is_current else span.end / 1000)
        for span in timeline.spans.get(service, ())
    )
    reasons = (row[1:] for row in timeline.outage_reasons if row.resource == service)
    return ClientSeries(service, *(StepSeries.from_intervals(rows, timeline.start, "") for rows in (spans, reasons)))


def build_resource_series(timeline: Timeline, resource: str) -> ResourceSeries:
    """Return the history of a primitive, or only that of the nodes if `resource` is ""."""
    start, configuration, is_exclusive = timeline.start, timeline.configuration, resource not in timeline.cloned
    placement = _build_placement([row for row in timeline.placement if row.resource == resource], timeline)
    thresholds = (row[1:] for row in timeline.thresholds if row.resource == resource)
    has_roles = resource in configuration.promotable

    promotable = (name for name in configuration.services if resource in configuration.members[name])
    promoted_max = next((configuration.resources[name].promoted for name in promotable), 0)

    def find_role(node: str, segment: PlacementSegment, has_workers: bool) -> str:
        if node not in segment.nodes:
            return "workers" if has_workers else ""
        if node in segment.promoted:
            return "overpromoted" if len(segment.promoted) > promoted_max > 0 else "promoted"
        return "unpromoted" if has_roles else "duplicate" if is_exclusive and len(segment.nodes) > 1 else "running"

    nodes = []
    for node in timeline.nodes:
        rows = ((True, row.start, row.end) for row in timeline.workers if (row.resource, row.node) == (resource, node))
        workers = StepSeries.from_intervals(rows, start, False)
        times = sorted({time for time, _ in (*placement.changes, *workers.changes)})
        roles = [(time, find_role(node, placement.get(time), workers.get(time))) for time in times]
        counts = [row for row in timeline.fail_counts if row.resource == resource and row.node == node]
        initial = next((row.fail_count for row in counts if row.cause == "initial"), 0)
        count = StepSeries.from_changes(initial, ((row.time, row.fail_count) for row in counts))
        nodes.append(
            NodeSeries(node, StepSeries.from_changes(roles[0][1], roles[1:]), count, _build_states(timeline, node))
        )
    client, threshold = build_client_series(timeline, resource), StepSeries.from_intervals(thresholds, start, 0)
    return ResourceSeries(resource, is_exclusive, client, threshold, tuple(nodes), timeline.actions)


def _build_states(timeline: Timeline, node: str) -> StepSeries[str]:
    """Return the states of a node. It is "fenced" until it rejoins the cluster or the user switches it on."""
    rows = (row[1:] for row in timeline.node_states if row.node == node)
    fencings = [event.time for event in timeline.fencings if event.node == node]
    actions = {action.time for action in timeline.actions}
    changes: list[tuple[float, str]] = []
    for start, end, state in StepSeries.from_intervals(rows, timeline.start, "off").list_periods():
        previous, is_absent = changes[-1][1] if changes else "", state in ("off", "offline")
        is_transient = end - start < _TRANSIENT_SECONDS and not any(start <= time <= end for time in actions)
        if state == "off" and is_transient and any(start <= time <= end for time in fencings):
            changes.append((start, "fenced"))
        elif previous == "fenced" and is_absent and start not in actions:
            continue
        elif not (is_transient and previous in ("offline", "fenced")):
            changes.append((start, state))
        for time in (time for time in fencings if start <= time < end):
            changes += [(time, "fenced")] if is_absent else [(time, "fenced"), (min(time + 0.001, end), state)]
    return StepSeries.from_changes(changes[0][1], changes[1:])


def build_placement_series(timeline: Timeline) -> dict[str, StepSeries[PlacementSegment]]:
    """Return the placement of each primitive over time."""
    intervals: dict[str, list[PlacementInterval]] = {name: [] for name in timeline.primitives}
    for interval in timeline.placement:
        intervals.get(interval.resource, []).append(interval)
    return {name: _build_placement(rows, timeline) for name, rows in intervals.items()}


def _build_placement(intervals: list[PlacementInterval], timeline: Timeline) -> StepSeries[PlacementSegment]:
    changes: dict[float, dict[str, str]] = defaultdict(dict, {-inf: {}})
    for interval in intervals:
        is_initial = interval.start <= timeline.start and interval[:2] in timeline.initial_placement
        changes[-inf if is_initial and interval.node not in changes[-inf] else interval.start][interval.node] = (
            interval.role
        )
        if interval.end is not None:
            changes[interval.end][interval.node] = ""
    roles, segments = dict.fromkeys(timeline.nodes, ""), []
    for time in sorted(changes):
        roles |= changes[time]
        nodes = tuple(node for node, role in roles.items() if role)
        segments.append((time, PlacementSegment(nodes, tuple(node for node in nodes if roles[node] == "Promoted"))))
    return StepSeries.from_changes(segments[0][1], segments[1:])


def select_primitives(timeline: Timeline, names: Collection[str]) -> Timeline:
    """Limit the placement history to some primitives."""
    return replace(timeline, primitives=tuple(name for name in timeline.primitives if name in names))


def format_action(action: Action, lang: str) -> str:
    """Return the verb of an action. Words of a command are not translated."""
    return translate(key, lang) if has_message(key := f"plot.action.{action.verb}") else action.verb


def format_outage(period: Period[str], start: float, lang: str) -> str:
    """Return the length of a finished outage in a timeline that begins at `start` seconds."""
    return format_duration(period.end - max(period.start, start), lang)


def format_reason(reason: str, lang: str) -> str:
    """Return why a service is down: the response that the client gets, or the state of the resource."""
    return translate(key if has_message(key := f"plot.reason.{reason}") else f"client.{reason}", lang) if reason else ""


def format_service(service: str, lang: str) -> str:
    """Return the name of a service."""
    return translate("plot.service.website", lang) if service == WEBSITE else service


def format_threshold(threshold: int, lang: str) -> str:
    """Return the migration threshold, which is INFINITY by default."""
    return translate("plot.threshold", lang, threshold=threshold or "∞")
