"""Discrete-event simulation of random failures and repairs over many years."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from heapq import heappop, heappush
from itertools import combinations
from random import Random
from typing import Any, Final

from hasim.analysis.availability.failure_rates import YEAR, FailureModel, FailureRates
from hasim.analysis.fault_injection import ACTIVITY_KINDS, IDLE_THRESHOLD_MS, DowntimeMeter
from hasim.analysis.faults import Disturbance, build_inputs, list_required_hosts
from hasim.cib.duration import parse_duration
from hasim.pacemaker.cluster_status import (
    ClusterStatus,
    find_running,
    get_current_cib,
    read_status,
    read_statuses,
    unpack_cached,
)
from hasim.pacemaker.primitive_lookup import list_primitives
from hasim.pacemaker.service_availability import Service, ServiceMonitor, ServicePartKind
from hasim.pacemaker.world import World
from hasim.session.sandbox import Sandbox

PHASE_COUNT: Final = 5
GOLDEN_RATIO: Final = 0.618034
"""Multiples of this fraction cover any interval evenly."""
MAX_INTERVAL: Final = 300
START_COMMAND: Final = "systemctl start corosync pacemaker"


@dataclass(eq=False, slots=True)
class SteadyState:
    """A settled cluster. `served` tells for each service whether it is up."""

    world: World = field(repr=False)
    served: tuple[bool, ...]
    changes: dict[Hashable, SteadyStateEdge | None] = field(default_factory=dict, repr=False)


@dataclass(frozen=True, slots=True)
class SteadyStateEdge:
    """An edge: its duration and each service's downtime in seconds, and the indices of services with two writers."""

    target: SteadyState
    seconds: float
    downtime: tuple[float, ...]
    concurrent_writes: frozenset[int] = frozenset()


class SteadyStateGraph:
    """The steady states reached so far from the world `start`."""

    def __init__(self, start: World, services: Sequence[Service]) -> None:
        self.services = tuple(services)
        self._states: dict[Hashable, SteadyState] = {}
        cib = get_current_cib(start)
        operations = [element for element in cib.resources.walk() if element.tag == "op"] if cib is not None else []
        longest = max((parse_duration(element.get("interval")) for element in operations), default=0) / 1000
        self._interval = min(longest, MAX_INTERVAL)
        leaves = unpack_cached(cib, int(start.now), start.timezone).leaves() if cib is not None else []
        timeout = max((leaf.failure_timeout for leaf in leaves), default=0)
        self.failure_expiry = timeout + 60 if timeout else 0
        """Seconds until all failures have expired; 0 if they never do."""
        self.initial = self._intern_state(start, ())

    def inject(self, state: SteadyState, event: Disturbance, phase: int) -> SteadyStateEdge | None:
        """Return the effect of a failure at one of `PHASE_COUNT` phases, or None if it does not apply."""
        key = event, phase
        if key not in state.changes:
            sandbox = Sandbox(state.world)
            if phase and self._interval:
                sandbox.apply({"wait": round(self._interval * (phase * GOLDEN_RATIO % 1), 1)})
            inputs = build_inputs(sandbox.world, event)
            state.changes[key] = self._simulate(sandbox.world, inputs) if inputs else None
        return state.changes[key]

    def repair(self, state: SteadyState, events: Sequence[Disturbance]) -> SteadyStateEdge:
        """Apply the repair `events`, start the cluster wherever it is stopped, and clean up failures."""
        key = "repaired", tuple(events)
        change = state.changes.get(key)
        if change is None:
            change = state.changes[key] = self._simulate_repair(state, events)
        return change

    def _simulate_repair(self, state: SteadyState, events: Sequence[Disturbance]) -> SteadyStateEdge:
        change = SteadyStateEdge(state, 0, (0.0,) * len(self.services))
        inputs = [data for event in events for data in build_inputs(state.world, event)]
        if inputs:
            change = self._simulate(state.world, inputs)
        world = change.target.world
        stopped = [name for name in world.nodes if world.machines[name].on and read_status(world, name) is None]
        lines: list[Mapping[str, Any]] = [{"at": name, "run": START_COMMAND} for name in stopped]
        if lines:
            change = _concatenate(change, self._simulate(world, lines))
            world = change.target.world
        statuses = read_statuses(world)
        if any(status.failcounts for status in statuses.values()):
            line = {"at": next(iter(statuses)), "run": "crm_resource --cleanup"}
            change = _concatenate(change, self._simulate(world, [line]))
        return change

    def expire_failures(self, state: SteadyState) -> SteadyStateEdge:
        """Wait until all failures have expired."""
        change = state.changes.get("rested")
        if change is None:
            change = state.changes["rested"] = self._simulate(state.world, [{"wait": self.failure_expiry}])
        return change

    def _simulate(self, world: World, inputs: Sequence[Mapping[str, Any]]) -> SteadyStateEdge:
        """Apply inputs, settling after each."""
        meter, start_ms = DowntimeMeter(ServiceMonitor(self.services), world), world.time
        sandbox, settled = Sandbox(world, meter.observe), True
        for data in inputs:
            sandbox.apply(data)
            settled = sandbox.settle()
        world = sandbox.world
        flapping = not settled and any(
            isinstance(record, ACTIVITY_KINDS) and record.time > world.time - IDLE_THRESHOLD_MS
            for record in world.records
        )
        # A service that a fence loop interrupted recently will be interrupted again.
        lost = tuple(
            index for index, last in enumerate(meter.last_down_ms) if flapping and last > world.time - IDLE_THRESHOLD_MS
        )
        downtime = tuple(milliseconds / 1000 for milliseconds in meter.downtime_ms)
        concurrent_writes = frozenset(
            index for index in meter.concurrent_writes if meter.initial[index].twice is not ServicePartKind.DATA
        )
        return SteadyStateEdge(
            self._intern_state(world, lost), (world.time - start_ms) / 1000, downtime, concurrent_writes
        )

    def _intern_state(self, world: World, lost: tuple[int, ...]) -> SteadyState:
        key = _compute_key(world), lost
        if key not in self._states:
            served = ServiceMonitor(self.services).assess(world.machines, world.network)
            up = tuple(state.is_available and index not in lost for index, state in enumerate(served))
            self._states[key] = SteadyState(world, up)
        return self._states[key]


