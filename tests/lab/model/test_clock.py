"""Tests for the Board's real-time clock."""

import asyncio
from collections.abc import Callable
from pathlib import Path

import pytest

from hasim.lab import Board
from hasim.lab.model import clock
from hasim.lab.notebook import CELL
from hasim.lab.widgets.cluster_view import ClusterAnimator, ClusterWidget
from hasim.session import Session

pytestmark = pytest.mark.slow

Wait = Callable[[Board, float], None]


@pytest.fixture
def wait(monkeypatch: pytest.MonkeyPatch) -> Wait:
    """A function that advances the mocked wall clock in ticks of half a second."""
    now = [0.0]
    monkeypatch.setattr(clock, "monotonic", lambda: now[0])
    monkeypatch.setattr(clock.RealTimeClock, "_start_task", lambda *_: None)

    def wait(board: Board, seconds: float) -> None:
        for _ in range(round(seconds * 2)):
            now[0] += 0.5
            if board.controller.clock_running:
                board.controller.clock.tick()

    return wait


def test_failure_is_detected_by_next_monitor(board: Board, wait: Wait) -> None:
    board.controller.toggle_clock()
    wait(board, 2)
    board.kill("httpd")
    assert board.controller.clock_running
    assert board.session.time < 3
    assert board.session.running()["httpd"] == []
    wait(board, 20)
    assert board.session.failcounts()["fail_count"].tolist() == [1]
    assert board.session.running()["httpd"] == ["node1"]
    assert [step.input.is_tick for step in board.session.history] == [True, False, True]


def test_diagram_shows_current_time_and_latest_headline(board: Board, wait: Wait) -> None:
    board.controller.toggle_clock()
    board.kill("httpd")
    headlines = []
    for _ in range(40):
        wait(board, 0.5)
        data, present = board.view.cluster_widget.view_data, board.view.cluster_widget.present
        frame = present["frame"] if present and present["number"] == data["number"] else data["frames"][-1]
        assert frame["time"] == board.session.world.time
        assert data["skip_animation"]
        assert not data["incomplete"]
        headlines.append(data["summary"])
    assert all("httpd" in headline for headline in headlines)
    assert headlines[0] != headlines[-1]
    board.controller.toggle_clock()
    assert board.view.cluster_widget.view_data["summary"] == headlines[-1]


@pytest.mark.parametrize("is_replaced", [False, True])
def test_diagram_follows_a_rewind_while_the_clock_runs(start: Session, is_replaced: bool) -> None:
    session, widget = start.fork(), ClusterWidget(board="board")
    animator = ClusterAnimator(widget, "en")
    session.wait(1)
    checkpoint = session.fork()
    session.wait(1)
    session.replay.tick(0.5)
    animator.show_present(session, "session")
    session.replay.tick(0.5)
    animator.show_present(session, "session")
    assert widget.present["frame"]["time"] == session.world.time
    if is_replaced:
        session = checkpoint
    while session.time > checkpoint.time:
        session.undo()
    animator.show_present(session, "session")
    assert widget.view_data["frames"][-1]["time"] == session.world.time
    assert widget.present is None


def test_diagram_shows_a_checkpoint_restored_while_the_clock_runs(board: Board, wait: Wait) -> None:
    checkpoint = board.session.fork()
    board.controller.toggle_clock()
    wait(board, 2)
    board.controller.restore(checkpoint)
    assert board.view.cluster_widget.view_data["frames"][-1]["time"] == board.session.world.time
    assert board.view.cluster_widget.present is None


def test_idle_ticks_do_not_refresh_or_save(start: Session, wait: Wait, tmp_path: Path) -> None:
    board = Board(start.fork(""), autosave=str(tmp_path))
    board.cleanup("httpd")
    board.controller.toggle_clock()
    (file,) = tmp_path.iterdir()
    revision, saved = board.controller.revision, file.read_text(encoding="utf-8")
    wait(board, 5)
    assert board.controller.ticks == 10
    assert (board.controller.revision, file.read_text(encoding="utf-8")) == (revision, saved)
    board.controller.toggle_clock()
    assert Session.load(file).time == board.session.time


def test_undo_reverts_the_last_command_and_pauses(board: Board, wait: Wait) -> None:
    board.controller.toggle_clock()
    wait(board, 1)
    board.kill("httpd")
    wait(board, 3)
    board.undo()
    assert (board.session.time, board.controller.clock_running) == (1, False)
    board.controller.toggle_clock()
    wait(board, 1)
    assert (board.session.time, board.session.replay.can_redo) == (2, False)
    board.session.undo()  # Bypass the Board, as a cell would.
    wait(board, 1)
    assert (board.session.replay.can_redo, board.controller.clock_running) == (True, False)


def test_clock_does_not_advance_while_cell_runs(board: Board, wait: Wait, monkeypatch: pytest.MonkeyPatch) -> None:
    board.controller.toggle_clock()
    with monkeypatch.context() as patch:
        patch.setattr(CELL, "is_running", True)
        wait(board, 60)
    assert board.session.time == 0
    wait(board, 0.5)
    assert board.session.time == clock.MAX_TICK_SECONDS


def test_clock_pauses_after_inactivity(board: Board, wait: Wait, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clock, "IDLE_MINUTES", 0.5)
    board.controller.toggle_clock()
    wait(board, 20)
    board.cleanup("httpd")
    wait(board, 20)
    assert board.controller.clock_running
    wait(board, 20)
    assert not board.controller.clock_running
    assert "of inactivity" in board.controller.outcome.error


def test_error_stops_clock(board: Board, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(_: float) -> None:
        raise RuntimeError("broken model")

    async def run() -> None:
        board.controller.toggle_clock()
        await asyncio.wait(asyncio.all_tasks() - {asyncio.current_task()})

    monkeypatch.setattr(type(board.session.replay), "tick", staticmethod(fail))
    asyncio.run(run())
    assert not board.controller.clock_running
    assert "broken model" in board.controller.outcome.error
