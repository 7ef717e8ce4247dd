"""The states in which a cluster rests between two failures, and what leads from one to the next.

A cluster is at rest nearly all of the time, and meets the same few states again and again. So what a failure does in a
state is played once on the simulated machines, at several moments between two monitors, and looked up ever after: that
makes thousands of years a matter of seconds.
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
"""Moments that are multiples of the golden section apart spread evenly over every interval."""
MAX_INTERVAL: Final = 300
START_COMMAND: Final = "systemctl start corosync pacemaker"


@dataclass(eq=False, slots=True)
class SteadyState:
    """A cluster at rest; `served` says for each service whether its users get what they ask for."""

    world: World = field(repr=False)
    served: tuple[bool, ...]
    changes: dict[Hashable, StateChange | None] = field(default_factory=dict, repr=False)


@dataclass(frozen=True, slots=True)
class StateChange:
    """What leads from one state to the next: how long it takes (s), how long each service was not served on the way,
    and which of them had their data written by two machines."""

    target: SteadyState
    seconds: float
    downtime: tuple[float, ...]
    concurrent_writes: frozenset[int] = frozenset()


class SteadyStateGraph:
    """All states that were met, from the cluster `start` on, in which `services` are served."""

    def __init__(self, start: World, services: Sequence[Service]) -> None:
        self.services = tuple(services)
        self._states: dict[Hashable, SteadyState] = {}
        known = get_current_cib(start)
        operations = [one for one in known.resources.walk() if one.tag == "op"] if known is not None else []
        longest = max((parse_duration(one.get("interval")) for one in operations), default=0) / 1000
        self._interval = min(longest, MAX_INTERVAL)
        leaves = unpack_cached(known, int(start.now), start.timezone).leaves() if known is not None else []
        timeout = max((leaf.failure_timeout for leaf in leaves), default=0)
        self.failure_expiry = timeout + 60 if timeout else 0
        """Seconds after which the cluster has forgotten every failure by itself; 0 where it never does."""
        self.initial = self._intern_state(start, ())

    def inject(self, state: SteadyState, event: Disturbance, phase: int) -> StateChange | None:
        """What a failure does in a state, at one of :data:`PHASE_COUNT` moments; None where it cannot happen."""
        key = event, phase
        if key not in state.changes:
            sandbox = Sandbox(state.world)
            if phase and self._interval:
                sandbox.apply({"wait": round(self._interval * (phase * GOLDEN_RATIO % 1), 1)})
            given = build_inputs(sandbox.world, event)
            state.changes[key] = self._simulate(sandbox.world, given) if given else None
        return state.changes[key]

    def repair(self, state: SteadyState, events: Sequence[Disturbance]) -> StateChange:
        """Somebody mends what is broken (`events`), starts the cluster where it is not running, and cleans up."""
        key = "repaired", tuple(events)
        found = state.changes.get(key)
        if found is None:
            found = state.changes[key] = self._simulate_repair(state, events)
        return found

    def _simulate_repair(self, state: SteadyState, events: Sequence[Disturbance]) -> StateChange:
        passed = StateChange(state, 0, (0.0,) * len(self.services))
        given = [data for event in events for data in build_inputs(state.world, event)]
        if given:
            passed = self._simulate(state.world, given)
        world = passed.target.world
        stopped = [name for name in world.nodes if world.machines[name].on and read_status(world, name) is None]
        lines: list[Mapping[str, Any]] = [{"at": name, "run": START_COMMAND} for name in stopped]
        if lines:
            passed = _concatenate(passed, self._simulate(world, lines))
            world = passed.target.world
        seen = read_statuses(world)
        if any(one.failcounts for one in seen.values()):
            line = {"at": next(iter(seen)), "run": "crm_resource --cleanup"}
            passed = _concatenate(passed, self._simulate(world, [line]))
        return passed

    def expire_failures(self, state: SteadyState) -> StateChange:
        """So much time passes that all failures are forgotten."""
        found = state.changes.get("rested")
        if found is None:
            found = state.changes["rested"] = self._simulate(state.world, [{"wait": self.failure_expiry}])
        return found

    def _simulate(self, world: World, given: Sequence[Mapping[str, Any]]) -> StateChange:
        """Play inputs, each until the cluster is at rest."""
        clock, begun = DowntimeMeter(ServiceMonitor(self.services), world), world.time
        sandbox, settled = Sandbox(world, clock.observe), True
        for data in given:
            sandbox.apply(data)
            settled = sandbox.settle()
        world = sandbox.world
        restless = not settled and any(
            one.kind in ACTIVITY_KINDS and one.time > world.time - IDLE_THRESHOLD_MS for one in world.records
        )
        # Where a fencing loop goes on, whom it interrupted last it will interrupt again.
        lost = tuple(
            index for index, last in enumerate(clock.last_down_ms) if restless and last > world.time - IDLE_THRESHOLD_MS
        )
        waited = tuple(each / 1000 for each in clock.downtime_ms)
        torn = frozenset(index for index in clock.concurrent_writes if clock.initial[index].twice is not PartKind.DATA)
        return StateChange(self._intern_state(world, lost), (world.time - begun) / 1000, waited, torn)

    def _intern_state(self, world: World, lost: tuple[int, ...]) -> SteadyState:
        key = _compute_key(world), lost
        if key not in self._states:
            served = ServiceMonitor(self.services).assess(world.machines, world.network)
            well = tuple(one.is_available and index not in lost for index, one in enumerate(served))
            self._states[key] = SteadyState(world, well)
        return self._states[key]


def _compute_key(world: World) -> Hashable:
    """All that decides how a cluster at rest goes on: what is broken, who is a member, and what the members know.

    How it came to that (the operations in its history) makes no difference here, as nobody changes the configuration.
    """
    network = world.network
    broken = network.unplugged, network.cuts, network.unreachable, network.down, frozenset(world.brought.failures)
    nodes = []
    for name in world.nodes:
        corosync = world.stacks[name].corosync
        ring = corosync and (corosync.members, corosync.quorate, corosync.waiting, corosync.expected)
        nodes.append((world.machines[name].power, ring))
    seen = tuple((name, _freeze(_summarize_view(one))) for name, one in read_statuses(world).items())
    return broken, tuple(nodes), seen, tuple((name, tuple(on)) for name, on in find_running(world).items())


def _summarize_view(seen: ClusterStatus) -> tuple[object, ...]:
    """What a member knows."""
    return seen.dc, seen.quorate, seen.nodes, seen.resources, seen.failcounts, seen.attributes


def _freeze(value: object) -> Hashable:
    """Nested dicts and tuples as something that can be looked up."""
    if isinstance(value, Mapping):
        return frozenset((name, _freeze(each)) for name, each in value.items() if each != {})
    return tuple(map(_freeze, value)) if isinstance(value, tuple) else value


def _concatenate(one: StateChange, other: StateChange) -> StateChange:
    waited = tuple(map(sum, zip(one.downtime, other.downtime, strict=True)))
    return StateChange(
        other.target, one.seconds + other.seconds, waited, one.concurrent_writes | other.concurrent_writes
    )
