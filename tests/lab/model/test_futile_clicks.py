"""Tests for the caption of a click that changes nothing."""

import random

import pytest

from hasim import Session
from hasim.lab import Board
from hasim.lab.model.context_menu import list_menu_items
from hasim.views.cluster import Selection
from tests.lab.model.test_caption_answer import ON_FAIL_STANDBY, click_why, create_board

pytestmark = pytest.mark.slow

GATEWAY = "192.168.0.1"
POWER_SWITCH = "192.168.0.250"


def test_online_after_a_failure_names_the_failure() -> None:
    board = create_board(ON_FAIL_STANDBY)
    board.kill("httpd")
    board.view.run_menu_item("node:node1", "online")
    assert board.view.animator.caption == "Nothing changed. A failure put node1 in standby."
    assert "on-fail=standby" in click_why(board)


def test_repeated_move_names_what_holds_the_resource() -> None:
    board = create_board()
    for _ in range(2):
        board.controller.move("web", "node2")
    assert board.view.animator.caption == "Nothing changed. web is held on node1 by stickiness."


def test_command_that_only_reads_keeps_the_caption() -> None:
    board = create_board("pkill -9 httpd", "crm_mon -1")
    assert board.view.animator.caption.startswith("httpd failed")


def test_fence_device_that_returns_too_late_is_not_blamed() -> None:
    session = Session("tutorial")
    session.configure(fencing=True)
    board = Board(session, autosave=False)
    board.fault("host-down", host=POWER_SWITCH)
    board.power("node1", on=False)
    board.controller.wait(900)
    board.fault("host-up", host=POWER_SWITCH)
    assert not session.running()["httpd"]
    assert board.view.animator.caption.endswith("unless node1 is fenced. The cluster has stopped retrying for now.")


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("seed", range(20))
def test_caption_agrees_with_whether_a_click_changed_anything(seed: int) -> None:
    choose = random.Random(seed).choice
    board = create_board()
    for _ in range(8):
        pick = choose(["node:node1", "node:node2", f"host:{GATEWAY}", "resource:httpd"])
        items = list_menu_items(board.controller, Selection.parse(pick))
        keys = [item.key for item in items if not item.submenu and item.key not in ("why", "scores")]
        if not keys:
            continue
        before = board.session.running()
        board.view.run_menu_item(pick, choose(keys))
        caption = board.view.animator.caption
        if board.session.running() == before:
            assert caption
        else:
            assert not caption.startswith("Nothing changed")
