"""Tests that a step warns about answers that harm something else, and that its hints name only observed causes."""

import re
import tomllib
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from hasim.course import ExerciseResult, load_task
from hasim.i18n import has_message, translate
from hasim.replay.sandbox import simulate
from tests.support.exercise_cases import is_met, parse_answer

pytestmark = pytest.mark.slow

ANSWERS = tomllib.loads(Path(__file__).with_name("step_answers.toml").read_text(encoding="utf-8"))

open_task = cache(load_task)


def evaluate(name: str, steps: list[Any]) -> ExerciseResult:
    attempt, inputs = open_task(name), parse_answer(steps)
    task, start = attempt.exercise, attempt.session
    return task.evaluate(simulate(start, *task.parse_inputs(inputs, nodes=start.nodes), settle=False))


def test_step_is_loaded_on_the_cluster_of_its_lesson() -> None:
    attempt = load_task("failover/kill-node2")
    assert (attempt.session.running()["httpd"], attempt.session.history) == (["node2"], ())
    assert not attempt.check()
    attempt.solve()
    assert attempt.check()


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize(("name", "key"), [(name, key) for name, answers in ANSWERS.items() for key in answers])
def test_answer_gets_its_verdict(name: str, key: str) -> None:
    case = ANSWERS[name][key]
    result = evaluate(name, case["steps"])
    assert result, result.hint
    if "caution" in case:
        (warning,) = result.warnings
        assert case["caution"] in warning
        return
    if "harm" not in case:
        assert all("fine in a test" in warning for warning in result.warnings)  # Some answers try a failover.
        return
    message_key = next(filter(has_message, (f"{prefix}.{case['harm']}" for prefix in ("harm", "hazard"))))
    message = translate(message_key, "en", name="@", node="@", nodes="@", other="@")
    assert re.search(re.escape(message).replace("@", ".+"), " ".join(result.warnings)), result.warnings


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    "change",
    [
        "crm resource meta httpd set failure_timeout 1h",
        "crm configure rsc_defaults migration-threshold=100",
        "crm configure location never web -inf: node1",
        "systemctl enable httpd",
    ],
)
def test_suggested_command_removes_the_harm_and_keeps_the_fix(change: str) -> None:
    line = f"{change}; crm node standby node1"
    (warning,) = evaluate("screens/standby", ["date", line, "crm_mon -1"]).warnings
    origin, reversal = re.findall("`(.*?)`", warning)
    result = evaluate("screens/standby", [line, reversal])
    assert (origin, result.done, result.warnings) == (line, True, ())


def test_warning_names_the_typo_and_not_its_correction() -> None:
    typo, correction = (f"crm resource meta httpd set migration{mark}threshold 3" for mark in "_-")
    steps = ["crm resource start vip", typo, correction]
    (warning,) = evaluate("resources/threshold", steps).warnings
    origin, reversal = re.findall("`(.*?)`", warning)
    result = evaluate("resources/threshold", [*steps, reversal])
    assert (origin, result.done, result.warnings) == (typo, True, ())


def evaluate_after(earlier: str, line: str, *, has_checkpoint: bool = False) -> ExerciseResult:
    attempt = open_task("screens/standby")
    start = simulate(attempt.session, {"at": "node1", "run": earlier})
    session = simulate(start, {"at": "node1", "run": f"{line}; crm node standby node1"})
    return attempt.exercise.evaluate_since(
        session, len(start.history), attempt.session.world if has_checkpoint else None
    )


def test_own_folder_can_be_removed() -> None:
    result = evaluate_after("mkdir -p /root/old /etc/old; date > /root/old/note", "rm -r /root/old /etc/old")
    assert (result.done, result.warnings) == (True, ())


def test_check_says_if_the_solution_does_not_fit() -> None:
    result = evaluate_after("crm configure location stay web -inf: node2", "crm configure delete stay")
    assert (result.done, result.warnings) == (True, (translate("warning.no_reference", "en"),))


