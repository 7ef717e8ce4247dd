"""Run command lines on a simulated node, in a login shell whose state persists between lines.

The shell interpreter itself is `hasim.simulator.linux.shell`; this module gives it a machine with the cluster's tools.
"""

import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext, suppress
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from hasim.core.cib import CibError, Unsupported
from hasim.core.cib.cluster_connection import ClusterConnection
from hasim.i18n.display import display_text, truncate
from hasim.i18n.notices import format_notice
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.filesystem import FileSystem, normalize_path
from hasim.simulator.linux.machine import LoginShell, PowerState
from hasim.simulator.linux.network.reachability import ConnectFailure
from hasim.simulator.linux.packages.agent_files import MODEL_RUNNER
from hasim.simulator.linux.program_notes import ProgramNotes, Refusal
from hasim.simulator.linux.programs import module_index as _table  # noqa: F401 (registers the base system's programs)
from hasim.simulator.linux.programs import registry
from hasim.simulator.linux.programs.machine_context import MachineFiles, PowerLostError
from hasim.simulator.linux.services.exec_lines import ResumableCommand, UnitCommand, UnitCommandResult
from hasim.simulator.linux.shell import builtins as _builtins  # noqa: F401 (registers the shell's own commands)
from hasim.simulator.linux.shell.background import start_background
from hasim.simulator.linux.shell.interpreter import NOT_EXECUTABLE, ShellInterpreter
from hasim.simulator.linux.shell.missing_commands import explain_missing_command
from hasim.simulator.linux.shell.scripts import BadInterpreterError, parse_shebang, prepare_script
from hasim.simulator.linux.shell.state import (
    NAME,
    CommandStreams,
    InputStream,
    RunningCommand,
    ShellExit,
    ShellState,
    Sink,
    collect,
)
from hasim.simulator.linux.shell.tty import FollowRequest, TerminalInterrupt, TerminalWait, Tty, WaitingProcess
from hasim.simulator.linux.shell.typed_lines import expand_history, format_paste_hint
from hasim.simulator.linux.shell.word_parser import UnsupportedSyntaxError
from hasim.simulator.linux.time_formats import get_timezone, resolve_tz_variable
from hasim.simulator.stack.agents.script import ScriptCommand, ScriptRequest, ScriptRun
from hasim.simulator.stack.world import Simulation, World
from hasim.simulator.tools.common.cib_file import CibFile, MissingCibFile
from hasim.simulator.tools.crm.language.agents import use_node_agents
from hasim.simulator.tools.runtime.live_access import LiveClusterConnection, NodeContext
from hasim.simulator.tools.runtime.model_runner import run_model
from hasim.simulator.tools.runtime.program_recorder import (
    CONNECTION_LOST,
    INTERRUPTED,
    REFUSED,
    UNUSABLE,
    ProgramRecorder,
    describe_refusal,
    list_unreachable_runs,
)
from hasim.simulator.tools.runtime.program_runs import ProgramRun
from hasim.util.execution_budget import BudgetExceeded, NestingTooDeep, charge_work, limit_execution, spend

_STARTUP_SECONDS = {"crm": 0.48, "pcs": 0.43, "scp": 0.2, "ssh": 0.2}
_EXIT_SECONDS = {"crm": 0.12, "pcs": 0.07}
_TOOL_PREFIXES = ("attrd_", "cibadmin", "corosync-", "crm_", "crmadmin")
_TOOL_STARTUP_SECONDS = 0.03


def get_startup_latency(program: str) -> float:
    """Return the delay in seconds between starting a program and its first effect."""
    if program in _STARTUP_SECONDS:
        return _STARTUP_SECONDS[program]
    return _TOOL_STARTUP_SECONDS if program.startswith(_TOOL_PREFIXES) else 0.0


def get_exit_latency(program: str) -> float:
    """Return the delay in seconds between a program's last effect and its exit."""
    return _EXIT_SECONDS.get(program, 0.0)


