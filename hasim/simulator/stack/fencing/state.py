"""The fencer's in-memory state: pending and completed fencing operations."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import TYPE_CHECKING

from hasim.simulator.stack.daemons.daemon_state import list_peers

if TYPE_CHECKING:
    from hasim.simulator.stack.world import Simulation


class FencePhase(StrEnum):
    """The phase of a fencing operation. The last two phases are final."""

    QUERYING = "querying"
    EXECUTING = "executing"
    DONE = "done"
    FAILED = "failed"


@dataclass(frozen=True, slots=True)
class FenceAttempt:
    """One option for executing a fencing step, in which node ``peer`` runs ``action`` on ``device``."""

    peer: str
    device: str
    action: str


@dataclass(frozen=True, slots=True)
class FenceOperation:
    """A request to fence ``target``, made on ``origin`` and handled by the fencer on ``owner``.

    ``action`` is reboot, off, or on. ``client`` is the requesting program and its PID (``pacemaker-controld.70``).
    ``timeout`` and ``delay`` are in ms, and a delay of -1 disables all delays. ``started_at`` and ``completed`` are in
    ms of simulated time. ``delegate`` is the node that used the device, or "". ``reason`` is Pacemaker's failure
    message, and ``errno`` is the exit status of a tool that waited for the operation. ``steps`` holds the remaining
    steps, each a list of alternatives of which one must succeed. ``level`` is their topology level (0 without a
    topology), and ``attempt`` counts the agent's runs for the current alternative. ``delayed`` is true once the first
    run was scheduled, and ``used`` lists the devices that have succeeded.
    """

    id: str
    target: str
    action: str
    client: str
    origin: str
    timeout: int
    started_at: int
    owner: str
    delay: int = 0
    phase: FencePhase = FencePhase.QUERYING
    delegate: str = ""
    completed: int = 0
    reason: str = ""
    errno: int = 0
    level: int = 0
    steps: tuple[tuple[FenceAttempt, ...], ...] = ()
    attempt: int = 0
    delayed: bool = False
    used: tuple[str, ...] = ()

    @property
    def current_attempt(self) -> FenceAttempt:
        """The first remaining alternative of the first remaining step."""
        return self.steps[0][0]

    @property
    def allows_delays(self) -> bool:
        """Whether the requester has left the delays of the fencer enabled."""
        return self.delay >= 0

    @property
    def ended(self) -> bool:
        """Whether the operation has succeeded or failed."""
        return self.phase in (FencePhase.DONE, FencePhase.FAILED)


@dataclass(frozen=True, slots=True)
class FencerState:
    """The state of a running fencer. Its operations, keyed by ID, are the same on all nodes of a partition."""

    pid: int
    operations: Mapping[str, FenceOperation] = field(default_factory=dict)

    def history(self, target: str = "") -> list[FenceOperation]:
        """Return the operations, optionally filtered by ``target``, with pending ones first and then newest first."""
        known = [operation for operation in self.operations.values() if target in ("", operation.target)]
        pending = [operation for operation in known if not operation.ended]
        ended = [operation for operation in known if operation.ended]
        pending.sort(key=lambda operation: operation.started_at, reverse=True)
        ended.sort(key=lambda operation: operation.completed, reverse=True)
        return pending + ended


def list_fencers(sim: Simulation, node: str) -> list[str]:
    """Return the nodes of the partition that have a running fencer, this node included."""
    return [name for name in list_peers(sim, node) if sim.stacks[name].fencer is not None]


def store_operation(sim: Simulation, node: str, operation: FenceOperation) -> None:
    """Store the current state of an operation in every fencer that ``node`` reaches."""
    for name in dict.fromkeys((*list_fencers(sim, node), node)):
        _merge_operations(sim, name, {operation.id: operation})


def _merge_operations(sim: Simulation, node: str, operations: Mapping[str, FenceOperation]) -> None:
    stack = sim.stacks[node]
    if stack.fencer is not None:
        known = {**stack.fencer.operations, **operations}
        sim.stacks[node] = replace(stack, fencer=replace(stack.fencer, operations=known))


def sync_history(sim: Simulation, node: str) -> None:
    """Synchronize the fencing history within a partition, preferring the completed state of each operation."""
    names = list_fencers(sim, node)
    merged: dict[str, FenceOperation] = {}
    for name in names:
        fencer = sim.stacks[name].fencer
        if fencer is None:
            continue
        for key, operation in fencer.operations.items():
            if key not in merged or operation.ended:
                merged[key] = operation
    for name in names:
        _merge_operations(sim, name, merged)


def clear_history(sim: Simulation, node: str, target: str = "") -> None:
    """Delete completed operations, optionally only for ``target``, from every fencer that the node can reach."""
    for name in list_fencers(sim, node):
        stack = sim.stacks[name]
        if stack.fencer is not None:
            kept = {
                key: operation
                for key, operation in stack.fencer.operations.items()
                if not operation.ended or target not in ("", operation.target)
            }
            sim.stacks[name] = replace(stack, fencer=replace(stack.fencer, operations=kept))


def find_operation(sim: Simulation, node: str, operation_id: str) -> FenceOperation | None:
    """Return the operation with the given ID from a node's fencer, or None if it is unknown."""
    fencer = sim.stacks[node].fencer
    return fencer.operations.get(operation_id) if fencer else None
