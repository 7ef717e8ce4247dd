"""The series of the time plots, and the words for their values."""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import replace
from math import inf
from operator import itemgetter
from typing import Final, NamedTuple, Self

from hasim.i18n import has_message, translate
from hasim.replay.history.actions import HistoryAction
from hasim.replay.history.state_sampling import MULTIPLE_ACTIVE
from hasim.replay.history.timeline import WEBSITE, CloneSettings, NodeStateInterval, Timeline
from hasim.simulator.stack.status.service_availability import ServicePartKind
from hasim.views.cluster import ClusterView
from hasim.views.states import NODE_STATES, StateStyle
from hasim.views.timeline_cache import cache_for_timeline

LANE_STATES: Final = {**NODE_STATES, "unfenced": StateStyle("plot.unfenced", "error", "solid")}
"""The states of a node in the timeline."""
LOST_STATES: Final = ("off", "offline", "unclean", "unfenced", "fenced", "inquorate", "split")
"""The states of a node that is down or cut off."""
_TRANSIENT_SECONDS: Final = 1.5
"""A node passes through shorter states whenever it joins the cluster or is reset."""
_EPSILON_SECONDS: Final = 1e-6
_get_time: Final = itemgetter(0)


class Period[V](NamedTuple):
    """A value from `start` to `end` seconds. The initial period starts at -inf, and the current one ends at inf."""

    start: float
    end: float
    value: V


class StepSeries[V](NamedTuple):
    """A value that changes at certain times. `changes` are (seconds, value) pairs, the first of which is at -inf."""

    changes: tuple[tuple[float, V], ...]

    @classmethod
    def from_changes(cls, initial: V, changes: Iterable[tuple[float, V]]) -> Self:
        """Create a series from chronological changes. Of those at the same time, the last one counts."""
        kept = [(-inf, initial)]
        previous = initial
        for time, value in dict(changes).items():
            if value != previous:
                kept.append((time, value))
                previous = value
        return cls(tuple(kept))

    @classmethod
    def from_intervals(cls, rows: Iterable[tuple[V, float, float | None]], start: float, default: V) -> Self:
        """Create a series that begins at `start` from chronological (value, start, end) rows.

        The value is `default` outside the rows. A row that has not ended has the end None.
        """
        initial = default
        changes: list[tuple[float, V]] = []
        for index, (value, row_start, row_end) in enumerate(rows):
            if index == 0 and row_start <= start:
                initial = value
            changes.append((row_start, value))
            if row_end is not None:
                changes.append((row_end, default))
        return cls.from_changes(initial, changes)

    @property
    def current(self) -> V:
        """The last value."""
        _, value = self.changes[-1]
        return value

    @property
    def values(self) -> list[V]:
        """The values in chronological order."""
        return [value for _, value in self.changes]

    @property
    def times(self) -> list[float]:
        """The times of the changes after the initial value."""
        return [time for time, _ in self.changes[1:]]

    def _count_changes(self, time: float) -> int:
        """Return the number of changes up to and including a time."""
        return bisect_right(self.changes, time, key=_get_time)

    def get(self, time: float) -> V:
        """Return the value at a time."""
        _, value = self.changes[bisect_right(self.changes, time, lo=1, key=_get_time) - 1]
        return value

    def crop(self, start: float, end: float) -> Self:
        """Keep the changes up to `end`, beginning with the one that is in effect just before `start`."""
        if len(self.changes) == 1 or (start == -inf and self.changes[-1][0] <= end):
            return self
        first = max(self._count_changes(start - _EPSILON_SECONDS) - 1, 0)
        return type(self)(self.changes[first : self._count_changes(end)])

    def combine[W](self, other: StepSeries[W], function: Callable[[V, W], str]) -> StepSeries[str]:
        """Return the series of the states that `function` derives from the values of both series at each time."""
        times = sorted({-inf, *self.times, *other.times})
        changes = [(time, function(self.get(time), other.get(time))) for time in times]
        _, initial = changes[0]
        return StepSeries.from_changes(initial, changes)

    def list_periods(self) -> list[Period[V]]:
        """Return the period of each value."""
        ends = [*self.times, inf]
        return [Period(start, end, value) for (start, value), end in zip(self.changes, ends, strict=True)]


