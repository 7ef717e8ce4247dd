"""Tests for recovery, failover, and cleanup, based on recordings of a real cluster."""

import pytest

from hasim import Session
from hasim.core.cib import Dialect
from hasim.simulator.linux.process import kill
from hasim.simulator.stack import Simulation, World, find_running, read_statuses
from hasim.simulator.stack.agents import apache
from tests.support.clusters import PID_FILE, after, cleanup, commit, kill_httpd, servers, tutorial, wait, write

ONE_BY_ONE = """\
property no-quorum-policy=ignore stonith-enabled=false
rsc_defaults resource-stickiness=INFINITY migration-threshold=3
primitive httpd ocf:heartbeat:apache params configfile=/etc/httpd/conf/httpd.conf \
statusurl=http://127.0.0.1/server-status op monitor interval=10s
primitive vip ocf:heartbeat:IPaddr2 params ip=192.168.0.203 nic=ens33 cidr_netmask=24 op monitor interval=10s
group web vip httpd
"""


def get_locations(world: World) -> dict[str, list[str]]:
    """Return the nodes on which vip and httpd actually run."""
    return {name: nodes for name, nodes in find_running(world).items() if name != "ping"}


def get_failcounts(world: World) -> dict[str, dict[str, int]]:
    return read_statuses(world)["node1"].failcounts


def test_single_commit_places_group_on_node1() -> None:
    world = tutorial()
    assert get_locations(world) == {"vip": ["node1"], "httpd": ["node1"]}
    assert read_statuses(world)["node2"].attributes["node2"]["default_ping_set"] == "1000"


def test_line_by_line_commits_place_group_on_node2() -> None:
    world = after(servers(), *(commit(line) for line in ONE_BY_ONE.splitlines()))
    assert get_locations(world) == {"vip": ["node2"], "httpd": ["node2"]}


def test_kill_is_detected_within_interval_and_recovered() -> None:
    world = after(tutorial(), kill_httpd("node1"))
    times = {record.kind: record.time / 1000 for record in reversed(world.records)}
    assert 0 <= times["monitor-failed"] - times["killed"] <= 10.2
    assert 3.3 <= times["transition-end"] - times["monitor-failed"] <= 4.9
    assert get_locations(world) == {"vip": ["node1"], "httpd": ["node1"]}
    assert get_failcounts(world) == {"httpd": {"node1": 1}}


@pytest.mark.slow
def test_third_failure_moves_group_and_sixth_stops_httpd() -> None:
    world = after(tutorial(), *[kill_httpd("node1")] * 3)
    assert get_locations(world) == {"vip": ["node2"], "httpd": ["node2"]}
    assert [record.details["resource"] for record in world.records if record.kind == "ban"] == ["httpd"]
    world = after(world, *[kill_httpd("node2")] * 3)
    assert get_locations(world) == {"vip": ["node2"], "httpd": []}
    assert get_failcounts(world) == {"httpd": {"node1": 3, "node2": 3}}
    assert read_statuses(world)["node1"].resources["httpd"] == {}
    world = after(world, cleanup("httpd", "node2"))
    assert get_locations(world) == {"vip": ["node2"], "httpd": ["node2"]}
    assert get_failcounts(world) == {"httpd": {"node1": 3}}
    properties = read_statuses(world)["node1"], world.stacks["node1"].cib
    assert properties[1] is not None
    assert properties[1].root.get("update-origin") == "node2"
    assert properties[1].root.get("update-user") == "hacluster"


def test_two_kills_within_one_interval_count_once() -> None:
    def twice(sim: Simulation) -> None:
        kill_httpd("node1")(sim)
        sim.wait(1000)
        pid = int(sim.machines["node1"].files.read(PID_FILE))
        assert sim.machines["node1"].find_process(pid) is None

    assert get_failcounts(after(tutorial(), twice)) == {"httpd": {"node1": 1}}


def test_broken_config_makes_restart_time_out() -> None:
    """The start times out after 20 s, which sets the fail count to INFINITY and moves the group."""
    broken = write("node1", "/etc/httpd/conf/httpd.conf", lambda text: text + "BrokenDirective on\n")
    world = after(tutorial(), broken, kill_httpd("node1"))
    assert get_locations(world) == {"vip": ["node2"], "httpd": ["node2"]}
    assert get_failcounts(world) == {"httpd": {"node1": 1_000_000}}
    failed = [record for record in world.records if record.details.get("operation") == "start"]
    assert "Resource agent did not complete within 20s" in [record.details.get("reason") for record in failed]


