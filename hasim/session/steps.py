"""One step of a session: an input, its result, and the world after it."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import takewhile
from typing import TYPE_CHECKING, Any

from hasim.i18n.display import truncate
from hasim.linux.execution_budget import BudgetExceeded, limit_execution
from hasim.pacemaker import MutableCluster, World, apply_fault, settle
from hasim.pacemaker.cluster_status import ClusterStatus, find_running, read_statuses
from hasim.session.inputs import FaultAction, RunAction, SessionInput, SettleAction, WaitAction, WriteAction
from hasim.tools.shell_runner import CommandResult, run_line, write_file

if TYPE_CHECKING:
    from hasim.linux.world import EventRecord

__all__ = ["Step", "apply_input", "count_joined", "find_last_group", "replay_snapshots", "run_step"]

_EMPTY_RESULT = CommandResult("", "", 0)
_INTERRUPTED = CommandResult("", "^C\n", 130)


@dataclass(frozen=True, slots=True)
class Step:
    """One input, its result, and the world after it; `settled` is False if settling reached its time limit."""

    input: SessionInput
    result: CommandResult
    world: World = field(repr=False)
    settled: bool = True

    @property
    def records(self) -> tuple[EventRecord, ...]:
        """The records of the visible events during this input."""
        return self.world.records

    def to_json(self) -> dict[str, Any]:
        """The object that `hasim play --json` prints for this input."""
        seen = {node: _serialize_view(found) for node, found in read_statuses(self.world).items()}
        first: Mapping[str, Any] = next(iter(seen.values()), {})
        answer = {"stdout": self.result.stdout, "stderr": self.result.stderr, "exit": self.result.exit}
        state = {"time": self.world.time / 1000, "settled": self.settled, "running": find_running(self.world)}
        top = {name: first.get(name, {}) for name in ("nodes", "resources", "failcounts")}
        return {**answer, **state, "views": seen, **top}

    def __repr__(self) -> str:
        action = ", ".join(f"{key}={value!r}" for key, value in SessionInput(self.input.action).to_json().items())
        status = (f", exit={self.result.exit}" if self.result.exit else "") + (
            "" if self.settled else ", settled=False"
        )
        return f"<Step {truncate(action)}{status}, time={self.world.time / 1000:.1f}s>"


def count_joined(steps: Iterable[Step]) -> int:
    """Count the leading steps that continue a group of inputs."""
    return sum(1 for _ in takewhile(lambda step: step.input.is_joined, steps))


def find_last_group(steps: Sequence[Step]) -> int:
    """Return the index at which the last group of inputs, such as a click, starts."""
    return max(len(steps) - count_joined(reversed(steps)) - 1, 0)


def _serialize_view(found: ClusterStatus) -> dict[str, Any]:
    """A node's view as plain JSON data; resources with an operation in progress have no role in it."""
    names = ("dc", "quorate", "nodes", "resources", "failcounts", "attributes")
    return {name: getattr(found, name) for name in names} | {"resources": found.settled}


def run_step(world: World, given: SessionInput, watch: Callable[[MutableCluster], bool] | None = None) -> Step:
    """Play one input on a world, which itself is not changed.

    Every input has a budget (:mod:`hasim.linux.execution_budget`): if it causes too many events, it is interrupted.
    `watch` is called with the stage before each event, and at the end. It may look, and change nothing; where it says
    true, the input ends there, as if it had reached its limit. The machines of a world that is watched write no logs.
    """
    stage = MutableCluster(world) if watch is None else _ObservedWorld(world, watch)
    try:
        with limit_execution():
            result, settled = apply_input(stage, given)
    except BudgetExceeded:
        result, settled = _INTERRUPTED, False
    if watch is not None:
        watch(stage)
    return Step(given, result, stage.freeze(), settled)


class _ObservedWorld(MutableCluster):
    """A stage that somebody watches."""

    logs = False

    def __init__(self, world: World, watch: Callable[[MutableCluster], bool]) -> None:
        super().__init__(world)
        self._watch = watch

    def step(self) -> bool:
        """Play the next event, unless it is to end here."""
        if self._watch(self):
            raise BudgetExceeded
        return super().step()


def replay_snapshots(world: World, given: SessionInput, counts: Collection[int]) -> dict[int, World]:
    """The worlds at certain moments during an input: for each of `counts`, when there are so many records.

    The input is played again for this, up to the last of these moments, so that no session has to store them.
    """
    stage = _SnapshotWorld(world, counts)
    try:
        with limit_execution():
            apply_input(stage, given)
        stage.take_snapshots()
    except (_SnapshotsComplete, BudgetExceeded):
        pass
    return stage.snapshots


class _SnapshotsComplete(BaseException):
    """Raised when all wanted moments have been reached; a BaseException, so that no simulated command catches it."""


class _SnapshotWorld(MutableCluster):
    """A stage that stores its world at certain moments."""

    def __init__(self, world: World, counts: Collection[int]) -> None:
        super().__init__(world)
        self.snapshots: dict[int, World] = {}
        self._pending_counts = sorted(set(counts), reverse=True)

    def take_snapshots(self) -> None:
        """Store the present world if it is one of the wanted moments."""
        while self._pending_counts and self._pending_counts[-1] <= len(self.records):
            self.snapshots[self._pending_counts.pop()] = self.freeze()
        if not self._pending_counts:
            raise _SnapshotsComplete

    def step(self) -> bool:
        """Play the next event."""
        self.take_snapshots()  # for what was done since the last event
        stepped = super().step()
        self.take_snapshots()
        return stepped


def apply_input(stage: MutableCluster, given: SessionInput) -> tuple[CommandResult, bool]:
    """Play an input; return its result, and whether settling ended before its time limit."""
    match given.action:
        case RunAction(at, line):
            return run_line(stage, at, line), True
        case WriteAction(at, path, text):
            return _save_file(stage, at, path, text), True
        case WaitAction(seconds):
            stage.wait(round(seconds * 1000))
        case SettleAction():
            return _EMPTY_RESULT, settle(stage)
        case FaultAction(kind, where):
            apply_fault(stage, kind, where)
    return _EMPTY_RESULT, True


def _save_file(stage: MutableCluster, node: str, path: str, text: str) -> CommandResult:
    """Save a file as an editor does; the result has the error message if that fails."""
    try:
        write_file(stage, node, path, text)
    except ValueError as error:
        return CommandResult("", f"{error}\n", 1)
    return _EMPTY_RESULT
