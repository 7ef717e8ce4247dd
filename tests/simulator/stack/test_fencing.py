"""Tests for fencing, which must complete before a lost node's resources are recovered."""

import pytest

from hasim.core.cib import Dialect, Element
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack import Simulation, World, find_running, read_statuses, settle
from hasim.simulator.stack.fencing.devices import parse_host_map
from hasim.simulator.stack.live_cluster import LiveCluster
from tests.support.clusters import Intervention, after, commit, fault, kill_daemon, servers, wait

BASE = """\
property no-quorum-policy=ignore stonith-enabled=true stonith-timeout=20s
primitive d ocf:pacemaker:Dummy op monitor interval=10s
location l d 100: node2
"""
SWITCH = (
    'primitive sw stonith:fence_apc params ip=192.168.0.250 pcmk_host_map="node1:1;node2:2" op monitor interval=60s\n'
)
BMCS = """\
primitive b1 stonith:fence_ipmilan params ip=192.168.0.101 username=a password=b pcmk_host_list=node1
primitive b2 stonith:fence_ipmilan params ip=192.168.0.102 username=a password=b pcmk_host_list=node2
location lb1 b1 -inf: node1
location lb2 b2 -inf: node2
"""
SWITCH_OFF = fault("host-down", host="192.168.0.250")
POWER_OFF = fault("power-off", node="node2")
CUT = fault("cut", between=["node1", "node2"])


def create_fenced_world(conf: str = SWITCH, *interventions: Intervention, **head: object) -> World:
    """Return a settled cluster with fence devices after applying the interventions."""
    return after(servers(**head), commit(BASE + conf), *interventions)  # type: ignore[arg-type]


def filter_records(world: World, *kinds: str) -> list[EventRecord]:
    return [record for record in world.records if record.kind in kinds]


def get_first_time(world: World, kind: str) -> int:
    return filter_records(world, kind)[0].time


def test_lost_node_is_fenced_before_recovery_and_rejoins() -> None:
    world = create_fenced_world(SWITCH, POWER_OFF)
    (operation,) = filter_records(world, "fenced")
    assert operation.details["target"] == "node2"
    assert operation.details["delegate"] == "node1"
    begins = [record for record in filter_records(world, "operation-begin") if record.details["resource"] == "d"]
    assert operation.time < begins[0].time
    assert begins[0].node == "node1"
    assert read_statuses(world)["node1"].nodes == {"node1": "online", "node2": "online"}
    assert find_running(world) == {"d": ["node2"], "sw": ["node1"]}


@pytest.mark.slow
@pytest.mark.parametrize(("conf", "taken_over"), [(SWITCH, True), (BMCS, False)])
def test_broken_machine_stays_off_and_recovery_depends_on_device(conf: str, taken_over: bool) -> None:
    broken = create_fenced_world(conf, fault("broken", node="node2"))
    assert not broken.machines["node2"].on
    assert find_running(broken)["d"] == (["node1"] if taken_over else [])
    repaired = after(broken, fault("power-on", node="node2"))
    assert read_statuses(repaired)["node1"].nodes == {"node1": "online", "node2": "online"}
    assert find_running(repaired)["d"] == ["node2"]


def test_node_is_unclean_until_fenced() -> None:
    world = after(create_fenced_world(), POWER_OFF, wait(0), settled=False)
    world = after(world, wait(4.0), settled=False)
    assert read_statuses(world)["node1"].nodes["node2"] == "unclean"
    assert find_running(world)["d"] == []


@pytest.mark.slow
def test_unreachable_device_blocks_recovery() -> None:
    """As on a real cluster, fencing is abandoned after ten failures."""
    world = create_fenced_world(SWITCH, SWITCH_OFF, POWER_OFF)
    assert len(filter_records(world, "fencing-failed")) == 10
    assert find_running(world) == {"d": [], "sw": []}
    assert read_statuses(world)["node1"].nodes["node2"] == "unclean"


def test_node_stays_unclean_without_fence_device() -> None:
    world = create_fenced_world("")
    assert find_running(world) == {"d": []}
    world = after(world, POWER_OFF)
    assert read_statuses(world)["node1"].nodes["node2"] == "unclean"
    assert not filter_records(world, "fencing")


def test_fencing_fails_once_if_target_is_not_in_host_list() -> None:
    world = create_fenced_world(SWITCH.replace("params", "params pcmk_host_list=node1"), POWER_OFF)
    assert [record.details["reason"] for record in filter_records(world, "fencing-failed")] == ["No fence device"]
    assert find_running(world)["d"] == []


def test_banned_device_is_not_used() -> None:
    world = create_fenced_world(SWITCH + "location ban sw -inf: node1\n", POWER_OFF)
    assert [record.details["reason"] for record in filter_records(world, "fencing-failed")] == ["No fence device"]


