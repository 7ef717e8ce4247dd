"""Scheduler log messages about problems, actions, input files, and deadlocked transitions."""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from hasim.core.cib.duration import parse_duration
from hasim.core.failcount import list_reached_thresholds
from hasim.core.roles import MultipleActive
from hasim.core.scheduler.decision import Decision
from hasim.core.scheduler.diagnostics import (
    NO_FENCE_DEVICE,
    FailureDiagnostic,
    FailureEffect,
    FencingDiagnostic,
    TieDiagnostic,
)
from hasim.core.scheduler.summary import TransitionSummary
from hasim.core.scheduler.summary_text import compute_column_widths, format_summary
from hasim.core.scheduler.transition import Synapse
from hasim.core.scheduler.working_set import WorkingSet
from hasim.simulator.linux.time_formats import MONTHS, to_local_time
from hasim.simulator.stack.agents.ocf import NOT_INSTALLED
from hasim.simulator.stack.daemons.controller import log
from hasim.simulator.stack.daemons.daemon_log import LogMessage, log_pacemaker
from hasim.simulator.stack.daemons.daemon_state import ActiveTransition, update_stack
from hasim.simulator.stack.daemons.operation_history import describe_rc
from hasim.simulator.stack.daemons.pacemakerd import daemon_name, get_child_pid
from hasim.simulator.stack.daemons.unclean_log import format_fencing_reason, format_unclean_nodes
from hasim.simulator.stack.world import Simulation


def choose_input_series(decision: Decision) -> str:
    """Return the series in which the input of a decision is saved: ``pe-error``, ``pe-warn`` or ``pe-input``."""
    cluster = decision.cluster
    effects = (item.effect for item in cluster.diagnostics if isinstance(item, FailureDiagnostic))
    if FailureEffect.UNRECOVERABLE in effects or any(_format_multiple_active(cluster)):
        return "pe-error"
    unclean = any(node.unclean and not node.is_guest for node in cluster.nodes)
    return "pe-warn" if unclean else "pe-input"


_SERIES = {
    "pe-input": ("", "notice"),
    "pe-warn": (" (with warnings)", "warning"),
    "pe-error": (" (with errors)", "error"),
}
"""The text and severity of a decision's final log message, by input series."""
_MIN_COLUMN_WIDTHS = 5, 5


class DecisionLog(NamedTuple):
    """What the scheduler logs about a decision, as far as that does not depend on earlier runs."""

    skips_startup_fencing: bool
    messages: list[LogMessage]
    summary: TransitionSummary
    series: str


def format_decision(sim: Simulation, decision: Decision) -> DecisionLog:
    """Return the log messages of a decision, in the dialect and the time zone of a simulation."""
    options = decision.cluster.options
    skips_startup_fencing = not (options.fencing_enabled and options.startup_fencing)
    messages = list(_format_problems(sim, decision))
    return DecisionLog(skips_startup_fencing, messages, decision.summary, choose_input_series(decision))


def _format_problems(sim: Simulation, decision: Decision) -> Iterator[LogMessage]:
    """Yield the messages that precede the actions, in the same order as Pacemaker."""
    cluster = decision.cluster
    if cluster.options.no_quorum_policy == "ignore":
        yield LogMessage("unpack_config", "On loss of quorum: Ignore")
    elif not cluster.quorate:
        yield LogMessage("cluster_status", "Fencing and resource management disabled due to lack of quorum", "warning")
    if cluster.options.fencing_enabled and not cluster.has_fence_device:
        for text in NO_FENCE_DEVICE:
            yield LogMessage("unpack_resources", text, "error")
    yield from _format_diagnostics(sim, cluster)
    for text in _format_thresholds(cluster):
        yield LogMessage("pcmk__threshold_reached", text, "warning")
    for tie in dict.fromkeys(item for item in cluster.diagnostics if isinstance(item, TieDiagnostic)):
        text = f"Chose {tie.node.name} for {tie.resource.id} from {tie.count} nodes with score INFINITY"
        yield LogMessage("assign_best_node", text, "warning")
    for text in _format_multiple_active(cluster):
        yield LogMessage("pcmk__primitive_create_actions", text, "error")
    yield from format_unclean_nodes(decision, sim.dialect)


