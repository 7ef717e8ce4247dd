"""Tells the page which Boards exist, so that it can dock them beside the text of the notebook.

The other end is the JupyterLab extension in `hasim/lab/labextensions`. The two communicate over one comm, which the
page finds again after a reload. A front end without the extension refuses the comm; there, each Board stays in the
output of its cell.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any
from weakref import WeakValueDictionary

from comm import create_comm
from IPython.core.getipython import get_ipython

from hasim.i18n import translate
from hasim.lab import kernel

if TYPE_CHECKING:
    from hasim.lab.board import Board

COMM_TARGET = "hasim.stage"
"""The name of the comm, which the page listens for."""
PLACEHOLDER_MIME_TYPE = "application/vnd.hasim.placeholder+json"
"""The media type of the output that takes the place of a docked Board in its cell."""


class BoardDock:
    """The Boards of this kernel, and which of them is in front: the one that was used last."""

    def __init__(self) -> None:
        self._boards: WeakValueDictionary[str, Board] = WeakValueDictionary()
        self._front = ""
        self._comm: Any = None
        self.resuming = False
        """Whether Boards that are created resume the saved session of their cell."""

    def add(self, board: Board) -> None:
        """Add a Board in front. It replaces a Board of the same title, which comes from an earlier run of its cell."""
        for key, other in list(self._boards.items()):
            if other is not board and other.title == board.title:
                del self._boards[key]
        self._boards[board.name] = board
        self._bring_to_front(board)

    def show(self, board: Board) -> None:
        """Bring a Board that was used to the front, unless it was replaced or merely follows the one in front."""
        front = self._boards.get(self._front)
        follows = front is not None and front.session is board.session and not front.is_stale
        if board.name in self._boards and not follows:
            self._bring_to_front(board)

    def activate(self, board: Board) -> None:
        """Bring the Board that the learner has chosen to the front, and let the cells work on its session."""
        if board.name in self._boards:
            kernel.use(board.session, board)
            self._bring_to_front(board)

    def _bring_to_front(self, board: Board) -> None:
        if self._front != board.name:
            self._front = board.name
            self.send_state()

    def get_state(self) -> dict[str, Any]:
        boards = [
            {
                "key": key,
                "title": self._get_tab_title(each),
                "model": each.widget.model_id,
                "lang": each.lang,
                "cell": each.cell,
            }
            for key, each in self._boards.items()
        ]
        front = self._boards.get(self._front)
        return {"boards": boards, "front": self._front, "large": front is not None and front.large}

    def _get_tab_title(self, board: Board) -> str:
        """What the tab of a Board says; the lessons call their session `session`, which tells a learner nothing."""
        return translate("live.lesson", board.lang) if board.title == "session" else board.title

    def send_state(self) -> None:
        """Send the list of Boards to the page; does nothing outside of a notebook."""
        if not hasattr(get_ipython(), "kernel"):
            return
        if self._comm is None:
            self._comm = create_comm(target_name=COMM_TARGET, data=self.get_state())
            self._comm.on_msg(self._on_message)
            self._comm.on_close(self._on_close)
        else:
            self._comm.send(self.get_state())

    def _on_message(self, message: dict[str, Any]) -> None:
        """Choose the Board whose tab was clicked, or send the list of Boards to a page that was just opened."""
        board = self._boards.get(message["content"]["data"].get("chosen", ""))
        if board is not None:
            self.activate(board)
        else:
            self.send_state()

    def _on_close(self, _: object) -> None:
        self._comm = None


DOCK = BoardDock()
"""The Boards of this kernel."""


def find_variable_name(session: object, otherwise: str) -> str:
    """The name of the notebook's variable that holds a session, or `otherwise` if there is none."""
    names = getattr(get_ipython(), "user_ns", {})
    return next((name for name, value in names.items() if value is session and name[0] != "_"), otherwise)


def rebind_variables(before: object, now: object) -> None:
    """Assign `now` to all variables of the notebook that hold `before`."""
    names = getattr(get_ipython(), "user_ns", {})
    names.update({name: now for name, value in names.items() if value is before and name[0] != "_"})
