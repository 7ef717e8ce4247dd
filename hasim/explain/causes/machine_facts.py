"""What has happened to the machines behind a missing node, which the cluster's status does not show."""

from __future__ import annotations

from collections.abc import Sequence

from hasim.explain.cause import format_names
from hasim.explain.causes.membership import has_idle_sbd
from hasim.explain.explanation import Explanation, add_statements
from hasim.explain.statement import HIDDEN_CAUSE, Statement
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.records import FatalErrorRecord, OperationRecord, WatchdogRecord
from hasim.simulator.stack.world import World


def add_machine_facts(explanation: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Start an explanation with Pacemaker's fatal error, a watchdog reset, or an sbd that still waits for a restart."""
    if not explanation.is_problem:
        return explanation
    lang, facts = explanation.lang, []
    exits: dict[str, list[str]] = {}
    for node in (node for cause in explanation.causes if cause.key == "join.pacemaker" for node in cause.nodes):
        own = (item for item in reversed(records) if item.node == node and item.time >= world.machines[node].booted)
        # A later operation shows that Pacemaker has run again since.
        last = next((item for item in own if isinstance(item, FatalErrorRecord | OperationRecord)), None)
        if isinstance(last, FatalErrorRecord):
            exits.setdefault(last.reason, []).append(node)
    for reason, nodes in exits.items():
        fields = {"nodes": format_names(nodes, lang), "reason": reason}
        facts.append(Statement(HIDDEN_CAUSE, "hidden_cause.exited", fields))
    if explanation.cause_keys & {"no-quorum-two-node", "unclean-no-quorum-two-node"}:  # Only a new Corosync waits.
        resets = {item.node: item for item in records if isinstance(item, WatchdogRecord) and item.why == "alone"}
        for node, reset in resets.items():
            starts = (item for item in records if isinstance(item, OperationRecord) and item.operation == "start")
            if not any(item.time > reset.time for item in starts):
                event = Statement(HIDDEN_CAUSE, "event.watchdog.alone", {"node": node})
                facts.append(Statement(HIDDEN_CAUSE, "hidden_cause.earlier", {"event": event}))
    if explanation.cause_keys & {"no-fence-device", "unclean-no-device"}:
        running = (node for node in world.nodes if world.stacks[node].launcher and not world.stacks[node].sbd)
        if idle := [node for node in running if has_idle_sbd(world, node)]:
            facts.append(Statement(HIDDEN_CAUSE, "hidden_cause.sbd-idle", {"nodes": format_names(idle, lang)}))
    return add_statements(explanation, *facts, first=True)
