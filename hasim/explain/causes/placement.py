"""Explains why a resource runs on its node and not on another."""

from __future__ import annotations

from hasim.cib.score import format_score
from hasim.explain.cause import Cause, merge_causes
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.restart import explain_restart
from hasim.explain.predicted_state import PredictedState
from hasim.explain.scores import describe_score_cause
from hasim.i18n import format_list, translate
from hasim.pacemaker.scheduler import Decision
from hasim.pacemaker.scheduler.history.running import is_on_several
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.placement.node_criteria import failures
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.roles import Role
from hasim.pacemaker.scheduler.scores import CauseKind, ScoreCause

MAX_OTHER_NODES = 8
"""How many other nodes to examine; on any further ones the causes are mostly the same."""


def explain_placement(
    decision: Decision, leaf: Primitive, state: PredictedState, lang: str
) -> tuple[str, dict[str, str], list[Cause]]:
    """Return (situation, fields, causes): what favours its node, and what keeps the resource off the others."""
    walk = BlockerSearch(decision)
    several = _explain_multiple_active(walk, leaf, lang)
    if several is not None:
        return several
    same = [each for each in decision.cluster.leaves() if each.configured_id == leaf.configured_id]
    fresh = [node for node in state.planned if node not in state.current]
    if state.current:  # of a clone, the instance to which something happens is the one to speak of
        leaf = next((each for each in same if each.assigned is not None and each.assigned.name in fresh), leaf)
    here = leaf.assigned if leaf.assigned is not None else next(iter(leaf.active_on), None)
    name = here.name if here is not None else ""
    others = [node for node in decision.cluster.nodes if node.name not in state.planned][:MAX_OTHER_NODES]
    barred: list[Cause] = []
    open_: list[Node] = []
    for node in others:
        found = merge_causes(walk.reset().find_blockers_on_node(leaf, node))
        barred += sorted(found, key=lambda each: (each.depth, len(each.links)))[:1]
        open_ += [] if found else [node]
    causes = merge_causes(barred)
    chain = walk.scores.trace_dominant_cause(leaf.id, name)
    told = [each.describe(lang) for each in causes[:2]]
    for_it = _explain_preference(walk, leaf, name, chain, open_, lang)
    named = {id for each in causes[:2] for id in each.elements}
    telling = _is_informative(chain) and chain[-1].id not in named
    told = [for_it, *told] if open_ or not told else [*told, for_it] if telling else told
    moving = [node for node in state.current if node not in state.planned]
    failed = _find_monitor_failures(walk, leaf, state)
    recovers = bool(failed) and "stop" in state.tasks
    if not (recovers and moving and causes):  # what keeps it off its old node says more than the last failure
        told = [*(each.describe(lang) for each in failed), *told]
        causes = [*failed, *causes]
    again = next(filter(None, (explain_restart(walk, each, lang) for each in same)), "")
    if again or recovers:
        told = [again] if again and not failed else told[:1]
    situation = "moves" if moving else "restarts" if again or recovers else "starts" if fresh else "here"
    staying = [node for node in state.planned if node in state.current]
    places = {"starts": fresh, "restarts": staying}.get(situation, list(state.planned))
    for each in same if situation == "here" else ():
        if each.next_role is Role.PROMOTED and each.role is not Role.PROMOTED and each.assigned is not None:
            situation, places, told = "promotes", [each.assigned.name], [_explain_promotion(walk, each, lang)]
    told = [each for each in told if each] or [
        translate("here.everywhere" if len(state.planned) > 1 else "here.only", lang)
    ]
    fields = {
        "nodes": format_list(places, lang),
        "before": format_list(moving, lang),
        "reason": translate("why.separator", lang).join(told),
    }
    return situation, fields, causes


def _explain_promotion(walk: BlockerSearch, leaf: Primitive, lang: str) -> str:
    """What favours the promotion of an instance most; "" if nothing does."""
    _, found = walk.get_promotion_score(leaf)
    best = max(found.causes if found is not None else (), key=lambda each: each.score, default=None)
    if best is None or best.score <= 0:
        return ""
    return translate("here.because", lang, reason=describe_score_cause(best, lang), score=format_score(best.score))


def _explain_multiple_active(
    walk: BlockerSearch, leaf: Primitive, lang: str
) -> tuple[str, dict[str, str], list[Cause]] | None:
    """The situation of a resource that is active on several nodes and will be on one; None if it is no such one.

    A live migration that was interrupted also leaves a resource on two nodes, and is none.
    """
    migrating = leaf.partial_source is not None or leaf.partial_target is not None
    if leaf.assigned is None or migrating or not is_on_several(leaf):
        return None
    stops = [each for each in walk.decision.actions if each.resource is leaf and each.task == "stop" and each.required]
    causes = list(walk.find_multiple_active(leaf))
    fields = {
        "nodes": leaf.assigned.name,
        "before": format_list([each.node.name for each in stops if each.node is not None], lang),
        "reason": translate("why.separator", lang).join(each.describe(lang) for each in causes),
    }
    again = any(each.node is leaf.assigned for each in stops) or leaf.assigned not in leaf.active_on
    return "restarts.twice" if again else "restarts.twice-kept", fields, causes


def _find_monitor_failures(walk: BlockerSearch, leaf: Primitive, state: PredictedState) -> list[Cause]:
    """The failures of recurring operations on the nodes where the resource is running."""
    found = []
    for each in walk.cluster.failures:
        if each.resource.name == leaf.name and each.node.name in state.current and each.operation.interval_ms > 0:
            count = failures(leaf, each.node)
            key = "restarted" if "stop" not in state.tasks else "recovers-again" if count > 1 else "recovers"
            found.append(walk.failures.blame_operation(each, key, count=format_score(count)))
    return merge_causes(found)


def _is_informative(chain: tuple[ScoreCause, ...]) -> bool:
    return bool(chain) and chain[-1].kind is not CauseKind.STICKINESS


def _explain_preference(
    walk: BlockerSearch, leaf: Primitive, node: str, chain: tuple[ScoreCause, ...], others: list[Node], lang: str
) -> str:
    """What favours the node and, if there is an alternative, what favours the best one, as part of a sentence."""
    if not chain:
        return translate("here.equal", lang) if others else ""
    words = translate(
        "here.because", lang, reason=describe_score_cause(chain[-1], lang), score=format_score(chain[-1].score)
    )
    rivals = [(walk.scores.get_breakdown(leaf.id, each.name).score or 0, each.name) for each in others]
    best = max(rivals, default=(0, ""))
    against = walk.scores.trace_dominant_cause(leaf.id, best[1]) if best[0] > 0 else ()
    if against:
        mine = walk.scores.get_breakdown(leaf.id, node).score
        words += translate(
            "here.as_much" if best[0] == mine else "here.although",
            lang,
            node=best[1],
            reason=describe_score_cause(against[-1], lang),
            score=format_score(against[-1].score),
        )
    return words