_PROGRAM_COST = 150
"""The execution budget cost of running a program."""
_CLUSTER_TOOL_COST = 2_000
"""The additional execution budget cost of running a cluster tool."""
_COST_PER_CHARACTER = 10
"""The cost per printed character, so that a command with huge output is interrupted."""
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/root/bin"
_ALIASES = {"ll": "ls -l"}
_READS_INPUT = frozenset(
    {
        *("awk", "cat", "cibadmin", "crm", "cut", "diff", "egrep", "fgrep", "gawk", "grep", "head", "less", "more"),
        *(
            "mariadb",
            "mysql",
            "nl",
            "sed",
            "sh",
            "bash",
            "sort",
            "ssh",
            "tac",
            "tail",
            "tee",
            "tr",
            "uniq",
            "wc",
            "xargs",
        ),
        *("base64", "dd", "md5sum", "sha1sum", "sha256sum", "sha512sum"),
    }
)
"""Programs that consume all of their standard input. Other programs leave it for the next command."""


@dataclass(frozen=True, slots=True)
class CommandResult:
    """The standard output, standard error, and exit status of a command line."""

    stdout: str = ""
    stderr: str = ""
    exit: int = 0
    programs: tuple[ProgramRun, ...] = field(default=(), compare=False)
    """The record of each program that the line ran. It is for hasim's own use, and may change."""

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        return f"Result(stdout={truncate(self.stdout)!r}, stderr={truncate(self.stderr)!r}, exit={self.exit})"

    def __str__(self) -> str:
        lines = [text.rstrip("\n") for text in (self.stdout, self.stderr) if text]
        return "\n".join(lines if lines and not self.exit else [*lines, f"[exit {self.exit}]"])


def run_line(sim: Simulation, node: str, line: str, terminal: Tty | None = None) -> CommandResult:
    """Run a command line in a node's login shell, advancing simulated time until it exits.

    With a terminal, the command also stops when a program needs more replies than the terminal holds. A node that is
    off is unreachable, as with ssh. Raises ValueError if the node does not exist.
    """
    if node not in sim.machines:
        raise ValueError(f"unknown node {node!r}; choose from: {', '.join(sim.machines)}")
    if sim.machines[node].power is not PowerState.ON:
        error = f"ssh: connect to host {node} port 22: {ConnectFailure.NO_ROUTE}\n"
        return CommandResult("", error, CONNECTION_LOST, list_unreachable_runs(sim, node, line, error))
    out: list[str] = []
    err: list[str] = []
    typed, line = line, expand_history(line, sim.machines[node].shell.history.last)
    state = _restore_state(sim, node, line)
    streams = CommandStreams(
        InputStream(terminal=terminal), {1: collect(out, _COST_PER_CHARACTER), 2: collect(err, _COST_PER_CHARACTER)}
    )
    if terminal is not None:
        streams.sinks = {number: _tee(sink, terminal.screen) for number, sink in streams.sinks.items()}
        terminal.outputs = [streams.out]
        terminal.snapshot = partial(_list_components, sim)
    recorder = sim.observer = ProgramRecorder(sim)
    try:
        with limit_execution():
            if line != typed:
                streams.err(f"{line}\n")
            status = run_text(sim, node, line, state, streams, is_login=True)
            if hint := format_paste_hint(line, has_failed=status != 0):
                streams.err(f"hasim: {hint}\n")
    except BudgetExceeded:
        err.append("^C\n")
        status = INTERRUPTED
        if terminal is not None:
            terminal.is_over_budget = True
    except TerminalInterrupt:
        status = INTERRUPTED
    except TerminalWait as wait:
        assert terminal is not None
        terminal.wait, status = wait.with_traceback(None), 0
    finally:
        sim.observer = None
    if sim.machines[node].on:
        _save_state(sim, node, state, status)
    return CommandResult("".join(out), "".join(err), status, tuple(recorder.runs))


def _tee(sink: Sink, pieces: list[str]) -> Sink:
    def write(text: str) -> None:
        sink(text)
        pieces.append(text)

    return write


def _list_components(sim: Simulation) -> list[object]:
    """Return the immutable components of the simulation. Any state change replaces at least one of them."""
    parts = (*sim.machines.values(), *sim.stacks.values(), *sim.disks.values())
    return [sim.time, sim.event_count, sim.network, sim.storage, *parts]


class _PreviewCluster(Simulation):
    """A temporary simulation in which programs start instantly, so that their output reflects the current time."""

    has_latency = False


