"""Application of inputs to a world: history entries, and the setup steps that precede the history."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import takewhile
from typing import TYPE_CHECKING, Any, Final

from hasim.core.errors import SessionError
from hasim.i18n.display import truncate
from hasim.replay.log.board_actions import resolve_input
from hasim.replay.log.inputs import (
    PREINSTALLED_KEY,
    FaultAction,
    RunAction,
    SessionInput,
    SettleAction,
    WaitAction,
    WriteAction,
    parse_input,
)
from hasim.replay.log.size import SessionSize
from hasim.simulator.linux.command_history import CommandHistory
from hasim.simulator.linux.shell.tty import Tty
from hasim.simulator.stack import Simulation, World, apply_fault, settle
from hasim.simulator.stack.status.cluster_status import ClusterStatus, find_running, read_statuses
from hasim.simulator.tools.runtime.shell_runner import CommandResult, run_line, write_file
from hasim.util.execution_budget import INPUT_STEPS, INPUT_STEPS_PER_SIZE, BudgetExceeded, limit_input, spend

if TYPE_CHECKING:
    from hasim.simulator.engine import EventRecord
    from hasim.simulator.tools.runtime.program_runs import ProgramRun


_EMPTY_RESULT = CommandResult("", "", 0)
_INTERRUPTED = CommandResult("", "^C\n", 130)


@dataclass(frozen=True, slots=True)
class Step:
    """An entry in the history of a session.

    Attributes
    ----------
    input : SessionInput
        The input; its ``action`` can be passed to `Session.apply`.
    result : CommandResult
        Output and exit status. The output is empty unless a command ran or a write failed.
    world : World
        The state after the input.
    settled : bool
        False if settling reached its time limit or the input was interrupted.

    Examples
    --------
    >>> from hasim import Session
    >>> step = Session("bare").wait(30)
    >>> step.input.to_json(), step.result.exit
    ({'wait': 30}, 0)
    """

    input: SessionInput
    result: CommandResult
    world: World = field(repr=False)
    settled: bool = True
    _size: SessionSize = field(default=SessionSize(), repr=False, compare=False)
    _derived: dict[str, Any] = field(default_factory=dict, init=False, repr=False, compare=False)

    @property
    def records(self) -> tuple[EventRecord, ...]:
        """The events that occurred during this input, with times in simulated milliseconds."""
        return self.world.records

    @property
    def programs(self) -> tuple[ProgramRun, ...]:
        """What each program of a command line did. This record is for hasim's own use, and may change."""
        return self.result.programs

    def to_json(self) -> dict[str, Any]:
        """Return the object that ``hasim play --json`` prints for this input.

        Returns
        -------
        dict
            ``stdout``, ``stderr``, ``exit``, ``time`` (seconds), ``settled``, ``running``, ``views`` by node, and the
            ``nodes``, ``resources``, and ``failcounts`` of the first view.
        """
        node_views = {node: _serialize_view(view) for node, view in read_statuses(self.world).items()}
        first_view: Mapping[str, Any] = next(iter(node_views.values()), {})
        output = {"stdout": self.result.stdout, "stderr": self.result.stderr, "exit": self.result.exit}
        state = {"time": self.world.time / 1000, "settled": self.settled, "running": find_running(self.world)}
        first_view_fields = {name: first_view.get(name, {}) for name in ("nodes", "resources", "failcounts")}
        return {**output, **state, "views": node_views, **first_view_fields}

    def __repr__(self) -> str:
        fields = SessionInput(self.input.action).to_json()
        action = ", ".join(f"{key}={value!r}" for key, value in fields.items())
        status = ""
        if self.result.exit:
            status += f", exit={self.result.exit}"
        if not self.settled:
            status += ", settled=False"
        return f"<Step {truncate(action)}{status}, time={self.world.time / 1000:.1f}s>"


def count_joined(steps: Iterable[Step]) -> int:
    """Count the leading steps that continue an undo group."""
    return sum(1 for _ in takewhile(lambda step: step.input.is_joined, steps))


def count_initial(steps: Iterable[Step]) -> int:
    """Count the leading steps that build the initial configuration."""
    return sum(1 for _ in takewhile(lambda step: step.input.is_initial, steps))


def find_last_group(steps: Sequence[Step]) -> int:
    """Return the index of the first step of the last undo group."""
    return max(len(steps) - count_joined(reversed(steps)) - 1, 0)


_MAX_MERGED_EVENTS: Final = 2000
"""The maximum number of events in a merged wait, which keeps its replay well within the budget of one input."""


def merge_ticks(before: World, first: Step, second: Step) -> Step | None:
    """Merge two consecutive ticks that start at `before` into one step, or return None if they cannot be merged.

    A tick is a wait that the running clock recorded. One that was interrupted is not `settled`, and stays separate.
    """
    if not (first.input.is_tick and first.settled and second.settled):
        return None
    event_count = second.world.number - before.number
    if event_count > _MAX_MERGED_EVENTS:
        return None
    seconds = (second.world.time - before.time) / 1000
    wait = replace(second.input, action=WaitAction(seconds))
    world = replace(second.world, records=first.records + second.records)
    # A replay inspects the result only once.
    saved_steps = INPUT_STEPS + INPUT_STEPS_PER_SIZE * first._size.cluster_size
    saved_bytes = len(first.input.to_line()) + len(second.input.to_line()) - len(wait.to_line())
    size = replace(
        second._size, steps=second._size.steps - saved_steps, file_bytes=second._size.file_bytes - saved_bytes
    )
    return replace(second, input=wait, world=world, _size=size)


