"""Verification of the reason why an instance is not promoted on a node.

The scores alone can mislead. An agent often raises its score after the promotion, and a dependent resource that is
banned from a node lowers the promotion score there without leaving a term that names it.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from itertools import islice, product

from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.placement.promotable import get_promotion_score
from hasim.explain.cause import Cause, CauseDepth, ResourceDependency
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.remedies import cib_edits
from hasim.explain.remedies.candidates import find_constraint
from hasim.explain.scheduling.transition_prediction import TransitionPrediction
from hasim.explain.scheduling.what_if import CibEdit, WhatIfScheduler, compose_edits, keep_cib

MAX_TESTED_DEPENDENTS = 2


def verify_promotion(scheduler: WhatIfScheduler, search: BlockerSearch, causes: list[Cause], node: Node) -> list[Cause]:
    """Return the causes that keep the promoted role off a node, given those from a comparison of promotion scores.

    A cause counts if the instance on the node is promoted without it, if necessary once the agent favors that node.
    If none does, a dependent resource is only told where the clone is promoted.
    """
    if not causes or causes[0].key not in ("preferred", "sticky"):
        return causes
    compared = causes[0]
    primary = _find_promoted(search, compared)
    rival = search.find_instance(primary, node) if primary else None
    if primary is None or rival is None:
        return causes

    favor_node = _build_agent_edit(search, primary, rival)
    bans = islice(_iter_dependent_bans(search, primary, node), MAX_TESTED_DEPENDENTS)
    suspects = [(ban.edit, [ban]) for ban in bans]
    suspects.append((_build_removal(search, compared) or favor_node, causes))
    for background, (removal, found) in product((keep_cib, favor_node), suspects):
        decision = scheduler.try_schedule(background, removal)
        planned = TransitionPrediction(decision).get_state(primary.configured_id).planned if decision else {}
        if planned.get(node.name) is Role.PROMOTED:
            return found
    if not compared.links:
        return []
    fields = {"resource": primary.name, "host": compared.fields["host"]}
    return [Cause("promoted-elsewhere", fields, keep_cib, (node.name,), links=compared.links, depth=CauseDepth.DETAIL)]


def _find_promoted(search: BlockerSearch, compared: Cause) -> Primitive | None:
    """Return the instance that has won a comparison."""
    for leaf in search.cluster.leaves():
        is_on_host = leaf.assigned is not None and leaf.assigned.name == compared.fields["host"]
        if is_on_host and leaf.name == compared.fields["resource"]:
            return leaf
    return None


def _iter_dependent_bans(search: BlockerSearch, primary: Primitive, node: Node) -> Iterator[Cause]:
    """Yield what keeps the resources that run with a promoted instance off a node, linked by their colocation."""
    for colocation in search.cluster.colocations:
        follows_promotion = colocation.primary_role is Role.PROMOTED and colocation.score > 0
        if not follows_promotion or colocation.primary.top is not primary.top:
            continue
        dependent = colocation.dependent
        link = ResourceDependency("promoted-with", primary.name, dependent.name, colocation.id)
        for leaf in dependent.leaves():
            for cause in search.find_own_bans(leaf, node):
                yield replace(cause.with_link(link), elements=(*cause.elements, colocation.id))


def _build_agent_edit(search: BlockerSearch, primary: Primitive, rival: Primitive) -> CibEdit:
    """Return an edit that gives the higher of the agent's two promotion scores to the instance `rival`."""
    nodes = {leaf: leaf.assigned for leaf in (primary, rival) if leaf.assigned is not None}
    low, high = sorted(get_promotion_score(leaf, node)[0] for leaf, node in nodes.items())
    edits = []
    for (leaf, node), score in zip(nodes.items(), (low, max(high, low + 1)), strict=True):
        name = f"master-{leaf.attribute_name if leaf.unique else leaf.configured_id}"
        edits.append(partial(cib_edits.override_node_attribute, node=node.name, name=name, value=str(score)))
    return compose_edits(*edits)


def _build_removal(search: BlockerSearch, compared: Cause) -> CibEdit | None:
    """Return an edit that removes the stickiness or the constraint that has decided a comparison, if one has."""
    if compared.key == "sticky":
        names = {leaf.configured_id for leaf in search.cluster.leaves() if not leaf.in_clone}
        return partial(cib_edits.remove_stickiness, names=sorted(names))
    constraint = find_constraint(search.cib, compared.elements[0]) if compared.elements[0] else None
    return partial(cib_edits.remove_element, id=constraint.id) if constraint is not None else None
