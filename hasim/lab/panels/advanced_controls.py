"""The controls that a Board shows on request, in addition to its picture and the few buttons above it."""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING

import ipywidgets as widgets

from hasim.lab.widgets.base import Controls, change

if TYPE_CHECKING:
    from hasim.lab.board import Board
    from hasim.lab.panels.base import Drawer
    from hasim.lab.typing.said_bar import SaidBar


class Rest:
    """All buttons, all panels, the last command in the syntax of other tools, and the output of crm_mon.

    Each part is created when it is first needed.
    """

    def __init__(self, board: Board) -> None:
        self._board = board
        self.opened = False
        self._veiled = board.hidden
        self.widget = widgets.VBox(layout=widgets.Layout(display="none"))
        self.widget.add_class("hasim-rest")

    @cached_property
    def controls(self) -> Controls:
        """The buttons for time, machines and resources."""
        return Controls(self._board)

    @cached_property
    def drawer(self) -> Drawer:
        """The drawer that holds the panels."""
        from hasim.lab.panels.base import Drawer
        from hasim.lab.panels.registry import GROUPS, makers

        made = Drawer(makers(self._board), self._board.lang, GROUPS, self._uncover)
        made.veil(self._veiled)
        return made

    def _uncover(self) -> None:
        if not self.opened:
            self.open()
        self._board.reveal("hasim-drawer")

    @cached_property
    def said(self) -> SaidBar:
        """The last command in the syntax of each family of tools."""
        from hasim.lab.typing.said_bar import SaidBar

        return SaidBar(self._board)

    @cached_property
    def screen(self) -> widgets.HTML:
        """The output of crm_mon."""
        return widgets.HTML()

    def open(self, wanted: bool = True) -> None:
        """Show or hide the controls."""
        self.opened = wanted
        if wanted and not self.widget.children:
            self.widget.children = (self.controls.widget, self.said.widget, self.drawer.widget, self.screen)
        change(self.widget.layout, display=None if wanted else "none")
        if wanted:
            self._board.reveal("hasim-rest")
        self._board.actions.refresh(hidden=self._board.hidden)
        self.refresh()

    def veil(self, hidden: bool) -> None:
        """Hide the panels that would reveal the outcome of a step, or show them again."""
        self._veiled = hidden
        if hidden:
            self.controls.refresh()  # the last update before the outcome is hidden
        if "drawer" in self.__dict__:
            self.drawer.veil(hidden)

    def refresh(self) -> None:
        """Update the controls from the session, if they are open."""
        if not self.opened:
            return
        from hasim.lab.widgets.html_fragments import monitor

        board = self._board
        self.controls.refresh(hidden=board.hidden)
        self.said.refresh()
        self.drawer.refresh()
        change(self.screen, value="" if board.hidden else monitor(board.session, board.lang))
