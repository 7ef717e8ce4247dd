"""Which Board stands beside the notebook's text: the one that was acted on last."""

from __future__ import annotations

import asyncio
from weakref import WeakSet

import pytest

from hasim.lab import Board, exercise, kernel
from hasim.lab.dock import DOCK
from hasim.session import Session


@pytest.fixture(autouse=True)
def _no_others(monkeypatch: pytest.MonkeyPatch) -> None:
    """Boards of other tests may still be about, and behind."""
    monkeypatch.setattr(kernel, "VIEWS", WeakSet())


def test_the_board_that_was_acted_on_is_in_front(start: Session) -> None:
    one, other = (Board(start.fork(""), title=title) for title in ("one", "other"))
    assert DOCK.get_state()["front"] == other.view.name
    one.standby("node1")
    assert DOCK.get_state()["front"] == one.view.name
    assert {"one", "other"} <= {each["title"] for each in DOCK.get_state()["boards"]}


@pytest.mark.parametrize(("lang", "tabs"), [("en", ["Lesson", "Exercise 1"]), ("ja", ["レッスン", "演習 1"])])
def test_tabs_tell_the_lesson_from_its_exercises(start: Session, lang: str, tabs: list[str]) -> None:
    boards = [Board(start.fork(""), title="session", lang=lang), exercise("failover/bring-back", lang=lang).board]
    titles = {each["key"]: each["title"] for each in DOCK.get_state()["boards"]}
    assert [titles[each.view.name] for each in boards] == tabs


def test_a_cell_run_again_replaces_its_board_for_good(start: Session) -> None:
    """Both Boards follow their common session, but only the newer one is seen."""
    session = start.fork("")
    old, new = (Board(session, title="same") for _ in range(2))

    async def click() -> None:
        new.standby("node1")
        await asyncio.sleep(0)

    asyncio.run(click())
    assert not old.controller.is_stale
    news = DOCK.get_state()
    assert news["front"] == new.view.name
    assert [each["key"] for each in news["boards"] if each["title"] == "same"] == [new.view.name]


def test_of_two_boards_of_a_session_the_one_that_was_clicked_is_in_front(start: Session) -> None:
    session = start.fork("")
    one, other = (Board(session, title=title) for title in ("one", "other"))

    async def click(board: Board) -> None:
        board.standby("node1")
        await asyncio.sleep(0)

    for board in (one, other, one):
        asyncio.run(click(board))
        assert DOCK.get_state()["front"] == board.view.name
