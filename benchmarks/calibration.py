"""Figures that can be compared on a machine with other work: ratios to a fixed piece of Python.

    PYTHONPATH=TREE python benchmarks/calibration.py [FOLDER]

That piece is run just before and after each measurement, and the median of the ratios is told: a decision on the
tutorial's CIB, a world that `hasim check` tries, and decisions on every 12th CIB of a FOLDER together.
"""

from __future__ import annotations

import statistics
import sys
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

from hasim.analysis.fault_injection import inject_disturbance
from hasim.analysis.faults import Disturbance, iter_admin_actions, iter_major_faults
from hasim.analysis.state_key import compute_state_key
from hasim.cib import Cib, Unsupported
from hasim.cluster.status.http_client import stop_client
from hasim.cluster.status.service_availability import find_services
from hasim.cluster.world import World
from hasim.core.scheduler import schedule
from hasim.session import Session

NOW = 1_700_000_000


def spent(work: Callable[[], object]) -> float:
    """Seconds of processor time."""
    begun = time.process_time()
    work()
    return time.process_time() - begun


class _Row:
    __slots__ = ("number", "said")

    def __init__(self, number: int) -> None:
        self.number = number
        self.said: dict[str, object] = {"a": number, "b": str(number)}

    def below(self, limit: int) -> bool:
        return self.number < limit and self.said.get("a") == self.number


def fixed() -> int:
    """Objects, dictionaries and texts, as hasim uses them. Figures of different times need it to stay as it is."""
    rows, found = [_Row(number) for number in range(700)], 0
    for row in rows:
        if row.below(650):
            found += 1
        found += len("".join(sorted(row.said)))
    rows.sort(key=lambda row: -row.number)
    return found


def ratio(work: Callable[[], object], runs: int) -> float:
    """How many times the fixed piece the work takes."""
    found = []
    for _ in range(runs):
        before, own, after = spent(fixed), spent(work), spent(fixed)
        found.append(2 * own / (before + after))
    return statistics.median(found)


def main() -> None:
    """Print the figures."""
    session = Session("tutorial")
    session.run("node1", "kill -9 $(cat /etc/httpd/run/httpd.pid)")
    session.settle()
    cib, now = session.cib("node1"), int(session.timestamp())
    assert cib is not None
    print(f"schedule(), tutorial after a kill {ratio(partial(schedule, cib, now), 180):8.2f}")
    session = Session("tutorial")
    session.wait(60)
    session.settle()
    start = stop_client(session.world)
    known = find_services(start)
    changed = inject_disturbance(start, Disturbance("standby", "node2"), known)
    assert changed is not None
    events = [*iter_admin_actions(start, ["web"]), *iter_major_faults(start)]

    def tried(world: World, event: Disturbance) -> None:
        trial = inject_disturbance(world, event, known)
        if trial is not None:
            compute_state_key(trial.world)

    each = [ratio(partial(tried, world, event), 3) for world in (start, changed.world) for event in events]
    print(f"a world that is tried             {statistics.mean(each):8.2f}")
    for folder in sys.argv[1:]:
        total = 0.0
        for file in sorted(Path(folder).glob("*.xml"))[::12]:
            one = Cib.parse(file.read_bytes())
            try:
                total += ratio(partial(schedule, one, NOW), 3)
            except Unsupported:
                continue
        print(f"schedule(), {folder} {total:8.0f}")


if __name__ == "__main__":
    main()
