"""The session and the Board that the cells of a notebook work on."""

import asyncio
from dataclasses import dataclass, field
from typing import TYPE_CHECKING
from weakref import WeakSet, WeakValueDictionary

from IPython.core.error import UsageError

from hasim.session import Session

if TYPE_CHECKING:
    from hasim.lab.board import Board


@dataclass(slots=True)
class KernelState:
    """The session and Board that `%%on` and the checks use, and the newest Board of each session by `id(session)`.

    `in_cell` is True while a cell of the notebook runs.
    """

    session: Session | None = None
    board: "Board | None" = None
    in_cell: bool = False
    boards: "WeakValueDictionary[int, Board]" = field(default_factory=WeakValueDictionary)


CURRENT = KernelState()

BOARDS: "WeakSet[Board]" = WeakSet()
"""All Boards of this kernel."""


def refresh_stale_boards() -> None:
    """Refresh the visible Boards whose session was changed elsewhere, as by a cell or another Board."""
    for board in tuple(BOARDS):
        if board.is_stale and board.visible:
            board.refresh()


def schedule_refresh(mover: "Board") -> None:
    """Schedule `refresh_stale_boards` for after the present callback, if a Board other than `mover` is out of date.

    Without an event loop, this is left to the end of the cell.
    """
    if any(board.is_stale and board is not mover for board in tuple(BOARDS)):
        try:
            loop = asyncio.get_running_loop()
        except RuntimeError:
            return
        loop.call_soon(refresh_stale_boards)


def show_progress() -> None:
    """Let the notebook's Board show the first frame of a step that is still being computed."""
    if CURRENT.board is not None:
        CURRENT.board.show_progress()


class NoSessionError(UsageError):
    """Raised when a cell needs a session and the notebook has none yet."""


def use(session: Session, board: "Board | None" = None) -> None:
    """Make `get_session` the one that the cell magics and the checks of this notebook work on."""
    CURRENT.session, CURRENT.board = session, board
    if board is not None:
        CURRENT.boards[id(session)] = board
    from hasim.lab.magics.shell import register_magics

    register_magics()


def get_session() -> Session:
    """The notebook's session. Raises NoSession if there is none."""
    if CURRENT.session is None:
        from hasim.course.notebooks import language
        from hasim.i18n import translate

        raise NoSessionError(translate("magic.no_session", language()))
    return CURRENT.session
