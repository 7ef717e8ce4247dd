"""Alerts: the agents in the CIB's ``alerts`` section, which receive events in ``CRM_alert_...`` variables.

The controller of each node sends alerts about nodes and fencing and about the operations of its own executor; the
attribute daemon that writes to the CIB sends attribute alerts. Without ``select``, an alert receives all but attribute
events. See "Alerts" in Pacemaker Explained, and lib/lrmd/lrmd_alerts.c.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from functools import partial

from hasim.core.cib import Element
from hasim.core.cib.value_parsing import is_true
from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.services.exec_lines import run_command
from hasim.simulator.linux.time_formats import to_local_time
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.daemon_log import log_pacemaker
from hasim.simulator.stack.daemons.daemon_state import update_stack
from hasim.simulator.stack.daemons.executor import CANCELED, INSUFFICIENT_PRIVILEGES, OperationResult
from hasim.simulator.stack.daemons.operation_history import describe_rc
from hasim.simulator.stack.daemons.pacemakerd import daemon_name
from hasim.simulator.stack.fencing.state import FenceOperation, FencePhase
from hasim.simulator.stack.world import Simulation

ALERT_DELAY_MS = 10
"""Time in ms from an event until its alert agent runs."""
DEFAULT_TIMESTAMP_FORMAT = "%H:%M:%S.%06N"
"""Default of the meta-attribute timestamp-format, for CRM_alert_timestamp."""
DEFAULT_ALERT_KINDS = frozenset({"nodes", "fencing", "resources"})
"""The kinds of events that an alert without ``select`` receives."""
STATUSES = {CANCELED: "Cancelled", ExecutionStatus.TIMEOUT: "Timed Out", ExecutionStatus.NOT_INSTALLED: "Not installed"}


@dataclass(frozen=True, slots=True)
class Alert:
    """An alert agent, the event types (``kinds``) that trigger it, and at most one recipient."""

    id: str
    path: str
    recipient: str
    kinds: frozenset[str]
    attributes: frozenset[str]
    environment: Mapping[str, str]
    timestamp: str


def read_alerts(sim: Simulation, node: str) -> Iterator[Alert]:
    """Yield the enabled alerts in a node's CIB, once for each recipient."""
    cib = sim.stacks[node].cib
    section = cib.configuration.first("alerts") if cib is not None else None
    if section is None:
        return
    for alert in section.all("alert"):
        meta, variables = _read_nvpairs(alert, "meta_attributes"), _read_nvpairs(alert, "instance_attributes")
        kinds, attribute_names = _read_selection(alert)
        # An alert without recipients still runs once. A recipient's settings override those of its alert.
        for recipient in alert.all("recipient") or [Element("recipient")]:
            options = meta | _read_nvpairs(recipient, "meta_attributes")
            environment = variables | _read_nvpairs(recipient, "instance_attributes")
            if is_true(options.get("enabled", "true")):
                path, address = alert.get("path") or "", recipient.get("value") or ""
                time_format = options.get("timestamp-format", DEFAULT_TIMESTAMP_FORMAT)
                yield Alert(alert.id, path, address, kinds, attribute_names, environment, time_format)


def _read_nvpairs(element: Element, tag: str) -> dict[str, str]:
    pairs = (pair for block in element.all(tag) for pair in block.all("nvpair"))
    return {pair.get("name") or "": pair.get("value") or "" for pair in pairs}


def _read_selection(alert: Element) -> tuple[frozenset[str], frozenset[str]]:
    """Return the event kinds that an alert selects, and the attribute names that it is limited to, if any."""
    select = alert.first("select")
    if select is None:
        return DEFAULT_ALERT_KINDS, frozenset()
    kinds = frozenset(child.tag.removeprefix("select_") for child in select.children)
    chosen = select.first("select_attributes")
    names = (child.get("name") or "" for child in chosen.all("attribute")) if chosen is not None else ()
    return kinds or DEFAULT_ALERT_KINDS, frozenset(names)


def send(sim: Simulation, node: str, kind: str, values: Mapping[str, object], attribute: str = "") -> None:
    """Run every alert that selects this kind of event, using the node's executor.

    `values` become ``CRM_alert_...`` variables. `attribute` names the changed attribute of an attribute event.
    """
    for alert in read_alerts(sim, node):
        executor = sim.stacks[node].executor
        if executor is None or kind not in alert.kinds:
            continue
        selects_other_attributes = alert.attributes and attribute not in alert.attributes
        if attribute and selects_other_attributes:
            continue
        sequence = executor.alerts + 1
        update_stack(sim, node, executor=replace(executor, alerts=sequence))
        fields = {
            "kind": {"nodes": "node", "resources": "resource", "attributes": "attribute"}.get(kind, kind),
            "version": sim.machines[node].packages.get("pacemaker", "2").partition("-")[0],
            "node_sequence": sequence,
            "timestamp": _format_time(sim, alert.timestamp),
            "timestamp_epoch": int(sim.now),
            "timestamp_usec": int(sim.now * 1000) % 1000 * 1000,
            **({"recipient": alert.recipient} if alert.recipient else {}),
            **values,
        }
        variables = {f"CRM_alert_{name}": str(value) for name, value in fields.items()}
        sim.schedule(
            ALERT_DELAY_MS,
            events.AlertDue(alert=alert.id, path=alert.path, variables={**alert.environment, **variables}),
            node,
        )


