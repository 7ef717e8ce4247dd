"""Measure 100 actions on 8 nodes with 50 resources, and their first `downtime`.

python benchmarks/large_session.py [ACTIONS]

Set PYTHONPATH to another checkout to measure that one. The digest shows whether both have the same outages.
"""

import random
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from long_session import digest_tables, time_call

from hasim import Cluster

ACTIONS = 100
NODES = 8
RESOURCES = 50


def main() -> None:
    """Print the CPU time of building the cluster, of the actions, and of `downtime`."""
    count = int(sys.argv[1]) if len(sys.argv) > 1 else ACTIONS
    cluster = Cluster(NODES)
    build = time_call(lambda: [cluster.add_resource(f"app{number}") for number in range(RESOURCES)])
    actions = time_call(lambda: act(cluster, count))
    downtime = time_call(cluster.downtime)
    print(f"build: {build:.2f} s, {count} actions: {actions:.2f} s, downtime(): {downtime:.2f} s")
    print(f"actions and downtime(): {actions + downtime:.2f} s")
    print(f"digest of the outages: {digest_tables(cluster.downtime()[['resource', 'start', 'end']])}")


def act(cluster: Cluster, count: int) -> None:
    """Kill, clean up, and move resources, and take nodes out of service and back."""
    rng = random.Random(0)
    for _ in range(count // 10):
        first, second, third = (f"app{number}" for number in rng.sample(range(RESOURCES), 3))
        node, other = rng.sample(cluster.nodes, 2)
        cluster.kill(first)
        cluster.standby(node)
        cluster.kill(second)
        cluster.online(node)
        cluster.move(third, other if node in cluster.running()[third] else node)
        cluster.unmove(third)
        cluster.power(other, on=False)
        cluster.cleanup(first)
        cluster.power(other, on=True)
        cluster.wait(60)


if __name__ == "__main__":
    main()
