"""What if? brings what a change needs, and says what makes its two runs unlike."""

from functools import cache

import pytest

from hasim import Cluster, Session
from hasim.importers import parse_config
from hasim.lab import Board
from hasim.lab.panels.what_if import WhatIfPanel
from hasim.replay.editing.setting_changes import RefusedChangeError, SettingChange
from scripts.compare_demos import play_scenes

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore")]


@cache
def play_demo(number: str) -> Session:
    *_, session = (board.session.fork() for _, board in play_scenes([number], "en"))
    return session


def split(session: Session) -> Session:
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    return session


def assert_fenced_at_each_cut(alternative: Session) -> None:
    timeline = alternative.replay.timeline()
    cuts = [action.time for action in timeline.actions if action.verb == "cut"]
    assert len(timeline.fencings) == len(cuts)
    assert all(cut < fencing.time < cut + 30 for cut, fencing in zip(cuts, timeline.fencings, strict=True))
    assert timeline.measure_duplicated(["web"], cuts[0], None) == 0


@pytest.mark.parametrize("later", ["true", "yum -y install fence-agents"])
def test_fencing_brings_its_package_before_the_fault(later: str) -> None:
    session = split(play_demo("22").fork())
    for node in session.nodes:
        session.run(node, later)
    comparison = session.what_if(fencing=True)
    assert_fenced_at_each_cut(comparison.alternative)
    old_time, new_time = next(pair for pair in reversed(comparison.action_times) if pair[0] <= 60)
    assert new_time < old_time + 5  # The installation takes no time.


def test_fencing_outlasts_the_deletion_of_its_device() -> None:
    session = Session("tutorial")
    session.configure(fencing=True)
    session.configure(fencing=False)
    session.run("node1", "crm -F configure delete power-switch")
    session.settle()
    assert_fenced_at_each_cut(split(session).what_if(fencing=True).alternative)


def test_change_that_comes_too_late_for_a_fault_is_refused() -> None:
    cluster = Cluster(3)
    cluster.add_resource("app")
    cluster.partition(["node1"], ["node2", "node3"])
    cluster.heal()
    cluster.configure(fencing=True)
    with pytest.raises(ValueError, match="cannot be changed"):
        cluster.what_if(no_quorum_policy="suicide")


def test_refusal_is_one_sentence_with_the_output_behind_it(monkeypatch: pytest.MonkeyPatch) -> None:
    installations = [("node2", "yum install -y no-such-package")]
    monkeypatch.setattr("hasim.replay.editing.config_editor.list_agent_installations", lambda *_: installations)
    session = split(Session("tutorial"))
    with pytest.raises(RefusedChangeError) as raised:
        session.what_if(fencing=True)
    sentence = "“Fencing” cannot be changed here, because the fence agent cannot be installed on node2."
    assert str(raised.value) == sentence

    board = Board(session)
    panel = WhatIfPanel(board.controller, "en")
    panel.model.changes["fencing"] = SettingChange("fencing", True)
    panel.model.advance()
    panel.refresh()
    assert panel.model.error == sentence
    assert "no-such-package" in panel.explanation.value.partition("More details")[2]
    panel.dispose()
    board.close()


def test_cut_link_to_a_node_that_is_off_comes_first() -> None:
    explanation = play_demo("10").what_if(fencing=False).explanation
    assert explanation.startswith("With the change, “cut link node1 node2” hit nothing: node2 was already off.")
    assert "takeover without fencing" in explanation


def test_gain_without_fencing_is_not_put_down_to_the_setup() -> None:
    explanation = play_demo("17").what_if(fencing=False).explanation
    assert "Originally, the recovery waits 10 s for fencing" in explanation


@pytest.mark.parametrize("is_lost", [False, True])
def test_fencing_is_said_to_be_unneeded_only_if_no_node_was_lost(is_lost: bool) -> None:
    session = Session("tutorial")
    session.kill("httpd")
    if is_lost:
        split(session).heal()
    session.run("node1", "crm_attribute --name stonith-enabled --update true")
    explanation = session.what_if(fencing=False).explanation
    assert explanation.startswith("No difference")
    assert ("Fencing is used when a node is lost" in explanation) != is_lost


