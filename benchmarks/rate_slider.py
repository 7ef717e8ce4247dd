"""Measure the CPU time of a move of a rate slider in the playground, compared with a Kill and its plots.

python benchmarks/rate_slider.py

A move is measured until its plot and its causes are ready. The states that its rates need have been explored before,
which is reported separately. Moves and Kills alternate, so that the load of the computer affects both alike.
"""

import statistics
import sys
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from hasim.lab import open_playground
from hasim.lab.lesson.downtime_panel import DowntimePanel
from hasim.lab.model.downtime import COMPARISONS

MOVES = 20
REPAIR_SECONDS = (3600, 4 * 3600)
REQUEST: Any = {"width": 640, "height": 245, "dark": False, "only": "", "version": 0, "page": None}
"""The size of the plots on a laptop."""


def main() -> None:
    """Measure each comparison, and print the medians."""
    playground = open_playground(lang="en")
    board, panel = playground.board, playground.downtime
    for comparison in COMPARISONS:
        panel.compare.value = comparison
        exploration = sum(time_call(partial(move_slider, panel, seconds)) for seconds in REPAIR_SECONDS)
        moves, kills = [], []
        for seconds in REPAIR_SECONDS * (MOVES // 2):
            moves.append(time_call(partial(move_slider, panel, seconds)))
            kills.append(time_call(partial(kill, board)))
            board.undo()
        move, baseline = statistics.median(moves), statistics.median(kills)
        print(
            f"compare {comparison}: move {move:.0f} ms, Kill {baseline:.0f} ms ({move / baseline:.2f} times); "
            f"{panel.model.state_count} states explored in {exploration / 1000:.1f} s"
        )


def move_slider(panel: DowntimePanel, seconds: int) -> None:
    """Change the repair time, and request the plot as the page does, until it is final."""
    panel.sliders["node_mttr"].value = seconds
    while panel.model.is_pending:
        reply = panel.create_reply({**REQUEST, "version": panel.plot.version})
    assert reply["svg"]


def kill(board: Any) -> None:
    """Kill the web server, and draw the Board's plots."""
    board.kill("httpd")
    assert board.view.plots.create_reply(REQUEST)["svg"]


def time_call(action: Callable[[], object]) -> float:
    """Return the CPU time of one call in all threads, in milliseconds."""
    start = time.process_time()
    action()
    return 1000 * (time.process_time() - start)


if __name__ == "__main__":
    main()
