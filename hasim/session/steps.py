"""One step of a session: an input, its result, and the world after it."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import takewhile
from typing import TYPE_CHECKING, Any

from hasim.i18n.display import truncate
from hasim.linux.execution_budget import Interrupted, limited
from hasim.pacemaker import Stage, World, apply_fault, settle
from hasim.pacemaker.cluster_status import View, running, views
from hasim.session.inputs import Fault, Input, Run, Settle, Wait, Write
from hasim.tools.shell_runner import Result, run_line, write_file

if TYPE_CHECKING:
    from hasim.linux.world import Record

__all__ = ["Step", "apply_input", "count_joined", "find_last_group", "moments", "play"]

_NOTHING = Result("", "", 0)
_INTERRUPTED = Result("", "^C\n", 130)


@dataclass(frozen=True, slots=True)
class Step:
    """One input, its result, and the world after it; `settled` is False if settling reached its time limit."""

    input: Input
    result: Result
    world: World = field(repr=False)
    settled: bool = True

    @property
    def records(self) -> tuple[Record, ...]:
        """The records of the visible events during this input."""
        return self.world.records

    def to_json(self) -> dict[str, Any]:
        """The object that `hasim play --json` prints for this input."""
        seen = {node: _plain(found) for node, found in views(self.world).items()}
        first: Mapping[str, Any] = next(iter(seen.values()), {})
        answer = {"stdout": self.result.stdout, "stderr": self.result.stderr, "exit": self.result.exit}
        state = {"time": self.world.time / 1000, "settled": self.settled, "running": running(self.world)}
        top = {name: first.get(name, {}) for name in ("nodes", "resources", "failcounts")}
        return {**answer, **state, "views": seen, **top}

    def __repr__(self) -> str:
        action = ", ".join(f"{key}={value!r}" for key, value in Input(self.input.action).to_json().items())
        status = (f", exit={self.result.exit}" if self.result.exit else "") + (
            "" if self.settled else ", settled=False"
        )
        return f"<Step {truncate(action)}{status}, time={self.world.time / 1000:.1f}s>"


def count_joined(steps: Iterable[Step]) -> int:
    """Count the leading steps that continue a group of inputs."""
    return sum(1 for _ in takewhile(lambda step: step.input.joined, steps))


def find_last_group(steps: Sequence[Step]) -> int:
    """Return the index at which the last group of inputs, such as a click, starts."""
    return max(len(steps) - count_joined(reversed(steps)) - 1, 0)


def _plain(found: View) -> dict[str, Any]:
    """A node's view as plain JSON data; resources with an operation in progress have no role in it."""
    names = ("dc", "quorate", "nodes", "resources", "failcounts", "attributes")
    return {name: getattr(found, name) for name in names} | {"resources": found.settled}


def play(world: World, given: Input, watch: Callable[[Stage], bool] | None = None) -> Step:
    """Play one input on a world, which itself is not changed.

    Every input has a budget (:mod:`hasim.linux.execution_budget`): if it causes too many events, it is interrupted.
    `watch` is called with the stage before each event, and at the end. It may look, and change nothing; where it says
    true, the input ends there, as if it had reached its limit. The machines of a world that is watched write no logs.
    """
    stage = Stage(world) if watch is None else _Shown(world, watch)
    try:
        with limited():
            result, settled = apply_input(stage, given)
    except Interrupted:
        result, settled = _INTERRUPTED, False
    if watch is not None:
        watch(stage)
    return Step(given, result, stage.freeze(), settled)


class _Shown(Stage):
    """A stage that somebody watches."""

    logs = False

    def __init__(self, world: World, watch: Callable[[Stage], bool]) -> None:
        super().__init__(world)
        self._watch = watch

    def step(self) -> bool:
        """Play the next event, unless it is to end here."""
        if self._watch(self):
            raise Interrupted
        return super().step()


def moments(world: World, given: Input, counts: Collection[int]) -> dict[int, World]:
    """The worlds at certain moments during an input: for each of `counts`, when there are so many records.

    The input is played again for this, up to the last of these moments, so that no session has to store them.
    """
    stage = _Watched(world, counts)
    try:
        with limited():
            apply_input(stage, given)
        stage.look()
    except (_Seen, Interrupted):
        pass
    return stage.seen


class _Seen(BaseException):
    """Raised when all wanted moments have been reached; a BaseException, so that no simulated command catches it."""


class _Watched(Stage):
    """A stage that stores its world at certain moments."""

    def __init__(self, world: World, counts: Collection[int]) -> None:
        super().__init__(world)
        self.seen: dict[int, World] = {}
        self._coming = sorted(set(counts), reverse=True)

    def look(self) -> None:
        """Store the present world if it is one of the wanted moments."""
        while self._coming and self._coming[-1] <= len(self.records):
            self.seen[self._coming.pop()] = self.freeze()
        if not self._coming:
            raise _Seen

    def step(self) -> bool:
        """Play the next event."""
        self.look()  # for what was done since the last event
        stepped = super().step()
        self.look()
        return stepped


def apply_input(stage: Stage, given: Input) -> tuple[Result, bool]:
    """Play an input; return its result, and whether settling ended before its time limit."""
    match given.action:
        case Run(at, line):
            return run_line(stage, at, line), True
        case Write(at, path, text):
            return _save(stage, at, path, text), True
        case Wait(seconds):
            stage.wait(round(seconds * 1000))
        case Settle():
            return _NOTHING, settle(stage)
        case Fault(kind, where):
            apply_fault(stage, kind, where)
    return _NOTHING, True


def _save(stage: Stage, node: str, path: str, text: str) -> Result:
    """Save a file as an editor does; the result has the error message if that fails."""
    try:
        write_file(stage, node, path, text)
    except ValueError as error:
        return Result("", f"{error}\n", 1)
    return _NOTHING
