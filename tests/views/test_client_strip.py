"""Tests that compare the Client strip with curl or, for a service other than the website, with what is running."""

from collections.abc import Sequence
from random import Random

import pytest

from hasim import Cluster, Session
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.compiled import LESSONS
from hasim.replay.history.timeline import WEBSITE
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.views.alt_text import describe_history
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.timeline_blocks import accumulate_downtime
from hasim.views.timeline_series import build_client_series, select_primitives

pytestmark = pytest.mark.slow

SITE_ADDRESS = "192.168.0.203"
AGENTS = {
    "vip": f"IPaddr2 params ip={SITE_ADDRESS} cidr_netmask=24",
    "httpd": "apache",
    "db-ip": "IPaddr2 params ip=192.168.0.150 cidr_netmask=24",
    "db": "mysql",
    "queue": "ocf:pacemaker:Dummy",
    "job": "ocf:pacemaker:Dummy",
}


def create_session(primitives: Sequence[str], *lines: str) -> Session:
    definitions = [f"primitive {name} {AGENTS[name]} op monitor interval=10s" for name in primitives]
    nodes = [f"node node{number}" for number in (1, 2, 3)]
    return Session.from_config("\n".join([*nodes, "property stonith-enabled=false", *definitions, *lines]))


def list_connected(session: Session) -> set[str]:
    return {name for name, machine in session.world.machines.items() if machine.on} - session.world.network.unplugged


def can_fetch_page(session: Session, address: str) -> bool:
    machines = session.world.machines
    holders = [name for name in list_connected(session) if address in machines[name].addresses]
    if len(holders) != 1 or machines[holders[0]].is_blocking("80/tcp", "192.168.0.10"):
        return False
    return session.fork().run(holders[0], f"curl -sf -m 1 http://{address}/").exit == 0


def is_running(session: Session, service: str) -> bool:
    """Return whether one connected machine runs all members, and no other holds the same address or data."""
    cib, running, connected = get_current_cib(session.world), session.running(), list_connected(session)
    assert cib is not None
    [element] = (child for child in cib.resources.children if child.id == service)
    types = {child.id: child.get("type") for child in element.walk() if child.tag == "primitive"}
    nodes = connected.intersection(*(running[name] for name in types))
    if "Filesystem" in types.values():
        nodes -= {node for node, _ in session.world.storage.lost}
    timeline = session.replay.timeline()
    if timeline.configuration.promotable.intersection(types):
        rows = (row for row in timeline.placement if row.resource in types and row.end is None)
        promoted = [row.node for row in rows if row.role == "Promoted"]
        return len(promoted) == 1 and promoted[0] in nodes
    holders = [connected.intersection(running[name]) for name in types if types[name] == "IPaddr2"]
    holders += [set(running[name]) for name in types if types[name] in ("mysql", "oracle", "Filesystem")]
    return bool(nodes) and (element.tag == "clone" or all(len(names) == 1 for names in holders))


def is_duplicated(session: Session, service: str) -> bool:
    """Return whether a member of a service that is not a clone runs on several machines."""
    cib, running = get_current_cib(session.world), session.running()
    assert cib is not None
    [element] = (child for child in cib.resources.children if child.id == service)
    members = [child.id for child in element.walk() if child.tag == "primitive"]
    return element.tag != "clone" and any(len(running[name]) > 1 for name in members)


def assert_strips_are_true(session: Session, address: str = "") -> None:
    """Check the strip of each primitive. `address` defaults to the one that the diagram shows."""
    timeline, client = session.replay.timeline(), build_cluster_view(session).client
    configuration, strips = timeline.configuration, {}
    for primitive in configuration.primitives:
        service, series, _ = build_client_series(timeline, primitive)
        strips[service] = series.current
    assert client is None or strips[WEBSITE]
    assert client is not None or not address
    down = {row.resource for row in timeline.outages if row.end is None}
    for service, status in strips.items():
        if service in configuration.services:
            is_up = is_running(session, service) and not is_duplicated(session, service)
            assert (status in ("served", "address")) == is_up, service
            assert (status == "down") == (service in down), service
        elif client is None:
            assert status != "served"
        else:
            assert can_fetch_page(session, address or client.address) == client.served
            is_split = bool(configuration.website) and is_duplicated(session, configuration.website)
            assert (status == "served") == (client.served and not is_split)
            assert not (status == "served" and configuration.website in down)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lesson", [each.name for each in LESSONS if get_builtin_path(each.name, "crm").exists()])
