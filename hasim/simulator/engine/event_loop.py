"""The discrete-event loop, which is the only place where simulated time advances."""

import heapq
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from importlib import import_module
from typing import Any

from hasim.simulator.engine.events import EventRecord, ScheduledEvent
from hasim.util.execution_budget import BudgetExceeded, BudgetPause, charge_work, spend

_STEPS_PER_EVENT = 100
"""The cost of dispatching one event, in steps of an input's execution budget."""
_MAX_TIME_MS = 100 * 365 * 86_400_000
"""The latest simulated time. An input that waits longer is interrupted."""

type Handler[Data] = Callable[[Any, ScheduledEvent[Data]], Any]
"""A function that takes the running `EventLoop` and an event."""

_handlers: dict[type, list[Handler[Any]]] = {}


def on[Data](data_type: type[Data]) -> Callable[[Handler[Data]], Handler[Data]]:
    """Declare a handler for events whose data has exactly this type. A type can have several handlers."""

    def declare(handler: Handler[Data]) -> Handler[Data]:
        _handlers.setdefault(data_type, []).append(handler)
        return handler

    return declare


def register_handlers(modules: Sequence[str]) -> None:
    """Import the given modules. Their handlers run in the order of `modules`, regardless of import order."""
    for module in modules:
        import_module(module)
    ranks = {module: rank for rank, module in enumerate(modules)}
    for handlers in _handlers.values():
        handlers.sort(key=lambda handler: ranks.get(handler.__module__, len(ranks)))


class EventLoop:
    """A simulated clock with a queue of future events and a history of past events.

    Parameters
    ----------
    time : int
        The current time in ms.
    number : int
        The number of the last event that was created.
    agenda : iterable of ScheduledEvent
        The queued events, earliest first.
    dormant : mapping of int to ScheduledEvent
        The dormant events by number; see `schedule_dormant`.
    """

    def __init__(
        self, time: int, number: int, agenda: Iterable[ScheduledEvent[Any]], dormant: Mapping[int, ScheduledEvent[Any]]
    ) -> None:
        self.time = time
        self.records: list[EventRecord] = []
        self.free_events = 0
        """The number of coming events that count as no work."""
        self._number = number
        self._agenda = list(agenda)
        self._counts = dict(Counter(type(event.data) for event in self._agenda))
        """The number of events of each type in the agenda, including canceled ones. No count is 0."""
        self._canceled: set[int] = set()
        self._dormant = dict(dormant)
        self._wait_end = 0

    @property
    def event_count(self) -> int:
        """The number of events that have been scheduled or emitted."""
        return self._number

    def schedule(self, milliseconds: int, data: object, node: str = "") -> int:
        """Schedule an event after a delay in ms; return its number for :meth:`cancel`."""
        self._number += 1
        self._push(ScheduledEvent(self.time + max(0, milliseconds), self._number, node, data))
        return self._number

    def _push(self, event: ScheduledEvent[object]) -> None:
        heapq.heappush(self._agenda, event)
        kind = type(event.data)
        self._counts[kind] = self._counts.get(kind, 0) + 1

    def _pop(self) -> ScheduledEvent[object]:
        event = heapq.heappop(self._agenda)
        kind = type(event.data)
        if (count := self._counts.pop(kind)) > 1:
            self._counts[kind] = count - 1
        return event

    def cancel(self, number: int) -> None:
        """Cancel a scheduled event. Do nothing if it has already run."""
        if self._dormant.pop(number, None) is None:
            self._canceled.add(number)

    def list_pending[Data](self, *types: type[Data]) -> list[ScheduledEvent[Data]]:
        """Return the scheduled events of these types, earliest first."""
        if self._counts.keys().isdisjoint(types):
            return []
        return sorted(e for e in self._agenda if type(e.data) in types and e.number not in self._canceled)

    def has_pending(self, background: AbstractSet[type], ignored: Collection[int] = ()) -> bool:
        """Return whether any event is scheduled, excluding types in ``background`` and numbers in ``ignored``."""
        if self._counts.keys() <= background:
            return False
        if not self._canceled and not ignored:
            return True
        for _, number, _, data, _, _ in self._agenda:
            if type(data) not in background and number not in self._canceled and number not in ignored:
                return True
        return False

    def get_pending_ids(self) -> frozenset[int]:
        """Return the numbers of all scheduled events."""
        return frozenset(event.number for event in self._agenda) - self._canceled

    def emit(self, data: object, node: str = "") -> None:
        """Call the handlers for the type of ``data`` immediately, bypassing the queue."""
        self._number += 1
        self._dispatch(ScheduledEvent(self.time, self._number, node, data))

    def request(self, data: object, node: str) -> Any:
        """Call the single handler for the type of ``data`` and return its result. It may belong to a higher layer."""
        (handler,) = _handlers[type(data)]
        return handler(self, ScheduledEvent(self.time, self._number, node, data))

    def schedule_dormant(self, period: int, data: object, node: str, *, first: int, wide: bool = False) -> int:
        """Schedule a periodic event whose result rarely changes, such as a healthy monitor.

        The event is due after ``first`` ms and then every ``period`` ms. It is skipped as long as the network, the
        disks and the node's machine are unchanged. With ``wide``, a change to any machine counts. After a change, the
        event is queued for its next due time, and its handler can call this method again.

        Return the event number for :meth:`cancel`.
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

    def _advance_to_next_period(self, event: ScheduledEvent[object]) -> ScheduledEvent[object]:
        late = self.time - event.time
        if late <= 0:
            return event
        return event._replace(time=event.time + -(-late // event.period) * event.period)

    def _wake(self, number: int, event: ScheduledEvent[object]) -> None:
        del self._dormant[number]
        self._push(self._advance_to_next_period(event))

    def _wake_changed(self) -> None:
        """Queue the dormant events whose result may have changed. Subclasses define what counts as a change."""

    def peek_time(self) -> int | None:
        """Return the time of the next event in ms, or None. Dormant events count only after a relevant change."""
        self._wake_changed()
        while self._agenda and self._agenda[0].number in self._canceled:
            self._canceled.discard(self._pop().number)
        return self._agenda[0].time if self._agenda else None

    def measure_quiet_time(self) -> int:
        """Return the time in ms until the next event or the end of the current wait, or 0 outside a wait."""
        due = self.peek_time()
        end = self._wait_end if due is None else min(due, self._wait_end)
        return max(0, end - self.time)

    def list_events(self) -> list[ScheduledEvent[object]]:
        """Return the dormant and the scheduled events, in no particular order."""
        return [*self._dormant.values(), *self._agenda]

    def step(self) -> bool:
        """Advance to the next event and run it; return False if there is none."""
        due = self.peek_time()
        if due is None:
            return False
        if self.free_events:
            self.free_events -= 1
        else:
            spend(_STEPS_PER_EVENT)
            charge_work(2 * _STEPS_PER_EVENT, per_size=0.125)
        self.time = max(self.time, due)  # A subclass that observes the clock must still find the event queued.
        self._dispatch(self._pop())
        return True

    def run_until(self, time: int) -> None:
        """Run all events due up to and including ``time`` (ms), and advance the clock to it.

        Raise BudgetExceeded between two events if the input's budget is exhausted.
        """
        if time > _MAX_TIME_MS:
            raise BudgetExceeded
        self._wait_end = time
        try:
            while (due := self.peek_time()) is not None and due <= time:
                self.step()
        finally:
            self._wait_end = 0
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
