"""Fencing by the target itself: the fencer waits until the target's watchdog must have reset it.

This is what happens with ``stonith-watchdog-timeout`` when there is no fence device for the target, or none works
(`check_watchdog_fencing_and_wait` in `daemons/fenced/fenced_remote.c`).
"""

from __future__ import annotations

from hasim.linux.fast_replace import replace
from hasim.pacemaker import events
from hasim.pacemaker.fencing.devices import list_configured_devices
from hasim.pacemaker.fencing.state import FenceOperation, FencePhase, list_fencers, store_operation
from hasim.pacemaker.sbd.watchdog_checks import get_watchdog_timeout
from hasim.pacemaker.world import MutableCluster

AGENT = "fence_watchdog"
DEVICE = "watchdog"
"""The id of the implicit watchdog device."""
PANIC = 1000
"""Time in ms that a node takes to reset itself on request."""


def can_self_fence(stage: MutableCluster, node: str, target: str) -> bool:
    """Return whether a fencer may rely on the target's watchdog.

    A configured device ``watchdog`` limits that to the nodes in its pcmk_host_list.
    """
    if not get_watchdog_timeout(stage, node):
        return False
    limits = [device.hosts for device in list_configured_devices(stage, node) if device.type == AGENT]
    return all(target in hosts for hosts in limits if hosts)


def wait_for_reset(stage: MutableCluster, operation: FenceOperation) -> str:
    """Ask the target to reset itself if it is reachable, and wait; return a line for the fencer's log."""
    owner, target = operation.owner, operation.target
    if target in list_fencers(stage, owner):
        stage.schedule(PANIC, events.SelfFenceDue(stage.machines[target].booted), target)
    wait = get_watchdog_timeout(stage, owner)
    waiting = replace(operation, phase=FencePhase.EXECUTING, delegate="", steps=())
    store_operation(stage, owner, waiting)
    stage.schedule(wait, events.WatchdogFencingAssumed(operation.id), owner)
    return f"Waiting {wait // 1000}s for {target} to self-fence ({operation.action}) for client {operation.client}"
