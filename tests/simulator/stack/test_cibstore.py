"""Tests for CIB replication, persistence, and versioning."""

import pytest

from hasim.core.cib import Cib
from hasim.simulator.linux.services import systemd
from hasim.simulator.stack import Simulation, World, read_statuses
from hasim.simulator.stack.daemons.cibstore import PATH
from tests.support.clusters import after, commit, fault, kill_httpd, tutorial


def list_versions(world: World) -> list[tuple[int, int, int]]:
    return [stack.cib.version for stack in world.stacks.values() if stack.cib is not None]


def restart(node: str, *, meanwhile: str = "") -> object:
    """Return an intervention that restarts the cluster on a node, optionally removing a file while it is stopped."""

    def intervention(sim: Simulation) -> None:
        systemd.stop(sim, node, "corosync.service")
        systemd.finish_jobs(sim, node, ("pacemaker.service", "corosync.service"))
        if meanwhile:
            sim.machines[node] = sim.machines[node].without_file(meanwhile)
        systemd.start(sim, node, "pacemaker.service")

    return intervention


def test_members_share_one_cib_object() -> None:
    world = after(tutorial(), kill_httpd("node1"))
    assert world.stacks["node1"].cib is world.stacks["node2"].cib


def test_config_change_bumps_epoch_and_status_bumps_num_updates() -> None:
    before = tutorial()
    (_, epoch, updates), _ = list_versions(before)
    configured = list_versions(after(before, commit("property batch-limit=10")))
    assert configured == [(0, epoch + 1, 0)] * 2
    failed = list_versions(after(before, kill_httpd("node1")))
    assert failed[0][1] == epoch
    assert failed[0][2] > updates


def test_last_change_attributes_ignore_status_updates() -> None:
    before = tutorial()
    world = after(before, kill_httpd("node1"))
    for one in (before, world):
        cib = one.stacks["node2"].cib
        assert cib is not None
        assert (cib.root.get("update-client"), cib.root.get("update-origin")) == ("cibadmin", "node1")
    assert before.stacks["node1"].cib != world.stacks["node1"].cib


@pytest.mark.slow
def test_saved_cib_survives_power_loss() -> None:
    world = after(tutorial(), commit("property batch-limit=10"))
    off = [fault(kind, node=node) for kind in ("power-off", "power-on") for node in ("node1", "node2")]
    world = after(world, lambda sim: [intervention(sim) for intervention in off])
    saved = Cib.parse(world.machines["node1"].files.read(PATH))
    assert any(pair.get("name") == "batch-limit" for pair in saved.crm_config.walk())
    assert saved.status.children == ()
    assert read_statuses(world)["node2"].resources["vip"] == {"node1": "Started"}


@pytest.mark.slow
def test_node_without_cib_file_syncs_from_peer() -> None:
    world = after(tutorial(), restart("node2", meanwhile=PATH))
    assert read_statuses(world)["node2"].resources == read_statuses(world)["node1"].resources
    assert world.machines["node2"].files.read(PATH) == world.machines["node1"].files.read(PATH)


@pytest.mark.slow
def test_removing_all_cib_files_erases_configuration() -> None:
    def wipe(sim: Simulation) -> None:
        for node in sim.nodes:
            systemd.stop(sim, node, "corosync.service")
            systemd.finish_jobs(sim, node, ("pacemaker.service", "corosync.service"))
            sim.machines[node] = sim.machines[node].without_file(PATH)
        for node in sim.nodes:
            systemd.start(sim, node, "pacemaker.service")

    world = after(tutorial(), wipe)
    assert read_statuses(world)["node1"].resources == {}
    assert read_statuses(world)["node1"].nodes == {"node1": "online", "node2": "online"}
