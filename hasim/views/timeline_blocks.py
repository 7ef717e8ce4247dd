"""The blocks of the fail count timeline. A block is a strip for one service above a lane for each of its nodes."""

from collections.abc import Collection, Sequence
from itertools import groupby, pairwise
from math import inf
from typing import Final, NamedTuple

from hasim.core.cib import INFINITY
from hasim.replay.history.timeline import WEBSITE, BanInterval, OutageInterval, PlacementInterval, Timeline
from hasim.replay.history.timeline_steps import TimelineStep
from hasim.replay.log.verbs import get_verb_specs
from hasim.views.cluster import ClusterView
from hasim.views.timeline_cache import cache_for_timeline
from hasim.views.timeline_series import (
    LOST_STATES,
    ClientSeries,
    Moment,
    Period,
    StepSeries,
    build_client_series,
    build_roles,
    build_states,
    choose_resource,
    find_service,
    is_exclusive,
    list_by_importance,
)

_MILLISECOND, _COMMAND_SECONDS = 0.001, 1
_SMALL_CLUSTER_NODES: Final = 3
_BLANK: Final = StepSeries.from_changes("", [])


class Lane(NamedTuple):
    """The history of one primitive on one node, and of the node itself.

    See `build_roles` and `build_states` for the values. A threshold of 0 means that there is none. `expiries` are the
    times at which ``failure-timeout`` cleared the fail count.
    """

    node: str
    resource: str
    is_exclusive: bool
    role: StepSeries[str]
    fail_count: StepSeries[int]
    threshold: StepSeries[int]
    is_banned: StepSeries[bool]
    state: StepSeries[str]
    expiries: tuple[float, ...]

    @property
    def has_failed(self) -> bool:
        """Whether the fail count was ever above zero."""
        return any(self.fail_count.values)

    def is_at_threshold(self, time: float = inf) -> bool:
        """Return whether the fail count bans the primitive from the node at a time, by default the last."""
        return self.fail_count.get(time) >= (self.threshold.get(time) or INFINITY)

    def list_count_bars(self) -> list[Period[bool]]:
        """Return the periods of each fail count above zero, and whether it was at the threshold, which can change."""
        times = [-inf, *sorted({*self.fail_count.times, *self.threshold.times}), inf]
        periods = [(start, end) for start, end in pairwise(times) if self.fail_count.get(start)]
        return [Period(start, end, self.is_at_threshold(start)) for start, end in periods]

    def list_changes(self) -> list[float]:
        """Return the times at which anything in the lane changes, in no particular order."""
        series = self.role, self.fail_count, self.threshold, self.is_banned, self.state
        return [time for each in series for time in each.times]

    def crop(self, start: float, end: float) -> Lane:
        """Return the history from `start` as it was known at `end`."""
        return self._replace(
            role=self.role.crop(start, end),
            fail_count=self.fail_count.crop(start, end),
            threshold=self.threshold.crop(start, end),
            is_banned=self.is_banned.crop(start, end),
            state=self.state.crop(start, end),
            expiries=tuple(time for time in self.expiries if start <= time <= end),
        )


