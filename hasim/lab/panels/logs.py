"""The panel that shows a machine's journal and log files, with a filter and highlighting of new lines."""

from html import escape
from itertools import islice

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import PANEL_STYLE, ClickableHtml, add_description, set_options
from hasim.replay.log.steps import find_last_group
from hasim.session import Session
from hasim.simulator.linux.filesystem import FileType
from hasim.simulator.linux.machine import Machine
from hasim.simulator.stack import World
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
        self._controller, self._lang = controller, lang
        nodes = controller.session.nodes
        self._node = widgets.Dropdown(options=nodes, layout=widgets.Layout(width="6em", margin="2px"))
        self._file = widgets.Dropdown(options=[], layout=widgets.Layout(width="11em", margin="2px"))
        self._text = widgets.Text(layout=widgets.Layout(width="5em", margin="2px"), continuous_update=False)
        for key, made in {"node": self._node, "file": self._file, "text": self._text}.items():
            made.add_class(f"hasim-logs-{key}")
        self._shown = ClickableHtml().add_class("hasim-logs-box")
        for made in (self._node, self._file, self._text):
            made.observe(lambda _: self.refresh(), "value")
        words = {"terminal.node": self._node, "logs": self._file, "events.text": self._text}
        row = [add_description(translate(f"panel.{key}", lang), made) for key, made in words.items()]
        self.widget = widgets.VBox([widgets.HBox(row), self._shown]).add_class("hasim-fill")

    def refresh(self) -> None:
        """Update the list of logs and the displayed lines."""
        session, node = self._controller.session, self._node.value
        machine = session.world.machines[node]
        journal = (translate("panel.logs.journal", self._lang), JOURNAL)
        set_options(self._file, (journal, *((path, path) for path in list_log_files(machine))))
        before = get_world_after(session, find_last_group(session.history))
        page = _render_log(machine, before.machines[node], self._file.value or JOURNAL, self._text.value, self._lang)
        self._shown.html = page


def get_world_after(session: Session, length: int) -> World:
    """Return the world after the first `length` inputs."""
    return session.history[length - 1].world if length > 0 else session.replay.initial_world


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
    text, old = read_log(machine, path), read_log(before, path)
    known = old.count("\n") if text.startswith(old) else text.count("\n")
    lines = [(number >= known, line) for number, line in enumerate(text.splitlines())]
    passing = [each for each in lines if wanted.casefold() in each[1].casefold()]
    fresh = sum(new for new, _ in passing)
    shown = islice(passing, max(0, len(passing) - MAX_LINES), None)
    rows = "".join(_render_line(new, line, lang) for new, line in shown)
    count = translate("panel.logs.count", lang, passing=len(passing), count=len(lines), new=fresh)
    off = "" if machine.on else translate("panel.logs.off", lang)
    empty = escape(translate("panel.logs.empty", lang)) if not rows else ""
    name = escape(path or translate("panel.logs.journal", lang))
    body = f'<div tabindex="0" role="log" aria-label="{name}" data-scroll="end" style="{SCREEN}">{rows}</div>'
    note = " ".join(filter(None, [count, off]))
    inner = f"{escape(note)}{body if rows else f'<div>{empty}</div>'}"
    return f'<div class="hasim-logs" lang="{lang}" style="{PANEL_STYLE}">{inner}</div>'


def _render_line(new: bool, line: str, lang: str) -> str:
    if not new:
        return f'<div style="{OLD}">{escape(line)}</div>'
    mark = (
        f'<span title="{escape(translate("panel.logs.new", lang))}" style="display:inline-block;width:1.5ch">▸</span>'
    )
    return f'<div class="hasim-logs-new" style="{NEW}">{mark}{escape(line)}</div>'