def _compute_key(world: World) -> Hashable:
    """Return what determines the future of a settled cluster: faults, membership and each member's view.

    The operation history is irrelevant, because the configuration never changes.
    """
    network = world.network
    broken = (
        network.unplugged,
        network.cuts,
        network.unreachable,
        network.down,
        frozenset(world.imported_status.failures),
    )
    nodes = []
    for name in world.nodes:
        corosync = world.stacks[name].corosync
        ring = corosync and (corosync.members, corosync.quorate, corosync.waiting, corosync.expected)
        nodes.append((world.machines[name].power, ring))
    statuses = tuple((name, _freeze(_summarize_view(status))) for name, status in read_statuses(world).items())
    return broken, tuple(nodes), statuses, tuple((name, tuple(on)) for name, on in find_running(world).items())


def _summarize_view(status: ClusterStatus) -> tuple[object, ...]:
    """Return the relevant fields of a member's view."""
    return status.dc, status.quorate, status.nodes, status.resources, status.failcounts, status.attributes


def _freeze(value: object) -> Hashable:
    """Convert nested mappings and tuples to a hashable value."""
    if isinstance(value, Mapping):
        return frozenset((name, _freeze(item)) for name, item in value.items() if item != {})
    return tuple(map(_freeze, value)) if isinstance(value, tuple) else value


def _concatenate(first: SteadyStateEdge, second: SteadyStateEdge) -> SteadyStateEdge:
    downtime = tuple(map(sum, zip(first.downtime, second.downtime, strict=True)))
    return SteadyStateEdge(
        second.target, first.seconds + second.seconds, downtime, first.concurrent_writes | second.concurrent_writes
    )


REPAIR_KINDS: Final = {"broken": "power-on", "unplug": "plug", "cut": "heal", "host-down": "host-up"}
CAUSES: Final = {"broken": "machine", "unplug": "link", "cut": "link", "host-down": "host", "fails": "program"}
REPAIR: Final = "repair"
"""The cause assigned to downtime that a repair triggers, such as a failback."""


@dataclass(frozen=True, slots=True)
class FailingComponent:
    """A component, identified by its failure event, and its failure model."""

    event: Disturbance
    rate: FailureModel

    @property
    def repair(self) -> Disturbance | None:
        """The event that repairs it; None if the cluster recovers it without help."""
        kind = REPAIR_KINDS.get(self.event.kind)
        return Disturbance(kind, self.event.node, self.event.other) if kind else None


def list_components(world: World, rates: FailureRates) -> list[FailingComponent]:
    """List the nodes, links, hosts and resources that can fail at these rates."""
    cib = get_current_cib(world)
    resources = (
        [resource.id for resource in list_primitives(cib) if resource.get("class") != "stonith"]
        if cib is not None
        else []
    )
    components = [FailingComponent(Disturbance("broken", name), rates.machine) for name in world.nodes]
    components += [FailingComponent(Disturbance("unplug", name), rates.link) for name in world.nodes]
    components += [FailingComponent(Disturbance("cut", *pair), rates.link) for pair in combinations(world.nodes, 2)]
    components += [
        FailingComponent(Disturbance("host-down", other=host), rates.host) for host in list_required_hosts(world)
    ]
    components += [
        FailingComponent(Disturbance("fails", name, resource), rates.program)
        for resource in resources
        for name in world.nodes
    ]
    return [component for component in components if component.rate.mttf]


@dataclass(slots=True)
class YearTotals:
    """Per service: seconds of downtime by cause, the number of outages, and the number of concurrent writes."""

    downtime: list[defaultdict[str, float]]
    outages: list[int] = field(default_factory=list)
    concurrent_writes: list[int] = field(default_factory=list)


