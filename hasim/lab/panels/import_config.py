"""The panel to load one's own configuration, which the Board then shows if it can run."""

from typing import TYPE_CHECKING

from hasim.i18n import say
from hasim.importers import Taken
from hasim.lab.widgets.config_upload import OwnBox

if TYPE_CHECKING:
    from hasim.lab.board import Board


class OwnPanel:
    """The box to paste a configuration into."""

    def __init__(self, board: "Board", lang: str) -> None:
        self._board, self._lang = board, lang
        self.box = OwnBox(lang, self._open)
        self.widget = self.box.widget
        if board.own is not None:
            self.box.tell(board.own)

    def refresh(self) -> None:
        """Do nothing: the findings do not depend on the state of the session."""

    def _open(self, taken: Taken) -> None:
        board = self._board
        board.open(taken.session(self._lang), own=taken, note=say("own.opened", self._lang))
        board.drawer.open("own")
