"""The Board's keyboard shortcuts, as a table that is also shown as help.

The page sends single characters only in projector mode. Elsewhere, they are usually part of a command.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from html import escape
from typing import Final

import ipywidgets as widgets

from hasim.export.templating import SafeHtml, render_table
from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import PANEL_STYLE


@dataclass(frozen=True, slots=True)
class KeyboardShortcut:
    """A keyboard shortcut: its key bindings, help message, and callback."""

    keys: tuple[str, ...]
    message: str
    action: Callable[[BoardController], None]


PANEL_KEYS: Final[Mapping[str, str]] = {
    "m": "terminal",
    "w": "why",
    "f": "configuration",
    "t": "inputs",
    "e": "events",
    "j": "logs",
    "?": "keys",
}
"""The shortcut keys that open panels."""
DIGITS: Final = "123456789"
"""The keys that open the context menus of the nodes. BoardView handles these and `PANEL_KEYS`."""


def _toggle(name: str) -> Callable[[BoardController], None]:
    return lambda controller: controller.toggle(name)


SHORTCUTS: Final[tuple[KeyboardShortcut, ...]] = (
    KeyboardShortcut(("n",), "shortcut.next", lambda controller: controller.step()),
    KeyboardShortcut(("s",), "shortcut.settle", lambda controller: controller.settle()),
    KeyboardShortcut(("u",), "shortcut.undo", lambda controller: controller.undo()),
    KeyboardShortcut(("r",), "shortcut.redo", lambda controller: controller.redo()),
    KeyboardShortcut(("l",), "shortcut.clock", lambda controller: controller.toggle_clock()),
    KeyboardShortcut(("i",), "shortcut.what_if", lambda controller: controller.toggle_what_if()),
    KeyboardShortcut(("PageDown",), "shortcut.script_next", lambda controller: controller.lecture.advance()),
    KeyboardShortcut(("PageUp",), "shortcut.script_back", lambda controller: controller.lecture.previous_scene()),
    KeyboardShortcut(("h", "."), "shortcut.hidden", _toggle("hidden")),
    KeyboardShortcut(("b",), "shortcut.bilingual", lambda controller: controller.lecture.toggle_bilingual()),
    KeyboardShortcut(("-",), "shortcut.projector", _toggle("large")),
    KeyboardShortcut(("Escape",), "shortcut.close", lambda controller: controller.dismiss()),
)


HANDLED_KEYS: Final = (*(key for each in SHORTCUTS for key in each.keys), *PANEL_KEYS, *DIGITS)
"""All keys that a Board listens to."""


def handle_key(controller: BoardController, key: str) -> None:
    """Run the shortcut for a key. Other keys are ignored."""
    for shortcut in SHORTCUTS:
        if key in shortcut.keys:
            shortcut.action(controller)


class ShortcutsPanel:
    """The panel that lists all keys, in the learner's language."""

    def __init__(self, _: BoardController, lang: str) -> None:
        rows = [(" ".join(shortcut.keys), translate(shortcut.message, lang)) for shortcut in SHORTCUTS]
        for key, panel in PANEL_KEYS.items():
            rows.append((key, translate("shortcut.panel", lang, panel=translate(f"panel.{panel}", lang))))
        rows += [("1 … 9", translate("shortcut.node", lang)), ("Tab, Enter", translate("shortcut.tab", lang))]
        cells = [(SafeHtml(f"<kbd>{escape(keys)}</kbd>"), text) for keys, text in rows]
        table = render_table((), cells, cell_style="padding-right:1.2em")
        note = escape(translate("shortcut.hint", lang))
        page = f'<div class="hasim-keys" lang="{lang}" style="{PANEL_STYLE}"><p style="margin:2px 0 6px">{note}</p>'
        self.widget = widgets.HTML(f'{page}<div style="columns:2 320px">{table}</div></div>')

    def refresh(self) -> None:
        """Do nothing: the list of keys never changes."""
