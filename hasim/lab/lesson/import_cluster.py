"""`import_cluster()`: a box for one's own configuration in a cell and, if it can run, a Board below it."""

from pathlib import Path

import ipywidgets as widgets

from hasim.course.notebooks import language
from hasim.host_files import read_bytes
from hasim.importers import ImportedConfig
from hasim.lab.board import Board
from hasim.lab.notebook import display_output
from hasim.lab.widgets.config_upload import ConfigUpload


class ClusterImportPanel:
    """The box; `board` is the Board below it, None until a configuration runs."""

    def __init__(self, lang: str) -> None:
        self.lang = lang
        self.board: Board | None = None
        self.box = ConfigUpload(lang, self._open)
        self.widget = widgets.VBox([self.box.widget])
        self.widget.add_class("hasim-bring")

    def _open(self, taken: ImportedConfig) -> None:
        session = taken.create_session(self.lang)
        if self.board is not None:
            self.board.open(session, own=taken)
            return
        self.board = Board(session, lang=self.lang)
        self.board.imported_config = taken
        self.widget.children = (self.box.widget, self.board.widget)

    def _ipython_display_(self) -> None:
        display_output(self.widget)


def import_cluster(source: str | Path | None = None, *, lang: str | None = None) -> ClusterImportPanel:
    """Bring your own cluster: paste a configuration into the box, or pass it as `source`.

    `source` is the path of a file, or the text itself: a CIB, the output of `cibadmin -Q` or of `crm configure show`.
    Raises OSError for a file that cannot be read; other errors are shown in the box.
    """
    made = ClusterImportPanel(lang or language())
    if isinstance(source, Path) or (source is not None and "\n" not in source and "<" not in source):
        made.box.load(read_bytes(str(source)))
    elif source is not None:
        made.box.load(source)
    return made
