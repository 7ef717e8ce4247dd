"""Tests for the menu items that freeze programs and confirm fencing, from the click to the explanation."""

import pytest

from hasim.i18n import LANGUAGES
from hasim.lab import Board
from hasim.lab.model.caption_answer import explain_caption
from hasim.lab.model.context_menu import MenuItem, list_menu_items
from hasim.session import Session
from hasim.views.captions.headline import build_headline
from hasim.views.cluster import Selection
from tests.lab.board_inspection import get_selectable
from tests.support.caption_oracle import check_narration

pytestmark = pytest.mark.slow

SWITCH = "host:192.168.0.250"


def create_board(*, fencing: bool, nodes: int = 2) -> Board:
    session = Session("tutorial", nodes=[f"node{number + 1}" for number in range(nodes)])
    session.configure(fencing=fencing, no_quorum_policy="stop")
    return Board(session, autosave=False)


def get_items(board: Board, selection: str) -> dict[str, MenuItem]:
    return {item.key: item for item in list_menu_items(board.controller, Selection.parse(selection))}


def click(board: Board, selection: str, key: str) -> tuple[str, str]:
    """Choose an item of something that the diagram shows, and return the caption and its explanation."""
    session = board.session
    before, start = session.world, len(session.history)
    assert selection in get_selectable(board)
    board.view.run_menu_item(selection, key)
    assert not board.controller.outcome.error
    assert not board.controller.outcome.failed
    for lang in LANGUAGES:
        check_narration(before, session.history[start:], lang)
    steps = range(start, len(session.history))
    return build_headline(before, session.history[start:], "en"), explain_caption(session, steps, "en").text


@pytest.mark.parametrize(
    ("selection", "key", "cause"),
    [
        ("node:node1", "freeze", "Corosync froze on node1"),
        ("resource:httpd@node1", "fail-stop", "httpd froze on node1"),
    ],
)
def test_hang_leads_to_fencing_and_is_undone_in_one_step(selection: str, key: str, cause: str) -> None:
    board = create_board(fencing=True)
    before = board.session.world
    caption, answer = click(board, selection, key)
    assert board.session.running()["httpd"] == ["node2"]
    assert board.session.get_node_state("node1") == "off"
    assert caption.startswith(cause)
    assert f"because {cause}" in answer
    board.undo()
    assert board.session.world is before


def test_frozen_node_splits_the_brain_without_fencing_until_it_resumes() -> None:
    board = create_board(fencing=False, nodes=3)
    _, answer = click(board, "node:node1", "freeze")
    assert len(board.session.running()["httpd"]) == 2
    assert "Fencing is disabled" in answer
    assert "votes" not in answer  # Those of the frozen node are out of date.
    assert "confirm-fenced" not in get_items(board, "node:node1")
    caption, _ = click(board, "node:node1", "resume")
    assert len(board.session.running()["httpd"]) == 1
    assert caption.startswith("Corosync resumed on node1. node1 joined")


def test_failed_stop_blocks_without_fencing_until_resume_and_cleanup() -> None:
    board = create_board(fencing=False)
    caption, _ = click(board, "resource:httpd@node1", "fail-stop")
    assert "httpd is blocked" in caption
    caption, _ = click(board, "resource:httpd@node1", "resume")
    assert caption.startswith("httpd resumed on node1")
    click(board, "resource:httpd@node1", "cleanup")
    assert board.session.running()["httpd"] == ["node1"]


def test_only_a_web_server_can_be_made_to_fail_its_stop() -> None:
    assert "fail-stop" not in get_items(create_board(fencing=False), "resource:vip@node1")


@pytest.mark.parametrize(("tools", "command"), [("crm", "stonith_admin --confirm"), ("pcs", "pcs stonith confirm")])
def test_failed_fencing_is_reached_and_resolved_by_clicking(tools: str, command: str) -> None:
    board = create_board(fencing=True)
    board.controller.tools = tools
    click(board, SWITCH, "host-down")
    assert "confirm-fenced" not in get_items(board, "node:node1")
    click(board, "node:node1", "power-off")
    assert "still running" not in get_items(board, "node:node1")["confirm-fenced"].warning
    waiting = board.session.world
    for key in ("confirm-fenced", "confirm-fenced:cancel"):
        board.view.run_menu_item("node:node1", key)
    assert board.session.world is waiting
    assert board.session.running()["httpd"] == []
    click(board, "node:node1", "confirm-fenced:accept")
    assert f"[root@node2 ~]# {command} node1" in board.controller.outcome.lines[0]
    assert board.session.running()["httpd"] == ["node2"]
    assert "confirm-fenced" not in get_items(board, "node:node1")
    board.undo()
    assert board.session.world is waiting


@pytest.mark.parametrize(("selection", "key"), [("node:node1", "freeze"), ("resource:httpd@node1", "fail-stop")])
def test_false_confirmation_is_warned_about_and_blamed(selection: str, key: str) -> None:
    board = create_board(fencing=True)
    click(board, SWITCH, "host-down")
    click(board, selection, key)
    assert "node1 is still running" in get_items(board, "node:node1")["confirm-fenced"].warning
    _, answer = click(board, "node:node1", "confirm-fenced:accept")
    assert board.session.running()["vip"] == ["node1", "node2"]
    assert "node1 was still running" in answer
