"""Killing each of the daemons: who comes back, and what the cluster makes of it."""

from __future__ import annotations

import pytest

from hasim import Session
from hasim.cib import Dialect
from hasim.cluster import Simulation, World, find_running, read_statuses
from hasim.cluster.daemons.pacemakerd import ROLES, daemon_name
from tests.support.clusters import Deed, after, fault, kill_daemon, tutorial, write

BOTH = {"node1": "online", "node2": "online"}


def fail_fast(world: World) -> World:
    """PCMK_fail_fast=yes on both nodes, which reads it when they boot."""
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
def test_a_killed_child_is_respawned_and_the_node_is_a_member_again(dialect: Dialect, role: str, node: str) -> None:
    name = daemon_name(dialect, role)
    world = after(tutorial(dialect), kill_daemon(node, name))
    assert [process.name for process in world.machines[node].processes.find_by_name(name)] == [name]
    assert read_statuses(world)["node1"].nodes == read_statuses(world)["node2"].nodes == BOTH
    assert len(find_running(world)["vip"]) == len(find_running(world)["httpd"]) == 1


def test_nobody_monitors_on_a_node_whose_controller_is_dead() -> None:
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


def test_losing_the_dcs_controller_makes_the_other_one_dc_at_once() -> None:
    world = after(tutorial(), kill_daemon("node1", "pacemaker-controld"))
    elected = next(record for record in world.records if record.kind == "dc")
    assert elected.node == "node2"
    assert elected.time < 200
    joined = next(record for record in world.records if record.kind == "join")
    assert 1000 <= joined.time <= 3000


def test_its_attributes_are_gone_from_the_cib_so_the_rule_moves_the_group() -> None:
    """The daemon still holds the value and never writes it again, as it does not change."""
    world = after(tutorial(), kill_daemon("node1", "pacemaker-controld"))
    assert find_running(world)["vip"] == ["node2"]
    assert "default_ping_set" not in read_statuses(world)["node2"].attributes.get("node1", {})
    held = world.stacks["node1"].attributes
    assert held is not None
    assert held.attributes["default_ping_set"].values["node1"] == "1000"


def test_a_killed_attribute_daemon_costs_its_node_all_attributes_until_the_next_ping() -> None:
    world = after(tutorial(), kill_daemon("node2", "pacemaker-attrd"))
    deleted = [r for r in world.records if r.kind == "attribute" and r.details["value"] is None]
    assert {record.details["name"] for record in deleted} == {"#feature-set", "default_ping_set"}
    assert read_statuses(world)["node1"].attributes["node2"] == {"default_ping_set": "1000"}


def test_children_survive_pacemakerd_and_are_adopted() -> None:
    before = tutorial()
    world = after(before, kill_daemon("node1", "pacemakerd"))
    name = daemon_name(Dialect.V2_1, "controld")
    assert (
        world.machines["node1"].processes.find_by_name(name)[0].pid
        == before.machines["node1"].processes.find_by_name(name)[0].pid
    )
    assert read_statuses(world)["node1"].nodes == BOTH


@pytest.mark.parametrize("name", ["pacemaker-controld", "pacemaker-schedulerd"])
def test_with_fail_fast_a_dead_daemon_is_a_dead_node(name: str) -> None:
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


def test_a_watchdog_resets_the_machine_six_seconds_after_corosync_died() -> None:
    def load(sim: Simulation) -> None:
        from dataclasses import replace

        from hasim.linux.services import systemd

        sim.machines["node1"] = replace(sim.machines["node1"], modules=frozenset({"softdog"}))
        systemd.restart(sim, "node1", "corosync.service")
        systemd.finish_jobs(sim, "node1", ("corosync.service", "pacemaker.service"))

    world = after(tutorial(Dialect.V1_1), load)
    world = after(world, kill_daemon("node1", "corosync"))
    fired = next(record for record in world.records if record.kind == "watchdog")
    assert 5.9 <= (fired.time - world.records[0].time) / 1000 <= 6.1
    assert read_statuses(world)["node2"].nodes == BOTH


def test_when_corosync_comes_back_everywhere_at_once_every_node_is_back() -> None:
    def both(sim: Simulation) -> None:
        from hasim.linux.services import systemd

        for node in sim.nodes:
            kill_daemon(node, "corosync")(sim)
        for node in sim.nodes:
            systemd.start(sim, node, "pacemaker.service")

    world = after(tutorial(), both)
    assert read_statuses(world)["node1"].nodes == read_statuses(world)["node2"].nodes == BOTH


