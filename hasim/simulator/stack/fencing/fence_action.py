"""Request fencing for a transition on the DC, and handle the result.

After successful fencing, the node's state is set to down and its history is deleted, so that the scheduler can start
its resources elsewhere. The DC does this regardless of who requested the fencing.
"""

from dataclasses import replace

from hasim.core.cib import Element, is_number
from hasim.core.cib.duration import parse_duration
from hasim.core.properties import DEFAULTS
from hasim.core.scheduler.transition import GraphAction
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.power import power_reset
from hasim.simulator.linux.process import finish
from hasim.simulator.stack.daemons import attributes, events, status_edits
from hasim.simulator.stack.daemons.backlog import requires
from hasim.simulator.stack.daemons.cibstore import get_cib, update_status
from hasim.simulator.stack.daemons.controller import find_dc, get_cluster_option, is_dc, list_controllers, log
from hasim.simulator.stack.daemons.daemon_state import get_controller, set_controller
from hasim.simulator.stack.daemons.pacemakerd import daemon_name
from hasim.simulator.stack.daemons.transition_engine import abort, confirm, schedule_recheck
from hasim.simulator.stack.fencing.operation import GAVE_UP, NO_DEVICE, request
from hasim.simulator.stack.fencing.state import FenceOperation, FencePhase
from hasim.simulator.stack.remote.connection import record_fencing
from hasim.simulator.stack.status.records import FencedAliveRecord, PanicRecord
from hasim.simulator.stack.world import Simulation

EXTERNAL_FENCING_DELAY_MS = 1000
"""Time in ms until the scheduler runs after fencing that the DC did not request."""
ENDED_BY_FENCING = 100
"""The exit status of daemons whose node was fenced; pacemakerd does not restart them."""
DEFAULT_TIMEOUT_MS = parse_duration(DEFAULTS["stonith-timeout"])
DEFAULT_ATTEMPTS = int(DEFAULTS["stonith-max-attempts"])


@on(events.FenceActionDispatched)
@requires("fenced")
def fence(sim: Simulation, event: ScheduledEvent[events.FenceActionDispatched]) -> None:
    """Pass the fencing action of a transition to the DC's fencer."""
    dc, action, transition = event.node, event.data.action, event.data.transition
    if not is_dc(sim, dc):
        return
    if sim.stacks[dc].fencer is None:
        confirm(sim, dc, transition, action.id, failed=True)
        abort(sim, dc, "Stonith failed")
        return
    fence_action = _get_fence_action(action)
    timeout = parse_duration(get_cluster_option(sim, dc, "stonith-timeout")) or DEFAULT_TIMEOUT_MS
    text = f"Requesting fencing ({fence_action}) of node {action.node}"
    log(sim, dc, "controld_execute_fence_action", f"{text} | action={action.id} timeout={timeout}")
    client = f"{daemon_name(sim.dialect, 'controld')}.{get_controller(sim, dc).pid}"
    operation = request(sim, dc, action.node, fence_action, client, timeout=timeout, delay=_get_priority_delay(action))
    waiting = {**get_controller(sim, dc).fencing, operation.id: (transition, action.id)}
    set_controller(sim, dc, fencing=waiting)


def _get_fence_action(action: GraphAction) -> str:
    wanted = action.attributes.get("CRM_meta_stonith_action", "reboot")
    return "off" if wanted == "poweroff" else wanted


def _get_priority_delay(action: GraphAction) -> int:
    """Return the delay in ms that the scheduler calculated from priority-fencing-delay for this target."""
    meta = action.attributes
    text = meta.get("CRM_meta_priority-fencing-delay") or meta.get("CRM_meta_priority_fencing_delay", "")
    return parse_duration(text) or 0


@on(events.FencingEnded)
def on_fencing_result(sim: Simulation, event: ScheduledEvent[events.FencingEnded]) -> None:
    """Handle the result of a fencing operation in all controllers that the fencer reaches."""
    operation: FenceOperation = event.data.operation
    members = list_controllers(sim, event.node)
    for name in members:
        _log_notification(sim, name, operation)
    is_fenced = operation.phase is FencePhase.DONE and operation.action != "on"
    dc = find_dc(sim, event.node)
    if is_fenced and operation.target in members:
        _handle_own_fencing(sim, operation)
        dc = dc if dc != operation.target else ""  # A fenced DC leaves the cleanup to its successor.
    if dc:
        _handle_as_dc(sim, dc, operation)
    elif is_fenced:
        _defer_cleanup(sim, event.node, operation.target)


