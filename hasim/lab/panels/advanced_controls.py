"""The controls that a Board shows on request, in addition to its picture and the few buttons above it."""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING

import ipywidgets as widgets

from hasim.lab.widgets.base import ClusterControls, update_traits

if TYPE_CHECKING:
    from hasim.lab.board import Board
    from hasim.lab.widgets.base import PanelDrawer
    from hasim.lab.widgets.command_list import EquivalentCommandsBar


class AdvancedControls:
    """All buttons, all panels, the last command in the syntax of other tools, and the output of crm_mon.

    Each part is created when it is first needed.
    """

    def __init__(self, board: Board) -> None:
        self._board = board
        self.opened = False
        self._veiled = board.hidden
        self.widget = widgets.VBox(layout=widgets.Layout(display="none"))
        self.widget.add_class("hasim-advanced")

    @cached_property
    def controls(self) -> ClusterControls:
        """The buttons for time, machines and resources."""
        return ClusterControls(self._board)

    @cached_property
    def drawer(self) -> PanelDrawer:
        """The drawer that holds the panels."""
        from hasim.lab.panels.registry import GROUPS, create_panel_factories
        from hasim.lab.widgets.base import PanelDrawer

        made = PanelDrawer(create_panel_factories(self._board), self._board.lang, GROUPS, self._uncover)
        made.set_hidden(self._veiled)
        return made

    def _uncover(self) -> None:
        if not self.opened:
            self.open()
        self._board.reveal("hasim-drawer")

    @cached_property
    def equivalents(self) -> EquivalentCommandsBar:
        """The last command in the syntax of each family of tools."""
        from hasim.lab.widgets.command_list import EquivalentCommandsBar

        return EquivalentCommandsBar(self._board)

    @cached_property
    def crm_mon(self) -> widgets.HTML:
        """The output of crm_mon."""
        return widgets.HTML()

    def open(self, wanted: bool = True) -> None:
        """Show or hide the controls."""
        self.opened = wanted
        if wanted and not self.widget.children:
            self.widget.children = (self.controls.widget, self.equivalents.widget, self.drawer.widget, self.crm_mon)
        update_traits(self.widget.layout, display=None if wanted else "none")
        if wanted:
            self._board.reveal("hasim-advanced")
        self._board.toolbar.refresh(hidden=self._board.hidden)
        self.refresh()

    def veil(self, hidden: bool) -> None:
        """Hide the panels that would reveal the outcome of a step, or show them again."""
        self._veiled = hidden
        if hidden:
            self.controls.refresh()  # the last update before the outcome is hidden
        if "drawer" in self.__dict__:
            self.drawer.set_hidden(hidden)

    def refresh(self) -> None:
        """Update the controls from the session, if they are open."""
        if not self.opened:
            return
        from hasim.lab.widgets.html_fragments import render_crm_mon

        board = self._board
        self.controls.refresh(hidden=board.hidden)
        self.equivalents.refresh()
        self.drawer.refresh()
        update_traits(self.crm_mon, value="" if board.hidden else render_crm_mon(board.session, board.lang))
