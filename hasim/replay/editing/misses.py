"""Find the actions that had something to hit in only one of the two runs, which makes the other one look better."""

from collections.abc import Collection, Iterator, Sequence
from typing import Final, Literal, NamedTuple

from hasim.replay.editing.repetition import AlignedAction
from hasim.replay.history.actions import HistoryAction
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import find_running

_NODE_STATES: Final = ("off", "outside", "idle", "active")
"""What an action can find on a node, from the least to hit to the most."""


class MissedAction(NamedTuple):
    """An action that hit less in one run. `side` is 0 for the original, and 1 for the alternative.

    In that run, `node` was "off", ran no Corosync ("outside"), or did not run the compared service ("idle").
    """

    action: HistoryAction
    side: int
    node: str
    state: str


def find_misses(actions: Sequence[AlignedAction], primitives: Collection[str]) -> Iterator[MissedAction]:
    """Yield the faults whose node had less to lose in one run. `primitives` are the members of the compared service."""
    for action, original, alternative, _ in actions:
        nodes = [name for name in action.targets if name in original.nodes and name in alternative.nodes]
        if not action.is_fault or not nodes:
            continue
        hosted = primitives if len(nodes) == 1 else ()  # A link between two nodes matters wherever the service runs.
        found = [_find_weakest(world, nodes, hosted) for world in (original, alternative)]
        ranks = [_NODE_STATES.index(state) for _, state in found]
        side = ranks.index(min(ranks))
        _, other_state = found[1 - side]
        if ranks[0] != ranks[1] and other_state != "outside":
            yield MissedAction(action, side, *found[side])


def _find_weakest(world: World, nodes: Sequence[str], primitives: Collection[str]) -> tuple[str, str]:
    """Return the one of some nodes on which there is the least to hit, and its state."""
    pairs = [(node, _classify_node(world, node, primitives)) for node in nodes]
    return min(pairs, key=lambda pair: _NODE_STATES.index(pair[1]))


def _classify_node(world: World, node: str, primitives: Collection[str]) -> Literal["off", "outside", "idle", "active"]:
    if not world.machines[node].on:
        return "off"
    if not world.stacks[node].corosync:
        return "outside"
    running = find_running(world) if primitives else {}
    return "active" if any(node in running.get(name, ()) for name in primitives) else "idle"
