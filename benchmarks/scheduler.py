"""Benchmark `schedule()` against the real scheduler.

    python benchmarks/scheduler.py [FOLDER]

The inputs are the tutorial's CIB, generated clusters of 32 nodes with 250 to 2000 resources, and all supported CIBs in
FOLDER, if given. Both schedulers are measured in CPU time, so other load on the machine has little effect.
"""

import statistics
import sys
import tempfile
import time
from pathlib import Path

from generated_clusters import generate_cluster
from real_scheduler import time_real_scheduler

from hasim.core.cib import Cib, Unsupported
from hasim.core.scheduler import schedule
from hasim.session import Session


def time_hasim_scheduler(cib: Cib, now: int, runs: int) -> float:
    """Return the median CPU time of `runs` scheduler runs after a warm-up run, in milliseconds."""
    schedule(cib, now)
    times = []
    for _ in range(runs):
        start = time.process_time()
        schedule(cib, now)
        times.append(1000 * (time.process_time() - start))
    return statistics.median(times)


def print_row(name: str, hasim_ms: float, real: float | None) -> None:
    """Print a row with both times and their ratio."""
    comparison = f"{real:10.2f} ms   {hasim_ms / real:6.1f} x" if real else "   (crm_simulate is not installed)"
    print(f"{name:<34} {hasim_ms:10.2f} ms {comparison}")


def measure_cib(name: str, cib: Cib, now: int, runs: int, repeats: int) -> None:
    """Measure one CIB with hasim and with the real scheduler."""
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "one.xml").write_text(cib.text(), encoding="utf-8")
        print_row(name, time_hasim_scheduler(cib, now, runs), time_real_scheduler(Path(folder), repeats).get("one"))


def measure_folder(folder: Path) -> None:
    """Measure all supported CIBs in a folder."""
    real = time_real_scheduler(folder, 3)
    hasim_ms = real_ms = 0.0
    count = 0
    for file in sorted(folder.glob("*.xml")):
        cib = Cib.parse(file.read_bytes())
        try:
            hasim_ms += time_hasim_scheduler(cib, int(time.time()), 3)
        except Unsupported:
            continue
        real_ms += real.get(file.stem, 0.0)
        count += 1
    print_row(f"{count} files in {folder.name}/", hasim_ms, real_ms or None)


def main() -> None:
    """Run all measurements and print the table."""
    print(f"{'':<34} {'hasim':>13} {'real':>13} {'ratio':>10}")
    session = Session("tutorial")
    session.run("node1", "kill -9 $(cat /etc/httpd/run/httpd.pid)")
    session.settle()
    cib = session.cib("node1")
    assert cib is not None
    measure_cib("tutorial after a kill", cib, int(session.world.now), 200, 200)
    for resources in (250, 500, 1000, 2000):
        measure_cib(f"32 nodes, {resources} resources", generate_cluster(32, resources), int(time.time()), 1, 1)
    for name in sys.argv[1:]:
        measure_folder(Path(name))


if __name__ == "__main__":
    main()
