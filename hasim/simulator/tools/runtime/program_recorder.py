"""Record the programs of a command line while they run.

Whatever changes between two events was done by the running program. What an event changes was not.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final, NamedTuple

from hasim.core.cib import CibError, Unsupported
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.program_notes import ProgramNotes, Refusal
from hasim.simulator.linux.programs import registry
from hasim.simulator.linux.programs.machine_context import PowerLostError
from hasim.simulator.linux.shell.parser import parse
from hasim.simulator.linux.shell.redirection import RedirectionError
from hasim.simulator.linux.shell.state import (
    CommandStreams,
    FunctionReturn,
    LoopJump,
    RunningCommand,
    ShellExit,
    ShellState,
)
from hasim.simulator.linux.shell.syntax_tree import read_literal_words
from hasim.simulator.linux.shell.tty import TerminalWait
from hasim.simulator.linux.shell.word_parser import ShellSyntaxError, UnsupportedSyntaxError
from hasim.simulator.stack.faults.takedowns import TakedownWatch
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status.cluster_status import get_node_cib
from hasim.simulator.stack.status.service_availability import has_same_resources
from hasim.simulator.stack.world import Simulation
from hasim.simulator.tools.runtime.program_runs import ProgramRun
from hasim.util.execution_budget import BudgetExceeded, BudgetPause

REFUSED: Final = 3
"""The exit status of a command that uses a feature that is not simulated."""
UNUSABLE: Final = 78
"""The exit status of a tool that is given an unusable configuration."""
CONNECTION_LOST: Final = 255
INTERRUPTED: Final = 130

_WRAPPERS: Final = frozenset({
    ".", "bash", "chkconfig", "command", "env", "eval", "exec", "nohup", "runuser", "service", "sh", "source", "ssh",
    "sshpass", "su", "sudo", "timeout", "update-rc.d", "xargs",
})  # fmt: skip
"""The programs and builtins that only run another command."""


def describe_refusal(refusal: Exception) -> str:
    """Return the one-line message for an unsupported feature or an unusable configuration."""
    text = " ".join(str(refusal).split())
    return text if isinstance(refusal, CibError) else f"not simulated by hasim: {text}"


def list_unreachable_runs(sim: Simulation, node: str, line: str, error: str) -> tuple[ProgramRun, ...]:
    """Return the records for a line that could not reach its node: those of its commands that need no expansion."""
    try:
        items = parse(line).items
    except ShellSyntaxError, BudgetExceeded:
        return ()
    time = sim.time / 1000
    dialect = sim.machines[node].dialect
    failed = ProgramRun(node, "", (), dialect, time, time, CONNECTION_LOST, error, Refusal.UNREACHABLE)
    commands = filter(None, (read_literal_words(item.first) for item in items))
    return tuple(replace(failed, name=name, arguments=tuple(arguments)) for name, *arguments in commands)


class _State(NamedTuple):
    """The immutable parts of a simulation. Any change replaces one of them."""

    machines: Mapping[str, Machine]
    others: tuple[object, ...]
    event_count: int

    @classmethod
    def capture(cls, sim: Simulation) -> _State:
        others = sim.network, *sim.stacks.values(), *sim.disks.values()
        return cls(dict(sim.machines), others, sim.event_count)


@dataclass(kw_only=True)
class _OpenRun(RunningCommand):
    """A program that is still running."""

    run: ProgramRun
    is_wrapper: bool
    takedowns: TakedownWatch
    has_children: bool = False
    has_intervened: bool = False
    is_connection_lost: bool = False
    errors: list[str] = field(default_factory=list)

    def connect(self, streams: CommandStreams, state: ShellState, values: Mapping[str, str]) -> CommandStreams:
        """Note where the program's input and output go, and return streams that keep a copy of its errors."""
        exported = state.variables.get("CIB_file", "") if "CIB_file" in state.exported else ""
        self.run = replace(
            self.run,
            cib_file=values.get("CIB_file", exported),
            redirection=streams.redirection or self.run.redirection,
            is_piped=streams.stdin.is_pipe or self.run.is_piped,
            is_substituted=state.is_substitution,
        )
        write = streams.err

        def copy(text: str) -> None:
            write(text)
            self.errors.append(text)

        return streams.with_sink(2, copy)

    def end_with(self, error: Exception) -> None:
        """Note the exception that ended the program. The shell prints its message later."""
        match error:
            case ShellExit() | FunctionReturn():
                self.status = error.status
            case LoopJump() | TerminalWait():
                self.status = 0
            case PowerLostError():
                self.status, self.is_connection_lost = CONNECTION_LOST, True
            case Unsupported() | UnsupportedSyntaxError():
                self.status = REFUSED
                self.errors.append(f"{describe_refusal(error)}\n")
                self.notes.refuse(Refusal.NOT_SIMULATED)
            case CibError():
                self.status = UNUSABLE
                self.errors.append(f"{describe_refusal(error)}\n")
            case RedirectionError():
                self.status = 1
                self.errors.append(f"-bash: {error}\n")
                self.run = replace(self.run, redirection=error.redirection)
            case OSError():
                self.status = 1
                self.errors.append(f"-bash: write error: {error.strerror}\n")
            case _:
                self.status = INTERRUPTED

    def describe(self) -> tuple[str, int | None]:
        """Return the program's command, and the last signal that it has sent."""
        return self.run.command, self.notes.signals[-1].number if self.notes.signals else None

    def find_refusal(self) -> Refusal | None:
        """Return why the program failed, or None if it did not."""
        reason = self.notes.refusal
        if self.is_connection_lost or self.status == INTERRUPTED or not "".join(self.errors).strip():
            return None
        if self.status:
            return reason or Refusal.OTHER
        # crmsh rejects some changes with an error message and exit status 0.
        is_rejected = self.run.name == "crm" and (reason is Refusal.MISSING_MEMBER or not self.has_intervened)
        return reason if is_rejected else None