def render_live_output(world: World, wait: TerminalWait) -> str:
    """Return all output that a continuously running program has produced up to the state in `world`."""
    assert isinstance(wait.request, FollowRequest)
    assert wait.process is not None
    sim, process = _PreviewCluster(world), wait.process
    screen: list[str] = []
    pipe: list[str] = []
    streams = CommandStreams(InputStream(), {1: (pipe if wait.filters else screen).append, 2: screen.append})
    cluster = LiveClusterConnection(sim, process.node)
    context = MachineHost(sim, process.node).make_context(streams, "", process.environment, process.state, cluster)
    try:
        with limit_execution(), use_node_agents(sim, process.node):
            wait.request.render(context)
            for count, (host, state, command) in enumerate(wait.filters, 1):
                assert isinstance(host, MachineHost)
                stdin, pipe = InputStream("".join(pipe)), []
                sinks = {1: (pipe if count < len(wait.filters) else screen).append, 2: screen.append}
                with suppress(ShellExit):
                    ShellInterpreter(MachineHost(sim, host.node), state.copy()).run_command(
                        command, CommandStreams(stdin, sinks)
                    )
    except (Unsupported, UnsupportedSyntaxError, CibError) as refusal:
        screen.append(f"{describe_refusal(refusal)}\n")
    except BudgetExceeded, NestingTooDeep, PowerLostError:
        screen.append("^C\n")
    if sim.time == world.time and (
        sim.event_count != world.number
        or any(machine.processes is not world.machines[name].processes for name, machine in sim.machines.items())
    ):
        screen.append(format_notice("repeated-command") + "\n")
    return "".join(screen)


def has_lost_connection(result: CommandResult) -> bool:
    """Return whether a machine went down under a command, which may be what the command was meant to do."""
    return any(program.is_connection_lost for program in result.programs)


def has_line_failed(result: CommandResult) -> bool:
    """Return whether a command line failed. A query may answer with its exit status, as a fence agent does."""
    is_answer = result.stdout and not result.stderr and not any(program.refusal for program in result.programs)
    return result.exit != 0 and not is_answer and not has_lost_connection(result)


def format_connection_lost(host: str) -> str:
    """Return what ssh prints when the machine goes down."""
    return f"Connection to {host} closed by remote host.\nConnection to {host} closed.\n"


def run_text(
    sim: Simulation, node: str, text: str, state: ShellState, streams: CommandStreams, *, is_login: bool = False
) -> int:
    """Run shell code on a running machine with the given state and streams, and return the exit status.

    If the code uses a feature that is not simulated, it prints a message and exits with `REFUSED`. An unusable
    configuration results in `UNUSABLE`.
    """
    shell = ShellInterpreter(MachineHost(sim, node), state)
    try:
        return (shell.run_text if is_login else shell.run_script)(text, streams)
    except ShellExit as end:
        if streams.stdin.terminal is not None:
            streams.stdin.terminal.has_exited = True
        return end.status
    except (Unsupported, UnsupportedSyntaxError) as refusal:
        # A character such as a full-width space garbles the command, so `run_line` names it instead of a feature.
        is_mistyped = is_login and format_paste_hint(text, has_failed=True)
        if not is_mistyped:
            streams.err(f"{describe_refusal(refusal)}\n")
        return REFUSED
    except NestingTooDeep:
        streams.err("not simulated by hasim: commands nested this deeply\n")
        return REFUSED
    except ValueError, OverflowError:
        if not re.search(r"\d{300}", text):  # Python cannot convert much longer numbers to a float or an int.
            raise
        streams.err("not simulated by hasim: numbers with hundreds of digits\n")
        return REFUSED
    except CibError as fault:
        streams.err(f"{describe_refusal(fault)}\n")
        return UNUSABLE
    except PowerLostError:
        streams.err(format_connection_lost(node))
        return CONNECTION_LOST


