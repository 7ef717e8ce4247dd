"""The series of the time plots, the choice of the resource that the timeline follows, and their alternative text."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from math import inf
from operator import attrgetter, itemgetter
from typing import Final, Generic, NamedTuple, Self, TypeVar

from hasim.i18n import has_message, translate
from hasim.i18n.display import format_duration
from hasim.replay.history.actions import HistoryAction
from hasim.replay.history.episodes import Episode
from hasim.replay.history.timeline import WEBSITE, PlacementInterval, Timeline
from hasim.simulator.stack.status.records import FailCountRecord
from hasim.simulator.stack.status.service_availability import ServicePartKind
from hasim.views.cluster import ClusterView, ResourceView

RECENT_ACTIONS: Final = 12
"""The largest number of actions that the Board's timeline shows at once."""
_CONFLICTS: Final = ("double address", "multiple active")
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
        previous = initial
        for time, value in dict(changes).items():
            if value != previous:
                kept.append((time, value))
                previous = value
        return cls(tuple(kept))

    @classmethod
    def from_intervals(cls, rows: Iterable[tuple[_V, float, float | None]], start: float, default: _V) -> Self:
        """Create a series that begins at `start` from chronological (value, start, end) rows.

        The value is `default` outside the rows. A row that has not ended has the end None.
        """
        initial = default
        changes: list[tuple[float, _V]] = []
        for index, (value, row_start, row_end) in enumerate(rows):
            if index == 0 and row_start <= start:
                initial = value
            changes.append((row_start, value))
            if row_end is not None:
                changes.append((row_end, default))
        return cls.from_changes(initial, changes)

    @property
    def current(self) -> _V:
        """The last value."""
        _, value = self.changes[-1]
        return value

    @property
    def values(self) -> list[_V]:
        """The values in chronological order."""
        return [value for _, value in self.changes]

    def _count_changes(self, time: float) -> int:
        """Return the number of changes up to and including a time."""
        return bisect_right(self.changes, time, key=itemgetter(0))

    def get(self, time: float) -> _V:
        """Return the value at a time."""
        _, value = self.changes[max(self._count_changes(time) - 1, 0)]
        return value

    def crop(self, start: float, end: float) -> Self:
        """Keep the changes up to `end`, beginning with the one that is in effect just before `start`."""
        first = max(self._count_changes(start - _EPSILON_SECONDS) - 1, 0)
        return type(self)(self.changes[first : self._count_changes(end)])

    def with_current(self, time: float, value: _V) -> Self:
        """Return a series that has `value` from `time` on, instead of any change at that time."""
        changes = self.changes
        last_time, _ = changes[-1]
        if last_time == time and len(changes) > 1:
            changes = changes[:-1]
        _, last_value = changes[-1]
        if last_value != value:
            changes += ((time, value),)
        return type(self)(changes)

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

    An IP address alone serves nobody, so its status is "address" instead of "served". The status "conflict" is a split
    brain during which clients are served, so that it is neither healthy nor part of the downtime.
    """

    service: str
    status: StepSeries[str]
    reason: StepSeries[str]

    @property
    def current_state(self) -> str:
        """The key of the current state in `SERVICE_STATES`."""
        if self.status.current == "down" and self.reason.current in _CONFLICTS:
            return "conflict"
        return self.status.current or "none"

    def with_conflicts(self, periods: Sequence[tuple[float, float | None]]) -> ClientSeries:
        """Return a history in which the service is in conflict during the `periods`, unless it is down."""
        if not periods:
            return self
        is_duplicated = StepSeries.from_intervals([(True, *period) for period in periods], -inf, False)
        statuses, reasons = [], []
        for time in sorted({time for each in (self.status, self.reason, is_duplicated) for time, _ in each.changes}):
            is_conflict = is_duplicated.get(time) and self.status.get(time) != "down"
            statuses.append((time, "conflict" if is_conflict else self.status.get(time)))
            reasons.append((time, "multiple active" if is_conflict else self.reason.get(time)))
        return self._replace(
            status=StepSeries.from_changes(self.status.get(-inf), statuses),
            reason=StepSeries.from_changes(self.reason.get(-inf), reasons),
        )


class ResourceSeries(NamedTuple):
    """Everything that the timeline shows about one primitive. A threshold of 0 means that there is none."""

    resource: str
    is_exclusive: bool
    client: ClientSeries
    threshold: StepSeries[int]
    nodes: tuple[NodeSeries, ...]
    actions: tuple[HistoryAction, ...]

    @property
    def needs_fail_counts(self) -> bool:
        """Whether fail counts are worth showing: there are some, or there is a threshold and no node was lost."""
        if any(any(node.fail_count.values) for node in self.nodes):
            return True
        has_lost_node = any(state in LOST_STATES for node in self.nodes for state in node.state.values)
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

        if view is not None:  # Correct the last values to what the diagram shows.
            if view.client is not None and service == WEBSITE:
                status = status.with_current(end, "served" if view.client.served else "down")
                reason = reason.with_current(end, "" if view.client.served else view.client.result)
            for shown in view.resources:
                if shown.id == self.resource:
                    nodes = [self._match_view(node, shown, end) for node in nodes]

        stop = bisect_right(self.actions, end, key=attrgetter("time"))
        last_action = max(stop - 1, 0)
        # The upper bound keeps the last action even if it was taken before `start`.
        first = bisect_left(self.actions, start, key=attrgetter("time"), hi=last_action)
        return self._replace(
            client=ClientSeries(service, status, reason),
            threshold=self.threshold.crop(start, end),
            nodes=tuple(nodes),
            actions=self.actions[first:stop],
        )

    def _match_view(self, node: NodeSeries, shown: ResourceView, time: float) -> NodeSeries:
        """Return a node's history with the role and the fail count that the diagram shows at `time`."""
        recorded = node.role.current
        if node.name not in shown.running:
            role = "workers" if recorded == "workers" else ""  # Child processes can outlive the resource.
        elif self.is_exclusive and len(shown.running) > 1:
            role = "duplicate"
        elif recorded in ("", "duplicate", "workers"):  # The diagram contradicts these roles.
            role = "running"
        else:
            role = recorded
        fail_count = node.fail_count.with_current(time, shown.fail_counts.get(node.name, 0))
        return node._replace(role=node.role.with_current(time, role), fail_count=fail_count)


