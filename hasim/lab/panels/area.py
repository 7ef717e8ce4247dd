"""The Board's open panel. A panel is created on first use and refreshed only while it is open."""

from collections.abc import Callable
from functools import cached_property
from html import escape
from typing import Any, Final, Protocol

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.model.errors import report_error
from hasim.lab.widgets.base import create_button, dispose
from hasim.lab.widgets.html_fragments import render_alert

MENU_PANELS: Final = ("inputs", "events", "logs", "configuration", "plots", "save", "keys")
"""The panels that the toolbar's menu lists."""


class BoardPanel(Protocol):
    """The interface of a panel. It can also have the methods ``focus`` and ``dispose``."""

    widget: widgets.Widget

    def refresh(self) -> None:
        """Update the panel from the session."""


class PanelArea:
    """The controller's `panel`. The terminal covers the diagram, other panels the plots, and What if both."""

    def __init__(self, controller: BoardController, create: Callable[[str], BoardPanel]) -> None:
        self._controller = controller
        self._create = create
        self._panels: dict[str, BoardPanel] = {}
        self._pages: dict[str, widgets.VBox] = {}
        self._permanent_keys = {"save", "keys"}
        self.widget = widgets.VBox().add_class("hasim-panels")
        controller.observe(lambda _: self.refresh(), ["panel", "selected", "explained"])
        controller.observe(self._refresh_explanation, ["predicting", "graded"])

    def _refresh_explanation(self, _: object) -> None:
        """Update an open explanation, which says less while it could reveal an answer."""
        if self._controller.panel == "why":
            self.refresh()

    @cached_property
    def _header(self) -> widgets.HBox:
        close = create_button(translate("why.close", self._controller.lang), self._controller.dismiss, icon="times")
        return widgets.HBox([widgets.HTML(), close.add_class("hasim-panel-close")]).add_class("hasim-panel-header")

    @cached_property
    def _message(self) -> widgets.HTML:
        return widgets.HTML().add_class("hasim-page-message")

    def add(self, key: str, panel: BoardPanel) -> None:
        """Add a panel that its owner keeps up to date for any cluster."""
        self._panels[key] = panel
        self._permanent_keys.add(key)

    def open(self, key: str) -> Any:
        """Show a panel. Return it, or None if it could not be created."""
        self._controller.panel = key
        return self._panels.get(key)

    def focus(self) -> None:
        """Move the keyboard focus into the open panel if it is meant for typing. The page focuses the others."""
        if focus := getattr(self._panels.get(self._controller.panel), "focus", None):
            focus()

    def reset(self) -> None:
        """Discard the panels that depend on the cluster."""
        for key in self._panels.keys() - self._permanent_keys:
            if key in self._pages:  # An added panel has no page until it is opened.
                self._pages[key].children = ()
            panel = self._panels.pop(key)
            if hasattr(panel, "dispose"):
                panel.dispose()
            else:
                dispose(panel.widget)

    def close(self) -> None:
        """Close the widgets of all panels, including those that are not shown."""
        self._permanent_keys.clear()
        self.reset()
        for widget in (*self._pages.values(), self._header, self._message):
            dispose(widget)

    def refresh(self) -> None:
        """Show and update the open panel, if any."""
        key = self._controller.panel
        if not key:
            self.widget.children = ()
            return
        if key not in self._pages:
            self._pages[key] = widgets.VBox().add_class("hasim-page").add_class(f"hasim-page-{key}")
        page = self._pages[key]
        page.children = (self._refresh_panel(key),)
        if key in ("terminal", "what_if"):  # Their toolbar buttons name and close them.
            self.widget.children = (page,)
        else:
            title = translate(f"panel.{key}", self._controller.lang)
            title_widget, _ = self._header.children
            title_widget.value = f"<b>{escape(title)}</b>"
            self.widget.children = (self._header, page)

    def _refresh_panel(self, key: str) -> widgets.Widget:
        """Update a panel and return its widget, or a message that says why it is unavailable."""
        lang = self._controller.lang
        if self._controller.hidden and key != "keys":  # The list of shortcuts reveals no result.
            self._message.value = escape(translate("disabled.hidden", lang))
            return self._message
        if key == "what_if" and self._controller.what_if_obstacle:
            self._message.value = escape(self._controller.what_if_obstacle)
            return self._message
        try:
            if key not in self._panels:
                self._panels[key] = self._create(key)
            self._panels[key].refresh()
        except Exception as error:
            self._message.value = render_alert(translate("panel.error", lang, error=report_error(error)))
            return self._message
        return self._panels[key].widget
