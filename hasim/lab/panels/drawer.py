"""The container that shows one panel at a time. Panels are created on first use and refreshed only while open."""

from collections.abc import Callable, Mapping
from html import escape
from typing import Any, Protocol

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.model.errors import report_error
from hasim.lab.widgets.base import ALERT_STYLE, COMPACT_LAYOUT, create_label, update_traits

SPOILER_FREE_PANELS = ("predict", "teach", "keys")
"""The panels that stay visible while results are hidden."""


class DrawerPanel(Protocol):
    """The interface of a panel."""

    widget: widgets.Widget

    def refresh(self) -> None:
        """Update the panel from the session."""


class PanelDrawer:
    """A row of buttons and, below them, the panel that is open."""

    def __init__(
        self,
        factories: Mapping[str, Callable[[], DrawerPanel]],
        lang: str,
        groups: Mapping[str, str],
        on_open: Callable[[str], None],
    ) -> None:
        """`groups` maps the first panel of each button group to its name. `on_open` receives the key, or ""."""
        self._factories, self._lang, self._on_open = factories, lang, on_open
        self._panels: dict[str, DrawerPanel] = {}
        self.opened = ""
        self._buttons = {key: self._create_button(key) for key in factories}
        self._error = widgets.HTML(layout=widgets.Layout(display="none"))
        self._container = widgets.VBox([])
        self._hidden = False
        self.widget = widgets.VBox([widgets.HBox(self._group_buttons(groups)), self._error, self._container])
        self.widget.add_class("hasim-drawer")

    def _group_buttons(self, groups: Mapping[str, str]) -> list[widgets.HBox]:
        """Arrange the buttons in labelled groups."""
        rows: list[list[widgets.Widget]] = [[]]
        for key, button in self._buttons.items():
            if key in groups:
                rows.append([create_label(translate(f"drawer.{groups[key]}", self._lang))])
            rows[-1].append(button)
        boxes = [widgets.HBox(row) for row in rows if row]
        for box in boxes:
            box.add_class("hasim-group")
        return boxes

    def _create_button(self, key: str) -> widgets.ToggleButton:
        button = widgets.ToggleButton(
            description=translate(f"panel.{key}", self._lang), layout=widgets.Layout(**COMPACT_LAYOUT)
        )
        button.add_class(f"hasim-open-{key}")
        button.observe(lambda event: self._on_toggle(key, event["new"]), "value")
        return button

    def _on_toggle(self, key: str, down: bool) -> None:
        if down and self.opened != key:
            self.open(key)
        elif not down and self.opened == key:
            self.open("")

    def open(self, key: str) -> None:
        """Open a panel in place of the current one. "" closes it."""
        self.opened = key
        for other, button in self._buttons.items():
            update_traits(button, value=other == key)
        if not key:
            self._container.children = ()
        self._update_visibility()
        self.refresh()
        self._on_open(key)

    @property
    def keys(self) -> tuple[str, ...]:
        """The names of the panels, in the order of their buttons."""
        return tuple(self._factories)

    def set_hidden(self, hidden: bool) -> None:
        """Conceal or show the panels that would reveal a hidden result."""
        self._hidden = hidden
        self._update_visibility()

    @property
    def _is_panel_visible(self) -> bool:
        return not self._hidden or self.opened in SPOILER_FREE_PANELS

    def _update_visibility(self) -> None:
        update_traits(self._container.layout, display=None if self._is_panel_visible else "none")

    def panel(self, key: str) -> Any:
        """Return a panel that has been opened before."""
        return self._panels[key]

    def refresh(self) -> None:
        """Refresh the open panel unless it is concealed, and show any error in its place."""
        text = ""
        if self.opened and self._is_panel_visible:
            try:
                self._refresh_open()
            except Exception as error:
                text = translate("panel.error", self._lang, error=report_error(error))
        update_traits(
            self._error, value=f'<div role="alert" style="{ALERT_STYLE}">{escape(text)}</div>' if text else ""
        )
        update_traits(self._error.layout, display=None if text else "none")

    def _refresh_open(self) -> None:
        if self.opened not in self._panels:
            self._container.children = ()
            self._panels[self.opened] = self._factories[self.opened]()
        panel = self._panels[self.opened]
        update_traits(self._container, children=(panel.widget,))
        panel.refresh()
