"""The controls behind the "More" button."""

from collections.abc import Callable
from functools import cached_property

import ipywidgets as widgets

from hasim.lab.model.controller import BoardController
from hasim.lab.panels.drawer import PanelDrawer
from hasim.lab.widgets.base import ObservingView, update_traits
from hasim.lab.widgets.cluster_controls import ClusterControls
from hasim.lab.widgets.equivalent_commands import EquivalentCommandsBar
from hasim.lab.widgets.html_fragments import render_crm_mon


class AdvancedControls(ObservingView):
    """All buttons, the equivalents of the last command, the panels and crm_mon, each created on first use."""

    def __init__(self, controller: BoardController, scroll_to: Callable[[str], None]) -> None:
        super().__init__(controller)
        self._scroll_to = scroll_to
        self.widget = widgets.VBox(layout=widgets.Layout(display="none"))
        self.widget.add_class("hasim-advanced")
        self._observe(controller, "expanded", self._on_expanded)
        self._observe(controller, "panel", self._on_panel)
        self._observe(controller, "hidden", self._on_hidden)
        self._observe(controller.player, "playing", self.refresh)

    @cached_property
    def controls(self) -> ClusterControls:
        """The buttons for time, nodes and resources."""
        return ClusterControls(self._controller)

    @cached_property
    def drawer(self) -> PanelDrawer:
        """The container of the panels."""
        from hasim.lab.panels.registry import GROUPS, create_panel_factories

        drawer = PanelDrawer(create_panel_factories(self._controller), self._controller.lang, GROUPS, self._on_open)
        drawer.set_hidden(self._controller.hidden)
        return drawer

    @cached_property
    def equivalents(self) -> EquivalentCommandsBar:
        """The last command in crm, pcs and low-level syntax."""
        return EquivalentCommandsBar(self._controller)

    @cached_property
    def crm_mon(self) -> widgets.HTML:
        """The output of crm_mon."""
        return widgets.HTML()

    def refresh(self) -> None:
        """Update the controls from the session if they are open."""
        controller = self._controller
        if "drawer" in self.__dict__:
            self.drawer.set_hidden(controller.hidden)
        if not controller.expanded:
            return
        self.controls.refresh(hidden=controller.hidden)
        self.equivalents.refresh()
        self.drawer.refresh()
        update_traits(
            self.crm_mon, value="" if controller.hidden else render_crm_mon(controller.session, controller.lang)
        )

    def _on_expanded(self) -> None:
        expanded = self._controller.expanded
        if expanded and not self.widget.children:
            self.widget.children = (self.controls.widget, self.equivalents.widget, self.drawer.widget, self.crm_mon)
        update_traits(self.widget.layout, display=None if expanded else "none")
        if expanded:
            self._scroll_to(".hasim-advanced")
        self.refresh()

    def _on_panel(self) -> None:
        if self.drawer.opened != self._controller.panel:
            self.drawer.open(self._controller.panel)

    def _on_open(self, key: str) -> None:
        self._controller.panel = key
        if key:
            self._controller.expanded = True
            self._scroll_to(".hasim-drawer")

    def _on_hidden(self) -> None:
        if self._controller.hidden:
            self.controls.refresh()  # The buttons keep this state until the results are revealed.
