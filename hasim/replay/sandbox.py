"""Try inputs on a copy of a cluster, leaving the original unchanged."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any, Final

from hasim.replay.log.board_actions import INPUT_KEYS, find_board_action, resolve_input
from hasim.replay.log.inputs import RunAction, SessionInput, SettleAction, parse_input
from hasim.replay.log.steps import Step, run_step
from hasim.replay.replay import Replay
from hasim.simulator.stack import Simulation, World
from hasim.simulator.tools.runtime.shell_runner import CommandResult

Observer = Callable[[Simulation], bool]
"""A callback that runs before each event and returns True to end the input early. Observed machines do not log."""
_SETTLE: Final = SessionInput(SettleAction())


class Sandbox:
    """A temporary history that starts from a given world. Worlds are immutable, so nothing is copied."""

    def __init__(self, world: World, observer: Observer | None = None) -> None:
        self.world = world
        self.steps: list[Step] = []
        self._observer = observer

    @property
    def inputs(self) -> tuple[SessionInput, ...]:
        """The inputs applied so far."""
        return tuple(step.input for step in self.steps)

    def apply(self, *inputs: Mapping[str, Any]) -> bool:
        """Apply inputs in the format of a session file. Stop and return False as soon as a command fails."""
        for entry in inputs:
            data = resolve_input(dict(entry), self.world)
            step = self._append(parse_input(data, self.world.machines), self._observer)
            if "run" in data and step.result.exit:
                return False
        return True

    def run(self, node: str, line: str) -> CommandResult:
        """Run a command line on a node."""
        return self._append(SessionInput(RunAction(node, line)), self._observer).result

    def settle(self, observer: Observer | None = None) -> bool:
        """Advance time until the cluster is idle, optionally with a different observer. Return False on timeout."""
        return self._append(_SETTLE, observer or self._observer).settled

    def _append(self, session_input: SessionInput, observer: Observer | None) -> Step:
        step = run_step(self.world, session_input, observer)
        self.world = step.world
        self.steps.append(step)
        return step


def resolve_inputs(world: World, inputs: Sequence[Mapping[str, Any]], tools: str) -> list[dict[str, Any]]:
    """Replace each Board action with the input that performs it, if the inputs are applied to `world` in order.

    For example, ``{"kill": "httpd"}`` becomes a command on the node that runs httpd at that point.
    """
    resolved = []
    sandbox = Sandbox(world)
    for count, entry in enumerate(inputs, 1):
        data = resolve_input(dict(entry), sandbox.world, tools)
        resolved.append(data)
        # Only a later Board action needs the world after this input.
        later_inputs = inputs[count:]
        if data.keys() & INPUT_KEYS and any(map(find_board_action, later_inputs)):
            sandbox.apply(data)
    return resolved


def hide_history[ReplayT: Replay](session: ReplayT, count: int) -> ReplayT:
    """Return a fork in which the first `count` inputs are part of the setup, so that its history begins after them."""
    fork = session.fork()
    hidden = session.history[:count]
    if hidden:
        fork._state.setup_steps = (*fork._state.setup_steps, *hidden)
        fork._state.steps = fork._state.steps[count:]
        fork._state.timeline = None
    return fork


def simulate[ReplayT: Replay](session: ReplayT, *inputs: Mapping[str, Any], settle: bool = True) -> ReplayT:
    """Apply inputs to a fork of the session and return the fork.

    Failed commands are ignored. By default, the cluster settles after each input.
    """
    sandbox = Sandbox(session.world)
    for data in inputs:
        sandbox.apply(data)
        if settle:
            sandbox.settle()
    fork = session.fork()
    fork._state.steps += sandbox.steps
    return fork
