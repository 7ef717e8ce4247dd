"""Build a `Timeline` from the state samples and the actions of a session's steps."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import replace
from itertools import chain, groupby, pairwise
from math import inf
from typing import Final, NamedTuple

from hasim.replay.history.actions import HistoryAction, describe_action, find_action_steps
from hasim.replay.history.episodes import list_episodes
from hasim.replay.history.record_fields import strip_instance_number
from hasim.replay.history.state_sampling import MULTIPLE_ACTIVE, SampledConfiguration, StateSample, StateSampler
from hasim.replay.history.timeline import (
    WEBSITE,
    BanInterval,
    CloneInterval,
    CloneSettings,
    FailCountChange,
    FenceEvent,
    NodeStateInterval,
    OutageInterval,
    PlacementInterval,
    ResponseInterval,
    ServiceSpan,
    ThresholdInterval,
    Timeline,
)
from hasim.replay.history.timeline_steps import TimelineStep, join_steps, list_user_steps
from hasim.replay.log.steps import Step
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status.http_client import OK
from hasim.simulator.stack.status.records import FailCountRecord, FenceSuccessRecord
from hasim.simulator.stack.status.service_availability import Service, ServicePartKind


class _StepTrace(NamedTuple):
    """What happened during a step. `started` has the resources that were expected to run before it."""

    step: Step | None
    samples: Sequence[StateSample]
    started: frozenset[str]
    fail_counts: Sequence[FailCountChange] = ()
    fencings: Sequence[FenceEvent] = ()
    changes: Sequence[float] = ()
    """The times at which anything changed that the timeline draws."""
    changes_without_devices: Sequence[float] = ()
    """The `changes` that did not only concern fence devices."""
    earlier_outages: Sequence[tuple[StateSample, float]] = ()
    """The samples of the previous step in which a resource that had started was down, with their seconds."""
    last_change: float | None = None
    """The last of the `changes` of this step and all earlier ones."""
    action: HistoryAction | None = None
    user_steps: Sequence[TimelineStep] = ()
    described: Step | None = None
    """The last step that `action` describes."""


class TimelineBuilder:
    """Build the timeline of a session, sampling each step only once."""

    def __init__(self) -> None:
        self._sampler = StateSampler()
        self._start_world: World | None = None
        self._traces: list[_StepTrace] = []
        self._timelines_by_action_count: dict[int | None, tuple[World, Timeline]] = {}

    def copy(self) -> TimelineBuilder:
        """Return an independent builder that starts with the samples taken so far."""
        other = TimelineBuilder()
        other._start_world = self._start_world
        other._traces = list(self._traces)
        return other

    def build(
        self, world: World, setup: Sequence[Step], history: Sequence[Step], first: int, actions: int | None
    ) -> Timeline:
        """Build the timeline of a session, reusing the work of earlier calls.

        It starts at `world`, and covers the `setup` steps that prepared an exercise, followed by ``history[first:]``.
        If `actions` is a number, it is cut to a recent part with at least that many of the user's actions.
        """
        if world is not self._start_world:  # The caches hold only for the same start.
            self._start_world = world
            self._traces = []
            self._timelines_by_action_count = {}

        steps = (*setup, *history[first:])
        last_world = steps[-1].world if steps else world
        if actions in self._timelines_by_action_count:
            cached_world, timeline = self._timelines_by_action_count[actions]
            if cached_world is last_world:  # The session has not changed since.
                return timeline

        # A trace holds the sampled states of one step.
        traces = self._update_traces(world, setup, history, first)
        start = 0 if actions is None else _find_recent_start(traces, actions)
        timeline = _assemble(traces, start, last_world)

        # The episodes (disturbances and the cluster's reactions) exclude the setup, and are never cut.
        after_setup = setup[-1].world if setup else world
        episodes = list_episodes(after_setup, history[first:])
        user_steps = [step for trace in traces for step in trace.user_steps]
        changes = [time for trace in traces for time in trace.changes]
        setup_end = _find_setup_end(traces)
        joined = without_devices = join_steps(user_steps, episodes, changes, setup_end)
        if timeline.fence_devices:
            changes = [time for trace in traces for time in trace.changes_without_devices]
            without_devices = join_steps(user_steps, episodes, changes, setup_end, hidden=timeline.fence_devices)
        timeline = replace(timeline, episodes=episodes, steps=joined, steps_without_devices=without_devices)
        self._timelines_by_action_count[actions] = last_world, timeline
        return timeline

    def _update_traces(
        self, world: World, setup: Sequence[Step], history: Sequence[Step], first: int
    ) -> list[_StepTrace]:
        """Return a trace for the initial world and one for each step, reusing those that are still valid.

        `traces[0]` is for the initial world, so `traces[n]` is for the nth step. An action is stored in the trace of
        its first step.
        """
        steps = (*setup, *history[first:])
        traces = self._traces
        if not traces:
            sample = self._sampler.sample(world)
            enabled = frozenset(sample.catalog.resources) - sample.catalog.disabled
            traces.append(_StepTrace(step=None, samples=[sample], started=enabled))
        # An action can span several steps. This is the index in `history` at which the next one begins.
        next_action_at = first
        for index, step in enumerate(steps, 1):
            if index == len(traces) or traces[index].step is not step:
                # The step is new or has replaced an undone one, which also invalidates all later traces.
                traces[index:] = [self._trace(world, step, traces[index - 1])]
            position = first + index - 1 - len(setup)  # The index of this step in `history`.
            if position == next_action_at:
                positions = find_action_steps(history, position)
                next_action_at = positions.stop
                traces[index] = self._add_action(traces[index - 1], traces[index], world, history, positions)
            world = step.world
        return traces[: len(steps) + 1]

    def _add_action(
        self, previous: _StepTrace, trace: _StepTrace, before: World, history: Sequence[Step], positions: range
    ) -> _StepTrace:
        """Return the trace of an action's first step with that action or wait. `positions` are its steps."""
        last_step = history[positions[-1]]
        if trace.described is last_step:  # The action has gained no steps since it was described.
            return trace
        action = describe_action(before, history, positions)
        user_steps = list_user_steps(before, history[positions.start : positions.stop], action)
        # No sample shows a confirmed fencing, and an action can take effect just after its first sample.
        time = before.time / 1000
        confirms_fencing = any(event.time == time for event in trace.fencings)
        follows_change = time == previous.last_change
        is_sudden = confirms_fencing or (action is not None and not follows_change)
        if user_steps:
            first = user_steps[0]
            is_immediate = first.is_immediate and (is_sudden or trace.samples[0] != previous.samples[-1])
            # The changes of one millisecond cannot be divided between two steps.
            is_early = (is_immediate and follows_change) or not is_only_monitoring(Simulation(before))
            user_steps[0] = first._replace(is_immediate=is_immediate, is_early=is_early)
        return trace._replace(action=action, user_steps=user_steps, described=last_step)

    def _trace(self, before: World, step: Step, previous: _StepTrace) -> _StepTrace:
        """Return the trace of a step, without its action. `previous` is that of the previous step."""
        samples = self._sampler.sample_step(before, step)
        # The last state of the previous step lasts until this one begins. A resource counts only once it has started.
        started = previous.started
        outages = []
        for sample, following in pairwise([*previous.samples, samples[0]]):
            newly_started = _list_started(sample, started) - started
            if newly_started:
                started |= newly_started
            if not started.isdisjoint(sample.down):
                outages.append((_keep_started(sample, started), following.time - sample.time))

        fail_counts = list(_diff_fail_counts(previous.samples[-1], samples, step))
        fencings = [
            FenceEvent(record.time / 1000, record.target)
            for record in step.records
            if isinstance(record, FenceSuccessRecord)
        ]
        changes = [event.time for event in fencings]
        without_devices = list(changes)
        for old, new in pairwise([previous.samples[-1], *samples]):
            if _read_drawn(old) == _read_drawn(new):
                continue
            changes.append(new.time)
            devices = old.catalog.fence_devices | new.catalog.fence_devices
            if not devices or _read_drawn(old, devices) != _read_drawn(new, devices):
                without_devices.append(new.time)
        return _StepTrace(
            step=step,
            samples=samples,
            started=started,
            fail_counts=fail_counts,
            fencings=fencings,
            changes=sorted(changes),
            changes_without_devices=sorted(without_devices),
            earlier_outages=outages,
            last_change=max(changes, default=previous.last_change),
        )


