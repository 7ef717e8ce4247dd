"""Helpers for tests that solve built-in tasks or define their own."""

from collections.abc import Mapping
from typing import Any

from hasim.course.activities.factory import build_task
from hasim.course.activities.revisions import update_archive
from hasim.course.activities.task import Task
from hasim.course.authoring.schema import compile_activity
from hasim.course.goals.conditions import ConditionChecker
from hasim.course.lessons.registry import PRACTICE_EXAM, get_table, register_activities
from hasim.session import Session

Inputs = tuple[Mapping[str, Any], ...]
SETTLE: Mapping[str, Any] = {"settle": True}


def is_met(session: Session, /, **condition: Any) -> bool:
    """Return whether a session meets a condition that is given as keyword arguments."""
    return ConditionChecker(session, session.lang).evaluate(condition).met


def typed(node: str, *lines: str) -> Inputs:
    """Return inputs that run command lines on a node, settling after each."""
    return tuple(step for line in lines for step in ({"at": node, "run": line}, SETTLE))


def list_solution(name: str) -> Inputs:
    """Return the crmsh solution of a built-in task."""
    return build_task(name, get_table(name), PRACTICE_EXAM).list_solution()


def list_other_solutions(task: Task) -> dict[str, Inputs]:
    """Return the alternative solutions of a task by name, and the pcs solution if it differs."""
    others = {name: task.parse_inputs(answer) for name, answer in task.variant.get("alternatives", {}).items()}
    return others if task.list_solution("pcs") == task.list_solution() else others | {"pcs": task.list_solution("pcs")}


def define_activity(name: str, **table: Any) -> str:
    """Compile and register an instructor's activity for the current test, and return its id."""
    register_activities({name: compile_activity(name, table, "question" if "ask" in table else "task")})
    return name


def revise_activity(name: str, **changes: Any) -> None:
    """Change keys of an activity's compiled table for the current test, and archive the former table."""
    tables = {name: {**get_table(name), **changes}}
    register_activities(tables, update_archive({"activities": {name: get_table(name)}}, tables))


def parse_answer(steps: list[Any]) -> list[Any]:
    """Convert a stored answer, in which "@NODE" may precede a command, to the notation of a solution."""
    inputs = []
    for step in steps:
        if isinstance(step, str) and step.startswith("@"):
            node, _, line = step[1:].partition(" ")
            inputs.append({"at": node, "run": line})
        else:
            inputs.append(step)
    return inputs
