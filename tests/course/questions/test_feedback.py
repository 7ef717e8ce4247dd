"""The reasons that follow a wrong prediction or quiz answer."""

from functools import cache
from typing import Any

import pytest

from hasim.course import Question, get_exercise, load_exercises
from hasim.course.activities.factory import build_task
from hasim.course.activities.task import list_observations
from hasim.course.authoring.schema import compile_activity
from hasim.course.questions.feedback import explain_answer
from hasim.course.questions.question import KINDS, ClusterQuestion, describe_truth, is_correct, list_choices
from hasim.i18n import LANGUAGES, translate
from hasim.replay.sandbox import simulate
from hasim.session import Session
from tests.support.input_strategies import start_session

DUMMY = "ocf:pacemaker:Dummy op monitor interval=10s"
UNFENCED = "property stonith-enabled=false\n"
CLUSTERS: dict[str, dict[str, Any]] = {
    "web": {"scenario": "tutorial"},
    "trio": {
        "scenario": "two-servers",
        "nodes": ["node1", "node2", "node3"],
        "configure": f"{UNFENCED}primitive db {DUMMY}\nprimitive app {DUMMY}\n"
        "location home db 100: node3\ncolocation together inf: app db\norder first Mandatory: db app",
    },
    "promotable": {
        "scenario": "two-servers",
        "configure": f"{UNFENCED}primitive db ocf:pacemaker:Stateful\nclone db-clone db meta promotable=true",
    },
}
SETTLE = {"settle": True}
KILL = ({"at": "node1", "run": "pkill -9 httpd"}, SETTLE)
CUT = ({"fault": "cut", "between": ["node1", "node2"]}, SETTLE)


def run(command: str, node: str = "node1") -> tuple[dict[str, Any], ...]:
    return {"at": node, "run": command}, SETTLE


STORIES = {
    "kill": ("web", (), KILL),
    "third-kill": ("web", KILL * 2, KILL),
    "cleanup-elsewhere": ("web", KILL * 3 + run("pkill -9 httpd", "node2"), run("crm resource cleanup httpd node2")),
    "stop": ("web", (), run("crm resource stop httpd")),
    "move": ("web", (), run("crm resource move web node2")),
    "standby": ("web", (), run("crm node standby node1")),
    "maintenance": ("web", run("crm configure property maintenance-mode=true"), KILL),
    "split": ("web", (), CUT),
    "power": ("web", (), ({"fault": "power-off", "node": "node1"}, SETTLE)),
    "fail-fast": (
        "web",
        run("echo PCMK_fail_fast=yes >> /etc/sysconfig/pacemaker; systemctl restart pacemaker; crm node standby node2")
        + run("crm node online node2"),
        run("kill -9 $(pidof pacemaker-controld)"),
    ),
    "banned-survivor": ("web", run("crm resource ban web node2"), ({"fault": "power-off", "node": "node1"}, SETTLE)),
    "unplug": ("trio", (), ({"fault": "unplug", "node": "node3"}, SETTLE)),
    "crash": ("trio", (), run("rm /run/Dummy-db.state", "node3")),
    "stop-app": ("trio", (), run("crm resource stop app")),
    "promote": ("promotable", (), run("crm node standby node1")),
}
"""The cluster, the inputs before the question, and the inputs that it asks about."""