class ServiceBlock(NamedTuple):
    """Everything that the timeline shows about one service, or about a primitive without clients, such as a ping.

    Attributes
    ----------
    service : str
        The top-level resource, or "" if there are no resources.
    members : tuple of str
        Its primitives.
    primitive : str
        The member whose placement the lanes show. Other members have a lane only where they failed.
    client : ClientSeries
        The strip.
    downtime : StepSeries of float
        The total seconds of downtime, which change at the end of each outage, or at the present if it has not ended.
    duplicated : StepSeries of float
        The part of `downtime` in which it ran on too many nodes.
    lanes : tuple of Lane
        The lanes, in the order of the nodes.
    """

    service: str
    members: tuple[str, ...]
    primitive: str
    client: ClientSeries
    downtime: StepSeries[float]
    duplicated: StepSeries[float]
    lanes: tuple[Lane, ...]

    @property
    def name(self) -> str:
        """The name of the service. A clone has that of its only primitive, as in the placement graph."""
        return self.members[0] if len(self.members) == 1 else self.service

    @property
    def has_strip(self) -> bool:
        """Whether the block has a status to show. Among several blocks, a resource without clients has none."""
        return self.client.status is not _BLANK

    @property
    def has_failed(self) -> bool:
        """Whether any lane had a fail count."""
        return any(lane.has_failed for lane in self.lanes)

    @property
    def shows_several_members(self) -> bool:
        """Whether any lane belongs to a member other than `primitive`."""
        return any(lane.resource != self.primitive for lane in self.lanes)

    @property
    def needs_fail_counts(self) -> bool:
        """Whether fail counts are worth showing: there are some, or there is a threshold and no node was lost."""
        if self.has_failed:
            return True
        has_lost_node = any(state in LOST_STATES for lane in self.lanes for state in lane.state.values)
        return any(lane.threshold.current for lane in self.lanes) and not has_lost_node

    @property
    def highest_count(self) -> int:
        """The highest finite fail count or threshold. A lane without a threshold has room for three failures."""
        values = [1]
        for lane in self.lanes:
            values += [count for count in lane.fail_count.values if count < INFINITY]
            values += [threshold or 3 for threshold in lane.threshold.values]
        return max(values)

    def includes(self, resource: str) -> bool:
        """Return whether a resource is the service or one of its primitives."""
        return resource == self.service or resource in self.members

    def list_changes(self) -> list[float]:
        """Return the sorted times at which the strip or a lane changes."""
        times = set(self.client.status.times)
        for lane in self.lanes:
            times.update(lane.list_changes())
        return sorted(times)

    def find_lanes(self, step: TimelineStep, resources: Collection[str]) -> list[Lane]:
        """Return the lanes that a step concerned, given the names of all `resources`."""
        named = [name for name in step.targets if name in resources]
        if named and not any(map(self.includes, named)):
            return []
        lanes = []
        for node in step.nodes or (self._find_changed_nodes(step) if named else ()):
            on_node = [lane for lane in self.lanes if lane.node == node]
            on_node.sort(key=lambda lane: (lane.resource not in named, lane.resource != self.primitive))
            lanes += on_node[:1]
        return lanes

    def _find_changed_nodes(self, step: TimelineStep) -> list[str]:
        """Return the nodes of a step that names none: where it lifts a ban, or where the service stops or starts."""
        if step.verb not in ("unmove", "stop", "start"):
            return []
        before = step.time - _MILLISECOND / 2
        after = step.time + _COMMAND_SECONDS
        banned = [lane.node for lane in self.lanes if lane.is_banned.get(before) and not lane.is_banned.get(after)]
        if banned and step.verb == "unmove":
            return banned
        hosts = [lane.node for lane in self.lanes if lane.role.get(before)]
        starts = sorted((time, lane.node) for lane in self.lanes for time in lane.role.times if time > before)
        return hosts or [node for _, node in starts[:1]]

    def crop(self, start: float, end: float) -> ServiceBlock:
        """Return the history from `start` as it was known at `end`."""
        if (start, end) == (-inf, inf):
            return self
        service, status, reason = self.client
        return self._replace(
            client=ClientSeries(service, status.crop(start, end), reason.crop(start, end)),
            downtime=self.downtime.crop(start, end),
            duplicated=self.duplicated.crop(start, end),
            lanes=tuple(lane.crop(start, end) for lane in self.lanes),
        )

    def locate_view(self, view: ClusterView, time: float) -> float:
        """Return `time`, or the moment before it if the diagram has not reached the changes of that millisecond."""
        return min(time, time - _MILLISECOND / 2, key=lambda each: self._count_mismatches(view, each))

    def _count_mismatches(self, view: ClusterView, time: float) -> int:
        """Return how many of the values at a time differ from those that the diagram shows."""
        mismatches = 0
        if view.client is not None and self.client.service == WEBSITE:
            # The client of a website that runs twice can still get the page.
            mismatches += self.client.get_state(time) == ("down" if view.client.served else "served")
        for lane in self.lanes:
            if shown := view.resources_by_id.get(lane.resource):
                is_running = lane.role.get(time) not in ("", "workers")
                mismatches += is_running != (lane.node in shown.running)
                mismatches += lane.fail_count.get(time) != shown.fail_counts.get(lane.node, 0)
        return mismatches


