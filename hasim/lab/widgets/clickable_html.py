"""An HTML widget with clickable parts."""

from collections.abc import Callable
from typing import Any

import anywidget
import traitlets

from hasim.lab.widgets.base import STATIC


class ClickableHtml(anywidget.AnyWidget):
    """Shows `html`; `picked` is called with the value of ``data-value`` when an element that has one is clicked."""

    _esm = STATIC / "clickable_html.js"
    html = traitlets.Unicode().tag(sync=True)

    def __init__(self, picked: Callable[[str], None] | None = None) -> None:
        super().__init__()
        self._picked = picked
        self.on_msg(lambda _, content, __: self.hear(content))

    def hear(self, content: Any) -> None:
        """Handle a message from the browser about a click."""
        if self._picked is not None and "value" in content:
            self._picked(str(content["value"]))
