"""The Boards of this kernel, and the session that its cell magics use."""

import asyncio
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from typing import NamedTuple, Protocol
from weakref import WeakSet, WeakValueDictionary

from IPython.core.error import UsageError

from hasim.course.lessons.compiled import Lesson
from hasim.course.lessons.continuation import Credit, Entry
from hasim.course.lessons.notebooks import language
from hasim.i18n import translate
from hasim.lab.board_view import BoardView
from hasim.lab.notebook import CELL
from hasim.plotting.rendering import RENDER_LOCK
from hasim.session import Session


class NoSessionError(UsageError):
    """Raised when a cell needs a session and the notebook has none yet."""


class QuestionHooks(NamedTuple):
    """What an open question asks of its lesson."""

    prepare: Callable[[str], bool] = lambda _: True
    """Select or reset the cluster for an answer, and return False if the answer was about another cluster."""
    claim_credit: Callable[[], Credit | None] = lambda: None
    """Return how the learner has done what the cell does, if they have."""
    finish: Callable[[], None] = lambda: None
    """Note that the cell has run."""


class CellBinder(Protocol):
    """The open lesson, which knows the cluster and the checkpoint of each cell."""

    entry: Entry | None

    def bind_question(self) -> QuestionHooks:
        """Return the functions with which the running question follows the lesson after its cell has ended."""

    @property
    def lesson(self) -> Lesson:
        """The open lesson."""

    @property
    def running_cell_id(self) -> str:
        """The id of the running cell, or "" unless it is an unedited cell of the lesson."""

    def show_deferral(self) -> bool:
        """Return whether the running card must wait for the learner to allow a reset. If so, display a notice."""

    def leave_cell(self) -> None:
        """Note that a cell, or the actions of a question, have ended."""

    def can_wait(self, question_id: str) -> bool:
        """Return whether the question of a cell can stay open while the current cell runs."""


@dataclass(slots=True)
class KernelState:
    """The active session of the cell magics, and the view of its Board, if any."""

    session: Session | None = None
    view: BoardView | None = None
    lesson: CellBinder | None = None
    views_by_session: WeakValueDictionary[int, BoardView] = field(default_factory=WeakValueDictionary)
    """The most recently activated view of each session, by ``id(session)``."""
    has_closed_board: bool = False


CURRENT = KernelState()
VIEWS: WeakSet[BoardView] = WeakSet()
"""The views of all Boards in this kernel."""
_PENDING_VIEWS: WeakSet[BoardView] = WeakSet()
"""The views whose session has changed during the running cell or callback."""


def activate(view: BoardView) -> None:
    """Make the cell magics use the session of a Board."""
    CURRENT.session = view.controller.session
    CURRENT.view = view
    CURRENT.views_by_session[id(CURRENT.session)] = view
    VIEWS.add(view)


def deactivate(view: BoardView) -> None:
    """Forget a closed Board. The cell magics keep their session."""
    CURRENT.has_closed_board = True
    if CURRENT.view is view:
        CURRENT.view = None
    for key, other in list(CURRENT.views_by_session.items()):
        if other is view:
            del CURRENT.views_by_session[key]
    VIEWS.discard(view)
    _PENDING_VIEWS.discard(view)


def has_opened_board() -> bool:
    """Return whether this kernel has or had a Board. The page takes a kernel without one for a restarted one."""
    return bool(VIEWS) or CURRENT.has_closed_board


def get_session() -> Session:
    """Return the session that the cell magics use, or raise NoSessionError."""
    if CURRENT.session is None:
        raise NoSessionError(translate("magic.no_session", language()))
    return CURRENT.session


def get_credit() -> Credit | None:
    """Return how the learner has already done what the running cell does, if they have."""
    entry = CURRENT.lesson.entry if CURRENT.lesson else None
    return entry if isinstance(entry, Credit) else None


def request_refresh(view: BoardView) -> None:
    """Refresh a Board when the running cell or callback ends, so that all of its changes become one animation."""
    _PENDING_VIEWS.add(view)
    if not CELL.is_running:
        with suppress(RuntimeError):  # Without an event loop, the Board waits for the end of the next cell.
            asyncio.get_running_loop().call_soon(_refresh_after_callback)


def _refresh_after_callback() -> None:
    with RENDER_LOCK:  # Keeps a cell from starting in the kernel's other thread.
        if not CELL.is_running:
            refresh_pending_boards()


def refresh_pending_boards() -> None:
    """Refresh the Boards that have requested it. An older Board of a session waits until it is on screen."""
    while _PENDING_VIEWS:
        view = _PENDING_VIEWS.pop()
        is_newest = CURRENT.views_by_session.get(id(view.controller.session)) is view
        if is_newest and view.controller.is_stale:
            view.controller.show_outside_change()
        else:
            view.refresh_if_stale()
