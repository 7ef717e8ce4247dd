"""Evaluate operation results on the DC, confirming actions and counting failures."""

from hasim.core.failcount import LAST_FAILURE_PREFIX, format_name, is_counted_failure, is_fatal_failure
from hasim.core.properties import get_flag
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.events import ProcessEnded
from hasim.simulator.linux.process import KILL
from hasim.simulator.linux.services.httpd import PROCESS_NAMES
from hasim.simulator.stack.daemons import attributes, events
from hasim.simulator.stack.daemons.backlog import defer, is_frozen, requires
from hasim.simulator.stack.daemons.blocked_requests import wait_for_attrd
from hasim.simulator.stack.daemons.controller import (
    find_dc,
    is_dc,
    list_event_dc,
    log,
    read_cluster_options,
)
from hasim.simulator.stack.daemons.daemon_state import OperationRequest, get_controller
from hasim.simulator.stack.daemons.executor import OperationResult
from hasim.simulator.stack.daemons.operation_history import describe_rc, is_failure
from hasim.simulator.stack.daemons.transition_engine import (
    SCHEDULER_DELAY_MS,
    abort,
    confirm,
    schedule_recheck,
    skip_idle_rechecks,
)
from hasim.simulator.stack.remote.router_node import find_router_node
from hasim.simulator.stack.status.records import CrashRecord, KillRecord
from hasim.simulator.stack.world import Simulation


@on(events.OperationResultRecorded)
@requires("controld", "based", nodes=list_event_dc)
def process_result(sim: Simulation, event: ScheduledEvent[events.OperationResultRecorded]) -> None:
    """Evaluate a result that has been written to the CIB."""
    node, outcome = event.node, event.data.result
    dc = find_dc(sim, event.data.host or find_router_node(sim, node))
    if not dc:
        return
    request = outcome.request
    if is_frozen(sim, dc, "attrd") and is_failure(outcome) and _get_fail_count_update(sim, dc, request):
        # Counting the failure needs the attribute daemon.
        wait_for_attrd(sim, dc)
        defer(sim, process_result, event)
        return
    _match_to_transition(sim, dc, node, outcome)


def _match_to_transition(sim: Simulation, dc: str, node: str, outcome: OperationResult) -> None:
    """Confirm the action that waits for a result. A failure or an unplanned result calls for a new transition."""
    request = outcome.request
    action_id, transition, _, dc_uuid = request.key.split(":", 3)
    controller = get_controller(sim, dc)
    run = controller.run
    is_from_current_transition = run is not None and dc_uuid == controller.uuid and int(transition) == run.number
    if is_from_current_transition and outcome.repeat:
        # The DC ignores further results of a confirmed action until its transition ends (`process_graph_event`), so
        # there is no fail count, and only the next run of the scheduler sees the change.
        if not controller.recheck:
            schedule_recheck(sim, dc)
        return
    is_awaited = is_from_current_transition and run is not None and int(action_id) not in run.confirmed
    # A notification always counts as successful (`pcmk__create_history_xml`). Otherwise, it would be repeated forever.
    has_failed = is_failure(outcome) and request.operation != "notify"
    is_ignored = is_awaited and request.meta.get("CRM_meta_on_fail") == "ignore"
    if has_failed:
        _log_unexpected(sim, dc, node, outcome, is_awaited=is_awaited)
        count_failure(sim, dc, node, request, time_only=is_ignored)
    if is_awaited and has_failed and not is_ignored:
        abort(sim, dc, "Event failed")
        confirm(sim, dc, int(transition), int(action_id), failed=True)
    elif is_awaited:
        confirm(sim, dc, int(transition), int(action_id))
    else:
        abort(sim, dc, "Change in recurring result" if request.interval else "Inactive graph")


def _log_unexpected(sim: Simulation, dc: str, node: str, outcome: OperationResult, *, is_awaited: bool) -> None:
    """Log a failed operation. `is_awaited` means that the current transition was waiting for its result."""
    request = outcome.request
    action, transition, _ = request.key.split(":", 2)
    what = f"Transition {transition} action {action} ({request.name} on {node})"
    text = f"{what}: expected '{describe_rc(request.target)}' but got '{describe_rc(outcome.rc)}'"
    details = f"target-rc={request.target} rc={outcome.rc} call-id={request.call}"
    if not is_awaited:
        details += " event='arrived after initial scheduling'"
    log(sim, dc, "process_graph_event", f"{text} | {details}")


