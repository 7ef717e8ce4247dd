"""Tests for membership, quorum, and DC election after node and link failures, with measured timings."""

import pytest

from hasim import Session
from hasim.core.cib import Dialect
from hasim.simulator.linux.services import systemd
from hasim.simulator.stack import Simulation, World, find_running, read_statuses
from tests.support.clusters import CONF, after, commit, fault, kill_daemon, kill_httpd, servers, tutorial, wait, write


def get_elapsed_seconds(world: World, kind: str, node: str) -> float:
    """Return the seconds from the input to the node's first record of the given kind."""
    start = world.records[0].time
    return next(r.time - start for r in world.records if r.kind == kind and r.node == node) / 1000


def start_pacemaker(node: str) -> object:
    def intervention(sim: Simulation) -> None:
        systemd.start(sim, node, "pacemaker.service")
        systemd.finish_jobs(sim, node, ("pacemaker.service", "corosync.service"))

    return intervention


def stop_cluster(node: str) -> object:
    def intervention(sim: Simulation) -> None:
        systemd.stop(sim, node, "corosync.service")
        systemd.finish_jobs(sim, node, ("pacemaker.service", "corosync.service"))

    return intervention


@pytest.mark.slow
def test_power_loss_is_detected_after_token_and_consensus_timeouts() -> None:
    world = after(tutorial(), fault("power-off", node="node1"))
    assert 2.0 <= get_elapsed_seconds(world, "membership", "node2") <= 2.3
    assert get_elapsed_seconds(world, "dc", "node2") <= 2.5
    assert find_running(world) == {"vip": ["node2"], "httpd": ["node2"], "ping": ["node2"]}
    assert read_statuses(world)["node2"].nodes == {"node1": "offline", "node2": "online"}
    assert list(read_statuses(world)) == ["node2"]


@pytest.mark.slow
def test_third_node_delays_failure_detection() -> None:
    world = after(servers(nodes=["n1", "n2", "n3"]), fault("power-off", node="n3"))
    assert 3.4 <= get_elapsed_seconds(world, "membership", "n1") <= 3.7


def test_first_dc_election_takes_twenty_seconds() -> None:
    both = [fault("power-off", node="node1"), fault("power-off", node="node2")]
    world = after(servers(), lambda sim: [intervention(sim) for intervention in both])
    sim = Simulation(world)
    for node in ("node1", "node2"):
        fault("power-on", node=node)(sim)
    sim.wait(40_000)
    assert read_statuses(sim.freeze())["node1"].dc is None
    sim.wait(30_000)
    assert read_statuses(sim.freeze())["node1"].dc == "node1"


@pytest.mark.slow
def test_dc_is_unchanged_when_former_dc_rejoins() -> None:
    world = after(tutorial(), fault("power-off", node="node1"), fault("power-on", node="node1"))
    assert read_statuses(world)["node1"].dc == read_statuses(world)["node2"].dc == "node2"
    assert find_running(world)["vip"] == ["node2"]


@pytest.mark.slow
def test_clean_shutdown_moves_resources_before_leaving() -> None:
    world = after(tutorial(), stop_cluster("node1"))
    kinds = [record.kind for record in world.records if record.kind in ("operation-begin", "dc", "membership")]
    assert kinds.index("dc") > max(i for i, kind in enumerate(kinds) if kind == "operation-begin")
    assert find_running(world) == {"vip": ["node2"], "httpd": ["node2"], "ping": ["node2"]}
    gone = next(r.time for r in world.records if r.kind == "membership")
    elected = next(r.time for r in world.records if r.kind == "dc")
    assert gone - elected < 500


@pytest.mark.slow
def test_killed_corosync_leaves_resources_running() -> None:
    """Without fencing, the address is active on both nodes until the node rejoins and is probed."""
    world = after(tutorial(), kill_daemon("node1", "corosync"))
    assert find_running(world)["vip"] == find_running(world)["httpd"] == ["node1", "node2"]
    assert list(read_statuses(world)) == ["node2"]
    world = after(world, start_pacemaker("node1"))
    assert find_running(world)["vip"] == find_running(world)["httpd"] == ["node2"]
    assert read_statuses(world)["node1"].nodes == {"node1": "online", "node2": "online"}


