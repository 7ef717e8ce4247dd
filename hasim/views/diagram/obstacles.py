"""Why a live node does not take a stopped resource, in a few words for the node's card."""

from __future__ import annotations

from functools import lru_cache
from typing import Final

from hasim.core.scheduler import Decision
from hasim.explain.cause import Cause, CauseDepth
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.scheduling.transition_prediction import resolve_primitives
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.i18n import translate
from hasim.simulator.linux.time_formats import get_timezone
from hasim.views.session_protocol import SchedulerInput

_RELATIONS: Final = {
    **dict.fromkeys(("with", "colocation", "colocation-elsewhere"), "with"),
    **dict.fromkeys(("after", "after-min"), "after"),
    "anti-colocation": "apart",
}
"""The keys of dependencies and causes, and of their messages without a subject."""


def label_obstacle(source: SchedulerInput, resource: str, node: str, lang: str) -> str:
    """Return what keeps a stopped primitive off an available node, or "".

    What stops the resource everywhere, such as its target role or a lack of quorum, is not the node's obstacle.
    """
    decision = _schedule_with_reasons(source)
    if decision is None:
        return ""
    search = BlockerSearch(decision)
    host = search.cluster.node(node)
    leaves = resolve_primitives(search.cluster, resource)
    if host is None or not host.available or not leaves:
        return ""
    causes = list(search.find_blockers(leaves[0]))
    if any(not cause.nodes and not cause.links and cause.depth is CauseDepth.STATE for cause in causes):
        return ""
    if leaves[0].assigned is None:  # Otherwise, it has a node, and an ordering holds it back on any of them.
        causes = list(search.reset().find_blockers_on_node(leaves[0], host))
    return _label_cause(causes[0], lang) if causes else ""


@lru_cache(maxsize=4)
def _schedule_with_reasons(source: SchedulerInput) -> Decision | None:
    return WhatIfScheduler(source.cib, source.now, get_timezone(source.timezone)).try_schedule(explain=True)


def _label_cause(cause: Cause, lang: str) -> str:
    """Word a cause or, if it is another resource's, the dependency on that resource."""
    if cause.links:
        link = cause.links[0]
        key, other, text = link.key, link.other, link.describe(lang)
    else:
        key, other, text = cause.key, cause.fields.get("other", ""), cause.describe(lang, brief=True)
    return translate(f"diagram.obstacle.{_RELATIONS[key]}", lang, other=other) if key in _RELATIONS else text