def _serialize_view(view: ClusterStatus) -> dict[str, Any]:
    """Convert a view to JSON data, omitting inactive resources and roles that have a pending operation."""
    names = ("dc", "quorate", "nodes", "resources", "failcounts", "attributes")
    active = {resource: roles for resource, roles in view.settled.items() if roles}
    return {name: getattr(view, name) for name in names} | {"resources": active}


def run_step(world: World, session_input: SessionInput, watch: Callable[[Simulation], bool] | None = None) -> Step:
    """Apply an input to a copy of `world`, interrupting it if it exceeds its event budget.

    `watch` is a read-only callback that runs before each event and at the end. It can return True to interrupt the
    input. Machines write no logs while they are watched.
    """
    sim = Simulation(world) if watch is None else _ObservedWorld(world, watch)
    result, settled = apply_within_budget(sim, session_input)
    if watch is not None:
        watch(sim)
    return Step(session_input, result, sim.freeze(), settled)


def apply_within_budget(sim: Simulation, session_input: SessionInput) -> tuple[CommandResult, bool]:
    """Call `apply_input`, and interrupt it if it exceeds its event budget."""
    try:
        with limit_input():
            return apply_input(sim, session_input)
    except BudgetExceeded:
        return _INTERRUPTED, False


class _ObservedWorld(Simulation):
    """A mutable world that calls a callback before each event."""

    logs = False

    def __init__(self, world: World, watch: Callable[[Simulation], bool]) -> None:
        super().__init__(world)
        self._watch = watch

    def step(self) -> bool:
        """Process the next event, unless the callback interrupts."""
        if self._watch(self):
            raise BudgetExceeded
        return super().step()


def replay_snapshots(world: World, session_input: SessionInput, counts: Collection[int]) -> dict[int, World]:
    """Replay an input and return the world at each of the given event counts."""
    sim = _SnapshotWorld(world, counts)
    try:
        with limit_input():
            apply_input(sim, session_input)
        sim.take_snapshots()
    except _SnapshotsComplete, BudgetExceeded:
        pass  # The replay ends early after the last snapshot, or at the limit of its budget.
    return sim.snapshots


class _SnapshotsComplete(BaseException):
    """Raised to end a replay early. It derives from BaseException so that no simulated command catches it."""


class _SnapshotWorld(Simulation):
    """A mutable world that takes snapshots at given event counts."""

    def __init__(self, world: World, counts: Collection[int]) -> None:
        super().__init__(world)
        self.snapshots: dict[int, World] = {}
        self._pending_counts = sorted(set(counts), reverse=True)

    def take_snapshots(self) -> None:
        """Take the snapshots that are due."""
        while self._pending_counts and self._pending_counts[-1] <= len(self.records):
            self.snapshots[self._pending_counts.pop()] = self.freeze()
        if not self._pending_counts:
            raise _SnapshotsComplete

    def step(self) -> bool:
        """Process the next event."""
        self.take_snapshots()  # The command may have emitted events since the last step.
        stepped = super().step()
        self.take_snapshots()
        return stepped


def apply_input(sim: Simulation, session_input: SessionInput) -> tuple[CommandResult, bool]:
    """Apply an input in place; return its result and whether the cluster settled in time."""
    sim.has_latency = not session_input.is_instant
    sim.installs_at_once = session_input.metadata.get(PREINSTALLED_KEY) is True
    match session_input.action:
        case RunAction(node, line, typed):
            tty = None if typed is None else Tty(typed)
            return run_line(sim, node, line, tty), True
        case WriteAction(node, path, text):
            return _save_file(sim, node, path, text), True
        case WaitAction(seconds):
            sim.wait(round(seconds * 1000))
        case SettleAction(is_quick):
            return _EMPTY_RESULT, settle(sim, quick=is_quick)
        case FaultAction(kind, where):
            apply_fault(sim, kind, where)
    return _EMPTY_RESULT, True


def _save_file(sim: Simulation, node: str, path: str, text: str) -> CommandResult:
    """Write a file, reporting a failure in the result."""
    try:
        write_file(sim, node, path, text)
    except ValueError as error:
        return CommandResult("", f"{error}\n", 1)
    return _EMPTY_RESULT


SETUP_KEY: Final = "prepared"
"""The header key for setup inputs. They are not part of the history and cannot be undone."""


def run_setup_steps(world: World, header: Mapping[str, Any]) -> tuple[Step, ...]:
    """Run the header's setup inputs, then clear the shell histories. Raises SessionError."""
    inputs = header.get(SETUP_KEY) or []
    if not isinstance(inputs, list):
        raise SessionError(f"{SETUP_KEY} must be a list of inputs")
    steps: list[Step] = []
    for data in inputs:
        session_input = parse_input(resolve_input(data, world), world.machines)
        steps.append(run_step(world, session_input))
        world = steps[-1].world
        spend()  # This raises if the execution budget is used up.
    if steps:
        steps[-1] = replace(steps[-1], world=_clear_shell_histories(world))
    return tuple(steps)


def _clear_shell_histories(world: World) -> World:
    machines = {
        name: replace(machine, shell=replace(machine.shell, history=CommandHistory()))
        for name, machine in world.machines.items()
    }
    return replace(world, machines=machines)
