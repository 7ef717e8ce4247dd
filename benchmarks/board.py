"""Measure the Board without a browser: CPU time per click, message size, and startup cost.

python benchmarks/board.py [CLICKS]

Each time is also reported relative to a baseline from the same run, in which matplotlib renders two figures of the same
session as SVG. This ratio depends less on the machine and its load.
"""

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
from hasim.plotting.rendering import render_overview, render_plot

CLICKS = 20
WARM_UP_CLICKS = 4
RUNS = 5
"""The number of fresh processes used to compute the median startup cost."""
STARTUP_SCRIPT = """\
import re, sys, time
import ipykernel.kernelapp, ipywidgets

def sample():
    pss = re.search(r'^Pss: *([0-9]+)', open('/proc/self/smaps_rollup').read(), re.M)
    return int(pss[1]) / 1024, time.process_time()

before = sample()
from hasim import Session
from hasim.lab import Board
Board(Session('tutorial'), autosave=False)
after = sample()
print(before[0], after[0], 1000 * (after[1] - before[1]), sum(name.startswith('hasim') for name in sys.modules))
"""


def main() -> None:
    """Run all measurements and print the results."""
    clicks = int(sys.argv[1]) if len(sys.argv) > 1 else CLICKS
    sent: list[int] = []
    widget_class: Any = widget.Widget
    widget_class._send = lambda self, content, buffers=None: sent.append(len(json.dumps(content, default=str)))
    with tempfile.TemporaryDirectory() as folder:
        board = Board(Session("tutorial"), autosave=folder)
        baseline = time_median(lambda: render_baseline(board.session), clicks)
        print(f"baseline (two matplotlib figures): {baseline:.1f} ms")
        for name, action in list_actions(board).items():
            elapsed, undo_elapsed = time_action_and_undo(board, action, clicks)
            sent.clear()
            action()
            traffic = f"{len(sent)} messages, {sum(sent) / 1024:.1f} KiB"
            board.undo()
            print(
                f"{name}: {elapsed:.1f} ms ({elapsed / baseline:.2f} x baseline), undo {undo_elapsed:.1f} ms; {traffic}"
            )
        measure_cell_figure(board, clicks)
    measure_startup()


def list_actions(board: Board) -> dict[str, Callable[[], Any]]:
    """Return the actions to measure, by name."""
    return {
        "kill": lambda: board.kill("httpd", "node1"),
        "standby": lambda: board.standby("node1"),
        "move": lambda: board.move("web", "node2"),
        "power off": lambda: board.power("node1", False),
    }


def time_action_and_undo(board: Board, action: Callable[[], Any], clicks: int) -> tuple[float, float]:
    """Return the median CPU times for running an action and for undoing it, in milliseconds."""
    elapsed: list[float] = []
    undo_elapsed: list[float] = []
    for _ in range(WARM_UP_CLICKS + clicks):
        elapsed.append(time_call(action))
        undo_elapsed.append(time_call(board.undo))
    return statistics.median(elapsed[WARM_UP_CLICKS:]), statistics.median(undo_elapsed[WARM_UP_CLICKS:])


def time_median(action: Callable[[], Any], times: int) -> float:
    """Return the median CPU time of several calls, in milliseconds."""
    return statistics.median([time_call(action) for _ in range(times)])


def time_call(action: Callable[[], Any]) -> float:
    """Return the CPU time of one call, in milliseconds."""
    start = time.process_time()
    action()
    return (time.process_time() - start) * 1000


def render_baseline(session: Session) -> None:
    """Render the two matplotlib figures that serve as the baseline."""
    for kind in ("placement", "failcounts"):
        render_plot(kind, session, lang="en", file_format="svg")


def measure_cell_figure(board: Board, times: int) -> None:
    """Measure the cost of the figure that appears below a cell after the web server is killed."""
    board.kill("httpd", "node1")
    elapsed = time_median(lambda: render_overview(board.session, "en"), times)
    print(f"cell figure: {elapsed:.1f} ms, {len(render_overview(board.session, 'en').data) / 1024:.1f} KiB")


def measure_startup() -> None:
    """Measure the cost of the first Board in a new process that has already imported the kernel's modules."""
    samples = []
    for _ in range(RUNS):
        result = subprocess.run([sys.executable, "-c", STARTUP_SCRIPT], capture_output=True, text=True, check=True)
        samples.append([float(each) for each in re.findall(r"[\d.]+", result.stdout)])
    before, after, elapsed, modules = (statistics.median(each) for each in zip(*samples, strict=True))
    print(f"new kernel: {after:.0f} MiB, including {after - before:.0f} MiB for hasim and its dependencies")
    print(f"first import to first frame: {elapsed:.0f} ms of CPU time, {modules:.0f} hasim modules")


if __name__ == "__main__":
    main()
