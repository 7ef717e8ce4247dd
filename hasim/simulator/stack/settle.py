"""Advance simulated time until the cluster is idle."""

from operator import attrgetter

from hasim.simulator.linux.events import SleepEndDue, UnitRestartDue, UnitTimeout
from hasim.simulator.stack.agents import ocf
from hasim.simulator.stack.agents.simple import START_DELAY_PHASE
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.remote.router_node import find_router_node
from hasim.simulator.stack.world import Simulation

SETTLE_TIMEOUT_MS = 600_000
"""The maximum time to wait, in milliseconds."""

BACKGROUND_EVENTS = frozenset(
    {
        events.RecheckDue,
        events.MonitorDue,
        events.ClientRequestDue,
        events.ShutdownEscalationDue,
        SleepEndDue,
        UnitTimeout,
        UnitRestartDue,
    }
)
"""The event types that do not count as cluster activity."""
_get_jobs = attrgetter("jobs")


def settle(sim: Simulation, *, quick: bool = False) -> bool:
    """Run until the cluster is idle and every recurring monitor has run once.

    Return False if the cluster is still busy at the time limit. Booting machines, unit jobs, agents, membership
    changes, elections, joins, transitions and dampened attributes count as activity. Expiring failures, rechecks and
    clients do not.

    With `quick`, do not wait for monitors that will find nothing new, but wait beyond the limit for a slow start.
    """
    awaited: set[tuple[str, str]] = set()
    while not _settle_within_limit(sim, quick=quick):
        # Each resource extends the limit only once per node, because a crash loop never ends.
        starts = _find_slow_starts(sim) - awaited
        if not quick or not starts:
            return False
        awaited |= starts
        while starts & _find_slow_starts(sim):
            if not sim.step():
                return False
    return True


def _find_slow_starts(sim: Simulation) -> set[tuple[str, str]]:
    """Return the node and the resource of each start that is sleeping for its configured time."""
    starts = set()
    for node, stack in sim.stacks.items():
        flights = stack.executor.in_flight if stack.executor else {}
        starts |= {(node, name) for name, flight in flights.items() if flight.phase == START_DELAY_PHASE}
    return starts


def _settle_within_limit(sim: Simulation, *, quick: bool) -> bool:
    started_at, was_idle_in_second_half = sim.time, False
    halfway = started_at + SETTLE_TIMEOUT_MS // 2
    next_record_at = started_at
    while (busy_now := is_busy(sim)) or _has_pending_monitor(sim, started_at):
        # A prediction holds until its time has come, so it is not repeated before then.
        if quick and not busy_now and sim.time >= next_record_at:
            if (predicted := _predict_next_record(sim, started_at)) is None:
                return True
            next_record_at = predicted
        if not busy_now:
            # Wake all recurring operations, because one that ran recently may be dormant.
            sim.wake_dormant()
        due = sim.peek_time()
        if due is None:
            return True
        was_idle_in_second_half = was_idle_in_second_half or (due > halfway and is_only_monitoring(sim))
        if due > started_at + SETTLE_TIMEOUT_MS:
            sim.run_until(started_at + SETTLE_TIMEOUT_MS)
            # An idle cluster also reaches the time limit if a monitor interval exceeds it or slow monitors always
            # overlap.
            has_recent_record = sim.records and sim.records[-1].time > halfway
            return was_idle_in_second_half and not has_recent_record
        sim.step()
    return True


def _predict_next_record(idle: Simulation, started_at: int) -> int | None:
    """Return the time of the next event record, or None if there is none until every monitor has run once.

    A copy of the idle cluster runs ahead, because only an agent can tell whether a fault concerns it.
    """
    sim = Simulation(idle.freeze())
    sim.logs = False
    for recheck in sim.list_pending(events.RecheckDue):
        sim.cancel(recheck.number)  # A failure that expires in the meantime is not a reaction.
    sim.wake_dormant()
    sim.free_events = 2 * len(sim.list_events())  # The size of a saved session omits one run of each monitor.
    while not sim.records and (is_busy(sim) or _has_pending_monitor(sim, started_at)):
        if not sim.step() or sim.time > started_at + SETTLE_TIMEOUT_MS:
            return None
    return sim.time if sim.records else None


def is_busy(sim: Simulation) -> bool:
    """Return whether any transient activity is in progress."""
    return sim.has_pending(BACKGROUND_EVENTS) or _has_unit_jobs(sim)


def is_only_monitoring(sim: Simulation) -> bool:
    """Return whether recurring monitors are the only activity."""
    executors = (stack.executor for stack in sim.stacks.values() if stack.executor is not None)
    monitors = {flight.event for executor in executors for flight in executor.in_flight.values() if flight.repeat}
    return not _has_unit_jobs(sim) and not sim.has_pending(BACKGROUND_EVENTS, ignored=monitors)


def _has_unit_jobs(sim: Simulation) -> bool:
    return any(map(_get_jobs, sim.machines.values()))


def _has_pending_monitor(sim: Simulation, started_at: int) -> bool:
    """Return whether a recurring operation has not run since ``started_at``, or has yet to find a crash."""
    for node in sim.machines:
        executor, host = sim.stacks[node].executor, find_router_node(sim, node)
        controller = host and sim.stacks[host].controller
        if executor and controller:
            crash_loops = sim.machines[node].crash_loops
            for monitor in executor.recurring.values():
                is_looping = crash_loops and monitor.request.primitive_id in crash_loops
                if monitor.last_run_at < started_at or (is_looping and monitor.rc in (ocf.OK, ocf.PROMOTED)):
                    return True
    return False
