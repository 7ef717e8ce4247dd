"""Tests for the cluster view, which combines the actual state with each node's reported status."""

import pytest

from hasim.core.cib import Cib
from hasim.core.cib.timestamp import read_timestamp
from hasim.core.roles import Role
from hasim.core.scheduler import unpack_cluster
from hasim.i18n import translate
from hasim.session import Session
from hasim.views.alt_text import describe_placement
from hasim.views.cluster_builder import build_cluster_view
from tests.support.sample_sessions import RECORDED, SAMPLE_NAMES, get_sample_session, is_supported, load_recorded_cib


@pytest.fixture(scope="module")
def start() -> Session:
    return Session("tutorial")


@pytest.fixture
def session(start: Session) -> Session:
    return start.fork("test")


def test_view_of_settled_cluster_lists_nodes_and_resources(session: Session) -> None:
    view = build_cluster_view(session)
    assert [(node.name, node.state, node.quorate) for node in view.nodes] == [
        ("node1", "online", True),
        ("node2", "online", True),
    ]
    assert [node.name for node in view.nodes if node.dc] == [session.view().dc]  # type: ignore[union-attr]
    assert [(" > ".join((*each.parents, each.id)), dict(each.roles), each.threshold) for each in view.resources] == [
        ("web > vip", {"node1": "Started"}, 3),
        ("web > httpd", {"node1": "Started"}, 3),
        ("clone_ping > ping", {"node1": "Started", "node2": "Started"}, 3),
    ]
    assert [host.name for host in view.hosts] == ["192.168.0.1"]
    assert not any(host.unreachable_from for host in view.hosts)
    assert not view.cut


def test_world_and_session_give_same_view(session: Session) -> None:
    assert build_cluster_view(session.world) == build_cluster_view(session)


def test_bare_servers_are_shown_as_stopped() -> None:
    session = Session("bare", dialect="1.1")
    assert [node.state for node in build_cluster_view(session).nodes] == ["stopped", "stopped"]
    expected = translate("placement.sentence.no_cluster", "en", nodes="node1 and node2")
    assert describe_placement(build_cluster_view(session), "en") == expected


def test_each_partition_reports_its_own_nodes(session: Session) -> None:
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    view = build_cluster_view(session)
    assert [(node.state, node.dc) for node in view.nodes] == [("online", True), ("online", True)]
    assert view.resources[0].roles == {"node1": "Started", "node2": "Started"}
    assert view.cut == frozenset({frozenset(("node1", "node2"))})


def test_powered_off_node_is_shown_as_off(session: Session) -> None:
    session.fault("power-off", node="node2")
    session.settle()
    view = build_cluster_view(session)
    assert [node.state for node in view.nodes] == ["online", "off"]
    assert view.cut == frozenset()


def test_unreachable_gateway_is_reported(session: Session) -> None:
    session.fault("unreachable", node="node1", host="192.168.0.1")
    hosts = build_cluster_view(session).hosts
    assert [(node, host.name) for host in hosts for node in host.unreachable_from] == [("node1", "192.168.0.1")]


def test_non_gateway_host_is_shown_only_if_down_or_pinged(start: Session) -> None:
    session = start.fork("hosts")
    other = min(session.world.network.hosts - {"192.168.0.1"})
    assert tuple(host.name for host in build_cluster_view(session).hosts) == ("192.168.0.1",)
    session.fault("host-down", host=other)
    assert tuple(host.name for host in build_cluster_view(session).hosts) == ("192.168.0.1", other)
    assert {host.name for host in build_cluster_view(session).hosts if not host.gateway} == {other}
    session.fault("host-up", host=other)
    session.run("node1", f"crm resource param ping set host_list '192.168.0.1 {other}'")
    session.settle()
    assert tuple(host.name for host in build_cluster_view(session).hosts) == ("192.168.0.1", other)


def test_view_includes_client_result(start: Session) -> None:
    session = start.fork("client")
    session.wait(2)
    client = build_cluster_view(session).client
    assert client is not None
    assert (client.address, client.result, client.servers, client.served) == ("192.168.0.203", "ok", ("node1",), True)
    session.run("node1", "crm resource stop httpd")
    session.settle()
    session.wait(2)
    client = build_cluster_view(session).client
    assert client is not None
    assert (client.result, client.served) == ("connection refused", False)
    assert '203 is "connection refused" (from node1)' in describe_placement(build_cluster_view(session), "en")
    assert build_cluster_view(Session("two-servers")).client is None


def test_partitions_are_numbered(session: Session) -> None:
    assert {node.partition for node in build_cluster_view(session).nodes} == {0}
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    assert [node.partition for node in build_cluster_view(session).nodes] == [1, 2]
    assert "partition A contains node1; partition B contains node2" in describe_placement(
        build_cluster_view(session), "en"
    )


def test_stopping_resource_is_pending_not_dead() -> None:
    resources = {resource.id: resource for resource in build_cluster_view(get_sample_session("halfway")).resources}
    assert {task for resource in resources.values() for task in resource.pending.values()} == {"stop"}
    assert all(not resource.dead & resource.pending.keys() for resource in resources.values())


