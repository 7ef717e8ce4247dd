"""Tests for the Board's background outage search."""

import asyncio
import re
from collections.abc import Callable
from typing import Any

import pytest

from hasim.i18n import LANGUAGES, format_list, translate
from hasim.importers import parse_config
from hasim.lab import Board
from hasim.session import Session

pytestmark = pytest.mark.slow

REDUNDANT_CLUSTER = """\
node 1: beta
node 2: omega
primitive fence-beta stonith:fence_apc params ip=10.1.0.11 username=admin password=x pcmk_host_list=beta \
pcmk_delay_base=5s op monitor interval=60s
primitive fence-omega stonith:fence_apc params ip=10.1.0.12 username=admin password=x pcmk_host_list=omega \
op monitor interval=60s
primitive disk ocf:heartbeat:Filesystem params device=/dev/sdb1 directory=/srv fstype=xfs op monitor interval=20s
primitive vip ocf:heartbeat:IPaddr2 params ip=10.1.0.50 cidr_netmask=24 op monitor interval=10s
primitive tomcat ocf:heartbeat:tomcat op monitor interval=30s
group shop disk vip tomcat
property stonith-enabled=true
rsc_defaults resource-stickiness=100 migration-threshold=3
"""


async def wait_until(condition: Callable[[], object]) -> None:
    """Wait until a condition is true. The timeout only prevents the test from hanging."""
    async with asyncio.timeout(600):
        while not condition():
            await asyncio.sleep(0)


def run_search(board: Board, count: int) -> None:
    """Start the search, and stop it after the given number of findings."""

    async def search() -> None:
        board.view._handle_input({"key": "x"})
        assert board.view.panels.open("outages").search is not None
        assert (
            board.view.panels.open("outages").search.analysis is None
        )  # The handler returns before the search starts.
        await wait_until(lambda: len(get_findings(board)) >= count)
        board.view.panels.open("outages").toggle()
        assert not board.view.panels.open("outages").search.is_running

    asyncio.run(search())


def get_findings(board: Board) -> list[Any]:
    """Return the text and the button of each displayed finding."""
    box = board.view.panels.open("outages")._box
    return [each.children for each in box._found.children] if box is not None else []


def get_status_text(board: Board) -> str:
    assert board.view.panels.open("outages")._box is not None
    return str(board.view.panels.open("outages")._box._state.value)


@pytest.mark.parametrize("lang", LANGUAGES)
def test_findings_include_cause_and_leave_session_unchanged(start: Session, lang: str) -> None:
    board = Board(start.fork(""), lang=lang)
    run_search(board, 1)
    assert board.session.world is start.world
    text = get_findings(board)[0][0].value
    assert translate("check.event.cut", lang, node="node1", other="node2") in text
    names = format_list(["node1", "node2"], lang)
    assert translate("check.outcome.twice.address", lang, nodes=names) in text
    assert translate("check.cause.unfenced", lang, blind=names) in text


def test_finding_is_replayed_on_temporary_branch(board: Board) -> None:
    run_search(board, 1)
    before = board.session
    get_findings(board)[0][1].click()
    assert board.session is not before
    assert [["node1", "node2"]] * 2 == [board.session.running()[name] for name in ("vip", "httpd")]
    assert "node1" in board.view.animator.animation.summary
    board.undo()  # The replay is a single undo step.
    assert ["node1"] == board.session.running()["vip"]
    assert board.view.panels.open("outages")._box is not None
    board.view.panels.open("outages")._box._back.click()
    assert board.session is before
    assert ("main",) == board.controller.branches.names


def test_finding_is_replayed_from_state_at_search_time(board: Board) -> None:
    run_search(board, 1)
    board.standby("node1")
    assert "09:00:00" in get_status_text(board)
    get_findings(board)[0][1].click()
    assert ["node1", "node2"] == board.session.running()["httpd"]


def test_stopped_search_can_be_resumed(board: Board) -> None:
    run_search(board, 1)
    background = board.view.panels.open("outages").search
    assert background is not None
    analysis = background.analysis
    assert analysis is not None
    done = analysis.failover_table

    def count_injections() -> int:
        # The time slice that shows the first finding may also complete the table of single faults.
        return len(analysis.failover_table) + analysis.trace_search.injection_count

    async def on() -> None:
        before = count_injections()
        background.resume()
        await wait_until(lambda: count_injections() > before)
        background.stop()

    asyncio.run(on())
    assert background.analysis is analysis
    assert done == analysis.failover_table[: len(done)]


def test_failover_table_can_be_shown(board: Board) -> None:
    run_search(board, 1)
    box = board.view.panels.open("outages")._box
    assert box is not None
    box._table.value = True
    assert re.search(r"<td>node1 loses power</td><td>to node2, [23]\.\d s</td>", box._effects.value)


def test_search_is_unavailable_while_result_is_hidden(board: Board) -> None:
    run_search(board, 1)
    page = board.view.panels._pages["outages"]
    board.view.panels.open("outages")
    assert board.view.panels.open("outages").widget in page.children
    board.hidden = True
    assert board.view.panels.open("outages").widget not in page.children
    board.view.panels.open("outages").close()
    board.view._handle_input({"key": "x"})
    assert board.view.panels.open("outages").search is None


def test_search_error_is_shown_in_status(board: Board, monkeypatch: pytest.MonkeyPatch) -> None:
    def broken(_: Session) -> None:
        raise RuntimeError("injected error")

    monkeypatch.setattr("hasim.lab.model.background_search.OutageSearch", broken)

    async def search() -> None:
        board.view.panels.open("outages").toggle()
        await wait_until(
            lambda: (
                board.view.panels.open("outages").search is not None
                and board.view.panels.open("outages").search.is_finished
            )
        )
        await asyncio.sleep(0)

    asyncio.run(search())
    assert "RuntimeError: injected error" in get_status_text(board)


def test_search_without_services_is_inconclusive() -> None:
    board = Board(Session("bare"))

    async def search() -> None:
        board.view.panels.open("outages").toggle()
        await wait_until(
            lambda: (
                board.view.panels.open("outages").search is not None
                and not board.view.panels.open("outages").search.is_running
            )
        )

    asyncio.run(search())
    assert translate("check.gap.idle", "en") in get_status_text(board)
    assert "INCONCLUSIVE" in get_status_text(board)


def test_cluster_without_single_point_of_failure_passes() -> None:
    board = Board(Session._from_header(parse_config(REDUNDANT_CLUSTER).build_header()))

    async def search() -> None:
        board.view.panels.open("outages").toggle()
        background = board.view.panels.open("outages").search
        assert background is not None
        await wait_until(lambda: background.analysis is not None and background.analysis.trace_search.injection_count)
        board.view.panels.open("outages").toggle()

    asyncio.run(search())
    assert translate("check.verdict.pass", "en", seconds=300) in get_status_text(board)
