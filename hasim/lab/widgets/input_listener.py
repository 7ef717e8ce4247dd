"""An invisible widget that reports clicks on the diagram, key presses and the Board's visibility."""

from collections.abc import Callable, Sequence
from typing import Any, TypedDict

import traitlets

from hasim.lab.model.context_menu import MenuItem
from hasim.lab.widgets.frontend_widget import FrontendWidget


class MenuMessage(TypedDict):
    """A menu to open. Each item consists of the `MenuItem` fields key, label and checked."""

    selection: str
    title: str
    items: list[tuple[str, str, bool | None]]
    lang: str


class InputListener(FrontendWidget):
    """An event listener for the Board named `board`. `visible` is True while the Board is on or near the screen."""

    view = "input_listener"
    board = traitlets.Unicode().tag(sync=True)
    known_keys = traitlets.List(traitlets.Unicode()).tag(sync=True)
    large = traitlets.Bool(False).tag(sync=True)
    embedded = traitlets.Bool().tag(sync=True)
    """Whether the page has shown the Board inside a container of the user's."""
    visible = traitlets.Bool(True).tag(sync=True)

    def __init__(self, board: str, keys: Sequence[str], on_input: Callable[[dict[str, str]], None]) -> None:
        """Create the listener. `on_input` receives "key", "link", or "selection" and an optional "item"."""
        super().__init__(board=board, known_keys=list(keys))
        self.layout.height = self.layout.margin = "0px"
        self.on_msg(lambda _, content, __: self._handle_message(on_input, content))

    def _handle_message(self, on_input: Callable[[dict[str, str]], None], content: Any) -> None:
        if "ping" in content:
            self.send({"pong": True})
            return
        on_input({str(name): str(value) for name, value in dict(content).items()})
        self.send({"done": True})

    def show_menu(self, selection: str, title: str, items: Sequence[MenuItem], lang: str) -> None:
        """Open a menu next to a selection."""
        rows = [(item.key, item.label, item.checked) for item in items]
        self.send({"menu": MenuMessage(selection=selection, title=title, items=rows, lang=lang)})
