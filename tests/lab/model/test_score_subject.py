"""Tests that the diagram shows scores only on request, or in the lesson that teaches them."""

import pytest

from hasim import Session
from hasim.lab import Board, start_lesson

pytestmark = pytest.mark.slow


def get_title(board: Board) -> str:
    return str((board.view.cluster_widget.scores or {}).get("title", ""))


def test_scores_are_shown_only_on_request(board: Board) -> None:
    board.move("web", "node2")
    board.view.open_menu("resource:vip@node1")
    assert get_title(board) == ""
    for title in ("Score of web", ""):
        board.view.run_menu_item("resource:vip@node1", "scores")
        assert get_title(board) == title


def test_lesson_on_scores_shows_them_for_each_new_constraint() -> None:
    _, board = start_lesson(5, lang="en")
    board.move("app", "node3")
    assert get_title(board) == "Score of app"


def test_scores_do_not_reveal_a_hidden_result() -> None:
    board = Board(Session("tutorial"), autosave=False)
    board.controller.scored = "vip"
    before = board.view.cluster_widget.scores
    board.controller.hidden = True
    board.standby("node1")
    board.controller.scored = "web"
    assert board.view.cluster_widget.scores == before
    board.controller.hidden = False
    assert board.view.cluster_widget.scores["nodes"]["node1"]["negative"]
