"""Measure the CPU time and the memory of `expected_downtime`.

python benchmarks/expected_downtime.py [large]
"""

import resource
import sys
import time
import warnings
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1]))

from hasim import Cluster, Session
from scripts.check_expected_downtime import build_group

HOUR, YEAR = 3600, 365 * 86400
NODE_FAILURES = {"node_mttf": YEAR, "node_mttr": 4 * HOUR}
PARTITIONS = {**NODE_FAILURES, "partition_mttf": YEAR, "partition_mttr": HOUR}
CRASHES = {"resource_mttf": 30 * 86400}


def build_cluster(node_count: int, **settings: Any) -> Cluster:
    """Return a cluster with one resource."""
    cluster = Cluster([f"node{number + 1}" for number in range(node_count)], stickiness=100, **settings)
    cluster.add_resource("web")
    return cluster


def build_large_cluster() -> Session:
    """Return 16 nodes with 100 resources."""
    lines = [f"primitive app{number} ocf:pacemaker:Dummy op monitor interval=10s" for number in range(100)]
    lines += ["property stonith-enabled=false", "rsc_defaults resource-stickiness=100"]
    return Session.from_config("\n".join(lines), nodes=[f"node{number + 1}" for number in range(16)])


def measure(name: str, session: Session, rates: dict[str, Any]) -> None:
    """Print the cost of a result, and of solving it again for another rate."""
    start = time.process_time()
    result = session.expected_downtime(**rates)
    figure = repr(result)
    explored = time.process_time()
    result._set_rates(response_time=2 * HOUR)
    repr(result)
    solved = time.process_time()
    megabytes = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
    print(
        f"{name}: {len(result._rows[0].chain.states)} states in {explored - start:.1f} s, another rate in "
        f"{1000 * (solved - explored):.0f} ms, peak memory {megabytes:.0f} MB, {figure}"
    )


def main() -> None:
    """Measure typical designs or, with the argument "large", one that reaches the limit."""
    warnings.simplefilter("ignore")
    if sys.argv[1:] == ["large"]:
        measure("16 nodes, 100 resources", build_large_cluster(), PARTITIONS)
        return
    measure("2 nodes", build_cluster(2), NODE_FAILURES)
    measure("3 nodes, fencing, partitions", build_cluster(3, fencing=True), PARTITIONS)
    measure("5 nodes, fencing, partitions", build_cluster(5, fencing=True), PARTITIONS)
    measure("Lesson 1, crashes", Session("tutorial"), CRASHES)
    measure("Lesson 1, node failures, crashes, partitions", Session("tutorial"), PARTITIONS | CRASHES)
    measure("Group of 3, threshold 3, crashes", build_group(fencing=True, migration_threshold=3), CRASHES)
    measure("The same with node failures", build_group(fencing=True, migration_threshold=3), NODE_FAILURES | CRASHES)


if __name__ == "__main__":
    main()