@pytest.mark.parametrize(
    ("lang", "sentence"), [("en", "and nearly the same downtime."), ("ja", "停止時間もほぼ同じです。")]
)
def test_downtimes_that_the_headings_tell_apart_are_not_called_equal(lang: str, sentence: str) -> None:
    session = Session("tutorial", lang=lang)
    session.kill("httpd")
    session.stop("web")
    assert sentence in session.what_if(migration_threshold=1).explanation


def test_initial_value_is_compared_if_a_call_has_changed_it_since() -> None:
    session = Session("tutorial")
    session.configure(fencing=True)
    session.power("node1", on=False)
    assert "takeover without fencing" in session.what_if(fencing=False).explanation


def test_run_that_was_lucky_is_not_simply_better() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    session.power("node1", on=False)
    explanation = session.what_if(migration_threshold=1).explanation
    assert explanation.startswith("With the change, “power off node1” missed web, which did not run on node1.")


def test_kill_that_hits_only_in_the_alternative_is_told() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    session.run("node2", "pkill -9 httpd")
    session.settle()
    explanation = session.what_if(migration_threshold=1).explanation
    assert explanation.startswith("Originally, “kill httpd” hit nothing: httpd did not run on node2.")


@pytest.mark.parametrize(
    ("timeout", "words"),
    [(0, "on node1 ends at 1 instead of 0. Originally, the failures"), (20, "expires after 20.5 s instead of 60.5 s.")],
)
def test_fail_count_is_told_if_nothing_else_differs(timeout: int, words: str) -> None:
    cluster = Cluster(2)
    cluster.add_resource("app", failure_timeout=60)
    cluster.kill("app")
    cluster.wait(120)
    assert words in cluster.what_if(failure_timeout=timeout).explanation


@pytest.mark.parametrize("has_ended", [False, True])
def test_monitor_that_maintenance_stopped_is_no_matter_of_chance(has_ended: bool) -> None:
    session = Session("tutorial")
    session.run("node1", "crm configure property maintenance-mode=true")
    session.settle()
    session.run("node1", "pkill -9 httpd")
    if has_ended:
        session.run("node1", "crm configure property maintenance-mode=false")
    session.settle()
    explanation = session.what_if(monitor_interval=60).explanation
    assert explanation.endswith("downtime. httpd went down in maintenance mode, which stops the monitors.")


def test_lost_node_is_mentioned_only_if_there_was_one() -> None:
    session = Session("tutorial")
    session.standby("node2")
    assert "loss of a node" not in session.what_if(migration_threshold=1).explanation
    session.power("node2", on=False)
    assert "loss of a node" in session.what_if(migration_threshold=1).explanation


@pytest.mark.parametrize("line", ["", "crm resource cleanup app node3", "pcs resource cleanup app node=node3"])
def test_cleanup_of_a_removed_node_follows_its_kills(line: str) -> None:
    cluster = Cluster(3)
    cluster.add_resource("app", migration_threshold=2)
    cluster.move("app", "node3")
    for _ in range(4):
        cluster.kill("app", "node3")
        if line:
            cluster.run("node1", line)
            cluster.settle()
        else:
            cluster.cleanup("app", "node3")
    smaller = cluster.what_if(node_count=2).alternative
    assert smaller.running()["app"] == ["node1"]
    assert smaller.failcounts()["fail_count"].tolist() == [1, 0] * 4


@pytest.mark.parametrize(("version", "is_gap"), [("1.1.14", False), ("2.1.5", True)])
def test_default_stickiness_is_a_gap_only_where_it_has_no_effect(version: str, is_gap: bool) -> None:
    text = f"node a\nprimitive app Dummy\nproperty dc-version={version} default-resource-stickiness=100\n"
    assert bool(parse_config(text).list_gaps()) == is_gap
