"""Tests for finding and seeking to notable events."""

import pytest

from hasim.lab import Board
from hasim.lab.model.history import NOTABLE_KINDS, NotableEventIndex, describe_moves
from hasim.session import Session


@pytest.fixture
def board(start: Session) -> Board:
    board = Board(start.fork(""))
    for _ in range(3):
        board.session.wait(20)
        board.kill("httpd", "node1")
    return board


def seek_all(board: Board, forward: bool, kind: str = "") -> list[int]:
    found = []
    while (moment := NotableEventIndex("en").find_nearest(board.session, forward, kind)) is not None:
        board.controller.seek(moment)
        found.append(moment)
    return found


def test_seek_stops_only_at_notable_steps(board: Board) -> None:
    board.controller.seek(0)
    forward = seek_all(board, forward=True)
    for moment, step in enumerate(board.session.history, 1):
        before = board.session.history[moment - 2].world if moment > 1 else board.session.initial_world
        quiet = not list(describe_moves(before, step.world, "en")) and not any(
            record.kind in kinds for record in step.records for kinds in NOTABLE_KINDS.values()
        )
        assert quiet == (moment not in forward), moment
    board.controller.seek(len(board.session.history))
    assert [*seek_all(board, forward=False)][::-1] == [each for each in forward if each < 9]


def test_seek_can_filter_by_event_kind(board: Board) -> None:
    board.controller.seek(0)
    counts = seek_all(board, forward=True, kind="fail-count")
    worlds = [step.world for step in board.session.history]
    assert len(counts) == 3
    for moment in counts:
        assert any(record.kind == "fail-count" for record in worlds[moment - 1].records)
    board.controller.seek(0)
    assert seek_all(board, forward=True, kind="fencing") == []


def test_seek_logs_found_event(board: Board) -> None:
    board.controller.seek_notable(False, "fail-count")
    board.controller.seek_notable(True, "fail-count")
    assert "(go to step 9 of 9)" in board.controller.outcome.lines or board.controller.outcome.lines == [
        "There are no more notable events in that direction."
    ]
    board.controller.seek(0)
    board.controller.seek_notable(True, "move")
    assert "resource move: httpd: node1 → stopped" in board.controller.outcome.printed
    board.controller.seek_notable(True, "quorum")
    assert board.controller.outcome.lines == ["There are no more notable events in that direction."]


def test_history_list_marks_notable_events(board: Board) -> None:
    assert "● fail count change" in board.view.panels.open("inputs")._list.value