@pytest.mark.parametrize(
    ("conf", "devices"),
    [
        (SWITCH, ["sw"]),
        ("primitive sw stonith:fence_apc_snmp params ip=192.168.0.250\n", ["sw"]),
        ("primitive sw stonith:fence_apc params ip=192.168.0.250 pcmk_host_list=node2 plug=2\n", ["sw"]),
        ("primitive v stonith:fence_virsh params ip=192.168.0.251 username=root\n", ["v"]),
        (BMCS, ["b2"]),
        ("primitive i stonith:external/ipmi params hostname=node2 ipaddr=192.168.0.102\n", ["i"]),
    ],
)
def test_each_device_type_fences_target(conf: str, devices: list[str]) -> None:
    (operation,) = filter_records(create_fenced_world(conf, POWER_OFF), "fenced")
    assert operation.details["devices"] == devices


LEVELS = BMCS + "primitive sw stonith:fence_apc_snmp params ip=192.168.0.250\n"


@pytest.mark.slow
def test_topology_levels_are_tried_in_order() -> None:
    conf = LEVELS + "fencing_topology node1: b1 sw node2: b2 sw\n"
    (operation,) = filter_records(create_fenced_world(conf, POWER_OFF), "fenced")
    assert operation.details["devices"] == ["b2"]
    (operation,) = filter_records(
        create_fenced_world(conf, fault("host-down", host="192.168.0.102"), POWER_OFF), "fenced"
    )
    assert operation.details["devices"] == ["sw"]


@pytest.mark.parametrize(("pattern", "device"), [("^node[23]$", "sw"), ("(", "b2"), ("node1", "b2")])
def test_topology_level_applies_to_targets_matching_pattern(pattern: str, device: str) -> None:
    """If no level matches, any capable device is used."""

    def level(sim: Simulation) -> None:
        access = LiveCluster(sim, "node1")
        entry = Element("fencing-level", {"id": "one", "index": "1", "devices": "sw", "target-pattern": pattern})
        access.replace(access.query().with_section(Element("fencing-topology", {}, (entry,))))

    (operation,) = filter_records(create_fenced_world(LEVELS, level, POWER_OFF), "fenced")
    assert operation.details["devices"] == [device]


@pytest.mark.slow
def test_fencing_level_turns_all_devices_off_before_turning_any_on() -> None:
    (operation,) = filter_records(create_fenced_world(LEVELS + "fencing_topology node2: b2,sw\n", POWER_OFF), "fenced")
    assert operation.details["devices"] == ["b2", "sw", "b2", "sw"]


@pytest.mark.slow
def test_fence_race_never_runs_resource_twice() -> None:
    """Both nodes try to fence each other, and the delay on one device determines the winner."""
    conf = BMCS.replace("pcmk_host_list=node1", "pcmk_host_list=node1 pcmk_delay_base=10s")
    sim = Simulation(create_fenced_world(conf))
    CUT(sim)
    twice = []
    end = sim.time + 200_000
    while (due := sim.peek_time()) is not None and due <= end:
        sim.step()
        if len(find_running(sim.freeze())["d"]) > 1:
            twice.append(sim.time)
    assert not twice
    fencings = [record.details["target"] for record in sim.records if record.kind == "fenced"]
    assert fencings[0] == "node2"


def test_null_device_allows_split_brain() -> None:
    world = create_fenced_world('primitive n stonith:null params hostlist="node1 node2"\n', CUT)
    assert find_running(world)["d"] == ["node1", "node2"]


def test_fenced_but_alive_node_exits_and_leaves_resources_running() -> None:
    def ask(sim: Simulation) -> None:
        LiveCluster(sim, "node1").request_fencing("node2", "reboot", "test.1", timeout=20_000)

    world = create_fenced_world('primitive n stonith:null params hostlist="node1 node2"\n', ask)
    assert filter_records(world, "fenced-alive")
    assert "node2" not in read_statuses(world)
    assert read_statuses(world)["node1"].nodes["node2"] == "offline"
    assert find_running(world)["d"] == ["node1", "node2"]


def test_killed_controller_rejoins_before_fencing() -> None:
    """As on a real cluster, the node is unclean for about a second and then rejoins."""
    sim = Simulation(create_fenced_world())
    kill_daemon("node2", "pacemaker-controld")(sim)
    sim.wait(500)
    assert read_statuses(sim.freeze())["node1"].nodes["node2"] == "unclean"
    assert settle(sim)
    world = sim.freeze()
    assert not filter_records(world, "fencing")
    assert read_statuses(world)["node1"].nodes == {"node1": "online", "node2": "online"}
    assert find_running(world)["d"] == ["node2"]


@pytest.mark.slow
def test_failed_stop_fences_node_before_resource_moves() -> None:
    slow = (
        "primitive w ocf:pacemaker:Dummy params op_sleep=5 op start timeout=20s op monitor interval=30s timeout=20s "
        "op stop timeout=1s\nlocation lw w 100: node2\n"
    )
    world = create_fenced_world(SWITCH + slow)
    assert find_running(world)["w"] == ["node2"]
    world = after(world, commit("location away w -inf: node2"))
    fencing, *_ = filter_records(world, "fenced")
    starts = [record.time for record in filter_records(world, "operation-begin") if record.details["resource"] == "w"]
    assert fencing.details["target"] == "node2"
    assert starts[0] < fencing.time < starts[1]
    assert find_running(world)["w"] == ["node1"]


