"""The receipts of one resource for all nodes, and the actions that are planned for it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import UTC, tzinfo

from hasim.cib import INFINITY, Cib
from hasim.explain.phrases import told as told_reason
from hasim.explain.scores import Receipt
from hasim.i18n import join, say
from hasim.pacemaker.scheduler import Decision, schedule
from hasim.pacemaker.scheduler.actions.action import Action
from hasim.pacemaker.scheduler.reason import Reason
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.scores import CauseKind, ScoreCause, ScoreRecord


class Bills:
    """The receipts of all pairs of a resource and a node, each for the last score that the scheduler computed."""

    def __init__(self, scores: Iterable[ScoreRecord]) -> None:
        self._last = {(each.resource, each.node): each for each in scores if each.function}

    def receipt(self, resource: str, node: str) -> Receipt:
        """The receipt for a resource on a node."""
        found = self._last.get((resource, node))
        return Receipt(resource, node, None) if found is None else Receipt(resource, node, found.score, found.causes)

    def chain(self, resource: str, node: str) -> tuple[ScoreCause, ...]:
        """The cause with the most weight in the score, then the main cause behind it, and so on.

        Other resources are followed through colocations, each at most once.
        """
        found: list[ScoreCause] = []
        asked = {resource}
        bill = self.receipt(resource, node)
        causes, positive = bill.causes, (bill.score or 0) >= 0
        while causes:
            cause = _heaviest(causes, positive)
            if cause is None:
                break
            found.append(cause)
            causes = cause.because
            if not causes and cause.kind is CauseKind.COLOCATION and cause.resource not in asked:
                asked.add(cause.resource)
                causes = self.receipt(cause.resource, node).causes
        return tuple(found)


def _heaviest(causes: Iterable[ScoreCause], positive: bool) -> ScoreCause | None:
    """The cause with the highest absolute score on the side of `positive`; None if there is none."""
    pulling = [cause for cause in causes if cause.score and (cause.score > 0) == positive]
    return max(pulling, key=lambda cause: abs(cause.score), default=None)


@dataclass(frozen=True, slots=True)
class Deed:
    """A planned action: its name, node and reason, the actions that it waits for, and whether it can be executed."""

    name: str
    node: str
    reason: Reason | None
    waits_for: tuple[str, ...]
    possible: bool

    def text(self, lang: str = "en") -> str:
        """The action as one line of text."""
        parts = [say("why.action", lang, action=self.name, node=self.node)]
        parts += [say("why.action.reason", lang, reason=told_reason(self.reason, lang))] if self.reason else []
        parts += [say("why.action.waits", lang, actions=join(list(self.waits_for), lang))] if self.waits_for else []
        parts += [] if self.possible else [say("why.action.impossible", lang)]
        return say("why.separator", lang).join(parts)


@dataclass(frozen=True, slots=True)
class Comparison:
    """The receipts of one resource, one for each node; `node` is where it will run, `down` the unavailable nodes."""

    resource: str
    node: str | None
    receipts: tuple[Receipt, ...]
    deeds: tuple[Deed, ...] = ()
    down: frozenset[str] = frozenset()

    def margin(self, other: Receipt) -> int | None:
        """By how much the chosen node's score exceeds that of `other`; INFINITY if they differ and one is infinite."""
        best = next((each.score for each in self.receipts if each.node == self.node), None)
        if best is None or other.score is None:
            return None
        infinite = abs(best) >= INFINITY or abs(other.score) >= INFINITY
        return INFINITY if infinite and best != other.score else best - other.score


def resources(cib: Cib, now: int, *, zone: tzinfo = UTC) -> list[str]:
    """The ids of all primitives and of all instances of clones."""
    return [leaf.id for leaf in schedule(cib, now, zone=zone).cluster.leaves()]


def comparison(cib: Cib, now: int, resource: str, *, zone: tzinfo = UTC) -> Comparison:
    """Compare the receipts of `resource` (a primitive or an instance such as ``ping:0``). KeyError if unknown."""
    decision = schedule(cib, now, explain=True, zone=zone)
    leaf = decision.cluster.resource(resource)
    if not isinstance(leaf, Primitive):
        raise KeyError(f"no such resource: {resource}")
    bills, nodes = Bills(decision.scores), decision.cluster.nodes
    return Comparison(
        resource,
        leaf.assigned.name if leaf.assigned is not None else None,
        tuple(bills.receipt(resource, node.name) for node in nodes),
        tuple(_deeds(decision, leaf)),
        frozenset(node.name for node in nodes if not node.available),
    )


def _deeds(decision: Decision, leaf: Primitive) -> Iterator[Deed]:
    """The planned actions of the resource."""
    for action in decision.actions:
        if action.resource is leaf and action.required and not action.pseudo:
            waits = [edge.action for edge in action.before if edge.action.required and not edge.action.pseudo]
            node = action.node.name if action.node is not None else ""
            yield Deed(_name(action), node, action.reason, tuple(dict.fromkeys(map(_name, waits))), action.runnable)


def _name(action: Action) -> str:
    return f"{action.task} {action.resource.id}" if action.resource is not None else action.key
