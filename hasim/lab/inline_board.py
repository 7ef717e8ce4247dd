"""The placement of a Board in a page without the extension, where it moves to the cell that used it last."""

from html import escape
from typing import Final
from weakref import WeakValueDictionary

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.board_view import BoardView
from hasim.lab.extensions import INSTALL_COMMAND
from hasim.lab.notebook import PAGE, get_parent_message
from hasim.lab.widgets.base import ALERT_STYLE

_ERROR: Final = ".jupyter-widgets-error-widget"
_BOARD_OUTPUT: Final = ":is(.jp-OutputArea, .output):has(.hasim-controls)"  # JupyterLab or nbclassic
# These rules are not in the style sheet, which a page without anywidget cannot load.
_STYLE: Final = f"""<style>
@media screen {{ {_BOARD_OUTPUT} .hasim-result[data-hasim-on-board] > img {{ display: none; }} }}
.hasim-inline-board > .hasim-install-note, .hasim-inline-board > :has({_ERROR}), .hasim-live {_ERROR}
{{ display: none !important; }}
.hasim-inline-board > :has({_ERROR}) + .hasim-install-note {{ display: block !important; }}</style>"""
_containers: WeakValueDictionary[str, widgets.VBox] = WeakValueDictionary()
"""The container that currently holds each Board, by the name of its view."""


def is_board_inline() -> bool:
    """Return whether a person runs the cell in a page without the extension. nbconvert and Voila accept no input."""
    return not PAGE.has_extension and bool(get_parent_message().get("content", {}).get("allow_stdin"))


def move_board(view: BoardView, *, replay: bool = False) -> widgets.VBox:
    """Return a new container with the Board, and empty the previous one. `replay` plays the last animation again."""
    previous = _containers.get(view.name)
    if previous is not None:
        children = previous.children
        previous.children = ()
    else:
        # `_STYLE` hides these installation instructions unless the page fails to render the Board.
        text = escape(translate("extensions.needed", view.controller.lang))
        text += f'<pre style="user-select:all;white-space:pre-wrap">{INSTALL_COMMAND}</pre>'
        note = widgets.HTML(f'{_STYLE}<div role="alert" style="{ALERT_STYLE}">{text}</div>')
        children = (view.widget, note.add_class("hasim-install-note"))
    container = _containers[view.name] = widgets.VBox(children).add_class("hasim-inline-board")
    return container.add_class("hasim-replay") if replay else container
