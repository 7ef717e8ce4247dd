"""Tests for the kernel side of the terminal panes."""

from typing import Any, get_type_hints
from unittest.mock import patch
from uuid import uuid4

import pytest

from hasim.lab import Board
from hasim.lab.panels.terminal import MODE_NAMES, TerminalPane, TerminalPanel
from hasim.lab.panels.terminal_messages import TerminalState
from hasim.lab.widgets.base import dispose


@pytest.fixture
def panel(board: Board) -> TerminalPanel:
    found: TerminalPanel = board.view.panels.open("terminal")
    return found


def send(pane: TerminalPane, kind: str, request_id: str = "", **fields: Any) -> dict[str, Any]:
    pane.handle_request({"id": request_id or uuid4().hex, "request": {"type": kind, **fields}})
    return dict(pane.reply)


def test_terminal_scrollback_is_preserved_per_node(panel: TerminalPanel) -> None:
    left, right = panel.panes
    assert send(left, "submit", "request", text="cd /etc; hostname") == {"id": "request"}
    assert left.text.endswith("[root@node1 ~]# cd /etc; hostname\nnode1\n")
    assert (left.state["prompt"], right.state["prompt"]) == ("[root@node1 etc]# ", "[root@node2 ~]# ")
    send(left, "select", node="node2")
    assert (left.state["node"], left.text) == ("node2", "")
    send(left, "select", node="node1")
    assert left.text.endswith("node1\n")
    assert left.state["history"] == ["cd /etc; hostname"]
    send(left, "select", node="unknown")
    send(left, "clear")
    assert (left.state["node"], left.text) == ("node1", "")


@pytest.mark.slow
def test_terminal_says_why_it_has_no_prompt(board: Board, panel: TerminalPanel) -> None:
    pane = panel.panes[1]
    board.power("node2", on=False)
    pane.refresh()
    assert "node2 is not running" in pane.text
    board.power("node2", on=True)
    pane.refresh()
    assert "not running" not in pane.text


@pytest.mark.slow
def test_pasted_lines_settle_and_form_single_undo_step(board: Board, panel: TerminalPanel) -> None:
    send(panel.panes[0], "submit", text="false\ncrm node standby node1")
    assert board.session.running()["httpd"] == ["node2"]
    board.undo()
    assert board.session.history == ()


@pytest.mark.slow
def test_terminal_is_updated_until_closed(board: Board, panel: TerminalPanel) -> None:
    pane = panel.panes[0]
    send(pane, "submit", text="crm_mon")
    board.standby("node1")
    assert "Started node2" in pane.state["screen"]
    send(pane, "close")
    assert not board.controller.terminal_open


def test_empty_line_does_not_settle(board: Board, panel: TerminalPanel) -> None:
    board.session.kill("httpd", settle=False)
    time = board.session.world.time
    send(panel.panes[0], "submit", text="")
    assert board.session.world.time == time


def test_completion_counts_utf16_code_units(panel: TerminalPanel) -> None:
    reply = send(panel.panes[0], "complete", line="echo 𠮷; crm_mo -1", cursor=15)["completion"]
    assert (reply["line"], reply["cursor"]) == ("echo 𠮷; crm_mon -1", 17)


def test_request_gets_reply_even_if_handler_raises(panel: TerminalPanel, monkeypatch: pytest.MonkeyPatch) -> None:
    pane = panel.panes[0]
    monkeypatch.setattr(pane.terminal, "clear", lambda: 1 / 0)
    with pytest.raises(ZeroDivisionError):
        send(pane, "clear", "request")
    assert pane.reply == {"id": "request"}


def test_repeated_request_is_answered_again_but_runs_once(panel: TerminalPanel) -> None:
    pane = panel.panes[0]
    send(pane, "submit", "first", text="hostname")
    send(pane, "submit", "from another page", text="true")
    for _ in range(2):
        with patch.object(pane, "send_state") as send_state:
            assert send(pane, "submit", "first", text="hostname") == {"id": "first"}
        send_state.assert_any_call(["text", "state", "reply"])
    assert pane.text.count("hostname") == 1


def test_state_type_declares_fields_of_every_mode() -> None:
    for mode in MODE_NAMES:
        assert get_type_hints(mode).items() <= get_type_hints(TerminalState).items()


@pytest.mark.slow
def test_editor_key_is_stable_until_editor_closes(board: Board, panel: TerminalPanel) -> None:
    pane = panel.panes[0]
    send(pane, "submit", text="crm configure edit")
    key, text = pane.state["key"], pane.state["text"]
    send(pane, "save", text=text + "nonsense\n")
    board.controller.refresh()
    assert pane.state["key"] == key
    assert "nonsense" in pane.state["error"]
    send(pane, "cancel")
    assert "key" not in pane.state
    send(pane, "submit", text="crm configure edit")
    assert pane.state["key"] != key


def test_watch_output_updates_with_clock_until_panel_is_disposed(board: Board, panel: TerminalPanel) -> None:
    pane = panel.panes[1]
    send(pane, "submit", text="watch date")
    first = pane.state["screen"]
    board.controller.tick(3)
    second = pane.state["screen"]
    dispose(panel.widget)
    board.controller.tick(3)
    assert first != second == pane.state["screen"]
