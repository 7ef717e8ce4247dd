"""Find the first decision at which a session and its alternative differ."""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from typing import Any, NamedTuple

from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.history.episodes import Episode, Fencing, Outcome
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
    original, alternative, actions = builder.original, builder.alternative, builder.actions
    ends = [*(each.positions for each in actions), (len(original.history), len(alternative.history))]
    worlds = (actions[0].original, actions[0].alternative) if actions else (original.world, alternative.world)
    old_nodes, new_nodes = map(find_running, worlds)
    for name in primitives:
        # A clone has another number of instances on another number of nodes, which is no decision.
        if len(old_nodes.get(name, ())) <= 1 and old_nodes.get(name) != new_nodes.get(name):
            return Branch(original, None, ends[0][0]), Branch(alternative, None, ends[0][1])

    old = _group_by_action(original, primitives, [each.original.time for each in actions])
    new = _group_by_action(alternative, primitives, [each.alternative.time for each in actions])
    for index, (old_end, new_end) in enumerate(ends):
        first, second = _find_unmatched(old[index], new[index]), _find_unmatched(new[index], old[index])
        if first or second:
            # Of repeated decisions, such as those of a fence loop, a later one is no counterpart of the first.
            pairs = ((a, b) for a, b in zip(old[index], new[index], strict=False) if a.key != b.key)
            if (pair := next(pairs, None)) and pair[0].key[0] == pair[1].key[0]:
                first, second = pair
            return Branch(original, first, old_end), Branch(alternative, second, new_end)
    return None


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
            groups[bisect_right(action_times_ms, decision.time)].append(decision)
    return groups


def _list_decisions(episode: Episode, primitives: Collection[str]) -> Iterator[ObservedDecision]:
    """Yield the fencings of an episode, and its decisions about the primitives."""
    for fencing in episode.fencings:
        if fencing.request:
            # It matters whether a delay or chance has decided a fence race.
            race = "delayed" if fencing.rival and fencing.rival.delays else ""
            yield ObservedDecision(("fenced", fencing.node, race), fencing.request.time, episode, fencing)
    begin_times = {}
    for record in episode.records:
        if isinstance(record, OperationStartRecord):
            begin_times[record.resource, record.node] = record.time
        elif isinstance(record, OperationRecord) and record.operation == "start" and record.failed:
            name, time = record.resource.partition(":")[0], begin_times.get((record.resource, record.node), record.time)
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
    for row in outcome.decision.actions:
        if row.resource.partition(":")[0] == outcome.resource and row.origin == outcome.node:
            return row.verb not in ("Stop", "Demote")
    return False