@pytest.mark.parametrize(("extra", "is_silent"), [("true", True), ("crm node standby node3", False)])
def test_own_constraint_id_causes_no_warning(extra: str, is_silent: bool) -> None:
    attempt = open_task("constraints/remove")
    start = simulate(attempt.session, {"at": "node1", "run": "crm configure rename mail-prefers-node2 mine"})
    line = f"crm configure delete db-not-on-node3 db-prefers-node3 mine; {extra}"
    session = simulate(start, {"at": "node1", "run": line})
    result = attempt.exercise.evaluate_since(session, len(start.history), attempt.session.world)
    assert (result.done and not result.warnings) == is_silent


def test_harm_to_an_own_resource_is_not_passed_silently() -> None:
    attempt = open_task("constraints/remove")
    earlier = [
        "crm configure rename mail-prefers-node2 mine",
        "crm configure primitive own ocf:pacemaker:Dummy op monitor interval=10s meta migration-threshold=3",
    ]
    lines = [
        "crm configure delete db-not-on-node3 db-prefers-node3 mine",
        "crm resource meta own set migration-threshold 50",
    ]
    start = simulate(attempt.session, *({"at": "node1", "run": line} for line in earlier))
    session = simulate(start, *({"at": "node1", "run": line} for line in lines))
    result = attempt.exercise.evaluate_since(session, len(start.history), attempt.session.world)
    (warning,) = result.warnings
    assert result.done
    assert lines[1] in warning


def test_taking_back_an_earlier_change_is_not_harm() -> None:
    lines = "crm configure location never web -inf: node1", "crm configure delete never"
    result = evaluate_after(*lines, has_checkpoint=True)
    assert (result.done, result.warnings) == (True, ())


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
SLOW_DEVICE = f"{DEVICE} password=apc pcmk_host_map='node1:1;node2:2' pcmk_delay_base=900s"
POLICY = "crm resource meta httpd set migration-threshold 2; crm resource meta httpd set failure-timeout"


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("name", "steps", "said", "unsaid"),
    [
        ("failures/policy", [f"{POLICY} 12h"], "is 12h", "unit"),
        ("failures/policy", [f"{POLICY} 2d"], "d is not a valid unit", "is 12h"),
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


@pytest.mark.parametrize(("stopped", "count"), [("mailer", 0), ("vip", 1)])
def test_avoidable_downtime_causes_a_warning(stopped: str, count: int) -> None:
    lines = [f"crm resource stop {stopped}", "crm configure delete mailer", "crm resource start vip"]
    result = evaluate("resources/delete", lines)
    assert result
    assert ["service was down" in warning for warning in result.warnings] == [True] * count


def test_graded_work_passes_with_a_warning_about_a_period_without_fencing() -> None:
    attempt = load_task("no-failover")
    for value in ("false", "true"):
        attempt.session.run(attempt.session.nodes[0], f"crm configure property stonith-enabled={value}")
    attempt.solve()
    result = attempt.check()
    assert (result.done, result.warnings) == (True, (translate("harm.fencing_paused", "en"),))


def test_downtime_that_the_solution_also_causes_is_not_a_warning() -> None:
    result = evaluate("quorum/run-alone", ["@node2 poweroff", "pcs quorum unblock --force"])
    assert (result.done, result.warnings) == (True, ())


def test_website_that_is_being_built_has_no_downtime() -> None:
    solution = open_task("resources/create-httpd").exercise.list_solution()
    lines = [data["run"] for data in solution if "run" in data]
    result = evaluate("resources/create-httpd", [*lines, "crm resource restart httpd"])
    assert (result.done, result.warnings) == (True, ())


def test_standby_is_taken_back_with_the_command_that_the_course_teaches() -> None:
    (warning,) = evaluate("screens/start-httpd", ["crm node standby node2", "crm resource start httpd"]).warnings
    assert "`crm node online node2`" in warning
