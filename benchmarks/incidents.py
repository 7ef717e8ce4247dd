"""Measure the CPU time of opening each incident and of checking it, before, during, and after the repair.

python benchmarks/incidents.py [SEED]

Each incident is opened in a new fork of a process that has only imported hasim, so no simulation is cached. The exit
status is 1 if a limit is exceeded.
"""

import sys
import time
from multiprocessing import get_context

import pandas as pd

from hasim.course import list_incidents, load_incident

LIMITS_SECONDS = pd.Series({"open": 1.0, "check broken": 2.0, "check begun": 2.0, "check repaired": 2.0})


def measure_incident(name: str, seed: int) -> list[float]:
    """Return the CPU seconds of the steps in `LIMITS_SECONDS`."""
    start = time.process_time()
    incident = load_incident(name, seed)
    incident.exercise.text.render("en")
    opened = time.process_time()
    assert not incident.check()
    checked = time.process_time()
    half = load_incident(name, seed)
    commands = [data for data in half.exercise.list_solution() if "run" in data]
    for data in commands[: len(commands) // 2]:
        half.session.apply(data)
        half.session.settle()
    begun = time.process_time()
    half.check()
    half_seconds = time.process_time() - begun
    incident.solve()
    solved = time.process_time()
    assert incident.check()
    return [opened - start, checked - opened, half_seconds, time.process_time() - solved]


def main(seed: int = 0) -> int:
    """Print the measurements, and return the exit status."""
    names = list_incidents()["id"]
    with get_context("fork").Pool(1, maxtasksperchild=1) as pool:
        rows = pool.starmap(measure_incident, [(name, seed) for name in names], chunksize=1)
    seconds = pd.DataFrame(rows, index=names, columns=LIMITS_SECONDS.index)
    print(pd.concat([seconds, seconds.agg(["median", "max"])]).round(2).to_string())
    return int((seconds.max() > LIMITS_SECONDS).any())


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:])))
