"""A world under change: an input is played on a `MutableWorld`, which is then frozen into the next world.

Simulated time passes only here. Whatever is due later is an event on the agenda. Functions are registered as handlers
of a type of event with :func:`on`, so that each part of the simulation adds its own without this module knowing them.
The parts of a world are frozen values that are replaced, never changed in place: worlds share them, and whether one has
changed is a comparison of identity.
"""

from __future__ import annotations

import heapq
from collections.abc import Callable, Collection
from typing import TYPE_CHECKING, Any, TypeVar

from hasim.linux.execution_budget import BudgetExceeded, BudgetPause, spend
from hasim.linux.fast_replace import replace
from hasim.linux.world import EventRecord, ScheduledEvent, World

if TYPE_CHECKING:
    from hasim.linux.machine import Machine
    from hasim.linux.network import Network
    from hasim.linux.storage.disks import DiskStorage

_EVENT = 100
"""The steps of an input's budget that playing one event costs."""
_LAST = 100 * 365 * 86_400_000
"""The greatest simulated time in ms. An input that waits for longer is interrupted."""

Data = TypeVar("Data")
Handler = Callable[[Any, ScheduledEvent[Data]], None]
"""A function ``(stage, event)``; those of the cluster take a :class:`hasim.pacemaker.world.MutableCluster`."""

_handlers: dict[type, list[Handler[Any]]] = {}


def on(data_type: type[Data]) -> Callable[[Handler[Data]], Handler[Data]]:
    """Register a handler for the events whose data has exactly this type; a type may have several handlers."""

    def register(handler: Handler[Data]) -> Handler[Data]:
        _handlers.setdefault(data_type, []).append(handler)
        return handler

    return register


class MutableWorld:
    """A world that can be changed. It is cheap to make: use one for each input and :meth:`freeze` it afterwards.

    :class:`hasim.pacemaker.world.MutableCluster` adds the cluster software.
    """

    logs = True
    """Whether logs are written. Nothing that happens depends on them, and of thousands of worlds nobody reads them."""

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

    def freeze(self, **more: Any) -> World:
        """The current state as a new world; ``more`` are the fields that a subclass of it adds."""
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

    # -- the agenda -------------------------------------------------------------------------------------------------

    def schedule(self, milliseconds: int, data: object, node: str = "") -> int:
        """Put an event on the agenda, due in so many ms; returns its number for :meth:`cancel`."""
        self._number += 1
        heapq.heappush(self._agenda, ScheduledEvent(self.time + max(0, milliseconds), self._number, node, data))
        return self._number

    def cancel(self, number: int) -> None:
        """Take an event off the agenda; the number of an event that is over has no effect."""
        if self._dormant.pop(number, None) is None:
            self._cancelled.add(number)

    def list_pending(self, *types: type[Data]) -> list[ScheduledEvent[Data]]:
        """The events of these types that are still on the agenda, the soonest first."""
        return sorted(e for e in self._agenda if type(e.data) in types and e.number not in self._cancelled)

    def has_pending(self, background: Collection[type]) -> bool:
        """Whether the agenda has an event of a type that is not in ``background``."""
        return any(type(e.data) not in background and e.number not in self._cancelled for e in self._agenda)

    def get_pending_ids(self) -> frozenset[int]:
        """The numbers of all events that are on the agenda."""
        return frozenset(event.number for event in self._agenda) - self._cancelled

    def emit(self, data: object, node: str = "") -> None:
        """Call the handlers for the type of ``data`` at once, without the agenda."""
        self._number += 1
        self._dispatch(ScheduledEvent(self.time, self._number, node, data))

    def schedule_dormant(self, period: int, data: object, node: str, *, first: int, wide: bool = False) -> int:
        """Schedule a dormant event, which repeats every ``period`` ms with the same result, like a healthy monitor.

        It is first due in ``first`` ms. It costs nothing while the machine of its node, the network and the disks
        remain the same values (with ``wide``, all machines). When one of them is replaced, the event is put on the
        agenda for the next time at which it would have been due. Its handler makes it dormant again by calling this
        method. Returns its number for :meth:`cancel`.
        """
        self._number += 1
        event = ScheduledEvent(self.time + first, self._number, node, data, period, wide)
        self._dormant[self._number] = event
        return self._number

    def wake_dormant(self, node: str = "") -> None:
        """Put the dormant events of a node (without one, of all nodes) on the agenda for the next time they are due."""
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

    # -- time -------------------------------------------------------------------------------------------------------

    def peek_time(self) -> int | None:
        """The time (ms since the start) at which the next event is due; None if the agenda is empty.

        Dormant events do not count, unless what they depend on has changed.
        """
        self._wake_changed()
        while self._agenda and self._agenda[0].number in self._cancelled:
            self._cancelled.discard(heapq.heappop(self._agenda).number)
        return self._agenda[0].time if self._agenda else None

    def step(self) -> bool:
        """Advance the time to the next event and play it; False if there is none."""
        due = self.peek_time()
        if due is None:
            return False
        spend(_EVENT)
        event = heapq.heappop(self._agenda)
        self.time = max(self.time, due)
        self._dispatch(event)
        return True

    def run_until(self, time: int) -> None:
        """Play all events that are due up to and including ``time`` (ms since the start), and advance the time to it.

        Raises Interrupted, between two events, when the budget of the input is used up.
        """
        if time > _LAST:
            raise BudgetExceeded
        while (due := self.peek_time()) is not None and due <= time:
            self.step()
        self.time = max(self.time, time)

    def wait(self, milliseconds: int) -> None:
        """Let so many ms of simulated time pass."""
        self.run_until(self.time + milliseconds)

    def _dispatch(self, event: ScheduledEvent[object]) -> None:
        with BudgetPause():
            for handler in _handlers.get(type(event.data), ()):
                handler(self, event)

    # -- history ----------------------------------------------------------------------------------------------------

    def record(self, record: EventRecord) -> None:
        """Add a record of something visible to the history."""
        self.records.append(record)
