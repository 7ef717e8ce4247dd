"""Tests for the animation data that is sent to the cluster view."""

import gc
import subprocess
import sys
from typing import Any

import pytest

from hasim.i18n import translate
from hasim.lab import Board
from hasim.lab.model.user_actions import create_run_action
from hasim.lab.widgets import cluster_view
from hasim.session import Session
from hasim.views.diagram.serialize import describe_outage
from tests.lab.board_inspection import get_items, request_plot
from tests.support import ROOT

pytestmark = pytest.mark.slow


def test_first_frame_of_long_command_shows_initial_state(board: Board) -> None:
    sent: list[dict[str, Any]] = []
    board.view.cluster_widget.observe(lambda change: sent.append(change["new"]), "view_data")
    board.controller.run_in_terminal(lambda: print(board.session.run("node1", "crm node standby node1; sleep 60")))
    first, complete = sent
    assert first["incomplete"]
    assert [frame["time"] for frame in first["frames"]] == [complete["frames"][0]["time"]]
    assert gc.isenabled()


@pytest.mark.parametrize("last_verb", ["online", "standby"])
def test_opened_session_shows_the_moves_of_its_last_step(board: Board, last_verb: str) -> None:
    board.standby("node1")
    if last_verb == "standby":
        board.online("node1")
    getattr(board, last_verb)("node1" if last_verb == "online" else "node2")
    left = board.view.cluster_widget.view_data
    assert left["moved"] == ({"vip": "node2", "httpd": "node2"} if last_verb == "standby" else {})
    reopened = Board(Session("tutorial"), autosave=False)
    reopened.controller.open(Session.loads(board.session.dumps()))
    shown = reopened.view.cluster_widget.view_data
    assert (shown["moved"], shown["summary"]) == (left["moved"], left["summary"])
    assert shown["skip_animation"]


@pytest.mark.parametrize("last_command", ["pkill -9 httpd", "poweroff -f", ""])
def test_session_opened_before_the_first_view_shows_only_its_last_step(board: Board, last_command: str) -> None:
    for _ in range(3):
        board.kill("httpd", "node1")
    if last_command:
        board.controller.run_in_terminal(lambda: print(board.session.run("node2", last_command)))
    else:
        board.power("node2", on=False)
    left = board.view.cluster_widget.view_data
    widget = cluster_view.ClusterWidget()
    animator = cluster_view.ClusterAnimator(widget, "en")
    animator.show_as_opened()
    animator.show(Session.loads(board.session.dumps()), "tutorial")
    assert (widget.view_data["moved"], widget.view_data["summary"]) == (left["moved"], left["summary"])


def test_step_is_animated_and_undo_is_not(board: Board) -> None:
    assert board.view.cluster_widget.view_data["skip_animation"]
    board.kill("httpd", "node1")
    shown = board.view.cluster_widget.view_data
    assert not shown["skip_animation"]
    assert not shown["incomplete"]
    assert shown["frames"][0]["nodes"] != shown["frames"][-1]["nodes"]
    assert "httpd failed on node1" in shown["summary"]
    board.undo()
    assert board.view.cluster_widget.view_data["skip_animation"]
    assert len(board.view.cluster_widget.view_data["frames"]) == 1
    board.redo()
    assert board.view.cluster_widget.view_data["frames"] == shown["frames"]


def test_query_keeps_caption_until_the_cluster_changes(board: Board) -> None:
    board.kill("httpd", "node1")
    caption = board.view.cluster_widget.view_data["summary"]
    for command in ("crm_mon -1", "crm configure show"):
        board.controller.run_in_terminal(lambda command=command: print(board.session.run("node1", command)))
        assert board.view.cluster_widget.view_data["summary"] == caption != ""
    board.controller.run_in_terminal(lambda: print(board.session.run("node1", "rm /var/www/html/index.html")))
    assert board.view.cluster_widget.view_data["summary"] != caption


def test_query_keeps_events_of_previous_step_until_it_is_undone(board: Board) -> None:
    def list_events() -> list[str]:
        return [event["text"] for frame in board.view.cluster_widget.view_data["frames"] for event in frame["events"]]

    def query() -> None:
        board.controller.run_actions(create_run_action("node1", "crm_mon -1"))

    board.kill("httpd", "node1")
    events = list_events()
    for _ in range(2):
        query()
        assert list_events() == events != []
        assert board.view.cluster_widget.view_data["skip_animation"]
    for _ in range(3):
        board.undo()
    query()
    assert list_events() == []