def list_affected_services(
    timeline: Timeline, selected: str = "", since: float = -inf, until: float = inf
) -> list[str]:
    """Return the services that were down, had a fail count, or were acted on in a period, and that of `selected`.

    A primitive without clients is listed only if it failed. If no service with clients is listed, the one that changed
    last is added, so that the result is never empty.
    """
    names = {find_service(timeline, primitive) for primitive, _ in _find_failures(timeline, since, until)}
    for outage in timeline.select_outages(timeline.services):
        if timeline.resolve_end(outage.end) >= since and outage.start <= until:
            names.add(outage.resource)
    for step in _select_steps(timeline, since, until):
        if _acts_on_resource(step):
            names |= {find_service(timeline, name) for name in step.targets}.intersection(
                timeline.configuration.services
            )
    selected_service = find_service(timeline, selected)
    if selected_service in timeline.configuration.services:
        names.add(selected_service)
    if names.isdisjoint(timeline.services):
        names.add(find_service(timeline, choose_resource(timeline)))
    return sorted(names - {""}) or [""]  # "" stands for the block of a cluster without resources.


@cache_for_timeline
def build_board_blocks(timeline: Timeline, selected: str, since: float, until: float) -> tuple[ServiceBlock, ...]:
    """Return the blocks of a page of the Board, on which a fence device has one only while it is selected."""
    services = set(list_affected_services(timeline, selected, since, until)) - timeline.fence_devices
    services |= _find_selected_devices(timeline, selected)
    return build_blocks(timeline, sorted(services) or [""], selected=selected, since=since, until=until, folds=True)


def list_board_steps(timeline: Timeline, selected: str) -> tuple[TimelineStep, ...]:
    """Return the steps for the blocks of `build_board_blocks`."""
    return timeline.steps if _find_selected_devices(timeline, selected) else timeline.steps_without_devices


def _find_selected_devices(timeline: Timeline, selected: str) -> frozenset[str]:
    configuration = timeline.configuration
    return configuration.fence_devices.intersection(configuration.members.get(selected, ()))


def _select_steps(timeline: Timeline, since: float, until: float) -> list[TimelineStep]:
    return [step for step in timeline.steps if since <= step.time <= until]


def build_blocks(
    timeline: Timeline,
    resources: Collection[str] | None = None,
    *,
    selected: str = "",
    since: float = -inf,
    until: float = inf,
    folds: bool = False,
) -> tuple[ServiceBlock, ...]:
    """Return the blocks of some resources in the order of the configuration, with those that have clients first.

    `resources` defaults to `list_affected_services`. A service that failed has a lane for every node, and so have a
    single block and the only service of a small cluster. With `folds` or without `resources`, a service that only
    followed one that failed has no lanes unless it is `selected`. Other blocks have lanes where they ran, were banned
    or were acted on between `since` and `until` seconds. `_rank_primitives` chooses the member that a group shows.
    """
    folds = folds or not resources
    resources = resources or list_affected_services(timeline, selected, since, until)
    members = _group_by_service(timeline, resources)
    failures = _find_failures(timeline, since, until)
    ranking = _rank_primitives(timeline, selected)
    used = failures | _find_used_lanes(timeline, since)
    is_single = len(members) == 1
    steps = _select_steps(timeline, since, until)
    failed = {service for service, names in members.items() for name, _ in failures if name in names}
    followers = _find_followers(timeline, members, failed, since, until) if folds else set()
    followers.discard(find_service(timeline, selected))
    # The lanes of a failed service already show every node.
    unplaced = set() if failed else _find_unplaced_nodes(timeline, steps, members, used)

    blocks = []
    # The first two lists only set the order.
    for service in dict.fromkeys([*timeline.services, *timeline.resources, *members]):
        if service not in members:
            continue
        ranked_members = [name for name in ranking if name in members[service]]
        primitive, *others = ranked_members or [""]  # A cluster without resources still has a lane for each node.
        concerned = unplaced | _find_concerned_nodes(steps, {service, *members[service]})
        unplaced = set()  # The first block has taken them.
        has_every_node = is_single or service in failed or _is_only_service_of_small_cluster(timeline, service)
        visited = {node for name, node in used if name == primitive}
        nodes = set(timeline.nodes) if has_every_node else concerned | visited
        lanes = [] if service in followers else _build_lanes(timeline, primitive, others, nodes, failures)

        client = _build_strip(timeline, service, is_single=is_single)
        downtime, duplicated = accumulate_downtime(timeline, client)
        all_members = tuple(timeline.list_members(service))
        block = ServiceBlock(service, all_members, primitive, client, downtime, duplicated, tuple(lanes))
        blocks.append(block.crop(since, inf))
    return tuple(blocks)


