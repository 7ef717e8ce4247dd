"""What has happened to the machines behind a missing node, which the cluster's status does not show."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from hasim.cluster.status.records import FatalErrorRecord, OperationRecord, WatchdogRecord
from hasim.cluster.world import World
from hasim.engine import EventRecord
from hasim.explain.cause import format_names
from hasim.explain.causes.membership import has_idle_sbd
from hasim.explain.explanation import Explanation
from hasim.i18n import join_sentences, translate


def add_machine_facts(explanation: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Start an explanation with Pacemaker's fatal error, a watchdog reset, or an sbd that still waits for a restart."""
    if not explanation.is_problem:
        return explanation
    lang, sentences = explanation.lang, []
    exits: dict[str, list[str]] = {}
    for node in (node for cause in explanation.causes if cause.key == "join.pacemaker" for node in cause.nodes):
        own = (item for item in reversed(records) if item.node == node and item.time >= world.machines[node].booted)
        # A later operation shows that Pacemaker has run again since.
        last = next((item for item in own if isinstance(item, FatalErrorRecord | OperationRecord)), None)
        if isinstance(last, FatalErrorRecord):
            exits.setdefault(last.reason, []).append(node)
    for reason, nodes in exits.items():
        sentences.append(translate("hidden_cause.exited", lang, nodes=format_names(nodes, lang), reason=reason))
    if any(key.endswith("no-quorum-two-node") for key in explanation.cause_keys):  # Only a new Corosync has to wait.
        resets = {item.node: item for item in records if isinstance(item, WatchdogRecord) and item.why == "alone"}
        for node, reset in resets.items():
            starts = (item for item in records if isinstance(item, OperationRecord) and item.operation == "start")
            if not any(item.time > reset.time for item in starts):
                event = translate("event.watchdog.alone", lang, node=node)
                sentences.append(translate("hidden_cause.earlier", lang, event=event))
    if explanation.cause_keys & {"no-fence-device", "unclean-no-device"}:
        running = (node for node in world.nodes if world.stacks[node].launcher and not world.stacks[node].sbd)
        if idle := [node for node in running if has_idle_sbd(world, node)]:
            sentences.append(translate("hidden_cause.sbd-idle", lang, nodes=format_names(idle, lang)))
    return replace(explanation, hidden_cause=join_sentences([*sentences, explanation.hidden_cause], lang))
