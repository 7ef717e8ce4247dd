"""Tests for history playback."""

import asyncio
import threading

import pytest

from hasim.lab import Board
from hasim.session import Session


@pytest.fixture
def board(start: Session) -> Board:
    made = Board(start.fork(""))
    for _ in range(2):
        made.kill("httpd", "node1")
    made.controller.seek(0)
    made.controller.player.interval = 0
    return made


def test_playback_replays_redo_stack_and_stops(board: Board) -> None:
    async def watch() -> list[int]:
        seen = []
        board.controller.toggle_replay()
        assert board.controller.player.playing == "play"
        while board.controller.player.playing:
            await asyncio.sleep(0)
            seen.append(len(board.session.history))
        return seen

    threads = threading.active_count()
    seen = asyncio.run(watch())
    assert sorted(set(seen) | {0}) == [0, 1, 2, 3, 4]
    assert len(board.session.history) == 4
    assert threading.active_count() == threads


def test_toggle_or_other_action_stops_playback(board: Board) -> None:
    async def twice() -> None:
        board.controller.player.interval = 60
        board.controller.toggle_replay()
        await asyncio.sleep(0)
        board.controller.toggle_replay()
        assert board.controller.player.playing == ""
        board.controller.toggle_replay()
        await asyncio.sleep(0)
        board.undo()
        assert board.controller.player.playing == ""
        assert len(asyncio.all_tasks()) <= 3
        await asyncio.sleep(0)
        assert len(asyncio.all_tasks()) == 1

    asyncio.run(twice())


def test_replay_button_toggles_playback(board: Board) -> None:
    panel = board.view.panels.open("inputs")

    async def watch() -> None:
        board.controller.player.interval = 60
        panel._play.click()
        assert panel._play.description == "Stop"
        panel._play.click()
        assert panel._play.description == "Replay"

    asyncio.run(watch())
    board.controller.seek(4)
    assert panel._play.disabled
