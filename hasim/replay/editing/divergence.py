"""Find the first decision at which a session and its alternative differ."""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from typing import Any, NamedTuple

from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.history.episodes import Episode, Fencing, Outcome
from hasim.replay.history.record_fields import strip_instance_number
from hasim.replay.replay import Replay
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.records import OperationRecord, OperationStartRecord


class ObservedDecision(NamedTuple):
    """Something that the cluster did: an outcome, a fencing, or an attempt to start a resource that failed.

    Two sessions have made the same decision if its `key` is equal. `time` is when it was made, in milliseconds.
    """

    key: tuple[str, ...]
    time: int
    episode: Episode
    event: Outcome | Fencing | OperationRecord

    @property
    def kind(self) -> str:
        """The type of the decision, such as "fenced" or "started"."""
        return self.key[0]


class Branch(NamedTuple):
    """What only one session did where the two first differ.

    `decision` is None if it only left out what the other did. `end` is its number of inputs before the next action.
    """

    session: Replay
    decision: ObservedDecision | None
    end: int


def find_divergence(builder: AlternativeBuilder[Any], primitives: Collection[str]) -> tuple[Branch, Branch] | None:
    """Return the branches of the original and the alternative, or None if they treat the primitives and nodes alike.

    The decisions are compared action by action. Their order alone makes no difference. If the primitives already run
    on other nodes before the first action, neither branch has a decision.
    """
    original, alternative = builder.original, builder.alternative
    # The number of inputs in both sessions before each action, and at the end.
    ends = [action.positions for action in builder.actions]
    ends.append((len(original.history), len(alternative.history)))
    if _starts_on_other_nodes(builder, primitives):
        old_end, new_end = ends[0]
        return Branch(original, None, old_end), Branch(alternative, None, new_end)

    old = _group_by_action(original, primitives, [action.original.time for action in builder.actions])
    new = _group_by_action(alternative, primitives, [action.alternative.time for action in builder.actions])
    for index, (old_end, new_end) in enumerate(ends):
        old_decision, new_decision = _find_differing_decisions(old[index], new[index])
        if old_decision or new_decision:
            return Branch(original, old_decision, old_end), Branch(alternative, new_decision, new_end)
    return None


def _starts_on_other_nodes(builder: AlternativeBuilder[Any], primitives: Collection[str]) -> bool:
    """Return whether the two sessions run any of the primitives on different nodes before the first action."""
    if builder.actions:
        old_world = builder.actions[0].original
        new_world = builder.actions[0].alternative
    else:
        old_world, new_world = builder.original.world, builder.alternative.world
    old_nodes, new_nodes = find_running(old_world), find_running(new_world)
    for name in primitives:
        is_clone = len(old_nodes.get(name, ())) > 1  # A clone may differ just because the number of nodes does.
        if not is_clone and old_nodes.get(name) != new_nodes.get(name):
            return True
    return False


def _find_differing_decisions(
    old: Sequence[ObservedDecision], new: Sequence[ObservedDecision]
) -> tuple[ObservedDecision | None, ObservedDecision | None]:
    """Return the first decision of each list that the other lacks, or None for a list that has no such decision."""
    only_old = _find_unmatched(old, new)
    only_new = _find_unmatched(new, old)
    if not only_old and not only_new:
        return None, None
    # Decisions can repeat, as in a fence loop. If the first pair that differs is of one kind, such as the
    # fencing of node1 and that of node2, it shows the difference better than the unmatched ones.
    for old_decision, new_decision in zip(old, new, strict=False):
        if old_decision.key != new_decision.key:
            if old_decision.kind == new_decision.kind:
                return old_decision, new_decision
            break
    return only_old, only_new


def _find_unmatched(
    decisions: Sequence[ObservedDecision], others: Sequence[ObservedDecision]
) -> ObservedDecision | None:
    """Return the first decision that has no counterpart among the others."""
    unused = [each.key for each in others]
    for decision in decisions:
        if decision.key not in unused:
            return decision
        unused.remove(decision.key)
    return None


def _group_by_action(
    session: Replay, primitives: Collection[str], action_times_ms: list[int]
) -> defaultdict[int, list[ObservedDecision]]:
    """Return the decisions of a session in the order of their completion, by the number of earlier actions."""
    groups = defaultdict(list)
    for episode in session.replay.timeline().episodes:
        for decision in sorted(_list_decisions(episode, primitives), key=lambda each: each.event.time):
            earlier_actions = bisect_right(action_times_ms, decision.time)
            groups[earlier_actions].append(decision)
    return groups


def _list_decisions(episode: Episode, primitives: Collection[str]) -> Iterator[ObservedDecision]:
    """Yield the fencings of an episode, and its decisions about the primitives."""
    for fencing in episode.fencings:
        if fencing.request:  # Otherwise, an administrator only declared the node to be off.
            # Winning a fence race because the opposite request was delayed differs from winning it by chance.
            race = "delayed" if fencing.rival and fencing.rival.delays else ""
            yield ObservedDecision(("fenced", fencing.node, race), fencing.request.time, episode, fencing)

    # A failed start is dated at the time when the operation began.
    begin_times = {}
    for record in episode.records:
        if isinstance(record, OperationStartRecord):
            begin_times[record.resource, record.node] = record.time
        elif isinstance(record, OperationRecord) and record.operation == "start" and record.failed:
            name = strip_instance_number(record.resource)
            time = begin_times.get((record.resource, record.node), record.time)
            if name in primitives:
                yield ObservedDecision(("failed", name, record.node), time, episode, record)

    for outcome in episode.outcomes:
        if outcome.resource in primitives and not _is_preparation(outcome):
            # Only the destination of a start matters.
            kind = "started" if outcome.kind in ("moved", "restarted") else outcome.kind
            yield ObservedDecision((kind, outcome.resource, outcome.node), outcome.decision.time, episode, outcome)


def _is_preparation(outcome: Outcome) -> bool:
    """Return whether a stop or a demotion is only the first step of a restart or a move."""
    if outcome.kind not in ("stopped", "demoted"):
        return False
    # Each row summarizes the scheduler's plan for one resource with a verb, such as "Move" or "Stop".
    for row in outcome.decision.actions:
        if strip_instance_number(row.resource) == outcome.resource and row.origin == outcome.node:
            return row.verb not in ("Stop", "Demote")
    return False
