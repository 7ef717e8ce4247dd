"""The controller's log lines about a transition that it cannot finish, as its actions wait for one another."""

from __future__ import annotations

from collections.abc import Iterator

from hasim.cib.duration import parse_duration
from hasim.pacemaker.daemon_state import ActiveTransition
from hasim.pacemaker.daemons.controller import log
from hasim.pacemaker.scheduler.transition import Synapse
from hasim.pacemaker.world import MutableCluster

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
