"""Run the script of a resource agent, or a unit's command, concurrently with the rest of the simulation.

An event handler cannot block, and a suspended interpreter cannot be stored in an immutable world. A script that waits
is therefore abandoned and later run again from its start. A journal of its effects lets the second run skip what has
already happened: it receives the recorded results until it reaches the point where the first run ended.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, NamedTuple

from hasim.core.cib import CibError, Unsupported
from hasim.simulator.linux.filesystem import FileSystem
from hasim.simulator.linux.programs.machine_context import PowerLostError
from hasim.simulator.linux.programs.registry import Program
from hasim.simulator.linux.services.systemd import MaskedUnitError, UnknownUnitError
from hasim.simulator.linux.shell.background import start_background
from hasim.simulator.linux.shell.interpreter import ShellInterpreter
from hasim.simulator.linux.shell.scripts import BadInterpreterError, parse_shebang
from hasim.simulator.linux.shell.state import CommandStreams, InputStream, ShellState, collect
from hasim.simulator.linux.shell.word_parser import UnsupportedSyntaxError
from hasim.simulator.stack.agents.ocf import EXIT_REASON_PREFIX, NOT_INSTALLED
from hasim.simulator.stack.agents.script import ScratchCluster, ScriptCommand, ScriptRun
from hasim.simulator.stack.daemons.executor import INSUFFICIENT_PRIVILEGES
from hasim.simulator.stack.world import Simulation
from hasim.simulator.tools.runtime.live_access import NodeContext
from hasim.simulator.tools.runtime.program_recorder import describe_refusal
from hasim.simulator.tools.runtime.shell_runner import MachineHost, make_login_state
from hasim.util.execution_budget import BudgetExceeded, NestingTooDeep, isolate_execution, spend

_STEPS_PER_RUN = 300_000
"""The execution budget for one run, which is enough for about 2,000 commands."""
_STEPS_PER_ACTION = 3_000_000
"""The total execution budget for all runs of one action."""
_FIRST_POLL_MS, _LAST_POLL_MS = 50, 1000
_WORKING_DIRECTORY = "/var/lib/pacemaker/cores"
_EXEC_FAILED = f"{EXIT_REASON_PREFIX}Child process was unable to execute file\n"
_ENDLESS = "not simulated by hasim: a script that runs this many commands; treating it as an endless loop"

_WRAPPERS = frozenset(["bash", "env", "nohup", "service", "sh", "sleep", "su", "sudo", "timeout", "xargs"])
"""Programs that only wait or run other commands. They are rerun on resume, and only their subcommands are journaled."""
_NETWORK_CLIENTS = frozenset(["curl", "ping", "scp", "ssh", "wget"])
"""Programs whose waits can be deferred until they exit, because their result is known before they wait."""
_LOCAL_PROGRAMS = _WRAPPERS | frozenset({
    "[", "awk", "basename", "cat", "chmod", "chown", "cmp", "cp", "cut", "diff", "dirname", "echo", "egrep", "expr",
    "false", "fgrep", "gawk", "grep", "head", "hostname", "id", "ip", "kill", "ln", "logger", "ls", "mkdir", "mv",
    "pgrep", "pidof", "pkill", "printenv", "printf", "ps", "pwd", "readlink", "rm", "rmdir", "sed", "seq", "sort", "ss",
    "systemctl", "tail", "tee", "test", "touch", "tr", "true", "uname", "uniq", "wc", "which", "whoami",
})  # fmt: skip
"""Programs whose results depend only on the state of their machine."""


class _Entry(NamedTuple):
    """A journal entry with an effect's result or exception, and the resulting files and time in milliseconds."""

    label: str
    value: Any
    error: Exception | None
    files: FileSystem
    time: int


class _Continuation(NamedTuple):
    """The saved state of a suspended script, consisting of its journal and its remaining step budget.

    ``polls`` is 0 if the script is sleeping. Otherwise, it counts the attempts to finish a systemctl command, and
    ``unfinished`` holds that command's effects so far.
    """

    entries: tuple[_Entry, ...]
    steps: int
    polls: int = 0
    unfinished: tuple[_Entry, ...] = ()


