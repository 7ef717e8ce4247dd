"""`import_cluster`: an upload form for a cluster configuration, with a Board below it."""

from pathlib import Path

import ipywidgets as widgets

from hasim.course.lessons.notebooks import language
from hasim.host_files import UNRESTRICTED_MODE, read_allowed_mode, read_bytes
from hasim.importers import ImportedConfig
from hasim.lab.board import Board
from hasim.lab.widgets.config_upload import ConfigUpload
from hasim.lab.widgets.static_copy import StaticCopy
from hasim.session import Session


class ClusterImportPanel:
    """The upload form. `board` is None until a configuration has been imported and can be simulated."""

    def __init__(self, lang: str) -> None:
        self.lang = lang
        self.board: Board | None = None
        self._allowed_mode = UNRESTRICTED_MODE
        self.box = ConfigUpload(lang, self._open)
        self.widget = widgets.VBox([self.box.widget])
        self.widget.add_class("hasim-import-cluster")

    def _open(self, imported: ImportedConfig) -> None:
        session = Session._from_header(imported.build_header(self.lang))
        session._restrict_mode(self._allowed_mode)
        if self.board is not None:
            self.board.controller.open(session)
            return
        self.board = Board(session, lang=self.lang)
        self.widget.children = (self.box.widget, self.board.view.widget)

    def _ipython_display_(self) -> None:
        StaticCopy().display(self.widget)


def import_cluster(source: str | Path | None = None, *, lang: str | None = None) -> ClusterImportPanel:
    """Show a form for importing a cluster configuration, and a Board that simulates it.

    Parameters
    ----------
    source : str or pathlib.Path, optional
        A file name, or the configuration itself: CIB XML, crmsh text, or pcs commands. A string is read as a file
        name unless it contains a newline or ``<``. By default, the form starts empty.
    lang : str, optional
        The interface language. Defaults to the notebook's language.

    Returns
    -------
    ClusterImportPanel
        A displayable panel. Its `board` is None until a configuration has been imported. Import errors are shown
        in the form.

    Raises
    ------
    OSError
        If the file cannot be read.

    Examples
    --------
    >>> panel = import_cluster('''property stonith-enabled=false
    ... primitive db ocf:pacemaker:Dummy''')
    >>> panel.board.session.nodes
    ('node1', 'node2')
    """
    panel = ClusterImportPanel(lang or language())
    if source is None:
        return panel
    if isinstance(source, Path) or ("\n" not in source and "<" not in source):
        panel._allowed_mode = read_allowed_mode([str(source)])
        panel.box.load(read_bytes(str(source)))
    else:
        panel.box.load(source)
    return panel
