"""Shell state, command streams and the interface to the host machine."""

from collections.abc import Callable, Mapping
from contextlib import AbstractContextManager
from copy import copy
from dataclasses import dataclass, field
from typing import Protocol

from hasim.simulator.linux.command_history import CommandHistory
from hasim.simulator.linux.filesystem import FileSystem
from hasim.simulator.linux.program_notes import ProgramNotes
from hasim.simulator.linux.shell.syntax_tree import Command
from hasim.simulator.linux.shell.tty import Tty
from hasim.util.execution_budget import spend

NAME = "-bash"
"""The name that a login shell uses in its error messages."""


@dataclass
class InputStream:
    """An input stream with a read position that is shared between commands."""

    text: str = ""
    place: int = 0
    terminal: Tty | None = None
    """The terminal, if the stream is connected to one."""
    is_pipe: bool = False

    def peek(self) -> str:
        """Return the remaining text without consuming it."""
        return self.text[self.place :]

    def read(self) -> str:
        """Read the rest of the text."""
        taken = self.peek()
        self.place = len(self.text)
        return taken

    def read_line(self) -> str | None:
        """Read the next line without its line ending, or return None at the end of input."""
        if self.place >= len(self.text):
            return None
        start, end = self.place, self.text.find("\n", self.place)
        self.place = len(self.text) if end < 0 else end + 1
        return self.text[start:] if end < 0 else self.text[start:end]


Sink = Callable[[str], None]


def collect(pieces: list[str], weight: int = 1) -> Sink:
    """Return a sink that appends to a list, charging `weight` per character to the budget."""

    def sink(text: str) -> None:
        spend(1, weight * len(text))
        pieces.append(text)

    return sink


@dataclass
class CommandStreams:
    """The streams of a command: ``stdin``, and a write function for each output file descriptor."""

    stdin: InputStream
    sinks: dict[int, Sink]
    redirection: tuple[str, ...] = ()
    """The operator and the file with which the command itself has redirected its standard output."""

    @property
    def out(self) -> Sink:
        """Standard output."""
        return self.sinks.get(1, _discard_output)

    @property
    def err(self) -> Sink:
        """Standard error."""
        return self.sinks.get(2, _discard_output)

    def with_sink(self, number: int, sink: Sink) -> CommandStreams:
        """Return a copy with one file descriptor replaced."""
        return CommandStreams(self.stdin, {**self.sinks, number: sink})


def _discard_output(text: str) -> None:
    """Discard output, as for a closed file descriptor."""


@dataclass
class ShellState:
    """The variables, functions, options and other state of one shell; a subshell has a copy.

    ``is_script`` is false for a login shell. ``is_posix`` is true if the shell was started as ``sh``.
    """

    cwd: str = "/root"
    previous: str = ""
    variables: dict[str, str] = field(default_factory=dict)
    exported: set[str] = field(default_factory=set)
    functions: dict[str, Command] = field(default_factory=dict)
    aliases: dict[str, str] = field(default_factory=dict)
    options: set[str] = field(default_factory=set)
    positional: list[str] = field(default_factory=list)
    history: CommandHistory = field(default_factory=CommandHistory)
    name: str = NAME
    status: int = 0
    is_script: bool = False
    is_posix: bool = False
    is_substitution: bool = False
    readonly: frozenset[str] = frozenset()
    exit_trap: str = ""
    started: float = 0.0
    """The simulated time at which ``$SECONDS`` was 0."""
    outer_logins: tuple[tuple[str, str], ...] = ()
    """The working directory and ``$HOME`` to restore on ``exit``, with one entry per nested ``su`` login."""

    def assign(self, name: str, value: str) -> None:
        """Set a variable; raise ExpansionError if it is read-only."""
        if name in self.readonly:
            raise ExpansionError(f"{name}: readonly variable")
        self.variables[name] = value
        if "allexport" in self.options:
            self.exported.add(name)

    def get_elements(self, name: str) -> list[str]:
        """Return the elements of an array. Element 0 is stored as ``name``, and the rest as ``name[N]``."""
        elements: list[str] = []
        while (value := self.variables.get(f"{name}[{len(elements)}]" if elements else name)) is not None:
            elements.append(value)
        spend(len(elements))
        return elements

    def set_elements(self, name: str, elements: list[str]) -> None:
        """Replace all elements of an array; raise ExpansionError if it is read-only."""
        spend(4 * len(elements))
        self.assign(name, "")
        for index in range(len(self.get_elements(name))):
            del self.variables[f"{name}[{index}]" if index else name]
        self.variables.update({f"{name}[{index}]" if index else name: value for index, value in enumerate(elements)})

    def copy(self) -> ShellState:
        """Return a copy for a subshell."""
        other = copy(self)
        other.exit_trap, other.outer_logins = "", ()
        other.variables = dict(self.variables)
        other.exported = set(self.exported)
        other.functions = dict(self.functions)
        other.aliases = dict(self.aliases)
        other.options = set(self.options)
        other.positional = list(self.positional)
        return other

    def build_environment(self) -> dict[str, str]:
        """Return the environment variables for a program: the exported ones and PWD."""
        inherited = {name: self.variables[name] for name in sorted(self.exported) if name in self.variables}
        return {**inherited, "PWD": self.cwd}