def _read_drawn(sample: StateSample, hidden: Collection[str] = ()) -> tuple[object, ...]:
    """Return the parts of a sample that the timeline draws, if it has no rows for the `hidden` resources."""
    outages = set(_list_outages(sample))
    thresholds = sample.catalog.thresholds
    lanes: list[Mapping[tuple[str, str], object]] = [sample.roles, sample.fail_counts, sample.catalog.bans]
    if hidden:
        outages.difference_update(hidden)
        thresholds = {name: value for name, value in thresholds.items() if name not in hidden}
        lanes = [{(name, node): each[name, node] for name, node in each if name not in hidden} for each in lanes]
    return outages, thresholds, lanes, sample.workers, sample.node_states, sample.fencing_states


def _find_setup_end(traces: Sequence[_StepTrace]) -> float:
    """Return when the first service ran or failed. A session that begins with a service has no setup."""
    if traces[0].samples[0].catalog.services:
        return -inf
    for sample in chain.from_iterable(trace.samples for trace in traces):
        catalog = sample.catalog
        active = {name for name, _ in (*sample.roles, *sample.fail_counts)}
        if any(active.intersection(catalog.members[service]) for service in catalog.services):
            return sample.time
    return inf


def _find_recent_start(traces: Sequence[_StepTrace], actions: int) -> int:
    """Return the index of the trace before the last `actions` actions, and before any outage that ends among them."""
    # Go back until enough actions are included.
    start = len(traces) - 1
    missing = actions
    while start and missing:
        if traces[start].action is not None:
            missing -= 1
        start -= 1
    return _find_outage_start(traces, start)


