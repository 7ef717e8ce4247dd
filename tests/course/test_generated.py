"""Exercises that make their own clusters: each has a weak spot that is found by trying, and can be repaired."""

import pytest

from hasim.course import get_exercise, grade_session
from hasim.course.generated import injected_faults
from hasim.course.generated.defects import DEFECTS, choose_defect
from tests.course.solutions.x_weak_spot import REPAIRS, get_solution

NUMBERS = [1, *(pytest.param(number, marks=pytest.mark.slow) for number in range(2, len(DEFECTS) + 1))]


@pytest.mark.parametrize("number", NUMBERS)
def test_each_flaw_makes_one_fault_fatal_until_it_is_repaired(number: int) -> None:
    task = get_exercise("own/weak-spot", number)
    session = task.setup.create_session()
    fault, command = get_solution(number)
    assert injected_faults.has_all_services(session)
    session.set_metadata("answer", fault)
    assert injected_faults.has_fatal_fault(session)
    assert not injected_faults.survives_single_faults(session)
    assert not session.run(session.nodes[0], command).exit
    session.settle()
    assert task.evaluate(session).done


def test_every_flaw_comes_once_before_one_comes_again() -> None:
    turns = [[choose_defect(number).__name__ for number in range(first, first + len(DEFECTS))] for first in (1, 12, 23)]
    assert all({each.__name__ for each in DEFECTS} == set(turn) for turn in turns)
    assert turns[0] != turns[1] != turns[2]
    assert {name.strip("_") for name in turns[0]} == set(REPAIRS)


def test_what_was_found_counts_in_the_grade_although_it_was_taken_back() -> None:
    fault, command = get_solution(1)
    session = get_exercise("own/weak-spot", 1).setup.create_session("en", "own/weak-spot")
    session.set_metadata("answer", fault)
    session.run(session.nodes[0], command)
    session.settle()
    assert grade_session("hanako", session.dumps(), exam=1).points == 100
    assert grade_session("hanako", session.dumps(), exam=2).remark


@pytest.mark.parametrize("answer", ["move:shop", "nonsense", "fails:a:b:c:d", "cut:beta:nobody", "power-off:nobody"])
def test_an_answer_that_names_no_fault_finds_nothing(answer: str) -> None:
    task = get_exercise("own/weak-spot", 1)
    session = task.setup.create_session()
    session.set_metadata("answer", answer)
    assert not task.evaluate(session).goals[0][1]
