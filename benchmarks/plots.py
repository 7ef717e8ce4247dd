"""Measure the CPU time from a click on the Board until its plots are ready, in a short and in a long session.

python benchmarks/plots.py [--against CHECKOUT] [--three-services]

With --against, another checkout of hasim is measured in alternating processes. The time of a click includes the
simulation, because it shares its samples with the timeline.
"""

import argparse
import json
import statistics
import subprocess
import sys
import time
from collections import defaultdict
from collections.abc import Callable
from functools import partial
from itertools import cycle
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
INPUT_COUNTS = (10, 1000)
CLICKS = 12
RUNS = 3
SERVICES = ("web", "db", "mail")
REQUEST = {"width": 640, "height": 245, "dark": False, "only": "", "version": 0, "page": None}
"""The size of the plots on a laptop."""


def main() -> None:
    """Measure each checkout in its own processes, and print the medians."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--against", type=Path, help="another checkout to compare with")
    parser.add_argument("--three-services", action="store_true", help="kill three services in turn instead of one")
    parser.add_argument("--measure", type=Path, help=argparse.SUPPRESS)
    args = parser.parse_args()
    if args.measure:
        sys.path.insert(0, str(args.measure))
        print(json.dumps({count: measure_session(count, args.three_services) for count in INPUT_COUNTS}))
        return
    runs = defaultdict(list)
    for checkout in [ROOT, *filter(None, [args.against])] * RUNS:
        command = [sys.executable, __file__, "--measure", str(checkout), *sys.argv[1:]]
        runs[checkout].append(json.loads(subprocess.run(command, capture_output=True, check=True).stdout))
    for checkout, results in runs.items():
        print(checkout)
        for part in ("plots", "click and plots", "undo and plots"):
            short, long = (statistics.median(ms for run in results for ms in run[str(n)][part]) for n in INPUT_COUNTS)
            counts = " and ".join(map(str, INPUT_COUNTS))
            print(f"  {part:16} {short:4.0f} and {long:4.0f} ms after {counts} inputs ({long / short:.2f} times)")


def measure_session(inputs: int, has_three_services: bool) -> dict[str, list[float]]:
    """Return the milliseconds of clicks that follow `inputs` inputs, each of which is also undone once."""
    from hasim import Cluster, Session
    from hasim.lab import Board

    if has_three_services:
        cluster = Cluster(["node1", "node2"], migration_threshold=2)
        for name in SERVICES:
            cluster.add_resource(name)
        board = Board(cluster, autosave=False)
        clicks = cycle([partial(verb, name) for verb in (board.kill, board.kill, board.cleanup) for name in SERVICES])
    else:
        board = Board(Session("tutorial"), autosave=False)
        clicks = cycle(list_clicks(board))
    draw = partial(board.view.plots.create_reply, REQUEST)
    while len(board.session.history) < inputs:
        next(clicks)()
    assert draw()["svg"]
    times = defaultdict(list)
    for _ in range(CLICKS):
        click = next(clicks)
        step, plots = time_call(click), time_call(draw)
        times["plots"].append(plots)
        times["click and plots"].append(step + plots)
        times["undo and plots"].append(time_call(board.undo) + time_call(draw))
        click()
    return times


def list_clicks(board: Any) -> list[Callable[[], object]]:
    """Return a cycle of clicks that has failures, failovers, and changes of the nodes."""
    kill = partial(board.kill, "httpd")
    nodes = [partial(verb, node) for node in ("node2", "node1") for verb in (board.standby, board.online)]
    return [kill, kill, kill, partial(board.cleanup, "httpd"), *nodes, kill, kill, kill, partial(board.cleanup, "web")]


def time_call(action: Callable[[], object]) -> float:
    """Return the CPU time of one call, in milliseconds."""
    start = time.process_time()
    action()
    return 1000 * (time.process_time() - start)


if __name__ == "__main__":
    main()
