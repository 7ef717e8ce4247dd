"""Measure the CPU time for checking lesson steps, in turns with another installation of hasim.

python benchmarks/steps.py OTHER_PYTHON [PAIRS]

Each step is checked, with its hints, at the start and after each input of its sample solution. Every pair uses two new
processes, and only the checks are timed.
"""

import json
import os
import statistics
import subprocess
import sys
import tempfile

STEPS = (
    *("failover/unmove", "installation/boot", "resources/fix-typo", "constraints/remove", "failures/timeout"),
    *("quorum/run-alone", "fencing/delay", "maintenance/restore", "project/fencing"),
)
SCRIPT = """\
import json, sys, time
from hasim.course import load_task

def time_checks(name):
    attempt = load_task(name)
    seconds = 0
    for data in [{"wait": 1}, *attempt.exercise.list_inputs(attempt.session)]:
        attempt.session.apply(data)
        attempt.session.settle()
        start = time.process_time()
        result = attempt.check()
        seconds += time.process_time() - start
    assert result, name
    return seconds

time_checks("failover/cleanup")  # The first check imports modules.
print(json.dumps([time_checks(name) for name in sys.argv[1:]]))
"""


def measure_seconds(python: str) -> list[float]:
    """Return the CPU time for each of `STEPS`, followed by their total."""
    with tempfile.TemporaryDirectory() as folder:  # In a checkout, both would import its code.
        output = subprocess.check_output(
            [python, "-c", SCRIPT, *STEPS], cwd=folder, env=os.environ | {"PYTHONPATH": ""}
        )
    seconds = json.loads(output)
    return [*seconds, sum(seconds)]


def main() -> None:
    """Print the median of each installation, and the median ratio of the pairs."""
    other, count = sys.argv[1], int(sys.argv[2]) if sys.argv[2:] else 5
    runs = [(measure_seconds(sys.executable), measure_seconds(other)) for _ in range(count)]
    print(f"{'CPU time in s':22}{'This':>7}{'Other':>8}{'Ratio':>8}")
    for index, label in enumerate([*STEPS, "Total"]):
        pairs = [(own[index], theirs[index]) for own, theirs in runs]
        own_median, other_median = map(statistics.median, zip(*pairs, strict=True))
        ratio = statistics.median(own / theirs for own, theirs in pairs)
        print(f"{label:22}{own_median:7.2f}{other_median:8.2f}{ratio:8.2f}")


if __name__ == "__main__":
    main()