@cache
def play(story: str) -> tuple[Session, Session]:
    cluster, earlier, inputs = STORIES[story]
    before = simulate(Session(**CLUSTERS[cluster]), SETTLE, *earlier, settle=False)
    return before, simulate(before, *inputs, settle=False)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("story", "question", "answer", "expected"),
    [
        ("kill", "where httpd", "node2", "fail count on node1 is 1, which is below the migration threshold of 3"),
        ("third-kill", "where httpd", "node1", "httpd reached its migration threshold on node1"),
        ("third-kill", "where httpd", "nowhere", "nothing keeps it off node2"),
        ("third-kill", "where httpd", "node1,node2", "not a clone"),
        ("move", "where vip", "node2", "only ties with it"),
        ("split", "where vip", "node1", "node2 has no contact with node1"),
        ("banned-survivor", "where httpd", "node2", "node2 is ruled out: the constraint cli-ban-web-on-node2"),
        ("unplug", "where db", "node3", "no quorum with only 1 of 3 votes"),
        ("maintenance", "where httpd", "node1", "does not restart httpd: the cluster is in maintenance mode"),
        ("kill", "fail_count httpd node1", "INFINITY", "Only a failed start or stop"),
        ("cleanup-elsewhere", "fail_count httpd node1", "0", "the cleanup covered only node2"),
        ("stop", "fail_count httpd node1", "1", "is not a failure"),
        ("maintenance", "fail_count httpd node1", "1", "no monitor operation has detected this one"),
        ("kill", "downtime", "0", "The monitor operation of httpd, which runs every 10 s"),
        ("power", "downtime web", "manual", "to detect the loss of node1"),
        ("standby", "downtime web", "0", "includes no detection time"),
        ("stop", "downtime", "0", "target-role=Stopped"),
        ("unplug", "quorum", "node3", "The partition of node3 has only 1 of 3 votes, and quorum needs 2."),
        ("split", "quorum", "node1", "keep quorum with only 1 of 2 votes"),
        ("split", "dc", "node1", "each partition elects its own DC"),
        ("split", "online node1", "node1,node2", "node2 is running, but Corosync on node1 does not count it"),
        ("power", "online node2", "node1,node2", "node1 is powered off"),
        ("split", "fenced", "node2", "Fencing is disabled"),
        ("crash", "highest_score db", "node1", "On node3, db scores 100, from location constraint home"),
        ("third-kill", "score httpd node1", "0", "to -INFINITY still gives -INFINITY"),
        ("crash", "restarted", "db", "app starts only after db"),
        ("stop-app", "restarted", "app,db", "db can run without app"),
        ("power", "restarted", "httpd,vip", "ping went down on node1 without a stop operation"),
        ("unplug", "downtime db", "0", "to detect the loss of node3."),
        ("split", "downtime", "0", "vip is active on node1 and node2 at the same time"),
        ("split", "highest_score vip", "node2", "these are the scores in the partition with node1"),
        ("fail-fast", "downtime", "0", "took 0 s to detect the loss of node1"),
        ("promote", "promoted db", "node1", "node1 is in standby"),
        ("promote", "promoted db", "nowhere", "nothing prevents its promotion on node2"),
        ("promote", "role db node2", "Unpromoted", "nothing prevents its promotion on node2"),
        ("kill", "role httpd node1", "Promoted", "not a promotable clone"),
    ],
)
def test_reason_addresses_the_chosen_answer(story: str, question: str, answer: str, expected: str) -> None:
    kind, *arguments = question.split()
    asked = ClusterQuestion(kind, "", *arguments) if kind == "online" else ClusterQuestion(kind, *arguments)
    assert expected in explain_answer(asked, answer, *play(story), "en")


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("story", STORIES)
def test_every_wrong_choice_has_a_short_reason(story: str) -> None:
    before, after = play(story)
    resource = "httpd" if "httpd" in before.running() else "db"
    for kind, definition in KINDS.items():
        question = ClusterQuestion(kind, resource if "RESOURCE" in definition.arguments else "", "node2")
        truth = question.solve(after, before)
        for answer in (answer for answer in list_choices(question, before, "en") if not is_correct(answer, truth)):
            english, japanese = (explain_answer(question, answer, before, after, lang) for lang in LANGUAGES)
            assert 0 < len(english) < 400, (question, answer)
            assert japanese.endswith("。"), (question, answer)


@pytest.mark.slow
@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("name", [name for name, each in load_exercises().items() if isinstance(each, Question)])
def test_every_wrong_quiz_answer_has_a_hint(name: str) -> None:
    quiz = get_exercise(name)
    assert isinstance(quiz, Question)
    session = quiz.setup.create_session()
    results = {answer: quiz.evaluate(session, answer) for answer in quiz.list_choices(session)}
    assert [answer for answer, result in results.items() if bool(result.hint) == result.done] == []


def test_quiz_hint_starts_with_the_computed_reason() -> None:
    quiz = get_exercise("failover/one-more")
    hint = quiz.evaluate(quiz.setup.create_session(), "node2").hint
    assert hint.startswith("node2 is ruled out: httpd reached its migration threshold on node2")