@pytest.mark.slow
def test_partition_duplicates_resources_and_merge_restarts_them() -> None:
    world = after(tutorial(), fault("cut", between=["node1", "node2"]))
    assert {name: (view.dc, view.quorate) for name, view in read_statuses(world).items()} == {
        "node1": ("node1", True),
        "node2": ("node2", True),
    }
    assert find_running(world)["vip"] == ["node1", "node2"]
    world = after(world, fault("heal", between=["node1", "node2"]))
    assert {view.dc for view in read_statuses(world).values()} == {"node1"}
    assert len(find_running(world)["vip"]) == 1
    assert sum(r.kind == "operation-begin" and r.details["operation"] == "stop" for r in world.records) == 4


@pytest.mark.slow
def test_newer_cib_replaces_older_after_partition_heals() -> None:
    split = after(tutorial(), fault("cut", between=["node1", "node2"]))
    split = after(split, commit("property note1=a"), commit("property note2=b", "node2"))
    split = after(split, commit("property note3=c", "node2"))
    world = after(split, fault("heal", between=["node1", "node2"]))
    cib = world.stacks["node1"].cib
    assert cib is not None
    assert cib is world.stacks["node2"].cib
    names = {pair.get("name") for pair in cib.crm_config.walk() if pair.tag == "nvpair"}
    assert {"note2", "note3"} <= names
    assert "note1" not in names


def test_brief_link_loss_does_not_change_membership() -> None:
    def blink(sim: Simulation) -> None:
        fault("cut", between=["node1", "node2"])(sim)
        sim.wait(800)
        fault("heal", between=["node1", "node2"])(sim)

    world = after(tutorial(), blink)
    assert [record.kind for record in world.records] == ["fault", "fault"]


@pytest.mark.slow
@pytest.mark.parametrize("dialect", list(Dialect))
def test_node_booted_alone_has_no_quorum(dialect: Dialect) -> None:
    """two_node implies wait_for_all, so nothing starts with no-quorum-policy=stop."""
    world = after(tutorial(dialect), commit("property no-quorum-policy=stop"))
    off = [fault("power-off", node="node1"), fault("power-off", node="node2"), fault("power-on", node="node1")]
    world = after(world, lambda sim: [intervention(sim) for intervention in off], wait(60))
    view = read_statuses(world)["node1"]
    assert (view.dc, view.quorate) == ("node1", False)
    assert find_running(world)["vip"] == []
    world = after(world, fault("power-on", node="node2"), wait(60))
    assert find_running(world)["vip"] == ["node1"]
    assert read_statuses(world)["node2"].quorate


@pytest.mark.slow
def test_partition_stops_both_sides_without_two_node() -> None:
    no_two = [write(node, CONF, lambda text: text.replace("two_node: 1", "two_node: 0")) for node in ("node1", "node2")]
    restart = [stop_cluster("node1"), stop_cluster("node2"), start_pacemaker("node1"), start_pacemaker("node2")]
    world = after(tutorial(), commit("property no-quorum-policy=stop"), *no_two)
    world = after(world, lambda sim: [intervention(sim) for intervention in restart], wait(40))
    assert find_running(world)["vip"] == ["node1"]
    world = after(world, fault("cut", between=["node1", "node2"]))
    assert find_running(world) == {"vip": [], "httpd": [], "ping": []}
    assert [view.quorate for view in read_statuses(world).values()] == [False, False]
    world = after(world, fault("heal", between=["node1", "node2"]), wait(30))
    assert find_running(world)["vip"] == ["node1"]


def _enable_encryption(text: str) -> str:
    return (
        text.replace("crypto_cipher: none", "crypto_cipher: aes256")
        .replace("crypto_hash: none", "crypto_hash: sha256")
        .replace("transport: udp", "transport: knet")
        .replace("nodeid: 323223572", "nodeid: ")
    )


def _restart_with_keys(**keys: str) -> World:
    """Restart both nodes with encryption enabled and the given authkeys."""
    world = after(servers(), stop_cluster("node1"), stop_cluster("node2"))
    sim = Simulation(world)
    for node in sim.nodes:
        write(node, CONF, _enable_encryption)(sim)
        if node in keys:
            sim.machines[node] = sim.machines[node].with_file("/etc/corosync/authkey", keys[node])
    for node in sim.nodes:
        start_pacemaker(node)(sim)
    sim.wait(60_000)
    return sim.freeze()


