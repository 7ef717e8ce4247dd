"""The Board's keyboard shortcuts, as a table that is also shown as help."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from html import escape
from typing import TYPE_CHECKING, Final

import ipywidgets as widgets

from hasim.i18n import say
from hasim.lab.panels.base import SHEET

if TYPE_CHECKING:
    from hasim.lab.board import Board


@dataclass(frozen=True, slots=True)
class Key:
    """Keys with the same effect, the message that describes it, and the function that they call."""

    keys: tuple[str, ...]
    message: str
    act: Callable[["Board"], None]


PANEL_KEYS: Final[Mapping[str, str]] = {
    "w": "why",
    "t": "travel",
    "c": "compare",
    "g": "predict",
    "o": "operate",
    "f": "configure",
    "k": "faults",
    "i": "pictures",
    "m": "terminal",
    "e": "events",
    "j": "logs",
    "d": "files",
    "y": "teach",
    "?": "keys",
}
"""The key of each panel that has one."""


def _toggle(name: str) -> Callable[["Board"], None]:
    return lambda board: setattr(board, name, not getattr(board, name))


KEYS: Final[tuple[Key, ...]] = (
    Key(("n",), "key.next", lambda board: board.next()),
    Key(("s",), "key.settle", lambda board: board.settle()),
    Key(("u",), "key.undo", lambda board: board.undo()),
    Key(("r",), "key.redo", lambda board: board.redo()),
    Key(("a",), "key.auto", _toggle("auto")),
    Key(("ArrowLeft",), "key.back", lambda board: board.hop(-1)),
    Key(("ArrowRight",), "key.forth", lambda board: board.hop(1)),
    Key(("[",), "key.earlier", lambda board: board.jump(False)),
    Key(("]",), "key.later", lambda board: board.jump(True)),
    Key(("p",), "key.play", lambda board: board.play()),
    Key(("l",), "key.live", lambda board: board.live()),
    Key(("x",), "key.weak", lambda board: board.finder.press()),
    Key(("PageDown",), "key.script_next", lambda board: board.lecture.go_on()),
    Key(("PageUp",), "key.script_back", lambda board: board.lecture.back()),
    Key(("h", "."), "key.hidden", _toggle("hidden")),
    Key(("b",), "key.both", lambda board: board.lecture.speak_both()),
    Key(("+", "-"), "key.large", _toggle("large")),
    Key(("Escape",), "key.close", lambda board: board.close()),
)

DIGITS: Final = "123456789"


KNOWN: Final = (*(key for each in KEYS for key in each.keys), *PANEL_KEYS, *DIGITS)
"""All keys that a Board listens to."""


def press(board: "Board", key: str) -> None:
    """Carry out the shortcut of a key; other keys are ignored."""
    if key in DIGITS and int(key) <= len(board.session.nodes):
        board.pick(f"node:{board.session.nodes[int(key) - 1]}")
    elif key in PANEL_KEYS:
        panel = PANEL_KEYS[key]
        board.drawer.open("" if board.drawer.opened == panel else panel)
    else:
        for each in KEYS:
            if key in each.keys:
                each.act(board)


class KeysPanel:
    """The panel that lists all keys, in the learner's language."""

    def __init__(self, _: "Board", lang: str) -> None:
        rows = [(" ".join(each.keys), say(each.message, lang)) for each in KEYS]
        rows += [(key, say("key.panel", lang, panel=say(f"panel.{panel}", lang))) for key, panel in PANEL_KEYS.items()]
        rows += [("1 … 9", say("key.node", lang)), ("Tab, Enter", say("key.tab", lang))]
        cells = "".join(
            f'<tr><td style="padding-right:1.2em"><kbd>{escape(keys)}</kbd></td><td>{escape(text)}</td></tr>'
            for keys, text in rows
        )
        note = escape(say("key.where", lang))
        page = f'<div class="hasim-keys" lang="{lang}" style="{SHEET}"><p style="margin:2px 0 6px">{note}</p>'
        columns = "columns:2 320px"
        self.widget = widgets.HTML(f'{page}<div style="{columns}"><table>{cells}</table></div></div>')

    def refresh(self) -> None:
        """Do nothing: the list of keys never changes."""
