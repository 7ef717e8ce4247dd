"""Measure the CPU time and memory of ``hasim grade`` on a Moodle download with a worksheet as the roster.

Each learner hands in a solved task of each lesson, and no two sessions are equal, so none is graded from a cache.
To compare with another version, pass the Python of its environment. This needs Linux or macOS.
"""

import argparse
import csv
import json
import os
import subprocess
import sys
import tempfile
import time
from itertools import islice, product
from pathlib import Path
from string import ascii_lowercase
from zipfile import ZIP_DEFLATED, ZipFile

from hasim.course import get_exercise

TASKS = ("failover/bring-back", "scores/home", "resources/intranet")
WORKSHEET_HEADING = ("Identifier", "Full name", "Status", "Grade", "Maximum grade", "Last modified (grade)")


def solve_task(name: str) -> str:
    """Return the session file of the sample solution."""
    task = get_exercise(name)
    session = task.setup.create_session(name=name)
    for entry in task.list_solution("crm", session.nodes):
        session.apply(entry)
    return session.dumps()


def write_class(folder: Path, size: int, solutions: list[str]) -> None:
    """Write ``class.zip`` and ``roster.csv``."""
    names = [f"Ann {''.join(letters).title()}" for letters in islice(product(ascii_lowercase, repeat=3), size)]
    with ZipFile(folder / "class.zip", "w", ZIP_DEFLATED) as archive:
        for number, name in enumerate(names, 1):
            own_input = json.dumps({"at": "node1", "run": f"echo {number}"}) + "\n"
            record = {"version": 1, "sessions": {str(key): text + own_input for key, text in enumerate(solutions)}}
            notebook = {"cells": [], "metadata": {"hasim_record": record}}
            archive.writestr(f"{name}_{number}_assignsubmission_file/work.ipynb", json.dumps(notebook))
    rows = [(f"Participant {number}", name, "Submitted", "", "10.00", "-") for number, name in enumerate(names, 1)]
    with (folder / "roster.csv").open("w", newline="", encoding="utf-8") as file:
        csv.writer(file).writerows([WORKSHEET_HEADING, *rows])


def measure_run(python: str, folder: Path, total: int) -> tuple[float, float, float]:
    """Return the CPU seconds of all processes, the elapsed seconds, and the peak MiB of the largest process."""
    command = [python, "-P", "-m", "hasim.cli", "grade", "class.zip", "--roster", "roster.csv", "-o", "grades.csv"]
    start = time.perf_counter()
    process = subprocess.Popen(command, cwd=folder, stderr=subprocess.DEVNULL)
    _, status, usage = os.wait4(process.pid, 0)
    elapsed = time.perf_counter() - start
    rows = csv.DictReader((folder / "grades.csv").read_text("utf-8-sig").splitlines())
    if status or {row["total"] for row in rows} != {str(total)}:
        raise SystemExit(f"{python} did not give every learner {total} points")
    mebibytes = usage.ru_maxrss / (2**20 if sys.platform == "darwin" else 2**10)
    return usage.ru_utime + usage.ru_stime, elapsed, mebibytes


def main() -> None:
    """Print a row for each class size and Python."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--learners", type=int, nargs="+", default=[30, 300])
    parser.add_argument("--tasks", type=int, choices=range(1, len(TASKS) + 1), default=1, help="tasks per learner")
    parser.add_argument("--python", nargs="+", default=[sys.executable])
    options = parser.parse_args()
    solutions = [solve_task(name) for name in TASKS[: options.tasks]]
    print("learners  CPU (s)  elapsed (s)  peak (MiB)  Python")
    for size, python in product(options.learners, options.python):
        with tempfile.TemporaryDirectory() as folder:
            write_class(Path(folder), size, solutions)
            cpu, elapsed, peak = measure_run(python, Path(folder), 100 * options.tasks)
        print(f"{size:8}  {cpu:7.1f}  {elapsed:11.1f}  {peak:10.0f}  {python}", flush=True)


if __name__ == "__main__":
    main()
