"""The discrete-event loop. An input is applied to a `MutableWorld`, which is then frozen into the next `World`.

Simulated time advances only here. Future work is an event in the queue (``agenda``), and each subsystem registers
its event handlers with :func:`on`. The components of a world are immutable and shared between worlds, so a change
is detected by comparing identity.
"""

from __future__ import annotations

import heapq
from collections.abc import Callable, Collection
from typing import TYPE_CHECKING, Any, TypeVar

from hasim.linux.world import EventRecord, ScheduledEvent, World
from hasim.util.execution_budget import BudgetExceeded, BudgetPause, spend
from hasim.util.fast_replace import replace

if TYPE_CHECKING:
    from hasim.linux.machine import Machine
    from hasim.linux.network.state import Network
    from hasim.linux.storage.disks import DiskStorage

_EVENT = 100
"""The budget cost in steps of dispatching one event."""
_LAST = 100 * 365 * 86_400_000
"""The maximum simulated time in ms. An input that waits beyond it is interrupted."""

Data = TypeVar("Data")
Handler = Callable[[Any, ScheduledEvent[Data]], None]
"""A function ``(sim, event)``; those of the cluster take a :class:`hasim.cluster.world.Simulation`."""

_handlers: dict[type, list[Handler[Any]]] = {}


def on(data_type: type[Data]) -> Callable[[Handler[Data]], Handler[Data]]:
    """Register a handler for events whose data has exactly this type. A type can have several handlers."""

    def register(handler: Handler[Data]) -> Handler[Data]:
        _handlers.setdefault(data_type, []).append(handler)
        return handler

    return register


