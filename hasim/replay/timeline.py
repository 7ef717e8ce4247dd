"""The history of placement, fail counts, outages and user actions behind a session's tables and plots.

Except in `ServiceSpan`, times are simulated seconds since the start of the session. An `end` of None means "until now".
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple, TypeVar

from hasim.cluster import World
from hasim.cluster.status.http_client import OK
from hasim.cluster.status.records import FailCountRecord, FenceSuccessRecord
from hasim.cluster.status.service_availability import Service, ServicePartKind
from hasim.replay.inputs import FaultAction, RunAction
from hasim.replay.state_sampling import Membership, SampledConfiguration, StateSample, StateSampler
from hasim.replay.steps import Step

Key = TypeVar("Key")
Value = TypeVar("Value")

_COMMAND_VERBS = {
    "kill", "cleanup", "refresh", "move", "migrate", "ban", "unmove", "unmigrate", "clear", "standby", "unstandby",
    "online", "reboot", "fence", "confirm", "start", "stop", "restart", "enable", "disable", "manage", "unmanage",
    "maintenance", "configure", "create", "delete",
}  # fmt: skip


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
    """A period, in milliseconds, in which the same nodes provided the main service. It was down if there are none.

    The current period ends at the current time. `address` is where a website was served.
    """

    start: int
    end: int
    nodes: tuple[str, ...]
    address: str = ""


class MembershipInterval(NamedTuple):
    """A period in which a cluster node had the same votes and quorum state."""

    node: str
    membership: Membership
    start: float
    end: float | None


class ActionMarker(NamedTuple):
    """A marker for a user action or a fencing event. `name` is a word from the command, a fault kind, or "fenced"."""

    time: float
    name: str
    is_command: bool = False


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
        The resource that `service_spans` describes, or "" if they describe the website.
    placement, fail_counts, thresholds, outages, actions, membership, service_spans : tuple
        The rows, ordered by time.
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
    actions: tuple[ActionMarker, ...] = ()
    membership: tuple[MembershipInterval, ...] = ()
    main_resource: str = ""
    service_spans: tuple[ServiceSpan, ...] = ()

    def resolve_end(self, end: float | None) -> float:
        """Return the end of an interval, which is the current time if it is still open."""
        return self.end if end is None else end

    def select_outages(self, resources: Collection[str]) -> list[OutageInterval]:
        """Return the outages of these resources."""
        return [outage for outage in self.outages if outage.resource in resources]


class _StepTrace(NamedTuple):
    step: Step | None
    samples: Sequence[StateSample]
    fail_counts: Sequence[FailCountChange]
    actions: Sequence[ActionMarker]


class TimelineBuilder:
    """Build the timeline of a session, sampling each step only once."""

    def __init__(self) -> None:
        self._sampler = StateSampler()
        self._traces: list[_StepTrace] = []
        self._cached: tuple[World, Timeline] | None = None

    def copy(self) -> TimelineBuilder:
        """Return an independent builder that starts with the samples taken so far."""
        other = TimelineBuilder()
        other._traces = list(self._traces)
        return other

    def build(self, world: World, setup: Sequence[Step], history: Sequence[Step]) -> Timeline:
        """Build the timeline starting at `world`. The `setup` steps of an exercise get no action markers."""
        steps, traces = (*setup, *history), self._traces
        if self._cached and self._cached[0] is (steps[-1].world if steps else world):
            return self._cached[1]
        if not traces:
            first = self._sampler.sample(world)
            counts = first.fail_counts.items()
            initial = [FailCountChange(first.time, node, name, count, "initial") for (name, node), count in counts]
            traces.append(_StepTrace(None, [first], initial, ()))
        for index, step in enumerate(steps, 1):
            if index == len(traces) or traces[index].step is not step:
                samples, has_intervened = self._sampler.sample_step(world, step)
                previous = traces[index - 1].samples[-1]
                has_stopped = bool(previous.roles.keys() - samples[0].roles.keys())
                actions = _find_actions(world, step, has_intervened, has_stopped) if index > len(setup) else ()
                traces[index:] = [_StepTrace(step, samples, [*_diff_fail_counts(previous, samples, step)], [*actions])]
            world = step.world
        self._cached = world, _assemble(traces[: len(steps) + 1], world)
        return self._cached[1]


def _assemble(traces: Sequence[_StepTrace], world: World) -> Timeline:
    samples = [sample for trace in traces for sample in trace.samples]
    catalogs = list({id(sample.catalog): sample.catalog for sample in reversed(samples)}.values())
    samples = list(_exclude_first_starts(_backdate_website(samples, catalogs[0])))
    placement = find_intervals((sample.time, sample.roles) for sample in samples)
    thresholds = find_intervals((sample.time, sample.catalog.thresholds) for sample in samples)
    membership = find_intervals((sample.time, sample.membership) for sample in samples)
    # A primitive that was later added to a group is reported as part of that group only.
    nested = catalogs[0].resources.keys() - set(catalogs[0].services)
    services = [name for catalog in catalogs for name in catalog.services if name not in catalog.disabled | nested]
    known = {name: service for catalog in reversed(catalogs) for name, service in catalog.resources.items()}
    candidates = [] if any(sample.response for sample in samples) else services
    main = max(candidates, key=lambda name: (name in catalogs[0].services, _rank_service(known[name])), default="")
    return Timeline(
        start=samples[0].time,
        end=world.time / 1000,
        nodes=tuple(world.machines),
        primitives=tuple(dict.fromkeys(name for catalog in catalogs for name in catalog.primitives)),
        resources=tuple(dict.fromkeys(name for catalog in catalogs for name in catalog.resources)),
        services=tuple(dict.fromkeys(services)),
        cloned=frozenset(name for catalog in catalogs for name, service in catalog.resources.items() if service.clone),
        placement=tuple(PlacementInterval(*key, role, start, end) for key, role, start, end in placement),
        fail_counts=tuple(change for trace in traces for change in trace.fail_counts),
        thresholds=tuple(ThresholdInterval(*row) for row in thresholds),
        outages=tuple(OutageInterval(*row) for row in find_intervals(_keep_first_reasons(samples))),
        actions=tuple(action for trace in traces for action in trace.actions),
        membership=tuple(MembershipInterval(*row) for row in membership),
        main_resource=main,
        service_spans=find_service_spans(samples, main, world.time),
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


def _exclude_first_starts(samples: Iterable[StateSample]) -> Iterator[StateSample]:
    """Remove from `down` the resources that were created or enabled during the session and have not yet started."""
    started: set[str] = set()
    for index, sample in enumerate(samples):
        if index == 0:
            started.update(sample.catalog.resources.keys() - sample.catalog.disabled)
        started.update(sample.providers)
        started.update(name for name, reason in sample.down.items() if reason not in ("not running", "not promoted"))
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
    """Return the periods of a resource or, if `resource` is empty, of the website."""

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
        ServiceSpan(round(start * 1000), end_ms if end is None else round(end * 1000), *state)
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


def _find_actions(before: World, step: Step, has_intervened: bool, has_stopped: bool) -> Iterator[ActionMarker]:
    action, time = step.input.action, before.time / 1000
    if isinstance(action, FaultAction):
        yield ActionMarker(time, action.kind)
    elif isinstance(action, RunAction) and has_intervened:
        text = " ".join([action.line, *(reply for reply in action.typed or () if isinstance(reply, str))])
        words = ["kill" if word in ("pkill", "killall") else word for word in re.findall(r"\w[\w./=-]*", text)]
        # Never label with an argument or an assignment, which could be a password.
        program = re.match(r"\s*(?:\S*/)?([\w-]+)", action.line)
        if has_stopped:
            default = "kill"
        elif program:
            default = program[1]
        else:
            default = "sh"
        yield ActionMarker(time, next((word for word in words if word in _COMMAND_VERBS), default), is_command=True)
    yield from (
        ActionMarker(record.time / 1000, "fenced") for record in step.records if isinstance(record, FenceSuccessRecord)
    )
