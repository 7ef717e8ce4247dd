"""Measure the What if panel without a browser. Exit with status 1 if the slider is too slow.

python benchmarks/what_if.py

A slider move after ten actions, including its image, may cost at most three times a Kill with its plots.
"""

import gc
import statistics
import sys
from functools import partial
from itertools import cycle, islice
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from benchmarks.board import time_call
from hasim import Session
from hasim.lab import Board
from hasim.lab.panels.what_if import WhatIfPanel

MAX_RATIO = 3
MOVES = 100
LONG_SESSION_INPUTS = 1000
THRESHOLDS = ("1", "2", "4", "5", "INFINITY")


def apply_ten_actions(target: Board | Session) -> None:
    """Cause failures and repair them, so that the cluster ends healthy."""
    for _ in range(3):
        target.kill("httpd")
    target.cleanup("httpd")
    target.standby("node2")
    target.online("node2")
    target.power("node1", False)
    target.power("node1", True)
    target.kill("httpd")
    target.cleanup("httpd")


def kill_and_plot(board: Board) -> None:
    """Do the work of a click on Kill."""
    board.kill("httpd")
    assert board.view.plots.create_reply(
        {"width": 640, "height": 245, "dark": False, "only": "", "version": 0, "page": None}
    )["svg"]


def move_slider(panel: WhatIfPanel, label: str) -> list[float]:
    """Move the slider and request the image as the page does. Return the milliseconds for each message."""
    images = [""]

    def request() -> None:
        reply = panel.create_reply({"width": 640, "height": 380, "dark": False, "version": panel.plot.version})
        assert not reply["text"], reply["text"]
        images.append(reply["svg"])

    times = [time_call(partial(setattr, panel.slider, "value", label))]
    while not images[-1]:
        times.append(time_call(request))
    return times


def open_panel(session: Session) -> WhatIfPanel:
    """Open the panel on a new Board."""
    panel: WhatIfPanel = Board(session, autosave=False).view.panels.open("what_if")
    panel.setting.value = "migration_threshold"
    return panel


def main() -> None:
    """Run all measurements and print the results."""
    board = Board(Session("tutorial"), autosave=False)
    apply_ten_actions(board)
    panel, kills, moves = open_panel(board.session.fork()), [], []
    for number, label in enumerate(islice(cycle(THRESHOLDS), MOVES), 1):
        moves.append(sum(move_slider(panel, label)))
        if number % 4 == 0:
            kills.append(time_call(partial(kill_and_plot, board)))
            board.undo()
        if number % 20 == 0:
            gc.collect()
            print(f"after {number} moves: {sys.getallocatedblocks():,} memory blocks")
    kill, move = statistics.median(kills), statistics.median(moves)
    print(f"Kill with plots: {kill:.0f} ms; slider move: {move:.0f} ms ({move / kill:.2f} x Kill)")

    session = board.session.fork()
    while len(session.history) < LONG_SESSION_INPUTS:
        apply_ten_actions(session)
    times = move_slider(open_panel(session), "1")
    print(f"{len(session.history)} inputs: {sum(times):.0f} ms in {len(times)} slices, longest {max(times):.0f} ms")
    sys.exit(move > MAX_RATIO * kill)


if __name__ == "__main__":
    main()