class _Suspended(Exception):
    """Raised to suspend the script for ``delay`` ms or, without a delay, until systemd is ready."""

    def __init__(self, delay: int | None = None) -> None:
        super().__init__(delay)
        self.delay = delay


@dataclass
class _Journal:
    """The recorded effects of a script or program, and the current replay position."""

    sim: Simulation
    node: str
    entries: list[_Entry] = field(default_factory=list)
    position: int = 0

    @property
    def is_replaying(self) -> bool:
        return self.position < len(self.entries)

    def append(self, label: str, value: object = None, error: Exception | None = None) -> None:
        self.entries.append(_Entry(label, value, error, self.sim.machines[self.node].files, self.sim.time))

    def run_once[T](self, label: str, effect: Callable[[], T]) -> T:
        """Return the recorded result of the next effect, or execute and record it."""
        if not self.is_replaying:
            try:
                self.append(label, effect())
            except (OSError, MaskedUnitError, UnknownUnitError) as error:
                self.append(label, error=error)
        entry = self.entries[self.position]
        self.position += 1
        if entry.label != label:
            raise Unsupported("changing a script while it is running")
        if entry.error is not None:
            raise entry.error.with_traceback(None)
        value: T = entry.value
        return value


@dataclass
class _RunState:
    """The state that all hosts share during one script run.

    ``programs`` is the stack of running programs other than wrappers, and ``delay`` is their elapsed time in
    milliseconds. ``unfinished`` holds the effects of the outermost program. ``resource`` is the resource that an agent
    acts on.
    """

    journal: _Journal
    unfinished: _Journal
    resource: str
    programs: list[str] = field(default_factory=list)
    delay: int = 0
    is_local: bool = True


@dataclass(kw_only=True)
class _ScriptContext(NodeContext):
    """The context of a program that must not advance simulated time."""

    run: _RunState

    def wait_until(self, condition: Callable[[], bool], limit: float) -> None:
        if not condition():
            raise _refuse_wait(self.run)

    def wait_for_jobs(self, units: Sequence[str]) -> None:
        if self.machine.jobs.keys() & set(units):
            can_resume = self.run.programs == ["systemctl"] and not isinstance(self.sim, ScratchCluster)
            raise _Suspended if can_resume else _refuse_wait(self.run)

    def run_once[T](self, effect: Callable[[], T]) -> T:
        return self.run.unfinished.run_once("", effect)


def _refuse_wait(run: _RunState) -> Unsupported:
    return Unsupported(f"waiting for {' '.join(run.programs)} in a resource agent")


@dataclass
class _ScriptHost(MachineHost):
    """A machine whose effects are journaled."""

    run: _RunState

    @property
    def _latest(self) -> _Entry:
        return self.run.journal.entries[self.run.journal.position - 1]

    @property
    def tree(self) -> FileSystem:
        return super().tree if self.run.programs else self._latest.files

    @property
    def now(self) -> float:
        return super().now if self.run.programs else self._latest.time / 1000

    def run_once[T](self, label: str, effect: Callable[[], T]) -> T:
        return effect() if self.run.programs else self.run.journal.run_once(label, effect)

    def start_background(self, arguments: list[str]) -> int:
        return self.run_once("&", partial(start_background, self.sim, self.node, arguments, self.run.resource))

    def mark_nonlocal(self) -> None:
        self.run.is_local = False

    def pause(self, seconds: float) -> None:
        if self.run.programs and self.run.programs[-1] not in _NETWORK_CLIENTS:
            raise _refuse_wait(self.run)
        self._sleep(round(seconds * 1000))

    def spend_latency(self, seconds: float) -> None:
        self._sleep(round(seconds * 1000))

    def _sleep(self, delay: int) -> None:
        if self.run.programs:
            self.run.delay += delay
        elif delay and not isinstance(self.sim, ScratchCluster):
            if not self.run.journal.is_replaying:
                raise _Suspended(delay)
            self.run.journal.run_once("sleep", lambda: None)

    def run_text(self, node: str, text: str, state: ShellState, streams: CommandStreams) -> int:
        # An unsupported command must abort the whole action, or the script would treat it as an ordinary failure.
        return ShellInterpreter(_ScriptHost(self.sim, node, self.run), state).run_script(text, streams)

    def create_context(self, **fields: Any) -> NodeContext:
        return _ScriptContext(**fields, run=self.run)

    def run_program(
        self,
        program: Program,
        arguments: list[str],
        stdin: str,
        streams: CommandStreams,
        environment: Mapping[str, str],
        state: ShellState,
    ) -> int:
        name, run = arguments[0].rpartition("/")[2], self.run
        start = partial(super().run_program, program, arguments, stdin, environment=environment, state=state)
        run.is_local &= name in _LOCAL_PROGRAMS
        if name in _WRAPPERS and not run.programs:
            return start(streams)

        def capture() -> tuple[int, tuple[tuple[int, str], ...], int]:
            output: list[tuple[int, str]] = []
            sinks = {number: partial(_append_output, output, number) for number in (1, 2)}
            outer_delay, run.delay = run.delay, 0
            run.programs.append(name)
            try:
                status = start(CommandStreams(InputStream(), dict(sinks)))
            finally:
                run.programs.pop()
            delay, run.delay = run.delay, outer_delay
            if not run.programs:
                run.unfinished = _Journal(self.sim, self.node)
            return status, tuple(output), delay

        status, output, delay = self.run_once(name, capture)
        for number, text in output:
            (streams.out if number == 1 else streams.err)(text)
        self._sleep(delay)
        return status