def write_file(sim: Simulation, node: str, path: str, text: str) -> None:
    """Write a file as an editor would, creating its directory if necessary.

    Raises ValueError with a one-line message if the node does not exist or is off, or if the file cannot be written.
    """
    if node not in sim.machines:
        raise ValueError(f"unknown node {node!r}; choose from: {', '.join(sim.machines)}")
    machine = sim.machines[node]
    if not machine.on:
        raise ValueError(f"{node} is powered off, so {path} cannot be written")
    path = normalize_path(path, machine.shell.cwd)
    try:
        MachineFiles(sim, node).change(machine.with_file(path, text, now=sim.now).files)
    except OSError as error:
        raise ValueError(f"{path}: {error.strerror}") from None


# -- login shell ---------------------------------------------------------------------------------------------------


def make_login_state(node: str) -> ShellState:
    """Return the state of a shell in which root has just logged in."""
    variables = {
        "HOME": "/root",
        "HOSTNAME": node,
        "LANG": "C",
        "LOGNAME": "root",
        "PATH": PATH,
        "SHELL": "/bin/bash",
        "TERM": "xterm",
        "USER": "root",
        "UID": "0",
        "EUID": "0",
        "BASH_VERSION": "4.2.46(2)-release",
        "PS1": "[\\u@\\h \\W]\\$ ",
    }
    exported = set(variables) - {"UID", "EUID", "BASH_VERSION", "PS1"}
    return ShellState(variables=variables, exported=exported, aliases=dict(_ALIASES))


def _restore_state(sim: Simulation, node: str, line: str) -> ShellState:
    """Return the shell state saved after the previous command, with `line` added to the history."""
    kept = sim.machines[node].shell
    state = make_login_state(node)
    if kept.variables:
        state.variables, state.exported = dict(kept.variables), set(kept.exported)
        state.functions, state.aliases = dict(kept.functions), dict(kept.aliases)
        state.options = set(kept.options)
    state.cwd, state.previous, state.status = kept.cwd, kept.previous, kept.status
    state.started, state.outer_logins = kept.started, kept.outer_logins
    state.history = kept.history.append(line) if line.strip() else kept.history
    return state


def _save_state(sim: Simulation, node: str, state: ShellState, status: int) -> None:
    """Save the shell state on the machine for the next command."""
    kept = LoginShell(
        cwd=state.cwd,
        previous=state.previous,
        variables=state.variables,
        exported=frozenset(state.exported),
        functions=state.functions,
        aliases=state.aliases,
        options=frozenset(state.options),
        status=status,
        history=state.history,
        started=state.started,
        outer_logins=state.outer_logins,
    )
    sim.machines[node] = replace(sim.machines[node], shell=kept)


# -- shell host ----------------------------------------------------------------------------------------------------