class PlacementSegment(NamedTuple):
    """The nodes on which a primitive runs, and those on which it is promoted."""

    nodes: tuple[str, ...] = ()
    promoted: tuple[str, ...] = ()


class Moment(NamedTuple):
    """A frame or event of the diagram: its time in milliseconds, and the state that it shows."""

    time: int
    view: ClusterView

    def locate(self, changes: Sequence[float], actions: Sequence[HistoryAction]) -> float:
        """Return the position on the timeline in seconds, given the sorted times of the timeline's `changes`.

        The view of an event may already include its effects. The position is then that of the last change shown.
        """
        own_time, view_time = self.time / 1000, self.view.time / 1000
        if any(action.time == view_time for action in actions):
            # The changes at the time of an action belong to the next step, so the view does not include them.
            shown_count = bisect_left(changes, view_time)
        else:
            shown_count = bisect_right(changes, view_time)
        if shown_count == 0:
            return own_time
        return max(own_time, changes[shown_count - 1])


class ResourceSelection(NamedTuple):
    """A resource that the user selected at `time` seconds."""

    resource: str
    time: float = inf


def choose_resource(timeline: Timeline, selection: ResourceSelection | None = None) -> str:
    """Return the primitive that the latest episode concerned, or "" if there are no resources.

    An episode that concerned none, such as a change of a property, keeps the previous choice. A `selection` applies
    until a later episode concerns another primitive.
    """
    primitives = _list_by_importance(timeline)
    if not primitives:
        return ""
    selected = timeline.list_members(selection.resource) if selection and selection.resource else ()
    ranking = _rank_primitives(timeline, primitives, selected)

    # Only the episodes since the oldest action on display, and since the selection, count.
    since = -inf
    if len(timeline.actions) >= RECENT_ACTIONS:
        since = timeline.actions[-RECENT_ACTIONS].time
    if selection and ranking[0] in selected:
        since = max(since, selection.time)
    if concerned := _find_last_concerned(timeline, ranking, since):
        return concerned

    # No such episode concerned a primitive, so take the best-ranked one that is selected or has clients.
    with_clients = _collect_members(timeline, timeline.configuration.services)
    for name in ranking:
        if name in selected or name in with_clients:
            return name
    return primitives[0]


