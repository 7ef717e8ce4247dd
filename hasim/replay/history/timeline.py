"""The history of placement, fail counts, outages and user actions behind a session's tables and plots.

Except in `ServiceSpan`, times are simulated seconds since the start of the session. An `end` of None means "until now".
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import accumulate, groupby
from typing import Final, NamedTuple, TypeVar

from hasim.replay.history.actions import Action, describe_action, find_action_steps
from hasim.replay.history.episodes import Episode, list_episodes
from hasim.replay.history.outage_phases import PHASES, OutagePhases, split_outage
from hasim.replay.history.state_sampling import SampledConfiguration, StateSample, StateSampler
from hasim.replay.log.steps import Step
from hasim.simulator.stack import World
from hasim.simulator.stack.status.http_client import OK
from hasim.simulator.stack.status.records import FailCountRecord, FenceSuccessRecord
from hasim.simulator.stack.status.service_availability import Service, ServicePartKind

Key = TypeVar("Key")
Value = TypeVar("Value")

WEBSITE: Final = ""
"""The name of the website among the services, which no resource can have."""


class PlacementInterval(NamedTuple):
    """A period in which a primitive actually ran on a node in one role."""

    resource: str
    node: str
    role: str
    start: float
    end: float | None


class FailCountChange(NamedTuple):
    """A change in a fail count. `cause` is "initial", "failure", "cleanup", "expired", "lost" or "synchronized"."""

    time: float
    node: str
    resource: str
    fail_count: int
    cause: str


class ThresholdInterval(NamedTuple):
    """A period in which a primitive had a finite ``migration-threshold``."""

    resource: str
    threshold: int
    start: float
    end: float | None


class OutageInterval(NamedTuple):
    """A period in which a resource was unavailable, with the initial reason."""

    resource: str
    reason: str
    start: float
    end: float | None


class ServiceSpan(NamedTuple):
    """A period, in milliseconds, in which the same nodes provided a service. It was down if there are none.

    The current period ends at the current time. `address` is where a website was served.
    """

    start: int
    end: int
    nodes: tuple[str, ...]
    address: str = ""
    is_current: bool = False


class NodeStateInterval(NamedTuple):
    """A period in which a node was in one of the states of `NodeStateReader.read`."""

    node: str
    state: str
    start: float
    end: float | None


class FenceEvent(NamedTuple):
    """The confirmation that a node was fenced."""

    time: float
    node: str


class Downtime(NamedTuple):
    """The seconds in which a service was down or in split brain, their number of periods, and their parts."""

    seconds: float
    outages: int
    detection: float
    fencing: float
    recovery: float
    waiting: float
    split_brain: float


@dataclass(frozen=True, slots=True)
class Timeline:
    """The data that the time plots show.

    Attributes
    ----------
    start, end : float
        The covered period.
    nodes, primitives, resources : tuple of str
        All machines, and the primitives and resources of any kind that were ever configured.
    services : tuple of str
        The top-level resources that have clients, except those that were disabled throughout.
    cloned : frozenset of str
        The resources that may run on several nodes at once.
    main_resource : str
        The resource that `service_spans` describes, or `WEBSITE`.
    placement, fail_counts, thresholds, outages, actions, node_states, fencings : tuple
        The rows, ordered by time.
    episodes : tuple of Episode
        All episodes of the session, even if the rows cover only a recent part. Their times are in milliseconds.
    initial_placement : frozenset of tuple of str
        The (primitive, node) pairs that ran before any action at `start`.
    workers : tuple of PlacementInterval
        The periods in which only the child processes of a web server were left.
    outage_reasons : tuple of OutageInterval
        The outages of the resources and of `WEBSITE`, split wherever the reason changed.
    spans : mapping of str to tuple of ServiceSpan
        The periods of `WEBSITE` and of each service, starting with those that clients are most likely to use.
    configuration : SampledConfiguration
        The current configuration.
    is_partial : bool
        Whether the session began before `start`.
    origin : float
        The start of the session in epoch seconds.
    timezone : str
        The time zone of the nodes' clocks.
    """

    start: float
    end: float
    nodes: tuple[str, ...] = ()
    primitives: tuple[str, ...] = ()
    resources: tuple[str, ...] = ()
    services: tuple[str, ...] = ()
    cloned: frozenset[str] = frozenset()
    placement: tuple[PlacementInterval, ...] = ()
    fail_counts: tuple[FailCountChange, ...] = ()
    thresholds: tuple[ThresholdInterval, ...] = ()
    outages: tuple[OutageInterval, ...] = ()
    actions: tuple[Action, ...] = ()
    node_states: tuple[NodeStateInterval, ...] = ()
    fencings: tuple[FenceEvent, ...] = ()
    episodes: tuple[Episode, ...] = field(default=(), compare=False)
    initial_placement: frozenset[tuple[str, str]] = frozenset()
    workers: tuple[PlacementInterval, ...] = ()
    outage_reasons: tuple[OutageInterval, ...] = ()
    main_resource: str = WEBSITE
    spans: Mapping[str, tuple[ServiceSpan, ...]] = field(default_factory=dict)
    configuration: SampledConfiguration = field(default_factory=SampledConfiguration)
    is_partial: bool = False
    origin: float = 0
    timezone: str = "UTC"

    @property
    def service_spans(self) -> tuple[ServiceSpan, ...]:
        """The periods of the main service."""
        return self.spans.get(self.main_resource, ())

    def resolve_end(self, end: float | None) -> float:
        """Return the end of an interval, which is the current time if it is still open."""
        return self.end if end is None else end

    def select_outages(self, resources: Collection[str]) -> list[OutageInterval]:
        """Return the outages of these resources."""
        return [outage for outage in self.outages if outage.resource in resources]

    def list_members(self, service: str) -> Sequence[str]:
        """Return the primitives of a resource, or of `WEBSITE`."""
        members = self.configuration.members
        if service == WEBSITE:
            return [name for each in self.configuration.website_services for name in members[each]]
        return members.get(service, (service,))

    def split_outage(self, service: str, start: float, end: float | None) -> OutagePhases:
        """Return the phases and the triggers of an outage of a resource, or of `WEBSITE`."""
        return split_outage(self.episodes, self.list_members(service), start, self.resolve_end(end))

    def list_duplications(self, resource: str) -> list[tuple[float, float | None]]:
        """Return the periods in which a resource was active on too many nodes."""
        if resource in self.cloned:  # Its limits may have changed, so only the samples of that time can tell.
            rows = (row for row in self.outage_reasons if (row.resource, row.reason) == (resource, "multiple active"))
            return [(row.start, row.end) for row in rows]
        first = self.list_members(resource)[:1]  # A group's first member starts first and stops last.
        changes: Counter[float] = Counter({self.start: 0})
        for interval in self.placement:
            if interval.resource in first:
                changes[interval.start] += 1
                if interval.end is not None:
                    changes[interval.end] -= 1
        times = sorted(changes)
        counts = accumulate(changes[time] for time in times)
        states = ((time, {resource: True} if count > 1 else {}) for time, count in zip(times, counts, strict=True))
        return [(start, end) for _, _, start, end in find_intervals(states)]

    def list_unavailable_periods(self, resources: Collection[str]) -> list[tuple[float, float]]:
        """Return the separate periods in which any of the resources was down or active on too many nodes."""
        outages = [(outage.start, outage.end) for outage in self.select_outages(resources)]
        return self._merge([*outages, *(period for name in resources for period in self.list_duplications(name))])

    def measure_downtime(self, resources: Collection[str]) -> Downtime:
        """Add up `list_unavailable_periods`. A second counts once: as split brain, or else for the earliest outage."""
        duplications = self._merge([period for name in resources for period in self.list_duplications(name)])
        totals = dict.fromkeys(PHASES, 0.0)
        counted_until = self.start
        for outage in self.select_outages(resources):
            start, end = max(outage.start, counted_until), self.resolve_end(outage.end)
            for since, until in _subtract_periods(start, end, duplications):
                whole = self.split_outage(outage.resource, outage.start, until).seconds
                earlier = self.split_outage(outage.resource, outage.start, since) if since > outage.start else None
                for phase, seconds in (earlier or OutagePhases()).seconds.items():
                    totals[phase] += whole[phase] - seconds
            counted_until = max(counted_until, end)
        periods = self.list_unavailable_periods(resources)
        return Downtime(
            seconds=sum_periods(periods),
            outages=len(periods),
            split_brain=sum_periods(duplications),
            **{phase: round(seconds, 3) for phase, seconds in totals.items()},
        )

    def _merge(self, periods: Iterable[tuple[float, float | None]]) -> list[tuple[float, float]]:
        merged: list[tuple[float, float]] = []
        for start, end in sorted((start, self.resolve_end(end)) for start, end in periods):
            if merged and start <= merged[-1][1]:
                merged[-1] = merged[-1][0], max(merged[-1][1], end)
            else:
                merged.append((start, end))
        return merged


def sum_periods(periods: Iterable[tuple[float, float]]) -> float:
    """Return the total seconds of (start, end) pairs, to the millisecond."""
    return round(sum((end - start for start, end in periods), 0.0), 3)


def _subtract_periods(start: float, end: float, gaps: Iterable[tuple[float, float]]) -> Iterator[tuple[float, float]]:
    """Yield the parts of a period that lie outside the sorted `gaps`."""
    for gap_start, gap_end in [*gaps, (end, end)]:
        if start < min(gap_start, end):
            yield start, min(gap_start, end)
        start = max(start, gap_end)


class _StepTrace(NamedTuple):
    """What happened during a step. `started` has the resources that were expected to run before it."""

    step: Step | None
    samples: Sequence[StateSample]
    started: frozenset[str]
    fail_counts: Sequence[FailCountChange] = ()
    fencings: Sequence[FenceEvent] = ()
    action: Action | None = None
    described: Step | None = None
    """The last step that `action` describes."""


class TimelineBuilder:
    """Build the timeline of a session, sampling each step only once."""

    def __init__(self) -> None:
        self._sampler = StateSampler()
        self._origin: World | None = None
        self._traces: list[_StepTrace] = []
        self._cached: dict[int | None, tuple[World, Timeline]] = {}

    def copy(self) -> TimelineBuilder:
        """Return an independent builder that starts with the samples taken so far."""
        other = TimelineBuilder()
        other._origin = self._origin
        other._traces = list(self._traces)
        return other

    def build(
        self, world: World, setup: Sequence[Step], history: Sequence[Step], first: int, actions: int | None
    ) -> Timeline:
        """Build the timeline starting at `world`, or a part of it that has at least the last `actions` actions.

        The `setup` steps of an exercise get no action markers. The steps of `history` before `first` are left out.
        """
        if world is not self._origin:
            self._origin, self._traces, self._cached = world, [], {}
        steps, traces = (*setup, *history[first:]), self._traces
        cached = self._cached.get(actions)
        if cached and cached[0] is (steps[-1].world if steps else world):
            return cached[1]
        if not traces:
            sample = self._sampler.sample(world)
            traces.append(_StepTrace(None, [sample], frozenset(sample.catalog.resources) - sample.catalog.disabled))
        positions = range(first)
        for index, step in enumerate(steps, 1):
            if index == len(traces) or traces[index].step is not step:
                traces[index:] = [self._trace(world, step, traces[index - 1])]
            position = first + index - 1 - len(setup)
            if position == positions.stop:
                positions = find_action_steps(history, position)
                if traces[index].described is not history[positions[-1]]:  # A partition may have gained a link fault.
                    action = describe_action(world, history, positions, self._sampler)
                    traces[index] = traces[index]._replace(action=action, described=history[positions[-1]])
            world = step.world
        traces = traces[: len(steps) + 1]
        start = 0 if actions is None else _find_recent_start(traces, actions)
        episodes = list_episodes(setup[-1].world if setup else self._origin, history[first:])
        self._cached[actions] = world, replace(_assemble(traces[start:], world), episodes=episodes)
        return self._cached[actions][1]

    def _trace(self, before: World, step: Step, earlier: _StepTrace) -> _StepTrace:
        samples, _ = self._sampler.sample_step(before, step)
        previous = earlier.samples[-1]
        new = set[str]().union(*map(_list_started, earlier.samples)) - earlier.started
        return _StepTrace(
            step,
            samples,
            earlier.started | new if new else earlier.started,
            list(_diff_fail_counts(previous, samples, step)),
            [
                FenceEvent(item.time / 1000, item.target)
                for item in step.records
                if isinstance(item, FenceSuccessRecord)
            ],
        )


def _find_recent_start(traces: Sequence[_StepTrace], actions: int) -> int:
    """Return the index of the trace before the last `actions` actions, and before any outage that ends among them."""
    start = len(traces) - 1
    while start and actions:
        actions -= traces[start].action is not None
        start -= 1
    outages = [_list_outages(sample).keys() for trace in traces[start:] for sample in trace.samples]
    ending = set(outages[0]) - set(outages[0]).intersection(*outages)
    while start and (ending := ending & _list_outages(traces[start].samples[0]).keys()):
        start -= 1
    return start


def _list_outages(sample: StateSample) -> Mapping[str, str]:
    """Return the reason for each resource that is down, and for the website."""
    response = sample.response
    return {**sample.down, WEBSITE: response.seen} if response and response.seen != OK else sample.down


def _assemble(traces: Sequence[_StepTrace], world: World) -> Timeline:
    samples = [next(same) for _, same in groupby(sample for trace in traces for sample in trace.samples)]
    catalogs = list({id(sample.catalog): sample.catalog for sample in reversed(samples)}.values())
    samples = list(_exclude_first_starts(_backdate_website(samples, catalogs[0]), traces[0].started))
    placement = find_intervals((sample.time, sample.roles) for sample in samples)
    workers = find_intervals((sample.time, sample.workers) for sample in samples)
    thresholds = find_intervals((sample.time, sample.catalog.thresholds) for sample in samples)
    states = find_intervals((sample.time, sample.node_states) for sample in samples)
    reasons = find_intervals((sample.time, _list_outages(sample)) for sample in samples)
    # A primitive that was later added to a group is reported as part of that group only.
    nested = catalogs[0].resources.keys() - set(catalogs[0].services)
    services = [name for catalog in catalogs for name in catalog.services if name not in catalog.disabled | nested]
    known = {name: service for catalog in reversed(catalogs) for name, service in catalog.resources.items()}
    ranked = sorted(
        dict.fromkeys(services),
        key=lambda name: (name in catalogs[0].services, _rank_service(known[name])),
        reverse=True,
    )
    first, has_website = samples[0], any(sample.response for sample in samples)
    counts = [FailCountChange(first.time, node, name, n, "initial") for (name, node), n in first.fail_counts.items()]
    counts += [
        change for trace in traces for change in trace.fail_counts if trace is not traces[0] or change.time > first.time
    ]
    return Timeline(
        start=first.time,
        end=world.time / 1000,
        nodes=tuple(world.machines),
        primitives=tuple(dict.fromkeys(name for catalog in catalogs for name in catalog.primitives)),
        resources=tuple(dict.fromkeys(name for catalog in catalogs for name in catalog.resources)),
        services=tuple(dict.fromkeys(services)),
        cloned=frozenset(name for catalog in catalogs for name, service in catalog.resources.items() if service.clone),
        placement=tuple(PlacementInterval(*key, role, start, end) for key, role, start, end in placement),
        initial_placement=frozenset(first.roles),
        workers=tuple(PlacementInterval(*key, "", start, end) for key, _, start, end in workers),
        fail_counts=tuple(counts),
        thresholds=tuple(ThresholdInterval(*row) for row in thresholds),
        outages=tuple(OutageInterval(*row) for row in find_intervals(_keep_first_reasons(samples))),
        outage_reasons=tuple(OutageInterval(*row) for row in reasons),
        actions=tuple(trace.action for trace in traces[1:] if trace.action),
        node_states=tuple(NodeStateInterval(*row) for row in states),
        fencings=tuple(event for trace in traces for event in trace.fencings),
        main_resource=WEBSITE if has_website or not ranked else ranked[0],
        spans={name: find_service_spans(samples, name, world.time) for name in (WEBSITE, *ranked)},
        configuration=catalogs[0],
        is_partial=traces[0].step is not None,
        origin=world.start,
        timezone=world.timezone,
    )


def _backdate_website(samples: Iterable[StateSample], latest: SampledConfiguration) -> Iterator[StateSample]:
    """Assign the website's earlier outages to the group that now contains its server, so that none is split or lost."""
    members = {part.id for part in latest.resources[latest.website].parts} if latest.website else set()
    for sample in samples:
        server = sample.catalog.website
        if server in members and server in sample.down and latest.website not in sample.catalog.resources:
            yield replace(sample, down={**sample.down, latest.website: sample.down[server]})
        else:
            yield sample


