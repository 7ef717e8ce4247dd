"""What takes the Board's cluster down: found in small steps beside everything else, and played in a branch."""

import asyncio
from collections.abc import Callable
from typing import Any

import pytest

from hasim.course.generated.weak_spot import choose_cluster
from hasim.i18n import LANGUAGES, format_list, translate
from hasim.importers import parse_config
from hasim.lab import Board
from hasim.session import Session


async def until(true: Callable[[], object]) -> None:
    """Wait for something that happens for certain; the limit only ends a test that would hang."""
    async with asyncio.timeout(600):
        while not true():
            await asyncio.sleep(0)


def searched(board: Board, enough: int) -> None:
    """Press the button, and stop when so many findings are there."""

    async def search() -> None:
        board.view._handle_input({"key": "x"})
        assert board.view.outage_search.search is not None
        assert board.view.outage_search.search.analysis is None  # the click itself is over before the search begins
        await until(lambda: len(rows(board)) >= enough)
        board.view.outage_search.toggle()
        assert not board.view.outage_search.search.is_running

    asyncio.run(search())


def rows(board: Board) -> list[Any]:
    """The findings on the screen: a text and a button each."""
    box = board.view.outage_search._box
    return [each.children for each in box._found.children] if box is not None else []


def stands(board: Board) -> str:
    assert board.view.outage_search._box is not None
    return str(board.view.outage_search._box._state.value)


@pytest.mark.parametrize("lang", LANGUAGES)
def test_findings_come_with_their_cause_and_the_session_is_left_alone(start: Session, lang: str) -> None:
    board = Board(start.fork(""), lang=lang)
    searched(board, 1)
    assert board.session.world is start.world
    text = rows(board)[0][0].value
    assert translate("check.event.cut", lang, node="node1", other="node2") in text
    names = format_list(["node1", "node2"], lang)
    assert translate("check.end.twice.address", lang, nodes=names) in text
    assert translate("check.why.unfenced", lang, blind=names) in text


def test_a_finding_is_played_in_a_branch_and_the_way_back_leaves_no_trace(board: Board) -> None:
    searched(board, 1)
    before = board.session
    rows(board)[0][1].click()
    assert board.session is not before
    assert [["node1", "node2"]] * 2 == [board.session.running()[name] for name in ("vip", "httpd")]
    assert "node1" in board.view.animator.animation.summary
    board.undo()  # one step, as everything that is done on the Board
    assert ["node1"] == board.session.running()["vip"]
    assert board.view.outage_search._box is not None
    board.view.outage_search._box._back.click()
    assert board.session is before
    assert ("main",) == board.controller.branches.names


def test_a_finding_is_about_the_moment_of_the_search(board: Board) -> None:
    searched(board, 1)
    board.standby("node1")
    assert "09:00:00" in stands(board)
    rows(board)[0][1].click()
    assert ["node1", "node2"] == board.session.running()["httpd"]


def test_a_stopped_search_goes_on_where_it_was(board: Board) -> None:
    searched(board, 1)
    hunt = board.view.outage_search.search
    assert hunt is not None
    assert hunt.analysis is not None
    done = hunt.analysis.failover_table

    async def on() -> None:
        hunt.resume()
        await until(lambda: hunt.analysis is not None and len(hunt.analysis.failover_table) > len(done))
        hunt.stop()

    asyncio.run(on())
    assert done == hunt.analysis.failover_table[: len(done)]


def test_the_failover_table_is_one_click_away(board: Board) -> None:
    searched(board, 1)
    box = board.view.outage_search._box
    assert box is not None
    box._table.value = True
    assert "<td>node1 loses power</td><td>to node2, 3 s</td>" in box._effects.value


def test_nothing_is_told_while_the_outcome_is_hidden(board: Board) -> None:
    searched(board, 1)
    page = board.view.panels._pages["outages"]
    board.view.panels.open("outages")
    assert board.view.outage_search.widget in page.children
    board.hidden = True
    assert board.view.outage_search.widget not in page.children
    board.view.outage_search.close()
    board.view._handle_input({"key": "x"})
    assert board.view.outage_search.search is None


def test_an_error_stands_where_the_findings_do(board: Board, monkeypatch: pytest.MonkeyPatch) -> None:
    def broken(_: Session) -> None:
        raise RuntimeError("the search stumbled")

    monkeypatch.setattr("hasim.lab.model.background_search.OutageSearch", broken)

    async def search() -> None:
        board.view.outage_search.toggle()
        await until(lambda: board.view.outage_search.search is not None and board.view.outage_search.search.is_finished)
        await asyncio.sleep(0)

    asyncio.run(search())
    assert "RuntimeError: the search stumbled" in stands(board)


def test_without_a_service_there_is_nothing_to_take_down() -> None:
    board = Board(Session("bare"))

    async def search() -> None:
        board.view.outage_search.toggle()
        await until(
            lambda: board.view.outage_search.search is not None and not board.view.outage_search.search.is_running
        )

    asyncio.run(search())
    assert translate("check.gap.idle", "en") in stands(board)
    assert "INCONCLUSIVE" in stands(board)


def test_a_cluster_that_no_single_fault_takes_down_is_told_so() -> None:
    board = Board(parse_config(choose_cluster(1).text).create_session())

    async def search() -> None:
        board.view.outage_search.toggle()
        hunt = board.view.outage_search.search
        assert hunt is not None
        await until(lambda: hunt.analysis is not None and hunt.analysis.trace_search.injection_count)
        board.view.outage_search.toggle()

    asyncio.run(search())
    assert translate("check.verdict.pass", "en") in stands(board)
