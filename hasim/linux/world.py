"""The immutable state of the simulation at one point in simulated time.

An input is applied to a :class:`~hasim.linux.mutable_world.MutableWorld`. Freezing that gives the next world,
which shares all unchanged components.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import MISSING, dataclass, field, fields
from typing import TYPE_CHECKING, Any, ClassVar, Generic, NamedTuple, TypeVar

from hasim.cib import Dialect
from hasim.linux.network.state import Network
from hasim.linux.storage.disks import DiskStorage

if TYPE_CHECKING:
    from hasim.linux.machine import Machine

Data_co = TypeVar("Data_co", covariant=True)


class ScheduledEvent(NamedTuple, Generic[Data_co]):
    """A queued event: the handlers for the type of ``data`` are called at ``time`` (ms since the start).

    ``number`` identifies the event and breaks ties in scheduling order. A positive ``period`` (ms) marks an event
    that can be dormant; see :meth:`hasim.linux.mutable_world.MutableWorld.schedule_dormant`.
    """

    time: int
    number: int
    node: str
    data: Data_co
    period: int = 0
    wide: bool = False


@dataclass(frozen=True, slots=True)
class EventRecord:
    """Base class of the entries in a cluster's history; see :mod:`hasim.cluster.status.records` for the subclasses.

    Attributes
    ----------
    kind : str
        The name of the record type, as in the ``kind`` column of ``Session.events()``.
    time : int
        Simulated time in ms since the start.
    node : str
        The node on which the event occurred, or "" for the whole cluster.
    text : str
        A description in English.
    """

    kind: ClassVar[str]
    time: int
    node: str
    text: str

    @property
    def details(self) -> dict[str, Any]:
        """The fields that the subclass adds, by name, except optional ones that are not set."""
        values = ((field, getattr(self, field.name)) for field in fields(self)[3:])
        return {field.name: value for field, value in values if field.default is MISSING or value != field.default}


@dataclass(frozen=True, slots=True)
class World:
    """Machines, disks, network, and event queue. :class:`hasim.cluster.world.World` adds the cluster software.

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
    agenda: tuple[ScheduledEvent[object], ...] = ()
    dormant: Mapping[int, ScheduledEvent[object]] = field(default_factory=dict)
    records: tuple[EventRecord, ...] = ()
    storage: DiskStorage = field(default_factory=DiskStorage)

    @property
    def now(self) -> float:
        """The wall-clock time in epoch seconds."""
        return self.start + self.time / 1000

    def __repr__(self) -> str:
        return f"<World nodes={list(self.nodes)}, dialect={self.dialect}, time={self.time / 1000:.1f}s>"
