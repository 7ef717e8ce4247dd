"""Tests that the diagram, captions, timeline, questions and tables agree on availability."""

from collections.abc import Iterable
from math import inf

import pytest

from hasim import Session
from hasim.course.goals import queries
from hasim.course.questions.measurements import measure_outage
from hasim.i18n.display import format_seconds
from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.history.timeline import ServiceSpan
from hasim.views.animation import build_animation, build_headline
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.diagram.score_overlay import build_score_overlay
from hasim.views.diagram.serialize import describe_outage
from tests.support.caption_oracle import check_narration
from tests.views.animation.helpers import animate, run_and_settle
from tests.views.animation.test_fencing import create_session

pytestmark = pytest.mark.slow

ADDRESS_ONLY = "property stonith-enabled=false\nprimitive vip IPaddr2 params ip=192.168.0.203 cidr_netmask=24"
KILL_MAIN_PROCESS = "kill -9 $(cat /etc/httpd/run/httpd.pid)"


def measure_downtime(spans: Iterable[ServiceSpan], start_ms: float = 0, end_ms: float = inf) -> float:
    """Return the seconds between two times for which the service was down."""
    return sum(max(0, min(span.end, end_ms) - max(span.start, start_ms)) for span in spans if not span.nodes) / 1000


@pytest.mark.parametrize("command", ["pkill -9 httpd", KILL_MAIN_PROCESS, "crm node standby", "reboot"])
def test_downtime_is_the_same_everywhere(command: str) -> None:
    session = Session("tutorial")
    summary = animate(session, *run_and_settle(command)).summary
    seconds = measure_downtime(session.replay.timeline().service_spans)
    assert f"(website down {format_seconds(seconds)} s)" in summary
    others = measure_outage(session, None), queries.measure_downtime(session), session.downtime("web").seconds.sum()
    assert others == pytest.approx((seconds,) * 3)


def test_website_is_down_if_address_and_server_are_apart() -> None:
    session = Session("two-servers", configure=ADDRESS_ONLY)
    assert (build_cluster_view(session).client, session.replay.timeline().main_resource) == (None, "vip")
    summary = animate(session, *run_and_settle("crm configure primitive httpd apache"), {"wait": 60}).summary
    reason = "The website is down because its address is on node1 and httpd is on node2."
    assert summary.endswith(reason)
    assert describe_outage(build_cluster_view(session), "en") == reason
    assert "サービスが停止" in check_narration(session.replay.initial_world, session.history, "ja").summary
    assert [span.nodes for span in session.replay.timeline().service_spans] == [()]
    assert session.downtime("httpd").seconds.sum() >= measure_downtime(session.replay.timeline().service_spans) >= 60


@pytest.mark.parametrize(
    "commands",
    [
        ["primitive vip IPaddr2 params ip=192.168.0.203"],
        ["primitive db ocf:pacemaker:Stateful meta target-role=Stopped", "clone dbs db meta promotable=true"],
    ],
)
def test_first_start_is_not_an_outage(commands: list[str]) -> None:
    session = Session("two-servers", configure="property stonith-enabled=false")
    for command in commands:
        assert session.run("node1", f"crm configure {command}").exit == 0
    session.run("node1", "crm resource start db")
    session.wait(30)
    assert session.downtime().empty
    assert measure_downtime(session.replay.timeline().service_spans) == 0
    session.run("node1", "crm configure property stop-all-resources=true")
    session.wait(30)
    assert session.downtime().seconds.sum() == measure_downtime(session.replay.timeline().service_spans) > 0


def test_grouping_ends_one_outage() -> None:
    session = Session("two-servers", configure=ADDRESS_ONLY)
    for command in ("primitive httpd apache", "group web vip httpd"):
        session.run("node1", f"crm configure {command}")
        session.wait(30)
    down, up = session.replay.timeline().service_spans
    assert (down.nodes, down.end, up.nodes) == ((), up.start, ("node1",))
    assert session.downtime()[["resource", "start", "end"]].to_numpy().tolist() == [
        ["web", down.start / 1000, down.end / 1000]
    ]


def test_split_brain_is_an_outage_everywhere() -> None:
    session = Session("tutorial")
    session.run("node1", "crm configure property no-quorum-policy=ignore")
    session.fault("cut", between=["node1", "node2"])
    session.wait(60)
    assert "counts as down" in describe_outage(build_cluster_view(session), "en")
    assert session.replay.timeline().service_spans[-1].nodes == ()
    assert session.downtime().reason.tolist() == ["multiple active"]
    assert session.downtime().seconds.sum() == measure_downtime(session.replay.timeline().service_spans)


@pytest.mark.parametrize("grouping", ["true", "crm configure modgroup web add extra"])
def test_other_resources_do_not_add_to_website_downtime(grouping: str) -> None:
    session = Session("tutorial")
    session.run("node1", f"crm configure primitive extra ocf:pacemaker:Dummy op monitor interval=10s; {grouping}")
    session.settle()
    session.kill("extra")
    assert not session.downtime("extra").empty
    assert session.downtime("web").empty
    assert [span.nodes for span in session.replay.timeline().service_spans] == [("node1",)]


@pytest.mark.parametrize("agent", ["nginx", "systemd:apache-tomcat", "apache params configfile=/etc/other.conf"])
def test_stub_web_server_is_not_an_outage(agent: str) -> None:
    session = Session.from_config(f"{ADDRESS_ONLY}\nprimitive server {agent}\ngroup site vip server")
    session.wait(5)
    assert session.downtime().empty
    assert [span.nodes for span in session.replay.timeline().service_spans] == [("node1",)]


@pytest.mark.parametrize("stickiness", [0, 1])
def test_scores_mention_a_tie(stickiness: int) -> None:
    session = Session("two-servers", configure=f"{ADDRESS_ONLY} meta resource-stickiness={stickiness}")
    assert ("equal scores" in str(build_score_overlay(session.world, "vip", "en"))) == (stickiness == 0)


def test_website_stays_down_while_all_nodes_are_off() -> None:
    session = Session("tutorial")
    for node in session.nodes:
        session.power(node, on=False, settle=False)
    session.wait(30)
    assert measure_downtime(session.replay.timeline().service_spans, 10_000, 60_000) == 20


def test_caption_explains_why_dead_server_still_responds() -> None:
    frames = animate(Session("tutorial"), *run_and_settle(KILL_MAIN_PROCESS)).frames
    assert frames[0].text == "httpd was killed on node1. Its worker processes still serve clients."


def test_caption_and_timeline_share_one_replay(monkeypatch: pytest.MonkeyPatch) -> None:
    session = Session("tutorial")
    session.kill("httpd")
    build_headline(session.replay.initial_world, session.history, "en")
    monkeypatch.delattr(StateSampler, "_cache_samples")
    assert session.replay.timeline().service_spans is session.replay.timeline().service_spans


@pytest.mark.parametrize("seconds", [30, 600])
def test_confirmed_fencing_is_not_also_reported_as_failed(seconds: int) -> None:
    session = create_session()
    session.apply({"fault": "host-down", "host": "192.168.0.250"})
    session.power("node1", on=False, settle=False)
    before, count = session.wait(seconds).world, len(session.history)
    session.run("node2", "stonith_admin --confirm node1")
    session.settle()
    for start, steps in ((before, session.history[count:]), (session.replay.initial_world, session.history)):
        assert "could not be fenced" not in build_animation(start, steps, "en").summary
    assert "declared fenced" in build_headline(before, session.history[count:], "en")
