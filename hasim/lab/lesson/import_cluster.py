"""`import_cluster`: an upload form for a cluster configuration, with a Board below it."""

from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

import ipywidgets as widgets

from hasim.core.cib import CibError
from hasim.course.lessons.notebooks import language
from hasim.host_files import UNRESTRICTED_MODE, read_allowed_mode, read_bytes
from hasim.importers import ImportedConfig
from hasim.lab.autosave_folder import hash_text
from hasim.lab.board import Board
from hasim.lab.dock import DOCK
from hasim.lab.model.autosave import hash_start
from hasim.lab.notebook import get_cell_id, impersonate_cell
from hasim.lab.record import RECORD
from hasim.lab.widgets.config_upload import ConfigUpload
from hasim.lab.widgets.static_copy import StaticCopy
from hasim.replay.files.autosave_journal import parse_journal
from hasim.session import Session, SessionError


class ClusterImportPanel:
    """The upload form. `board` is None until a configuration has been imported and can be simulated."""

    def __init__(self, lang: str) -> None:
        self.lang = lang
        self.board: Board | None = None
        self._allowed_mode = UNRESTRICTED_MODE
        self.box = ConfigUpload(lang, self._open)
        self.widget = widgets.VBox([self.box.widget])
        self.widget.add_class("hasim-import-cluster")
        self._cell_id = get_cell_id()

    def resume(self) -> None:
        """Show the cluster that was last imported in this cell, if the notebook's record has one."""
        if not self._cell_id:
            return
        key = hash_text(self._cell_id)
        header = _read_header(RECORD.get_session(key) or _migrate_session(key))
        if header is not None:
            with suppress(ValueError, CibError), DOCK.resume():  # The form stays usable, and the record unchanged.
                self._show_board(Session._from_header({**header, "lang": self.lang}))

    def _open(self, imported: ImportedConfig) -> None:
        session = Session._from_header(imported.build_header(self.lang))
        session._restrict_mode(self._allowed_mode)
        if self.board is not None:
            self.board.controller.open(session)
        else:
            self._show_board(session)
        self._save()

    def _save(self) -> None:
        if self.board and self.board.controller.autosave:
            self.board.controller.autosave.keep_start()

    def _show_board(self, session: Session) -> None:
        with impersonate_cell(self._cell_id):  # A click belongs to no cell.
            self.board = Board(session, lang=self.lang)
        self.widget.children = (self.box.widget, self.board.view.widget)

    def _ipython_display_(self) -> None:
        StaticCopy().display(self.widget)


def _read_header(text: str) -> Mapping[str, Any] | None:
    with suppress(SessionError):
        contents = parse_journal(text)
        return contents.header if contents else None
    return None


def _migrate_session(key: str) -> str:
    """Copy the import that release 0.1.0 saved under a hash of its configuration to `key`. Return it, or ""."""
    for old_key in RECORD.list_sessions():
        text = RECORD.get_session(old_key)
        if (header := _read_header(text)) and hash_start(header) == old_key:
            RECORD.update_session(key, text)
            return text
    return ""


def import_cluster(source: str | Path | None = None, *, lang: str | None = None) -> ClusterImportPanel:
    """Show a form for importing a cluster configuration, and a Board that simulates it.

    Parameters
    ----------
    source : str or pathlib.Path, optional
        A file name, or the configuration itself: CIB XML, crmsh text, or pcs commands. A string is read as a file
        name unless it contains a newline or ``<``. By default, the form starts empty, above the cluster that was last
        imported in this cell.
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
        panel.resume()
        return panel
    if isinstance(source, Path) or ("\n" not in source and "<" not in source):
        panel._allowed_mode = read_allowed_mode([str(source)])
        panel.box.load(read_bytes(str(source)))
    else:
        panel.box.load(source)
    return panel
