"""Handling of SIGSTOP and SIGCONT for cluster processes.

Events for a frozen daemon are queued by :mod:`hasim.simulator.stack.daemons.backlog`.
"""

from typing import Any

from hasim.core.cib import Unsupported
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.events import FreezeRequested, MachineOff, ProcessContinued, ProcessEnded, ProcessStopped
from hasim.simulator.stack.corosync.qdevice import start_client_timeout
from hasim.simulator.stack.corosync.totem import end_interrupted_syncs, form_ring, update_membership
from hasim.simulator.stack.daemons import attributes, events
from hasim.simulator.stack.daemons.blocked_requests import end_wait
from hasim.simulator.stack.daemons.daemon_log import log_corosync
from hasim.simulator.stack.daemons.daemon_state import get_corosync, list_peers, update_stack
from hasim.simulator.stack.daemons.liveness import start_liveness_checks
from hasim.simulator.stack.daemons.operation_history import store_result
from hasim.simulator.stack.daemons.pacemakerd import RESPAWN_DELAY_MS, ROLES, get_daemon_role
from hasim.simulator.stack.world import Simulation, World

FREEZABLE_SERVICES = frozenset({"httpd", "apache2", "sbd"})
"""The programs, besides the cluster daemons, for which SIGSTOP is simulated."""
PAUSE_WARNING_FRACTION = 0.8
"""The fraction of the token timeout above which Corosync warns that it was paused."""


def _get_role(sim: Simulation, name: str) -> str:
    return name if name in ("corosync", "pacemakerd") else get_daemon_role(sim.dialect, name)


@on(FreezeRequested)
def reject_unsupported_freeze(sim: Simulation, event: ScheduledEvent[FreezeRequested]) -> None:
    """Raise Unsupported before any signal is sent if freezing the given processes is not simulated."""
    roles = {name: _get_role(sim, name) for name in event.data.names if name not in FREEZABLE_SERVICES}
    frozen_afterward = sim.stacks[event.node].frozen.union(roles.values())
    for name, role in roles.items():
        if not role:
            raise Unsupported(f"freezing {name}; corosync, Pacemaker's daemons, sbd and httpd can be frozen")
        if limitation := _find_limitation(sim, event.node, role, frozen_afterward):
            raise Unsupported(f"freezing {name} {limitation}")


def can_freeze_corosync(world: World, node: str) -> bool:
    """Return whether Corosync runs on a node, and freezing it is simulated there."""
    stack = world.stacks[node]
    return stack.corosync is not None and not _find_limitation(Simulation(world), node, "corosync", stack.frozen)


def _find_limitation(sim: Simulation, node: str, role: str, frozen: frozenset[str]) -> str:
    """Describe the condition under which freezing this daemon is not simulated, or return "" if it is supported."""
    stack = sim.stacks[node]
    if stack.controller is not None and stack.controller.connections:
        return "on a node that is connected to a Pacemaker Remote node"
    if role == "corosync":
        return "while it holds the watchdog" if stack.corosync is not None and stack.corosync.watchdog else ""
    if stack.sbd is not None:
        return "on a node that runs sbd"
    if role in ROLES and not sim.dialect.checks_daemon_liveness:
        return f"in Pacemaker {sim.dialect.value}"
    has_frozen_child = not frozen.isdisjoint(ROLES)
    is_pacemakerd_checking = stack.launcher is not None and "pacemakerd" not in frozen
    if has_frozen_child and not is_pacemakerd_checking:
        return "unless pacemakerd keeps checking the daemons; freeze either pacemakerd or its children"
    return ""


@on(ProcessStopped)
def on_freeze(sim: Simulation, event: ScheduledEvent[ProcessStopped]) -> None:
    """Mark a daemon as frozen. Its peers or pacemakerd will detect that it is unresponsive."""
    node, role = event.node, _get_role(sim, event.data.name)
    if not role:
        return
    update_stack(sim, node, frozen=sim.stacks[node].frozen | {role})
    if role == "corosync":
        start_client_timeout(sim, node)
        update_membership(sim)
    elif role in ROLES:
        start_liveness_checks(sim, node)


@on(ProcessContinued)
def on_thaw(sim: Simulation, event: ScheduledEvent[ProcessContinued]) -> None:
    """Resume a frozen daemon and process its backlog."""
    node, role = event.node, _get_role(sim, event.data.name)
    if not _unfreeze(sim, node, role):
        return
    if role == "corosync" and sim.stacks[node].corosync is not None:
        _resume_corosync(sim, node, event.data.paused)
    elif role == "attrd":
        attributes.write_all(sim, node)
    sim.schedule(0, events.BacklogDue())


@on(ProcessEnded)
def on_exit(sim: Simulation, event: ScheduledEvent[ProcessEnded]) -> None:
    """Retry the events that were deferred for a frozen daemon that has been killed."""
    if not event.data.process.stopped:
        return
    role = _get_role(sim, event.data.name)
    if _unfreeze(sim, event.node, role):
        # The clients of the attribute daemon survive it, and reconnect to its successor.
        sim.schedule(RESPAWN_DELAY_MS + 1 if role == "attrd" else 0, events.BacklogDue())


def on_node_loss(sim: Simulation, event: ScheduledEvent[Any]) -> None:
    """Retry the events that were deferred for a frozen daemon whose node may have left."""
    if any(stack.backlog for stack in sim.stacks.values()):
        sim.schedule(0, events.BacklogDue())


on(MachineOff)(on_node_loss)
on(events.MembershipChanged)(on_node_loss)


def _unfreeze(sim: Simulation, node: str, role: str) -> bool:
    """Clear a daemon's frozen flag and return whether it was set."""
    stack = sim.stacks[node]
    if role not in stack.frozen:
        return False
    update_stack(sim, node, frozen=stack.frozen - {role})
    if role == "attrd" and stack.controller is not None and stack.controller.waiting_for == role:
        end_wait(sim, node)
    return True


def _resume_corosync(sim: Simulation, node: str, paused: int) -> None:
    """Rejoin after a pause of ``paused`` ms. A node that was dropped from the ring first sees its peers leave."""
    corosync = get_corosync(sim, node)
    threshold = corosync.conf.token * PAUSE_WARNING_FRACTION
    if paused > threshold:
        text = f"Corosync main process was not scheduled (@{int(sim.now * 1000)}) for {paused:.4f} ms"
        advice = f"(threshold is {threshold:.4f} ms). Consider token timeout increase."
        log_corosync(sim, node, "MAIN", f"{text} {advice}", "warning")
    end_interrupted_syncs(sim)
    others = (sim.stacks[name].corosync for name in list_peers(sim, node))
    was_dropped = any(other is not None and node not in other.members for other in others)
    if was_dropped:
        _store_missed_failures(sim, node)
        form_ring(sim, (node,))
    update_membership(sim)


def _store_missed_failures(sim: Simulation, node: str) -> None:
    """Store the failures that monitors detected during the pause. As on real nodes, fail counts are not updated."""
    rest = []
    for handler, event in sim.stacks[node].backlog:
        if isinstance(event.data, events.ResultDelivered) and event.data.result.repeat:
            store_result(sim, node, event.data.result)
        else:
            rest.append((handler, event))
    update_stack(sim, node, backlog=tuple(rest))
