"""One random history of failures and repairs.

It has real timers and overlapping events, and compares no states, so it is an independent check of the Markov chain.
"""

from collections.abc import Iterator
from heapq import merge
from math import inf
from random import Random
from typing import Final, NamedTuple

from hasim.analysis.failure_model import (
    EventKind,
    FailureEvent,
    FailureModel,
    build_event_inputs,
    build_visit_inputs,
    find_instances,
    list_crash_loops,
    list_failing_nodes,
    list_process_failures,
)
from hasim.analysis.reaction import measure_time_to_rest
from hasim.core.errors import SessionError
from hasim.i18n import translate
from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.log.inputs import MAX_WAIT_SECONDS
from hasim.replay.replay import Replay

_LOOP_WAIT_SECONDS: Final = 3600
"""The longest wait during a crash loop, which keeps an input within its execution budget."""
_MAX_LOOP_EVENTS: Final = 300_000
"""The limit on the simulated events of all crash loops, which take a few minutes."""


class TimedEvent(NamedTuple):
    """An event at a simulated time in seconds. `choice`, from 0 to 1, selects one of the copies in a split brain."""

    time: float
    event: FailureEvent
    choice: float = 0.0


class RandomHistory:
    """A random history that is added to a healthy session.

    Each node and primitive has its own random stream, so that different clusters meet the same failures.
    """

    def __init__(self, session: Replay, model: FailureModel, duration: float, seed: int) -> None:
        self._session, self._model, self._seed = session, model, seed
        self._start, self._end = session.time, session.time + duration
        self._sampler = StateSampler()
        self._nodes = list_failing_nodes(session.world)
        self._isolated: set[str] = set()
        self._loop_events = 0
        self._visit_random = Random(f"{seed}/administrator")

    def simulate(self) -> Iterator[float]:
        """Yield the elapsed seconds after each event. Raises SessionError if the cluster never comes to rest."""
        with self._session._sample_inputs():
            for timed in self._draw_events():
                self._attend_until(timed.time)
                self._apply(timed)
                yield timed.time - self._start
            self._attend_until(self._end)

    def _draw_events(self) -> Iterator[TimedEvent]:
        streams = []
        for node in self._nodes:
            streams.append(self._draw_cycle(FailureEvent(EventKind.FAIL, node), FailureEvent(EventKind.REPAIR, node)))
            cut, heal = FailureEvent(EventKind.ISOLATE, node), FailureEvent(EventKind.RECONNECT, node)
            streams.append(self._draw_cycle(cut, heal))
        for event in list_process_failures(self._sampler.sample(self._session.world).catalog, self._nodes):
            streams.append(self._draw_cycle(event))
        return merge(*streams)

    def _draw_cycle(self, *events: FailureEvent) -> Iterator[TimedEvent]:
        """Yield the events in turn, again and again, with exponentially distributed times between them."""
        first = events[0]
        random = Random(f"{self._seed}/{first.kind}/{first.node}/{first.resource}")
        time = self._start
        while True:
            for event in events:
                mean = self._model.get_mean_seconds(event)
                if mean is None or mean == inf or (time := time + random.expovariate(1 / mean)) >= self._end:
                    return
                yield TimedEvent(time, event, random.random())

    def _apply(self, timed: TimedEvent) -> None:
        session, event = self._session, timed.event
        if event.resource:
            hosts = sorted(find_instances(session.world, event.resource))
            hosts = [host for host in hosts if event.node in ("", host)]
            if not hosts:  # A stopped resource or instance cannot fail.
                return
            event = event._replace(node=hosts[int(timed.choice * len(hosts))])
        with session.replay.undo_group():
            for data in build_event_inputs(session.world, event, self._nodes, self._isolated):
                session.apply(data)
        if event.kind in (EventKind.ISOLATE, EventKind.RECONNECT):
            self._isolated ^= {event.node}

    def _attend_until(self, end: float) -> None:
        """Let time pass, while the administrator looks in at random times until nothing is left to do."""
        session, response_time = self._session, self._model.response_time
        changed_at, last_inputs = session.world.time, None
        while response_time and (time := session.time + self._visit_random.expovariate(1 / response_time)) < end:
            self._wait_until(time)
            inputs = build_visit_inputs(session.world, self._sampler.sample(session.world))
            is_useless = not inputs or inputs == last_inputs
            if is_useless and not measure_time_to_rest(session.world, changed_at, self._sampler):
                break
            if inputs:
                with session.replay.undo_group():
                    for data in inputs:
                        session.apply(data)
                changed_at, last_inputs = session.world.time, inputs
        self._wait_until(end)

    def _wait_until(self, end: float) -> None:
        session = self._session
        while (seconds := round(end - session.time, 3)) > 0:
            before = session.world
            limit = _LOOP_WAIT_SECONDS if list_crash_loops(before) else MAX_WAIT_SECONDS
            is_finished = session.apply({"wait": min(seconds, limit)}).settled
            if list_crash_loops(before):
                self._loop_events += session.world.number - before.number
            if not is_finished or self._loop_events > _MAX_LOOP_EVENTS:
                raise SessionError(translate("downtime.history.restless", session.lang))
