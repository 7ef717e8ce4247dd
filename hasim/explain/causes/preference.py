"""The reason why a running resource is not on a given node, traced to the resource whose placement decides."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import reduce

from hasim.core.breakdown import describe_score_cause
from hasim.core.cib.score import INFINITY, add, format_score
from hasim.core.moves import is_from_move
from hasim.core.node import Node
from hasim.core.resource import Clone, Primitive
from hasim.core.roles import Role
from hasim.core.scores import CauseKind, ScoreCause
from hasim.explain import categories
from hasim.explain.cause import Cause, CauseDepth, Setting, merge_causes
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.remedies import changes
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.explain.statement import HIDDEN_CAUSE, Statement
from hasim.i18n import translate

MAX_TESTED_BANS = 4


def explain_absence(
    search: BlockerSearch, leaf: Primitive, node: Node, lang: str, *, promoted: bool = False
) -> list[Cause]:
    """Return why a primitive does not run, or is not promoted, on a node: a ban or else a comparison of scores."""
    blockers = merge_causes(search.reset().find_blockers_on_node(leaf, node, promoted=promoted))
    if bans := [cause for cause in blockers if cause.key not in categories.COLOCATION]:
        return [min(bans, key=lambda cause: (cause.depth, len(cause.links)))]
    links, visited = [], {leaf}
    while not promoted and (step := search.find_primary(leaf, node)) and step[0] not in visited:
        if leaf.in_clone and not step[0].in_clone:  # Wherever the primary ran, this would keep other instances off.
            return [replace(cause, nodes=(node.name,)) for cause in blockers if not cause.links][:1]
        leaf, link = step
        promoted = link.key == "with-promoted"
        links.append(link)
        visited.add(leaf)
    causes = list(_compare_scores(search, leaf, node, lang, promoted))
    return [reduce(Cause.with_link, reversed(links), cause) for cause in causes]


def demote_idle_bans(
    scheduler: WhatIfScheduler, search: BlockerSearch, leaf: Primitive, causes: list[Cause], lang: str
) -> list[Cause]:
    """Move the leading bans to the end if the primitive would be on the same node without them."""
    # A ban that drove the resource off a node has had its effect, even if stickiness would now keep it away.
    histories = (item for item in search.cluster.histories if item.resource is leaf)
    used = {item.node.name for item in histories if any(entry.operation != "monitor" for entry in item.operations)}
    idle: list[Cause] = []
    reasons: list[Cause] = []
    for ban in causes[:MAX_TESTED_BANS]:
        if ban.key not in categories.CONSTRAINT_BAN or used & set(ban.nodes) or leaf.in_clone or not leaf.assigned:
            break
        decision = scheduler.try_schedule(*(cause.edit for cause in (*idle, ban)), explain=True)
        twin = decision.cluster.resource(leaf.id) if decision else None
        if not (decision and isinstance(twin, Primitive) and twin.assigned and twin.assigned.id == leaf.assigned.id):
            break
        node = next(node for node in decision.cluster.nodes if node.name in ban.nodes)
        reasons += explain_absence(BlockerSearch(decision, search.facts), twin, node, lang)
        idle.append(ban)
    preferences = [replace(cause, key="preferred-anyway") for cause in reasons[:1] if cause.key == "preferred"]
    return [*(causes[len(idle) :] or preferences), *idle]


def find_missing_instance(search: BlockerSearch, leaf: Primitive, names: Iterable[str], lang: str) -> Statement | None:
    """Say what keeps a cloned primitive off the first of the named nodes that is available, or return None."""
    clone = leaf.in_clone
    for node in filter(None, map(search.cluster.node, names)):
        if isinstance(clone, Clone) and node.available and search.find_instance(leaf, node) is None:
            causes = list(search.reset().find_blockers_on_node(leaf, node))
            causes += search.blame_clone_limit(leaf) if _count_instances(clone, leaf) >= clone.clone_max else ()
            if text := translate("why.separator", lang).join(cause.describe(lang) for cause in merge_causes(causes)):
                fields = {"resource": leaf.configured_id, "node": node.name, "causes": text}
                return Statement(HIDDEN_CAUSE, "hidden_cause.absent", fields)
    return None


def _compare_scores(search: BlockerSearch, leaf: Primitive, node: Node, lang: str, promoted: bool) -> Iterator[Cause]:
    """Yield the term that decides between the primitive's node and another node, then the strongest opposing term."""
    host = leaf.assigned or next(iter(leaf.active_on), node)
    own, rival = (_list_terms(search, leaf, each, promoted) for each in (host, node))
    own_total, rival_total = (reduce(add, (term.score for term in terms), 0) for terms in (own, rival))
    own_terms, rival_terms = (list(_expand_dependents(terms)) for terms in (own, rival))
    differences = [term for term in own_terms if term not in rival_terms]
    differences += [replace(term, score=-term.score) for term in rival_terms if term not in own_terms]
    differences.sort(key=lambda term: (abs(term.score), term.kind is CauseKind.LOCATION), reverse=True)
    deciding = next((term for term in differences if term.score > 0), None)
    # Stickiness only adds to a preference that would win without it.
    lasting = [term for term in differences if term.kind is not CauseKind.STICKINESS]
    if own_total > rival_total and deciding not in lasting and sum(term.score for term in lasting) > 0:
        deciding = next((term for term in lasting if term.score > 0 and term.kind is CauseKind.LOCATION), deciding)
    opposing = next((term for term in differences if term.score < 0), None)
    is_current = leaf.role is Role.PROMOTED if promoted else host in leaf.active_on
    stays = is_current and own_total > 0  # A tie at 0 is broken by the number of resources first.

    def build(key: str, term: ScoreCause | None = None, **fields: str) -> Cause:
        fields |= {"resource": leaf.name} | ({"term": _describe_term(term, lang)} if term else {})
        is_sticky = term is not None and term.kind is CauseKind.STICKINESS
        settings = (Setting("resource-stickiness"),) if is_sticky else ()
        id_ = "" if term is None or is_sticky else term.id
        constraint = search.find_constraint(id_) if key == "preferred" and is_from_move(id_) else None
        fixes = () if constraint is None else (changes.unmove(constraint, search.cib),)
        depth = CauseDepth.RULE if key == "preferred" else CauseDepth.DETAIL
        edit = changes.combine_edits(fixes)
        return Cause(key, fields, edit, (node.name,), fixes, elements=(id_,), depth=depth, settings=settings)

    clone = leaf.in_clone
    if not promoted and isinstance(clone, Clone) and _count_instances(clone, leaf) >= clone.clone_max:
        yield from (replace(cause, nodes=(node.name,)) for cause in search.blame_clone_limit(leaf))
    if promoted and search.find_instance(leaf, node) is None:
        yield build("no-instance")
    elif deciding is not None and rival_total <= -INFINITY:
        yield build("excluded", next((term for term in rival_terms if term.score <= -INFINITY), deciding))
    elif deciding is not None and (own_total > rival_total or (own_total == rival_total and stays)):
        key = "sticky" if deciding.kind is CauseKind.STICKINESS else "preferred"
        score = _describe_total(own_total, own_terms, deciding, lang)
        yield build(key, deciding, host=host.name, score=score, rival=format_score(rival_total))
        if opposing is not None and (opposing.kind, opposing.id) != (deciding.kind, deciding.id):
            yield build("tied" if own_total == rival_total else "outweighed", opposing)
    elif own_total != rival_total or search.facts.is_status_assumed:
        yield build("allowed")
    elif promoted or search.cluster.options.placement_strategy != "default":
        yield build("equal")
    else:
        if stays:
            yield build("equal-stays")
        elif is_current:
            yield build("equal-balanced")
        else:
            yield build("equal-starts")