def _rank_primitives(timeline: Timeline, primitives: Sequence[str], selected: Collection[str]) -> list[str]:
    """Sort primitives so that the selected ones come first, then those that are down, then those that have failed."""
    outages = timeline.select_outages(timeline.configuration.services)
    down = _collect_members(timeline, [outage.resource for outage in outages if outage.end is None])
    failed = list_failed(timeline)
    return sorted(primitives, key=lambda name: (name not in selected, name not in down, name not in failed))


def _find_last_concerned(timeline: Timeline, ranking: Sequence[str], since: float) -> str:
    """Return the best-ranked primitive of the last episode that concerned any since `since` seconds, or ""."""
    for episode in reversed(timeline.episodes):
        last_trigger_ms = max([episode.start, *(trigger.time for trigger in episode.triggers)])
        if last_trigger_ms / 1000 < since:
            break
        concerned = _find_concerned(timeline, episode)
        for name in ranking:
            if name in concerned:
                return name
    return ""


def _find_concerned(timeline: Timeline, episode: Episode) -> set[str]:
    """Return the primitives that an episode is about.

    These are the primitives with clients in the first of these sets that has any: those whose fail count changed,
    those that a trigger named and that were affected, those that were affected, and those that were named.
    If no set has any, they are all those whose fail count changed.
    """
    services = timeline.configuration.services
    counts = (each for each in episode.select(FailCountRecord) if each.cause in ("failure", "cleanup", "expired"))
    failed_or_cleared = {each.resource.partition(":")[0] for each in counts}  # Without clone instance numbers.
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
    latest = outages[-1]
    for episode in reversed(timeline.episodes):
        if episode.start / 1000 <= latest.end:
            break
        if any(outcome.resource in with_clients for outcome in episode.outcomes):
            return None
    return latest.start, latest.end


def _list_by_importance(timeline: Timeline) -> list[str]:
    """Return the current primitives, starting with the server of the main service and ending with fence devices."""
    configuration = timeline.configuration
    names: list[str] = []
    for service in (configuration.website, *timeline.spans):
        if service in configuration.resources:
            # Within a service, web servers come first and addresses last. Otherwise, later parts come first.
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
    configuration = timeline.configuration
    own_services = [name for name in _list_services(timeline, resource) if name in timeline.spans]
    service = own_services[0] if own_services else timeline.main_resource
    website_spans = timeline.spans.get(WEBSITE, ())
    has_website = bool(website_spans) and website_spans[-1].is_current
    if service == WEBSITE or not has_website:
        return service

    # Both the website and another service could be shown.
    is_auxiliary = all(part.kind is ServicePartKind.PROGRAM for part in configuration.resources[service].parts)
    if is_auxiliary or service in configuration.website_services:
        return WEBSITE
    spans = timeline.spans[service]
    is_up = bool(spans and spans[-1].nodes)
    return WEBSITE if is_up and _has_recent_outage(timeline, WEBSITE) else service


def _list_services(timeline: Timeline, resource: str) -> list[str]:
    """Return the services that a primitive belongs to."""
    configuration = timeline.configuration
    return [name for name in configuration.services if resource in configuration.members[name]]


def _has_recent_outage(timeline: Timeline, service: str) -> bool:
    """Return whether a service has been down at any time since the last action."""
    since = timeline.actions[-1].time if timeline.actions else timeline.start
    outages = [span for span in timeline.spans[service] if not span.nodes]
    return any(outage.is_current or outage.end / 1000 > since for outage in outages)


