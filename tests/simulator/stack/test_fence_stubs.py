"""Tests for the classes of fence agents in imported clusters."""

import pytest

from hasim import Session
from hasim.analysis.fault_injection import ServiceVerdict, inject_disturbance
from hasim.analysis.faults import Disturbance
from hasim.importers import parse_config
from hasim.importers.import_notes import ASSUMPTION_KEYS, INCOMPLETE_KEYS
from hasim.replay.scenarios.host_requirements import SBD_FENCE_AGENTS, SOFTWARE_FENCE_AGENTS
from hasim.simulator.stack.fencing.agents import FENCE_AGENTS
from hasim.simulator.stack.fencing.catalog import AGENT_CLASSES
from hasim.simulator.stack.fencing.stubs import find_fence_agent
from hasim.simulator.stack.status.service_availability import find_services

pytestmark = pytest.mark.slow

CLUSTER = "node 1: a\nnode 2: b\nprimitive app Dummy op monitor interval=10\nlocation home app 10: a\n"
POWER = "primitive power stonith:fence_apc params ip=10.0.0.9\n"
PING = "primitive ping stonith:fence_heuristics_ping params ping_targets=10.0.0.1\n"


def inject(devices: str, kind: str, **where: object) -> Session:
    session = Session.from_config(CLUSTER + devices)
    assert session.running()["app"] == ["a"]
    session.fault(kind, **where)
    session.settle()
    return session


def list_fenced(session: Session) -> list[str]:
    return [record.details["target"] for record in session.records() if record.kind == "fenced"]


def test_every_known_agent_has_model_or_stub() -> None:
    assert set(FENCE_AGENTS) <= set(AGENT_CLASSES)
    for name in AGENT_CLASSES:
        stubs = {f"stonith:{name}"} - SOFTWARE_FENCE_AGENTS - SBD_FENCE_AGENTS
        assert find_fence_agent(name, stubs) is not None


@pytest.mark.parametrize("agent", ["fence_aws", "fence_vmware_soap", "external/libvirt", "fence_ilo4", "fence_wti"])
def test_unplugged_node_cannot_reach_network_device(agent: str) -> None:
    session = inject(f"primitive f stonith:{agent}", "unplug", node="a")
    assert (list_fenced(session), session.running()["app"]) == (["a"], ["b"])


def test_unplugged_node_can_use_serial_cable() -> None:
    assert list_fenced(inject("primitive f stonith:fence_rcd_serial", "unplug", node="a")) == ["b"]


def test_cloud_devices_with_fixed_ports_fail_over_after_unplug() -> None:
    devices = (
        "primitive fa stonith:fence_gce params port=a pcmk_delay_max=30\n"
        "primitive fb stonith:fence_gce params port=b\n"
        "location la fa -inf: a\nlocation lb fb -inf: b\n"
    )
    world = Session.from_config(CLUSTER + devices).world
    result = inject_disturbance(world, Disturbance("unplug", "a"), find_services(world))
    assert result is not None
    assert [(outcome.verdict, outcome.nodes) for outcome in result.outcomes] == [(ServiceVerdict.MOVES, ("b",))]


def test_fixed_port_device_powers_off_its_node_for_any_target() -> None:
    session = Session.from_config(CLUSTER + "node 3: c\nprimitive f stonith:fence_gce params port=c")
    session.run("a", "stonith_admin --fence b")
    assert [name for name in "abc" if not session.world.machines[name].on] == ["c"]


@pytest.mark.parametrize(
    "device",
    ["fence_kdump", "external/kdumpcheck", "meatware", "suicide", "external/libvirt params hostlist=b:guest"],
)
def test_device_cannot_fence_node_that_lost_power(device: str) -> None:
    session = inject(f"primitive f stonith:{device}", "power-off", node="a")
    assert (list_fenced(session), session.running().get("app", [])) == ([], [])


def test_meatware_succeeds_after_confirmation() -> None:
    session = Session.from_config(CLUSTER + 'primitive f stonith:meatware params hostlist="a b"')
    session.fault("power-off", node="a")
    session.wait(90)
    assert "no operator has confirmed" in str(session.why("app"))
    session.run("b", "stonith_admin --confirm a")
    session.settle()
    assert session.running()["app"] == ["b"]


@pytest.mark.parametrize("agent", ["fence_kdump", "meatware"])
def test_next_level_is_used_after_device_timeout(agent: str) -> None:
    session = inject(f"{POWER}primitive f stonith:{agent}\nfencing_topology f power", "power-off", node="a")
    (fenced,) = (record for record in session.records() if record.kind == "fenced")
    assert 60_000 < fenced.time < 75_000


def test_crosslink_fencing_succeeds_only_for_powered_off_node() -> None:
    device = "primitive f stonith:fence_crosslink"
    assert inject(device, "power-off", node="a").running()["app"] == ["b"]
    assert list_fenced(inject(device, "cut", between=["a", "b"])) == []


@pytest.mark.parametrize("device", [PING, "primitive f stonith:fence_evacuate"])
def test_no_op_fence_agent_allows_split_brain(device: str) -> None:
    assert inject(device, "cut", between=["a", "b"]).running()["app"] == ["a", "b"]


def test_ping_heuristic_prevents_fencing_without_uplink() -> None:
    session = Session.from_config(f"{CLUSTER}{POWER}{PING}fencing_topology ping,power")
    session.fault("unreachable", node="a", host="10.0.0.1")
    session.fault("cut", between=["a", "b"])
    session.settle()
    assert list_fenced(session) == ["a"]


@pytest.mark.parametrize("agent", ["fence_scsi", "fence_mpath"])
def test_storage_fencing_leaves_one_writer_and_both_nodes_running(agent: str) -> None:
    text = f"node a\nnode b\nprimitive pool ZFS params pool=p\nprimitive f stonith:{agent} meta provides=unfencing"
    world = Session.from_config(text).world
    result = inject_disturbance(world, Disturbance("cut", "a", "b"), find_services(world))
    assert result is not None
    machines = result.world.machines.values()
    assert all(machine.booted == world.machines[machine.name].booted for machine in machines)
    (survivor,) = (machine.name for machine in machines if not machine.storage_fenced)
    assert (result.outages, result.outcomes[0].nodes) == ((), (survivor,))


def test_node_is_unfenced_when_it_rejoins() -> None:
    session = inject("primitive f stonith:fence_scsi meta provides=unfencing", "power-off", node="a")
    assert (session.world.machines["a"].on, session.world.machines["a"].storage_fenced) == (False, True)
    session.power("a", on=True)
    assert not session.world.machines["a"].storage_fenced


@pytest.mark.parametrize("agent", ["fence_ipmilam", "fence_ilo9", "external/mine"])
def test_unknown_agent_is_reported(agent: str) -> None:
    text = f"{CLUSTER}primitive f stonith:{agent}"
    (note,) = (note for note in parse_config(text).notes if note.key in INCOMPLETE_KEYS)
    assert agent in note.describe_handling("en")
    with pytest.warns(UserWarning, match=f"unknown fence agent {agent}"):
        Session.from_config(text)


@pytest.mark.parametrize("agent", ["fence_gce", "fence_scsi", "meatware", "fence_compute", "suicide"])
def test_stub_class_is_listed_as_assumption(agent: str) -> None:
    notes = parse_config(f"{CLUSTER}primitive f stonith:{agent}").notes
    assert any(agent in note.describe_handling("ja") for note in notes if note.key in ASSUMPTION_KEYS)