def _describe_total(total: int, terms: Iterable[ScoreCause], deciding: ScoreCause, lang: str) -> str:
    """Format a total, with the share of stickiness if that is most of it although another term is named."""
    share = sum(term.score for term in terms if term.kind is CauseKind.STICKINESS)
    if deciding.kind is not CauseKind.STICKINESS and share < total < min(2 * share, INFINITY):
        return translate("term.share", lang, total=total, share=share)
    return format_score(total)


def _count_instances(clone: Clone, leaf: Primitive) -> int:
    return sum(bool(one.assigned) for one in clone.leaves() if one.configured_id == leaf.configured_id)


def _list_terms(search: BlockerSearch, leaf: Primitive, node: Node, promoted: bool) -> list[ScoreCause]:
    """List the terms of an allocation or promotion score. Without a real status, only constraints are known."""
    terms = search.scores.get_breakdown(leaf.id, node.name).causes
    if promoted:
        instance = search.find_instance(leaf, node)
        record = search.get_promotion_score(instance)[1] if instance is not None else None
        terms = record.causes if record is not None else (ScoreCause(CauseKind.PROMOTION, -INFINITY),)
    if search.facts.is_status_assumed:
        return [term for term in _expand_dependents(terms) if term.kind is CauseKind.LOCATION]
    return list(terms)


def _expand_dependents(terms: Iterable[ScoreCause]) -> Iterator[ScoreCause]:
    """Replace each score that was merged from a dependent resource with the terms behind it."""
    for term in terms:
        if term.kind is CauseKind.DEPENDENT and term.because and term.score * sum(t.score for t in term.because) > 0:
            yield from (
                replace(inner, score=min(inner.score, term.score, key=abs))
                for inner in _expand_dependents(term.because)
                if inner.score * term.score > 0
            )
        elif term.score:
            yield term


def _describe_term(term: ScoreCause, lang: str) -> str:
    """Describe a term of a score as the subject of a sentence."""
    if term.kind is CauseKind.LOCATION and is_from_move(term.id):
        return translate("term.leftover", lang, id=term.id)
    if term.kind in (CauseKind.LOCATION, CauseKind.COLOCATION, CauseKind.STICKINESS, CauseKind.PROMOTION):
        return translate(f"term.{term.kind}", lang, id=term.id, resource=term.resource)
    return translate("term.other", lang, term=describe_score_cause(term, lang))
