"""Tests for the Board's plots, and for the panel that shows and saves the other plots."""

import re
from base64 import b64decode
from unittest.mock import patch

import pytest

from hasim.lab import Board
from hasim.lab.panels.more_plots import KINDS
from tests.lab.board_inspection import request_plot


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("kind", KINDS)
def test_each_plot_can_be_chosen_and_saved(board: Board, kind: str) -> None:
    panel = board.view.panels.open("plots")
    panel.kind.value = kind
    assert re.match(r'<img alt="[^"]', panel.image.value)
    files = re.findall(r'download="(.*?)" href=".*?,(.*?)"', panel.links.value)
    signatures = {name: b64decode(data)[:4] for name, data in files}
    assert signatures == {f"hasim-{kind}-0s.png": b"\x89PNG", f"hasim-{kind}-0s.svg": b"<?xm"}


def test_plots_update_after_each_step_and_undo(board: Board) -> None:
    before = request_plot(board)
    board.standby("node1")
    assert request_plot(board)["svg"] != before["svg"]
    board.undo()
    assert request_plot(board)["svg"] == before["svg"]


def test_plots_are_rendered_only_on_request(board: Board) -> None:
    with patch("hasim.lab.panels.plots.render_moments") as render:
        board.standby("node1")
    render.assert_not_called()


def test_past_transition_can_be_chosen(board: Board) -> None:
    for _ in range(3):
        board.kill("httpd", "node1")
    panel = board.view.panels.open("plots")
    panel.kind.value = "transition"
    assert panel.transition.label == "current or latest"
    panel.transition.value = first = panel.transition.options[-1][1]
    alt = panel.image.value.partition("src=")[0]
    assert f" {first}" in alt
    assert "node2" not in alt