class Outage(NamedTuple):
    """A bar from `start` to `end` on the x axis, for one or more `periods` in seconds. An open one ends at inf.

    `state` is "down", or "conflict" if the service ran on too many nodes.
    """

    start: float
    end: float
    state: str
    periods: tuple[tuple[float, float], ...]

    @property
    def seconds(self) -> float:
        """The total length of the periods."""
        return round(sum(end - start for start, end in self.periods), 3)


class ClientSeries(NamedTuple):
    """The history of a service: whether it is "served", "down" or not offered (""), and why it is down.

    An IP address alone serves nobody, so its status is "address" instead of "served".
    """

    service: str
    status: StepSeries[str]
    reason: StepSeries[str]

    def get_state(self, time: float = inf) -> str:
        """Return the key in `SERVICE_STATES` of the state at a time, by default the last."""
        status = self.status.get(time)
        if status == "down" and self.reason.get(time) == MULTIPLE_ACTIVE:
            return "conflict"
        return status or "none"

    def split_outages(self, origin: float) -> list[Outage]:
        """Return the outages since `origin` seconds, divided where a conflict begins or ends."""
        times = sorted({time for time, _ in (*self.status.changes, *self.reason.changes)})
        since, _ = self.status.changes[0]  # The series of a page begins with the status that precedes it.
        states = StepSeries.from_changes("", [(time, self.get_state(time)) for time in times if time >= since])
        periods = [period for period in states.list_periods() if period.value in ("down", "conflict")]
        return [Outage(start, end, state, ((max(start, origin), end),)) for start, end, state in periods]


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
        own_time = self.time / 1000
        view_time = self.view.time / 1000
        if any(action.time == view_time for action in actions):
            # The changes at the time of an action belong to the next step, so the view does not include them.
            shown_count = bisect_left(changes, view_time)
        else:
            shown_count = bisect_right(changes, view_time)
        if shown_count == 0:
            return own_time
        return max(own_time, changes[shown_count - 1])


def choose_resource(timeline: Timeline, within: str = "") -> str:
    """Return the primitive that failed, started or stopped last, or "" if there are no resources.

    Primitives with clients are preferred. `within` limits the choice to the members of a resource.
    """
    action_times = [action.time for action in timeline.actions]
    # Each change is (resource, time, whether it is a change of a fail count).
    failures = [(row.resource, row.time, True) for row in timeline.fail_counts]
    starts_and_stops = [(row.resource, row.end or row.start, False) for row in timeline.placement]
    # Changes after the same action are equally recent. Among them, a fail count marks the cause.
    recency: dict[str, tuple[int, bool]] = defaultdict(lambda: (0, False))
    for name, time, is_fail_count in failures + starts_and_stops:
        if is_fail_count or time > timeline.start:  # The initial placement is not a change.
            action_number = bisect_right(action_times, time)
            recency[name] = max(recency[name], (action_number, is_fail_count))

    members = timeline.list_members(within) if within else ()
    with_clients = list_with_clients(timeline)

    def rank(name: str) -> tuple[bool, bool, tuple[int, bool]]:
        return name in members, name in with_clients, recency[name]

    return max(list_by_importance(timeline), key=rank, default="")


def list_with_clients(timeline: Timeline) -> set[str]:
    """Return the primitives that belong to a service, unlike a fence device or a ping."""
    configuration = timeline.configuration
    return {name for service in configuration.services for name in configuration.members[service]}


def list_by_importance(timeline: Timeline) -> list[str]:
    """Return the current primitives, starting with the server of the main service and ending with fence devices."""
    configuration = timeline.configuration
    names: list[str] = []
    # The website comes first. The keys of `timeline.spans` add the other services.
    for service in (configuration.website, *timeline.spans):
        if service in configuration.resources:
            # Within a service, web servers come first and addresses last. Otherwise, later parts come first.
            parts = configuration.resources[service].parts[::-1]
            ranked = sorted(parts, key=lambda part: (not part.is_web_server, part.kind is ServicePartKind.ADDRESS))
            names += [part.id for part in ranked if part.id in configuration.primitives]
    shown = set(timeline.primitives)
    return [name for name in dict.fromkeys([*names, *configuration.primitives]) if name in shown]


