"""Many Boards, many clicks: nothing slows down, nothing grows."""

import asyncio
import gc
from itertools import cycle, islice

import pytest
from ipywidgets.widgets import widget

from hasim.cib.identity_cache import clear_identity_caches
from hasim.lab import Board, kernel, use
from hasim.session import Session


def boards(sessions: list[Session]) -> tuple[list[Board], list[int]]:
    """A Board for each session, and the numbers of those whose picture was changed since."""
    made = [Board(session, title=str(number)) for number, session in enumerate(sessions)]
    changed: list[int] = []
    for number, board in enumerate(made):
        board.view.cluster_widget.observe(lambda _, number=number: changed.append(number), "view_data")
    return made, changed


def test_a_click_refreshes_its_own_board_only(start: Session) -> None:
    made, changed = boards([start.fork("") for _ in range(10)])

    async def click() -> None:
        made[3].standby("node1")
        await asyncio.sleep(0)

    asyncio.run(click())
    assert set(changed) == {3}


def test_boards_of_one_session_follow_each_other_where_they_are_seen(start: Session) -> None:
    session = start.fork("")
    made, changed = boards([session] * 3)
    made[2].view._listener.visible = False

    async def click() -> None:
        made[0].standby("node1")
        assert set(changed) == {0}
        await asyncio.sleep(0)

    asyncio.run(click())
    assert set(changed) == {0, 1}
    made[2].view._listener.visible = True
    assert set(changed) == {0, 1, 2}


def test_a_board_that_nobody_has_is_forgotten(start: Session) -> None:
    gc.collect()
    before = len(kernel.VIEWS)
    made, _ = boards([start.fork("")])
    assert len(kernel.VIEWS) == before + 1
    for each in made:
        each.view.widget.close_all()
    use(start)
    del made, each
    gc.collect()
    assert len(kernel.VIEWS) <= before + 1


@pytest.mark.slow
def test_hundreds_of_clicks_leave_nothing_behind(board: Board) -> None:
    """Objects are counted, not bytes: what grows with each click shows in either, and objects do not depend on luck."""

    def clicks(count: int) -> tuple[int, int]:
        for panel in islice(cycle(("plots", "inputs", "compare", "script", "why")), count // 2):
            board.view.panels.open(panel)
            board.kill("httpd", "node1")
            board.undo()
        clear_identity_caches()  # They are bounded, but how full they are depends on the preceding tests.
        gc.collect()
        return len(gc.get_objects()), len(widget._instances)

    objects, widgets = clicks(100)
    more, as_many = clicks(300)
    assert as_many == widgets
    assert more - objects < 150  # less than one object per kill
