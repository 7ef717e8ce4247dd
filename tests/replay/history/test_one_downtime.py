"""Tests that every view of a session counts the same seconds as down."""

from contextlib import suppress
from random import Random

import pytest

from hasim import Cluster, Session
from hasim.course.goals.queries import measure_downtime
from hasim.replay.history.timeline import WEBSITE, Timeline
from hasim.session import VerbError
from hasim.views.captions.narrative import build_narrative
from hasim.views.captions.results import find_client_impact

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::UserWarning")]
SERVICES = """
primitive ip IPaddr2 params ip=192.168.0.150 cidr_netmask=24 op monitor interval=10s
primitive app ocf:pacemaker:Dummy op monitor interval=10s
primitive job ocf:pacemaker:Dummy op monitor interval=10s
primitive cache ocf:pacemaker:Dummy op monitor interval=10s
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
group site ip app
clone caches cache
clone dbs db meta promotable=true
property stonith-enabled=false
"""


def create_session(random: Random) -> Session:
    if random.random() < 0.5:
        session = Session("tutorial")
    else:
        session = Session.from_config(SERVICES, nodes=["node1", "node2", "node3"][: random.randint(2, 3)])
    session.configure(fencing=random.random() < 0.3, no_quorum_policy=random.choice(["stop", "ignore"]))
    return session


def act(session: Session, random: Random) -> None:
    node = random.choice(session.nodes)
    resource = random.choice(list(session.running()))
    match random.choice(["kill", "partition", "partition", "heal", "cable", "power", "standby", "by hand", "role"]):
        case "kill":
            session.kill(resource)
        case "partition":
            session.partition([node])
        case "heal":
            session.heal()
        case "cable":
            session.fault("plug" if node in session.world.network.unplugged else "unplug", node=node)
        case "power":
            session.power(node, on=not session.world.machines[node].on)
        case "standby":
            session.standby(node)
            session.online(node)
        case "by hand":
            session.run(node, f"crm_resource --force-start --force -r {resource}")
        case "role":
            session.run(node, f"crm resource stop {resource}; sleep 5; crm resource start {resource}")


def list_down_periods(timeline: Timeline, name: str) -> list[tuple[float, float]]:
    return [(span.start / 1000, span.end / 1000) for span in timeline.spans[name] if not span.nodes]


def assert_reasons_match_machines(session: Session) -> None:
    timeline, running = session.replay.timeline(), session.running()
    placement = [row for row in timeline.placement if row.end is None]
    pairs = {(name, node) for name, nodes in running.items() for node in nodes}
    assert {(row.resource, row.node) for row in placement} == pairs
    reasons = {row.resource: row.reason for row in timeline.outage_reasons if row.end is None}
    for name in timeline.services:
        counts = [len(running[member]) for member in timeline.list_members(name)]
        if name == "dbs":
            counts = [sum(row.role == "Promoted" for row in placement)]
        assert (reasons.get(name) == "multiple active") == (max(counts) > 1 and name != "caches")
        assert min(counts) or name in reasons


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("seed", range(30))
def test_all_views_count_the_same_seconds(seed: int) -> None:
    random = Random(seed)
    session = create_session(random)
    for _ in range(6):
        with suppress(VerbError):
            act(session, random)
        session.wait(random.choice([1, 6, 40]))
        assert_reasons_match_machines(session)
    assert_views_agree(session)


@pytest.mark.parametrize("first", ["pcs property set stonith-enabled=false", "systemctl start httpd"])
def test_views_agree_on_a_website_that_has_never_served(first: str) -> None:
    session = Session("two-servers")
    creation = ["pcs resource create vip IPaddr2 ip=192.168.0.200", "pcs resource create httpd apache"]
    for line in (first, *creation, "pcs resource disable httpd", "sleep 10"):
        session.run("node1", line)
        session.settle()
    assert list_down_periods(session.replay.timeline(), WEBSITE)
    assert_views_agree(session)


def assert_views_agree(session: Session) -> None:
    timeline = session.replay.timeline()
    services = {name: name for name in timeline.services}
    if timeline.configuration.website:
        services[WEBSITE] = timeline.configuration.website
    for strip, name in services.items():
        table = session.downtime(name)
        periods = list(zip(table["start"], table["end"].fillna(timeline.end), strict=True))
        assert list_down_periods(timeline, strip) == periods
        assert timeline.list_unavailable_periods([name]) == periods
        seconds = pytest.approx(table["seconds"].sum(), abs=0.001)
        reasons = [row for row in timeline.outage_reasons if row.resource == strip]
        assert sum(timeline.resolve_end(row.end) - row.start for row in reasons) == seconds
        assert (1 - session.availability(name)) * (timeline.end - timeline.start) == seconds
        assert table["duplicated"].sum() == pytest.approx(timeline.measure_downtime([name]).split_brain, abs=0.001)
        assert table[["detection", "fencing", "recovery", "waiting"]].to_numpy().sum() == seconds


def test_split_brain_is_one_outage() -> None:
    cluster = Cluster(["a", "b"])
    cluster.add_resource("web")
    cluster.partition(["a"], ["b"])
    cluster.wait(600)
    cluster.heal()
    (outage,) = cluster.downtime().to_dict("records")
    assert outage["reason"] == "multiple active"
    assert 600 < outage["seconds"] < 605
    comparison = cluster.what_if(fencing=True)
    assert comparison.summary()["downtime"].tolist() == [outage["seconds"], 0]
    assert comparison.summary()["duplicated"].tolist() == pytest.approx([outage["seconds"], 0], abs=0.5)


def test_killing_both_copies_continues_the_outage() -> None:
    cluster = Cluster(["a", "b"])
    cluster.add_resource("web")
    cluster.partition(["a"], ["b"])
    cluster.kill("web", settle=False)
    assert cluster.downtime()["reason"].tolist() == ["multiple active"]


def test_second_server_is_downtime_but_does_not_affect_a_grade() -> None:
    session = Session("tutorial")
    session.run("node2", "crm_resource --force-start --force -r httpd")
    session.wait(60)
    assert session.downtime()["reason"].tolist() == ["multiple active"]
    assert measure_downtime(session) == 0


def test_caption_gives_the_downtime_only_after_the_split_brain() -> None:
    session = Session("tutorial")
    before = session.world
    session.fault("unplug", node="node1")
    session.wait(8)
    assert session.running()["vip"] == ["node1", "node2"]
    assert find_client_impact(build_narrative(before, session.history), with_downtime=True) is None
    session.settle()
    impact = find_client_impact(build_narrative(before, session.history), with_downtime=True)
    assert impact is not None
    seconds, duplicated = session.downtime()[["seconds", "duplicated"]].sum()
    assert duplicated > 1
    assert float(str(impact.values["seconds"])) == pytest.approx(seconds - duplicated, abs=0.5)