@pytest.mark.slow
def test_failure_expires_within_one_second_of_timeout() -> None:
    """With failure-timeout=60s, the fail count is cleared 60 to 61 s after the failure."""
    text = "primitive httpd ocf:heartbeat:apache params configfile=/etc/httpd/conf/httpd.conf \\\n"
    text += "statusurl=http://127.0.0.1/server-status op monitor interval=10s meta failure-timeout=60s"
    world = after(tutorial(), commit(text), kill_httpd("node1"))
    failed = next(record.time for record in world.records if record.kind == "monitor-failed")
    world = after(world, wait(70), settled=False)
    cleared = next(record for record in world.records if record.kind == "fail-count")
    assert 60 <= (cleared.time - failed) / 1000 <= 61.5
    assert cleared.details["cause"] == "expired"
    assert get_failcounts(world) == {}
    assert get_locations(world) == {"vip": ["node1"], "httpd": ["node1"]}


@pytest.mark.slow
def test_failures_expire_only_at_recheck_in_1_1() -> None:
    text = "rsc_defaults failure-timeout=60s"
    world = after(tutorial(Dialect.V1_1), commit(text), kill_httpd("node1"))
    assert get_failcounts(after(world, wait(300), settled=False)) == {"httpd": {"node1": 1}}
    assert get_failcounts(after(world, wait(1000), settled=False)) == {}


@pytest.mark.slow
def test_failure_is_not_detected_until_maintenance_ends() -> None:
    world = after(tutorial(), commit("property maintenance-mode=true"), kill_httpd("node1"), wait(30))
    assert get_locations(world) == {"vip": ["node1"], "httpd": []}
    assert get_failcounts(world) == {}
    assert read_statuses(world)["node1"].resources["httpd"] == {"node1": "Started"}
    world = after(world, commit("property maintenance-mode=false"))
    assert get_locations(world) == {"vip": ["node1"], "httpd": ["node1"]}
    assert get_failcounts(world) == {"httpd": {"node1": 1}}


def test_multiply_active_server_is_reduced_to_one_instance() -> None:
    def by_hand(sim: Simulation) -> None:
        from hasim.simulator.linux.services import systemd

        for node in sim.nodes:
            systemd.start(sim, node, "httpd.service")
            systemd.finish_jobs(sim, node, ("httpd.service",))

    world = after(servers(), by_hand, commit(ONE_BY_ONE))
    assert len(get_locations(world)["httpd"]) == 1
    assert get_locations(world)["httpd"] == get_locations(world)["vip"]
    probes = [record for record in world.records if record.details.get("operation") == "monitor"]
    assert sum(r.details["rc"] == 0 and r.details["interval"] == 0 and r.details["failed"] for r in probes) == 2


def test_location_preference_does_not_override_infinite_stickiness() -> None:
    world = after(tutorial(), commit("location cli-prefer-web web role=Started inf: node2"))
    assert get_locations(world) == {"vip": ["node1"], "httpd": ["node1"]}


def test_ban_moves_group() -> None:
    world = after(tutorial(), commit("location cli-ban-web-on-node1 web role=Started -inf: node1"))
    assert get_locations(world) == {"vip": ["node2"], "httpd": ["node2"]}


def test_deleted_address_fails_vip_and_restarts_httpd() -> None:
    def delete(sim: Simulation) -> None:
        sim.machines["node1"] = sim.machines["node1"].without_address("192.168.0.203")

    world = after(tutorial(), delete)
    assert get_failcounts(world) == {"vip": {"node1": 1}}
    started_at = [r.details["resource"] for r in world.records if r.kind == "operation-begin"]
    assert started_at == ["httpd", "vip", "vip", "httpd"]


def test_orphaned_workers_are_killed_before_restart() -> None:
    world = after(tutorial(), kill_httpd("node1"))
    servers_now = world.machines["node1"].processes.find_by_name("httpd")
    parents = [process for process in servers_now if process.parent == 1]
    assert len(parents) == 1
    assert all(process.parent in (1, parents[0].pid) for process in servers_now)
    agent = apache.Apache()
    assert agent.find_pid(world.machines["node1"], {}) == parents[0].pid


def test_killed_worker_is_not_counted_as_failure() -> None:
    def intervention(sim: Simulation) -> None:
        worker = next(p for p in sim.machines["node1"].processes.find_by_name("httpd") if p.parent != 1)
        kill(sim, "node1", worker.pid, 9)

    assert get_failcounts(after(tutorial(), intervention)) == {}


@pytest.mark.slow
@pytest.mark.parametrize("delay_ms", range(0, 100, 20))
def test_failure_during_monitor_is_detected_by_next_monitor(delay_ms: int) -> None:
    session = Session("tutorial")
    session.kill("httpd")
    due = next(event.time for event in Simulation(session.world).list_events() if "httpd_monitor" in str(event.data))
    session.run("node1", "touch /root/wake")  # A monitor runs only after its machine has changed.
    session.wait((due + delay_ms - session.world.time) / 1000)
    session.run("node1", "pkill -9 httpd")
    session.wait(11)
    assert session.failcounts()["fail_count"].tolist() == [1, 2]
