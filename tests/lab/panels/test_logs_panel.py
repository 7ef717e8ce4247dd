"""Tests for the Board's log viewer."""

import pytest

from hasim.i18n import translate
from hasim.lab import Board
from hasim.lab.panels.logs import LogsPanel
from hasim.session import Session

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module", params=["1.1", "2.1"])
def start(request: pytest.FixtureRequest) -> Session:
    return Session("tutorial", dialect=request.param)


@pytest.fixture
def panel(board: Board) -> LogsPanel:
    found: LogsPanel = board.view.panels.open("logs")
    return found


def test_journal_and_all_log_files_are_readable(board: Board, panel: LogsPanel) -> None:
    for node in board.session.nodes:
        panel._node.value = node
        machine = board.session.world.machines[node]
        for _, path in panel._file.options:
            panel._file.value = path
            text = str(machine.journal) if not path else machine.files.read(path)
            lines = len(text.splitlines())
            assert f"{lines} of {lines} line{'s' * (lines != 1)} (0 new)" in panel._shown.html
    assert "/var/log/cluster/corosync.log" in dict(panel._file.options)


def test_lines_from_last_step_are_highlighted(board: Board, panel: LogsPanel) -> None:
    before = str(board.session.world.machines["node1"].journal)
    board.kill("httpd", "node1")
    board.view.panels.open("logs")
    added = str(board.session.world.machines["node1"].journal).removeprefix(before).splitlines()
    assert len(added) > 0
    assert panel._shown.html.count('class="hasim-logs-new"') == len(added)
    board.undo()
    board.view.panels.open("logs")
    assert 'class="hasim-logs-new"' not in panel._shown.html


def test_text_filter_is_case_insensitive(panel: LogsPanel, board: Board) -> None:
    board.kill("httpd", "node1")
    board.view.panels.open("logs")
    panel._text.value = "TRANSITION"
    lines = str(board.session.world.machines["node1"].journal).splitlines()
    wanted = [line for line in lines if "transition" in line.casefold()]
    assert f"{len(wanted)} of {len(lines)} lines" in panel._shown.html
    panel._text.value = "no such words"
    assert translate("panel.logs.empty", "en") in panel._shown.html


def test_log_files_of_powered_off_node_are_readable(panel: LogsPanel, board: Board) -> None:
    panel._file.value = "/var/log/cluster/corosync.log"
    board.power("node1", False)
    board.view.panels.open("logs")
    assert "its disk" in panel._shown.html
    assert "corosync" in panel._shown.html
