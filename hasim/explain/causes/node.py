"""Explanations for nodes that are unclean, offline, in standby or awaiting fencing."""

from __future__ import annotations

from datetime import UTC, tzinfo

from hasim.core.cib import Cib
from hasim.core.roles import OnFail
from hasim.core.scheduler import Decision, schedule
from hasim.explain.cause import Setting
from hasim.explain.causes.activity import note_fencing
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.evidence import EvidenceFinder
from hasim.explain.explanation import Explanation
from hasim.explain.remedies import Remedy
from hasim.explain.remedies.changes import adapt_changes
from hasim.explain.runtime_facts import RuntimeFacts
from hasim.explain.scheduling.reason_text import describe_reason
from hasim.explain.statement import ACTUAL_STATE, Statement
from hasim.i18n import format_list


def explain_scheduled_node(decision: Decision, name: str, lang: str, facts: RuntimeFacts, zone: tzinfo) -> Explanation:
    """Explain a node, given a decision that was computed with ``explain=True``. Raise KeyError for an unknown name."""
    node = decision.cluster.node(name)
    if node is None:
        raise KeyError(f"no such node: {name}")
    search = BlockerSearch(decision, facts)
    causes = list(search.find_node_problems(node))
    changes = adapt_changes((change for cause in causes for change in cause.remedies), decision.cluster.cib)
    remedies = tuple(Remedy((change,), lang=lang) for change in changes)
    notes = tuple(note_fencing(row, lang) for row in decision.summary.fencing if row.node == node.name)
    if not causes and facts.is_status_assumed:
        return Explanation(node.name, "node-unknown", lang=lang)
    if not causes and notes:
        fields = {"reason": notes[0].describe(lang)}
        return Explanation(node.name, "node-fencing", fields, statements=notes[1:], lang=lang)
    if not causes:
        running = [leaf.id for leaf in node.running]
        key = "node-busy" if running else "node-idle"
        votes, fields = facts.votes, {"resources": format_list(running[:8], lang)}
        is_alone = votes is not None and votes.two_node and (votes.present, votes.expected) == (1, 2)
        if is_alone and decision.cluster.quorate:
            notes += (Statement(ACTUAL_STATE, "actual_state.two-node"),)
        return Explanation(node.name, key, fields, statements=notes, lang=lang)
    settings: tuple[Setting, ...] = ()
    is_cut_off = facts.missing_nodes.get(name) == "network" and decision.cluster.quorate
    if is_cut_off and not decision.cluster.options.fencing_enabled:
        notes += (Statement(ACTUAL_STATE, "actual_state.unfenced.node"),)
        settings = (Setting("stonith-enabled"),)
    return Explanation(
        node.name,
        "node",
        causes=tuple(causes),
        statements=notes,
        event_settings=settings,
        lang=lang,
        find_evidence=lambda: EvidenceFinder(decision.cluster, zone).find_lines(causes, lang),
        find_remedies=lambda: remedies,
    )


def explain_fencing(cib: Cib, now: int, name: str, lang: str, *, zone: tzinfo = UTC) -> str:
    """Return the reason why the scheduler decided to fence a node, or "" if it did not."""
    decision = schedule(cib, now, zone=zone)
    rows = [row for row in decision.summary.fencing if row.node == name]
    if not rows:
        return ""
    failed = [
        failure
        for failure in decision.cluster.failures
        if failure.node.name == name and failure.on_fail is OnFail.FENCE
    ]
    if not failed:
        return describe_reason(rows[0].reason, lang)
    key = (
        "failed"
        if failed[0].operation.operation == "stop" or failed[0].resource.is_remote_connection
        else "failed-fence"
    )
    return BlockerSearch(decision).failures.blame_operation(failed[0], key).describe(lang)
