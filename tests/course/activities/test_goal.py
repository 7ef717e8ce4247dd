"""Tests that a card says only what was observed, and hints only at the goal to work on."""

import tomllib

import pytest

from hasim import Session
from hasim.course import TaskAttempt, grade_session, load_task
from hasim.course.activities.factory import build_task
from hasim.course.activities.task import list_observations
from hasim.course.authoring.schema import compile_activity
from hasim.course.errors import TableError
from hasim.course.goals.conditions import ConditionChecker
from hasim.course.lessons.checkpoints import RecordedCell
from hasim.lab.lesson.task_card import mark_goals

STEP = """
text = "Empty node2, and set two limits."
solution = "true"

[[goals]]
node = { name = "node2", state = "standby" }
hint = "First rule."
hints = ["first"]

[[goals]]
needs = 1
resource = { id = "httpd", meta.migration-threshold = 2 }
hint = "Second rule."
hints = ["second", "only if unset"]
skip_hint_if = [{}, { resource = { id = "httpd", meta.migration-threshold = 3 } }]

[[goals]]
resource = { id = "httpd", meta.failure-timeout = "1h" }
hint = "Third rule."
hints = ["third"]
"""
STANDBY = "crm node standby node2"
LIMIT = "crm resource meta httpd set migration-threshold 2"


def start(source: str, *lines: str) -> TaskAttempt:
    session = Session("tutorial")
    for line in lines:
        session.run("node1", line)
        session.settle()
    return TaskAttempt(build_task("mine/a", compile_activity("mine/a", tomllib.loads(source))), session)


@pytest.mark.parametrize(
    ("lines", "rule", "hint"),
    [([], "First", "first"), ([STANDBY], "Second", "second"), ([STANDBY, LIMIT], "Third", "third")],
)
def test_only_the_first_unmet_goal_has_hints(lines: list[str], rule: str, hint: str) -> None:
    attempt = start(STEP, *lines)
    task, session = attempt.exercise, attempt.session
    result = task.evaluate(session)
    assert task.list_hints("en", session) == [hint]
    assert [text for text in task.list_advice(session, result, "en") if "rule" in text] == [result.hint]
    assert result.hint.endswith(f"{rule} rule.")


def test_goal_number_of_a_hint_works_only_in_a_lesson_that_is_already_compiled() -> None:
    table = tomllib.loads(STEP) | {"hints": ["numbered"], "skip_hint_if": [2]}
    with pytest.raises(TableError, match="expected a table"):
        compile_activity("mine/a", table)
    task = build_task("mine/a", table)
    assert task.list_hints("en", start(STEP).session) == ["first"]
    assert task.list_hints("en", start(STEP, STANDBY).session) == ["numbered", "second"]


def test_goal_is_not_tested_until_the_one_that_it_needs_is_met() -> None:
    attempt = start(STEP, LIMIT)
    result = attempt.exercise.evaluate(attempt.session)
    assert result.untested == (2,)
    assert [mark for _, mark in mark_goals(result, has_failed=True)] == [False, None, False]
    assert list_observations(attempt.exercise, attempt.session, result, "en")[1].startswith("Not tested yet")


def test_misconception_that_holds_at_the_start_is_only_a_hint() -> None:
    attempt = start("""
        title = "Standby"
        text = "Empty node2."
        setup = "tutorial"
        solution = "crm node standby node2"
        goals.node = { name = "node2", state = "standby" }
        misconceptions.idle = { hint = "Use standby mode.", unmet = [1] }
    """)
    result = attempt.check()
    assert (result.misconception, result.hint) == ("", "Use standby mode.")


def test_probe_does_not_see_the_learners_shell() -> None:
    session = start(STEP, "export DISK=/dev/sde; cd /etc").session
    probe = {"run": 'test -z "$DISK" && test "$(pwd)" = /root', "on": "node1"}
    assert ConditionChecker(session, "en").evaluate({"probe": probe}).met


@pytest.mark.parametrize(("seconds", "is_met"), [(16, True), (21, False)])
def test_operation_without_a_timeout_has_the_default(seconds: int, is_met: bool) -> None:
    session = start(STEP, "crm configure primitive job ocf:pacemaker:Dummy").session
    wanted = {"id": "job", "operations": {"reload": {"timeout": {"min": f"{seconds}s"}}}}
    assert ConditionChecker(session, "en").evaluate({"resource": wanted}).met == is_met


def test_fail_count_without_a_resource_covers_all() -> None:
    session = Session("tutorial")
    session.kill("ping", "node1")
    assert ConditionChecker(session, "en").evaluate({"fail_count": 0}).text == "The fail count of ping on node1 is 1."


def test_export_and_import_leave_the_lessons_cluster_alone() -> None:
    assert not RecordedCell("export", "export_project()", []).uses_lesson_cluster
    assert not RecordedCell("yours", "import_cluster()", []).uses_lesson_cluster


@pytest.mark.slow
def test_netmask_is_not_taken_for_the_clients_address() -> None:
    attempt = load_task("storage/address")
    attempt.session.run("node1", "crm configure primitive vip IPaddr2 params ip=192.168.0.204 cidr_netmask=24")
    attempt.session.settle()
    hint = attempt.check().hint
    assert "192.168.0.203" in hint
    assert "255.255.255.0" not in hint


@pytest.mark.slow
@pytest.mark.parametrize(
    ("stop", "observation"),
    [("kill $(cat $pidfile) || true", "PID file remains"), ("test -d /proc/1/fd; true", "does not simulate")],
)
def test_card_says_why_an_agent_fails_its_test(stop: str, observation: str) -> None:
    attempt = load_task("agents/repair")
    attempt.solve()
    path = "/usr/lib/ocf/resource.d/local/Worker"
    attempt.session.run("node2", f"sed -i 's#^worker_stop() {{#&\\n{stop}; return#' {path}")
    assert observation in attempt.check().hint


@pytest.mark.slow
def test_grade_names_the_goals_that_were_not_tested() -> None:
    attempt = load_task("project/acceptance")
    attempt.session.run("node1", "hostname")
    assert grade_session("taro", attempt.session.dumps()).untested_goals == (7,)
