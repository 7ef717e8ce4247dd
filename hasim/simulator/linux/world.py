"""The immutable state of the simulation at one point in simulated time.

An input is applied to a :class:`~hasim.simulator.linux.mutable_world.MutableWorld`. Freezing that gives the next world,
which shares all unchanged components.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from hasim.core.cib import Dialect
from hasim.simulator.engine import EventRecord, ScheduledEvent
from hasim.simulator.linux.network.state import Network
from hasim.simulator.linux.storage.disks import DiskStorage

if TYPE_CHECKING:
    from hasim.simulator.linux.machine import Machine


@dataclass(frozen=True, slots=True)
class World:
    """A snapshot of the machines, disks, network, and event queue.

    ``start`` is the wall-clock time at simulated time 0, in epoch seconds. ``time`` is the simulated time in ms.
    ``records`` holds the event records of the input that produced this world.
    :class:`hasim.simulator.stack.world.World` adds the cluster software.
    """

    start: int
    timezone: str
    dialect: Dialect
    nodes: tuple[str, ...]
    network: Network
    machines: Mapping[str, Machine]
    time: int = 0
    number: int = 0
    agenda: tuple[ScheduledEvent[object], ...] = ()
    dormant: Mapping[int, ScheduledEvent[object]] = field(default_factory=dict)
    records: tuple[EventRecord, ...] = ()
    storage: DiskStorage = field(default_factory=DiskStorage)

    @property
    def now(self) -> float:
        """The wall-clock time in epoch seconds."""
        return self.start + self.time / 1000

    @property
    def is_first_edition(self) -> bool:
        """Whether the machines behave as in hasim 0.3.0. See `Machine.is_first_edition`."""
        return any(machine.is_first_edition for machine in self.machines.values())

    def __repr__(self) -> str:
        return f"<World nodes={list(self.nodes)}, dialect={self.dialect}, time={self.time / 1000:.1f}s>"
