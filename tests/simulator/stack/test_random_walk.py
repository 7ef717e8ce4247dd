"""Tests that random faults and commands preserve invariants and are reproducible."""

from random import Random

import pytest

from hasim.core.cib import Dialect
from hasim.core.scheduler import schedule
from hasim.simulator.linux.process import find_pids as processes
from hasim.simulator.linux.process import kill
from hasim.simulator.stack import Simulation, World, apply_fault, find_running, read_statuses, settle
from hasim.simulator.stack.daemons.pacemakerd import ROLES, daemon_name
from hasim.simulator.tools.runtime.shell_runner import run_line
from tests.support import generate_seeds
from tests.support.clusters import Intervention, tutorial

pytestmark = pytest.mark.slow

COMMANDS = """\
systemctl start pacemaker
systemctl stop pacemaker
systemctl stop corosync
systemctl restart corosync
systemctl start httpd
systemctl stop httpd
systemctl start firewalld
reboot
ip addr del 192.168.0.203/24 dev ens33
ip link set ens33 down
crm_mon -1rAf
corosync-quorumtool -s
crm node standby
crm node online
crm resource cleanup httpd
crm resource move web node1 force
crm resource move web node2 force
crm resource clear web
crm resource stop httpd
crm resource start httpd
crm configure property maintenance-mode=true
crm configure property maintenance-mode=false
crm configure property no-quorum-policy=stop
crm configure property no-quorum-policy=ignore
crm_resource -F -r httpd -N node1
crm_resource -R
attrd_updater -n bar -U 5 -d 5s""".splitlines()
GATEWAY = "192.168.0.1"


def choose_kill(random: Random, world: World) -> Intervention:
    node = random.choice(world.nodes)
    name = random.choice([*(daemon_name(world.dialect, role) for role in ROLES), "corosync", "pacemakerd", "httpd"])

    def intervention(sim: Simulation) -> None:
        for pid in processes(sim, node, name)[:1]:
            kill(sim, node, pid, 9)

    return intervention


def choose_fault(random: Random, world: World) -> Intervention:
    node, pair = random.choice(world.nodes), random.sample(world.nodes, 2)
    name, where = random.choice(
        [
            ("power-off", {"node": node}),
            ("power-on", {"node": node}),
            ("unplug", {"node": node}),
            ("cut", {"between": pair}),
            ("heal", {"between": pair}),
            ("unreachable", {"node": node, "host": GATEWAY}),
            ("host-down", {"host": GATEWAY}),
        ]
    )
    return lambda sim: apply_fault(sim, name, where)


def choose_command(random: Random, world: World) -> Intervention:
    node, line = random.choice(world.nodes), random.choice(COMMANDS)
    return lambda sim: run_line(sim, node, line)


def repair_all(random: Random, world: World) -> Intervention:
    def intervention(sim: Simulation) -> None:
        for node in sim.nodes:
            apply_fault(sim, "power-on", {"node": node})
            apply_fault(sim, "plug", {"node": node})
            apply_fault(sim, "reachable", {"node": node, "host": GATEWAY})
            for other in sim.nodes:
                if other != node:
                    apply_fault(sim, "heal", {"between": [node, other]})
        apply_fault(sim, "host-up", {"host": GATEWAY})
        sim.wait(40_000)
        for node in sim.nodes:
            for line in ("systemctl stop firewalld", "ip link set ens33 up", "systemctl start pacemaker"):
                run_line(sim, node, line)

    return intervention


KINDS = (choose_kill, choose_fault, choose_command, choose_command, repair_all)


def walk(seed: int, steps: int, begin: World) -> tuple[World, list[World]]:
    """Apply random inputs with random pauses, and return the final world and all intermediate worlds."""
    random = Random(seed)
    world, seen = begin, [begin]
    for _ in range(steps):
        kind = random.choice(KINDS)
        sim = Simulation(world)
        kind(random, world)(sim)
        pause = random.choice(("settle", "settle", "short", "none"))
        settled = settle(sim) if pause == "settle" else None
        if pause == "short":
            sim.wait(random.randint(0, 5000))
        world = sim.freeze()
        seen.append(world)
        assert_invariants(world, settled, mended=kind is repair_all)
    return world, seen


def assert_invariants(world: World, settled: bool | None, *, mended: bool) -> None:
    """Assert the invariants that hold in every world."""
    for nodes in find_running(world).values():
        assert all(world.machines[node].on for node in nodes)
    if not settled:
        assert settled is None, "settling came to its end"
        return
    found = read_statuses(world)
    if mended:
        assert len(found) == len(world.nodes)
        assert all(state in ("online", "standby") for view in found.values() for state in view.nodes.values())
    if len(found) == len(world.nodes) and len({view.dc for view in found.values()} - {None}) == 1:
        cib = world.stacks[world.nodes[0]].cib
        assert cib is not None
        assert schedule(cib, int(world.now)).graph.synapses == ()


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("dialect", list(Dialect))
@pytest.mark.parametrize("seed", generate_seeds(4))
def test_invariants_hold_with_two_nodes(seed: int, dialect: Dialect) -> None:
    walk(seed, 40, tutorial(dialect))


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("seed", generate_seeds(2))
def test_invariants_hold_with_four_nodes(seed: int) -> None:
    walk(seed, 40, tutorial(nodes=["node1", "node2", "node3", "node4"]))


def test_same_seed_produces_same_worlds() -> None:
    first, path = walk(7, 30, tutorial())
    second, again = walk(7, 30, tutorial())
    assert first == second
    assert path == again
