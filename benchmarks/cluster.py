"""Measure the CPU time of the README's `Cluster` example in a new process, and of each action on that cluster."""

import os
import statistics
import subprocess
import sys
import time
import timeit
from collections.abc import Callable
from copy import copy
from typing import Any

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
ACTIONS: dict[str, Callable[[Cluster], object]] = {
    "kill": lambda cluster: cluster.kill("web"),
    "cleanup": lambda cluster: cluster.cleanup("web"),
    "move": lambda cluster: cluster.move("web", "node3"),
    "unmove": lambda cluster: cluster.unmove("web"),
    "standby": lambda cluster: cluster.standby("node3"),
    "online": lambda cluster: cluster.online("node3"),
    "partition": lambda cluster: cluster.partition(cluster.running()["web"]),
    "heal": lambda cluster: cluster.heal(),
}
"""Each action starts from the result of the previous one."""


def time_example() -> float:
    """Return the CPU seconds of a process that runs the example, with cached bytecode as in an installed package."""
    command = [sys.executable, "-c", EXAMPLE + "import time; print(time.process_time())"]
    return float(subprocess.check_output(command, env=os.environ | {"PYTHONDONTWRITEBYTECODE": ""}))


def time_action(cluster: Cluster, action: Callable[[Cluster], object]) -> float:
    """Return the median CPU seconds of an action on a copy of a cluster."""
    return (
        statistics.median(timeit.repeat(lambda: action(copy(cluster)), timer=time.process_time, number=5, repeat=21))
        / 5
    )


def main() -> None:
    """Print the medians."""
    print(f"{'example':10} {statistics.median(time_example() for _ in range(7)):.2f} s (target: 0.3 s)")
    namespace: dict[str, Any] = {}
    exec(EXAMPLE, namespace)
    for name, action in ACTIONS.items():
        print(f"{name:10} {1000 * time_action(namespace['cluster'], action):.1f} ms (target: 5 ms)")
        action(namespace["cluster"])


if __name__ == "__main__":
    main()