def _log_notification(sim: Simulation, node: str, operation: FenceOperation) -> None:
    """Log the result of a fencing operation in a node's controller."""
    by = operation.delegate or "the cluster"
    if operation.phase is FencePhase.DONE:
        verb, outcome = "was", "OK"
    elif operation.reason == NO_DEVICE:
        verb, outcome = "was not", NO_DEVICE
    else:
        verb, outcome = "was not", "Error"
    text = f"Peer {operation.target} {verb} terminated ({operation.action}) by {by} on behalf of"
    log(sim, node, "handle_fence_notification", f"{text} {operation.client}@{operation.origin}: {outcome}")


def _handle_as_dc(sim: Simulation, dc: str, operation: FenceOperation) -> None:
    """Record a fencing result, and continue or end the transition that requested it."""
    has_succeeded = operation.phase is FencePhase.DONE
    target = operation.target
    graph_action = get_controller(sim, dc).fencing.get(operation.id)
    if has_succeeded and operation.action != "on":
        mark_node_down(sim, dc, target)
    if has_succeeded:
        _set_failure_count(sim, dc, target, 0)
    if graph_action is None:  # Someone else requested the fencing, for example with stonith_admin.
        if has_succeeded:
            log(sim, dc, "handle_fence_notification", f"External fencing operation fenced {target}", "info")
            abort(sim, dc, "External Fencing Operation", delay=EXTERNAL_FENCING_DELAY_MS)
        return
    still_waiting = {
        operation_id: action
        for operation_id, action in get_controller(sim, dc).fencing.items()
        if operation_id != operation.id
    }
    set_controller(sim, dc, fencing=still_waiting)
    transition, action_id = graph_action
    if not has_succeeded:
        _handle_failure(sim, dc, operation, transition, action_id)
        return
    if operation.action == "on":
        _record_unfencing(sim, dc, target, transition, action_id)
    confirm(sim, dc, transition, action_id)
    run = get_controller(sim, dc).run
    was_last_action = run is not None and len(run.confirmed) == len(run.graph.actions)
    if was_last_action:
        abort(sim, dc, "Resource state removal")  # The target's unmanaged resources can now start elsewhere.


def _record_unfencing(sim: Simulation, dc: str, target: str, transition: int, action_id: int) -> None:
    """Store when a node was unfenced, and the digests of its devices' parameters.

    The scheduler requests unfencing again only if the parameters change (`tengine_stonith_callback` in
    daemons/controld/controld_fencing.c).
    """
    run = get_controller(sim, dc).run
    if run is None or run.number != transition or action_id not in run.graph.actions:
        return
    attributes.update(sim, dc, target, "#node-unfenced", str(int(sim.now)))
    meta = run.graph.actions[action_id].attributes
    for name in ("digests_all", "digests_secure"):
        attributes.update(sim, dc, target, f"#{name.replace('_', '-')}", meta.get(f"CRM_meta_{name}"))


def _handle_failure(sim: Simulation, dc: str, operation: FenceOperation, transition: int, action: int) -> None:
    """Retry failed fencing, unless there is no suitable device or it has failed too often."""
    target = operation.target
    failures = get_controller(sim, dc).fence_failures.get(target, 0) + 1
    _set_failure_count(sim, dc, target, failures)
    limit = get_cluster_option(sim, dc, "stonith-max-attempts")
    max_attempts = int(limit) if is_number(limit) else DEFAULT_ATTEMPTS
    has_no_device = operation.reason == NO_DEVICE
    has_failed_too_often = failures >= max_attempts
    gives_up = has_no_device or has_failed_too_often
    remark = " and giving up for now" if has_no_device else ""
    text = f"Fence operation for {target} failed: {operation.reason or GAVE_UP} (aborting transition{remark})"
    log(sim, dc, "tengine_stonith_callback", text, "warning" if gives_up else "notice")
    if has_failed_too_often:
        log(sim, dc, "too_many_st_failures", f"Too many failures ({failures}) to fence {target}, giving up", "warning")
    confirm(sim, dc, transition, action, failed=True)
    _stop_transition(sim, dc, restart=not gives_up)
    if has_failed_too_often and not get_controller(sim, dc).recheck:
        schedule_recheck(sim, dc)  # Each recheck makes one more attempt.


def _stop_transition(sim: Simulation, dc: str, *, restart: bool) -> None:
    """End the transition. Unless `restart` is true, the scheduler does not run until another event triggers it."""
    if restart:
        abort(sim, dc, "Stonith failed")
        return
    run = get_controller(sim, dc).run
    if run is not None and not run.aborted:
        log(sim, dc, "abort_transition_graph", f"Transition {run.number} aborted: Stonith failed", "notice")
        # Calling `abort` would run the scheduler again. Without open synapses, the transition just ends.
        set_controller(sim, dc, run=replace(run, open=frozenset()))


