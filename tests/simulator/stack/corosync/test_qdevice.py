"""Tests for quorum device voting and failure, based on observations of two and four real nodes."""

from functools import cache
from random import Random

import pytest

from hasim import Cluster
from hasim.replay.scenarios.site_network import QNETD_ADDRESS
from hasim.simulator.linux import power
from hasim.simulator.linux.services import systemd
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.corosync.conf import DeviceConf
from hasim.simulator.stack.corosync.qdevice import PartitionInfo, choose_partition
from hasim.simulator.stack.status.records import MembershipRecord
from hasim.simulator.tools.runtime.shell_runner import run_line
from tests.support.clusters import CONF, Intervention, after, fault, servers, write

PAIR = ["node1", "node2"]
ADD_DEVICE = f"pcs quorum device add model net host={QNETD_ADDRESS} algorithm=ffsplit"
POWER_OFF = fault("power-off", node="node1")
CUT = fault("cut", between=PAIR)
UNPLUG = fault("unplug", node="node1")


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
        world = after(world, lambda sim, node=node: power.power_off(sim, node), wait(12), settled=False)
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


@cache
def build_pair(token: int = 1000, options: str = "", algorithm: str = "ffsplit") -> World:
    cluster = Cluster(PAIR)
    add_device = ADD_DEVICE.replace("model", f"{options} model").replace("ffsplit", algorithm)
    assert cluster.run("node1", f"pcs cluster config update totem token={token} && {add_device}").exit == 0
    cluster.settle()
    return cluster.world


def run(node: str, line: str) -> Intervention:
    return lambda sim: run_line(sim, node, line)


def measure_membership_change(world: World, failure: Intervention, node: str = "node2") -> float:
    """Return the seconds from a failure until a node's new membership takes effect."""
    sim = Simulation(world)
    failure(sim)
    sim.wait(40_000)
    times = [record.time for record in sim.records if isinstance(record, MembershipRecord) and record.node == node]
    return (next(time for time in times if time >= world.time) - world.time) / 1000


@pytest.mark.parametrize(
    ("token", "options", "algorithm", "failure", "real_median_seconds"),
    [
        (1000, "", "ffsplit", POWER_OFF, 8.1),
        (3000, "", "ffsplit", POWER_OFF, 8.2),
        (1000, "timeout=20000", "ffsplit", POWER_OFF, 16.1),
        (1000, "timeout=20000 sync_timeout=5000", "ffsplit", POWER_OFF, 7.2),
        (1000, "", "ffsplit", CUT, 2.3),
        (3000, "", "ffsplit", CUT, 7.0),
        (1000, "", "lms", CUT, 4.4),
        (1000, "", "ffsplit", run("node1", "systemctl stop pacemaker corosync"), 0.4),
    ],
)
def test_new_membership_takes_as_long_as_on_real_nodes(
    token: int, options: str, algorithm: str, failure: Intervention, real_median_seconds: float
) -> None:
    seconds = measure_membership_change(build_pair(token, options, algorithm), failure)
    assert seconds == pytest.approx(real_median_seconds, abs=0.5)


def test_device_adds_no_delay_to_long_token_timeout() -> None:
    assert measure_membership_change(build_pair(10_000), POWER_OFF) == pytest.approx(22, abs=0.5)


def test_frozen_node_is_dropped_later_than_dead_node() -> None:
    assert measure_membership_change(build_pair(), run("node1", "pkill -STOP -x corosync")) == 10.5


def test_old_membership_stays_in_effect_until_device_votes() -> None:
    sim = Simulation(after(build_pair(), POWER_OFF, wait(4), settled=False))
    assert "Online: [ node1 node2 ]" in run_line(sim, "node2", "crm_mon -1").stdout
    log = run_line(sim, "node2", "journalctl -u corosync -n 3").stdout
    assert "waiting for quorum device" in log
    assert "Members left" in log

    # A change to the configuration blocks until then.
    assert run_line(sim, "node2", "crm_attribute -n batch-limit -v 5").exit == 0
    assert sim.time - build_pair().time >= 8000
    assert get_vote_counts(sim.freeze(), "node2") == (3, 2, 2, True)


