"""The interface between a program and its environment: its streams, its node's files, its cluster, and the time.

A program is the same whether it runs on a simulated node or, with `CIB_file`, on a file on the learner's own machine.
Only the `FileAccess` and the `ClusterConnection` in its `ProgramContext` are different.
"""

import ntpath
import posixpath
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, tzinfo
from typing import Protocol, Self

from hasim.core.cib import Dialect
from hasim.core.cib.cluster_connection import ClusterConnection
from hasim.i18n.notices import format_notice
from hasim.simulator.linux.program_notes import ProgramNotes
from hasim.simulator.linux.shell.tty import FollowRequest, TerminalWait, Tty
from hasim.simulator.linux.time_formats import DAYS, MONTHS


class FileAccess(Protocol):
    """The files of one node. Paths are absolute; a missing file raises FileNotFoundError."""

    def read(self, path: str) -> str:
        """Return the contents of a file."""

    def write(self, path: str, text: str) -> None:
        """Create or overwrite a file."""

    def append(self, path: str, text: str) -> None:
        """Append text to a file, which is created if it is missing."""

    def exists(self, path: str) -> bool:
        """Return whether a file or directory exists at the path."""

    def is_dir(self, path: str) -> bool:
        """Return whether the path is a directory."""

    def listdir(self, path: str) -> list[str]:
        """Return the sorted names in a directory."""

    def remove(self, path: str) -> None:
        """Delete a file."""


def format_ctime(epoch: float, zone: tzinfo) -> str:
    """Format a time as C's ctime() does, without the newline: `Sun May 3 09:46:48 2020`."""
    moment = datetime.fromtimestamp(int(epoch), zone)
    day = f"{DAYS[moment.weekday()]} {MONTHS[moment.month - 1]} {moment.day:2d}"
    return f"{day} {moment:%H:%M:%S} {moment.year}"


def format_iso_date(epoch: float, zone: tzinfo) -> str:
    """Format a time as an ISO date, such as `2026-11-22 10:53:48Z` or `2020-05-03 10:53:48 +09:00`."""
    moment = datetime.fromtimestamp(int(epoch), zone)
    offset = moment.strftime("%z")
    ending = "Z" if offset in ("", "+0000") else f" {offset[:3]}:{offset[3:5]}"
    return moment.strftime("%Y-%m-%d %H:%M:%S") + ending


def _no_pause(seconds: float) -> None:
    """Do nothing, because time does not advance without a simulated node."""


@dataclass
class ProgramContext:
    """The execution context of a program: its streams, files, cluster connection, clock and environment."""

    out: Callable[[str], None]
    err: Callable[[str], None]
    files: FileAccess
    cluster: ClusterConnection
    clock: Callable[[], float]
    """A function that returns the time in epoch seconds."""
    dialect: Dialect = Dialect.V2_1
    pause: Callable[[float], None] = _no_pause
    node: str = ""
    """The name of the local node; empty if the program works on a file."""
    stdin: str = ""
    environment: dict[str, str] = field(default_factory=dict)
    cwd: str = "/root"
    timezone: tzinfo = UTC
    user: str = "root"
    terminal: Tty | None = None
    """The terminal, if standard input is connected to one."""
    notes: ProgramNotes = field(default_factory=ProgramNotes)
    """Where the program reports why it fails, and which signals it sends."""

    @property
    def now(self) -> float:
        """The current time in epoch seconds."""
        return self.clock()

    @property
    def is_first_edition(self) -> bool:
        """Whether the program behaves as in hasim 0.3.0. See `Machine.is_first_edition`."""
        return False

    def wait(self, seconds: float) -> None:
        """Advance simulated time, processing all events that become due."""
        self.pause(seconds)

    def ask(self, prompt: str, *, echo: bool = True) -> str | None:
        """Read a line from the terminal; return None after Ctrl-D or if there is no terminal."""
        return self.terminal.read_line(prompt, echo=echo) if self.terminal else None

    def read_stdin(self) -> str:
        """Return all of standard input, which on a terminal ends with Ctrl-D."""
        return self.stdin + "".join(f"{line}\n" for line in iter(lambda: self.ask(""), None))

    def follow(self, render: Callable[[Self], object], *, full_screen: bool = False) -> None:
        """Show the output of `render` continuously until Ctrl-C. Return immediately if output is not a terminal."""
        if self.terminal and self.out in self.terminal.outputs[: 1 if full_screen else None]:
            raise TerminalWait(FollowRequest(render, full_screen))

    def resolve_path(self, name: str) -> str:
        """Convert a file name to an absolute path."""
        if not self.cwd.startswith("/"):  # The program is working on a CIB file on a Windows host.
            return ntpath.normpath(ntpath.join(self.cwd, name))
        return posixpath.normpath(posixpath.join(self.cwd, name))

    def format_ctime(self, epoch: float) -> str:
        """Format epoch seconds in the node's time zone, as ctime() does."""
        return format_ctime(epoch, self.timezone)

    def format_iso_date(self, epoch: float) -> str:
        """Format epoch seconds as an ISO date in the node's time zone."""
        return format_iso_date(epoch, self.timezone)

    def fail(self, line: str, status: int = 1) -> int:
        """Write one line to standard error and return the exit status, for `return context.fail(...)`."""
        self.err(line + "\n")
        return status

    def report_notice(self, key: str, /, **fields: object) -> None:
        """Write the message ``notice.<key>`` to standard error, marked as coming from hasim."""
        self.err(format_notice(key, **fields) + "\n")

    def report_no_effect(self, name: str = "", *, kind: str = "command") -> int:
        """Print a notice that a command or setting has no effect in the simulation, and return exit status 0."""
        self.report_notice(f"no-effect.{kind}", name=name)
        return 0

    def capture_output(self) -> tuple[ProgramContext, list[str], list[str]]:
        """Return a copy of this context that captures its output, and the lists that receive stdout and stderr."""
        out: list[str] = []
        err: list[str] = []
        return replace(self, out=out.append, err=err.append, terminal=None), out, err
