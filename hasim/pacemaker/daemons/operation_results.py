"""How the DC evaluates the results of operations: confirmed actions, failures, fail counts."""

from __future__ import annotations

from hasim.cib.value_parsing import is_true
from hasim.linux.events import ProcessEnded
from hasim.linux.mutable_world import on
from hasim.linux.process import KILL
from hasim.linux.services.httpd import PROCESS_NAMES
from hasim.linux.world import ScheduledEvent
from hasim.pacemaker import events
from hasim.pacemaker.backlog import defer, is_frozen, requires
from hasim.pacemaker.daemon_state import OperationRequest, get_controller
from hasim.pacemaker.daemons import attributes
from hasim.pacemaker.daemons.attributes import FAIL_COUNT, LAST_FAILURE
from hasim.pacemaker.daemons.blocked_requests import wait_for_attrd
from hasim.pacemaker.daemons.controller import find_dc, get_cluster_option, is_dc, list_event_dc, log
from hasim.pacemaker.daemons.executor import OperationResult
from hasim.pacemaker.daemons.operation_history import describe_rc, is_failure
from hasim.pacemaker.daemons.transition_engine import abort, confirm, schedule_recheck
from hasim.pacemaker.records import KillRecord
from hasim.pacemaker.remote.router_node import find_router_node
from hasim.pacemaker.world import MutableCluster

COUNTED = frozenset({"promote", "demote", "migrate_to", "migrate_from", "asyncmon"})
"""Operations whose failures add one to the fail count, besides recurring ones."""


@on(events.OperationResultRecorded)
@requires("controld", "based", nodes=list_event_dc)
def process_result(stage: MutableCluster, event: ScheduledEvent[events.OperationResultRecorded]) -> None:
    """Evaluate a result that has been written to the CIB."""
    node, outcome = event.node, event.data.result
    dc = find_dc(stage, event.data.host or find_router_node(stage, node))
    if not dc:
        return
    request = outcome.request
    if is_frozen(stage, dc, "attrd") and is_failure(outcome) and _change(stage, dc, request):
        wait_for_attrd(stage, dc)
        defer(stage, process_result, event)
        return
    action, transition, _, uuid = request.key.split(":", 3)
    controller = get_controller(stage, dc)
    run = controller.run
    current = run is not None and uuid == controller.uuid and int(transition) == run.number
    if current and outcome.repeat:
        # The DC ignores further results of a confirmed action until its transition ends (`process_graph_event`), so
        # there is no fail count, and only the next run of the scheduler sees the change.
        if not controller.recheck:
            schedule_recheck(stage, dc)
        return
    current = current and run is not None and int(action) not in run.confirmed
    bad = is_failure(outcome)
    ignored = current and request.meta.get("CRM_meta_on_fail") == "ignore"
    if bad:
        _log_unexpected(stage, dc, node, outcome, "" if current else "arrived after initial scheduling")
        count_failure(stage, dc, node, request, noted_only=ignored)
    if current and bad and not ignored:
        abort(stage, dc, "Event failed")
        confirm(stage, dc, int(transition), int(action), failed=True)
    elif current:
        confirm(stage, dc, int(transition), int(action))
    else:
        abort(stage, dc, "Change in recurring result" if request.interval else "Inactive graph")


def _log_unexpected(stage: MutableCluster, dc: str, node: str, outcome: OperationResult, event: str) -> None:
    request = outcome.request
    action, transition, _ = request.key.split(":", 2)
    what = f"Transition {transition} action {action} ({request.name} on {node})"
    text = f"{what}: expected '{describe_rc(request.target)}' but got '{describe_rc(outcome.rc)}'"
    end = f"target-rc={request.target} rc={outcome.rc} call-id={request.call}" + (f" event='{event}'" if event else "")
    log(stage, dc, "process_graph_event", f"{text} | {end}")


def count_failure(
    stage: MutableCluster, dc: str, node: str, request: OperationRequest, *, noted_only: bool = False
) -> None:
    """Increase the fail count for a failed operation; an unexpected probe result does not count.

    With `noted_only`, only the time of the failure is stored. This is used for a failure with on-fail=ignore during its
    transition. (Failures that a recurring monitor finds later are counted, regardless of on-fail.)
    """
    change = _change(stage, dc, request)
    if not change:
        return
    suffix = f"{request.resource}#{request.operation}_{request.interval}"
    attributes.update(stage, dc, node, LAST_FAILURE + suffix, str(int(stage.now)))
    if not noted_only:
        attributes.update(stage, dc, node, FAIL_COUNT + suffix, change, cause="failure")


def _change(stage: MutableCluster, dc: str, request: OperationRequest) -> str:
    if request.operation == "stop":
        return "INFINITY"
    if request.operation == "start":
        return "INFINITY" if is_true(get_cluster_option(stage, dc, "start-failure-is-fatal", "true")) else "value++"
    if request.operation == "asyncmon" and stage.dialect.counts_reported_failures_twice:
        return "value+=2"  # 2.1 counts this failure twice
    return "value++" if request.interval or request.operation in COUNTED else ""


@on(events.AttributeWritten)
def on_attribute_change(stage: MutableCluster, event: ScheduledEvent[events.AttributeWritten]) -> None:
    """Run the scheduler again after a transient attribute has changed in the CIB."""
    dc = find_dc(stage, event.node)
    if dc:
        abort(stage, dc, "Transient attribute change")


PROPERTIES_DELAY = 1000
"""Time in ms from a change of cluster properties to the run of the scheduler, when all daemons have the new values."""


@on(events.ConfigurationChanged)
def on_configuration_change(stage: MutableCluster, event: ScheduledEvent[events.ConfigurationChanged]) -> None:
    """Run the scheduler again after a change of the configuration."""
    dc = find_dc(stage, event.node)
    if dc:
        delay = PROPERTIES_DELAY if event.data.properties else 15
        abort(stage, dc, "Configuration change", delay=delay)


@on(events.StatusChanged)
def on_status_change(stage: MutableCluster, event: ScheduledEvent[events.StatusChanged]) -> None:
    """Run the scheduler again after a tool has changed the status section."""
    dc = find_dc(stage, event.node)
    if dc:
        abort(stage, dc, "Status change")


@on(events.RecheckDue)
def on_recheck(stage: MutableCluster, event: ScheduledEvent[events.RecheckDue]) -> None:
    """Run the scheduler again because time has passed: a failure may have expired, a rule's date may have come."""
    controller = stage.stacks[event.node].controller
    if controller and controller.recheck == event.number and is_dc(stage, event.node):
        abort(stage, event.node, "Cluster recheck", delay=0)


@on(ProcessEnded)
def on_service_killed(stage: MutableCluster, event: ScheduledEvent[ProcessEnded]) -> None:
    """Record that a process of a web server was killed."""
    process = event.data.process
    if event.data.signal == KILL and process.name in PROCESS_NAMES and process.parent == 1:
        stage.record(
            KillRecord(
                stage.time,
                event.node,
                f"{process.name} on {event.node} was killed (PID {process.pid})",
                process=process.name,
                pid=process.pid,
            )
        )
