"""Measure the CPU time of the README's `Cluster` example, and of building a large cluster."""

import os
import statistics
import subprocess
import sys
import time
import timeit

from hasim import Cluster

EXAMPLE = """\
from hasim import Cluster

cluster = Cluster(["node1", "node2", "node3"])
cluster.add_resource("vip")
cluster.add_resource("web", migration_threshold=3)
cluster.add_colocation("web", "vip")
for _ in range(3):
    cluster.kill("web")
"""
REFERENCE = """\
from hasim import Session

session = Session("tutorial")
for _ in range(3):
    session.kill("httpd")
"""


def time_process(code: str) -> float:
    """Return the median CPU seconds of a new process, with cached bytecode as in an installed package."""
    command = [sys.executable, "-c", f"{code}\nimport time; print(time.process_time())"]
    environment = os.environ | {"PYTHONDONTWRITEBYTECODE": ""}
    return statistics.median(float(subprocess.check_output(command, env=environment)) for _ in range(5))


def time_repetition(code: str) -> float:
    """Return the median CPU seconds of running code again in this process."""
    return statistics.median(timeit.repeat(code, timer=time.process_time, number=1, repeat=11))


def main() -> None:
    """Print the results."""
    print(f"import hasim: {time_process('import hasim'):.3f} s")
    for label, measure in (("new process", time_process), ("repeated", time_repetition)):
        example, reference = measure(EXAMPLE), measure(REFERENCE)
        print(f"example, {label}: {example:.3f} s, {example / reference:.1f} times the tutorial (target: at most 2)")
    cluster, seconds = Cluster(["node1", "node2", "node3"]), []
    for number in range(100):
        start = time.process_time()
        cluster.add_resource(f"app{number}")
        seconds.append(time.process_time() - start)
    print(f"100 resources: {sum(seconds):.1f} s, slowest call {max(seconds):.2f} s")


if __name__ == "__main__":
    main()
