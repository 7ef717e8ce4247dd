"""Tests that a step rejects answers that harm something else, and that its hints name only observed causes."""

import re
import tomllib
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from hasim.course import ExerciseResult, load_task
from hasim.course.goals.conditions import is_met
from hasim.course.harm.regressions import Trials, find_regression
from hasim.course.harm.step_harm import StepBaseline
from hasim.i18n import has_message, translate
from hasim.replay.sandbox import simulate

pytestmark = pytest.mark.slow

ANSWERS = tomllib.loads(Path(__file__).with_name("step_answers.toml").read_text(encoding="utf-8"))

LOCAL_ONLY = "<Directory /var/www/html>\nRequire local\n</Directory>"

open_task = cache(load_task)


def evaluate(name: str, steps: list[Any]) -> ExerciseResult:
    attempt, inputs = open_task(name), []
    for step in steps:
        match = re.fullmatch(r"@(\S+) (.*)", step) if isinstance(step, str) else None
        inputs.append({"at": match[1], "run": match[2]} if match else step)
    task, start = attempt.exercise, attempt.session
    return task.evaluate(simulate(start, *task.parse_inputs(inputs, nodes=start.nodes), settle=False))


def test_step_is_loaded_on_the_cluster_of_its_lesson() -> None:
    attempt = load_task("failover/kill-node2")
    assert (attempt.session.running()["httpd"], attempt.session.history) == (["node2"], ())
    assert not attempt.check()
    attempt.solve()
    assert attempt.check()


@pytest.mark.exhaustive
def test_suffix_selects_the_step_that_shares_its_id_with_an_exercise() -> None:
    assert [load_task(name).exercise.is_step for name in ("quorum/device", "quorum/device#step")] == [False, True]


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize(("name", "key"), [(name, key) for name, answers in ANSWERS.items() for key in answers])
def test_answer_gets_its_verdict(name: str, key: str) -> None:
    case = ANSWERS[name][key]
    result = evaluate(name, case["steps"])
    if "change" in case:
        goal, message_key = "nothing else was changed", f"side_effect.{case['change']}"
    elif "harm" in case:
        goal = "nothing else was harmed"
        message_key = next(filter(has_message, (f"{prefix}.{case['harm']}" for prefix in ("harm", "hazard"))))
    else:
        assert result, result.hint
        return
    message = translate(message_key, "en", name="@", node="@", nodes="@", other="@")
    assert re.search(re.escape(message).replace("@", ".+"), result.hint), result.hint
    assert (result.done, result.goals[-1]) == (False, (goal, False))


def test_unknown_change_is_accepted_only_if_the_goals_need_it() -> None:
    command = "crm configure property stop-all-resources=true"
    assert evaluate("building/stop-all", [command])
    standby = ["crm node standby node2", "crm node standby node1"]
    assert "stop-all-resources=true was set" in evaluate("building/stop-all", [*standby, command]).hint


@pytest.mark.parametrize(
    ("command", "is_harmless"), [("crm node standby node2", True), ("systemctl enable httpd", False)]
)
def test_only_hazards_count_if_the_solution_does_not_fit(command: str, is_harmless: bool) -> None:
    start = open_task("failover/kill").session
    attempt = simulate(start, {"at": "node1", "run": command})
    assert StepBaseline(start.world, start.world, lambda: False).examine(attempt.world, "en").met == is_harmless
    assert not StepBaseline(start.world, start.world, lambda: True).examine(attempt.world, "en").met


def test_changes_count_if_the_solution_does_not_fit() -> None:
    attempt = open_task("screens/standby")
    ban = {"at": "node1", "run": "crm configure location stay web -inf: node2"}
    start = simulate(attempt.session, ban)
    repair = [{"at": "node1", "run": line} for line in ("crm configure delete stay", "crm node standby node1")]
    extra = {"at": "node1", "run": "crm configure property batch-limit=1"}
    right, wrong = (
        attempt.exercise.evaluate_since(simulate(start, *inputs), len(start.history))
        for inputs in (repair, [*repair, extra])
    )
    assert right, right.hint
    assert "batch-limit=1 was set" in wrong.hint


@pytest.mark.parametrize(
    ("command", "observation"),
    [
        ("crm configure set httpd.monitor.interval 30s", ""),
        ("crm configure set httpd.monitor.interval 200s", "web was down for"),
        ("ssh node2 sed -i 1iBroken /etc/httpd/conf/httpd.conf", "web stayed down."),
        (f"echo '{LOCAL_ONLY}' | ssh node2 tee -a /etc/httpd/conf/httpd.conf", "client does not get the page"),
    ],
)
def test_trials_report_what_the_solution_does_not_suffer(command: str, observation: str) -> None:
    start = open_task("failover/kill").session
    found = find_regression(Trials(simulate(start, {"at": "node1", "run": command}).world), Trials(start.world), "en")
    assert (found.met, bool(found.trial)) == (not observation, bool(observation))
    assert observation in found.text


@pytest.mark.parametrize(("last", "is_chain"), [("inf", True), ("0", False)])
def test_mandatory_chain_meets_order_and_colocation_goals(last: str, is_chain: bool) -> None:
    lines = [f"primitive {name} ocf:pacemaker:Dummy" for name in "ab"]
    lines += ["order first Mandatory: web a", f"order second {'Mandatory' if is_chain else 'Optional'}: a b"]
    lines += ["colocation near inf: a web", f"colocation nearer {last}: b a"]
    inputs = ({"at": "node1", "run": f"crm configure {line}"} for line in lines)
    session = simulate(open_task("failover/kill").session, *inputs, settle=False)
    assert is_met(session, order={"first": "vip", "then": "b"}) == is_chain
    assert is_met(session, colocation={"resource": "b", "primary": "vip"}) == is_chain
    assert not is_met(session, order={"first": "b", "then": "vip"})
    assert not is_met(session, colocation={"resource": "vip", "primary": "b"})


DEVICE = "crm configure primitive switch stonith:fence_apc op monitor interval=60s params ip=192.168.0.250 username=apc"
FENCING = "crm configure property stonith-enabled=true no-quorum-policy=stop"
SLOW_DEVICE = f"{DEVICE} password=apc pcmk_host_map='node1:1;node2:2' pcmk_delay_base=900s"
POLICY = "crm resource meta httpd set migration-threshold 2; crm resource meta httpd set failure-timeout"


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("name", "steps", "said", "unsaid"),
    [
        ("failures/policy", [f"{POLICY} 12h"], "is 12h", "unit"),
        ("failures/policy", [f"{POLICY} 2d"], "d is not a valid unit", "is 12h"),
        ("fencing/build", [SLOW_DEVICE, FENCING], "900 seconds", "login"),
        ("fencing/device", [SLOW_DEVICE], "900 seconds", "pcmk_host_map"),
        ("fencing/device", [f"{DEVICE} password=apc pcmk_host_map=node1:1"], "pcmk_host_map", "seconds"),
        ("fencing/device", [f"{DEVICE} password=no pcmk_host_map='node1:1;node2:2'"], "log in", "seconds"),
        ("fencing/device", [f"{DEVICE} password=apc meta target-role=Stopped"], "not running", "log in"),
    ],
)
def test_hint_names_only_an_observed_cause(name: str, steps: list[str], said: str, unsaid: str) -> None:
    hint = evaluate(name, steps).hint
    assert said in hint
    assert unsaid not in hint