def count_failure(sim: Simulation, dc: str, node: str, request: OperationRequest, *, time_only: bool = False) -> None:
    """Increase the fail count for a failed operation; an unexpected probe result does not count.

    With `time_only`, only the time of the failure is stored. This is used for a failure with on-fail=ignore during its
    transition. (Failures that a recurring monitor finds later are counted, regardless of on-fail.)
    """
    change = _get_fail_count_update(sim, dc, request)
    if not change:
        return
    key = request.resource, request.operation, request.interval
    attributes.update(sim, dc, node, format_name(*key, prefix=LAST_FAILURE_PREFIX), str(int(sim.now)))
    if not time_only:
        attributes.update(sim, dc, node, format_name(*key), change, cause="failure")


def _get_fail_count_update(sim: Simulation, dc: str, request: OperationRequest) -> str:
    """Return the attribute value that counts a failure of this operation, or "" if it does not count."""
    start_failure_is_fatal = get_flag(read_cluster_options(sim, dc), "start-failure-is-fatal")
    if is_fatal_failure(request.operation, start_failure_is_fatal=start_failure_is_fatal):
        return "INFINITY"
    if request.operation == "asyncmon" and sim.dialect.counts_reported_failures_twice:
        return "value+=2"  # Pacemaker 2.1 counts this failure twice.
    return "value++" if is_counted_failure(request.operation, request.interval) else ""


@on(events.AttributeWritten)
def on_attribute_change(sim: Simulation, event: ScheduledEvent[events.AttributeWritten]) -> None:
    """Run the scheduler again after a transient attribute has changed in the CIB."""
    dc = find_dc(sim, event.node)
    if dc:
        abort(sim, dc, "Transient attribute change")


PROPERTIES_DELAY_MS = 1000
"""Time in ms from a change of cluster properties until the scheduler runs, which lets all daemons read the change."""


@on(events.ConfigurationChanged)
def on_configuration_change(sim: Simulation, event: ScheduledEvent[events.ConfigurationChanged]) -> None:
    """Run the scheduler again after a change of the configuration."""
    dc = find_dc(sim, event.node)
    if dc:
        delay = PROPERTIES_DELAY_MS if event.data.properties else SCHEDULER_DELAY_MS
        abort(sim, dc, "Configuration change", delay=delay)


@on(events.StatusChanged)
def on_status_change(sim: Simulation, event: ScheduledEvent[events.StatusChanged]) -> None:
    """Run the scheduler again after a tool has changed the status section."""
    dc = find_dc(sim, event.node)
    if dc:
        abort(sim, dc, "Status change")


@on(events.RecheckDue)
def on_recheck(sim: Simulation, event: ScheduledEvent[events.RecheckDue]) -> None:
    """Rerun the scheduler when the recheck timer expires, because failures and date rules depend on time."""
    controller = sim.stacks[event.node].controller
    is_current = controller and controller.recheck == event.number and is_dc(sim, event.node)
    if is_current and not skip_idle_rechecks(sim, event.node):
        abort(sim, event.node, "Cluster recheck", delay=0, adds_transition_delay=False)


@on(ProcessEnded)
def on_service_killed(sim: Simulation, event: ScheduledEvent[ProcessEnded]) -> None:
    """Record that a process of a web server was killed, unless a crash loop has just recorded it."""
    last = sim.records[-1] if sim.records else None
    if isinstance(last, CrashRecord) and (last.time, last.node) == (sim.time, event.node):
        return
    process = event.data.process
    unit = sim.machines[event.node].units.get(process.unit)
    is_leftover = unit is not None and unit.active != "active" and process.user != "root"  # systemd removes workers.
    is_child_of_init = process.parent == 1  # This excludes the workers of a running server.
    if event.data.signal == KILL and process.name in PROCESS_NAMES and is_child_of_init and not is_leftover:
        text = f"{process.name} on {event.node} was killed (PID {process.pid})"
        sim.record(KillRecord(sim.time, event.node, text, process=process.name, pid=process.pid))
