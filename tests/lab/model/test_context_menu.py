"""Tests for the context menu items of the diagram."""

import re

import pytest

from hasim.i18n import LANGUAGES
from hasim.lab import Board
from hasim.lab.model.context_menu import list_menu_items
from hasim.session import Session
from hasim.views.cluster import Selection
from tests.lab.board_inspection import get_selectable


def keys(board: Board, selection: str) -> list[str]:
    return [item.key for item in list_menu_items(board.controller, Selection.parse(selection))]


@pytest.mark.slow
def test_node_menu_depends_on_node_state(board: Board) -> None:
    assert keys(board, "node:node1") == [
        "kill:httpd",
        "kill:vip",
        "kill:ping",
        "kill-corosync",
        "freeze",
        "standby",
        "reboot",
        "power-off",
        "broken",
        "unplug",
        "why",
    ]
    board.view.run_menu_item("node:node1", "standby")
    board.view.run_menu_item("node:node1", "unplug")
    assert keys(board, "node:node1") == [
        "kill-corosync",
        "freeze",
        "online",
        "reboot",
        "power-off",
        "broken",
        "plug",
        "why",
    ]
    board.view.run_menu_item("node:node1", "power-off")
    assert keys(board, "node:node1") == ["power-on", "plug", "why"]
    board.view.run_menu_item("node:node1", "plug")
    assert keys(board, "node:node1") == ["power-on", "why"]


@pytest.mark.slow
def test_resource_menu_offers_unmove_only_after_move(board: Board) -> None:
    expected = ["why", "kill:httpd", "fail-stop", "cleanup:node1", "move:node2", "ban", "stop", "scores"]
    assert keys(board, "resource:httpd@node1") == expected
    board.view.run_menu_item("resource:httpd@node1", "move:node2")
    board.view.run_menu_item("resource:httpd@node1", "force:node2")
    assert board.session.running()["httpd"] == ["node2"]
    assert "unmove" in keys(board, "resource:httpd@node2")
    board.view.run_menu_item("resource:httpd@node2", "unmove")
    assert "unmove" not in keys(board, "resource:httpd@node2")


@pytest.mark.slow
@pytest.mark.parametrize("command", ["crm resource unmanage httpd", "crm maintenance on", "true"])
def test_cleanup_says_that_it_found_nothing_only_if_no_fail_count_fell(board: Board, command: str) -> None:
    board.kill("httpd")
    board.session.run("node1", command)
    board.cleanup("httpd")
    assert board.session.fail_count("httpd", "node1") == 0
    assert not re.search("no recorded failures|Nothing changed", board.caption)
    board.cleanup("httpd")
    assert "no recorded failures" in board.caption


@pytest.mark.slow
def test_cleanup_acts_on_the_chosen_node(board: Board) -> None:
    for _ in range(4):
        board.kill("httpd")
    offered = [key for key in keys(board, "resource:httpd@node2") if "cleanup" in key]
    assert offered == ["cleanup:node2", "cleanup:node1", "cleanup"]
    for key, counts in zip(offered, ([3, 0], [0, 1], [0, 0]), strict=True):
        board.view.run_menu_item("resource:httpd@node2", key)
        assert [board.session.fail_count("httpd", node) for node in board.session.nodes] == counts
        board.undo()


@pytest.mark.slow
def test_maintenance_mode_is_switched_and_drawn(board: Board) -> None:
    for options in (["maintenance-mode=true"], []):
        board.view.run_menu_item("overflow", "maintenance")
        settings = board.view.cluster_widget.view_data["frames"][-1]["settings"]
        assert [setting["option"] for setting in settings] == options


@pytest.mark.slow
def test_link_and_host_faults_can_be_injected_and_repaired(board: Board) -> None:
    for selection, broken, repair in (
        ("link:node1|node2", "cut", "heal"),
        ("link:node1|192.168.0.1", "unreachable:node1", "reachable:node1"),
        ("host:192.168.0.1", "host-down", "host-up"),
    ):
        before = board.session.world.network
        board.view.run_menu_item(selection, broken)
        assert board.session.world.network != before, selection
        board.view.run_menu_item(selection, repair)
        assert board.session.world.network.cuts == before.cuts, selection
        assert board.session.world.network.unreachable == before.unreachable, selection
        assert board.session.world.network.down == before.down, selection


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize("lang", LANGUAGES)
def test_every_menu_item_runs_without_error(start: Session, lang: str) -> None:
    board = Board(start.fork(""), lang=lang)
    found = get_selectable(board)
    assert {Selection.parse(selection).kind for selection in found} == {"node", "resource", "host"}
    for selection in (*found, "link:node1|node2"):
        for key in keys(board, selection):
            board.view.run_menu_item(selection, key)
            assert board.controller.outcome.error == "", (selection, key)
            board.controller.seek(0)


@pytest.mark.slow
def test_stopped_resource_offers_explanation(board: Board) -> None:
    board.view.run_menu_item("host:192.168.0.1", "host-down")
    assert "resource:httpd" in get_selectable(board)
    assert keys(board, "resource:httpd")[0] == "why"


def test_stale_menu_item_is_ignored(board: Board) -> None:
    board.view.run_menu_item("node:node1", "power-on")
    board.view.run_menu_item("resource:nothing@node1", "why")
    assert board.session.history == ()


def test_invalid_selection_shows_error(board: Board) -> None:
    board.view._handle_input({"selection": "nonsense"})
    assert "nonsense" in board.controller.outcome.error


def test_selection_string_round_trips() -> None:
    for text in ("node:node1", "resource:httpd@node1", "resource:httpd", "host:10.0.0.1", "link:a|b"):
        assert str(Selection.parse(text)) == text
