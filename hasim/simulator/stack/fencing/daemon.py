"""The life cycle of the fencer, which obtains its state from its peers at startup and loses it on exit."""

from dataclasses import replace

from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.events import ProcessEnded, ProcessStarted
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.daemon_state import update_stack
from hasim.simulator.stack.daemons.pacemakerd import daemon_name
from hasim.simulator.stack.fencing.operation import GAVE_UP, finish
from hasim.simulator.stack.fencing.state import FencerState, sync_history
from hasim.simulator.stack.world import Simulation

LOST_STATUS = 1


@on(ProcessStarted)
def on_start(sim: Simulation, event: ScheduledEvent[ProcessStarted]) -> None:
    """Initialize a new fencer."""
    if event.data.name == daemon_name(sim.dialect, "fenced"):
        update_stack(sim, event.node, fencer=FencerState(event.data.pid))
        sync_history(sim, event.node)


@on(ProcessEnded)
def on_exit(sim: Simulation, event: ScheduledEvent[ProcessEnded]) -> None:
    """Discard the state of an exited fencer and fail its operations in progress."""
    fencer = sim.stacks[event.node].fencer
    if fencer is not None and fencer.pid == event.data.pid:
        for operation in fencer.history():
            if not operation.ended and operation.owner == event.node:
                finish(sim, operation, GAVE_UP, LOST_STATUS)
        update_stack(sim, event.node, fencer=None)
        _mark_devices_stopped(sim, event.node)


def _mark_devices_stopped(sim: Simulation, node: str) -> None:
    """Mark all started devices as stopped, because a new fencer will not know them. Their monitors then fail."""
    executor = sim.stacks[node].executor
    if executor is None or not executor.devices:
        return
    recurring = dict(executor.recurring)
    for name, monitor in executor.recurring.items():
        if monitor.request.resource in executor.devices:
            sim.cancel(monitor.event)  # The monitor runs now instead.
            recurring[name] = replace(monitor, event=sim.schedule(0, events.MonitorDue(name), node))
    update_stack(sim, node, executor=replace(executor, devices=frozenset(), recurring=recurring))


@on(events.MembershipChanged)
def on_membership_change(sim: Simulation, event: ScheduledEvent[events.MembershipChanged]) -> None:
    """Exchange fencing histories after a membership change, and fail the operations of lost fencers."""
    if sim.stacks[event.node].fencer is None:
        return
    sync_history(sim, event.node)
    fencer = sim.stacks[event.node].fencer
    if fencer is None:
        return
    for operation in fencer.history():
        if not operation.ended and operation.owner in event.data.left:
            finish(sim, operation, GAVE_UP, LOST_STATUS, at=event.node)
