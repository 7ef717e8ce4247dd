"""Find the first decision at which a session and its alternative differ."""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from hasim.replay.editing.repetition import AlignedAction
from hasim.replay.history.episodes import Episode, Fencing, Outcome
from hasim.replay.history.record_fields import strip_instance_number
from hasim.replay.replay import Replay
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.settle import is_only_monitoring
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

    @property
    def world(self) -> World:
        """The state of the session just before the next action."""
        return self.session.history[self.end - 1].world if self.end else self.session.replay.initial_world


def find_divergence(
    runs: tuple[Replay, Replay], actions: Sequence[AlignedAction], primitives: Collection[str]
) -> tuple[Branch, Branch] | None:
    """Return the branches of the original and the alternative, or None if they treat the primitives and nodes alike.

    The decisions are compared whenever both `runs` are at rest before one of the `actions`, and at the end. Their order
    alone makes no difference. If the primitives already run on other nodes at first, neither branch has a decision.
    """
    original, alternative = runs
    last_ends = len(original.history), len(alternative.history)
    old_end, new_end = actions[0].positions if actions else last_ends
    starts = Branch(original, None, old_end), Branch(alternative, None, new_end)
    if _runs_on_other_nodes(starts[0].world, starts[1].world, primitives):
        return starts

    actions = [each for each in actions if _is_at_rest(each.original) and _is_at_rest(each.alternative)]
    old = _group_by_action(original, primitives, [action.original.time for action in actions])
    new = _group_by_action(alternative, primitives, [action.alternative.time for action in actions])
    for index, (old_end, new_end) in enumerate([*(action.positions for action in actions), last_ends]):
        old_decision, new_decision = _find_differing_decisions(old[index], new[index])
        if old_decision or new_decision:
            return Branch(original, old_decision, old_end), Branch(alternative, new_decision, new_end)
    return None


def _is_at_rest(world: World) -> bool:
    return is_only_monitoring(Simulation(world))


def _runs_on_other_nodes(original: World, alternative: World, primitives: Collection[str]) -> bool:
    """Return whether two worlds run any of the primitives on different nodes."""
    old_nodes, new_nodes = find_running(original), find_running(alternative)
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
