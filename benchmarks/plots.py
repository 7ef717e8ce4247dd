"""Measure the figures that are drawn after each step, as ratios of CPU time within one run.

python benchmarks/plots.py [STEPS]

The baseline is ``reference_plot.py``. Each of hasim's figures is timed including the sampling of the new step, which
the baseline gets for free. Then a Board takes STEPS steps (default 1000) to check that no figure is leaked.
"""

from __future__ import annotations

import gc
import io
import statistics
import sys
import time
from collections import defaultdict
from collections.abc import Callable
from itertools import product
from pathlib import Path

from matplotlib import pyplot as plt
from matplotlib.figure import Figure

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from benchmarks.reference_plot import plot_step
from hasim import Session
from hasim.lab import Board
from hasim.lab.magics.cell_output import render_overview

REPEATS = 15
PANEL = {"width": 600, "height": 240, "dark": False, "ratio": 1}


def take_step(target: Session | Board, number: int) -> None:
    """Kill the web server, or clean it up on every fifth step."""
    (target.cleanup if number % 5 == 1 else target.kill)("httpd")


def render_reference(session: Session) -> None:
    """Render the baseline as a PNG at 100 dpi."""
    figure = plot_step(session)
    figure.savefig(io.BytesIO(), format="png", dpi=100)
    plt.close(figure)


def compare_figures(renderers: dict[str, Callable[[Session], object]]) -> None:
    """Time each figure at steps 10 and 500, interleaved so that other load affects all of them alike."""
    session, starts = Session("tutorial"), {}
    for number in range(1, 500):
        take_step(session, number)
        if number in (9, 499):
            session.timeline()
            starts[number + 1] = session.fork()
    gc.collect()
    times = defaultdict(list)
    for _ in range(REPEATS):
        for name, number in [("baseline", 10), *product(renderers, starts)]:
            session = starts[number].fork()
            take_step(session, number)
            if name == "baseline":
                session.timeline()
            start = time.process_time()
            renderers.get(name, render_reference)(session)
            times[name, number].append(1000 * (time.process_time() - start))
    median = {key: statistics.median(values) for key, values in times.items()}
    print(f"baseline: {median['baseline', 10]:.0f} ms")
    for name in renderers:
        early, late = median[name, 10], median[name, 500]
        print(
            f"{name}: {early:.0f} ms, {early / median['baseline', 10]:.2f} x baseline; step 500: {late / early:.2f} x"
        )


def count_figures() -> int:
    """Return the number of live figures, whether or not pyplot manages them."""
    gc.collect()
    return sum(isinstance(each, Figure) for each in gc.get_objects())


def render_tab(board: Board, session: Session) -> object:
    """Render the default figure of the Plots tab for a session."""
    board.view.plots._source = (session, session)
    return board.view.plots._create_reply(PANEL)["src"]


def main() -> None:
    """Print the results."""
    steps = int(sys.argv[1]) if len(sys.argv) > 1 else 1000
    plt.switch_backend("agg")
    board = Board(Session("tutorial"), autosave=False)
    renderers: dict[str, Callable[[Session], object]] = {
        "cell": lambda session: render_overview(session, "en"),
        "Plots tab": lambda session: render_tab(board, session),
    }
    compare_figures(renderers)
    before = count_figures()
    for number in range(1, steps + 1):
        take_step(board, number)
        renderers["cell" if number % 2 else "Plots tab"](board.session)
    print(f"live figures before and after {steps} steps: {before}, {count_figures()}")


if __name__ == "__main__":
    main()
