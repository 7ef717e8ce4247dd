"""Tests that multiple Boards and repeated actions cause no extra refreshes or memory leaks."""

import asyncio
import gc
from itertools import cycle, islice

import pytest
from ipywidgets.widgets import widget

from hasim.core.cib.identity_cache import clear_identity_caches
from hasim.lab import Board, kernel, use
from hasim.session import Session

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


def test_boards_sharing_session_refresh_only_when_visible(start: Session) -> None:
    session = start.fork("")
    boards, changed = create_boards([session] * 3)
    boards[2].view._listener.visible = False

    async def click() -> None:
        boards[0].standby("node1")
        assert set(changed) == {0}
        await asyncio.sleep(0)

    asyncio.run(click())
    assert set(changed) == {0, 1}
    boards[2].view._listener.visible = True
    assert set(changed) == {0, 1, 2}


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