def _list_started(sample: StateSample) -> set[str]:
    failed = (name for name, reason in sample.down.items() if reason not in ("not running", "not promoted"))
    return {*sample.providers, *failed}


def _exclude_first_starts(samples: Iterable[StateSample], earlier: Iterable[str]) -> Iterator[StateSample]:
    """Remove from `down` the resources that were created or enabled during the session and have not yet started."""
    started = set(earlier)
    for sample in samples:
        started |= _list_started(sample)
        if started.issuperset(sample.down):
            yield sample
        else:
            yield replace(sample, down={name: reason for name, reason in sample.down.items() if name in started})


def _rank_service(service: Service) -> tuple[bool, ...]:
    """Return a sort key that is highest for the service that clients are most likely to use."""
    kinds = {part.kind for part in service.parts}
    has_address = ServicePartKind.ADDRESS in kinds
    return (
        has_address and len(kinds) > 1,
        service.promoted > 0,
        ServicePartKind.DATA in kinds,
        has_address,
        not service.clone,
    )


def find_service_spans(samples: Iterable[StateSample], resource: str, end_ms: int) -> tuple[ServiceSpan, ...]:
    """Return the periods of a resource, or of `WEBSITE`."""

    def read_states() -> Iterator[tuple[float, dict[str, tuple[tuple[str, ...], str]]]]:
        down = ((), "")
        state: tuple[tuple[str, ...], str] | None = down
        for sample in samples:
            if resource in sample.providers:
                state = sample.providers[resource], ""
            elif resource:
                state = down if resource in sample.down else None
            elif response := sample.response:
                state = (response.servers, response.address) if response.seen == OK else down
            elif state != down or sample.catalog.website not in sample.down:  # Stopping the server ends no outage.
                state = None
            yield sample.time, {resource: state} if state else {}

    return tuple(
        ServiceSpan(round(start * 1000), end_ms if end is None else round(end * 1000), *state, end is None)
        for _, state, start, end in find_intervals(read_states())
    )