def test_strip_after_each_input_of_lesson(lesson: str) -> None:
    for cell in parse_cells(get_builtin_path(lesson, "crm").read_text(encoding="utf-8")):
        if cell.header:
            session = Session._from_header(cell.header)
            assert_strips_are_true(session)
        for data in cell.inputs:
            session.apply(data)
            assert_strips_are_true(session)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("seed", range(60))
def test_strip_of_random_cluster(seed: int) -> None:
    random = Random(seed)
    pairs = random.sample([("vip", "httpd"), ("db-ip", "db"), ("queue", "job")], random.randint(1, 3))
    ties = ["group {0}-group {0} {1}", "group {0}-group {1} {0}", "colocation with-{0} inf: {1} {0}"]
    primitives = [name for pair in pairs for name in pair]
    session = create_session(primitives, *(random.choice(ties).format(*pair) for pair in pairs))
    for _ in range(8):
        resource, node = random.choice(primitives), random.choice(session.nodes)
        commands = [f"crm resource {verb} {resource}" for verb in ("stop", "start", "ban")]
        commands += ["crm node standby", "crm node online", "pkill -9 httpd", "pkill -9 mysqld"]
        if random.random() < 0.25:
            session.fault(random.choice(["power-off", "power-on", "unplug", "plug"]), node=node)
        else:
            session.run(node, random.choice(commands))
        for seconds in (0.5, 20):
            session.wait(seconds)
            assert_strips_are_true(session, SITE_ADDRESS if "httpd" in primitives else "")


@pytest.mark.parametrize(
    ("members", "stopped", "status"),
    [
        ("queue db db-ip", "db", "down"),
        ("db job db-ip", "job", "down"),
        ("db-ip job", "job", "down"),
        ("db-ip db job", "job", "served"),
    ],
)
def test_group_can_lose_only_auxiliary_members(members: str, stopped: str, status: str) -> None:
    session = create_session(members.split(), f"group shop {members}")
    session.run("node1", f"crm -w resource stop {stopped}")
    assert build_client_series(session.replay.timeline()).status.current == status
    assert session.downtime("shop").empty == (status == "served")


def test_strip_of_own_cluster_follows_killed_resource() -> None:
    cluster = Cluster(["node1", "node2"])
    cluster.add_resource("vip")
    cluster.add_resource("web", migration_threshold=1)
    cluster.add_colocation("web", "vip")
    for status in ("served", "down"):
        cluster.kill("web")
        client = build_client_series(cluster.replay.timeline())
        assert (client.service, client.status.current) == ("web", status)


def test_address_alone_is_not_served() -> None:
    assert "vip: address up" in describe_history(create_session(["vip"]).replay.timeline(), "en")


@pytest.mark.parametrize(("others", "tie"), [(["queue"], ""), (["vip", "httpd"], "group web vip httpd")])
def test_history_follows_resource_that_was_acted_on(others: list[str], tie: str) -> None:
    session = create_session([*others, "db"], tie)
    session.run("node1", "crm -w resource stop db")
    assert "db: still down" in describe_history(session.replay.timeline(), "en")
    assert ": served" in describe_history(select_primitives(session.replay.timeline(), others), "en")


@pytest.mark.parametrize("tie", ["group web vip httpd", "colocation web inf: httpd job vip", ""])
def test_website_does_not_take_address_of_database(tie: str) -> None:
    session = create_session(["db-ip", "db", "vip", "httpd", "job"], "group shop db-ip db", tie)
    client = build_cluster_view(session).client
    assert client is not None
    assert client.address == SITE_ADDRESS


@pytest.mark.parametrize("has_address", [False, True])
def test_strip_shows_each_outage_of_its_total(has_address: bool) -> None:
    """An outage from before the website had an address stays in the total, and so in the strip."""
    session = create_session(["httpd"])
    session.kill("httpd")
    if has_address:
        session.run("node1", f"crm configure primitive vip {AGENTS['vip']}")
        session.run("node1", "crm configure colocation with-httpd inf: vip httpd")
        session.settle()
    timeline = session.replay.timeline()
    client = build_client_series(timeline, "httpd")
    total, _ = accumulate_downtime(timeline, client)
    assert (client.service == WEBSITE) == has_address
    assert total.current > 5
    assert sum(outage.seconds for outage in client.split_outages(timeline.start)) == pytest.approx(total.current)