def _find_outage_start(traces: Sequence[_StepTrace], start: int) -> int:
    """Move the index `start` back, so that a timeline that begins there does not cut an outage in two.

    Outages that last until the end of the traces are ignored.
    """
    down_per_sample: list[Iterable[str]] = []
    for trace in traces[start:]:
        down_per_sample += [_list_outages(sample).keys() for sample in trace.samples]
    down_at_start = set(down_per_sample[0])
    down_throughout = down_at_start.intersection(*down_per_sample)
    ending = down_at_start - down_throughout

    # Go back until none of these outages has begun yet.
    while start:
        ending &= set(_list_outages(traces[start].samples[0]))
        if not ending:
            break
        start -= 1
    return start


def _list_outages(sample: StateSample) -> Mapping[str, str]:
    """Return the reason for each resource that is down, and for the website."""
    reason = _find_website_outage(sample)
    if reason:
        return {**sample.down, WEBSITE: reason}
    return sample.down


def _find_website_outage(sample: StateSample) -> str:
    """Return why the website is down, or "". It is down whenever its service is, even if the client gets the page."""
    if sample.response is None:
        return ""
    if sample.response.seen != OK:
        return sample.response.seen
    return sample.down.get(sample.catalog.website, "")


def _read_response(sample: StateSample) -> dict[str, str]:
    """Return the outcome of the client's request by address, or nothing if there is no website."""
    return {sample.response.address: sample.response.seen} if sample.response else {}


