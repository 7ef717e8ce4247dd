"""The reason why a running resource is not on a given node, traced to the resource whose placement decides."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from functools import partial, reduce

from hasim.core.breakdown import describe_score_cause
from hasim.core.cib.score import INFINITY, add, format_score
from hasim.core.moves import is_from_move
from hasim.core.node import Node
from hasim.core.resource import Clone, Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import CauseKind, ScoreCause
from hasim.explain import categories
from hasim.explain.cause import Cause, CauseDepth, join_clauses, merge_causes, select_causes
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.remedies import changes
from hasim.explain.remedies.candidates import find_constraint
from hasim.explain.scheduling.transition_prediction import select_instances
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.explain.statement import HIDDEN_CAUSE, Statement
from hasim.i18n import translate

MAX_TESTED_BANS = 4
_CONSTRAINTS = (CauseKind.LOCATION, CauseKind.COLOCATION)


@dataclass(frozen=True, slots=True)
class _NodeScore:
    """The score of a primitive on one node, and its terms, with those of dependent resources expanded."""

    total: int
    terms: list[ScoreCause]


def explain_absence(
    search: BlockerSearch, leaf: Primitive, node: Node, lang: str, *, promoted: bool = False
) -> list[Cause]:
    """Return why a primitive does not run, or is not promoted, on a node: a ban or else a comparison of scores."""
    blockers = merge_causes(search.reset().find_blockers_on_node(leaf, node, promoted=promoted))
    bans = [cause for cause in blockers if cause.key not in categories.COLOCATION]
    if bans:
        return [min(bans, key=lambda cause: (cause.depth, len(cause.links)))]

    # Follow the mandatory colocations to the resource whose scores decide, such as from httpd to the vip that it
    # must run with. The chain ends at a promoted instance, for which the promotion scores decide.
    root = leaf
    links = []
    visited = {leaf}
    while not promoted:
        step = search.find_primary(root, node)
        if step is None:
            break
        primary, link = step
        if primary in visited:
            break
        # A clone that must run with a single resource is confined to one node, so the colocation itself is the cause.
        if root.in_clone and not primary.in_clone:
            direct = [cause for cause in blockers if not cause.links]
            return [replace(cause, nodes=(node.name,)) for cause in direct[:1]]
        root = primary
        promoted = link.key == "with-promoted"
        links.append(link)
        visited.add(primary)

    causes = [*_blame_instance_limit(search, root, node, promoted)]
    causes += _compare_scores(search, root, node, lang, promoted)
    for link in reversed(links):
        causes = [cause.with_link(link) for cause in causes]
    return causes


def deprioritize_redundant_bans(
    scheduler: WhatIfScheduler, search: BlockerSearch, leaf: Primitive, causes: list[Cause], lang: str
) -> list[Cause]:
    """Move the leading bans to the end if the primitive would be on the same nodes without them.

    The bans are removed one after another, and the test ends at the first one that matters or cannot be tested.
    """
    if not leaf.assigned:
        return list(causes)
    # A ban that drove the resource off a node has had its effect, even if stickiness would now keep it away.
    used_nodes = _find_used_nodes(search.cluster, leaf)
    redundant: list[Cause] = []
    causes_without_bans: list[Cause] = []
    for ban in causes[:MAX_TESTED_BANS]:
        if ban.key not in categories.CONSTRAINT_BAN or used_nodes.intersection(ban.nodes):
            break
        removals = [cause.edit for cause in (*redundant, ban)]
        decision = scheduler.try_schedule(*removals, explain=True)
        if decision is None:
            break
        leaf_without_bans = decision.cluster.resource(leaf.id)
        if not isinstance(leaf_without_bans, Primitive):
            break
        if _read_hosts(decision.cluster, leaf) != _read_hosts(search.cluster, leaf):
            break
        node = next(node for node in decision.cluster.nodes if node.name in ban.nodes)
        causes_without_bans += explain_absence(BlockerSearch(decision, search.facts), leaf_without_bans, node, lang)
        redundant.append(ban)
    leading = causes[len(redundant) :]
    # If all causes were redundant bans, lead with the preference that decides without them.
    if not leading and causes_without_bans and causes_without_bans[0].key == "preferred":
        leading = [replace(causes_without_bans[0], key="preferred-anyway")]
    elif not leading:  # A clone may have no instance to spare.
        leading = select_causes(causes_without_bans, "limit")[:1]
    return [*leading, *redundant]


def _read_hosts(cluster: WorkingSet, leaf: Primitive) -> set[str]:
    """Return the nodes to which the instances of a primitive are assigned."""
    return {each.assigned.name for each in select_instances(cluster, leaf.configured_id) if each.assigned}


def _find_used_nodes(cluster: WorkingSet, leaf: Primitive) -> set[str]:
    """Return the nodes on which a primitive has had an operation other than a monitor."""
    instances = select_instances(cluster, leaf.configured_id)
    histories = (history for history in cluster.histories if history.resource in instances)
    return {history.node.name for history in histories for entry in history.operations if entry.operation != "monitor"}


def find_missing_instance(search: BlockerSearch, leaf: Primitive, names: Iterable[str], lang: str) -> Statement | None:
    """Say what keeps a cloned primitive off the first of the named nodes that is available, or return None."""
    if not isinstance(leaf.in_clone, Clone):
        return None
    for name in names:
        node = search.cluster.node(name)
        if node is None or not node.available or search.find_instance(leaf, node) is not None:
            continue
        causes = list(search.reset().find_blockers_on_node(leaf, node))
        if _has_all_instances(leaf):
            causes += search.blame_clone_limit(leaf)
        text = join_clauses((cause.describe(lang) for cause in merge_causes(causes)), lang)
        if text:
            fields = {"resource": leaf.configured_id, "node": node.name, "causes": text}
            return Statement(HIDDEN_CAUSE, "hidden_cause.absent", fields)
    return None


def _blame_instance_limit(search: BlockerSearch, leaf: Primitive, node: Node, promoted: bool) -> Iterator[Cause]:
    """Yield the limit that leaves a clone without an instance for a node, unless promotion is in question."""
    if not promoted and _has_all_instances(leaf):
        for cause in search.blame_clone_limit(leaf):
            yield replace(cause, nodes=(node.name,))


def _compare_scores(search: BlockerSearch, leaf: Primitive, node: Node, lang: str, promoted: bool) -> list[Cause]:
    """Return the term that decides between the primitive's node and another node, then the strongest opposing term.

    A term is one contribution to a score, such as stickiness or a constraint. For example, a stickiness of 100 against
    a preference of 50 for `node` gives the causes "sticky" and "outweighed".
    """
    blame = partial(_blame_term, search, leaf, node, lang)
    if promoted and search.find_instance(leaf, node) is None:
        return [blame("no-instance")]

    host = leaf.assigned or next(iter(leaf.active_on), node)
    own = _read_score(search, leaf, host, promoted)
    rival = _read_score(search, leaf, node, promoted)
    deciding, opposing = _select_terms(own, rival)
    if promoted:
        is_current = leaf.role is Role.PROMOTED
    else:
        is_current = host in leaf.active_on
    is_tie = own.total == rival.total
    # The current node wins a tie only with a positive score. At 0, the node with fewer resources comes first.
    wins_tie = is_tie and is_current and own.total > 0

    # The other node is ruled out.
    if deciding is not None and rival.total <= -INFINITY:
        ban = next((term for term in rival.terms if term.score <= -INFINITY), deciding)
        return [blame("excluded", ban)]
    # A term decides for the current node.
    if deciding is not None and (own.total > rival.total or wins_tie):
        key = "sticky" if deciding.kind is CauseKind.STICKINESS else "preferred"
        score = format_score(own.total)
        causes = [blame(key, deciding, host=host.name, score=score, rival=format_score(rival.total))]
        # The same constraint can have a term on both nodes. It is named only once.
        if opposing is not None and (opposing.kind, opposing.id) != (deciding.kind, deciding.id):
            causes.append(blame("tied" if is_tie else "outweighed", opposing))
        return causes
    # No term explains the choice.
    if not is_tie or search.facts.is_status_assumed:
        return [blame("allowed")]
    return [blame(_classify_tie(search.cluster, promoted=promoted, is_current=is_current, wins_tie=wins_tie))]


def _classify_tie(cluster: WorkingSet, *, promoted: bool, is_current: bool, wins_tie: bool) -> str:
    """Return the message key that says how the scheduler chose between two nodes with the same score."""
    if promoted or cluster.options.placement_strategy != "default":
        return "equal"
    if wins_tie:
        return "equal-stays"
    return "equal-balanced" if is_current else "equal-starts"


def _read_score(search: BlockerSearch, leaf: Primitive, node: Node, promoted: bool) -> _NodeScore:
    """Return the allocation or promotion score of a primitive on a node."""
    terms = _list_terms(search, leaf, node, promoted)
    total = reduce(add, (term.score for term in terms), 0)
    return _NodeScore(total, list(_expand_dependents(terms)))


def _select_terms(own: _NodeScore, rival: _NodeScore) -> tuple[ScoreCause | None, ScoreCause | None]:
    """Return the score term that most favors the primitive's own node, and the strongest constraint against it."""
    # A positive difference favors the primitive's own node.
    differences = [term for term in own.terms if term not in rival.terms]
    differences += [replace(term, score=-term.score) for term in rival.terms if term not in own.terms]
    # Strongest first. Among equals, a location constraint comes first.
    differences.sort(key=lambda term: (abs(term.score), term.kind is CauseKind.LOCATION), reverse=True)
    favoring = [term for term in differences if term.score > 0]
    opposing = next((term for term in differences if term.score < 0 and term.kind in _CONSTRAINTS), None)
    if not favoring:
        return None, opposing
    deciding = favoring[0]
    if deciding.kind is CauseKind.STICKINESS and own.total > rival.total:
        # If the node would win even without stickiness, name its location constraint instead.
        lead_without_stickiness = sum(term.score for term in differences if term.kind is not CauseKind.STICKINESS)
        if lead_without_stickiness > 0:
            deciding = next((term for term in favoring if term.kind is CauseKind.LOCATION), deciding)
    return deciding, opposing