@pytest.mark.slow
def test_outage_that_has_not_ended_is_not_told_in_the_past_tense() -> None:
    before, question = Session("tutorial"), ClusterQuestion("downtime")
    after = simulate(before, KILL[0], {"wait": 1}, settle=False)
    assert "is still down" in describe_truth(question, question.solve(after, before), "en", after)
    assert "will recover in another" in explain_answer(question, "manual", before, after, "en")


def test_no_reason_is_given_without_a_running_cluster() -> None:
    before, _ = play("kill")
    after = simulate(before, *({"fault": "power-off", "node": node} for node in before.nodes), settle=False)
    assert explain_answer(ClusterQuestion("fail_count", "httpd", "node1"), "1", before, after, "en") == ""
    reason = explain_answer(ClusterQuestion("where", "httpd"), "node1", before, after, "en")
    assert reason == translate("feedback.powered_off", "en", node="node1")


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_observation_is_not_cut_inside_a_command(lang: str) -> None:
    probe = {"run": ". /etc/os-release; true", "on": "node1", "output": "missing"}
    goal = {"text": "t", "hint": "Some advice.", "probe": probe}
    table = {"title": "t", "text": "t", "setup": {"scenario": "tutorial"}, "solution": "true", "goals": [goal]}
    task = build_task("test/quoted", compile_activity("test/quoted", table))
    session = task.setup.create_session()
    expected = translate("condition.output", lang, node="node1", command=probe["run"])
    assert list_observations(task, session, task.evaluate(session, lang=lang), lang) == [expected]


def test_primitive_is_not_promoted_because_it_is_not_promotable() -> None:
    before, after = play("kill")
    reason = explain_answer(ClusterQuestion("promoted", "httpd"), "node2", before, after, "en")
    assert reason.startswith("httpd is not a promotable clone")


def test_node_that_one_member_cannot_reach_is_not_said_to_be_joining() -> None:
    before = Session(**CLUSTERS["trio"])
    after = simulate(before, {"fault": "cut", "between": ["node2", "node3"]})
    reason = explain_answer(ClusterQuestion("highest_score", "db"), "node3", before, after, "en")
    assert "network partition" in reason


@pytest.mark.slow
@pytest.mark.parametrize("node", ["node1", "node2"])
def test_role_and_fail_count_are_read_in_the_partition_of_the_node(node: str) -> None:
    after = simulate(play("split")[1], *run("pkill -9 httpd", node))
    assert ClusterQuestion("role", "ping", node).solve(after) == "Started"
    assert ClusterQuestion("fail_count", "httpd", node).solve(after) == "1"


@pytest.mark.slow
def test_role_is_the_actual_one_on_a_node_without_pacemaker() -> None:
    after = simulate(play("maintenance")[0], *run("systemctl stop pacemaker"))
    assert ClusterQuestion("role", "httpd", "node1").solve(after) == "Started"
    after = simulate(play("kill")[0], {"fault": "power-off", "node": "node1"}, settle=False)
    assert ClusterQuestion("role", "httpd", "node1").solve(after) == "Stopped"


@pytest.mark.slow
def test_stopped_resource_is_not_said_to_need_a_stop() -> None:
    before = simulate(start_session("fenced 2.1"), SETTLE, *run("stonith_admin --fence node1", "node3"))
    after = simulate(before, {"fault": "unplug", "node": "node2"})
    assert not after.running()["spread"]
    assert "needs to stop" not in explain_answer(ClusterQuestion("downtime", "spread"), "0", before, after, "en")


@pytest.mark.slow
def test_resource_that_has_never_started_is_down() -> None:
    before, _ = play("maintenance")
    after = simulate(before, *run(f"crm configure primitive extra {DUMMY}"))
    assert ClusterQuestion("downtime", "extra").solve(after, before) == "manual"


def test_offline_node_is_not_said_to_be_banned() -> None:
    reason = explain_answer(ClusterQuestion("score", "vip", "node1"), "0", *play("power"), "en")
    assert "-INFINITY" in reason
    assert "ban" not in reason


def test_earlier_outage_is_not_blamed_on_the_event_that_ended_it() -> None:
    _, before = play("split")
    after = simulate(before, {"wait": 5}, {"fault": "power-off", "node": "node2"})
    reason = explain_answer(ClusterQuestion("downtime"), "0", before, after, "en")
    assert reason == translate("feedback.already_down", "en")
