"""A comparison reports only what it has tried, and tells it in an order that cannot mislead."""

import re
from random import Random
from typing import Any

import pytest

from hasim import Cluster, Session
from hasim.course import load_task
from hasim.course.lessons.compiled import LESSONS
from hasim.course.lessons.demos import build_demo
from hasim.explain.explanation import MAX_SUMMARY_WORDS
from hasim.i18n import split_sentences, translate
from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.editing.setting_changes import SettingChange
from hasim.replay.sandbox import hide_history
from hasim.views.expected_downtime import format_values
from tests.support import generate_seeds
from tests.support.stories import agree, make_story, measure, play

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:.*did not move")]

NOT_REPEATED = translate("what_if.not_repeated", "en")
CHANGES: list[dict[str, Any]] = [
    {"fencing": True},
    {"no_quorum_policy": "ignore"},
    {"migration_threshold": 1},
    {"stickiness": 0},
    {"monitor_interval": 30},
    {"failure_timeout": 300},
]
DEFAULTS = [("migration_threshold", "migration-threshold", 1, 5), ("stickiness", "resource-stickiness", 0, 500)]
"""A setting, its option, the value to try, and the value that the user sets."""
SET_TOKEN = "sed -i '/token:/d; /^totem/a token: {}' /etc/corosync/corosync.conf"


# Failures from before the first action


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("seed", generate_seeds(24))
def test_prepared_failures_are_in_neither_run(seed: int) -> None:
    story = make_story(seed)
    cluster, _ = play(story._replace(actions=[("kill", "web"), *story.actions]))
    prepared = hide_history(cluster, len(cluster.history))
    prepared.wait(30)
    comparison = prepared.what_if(**CHANGES[seed % len(CHANGES)])
    assert comparison.explanation.startswith(NOT_REPEATED)
    assert "No difference" not in comparison.explanation
    assert len(comparison.explanation.split()) <= MAX_SUMMARY_WORDS
    for run in (comparison.original, comparison.alternative):
        assert run.replay.timeline().start == cluster.time
    assert prepared.replay.timeline().start < cluster.time


def test_failure_that_is_caused_again_is_compared_alone() -> None:
    attempt = load_task("failover/bring-back")
    attempt.solve()
    session = attempt.session
    session.cleanup("httpd")
    session.kill("httpd")
    comparison = session.what_if(migration_threshold=1)
    assert comparison.titles[0].startswith("After the earlier failures: ")
    assert comparison.explanation.startswith(f"{NOT_REPEATED} With the change, ")
    assert comparison.original.running()["httpd"] != comparison.alternative.running()["httpd"]
    causes = [row.cause for row in comparison.alternative.replay.timeline().fail_counts]
    assert causes.count("failure") == 1

    assert comparison.alternative.what_if(stickiness=0).skips_failures

    session.replay.adopt(comparison.alternative)  # The cluster itself keeps its whole past.
    assert session.replay.timeline() == Session.loads(session.dumps()).replay.timeline()


def test_setup_without_a_failure_is_not_mentioned() -> None:
    session = Session("tutorial")
    session.configure(stickiness=50)
    prepared = hide_history(session, len(session.history))
    prepared.kill("httpd")
    assert prepared.what_if(migration_threshold=5).explanation.startswith("No difference")
    prepared.replay.adopt(prepared.what_if(command="crm resource move web node2").alternative)
    assert not prepared.what_if(migration_threshold=5).skips_failures


def test_making_a_change_does_not_prolong_an_outage_that_exists_from_the_start() -> None:
    session = Session("two-servers", configure="property stonith-enabled=true\nprimitive db Dummy")
    session.settle()
    assert "No difference" in session.what_if(no_quorum_policy="ignore").explanation


