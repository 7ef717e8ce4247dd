"""The frozen and mutable forms of a world that includes cluster software."""

from collections.abc import Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from typing import Any, Protocol

from hasim.simulator.engine import EventRecord
from hasim.simulator.linux import mutable_world, world
from hasim.simulator.stack.daemons.daemon_state import NodeDaemonStates
from hasim.simulator.stack.sbd.disk import SbdDisk


@dataclass(frozen=True, slots=True)
class ImportedFailure:
    """A failure in an operation's history: exit status, execution status, exit reason and duration."""

    rc: int
    status: int
    reason: str
    exec_ms: int


@dataclass(frozen=True, slots=True)
class ImportedStatus:
    """State imported from a real cluster's status that cannot be simulated. A cleanup removes it.

    ``failures`` lists the (node, resource, operation) tuples that always fail. ``promotion`` holds each resource's
    promotion scores by node, and ``attributes`` holds the transient attributes by (node, name).
    """

    failures: Mapping[tuple[str, str, str], ImportedFailure] = field(default_factory=dict)
    promotion: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    attributes: Mapping[tuple[str, str], str] = field(default_factory=dict)
    is_recorded: bool = False
    """Whether the session resumed from a recorded status."""

    def without(self, node: str, resource: str) -> ImportedStatus:
        """Return a copy without the imported state of a resource on a node, as after a cleanup."""
        failures = {key: failure for key, failure in self.failures.items() if key[:2] != (node, resource)}
        scores = {name: text for name, text in self.promotion.get(resource, {}).items() if name != node}
        return ImportedStatus(failures, {**self.promotion, resource: scores}, self.attributes, self.is_recorded)


@dataclass(frozen=True, slots=True, repr=False)
class World(world.World):
    """All machines with their cluster software.

    ``stub_agents`` names the agents (such as ``ocf:heartbeat:galera``) that are replaced by a stub. ``imported_status``
    holds the status that an imported cluster started from. ``disks`` maps paths to the shared SBD disks.
    ``setup_transitions`` records the transitions that started the scenario's resources before time 0, and the
    operations that failed in them. ``has_implicit_pcsd`` lets pcs reach every machine without pcsd or authentication.
    """

    stacks: Mapping[str, NodeDaemonStates] = field(default_factory=dict)
    stub_agents: frozenset[str] = frozenset()
    imported_status: ImportedStatus = ImportedStatus()
    disks: Mapping[str, SbdDisk] = field(default_factory=dict)
    setup_transitions: tuple[EventRecord, ...] = ()
    has_implicit_pcsd: bool = False


class EventObserver(Protocol):
    """Something that must tell the changes of events from those of a command."""

    def observe_event(self) -> AbstractContextManager[None]:
        """Return a context that encloses an event."""


class Simulation(mutable_world.MutableWorld):
    """The mutable form of a world with cluster software."""

    observer: EventObserver | None = None
    """The recorder of the command line that is running."""

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.world: World = world
        self.stub_agents = world.stub_agents
        self.imported_status = world.imported_status
        self.stacks: dict[str, NodeDaemonStates] = dict(world.stacks)
        self.disks: dict[str, SbdDisk] = dict(world.disks)

    def step(self) -> bool:
        """Advance to the next event and run it; return False if there is none."""
        if self.observer is None:
            return super().step()
        with self.observer.observe_event():
            return super().step()

    def has_cluster_data(self, device: str) -> bool:
        """Return whether a device was initialized for SBD."""
        return device in self.disks and bool(self.disks[device].uuid)

    def freeze(self, **more: Any) -> World:
        """Return the current state as a frozen world."""
        frozen = super().freeze(
            stacks=dict(self.stacks), imported_status=self.imported_status, disks=dict(self.disks), **more
        )
        assert isinstance(frozen, World)
        return frozen
