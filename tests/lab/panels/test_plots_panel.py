"""Tests that the Plots tab shows the selected plot for the current state and can save it to a file."""

from base64 import b64decode
from unittest.mock import patch

import pytest
from matplotlib.figure import Figure

from hasim.i18n import LANGUAGES
from hasim.lab import Board
from hasim.plotting.accessor import PLOT_KINDS
from hasim.session import Session
from tests.lab.board_inspection import request_plot


@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize("kind", PLOT_KINDS)
def test_each_plot_can_be_chosen_and_has_alternative_text(start: Session, kind: str, lang: str) -> None:
    board = Board(start.fork(""), lang=lang)
    board.view.plots._kind.value = kind
    ax = getattr(board.session.plot, kind)(Figure().add_subplot(), lang=lang)
    assert request_plot(board)["alt"] == ax.get_label()


def test_plot_updates_after_each_step_and_undo(board: Board) -> None:
    board.view.plots._kind.value = "scores"
    before = request_plot(board)
    board.standby("node1")
    assert request_plot(board)["src"] != before["src"]
    board.undo()
    assert request_plot(board)["src"] == before["src"]


def test_plot_is_rendered_only_on_request(board: Board) -> None:
    with patch.object(board.view.plots, "_render") as render:
        board.standby("node1")
    render.assert_not_called()


def test_past_transition_can_be_chosen(board: Board) -> None:
    for _ in range(3):
        board.kill("httpd", "node1")
    board.view.plots._kind.value = "transition"
    number = board.view.plots._transition
    last, first = number.options[1][1], number.options[-1][1]
    assert number.label == "current or latest"
    assert last > first
    number.value = first
    alt = request_plot(board)["alt"]
    assert f" {first}" in alt
    assert "node2" not in alt
    board.undo()
    assert all(last != each for _, each in number.options)


@pytest.mark.parametrize(("file_format", "signature"), [("png", b"\x89PNG"), ("svg", b"<?xml")])
def test_plot_can_be_saved(board: Board, file_format: str, signature: bytes) -> None:
    with patch.object(board.view.plots.plot, "send") as send:
        board.view.plots._save(file_format)
    (message,) = send.call_args.args
    assert message["download"] == f"hasim-overview-0s.{file_format}"
    assert b64decode(message["src"].partition(",")[2]).startswith(signature)
