"""Explanation of why a resource restarts in place."""

from __future__ import annotations

from hasim.explain.cause import CauseLink
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.wording import describe_reason
from hasim.i18n import format_list, translate
from hasim.pacemaker.scheduler.history.running import is_on_several
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.summary import ResourceRow

RESTART_VERBS = ("Restart", "Recover", "Reload", "Re-promote")
"""The verbs of the transition summary for resources that stay on their node."""


def explain_restart(search: BlockerSearch, leaf: Primitive, lang: str) -> str:
    """Return the root reason for a restart and the chain of resources that propagates it; "" without a restart."""
    rows = {row.resource: row for row in search.decision.summary.resources}
    row, links = rows.get(leaf.id), list[CauseLink]()
    if row is None or row.verb not in RESTART_VERBS:
        return ""
    seen = {leaf.id}
    while True:
        other = search.cluster.resource(row.reason.resource if row.reason else "")
        related = [rows[part.id] for part in other.leaves() if part.id in rows] if other is not None else []
        following = next((candidate for candidate in related if candidate.resource not in seen), None)
        if other is None or following is None:
            break
        links.append(CauseLink("after", row.resource, following.resource))
        seen.add(following.resource)
        row = following
    root = _explain_root(search, row, lang)
    if row.reason and links:
        root = translate("restarts.root", lang, resource=row.resource, reason=root)
    return translate("why.separator", lang).join(
        [*([root] if root else []), *([format_list([link.describe(lang) for link in links], lang)] if links else [])]
    )


def _explain_root(search: BlockerSearch, row: ResourceRow, lang: str) -> str:
    """Describe what happens to the first resource of a restart chain; "" if it is unknown."""
    if row.reason:
        return describe_reason(row.reason, lang)
    leaf = next((leaf for leaf in search.cluster.leaves() if leaf.id == row.resource), None)
    if leaf is None:
        return ""
    failed = [
        failure for failure in search.cluster.failures if failure.resource is leaf and failure.node in leaf.active_on
    ]
    if row.verb == "Recover" and failed:
        return search.failures.blame_operation(failed[0], "failed").describe(lang)
    if is_on_several(leaf):
        return next((cause.describe(lang) for cause in search.find_multiple_active(leaf)), "")
    if leaf.dangling_sources or leaf.partial_source is not None or leaf.partial_target is not None:
        return translate("reason.unfinished-migration", lang)
    fields = {"resource": row.resource, "before": row.origin, "node": row.destination}
    if row.verb == "Start":
        return translate("restarts.start", lang, **fields)
    return translate("restarts.move", lang, **fields) if row.verb in ("Move", "Migrate") else ""
