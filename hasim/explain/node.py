"""Explains the state of a node: UNCLEAN, offline, in standby, not fenced."""

from __future__ import annotations

from datetime import UTC, tzinfo

from hasim.cib import Cib
from hasim.explain.causes.blockers import Walk
from hasim.explain.evidence import Evidence
from hasim.explain.explanation import Answer, Remedy
from hasim.explain.phrases import told
from hasim.explain.runtime_facts import NOBODY, Witness
from hasim.i18n import join, say
from hasim.pacemaker.scheduler import Decision, schedule
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.roles import OnFail


def why_node(
    cib: Cib, now: int, name: str, *, lang: str = "en", witness: Witness = NOBODY, zone: tzinfo = UTC
) -> Answer:
    """Explain the state in which the cluster sees a node. Raises KeyError for an unknown name."""
    decision = schedule(cib, now, explain=True, zone=zone)
    node = decision.cluster.node(name)
    if node is None:
        raise KeyError(f"no such node: {name}")
    walk = Walk(decision, witness)
    causes = list(walk.of_node(node))
    remedies = tuple(Remedy((each,), lang=lang) for cause in causes for each in cause.remedies)
    notes = _fencing(decision, node, lang)
    if not causes:
        running = [leaf.id for leaf in node.running]
        key = "node-busy" if running else "node-idle"
        return Answer(node.name, key, {"resources": join(running[:8], lang)}, notes=notes, lang=lang)
    return Answer(
        node.name,
        "node",
        causes=tuple(causes),
        notes=notes,
        lang=lang,
        show=lambda: Evidence(decision.cluster, zone).lines(causes, lang),
        mend=lambda: remedies,
    )


def reason_of_fencing(cib: Cib, now: int, name: str, lang: str, *, zone: tzinfo = UTC) -> str:
    """Why the cluster decided to fence a node, if possible with the failure that led to it; "" if it did not."""
    decision = schedule(cib, now, zone=zone)
    rows = [row for row in decision.summary.fencing if row.node == name]
    if not rows:
        return ""
    failed = [each for each in decision.cluster.failures if each.node.name == name and each.on_fail is OnFail.FENCE]
    words = [Walk(decision).failures.of(each, "failed").text(lang) for each in failed[:1]]
    return words[0] if words else told(rows[0].reason, lang)


def _fencing(decision: Decision, node: Node, lang: str) -> tuple[str, ...]:
    """Notes about the planned fencing of the node, with its reason."""
    rows = [row for row in decision.summary.fencing if row.node == node.name]
    return tuple(say("node.to_fence", lang, node=node.name, reason=told(row.reason, lang)) for row in rows)
