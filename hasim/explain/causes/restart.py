"""Explains why a resource is restarted on its node, following the reasons from resource to resource."""

from __future__ import annotations

from hasim.explain.cause import CauseLink
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.wording import describe_reason
from hasim.i18n import format_list, translate
from hasim.pacemaker.scheduler.history.running import is_on_several
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.summary import ResourceRow

RESTART_VERBS = ("Restart", "Recover", "Reload", "Re-promote")
"""The verbs in the transition summary for resources that stay on their node."""


def explain_restart(walk: BlockerSearch, leaf: Primitive, lang: str) -> str:
    """The first reason for a restart and the resources through which it leads to this one; "" without a restart."""
    rows = {row.resource: row for row in walk.decision.summary.resources}
    row, links = rows.get(leaf.id), list[CauseLink]()
    if row is None or row.verb not in RESTART_VERBS:
        return ""
    seen = {leaf.id}
    while True:
        other = walk.cluster.resource(row.reason.resource if row.reason else "")
        behind = [rows[part.id] for part in other.leaves() if part.id in rows] if other is not None else []
        further = next((each for each in behind if each.resource not in seen), None)
        if other is None or further is None:
            break
        links.append(CauseLink("after", row.resource, further.resource))
        seen.add(further.resource)
        row = further
    root = _explain_root(walk, row, lang)
    if row.reason and links:
        root = translate("restarts.root", lang, resource=row.resource, reason=root)
    return translate("why.separator", lang).join(
        [*([root] if root else []), *([format_list([e.describe(lang) for e in links], lang)] if links else [])]
    )


def _explain_root(walk: BlockerSearch, row: ResourceRow, lang: str) -> str:
    """Why the first resource of a chain is restarted, or what else happens to it; "" if nothing is known."""
    if row.reason:
        return describe_reason(row.reason, lang)
    leaf = next((each for each in walk.cluster.leaves() if each.id == row.resource), None)
    if leaf is None:
        return ""
    failed = [each for each in walk.cluster.failures if each.resource is leaf and each.node in leaf.active_on]
    if row.verb == "Recover" and failed:
        return walk.failures.blame_operation(failed[0], "failed").describe(lang)
    if is_on_several(leaf):
        return next((each.describe(lang) for each in walk.find_multiple_active(leaf)), "")
    if leaf.dangling_sources or leaf.partial_source is not None or leaf.partial_target is not None:
        return translate("reason.unfinished-migration", lang)
    fields = {"resource": row.resource, "before": row.origin, "node": row.destination}
    if row.verb == "Start":
        return translate("restarts.start", lang, **fields)
    return translate("restarts.move", lang, **fields) if row.verb in ("Move", "Migrate") else ""
