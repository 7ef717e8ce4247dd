"""Communication with the JupyterLab extension, which docks this kernel's Boards beside the notebook.

Front ends without the extension show each Board in the output of a cell; see `hasim.lab.inline_board`.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TypedDict
from weakref import WeakValueDictionary

from hasim.course.learner.screen import SavedBoard
from hasim.i18n import translate
from hasim.lab import kernel
from hasim.lab.board_view import BoardView
from hasim.lab.notebook import PAGE, get_cell_id, get_request_metadata, send_to_page
from hasim.lab.record import RECORD
from hasim.replay.log.admin_node import read_resources

COMM_TARGET = "hasim.dock"
"""The name of the comm, which the page listens for."""
PLACEHOLDER_MIME_TYPE = "application/vnd.hasim.placeholder+json"
"""The MIME type of the output that stands in for a docked Board in its cell."""


class DockedBoard(TypedDict):
    """A tab of the dock. `model` is the ID of the Board's widget."""

    key: str
    title: str
    model: str
    lang: str
    is_task: bool
    """Whether the tab is shown even if it is the only one, because it names the task."""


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
    """The collection of docked Boards. The most recently used Board is in front.

    Their order, their selections, and the cells that use them are kept only in the notebook's record.
    """

    def __init__(self) -> None:
        self._views: WeakValueDictionary[str, BoardView] = WeakValueDictionary()
        self._front = ""
        self._is_resuming = False

    @property
    def resuming(self) -> bool:
        """Whether new Boards resume the saved session of their cell."""
        return self._is_resuming or get_request_metadata().get("hasim_resuming") is True

    @contextmanager
    def resume(self) -> Iterator[None]:
        """Let the Boards that a block creates resume, as those of a cell do if the page asks for it."""
        self._is_resuming = True
        try:
            yield
        finally:
            self._is_resuming = False

    def add(self, view: BoardView) -> None:
        """Add a Board in front, replacing any Board with the same title from an earlier run of its cell."""
        for key, other in list(self._views.items()):
            if other is not view and other.title == view.title:
                del self._views[key]
        self._views[view.name] = view
        self.save_board(view)
        self._bring_to_front(view)

    def remove(self, view: BoardView) -> None:
        """Remove a Board that is shown elsewhere."""
        self._views.pop(view.name, None)
        others = list(self._views.values())  # The garbage collector can remove a view at any time.
        if self._front == view.name and others:
            previous = others[-1]
            self._front = previous.name
            if RECORD.screen["front"] == view.title:
                RECORD.update_screen(RECORD.screen | {"front": previous.title})
        elif self._front == view.name:
            self._front = ""
        self.send_state()

    def save_board(self, view: BoardView) -> None:
        """Note in the record that a Board is open, and what is selected on it."""
        controller = view.controller
        boards = {board["title"]: board for board in RECORD.screen["boards"]}
        boards[view.title] = SavedBoard(
            title=view.title,
            cell=view.cell_id,
            selected=controller.selected,
            followed=controller.followed,
            scored=controller.scored,
            uncommitted=list(controller.uncommitted),
        )
        RECORD.update_screen(RECORD.screen | {"boards": list(boards.values())})

    def restore_board(self, view: BoardView) -> None:
        """Give a resumed Board the selections that the record has for it."""
        saved = next((board for board in RECORD.screen["boards"] if board["title"] == view.title), None)
        if saved is None:
            return
        controller = view.controller
        resources = read_resources(controller.session.world)
        for name in ("selected", "followed", "scored"):
            if saved[name] in resources:
                setattr(controller, name, saved[name])
        controller.uncommitted = tuple(saved["uncommitted"])
        controller.has_lost_lines = bool(saved["uncommitted"])

    def find_used_board(self, cell_id: str) -> BoardView | None:
        """Return the docked Board that a cell used last."""
        title = RECORD.screen["cells"].get(cell_id)
        return next((view for view in self._views.values() if view.title == title), None)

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
        before = screen = RECORD.screen
        if cell_id := get_cell_id():
            screen = screen | {"cells": screen["cells"] | {cell_id: view.title}}
        if not self.resuming:
            screen = screen | {"front": view.title}
        RECORD.update_screen(screen)
        if screen != before or self._front != view.name:
            # The Boards that come back one by one stay behind the one that was left in front.
            if view.title == screen["front"] or self._front not in self._views:
                self._front = view.name
            self.send_state()

    def get_state(self) -> DockState:
        """Return the state of the dock in the form that the page receives."""
        positions = {board["title"]: index for index, board in enumerate(RECORD.screen["boards"])}
        views = sorted(self._views.values(), key=lambda view: positions.get(view.title, len(positions)))
        keys = {view.title: view.name for view in views}
        boards: list[DockedBoard] = [
            {
                "key": view.name,
                "title": self._get_tab_title(view),
                "model": view.widget.model_id,
                "lang": view.controller.lang,
                "is_task": view.is_task,
            }
            for view in views
            if view.widget.comm is not None  # Skip closed Boards.
        ]
        front = self._views.get(self._front)
        return {
            "boards": boards,
            "front": self._front,
            "large": front is not None and front.controller.large,
            "wide": front is not None and front.is_wide,
            "cells": {cell: keys[title] for cell, title in RECORD.screen["cells"].items() if title in keys},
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
