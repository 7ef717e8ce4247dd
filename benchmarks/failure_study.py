"""Measure the CPU time and the memory of a study of random failures.

python benchmarks/failure_study.py [RUNS]
"""

from __future__ import annotations

import resource
import sys
import time
from datetime import timedelta
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from hasim import Cluster
from hasim.study import FailureStudy

RUNS = 20


def main() -> None:
    """Compare 1, 2, 3, and 5 nodes over a year, and print the cost so far after each quarter of the runs."""
    runs = int(sys.argv[1]) if len(sys.argv) > 1 else RUNS
    cluster = Cluster(["node1", "node2"], stickiness=100)
    cluster.add_resource("web")
    start = time.process_time()
    study = FailureStudy(
        cluster,
        timedelta(days=365),
        node_mttf=timedelta(days=30),
        node_mttr=timedelta(days=2),
        runs=runs,
        settings={"node_count": [1, 2, 3, 5]},
    )
    for done, _ in study.simulate():
        if done and done % runs == 0:
            seconds = (time.process_time() - start) / done
            megabytes = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
            print(f"{done} years: {seconds:.2f} s per year, peak memory {megabytes:.0f} MB")
    print(study)


if __name__ == "__main__":
    main()
