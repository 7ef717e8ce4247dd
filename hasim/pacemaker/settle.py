"""Lets time pass until the cluster has nothing left to do."""

from __future__ import annotations

from hasim.linux.events import SleepEndDue, UnitRestartDue, UnitTimeout
from hasim.linux.services import systemd
from hasim.pacemaker import events
from hasim.pacemaker.remote.router_node import find_router_node
from hasim.pacemaker.world import MutableCluster

LIMIT = 600_000
"""The maximum duration in ms."""

BACKGROUND = frozenset(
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
"""Types of events that do not count as activity; all others do."""


def settle(stage: MutableCluster) -> bool:
    """Run until there is no activity and every recurring monitor has run once; return False if busy at the limit.

    Activity means booting machines, unit jobs, agents, membership changes, elections, joins, transitions and dampened
    attributes, but not expiring failures, rechecks and clients.
    """
    begun, was_idle = stage.time, False
    halfway = begun + LIMIT // 2
    while (busy_now := is_busy(stage)) or _has_pending_monitor(stage, begun):
        if not busy_now:
            # Wake all recurring operations, as one that ran shortly before may be asleep.
            stage.wake_dormant()
        due = stage.peek_time()
        if due is None:
            return True
        was_idle = was_idle or (due > halfway and _is_only_monitoring(stage))
        if due > begun + LIMIT:
            stage.run_until(begun + LIMIT)
            # An idle cluster gets here if a monitor has a longer interval, or if slow monitors always overlap.
            return was_idle and not (stage.records and stage.records[-1].time > halfway)
        stage.step()
    return True


def is_busy(stage: MutableCluster) -> bool:
    """Return whether any transient activity is in progress."""
    return stage.has_pending(BACKGROUND) or any(systemd.is_busy(stage, node) for node in stage.machines)


def _is_only_monitoring(stage: MutableCluster) -> bool:
    """Return whether the only activity is that of recurring monitors."""
    executors = (stack.executor for stack in stage.stacks.values() if stack.executor is not None)
    monitors = {flight.event for executor in executors for flight in executor.in_flight.values() if flight.repeat}
    has_jobs = any(systemd.is_busy(stage, node) for node in stage.machines)
    return not has_jobs and not stage.has_pending(BACKGROUND, ignored=monitors)


def _has_pending_monitor(stage: MutableCluster, begun: int) -> bool:
    """Return whether a recurring operation has not run since the time ``begun``."""
    for node in stage.machines:
        executor, host = stage.stacks[node].executor, find_router_node(stage, node)
        served = host and stage.stacks[host].controller
        if executor and served and any(monitor.ran < begun for monitor in executor.recurring.values()):
            return True
    return False