def _assemble(all_traces: Sequence[_StepTrace], start: int, world: World) -> Timeline:
    """Return the timeline of the traces from the index `start`, which end at `world`. It has no episodes or steps."""
    traces = all_traces[start:]
    creations = _find_creations(all_traces)
    samples, configurations = _collect_samples(traces, creations)
    first = samples[0]
    latest = configurations[0]
    services = _list_services(configurations)
    ranked = _rank_services(services, configurations)
    has_website = any(sample.response for sample in samples)
    thresholds = ((sample.time, sample.catalog.thresholds) for sample in samples)
    responses = ((sample.time, _read_response(sample)) for sample in samples)
    node_states = ((sample.time, sample.node_states) for sample in samples)
    fencing_states = ((sample.time, sample.fencing_states) for sample in samples)
    # What decides the rows of a plot comes from the whole session, so that all of its pages agree.
    all_configurations = list({id(each.samples[-1].catalog): each.samples[-1].catalog for each in all_traces}.values())
    earlier_downtime, earlier_duplicated = _sum_earlier_outages(all_traces[: start + 1], latest, creations)
    return Timeline(
        start=first.time,
        end=world.time / 1000,
        nodes=tuple(world.machines),
        primitives=_join_names(configuration.primitives for configuration in configurations),
        resources=_join_names(configuration.resources for configuration in configurations),
        services=services,
        cloned=_list_cloned(configurations),
        fence_devices=frozenset(name for each in all_configurations for name in each.fence_devices),
        failed_primitives=_list_failed_primitives(all_traces),
        late_members=_list_late_members(all_configurations),
        placement=_find_placement(samples),
        initial_placement=frozenset(first.roles),
        workers=_find_workers(samples),
        fail_counts=_list_fail_counts(first, traces),
        thresholds=_find_rows(ThresholdInterval, thresholds),
        clones=_find_rows(CloneInterval, _read_clones(samples)),
        bans=_find_bans(samples, world),
        outages=_find_rows(OutageInterval, _keep_first_reasons(samples)),
        outage_reasons=_find_rows(OutageInterval, _read_reasons(samples)),
        responses=_find_rows(ResponseInterval, responses),
        actions=tuple(trace.action for trace in traces[1:] if trace.action),
        node_states=_find_rows(NodeStateInterval, node_states),
        fencing_states=_find_rows(NodeStateInterval, fencing_states),
        fencings=tuple(chain.from_iterable(trace.fencings for trace in traces)),
        main_resource=WEBSITE if has_website or not ranked else ranked[0],
        spans={name: find_service_spans(samples, name, world.time) for name in (WEBSITE, *ranked)},
        configuration=latest,
        is_partial=traces[0].step is not None,
        earlier_downtime=earlier_downtime,
        earlier_duplicated=earlier_duplicated,
        origin=world.start,
        timezone=world.timezone,
    )


def _sum_earlier_outages(
    traces: Sequence[_StepTrace], latest: SampledConfiguration, creations: Mapping[str, float]
) -> tuple[dict[str, float], dict[str, float]]:
    """Return the seconds of downtime of each resource before the last trace, and those in which it was duplicated."""
    outages = [outage for trace in traces for outage in trace.earlier_outages]
    backdated = _backdate_outages((sample for sample, _ in outages), latest, creations)
    downtime: dict[str, float] = {}
    duplicated: dict[str, float] = {}
    for sample, (_, seconds) in zip(backdated, outages, strict=True):
        for name, reason in sample.down.items():
            downtime[name] = downtime.get(name, 0) + seconds
            if reason == MULTIPLE_ACTIVE:
                duplicated[name] = duplicated.get(name, 0) + seconds
    return downtime, duplicated


def _list_failed_primitives(traces: Sequence[_StepTrace]) -> tuple[str, ...]:
    """Return the primitives that have failed, starting with the one that failed last."""
    names = [name for name, _ in traces[0].samples[0].fail_counts]
    names += [row.resource for trace in traces for row in trace.fail_counts if row.cause == "failure"]
    return tuple(dict.fromkeys(reversed(names)))


def _list_late_members(configurations: Sequence[SampledConfiguration]) -> frozenset[str]:
    """Return the primitives that were added to an existing service. The configurations are given oldest first."""
    late: set[str] = set()
    for old, new in pairwise(configurations):
        for service in set(old.services).intersection(new.services):
            late.update(set(new.members[service]) - set(old.members[service]))
    return frozenset(late)


def _find_creations(traces: Sequence[_StepTrace]) -> dict[str, float]:
    """Return when each primitive was last added. Before that time, its name belonged to another one, if any."""
    creations: dict[str, float] = {}
    for old, new in pairwise(traces):
        before, after = old.samples[-1].catalog, new.samples[-1].catalog
        if before is not after:
            creations |= dict.fromkeys(set(after.primitives).difference(before.primitives), new.samples[0].time)
    return creations


def _read_clones(samples: Iterable[StateSample]) -> Iterator[tuple[float, dict[str, CloneSettings]]]:
    """Yield the time of each configuration, and the settings of its cloned primitives."""
    for _, same in groupby(samples, key=lambda sample: id(sample.catalog)):
        sample = next(same)
        catalog = sample.catalog
        settings: dict[str, CloneSettings] = {}
        for resource, service in catalog.resources.items():
            if service.clone:
                for name in catalog.members[resource]:
                    settings.setdefault(name, CloneSettings(name in catalog.promotable, service.promoted))
        yield sample.time, settings