def find_service(timeline: Timeline, resource: str) -> str:
    """Return the service that a resource belongs to, or the resource itself if it has no clients or was deleted."""
    members = timeline.configuration.members.get(resource, ())
    return _index_services(timeline).get(members[0], resource) if members else resource


@cache_for_timeline
def _index_services(timeline: Timeline) -> dict[str, str]:
    """Return the service of each primitive that has clients."""
    configuration = timeline.configuration
    return {name: service for service in reversed(configuration.services) for name in configuration.members[service]}


def _choose_strip(timeline: Timeline, resource: str) -> str:
    """Return the name of the service whose status the Client strip shows for a resource.

    A resource without clients, such as a fence device, gets the main service.
    """
    configuration = timeline.configuration
    service = find_service(timeline, resource)
    if service not in timeline.spans:
        return timeline.main_resource
    # The website has an additional history under the key WEBSITE, which is preferred while it continues.
    website_spans = timeline.spans.get(WEBSITE, ())
    has_website = bool(website_spans) and website_spans[-1].is_current
    return WEBSITE if has_website and service == configuration.website else service


@cache_for_timeline
def build_client_series(timeline: Timeline, resource: str = "") -> ClientSeries:
    """Return when the service of a resource was up or down, and why. The default is that of `choose_resource`."""
    configuration = timeline.configuration
    service = _choose_strip(timeline, resource or choose_resource(timeline))
    parts = configuration.resources[service].parts if service in configuration.resources else ()
    # An IP address alone serves nobody, so it has its own status.
    is_only_address = {part.kind for part in parts} == {ServicePartKind.ADDRESS}
    status = _build_statuses(timeline, service, "address" if is_only_address else "served")
    reason = _build_reasons(timeline, service)
    if service == WEBSITE:
        # The total is that of `Session.downtime`, so the strip must show all that counts there, whatever the client
        # sees: a second copy, and an outage from before the website had an address.
        own_status = _build_statuses(timeline, configuration.website, up_status="")
        own_reason = _build_reasons(timeline, configuration.website)
        status = status.combine(own_status, lambda seen, own: seen or own)
        reason = reason.combine(own_reason, lambda seen, own: own if own == MULTIPLE_ACTIVE else seen)
    return ClientSeries(service, status, reason)


def _build_statuses(timeline: Timeline, service: str, up_status: str) -> StepSeries[str]:
    statuses = []
    for span in timeline.spans.get(service, ()):
        status = up_status if span.nodes else "down"
        end = None if span.is_current else span.end / 1000
        statuses.append((status, span.start / 1000, end))
    return StepSeries.from_intervals(statuses, timeline.start, default="")


def _build_reasons(timeline: Timeline, service: str) -> StepSeries[str]:
    rows = [(row.reason, row.start, row.end) for row in timeline.outage_reasons if row.resource == service]
    return StepSeries.from_intervals(rows, timeline.start, default="")


def is_exclusive(timeline: Timeline, resource: str, time: float = inf) -> bool:
    """Return whether a second instance is harmful at a time. Each partition may start its own fence device."""
    return resource not in timeline.fence_devices and _build_clone_settings(timeline, resource).get(time) is None


def _build_clone_settings(timeline: Timeline, resource: str) -> StepSeries[CloneSettings | None]:
    """Return the settings of a primitive's clone over time, which are None while it has none."""
    rows = [(row.settings, row.start, row.end) for row in timeline.clones if row.resource == resource]
    return StepSeries[CloneSettings | None].from_intervals(rows, timeline.start, default=None)