def build_client_series(timeline: Timeline, resource: str = "") -> ClientSeries:
    """Return the Client strip for a primitive, by default the one from `choose_resource`."""
    configuration = timeline.configuration
    service = _choose_service(timeline, resource or choose_resource(timeline))
    parts = configuration.resources[service].parts if service in configuration.resources else ()
    is_only_address = {part.kind for part in parts} == {ServicePartKind.ADDRESS}
    up_status = "address" if is_only_address else "served"
    statuses = []
    for span in timeline.spans.get(service, ()):
        status = up_status if span.nodes else "down"
        end = None if span.is_current else span.end / 1000
        statuses.append((status, span.start / 1000, end))
    reasons = [(row.reason, row.start, row.end) for row in timeline.outage_reasons if row.resource == service]
    return ClientSeries(
        service=service,
        status=StepSeries.from_intervals(statuses, timeline.start, ""),
        reason=StepSeries.from_intervals(reasons, timeline.start, ""),
    )


def build_resource_series(timeline: Timeline, resource: str) -> ResourceSeries:
    """Return the history of a primitive, or only that of the nodes if `resource` is ""."""
    placement = _build_placement([row for row in timeline.placement if row.resource == resource], timeline)
    thresholds = [(row.threshold, row.start, row.end) for row in timeline.thresholds if row.resource == resource]
    nodes = [
        NodeSeries(
            name=node,
            role=_build_roles(timeline, resource, node, placement),
            fail_count=_build_fail_counts(timeline, resource, node),
            state=_build_states(timeline, node),
        )
        for node in timeline.nodes
    ]
    return ResourceSeries(
        resource=resource,
        is_exclusive=is_exclusive(timeline, resource),
        client=build_client_series(timeline, resource),
        threshold=StepSeries.from_intervals(thresholds, timeline.start, 0),
        nodes=tuple(nodes),
        actions=timeline.actions,
    )


def is_exclusive(timeline: Timeline, resource: str) -> bool:
    """Return whether a second instance is harmful. Each partition may start a fence device to fence the other."""
    return resource not in timeline.cloned and resource not in timeline.configuration.fence_devices


def _build_roles(
    timeline: Timeline, resource: str, node: str, placement: StepSeries[PlacementSegment]
) -> StepSeries[str]:
    """Return the roles of a primitive on one node. See `NodeSeries`."""
    is_promotable = resource in timeline.configuration.promotable
    is_single = is_exclusive(timeline, resource)
    services = _list_services(timeline, resource)
    promoted_max = timeline.configuration.resources[services[0]].promoted if services else 0
    rows = [(True, row.start, row.end) for row in timeline.workers if (row.resource, row.node) == (resource, node)]
    has_workers = StepSeries.from_intervals(rows, timeline.start, False)

    def find_role(time: float) -> str:
        segment = placement.get(time)
        if node not in segment.nodes:
            return "workers" if has_workers.get(time) else ""
        if node in segment.promoted:
            exceeds_limit = promoted_max > 0 and len(segment.promoted) > promoted_max
            return "overpromoted" if exceeds_limit else "promoted"
        if is_promotable:
            return "unpromoted"
        return "duplicate" if is_single and len(segment.nodes) > 1 else "running"

    times = sorted({time for time, _ in (*placement.changes, *has_workers.changes)})
    return StepSeries.from_changes(find_role(-inf), [(time, find_role(time)) for time in times])


def _build_fail_counts(timeline: Timeline, resource: str, node: str) -> StepSeries[int]:
    """Return the fail counts of a primitive on one node."""
    rows = [row for row in timeline.fail_counts if row.resource == resource and row.node == node]
    initial = next((row.fail_count for row in rows if row.cause == "initial"), 0)
    return StepSeries.from_changes(initial, [(row.time, row.fail_count) for row in rows])


def _build_states(timeline: Timeline, node: str) -> StepSeries[str]:
    """Return the states of a node. It is "fenced" until it rejoins the cluster, as in `classify_node`."""
    rows = [(row.state, row.start, row.end) for row in timeline.node_states if row.node == node]
    fence_times = [event.time for event in timeline.fencings if event.node == node]
    action_times = {action.time for action in timeline.actions}
    changes: list[tuple[float, str]] = []
    recorded = StepSeries.from_intervals(rows, timeline.start, default="off")
    shown_state = ""
    for period in recorded.list_periods():
        new_changes = _list_state_changes(period, shown_state, fence_times, action_times)
        if new_changes:
            changes += new_changes
            _, shown_state = changes[-1]
    _, initial = changes[0]
    return StepSeries.from_changes(initial, changes[1:])


