"""Log lines about a decision: problems, actions, the input file, and transitions whose actions wait for each other."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from hasim.cib.duration import parse_duration
from hasim.linux.fast_replace import replace
from hasim.linux.time_formats import MONTHS, to_local_time
from hasim.pacemaker.daemon_log import log_pacemaker
from hasim.pacemaker.daemon_state import ActiveTransition, update_stack
from hasim.pacemaker.daemons.controller import log
from hasim.pacemaker.daemons.operation_history import describe_rc
from hasim.pacemaker.daemons.pacemakerd import daemon_name, get_child_pid
from hasim.pacemaker.scheduler.decide import Decision
from hasim.pacemaker.scheduler.history.failcount import fail_count
from hasim.pacemaker.scheduler.roles import MultipleActive
from hasim.pacemaker.scheduler.summary_text import column_widths, summary_lines
from hasim.pacemaker.scheduler.transition import Synapse
from hasim.pacemaker.scheduler.working_set import FailedOperation, WorkingSet
from hasim.pacemaker.world import MutableCluster

if TYPE_CHECKING:
    from hasim.pacemaker.world import MutableCluster


def log_decision(stage: MutableCluster, dc: str, decision: Decision, end: str) -> None:
    """Write all log lines about a decision in the real order; ``end`` is the last one, with number and input file."""
    if not stage.logs:
        return
    cluster, launcher = decision.cluster, stage.stacks[dc].launcher
    careless = not (cluster.options.fencing_enabled and cluster.options.startup_fencing)
    if careless and launcher and launcher.columns[0] != get_child_pid(stage, dc, "schedulerd"):
        _write(stage, dc, "unpack_config", "Blind faith: not fencing unseen nodes", "warning")  # once per process
    if cluster.options.no_quorum_policy == "ignore":
        _write(stage, dc, "unpack_config", "On loss of quorum: Ignore")
    elif not cluster.quorate:
        text = "Fencing and resource management disabled due to lack of quorum"
        _write(stage, dc, "cluster_status", text, "warning")
    for failure in cluster.failures:
        _write(stage, dc, "unpack_rsc_op_failure", _format_failure(stage, failure), "warning")
    for text in _format_thresholds(cluster):
        _write(stage, dc, "pcmk__threshold_reached", text, "warning")
    for text in _format_multiple_active(cluster):
        _write(stage, dc, "pcmk__primitive_create_actions", text, "error")
    for line in summary_lines(decision.summary, _update_column_widths(stage, dc, decision)):
        _write(stage, dc, "log_list_item", f"Actions: {line}")
    _write(stage, dc, "pcmk__log_transition_summary", end)


def _update_column_widths(stage: MutableCluster, dc: str, decision: Decision) -> tuple[int, int]:
    """Return the widths of the columns; a running scheduler only ever makes them wider."""
    launcher, pid = stage.stacks[dc].launcher, get_child_pid(stage, dc, "schedulerd")
    known = launcher.columns[1:] if launcher and launcher.columns[0] == pid else (5, 5)
    widths = column_widths(decision.summary, known)
    if launcher and (pid, *widths) != launcher.columns:
        update_stack(stage, dc, launcher=replace(launcher, columns=(pid, *widths)))
    return widths


_OLD = {
    "unpack_rsc_op_failure": "unpack_rsc_op_failure",
    "pcmk__threshold_reached": "check_migration_threshold",
    "log_list_item": "LogAction",
    "pcmk__log_transition_summary": "process_pe_message",
}
"""The names that functions had in dialect 1.1, where they differ."""


def _write(stage: MutableCluster, dc: str, function: str, text: str, severity: str = "notice") -> None:
    name, pid = daemon_name(stage.dialect, "schedulerd"), get_child_pid(stage, dc, "schedulerd")
    if stage.dialect.has_early_daemons:
        function, text = _OLD.get(function, function), text.replace("Actions:", " *")
    log_pacemaker(stage, dc, name, pid, function, text, severity)


def _format_failure(stage: MutableCluster, failure: FailedOperation) -> str:
    """Return the log line about a failed operation in the history."""
    element = failure.element
    attributes = element.attributes if element is not None else {}
    moment = to_local_time(int(attributes.get("last-rc-change", "0")), stage.timezone)
    when = f"{MONTHS[moment.month - 1]} {moment.day:02d} {moment:%H:%M:%S %Y}"
    rc, reason = attributes.get("rc-code", "1"), attributes.get("exit-reason", "")
    outcome = describe_rc(int(rc)) + (f": {reason}" if reason else "")
    operation, interval = attributes.get("operation", ""), attributes.get("interval", "0")
    operation = "probe" if operation == "monitor" and interval == "0" else operation
    what = f"{operation} of {failure.resource.name} on {failure.node.name}"
    return f"Unexpected result ({outcome}) was recorded for {what} at {when} | rc={rc} id={attributes.get('id', '')}"


def _format_thresholds(cluster: WorkingSet) -> Iterator[str]:
    """Return the log lines about resources that have reached their migration threshold on a node."""
    for leaf in cluster.leaves():
        for node in cluster.nodes if leaf.migration_threshold > 0 else ():
            count = fail_count(leaf, node).count
            if count >= leaf.migration_threshold:
                why = "due to reaching migration threshold (clean up resource to allow again)"
                end = f"failures={count} migration-threshold={leaf.migration_threshold}"
                yield f"{leaf.name} cannot run on {node.name} {why}| {end}"


def _format_multiple_active(cluster: WorkingSet) -> Iterator[str]:
    """Return the log lines about resources that run on several nodes although they must run on one."""
    for leaf in cluster.leaves():
        places = [node for node in leaf.active_on if node.online and not node.unclean]
        if len(places) > 1 and leaf.managed and leaf.multiple_active is MultipleActive.STOP_START:
            if leaf.partial_source is None and leaf.partial_target is None:
                text = f"{leaf.agent_class} resource {leaf.name} might be active on {len(places)} nodes"
                yield f"{text} (attempting recovery)"


_KINDS = {"rsc_op": "resource", "pseudo_event": "pseudo", "crm_event": "cluster"}


def log_terminated(stage: MutableCluster, dc: str, run: ActiveTransition) -> None:
    """Log that the transition has failed, and list its actions with their inputs.

    Corresponds to `te_graph_trigger` and `pcmk__log_graph`. The different format of Pacemaker 1.1 is not
    modelled.
    """
    log(stage, dc, "te_graph_trigger", "Transition failed: terminated", "warning")
    if stage.dialect.has_early_daemons:
        return
    attributes = run.graph.attributes
    limits = f"batch-limit={attributes.get('batch-limit', '0')} jobs, "
    limits += f"network-delay={parse_duration(attributes.get('network-delay', '60s'))}ms"
    log(stage, dc, "pcmk__log_graph", f"Graph {run.number} with {len(run.graph.actions)} actions: {limits}")
    for synapse in run.graph.synapses:
        for line in _format_synapses(synapse, run):
            log(stage, dc, "log_synapse_action", line)


def _format_synapses(synapse: Synapse, run: ActiveTransition) -> Iterator[str]:
    waiting = " ".join(str(input_id) for input_id in synapse.inputs if input_id not in run.confirmed) or "none"
    for action in synapse.actions:
        state = "Completed" if action.id in run.confirmed else "Pending"
        what = f"{state} {_KINDS[action.kind]} op {action.operation_key}"
        where = f" on {action.node}" if action.node else ""
        yield f"[Action {action.id:4}]: {what:<50}{where} (priority: {synapse.priority}, waiting: {waiting})"
