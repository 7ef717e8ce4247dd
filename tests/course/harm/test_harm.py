"""Tests that Check rejects answers that harm something else, and accepts unusual ones that do not."""

import re
import tomllib
from functools import cache
from pathlib import Path

import pytest

from hasim import Session
from hasim.course import TaskAttempt, load_task
from hasim.course.harm.survey import Aspect, Survey
from hasim.course.lessons.selections import list_incident_ids
from hasim.i18n import has_message, translate
from hasim.replay.sandbox import simulate

pytestmark = pytest.mark.slow

ANSWERS = tomllib.loads(Path(__file__).with_name("answers.toml").read_text(encoding="utf-8"))
RESET_SCRIPT = [
    "@all dnf install -y httpd; systemctl disable httpd; systemctl disable --now nginx",
    "@all systemctl enable pacemaker corosync; systemctl start pacemaker",
    "@all firewall-cmd --permanent --add-service=http --add-service=high-availability; firewall-cmd --reload",
    "for name in maintenance-mode symmetric-cluster stonith-action; do crm_attribute -D -n $name; done",
    """cibadmin --delete-all --force --xpath '//nvpair[@name="standby" or @name="target-role"]'""",
    """cibadmin --delete-all --force --xpath '//nvpair[@name="is-managed" or @name="maintenance"]'""",
    """cibadmin --delete-all --force --xpath '//rsc_location[starts-with(@id,"cli-") or @score="-INFINITY"]'""",
    """cibadmin -Q -o resources | sed 's/on-fail="[a-z]*"//' > new.xml; cibadmin -R -o resources -x new.xml""",
    "crm_resource --cleanup",
]
SOLVED_BY_RESET = {"no-failover", "nobody-reacts", "review-before-launch"}
"""The only incidents that need no diagnosis. Each ends a lesson that has just taught its cause."""

open_task = cache(load_task)


def answer(attempt: TaskAttempt, steps: list[str], *, instead: bool = False, reply: bool = True) -> Session:
    """Return a fork of an attempt after the reference solution and the steps, or after the steps alone.

    Unless `reply` is false, the question of a post-mortem is answered too.
    """
    task, inputs = attempt.exercise, []
    for step in steps:
        line = step.format_map(attempt.values)
        node, _, line = line[1:].partition(" ") if line.startswith("@") else (attempt.session.nodes[0], "", line)
        inputs.append({"at": node, "run": line})
    parse = task.parse_inputs if reply or not task.incident else task.incident.parse_inputs
    return simulate(attempt.session, *(() if instead else task.list_solution()), *parse(inputs), settle=False)


@pytest.mark.exhaustive(sample=10)
@pytest.mark.parametrize(("name", "key"), [(name, key) for name, answers in ANSWERS.items() for key in answers])
def test_answer_gets_its_verdict(name: str, key: str) -> None:
    attempt, case = open_task(name), ANSWERS[name][key]
    session = answer(attempt, case["steps"], instead=case.get("instead", False))
    assert not [step.result for step in session.history[-2 * len(case["steps"]) :] if step.result.exit]
    result = attempt.exercise.evaluate(session)
    if "harm" not in case:
        assert result, result.hint
        return
    key = next(filter(has_message, (f"{prefix}.{case['harm']}" for prefix in ("harm", "hazard", "check.error"))))
    message = translate(key, "en", name="@", node="@", nodes="@", other="@")
    assert re.search(re.escape(message).replace("@", ".+"), result.hint), result.hint
    assert (result.done, result.goals[-1]) == (False, ("nothing else was harmed", False))


def test_harm_after_a_reboot_can_be_watched() -> None:
    attempt = open_task("no-failover")
    session = answer(attempt, ["@all systemctl disable pacemaker corosync"])
    result = attempt.exercise.evaluate(session, lang="ja")
    assert result.hint.startswith(translate("harm.rebooted", "ja"))
    assert simulate(session, *result.trial, settle=False).view() is None


@pytest.mark.parametrize(
    ("command", "ending"),
    [
        ("systemctl disable pacemaker", translate("harm.not_enabled", "en", name="pacemaker", node="node2")),
        ("echo broken >> /etc/corosync/corosync.conf", translate("harm.online", "en", node="node2")),
    ],
)
def test_harm_after_a_reboot_names_a_disabled_unit(command: str, ending: str) -> None:
    attempt = open_task("resources/intranet")
    assert attempt.exercise.evaluate(answer(attempt, [f"@node2 {command}"])).hint.endswith(ending)


def test_harm_is_not_reported_while_the_cause_remains() -> None:
    attempt = open_task("no-failover")
    result = attempt.exercise.evaluate(answer(attempt, ["crm configure delete {group}-home"], instead=True))
    assert len(result.goals) == len(attempt.exercise.goals)


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("name", list_incident_ids())
def test_resetting_everything_is_not_a_repair(name: str) -> None:
    attempt = load_task(name)
    session = answer(attempt, RESET_SCRIPT, instead=True, reply=False)
    assert bool(attempt.exercise.evaluate(session)) == (name in SOLVED_BY_RESET)


@pytest.mark.parametrize(
    ("command", "key"),
    [("crm resource start {disabled}", "disabled"), ("crm configure delete {licensed}-license", "banned")],
)
def test_deliberate_restrictions_must_stay(command: str, key: str) -> None:
    attempt = open_task("no-errors-no-site")
    name = attempt.values["licensed" if key == "banned" else key]
    expected = translate(f"harm.{key}", "en", name=name, node=attempt.values["home"])
    assert attempt.exercise.evaluate(answer(attempt, [command])).hint == expected


@pytest.mark.exhaustive
def test_survey_records_synchronous_replication_of_postgresql() -> None:
    attempt = open_task("database-without-standby")
    aspect = Aspect("synchronous", attempt.values["server"])
    changed = answer(attempt, ["crm resource param {server} set rep_mode async"], instead=True)
    assert [Survey(each.world).qualities[aspect] for each in (attempt.session, changed)] == [True, False]
