"""A lazily built graph of a cluster's steady states, with failures and repairs as edges.

A cluster revisits the same few steady states. Each edge is simulated once per monitor phase and then cached, so
thousands of years take seconds.
"""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from hasim.analysis.fault_injection import ACTIVITY_KINDS, IDLE_THRESHOLD_MS, DowntimeMeter
from hasim.analysis.faults import Disturbance, build_inputs
from hasim.cib.duration import parse_duration
from hasim.pacemaker.cluster_status import (
    ClusterStatus,
    find_running,
    get_current_cib,
    read_status,
    read_statuses,
    unpack_cached,
)
from hasim.pacemaker.services import PartKind, Service, ServiceMonitor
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
    changes: dict[Hashable, StateChange | None] = field(default_factory=dict, repr=False)


@dataclass(frozen=True, slots=True)
class StateChange:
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

    def inject(self, state: SteadyState, event: Disturbance, phase: int) -> StateChange | None:
        """Return the effect of a failure at one of `PHASE_COUNT` phases, or None if it does not apply."""
        key = event, phase
        if key not in state.changes:
            sandbox = Sandbox(state.world)
            if phase and self._interval:
                sandbox.apply({"wait": round(self._interval * (phase * GOLDEN_RATIO % 1), 1)})
            inputs = build_inputs(sandbox.world, event)
            state.changes[key] = self._simulate(sandbox.world, inputs) if inputs else None
        return state.changes[key]

    def repair(self, state: SteadyState, events: Sequence[Disturbance]) -> StateChange:
        """Apply the repair `events`, start the cluster wherever it is stopped, and clean up failures."""
        key = "repaired", tuple(events)
        change = state.changes.get(key)
        if change is None:
            change = state.changes[key] = self._simulate_repair(state, events)
        return change

    def _simulate_repair(self, state: SteadyState, events: Sequence[Disturbance]) -> StateChange:
        change = StateChange(state, 0, (0.0,) * len(self.services))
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

    def expire_failures(self, state: SteadyState) -> StateChange:
        """Wait until all failures have expired."""
        change = state.changes.get("rested")
        if change is None:
            change = state.changes["rested"] = self._simulate(state.world, [{"wait": self.failure_expiry}])
        return change

    def _simulate(self, world: World, inputs: Sequence[Mapping[str, Any]]) -> StateChange:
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
            index for index in meter.concurrent_writes if meter.initial[index].twice is not PartKind.DATA
        )
        return StateChange(self._intern_state(world, lost), (world.time - start_ms) / 1000, downtime, concurrent_writes)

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


def _concatenate(first: StateChange, second: StateChange) -> StateChange:
    downtime = tuple(map(sum, zip(first.downtime, second.downtime, strict=True)))
    return StateChange(
        second.target, first.seconds + second.seconds, downtime, first.concurrent_writes | second.concurrent_writes
    )
