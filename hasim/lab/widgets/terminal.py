"""A line-based terminal widget."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import anywidget
import traitlets

from hasim.lab.styles import load_css

STATIC = Path(__file__).parents[1] / "static"


class TerminalWidget(anywidget.AnyWidget):
    """Shows `screen` above `prompt`; the arrow keys walk through `history`, oldest first.

    `run` is called with the typed text, `complete` with the text and the cursor position when Tab is pressed, `clear`
    when Ctrl+L is pressed.
    """

    _esm = STATIC / "terminal.js"
    _css = load_css("terminal")
    screen = traitlets.Unicode().tag(sync=True)
    prompt = traitlets.Unicode().tag(sync=True)
    history = traitlets.List(traitlets.Unicode()).tag(sync=True)
    label = traitlets.Unicode().tag(sync=True)

    def __init__(
        self, run: Callable[[str], None], complete: Callable[[str, int], None], clear: Callable[[], None]
    ) -> None:
        super().__init__()
        self._run, self._complete, self._clear = run, complete, clear
        self.on_msg(lambda _, content, __: self.hear(content))

    def hear(self, content: Any) -> None:
        """Handle a message from the browser."""
        if "run" in content:
            self._run(str(content["run"]))
        elif "complete" in content:
            self._complete(str(content["complete"]), int(content["at"]))
        elif "clear" in content:
            self._clear()

    def set_input(self, line: str, at: int | None = None) -> None:
        """Replace the text on the input line and place the cursor, by default at its end."""
        self.send({"line": line, "at": len(line) if at is None else at})