def _build_strip(timeline: Timeline, service: str, *, is_single: bool) -> ClientSeries:
    """Return the status strip of a block. Among several blocks, that of a resource without clients is empty."""
    if is_single or service in timeline.services:
        return build_client_series(timeline, service)
    return ClientSeries(service, _BLANK, _BLANK)


def _find_used_lanes(timeline: Timeline, since: float) -> set[tuple[str, str]]:
    """Return each resource with the nodes on which it ran or was banned after `since` seconds."""
    rows: list[PlacementInterval | BanInterval] = [*timeline.placement, *timeline.bans]
    return {(row.resource, row.node) for row in rows if timeline.resolve_end(row.end) >= since}


def _build_lanes(
    timeline: Timeline,
    primitive: str,
    others: Sequence[str],
    nodes: Collection[str],
    failures: Collection[tuple[str, str]],
) -> list[Lane]:
    """Return the lanes of a primitive on `nodes`, and those of the `others` in its service where they failed."""
    lanes = []
    for node in timeline.nodes:
        names = [name for name in others if (name, node) in failures]
        if node in nodes:
            names.append(primitive)
        lanes += [_build_lane(timeline, name, node) for name in sorted(names)]
    return lanes


def _find_followers(
    timeline: Timeline, services: Collection[str], failed: set[str], since: float, until: float
) -> set[str]:
    """Return the services whose lanes would add nothing to those of the `failed` ones.

    Nothing was done to such a service, and it stayed on its node or took the same route as one that failed, or as
    its promoted instance. The lanes of a promotable clone also show its roles.
    """
    if failed.isdisjoint(timeline.services):
        return set()

    def is_in_period(row: PlacementInterval | BanInterval) -> bool:
        return timeline.resolve_end(row.end) >= since and row.start <= until

    def trace_route(service: str, role: str = "") -> list[str]:
        members = timeline.list_members(service)
        rows = (row for row in timeline.placement if row.resource in members and is_in_period(row))
        return [node for node, _ in groupby(row.node for row in rows if role in ("", row.role))]

    routes = [trace_route(service, role) for service in failed for role in ("", "Promoted")]
    named = {row.resource for row in timeline.bans if is_in_period(row)}.union(timeline.configuration.promotable)
    for step in _select_steps(timeline, since, until):
        named.update(step.targets if _acts_on_resource(step) else ())
    untouched = (
        set(services).intersection(timeline.services) - failed - {find_service(timeline, name) for name in named}
    )
    return {service for service in untouched if len(route := trace_route(service)) <= 1 or route in routes}


def _acts_on_resource(step: TimelineStep) -> bool:
    verb = get_verb_specs().get(step.verb.removeprefix("force-"))
    return verb is not None and verb.target == "resource"


def _is_only_service_of_small_cluster(timeline: Timeline, service: str) -> bool:
    return timeline.services == (service,) and len(timeline.nodes) <= _SMALL_CLUSTER_NODES


def locate_moments(moments: Sequence[Moment], blocks: Sequence[ServiceBlock], timeline: Timeline) -> list[float]:
    """Return the seconds of each moment, or only those of the present if there are none."""
    changes = sorted({time for block in blocks for time in block.list_changes()})
    return [min(moment.locate(changes, timeline.actions), timeline.end) for moment in moments] or [timeline.end]


