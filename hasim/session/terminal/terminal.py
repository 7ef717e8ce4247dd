"""The `Terminal` class."""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.session.terminal.modes import PromptMode, TerminalMode
from hasim.session.terminal.shell_input import LineCompletion, complete_line, split_commands

if TYPE_CHECKING:
    from hasim.session import Session


class Terminal:
    """One terminal, logged in to a node. A front end shows `text` and `mode` after each call.

    Methods that do not apply to the current mode do nothing. They may add inputs to the session, but never settle.
    """

    def __init__(self, session: Session, node: str, lang: str = "en") -> None:
        self.session, self.node, self.lang = session, node, lang
        self.text = ""
        """The scrollback without the current prompt: plain text that is empty or ends with a line break.

        It includes the echo of submitted lines. It usually grows, but undo, `clear` and trimming replace it.
        """

    @property
    def host(self) -> str:
        """The node that receives the commands, which differs from `node` after ``ssh``."""
        return self.node

    @property
    def mode(self) -> TerminalMode:
        """What the terminal is waiting for."""
        return PromptMode(f"[root@{self.node} ~]# ")

    @property
    def history(self) -> tuple[str, ...]:
        """The lines that the arrow keys recall at the current prompt, oldest first."""
        return self.session.world.machines[self.node].shell.history

    def submit(self, text: str) -> None:
        """Enter a line, or several pasted lines separated by line breaks, without the final line break."""
        for line in split_commands(text):
            result = self.session.run(self.node, line)
            self.text += f"[root@{self.node} ~]# {line}\n{result.stdout}{result.stderr}"

    def interrupt(self, line: str = "") -> None:
        """Press Ctrl-C. `line` is the unfinished input, which stays on the screen."""

    def send_eof(self) -> None:
        """Press Ctrl-D on an empty line."""

    def complete(self, line: str, cursor: int) -> LineCompletion:
        """Press Tab. If the line cannot be extended, the candidates are appended to `text`."""
        return complete_line(self.session.world, self.node, line, cursor)

    def save(self, text: str) -> None:
        """Save and close the editor. If the text is rejected, the editor stays open with an error."""

    def cancel(self) -> None:
        """Close the editor without saving."""

    def clear(self) -> None:
        """Press Ctrl-L."""
        self.text = ""

    def sync(self, session: Session | None = None) -> None:
        """Catch up with the session, or switch to another one. This is cheap and never changes the session."""
        self.session = session or self.session
