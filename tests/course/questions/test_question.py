"""Tests for the correct answers, choices, and wording of each question type."""

from collections.abc import Callable

import pytest

from hasim.course.questions.question import (
    KINDS,
    ClusterQuestion,
    describe_truth,
    format_question,
    is_correct,
    list_choices,
    list_subset_answers,
)
from hasim.export.report import PredictionRow, render_report
from hasim.i18n import LANGUAGES
from hasim.session import Session

DB = "property stonith-enabled=false\nprimitive db ocf:pacemaker:Dummy op monitor interval=10s\n"
FENCE_DEVICE = """primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc \
    pcmk_host_map="node1:1;node2:2" pcmk_delay_base="node1:10s;node2:0s"
"""
PROMOTABLE = """property stonith-enabled=false
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone db-clone db meta promotable=true
"""


def create_cluster(configuration: str, size: int = 3) -> Session:
    session = Session("two-servers", nodes=[f"node{n + 1}" for n in range(size)], configure=configuration)
    session.settle()
    return session


def observe(before: Session, change: Callable[[Session], object]) -> Callable[..., tuple[str, str]]:
    """Apply a change to a fork of the session, and return a function that answers questions about the result.

    The function returns the label of the correct choice and a description of the answer.
    """
    after = before.fork("")
    change(after)
    after.settle()

    def ask(*arguments: str) -> tuple[str, str]:
        question = ClusterQuestion(*arguments)
        truth = question.solve(after, before)
        (label,) = (text for answer, text in list_choices(question, before, "en").items() if is_correct(answer, truth))
        return label, describe_truth(question, truth, "en")

    return ask


@pytest.mark.slow
def test_questions_are_answered_after_partition() -> None:
    ask = observe(create_cluster(DB), lambda session: session.fault("unplug", node="node1"))
    assert ask("quorum") == ("node2 and node3", "node2 and node3 have quorum")
    assert ask("dc")[0] == "several nodes"
    assert ask("fenced") == ("none", "no node was fenced")
    assert ask("restarted") == ("db", "db was stopped or restarted")


@pytest.mark.slow
def test_large_cluster_choices_are_node_counts() -> None:
    ask = observe(create_cluster(DB, 5), lambda session: session.power("node5", False))
    assert ask("quorum")[0] == ask("online", "", "node1")[0] == "4 nodes"
    assert list_subset_answers(("b", "a")) == ["nowhere", "a", "b", "a,b"]
    assert len(list_subset_answers("abcde")) == 6


def test_fencing_is_reported_once() -> None:
    session = create_cluster("primitive db ocf:pacemaker:Dummy\n" + FENCE_DEVICE, 2)
    assert observe(session, lambda after: after.power("node2", False))("fenced") == (
        "node2",
        "node2 was fenced",
    )
    session.power("node2", False)
    session.settle()
    assert observe(session, lambda after: after.wait(1))("fenced")[0] == "none"


@pytest.mark.parametrize(
    ("scores", "highest", "on_node1"),
    [
        ((150, 50), "node1", "100 to 199"),
        ((-5, 50), "node2", "negative"),
        ((200, 200), "a tie", "200 or more"),
        (("inf", 0), "node1", "INFINITY"),
        (("-inf", "-inf"), "none (all -INFINITY)", "-INFINITY"),
    ],
)
def test_score_questions_return_node_and_range(scores: tuple[object, object], highest: str, on_node1: str) -> None:
    constraints = "".join(f"location l{n} db {score}: node{n}\n" for n, score in enumerate(scores, 1))
    ask = observe(create_cluster(DB + constraints, 2), lambda _: None)
    assert (ask("highest_score", "db")[0], ask("score", "db", "node1")[0]) == (highest, on_node1)


@pytest.mark.slow
def test_promotion_is_not_reported_as_restart() -> None:
    session = create_cluster(PROMOTABLE + "location first db-clone role=Promoted 100: node1", 2)
    command = "crm configure location second db-clone role=Promoted 500: node2"
    ask = observe(session, lambda after: after.run("node1", command))
    assert ask("promoted", "db") == ("node2", "db is promoted on node2")
    assert ask("role", "db", "node1")[0] == "Unpromoted"
    assert ask("restarted")[0] == "none"


@pytest.mark.slow
def test_downtime_answer_includes_seconds() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    before = session.fork("")
    session.kill("httpd")
    seconds = session.downtime("httpd")["seconds"].iloc[-1]
    ask = observe(before, lambda after: after.kill("httpd"))
    assert ask("downtime", "httpd")[1] == f"httpd was down for {round(seconds, 1):g} seconds"
    assert ask("downtime")[0] == "5 to 15 s"
    assert ask("downtime", "ping")[0] == "no outage"
    assert ask("restarted")[0] == "httpd"


def test_downtime_includes_outage_after_cell_ends() -> None:
    before = create_cluster(DB, 2)
    after = before.fork("")
    after.kill("db", settle=False)
    assert 0 < float(ClusterQuestion("downtime").solve(after, before)) < 15
    ask = observe(before, lambda session: session.run("node1", "crm resource stop db"))
    assert ask("downtime") == ("until manual recovery", "the service stays down until manual recovery")


@pytest.mark.slow
@pytest.mark.parametrize("lang", LANGUAGES)
def test_every_question_kind_has_messages(lang: str) -> None:
    session = create_cluster(DB, 2)
    for name, kind in KINDS.items():
        question = ClusterQuestion(name, "db", "node1")
        truths = [question.solve(session), "a,b", *kind.facts]
        texts = [format_question(question, lang), *list_choices(question, session, lang).values()]
        texts += [describe_truth(question, truth, lang) for truth in truths]
        assert not [text for text in texts if "predict." in text or "{" in text]
    rows = [PredictionRow(0, 1, name, "db", "node1", "0", "0", True) for name in KINDS]
    report = render_report(session, lang, predictions=rows)
    assert not [name for name in KINDS if f"report.{name}" in report]
