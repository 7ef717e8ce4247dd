"""Tests that the dock shows the most recently used Board."""

import asyncio
from weakref import WeakSet

import pytest
from ipywidgets import HBox

from hasim.lab import Board, exercise, kernel, page
from hasim.lab.dock import DOCK
from hasim.lab.notebook import impersonate_cell
from hasim.session import Session

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _no_others(monkeypatch: pytest.MonkeyPatch) -> None:
    """Isolate the test from Boards that other tests have left registered."""
    monkeypatch.setattr(kernel, "VIEWS", WeakSet())


def test_most_recently_used_board_is_in_front(start: Session) -> None:
    one, other = (Board(start.fork(""), title=title) for title in ("one", "other"))
    assert DOCK.get_state()["front"] == other.view.name
    one.standby("node1")
    assert DOCK.get_state()["front"] == one.view.name
    assert {"one", "other"} <= {each["title"] for each in DOCK.get_state()["boards"]}


@pytest.mark.parametrize(("lang", "tabs"), [("en", ["Lesson", "Exercise 1"]), ("ja", ["レッスン", "演習 1"])])
def test_tab_titles_distinguish_lesson_from_exercises(start: Session, lang: str, tabs: list[str]) -> None:
    boards = [Board(start.fork(""), title="session", lang=lang), exercise("failover/bring-back", lang=lang).board]
    titles = {each["key"]: each["title"] for each in DOCK.get_state()["boards"]}
    assert [titles[each.view.name] for each in boards] == tabs


def test_scrolling_does_not_redirect_magics_outside_lessons(start: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(kernel.CURRENT, "lesson", None)
    with impersonate_cell("first"):
        one = Board(start.fork(""), title="one")
    other = Board(start.fork(""), title="other")
    page.follow_text(DOCK.get_state()["cells"]["first"])
    assert DOCK.get_state()["front"] == one.view.name
    assert kernel.get_session() is other.session


def test_board_in_a_container_leaves_the_dock_unless_a_cell_refers_to_it(start: Session) -> None:
    one, other = (Board(start.fork(""), title=title) for title in ("one", "other"))
    one._ipython_display_()
    for board in HBox([one, other]).children:
        board.view._listener.embedded = True
    other.standby("node1")
    assert DOCK.get_state()["front"] == one.view.name
    assert other.view.name not in [each["key"] for each in DOCK.get_state()["boards"]]


def test_rerunning_cell_replaces_its_board(start: Session) -> None:
    """Both Boards track the shared session, but only the newer one is displayed."""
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


def test_clicked_board_is_in_front_when_session_is_shared(start: Session) -> None:
    session = start.fork("")
    one, other = (Board(session, title=title) for title in ("one", "other"))

    async def click(board: Board) -> None:
        board.standby("node1")
        await asyncio.sleep(0)

    for board in (one, other, one):
        asyncio.run(click(board))
        assert DOCK.get_state()["front"] == board.view.name
