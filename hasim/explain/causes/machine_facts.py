"""What has happened to the machines behind a missing node, which the cluster's status does not show."""

from collections.abc import Iterator, Sequence

from hasim.explain.cause import format_names, list_cause_nodes, select_causes
from hasim.explain.causes.membership import has_idle_sbd, read_enablement
from hasim.explain.explanation import Explanation, add_statements
from hasim.explain.statement import ACTUAL_STATE, HIDDEN_CAUSE, Statement, StatementRole
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.records import FatalErrorRecord, OperationRecord, WatchdogRecord
from hasim.simulator.stack.world import World


def add_machine_facts(explanation: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Prepend to the explanation of a problem the facts about its machines that the cluster's status does not show.

    These are a fatal error of Pacemaker, a watchdog reset, and an sbd that is enabled but has not been started.
    """
    if not explanation.is_problem:
        return explanation
    facts = list(_state_fatal_errors(explanation, world, records))

    # With two_node, Corosync waits for its peer only after a restart, which a watchdog reset would explain.
    if explanation.cause_keys & {"no-quorum-two-node", "unclean-no-quorum-two-node"}:
        facts += _state_watchdog_resets(records)

    # An sbd that is enabled but not running provides no fencing yet.
    if explanation.cause_keys & {"no-fence-device", "unclean-no-device"}:
        pacemaker_nodes = (node for node in world.nodes if world.stacks[node].launcher)
        without_sbd = (node for node in pacemaker_nodes if not world.stacks[node].sbd)
        idle = [node for node in without_sbd if has_idle_sbd(world, node)]
        if idle:
            fields = {"nodes": format_names(idle, explanation.lang)}
            facts.append(Statement(HIDDEN_CAUSE, "hidden_cause.sbd-idle", fields))
    return add_statements(explanation, *facts, first=True)


def add_boot_facts(explanation: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Add to the explanation of a problem that a missing node does not start Pacemaker at boot."""
    if not explanation.is_problem:
        return explanation
    return add_statements(explanation, *state_boot_settings(explanation, world, records, ACTUAL_STATE))


def state_boot_settings(
    explanation: Explanation, world: World, records: Sequence[EventRecord], role: StatementRole
) -> Iterator[Statement]:
    """Yield a statement for each node that an explanation finds offline because Pacemaker is not enabled on it."""
    for node in list_cause_nodes(select_causes(explanation.causes, "offline-software")):
        if _has_booted_without_pacemaker(world, records, node):
            yield Statement(role, "hidden_cause.not-enabled", {"node": node})


def _has_booted_without_pacemaker(world: World, records: Sequence[EventRecord], node: str) -> bool:
    """Return whether a node on which Pacemaker is disabled has not been a member since it was restarted."""
    machine = world.machines[node]
    has_run = any(item.node == node and item.kind == "membership" and item.time > machine.booted for item in records)
    if machine.booted <= 0 or has_run:
        return False
    return read_enablement(world, node, "pacemaker.service") == "disabled"


def _state_fatal_errors(explanation: Explanation, world: World, records: Sequence[EventRecord]) -> Iterator[Statement]:
    """Yield the errors with which Pacemaker has exited on the nodes where the explanation finds it stopped."""
    # "join.pacemaker" is the cause for a node that runs Corosync without Pacemaker.
    stopped = list_cause_nodes(select_causes(explanation.causes, "join.pacemaker"))
    nodes_by_reason: dict[str, list[str]] = {}
    for node in stopped:
        boot_time = world.machines[node].booted
        since_boot = (record for record in reversed(records) if record.node == node and record.time >= boot_time)
        # A later operation shows that Pacemaker has run again since.
        last = next((record for record in since_boot if isinstance(record, FatalErrorRecord | OperationRecord)), None)
        if isinstance(last, FatalErrorRecord):
            nodes_by_reason.setdefault(last.reason, []).append(node)
    for reason, nodes in nodes_by_reason.items():
        fields = {"nodes": format_names(nodes, explanation.lang), "reason": reason}
        yield Statement(HIDDEN_CAUSE, "hidden_cause.exited", fields)


def _state_watchdog_resets(records: Sequence[EventRecord]) -> Iterator[Statement]:
    """Yield the last watchdog reset of each node that had lost its peers, unless a resource has started since."""
    resets = {record.node: record for record in records if isinstance(record, WatchdogRecord) and record.why == "alone"}
    for node, reset in resets.items():
        starts = (record for record in records if isinstance(record, OperationRecord) and record.operation == "start")
        if not any(start.time > reset.time for start in starts):
            event = Statement(HIDDEN_CAUSE, "event.watchdog.alone", {"node": node})
            yield Statement(HIDDEN_CAUSE, "hidden_cause.earlier", {"event": event})
