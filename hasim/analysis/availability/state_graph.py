"""The states in which a cluster rests between two failures, and what leads from one to the next.

A cluster is at rest nearly all of the time, and meets the same few states again and again. So what a failure does in a
state is played once on the simulated machines, at several moments between two monitors, and looked up ever after: that
makes thousands of years a matter of seconds.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from hasim.analysis.fault_injection import AT_REST, SETTLE, UNREST, Clock
from hasim.analysis.faults import Event, deeds
from hasim.cib.duration import parse_duration
from hasim.pacemaker.cluster_status import View, configuration, running, unpacked, view, views
from hasim.pacemaker.services import Kind, Service, Watcher
from hasim.pacemaker.world import Stage, World
from hasim.session.inputs import read_input
from hasim.session.steps import play

PHASES: Final = 5
GOLDEN: Final = 0.618034
"""Moments that are multiples of the golden section apart spread evenly over every interval."""
LONGEST_INTERVAL: Final = 300
START_LINE: Final = "systemctl start corosync pacemaker"


@dataclass(eq=False, slots=True)
class State:
    """A cluster at rest; `served` says for each service whether its users get what they ask for."""

    world: World = field(repr=False)
    served: tuple[bool, ...]
    passages: dict[Hashable, Passage | None] = field(default_factory=dict, repr=False)


@dataclass(frozen=True, slots=True)
class Passage:
    """What leads from one state to the next: how long it takes (s), how long each service was not served on the way,
    and which of them had their data written by two machines."""

    to: State
    seconds: float
    waited: tuple[float, ...]
    torn: frozenset[int] = frozenset()


class States:
    """All states that were met, from the cluster `start` on, in which `services` are served."""

    def __init__(self, start: World, services: Sequence[Service]) -> None:
        self.services = tuple(services)
        self._known: dict[Hashable, State] = {}
        known = configuration(start)
        operations = [one for one in known.resources.walk() if one.tag == "op"] if known is not None else []
        longest = max((parse_duration(one.get("interval")) for one in operations), default=0) / 1000
        self._interval = min(longest, LONGEST_INTERVAL)
        leaves = unpacked(known, int(start.now), start.timezone).leaves() if known is not None else []
        timeout = max((leaf.failure_timeout for leaf in leaves), default=0)
        self.forgets = timeout + 60 if timeout else 0
        """Seconds after which the cluster has forgotten every failure by itself; 0 where it never does."""
        self.start = self._state(start, ())

    def fault(self, state: State, event: Event, phase: int) -> Passage | None:
        """What a failure does in a state, at one of :data:`PHASES` moments; None where it cannot happen."""
        key = event, phase
        if key not in state.passages:
            world = state.world
            if phase and self._interval:
                world = _play(world, {"wait": round(self._interval * (phase * GOLDEN % 1), 1)})[0]
            given = deeds(world, event)
            state.passages[key] = self._passage(world, given) if given else None
        return state.passages[key]

    def repaired(self, state: State, events: Sequence[Event]) -> Passage:
        """Somebody mends what is broken (`events`), starts the cluster where it is not running, and cleans up."""
        key = "repaired", tuple(events)
        found = state.passages.get(key)
        if found is None:
            found = state.passages[key] = self._repair(state, events)
        return found

    def _repair(self, state: State, events: Sequence[Event]) -> Passage:
        passed = Passage(state, 0, (0.0,) * len(self.services))
        given = [data for event in events for data in deeds(state.world, event)]
        if given:
            passed = self._passage(state.world, given)
        world = passed.to.world
        stopped = [name for name in world.nodes if world.machines[name].on and view(world, name) is None]
        lines: list[Mapping[str, Any]] = [{"at": name, "run": START_LINE} for name in stopped]
        if lines:
            passed = _joined(passed, self._passage(world, lines))
            world = passed.to.world
        seen = views(world)
        if any(one.failcounts for one in seen.values()):
            line = {"at": next(iter(seen)), "run": "crm_resource --cleanup"}
            passed = _joined(passed, self._passage(world, [line]))
        return passed

    def rested(self, state: State) -> Passage:
        """So much time passes that all failures are forgotten."""
        found = state.passages.get("rested")
        if found is None:
            found = state.passages["rested"] = self._passage(state.world, [{"wait": self.forgets}])
        return found

    def _passage(self, world: World, given: Sequence[Mapping[str, Any]]) -> Passage:
        """Play inputs, each until the cluster is at rest."""
        watcher = Watcher(self.services)
        clock, begun = Clock(watcher, world), world.time
        settled = True
        for data in given:
            world, _ = _play(world, data, clock.look)
            world, settled = _play(world, SETTLE, clock.look)
        restless = not settled and any(one.kind in UNREST and one.time > world.time - AT_REST for one in world.records)
        # Where a fencing loop goes on, whom it interrupted last it will interrupt again.
        lost = tuple(index for index, last in enumerate(clock.last) if restless and last > world.time - AT_REST)
        waited = tuple(each / 1000 for each in clock.waited)
        torn = frozenset(index for index in clock.torn if clock.before[index].twice is not Kind.DATA)
        return Passage(self._state(world, lost), (world.time - begun) / 1000, waited, torn)

    def _state(self, world: World, lost: tuple[int, ...]) -> State:
        key = _known_of(world), lost
        if key not in self._known:
            served = Watcher(self.services).look(world.machines, world.network)
            well = tuple(one.well and index not in lost for index, one in enumerate(served))
            self._known[key] = State(world, well)
        return self._known[key]


def _known_of(world: World) -> Hashable:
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
    seen = tuple((name, _plain(_seen(one))) for name, one in views(world).items())
    return broken, tuple(nodes), seen, tuple((name, tuple(on)) for name, on in running(world).items())


def _seen(seen: View) -> tuple[object, ...]:
    """What a member knows."""
    return seen.dc, seen.quorate, seen.nodes, seen.resources, seen.failcounts, seen.attributes


def _plain(value: object) -> Hashable:
    """Nested dicts and tuples as something that can be looked up."""
    if isinstance(value, Mapping):
        return frozenset((name, _plain(each)) for name, each in value.items() if each != {})
    return tuple(map(_plain, value)) if isinstance(value, tuple) else value


def _play(world: World, data: Mapping[str, Any], each: Callable[[Stage], bool] | None = None) -> tuple[World, bool]:
    step = play(world, read_input(dict(data), world.nodes), each)
    return step.world, step.settled


def _joined(one: Passage, other: Passage) -> Passage:
    waited = tuple(map(sum, zip(one.waited, other.waited, strict=True)))
    return Passage(other.to, one.seconds + other.seconds, waited, one.torn | other.torn)