def test_a_node_that_shuts_down_without_its_attribute_daemon_goes_all_the_same() -> None:
    """As on two real nodes: its request to shut down stays in the CIB, for no new daemon comes to clear it."""
    session = Session("tutorial")
    session.run("node1", "reboot")
    session.run("node1", "kill -9 $(pidof pacemaker-attrd)")
    assert session.settle()
    assert session.time < 120
    assert session.running()["httpd"] == ["node2"]


def test_a_new_attribute_daemon_clears_what_its_node_had() -> None:
    session = Session("tutorial")
    session.run("node1", "attrd_updater -n spare -U 1; sleep 1")
    assert "spare" in session.run("node1", "cibadmin -Q -o status").stdout
    session.run("node1", "kill -9 $(pidof pacemaker-attrd)")
    session.settle()
    assert "spare" not in session.run("node1", "cibadmin -Q -o status").stdout


def test_a_controller_that_is_not_let_go_goes_in_the_end() -> None:
    """A resource that cannot be stopped holds the node for as long as shutdown-escalation says."""
    session = Session(
        "two-servers",
        configure="property stonith-enabled=false shutdown-escalation=90s\n"
        "primitive d ocf:pacemaker:Dummy op stop timeout=20s on-fail=block\nlocation l d inf: node1\n",
    )
    session.run("node1", "chmod -x /usr/lib/ocf/resource.d/pacemaker/Dummy")
    session.run("node1", "systemctl stop pacemaker")
    assert 80 < session.time < 130
    assert session.run("node1", "pidof pacemaker-controld").exit == 1


def test_a_failed_start_is_tried_for_ever_after_the_executor_died() -> None:
    """As on two real nodes: with the controller's leaving the CIB loses the fail count, but the attribute daemon still
    has it, and does not write a value that stays the same."""
    text = "property stonith-enabled=false\nprimitive d ocf:pacemaker:Dummy params op_sleep=3 op start timeout=1s\n"
    session = Session("two-servers", configure=text)
    assert session.settle()
    assert session.running()["d"] == []
    session.run("node1", "kill -9 $(pidof pacemaker-execd)")
    assert not session.settle()
    assert session.run("node1", "attrd_updater -Q -n 'fail-count-d#start_0' -N node1").stdout.endswith('"INFINITY"\n')


@pytest.mark.parametrize("lost", [fault("power-off", node="node1"), kill_daemon("node1", "pacemaker-attrd")])
def test_a_new_attribute_writer_writes_what_had_vanished_from_the_cib(lost: Deed) -> None:
    """A killed controller costs its node the attributes in the CIB; the next writer restores them."""
    world = after(tutorial(), kill_daemon("node2", "pacemaker-controld"))
    assert "default_ping_set" not in read_statuses(world)["node2"].attributes.get("node2", {})
    world = after(world, lost)
    assert read_statuses(world)["node2"].attributes["node2"]["default_ping_set"] == "1000"


def test_only_the_dc_needs_its_scheduler() -> None:
    pids = {
        node: after(tutorial(), kill_daemon(node, "pacemaker-schedulerd")).stacks[node].controller
        for node in ("node1", "node2")
    }
    before = {node: tutorial().stacks[node].controller for node in pids}
    assert {node: pids[node] != before[node] for node in pids} == {"node1": True, "node2": False}


@pytest.mark.parametrize("node", ["node1", "node2"])
@pytest.mark.parametrize("line", ["crm_attribute -n cluster-delay -v 61s", "attrd_updater -n probe -U 1"])
def test_a_change_beside_a_pulled_cable_stays_with_those_who_are_left(node: str, line: str) -> None:
    """It waits until the ring stands again, and then reaches no node that is not in it."""
    session = Session("tutorial")
    session.fault("unplug", node=node)
    session.run(node, line)
    session.settle()
    words = ("cluster-delay", "probe")
    changed = [name for name in session.nodes if any(word in session.run(name, "cibadmin -Q").stdout for word in words)]
    assert changed == [node]


@pytest.mark.parametrize(("option", "expected"), [("-N node1", {"node1"}), ("-N node2", {"node2"}), ("", set(BOTH))])
def test_refresh_probes_only_the_selected_nodes(option: str, expected: set[str]) -> None:
    session = Session("tutorial")

    def read_history(node: str) -> str:
        return session.run("node1", f"cibadmin -Q --xpath \"//node_state[@uname='{node}']/lrm\"").stdout

    before = {node: read_history(node) for node in BOTH}
    session.run("node1", f"crm_resource --refresh {option}")
    session.settle()
    assert {node for node in BOTH if read_history(node) != before[node]} == expected
