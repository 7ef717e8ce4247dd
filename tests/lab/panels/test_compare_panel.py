"""Tests for comparing two branches."""

import sys
from unittest.mock import patch

import pytest

from hasim.i18n import LANGUAGES
from hasim.lab import Board
from hasim.lab.libraries import get_plot_status
from hasim.lab.model.session_diff import collect_statements, diff_sessions
from hasim.plotting.placement import plot_placement
from hasim.session import Session

INTERVENTIONS = (
    ("placement", [{"at": "node1", "run": "crm node standby node1"}, {"settle": True}]),
    ("fail-count", [{"at": "node1", "run": "kill -9 $(cat /var/run/httpd/httpd.pid)"}, {"settle": True}]),
    ("network", [{"fault": "unreachable", "node": "node1", "host": "192.168.0.1"}]),
    ("node", [{"fault": "power-off", "node": "node2"}]),
    ("configuration", [{"at": "node1", "run": "crm configure property no-quorum-policy=stop"}]),
    ("ban", [{"at": "node1", "run": "crm resource ban web node2"}]),
)


def test_identical_sessions_have_no_differences(start: Session) -> None:
    assert diff_sessions(start, start, "en") == []
    assert diff_sessions(start, start.fork("twin"), "en") == []


@pytest.mark.parametrize(("kind", "interventions"), INTERVENTIONS, ids=[kind for kind, _ in INTERVENTIONS])
def test_change_is_detected_symmetrically(start: Session, kind: str, interventions: list[dict[str, object]]) -> None:
    other = start.fork("other")
    for intervention in interventions:
        other.apply(intervention)
    found = diff_sessions(start, other, "en")
    assert kind in [each.kind for each in found]
    assert all(each.here != each.there for each in found)
    turned = diff_sessions(other, start, "en")
    assert {(each.kind, each.what, each.there, each.here) for each in turned} == {
        (each.kind, each.what, each.here, each.there) for each in found
    }


def test_configuration_difference_uses_crm_syntax(start: Session) -> None:
    other = start.fork("other")
    other.run("node1", "crm configure property no-quorum-policy=stop")
    (found,) = [each for each in diff_sessions(start, other, "en") if each.kind == "configuration"]
    shown = other.run("node1", "crm configure show").stdout
    assert "no-quorum-policy=stop" in found.there
    assert "no-quorum-policy=stop" not in found.here
    assert all(name in shown for name in collect_statements(other) if name != "cib-bootstrap-options")


@pytest.mark.parametrize("lang", LANGUAGES)
def test_panel_highlights_differences_between_branches(start: Session, lang: str) -> None:
    board = Board(start.fork(""), lang=lang)
    board.controller.fork_branch("what if")
    board.standby("node1")
    with patch("hasim.plotting.placement.plot_placement", wraps=plot_placement) as plot:
        panel = board.view.panels.open("compare")
    first = board.controller.branches.names[0]
    assert (panel._left.value, panel._right.value) == (first, "what if")
    html = panel._shown.value
    assert html.count("<img alt=") == 2
    assert {"node:node1", "resource:httpd@node1", "resource:httpd@node2"} <= plot.call_args.kwargs["highlight"]
    assert html.count("<tr>") == 1 + len(diff_sessions(board.controller.branches.sessions[first], board.session, lang))
    with patch("hasim.plotting.placement.plot_placement", wraps=plot_placement) as plot:
        board.undo()
    assert not plot.call_args.kwargs["highlight"]


def test_comparison_falls_back_to_text_without_matplotlib(board: Board, monkeypatch: pytest.MonkeyPatch) -> None:
    board.controller.fork_branch("other")
    monkeypatch.setitem(sys.modules, "matplotlib", None)
    html = board.view.panels.open("compare")._shown.value
    assert html.count(get_plot_status("en")) == 1
    assert "httpd runs on node1" in html


def test_single_branch_shows_notice(board: Board) -> None:
    assert "only one branch" in board.view.panels.open("compare")._shown.value


def test_branches_are_renamed_and_deleted(board: Board) -> None:
    first = board.session
    board.controller.fork_branch("one")
    board.controller.rename_branch("two")
    assert board.controller.branches.names == ("main", "two")
    assert board.session.name == "two"
    for name, why in (("main", "already"), (" ", "Enter a name for the branch")):
        board.controller.rename_branch(name)
        assert why in board.controller.outcome.error
    board.standby("node1")
    board.controller.delete_branch()
    assert board.controller.branches.names == ("main",)
    assert board.session is first
    board.controller.delete_branch()
    assert "only branch" in board.controller.outcome.error