class MonteCarloRun:
    """An endless simulation. A seed gives each component its own random stream, whatever the configuration."""

    def __init__(self, states: SteadyStateGraph, rates: FailureRates, seed: int) -> None:
        self._states, self._rates, self._seed = states, rates, seed
        self._state = states.initial
        self._time = 0.0
        self._broken: list[Disturbance] = []
        self._call_pending = self._inspection_pending = False
        self._causes = [REPAIR] * len(states.services)
        self._year = self._create_totals()
        self._agenda: list[tuple[float, int, FailingComponent | str]] = []
        self._rngs: dict[str, Random] = {}
        self._sequence = 0
        for component in list_components(states.initial.world, rates):
            self._schedule_failure(component, 0)

    def iter_years(self) -> Iterator[YearTotals]:
        """Yield the totals of each year indefinitely."""
        end = YEAR
        while True:
            while self._agenda and self._agenda[0][0] < end:
                when, _, item = heappop(self._agenda)
                self._advance_to(when)
                if isinstance(item, FailingComponent):
                    self._toggle_component(item)
                else:
                    self._handle_visit(item)
                self._call_operator()
            self._advance_to(end)
            yield self._year
            self._year = self._create_totals()
            end += YEAR

    def _create_totals(self) -> YearTotals:
        count = len(self._states.services)
        return YearTotals([defaultdict(float) for _ in range(count)], [0] * count, [0] * count)

    # -- time ----------------------------------------------------------------------------------------------------------

    def _advance_to(self, when: float) -> None:
        """Stay in the current state until `when`, letting failures expire."""
        gap = when - self._time
        expiry = self._states.failure_expiry
        if expiry and gap > expiry:
            self._apply_change(self._states.expire_failures(self._state), REPAIR)
            gap = when - self._time
        if gap <= 0:
            return
        for index, served in enumerate(self._state.served):
            if not served:
                self._year.downtime[index][self._causes[index]] += gap
        self._time = when

    def _apply_change(self, change: SteadyStateEdge, cause: str) -> None:
        """Move to the next state and account for the downtime on the way."""
        before = self._state
        for index, seconds in enumerate(change.downtime):
            begins = before.served[index] and (seconds or not change.target.served[index])
            if begins:
                self._causes[index] = cause
                self._year.outages[index] += 1
            if seconds:
                self._year.downtime[index][self._causes[index]] += seconds
        for index in change.concurrent_writes:
            self._year.concurrent_writes[index] += 1
        self._state = change.target
        self._time += change.seconds

    # -- failures and repairs ------------------------------------------------------------------------------------------

    def _toggle_component(self, component: FailingComponent) -> None:
        event = component.event
        if event in self._broken:  # The repair is due.
            self._broken.remove(event)
            repair = component.repair
            self._apply_change(self._states.repair(self._state, [repair] if repair else []), REPAIR)
            self._schedule_failure(component, self._time)
            return
        phase = (
            self._get_rng(f"{event.key} phase").randrange(PHASE_COUNT) if event.kind in ("fails", "host-down") else 0
        )
        change = self._inject(event, phase)
        if change is not None:
            self._apply_change(change, CAUSES[event.kind])
        if change is None or component.repair is None:
            self._schedule_failure(component, self._time)
            if change is not None and not self._inspection_pending:
                self._inspection_pending = True
                self._schedule(self._time + self._get_rng("look").expovariate(1 / component.rate.mttr), "look")
            return
        self._broken.append(event)
        self._schedule(self._time + self._get_rng(f"{event.key} lasts").expovariate(1 / component.rate.mttr), component)

    def _inject(self, event: Disturbance, phase: int) -> SteadyStateEdge | None:
        """Return the effect of a failure; None if its node is already off or its resource runs elsewhere."""
        off = {failure.node for failure in self._broken if failure.kind == "broken"}
        if event.node in off or (event.kind == "cut" and event.other in off):
            return None
        return self._states.inject(self._state, event, phase)

    def _call_operator(self) -> None:
        """Schedule an operator's visit if a service is down."""
        if not all(self._state.served) and not self._call_pending:
            self._call_pending = True
            self._schedule(self._time + self._get_rng("call").expovariate(1 / self._rates.call.mttr), "call")

    def _handle_visit(self, reason: str) -> None:
        """Clean up failures, and reset the cluster if a service stays down although nothing is broken."""
        if reason == "look":
            self._inspection_pending = False
        else:
            self._call_pending = False
        self._apply_change(self._states.repair(self._state, []), REPAIR)
        if reason == "call" and not self._broken and not all(self._state.served):
            self._state = self._states.initial

    # -- scheduling ----------------------------------------------------------------------------------------------------

    def _get_rng(self, name: str) -> Random:
        """Return the independent random stream with this name."""
        if name not in self._rngs:
            self._rngs[name] = Random(f"{self._seed} {name}")
        return self._rngs[name]

    def _schedule_failure(self, component: FailingComponent, now: float) -> None:
        self._schedule(now + self._get_rng(component.event.key).expovariate(1 / component.rate.mttf), component)

    def _schedule(self, when: float, item: FailingComponent | str) -> None:
        self._sequence += 1
        heappush(self._agenda, (when, self._sequence, item))
