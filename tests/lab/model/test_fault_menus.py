"""Tests for the menu items that reboot, freeze, kill, and confirm fencing, from the click to the explanation."""

from functools import cache

import pytest

from hasim.i18n import LANGUAGES
from hasim.lab import Board, open_playground
from hasim.lab.model.caption_answer import explain_caption
from hasim.lab.model.context_menu import MenuItem, list_menu_items
from hasim.session import Session
from hasim.views.captions.headline import build_headline
from hasim.views.cluster import Selection
from tests.lab.board_inspection import get_selectable
from tests.support.caption_oracle import check_narration

pytestmark = pytest.mark.slow

SWITCH = "host:192.168.0.250"
QUORUM_DEVICE = "host:192.168.0.252"
MAX_PROJECTOR_ITEMS = 13
"""How many items a menu shows without scrolling in projector mode at 1280x720."""


def create_board(*, fencing: bool, nodes: int = 2) -> Board:
    return Board(_build_origin(fencing=fencing, nodes=nodes).fork(), autosave=False)


@cache
def _build_origin(*, fencing: bool, nodes: int) -> Session:
    session = Session("tutorial", nodes=[f"node{number + 1}" for number in range(nodes)])
    session.configure(fencing=fencing, no_quorum_policy="stop")
    return session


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


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("selection", "key", "cause"),
    [
        ("node:node1", "freeze", "Corosync froze on node1"),
        ("node:node1", "kill-corosync", "corosync crashed on node1"),
        ("resource:httpd@node1", "fail-stop", "httpd froze on node1"),
    ],
)
def test_hang_or_crash_leads_to_fencing_and_is_undone_in_one_step(selection: str, key: str, cause: str) -> None:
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
    assert get_items(board, "node:node1").keys().isdisjoint({"confirm-fenced", "reboot"})
    caption, _ = click(board, "node:node1", "resume")
    assert len(board.session.running()["httpd"]) == 1
    assert caption.startswith("Corosync resumed on node1. node1 joined")


def test_failed_stop_blocks_without_fencing_until_resume_and_cleanup() -> None:
    board = create_board(fencing=False)
    caption, _ = click(board, "resource:httpd@node1", "fail-stop")
    assert "httpd is blocked" in caption
    caption, _ = click(board, "resource:httpd@node1", "resume")
    assert caption.startswith("httpd resumed on node1")
    click(board, "resource:httpd@node1", "cleanup:node1")
    assert board.session.running()["httpd"] == ["node1"]


def test_only_a_web_server_can_be_made_to_fail_its_stop() -> None:
    assert "fail-stop" not in get_items(create_board(fencing=False), "resource:vip@node1")


@pytest.mark.exhaustive(sample=1)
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


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("selection", "key"), [("node:node1", "freeze"), ("resource:httpd@node1", "fail-stop")])
def test_false_confirmation_is_warned_about_and_blamed(selection: str, key: str) -> None:
    board = create_board(fencing=True)
    click(board, SWITCH, "host-down")
    click(board, selection, key)
    assert "node1 is still running" in get_items(board, "node:node1")["confirm-fenced"].warning
    _, answer = click(board, "node:node1", "confirm-fenced:accept")
    assert board.session.running()["vip"] == ["node1", "node2"]
    assert "node1 was still running" in answer


def test_killed_corosync_leaves_the_service_running_twice_without_fencing() -> None:
    board = create_board(fencing=False)
    caption, _ = click(board, "node:node1", "kill-corosync")
    assert board.session.running()["httpd"] == ["node1", "node2"]
    assert "running on node1 and node2 at once" in caption
    assert "kill-corosync" not in get_items(board, "node:node1")


@pytest.mark.parametrize("state", ["online", "standby"])
def test_rebooted_node_returns_without_being_fenced(state: str) -> None:
    board = create_board(fencing=True)
    if state == "standby":
        click(board, "node:node1", "standby")
    before = board.session.world
    caption, _ = click(board, "node:node1", "reboot")
    assert board.controller.outcome.lines == ["[root@node1 ~]# reboot"]
    assert (board.session.get_node_state("node1"), board.session.running()["httpd"]) == (state, ["node2"])
    assert caption.startswith("node1 was rebooted")
    assert "fenced" not in caption
    board.undo()
    assert board.session.world is before


@pytest.mark.parametrize("nodes", [2, 3, 4, 5])
def test_node_menu_fits_on_a_projector_and_can_cut_a_link(nodes: int) -> None:
    board = create_board(fencing=False, nodes=nodes)
    assert len(get_items(board, "node:node1")) <= MAX_PROJECTOR_ITEMS
    board.view.run_menu_item("node:node1", f"cut:node{nodes}")
    assert bool(board.session.world.network.cuts) == (nodes > 2)


def test_quorum_device_gives_quorum_to_one_side_of_a_cut_link() -> None:
    board = open_playground("qdevice", lang="en").board
    board.view.run_menu_item("host:192.168.0.250", "host-down")  # Without fencing, both sides stay up.
    board.view.run_menu_item("link:node1|node2", "cut")
    assert [board.session.has_quorum(node) for node in board.session.nodes] == [True, False]
    board.controller.seek(0)
    board.view.run_menu_item("link:node1|node2", "cut")
    assert (board.session.get_node_state("node2"), board.session.running()["httpd"]) == ("off", ["node1"])


def test_lost_quorum_device_stops_the_service_only_after_a_second_failure() -> None:
    board = open_playground("qdevice", lang="en").board
    caption, _ = click(board, QUORUM_DEVICE, "host-down")
    assert "No resources moved" in caption
    assert board.session.running()["httpd"] == ["node1"]
    caption, answer = click(board, "node:node2", "power-off")
    assert board.session.running()["httpd"] == []
    assert "node1 lost quorum" in caption
    assert "1 of 3 votes" in answer
