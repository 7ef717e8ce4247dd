"""Tests that the output of the Corosync tools matches recordings of the real tools."""

import re

import pytest

from hasim.core.cib import Dialect
from hasim.simulator.stack import Simulation
from hasim.simulator.tools.runtime.shell_runner import run_line
from tests.support import require_shared
from tests.support.clusters import after, fault, kill_daemon, servers
from tests.support.commands import run_in_world


def mask_output(text: str) -> list[str]:
    """Mask dates and the ring sequence number."""
    text = re.sub(r"^Date: .*$", "Date:", text, flags=re.MULTILINE)
    return re.sub(r"^(Ring ID: +\w+)\.\w+$", r"\1", text, flags=re.MULTILINE).splitlines()


@pytest.mark.conformance
@pytest.mark.unpublished
def test_quorumtool_with_two_nodes_matches_recording() -> None:
    recorded = require_shared("real-cluster", "00-fresh", "quorumtool.txt").read_text(encoding="utf-8")
    answer = run_in_world(servers(), "corosync-quorumtool -s")
    assert mask_output(answer.stdout) == mask_output(recorded)
    assert answer.exit == 0


@pytest.mark.conformance
@pytest.mark.unpublished
def test_quorumtool_on_lone_node_matches_recording() -> None:
    recorded = require_shared("real-cluster", "m1-cold-start-one-node-stop-policy", "quorumtool.txt").read_text(
        encoding="utf-8"
    )
    off = [fault("power-off", node="node1"), fault("power-off", node="node2"), fault("power-on", node="node1")]
    world = after(servers(), lambda sim: [step(sim) for step in off])
    answer = run_in_world(world, "corosync-quorumtool -s")
    assert mask_output(answer.stdout) == mask_output(recorded.partition("\n[exit")[0])
    assert answer.exit == 2


def test_quorumtool_prints_decimal_ring_id_in_dialect_1_1() -> None:
    assert re.search(
        r"^Ring ID: +3232235721/\d+$", run_in_world(servers(Dialect.V1_1), "corosync-quorumtool").stdout, re.M
    )


def test_quorumtool_lists_members() -> None:
    assert run_in_world(servers(), "corosync-quorumtool -l").stdout == (
        "\nMembership information\n----------------------\n    Nodeid      Votes Name\n"
        "3232235721          1 node1 (local)\n3232235722          1 node2\n"
    )


def test_tools_report_missing_corosync() -> None:
    world = after(servers(), kill_daemon("node1", "corosync"))
    assert run_in_world(world, "corosync-quorumtool -s").exit == 1
    assert (
        run_in_world(world, "corosync-cfgtool -s").stderr == "Could not initialize corosync configuration API error 2\n"
    )
    assert run_in_world(world, "corosync-cmapctl").stderr == "Failed to initialize the cmap API. Error CS_ERR_LIBRARY\n"


def test_cfgtool_prints_ring_status_in_dialect_1_1() -> None:
    assert run_in_world(servers(Dialect.V1_1), "corosync-cfgtool -s").stdout == (
        "Printing ring status.\nLocal node ID 3232235721\nRING ID 0\n"
        "\tid\t= 192.168.0.201\n\tstatus\t= ring 0 active with no faults\n"
    )


def test_cfgtool_lists_nodes_without_knet() -> None:
    """As in Corosync 3.1.7, "addr" is the address of the last peer, and ``-n`` omits unreachable nodes."""
    head = "Local node ID 3232235721, transport udp\n"
    link = "LINK ID 0 \n\taddr\t= 192.168.0.202\n"
    lines = "\tstatus:\n\t\tnodeid: 3232235721:\tlocalhost\n\t\tnodeid: 3232235722:\t"
    complete, alone = servers(), after(servers(), fault("power-off", node="node2"))
    assert run_in_world(complete, "corosync-cfgtool -s").stdout == head + link + lines + "connected\n"
    assert run_in_world(alone, "corosync-cfgtool -s").stdout == head + link + lines + "disconnected\n"
    assert run_in_world(complete, "corosync-cfgtool -b -s").stdout == head + link + "\tstatus\t= n3\n"
    shown = "nodeid: 3232235722 reachable\n   LINK: 0  (192.168.0.202) enabled connected mtu: 1410\n\n"
    assert run_in_world(complete, "corosync-cfgtool -n").stdout == head + shown
    assert run_in_world(alone, "corosync-cfgtool -n").stdout == head
    assert run_in_world(complete, "corosync-cmapctl -g nodelist.local_node_pos", "node2").stdout.endswith("= 1\n")