def _blame_term(
    search: BlockerSearch,
    leaf: Primitive,
    node: Node,
    lang: str,
    key: str,
    term: ScoreCause | None = None,
    **fields: str,
) -> Cause:
    """Return the outcome of a comparison of scores as a cause, which names `term` if there is one.

    `key` is the message key of the outcome, such as "sticky" or "preferred". `node` is the node that was not chosen.
    """
    fields["resource"] = leaf.name
    constraint_id = ""
    settings: tuple[str, ...] = ()
    if term is not None:
        fields["term"] = _describe_term(term, lang)
        if term.kind is CauseKind.STICKINESS:
            settings = ("resource-stickiness",)
        else:
            constraint_id = term.id
    # Only a preference that a move has left behind gets a remedy.
    fixes: tuple[changes.RemedyChange, ...] = ()
    if key == "preferred" and is_from_move(constraint_id):
        constraint = find_constraint(search.cib, constraint_id)
        if constraint is not None:
            fixes = (changes.unmove(constraint, search.cib),)
    depth = CauseDepth.RULE if key == "preferred" else CauseDepth.DETAIL
    return Cause(
        key,
        fields,
        edit=changes.combine_edits(fixes),
        nodes=(node.name,),
        remedies=fixes,
        elements=(constraint_id,),
        depth=depth,
        settings=settings,
    )


