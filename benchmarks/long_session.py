"""Measure whether the cost of a session is linear in its failures and independent of its quiet time.

python benchmarks/long_session.py [KILLS]

Set PYTHONPATH to another checkout to measure that one. The digest shows whether both have the same outages and events.
"""

import hashlib
import random
import sys
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

import pandas as pd  # Imported here, so that the import does not count as part of `downtime`.

sys.path.append(str(Path(__file__).resolve().parents[1]))

from hasim import Cluster

KILLS = 100
DAY_SECONDS = 86_400


def main() -> None:
    """Kill a resource about every three days, and print the CPU time of each quarter and of `downtime`."""
    kills = int(sys.argv[1]) if len(sys.argv) > 1 else KILLS
    cluster = Cluster(["node1", "node2", "node3"], failure_timeout=DAY_SECONDS)
    cluster.add_resource("web")
    rng = random.Random(0)
    quarters = [time_call(partial(kill_repeatedly, cluster, kills // 4, rng)) for _ in range(4)]
    downtime = time_call(cluster.downtime)
    print(f"each {kills // 4} kills:", ", ".join(f"{seconds:.2f} s" for seconds in quarters))
    print(f"last quarter / first quarter: {quarters[-1] / quarters[0]:.2f}")
    print(f"downtime(): {downtime:.2f} s")
    print(f"total: {sum(quarters) + downtime:.2f} s")
    outages = cluster.downtime()[["resource", "reason", "start", "end", "seconds"]]
    print(f"digest of the results: {digest_tables(outages, cluster.events())}")


def kill_repeatedly(cluster: Cluster, kills: int, rng: random.Random) -> None:
    """Kill the resource several times, and wait two to four days after each kill."""
    for _ in range(kills):
        cluster.kill("web")
        cluster.wait(rng.randrange(2 * DAY_SECONDS, 4 * DAY_SECONDS))


def time_call(action: Callable[[], object]) -> float:
    """Return the CPU time of one call, in seconds."""
    start = time.process_time()
    action()
    return time.process_time() - start


def digest_tables(*tables: pd.DataFrame) -> str:
    """Return a short hash of the contents of the tables."""
    return hashlib.sha256("".join(table.to_csv() for table in tables).encode()).hexdigest()[:12]


if __name__ == "__main__":
    main()
