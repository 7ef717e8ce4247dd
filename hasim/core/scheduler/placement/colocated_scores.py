"""Merge the node scores of colocated resources.

A primary should be placed where its dependents can run as well. Before it is assigned, the scores of its
direct and indirect dependents are therefore added to its own scores, weighted by the colocation scores.

Corresponds to `pcmk__add_colocated_node_scores` and `pcmk__group_add_colocated_node_scores` in Pacemaker.
"""

import math
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from itertools import count

from hasim.core.cib import score as arithmetic
from hasim.core.cib.errors import CibError
from hasim.core.cib.score import INFINITY
from hasim.core.constraints import Colocation
from hasim.core.node import Node, NodeKind
from hasim.core.resource import Clone, Group, Resource
from hasim.core.scheduler.unpack.colocation import has_influence, list_this_with, list_with_this
from hasim.core.scheduler.unpack.location import apply_to_table
from hasim.core.scores import CauseDetail, CauseKind, ScoreCause, ScoreEntry, ScoreTable

_FLOOR_SENTINEL = -100 * INFINITY
"""A placeholder for a clone score that would become negative because of a dependent. It is later replaced with 1."""

_MAX_COLOCATION_CHAINS = 20_000
"""The maximum number of colocation chains leading to one resource. The number can grow factorially."""


@dataclass(frozen=True, slots=True)
class ScoreMergeOptions:
    """Options that control how `add_colocated_scores` merges scores into the score table of `target`."""

    target: Resource
    active: bool = False
    """Whether to ignore a resource whose scores would leave no usable node."""
    nonnegative: bool = False
    """Whether to prevent positive scores from becoming negative."""
    follow_primaries: bool = False
    """Whether to add the scores of primaries to their dependents, rather than the reverse."""
    chain_counter: Iterator[int] = field(default_factory=count, compare=False)
    """A counter of the colocation chains followed so far."""


def add_dependent_scores(colocation: Colocation, primary: Resource) -> None:
    """Add the dependent's scores to the scores of `primary`, if the dependent has influence in `colocation`."""
    if has_influence(colocation):
        options = ScoreMergeOptions(primary, active=True, nonnegative=isinstance(primary, Clone))
        # A mandatory dependent's preferences count in full, and those of an optional one in proportion.
        factor = colocation.score / INFINITY
        primary.scores = add_colocated_scores(colocation.dependent, primary.scores, colocation, factor, options)


def add_colocated_scores(
    source: Resource, table: ScoreTable | None, colocation: Colocation | None, factor: float, options: ScoreMergeOptions
) -> ScoreTable:
    """Return `table` plus the scores of `source` and its dependents, weighted by `factor`.

    If no table is given, the table of `source` is used. `table` is never modified, and is returned as is if merging
    would leave no usable node. Raises CibError if too many colocation chains lead to the target.
    """
    if source.merging_scores:  # The colocations form a loop.
        return source.scores if table is None else table
    if next(options.chain_counter) > _MAX_COLOCATION_CHAINS:
        raise CibError(f"colocations lead to {options.target.id} in more than {_MAX_COLOCATION_CHAINS} ways")
    if isinstance(source, Group):
        return _merge_group_scores(source, table, colocation, factor, options)
    source.merging_scores = True
    result = _merge_scores(source, table, colocation, factor, options)
    source.merging_scores = False
    return result


def _merge_group_scores(
    group: Group, table: ScoreTable | None, colocation: Colocation | None, factor: float, options: ScoreMergeOptions
) -> ScoreTable:
    """Merge a group through the member at one end. The colocations between the members bring in the rest."""
    if not group.children:
        return group.scores if table is None else table
    group.merging_scores = True
    member = group.children[-1 if table is None else 0]
    result = add_colocated_scores(member, table, colocation, factor, options)
    group.merging_scores = False
    return result


def _merge_scores(
    source: Resource, table: ScoreTable | None, colocation: Colocation | None, factor: float, options: ScoreMergeOptions
) -> ScoreTable:
    """Add the scores of `source` to a copy of `table`, and then follow its colocations, multiplying their weights."""
    if table is None or colocation is None:
        result = source.scores.copy()
    else:
        result = table.copy()
        _add_matching(result, source, colocation, factor, options)
    if result.has_usable_node():
        next_options = options if options.active else replace(options, active=True)
        colocations = list_this_with(source) if options.follow_primaries else list_with_this(source)
        for related in colocations:
            other = related.primary if options.follow_primaries else related.dependent
            if options.follow_primaries or has_influence(related):
                next_factor = factor * related.score / INFINITY
                result = add_colocated_scores(other, result, related, next_factor, next_options)
    elif options.active and table is not None:
        # A dependent that cannot run anywhere must not take its primary down with it.
        return table
    if options.nonnegative:
        for entry in result.values():
            if entry.score == _FLOOR_SENTINEL:
                entry.put(1, source.cluster.cause(CauseKind.FLOOR, 1))
    return result