def log_decision(sim: Simulation, dc: str, decision: DecisionLog, number: int, source: str) -> None:
    """Log transition ``number``. ``source`` is the path of its input file."""
    if not sim.logs:
        return
    launcher = sim.stacks[dc].launcher
    # The column widths are stored with the PID of the last scheduler that logged a decision.
    is_first_run = launcher and launcher.columns[0] != get_child_pid(sim, dc, "schedulerd")
    if decision.skips_startup_fencing and is_first_run:
        _write(sim, dc, "unpack_config", "Blind faith: not fencing unseen nodes", "warning")
    for message in decision.messages:
        _write(sim, dc, *message)
    for line in format_summary(decision.summary, _update_column_widths(sim, dc, decision.summary)):
        _write(sim, dc, "log_list_item", f"Actions: {line}")
    remark, severity = _SERIES[decision.series]
    text = f"Calculated transition {number}{remark}, saving inputs in {source}"
    _write(sim, dc, "pcmk__log_transition_summary", text, severity)


def _format_diagnostics(sim: Simulation, cluster: WorkingSet) -> Iterator[LogMessage]:
    """Yield the messages about failed operations and the reasons for fencing."""
    for item in cluster.diagnostics:
        if isinstance(item, FencingDiagnostic):
            yield from format_fencing_reason(item, sim.dialect)
        elif isinstance(item, FailureDiagnostic):
            yield _format_failure(sim, item)


def _update_column_widths(sim: Simulation, dc: str, summary: TransitionSummary) -> tuple[int, int]:
    """Store and return the log column widths, which never shrink while the scheduler is running."""
    launcher, pid = sim.stacks[dc].launcher, get_child_pid(sim, dc, "schedulerd")
    minimum_widths = _MIN_COLUMN_WIDTHS
    if launcher and launcher.columns[0] == pid:  # The stored widths are those of this scheduler process.
        minimum_widths = launcher.columns[1:]
    widths = compute_column_widths(summary, minimum_widths)
    if launcher and (pid, *widths) != launcher.columns:
        update_stack(sim, dc, launcher=replace(launcher, columns=(pid, *widths)))
    return widths


_LEGACY_FUNCTION_NAMES = {
    "unpack_rsc_op_failure": "unpack_rsc_op_failure",
    "pcmk__threshold_reached": "check_migration_threshold",
    "assign_best_node": "native_choose_node",
    "log_list_item": "LogAction",
    "pcmk__log_transition_summary": "process_pe_message",
}
"""The dialect 1.1 names of functions that were later renamed."""


def _write(sim: Simulation, dc: str, function: str, text: str, severity: str = "notice") -> None:
    """Write a log line of the scheduler, in the wording of the dialect."""
    name, pid = daemon_name(sim.dialect, "schedulerd"), get_child_pid(sim, dc, "schedulerd")
    if sim.dialect.uses_legacy_daemon_names:
        function, text = _LEGACY_FUNCTION_NAMES.get(function, function), text.replace("Actions:", " *")
    log_pacemaker(sim, dc, name, pid, function, text, severity)


