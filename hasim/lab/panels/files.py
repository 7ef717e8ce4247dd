"""The panel for the files of the machines: read, edit, save or delete one."""

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.model.user_actions import create_run_action, create_write_action
from hasim.lab.panels.configuration import FONT
from hasim.lab.widgets.base import PANEL_STYLE, add_description, create_button, update_traits
from hasim.lab.widgets.text_diff import diff_lines, render_diff
from hasim.linux.filesystem import FileType
from hasim.linux.machine import Machine
from hasim.linux.shell_quoting import quote_command

FOLDERS = ("/etc/", "/root/", "/var/www/", "/usr/lib/systemd/system/", "/var/lib/pgsql/")
"""The folders whose files are offered; any other path can be typed."""
FIRST = ("/etc/httpd/conf/httpd.conf", "/etc/corosync/corosync.conf")


class FilesPanel:
    """A machine and a path to select, the text of the file, and how the edited text differs from it."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller, self._lang = controller, lang
        self._read = ""
        self._filling = False
        nodes = controller.session.nodes
        self._node = widgets.Dropdown(options=nodes, layout=widgets.Layout(width="8em", margin="2px"))
        self._path = widgets.Combobox(placeholder="/etc/...", layout=widgets.Layout(width="26em", margin="2px"))
        self._path.value = next((path for path in FIRST if self._machine.files.is_file(path)), "")
        self._text = widgets.Textarea(rows=14, layout=widgets.Layout(width="98%"))
        self._save = create_button(translate("panel.files.save", lang), self._store, style="primary", icon="save")
        self._again = create_button(translate("panel.files.again", lang), self._reread, icon="undo")
        self._delete = create_button(translate("panel.files.delete", lang), self._remove, icon="trash")
        parts = {"node": self._node, "path": self._path, "save": self._save, "again": self._again}
        for key, made in {**parts, "delete": self._delete, "text": self._text}.items():
            made.add_class(f"hasim-files-{key}")
        self._text.add_class("hasim-configure-text")
        self._note = widgets.HTML()
        for made in (self._node, self._path):
            made.observe(lambda _: self._reread(), "value")
        self._text.observe(lambda _: None if self._filling else self._compare(), "value")
        words = {"terminal.node": self._node, "files.file": self._path}
        chosen = [add_description(translate(f"panel.{key}", lang), made) for key, made in words.items()]
        row = widgets.HBox([*chosen, self._save, self._again, self._delete])
        style = widgets.HTML(FONT, layout=widgets.Layout(display="none"))
        self.widget = widgets.VBox([style, row, self._text, self._note])

    @property
    def _machine(self) -> Machine:
        return self._controller.session.world.machines[self._node.value]

    def _on_disk(self) -> str | None:
        """The file's text; None where there is no such file."""
        path = self._path.value.strip()
        return self._machine.files.read(path) if path and self._machine.files.is_file(path) else None

    def refresh(self) -> None:
        """Read the file again, unless the text was edited."""
        update_traits(self._path, options=tuple(list_editable_files(self._machine)))
        now = self._on_disk() or ""
        if self._text.value in (self._read, now):
            self._fill(now)
        self._compare()

    def _fill(self, text: str) -> None:
        self._read = text
        self._filling = True
        update_traits(self._text, value=text)
        self._filling = False

    def _reread(self) -> None:
        """Discard the edits and read the file again."""
        self._fill("")
        self.refresh()

    def _compare(self) -> None:
        """Show what saving would change, or why it is impossible."""
        disk = self._on_disk()
        path = self._path.value.strip()
        able = self._machine.on and path.startswith("/")
        note = render_diff(diff_lines(disk or "", self._text.value))
        if not self._machine.on:
            note = translate("panel.files.off", self._lang)
        elif not path.startswith("/"):
            note = translate("panel.files.path", self._lang)
        elif disk is None:
            note = translate("panel.files.new", self._lang) + note
        update_traits(
            self._note, value=f'<div class="hasim-files" lang="{self._lang}" style="{PANEL_STYLE}">{note}</div>'
        )
        update_traits(self._save, disabled=not able or self._text.value == disk)
        update_traits(self._delete, disabled=not able or disk is None)

    def _store(self) -> None:
        node, path, text = self._node.value, self._path.value.strip(), self._text.value
        self._controller.run_actions(lambda: create_write_action(node, path, text, self._lang))

    def _remove(self) -> None:
        node, path = self._node.value, self._path.value.strip()
        self._controller.run_actions(lambda: create_run_action(node, quote_command("rm", "-f", path)))
        self._reread()


def list_editable_files(machine: Machine) -> list[str]:
    """The paths that are offered for editing: files in `FOLDERS` that are not empty."""
    found = (
        path for path, entry in machine.files.entries.items() if entry.kind is FileType.FILE and entry.content.pieces
    )
    return sorted(path for path in found if path.startswith(FOLDERS))
