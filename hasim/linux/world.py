"""The state of the whole simulation at one moment of simulated time, as a frozen value.

To play an input, a :class:`~hasim.linux.mutable_world.MutableWorld` is made from a world; freezing the stage gives the next world,
which shares all parts that the input did not change.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, NamedTuple

from hasim.cib import Dialect
from hasim.linux.network import Network
from hasim.linux.storage.disks import DiskStorage

if TYPE_CHECKING:
    from hasim.linux.machine import Machine


class ScheduledEvent(NamedTuple):
    """An event on the agenda: at ``time`` (ms since the start) the handlers of ``kind`` are called.

    ``number`` identifies the event, for example to cancel it, and orders events of the same millisecond by age. A
    ``period`` (ms) above 0 marks an event that can be dormant: see :meth:`hasim.linux.mutable_world.MutableWorld.schedule_dormant`.
    """

    time: int
    number: int
    kind: str
    node: str
    data: Mapping[str, Any]
    period: int = 0
    wide: bool = False


@dataclass(frozen=True, slots=True)
class EventRecord:
    """Something visible that happened in the cluster, for the history.

    ``time`` is in ms since the start, ``node`` is where it happened ("" for the whole cluster), ``text`` is one English
    sentence, and ``details`` has the same as names and values. The kinds:

    * ``fault``, ``killed``, ``panic``, ``watchdog``: faults that were injected, and machines that reset themselves
    * ``fatal``: Pacemaker ends and stays down, because its node does not fit the configuration
    * ``membership``, ``quorum``, ``dc``, ``join``, ``node-lost``: the cluster's members, its quorum and its DC
    * ``monitor-failed``, ``fail-count``, ``ban``, ``cleanup``, ``attribute``: failures, and what the cluster remembers
    * ``fencing``, ``fence-failed``, ``fenced``, ``fencing-failed``, ``fenced-alive``: the fencing of a node
    * ``transition``, ``operation-begin``, ``operation``, ``transition-end``: transitions and their operations
    * ``client``, ``double-mount``, ``split-brain``: effects on users, and damaged data
    """

    time: int
    kind: str
    node: str
    text: str
    details: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class World:
    """Machines, disks, the network, and the agenda; :class:`hasim.pacemaker.world.World` adds the cluster software.

    ``start`` is the wall-clock time at simulated time 0 in epoch seconds, ``time`` the simulated time in ms since then.
    ``records`` are those of the input that led to this world.
    """

    start: int
    timezone: str
    dialect: Dialect
    nodes: tuple[str, ...]
    network: Network
    machines: Mapping[str, Machine]
    time: int = 0
    number: int = 0
    agenda: tuple[ScheduledEvent, ...] = ()
    dormant: Mapping[int, ScheduledEvent] = field(default_factory=dict)
    records: tuple[EventRecord, ...] = ()
    storage: DiskStorage = field(default_factory=DiskStorage)

    @property
    def now(self) -> float:
        """The wall-clock time in epoch seconds."""
        return self.start + self.time / 1000

    def __repr__(self) -> str:
        return f"<World nodes={list(self.nodes)}, dialect={self.dialect}, time={self.time / 1000:.1f}s>"
