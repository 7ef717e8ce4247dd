"""Tests that an author's mistakes are reported with their place and the nearest valid name."""

import json
import re
import tomllib
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import pytest

from hasim import Session
from hasim.course.activities.factory import build_activity, build_task
from hasim.course.authoring.schema import compile_activity
from hasim.course.authoring.self_test import verify_activity
from hasim.course.errors import TableError
from tests.support import ROOT

STEP = {"text": "Move it.", "goals": {"runs": {"resource": "web", "on": "node2"}}, "solution": "crm node standby node1"}
TABLES: dict[str, dict[str, Any]] = {
    "step": STEP,
    "exercise": STEP | {"title": "Move", "setup": "tutorial"},
    "question": {"title": "Where?", "text": "", "inputs": {"fault": "power-off", "node": "node1"}, "ask": "where vip"},
    "incident": {
        "title": "No failover",
        "text": "Down since {time}.",
        "history": "crm resource ban {group} {peer}",
        "trigger": {"fault": "unplug", "node": "{home}"},
        "solution": [{"fault": "plug", "node": "{home}"}, {"at": "{peer}", "run": "crm resource clear {group}"}],
    },
}
REFERENCE = (ROOT / "docs/reference/activities.md").read_text(encoding="utf-8")
EXAMPLES = re.findall(r"(?s)```\{(task|question)\} (\S+)\n(.*?)```", REFERENCE)


def compile_table(form: str, changes: str = "") -> dict[str, Any]:
    return compile_activity("mine/a", TABLES[form] | tomllib.loads(changes), form if form == "question" else "task")


@pytest.mark.parametrize(
    ("form", "changes", "message"),
    [
        ("step", 'triger = ""', "^triger: .*'trigger'"),
        ("step", 'title = ""', "^title: this is a step"),
        ("step", 'text.jp = ""', "^text.jp: .*ja"),
        ("step", 'solution.pc = ""', "^solution.pc: .*'pcs'"),
        ("step", 'solution = [{ run = "ls", node = "node2" }]', r"^solution\[0\].node: .* at,"),
        ("step", 'goals = [{ not.rnus = "web" }]', r"^goals\[0\].not.rnus: .*'runs'"),
        ("step", 'goals.runs.resorce = "web"', "^goals.runs.resorce: .*'resource'"),
        ("step", 'goals.node.state = "Standby"', "^goals.node.state: .*'standby'"),
        ("step", 'goals.text = "up"', "^goals: a condition is missing"),
        ("step", 'goals.ran = "("', "^goals.ran: invalid regular expression"),
        ("step", 'goals.event = "monitor-faild"', "'monitor-failed'"),
        ("step", 'goals.check = "port-close"', "'port-closed'"),
        ("step", 'goals.failover.resources = "web"', "^goals.failover.resources: expected a list"),
        ("exercise", 'goals = [{ runs = "web", points = 5 }]', r"^goals\[0\].points: .*above the first"),
        ("exercise", 'goals = [{ runs = "web", hints = "" }]', r"^goals\[0\].hints: .*'hint'"),
        ("exercise", 'setup.node = ["a"]', "^setup.node: .*'nodes'"),
        ("exercise", 'misconceptions.a = { hint = "", met = [2] }', "unknown goal number 2"),
        ("incident", 'trigger = { fault = "poweroff", node = "{home}" }', "^trigger.fault: .*'power-off'"),
        ("incident", 'trigger = { fault = "cut" }', "^trigger: missing key 'between'"),
        ("incident", 'history = "ssh {pear} ls"', "^history: .*'peer'"),
        ("question", 'ask = "were vip"', "^ask: .*'where'"),
        ("question", 'ask = "where"', "^ask: expected 'where RESOURCE'"),
    ],
)
def test_invalid_table_is_explained(form: str, changes: str, message: str) -> None:
    with pytest.raises(TableError, match=message):
        compile_table(form, changes)


