"""Explains why a resource runs on its node and not on another."""

from __future__ import annotations

from hasim.cib.score import score_text
from hasim.explain.cause import Cause, merged
from hasim.explain.causes.blockers import Walk
from hasim.explain.causes.restart import reason_of_restart
from hasim.explain.predicted_state import State
from hasim.explain.scores import reason
from hasim.i18n import join, say
from hasim.pacemaker.scheduler import Decision
from hasim.pacemaker.scheduler.history.running import is_on_several
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.placement.node_criteria import failures
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.roles import Role
from hasim.pacemaker.scheduler.scores import CauseKind, ScoreCause

MOST_NODES = 8
"""How many other nodes to examine; on any further ones the causes are mostly the same."""


def reason_here(
    decision: Decision, leaf: Primitive, state: State, lang: str
) -> tuple[str, dict[str, str], list[Cause]]:
    """Return (situation, fields, causes): what favours its node, and what keeps the resource off the others."""
    walk = Walk(decision)
    several = _from_several(walk, leaf, lang)
    if several is not None:
        return several
    same = [each for each in decision.cluster.leaves() if each.configured_id == leaf.configured_id]
    fresh = [node for node in state.coming if node not in state.now]
    if state.now:  # of a clone, the instance to which something happens is the one to speak of
        leaf = next((each for each in same if each.assigned is not None and each.assigned.name in fresh), leaf)
    here = leaf.assigned if leaf.assigned is not None else next(iter(leaf.active_on), None)
    name = here.name if here is not None else ""
    others = [node for node in decision.cluster.nodes if node.name not in state.coming][:MOST_NODES]
    barred: list[Cause] = []
    open_: list[Node] = []
    for node in others:
        found = merged(walk.anew().on_node(leaf, node))
        barred += sorted(found, key=lambda each: (each.depth, len(each.through)))[:1]
        open_ += [] if found else [node]
    causes = merged(barred)
    chain = walk.bills.chain(leaf.id, name)
    told = [each.text(lang) for each in causes[:2]]
    for_it = _for_it(walk, leaf, name, chain, open_, lang)
    named = {id for each in causes[:2] for id in each.elements}
    telling = _telling(chain) and chain[-1].id not in named
    told = [for_it, *told] if open_ or not told else [*told, for_it] if telling else told
    moving = [node for node in state.now if node not in state.coming]
    failed = _failures_here(walk, leaf, state)
    recovers = bool(failed) and "stop" in state.busy
    if not (recovers and moving and causes):  # what keeps it off its old node says more than the last failure
        told = [*(each.text(lang) for each in failed), *told]
        causes = [*failed, *causes]
    again = next(filter(None, (reason_of_restart(walk, each, lang) for each in same)), "")
    if again or recovers:
        told = [again] if again and not failed else told[:1]
    situation = "moves" if moving else "restarts" if again or recovers else "starts" if fresh else "here"
    staying = [node for node in state.coming if node in state.now]
    places = {"starts": fresh, "restarts": staying}.get(situation, list(state.coming))
    for each in same if situation == "here" else ():
        if each.next_role is Role.PROMOTED and each.role is not Role.PROMOTED and each.assigned is not None:
            situation, places, told = "promotes", [each.assigned.name], [_for_promotion(walk, each, lang)]
    told = [each for each in told if each] or [say("here.everywhere" if len(state.coming) > 1 else "here.only", lang)]
    fields = {
        "nodes": join(places, lang),
        "before": join(moving, lang),
        "reason": say("why.separator", lang).join(told),
    }
    return situation, fields, causes


def _for_promotion(walk: Walk, leaf: Primitive, lang: str) -> str:
    """What favours the promotion of an instance most; "" if nothing does."""
    _, found = walk.promotion(leaf)
    best = max(found.causes if found is not None else (), key=lambda each: each.score, default=None)
    if best is None or best.score <= 0:
        return ""
    return say("here.because", lang, reason=reason(best, lang), score=score_text(best.score))


def _from_several(walk: Walk, leaf: Primitive, lang: str) -> tuple[str, dict[str, str], list[Cause]] | None:
    """The situation of a resource that is active on several nodes and will be on one; None if it is no such one.

    A live migration that was interrupted also leaves a resource on two nodes, and is none.
    """
    migrating = leaf.partial_source is not None or leaf.partial_target is not None
    if leaf.assigned is None or migrating or not is_on_several(leaf):
        return None
    stops = [each for each in walk.decision.actions if each.resource is leaf and each.task == "stop" and each.required]
    causes = list(walk.on_several(leaf))
    fields = {
        "nodes": leaf.assigned.name,
        "before": join([each.node.name for each in stops if each.node is not None], lang),
        "reason": say("why.separator", lang).join(each.text(lang) for each in causes),
    }
    again = any(each.node is leaf.assigned for each in stops) or leaf.assigned not in leaf.active_on
    return "restarts.twice" if again else "restarts.twice-kept", fields, causes


def _failures_here(walk: Walk, leaf: Primitive, state: State) -> list[Cause]:
    """The failures of recurring operations on the nodes where the resource is running."""
    found = []
    for each in walk.cluster.failures:
        if each.resource.name == leaf.name and each.node.name in state.now and each.operation.interval_ms > 0:
            count = failures(leaf, each.node)
            key = "restarted" if "stop" not in state.busy else "recovers-again" if count > 1 else "recovers"
            found.append(walk.failures.of(each, key, count=score_text(count)))
    return merged(found)


def _telling(chain: tuple[ScoreCause, ...]) -> bool:
    return bool(chain) and chain[-1].kind is not CauseKind.STICKINESS


def _for_it(
    walk: Walk, leaf: Primitive, node: str, chain: tuple[ScoreCause, ...], others: list[Node], lang: str
) -> str:
    """What favours the node and, if there is an alternative, what favours the best one, as part of a sentence."""
    if not chain:
        return say("here.equal", lang) if others else ""
    words = say("here.because", lang, reason=reason(chain[-1], lang), score=score_text(chain[-1].score))
    rivals = [(walk.bills.receipt(leaf.id, each.name).score or 0, each.name) for each in others]
    best = max(rivals, default=(0, ""))
    against = walk.bills.chain(leaf.id, best[1]) if best[0] > 0 else ()
    if against:
        mine = walk.bills.receipt(leaf.id, node).score
        words += say(
            "here.as_much" if best[0] == mine else "here.although",
            lang,
            node=best[1],
            reason=reason(against[-1], lang),
            score=score_text(against[-1].score),
        )
    return words