def _list_state_changes(
    period: Period[str], previous: str, fence_times: Sequence[float], action_times: Collection[float]
) -> list[tuple[float, str]]:
    """Return the changes to show for a period in one state, given the state that is shown before it."""
    start, end, state = period
    is_absent = state in ("off", "offline")
    is_transient = end - start < _TRANSIENT_SECONDS and not _contains_any(period, action_times)
    is_rejoining = is_transient and previous in ("offline", "fenced")

    # The change at the start of the period.
    changes = []
    if state == "off" and is_transient and _contains_any(period, fence_times):
        changes.append((start, "fenced"))  # The node is off only because fencing is resetting it.
    elif previous == "fenced" and is_absent:
        return []  # The node has not rejoined.
    elif not is_rejoining:  # The brief states on the way back into the cluster are not shown.
        changes.append((start, state))

    # The fencings during the period.
    for time in fence_times:
        if start <= time < end:
            changes.append((time, "fenced"))
            if not is_absent:  # The node keeps running, so the fencing is shown for a millisecond only.
                changes.append((min(time + 0.001, end), state))
    return changes


def _contains_any(period: Period[str], times: Iterable[float]) -> bool:
    """Return whether any of the times is within a period, including both of its ends."""
    return any(period.start <= time <= period.end for time in times)


def build_placement_series(timeline: Timeline) -> dict[str, StepSeries[PlacementSegment]]:
    """Return the placement of each primitive over time."""
    intervals: dict[str, list[PlacementInterval]] = {name: [] for name in timeline.primitives}
    for interval in timeline.placement:
        if interval.resource in intervals:
            intervals[interval.resource].append(interval)
    return {name: _build_placement(rows, timeline) for name, rows in intervals.items()}


def _build_placement(intervals: list[PlacementInterval], timeline: Timeline) -> StepSeries[PlacementSegment]:
    """Return the placement of one primitive over time, given its intervals on all nodes."""
    initial_roles: dict[str, str] = {}
    changes: dict[float, dict[str, str]] = defaultdict(dict)  # The new roles by time and node. "" means stopped.
    for resource, node, role, start, end in intervals:
        is_initial = start <= timeline.start and (resource, node) in timeline.initial_placement
        if is_initial and node not in initial_roles:
            initial_roles[node] = role
        else:
            changes[start][node] = role
        if end is not None:
            changes[end][node] = ""

    # Apply the changes in chronological order, and record the placement after each time.
    roles = dict.fromkeys(timeline.nodes, "") | initial_roles
    initial = _create_segment(roles)
    segments = []
    for time in sorted(changes):
        roles |= changes[time]
        segments.append((time, _create_segment(roles)))
    return StepSeries.from_changes(initial, segments)


def _create_segment(roles: dict[str, str]) -> PlacementSegment:
    nodes = tuple(node for node, role in roles.items() if role)
    promoted = tuple(node for node in nodes if roles[node] == "Promoted")
    return PlacementSegment(nodes, promoted)


def select_primitives(timeline: Timeline, names: Collection[str]) -> Timeline:
    """Limit the placement history to some primitives."""
    return replace(timeline, primitives=tuple(name for name in timeline.primitives if name in names))


def format_action(action: HistoryAction, lang: str) -> str:
    """Return the verb of an action. Words of a command are not translated."""
    key = f"plot.action.{action.verb}"
    return translate(key, lang) if has_message(key) else action.verb


def format_outage(period: Period[str], start: float, lang: str) -> str:
    """Return the length of a finished outage in a timeline that begins at `start` seconds."""
    return format_duration(period.end - max(period.start, start), lang)


def format_reason(reason: str, lang: str) -> str:
    """Return why a service is down: the response that the client gets, or the state of the resource."""
    if not reason:
        return ""
    key = f"plot.reason.{reason}"
    return translate(key if has_message(key) else f"client.{reason}", lang)


def format_service(service: str, lang: str) -> str:
    """Return the name of a service."""
    return translate("plot.service.website", lang) if service == WEBSITE else service


def format_threshold(threshold: int, lang: str) -> str:
    """Return the migration threshold, which is INFINITY by default."""
    return translate("plot.threshold", lang, threshold=threshold or "∞")
