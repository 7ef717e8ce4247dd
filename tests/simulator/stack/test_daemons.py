"""Tests for recovery after a cluster daemon is killed."""

import pytest

from hasim import Session
from hasim.core.cib import Dialect
from hasim.simulator.stack import Simulation, World, find_running, read_statuses
from hasim.simulator.stack.daemons.pacemakerd import ROLES, daemon_name
from tests.support.clusters import Intervention, after, fault, kill_daemon, tutorial, write

pytestmark = pytest.mark.slow

BOTH = {"node1": "online", "node2": "online"}


def fail_fast(world: World) -> World:
    """Set PCMK_fail_fast=yes on both nodes and reboot them to apply it."""
    edits = [
        write(node, "/etc/sysconfig/pacemaker", lambda text: text + "PCMK_fail_fast=yes\n") for node in world.nodes
    ]
    reboots = [(fault("power-off", node=node), fault("power-on", node=node)) for node in world.nodes]
    world = after(world, *edits)
    for pair in reboots:
        world = after(world, *pair)
    return world


@pytest.mark.parametrize("dialect", list(Dialect))
@pytest.mark.parametrize("role", ROLES)
@pytest.mark.parametrize("node", ["node1", "node2"])
def test_killed_daemon_is_respawned_and_node_rejoins(dialect: Dialect, role: str, node: str) -> None:
    name = daemon_name(dialect, role)
    world = after(tutorial(dialect), kill_daemon(node, name))
    assert [process.name for process in world.machines[node].processes.find_by_name(name)] == [name]
    assert read_statuses(world)["node1"].nodes == read_statuses(world)["node2"].nodes == BOTH
    assert len(find_running(world)["vip"]) == len(find_running(world)["httpd"]) == 1


def test_monitors_stop_while_controller_is_down() -> None:
    sim = Simulation(tutorial())
    kill_daemon("node2", "pacemaker-controld")(sim)
    sim.wait(50)
    executor = sim.stacks["node2"].executor
    assert executor is not None
    assert not executor.recurring
    sim.wait(9000)
    executor = sim.stacks["node2"].executor
    assert executor is not None
    assert "ping_monitor_10000" in executor.recurring


def test_dc_controller_loss_elects_peer_immediately() -> None:
    world = after(tutorial(), kill_daemon("node1", "pacemaker-controld"))
    elected = next(record for record in world.records if record.kind == "dc")
    assert elected.node == "node2"
    assert elected.time < 200
    joined = next(record for record in world.records if record.kind == "join")
    assert 1000 <= joined.time <= 3000


def test_controller_loss_erases_attributes_and_moves_group() -> None:
    """The attribute daemon still holds the value but does not write it again, because it has not changed."""
    world = after(tutorial(), kill_daemon("node1", "pacemaker-controld"))
    assert find_running(world)["vip"] == ["node2"]
    assert "default_ping_set" not in read_statuses(world)["node2"].attributes.get("node1", {})
    held = world.stacks["node1"].attributes
    assert held is not None
    assert held.attributes["default_ping_set"].values["node1"] == "1000"


def test_attrd_loss_erases_attributes_until_next_ping() -> None:
    world = after(tutorial(), kill_daemon("node2", "pacemaker-attrd"))
    deleted = [r for r in world.records if r.kind == "attribute" and r.details["value"] is None]
    assert {record.details["name"] for record in deleted} == {"#feature-set", "default_ping_set"}
    assert read_statuses(world)["node1"].attributes["node2"] == {"default_ping_set": "1000"}


def test_child_daemons_survive_pacemakerd_crash() -> None:
    before = tutorial()
    world = after(before, kill_daemon("node1", "pacemakerd"))
    name = daemon_name(Dialect.V2_1, "controld")
    assert (
        world.machines["node1"].processes.find_by_name(name)[0].pid
        == before.machines["node1"].processes.find_by_name(name)[0].pid
    )
    assert read_statuses(world)["node1"].nodes == BOTH


@pytest.mark.parametrize("name", ["pacemaker-controld", "pacemaker-schedulerd"])
def test_fail_fast_reboots_node_after_daemon_crash(name: str) -> None:
    world = fail_fast(tutorial())
    holder = find_running(world)["vip"][0]
    other = "node2" if holder == "node1" else "node1"
    start = world.time
    world = after(world, kill_daemon(holder, name))
    assert [record.kind for record in world.records][:2] == ["killed", "panic"]
    lost = next(r.time - start for r in world.records if r.kind == "membership" and r.node == other) / 1000
    assert 2.0 <= lost <= 2.3
    assert find_running(world)["vip"] == [other]
    assert read_statuses(world)[other].nodes == BOTH, "it boots, and its enabled services start"


def test_watchdog_resets_node_six_seconds_after_corosync_crash() -> None:
    def load(sim: Simulation) -> None:
        from dataclasses import replace

        from hasim.simulator.linux.services import systemd

        sim.machines["node1"] = replace(sim.machines["node1"], modules=frozenset({"softdog"}))
        systemd.restart(sim, "node1", "corosync.service")
        systemd.finish_jobs(sim, "node1", ("corosync.service", "pacemaker.service"))

    world = after(tutorial(Dialect.V1_1), load)
    world = after(world, kill_daemon("node1", "corosync"))
    fired = next(record for record in world.records if record.kind == "watchdog")
    assert 5.9 <= (fired.time - world.records[0].time) / 1000 <= 6.1
    assert read_statuses(world)["node2"].nodes == BOTH