def _has_all_instances(leaf: Primitive) -> bool:
    """Return whether a primitive is in a clone that has assigned ``clone-max`` instances of it."""
    clone = leaf.in_clone
    if not isinstance(clone, Clone):
        return False
    assigned = [one for one in clone.leaves() if one.configured_id == leaf.configured_id and one.assigned]
    return len(assigned) >= clone.clone_max


def _list_terms(search: BlockerSearch, leaf: Primitive, node: Node, promoted: bool) -> list[ScoreCause]:
    """List the terms of an allocation or promotion score. Without a real status, only constraints are known."""
    terms = search.scores.get_breakdown(leaf.id, node.name).causes
    if promoted:
        instance = search.find_instance(leaf, node)
        record = None
        if instance is not None:
            _, record = search.get_promotion_score(instance)
        if record is not None:
            terms = record.causes
        else:  # Without an instance that has a promotion score, the node is ruled out.
            terms = (ScoreCause(CauseKind.PROMOTION, -INFINITY),)
    if search.facts.is_status_assumed:
        return [term for term in _expand_dependents(terms) if term.kind is CauseKind.LOCATION]
    return list(terms)


def _expand_dependents(terms: Iterable[ScoreCause]) -> Iterator[ScoreCause]:
    """Replace each score that was merged from a dependent resource with the terms behind it.

    For example, if httpd is colocated with vip, its location preference is merged into the score of vip as a DEPENDENT
    term, whose `because` holds the preference. Inner terms of the opposite sign, and terms of 0, are dropped.
    """
    for term in terms:
        inner_total = sum(part.score for part in term.because)
        if term.kind is CauseKind.DEPENDENT and _have_same_sign(term.score, inner_total):
            for inner in _expand_dependents(term.because):
                if _have_same_sign(inner.score, term.score):
                    # No term counts for more than the merged score.
                    yield replace(inner, score=min(inner.score, term.score, key=abs))
        elif term.score:
            yield term


def _have_same_sign(first: int, second: int) -> bool:
    """Return whether two scores are both positive or both negative."""
    return first * second > 0


def _describe_term(term: ScoreCause, lang: str) -> str:
    """Describe a term of a score as the subject of a sentence."""
    if term.kind is CauseKind.LOCATION and is_from_move(term.id):
        return translate("term.leftover", lang, id=term.id)
    if term.kind in (CauseKind.LOCATION, CauseKind.COLOCATION, CauseKind.STICKINESS, CauseKind.PROMOTION):
        return translate(f"term.{term.kind}", lang, id=term.id, resource=term.resource)
    is_anti_colocation = term.detail is not None and term.detail.key == "apart"
    if term.kind is CauseKind.DEPENDENT and not is_anti_colocation:
        return translate("term.dependent", lang, resource=term.resource)
    return translate("term.other", lang, term=describe_score_cause(term, lang))