class ProgramRecorder:
    """Collects a `ProgramRun` for each program of one command line, in `runs`."""

    def __init__(self, sim: Simulation) -> None:
        self.runs: list[ProgramRun] = []
        self._sim = sim
        self._open: list[_OpenRun] = []
        self._hidden_depth = 0
        """The number of running events, and of programs that a recorded program has started."""
        self._is_in_event = False
        self._state = _State.capture(sim)

    @property
    def notes(self) -> ProgramNotes:
        """Where the innermost running program reports. A script's programs report to it, except for refusals."""
        if not self._open or self._is_in_event:
            return ProgramNotes()
        current = self._open[-1]
        if not self._hidden_depth:
            return current.notes
        is_script = registry.lookup(current.run.name) is None
        return replace(current.notes, refusal=None, refused_names=[]) if is_script else ProgramNotes()

    @contextmanager
    def observe_event(self) -> Iterator[None]:
        """Enclose an event, so that neither its changes nor its programs count as those of the user."""
        self.detect_changes()
        was_in_event = self._is_in_event  # A unit's command can wait, and so run other events.
        self._is_in_event = True
        self._hidden_depth += 1
        try:
            yield
        finally:
            self._hidden_depth -= 1
            self._is_in_event = was_in_event
            self._state = _State.capture(self._sim)
        self.detect_changes()

    @contextmanager
    def observe_command(self, node: str, words: Sequence[str], *, is_function: bool) -> Iterator[RunningCommand]:
        """Enclose a simple command, and record it unless an event or a program other than a wrapper has started it."""
        parent = self._open[-1] if self._open else None
        if self._hidden_depth or (parent and not parent.is_wrapper):
            self._hidden_depth += 1
            try:
                yield RunningCommand()
            finally:
                self._hidden_depth -= 1
            return

        sim = self._sim
        run = replace(self._create_run(node, words), old_cib=get_node_cib(sim, node))
        if parent:
            run = replace(run, redirection=parent.run.redirection, is_piped=parent.run.is_piped)
            parent.has_children = True
            parent.run = replace(parent.run, is_piped=False)  # Only its first command continues the pipeline.
        is_wrapper = is_function or not words or run.name in _WRAPPERS
        current = _OpenRun(run=run, is_wrapper=is_wrapper, takedowns=TakedownWatch(sim))
        current.notes.read_live_cib = partial(get_node_cib, sim, node)
        self._open.append(current)
        try:
            yield current
        except Exception as error:
            current.end_with(error)
            raise
        finally:
            self.detect_changes()
            self._open.pop()
            is_assignment = not (words or current.run.redirection or current.errors)
            if not current.has_children and not is_assignment:
                self._close(current)

    def note_skipped(self, node: str, words: Sequence[str]) -> None:
        """Record that a command did not run, because the last one failed."""
        if self.runs and not self._hidden_depth and all(each.is_wrapper for each in self._open):
            last = self.runs[-1]
            self.runs[-1] = replace(last, skipped=(*last.skipped, self._create_run(node, words)))

    def _create_run(self, node: str, words: Sequence[str]) -> ProgramRun:
        sim = self._sim
        path, *arguments = words or [":"]  # A redirection without a command is the same as one of ":".
        name = path.rpartition("/")[2]
        is_early = not is_only_monitoring(sim)
        return ProgramRun(node, name, tuple(arguments), sim.machines[node].dialect, sim.time / 1000, is_early=is_early)

    def _close(self, current: _OpenRun) -> None:
        refusal = current.find_refusal()
        run = replace(
            current.run,
            end=self._sim.time / 1000,
            new_cib=get_node_cib(self._sim, current.run.node),
            status=current.status,
            errors="".join(current.errors),
            refusal=refusal,
            refused_names=tuple(dict.fromkeys(current.notes.refused_names)) if refusal else (),
            is_connection_lost=current.is_connection_lost,
            has_intervened=current.has_intervened,
            signals=tuple(current.notes.signals),
            subcommands=tuple(current.notes.subcommands),
            simulations=tuple(current.notes.simulations),
            victims=tuple(current.takedowns.victims),
        )
        self.runs.append(run)

    def detect_changes(self) -> None:
        """Attribute the changes since the last event or program to the running program."""
        if not self._open or self._is_in_event:
            return
        current = self._open[-1]
        old, self._state = self._state, _State.capture(self._sim)
        machines = self._state.machines
        touched = [(name, was) for name, was in old.machines.items() if machines.get(name, was) is not was]
        changed = [name for name, was in touched if not has_same_resources(was, machines[name])]
        has_changed = bool(changed) or old.others != self._state.others
        if not has_changed and old.event_count != self._state.event_count:
            changed.append(current.run.node)  # The change comes later, as when a server ends gracefully.
        if changed or has_changed:
            current.has_intervened = True
        with BudgetPause():
            current.takedowns.watch({name: old.machines[name] for name in changed})
            # A program such as systemctl waits for its change to take effect, so this also runs after events.
            current.takedowns.update(current.describe)