def find_intervals(states: Iterable[tuple[float, Mapping[Key, Value]]]) -> list[tuple[Key, Value, float, float | None]]:
    """Convert (time, mapping) pairs to (key, value, start, end) rows.

    If several states have the same time, only the last is used. The initial state is always kept.
    """
    initial, *later = states
    rows: list[tuple[Key, Value, float, float | None]] = []
    open_rows: dict[Key, int] = {}
    previous: Mapping[Key, Value] = {}
    for time, state in (initial, *dict(later).items()):
        if state == previous:
            continue
        for key, value in previous.items():
            if state.get(key) != value:
                index = open_rows.pop(key)
                rows[index] = key, value, rows[index][2], time
        for key, value in state.items():
            if key not in open_rows:
                open_rows[key] = len(rows)
                rows.append((key, value, time, None))
        previous = state
    return rows


def _keep_first_reasons(samples: Iterable[StateSample]) -> Iterator[tuple[float, dict[str, str]]]:
    """Yield each sample's outages with their initial reasons, so that a change of reason does not split an outage."""
    down: dict[str, str] = {}
    for sample in samples:
        down = {name: down.get(name, reason) for name, reason in sample.down.items()}
        yield sample.time, down


def _diff_fail_counts(previous: StateSample, samples: Iterable[StateSample], step: Step) -> Iterator[FailCountChange]:
    causes = {
        (record.time / 1000, record.resource.partition(":")[0], record.node): record.cause
        for record in step.records
        if isinstance(record, FailCountRecord)
    }
    for sample in samples:
        for name, node in sorted({*previous.fail_counts, *sample.fail_counts}):
            count = sample.fail_counts.get((name, node), 0)
            if count != previous.fail_counts.get((name, node), 0):
                cause = causes.get((sample.time, name, node), "synchronized" if count else "lost")
                yield FailCountChange(sample.time, node, name, count, cause)
        previous = sample
