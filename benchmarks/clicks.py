"""Measure the CPU time of each kind of click on the Board and of its plots, in turns with another checkout.

python benchmarks/clicks.py OTHER_CHECKOUT [CIB ...] [--runs N]

The clusters are that of lesson 1 and one with 16 nodes and 100 resources, or else the given CIB files. Each click has
a new target and builds on the earlier ones, because repeating a click would find its results in the caches. After
them, the What if slider is moved, and `plot()` is called and its figure saved as PNG.
"""

from __future__ import annotations

import argparse
import io
import json
import statistics
import subprocess
import sys
from collections import defaultdict
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from plots import REQUEST, ROOT, time_call

if TYPE_CHECKING:
    from hasim import Session
    from hasim.lab import Board

TUTORIAL, LARGE = "lesson 1", "16 nodes, 100 resources"
ROUNDS = 3
"""An odd number, so that the median ignores a round that has a full garbage collection."""
type Times = dict[str, list[tuple[float, float]]]
"""The milliseconds of each click and of its plots, by the kind of click."""


def main() -> None:
    """Measure each checkout in its own processes, and print the medians."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("checkout", type=Path, help="another checkout to compare with")
    parser.add_argument("clusters", nargs="*", default=[TUTORIAL, LARGE], metavar="CIB")
    parser.add_argument("--runs", type=int, default=2, help="processes for each checkout and cluster")
    parser.add_argument("--measure", action="store_true", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if args.measure:
        sys.path.insert(0, str(args.checkout))
        print(json.dumps(measure_clicks(create_session(*args.clusters))))
        return
    for cluster in args.clusters:
        own: Times = defaultdict(list)
        other: Times = defaultdict(list)
        for checkout, times in [(ROOT, own), (args.checkout, other)] * args.runs:
            command = [sys.executable, __file__, "--measure", str(checkout), cluster]
            for name, rows in json.loads(subprocess.check_output(command)).items():
                times[name] += rows
        print(f"{cluster}: ms in this checkout, ms in the other, and times as fast")
        print(f"{'':10}{'Click':>20}{'Plots':>20}{'Click and plots':>20}")
        for name in own:
            if not (own[name] and other[name]):
                print(f"{name:10}{'refused':>20}")
                continue
            pairs = zip(list_medians(own[name]), list_medians(other[name]), strict=True)
            print(f"{name:10}" + "".join(f"{new:8.0f}{old:6.0f}{old / new:6.2f}" for new, old in pairs), flush=True)


def list_medians(rows: list[tuple[float, float]]) -> list[float]:
    """Return the medians of the clicks, of their plots, and of both together."""
    return [statistics.median(column) for column in (*zip(*rows, strict=True), map(sum, rows))]


def create_session(cluster: str) -> Session:
    """Return one of the two standard clusters, or that of a file."""
    from hasim import Session

    if cluster == TUTORIAL:
        return Session("tutorial")
    if cluster != LARGE:
        return Session.from_config(Path(cluster))
    lines = [f"primitive r{index} ocf:pacemaker:Dummy op monitor interval=10s" for index in range(100)]
    lines.append("property stonith-enabled=false")
    return Session.from_config("\n".join(lines), nodes=[f"node{index}" for index in range(1, 17)])


def measure_clicks(session: Session) -> Times:
    """Time some rounds of clicks. Those that take a node or a resource away are undone."""
    from hasim.lab import Board
    from hasim.lab.model.kill_and_move_targets import choose_move_target, find_top_level_id, list_killable

    board = Board(session, autosave=False)
    times: Times = defaultdict(list)

    def draw() -> None:
        assert board.view.plots.create_reply(REQUEST)["svg"]

    def click(name: str, verb: Callable[..., None], *arguments: object) -> None:
        times[name].append((time_call(partial(board.controller.call_from_widget, verb, *arguments)), time_call(draw)))

    draw()
    for number in range(-1, ROUNDS):
        if number == 0:  # The round before has imported the commands.
            times.clear()
        hosts = [node for node in session.nodes if list_killable(session, node)]
        if not hosts:
            sys.exit("Nothing runs in this cluster, or a kill has stopped it. Choose another file.")
        node = hosts[number % len(hosts)]
        resources = list_killable(session, node)
        service = find_top_level_id(session, resources[0])
        click("kill", board.kill, resources[0])
        click("clean up", board.cleanup, resources[0])
        click("move", board.move, service, choose_move_target(session, service))
        click("undo", board.undo)
        click("standby", board.standby, node)
        click("undo", board.undo)
        click("power off", board.power, node, False)
        click("undo", board.undo)
    return times | {"what if": measure_what_if(board), "plot()": measure_plot(session)}


def measure_what_if(board: Board) -> list[tuple[float, float]]:
    """Time the comparison and the image for some positions of the slider, unless the change is refused."""
    panel = board.view.panels.open("what_if")
    panel.setting.value = "migration_threshold"

    def request() -> None:
        panel.create_reply({"width": 640, "height": 380, "dark": False, "version": panel.plot.version})

    def move(label: str) -> None:
        panel.slider.value = label
        while panel.model.is_pending:
            request()

    labels = [choice.label for choice in panel.model.list_choices() if choice.change][:ROUNDS]
    rows = [(time_call(partial(move, label)), time_call(request)) for label in labels]
    return [] if panel.model.error else rows


def measure_plot(session: Session) -> list[tuple[float, float]]:
    """Time the figure of a whole session and its image, each time after a wait."""
    figures = []
    rows = []
    for _ in range(ROUNDS):
        session.wait(1)
        plot = time_call(lambda: figures.append(session.plot()))
        rows.append((plot, time_call(lambda: figures[-1].savefig(io.BytesIO(), format="png"))))
    return rows


if __name__ == "__main__":
    main()