def test_cmapctl_shows_join_count_and_member_status() -> None:
    world = after(servers(), fault("power-off", node="node2"))
    lines = run_in_world(world, "corosync-cmapctl | grep members.3232235722").stdout.splitlines()
    assert "runtime.members.3232235722.status (str) = left" in lines
    world = after(world, fault("power-on", node="node2"))
    lines = run_in_world(world, "corosync-cmapctl | grep members.3232235722").stdout.splitlines()
    assert "runtime.members.3232235722.status (str) = joined" in lines
    assert "runtime.members.3232235722.join_count (u32) = 2" in lines


def test_cmapctl_shows_configuration() -> None:
    assert run_in_world(servers(), "corosync-cmapctl -g totem.token").stdout == "totem.token (u32) = 1000\n"


def test_keygen_writes_key_with_mode_0400() -> None:
    sim = Simulation(servers(Dialect.V1_1))
    answer = run_line(sim, "node1", "corosync-keygen -l")
    assert answer.stdout == (
        "Corosync Cluster Engine Authentication key generator.\n"
        "Gathering 1024 bits for key from /dev/urandom.\n"
        "Writing corosync key to /etc/corosync/authkey.\n"
    )
    entry = sim.machines["node1"].files.get_entry("/etc/corosync/authkey")
    assert (entry.mode, len(entry.content)) == (0o400, 128)


def test_new_expected_votes_apply_immediately() -> None:
    sim = Simulation(servers())
    run_line(sim, "node1", "corosync-quorumtool -e 3")
    text = run_line(sim, "node2", "corosync-quorumtool").stdout
    assert "Expected votes:   3" in text


def test_expected_votes_that_would_lose_quorum_are_rejected() -> None:
    sim = Simulation(servers())
    answer = run_line(sim, "node1", "corosync-quorumtool -e 5")
    assert ("Unable to set expected votes: CS_ERR_INVALID_PARAM\n", 1) == (answer.stderr, answer.exit)
    assert "Expected votes:   2" in run_line(sim, "node2", "corosync-quorumtool").stdout


KNET = """\
totem {
    version: 2
    transport: knet
}
nodelist {
    node {
        ring0_addr: node1
        nodeid: 1
    }
    node {
        ring0_addr: node2
        nodeid: 2
    }
}
quorum {
    provider: corosync_votequorum
    two_node: 1
}
"""


def test_cfgtool_lists_knet_peers() -> None:
    sim = Simulation(servers())
    for node in sim.nodes:
        run_line(sim, node, "systemctl stop corosync")
        sim.machines[node] = sim.machines[node].with_file("/etc/corosync/corosync.conf", KNET)
    for node in sim.nodes:
        run_line(sim, node, "systemctl start corosync")
    sim.wait(5000)
    assert run_line(sim, "node1", "corosync-cfgtool -s").stdout == (
        "Local node ID 1, transport knet\nLINK ID 0 udp\n\taddr\t= 192.168.0.201\n\tstatus:\n"
        "\t\tnodeid:          1:\tlocalhost\n\t\tnodeid:          2:\tconnected\n"
    )
    fault("cut", between=["node1", "node2"])(sim)
    sim.wait(10_000)
    assert "nodeid:          2:\tdisconnected" in run_line(sim, "node1", "corosync-cfgtool -s").stdout
    assert "(192.168.0.201->192.168.0.202)" in run_line(sim, "node1", "corosync-cfgtool -n").stdout
