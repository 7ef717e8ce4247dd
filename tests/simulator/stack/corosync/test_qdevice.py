"""Tests for quorum device voting and failure, based on observations of two and four real nodes."""

from __future__ import annotations

import pytest

from hasim.replay.scenarios.site_network import QNETD_ADDRESS
from hasim.simulator.linux import power
from hasim.simulator.linux.services import systemd
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.corosync.conf import DeviceConf
from hasim.simulator.stack.corosync.qdevice import PartitionInfo, choose_partition
from hasim.simulator.tools.runtime.shell_runner import run_line
from tests.support.clusters import CONF, Intervention, after, fault, servers, write


def format_device(votes: str, algorithm: str) -> str:
    net = f"net {{\n host: {QNETD_ADDRESS}\n algorithm: {algorithm}\n tls: off\n}}"
    return f"device {{\n model: net\n{votes}{net}\n}}\n"


def with_device(world: World, text: str, unit: str = "corosync-qdevice.service") -> World:
    """Restart Corosync on every node through `unit`, with a quorum device as the only quorum option."""
    sim = Simulation(world)

    def edit(conf: str) -> str:
        head, _, _ = conf.partition("quorum {\n")
        return f"{head}quorum {{\n provider: corosync_votequorum\n{text}}}\n"

    for node in sim.nodes:
        assert run_line(sim, node, "yum install -y corosync-qdevice").exit == 0
        systemd.stop(sim, node, "corosync.service")
        systemd.finish_jobs(sim, node, ("pacemaker.service", "corosync.service"))
        write(node, CONF, edit)(sim)
    for node in sim.nodes:
        systemd.start(sim, node, unit)
    sim.wait(5000)
    return sim.freeze()


def get_vote_counts(world: World, node: str) -> tuple[int, int, int, bool]:
    corosync = world.stacks[node].corosync
    assert corosync is not None
    return corosync.expected, corosync.total, corosync.quorum, corosync.quorate


def wait(seconds: int) -> Intervention:
    return lambda sim: sim.wait(seconds * 1000)


def test_device_does_not_vote_without_its_daemon() -> None:
    world = with_device(servers(), format_device(" votes: 1\n", "ffsplit"), "corosync.service")
    assert get_vote_counts(world, "node1") == (3, 2, 2, True)
    world = after(world, fault("cut", between=["node1", "node2"]), wait(3), settled=False)
    assert get_vote_counts(world, "node1") == get_vote_counts(world, "node2") == (3, 1, 2, False)


def test_ffsplit_favors_partition_with_lowest_node_id() -> None:
    world = with_device(servers(), format_device(" votes: 1\n", "ffsplit"))
    assert get_vote_counts(world, "node1") == get_vote_counts(world, "node2") == (3, 3, 2, True)
    world = after(world, fault("cut", between=["node1", "node2"]), wait(3), settled=False)
    assert get_vote_counts(world, "node1") == (3, 2, 2, True)
    assert get_vote_counts(world, "node2") == (3, 1, 2, False)
    world = after(world, fault("heal", between=["node1", "node2"]), wait(3), settled=False)
    assert get_vote_counts(world, "node2") == (3, 3, 2, True)


def test_ffsplit_favors_partition_connected_to_qnetd() -> None:
    world = with_device(servers(), format_device(" votes: 1\n", "ffsplit"))
    world = after(world, fault("unplug", node="node1"), wait(20), settled=False)
    assert get_vote_counts(world, "node1") == (3, 1, 2, False)
    assert get_vote_counts(world, "node2") == (3, 2, 2, True)


def test_device_vote_is_lost_while_qnetd_is_down() -> None:
    world = with_device(servers(), format_device(" votes: 1\n", "ffsplit"))
    world = after(world, fault("host-down", host=QNETD_ADDRESS), wait(20), settled=False)
    assert get_vote_counts(world, "node1") == (3, 2, 2, True)
    world = after(world, lambda sim: power.power_off(sim, "node2"), wait(5), settled=False)
    assert get_vote_counts(world, "node1") == (3, 1, 2, False)
    world = after(world, fault("host-up", host=QNETD_ADDRESS), wait(6), settled=False)
    assert get_vote_counts(world, "node1") == (3, 2, 2, True)


@pytest.mark.slow
def test_lms_keeps_last_node_quorate() -> None:
    world = with_device(servers(nodes=["n1", "n2", "n3", "n4"]), format_device("", "lms"))
    assert get_vote_counts(world, "n1") == (7, 7, 4, True)
    for node, total in (("n4", 6), ("n3", 5), ("n2", 4)):
        world = after(world, lambda sim, node=node: power.power_off(sim, node), wait(8), settled=False)
        assert get_vote_counts(world, "n1") == (7, total, 4, True)


@pytest.mark.slow
def test_quorumtool_shows_device() -> None:
    world = with_device(servers(), format_device(" votes: 1\n", "ffsplit"))
    text = run_line(Simulation(world), "node1", "corosync-quorumtool -s").stdout
    assert "Flags:            Quorate Qdevice \n" in text
    assert "    Nodeid      Votes    Qdevice Name\n" in text
    assert text.endswith("         0          1            Qdevice\n")


@pytest.mark.parametrize("algorithm", ["ffsplit", "lms"])
@pytest.mark.parametrize("split", [[(1, 2, 3, 4)], [(1, 2), (3, 4)], [(1,), (2, 3, 4)], [(1,), (2,), (3,), (4,)]])
def test_at_most_one_partition_gets_device_votes(algorithm: str, split: list[tuple[int, ...]]) -> None:
    sides = [PartitionInfo(ids, len(ids)) for ids in split]
    chosen = choose_partition(DeviceConf(1, QNETD_ADDRESS, algorithm), sides, 4)
    assert chosen is None or chosen in sides
    assert (chosen is None) == (algorithm == "ffsplit" and all(len(ids) < 2 for ids in split))
