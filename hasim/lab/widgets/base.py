"""Styles, helper functions and the base class that the widgets share."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from html import escape
from typing import Any

import ipywidgets as widgets
import traitlets
from traitlets import HasTraits

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.frontend_widget import FrontendWidget
from hasim.views.palette import THEME

ClickHandler = Callable[[], object]

COMPACT_LAYOUT = {"width": "auto", "margin": "2px"}
PANEL_STYLE = f"background:{THEME.background};color:{THEME.text};padding:4px 6px;font-size:13px;line-height:1.45"
ALERT_STYLE = (
    f"background:{THEME.error_surface};color:{THEME.text};border-left:4px solid {THEME.error};"
    f"margin:4px 0;padding:4px 10px"
)


class ObservingView(ABC):
    """A group of widgets that is refreshed whenever the controller's `revision` changes."""

    widget: widgets.Widget

    def __init__(self, controller: BoardController) -> None:
        self._controller = controller
        self._observe(controller, "revision", self.refresh)

    @abstractmethod
    def refresh(self) -> None:
        """Update the widgets from the controller."""

    def _observe(self, source: HasTraits, trait: str, callback: Callable[[], None]) -> None:
        """Call `callback` whenever a trait changes."""
        source.observe(lambda _: callback(), trait)


def create_button(
    text: str, on_click: ClickHandler, *, style: str = "", tip: str = "", icon: str = ""
) -> widgets.Button:
    """Create a button that calls `on_click`."""
    button = widgets.Button(
        description=text, button_style=style, tooltip=tip, icon=icon, layout=widgets.Layout(**COMPACT_LAYOUT)
    )
    button.on_click(lambda _: on_click())
    return button


def create_upload(text: str, accept: str, on_upload: Callable[[bytes], None]) -> widgets.FileUpload:
    """Create a button that calls `on_upload` with the content of the chosen file."""
    upload = widgets.FileUpload(accept=accept, description=text, tooltip=text, layout=widgets.Layout(width="auto"))

    def receive(change: dict[str, Any]) -> None:
        for file in change["new"]:
            on_upload(bytes(file["content"]))
        upload.value = ()  # The same file can then be chosen again.

    upload.observe(receive, "value")
    return upload


def dispose(widget: widgets.Widget) -> None:
    """Close a widget and all its children, in the kernel and in the page."""
    for child in getattr(widget, "children", ()):
        dispose(child)
    widget.close()


def set_disabled(widget: widgets.Widget, reason: str, *, tip: str = "") -> None:
    """Disable a control with `reason` as its tooltip. If `reason` is empty, enable it with `tip` as its tooltip."""
    widget.disabled = bool(reason)
    widget.tooltip = reason or tip


def set_class(widget: widgets.Widget, name: str, is_on: bool) -> None:
    """Add a CSS class to a widget, or remove it."""
    if is_on:
        widget.add_class(name)
    else:
        widget.remove_class(name)


def add_classes(prefix: str, controls: Mapping[str, widgets.Widget]) -> None:
    """Give each control the CSS class ``PREFIX-KEY``, where KEY is its key in `controls`."""
    for key, control in controls.items():
        control.add_class(f"{prefix}-{key}")


def set_options(widget: widgets.Widget, options: tuple[Any, ...]) -> None:
    """Replace the options of a dropdown, keeping the selection if it still exists."""
    if tuple(widget.options) == options:
        return
    selected = widget.value
    # An option is a value or a (label, value) pair.
    values = [option[1] if isinstance(option, tuple) else option for option in options]
    widget.options = options
    widget.value = selected if selected in values else next(iter(values), None)


def create_label(text: str) -> widgets.HTML:
    """Create the label that precedes a control."""
    return widgets.HTML(escape(text), layout=widgets.Layout(margin="2px 4px"))


def add_description(text: str, widget: widgets.Widget) -> widgets.Widget:
    """Give a control an accessible label. If its width is specified in em, widen it to fit the label."""
    widget.description = text
    widget.style.description_width = "initial"
    width = widget.layout.width
    if width is not None and width.endswith("em"):
        # A Japanese character is about 1.1 em wide, and a Latin one 0.6 em.
        label_width = sum(1.1 if ord(letter) > 0xFF else 0.6 for letter in text) + 1
        widget.layout.width = f"calc({width} + {label_width:.1f}em)"
    return widget


class ClickableHtml(FrontendWidget):
    """An HTML widget that calls `picked` with the ``data-value`` attribute of a clicked element."""

    view = "clickable_html"
    html = traitlets.Unicode().tag(sync=True)

    def __init__(self, picked: Callable[[str], None] | None = None) -> None:
        super().__init__()
        self._picked = picked
        self.on_msg(lambda _, content, __: self.handle_message(content))

    def handle_message(self, content: Any) -> None:
        """Handle a message from the browser about a click."""
        if self._picked is not None and "value" in content:
            self._picked(str(content["value"]))


def render_more(html: str, lang: str) -> str:
    """Fold the rest of an explanation so that it opens on request. Return "" if there is nothing more."""
    label = f'<summary style="cursor:pointer">{escape(translate("summary.more", lang))}</summary>'
    return f'<details class="hasim-more-details">{label}{html}</details>' if html else ""