def _find_concerned_nodes(steps: Sequence[TimelineStep], resources: set[str]) -> set[str]:
    """Return the nodes of the steps that name any of the resources."""
    return {node for step in steps if resources.intersection(step.targets) for node in step.nodes}


def _find_unplaced_nodes(
    timeline: Timeline, steps: Sequence[TimelineStep], services: Collection[str], lanes: Collection[tuple[str, str]]
) -> set[str]:
    """Return the nodes of the steps that name no resource, unless a (primitive, node) lane of the services has them."""
    resources = set(timeline.resources)
    nodes = {node for step in steps if resources.isdisjoint(step.targets) for node in step.nodes}
    return nodes - {node for name, node in lanes if find_service(timeline, name) in services}


def _group_by_service(timeline: Timeline, resources: Collection[str]) -> dict[str, set[str]]:
    """Return the primitives of some resources for each service that they belong to."""
    members: dict[str, set[str]] = {}
    for name in resources:
        members.setdefault(find_service(timeline, name), set()).update(timeline.list_members(name) or [""])
    return members


@cache_for_timeline
def accumulate_downtime(timeline: Timeline, client: ClientSeries) -> tuple[StepSeries[float], StepSeries[float]]:
    """Return the running totals of a strip in seconds. See `ServiceBlock.downtime` and `ServiceBlock.duplicated`."""
    resource = timeline.configuration.website if client.service == WEBSITE else client.service
    # These are the rows of `Session.downtime`.
    outages = timeline.select_outages([resource])
    conflicts = timeline.select_multiple_active([resource])
    return (
        _accumulate_periods(timeline, outages, timeline.earlier_downtime.get(resource, 0)),
        _accumulate_periods(timeline, conflicts, timeline.earlier_duplicated.get(resource, 0)),
    )


def _accumulate_periods(timeline: Timeline, outages: Sequence[OutageInterval], initial: float) -> StepSeries[float]:
    total = initial
    changes = []
    for outage in outages:
        end = timeline.resolve_end(outage.end)
        total += end - outage.start
        changes.append((end, round(total, 3)))
    return StepSeries.from_changes(initial, changes)


def _find_failures(timeline: Timeline, since: float, until: float) -> set[tuple[str, str]]:
    """Return the (primitive, node) pairs that had a fail count at any time of a period."""
    latest = {(row.resource, row.node): row for row in timeline.fail_counts if row.time <= until}
    return {pair for pair, row in latest.items() if row.fail_count or row.time >= since}


def _rank_primitives(timeline: Timeline, selected: str) -> list[str]:
    """Return all primitives in an order that is the same on every page.

    The selected one comes first, followed by those that have failed, from the last. The next are those that ran
    whenever their service did: a website's server, and the members that a service has had from its beginning.
    """
    servers = {part.id for part in timeline.configuration.parts if part.is_web_server}
    late = timeline.late_members - servers
    by_importance = sorted(list_by_importance(timeline), key=lambda name: name in late)
    names = dict.fromkeys([selected, *timeline.failed_primitives, *by_importance, *timeline.primitives])
    return [name for name in names if name in timeline.primitives]


@cache_for_timeline
def _build_lane(timeline: Timeline, resource: str, node: str) -> Lane:
    """Return the history of a primitive on a node."""
    thresholds = [(row.threshold, row.start, row.end) for row in timeline.thresholds if row.resource == resource]
    bans = [(True, row.start, row.end) for row in timeline.bans if (row.resource, row.node) == (resource, node)]
    counts = [row for row in timeline.fail_counts if row.resource == resource and row.node == node]
    initial_count = next((row.fail_count for row in counts if row.cause == "initial"), 0)
    return Lane(
        node=node,
        resource=resource,
        is_exclusive=is_exclusive(timeline, resource),
        role=build_roles(timeline, resource, node),
        fail_count=StepSeries.from_changes(initial_count, [(row.time, row.fail_count) for row in counts]),
        threshold=StepSeries.from_intervals(thresholds, timeline.start, default=0),
        is_banned=StepSeries.from_intervals(bans, timeline.start, default=False),
        state=build_states(timeline, node),
        expiries=tuple(row.time for row in counts if row.cause == "expired"),
    )
