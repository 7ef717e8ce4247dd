"""Measure the throughput of the outage search.

    python benchmarks/outage_search.py [SECONDS [FILE...]]
    python benchmarks/outage_search.py workers [INJECTIONS [FILE]]
    python benchmarks/outage_search.py large [NODES [RESOURCES]]

The first form reports injected events per CPU second, by default for the tutorial cluster. Repeated resource failures
are expensive, so the rate is also given for power, cable, link and standby events alone.
The second compares the wall-clock time of one and two processes. The third times ``hasim check`` on a large cluster.
"""

import gc
import os
import sys
import time
from concurrent.futures import ProcessPoolExecutor
from contextlib import redirect_stdout
from pathlib import Path
from tempfile import TemporaryDirectory

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from generated_clusters import generate_cluster

from hasim.analysis import OutageSearch
from hasim.analysis.state_space import InjectionSummary
from hasim.cli import main as hasim
from hasim.cli.process_pool import GC_THRESHOLDS
from hasim.core.cib import Element
from hasim.core.cib.xml import write_xml
from hasim.host_files import read_text
from hasim.session import Session

BASIC_EVENTS = ("power-off", "unplug", "cut", "standby")


def load_session(name: str) -> Session:
    """Import a configuration file, or use the tutorial cluster if `name` is empty."""
    return Session.from_config(read_text(name)) if name else Session("tutorial")


def compare_workers(injections: int = 2000, name: str = "") -> None:
    """Time the same search with one and two processes, and check that the results match."""
    seconds, traces = [], []
    for count in (1, 2):
        with ProcessPoolExecutor(count, initializer=gc.set_threshold, initargs=GC_THRESHOLDS) as executor:
            search = OutageSearch(load_session(name), executor)
            start = time.perf_counter()
            for _ in search.run(lambda search=search: search.trace_search.injection_count < injections):  # type: ignore[misc]
                pass
            seconds.append(time.perf_counter() - start)
        traces.append(search.trace_search.traces)
        tried = len(search.failover_table) + search.trace_search.injection_count
        print(f"processes: {count}, {tried / seconds[-1]:.0f} injections per second, {len(traces[-1])} outage traces")
    if traces[0] != traces[1]:
        sys.exit("the results differ between one and two processes")
    print(f"speedup with two processes: {seconds[0] / seconds[1]:.2f}, with identical results")


def time_large_check(nodes: int = 16, resources: int = 100) -> None:
    """Time a complete ``hasim check`` run on a large cluster, including the diagnosis of all single faults."""
    with TemporaryDirectory() as folder, open(os.devnull, "w") as devnull:
        path = Path(folder, "cib.xml")
        path.write_text(write_xml(generate_cluster(nodes, resources).with_section(Element("status")).root))
        start = time.perf_counter()
        with redirect_stdout(devnull):
            hasim(["check", str(path), "--seconds", "0"])
    print(f"{nodes} nodes with {resources} resources: completed in {time.perf_counter() - start:.0f} s")


def main() -> None:
    """Print the throughput for each cluster."""
    seconds = float(sys.argv[1]) if len(sys.argv) > 1 else 10
    gc.set_threshold(*GC_THRESHOLDS)  # Match the settings of `hasim check`.
    for name in sys.argv[2:] or [""]:
        start = time.process_time()
        search = OutageSearch(load_session(name))
        ready, faults = time.process_time(), 0.0
        last, injected, basic = ready, 0, []
        for step in search.run(lambda ready=ready: time.process_time() - ready < seconds):  # type: ignore[misc]
            if not faults and len(search.failover_table) == search.fault_count:
                faults = time.process_time()
            if (
                isinstance(step, InjectionSummary)
                and step.event.kind in BASIC_EVENTS
                and search.trace_search.injection_count > injected
            ):
                basic.append(time.process_time() - last)
            last, injected = time.process_time(), search.trace_search.injection_count
        spent = time.process_time() - ready
        tried = len(search.failover_table) + search.trace_search.injection_count
        print(
            f"{name or 'tutorial'}: {tried / spent:.0f} injections per second ({tried} in {spent:.1f} s); "
            f"ready after {ready - start:.1f} s, all {search.fault_count} single faults after {faults - ready:.1f} s; "
            f"{len(search.trace_search.traces)} outage traces"
        )
        if basic:
            print(f"  power, cable, link and standby events only: {len(basic) / sum(basic):.0f} injections per second")


if __name__ == "__main__":
    if sys.argv[1:2] == ["large"]:
        time_large_check(*map(int, sys.argv[2:]))
    elif sys.argv[1:2] == ["workers"]:
        compare_workers(*map(int, sys.argv[2:3]), *sys.argv[3:])
    else:
        main()
