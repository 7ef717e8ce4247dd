"""Tests that exam variants are deterministic and solvable, and have different solutions."""

from collections import Counter
from types import SimpleNamespace

import pytest

from hasim.course import get_exercise
from hasim.course.lessons.registry import PRACTICE_EXAM
from hasim.course.lessons.selections import build_exam
from hasim.course.variants import draw_option
from hasim.session import Session, SessionError
from tests.support.exercise_cases import Inputs, typed

pytestmark = pytest.mark.slow

NUMBERS = (7, 20260401)
NAMES = [task.name for task in build_exam(PRACTICE_EXAM)]
DUMMY = "ocf:pacemaker:Dummy op monitor interval=10s"


def choose_values(task: str, number: int) -> SimpleNamespace:
    return SimpleNamespace(**get_exercise(f"exam/{task}", number).values)


def apply_inputs(number: int, name: str, inputs: Inputs) -> Session:
    session = get_exercise(name, number).setup.create_session("en", name)
    for entry in inputs:
        session.apply(entry)
    return session


def is_solved(number: int, name: str, *lines: str) -> bool | None:
    """Run commands on a task's first node and return whether they solve the task."""
    session = get_exercise(name, number).setup.create_session("en", name)
    for line in lines:
        session.run(session.nodes[0], line)
        session.settle()
    return get_exercise(name, number).evaluate(session).done


def test_draw_option_returns_fixed_values_for_exam_numbers() -> None:
    assert [draw_option(range(100), number, "a word") for number in range(5)] == [48, 68, 15, 53, 23]


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("number", NUMBERS)
@pytest.mark.parametrize("name", NAMES)
def test_each_exam_is_solvable(number: int, name: str) -> None:
    verdict = get_exercise(name, number).evaluate(
        apply_inputs(number, name, get_exercise(name, number).list_solution())
    )
    assert [] == [text for text, met in verdict.goals if not met]


SWITCH = "crm configure primitive st stonith:fence_apc params ip=192.168.0.250 username=apc password=apc"
LITERAL_ANSWERS = {
    "exam/build": [
        SWITCH + ' pcmk_host_map="node1:1;node2:2"',
        "crm configure primitive {address} IPaddr2 params ip={ip} nic=ens33 cidr_netmask=24 op monitor interval=10s",
        (
            "crm configure primitive {server} apache params configfile=/etc/httpd/conf/httpd.conf"
            " statusurl=http://127.0.0.1/server-status op monitor interval=10s meta migration-threshold={crashes}"
        ),
        "crm configure colocation together inf: {address} {server}",  # The task does not name a direction.
        "crm configure order in-turn Mandatory: {address} {server}",
        "crm configure location home {server} 50: {home}",
        "crm configure rsc_defaults resource-stickiness=100",
    ],
    "exam/protect": [
        SWITCH + ' pcmk_host_map="{node1}:1;{node2}:2;{node3}:3" pcmk_delay_base={delay}',
        "crm configure property stonith-enabled=true no-quorum-policy=stop",
    ],
    "exam/maintain": [
        "ssh {passive_node} sed -i /{directive}/d {file}",
        "crm configure delete {constraint}",
        "crm resource meta httpd set failure-timeout {minutes}m",
        "ssh {passive_node} reboot",
        "reboot",
        "crm resource ban web {there}",
        "crm resource clear web",
    ],
}
"""Commands that do what a task states and nothing else, unlike the sample solutions, which follow good practice."""


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("number", [4711, *range(2, 21)])
@pytest.mark.parametrize("name", NAMES)
def test_literal_answer_earns_full_points(number: int, name: str) -> None:
    task = get_exercise(name, number)
    if task.incident:
        answer = next(iter(task.variant["alternatives"].values()))
    else:
        answer = [line.format_map(task.values) for line in LITERAL_ANSWERS[name]]
    result = task.evaluate(apply_inputs(number, name, task.parse_inputs(answer)))
    assert result, (result.goals, result.hint)


HABITS = [
    "crm configure rsc_defaults resource-stickiness=100",
    "crm configure rsc_defaults resource-stickiness=INFINITY",
    "crm configure rsc_defaults migration-threshold=2",
    "crm configure rsc_defaults migration-threshold=3",
    "crm configure rsc_defaults failure-timeout=48h",
    "crm configure property no-quorum-policy=stop",
]
"""The settings that the core lessons teach for any cluster."""


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("line", HABITS)
@pytest.mark.parametrize(  # The other numbers select the other incidents.
    ("name", "number"), [*((name, 4711) for name in NAMES), ("exam/find", 1), ("exam/find", 5)]
)
def test_setting_from_the_lessons_costs_no_points(name: str, number: int, line: str) -> None:
    task = get_exercise(name, number)
    inputs = (*task.list_solution(), *typed(task.setup.nodes[0], line))
    result = task.evaluate(apply_inputs(number, name, inputs))
    unmet = [text for text, is_met in result.goals if not is_met]
    if name == "exam/build" and "migration-threshold" in line:  # The task states its own threshold.
        unmet = [text for text in unmet if "after exactly" not in text]
    assert unmet == [], result.hint


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("name", "line", "harm"),
    [
        ("exam/maintain", "crm configure rsc_defaults migration-threshold=0", "migration-threshold"),
        ("exam/protect", "crm configure property startup-fencing=false", "startup-fencing"),
        ("exam/protect", "crm_resource --ban -r {name} -N {node1}", "cli-ban-"),
        ("exam/protect", "crm configure location cli-prefer-{name} {name} inf: {home}", ""),
    ],
)
def test_only_a_lost_protection_is_harm(name: str, line: str, harm: str) -> None:
    task = get_exercise(name, 4711)
    inputs = (*task.list_solution(), *typed(task.setup.nodes[0], line.format_map(task.values)))
    result = task.evaluate(apply_inputs(4711, name, inputs))
    assert (result.done, harm in result.hint) == (not harm, True), result.hint


