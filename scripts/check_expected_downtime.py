"""Compare `expected_downtime` with the mean of random histories, and print a Markdown table.

    python -m scripts.check_expected_downtime [--histories COUNT] [DESIGN...]

The failures are unrealistically frequent, so that the histories reach the rare states. The exit status is 1 if a
difference exceeds three standard errors. Every design uses the same seeds, so the differences of similar designs are
correlated. With the defaults, a run takes about 25 minutes.
"""

import argparse
from collections.abc import Callable
from functools import partial
from math import sqrt
from statistics import fmean, stdev
from typing import Any, NamedTuple

from hasim import Cluster, Session
from hasim.course import load_task

HOUR, DAY = 3600, 86400
DURATION_SECONDS = 30 * DAY
NODES = {"node_mttf": 6 * DAY, "node_mttr": DAY, "response_time": 6 * HOUR}
PARTITIONS = {**NODES, "partition_mttf": 10 * DAY, "partition_mttr": 12 * HOUR}
PROCESSES = {"resource_mttf": 2 * DAY, "response_time": 12 * HOUR}
ADD_QUORUM_DEVICE = "pcs quorum device add model net host=192.168.0.252 algorithm=ffsplit"


class Design(NamedTuple):
    """A cluster, and the mean times of its failures."""

    description: str
    build: Callable[[], Session]
    rates: dict[str, Any]


class Agreement(NamedTuple):
    """The computed seconds of downtime, and the mean of the histories with its standard error."""

    computed: float
    mean: float
    error: float

    @property
    def deviation(self) -> float:
        """The difference in standard errors."""
        return (self.computed - self.mean) / self.error


def build_cluster(node_count: int, **settings: Any) -> Cluster:
    """Return a cluster with one resource."""
    cluster = Cluster([f"node{number + 1}" for number in range(node_count)], **settings)
    cluster.add_resource("web")
    return cluster


def build_with_quorum_device() -> Session:
    """Return two nodes with fencing and a quorum device."""
    cluster = build_cluster(2, fencing=True)
    cluster.run("node1", ADD_QUORUM_DEVICE)
    return cluster


def build_group(**settings: Any) -> Cluster:
    """Return two nodes with a group of three resources."""
    cluster = Cluster(["node1", "node2"], **settings)
    members = ["ip", "db", "web"]
    for name in members:
        cluster.add_resource(name)
    cluster.add_group("site", members)
    return cluster


def build_slow_start() -> Cluster:
    """Return two nodes with a resource that takes two minutes to start, and that fails back."""
    cluster = Cluster(["node1", "node2"], fencing=True)
    cluster.add_resource("db", start_time=120, preferred_node="node1")
    return cluster


def solve_task(name: str) -> Session:
    """Return the cluster of a task of the course, after its solution."""
    task = load_task(name)
    task.solve()
    return task.session


DESIGNS = {
    "pair": Design("2 nodes", partial(build_cluster, 2), PARTITIONS),
    "fencing": Design("2 nodes, fencing", partial(build_cluster, 2, fencing=True), PARTITIONS),
    "three": Design(
        "3 nodes, fencing, stickiness", partial(build_cluster, 3, fencing=True, stickiness=100), PARTITIONS
    ),
    "ignore": Design("4 nodes, quorum ignored", partial(build_cluster, 4, no_quorum_policy="ignore"), PARTITIONS),
    "threshold": Design("2 nodes, threshold 3", partial(build_cluster, 2, migration_threshold=3), NODES | PROCESSES),
    "timeout": Design(
        "2 nodes, threshold 1, failure timeout of 12 h",
        partial(build_cluster, 2, migration_threshold=1, failure_timeout=12 * HOUR),
        PROCESSES | {"response_time": None},
    ),
    "long-timeout": Design(
        "2 nodes, threshold 2, failure timeout of 2 d",
        partial(build_cluster, 2, migration_threshold=2, failure_timeout=2 * DAY),
        PROCESSES,
    ),
    "loop": Design(
        "2 nodes, no threshold, monitor every 60 s",
        partial(build_cluster, 2, monitor_interval=60),
        {"crash_loop_mttf": 30 * DAY, "response_time": HOUR // 2},
    ),
    "loop-threshold": Design(
        "2 nodes, threshold 3, failure timeout of 1 d",
        partial(build_cluster, 2, migration_threshold=3, failure_timeout=DAY),
        {"resource_mttf": 4 * DAY, "crash_loop_mttf": 4 * DAY, "response_time": 6 * HOUR},
    ),
    "group": Design(
        "Group of 3, threshold 3", partial(build_group, migration_threshold=3), PROCESSES | {"resource_mttf": 4 * DAY}
    ),
    "slow-start": Design(
        "2 nodes, fencing, failback, start of 120 s",
        build_slow_start,
        {"node_mttf": 15 * DAY, "node_mttr": HOUR, "resource_mttf": 10 * DAY},
    ),
    "qdevice": Design("2 nodes, fencing, quorum device", build_with_quorum_device, PARTITIONS),
    "sbd": Design("2 nodes, SBD with a disk (lesson 17)", partial(solve_task, "watchdog/disk"), PARTITIONS),
    "drbd": Design("DRBD", partial(solve_task, "incidents/safe-to-switch"), PARTITIONS),
    "postgresql": Design(
        "Promotable PostgreSQL (lesson 12)", partial(solve_task, "clones/follow"), NODES | {"node_mttf": 20 * DAY}
    ),
    "apache": Design("Apache and its address (lesson 1)", partial(Session, "tutorial"), PARTITIONS),
    "remote": Design("Remote node, no fencing (lesson 19)", partial(solve_task, "remote/reconnect"), NODES),
}


def compare(design: Design, history_count: int) -> Agreement:
    """Compute the downtime of a design, and sample it with the seeds from 0."""
    session = design.build()
    result = session.expected_downtime(duration=DURATION_SECONDS, **design.rates)
    histories = (
        session.simulate_failures(DURATION_SECONDS, seed=seed, **design.rates) for seed in range(history_count)
    )
    seconds = [(1 - history.availability()) * DURATION_SECONDS for history in histories]
    return Agreement(result._rows[0].solution.downtime, fmean(seconds), stdev(seconds) / sqrt(history_count))


def main() -> int:
    """Print one row for each design."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--histories", type=int, default=150)
    parser.add_argument("designs", nargs="*", metavar="DESIGN", help=", ".join(DESIGNS))
    arguments = parser.parse_args()
    print("| Design | Failures | Computed | Histories | Difference in standard errors |\n|---|---|--:|--:|--:|")
    deviations = []
    for name in arguments.designs or DESIGNS:
        design = DESIGNS[name]
        agreement = compare(design, arguments.histories)
        kinds = {
            "node_mttf": "nodes",
            "partition_mttf": "partitions",
            "resource_mttf": "processes",
            "crash_loop_mttf": "crash loops",
        }
        failures = ", ".join(kind for rate, kind in kinds.items() if rate in design.rates)
        unit, unit_seconds = ("h", HOUR) if agreement.computed > 2 * HOUR else ("min", 60)
        computed, mean, error = (seconds / unit_seconds for seconds in agreement)
        figures = f"{computed:.1f} {unit} | {mean:.1f} ± {error:.1f} {unit} | {agreement.deviation:+.1f}"
        print(f"| {design.description} | {failures} | {figures} |", flush=True)
        deviations.append(abs(agreement.deviation))
    return int(max(deviations) > 3)


if __name__ == "__main__":
    raise SystemExit(main())
