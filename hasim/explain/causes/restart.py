"""Explains why a resource is restarted on its node, following the reasons from resource to resource."""

from __future__ import annotations

from hasim.explain.cause import Link
from hasim.explain.causes.blockers import Walk
from hasim.explain.phrases import told
from hasim.i18n import join, say
from hasim.pacemaker.scheduler.history.running import is_on_several
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.summary import ResourceRow

AGAIN = ("Restart", "Recover", "Reload", "Re-promote")
"""The verbs in the transition summary for resources that stay on their node."""


def reason_of_restart(walk: Walk, leaf: Primitive, lang: str) -> str:
    """The first reason for a restart and the resources through which it leads to this one; "" without a restart."""
    rows = {row.resource: row for row in walk.decision.summary.resources}
    row, links = rows.get(leaf.id), list[Link]()
    if row is None or row.verb not in AGAIN:
        return ""
    seen = {leaf.id}
    while True:
        other = walk.cluster.resource(row.reason.resource if row.reason else "")
        behind = [rows[part.id] for part in other.leaves() if part.id in rows] if other is not None else []
        further = next((each for each in behind if each.resource not in seen), None)
        if other is None or further is None:
            break
        links.append(Link("after", row.resource, further.resource))
        seen.add(further.resource)
        row = further
    root = _root(walk, row, lang)
    if row.reason and links:
        root = say("restarts.root", lang, resource=row.resource, reason=root)
    return say("why.separator", lang).join(
        [*([root] if root else []), *([join([e.text(lang) for e in links], lang)] if links else [])]
    )


def _root(walk: Walk, row: ResourceRow, lang: str) -> str:
    """Why the first resource of a chain is restarted, or what else happens to it; "" if nothing is known."""
    if row.reason:
        return told(row.reason, lang)
    leaf = next((each for each in walk.cluster.leaves() if each.id == row.resource), None)
    if leaf is None:
        return ""
    failed = [each for each in walk.cluster.failures if each.resource is leaf and each.node in leaf.active_on]
    if row.verb == "Recover" and failed:
        return walk.failures.of(failed[0], "failed").text(lang)
    if is_on_several(leaf):
        return next((each.text(lang) for each in walk.on_several(leaf)), "")
    if leaf.dangling_sources or leaf.partial_source is not None or leaf.partial_target is not None:
        return say("reason.unfinished-migration", lang)
    fields = {"resource": row.resource, "before": row.origin, "node": row.destination}
    if row.verb == "Start":
        return say("restarts.start", lang, **fields)
    return say("restarts.move", lang, **fields) if row.verb in ("Move", "Migrate") else ""
