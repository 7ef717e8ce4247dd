"""The last command in the syntax of each family of tools, ready to copy, below the Board's buttons."""

from typing import TYPE_CHECKING

from hasim.lab.dock import title_of
from hasim.lab.model.equivalent_commands import Said, last_command
from hasim.lab.widgets.base import change
from hasim.lab.widgets.command_list import CommandList

if TYPE_CHECKING:
    from hasim.lab.board import Board


class SaidBar:
    """A list of commands that is hidden while it is empty."""

    def __init__(self, board: "Board") -> None:
        self._board = board
        self.widget = CommandList(board.lang)
        self.widget.add_class("hasim-said")

    def refresh(self) -> None:
        """Show the equivalents of the session's last command; if they cannot be found, show nothing.

        While the pictures are hidden, nothing is shown, because it could reveal what the command changed.
        """
        try:
            session = self._board.session
            said: Said = () if self._board.hidden else last_command(session, title_of(session, "session"))
        except Exception:
            said = ()
        self.widget.show(said)
        change(self.widget.layout, display=None if said else "none")
