"""Tests that the diagram shows scores only for the selected resource."""

from hasim import Session
from hasim.lab import Board


def get_title(board: Board) -> str:
    return str((board.view.cluster_widget.scores or {}).get("title", ""))


def test_scores_follow_selection_until_hidden() -> None:
    board = Board(Session("tutorial"), autosave=False)
    board.kill("httpd")
    assert get_title(board) == ""
    board.view.open_menu("resource:httpd@node1")
    assert get_title(board) == "Score of httpd"
    board.view.open_menu("resource:vip@node1")
    assert board.controller.selected == "vip"
    board.controller.selected = "web"
    assert get_title(board) == "Score of web"
    board.view.cluster_widget.scores = None  # Simulate the front end hiding the scores.
    board.kill("httpd")
    assert get_title(board) == ""


def test_scores_are_shown_for_new_constraint_until_it_is_removed() -> None:
    board = Board(Session("tutorial"), autosave=False)
    board.move("web", "node2")
    assert get_title(board) == "Score of web"
    board.unmove("web")
    assert get_title(board) == ""


def test_scores_do_not_reveal_a_hidden_result() -> None:
    board = Board(Session("tutorial"), autosave=False)
    board.controller.selected = "vip"
    before = board.view.cluster_widget.scores
    board.controller.hidden = True
    board.standby("node1")
    board.controller.selected = "web"
    assert board.view.cluster_widget.scores == before
    board.controller.hidden = False
    assert board.view.cluster_widget.scores["nodes"]["node1"]["negative"]
