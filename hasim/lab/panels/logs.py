"""The panel that shows a machine's journal and log files, with a filter and highlighting of new lines."""

from html import escape

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.model.history import get_world_after
from hasim.lab.widgets.base import PANEL_STYLE, ClickableHtml, add_classes, add_description, set_options
from hasim.replay.log.steps import find_last_group
from hasim.simulator.linux.filesystem import FileType
from hasim.simulator.linux.machine import Machine
from hasim.views.palette import THEME

MAX_LINES = 300
"""The maximum number of lines to show. The oldest are omitted."""
FOLDER = "/var/log/"
JOURNAL = ""
SCREEN = (
    f"background:{THEME.surface};color:{THEME.text};border:1px solid {THEME.divider};border-radius:4px;"
    f"margin:2px 0;padding:4px 0;"
    "font-family:'DejaVu Sans Mono','Noto Sans Mono CJK JP',monospace;font-size:12px;line-height:1.35;"
    "flex:1 1 0;min-height:4em;overflow:auto"
)
OLD = "padding:0 8px 0 calc(8px + 1.5ch);white-space:pre-wrap;overflow-wrap:anywhere"
NEW = f"padding:0 8px 0 8px;white-space:pre-wrap;overflow-wrap:anywhere;background:{THEME.accent_surface}"


class LogsPanel:
    """A log viewer with selectors for the machine and the log, and a text filter."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller = controller
        self._lang = lang
        nodes = controller.session.nodes
        self._node = widgets.Dropdown(options=nodes, layout=widgets.Layout(width="6em", margin="2px"))
        self._file = widgets.Dropdown(options=[], layout=widgets.Layout(width="11em", margin="2px"))
        self._text = widgets.Text(layout=widgets.Layout(width="5em", margin="2px"), continuous_update=False)
        add_classes("hasim-logs", {"node": self._node, "file": self._file, "text": self._text})
        self._shown = ClickableHtml().add_class("hasim-logs-box")
        for control in (self._node, self._file, self._text):
            control.observe(lambda _: self.refresh(), "value")
        controls_by_label = {"terminal.node": self._node, "logs": self._file, "events.text": self._text}
        row = [add_description(translate(f"panel.{key}", lang), control) for key, control in controls_by_label.items()]
        self.widget = widgets.VBox([widgets.HBox(row), self._shown]).add_class("hasim-fill")

    def refresh(self) -> None:
        """Update the list of logs and the displayed lines."""
        session, node = self._controller.session, self._node.value
        machine = session.world.machines[node]
        journal = (translate("panel.logs.journal", self._lang), JOURNAL)
        files = [(path, path) for path in list_log_files(machine)]
        set_options(self._file, (journal, *files))
        # Lines count as new if the last click or cell has added them.
        before = get_world_after(session, find_last_group(session.history))
        page = _render_log(machine, before.machines[node], self._file.value or JOURNAL, self._text.value, self._lang)
        self._shown.html = page


def list_log_files(machine: Machine) -> list[str]:
    """Return the log files of a machine, sorted by name."""
    found = (path for path, entry in machine.files.entries.items() if entry.kind is FileType.FILE)
    return sorted(path for path in found if path.startswith(FOLDER))


def read_log(machine: Machine, path: str) -> str:
    """Return the text of a log file ("" if it is missing), or of the journal if the path is empty."""
    if path == JOURNAL:
        return str(machine.journal)
    return machine.files.read(path) if machine.files.is_file(path) else ""


def _render_log(machine: Machine, before: Machine, path: str, wanted: str, lang: str) -> str:
    """Render the last log lines that contain `wanted`, highlighting the lines added since the state `before`."""
    text = read_log(machine, path)
    old = read_log(before, path)
    # If the log was rewritten, no line counts as new.
    first_new = old.count("\n") if text.startswith(old) else text.count("\n")
    lines = text.splitlines()
    matches = [index for index, line in enumerate(lines) if wanted.casefold() in line.casefold()]
    new_count = sum(index >= first_new for index in matches)
    note = translate("panel.logs.count", lang, passing=len(matches), count=len(lines), new=new_count)
    if not machine.on:
        note += " " + translate("panel.logs.off", lang)
    if matches:
        rows = "".join(_render_line(index >= first_new, lines[index], lang) for index in matches[-MAX_LINES:])
        name = escape(path or translate("panel.logs.journal", lang))
        body = f'<div tabindex="0" role="log" aria-label="{name}" data-scroll="end" style="{SCREEN}">{rows}</div>'
    else:
        body = f"<div>{escape(translate('panel.logs.empty', lang))}</div>"
    return f'<div class="hasim-logs" lang="{lang}" style="{PANEL_STYLE}">{escape(note)}{body}</div>'


def _render_line(new: bool, line: str, lang: str) -> str:
    if not new:
        return f'<div style="{OLD}">{escape(line)}</div>'
    tip = escape(translate("panel.logs.new", lang))
    mark = f'<span title="{tip}" style="display:inline-block;width:1.5ch">▸</span>'
    return f'<div class="hasim-logs-new" style="{NEW}">{mark}{escape(line)}</div>'