@pytest.mark.exhaustive
def test_wrong_node_does_not_fail_the_monitor_goal() -> None:
    task = get_exercise("exam/build")
    move = task.parse_inputs([f"crm node {verb} {task.values['home']}" for verb in ("standby", "online")])
    result = task.evaluate(apply_inputs(PRACTICE_EXAM, task.name, (*task.list_solution(), *move)))
    assert [is_met for _, is_met in result.goals[:3]] == [False, True, True]


@pytest.mark.parametrize("name", NAMES)
def test_solution_of_another_exam_is_rejected(name: str) -> None:
    try:
        session = apply_inputs(NUMBERS[0], name, get_exercise(name).list_solution())
    except SessionError:  # The solution refers to nodes that this variant lacks.
        return
    assert not get_exercise(name, NUMBERS[0]).evaluate(session).done


@pytest.mark.exhaustive
def test_disabled_fencing_is_rejected() -> None:
    task = get_exercise("exam/build")
    disable = {"at": "node1", "run": "crm configure property stonith-enabled=false"}
    verdict = task.evaluate(apply_inputs(PRACTICE_EXAM, "exam/build", [*task.list_solution(), disable]))
    assert [text for text, met in verdict.goals if not met] == ["the cluster can fence either node"]


def test_dummy_resources_are_rejected() -> None:
    site = choose_values("build", PRACTICE_EXAM)
    peer = "node1" if site.home == "node2" else "node2"
    lines = (
        "crm configure property stonith-enabled=false no-quorum-policy=ignore",
        f"crm configure rsc_defaults resource-stickiness=100 migration-threshold={site.crashes}",
        f"crm configure primitive {site.address} {DUMMY}",
        f"crm configure primitive {site.server} {DUMMY}",
        f"crm configure group all {site.address} {site.server}",
        f"crm node standby {peer}",
        f"crm node online {peer}",
    )
    assert not is_solved(PRACTICE_EXAM, "exam/build", *lines)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("number", NUMBERS)
def test_reboots_without_preparation_do_not_solve_maintenance_task(number: int) -> None:
    scenario = choose_values("maintain", number)
    for order in (
        (scenario.active_node, scenario.passive_node),
        (scenario.passive_node, scenario.active_node),
        (scenario.passive_node, scenario.active_node, scenario.passive_node),
    ):
        session = get_exercise("exam/maintain", number).setup.create_session()
        for node in order:
            session.run(node, "reboot")
            session.settle()
        assert not get_exercise("exam/maintain", number).evaluate(session).done


def test_fake_fencing_and_service_changes_are_rejected() -> None:
    name = choose_values("protect", PRACTICE_EXAM).name
    stop = "crm configure property no-quorum-policy=stop"
    claim = ("crm configure primitive f stonith:fence_dummy", f"{stop} stonith-enabled=true")
    assert not is_solved(PRACTICE_EXAM, "exam/protect", *claim)
    assert not is_solved(
        PRACTICE_EXAM, "exam/protect", stop, f"pcs resource update {name} op stop timeout=10s on-fail=ignore"
    )


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("number", range(2, 5))
def test_generic_solutions_fail_fencing_and_maintenance_tasks(number: int) -> None:
    device = "crm configure primitive f stonith:fence_apc params ip=192.168.0.250 username=apc password=apc"
    assert not is_solved(
        number, "exam/protect", device, "crm configure property no-quorum-policy=stop stonith-enabled=true"
    )
    steps = tuple(
        step
        for step in get_exercise("exam/maintain", number).list_solution()
        if "failure-timeout" not in step.get("run", "")
    )
    result = get_exercise("exam/maintain", number).evaluate(apply_inputs(number, "exam/maintain", steps))
    assert [text.split()[0] for text, met in result.goals if not met] == ["failures"]


@pytest.mark.exhaustive
def test_answers_vary_across_exam_numbers() -> None:
    answers = [
        (
            (site := choose_values("build", number)).ip + site.home,
            str(choose_values("find", number)),
            choose_values("protect", number).delay,
            choose_values("maintain", number).minutes,
        )
        for number in range(2000)  # With fewer, chance alone can take one of 25 equally likely values above 6%.
    ]
    assert all(max(Counter(column).values()) < 0.06 * len(answers) for column in zip(*answers, strict=True))


@pytest.mark.parametrize(
    "line",
    [
        "sed -i /^ServerAdmin/d /etc/httpd/conf/httpd.conf /etc/httpd/conf.d/*.conf",
        "crm configure delete web_location",
        "crm configure primitive spare IPaddr2 params ip=192.168.0.245 cidr_netmask=24",
    ],
)
def test_extra_changes_fail_maintenance_task(line: str) -> None:
    node = choose_values("maintain", PRACTICE_EXAM).passive_node
    session = apply_inputs(
        PRACTICE_EXAM,
        "exam/maintain",
        (*get_exercise("exam/maintain", PRACTICE_EXAM).list_solution(), *typed(node, line)),
    )
    assert not get_exercise("exam/maintain").evaluate(session).done


def test_exam_has_four_tasks_for_any_number() -> None:
    assert all(len(build_exam(number)) == 4 for number in (0, -1, 10**12))