def build_roles(timeline: Timeline, resource: str, node: str) -> StepSeries[str]:
    """Return the roles of a primitive on one node.

    A role is "running", "promoted", "unpromoted", "duplicate", "overpromoted" (more than ``promoted-max``), "workers"
    (only the child processes of a web server are left), or "".
    """
    placement = build_placement(timeline, resource)
    workers = [(True, row.start, row.end) for row in timeline.workers if (row.resource, row.node) == (resource, node)]
    if not workers and not any(node in segment.nodes for segment in placement.values):  # This is true of most nodes.
        return StepSeries.from_changes("", [])
    clones = _build_clone_settings(timeline, resource)
    has_workers = StepSeries.from_intervals(workers, timeline.start, default=False)

    def find_role(time: float) -> str:
        """Return the role on the node at a time, under the configuration of that time."""
        segment = placement.get(time)
        if node not in segment.nodes:
            return "workers" if has_workers.get(time) else ""
        clone = clones.get(time)
        if node in segment.promoted:
            exceeds_limit = clone is not None and 0 < clone.promoted_max < len(segment.promoted)
            return "overpromoted" if exceeds_limit else "promoted"
        if clone is not None and clone.is_promotable:
            return "unpromoted"
        return "duplicate" if len(segment.nodes) > 1 and is_exclusive(timeline, resource, time) else "running"

    times = sorted({*placement.times, *has_workers.times, *clones.times})
    return StepSeries.from_changes(find_role(-inf), [(time, find_role(time)) for time in times])


@cache_for_timeline
def build_states(timeline: Timeline, node: str) -> StepSeries[str]:
    """Return the states of a node, which are the keys of `LANE_STATES`. See `NodeStateReader`."""
    periods = _combine_states(timeline, node).list_periods()
    fence_times = [event.time for event in timeline.fencings if event.node == node]
    action_times = {action.time for action in timeline.actions}
    changes: list[tuple[float, str]] = []
    shown = ""
    for period in periods:
        start, end, state = period
        is_transient = end - start < _TRANSIENT_SECONDS and not _contains_any(period, action_times)
        is_rejoining = is_transient and shown in ("offline", "fenced") and state != "fenced"
        if state == "off" and is_transient and _contains_any(period, fence_times):
            shown = "fenced"  # The node is off only because fencing is resetting it.
        elif not is_rejoining:  # The brief states on the way back into the cluster are not shown.
            shown = state
        changes.append((start, shown))
        for time in fence_times:
            if start <= time < end and shown != "fenced":  # The node keeps running, so only the moment is shown.
                changes += [(time, "fenced"), (min(time + 0.001, end), shown)]
    _, initial = changes[0]
    return StepSeries.from_changes(initial, changes[1:])


def _combine_states(timeline: Timeline, node: str) -> StepSeries[str]:
    """Return the states of a node, with what the cluster knows about its fencing in place of its own state."""

    def build_series(rows: Iterable[NodeStateInterval], default: str) -> StepSeries[str]:
        intervals = [(row.state, row.start, row.end) for row in rows if row.node == node]
        return StepSeries.from_intervals(intervals, timeline.start, default)

    own = build_series(timeline.node_states, default="off")
    fencing = build_series(timeline.fencing_states, default="")

    def find_state(state: str, fencing_state: str) -> str:
        if fencing_state == "fenced" and state not in ("off", "offline"):
            return state  # It runs the cluster software again, or has never stopped.
        return fencing_state or state

    return own.combine(fencing, find_state)


def _contains_any(period: Period[str], times: Iterable[float]) -> bool:
    """Return whether any of the times is within a period, including both of its ends."""
    return any(period.start <= time <= period.end for time in times)


def build_placement_series(timeline: Timeline) -> dict[str, StepSeries[PlacementSegment]]:
    """Return the placement of each primitive over time."""
    return {name: build_placement(timeline, name) for name in timeline.primitives}


@cache_for_timeline
def build_placement(timeline: Timeline, primitive: str) -> StepSeries[PlacementSegment]:
    """Return the placement of one primitive over time."""
    intervals = [row for row in timeline.placement if row.resource == primitive]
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


def format_reason(reason: str, lang: str) -> str:
    """Return why a service is down: the response that the client gets, or the state of the resource."""
    if not reason:
        return ""
    key = f"plot.reason.{reason}"
    return translate(key if has_message(key) else f"client.{reason}", lang)


def format_service(service: str, lang: str) -> str:
    """Return the name of a service."""
    return translate("plot.service.website", lang) if service == WEBSITE else service


def name_strip(service: str, lang: str) -> str:
    """Return the name of a service's strip. Only the website has a client in the diagram."""
    return translate("plot.client", lang) if service == WEBSITE else service


def format_threshold(threshold: int, lang: str) -> str:
    """Return the migration threshold, which is INFINITY by default."""
    return translate("plot.threshold", lang, threshold=threshold or "∞")