# Typed commands


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("seed", generate_seeds(20))
def test_typed_command_stays_in_force_like_the_setting(seed: int) -> None:
    name, option, value, own_value = DEFAULTS[seed % len(DEFAULTS)]
    cluster, _ = play(make_story(seed))
    own_line = f"crm configure rsc_defaults {option}={own_value}"
    cluster.run(Random(seed).choice(cluster.nodes), own_line)
    cluster.cleanup("vip")
    cluster.kill("vip")
    line = f"crm configure rsc_defaults {option}={value}"
    settings: dict[str, Any] = {name: value}
    typed, chosen = cluster.what_if(command=line), cluster.what_if(**settings)
    assert agree(measure(typed.alternative), measure(chosen.alternative))
    assert f"“{line}” stays in force despite your command “{own_line}”." in typed.notes


def test_typed_edit_stays_in_force_on_every_node() -> None:
    cluster = Cluster(["a", "b"])
    cluster.add_resource("web")
    cluster.run("b", SET_TOKEN.format(2000))
    comparison = cluster.what_if(command=SET_TOKEN.format(9000))
    assert "token: 9000" in comparison.alternative.run("b", "cat /etc/corosync/corosync.conf").stdout
    assert len(comparison.notes) == 1


@pytest.mark.parametrize(
    "line", ["echo once >> /etc/motd", "crm configure property batch-limit=5", "crm resource cleanup"]
)
def test_command_that_nothing_has_undone_runs_once(line: str) -> None:
    session = Session("tutorial")
    session.wait(30)
    session.configure(stickiness=50)
    session.run("node1", "echo other >> /etc/motd")
    comparison = session.what_if(command=line)
    inputs = [step.input.to_json() for step in comparison.alternative.history]
    assert sum(each.get("run") == line and each["at"] == "node1" for each in inputs) == 1
    assert not comparison.notes


# Fencing


@pytest.mark.parametrize("others", [{}, {"stickiness": 10}])  # With a stickiness, the cluster is built again.
@pytest.mark.parametrize("node_count", [2, 3])
@pytest.mark.parametrize("names", [["worker"], ["app", "worker", "zoo"]])
def test_resources_start_where_they_did_without_fencing(
    node_count: int, names: list[str], others: dict[str, Any]
) -> None:
    cluster = Cluster(node_count, fencing=False)
    for name in names:
        cluster.add_resource(name)
        cluster.wait(10)
    running = cluster.what_if(fencing=True, **others).alternative.running()
    assert running.pop("power-switch")
    assert running == cluster.running()


# The order of the text


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("seed", generate_seeds(36))
def test_shared_outage_comes_first_and_the_reason_last(seed: int) -> None:
    cluster, _ = play(make_story(seed), no_quorum_policy="ignore")
    cluster.partition((cluster.running()["web"] or cluster.nodes)[:1])
    changes = [*CHANGES, {"node_count": 6}]
    comparison = cluster.what_if(**changes[seed % len(changes)])
    text = comparison.explanation
    if set(comparison.summary()["state"]) == {"duplicated"} and comparison.commands:
        assert text.startswith("In both runs, ")
    if " instead of " in text:
        facts = r"With the change, .* instead of |Also, |In both runs, "
        assert not re.match(facts, split_sentences(text)[-1]) or re.search("takes|adds|averages", text), text
    assert len(text.split()) <= MAX_SUMMARY_WORDS
    assert text.count("risking data corruption") <= 1
    assert not re.search(r"corruption\) for 0 s|0 takeovers without fencing \(", text)


def test_facts_give_way_to_the_reason() -> None:
    cluster = Cluster(3, no_quorum_policy="ignore")
    cluster.add_resource("db", preferred_node="node3")
    for kind in ("unplug", "plug", "unplug"):
        cluster.fault(kind, node="node3")
        cluster.wait(20)
    first, _, last = split_sentences(cluster.what_if(node_count=5).explanation)
    assert first == "In both runs, db ends up on two nodes (risking data corruption)."
    assert last.startswith("The added nodes do not help, because no-quorum-policy=ignore")