def test_matching_authkeys_form_one_membership() -> None:
    world = _restart_with_keys(node1="secret", node2="secret")
    assert read_statuses(world)["node1"].nodes == {"node1": "online", "node2": "online"}


def test_different_authkeys_form_separate_memberships() -> None:
    world = _restart_with_keys(node1="secret", node2="other")
    assert {name: view.dc for name, view in read_statuses(world).items()} == {"node1": "node1", "node2": "node2"}
    assert not any(view.quorate for view in read_statuses(world).values())


def test_corosync_exits_with_status_8_without_authkey() -> None:
    world = _restart_with_keys(node1="secret")
    assert world.stacks["node2"].corosync is None
    assert world.machines["node2"].units["corosync.service"].status == 8
    assert world.stacks["node2"].launcher is None


def test_authkey_is_ignored_without_encryption() -> None:
    world = after(servers(), stop_cluster("node1"))
    sim = Simulation(world)
    sim.machines["node1"] = sim.machines["node1"].with_file("/etc/corosync/authkey", "whatever")
    start_pacemaker("node1")(sim)
    sim.wait(60_000)
    assert read_statuses(sim.freeze())["node1"].nodes == {"node1": "online", "node2": "online"}


def test_empty_quorum_section_prevents_membership() -> None:
    world = after(servers(), stop_cluster("node1"), stop_cluster("node2"))
    sim = Simulation(world)
    for node in sim.nodes:
        write(node, CONF, lambda text: text[: text.index("quorum {")] + "quorum {\n}\n")(sim)
        start_pacemaker(node)(sim)
    sim.wait(300_000)
    assert [(view.dc, view.nodes) for view in read_statuses(sim.freeze()).values()] == [
        (None, {"node1": "unclean", "node2": "unclean"})
    ] * 2


def test_firewall_blocks_corosync() -> None:
    def firewall(sim: Simulation) -> None:
        systemd.start(sim, "node2", "firewalld.service")
        systemd.finish_jobs(sim, "node2", ("firewalld.service",))

    world = after(tutorial(), firewall)
    assert read_statuses(world)["node1"].nodes["node2"] == "offline"
    assert read_statuses(world)["node2"].nodes["node1"] == "offline"


def test_node_loss_clears_fail_counts() -> None:
    world = after(tutorial(), kill_httpd("node1"), fault("power-off", node="node1"))
    assert {r.details["cause"] for r in world.records if r.kind == "fail-count"} == {"lost"}
    assert read_statuses(world)["node2"].failcounts == {}


@pytest.mark.parametrize(
    ("dialect", "transport", "address", "formed"),
    [
        (Dialect.V2_1, "knet", "127.0.1.1", True),
        (Dialect.V2_1, "udpu", "127.0.0.1", True),
        (Dialect.V2_1, "udpu", "127.0.1.1", False),
        (Dialect.V2_1, "knet", "192.168.0.201", True),
        (Dialect.V1_1, "udpu", "127.0.1.1", True),
    ],
)
def test_node_resolving_to_loopback_is_isolated(dialect: Dialect, transport: str, address: str, formed: bool) -> None:
    """As observed with Corosync 3.1.7, a udpu node never forms a membership if it sends from another address."""
    session = Session("two-servers", dialect=dialect)
    nodes = "".join(f" node {{\n  ring0_addr: node{i}\n  name: node{i}\n  nodeid: {i}\n }}\n" for i in (1, 2))
    quorum = "quorum {\n provider: corosync_votequorum\n two_node: 1\n}\n"
    text = f"totem {{\n version: 2\n transport: {transport}\n}}\nnodelist {{\n{nodes}}}\n{quorum}"
    for node in session.nodes:
        session.run(node, "systemctl stop pacemaker corosync")
        session.write(node, "/etc/corosync/corosync.conf", text)
    session.run("node1", f"sed -i 's/^192.*node1$/{address} node1/' /etc/hosts")
    for node in session.nodes:
        session.run(node, "systemctl start corosync")
    session.settle()
    corosync = session.world.stacks["node1"].corosync
    alone = ("node1",) if formed else ()
    assert (corosync.members if corosync else ()) == (alone if address.startswith("127.") else ("node1", "node2"))
