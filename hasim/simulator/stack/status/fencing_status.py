"""The fencing operations that explain the present state of the nodes, for both the diagram and the timeline."""

from collections.abc import Mapping

from hasim.simulator.stack.daemons.pacemakerd import daemon_name
from hasim.simulator.stack.fencing.state import FenceOperation, FencePhase, FencerState
from hasim.simulator.stack.world import Simulation


def list_current_operations(sim: Simulation, reports: Mapping[str, Mapping[str, str]]) -> list[FenceOperation]:
    """Return at most one fencing operation for each target: one in progress, or one that explains its state.

    `reports` has the states of all nodes according to each node. An earlier report has precedence.
    """
    seen_targets: set[str] = set()
    current: dict[str, FenceOperation] = {}
    for node, states in reports.items():
        fencer = sim.stacks[node].fencer
        corosync = sim.stacks[node].corosync
        if not fencer or not corosync:
            continue
        for operation in _list_history(sim, fencer):  # Pending operations come first, and then the newest.
            target = operation.target
            if operation.action == "on" or target in current:
                continue
            # Only the first operation against a target counts, except that another node's history must not hide a
            # request that this node is still working on.
            is_own_request = not operation.ended and operation.owner == node
            if target in seen_targets and not is_own_request:
                continue
            seen_targets.add(target)
            if not operation.ended or _explains_target_state(sim, operation, states.get(target, "")):
                current[target] = operation
    return list(current.values())


def _list_history(sim: Simulation, fencer: FencerState, target: str = "") -> list[FenceOperation]:
    """Return a fencer's history without the failed requests of users, such as the test of a healthy node."""
    controller = daemon_name(sim.dialect, "controld")
    history = fencer.history(target)
    return [each for each in history if each.phase is not FencePhase.FAILED or each.client.startswith(controller)]


def _explains_target_state(sim: Simulation, operation: FenceOperation, state: str) -> bool:
    """Return whether a completed fencing operation still explains the state of its target.

    `state` is the reported state of the target. A failed fencing explains why it is still UNCLEAN, and a successful one
    why it is absent.
    """
    if operation.phase is FencePhase.FAILED:
        return state == "unclean"
    if operation.target not in sim.machines or state not in ("offline", "unclean"):
        return False
    # A target that has rejoined and left again is absent for another reason.
    return not _has_rejoined(sim, operation)


def _has_rejoined(sim: Simulation, operation: FenceOperation) -> bool:
    """Return whether the target of a completed fencing operation has joined the cluster since."""
    # Every other node is asked, because the one that requested the fencing forgets its peers when it goes down.
    witnesses = (stack.corosync for node, stack in sim.stacks.items() if node != operation.target)
    peers = (corosync.seen.get(operation.target) for corosync in witnesses if corosync)
    return any(peer.joined_at > operation.completed for peer in peers if peer)


def is_retry(sim: Simulation, operation: FenceOperation) -> bool:
    """Return whether the previous operation against the same target failed, and the target has not rejoined."""
    fencer = sim.stacks[operation.owner].fencer
    if fencer is None:
        return False
    previous = next((each for each in _list_history(sim, fencer, operation.target) if each.ended), None)
    return previous is not None and previous.phase is FencePhase.FAILED and not _has_rejoined(sim, previous)
