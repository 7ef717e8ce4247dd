"""Tests for the start, monitor, and stop actions of resource agents."""

import pytest

from hasim import Cluster, Session
from hasim.core.cib import Unsupported
from hasim.simulator.linux.services import systemd
from hasim.simulator.stack import Simulation, find_running, read_statuses
from tests.support.clusters import after, commit, fault, servers, tutorial

BASE = "property stonith-enabled=false no-quorum-policy=ignore\n"


@pytest.mark.parametrize(
    "agent",
    [
        "ocf:pacemaker:Dummy",
        "ocf:heartbeat:Dummy",
        "ocf:heartbeat:IPaddr2 params ip=192.168.0.210",
        "ocf:heartbeat:IPaddr params ip=192.168.0.210",
        "ocf:pacemaker:ping params host_list=192.168.0.1",
        "ocf:heartbeat:apache params configfile=/etc/httpd/conf/httpd.conf",
        "systemd:httpd",
    ],
)
def test_resource_starts_and_stops_without_failures(agent: str) -> None:
    world = after(servers(), commit(f"{BASE}primitive r {agent} op monitor interval=10s"))
    assert find_running(world) == {"r": ["node1"]}
    assert read_statuses(world)["node1"].resources == {"r": {"node1": "Started"}}
    assert read_statuses(world)["node1"].failcounts == {}
    world = after(world, commit(f"primitive r {agent} op monitor interval=10s meta target-role=Stopped"))
    assert find_running(world) == {"r": []}
    assert read_statuses(world)["node1"].failcounts == {}


def test_deleted_state_file_counts_as_failure() -> None:
    world = after(servers(), commit(f"{BASE}primitive d ocf:pacemaker:Dummy op monitor interval=10s"))

    def crash(sim: Simulation) -> None:
        sim.machines["node1"] = sim.machines["node1"].without_file("/run/Dummy-d.state")

    world = after(world, crash)
    assert read_statuses(world)["node1"].failcounts == {"d": {"node1": 1}}
    assert find_running(world) == {"d": ["node1"]}


def test_start_failure_bans_node_immediately() -> None:
    text = f"{BASE}primitive d ocf:pacemaker:Dummy params fail_start_on=node1 op monitor interval=10s"
    world = after(servers(), commit(text))
    assert read_statuses(world)["node1"].failcounts == {"d": {"node1": 1_000_000}}
    assert find_running(world) == {"d": ["node2"]}


def test_stop_timeout_leaves_resource_running() -> None:
    """Like the real agent, Dummy sleeps in its status check, which runs before it removes the state file."""
    operations = "op start timeout=30s interval=0 op stop timeout=10s interval=0 op monitor interval=30s timeout=30s"
    text = f"{BASE}primitive d ocf:pacemaker:Dummy params op_sleep=15 {operations}"
    world = after(servers(), commit(text))
    where = find_running(world)["d"]
    world = after(world, commit(f"{text} meta target-role=Stopped"))
    assert read_statuses(world)["node1"].failcounts == {"d": {where[0]: 1_000_000}}
    assert find_running(world) == {"d": where}


@pytest.mark.parametrize("parameter", ["op_sleep=30", "fail_start_on=node1"])
def test_heartbeat_dummy_ignores_the_parameters_of_pacemaker_dummy(parameter: str) -> None:
    world = after(servers(), commit(f"{BASE}primitive d ocf:heartbeat:Dummy params {parameter}"))
    assert find_running(world) == {"d": ["node1"]}
    assert not read_statuses(world)["node1"].failcounts


def test_ipaddr2_without_ip_parameter_stays_stopped() -> None:
    """ERR_CONFIGURED is fatal: no other node is tried."""
    world = after(servers(), commit(f"{BASE}primitive v ocf:heartbeat:IPaddr2 op monitor interval=10s"))
    assert find_running(world) == {"v": []}


