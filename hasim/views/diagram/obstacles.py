"""Why a live node does not take a stopped resource, in a few words for the node's card."""

from functools import lru_cache
from typing import Final

from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.cause import Cause, CauseDepth
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.i18n import translate
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.status.cluster_status import unpack_cached
from hasim.views.session_protocol import SchedulerInput

_RELATIONS: Final = {
    **dict.fromkeys(("with", "colocation", "colocation-elsewhere"), "with"),
    **dict.fromkeys(("after", "after-min"), "after"),
    "anti-colocation": "apart",
}
"""The keys of dependencies and causes, and of their messages without a subject."""


def label_obstacle(source: SchedulerInput, resource: str, node: str, lang: str) -> str:
    """Return what keeps a stopped primitive off an available node, or ""."""
    cause = _find_obstacles(source).get((resource, node))
    return _label_cause(cause, lang) if cause else ""


@lru_cache(maxsize=4)
def _find_obstacles(source: SchedulerInput) -> dict[tuple[str, str], Cause]:
    """Return the first obstacle by stopped primitive and available node.

    What stops a resource everywhere, such as its target role or a lack of quorum, is no obstacle of a node.
    """
    if not _list_stopped(unpack_cached(source.cib, source.now, source.timezone)):
        return {}  # This spares running the scheduler.
    decision = WhatIfScheduler(source.cib, source.now, get_timezone(source.timezone)).try_schedule(explain=True)
    if decision is None:
        return {}
    search = BlockerSearch(decision)
    nodes = [node for node in decision.cluster.nodes if node.available]
    obstacles = {}
    for leaf in _list_stopped(decision.cluster):
        causes = list(search.reset().find_blockers(leaf))
        if any(not cause.nodes and not cause.links and cause.depth is CauseDepth.STATE for cause in causes):
            continue
        for node in nodes:
            if leaf.assigned is None:  # Otherwise, it has a node, and an ordering holds it back on any of them.
                causes = list(search.reset().find_blockers_on_node(leaf, node))
            if causes:
                obstacles[leaf.configured_id, node.name] = causes[0]
    return obstacles


def _list_stopped(cluster: WorkingSet) -> list[Primitive]:
    """Return the primitives outside clones that are enabled but not active."""
    inactive = (leaf for leaf in cluster.leaves() if not (leaf.active_on or leaf.in_clone or leaf.removed))
    return [leaf for leaf in inactive if leaf.target_role is not Role.STOPPED]


def _label_cause(cause: Cause, lang: str) -> str:
    """Return the label of a cause. If the cause lies with another resource, describe the dependency on it instead."""
    if cause.links:
        link = cause.links[0]
        key, other, text = link.key, link.other, link.describe(lang)
    else:
        key, other, text = cause.key, cause.fields.get("other", ""), cause.describe(lang, brief=True)
    return translate(f"diagram.obstacle.{_RELATIONS[key]}", lang, other=other) if key in _RELATIONS else text