def _find_bans(samples: Sequence[StateSample], world: World) -> tuple[BanInterval, ...]:
    """Return the bans of each primitive, except of fence devices, which are routinely banned from their targets."""
    states = []
    for _, same in groupby(samples, key=lambda sample: id(sample.catalog)):
        sample = next(same)
        catalog = sample.catalog
        ends: dict[tuple[str, str], float] = {}
        for (resource, node), end in catalog.bans.items():
            for name in catalog.members.get(resource, ()):
                if name not in catalog.fence_devices:
                    ends[name, node] = max(end, ends.get((name, node), end))
        states.append((sample.time, ends))

    rows = []
    for (name, node), epoch_end, start, removal in find_intervals(states):
        expiry = epoch_end - world.start
        has_expired = expiry < (world.time / 1000 if removal is None else removal)
        if expiry > start:
            rows.append(BanInterval(name, node, start, expiry if has_expired else removal))
    return tuple(rows)


def _collect_samples(
    traces: Sequence[_StepTrace], creations: Mapping[str, float]
) -> tuple[list[StateSample], list[SampledConfiguration]]:
    """Return the samples in which something changed, oldest first, and their configurations, newest first."""
    all_samples = chain.from_iterable(trace.samples for trace in traces)
    # Keep the first of each run of equal samples.
    changed = [next(same) for _, same in groupby(all_samples)]
    by_identity = {id(sample.catalog): sample.catalog for sample in reversed(changed)}
    configurations = list(by_identity.values())
    # Drop the time before each first start, and count a service's earlier outages for its present group.
    started = _exclude_first_starts(changed, traces[0].started)
    return list(_backdate_outages(started, configurations[0], creations)), configurations


def _join_names(groups: Iterable[Iterable[str]]) -> tuple[str, ...]:
    """Return the names of all groups in order, without repetitions."""
    return tuple(dict.fromkeys(chain.from_iterable(groups)))


def _list_services(configurations: Sequence[SampledConfiguration]) -> tuple[str, ...]:
    """Return the services that were enabled in any of the configurations, which are given newest first."""
    latest = configurations[0]
    # A primitive that was later added to a group is reported as part of that group only.
    nested = latest.resources.keys() - set(latest.services)
    services = []
    for configuration in configurations:
        excluded = configuration.disabled | nested
        services += [name for name in configuration.services if name not in excluded]
    return tuple(dict.fromkeys(services))


def _rank_services(names: Sequence[str], configurations: Sequence[SampledConfiguration]) -> list[str]:
    """Sort services: those that still exist first, and then those that clients are most likely to use."""
    current = configurations[0].services
    definitions: dict[str, Service] = {}
    for configuration in reversed(configurations):  # The newest definition wins.
        definitions.update(configuration.resources)
    return sorted(names, key=lambda name: (name in current, _rank_service(definitions[name])), reverse=True)


def _list_cloned(configurations: Iterable[SampledConfiguration]) -> frozenset[str]:
    """Return the resources that were cloned in any of the configurations."""
    return frozenset(name for each in configurations for name, service in each.resources.items() if service.clone)


def _find_placement(samples: Iterable[StateSample]) -> tuple[PlacementInterval, ...]:
    """Return the periods in which each primitive ran on a node in one role."""
    rows = find_intervals((sample.time, sample.roles) for sample in samples)
    return tuple(PlacementInterval(name, node, role, start, end) for (name, node), role, start, end in rows)


def _find_workers(samples: Iterable[StateSample]) -> tuple[PlacementInterval, ...]:
    """Return the periods in which only the child processes of a web server were left."""
    rows = find_intervals((sample.time, sample.workers) for sample in samples)
    return tuple(PlacementInterval(name, node, "", start, end) for (name, node), _, start, end in rows)


def _find_rows[Value, Row](
    row_type: Callable[[str, Value, float, float | None], Row], states: Iterable[tuple[float, Mapping[str, Value]]]
) -> tuple[Row, ...]:
    """Return the result of `find_intervals` as instances of `row_type`."""
    return tuple(row_type(*row) for row in find_intervals(states))


def _list_fail_counts(first: StateSample, traces: Sequence[_StepTrace]) -> tuple[FailCountChange, ...]:
    """Return the fail counts of the first sample, followed by their changes."""
    rows = [
        FailCountChange(first.time, node, name, count, "initial") for (name, node), count in first.fail_counts.items()
    ]
    # The initial rows already include the changes up to the first sample.
    rows += [change for change in traces[0].fail_counts if change.time > first.time]
    for trace in traces[1:]:
        rows += trace.fail_counts
    return tuple(rows)


