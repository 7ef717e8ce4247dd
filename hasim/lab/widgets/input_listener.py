"""An invisible widget that reports clicks and keys on the Board's pictures."""

from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import anywidget
import traitlets

from hasim.lab.styles import load_css

STATIC = Path(__file__).parents[1] / "static"
SCRIPT = STATIC.joinpath("input_listener.js").read_text(encoding="utf-8")
STYLE = load_css("board")


class InputListener(anywidget.AnyWidget):
    """Listens to the pictures that are marked with the name of one Board. Its script needs no network.

    `visible` is whether the Board is on the screen or near it, as last reported by the page.
    """

    _esm = SCRIPT
    _css = STYLE
    board = traitlets.Unicode().tag(sync=True)
    known_keys = traitlets.List(traitlets.Unicode()).tag(sync=True)
    large = traitlets.Bool(False).tag(sync=True)
    visible = traitlets.Bool(True).tag(sync=True)

    def __init__(self, board: str, keys: Sequence[str], told: Callable[[dict[str, str]], None]) -> None:
        """`told` is called with {"selection": ...}, {"selection": ..., "item": ...} or {"key": ...}."""
        super().__init__(board=board, known_keys=list(keys))
        self.layout.height = "0px"
        self.on_msg(lambda _, content, __: self._handle_message(told, content))

    def _handle_message(self, told: Callable[[dict[str, str]], None], content: Any) -> None:
        told({str(name): str(value) for name, value in dict(content).items()})
        self.send({"done": True})

    def scroll_to(self, part: str, *, beside: bool = False) -> None:
        """Scroll to a part of the Board, a CSS selector; with `beside`, only if the Board stands beside the text."""
        self.send({"reveal": part, "docked_only": beside})

    def show_menu(self, pick: str, title: str, offers: Sequence[tuple[str, str]], lang: str) -> None:
        """Open a menu beside the selection `pick`; `offers` are (key, label)."""
        self.send({"menu": {"selection": pick, "title": title, "items": [list(each) for each in offers], "lang": lang}})
