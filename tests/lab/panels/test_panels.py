"""Tests for the Board's panels and for navigation in the history."""

import json

import pytest
from ipywidgets.widgets import widget

from hasim.i18n import LANGUAGES
from hasim.lab import Board, kernel
from hasim.lab.panels.registry import PANEL_CLASSES
from hasim.session import Session
from tests.lab.board_inspection import get_widget_states

pytestmark = pytest.mark.slow


def httpd(board: Board) -> list[str]:
    return board.session.running()["httpd"]


def test_slider_seeks_without_discarding_later_steps(board: Board) -> None:
    for _ in range(3):
        board.kill("httpd", "node1")
    slider = board.view.panels.open("inputs")._slider
    assert (slider.value, slider.max) == (6, 6)
    after = board.session.world
    slider.value = 2
    assert board.session.view().failcounts == {"httpd": {"node1": 1}}  # type: ignore[union-attr]
    assert (slider.value, slider.max) == (2, 6)
    slider.value = 6
    assert board.session.world is after


def test_branches_have_independent_undo_history(board: Board) -> None:
    main = board.session
    board.kill("httpd", "node1")
    board.kill("httpd", "node1")
    panel = board.view.panels.open("inputs")
    board.controller.seek(2)
    panel._name.value = "what if"
    panel._fork.click()
    assert board.controller.branches.names == ("main", "what if")
    assert kernel.get_session() is board.session is not main
    board.standby("node1")
    assert httpd(board) == ["node2"]
    board.undo()
    board.undo()
    assert board.session.history == ()
    board.view.panels.open("inputs")._branch.value = "main"
    assert board.session is main
    assert len(main.replay.redo_stack) == 2
    board.redo()
    assert board.session.view().failcounts == {"httpd": {"node1": 2}}  # type: ignore[union-attr]


@pytest.mark.parametrize(("name", "why"), [(" ", "Enter a name for the branch"), ("main", "already")])
def test_blank_or_duplicate_branch_name_is_rejected(board: Board, name: str, why: str) -> None:
    board.controller.fork_branch(name)
    assert why in board.controller.outcome.error
    assert board.controller.branches.names == ("main",)


def test_node_menu_cuts_and_heals_any_link_in_large_cluster() -> None:
    board = Board(Session("two-servers", nodes=["a", "b", "c"]))
    board.view.run_menu_item("node:a", "cut:c")
    assert board.session.world.network.cuts == {frozenset("ac")}
    board.view.run_menu_item("node:c", "heal:a")
    assert not board.session.world.network.cuts


def test_only_branch_cannot_be_deleted(board: Board) -> None:
    first = board.session
    board.controller.fork_branch("one")
    board.controller.delete_branch()
    assert (board.session, board.controller.branches.names) == (first, ("main",))
    board.controller.delete_branch()
    assert "only branch" in board.controller.outcome.error


@pytest.mark.parametrize(("key", "remaining"), [("inputs", ""), ("terminal", "terminal")])
def test_step_closes_a_panel_that_covers_the_plots(board: Board, key: str, remaining: str) -> None:
    board.view.panels.open(key)
    board.kill("httpd")
    assert board.controller.panel == remaining


def test_new_board_has_few_widget_models(start: Session) -> None:
    before = set(widget._instances)
    Board(start.fork(""))
    assert len(set(widget._instances) - before) <= 32


@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize("scenario", ["tutorial", "bare"])
def test_every_panel_opens_and_explains_its_disabled_controls(start: Session, lang: str, scenario: str) -> None:
    session = start.fork("") if scenario == "tutorial" else Session("bare", dialect="1.1")
    board = Board(session, lang=lang)
    disabled = []
    for key in PANEL_CLASSES:
        panel = board.view.panels.open(key)
        assert board.view.panels._pages[key].children == (panel.widget,), key
        disabled += [state for state in map(json.loads, get_widget_states(board)) if state.get("disabled")]
    assert disabled
    assert [state["description"] for state in disabled if not state["tooltip"]] == []


def test_actions_with_open_panel_create_no_widgets(board: Board) -> None:
    def click() -> None:
        board.standby("node1")
        board.undo()

    def count_new_widgets(key: str) -> int:
        """Return the number of widgets created by repeating an action and reopening the panel."""
        board.view.panels.open(key)
        click()
        before = len(widget._instances)
        click()
        board.controller.dismiss()
        board.view.panels.open(key)
        return len(widget._instances) - before

    assert dict.fromkeys(PANEL_CLASSES, 0) == {key: count_new_widgets(key) for key in PANEL_CLASSES}
