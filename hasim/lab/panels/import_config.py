"""The panel to load one's own configuration, which the Board then shows if it can run."""

from typing import TYPE_CHECKING

from hasim.i18n import translate
from hasim.importers import ImportedConfig
from hasim.lab.widgets.config_upload import ConfigUpload

if TYPE_CHECKING:
    from hasim.lab.board import Board


class ImportConfigPanel:
    """The box to paste a configuration into."""

    def __init__(self, board: "Board", lang: str) -> None:
        self._board, self._lang = board, lang
        self.box = ConfigUpload(lang, self._open)
        self.widget = self.box.widget
        if board.imported_config is not None:
            self.box.show_notes(board.imported_config)

    def refresh(self) -> None:
        """Do nothing: the findings do not depend on the state of the session."""

    def _open(self, taken: ImportedConfig) -> None:
        board = self._board
        board.open(taken.create_session(self._lang), own=taken, note=translate("own.opened", self._lang))
        board.drawer.open("own")
