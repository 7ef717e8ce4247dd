"""The terminal device of a command line.

Python cannot suspend a program without threads, so a `Tty` holds the replies that have been typed so far. When a
program needs more, `TerminalWait` ends the run. The caller then runs the line again, on a new copy of the world, with
one more reply.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from operator import is_not
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from hasim.core.cib import Cib
    from hasim.simulator.linux.shell.state import ShellHost, ShellState, Sink
    from hasim.simulator.linux.shell.syntax_tree import Command

CTRL_C = "\x03"
CTRL_D = "\x04"
"""The key that ends input at a prompt, or quits an editor without saving."""
TERMINAL_HINT = "Use the Board's Terminal for an interactive session."

Reply = str | Mapping[str, str]
"""A user's reply: a typed line, a control key, or a saved edit with the keys ``original`` and ``text``."""


@dataclass(frozen=True, slots=True)
class ReplCheckpoint:
    """A resume point for an interactive program.

    Running `line` with `replies` returns the program to its current prompt without repeating side effects. `prefix`
    turns a line at that prompt into a shell command for completion. `cib` holds the uncommitted objects.
    """

    line: str
    replies: tuple[Reply, ...]
    prefix: str
    cib: Cib | None = None


@dataclass(frozen=True, slots=True)
class LineRequest:
    """A request for a line of input. The main prompt of a long-running program has a `checkpoint`."""

    prompt: str
    echo: bool = True
    checkpoint: ReplCheckpoint | None = None


@dataclass(frozen=True, slots=True)
class EditRequest:
    """A request to open an editor. `text` differs from `original` after a rejected edit."""

    title: str
    original: str
    text: str
    error: str = ""
    path: str = ""
    """The path of the edited file, if saving has no effect other than writing that file."""
    is_modal: bool = True
    """Whether the editor starts in the normal mode of ``vi``. Otherwise, all keys insert text."""


@dataclass(frozen=True, slots=True)
class FollowRequest:
    """A request to run until interrupted. `render` prints the complete output for a context at a later time."""

    render: Callable[[Any], object]
    full_screen: bool


@dataclass(frozen=True, slots=True)
class LoginRequest:
    """A request to log in to `node`. For ssh, `host` resolved to `address`. For su, both are empty."""

    node: str
    host: str
    address: str


TerminalRequest = LineRequest | EditRequest | FollowRequest | LoginRequest


@dataclass(frozen=True, slots=True)
class WaitingProcess:
    """A program that is waiting for the terminal, with its node, environment and parent shell."""

    node: str
    environment: Mapping[str, str]
    state: ShellState


class TerminalWait(BaseException):
    """Raised to end a run that needs user input. It derives from BaseException so that programs do not catch it."""

    def __init__(self, request: TerminalRequest) -> None:
        super().__init__()
        self.request = request
        self.process: WaitingProcess | None = None
        self.filters: list[tuple[ShellHost, ShellState, Command]] = []
        """The pipeline commands that read the program's output."""
        self.has_later_commands = False
        """Whether other commands follow the program in its command line."""


class TerminalInterrupt(Exception):
    """Raised when Ctrl-C is pressed at a prompt."""


@dataclass
class Tty:
    """A terminal that supplies typed replies to the programs of one run and collects their screen output."""

    replies: Sequence[Reply] = ()
    typeahead: deque[str] = field(default_factory=deque)
    """Pasted lines that a program may read at its main prompt, which avoids a separate run for each line."""
    checkpoint: ReplCheckpoint | None = None
    """The checkpoint at which the last `typeahead` line was read. If set, `replies` is relative to it."""
    position: int = 0
    """The number of replies that have been read."""
    outputs: list[Sink] = field(default_factory=list)
    """The sink of the screen, followed by the pipes that lead to it."""
    screen: list[str] = field(default_factory=list)
    """The output since the last reply."""
    notices: list[str] = field(default_factory=list)
    """Output from before the last reply that the user has not seen."""
    snapshot: Callable[[], list[object]] = list
    """A function that returns the immutable parts of the world."""
    wait: TerminalWait | None = None
    """The exception that suspended the run, or None if the run finished."""
    has_side_effects: bool = False
    """Whether the world changed between the first reply and the last prompt."""
    is_cleared: bool = False
    has_exited: bool = False
    is_over_budget: bool = False
    """Whether hasim stopped the run, typically in an endless loop."""
    _initial: list[object] = field(default_factory=list, init=False)

    @property
    def is_replaying(self) -> bool:
        """Whether recorded replies remain, which means that the current output has already been shown."""
        return self.position < len(self.replies)

    def read_line(self, prompt: str, *, echo: bool = True, checkpoint: ReplCheckpoint | None = None) -> str | None:
        """Return the next line, or None for Ctrl-D. Raises TerminalInterrupt for Ctrl-C."""
        if not self.is_replaying:
            self.has_side_effects = any(map(is_not, self._initial, self.snapshot(), strict=False))
            if checkpoint is None or not self.typeahead or self.has_side_effects:
                raise TerminalWait(LineRequest(prompt, echo, checkpoint))
            self.checkpoint, self.position = checkpoint, len(checkpoint.replies)
            self.replies = (*checkpoint.replies, self.typeahead.popleft())
            self.notices += [*self.screen, format_echo(prompt, str(self.replies[-1]))]
        reply = self.replies[self.position]
        # The reply may be an edit if a replayed command failed before opening its editor.
        line = reply if isinstance(reply, str) else ""
        self.outputs[0](format_echo(prompt, line, echo=echo))
        self._advance()
        if line == CTRL_C:
            raise TerminalInterrupt
        return None if line == CTRL_D else line

    def edit(self, request: EditRequest) -> tuple[str, str] | None:
        """Return the editor's original and saved text, or None if nothing was saved."""
        if not self.is_replaying:
            raise TerminalWait(request)
        reply = self.replies[self.position]
        if not isinstance(reply, str):
            self._advance()
            return reply["original"], reply["text"]
        if reply == CTRL_D:
            self._advance()
        else:  # A replayed edit is no longer valid, and the reply belongs to the next prompt.
            self.screen.append(request.error + "\n")
        return None

    def clear(self) -> None:
        """Clear the screen."""
        self.is_cleared = True
        self.screen.clear()

    def _advance(self) -> None:
        self._initial = self._initial or self.snapshot()
        self.position += 1
        self.screen.clear()


def format_echo(prompt: str, line: str, *, echo: bool = True) -> str:
    """Return the text that remains on the screen after a line or control key is typed at a prompt."""
    if line == CTRL_C:
        shown = "^C"
    elif echo and line != CTRL_D:
        shown = line
    else:
        shown = ""
    return f"{prompt}{shown}\n" if prompt or line != CTRL_D else ""