class MutableWorld:
    """A mutable copy of a world. Create one per input and :meth:`freeze` it afterwards.

    :class:`hasim.cluster.world.Simulation` adds the cluster software.
    """

    logs = True
    """Whether logs are written. They do not affect the simulation, so bulk runs can disable them."""

    def __init__(self, world: World) -> None:
        self.world = world
        self.time = world.time
        self.start = world.start
        self.timezone = world.timezone
        self.dialect = world.dialect
        self.nodes = world.nodes
        self.network: Network = world.network
        self.storage: DiskStorage = world.storage
        self.machines: dict[str, Machine] = dict(world.machines)
        self.records: list[EventRecord] = []
        self._number = world.number
        self._agenda: list[ScheduledEvent[Any]] = list(world.agenda)
        self._cancelled: set[int] = set()
        self._dormant = dict(world.dormant)
        self._seen = dict(world.machines)
        self._seen_around = world.network, world.storage

    @property
    def now(self) -> float:
        """The wall-clock time in epoch seconds."""
        return self.start + self.time / 1000

    @property
    def event_count(self) -> int:
        """The number of events that have been scheduled or emitted."""
        return self._number

    def freeze(self, **more: Any) -> World:
        """Return the current state as a `World`. ``more`` holds the extra fields of a subclass."""
        self._wake_changed()
        agenda = sorted(event for event in self._agenda if event.number not in self._cancelled)
        return replace(
            self.world,
            time=self.time,
            network=self.network,
            storage=self.storage,
            machines=dict(self.machines),
            number=self._number,
            agenda=tuple(agenda),
            dormant=dict(self._dormant),
            records=tuple(self.records),
            **more,
        )

    def schedule(self, milliseconds: int, data: object, node: str = "") -> int:
        """Schedule an event after a delay in ms; return its number for :meth:`cancel`."""
        self._number += 1
        heapq.heappush(self._agenda, ScheduledEvent(self.time + max(0, milliseconds), self._number, node, data))
        return self._number

    def cancel(self, number: int) -> None:
        """Cancel a scheduled event, ignoring one that has already run."""
        if self._dormant.pop(number, None) is None:
            self._cancelled.add(number)

    def list_pending(self, *types: type[Data]) -> list[ScheduledEvent[Data]]:
        """Return the scheduled events of these types, earliest first."""
        return sorted(e for e in self._agenda if type(e.data) in types and e.number not in self._cancelled)

    def has_pending(self, background: Collection[type], ignored: Collection[int] = ()) -> bool:
        """Return whether an event is scheduled whose type is not in ``background`` and number not in ``ignored``."""
        return any(
            type(e.data) not in background and e.number not in self._cancelled and e.number not in ignored
            for e in self._agenda
        )

    def get_pending_ids(self) -> frozenset[int]:
        """Return the numbers of all scheduled events."""
        return frozenset(event.number for event in self._agenda) - self._cancelled

    def emit(self, data: object, node: str = "") -> None:
        """Call the handlers for the type of ``data`` immediately, bypassing the queue."""
        self._number += 1
        self._dispatch(ScheduledEvent(self.time, self._number, node, data))

    def schedule_dormant(self, period: int, data: object, node: str, *, first: int, wide: bool = False) -> int:
        """Schedule a periodic event whose result does not change, such as a healthy monitor.

        It is due after ``first`` ms and then every ``period`` ms, but is skipped while its node's machine (with
        ``wide``, every machine), the network and the disks are unchanged. After a change it is queued for its
        next due time, and its handler can call this method again. Return its number for :meth:`cancel`.
        """
        self._number += 1
        event = ScheduledEvent(self.time + first, self._number, node, data, period, wide)
        self._dormant[self._number] = event
        return self._number

    def wake_dormant(self, node: str = "") -> None:
        """Queue the dormant events of a node (by default, of all nodes) for their next due time."""
        for number, event in list(self._dormant.items()):
            if not node or event.node == node:
                self._wake(number, event)

    def _next_turn(self, event: ScheduledEvent[object]) -> ScheduledEvent[object]:
        late = self.time - event.time
        if late <= 0:
            return event
        return event._replace(time=event.time + -(-late // event.period) * event.period)

    def _wake(self, number: int, event: ScheduledEvent[object]) -> None:
        del self._dormant[number]
        heapq.heappush(self._agenda, self._next_turn(event))

    def _wake_changed(self) -> None:
        around = self.network, self.storage
        if not self._dormant:
            self._seen.update(self.machines)
            self._seen_around = around
            return
        changed = {name for name, machine in self.machines.items() if self._seen.get(name) is not machine}
        moved = self._seen_around[0] is not around[0] or self._seen_around[1] is not around[1]
        if not changed and not moved:
            return
        self._seen = dict(self.machines)
        self._seen_around = around
        for number, event in list(self._dormant.items()):
            if moved or event.wide or event.node in changed:
                self._wake(number, event)

    def has_cluster_data(self, device: str) -> bool:
        """Return whether cluster software keeps data on a device that `storage` does not describe."""
        return False

    def peek_time(self) -> int | None:
        """Return the time of the next event in ms, or None. Dormant events count only after a relevant change."""
        self._wake_changed()
        while self._agenda and self._agenda[0].number in self._cancelled:
            self._cancelled.discard(heapq.heappop(self._agenda).number)
        return self._agenda[0].time if self._agenda else None

    def step(self) -> bool:
        """Advance to the next event and run it; return False if there is none."""
        due = self.peek_time()
        if due is None:
            return False
        spend(_EVENT)
        event = heapq.heappop(self._agenda)
        self.time = max(self.time, due)
        self._dispatch(event)
        return True

    def run_until(self, time: int) -> None:
        """Run all events due up to and including ``time`` (ms), and advance the clock to it.

        Raise BudgetExceeded between two events if the input's budget is exhausted.
        """
        if time > _LAST:
            raise BudgetExceeded
        while (due := self.peek_time()) is not None and due <= time:
            self.step()
        self.time = max(self.time, time)

    def wait(self, milliseconds: int) -> None:
        """Advance simulated time by a duration in ms."""
        self.run_until(self.time + milliseconds)

    def _dispatch(self, event: ScheduledEvent[object]) -> None:
        with BudgetPause():
            for handler in _handlers.get(type(event.data), ()):
                handler(self, event)

    def record(self, record: EventRecord) -> None:
        """Append a record of an observable event to the history."""
        self.records.append(record)
