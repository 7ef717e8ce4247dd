"""The fencer as a process: it starts without any state, gets it from the other fencers, and loses it when it ends."""

from __future__ import annotations

from hasim.linux.events import ProcessEnded, ProcessStarted
from hasim.linux.fast_replace import replace
from hasim.linux.mutable_world import on
from hasim.linux.world import ScheduledEvent
from hasim.pacemaker import events
from hasim.pacemaker.daemon_state import update_stack
from hasim.pacemaker.daemons.pacemakerd import daemon_name
from hasim.pacemaker.fencing.operation import GAVE_UP, finish
from hasim.pacemaker.fencing.state import FencerState, sync_history
from hasim.pacemaker.world import MutableCluster

LOST_STATUS = 1


@on(ProcessStarted)
def on_start(stage: MutableCluster, event: ScheduledEvent[ProcessStarted]) -> None:
    """Initialise a new fencer."""
    if event.data.name == daemon_name(stage.dialect, "fenced"):
        update_stack(stage, event.node, fencer=FencerState(event.data.pid))
        sync_history(stage, event.node)


@on(ProcessEnded)
def on_exit(stage: MutableCluster, event: ScheduledEvent[ProcessEnded]) -> None:
    """Drop the state of a fencer that has ended; its operations in progress fail."""
    fencer = stage.stacks[event.node].fencer
    if fencer is not None and fencer.pid == event.data.pid:
        for operation in fencer.history():
            if not operation.ended and operation.owner == event.node:
                finish(stage, operation, GAVE_UP, LOST_STATUS)
        update_stack(stage, event.node, fencer=None)
        _mark_devices_stopped(stage, event.node)


def _mark_devices_stopped(stage: MutableCluster, node: str) -> None:
    """Mark all started devices as stopped, because the next fencer does not know them; their monitors fail at once."""
    executor = stage.stacks[node].executor
    if executor is None or not executor.devices:
        return
    recurring = dict(executor.recurring)
    for name, monitor in executor.recurring.items():
        if monitor.request.resource in executor.devices:
            stage.cancel(monitor.event)
            recurring[name] = replace(monitor, event=stage.schedule(0, events.MonitorDue(name), node))
    update_stack(stage, node, executor=replace(executor, devices=frozenset(), recurring=recurring))


@on(events.MembershipChanged)
def on_membership_change(stage: MutableCluster, event: ScheduledEvent[events.MembershipChanged]) -> None:
    """Exchange the fencers' histories after a change of membership; operations of lost fencers have failed."""
    if stage.stacks[event.node].fencer is None:
        return
    sync_history(stage, event.node)
    fencer = stage.stacks[event.node].fencer
    for operation in fencer.history() if fencer else []:
        if not operation.ended and operation.owner in event.data.left:
            finish(stage, operation, GAVE_UP, LOST_STATUS, at=event.node)