def _append_output(output: list[tuple[int, str]], number: int, text: str) -> None:
    spend(1, len(text))
    output.append((number, text))


def run_agent_script(
    sim: Simulation, node: str, command: ScriptCommand, continuation: _Continuation | None
) -> ScriptRun:
    """Run an agent's script, or resume it, until it ends or waits."""
    previous = continuation or _Continuation((), _STEPS_PER_ACTION)
    journal = _Journal(sim, node, list(previous.entries), position=1)
    if not previous.polls:
        journal.append("sleep")
    resource = command.environment.get("OCF_RESOURCE_INSTANCE", "")
    run = _RunState(journal, _Journal(sim, node, list(previous.unfinished)), resource)
    stdout: list[str] = []
    stderr: list[str] = []
    streams = CommandStreams(InputStream(), {1: collect(stdout), 2: collect(stderr)})
    allowed = min(_STEPS_PER_RUN, previous.steps)
    with isolate_execution(allowed) as budget:
        try:
            result = _run_to_end(_ScriptHost(sim, node, run), command, streams)
        except _Suspended as wait:
            is_same_wait = len(journal.entries) == len(previous.entries)
            polls = 0 if wait.delay is not None else 1 + previous.polls * is_same_wait
            steps = previous.steps - allowed + budget.steps
            resumed = _Continuation(tuple(journal.entries), steps, polls, tuple(run.unfinished.entries))
            result = ScriptRun(continuation=resumed, delay=wait.delay or min(_FIRST_POLL_MS * polls, _LAST_POLL_MS))
    used = allowed - max(budget.steps, 0)
    return replace(result, stdout="".join(stdout), stderr="".join(stderr), is_local=run.is_local, steps=used)


def _run_to_end(host: _ScriptHost, command: ScriptCommand, streams: CommandStreams) -> ScriptRun:
    state = make_login_state(host.node)
    state.cwd = _WORKING_DIRECTORY if host.tree.is_dir(_WORKING_DIRECTORY) else "/"
    try:
        if not host.tree.get_entry(command.path).mode & 0o111:
            streams.err(_EXEC_FAILED)
            return ScriptRun(INSUFFICIENT_PRIVILEGES)
        parse_shebang(host.tree.read(command.path), host.tree)
        words = [command.path, *command.arguments]
        return ScriptRun(ShellInterpreter(host, state).run_external(words, streams, dict(command.environment)))
    except BadInterpreterError:
        streams.err(_EXEC_FAILED)
        return ScriptRun(NOT_INSTALLED)
    except BudgetExceeded:
        return ScriptRun(refusal=_ENDLESS, is_endless=True)
    except NestingTooDeep:
        return ScriptRun(refusal="not simulated by hasim: commands nested this deeply")
    except (Unsupported, UnsupportedSyntaxError, CibError) as refusal:
        return ScriptRun(refusal=describe_refusal(refusal))
    except PowerLostError:
        return ScriptRun()