@pytest.mark.slow
@pytest.mark.exhaustive(sample=6)
@pytest.mark.parametrize(
    ("form", "changes", "message"),
    [
        ("step", 'goals.runs = "web"', "^goals: .*without any action"),
        ("step", 'goals.not.resource = "htpd"', "^goals.not.resource: .*'httpd'"),
        ("step", 'goals.node = { name = "nod1", state = "offline" }', "^goals.node.name: .*'node1'"),
        ("step", 'solution = { at = "nod2", run = "ls" }', "^solution.at: .*'node2'"),
        ("step", 'solution = { crm = "crm node standby", pcs = "pcs nod" }', "(?s)^solution.pcs: .*'pcs nod' fails"),
        ("exercise", 'solution = "crm node standby {home}"', r"(?s)^solution: .*\{home\} is not replaced"),
        ("exercise", 'removes = ["htpd"]', r"^removes\[0\]: .*'httpd'"),
        ("exercise", 'setup.inputs = "crm resource stop wbe"', "^setup.inputs: .*fails"),
        ("exercise", 'setup.configure = "primitve a Dummy"', "^setup.configure: "),
        ("exercise", 'alternatives.a = "true"', "^alternatives.a: "),
        ("exercise", 'wrong.a = "pcs node standby node1"', "^wrong.a: "),
        ("exercise", 'misconceptions.a = { hint = "", met = [1], example = [] }', "not detected"),
        ("question", 'ask = "where htpd"', "^ask: .*'httpd'"),
        ("question", 'choices = ["node1"]', "^choices: .*'node2'"),
        ("incident", 'trigger = { fault = "unplug", node = "node1" }', r"^trigger.node: (?s:.*)\{home\}"),
        ("incident", 'symptom.served = "{ip}"', "^symptom: "),
        ("incident", 'repaired.cli_constraint = "ban"', "^repaired: "),
        ("incident", 'evidence = { run = "date", match = "ban" }', r"^evidence\[0\]: "),
    ],
)
def test_activity_that_does_not_work_is_explained(form: str, changes: str, message: str) -> None:
    with pytest.raises(TableError, match=message):
        verify_activity("mine/a", compile_table(form, changes), start=Session("tutorial"))


@pytest.mark.parametrize(
    ("goal", "message"),
    [
        ('resource = { id = "vip", meta.is_managed = false }', "^goals.resource.meta.is_managed: .*'is-managed'"),
        ("property.maintenance = true", "^goals.property.maintenance: .*'maintenance-mode'"),
        ('resource = { id = "vip", meta.is-managed = false }', "^solution: "),
        ('resource = { id = "vip", meta.xyz = 1 }', "^solution: "),
    ],
)
def test_unmet_goal_is_blamed_only_for_a_misspelled_option(goal: str, message: str) -> None:
    with pytest.raises(TableError, match=message):
        verify_activity("mine/a", compile_table("step", f"goals.{goal}"), start=Session("tutorial"))


def test_single_input_needs_no_brackets() -> None:
    tables = compile_table("incident"), compile_table("incident", 'trigger = [{ fault = "unplug", node = "{home}" }]')
    assert build_task("mine/a", tables[0]).setup.inputs == build_task("mine/a", tables[1]).setup.inputs


def test_texts_and_commands_follow_the_language_and_the_tool() -> None:
    changes = 'text = { en = "{a}", ja.crm = "b", ja.pcs = "c" }\nsolution = ["ls", { crm = "crm", pcs = "pcs" }]'
    task = build_task("mine/a", compile_table("step", changes), tools="pcs")
    assert [task.text.render(lang) for lang in ("en", "ja")] == ["{a}", "c"]
    assert [entry["run"] for entry in task.list_solution("pcs")[::2]] == ["ls", "pcs"]


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("kind", "name", "text"), EXAMPLES, ids=[example[1] for example in EXAMPLES])
def test_example_in_the_reference_works(kind: str, name: str, text: str) -> None:
    table = json.loads(json.dumps(compile_activity(name, tomllib.loads(text), kind)))
    verify_activity(name, table, start=Session("tutorial"))


def iter_mutations(value: Any) -> Iterator[Any]:
    """Yield copies of a table or a list in which one value has another type."""
    for key in value if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else ():
        for other in (1, "x", [], {}, [{}], {"en": 1}, *iter_mutations(value[key])):
            copy = value.copy()
            copy[key] = other
            yield copy


@pytest.mark.exhaustive
@pytest.mark.parametrize(("kind", "name", "text"), EXAMPLES, ids=[example[1] for example in EXAMPLES])
def test_value_of_another_type_builds_or_is_explained(kind: str, name: str, text: str) -> None:
    for table in iter_mutations(tomllib.loads(text)):
        with suppress(TableError):
            build_activity(name, compile_activity(name, table, kind))
