"""Lets time pass until the cluster has nothing left to do."""

from __future__ import annotations

from hasim.linux.services.systemd import busy
from hasim.pacemaker.remote.router_node import keeper
from hasim.pacemaker.world import Stage

LIMIT = 600_000
"""The maximum duration in ms."""

BACKGROUND = frozenset(
    {"recheck", "monitor-due", "client", "unit-start", "unit-timeout", "unit-restart", "shutdown-escalation"}
)
"""Kinds of events that do not count as activity; all others do."""


def settle(stage: Stage) -> bool:
    """Run until there is no activity and every recurring monitor has run once; return False at the time limit.

    Activity means booting machines, unit jobs, agents, membership changes, elections, joins, transitions and dampened
    attributes, but not expiring failures, rechecks and clients.
    """
    begun = stage.time
    while (busy_now := under_way(stage)) or _unseen(stage, begun):
        if not busy_now:
            # Wake all recurring operations, as one that ran shortly before may be asleep.
            stage.rouse()
        due = stage.next_time()
        if due is None:
            return True
        if due > begun + LIMIT:
            stage.run_until(begun + LIMIT)
            return False
        stage.step()
    return True


def under_way(stage: Stage) -> bool:
    """Whether there is any activity that will end by itself soon."""
    return stage.awaits(BACKGROUND) or any(busy(stage, node) for node in stage.machines)


def _unseen(stage: Stage, begun: int) -> bool:
    """Whether a recurring operation has not run since the time ``begun``."""
    for node in stage.machines:
        executor, host = stage.stacks[node].executor, keeper(stage, node)
        served = host and stage.stacks[host].controller
        if executor and served and any(one.ran < begun for one in executor.recurring.values()):
            return True
    return False
