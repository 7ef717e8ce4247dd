"""Tests for headlines. `check_narration` also asserts that they are short, accurate, and in order."""

import json
from itertools import pairwise

import pytest

from hasim.course.lessons.compiled import LESSONS
from hasim.course.lessons.demos import build_demo
from hasim.i18n import LANGUAGES
from hasim.session import Session
from hasim.views.animation import build_headline
from tests.support.caption_oracle import check_narration
from tests.support.input_strategies import Data
from tests.support.sbd import create_sbd_cluster
from tests.views.animation.helpers import animate, run_and_settle
from tests.views.animation.test_fencing import create_session

pytestmark = pytest.mark.slow

SETTLE: Data = {"settle": True}
DEMOS = {name: table for lesson in LESSONS for name, table in lesson.demos.items()}
ACTION_KEYS = {"run", "write", "wait", "settle", "fault"}


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("name", DEMOS)
def test_narration_is_valid_for_every_demo_scene(name: str) -> None:
    session, rows = build_demo(DEMOS[name], "en", "crm")
    starts = [0]
    for row in rows:
        if "note" in row:
            starts.append(len(session.history))
        if ACTION_KEYS & row.keys():
            session.apply(row)
    worlds = [session.replay.initial_world, *(step.world for step in session.history)]
    for start, end in pairwise(sorted({*starts, len(session.history)})):
        for lang in LANGUAGES:
            check_narration(worlds[start], session.history[start:end], lang)


def test_failure_before_power_loss_is_listed_first() -> None:
    inputs = {"fault": "host-down", "host": "192.168.0.250"}, {"wait": 120}, {"fault": "power-off", "node": "node1"}
    session = create_session()
    animate(session, *run_and_settle("crm configure monitor switch 60s"))
    animation = animate(session, *inputs, SETTLE)
    assert animation.summary == (
        "192.168.0.250 went down, and node1 lost power. "
        "vip and httpd cannot move unless node1 is fenced. No device can fence node1."
    )
    events = [event.text for frame in animation.frames for event in frame.events]
    failure = next(
        index for index, text in enumerate(events) if text.startswith("Monitoring detected a failure of switch")
    )
    assert failure < events.index("node1 lost power.") < events.index("node1 could not be fenced.")


def test_quorum_is_not_mentioned_after_node_rejoins() -> None:
    session = create_sbd_cluster(3, properties="stonith-watchdog-timeout=10")
    animate(session, {"fault": "unplug", "node": "node3"}, SETTLE)
    summary = animate(session, {"fault": "plug", "node": "node3"}, SETTLE).summary
    assert "node3 joined the cluster" in summary
    assert "quorum" not in summary


def test_downtime_includes_outage_that_began_before_next_request() -> None:
    session = Session("tutorial")
    # httpd has restarted, but the client has not sent a request yet.
    animate(session, {"at": "node1", "run": "pkill -9 httpd"}, {"wait": 5.6})
    assert animate(session, *run_and_settle("pkill -9 httpd")).summary.endswith("(website down 10.1 s).")


@pytest.mark.exhaustive
def test_headline_summarizes_failover_of_100_resources() -> None:
    primitives = [f"primitive database-{number} ocf:pacemaker:Dummy" for number in range(100)]
    configuration = "\n".join(["property stonith-enabled=false", "rsc_defaults resource-stickiness=100", *primitives])
    session = Session("two-servers", nodes=["node1", "node2", "node3"], configure=configuration)
    session.settle()
    before, start = session.world, len(session.history)
    session.power("node3", on=False)
    steps = session.history[start:]
    expected = "node3 lost power. 16 resources failed over to node2, and 17 resources failed over to node1."
    assert check_narration(before, steps, "en").summary == build_headline(before, steps, "en") == expected
    assert len([event for frame in check_narration(before, steps, "ja").frames for event in frame.events]) < 12


def test_summary_mentions_redundant_link_only_while_it_works() -> None:
    header = {"hasim": 1, "scenario": "two-servers", "links": 2, "configure": "property stonith-enabled=false"}
    session, cut = Session.loads(json.dumps(header) + "\n"), {"fault": "cut", "between": ["node1", "node2"]}
    assert animate(session, cut, SETTLE).summary == (
        "Link 0 between node1 and node2 failed. The other link keeps the nodes connected."
    )
    assert animate(session, cut | {"link": 1}).summary == "Link 1 between node1 and node2 failed."
    heal = cut | {"fault": "heal"}
    assert animate(session, heal, heal | {"link": 1}).summary.startswith("Both links between node1 and node2 were")


@pytest.mark.parametrize("node", ["node1", "node2"])
def test_configuration_change_is_reported_in_either_partition(node: str) -> None:
    session = Session("tutorial")
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    before = session.world
    session.run(node, "crm configure rsc_defaults migration-threshold=5")
    assert "migration-threshold was set to 5" in build_headline(before, session.history[-1:], "en")


def test_headline_lists_each_cut_link() -> None:
    session = Session("two-servers", nodes=["node1", "node2", "node3", "node4"])
    for node in ("node2", "node3"):
        session.fault("cut", between=["node1", node])
    headline = build_headline(session.replay.initial_world, session.history, "en")
    assert "between node1 and node2" in headline
    assert "between node1 and node3" in headline


def test_deleted_group_member_is_named() -> None:
    session = Session("tutorial")
    animate(session, *run_and_settle("crm resource stop httpd"))
    assert animate(session, *run_and_settle("crm configure delete httpd")).summary.startswith("httpd was deleted")


def test_new_resource_that_ran_on_both_nodes_says_that_both_copies_were_stopped() -> None:
    session = Session("two-servers")
    session.run("node1", "crm -w configure property stonith-enabled=false")
    for node in session.nodes:
        session.run(node, "systemctl start httpd")
    session.settle()
    before, count = session.world, len(session.history)
    session.run("node1", "crm configure primitive httpd apache op monitor interval=10s")
    session.settle()
    headline = build_headline(before, session.history[count:], "en")
    (node,) = session.running()["httpd"]
    assert headline == f"httpd was created. Both copies of httpd were stopped, and one started on {node}."
