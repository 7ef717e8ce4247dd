"""The speed of the simulated world: an idle day, a kill until everything is settled, and the memory of a long session.

Run it from the project's root: ``python benchmarks/world.py``.
"""

from __future__ import annotations

import statistics
import time
import tracemalloc
from collections.abc import Callable

from hasim.cluster import Simulation, World, find_running, settle
from hasim.cluster.live_cluster import LiveCluster
from hasim.linux.process import kill
from hasim.replay.scenarios import build_initial_world

DAY = 24 * 3600 * 1000
MANY = "property stonith-enabled=false\n" + "".join(
    f"primitive d{number} ocf:pacemaker:Dummy op monitor interval=10s\n" for number in range(100)
)
PID_FILE = "/etc/httpd/run/httpd.pid"


def timed(work: Callable[[], World]) -> tuple[World, float]:
    """The result of some work, and the milliseconds that it took."""
    start = time.perf_counter()
    world = work()
    return world, (time.perf_counter() - start) * 1000


def idle(world: World) -> World:
    """Simulate a day in which nothing happens."""
    sim = Simulation(world)
    sim.wait(DAY)
    return sim.freeze()


def killed_httpd(world: World) -> World:
    """Kill the main process of the web server on the node where it runs, and let the cluster recover."""
    sim = Simulation(world)
    for node in find_running(world)["httpd"]:
        kill(sim, node, int(sim.machines[node].files.read(PID_FILE)), 9)
    settle(sim)
    return sim.freeze()


def cleaned(world: World) -> World:
    """Clean up the failures of the web server."""
    sim = Simulation(world)
    access = LiveCluster(sim, "node1")
    access.clear_failures("httpd", None)
    for node in sim.nodes:
        access.delete_history("httpd", node)
    settle(sim)
    return sim.freeze()


def crashed_dummy(world: World) -> World:
    """Remove the state file of one of the hundred resources, so that it fails, and let the cluster recover."""
    sim = Simulation(world)
    node = find_running(world)["d5"][0]
    sim.machines[node] = sim.machines[node].without_file("/run/Dummy-d5.state")
    settle(sim)
    return sim.freeze()


def kills(world: World, change: Callable[[World], World]) -> str:
    """The median and the worst time of ten runs of ``change``, each in the same world."""
    times = [timed(lambda: change(world))[1] for _ in range(10)]
    return f"median {statistics.median(times):.1f} ms, worst {max(times):.1f} ms"


def main() -> None:
    """Measure everything and print the results."""
    small = build_initial_world({"scenario": "tutorial"})
    names = [f"n{number}" for number in range(1, 17)]
    large, building = timed(lambda: build_initial_world({"scenario": "two-servers", "nodes": names, "configure": MANY}))
    print(f"start of 16 nodes with 100 resources: {building:.0f} ms")
    for name, world in (("2 nodes", small), ("16 nodes", large)):
        print(f"an idle day of {name}: {timed(lambda world=world: idle(world))[1]:.1f} ms")
    print(f"a kill until settled, 2 nodes: {kills(small, killed_httpd)}")
    print(f"a crash until settled, 16 nodes with 100 resources: {kills(large, crashed_dummy)}")
    tracemalloc.start()
    worlds = [small]
    for number in range(1000):
        worlds.append(cleaned(worlds[-1]) if number % 2 else killed_httpd(worlds[-1]))
    print(f"memory of 1,000 worlds in a row, kills and cleanups: {tracemalloc.get_traced_memory()[0] / 1e6:.0f} MB")


if __name__ == "__main__":
    main()