@dataclass
class RunningCommand:
    """A simple command while it runs. The shell sets its exit status, and a subclass can record it."""

    status: int = 0
    notes: ProgramNotes = field(default_factory=ProgramNotes)

    def connect(self, streams: CommandStreams, state: ShellState, values: Mapping[str, str]) -> CommandStreams:
        """Return the streams to run the command with. `values` are the variables that are added to its environment."""
        return streams


class ShellHost(Protocol):
    """The machine that the shell runs on."""

    @property
    def tree(self) -> FileSystem:
        """The machine's current file system."""

    @property
    def now(self) -> float:
        """The simulated time, in seconds."""

    def has_process(self, pid: int) -> bool:
        """Return whether a process exists."""

    def write(self, path: str, text: str, *, append: bool) -> None:
        """Write to a file; raise OSError if it cannot be written."""

    def execute(
        self,
        path: str,
        arguments: list[str],
        streams: CommandStreams,
        environment: Mapping[str, str],
        state: ShellState,
    ) -> int:
        """Run the program at ``path`` and return its exit status; ``arguments`` begin with its name."""

    def observe_command(self, words: list[str], *, is_function: bool = False) -> AbstractContextManager[RunningCommand]:
        """Return a context that encloses the redirections and the run of a simple command."""

    def note_skipped(self, words: list[str]) -> None:
        """Note that a command after ``&&`` did not run."""

    def explain_missing(self, command: str) -> str:
        """Return a hint for a command that was not found; raise Unsupported for a real program that hasim lacks."""

    def start_background(self, arguments: list[str]) -> int:
        """Start a program in the background and return its process ID."""


class ExpansionError(Exception):
    """Raised when an expansion or assignment fails. The message is bash's error text without the program name."""


class UnsetParameterError(ExpansionError):
    """Raised when a required parameter is unset. It terminates a script."""


class ShellExit(Exception):
    """Raised by ``exit`` to terminate the shell with a status."""

    def __init__(self, status: int) -> None:
        super().__init__(status)
        self.status = status


class LineAborted(ShellExit):
    """Raised when an expansion fails. A subshell exits, and any other shell continues with its next line."""


class LoopJump(Exception):
    """Raised by ``break``, or by ``continue`` if ``again`` is True, to leave one or more loops."""

    def __init__(self, levels: int, *, again: bool) -> None:
        super().__init__(levels)
        self.levels = levels
        self.again = again


class FunctionReturn(Exception):
    """Raised by ``return`` to leave a function or a sourced file with a status."""

    def __init__(self, status: int) -> None:
        super().__init__(status)
        self.status = status