def _backdate_outages(
    samples: Iterable[StateSample], latest: SampledConfiguration, creations: Mapping[str, float]
) -> Iterator[StateSample]:
    """Yield the samples, with the state of a service also counted for the group or clone that it later joined.

    For example, if "httpd" was down before it joined the group "web", then "web" counts as down at that time.
    `creations` are from `_find_creations`.
    """
    successors = {member: service for service in latest.services for member in latest.members[service]}
    if latest.website:  # There was no website without its server.
        parts = latest.resources[latest.website].parts
        for part in parts:
            if not part.is_web_server:
                successors.pop(part.id, None)
    catalog = None
    joined: list[tuple[str, str]] = []
    for sample in samples:
        if sample.catalog is not catalog:
            catalog = sample.catalog
            existing = {name: each for name, each in successors.items() if creations.get(name, -inf) <= sample.time}
            joined = list(_list_joined_services(catalog, existing))
        down: dict[str, str] = {}
        providers: dict[str, tuple[str, ...]] = {}
        for service, successor in joined:
            if service in sample.down:
                if sample.down[service] != "not promoted" or latest.resources[successor].promoted:
                    down[successor] = sample.down[service]
            elif service in sample.providers and successor != latest.website:  # A website has its client's view.
                providers[successor] = sample.providers[service]
        if down or providers:
            providers = {name: nodes for name, nodes in providers.items() if name not in down}
            yield replace(sample, down={**sample.down, **down}, providers={**sample.providers, **providers})
        else:
            yield sample