def test_unmanaged_resource_is_marked(session: Session) -> None:
    session.run("node1", "crm resource unmanage httpd")
    session.settle()
    resources = {resource.id: resource for resource in build_cluster_view(session).resources}
    assert (resources["httpd"].managed, resources["vip"].managed) == (False, True)
    assert "httpd is unmanaged" in describe_placement(build_cluster_view(session), "en")


@pytest.mark.conformance
def test_view_of_cib_shows_guest_nodes_and_failures() -> None:
    view = build_cluster_view(load_recorded_cib("whitebox-fail1"))
    assert {node.name: node.kind for node in view.nodes if node.kind} == {"lxc1": "guest", "lxc2": "guest"}
    failed = {resource.id: resource.failed for resource in view.resources if resource.failed}
    assert "container1" in failed
    assert not view.has_network


@pytest.mark.slow
@pytest.mark.parametrize("name", SAMPLE_NAMES)
def test_graph_edges_and_alt_text_match_running_resources(name: str) -> None:
    session = get_sample_session(name)
    running = session.running()
    assert set(session.placement_graph().edges) == {
        (resource, node) for resource in running for node in running[resource]
    }
    text = describe_placement(build_cluster_view(session), "en")
    for resource, nodes in running.items():
        assert f"{resource} " + (f"runs on {nodes[0]}" if nodes else "is not running") in text


@pytest.mark.conformance
@pytest.mark.parametrize("case", RECORDED)
def test_description_mentions_every_active_resource(case: str) -> None:
    cib = load_recorded_cib(case)
    if not is_supported(cib):
        pytest.skip("not applicable: the configuration is not supported")
    cluster = unpack_cluster(cib, read_timestamp(cib))
    view, output = build_cluster_view(cib), describe_placement(build_cluster_view(cib), "en")
    resources = {resource.id: resource for resource in view.resources}
    for leaf in cluster.leaves():
        for node in leaf.active_on if leaf.role > Role.STOPPED and not leaf.implied else ():
            resource = resources[leaf.configured_id]
            assert node.name in resource.roles or node.name in resource.failed or node.name in resource.blocked
            assert leaf.configured_id in output
    assert all(node.name in output for node in view.nodes)


CIB = """<cib execution-date="1700000000"><configuration><crm_config/><nodes/>
<resources>
  <group id="web"><meta_attributes id="m"><nvpair id="n" name="migration-threshold" value="2"/></meta_attributes>
    <primitive id="vip" class="lsb" type="x"/><primitive id="httpd" class="lsb" type="x"><meta_attributes id="m2">
      <nvpair id="n2" name="migration-threshold" value="5"/></meta_attributes></primitive></group>
  <clone id="clone_ping"><primitive id="ping" class="lsb" type="x"/></clone>
  <primitive id="free" class="lsb" type="x">
    <meta_attributes id="m3"><nvpair id="n3" name="migration-threshold" value="INFINITY"/>
    </meta_attributes></primitive>
  <template id="base" class="lsb" type="x"><meta_attributes id="m4">
    <nvpair id="n5" name="migration-threshold" value="7"/></meta_attributes></template>
  <primitive id="derived" template="base"/>
  <primitive id="expired" class="lsb" type="x"><meta_attributes id="m5">
    <rule id="r" score="0"><date_expression id="e" operation="lt" end="2001-01-01"/></rule>
    <nvpair id="n6" name="migration-threshold" value="9"/></meta_attributes></primitive>
</resources>
<constraints><rsc_location id="cli-ban-web-on-node2" rsc="web" role="Started" node="node2" score="-INFINITY"/>
  <rsc_location id="cli-prefer-web" rsc="web" node="node1" score="INFINITY"/></constraints>
<rsc_defaults><meta_attributes id="d"><nvpair id="n4" name="migration-threshold" value="3"/></meta_attributes>
</rsc_defaults></configuration><status/></cib>"""


def test_threshold_is_read_from_parents_templates_rules_and_defaults() -> None:
    thresholds = {each.id: each.threshold for each in build_cluster_view(Cib.parse(CIB)).resources}
    assert thresholds == {"vip": 2, "httpd": 5, "ping": 3, "free": None, "derived": 7, "expired": 3}


def test_group_ban_applies_to_members() -> None:
    bans = {each.id: each.banned for each in build_cluster_view(Cib.parse(CIB)).resources if each.banned}
    assert bans == {name: {"node2": "cli-ban-web-on-node2"} for name in ("vip", "httpd")}


def test_services_are_untracked_after_corosync_crash(session: Session) -> None:
    for node in ("node2", "node1"):
        session.run(node, "pkill -9 corosync")
    view = build_cluster_view(session)
    assert not view.has_status
    assert session.placement_graph().edges["httpd", "node1"]["state"] == "untracked"
    assert "httpd runs on node1" in describe_placement(view, "en")


@pytest.mark.slow
def test_cloned_address_is_not_marked_duplicate(session: Session) -> None:
    session.run("node1", "crm configure primitive shared IPaddr2 params ip=192.168.0.210")
    session.run("node1", "crm configure clone all shared")
    session.settle()
    assert [state for *_, state in session.placement_graph().edges("shared", data="state")] == ["running"] * 2
