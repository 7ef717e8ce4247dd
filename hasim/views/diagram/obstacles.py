"""Why a live node does not take a stopped resource, in a few words for the node's card."""

from operator import attrgetter
from typing import Final

from hasim.explain.cause import Cause, CauseDepth
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.i18n import translate
from hasim.simulator.linux.time_formats import get_timezone
from hasim.util.caching import cache_by_value
from hasim.views.cluster_builder import is_idle, read_conditions
from hasim.views.session_protocol import SchedulerInput

_RELATIONS: Final = {
    **dict.fromkeys(("with", "colocation", "colocation-elsewhere"), "with"),
    **dict.fromkeys(("after", "after-min"), "after"),
    "anti-colocation": "apart",
}
"""The keys of dependencies and causes, and of their messages without a subject."""


def label_obstacle(source: SchedulerInput, resource: str, node: str, lang: str) -> str:
    """Return what keeps a stopped primitive off an available node, or ""."""
    cause = _find_obstacles(source, resource).get(node)
    return _label_cause(cause, lang) if cause else ""


@cache_by_value(4)
def _start_search(source: SchedulerInput) -> BlockerSearch | None:
    """Return a search in the scheduler's decision, or None if there is no decision."""
    decision = WhatIfScheduler(source.cib, source.now, get_timezone(source.timezone)).try_schedule(explain=True)
    return BlockerSearch(decision) if decision else None


@cache_by_value(128)  # Each frame and event asks for every node and every stopped service.
def _find_obstacles(source: SchedulerInput, resource: str) -> dict[str, Cause]:
    """Return the first obstacle of a stopped primitive on each available node.

    What stops a resource everywhere, such as its target role or a lack of quorum, is no obstacle of a node.
    """
    conditions = read_conditions(source).resources.get(resource)
    if conditions is None or not conditions.is_idle:
        return {}  # This spares running the scheduler.
    search = _start_search(source)
    leaves = search.cluster.leaves() if search else ()
    leaf = next((each for each in leaves if each.configured_id == resource and is_idle(each)), None)
    if search is None or leaf is None:
        return {}
    causes = list(search.reset().find_blockers(leaf))
    if any(not cause.nodes and not cause.links and cause.depth is CauseDepth.STATE for cause in causes):
        return {}
    obstacles = {}
    for node in filter(attrgetter("available"), search.cluster.nodes):
        # If it has a node, an ordering holds it back on any of them.
        found = iter(causes) if leaf.assigned else search.reset().find_blockers_on_node(leaf, node)
        if cause := next(found, None):
            obstacles[node.name] = cause
    return obstacles


def _label_cause(cause: Cause, lang: str) -> str:
    """Return the label of a cause. If the cause lies with another resource, describe the dependency on it instead."""
    if cause.links:
        link = cause.links[0]
        key, other, text = link.key, link.other, link.describe(lang)
    else:
        key, other, text = cause.key, cause.fields.get("other", ""), cause.describe(lang, brief=True)
    return translate(f"diagram.obstacle.{_RELATIONS[key]}", lang, other=other) if key in _RELATIONS else text