@dataclass
class MachineHost:
    """A simulated machine, with the interface that the shell interpreter needs."""

    sim: Simulation
    node: str

    @property
    def tree(self) -> FileSystem:
        """The machine's current file system."""
        return self.sim.machines[self.node].files

    @property
    def now(self) -> float:
        """The simulated time, in seconds."""
        return self.sim.time / 1000

    def has_process(self, pid: int) -> bool:
        """Return whether a process exists."""
        return self.run_once("/proc", lambda: pid in self.sim.machines[self.node].processes.by_pid)

    def run_once[T](self, label: str, effect: Callable[[], T]) -> T:
        """Return ``effect()``. `script_host` overrides this to skip it when a script is run again."""
        return effect()

    def mark_nonlocal(self) -> None:
        """Record that a command depends on state outside this machine."""

    def pause(self, seconds: float) -> None:
        """Advance simulated time. Raises PowerLostError if the machine is off afterward."""
        if self._recorder:
            self._recorder.detect_changes()  # What the program has done so far dates from before the pause.
        self.sim.wait(round(seconds * 1000))
        if not self.sim.machines[self.node].on:
            raise PowerLostError(self.node)

    def spend_latency(self, seconds: float) -> None:
        """Advance simulated time by a program's startup or exit latency."""
        if self.sim.has_latency:
            self.pause(seconds)

    def write(self, path: str, text: str, *, append: bool) -> None:
        """Write to a file. Raises OSError on failure."""
        disk = MachineFiles(self.sim, self.node)
        self.run_once(path, partial(disk.append if append else disk.write, path, text))

    def start_background(self, arguments: list[str]) -> int:
        """Start a program in the background and return its process ID."""
        return self.run_once("&", partial(start_background, self.sim, self.node, arguments))

    @property
    def _recorder(self) -> ProgramRecorder | None:
        observer = self.sim.observer
        return observer if isinstance(observer, ProgramRecorder) else None

    @property
    def _notes(self) -> ProgramNotes:
        return self._recorder.notes if self._recorder else ProgramNotes()

    def observe_command(self, words: list[str], *, is_function: bool = False) -> AbstractContextManager[RunningCommand]:
        """Return a context that encloses a simple command, and records it if the user typed it."""
        if self._recorder is None:
            return nullcontext(RunningCommand())
        return self._recorder.observe_command(self.node, words, is_function=is_function)

    def note_skipped(self, words: list[str]) -> None:
        """Note that a command after ``&&`` did not run."""
        if self._recorder:
            self._recorder.note_skipped(self.node, words)

    def explain_missing(self, command: str) -> str:
        """Return a hint for an unknown command. Raises Unsupported for a real program that is not simulated."""
        hint = explain_missing_command(self.sim.machines[self.node], command)
        self._notes.refuse(Refusal.UNKNOWN_PROGRAM, command)
        return hint

    def run_text(self, node: str, text: str, state: ShellState, streams: CommandStreams) -> int:
        """Run shell text in a subshell that a program starts, on this or another machine."""
        return run_text(self.sim, node, text, state, streams)

    def execute(
        self,
        path: str,
        arguments: list[str],
        streams: CommandStreams,
        environment: Mapping[str, str],
        state: ShellState,
    ) -> int:
        """Run the file at `path` as a shell script. If the file is empty, run the registered program with its name."""
        real = self.tree.resolve(path)
        text = self.tree.read(real)
        name = real.rpartition("/")[2]
        is_hacluster = environment.get("USER") == "hacluster"
        if text and is_hacluster and not self.sim.machines[self.node].lets_hacluster_run(real):
            streams.err(f"{state.name}: {arguments[0]}: Permission denied\n")
            return NOT_EXECUTABLE
        if text:
            return self._run_script(text, arguments, streams, environment, state)
        if real == MODEL_RUNNER:
            return run_model(self, arguments[1:], streams, environment)
        program = registry.lookup(name)
        if program is None:
            raise UnsupportedSyntaxError(f"the program {path}")
        stdin = streams.stdin.read() if arguments[0].rpartition("/")[2] in _READS_INPUT else streams.stdin.peek()
        return self.run_program(program, arguments, stdin, streams, environment, state)

    def run_program(
        self,
        program: registry.Program,
        arguments: list[str],
        stdin: str,
        streams: CommandStreams,
        environment: Mapping[str, str],
        state: ShellState,
    ) -> int:
        """Run a registered program and return its exit status."""
        spend(_PROGRAM_COST)
        cluster, file = self._connect(environment, state, stdin)
        if isinstance(cluster, LiveClusterConnection):
            cluster.warn = lambda warning: streams.err(f"hasim: warning: {warning}\n")
        context = self.make_context(streams, stdin, environment, state, cluster)
        name = arguments[0].rpartition("/")[2]
        if seconds := get_startup_latency(name):
            spend(_CLUSTER_TOOL_COST)
            charge_work(0, per_size=30)
            self.spend_latency(seconds)
        try:
            with use_node_agents(self.sim, self.node):
                status = program(context, arguments[1:])
        except TerminalWait as wait:
            wait.process = wait.process or WaitingProcess(self.node, environment, state.copy())
            raise
        if seconds := get_exit_latency(name):
            self.spend_latency(seconds)
        context.check_power()
        if file and isinstance(cluster, CibFile) and cluster.changed:
            self.write(file, cluster.text, append=False)
        return status & 255

    def _run_script(
        self,
        text: str,
        arguments: list[str],
        streams: CommandStreams,
        environment: Mapping[str, str],
        state: ShellState,
    ) -> int:
        """Run a script in a new shell."""
        try:
            shebang = parse_shebang(text, self.tree)
        except BadInterpreterError as error:
            streams.err(f"{state.name}: {arguments[0]}: {error}: bad interpreter: No such file or directory\n")
            return NOT_EXECUTABLE
        inner = make_login_state(self.node)
        prepare_script(inner, environment, state.cwd, is_posix=shebang.is_posix)
        inner.name, inner.positional, inner.options = arguments[0], arguments[1:], set(shebang.options)
        return ShellInterpreter(self, inner).run_script(text, streams)

    def create_context(self, **fields: Any) -> NodeContext:
        """Create a context of the class that this host's programs need."""
        return NodeContext(**fields)

    def _connect(self, environment: Mapping[str, str], state: ShellState, stdin: str) -> tuple[ClusterConnection, str]:
        """Return the cluster connection and the `CIB_file` path. The path is empty for a live cluster."""
        if not environment.get("CIB_file"):
            return LiveClusterConnection(self.sim, self.node), ""
        path = normalize_path(environment["CIB_file"], state.cwd)
        if environment["CIB_file"] == "-" and "<cib" in stdin:
            return CibFile(stdin), path  # As in Pacemaker, a change is written to a file named "-".
        if not self.tree.is_file(path):
            self._notes.refuse(Refusal.MISSING_CIB_FILE, environment["CIB_file"])
            return MissingCibFile(), path
        return CibFile(self.tree.read(path, decompress=path.endswith(".bz2"))), path

    def make_context(
        self,
        streams: CommandStreams,
        stdin: str,
        environment: Mapping[str, str],
        state: ShellState,
        cluster: ClusterConnection,
    ) -> NodeContext:
        """Return the context for a program on this machine."""
        sim = self.sim
        disk = MachineFiles(sim, self.node)

        def execute(words: Sequence[str], text: str) -> int:
            inner = ShellInterpreter(self, state.copy())
            stream = InputStream(text, terminal=None if text else context.terminal)
            return inner.run_external(list(words), CommandStreams(stream, streams.sinks), dict(context.environment))

        context = self.create_context(
            out=streams.out,
            err=streams.err,
            files=disk,
            cluster=cluster,
            clock=lambda: sim.start + self.now,
            dialect=sim.machines[self.node].dialect,
            pause=self.pause,
            node=self.node,
            stdin=stdin,
            environment=dict(environment),
            cwd=state.cwd,
            timezone=get_timezone(resolve_tz_variable(environment.get("TZ", sim.timezone))),
            terminal=streams.stdin.terminal,
            notes=self._notes,
            sim=sim,
            disk=disk,
            shell=state,
            execute=execute,
            fresh_state=make_login_state,
            run_text=self.run_text,
        )
        return context