def _format_time(sim: Simulation, form: str) -> str:
    """Format the current time as date(1) does, with %N for nanoseconds and %06N for microseconds."""
    moment = to_local_time(sim.now, sim.timezone)
    micro = f"{moment.microsecond:06d}"
    return moment.strftime(form.replace("%06N", micro).replace("%03N", micro[:3]).replace("%N", f"{micro}000"))


@on(events.AlertDue)
def run(sim: Simulation, event: ScheduledEvent[events.AlertDue]) -> None:
    """Run an alert agent as hacluster. If it fails, the only effect is in the logs, as in Pacemaker 2.1.5."""
    node, alert_id, path = event.node, event.data.alert, event.data.path
    machine, executor = sim.machines[node], sim.stacks[node].executor
    if not machine.on or executor is None:
        return
    daemon, agent_pid = daemon_name(sim.dialect, "execd"), machine.processes.next_pid
    log = partial(log_pacemaker, sim, node, daemon, executor.pid)
    agent_file = machine.files.find(path)
    if agent_file is None:
        log("alert_complete", f"Could not send alert: Not installed ({path}: No such file or directory)")
        return
    if machine.files.is_file(path) and agent_file.is_executable and machine.lets_hacluster_run(path):
        result = run_command(sim, node, (path,), {**event.data.variables, "USER": "hacluster"})
        status, stderr = result.status, result.stderr
    else:
        # The child process reports this, and only to the system log.
        syslog(sim, node, daemon, f" error: Unable to execute {alert_id}: Permission denied", agent_pid)
        status, stderr = INSUFFICIENT_PRIVILEGES, ""
    for line in stderr.splitlines():
        log("log_op_output", f"{alert_id}[{agent_pid}] error output [ {line} ]", "info")
    if status:
        log("alert_complete", f"Alert [{agent_pid}] completed but exited with status {status}")


@on(events.MembershipChanged)
def _alert_membership(sim: Simulation, event: ScheduledEvent[events.MembershipChanged]) -> None:
    """Send alerts about nodes that joined or were lost, on each node that sees the change."""
    corosync = sim.stacks[event.node].corosync
    if sim.stacks[event.node].controller is None or corosync is None:
        return
    for names, state in ((event.data.left, "lost"), (event.data.joined, "member")):
        for name in names:
            node_id = corosync.seen[name].node_id if name in corosync.seen else 0
            send(sim, event.node, "nodes", {"node": name, "nodeid": node_id, "desc": state})


@on(events.OperationCompleted)
def _alert_operation(sim: Simulation, event: ScheduledEvent[events.OperationCompleted]) -> None:
    """Send alerts about the result of an operation, except for probes with the expected result."""
    result: OperationResult = event.data.result
    request = result.request
    if request.is_probe and result.rc == request.target:
        return
    is_done = result.status == ExecutionStatus.DONE
    description = describe_rc(result.rc) if is_done else STATUSES.get(result.status, "Error")
    values = {
        "node": event.node,
        "rsc": request.resource,
        "task": request.operation,
        "interval": request.interval,
        "desc": description,
        "status": result.status,
        "rc": result.rc,
        "target_rc": request.target,
        "exec_time": result.exec_ms,
    }
    send(sim, event.node, "resources", values)


@on(events.FencingEnded)
def _alert_fencing(sim: Simulation, event: ScheduledEvent[events.FencingEnded]) -> None:
    """Send alerts about a fencing result, on every node that receives it."""
    operation: FenceOperation = event.data.operation
    corosync = sim.stacks[event.node].corosync
    if corosync is None:
        return
    has_succeeded = operation.phase is FencePhase.DONE
    outcome = "OK" if has_succeeded else operation.reason
    by = f"{operation.delegate or '<no-one>'} for {operation.client}@{operation.origin}"
    text = f"Operation {operation.action} of {operation.target} by {by}: {outcome} (ref={operation.id})"
    values = {
        "node": operation.target,
        "task": operation.action,
        "desc": text,
        "rc": 0 if has_succeeded else 1,
    }
    for name in corosync.members:
        if sim.stacks[name].controller is not None:
            send(sim, name, "fencing", values)


@on(events.AttributeWritten)
def _alert_attribute(sim: Simulation, event: ScheduledEvent[events.AttributeWritten]) -> None:
    """Send alerts about attributes that were written to the CIB."""
    corosync = sim.stacks[event.node].corosync
    name = event.data.name
    for node, text in event.data.changes.items():
        node_id = corosync.seen[node].node_id if corosync and node in corosync.seen else 0
        values = {"node": node, "nodeid": node_id, "attribute_name": name, "attribute_value": text or ""}
        send(sim, event.node, "attributes", values, name)