def test_first_frame_is_sent_before_animation_is_complete(board: Board) -> None:
    seen: list[tuple[int, bool, str]] = []

    def follow(event: dict[str, object]) -> None:
        shown = board.view.cluster_widget.view_data
        seen.append((shown["number"], shown["incomplete"], shown["frames"][0]["text"]))

    board.view.cluster_widget.observe(follow, "view_data")
    board.kill("httpd", "node1")
    (number, is_partial, text), (again, more, same) = seen
    assert (is_partial, more) == (True, False)
    assert number == again
    assert text == same != ""


def test_animation_error_is_shown_and_step_still_completes(start: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    board = Board(start.fork(""))

    def broken(*_: object) -> None:
        raise RuntimeError("rendering failed")

    with monkeypatch.context() as patch:
        patch.setattr(cluster_view, "build_animation", broken)
        board.standby("node1")
        assert "rendering failed" in board.view.cluster_widget.view_data["placeholder"]
        assert board.session.running()["httpd"] == ["node2"]
    board.undo()
    assert "httpd" in get_items(board)["node1"]


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_headline_reports_outage_after_query_and_undo(start: Session, lang: str) -> None:
    board = Board(start.fork(""), lang=lang)
    assert board.view.cluster_widget.view_data["labels"]["hint"] == translate("diagram.hint", lang)
    for node in ("node1", "node2"):
        for _ in range(3):
            board.kill("httpd", node)
    outage = describe_outage(board.view.animator.animation.frames[-1].view, lang, board.session.world)
    caption = board.view.cluster_widget.view_data["summary"]
    board.controller.run_in_terminal(lambda: print(board.session.run("node1", "crm_mon -1")))
    shown = board.view.cluster_widget.view_data
    assert (shown["summary"], shown["frames"][-1]["text"]) == (caption, "")
    board.cleanup("httpd")
    board.undo()
    assert (board.view.cluster_widget.view_data["summary"], board.view.cluster_widget.view_data["labels"]["hint"]) == (
        "",
        outage,
    )


def test_plot_does_not_reveal_hidden_steps(board: Board) -> None:
    before = request_plot(board)
    board.hidden = True
    board.standby("node1")
    assert request_plot(board)["svg"] == before["svg"]
    board.hidden = False
    assert "httpd runs on node2" in request_plot(board)["alt"]


WITHOUT_LIBRARIES = """
import sys
from IPython.core.interactiveshell import InteractiveShell
from IPython.utils.capture import capture_output
from hasim.export.report import render_report
from hasim.lab.libraries import LIBRARIES, get_plot_status
from hasim.lab import Board
from hasim.session import Session
from tests.lab.board_inspection import request_plot

shell = InteractiveShell.instance()
board = shell.user_ns["board"] = Board(Session("tutorial"), autosave=False)
assert not sys.modules.keys() & {*LIBRARIES, "jinja2"}
sys.modules.update(dict.fromkeys(LIBRARIES))
status = get_plot_status("en")
with capture_output() as captured:
    shell.run_cell("board.kill('httpd', 'node1')")
(output,) = captured.outputs
assert "httpd failed" in output.data["text/html"] and status in output.data["text/html"]
assert request_plot(board)["status"] == status
from hasim.lab.panels.registry import PANEL_CLASSES
for name in PANEL_CLASSES:
    board.view.panels.open(name).refresh()
assert board.view.panels.open("plots").links.value == ""
assert "httpd on node1: 0" in render_report(board.session)
"""


def test_board_works_without_plotting_libraries() -> None:
    subprocess.run([sys.executable, "-c", WITHOUT_LIBRARIES], check=True, cwd=ROOT)


def test_first_frame_of_a_reverted_step_is_replaced(board: Board) -> None:
    animator, interrupted = board.view.animator, board.session.fork()
    interrupted.fault("power-off", node="node1")
    animator.show_first_frame(interrupted, "session")
    assert board.view.cluster_widget.view_data["incomplete"]
    animator.show(board.session, "session")
    assert not board.view.cluster_widget.view_data["incomplete"]