@pytest.mark.parametrize(
    ("own_timeout", "sentence"),
    [(60, "Originally, the failures of httpd on node1 had expired"), (0, "No fail count expired")],
)
def test_sentence_names_the_run_if_it_is_true_of_only_one(own_timeout: int, sentence: str) -> None:
    session = Session("tutorial")
    session.kill("httpd")
    session.configure("httpd", failure_timeout=own_timeout)
    session.wait(120)
    assert f". {sentence}" in session.what_if(failure_timeout=600).explanation


def test_listed_commands_make_a_change_that_was_restored() -> None:
    session = Session("tutorial")
    typed = session.fork()
    session.kill("httpd")
    session.run("node1", "crm configure set httpd.monitor.interval 45s")
    for command in session.what_if(resource="httpd", monitor_interval=5).commands:
        assert typed.run("node1", command).exit == 0
    assert "monitor interval=5s" in typed.run("node1", "crm configure show httpd").stdout


def test_forming_a_cluster_is_no_earlier_failure() -> None:
    tables = {name: table for lesson in LESSONS for name, table in lesson.demos.items()}
    for name, table in tables.items():
        session, _ = build_demo(table, "en", "crm")
        assert not AlternativeBuilder(session, [SettingChange("stickiness", 1)]).skips_failures, name


def play_demo(name: str) -> Session:
    tables = {key: table for lesson in LESSONS for key, table in lesson.demos.items()}
    session, rows = build_demo(tables[name], "en", "crm")
    for row in rows:
        if row.keys() & {"run", "write", "wait", "settle", "fault"}:
            session.apply({key: value for key, value in row.items() if key not in ("note", "hide")})
    return session


def test_restart_is_not_said_to_undo_a_property() -> None:
    comparison = play_demo("10-final-project").what_if(command="crm configure property stonith-action=off")
    assert not any("systemctl" in note for note in comparison.notes)


def test_change_does_not_prolong_the_outage_with_which_a_demo_begins() -> None:
    comparison = play_demo("17-watchdog").what_if(no_quorum_policy="freeze")
    before, after = (run.downtime("db")["seconds"][0] for run in (comparison.original, comparison.alternative))
    assert after == pytest.approx(before, abs=0.2)


@pytest.mark.parametrize(
    "command",
    ["echo hunter22 | passwd --stdin hacluster", "crm resource param web set password hunter22"],
)
def test_comparison_does_not_repeat_passwords(command: str) -> None:
    cluster = Cluster(2)
    cluster.add_resource("web")
    cluster.kill("web")
    assert "hunter22" not in str(cluster.what_if(command=command))
    assert "hunter22" not in format_values({"command": command}, "en")


def test_note_about_overridden_command_has_no_password() -> None:
    cluster = Cluster(2)
    cluster.add_resource("web")
    cluster.kill("web")
    cluster.run("node1", "crm resource param web set passwd hunter22")
    (note,) = cluster.what_if(command="crm resource param web set passwd hunter33").notes
    assert "passwd" in note
    assert "hunter" not in note


@pytest.mark.parametrize("command", ["mkdir -p /srv/www", "crm_resource -r web --meta -p migration-threshold -v 1"])
def test_comparison_repeats_ordinary_command_as_typed(command: str) -> None:
    cluster = Cluster(2)
    cluster.add_resource("web")
    cluster.kill("web")
    assert command in str(cluster.what_if(command=command))
    assert format_values({"command": command}, "en") == command


@pytest.mark.parametrize(
    "command",
    ["pcs stonith create f fence_ipmilan passwd=hunter22 bogus=1", "crm configure primitive bogus passwd=hunter22"],
)
def test_error_of_failed_command_has_no_password(command: str) -> None:
    with pytest.raises(ValueError, match="bogus") as caught:
        Session("tutorial").what_if(command=command)
    assert "hunter22" not in str(caught.value)
