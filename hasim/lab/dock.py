"""Communication with the JupyterLab extension, which docks this kernel's Boards beside the notebook.

Front ends without the extension show each Board in the output of a cell; see `hasim.lab.inline_board`.
"""

from __future__ import annotations

from typing import TypedDict
from weakref import WeakValueDictionary

from hasim.i18n import translate
from hasim.lab import kernel
from hasim.lab.board_view import BoardView
from hasim.lab.notebook import PAGE, get_cell_id, get_request_metadata, send_to_page

COMM_TARGET = "hasim.dock"
"""The name of the comm, which the page listens for."""
PLACEHOLDER_MIME_TYPE = "application/vnd.hasim.placeholder+json"
"""The MIME type of the output that stands in for a docked Board in its cell."""


class DockedBoard(TypedDict):
    """A tab of the dock. `model` is the ID of the Board's widget, and `cell` that of the cell that created it."""

    key: str
    title: str
    model: str
    lang: str
    cell: str


class DockState(TypedDict):
    """The docked Boards. `front` is the key of the visible one."""

    boards: list[DockedBoard]
    front: str
    large: bool
    wide: bool
    """Whether the visible Board takes most of the window, because there is no text to read beside it."""
    cells: dict[str, str]
    """The key of the Board that each cell used last, by cell ID."""
    has_boards: bool
    """Whether the kernel has or had any Board, docked or not."""


class BoardPlaceholder(TypedDict):
    """The output that stands in for a docked Board in its cell."""

    key: str
    cell: str
    lang: str
    text: str


class BoardDock:
    """The collection of docked Boards. The most recently used Board is in front."""

    def __init__(self) -> None:
        self._views: WeakValueDictionary[str, BoardView] = WeakValueDictionary()
        self._front = ""
        self._cells: dict[str, str] = {}

    @property
    def resuming(self) -> bool:
        """Whether new Boards resume the saved session of their cell."""
        return get_request_metadata().get("hasim_resuming") is True

    def add(self, view: BoardView) -> None:
        """Add a Board in front, replacing any Board with the same title from an earlier run of its cell."""
        for key, other in list(self._views.items()):
            if other is not view and other.title == view.title:
                del self._views[key]
        self._views[view.name] = view
        self._bring_to_front(view)

    def remove(self, view: BoardView) -> None:
        """Remove a Board that is shown elsewhere."""
        self._views.pop(view.name, None)
        if self._front == view.name:
            self._front = next(reversed(list(self._views)), "")
        self.send_state()

    def show(self, view: BoardView) -> None:
        """Bring a Board to the front, unless it was replaced or merely shares the front Board's session."""
        front = self._views.get(self._front)
        if front is not None and front.controller.session is view.controller.session and not front.controller.is_stale:
            return
        if view.name in self._views:
            self._bring_to_front(view)

    def activate(self, view: BoardView) -> None:
        """Bring a Board to the front and make the cell magics use its session."""
        if view.name in self._views:
            kernel.activate(view)
            self._bring_to_front(view)

    def _bring_to_front(self, view: BoardView) -> None:
        """Put a Board in front, note that the running cell uses it, and tell the page if either is new."""
        cell_id = get_cell_id()
        has_cell_switched = bool(cell_id) and self._cells.get(cell_id) != view.name
        if has_cell_switched:
            self._cells[cell_id] = view.name
        if has_cell_switched or self._front != view.name:
            self._front = view.name
            self.send_state()

    def get_state(self) -> DockState:
        """Return the state of the dock in the form that the page receives."""
        boards: list[DockedBoard] = [
            {
                "key": key,
                "title": self._get_tab_title(view),
                "model": view.widget.model_id,
                "lang": view.controller.lang,
                "cell": view.cell_id,
            }
            for key, view in self._views.items()
            if view.widget.comm is not None  # Skip closed Boards.
        ]
        front = self._views.get(self._front)
        return {
            "boards": boards,
            "front": self._front,
            "large": front is not None and front.controller.large,
            "wide": front is not None and front.is_wide,
            "cells": {cell: key for cell, key in self._cells.items() if key in self._views},
            "has_boards": kernel.has_opened_board(),
        }

    def _get_tab_title(self, view: BoardView) -> str:
        """Return the tab label. Lessons name their variable ``session``, which is shown as "Lesson"."""
        return translate("board.lesson", view.controller.lang) if view.title == "session" else view.title

    def send_state(self) -> None:
        """Send the list of Boards to the page. Does nothing without the extension."""
        if PAGE.has_extension:
            send_to_page(COMM_TARGET, self.get_state())


DOCK = BoardDock()
"""The Boards of this kernel."""