def test_promotable_clone_fails_over() -> None:
    operations = "op monitor interval=10s role=Master op monitor interval=11s role=Slave"
    text = f"{BASE}primitive s ocf:pacemaker:Stateful {operations}\n"
    world = after(servers(), commit(text + "clone c s meta promotable=true"))
    roles = read_statuses(world)["node1"].resources["s"]
    assert sorted(roles.values()) == ["Promoted", "Unpromoted"]
    promoted = next(node for node, role in roles.items() if role == "Promoted")
    world = after(world, fault("power-off", node=promoted))
    assert list(next(iter(read_statuses(world).values())).resources["s"].values()) == ["Promoted"]


def test_gateway_loss_on_one_node_moves_group_after_dampening() -> None:
    world = after(tutorial(), fault("unreachable", node="node1", host="192.168.0.1"))
    lost = next(r.time for r in world.records if r.kind == "attribute") / 1000
    assert 5 + 2 <= lost <= 10 + 4.2 + 5
    assert find_running(world) == {"vip": ["node2"], "httpd": ["node2"], "ping": ["node1", "node2"]}
    assert read_statuses(world)["node1"].failcounts == {}
    world = after(world, fault("reachable", node="node1", host="192.168.0.1"))
    assert read_statuses(world)["node1"].attributes["node1"]["default_ping_set"] == "1000"
    assert find_running(world)["vip"] == ["node2"]


def test_gateway_loss_on_all_nodes_stops_group_without_moving() -> None:
    """Dampening delays the write until both nodes have updated the attribute."""
    world = after(tutorial(), fault("host-down", host="192.168.0.1"))
    assert find_running(world)["vip"] == []
    assert not [r for r in world.records if r.kind == "operation-begin" and r.details["operation"] == "start"]
    world = after(world, fault("host-up", host="192.168.0.1"))
    assert find_running(world)["vip"] == ["node1"]


def test_manually_stopped_unit_is_restarted() -> None:
    world = after(servers(), commit(f"{BASE}primitive w systemd:httpd op monitor interval=10s"))

    def stop(sim: Simulation) -> None:
        systemd.stop(sim, "node1", "httpd.service")
        systemd.finish_jobs(sim, "node1", ("httpd.service",))

    world = after(world, stop)
    assert read_statuses(world)["node1"].failcounts == {"w": {"node1": 1}}
    assert find_running(world) == {"w": ["node1"]}


@pytest.mark.parametrize("agent", ["nagios:check_http", "stonith:fence_unheard_of"])
def test_unsupported_agent_error_names_agent(agent: str) -> None:
    with pytest.raises(Unsupported, match=agent):
        after(servers(), commit(f"{BASE}primitive r {agent}"))


def test_resource_with_missing_agent_stays_stopped() -> None:
    world = after(servers(), commit(f"{BASE}primitive r ocf:heartbeat:NoSuchThing op monitor interval=10s"))
    assert find_running(world) == {"r": []}


def test_slow_unit_fails_at_the_timeout_of_its_operation() -> None:
    cluster = Cluster(["east"])
    unit = "[Service]\nExecStart=/usr/bin/sleep infinity\nExecStop=/usr/bin/sleep 60\n"
    cluster.write("east", "/etc/systemd/system/slow.service", unit)
    cluster.run("east", "pcs resource create slow systemd:slow op stop timeout=20s")
    cluster.settle()
    cluster.run("east", "pcs resource disable slow")
    cluster.wait(25)
    assert cluster.fail_count("slow", "east") > 0
    assert cluster.run("east", "systemctl is-active slow").stdout == "deactivating\n"


@pytest.mark.parametrize(("setting", "operation"), [("fake=other", "reload"), ("passwd=other", "stop")])
def test_dialect_1_1_reloads_the_parameters_that_are_not_unique(setting: str, operation: str) -> None:
    session = Session("two-servers", dialect="1.1")
    session.run("node1", "pcs property set stonith-enabled=false; pcs resource create job ocf:pacemaker:Dummy")
    session.settle()
    session.run("node1", f"pcs resource update job {setting}")
    session.settle()
    operations = set(session.events().query("kind == 'operation'").text.str.split().str[0])
    assert operations & {"reload", "reload-agent", "stop"} == {operation}
