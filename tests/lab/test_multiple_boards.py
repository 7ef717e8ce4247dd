"""Tests that Boards follow their sessions without extra refreshes or memory leaks."""

import asyncio
import copy
import gc
import pickle
import weakref
from collections.abc import Callable
from itertools import cycle, islice
from pathlib import Path

import pytest
from ipywidgets.widgets import widget

from hasim.lab import Board, kernel, use
from hasim.lab.magics import shell
from hasim.lab.panels.area import MENU_PANELS
from hasim.session import Session
from hasim.util.caching import clear_identity_caches

pytestmark = pytest.mark.slow


def create_boards(sessions: list[Session]) -> tuple[list[Board], list[int]]:
    """Create a Board for each session. Return the Boards and a list that records the index of each refreshed Board."""
    boards = [Board(session, title=str(number)) for number, session in enumerate(sessions)]
    changed: list[int] = []
    for number, board in enumerate(boards):
        board.view.cluster_widget.observe(lambda _, number=number: changed.append(number), "view_data")
    return boards, changed


def test_action_refreshes_only_its_own_board(start: Session) -> None:
    boards, changed = create_boards([start.fork("") for _ in range(10)])

    async def click() -> None:
        boards[3].standby("node1")
        await asyncio.sleep(0)

    asyncio.run(click())
    assert set(changed) == {3}


def test_older_board_of_a_session_refreshes_only_when_visible(start: Session) -> None:
    session = start.fork("")
    boards, changed = create_boards([session] * 3)
    boards[1].view._listener.visible = False

    async def click() -> None:
        boards[0].standby("node1")
        assert set(changed) == {0}
        await asyncio.sleep(0)

    asyncio.run(click())
    assert set(changed) == {0, 2}
    boards[1].view._listener.visible = True
    assert set(changed) == {0, 1, 2}


def run_callback(callback: Callable[[], object]) -> None:
    """Call a function as a kernel calls that of a widget: in the event loop, outside any cell."""

    async def run() -> None:
        callback()
        await asyncio.sleep(0)

    asyncio.run(run())


@pytest.mark.parametrize("is_visible", [True, False])
def test_board_follows_each_callback_once(board: Board, is_visible: bool) -> None:
    session = board.session
    board.view._listener.visible = is_visible
    counts = []
    board.observe(lambda _: counts.append(session.fail_count("httpd", "node1")), "revision")
    run_callback(lambda: session.kill("httpd"))
    assert "httpd" in board.caption
    run_callback(lambda: [session.kill("httpd"), session.kill("httpd")])
    run_callback(session.undo)
    run_callback(session.redo)
    run_callback(lambda: session.replay.set_metadata("author", "Kim"))
    assert counts == [1, 3, 2, 3]
    assert board.view.animator.finish() is None  # The next cell has nothing to print.


def test_board_waits_for_the_end_of_a_cell_that_awaits(board: Board) -> None:
    shell.pre_run_cell()
    for _ in range(2):
        run_callback(lambda: board.session.kill("httpd"))
    revision_in_cell = board.revision
    shell.post_run_cell()
    assert (revision_in_cell, board.revision) == (0, 1)


def test_board_follows_only_the_session_that_it_shows(board: Board) -> None:
    first = board.session
    for duplicate in (first.fork(), copy.copy(first), pickle.loads(pickle.dumps(first)), Session.loads(first.dumps())):
        assert duplicate._listeners == []
    board.controller.fork_branch("other")
    assert first._listeners == []
    revision = board.revision
    run_callback(lambda: board.session.kill("httpd"))
    assert board.revision == revision + 1


def test_closed_board_is_collected_while_its_session_lives(start: Session, tmp_path: Path) -> None:
    session = start.fork("")
    board = Board(session, autosave=str(tmp_path))
    board.kill("httpd")
    for panel in ("terminal", "why", "what_if", *MENU_PANELS):
        board.view.panels.open(panel)
    references = [weakref.ref(part) for part in (board, board.view)]
    board.close()
    board.close()
    del board
    gc.collect()
    assert [reference() for reference in references] == [None, None]
    assert session._listeners == []
    assert kernel.get_session() is session


def test_closed_board_says_so_when_displayed(start: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    outputs: list[dict[str, str]] = []
    monkeypatch.setattr("hasim.lab.board.display_output", outputs.append)
    board = Board(start.fork(""), autosave=False)
    board.close()
    board._ipython_display_()
    assert outputs == [{"text/plain": "This Board is closed. To show its cluster again, create a new Board."}]


def test_unreferenced_board_is_garbage_collected(start: Session) -> None:
    gc.collect()
    before = len(kernel.VIEWS)
    boards, _ = create_boards([start.fork("")])
    assert len(kernel.VIEWS) == before + 1
    for each in boards:
        each.view.widget.close_all()
    use(start)
    del boards, each
    gc.collect()
    assert len(kernel.VIEWS) <= before + 1


@pytest.mark.exhaustive
def test_repeated_actions_do_not_leak_objects(board: Board) -> None:
    """Count objects instead of bytes, because object counts are more reproducible."""

    def clicks(count: int) -> tuple[int, int]:
        for panel in islice(cycle(("terminal", "inputs", "events", "logs", "why")), count // 2):
            board.view.panels.open(panel)
            board.kill("httpd", "node1")
            board.undo()
        clear_identity_caches()  # These caches are bounded, but their size depends on the preceding tests.
        gc.collect()
        return len(gc.get_objects()), len(widget._instances)

    objects, widgets = clicks(100)
    more, as_many = clicks(300)
    assert as_many == widgets
    assert more - objects < 150  # Less than one object per kill.