def _set_failure_count(sim: Simulation, dc: str, target: str, failures: int) -> None:
    """Store how often in a row the fencing of a target has failed."""
    known = {name: count for name, count in get_controller(sim, dc).fence_failures.items() if name != target}
    set_controller(sim, dc, fence_failures={**known, target: failures} if failures else known)


def mark_node_down(sim: Simulation, dc: str, target: str) -> None:
    """Set the state of a fenced node to down, and delete its history and its transient attributes."""
    if sim.stacks[dc].cib is None:
        return
    if record_fencing(sim, dc, target):  # The target is a Pacemaker Remote node.
        return
    node_id = _find_node_id(sim, dc, target)
    if not node_id:
        return
    down_state: dict[str, str | None] = {"uname": target, "crm-debug-origin": "send_stonith_update"}
    absent = "0" if sim.dialect.records_membership_time else "false"
    offline = "0" if sim.dialect.records_membership_time else "offline"
    down_state |= {"in_ccm": absent, "crmd": offline, "join": "down", "expected": "down"}

    def edit(section: Element) -> Element:
        section = status_edits.put_state(section, node_id, down_state)
        section = status_edits.put_section(section, node_id, "lrm", None)
        return status_edits.put_section(section, node_id, "transient_attributes", None)

    update_status(sim, dc, edit)


def _find_node_id(sim: Simulation, dc: str, target: str) -> str:
    """Return the id of a node in the configuration; "" if the cluster does not know the node."""
    nodes = get_cib(sim, dc).nodes.children
    return next((element.id for element in nodes if element.get("uname") == target), "")


def _handle_own_fencing(sim: Simulation, operation: FenceOperation) -> None:
    """Take a running node out of the cluster after it is notified that it has been fenced.

    Other nodes have already taken over its resources, so Pacemaker exits immediately without stopping them. With
    fence-reaction=panic, the machine resets itself instead.
    """
    node = operation.target
    by = operation.delegate or "the cluster"
    log(sim, node, "handle_fence_notification", f"We were allegedly just fenced by {by} for the cluster!", "crit")
    text = f"{node} was declared fenced while still running and left the cluster"
    sim.record(FencedAliveRecord(sim.time, node, text, target=node))
    if get_cluster_option(sim, node, "fence-reaction") == "panic":
        sim.schedule(0, events.SelfFenceDue(sim.machines[node].booted), node)
    else:
        sim.schedule(0, events.FatalExitDue(), node)


@on(events.FatalExitDue)
def leave(sim: Simulation, event: ScheduledEvent[events.FatalExitDue]) -> None:
    """Terminate all Pacemaker daemons, leaving the resources running."""
    launcher = sim.stacks[event.node].launcher
    if launcher is None:
        return
    for role in ("controld", "schedulerd", "attrd", "execd", "fenced", "based"):
        stack = sim.stacks[event.node]
        # A pacemakerd that is stopping does not respawn its children.
        if stack.launcher is not None:
            sim.stacks[event.node] = replace(stack, launcher=replace(stack.launcher, stopping=True))
        pid = launcher.children.get(role)
        if pid:
            finish(sim, event.node, pid, ENDED_BY_FENCING)
    finish(sim, event.node, launcher.pid, ENDED_BY_FENCING)


@on(events.SelfFenceDue)
def panic(sim: Simulation, event: ScheduledEvent[events.SelfFenceDue]) -> None:
    """Reset the machine."""
    machine = sim.machines[event.node]
    if machine.on and machine.booted == event.data.booted:
        sim.record(PanicRecord(sim.time, event.node, f"{event.node} reset itself because it was fenced"))
        power_reset(sim, event.node)


def _defer_cleanup(sim: Simulation, node: str, target: str) -> None:
    """Remember in each controller a node that was fenced without a DC to record it, so that the next DC does."""
    for name in list_controllers(sim, node):
        known = get_controller(sim, name).nodes_to_clean
        set_controller(sim, name, nodes_to_clean=known | {target})


@on(events.JoinRoundEndDue)
def clean_up(sim: Simulation, event: ScheduledEvent[events.JoinRoundEndDue]) -> None:
    """Record in the CIB the nodes that were fenced before the new DC was elected."""
    dc = event.node
    if not is_dc(sim, dc):
        return
    for target in sorted(get_controller(sim, dc).nodes_to_clean):
        if target not in list_controllers(sim, dc):
            mark_node_down(sim, dc, target)
    set_controller(sim, dc, nodes_to_clean=frozenset())
