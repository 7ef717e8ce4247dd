"""The exam draws its details from a number; the solution of one number is none for another."""

import pytest

from hasim.course import get_exercise
from hasim.course.exam import PRACTICE_EXAM, build_exam, build_site, fencing, rolling_reboot
from hasim.course.exam.variants import choose_variant
from hasim.session import Session, SessionError
from tests.course.solutions.x_exam import build_cases
from tests.support.exercise_cases import ExerciseCase, Inputs

NUMBERS = (7, 20260401)
CASES = [(number, case) for number in NUMBERS for case in build_cases(number)]
DUMMY = "ocf:pacemaker:Dummy op monitor interval=10s"


def after(number: int, name: str, inputs: Inputs) -> Session:
    session = get_exercise(name, number).setup.create_session("en", name)
    for each in inputs:
        session.apply(each)
    return session


def done(number: int, name: str, *lines: str) -> bool | None:
    """What is made of a task by these command lines on its first node."""
    session = get_exercise(name, number).setup.create_session("en", name)
    for line in lines:
        session.run(session.nodes[0], line)
        session.settle()
    return get_exercise(name, number).evaluate(session).done


def test_what_is_drawn_never_changes() -> None:
    assert [choose_variant(number, "a word", range(100)) for number in range(5)] == [48, 68, 15, 53, 23]


@pytest.mark.parametrize(("number", "case"), CASES, ids=lambda each: getattr(each, "name", each))
def test_each_number_has_its_solution(number: int, case: ExerciseCase) -> None:
    verdict = get_exercise(case.name, number).evaluate(after(number, case.name, case.right))
    assert [] == [text for text, met in verdict.goals if not met]


@pytest.mark.parametrize("case", build_cases(PRACTICE_EXAM), ids=lambda case: case.name)
def test_the_solution_of_another_number_does_not_pass(case: ExerciseCase) -> None:
    try:
        session = after(NUMBERS[0], case.name, case.right)
    except SessionError:  # it speaks of nodes that are not there
        return
    assert not get_exercise(case.name, NUMBERS[0]).evaluate(session).done


def test_a_site_of_dummies_is_no_site() -> None:
    one = build_site.choose_site(PRACTICE_EXAM)
    away = "node1" if one.home == "node2" else "node2"
    lines = (
        "crm configure property stonith-enabled=false no-quorum-policy=ignore",
        f"crm configure rsc_defaults resource-stickiness=100 migration-threshold={one.crashes}",
        f"crm configure primitive {one.address} {DUMMY}",
        f"crm configure primitive {one.server} {DUMMY}",
        f"crm configure group all {one.address} {one.server}",
        f"crm node standby {away}",
        f"crm node online {away}",
    )
    assert not done(PRACTICE_EXAM, "exam/build", *lines)
    instead = (f"crm configure primitive {name} {DUMMY}" for name in ("vip", "httpd"))
    assert not done(PRACTICE_EXAM, "exam/find", "crm configure erase", *lines[:2], *instead)


@pytest.mark.parametrize("number", NUMBERS)
def test_rebooting_one_node_after_the_other_is_not_maintenance(number: int) -> None:
    one = rolling_reboot.choose_scenario(number)
    for order in (
        (one.active_node, one.passive_node),
        (one.passive_node, one.active_node),
        (one.passive_node, one.active_node, one.passive_node),
    ):
        session = get_exercise("exam/maintain", number).setup.create_session()
        for node in order:
            session.run(node, "reboot")
            session.settle()
        assert not get_exercise("exam/maintain", number).evaluate(session).done


def test_a_service_is_not_protected_by_claims_or_by_changing_it() -> None:
    name = fencing.choose_service(PRACTICE_EXAM).name
    stop = "crm configure property no-quorum-policy=stop"
    claim = ("crm configure primitive f stonith:fence_dummy", f"{stop} stonith-enabled=true")
    assert not done(PRACTICE_EXAM, "exam/protect", *claim)
    assert not done(
        PRACTICE_EXAM, "exam/protect", stop, f"pcs resource update {name} op stop timeout=10s on-fail=ignore"
    )


def test_every_number_is_a_whole_exam() -> None:
    assert all(len(build_exam(number)) == 4 for number in (0, -1, 10**12))
