"""Tests for the Board's plots, and for the panel that shows and saves the other plots."""

import re
from base64 import b64decode
from unittest.mock import patch
from xml.etree.ElementTree import fromstring

import pytest

from hasim.lab import Board
from hasim.lab.panels.more_plots import KINDS
from tests.lab.board_inspection import iter_visible, request_plot


@pytest.mark.slow
@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("kind", KINDS)
def test_each_plot_can_be_chosen_and_saved(board: Board, kind: str) -> None:
    panel = board.view.panels.open("plots")
    panel.kind.value = kind
    assert re.match(r'<img alt="[^"]', panel.image.value)
    files = re.findall(r'download="(.*?)" href=".*?,(.*?)"', panel.links.value)
    signatures = {name: b64decode(data)[:4] for name, data in files}
    assert signatures == {f"hasim-{kind}-0s.png": b"\x89PNG", f"hasim-{kind}-0s.svg": b"<?xm"}


@pytest.mark.parametrize(
    ("width", "wanted", "shown"),
    [(676, "failcounts", ""), (283, "failcounts", "failcounts"), (676, "placement", "placement")],
)
def test_projector_gets_both_plots_if_they_fit(board: Board, width: int, wanted: str, shown: str) -> None:
    reply = request_plot(board, width=width, only=wanted)
    assert reply["only"] == shown
    assert (">Placement<" in reply["svg"]) == (shown != "failcounts")


def test_plots_update_after_each_step_and_undo(board: Board) -> None:
    before = request_plot(board)
    board.standby("node1")
    assert request_plot(board)["svg"] != before["svg"]
    board.undo()
    assert request_plot(board)["svg"] == before["svg"]


@pytest.mark.slow
def test_plots_are_rendered_only_on_request(board: Board) -> None:
    with patch("hasim.lab.panels.plots.render_moments") as render:
        board.standby("node1")
    render.assert_not_called()


@pytest.mark.slow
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


def read_followed(board: Board) -> str:
    return re.findall(r">(?:Fail count t|T)imeline: (\w+)<", request_plot(board)["svg"])[0]


@pytest.mark.slow
def test_timeline_adds_selected_member_to_failed_one(board: Board) -> None:
    assert read_followed(board) == "httpd"
    board.kill("vip")
    assert read_followed(board) == "vip"
    version = board.view.plots.widget.version
    board.view.open_menu("resource:httpd@node1")
    assert board.view.plots.widget.version > version
    assert read_followed(board) == "web"
    assert "vip node1" in request_plot(board)["svg"]


@pytest.mark.slow
def test_page_follows_the_diagram_unless_one_is_chosen(board: Board) -> None:
    for _ in range(11):
        board.kill("httpd")
        board.cleanup("httpd")
    (latest,) = request_plot(board)["pages"]
    (earlier,) = request_plot(board, page=1)["pages"]
    assert earlier["moments"] == latest["moments"]
    assert len(earlier["columns"]) + len(latest["columns"]) == 22
    assert [column["last_ms"] is None for column in (earlier["columns"][-1], latest["columns"][-1])] == [False, True]

    board.view.animator.seek(board.session, time=earlier["columns"][0]["last_ms"])
    reply, data = request_plot(board), board.view.cluster_widget.view_data
    index = len(data["frames"]) + data["position"]
    assert [page["columns"] for page in reply["pages"] if index in page["moments"]] == [earlier["columns"]]
    gids = {
        each.get("data-gid"): "".join(each.itertext()).strip() for each in iter_visible(fromstring(reply["svg"]), index)
    }
    assert gids["current-count:httpd@node1"] == "1 of 3"
    assert gids["page:0"] == f"{len(latest['columns'])} later steps ›"
