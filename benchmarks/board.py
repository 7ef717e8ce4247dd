"""Measure the Board without a browser: CPU time per click, message size, and startup cost.

python benchmarks/board.py [CLICKS]

Each time is also reported relative to a baseline from the same run, in which matplotlib renders two figures of the same
session as SVG. This ratio depends less on the machine and its load.
"""

from __future__ import annotations

import json
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ipywidgets.widgets import widget

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from hasim import Session
from hasim.lab import Board
from hasim.lab.magics.cell_output import render_overview
from hasim.plotting.rendering import render_plot

CLICKS = 20
WARM_UP = 4
RUNS = 5
"""The number of new processes over which the median startup cost is taken."""
FRESH = """\
import re, sys, time
import ipykernel.kernelapp, ipywidgets

def look():
    pss = re.search(r'^Pss: *([0-9]+)', open('/proc/self/smaps_rollup').read(), re.M)
    return int(pss[1]) / 1024, time.process_time()

before = look()
from hasim import Session
from hasim.lab import Board
Board(Session('tutorial'), autosave=False)
after = look()
print(before[0], after[0], 1000 * (after[1] - before[1]), sum(name.startswith('hasim') for name in sys.modules))
"""


def main() -> None:
    """Run all measurements and print the results."""
    clicks = int(sys.argv[1]) if len(sys.argv) > 1 else CLICKS
    sent: list[int] = []
    made: Any = widget.Widget
    made._send = lambda self, content, buffers=None: sent.append(len(json.dumps(content, default=str)))
    with tempfile.TemporaryDirectory() as folder:
        board = Board(Session("tutorial"), autosave=folder)
        peer = middle(lambda: peers(board.session), clicks)
        print(f"peer, two figures by matplotlib: {peer:.1f} ms")
        for name, act in acts(board).items():
            taken, back = timed(board, act, clicks)
            sent.clear()
            act()
            told = f"{len(sent)} messages of {sum(sent) / 1024:.1f} KiB"
            board.undo()
            print(f"{name}: {taken:.1f} ms ({taken / peer:.2f} of the peer), undo {back:.1f} ms; {told}")
        measure_cell_figure(board, clicks)
    fresh()


def acts(board: Board) -> dict[str, Callable[[], Any]]:
    """Return the actions to measure, by name."""
    return {
        "kill": lambda: board.kill("httpd", "node1"),
        "standby": lambda: board.standby("node1"),
        "move": lambda: board.move("web", "node2"),
        "power off": lambda: board.power("node1", False),
    }


def timed(board: Board, act: Callable[[], Any], clicks: int) -> tuple[float, float]:
    """Return the median CPU times of an action and of its undo, in milliseconds."""
    taken: list[float] = []
    back: list[float] = []
    for _ in range(WARM_UP + clicks):
        taken.append(once(act))
        back.append(once(board.undo))
    return statistics.median(taken[WARM_UP:]), statistics.median(back[WARM_UP:])


def middle(act: Callable[[], Any], times: int) -> float:
    """Return the median CPU time of several calls, in milliseconds."""
    return statistics.median([once(act) for _ in range(times)])


def once(act: Callable[[], Any]) -> float:
    """Return the CPU time of one call, in milliseconds."""
    begin = time.process_time()
    act()
    return (time.process_time() - begin) * 1000


def peers(session: Session) -> None:
    """Render the two matplotlib figures that serve as the baseline."""
    for kind in ("placement", "failcounts"):
        render_plot(kind, session, lang="en", file_format="svg")


def measure_cell_figure(board: Board, times: int) -> None:
    """Measure the figure that is shown below a cell that kills the web server."""
    board.kill("httpd", "node1")
    taken = middle(lambda: render_overview(board.session, "en"), times)
    print(f"cell figure: {taken:.1f} ms, {len(render_overview(board.session, 'en').data) / 1024:.1f} KiB")


def fresh() -> None:
    """Measure the cost of the first Board in a new process that has already imported the kernel's modules."""
    found = []
    for _ in range(RUNS):
        done = subprocess.run([sys.executable, "-c", FRESH], capture_output=True, text=True, check=True)
        found.append([float(each) for each in re.findall(r"[\d.]+", done.stdout)])
    before, after, taken, modules = (statistics.median(each) for each in zip(*found, strict=True))
    print(f"fresh lesson: {after:.0f} MiB, {after - before:.0f} of them hasim's with its libraries")
    print(f"first import to first picture: {taken:.0f} ms of processor time, {modules:.0f} modules of hasim")


if __name__ == "__main__":
    main()