def test_unplugged_node_loses_quorum_after_its_peer_has_taken_over() -> None:
    assert [measure_membership_change(build_pair(), UNPLUG, node) for node in PAIR] == [12, 8]


def test_quorum_is_lost_from_sync_timeout_until_device_votes() -> None:
    world = after(build_pair(1000, "timeout=20000 sync_timeout=5000"), POWER_OFF, wait(15), settled=False)
    assert get_vote_counts(world, "node2") == (3, 1, 2, False)
    assert get_vote_counts(after(world, wait(2), settled=False), "node2") == (3, 2, 2, True)


@pytest.mark.parametrize(("seconds", "quorate"), [(4, [True, False]), (10, [False, True])])
def test_node_that_returns_during_wait_has_still_left(seconds: int, quorate: list[bool]) -> None:
    world = after(build_pair(), UNPLUG, wait(seconds), fault("plug", node="node1"), settled=False)
    assert [get_vote_counts(world, node)[3] for node in PAIR] == quorate
    world = after(world, wait(10), settled=False)
    assert [get_vote_counts(world, node) for node in PAIR] == [(3, 3, 2, True)] * 2


@pytest.mark.parametrize(("algorithm", "is_quorate"), [("ffsplit", True), ("lms", False)])
def test_only_ffsplit_passes_vote_to_partition_that_lost(algorithm: str, is_quorate: bool) -> None:
    world = after(build_pair(1000, "", algorithm), CUT, wait(10), POWER_OFF, wait(7), settled=False)
    assert get_vote_counts(world, "node2") == (3, 1, 2, False)
    assert get_vote_counts(after(world, wait(2), settled=False), "node2")[3] is is_quorate


@pytest.mark.slow
@pytest.mark.parametrize("command", [ADD_DEVICE, f"crm cluster init qdevice -y --qnetd-hostname {QNETD_ADDRESS}"])
def test_one_command_adds_device_that_survives_power_cycle(command: str) -> None:
    cluster = Cluster(PAIR)
    cluster.add_resource("web")
    cluster.power("node1", on=False)
    cluster.power("node1", on=True)
    with_device = cluster.what_if(command=command).alternative
    assert [get_vote_counts(with_device.world, node) for node in PAIR] == [(3, 3, 2, True)] * 2
    added_seconds = with_device.downtime("web").seconds[0] - cluster.downtime("web").seconds[0]
    assert added_seconds == pytest.approx(8 - 2.14)


@pytest.mark.slow
@pytest.mark.parametrize("algorithm", ["ffsplit", "lms"])
def test_returning_node_does_not_take_the_vote_of_the_active_partition(algorithm: str) -> None:
    world = after(build_pair(algorithm=algorithm), POWER_OFF, wait(30), CUT, fault("power-on", node="node1"), wait(120))
    world = after(world, run("node1", "pcs cluster start"), wait(60))
    assert get_vote_counts(world, "node1") == (3, 1, 2, False)
    assert get_vote_counts(world, "node2") == (3, 2, 2, True)


@pytest.mark.slow
@pytest.mark.exhaustive(sample=5)
@pytest.mark.parametrize("seed", range(40))
def test_two_partitions_never_keep_quorum(seed: int) -> None:
    random = Random(seed)
    world = after(build_pair(), CUT, wait(30))
    for _ in range(6):
        node = random.choice(PAIR)
        interventions = [
            run(node, "reboot"),
            run(node, "pcs cluster stop --force"),
            run(node, "pcs cluster start"),
            run(node, "systemctl restart corosync-qdevice"),
            fault("unreachable", node=node, host=QNETD_ADDRESS),
            fault("reachable", node=node, host=QNETD_ADDRESS),
            fault("host-down", host=QNETD_ADDRESS),
            fault("host-up", host=QNETD_ADDRESS),
        ]
        world = after(world, random.choice(interventions), wait(120))
        daemons = [world.stacks[name].corosync for name in PAIR]
        assert sum(daemon.quorate for daemon in daemons if daemon) <= 1
