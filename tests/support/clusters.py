"""Initial worlds and interventions for simulation tests."""

from collections.abc import Callable

from hasim.core.cib import Dialect
from hasim.replay.scenarios import build_initial_world
from hasim.simulator.linux.process import find_pids, kill
from hasim.simulator.stack import Simulation, World, apply_fault, settle
from hasim.simulator.stack.live_cluster import LiveCluster
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.load import load
from hasim.simulator.tools.runtime import shell_runner

Intervention = Callable[[Simulation], object]
PID_FILE = "/etc/httpd/run/httpd.pid"
CONF = "/etc/corosync/corosync.conf"
assert shell_runner, "units run commands, which the shell provides"


def tutorial(dialect: Dialect = Dialect.V2_1, **head: object) -> World:
    """Return the settled tutorial cluster."""
    return build_initial_world({"scenario": "tutorial", "dialect": dialect, **head})


def servers(dialect: Dialect = Dialect.V2_1, **head: object) -> World:
    """Return a cluster without a configuration."""
    return build_initial_world({"scenario": "two-servers", "dialect": dialect, **head})


def after(world: World, *interventions: Intervention, settled: bool = True) -> World:
    """Apply the interventions in order, settling after each, and return the resulting world."""
    for step in interventions:
        sim = Simulation(world)
        step(sim)
        if settled:
            assert settle(sim)
        world = sim.freeze()
    return world


def kill_httpd(node: str) -> Intervention:
    """Return an intervention that kills the web server's main process."""

    def intervention(sim: Simulation) -> None:
        kill(sim, node, int(sim.machines[node].files.read(PID_FILE)), 9)

    return intervention


def kill_daemon(node: str, name: str) -> Intervention:
    """Return an intervention that kills a daemon."""

    def intervention(sim: Simulation) -> None:
        for pid in find_pids(sim, node, name):
            kill(sim, node, pid, 9)

    return intervention


def fault(name: str, **where: object) -> Intervention:
    """Return an intervention that injects a fault."""
    return lambda sim: apply_fault(sim, name, where)


def wait(seconds: float) -> Intervention:
    """Return an intervention that advances the clock."""
    return lambda sim: sim.wait(int(seconds * 1000))


def commit(text: str, node: str = "node1") -> Intervention:
    """Return an intervention that commits crm configure statements in one transaction."""

    def intervention(sim: Simulation) -> None:
        access = LiveCluster(sim, node)
        draft = DraftCib(access.query())
        assert load(draft, text), [message.text for message in draft.messages]
        access.replace(draft.cib)

    return intervention


def write(node: str, path: str, edit: Callable[[str], str]) -> Intervention:
    """Return an intervention that edits a file."""

    def intervention(sim: Simulation) -> None:
        machine = sim.machines[node]
        sim.machines[node] = machine.with_file(path, edit(machine.files.read(path)), now=sim.now)

    return intervention


def cleanup(resource: str, node: str) -> Intervention:
    """Return an intervention that is equivalent to ``crm_resource --cleanup``."""

    def intervention(sim: Simulation) -> None:
        access = LiveCluster(sim, "node1")
        access.clear_failures(resource, node)
        access.delete_history(resource, node)

    return intervention