def test_lost_dc_is_fenced_by_new_dc() -> None:
    world = create_fenced_world(SWITCH, fault("power-off", node="node1"))
    (operation,) = filter_records(world, "fenced")
    assert (operation.details["target"], operation.details["delegate"]) == ("node1", "node2")
    assert read_statuses(world)["node2"].dc == "node2"


@pytest.mark.slow
def test_unseen_node_is_fenced_at_startup() -> None:
    """A node that boots alone fences its peer before starting any resource."""
    world = after(create_fenced_world(), fault("power-off", node="node2"), settled=True)
    world = after(world, fault("power-off", node="node1"), fault("power-off", node="node2"), settled=False)
    world = after(world, fault("power-on", node="node1"))
    target = [record for record in filter_records(world, "fenced") if record.details["target"] == "node2"]
    begins = [record for record in filter_records(world, "operation-begin") if record.details["resource"] == "d"]
    assert target
    assert target[0].time < begins[0].time


def test_reboot_action_off_leaves_node_off() -> None:
    world = create_fenced_world(SWITCH.replace("params", "params pcmk_reboot_action=off"), POWER_OFF)
    assert not world.machines["node2"].on
    assert read_statuses(world)["node1"].nodes["node2"] == "offline"
    assert find_running(world)["d"] == ["node1"]


@pytest.mark.slow
def test_slow_device_delays_recovery_or_times_out() -> None:
    quick, slow = (
        create_fenced_world(SWITCH, POWER_OFF),
        create_fenced_world(SWITCH.replace("params", "params power_wait=3"), POWER_OFF),
    )
    took = [get_first_time(world, "fenced") - get_first_time(world, "fencing") for world in (quick, slow)]
    assert took[1] - took[0] == 6000
    world = create_fenced_world(SWITCH.replace("params", "params power_wait=30"), POWER_OFF)
    assert "Timer expired" in filter_records(world, "fence-failed")[0].details["reason"]
    assert find_running(world)["d"] == []


@pytest.mark.slow
def test_fencer_crash_fails_pending_operations() -> None:
    sim = Simulation(create_fenced_world())
    POWER_OFF(sim)
    sim.wait(4000)
    kill_daemon("node1", "pacemaker-fenced")(sim)
    assert settle(sim)
    world = sim.freeze()
    assert filter_records(world, "fencing-failed")
    assert filter_records(world, "fenced")
    assert find_running(world)["d"] == ["node2"]


@pytest.mark.slow
def test_fencing_with_random_delay_is_deterministic() -> None:
    conf = SWITCH.replace("params", "params pcmk_delay_max=9s")
    one, other = (create_fenced_world(conf, POWER_OFF) for _ in range(2))
    assert one.records == other.records
    assert one.stacks["node1"].cib == other.stacks["node1"].cib


@pytest.mark.slow
@pytest.mark.parametrize("dialect", list(Dialect))
def test_fencing_works_in_every_dialect(dialect: Dialect) -> None:
    world = create_fenced_world(SWITCH, POWER_OFF, dialect=dialect)
    assert find_running(world)["d"] == ["node2"]
    assert len(filter_records(world, "fenced")) == 1


def test_parse_host_map_returns_ports_by_node() -> None:
    assert parse_host_map("") == {}
    assert parse_host_map("node1:1;node2:2,3") == {"node1": "1", "node2": "2,3"}


@pytest.mark.slow
def test_priority_fencing_delay_favors_higher_priority_node() -> None:
    """Fencing of the node with the higher-priority resource is delayed, so that node fences its peer first."""
    for node, loser in (("node1", "node2"), ("node2", "node1")):
        conf = SWITCH + f"primitive big ocf:heartbeat:Dummy meta priority=10\nlocation lb big 100: {node}\n"
        world = after(servers(), commit(BASE.replace("20s\n", "20s priority-fencing-delay=15s\n") + conf))
        sim = Simulation(world)
        CUT(sim)
        sim.wait(15_000)
        targets = [record.details["target"] for record in sim.records if record.kind == "fenced"]
        assert targets[:1] == [loser]


@pytest.mark.slow
def test_action_limit_controls_concurrent_fencing() -> None:
    """Two of five nodes are lost at once."""
    nodes = [f"node{number}" for number in range(1, 6)]
    lost = [fault("power-off", node=name) for name in ("node4", "node5")]

    def both(sim: Simulation) -> None:
        for intervention in lost:
            intervention(sim)

    took = []
    for limit in ("1", "2"):
        conf = f"primitive sw stonith:fence_apc_snmp params ip=192.168.0.250 pcmk_action_limit={limit}\n"
        concurrent = BASE.replace("20s\n", "20s concurrent-fencing=true\n")
        world = after(servers(nodes=nodes), commit(concurrent + conf), both)
        times = [record.time for record in filter_records(world, "fenced")]
        took.append(times[1] - times[0])
    assert took[0] >= 2000
    assert took[1] < 500