def _add_matching(
    table: ScoreTable, source: Resource, colocation: Colocation, factor: float, options: ScoreMergeOptions
) -> None:
    """Add to each entry the best score of `source` among the nodes that share its value of the colocation attribute."""
    source_scores = _get_scores(source, colocation)
    attribute = colocation.node_attribute
    cluster = source.cluster
    for node, entry in table.items():
        if attribute == "#uname" and not cluster.has_remote_nodes:  # Each node matches only itself.
            source_entry = source_scores.get(node) if node.available else None
        else:
            value = get_colocation_value(node, attribute, options.target)
            source_entry = find_best(source, source_scores, value, attribute)
        source_score = -INFINITY if source_entry is None else source_entry.score
        if factor < 0 and source_score < 0 and _should_ignore_anti_colocation(colocation, source_score):
            continue
        if entry.score == _FLOOR_SENTINEL:
            continue
        delta = _apply_weight(factor, source_score)
        turns_negative = options.nonnegative and entry.score >= 0 and arithmetic.add(delta, entry.score) < 0
        if not turns_negative:
            cause = None
            if cluster.explain and delta:
                cause = _build_cause(source_entry, delta, colocation, source, options.target)
            entry.add(delta, cause)
        elif entry.score > 0:
            # A dependent may make a node less attractive for a clone, but cannot ban the clone from it.
            entry.score = _FLOOR_SENTINEL


def _build_cause(
    source_entry: ScoreEntry | None, delta: int, colocation: Colocation, source: Resource, target: Resource
) -> ScoreCause:
    """Explain a score that `target` takes over from a dependent, naming the resource in between if there is one."""
    because = source_entry.causes if source_entry is not None else ()
    primary = colocation.primary
    direct = primary.contains(target) or target.contains(primary)
    detail = None if direct else CauseDetail.of("through", resource=primary.id)
    if source_entry is None:
        detail = CauseDetail.of("not-available")
    return ScoreCause(CauseKind.DEPENDENT, delta, colocation.id, source.id, detail=detail, because=because)


def _get_scores(source: Resource, colocation: Colocation) -> ScoreTable:
    """Return the score table of `source`. For a group member other than the first, apply the group's locations."""
    group = source.parent
    if not colocation.explicit or source is not colocation.dependent or not isinstance(group, Group):
        return source.scores
    if not group.locations or source is group.children[0]:
        return source.scores
    table = source.scores.copy()
    for location in group.locations:
        apply_to_table(source, location, table=table)
    return table


def find_best(source: Resource, scores: ScoreTable, value: str | None, attribute: str) -> ScoreEntry | None:
    """Return the best entry of `source` among the available nodes whose `attribute` equals `value`, or None."""
    usable = (
        entry
        for node, entry in scores.items()
        if node.available and get_colocation_value(node, attribute, source) == value
    )
    return max(usable, key=lambda candidate: candidate.score, default=None)


def get_colocation_value(node: Node, attribute: str, resource: Resource) -> str | None:
    """Return the lowercase node attribute value that colocations of `resource` compare, or None if it is not set."""
    if node.kind is NodeKind.GUEST and _uses_host_attributes(node, resource):
        value = get_host_attribute(node, attribute, assigned=True)
    else:
        value = node.attributes.get(attribute)
    return None if value is None else value.lower()


def _uses_host_attributes(node: Node, resource: Resource) -> bool:
    """Return whether a resource on a guest node uses the node attributes of the guest's host.

    This is always true for a bundled resource, because no other resource can run in its container.
    """
    connection = node.connection
    bundle = resource.bundle
    if bundle is not None and resource.top is bundle.inner and connection is not None and connection.may_nest:
        return True
    return resource.meta.get("container-attribute-target", "").lower() == "host"


def get_host_attribute(guest: Node, attribute: str, *, assigned: bool) -> str | None:
    """Return an attribute of a guest node's assigned host, or of its current host if `assigned` is false."""
    launcher = guest.launcher
    if launcher is None:
        return None
    current = launcher.active_on[0] if launcher.active_on else None
    host = launcher.assigned if assigned else current
    return host.attributes.get(attribute) if host is not None else None


def _should_ignore_anti_colocation(colocation: Colocation, best: int) -> bool:
    """Return whether a primary should ignore an anti-colocated dependent's negative score `best` on a node.

    The score matters only if the dependent can run on just one node, has influence, and outweighs the primary's
    stickiness.
    """
    dependent = colocation.dependent
    return (
        colocation.primary.stickiness >= -best
        or not has_influence(colocation)
        or sum(entry.score >= 0 for entry in dependent.scores.values()) != 1
    )


def _apply_weight(factor: float, score: int) -> int:
    """Return `factor` times `score`, rounded half away from zero. A nonzero product never rounds to 0."""
    exact = factor * score
    rounded = math.floor(abs(exact) + 0.5) * (1 if exact > 0 else -1)
    if rounded == 0 and score != 0 and factor != 0:
        return 1 if factor > 0 else -1
    return rounded