def test_nodes_rejoin_after_simultaneous_corosync_restart() -> None:
    def both(sim: Simulation) -> None:
        from hasim.simulator.linux.services import systemd

        for node in sim.nodes:
            kill_daemon(node, "corosync")(sim)
        for node in sim.nodes:
            systemd.start(sim, node, "pacemaker.service")

    world = after(tutorial(), both)
    assert read_statuses(world)["node1"].nodes == read_statuses(world)["node2"].nodes == BOTH


def test_shutdown_completes_after_attrd_crash() -> None:
    """As on real nodes, the shutdown request stays in the CIB because no new attribute daemon starts to clear it."""
    session = Session("tutorial")
    session.run("node1", "reboot")
    session.run("node1", "kill -9 $(pidof pacemaker-attrd)")
    assert session.settle()
    assert session.time < 120
    assert session.running()["httpd"] == ["node2"]


def test_restarted_attrd_clears_node_attributes() -> None:
    session = Session("tutorial")
    session.run("node1", "attrd_updater -n spare -U 1; sleep 1")
    assert "spare" in session.run("node1", "cibadmin -Q -o status").stdout
    session.run("node1", "kill -9 $(pidof pacemaker-attrd)")
    session.settle()
    assert "spare" not in session.run("node1", "cibadmin -Q -o status").stdout


def test_shutdown_escalation_does_not_outlive_reboot() -> None:
    session = Session("tutorial")
    session.run("node1", "reboot")
    session.settle()
    pid = session.run("node1", "pidof pacemaker-controld").stdout
    session.wait(1300)
    assert session.run("node1", "pidof pacemaker-controld").stdout == pid != ""


def test_blocked_shutdown_escalates_after_timeout() -> None:
    """A resource that cannot be stopped delays the shutdown until shutdown-escalation expires."""
    session = Session(
        "two-servers",
        configure="property stonith-enabled=false shutdown-escalation=90s\n"
        "primitive d ocf:pacemaker:Dummy op stop timeout=20s on-fail=block\nlocation l d inf: node1\n",
    )
    session.run("node1", "chmod -x /usr/lib/ocf/resource.d/pacemaker/Dummy")
    session.run("node1", "systemctl stop pacemaker")
    assert 80 < session.time < 130
    assert session.run("node1", "pidof pacemaker-controld").exit == 1


def test_failed_start_is_retried_forever_after_executor_crash() -> None:
    """As on real nodes, the fail count is erased from the CIB when the controller exits.

    The attribute daemon still holds the count and does not write an unchanged value again.
    """
    text = "property stonith-enabled=false\nprimitive d ocf:pacemaker:Dummy params op_sleep=3 op start timeout=1s\n"
    session = Session("two-servers", configure=text)
    assert session.settle()
    assert session.running()["d"] == []
    session.run("node1", "kill -9 $(pidof pacemaker-execd)")
    assert not session.settle()
    assert session.run("node1", "attrd_updater -Q -n 'fail-count-d#start_0' -N node1").stdout.endswith('"INFINITY"\n')


@pytest.mark.parametrize("lost", [fault("power-off", node="node1"), kill_daemon("node1", "pacemaker-attrd")])
def test_new_attribute_writer_restores_erased_attributes(lost: Intervention) -> None:
    """Killing a controller erases its node's attributes from the CIB until another writer is elected."""
    world = after(tutorial(), kill_daemon("node2", "pacemaker-controld"))
    assert "default_ping_set" not in read_statuses(world)["node2"].attributes.get("node2", {})
    world = after(world, lost)
    assert read_statuses(world)["node2"].attributes["node2"]["default_ping_set"] == "1000"


def test_scheduler_crash_restarts_controller_only_on_dc() -> None:
    pids = {
        node: after(tutorial(), kill_daemon(node, "pacemaker-schedulerd")).stacks[node].controller
        for node in ("node1", "node2")
    }
    before = {node: tutorial().stacks[node].controller for node in pids}
    assert {node: pids[node] != before[node] for node in pids} == {"node1": True, "node2": False}


@pytest.mark.parametrize("node", ["node1", "node2"])
@pytest.mark.parametrize("line", ["crm_attribute -n cluster-delay -v 61s", "attrd_updater -n probe -U 1"])
def test_change_on_unplugged_node_is_not_replicated(node: str, line: str) -> None:
    """The change is delayed until the new membership forms and then reaches only its members."""
    session = Session("tutorial")
    session.fault("unplug", node=node)
    session.run(node, line)
    session.settle()
    words = ("cluster-delay", "probe")
    changed = [name for name in session.nodes if any(word in session.run(name, "cibadmin -Q").stdout for word in words)]
    assert changed == [node]


@pytest.mark.parametrize(("option", "expected"), [("-N node1", {"node1"}), ("-N node2", {"node2"}), ("", set(BOTH))])
def test_refresh_probes_only_selected_nodes(option: str, expected: set[str]) -> None:
    session = Session("tutorial")

    def read_history(node: str) -> str:
        return session.run("node1", f"cibadmin -Q --xpath \"//node_state[@uname='{node}']/lrm\"").stdout

    before = {node: read_history(node) for node in BOTH}
    session.run("node1", f"crm_resource --refresh {option}")
    session.settle()
    assert {node for node in BOTH if read_history(node) != before[node]} == expected