def _format_failure(sim: Simulation, failure: FailureDiagnostic) -> LogMessage:
    """Return the message about one effect of a failed operation in the history."""
    entry, resource, node = failure.operation, failure.resource, failure.node.name
    moment = to_local_time(entry.last_rc_change, sim.timezone)
    when = f"{MONTHS[moment.month - 1]} {moment.day:02d} {moment:%H:%M:%S %Y}"
    outcome = describe_rc(entry.rc) + (f": {entry.exit_reason}" if entry.exit_reason else "")
    operation = "probe" if entry.operation == "monitor" and not entry.interval_ms else entry.operation
    banned = (resource if resource.unique else resource.top).id
    details = f"| rc={entry.rc} id={entry.id}"
    match failure.effect:
        case FailureEffect.RECORDED:
            text = f"Unexpected result ({outcome}) was recorded for {operation} of {resource.name} on {node} at {when}"
            return LogMessage("unpack_rsc_op_failure", f"{text} {details}", "warning")
        case FailureEffect.BANNED_FROM_NODE:
            text = f"Preventing {banned} from restarting on {node} because of hard failure ({outcome})"
            return LogMessage("unpack_rsc_op", text + details, "notice" if entry.rc == NOT_INSTALLED else "error")
        case FailureEffect.BANNED_EVERYWHERE:
            text = f"Preventing {banned} from restarting anywhere because of fatal failure ({outcome})"
            return LogMessage("unpack_rsc_op", f"{text} {details}", "error")
        case FailureEffect.UNRECOVERABLE:
            text = f"No further recovery can be attempted for {resource.id} because {operation} on {node} failed"
            return LogMessage("remap_operation", f"{text} ({outcome}) at {when} {details}", "error")


def _format_thresholds(cluster: WorkingSet) -> Iterator[str]:
    """Yield the log lines about resources that have reached their migration threshold on a node."""
    for leaf, node, count in list_reached_thresholds(cluster):
        why = "due to reaching migration threshold (clean up resource to allow again)"
        details = f"failures={count} migration-threshold={leaf.migration_threshold}"
        yield f"{leaf.name} cannot run on {node.name} {why}| {details}"


def _format_multiple_active(cluster: WorkingSet) -> Iterator[str]:
    """Yield the log lines about resources that are active on several nodes but may run on only one."""
    for leaf in cluster.leaves():
        places = [node for node in leaf.active_on if node.online and not node.unclean]
        if len(places) > 1 and leaf.managed and leaf.multiple_active is MultipleActive.STOP_START:
            # A resource in the middle of a live migration is expected on two nodes.
            if leaf.partial_source is None and leaf.partial_target is None:
                text = f"{leaf.agent_class} resource {leaf.name} might be active on {len(places)} nodes"
                yield f"{text} (attempting recovery)"


_KINDS = {"rsc_op": "resource", "pseudo_event": "pseudo", "crm_event": "cluster"}


def log_terminated(sim: Simulation, dc: str, run: ActiveTransition) -> None:
    """Log that the transition has failed, and list its actions with their inputs.

    Corresponds to `te_graph_trigger` and `pcmk__log_graph`. The different format of Pacemaker 1.1 is not
    modeled.
    """
    log(sim, dc, "te_graph_trigger", "Transition failed: terminated", "warning")
    if sim.dialect.uses_legacy_daemon_names:
        return
    attributes = run.graph.attributes
    limits = f"batch-limit={attributes.get('batch-limit', '0')} jobs, "
    limits += f"network-delay={parse_duration(attributes.get('network-delay', '60s'))}ms"
    log(sim, dc, "pcmk__log_graph", f"Graph {run.number} with {len(run.graph.actions)} actions: {limits}")
    for synapse in run.graph.synapses:
        for line in _format_synapse(synapse, run):
            log(sim, dc, "log_synapse_action", line)


def _format_synapse(synapse: Synapse, run: ActiveTransition) -> Iterator[str]:
    """Yield a log line for each action of a synapse, with the inputs that it still waits for."""
    waiting = " ".join(str(input_id) for input_id in synapse.inputs if input_id not in run.confirmed) or "none"
    for action in synapse.actions:
        state = "Completed" if action.id in run.confirmed else "Pending"
        what = f"{state} {_KINDS[action.kind]} op {action.operation_key}"
        where = f" on {action.node}" if action.node else ""
        yield f"[Action {action.id:4}]: {what:<50}{where} (priority: {synapse.priority}, waiting: {waiting})"