def _list_joined_services(catalog: SampledConfiguration, successors: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield each service that has joined a group or clone that did not exist yet, and that successor."""
    for service in catalog.services:
        successor = next(filter(None, map(successors.get, catalog.members[service])), None)
        if successor is not None and successor not in catalog.resources:
            yield service, successor


def _list_started(sample: StateSample, earlier: Set[str]) -> set[str]:
    """Return the resources that have started: those that are up, and those that run but do not serve.

    A new group has also started if its web server is among the `earlier` ones.
    """
    failed = (name for name, reason in sample.down.items() if reason not in ("not running", "not promoted"))
    started = {*sample.providers, *failed}
    website = sample.catalog.website
    if website and website not in earlier:
        servers = (part.id for part in sample.catalog.resources[website].parts if part.is_web_server)
        if sample.response or not earlier.isdisjoint(servers):  # The client already expects the page.
            started.add(website)
    return started


def _exclude_first_starts(samples: Iterable[StateSample], earlier: Iterable[str]) -> Iterator[StateSample]:
    """Yield the samples without the outages of resources that have not started yet. `earlier` ones already have."""
    started = set(earlier)
    for sample in samples:
        started |= _list_started(sample, started)
        yield _keep_started(sample, started)


def _keep_started(sample: StateSample, started: Set[str]) -> StateSample:
    """Return a sample with only the outages of the `started` resources."""
    if sample.down.keys() <= started:
        return sample
    return replace(sample, down={name: reason for name, reason in sample.down.items() if name in started})


def _rank_service(service: Service) -> tuple[bool, ...]:
    """Return a sort key that is highest for the service that clients are most likely to use."""
    kinds = {part.kind for part in service.parts}
    has_address = ServicePartKind.ADDRESS in kinds
    return (
        has_address and len(kinds) > 1,  # An IP address together with something to serve.
        service.promoted > 0,  # A promotable clone, such as a database.
        ServicePartKind.DATA in kinds,
        has_address,
        not service.clone,
    )


def find_service_spans(samples: Sequence[StateSample], resource: str, end_ms: int) -> tuple[ServiceSpan, ...]:
    """Return the periods in which the same nodes provided a resource or `WEBSITE`. An open one ends at `end_ms`."""
    nodes = samples[0].providers.get(resource)
    if nodes and all(sample.providers.get(resource) == nodes and resource not in sample.down for sample in samples):
        samples = samples[:1]  # Most services of a large cluster are undisturbed.
    spans = []
    for _, provider, start, end in find_intervals(_read_providers(samples, resource)):
        is_current = end is None
        until_ms = end_ms if end is None else round(end * 1000)
        spans.append(ServiceSpan(round(start * 1000), until_ms, provider.nodes, provider.address, is_current))
    return tuple(spans)


class _Provider(NamedTuple):
    """The nodes that provide a service, and the address of a website."""

    nodes: tuple[str, ...]
    address: str = ""


_NOBODY: Final = _Provider(())


def _read_providers(samples: Sequence[StateSample], resource: str) -> Iterator[tuple[float, dict[str, _Provider]]]:
    """Yield the time of each sample and who provides a service. The mapping is empty while it is not offered."""
    if resource == WEBSITE:
        outages = _read_reasons(samples)
    else:
        outages = ((sample.time, sample.down) for sample in samples)
    for sample, (time, reasons) in zip(samples, outages, strict=True):
        if resource in reasons:
            yield time, {resource: _NOBODY}
        elif resource in sample.providers:
            yield time, {resource: _Provider(sample.providers[resource])}
        elif resource == WEBSITE and sample.response:
            yield time, {resource: _Provider(sample.response.servers, sample.response.address)}
        else:
            yield time, {}


def find_intervals[Key, Value](
    states: Iterable[tuple[float, Mapping[Key, Value]]],
) -> list[tuple[Key, Value, float, float | None]]:
    """Convert (time, mapping) pairs to (key, value, start, end) rows.

    If several states have the same time, only the last is used. The initial state is always kept.

    For example, ``[(0, {"a": 1}), (5, {"a": 2})]`` gives ``[("a", 1, 0, 5), ("a", 2, 5, None)]``.
    """
    initial, *later = states
    last_by_time = dict(later)
    rows: list[tuple[Key, Value, float, float | None]] = []
    open_rows: dict[Key, int] = {}
    previous: Mapping[Key, Value] = {}
    for time, state in (initial, *last_by_time.items()):
        if state == previous:
            continue
        # Close the rows whose value has changed or is gone, and then open the new ones.
        for key, value in previous.items():
            if state.get(key) != value:
                index = open_rows.pop(key)
                _, _, start, _ = rows[index]
                rows[index] = key, value, start, time
        for key, value in state.items():
            if key not in open_rows:
                open_rows[key] = len(rows)
                rows.append((key, value, time, None))
        previous = state
    return rows


def _read_reasons(samples: Iterable[StateSample]) -> Iterator[tuple[float, Mapping[str, str]]]:
    """Yield the time of each sample, and the reason for each outage by resource or `WEBSITE`."""
    was_down = True  # The website may already be down at the first sample.
    for sample in samples:
        reasons = _list_outages(sample)
        # Without a response to judge by, the website stays down for as long as its server does.
        if was_down and sample.response is None and sample.catalog.website in reasons:
            # `catalog.website` is the resource that contains the web server.
            reasons = {**reasons, WEBSITE: reasons[sample.catalog.website]}
        was_down = WEBSITE in reasons
        yield sample.time, reasons


def _keep_first_reasons(samples: Iterable[StateSample]) -> Iterator[tuple[float, dict[str, str]]]:
    """Yield each sample's outages with their initial reasons, so that a change of reason does not split an outage."""
    initial, *later = samples
    # Of simultaneous samples, keep only the last, so that a recovery of zero length does not end an outage.
    last_by_time = {sample.time: sample for sample in later}
    down: dict[str, str] = {}
    for sample in (initial, *last_by_time.values()):
        down = {name: down.get(name, reason) for name, reason in sample.down.items()}
        yield sample.time, down


def _diff_fail_counts(previous: StateSample, samples: Iterable[StateSample], step: Step) -> Iterator[FailCountChange]:
    """Yield the changes of fail counts in the samples of a step, with the causes that its records give."""
    causes = {}
    for record in step.records:
        if isinstance(record, FailCountRecord):
            primitive = strip_instance_number(record.resource)
            causes[record.time / 1000, primitive, record.node] = record.cause

    for sample in samples:
        for name, node in sorted({*previous.fail_counts, *sample.fail_counts}):
            count = sample.fail_counts.get((name, node), 0)
            if count != previous.fail_counts.get((name, node), 0):
                # Without a record, the count has arrived with another node's CIB, or has vanished.
                default_cause = "synchronized" if count else "lost"
                cause = causes.get((sample.time, name, node), default_cause)
                yield FailCountChange(sample.time, node, name, count, cause)
        previous = sample
