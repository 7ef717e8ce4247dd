"""Tests that the Board answers what an audience asks about a failover with fencing."""

import pytest

from hasim.course.lessons.compiled import LESSONS
from hasim.course.lessons.demos import build_demo
from hasim.i18n import LANGUAGES, split_sentences, translate
from hasim.lab import Board
from hasim.lab.panels.explanation import render_answer
from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import open_figure
from hasim.session import Session
from hasim.views.animation import build_headline
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.diagram.serialize import serialize_view
from hasim.views.timeline_series import build_roles, build_states
from tests.views.animation.helpers import animate, run_and_settle
from tests.views.animation.test_fencing import CUT, create_session, list_states

pytestmark = pytest.mark.slow

FREEZE = run_and_settle("pkill -STOP -x corosync")


def test_diagram_marks_a_node_that_has_rebooted_until_the_next_step() -> None:
    board = Board(create_session(), autosave=False)
    for data in FREEZE:
        board.session.apply(data)
    board.controller.refresh()
    assert board.view.cluster_widget.view_data["rebooted"] == ["node1"]
    board.kill("httpd")
    assert board.view.cluster_widget.view_data["rebooted"] == []


def test_fenced_node_is_not_unclean_while_it_rejoins() -> None:
    states = list_states(animate(create_session(), *FREEZE), "node1")
    assert "unclean" not in states[states.index("booting") :]


def test_outage_details_name_the_response_and_add_up() -> None:
    session = create_session()
    animate(session, {"fault": "broken", "node": "node1"}, {"settle": True})
    with open_figure() as figure:
        (page,) = plot_recent(session, figure, (7, 3), "en")
    (outage,) = page["outages"]
    assert outage["responses"].startswith("Clients saw: no response")
    total = sum(float(phase["duration"].removesuffix(" s")) for phase in outage["phases"])
    assert outage["title"] == f"Outage of {total:g} s"


@pytest.mark.parametrize("delay", [0, 5])
def test_fence_race_warns_only_without_a_delay(delay: int) -> None:
    session = create_session()
    animate(session, *run_and_settle(f"crm resource param switch set pcmk_delay_base {delay}"), *CUT)
    answer = session.why("node2").summary
    assert "each asked to fence the other" in answer
    assert ("either or both can lose power" in answer) == (delay == 0)


def test_fencing_after_a_failed_manual_test_is_no_retry() -> None:
    session = create_session()
    session.fault("host-down", host="192.168.0.250")
    assert session.run("node2", "stonith_admin --reboot node1").exit
    session.fault("host-up", host="192.168.0.250")
    session.cleanup()
    session.run("node1", "pkill -STOP -x corosync")
    session.wait(120)
    states = {state for _, state in build_states(session.replay.timeline(), "node1").changes}
    assert "fenced" in states
    assert "unfenced" not in states


def test_failed_fencing_is_shown_as_retried_and_as_holding_up_recovery() -> None:
    session = create_session()
    session.fault("host-down", host="192.168.0.250")
    session.fault("power-off", node="node1")
    for seconds, is_retry in ((10, False), (300, True)):
        session.wait(seconds)
        facts = serialize_view(build_cluster_view(session), "en")["facts"]["node1"]
        assert ("is retrying" in facts[-1]["text"]) == is_retry
    for lang, words in (("en", "must be fenced"), ("ja", "先にフェンシングが必要")):
        answer = session.why("vip", lang=lang).summary
        assert words in answer
        assert len(split_sentences(answer)) == 2
        assert "192.168.0.250" in answer


def test_quorum_demo_ends_with_the_reconnection_and_a_safe_policy() -> None:
    demos = {name: table for lesson in LESSONS for name, table in lesson.demos.items()}
    session, rows = build_demo(next(table for name, table in demos.items() if "quorum" in name), "en", "crm")
    for row in rows:
        if "note" in row:
            before, start = session.world, len(session.history)
        if row.keys() & {"run", "wait", "settle", "fault"}:
            session.apply(row)
    assert translate("caption.fault.plug", "en", node="node3") in build_headline(before, session.history[start:], "en")
    assert build_cluster_view(session).mechanisms.quorum_policy == "stop"


def create_lone_survivor() -> Session:
    """Return a cluster in which both nodes lost power and only node1 has come back."""
    session = create_session()
    session.fault("power-off", node="node2")
    session.fault("power-off", node="node1")
    session.wait(30)
    session.fault("power-on", node="node1")
    session.settle()
    return session


def test_remedy_for_a_lone_node_has_no_needless_change() -> None:
    (remedy,) = create_lone_survivor().remedies("vip", "node1")
    assert [change.key for change in remedy.changes] == ["power-on"]
    assert not remedy.risk


@pytest.mark.parametrize("lang", LANGUAGES)
def test_start_without_quorum_is_not_explained_by_later_votes(lang: str) -> None:
    session = create_lone_survivor()
    animate(session, *run_and_settle("crm configure property no-quorum-policy=ignore"))
    later_votes = translate("reaction.past_votes.majority", lang, node="node1", total=2, expected=2)
    explanation = session.why("vip", lang=lang)
    assert explanation.reaction
    assert later_votes[1:] not in explanation.reaction.decider  # Its first letter may be a capital.


@pytest.mark.parametrize("lang", LANGUAGES)
def test_fencing_after_a_failed_stop_links_to_the_fencing_setting(lang: str) -> None:
    session = create_session()
    animate(session, *run_and_settle("pkill -STOP -x httpd"))
    assert 'data-hasim-link="what_if:fencing"' in render_answer(session, "httpd", lang, may_reveal=True)


def test_fence_device_in_both_partitions_is_no_duplicate() -> None:
    session = create_session()
    animate(session, *CUT)
    timeline = session.replay.timeline()
    assert {row.node for row in timeline.placement if row.resource == "switch"} == {"node1", "node2"}
    roles = {role for node in timeline.nodes for role in build_roles(timeline, "switch", node).values}
    assert roles == {"", "running"}
    assert not timeline.select_multiple_active(["switch"])


@pytest.mark.parametrize("lang", LANGUAGES)
def test_frozen_corosync_is_marked_and_only_its_peer_counts_down(lang: str) -> None:
    session = create_session()
    session.run("node1", "pkill -STOP -x corosync")
    frame = serialize_view(build_cluster_view(session), lang)
    assert [fact["text"] for fact in frame["facts"]["node1"]] == [translate("diagram.frozen", lang)]
    assert [partition["members"] for partition in frame["partitions"] if partition["countdown"]] == [["node2"]]


@pytest.mark.slow
def test_restart_for_another_member_is_not_blamed_on_own_old_failure() -> None:
    session = Session("tutorial")
    for name in ("httpd", "httpd", "vip"):
        session.kill(name)
    assert "fail count 2" not in session.why("httpd").summary