@on(UnitCommand)
def _run_unit_command(sim: Simulation, event: ScheduledEvent[UnitCommand]) -> UnitCommandResult:
    """Run a short command, such as ExecReload or an alert agent, and discard its standard output."""
    node, (words, environment) = event.node, event.data
    state = make_login_state(node)
    state.cwd, state.name = "/", NAME
    state.variables.update(environment)
    state.exported |= set(environment)
    stderr: list[str] = []
    streams = CommandStreams(InputStream(), {2: collect(stderr)})
    try:
        with limit_execution():
            status = ShellInterpreter(MachineHost(sim, node), state).run_external(list(words), streams)
    except BudgetExceeded:
        return UnitCommandResult(INTERRUPTED)
    except (Unsupported, UnsupportedSyntaxError, NestingTooDeep) as refusal:
        return UnitCommandResult(REFUSED, f"{describe_refusal(refusal)}\n")
    return UnitCommandResult(status, "".join(stderr))


@on(ResumableCommand)
def _run_resumable_command(sim: Simulation, event: ScheduledEvent[ResumableCommand]) -> UnitCommandResult:
    """Run a unit's command, such as ExecStop, in the same way as an agent's script."""
    words, environment, continuation = event.data
    command = ScriptCommand(words[0], words[1:], environment)
    run: ScriptRun = sim.request(ScriptRequest(command, continuation), event.node)
    return UnitCommandResult(REFUSED if run.refusal else run.status, run.stderr, run.continuation, run.delay)


@on(ScriptRequest)
def _run_agent_script(sim: Simulation, event: ScheduledEvent[ScriptRequest]) -> ScriptRun:
    # Imported here because that module subclasses MachineHost.
    from hasim.simulator.tools.runtime.script_host import run_agent_script

    return run_agent_script(sim, event.node, *event.data)
