"""Test cases for exercises: an accepted solution, and a wrong answer for each misconception.

A task that is defined in ``exercises.toml`` can include its cases. For the others, `tests/course/solutions` has
one module per topic, each with a tuple `CASES`.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from importlib import import_module
from pathlib import Path
from typing import Any

from hasim.course.solutions import Solution, parse_solution
from hasim.data import load_toml

Inputs = tuple[Mapping[str, Any], ...]
SETTLE: Mapping[str, Any] = {"settle": True}


@dataclass(frozen=True, slots=True)
class ExerciseCase:
    """The test inputs for an exercise: a solution and an example of each misconception.

    Quizzes have no solution inputs. `also_right` holds alternative solutions that use another tool, another order, or
    an equivalent configuration.
    """

    name: str
    right: Inputs = ()
    wrong: Mapping[str, Inputs] = field(default_factory=dict)
    also_right: Mapping[str, Inputs] = field(default_factory=dict)


def typed(node: str, *lines: str) -> Inputs:
    """Return inputs that run command lines on a node, settling after each."""
    return tuple(step for line in lines for step in ({"at": node, "run": line}, SETTLE))


def power_cycle(node: str) -> Inputs:
    """Return inputs that power a node off and then back on."""
    return ({"fault": "power-off", "node": node}, SETTLE, {"fault": "power-on", "node": node}, SETTLE)


def extend_case(case: ExerciseCase, table: Mapping[str, Any]) -> ExerciseCase:
    """Add the solutions and the examples from a task's table in the data file."""
    nodes = table.get("setup", {}).get("nodes", ["node1", "node2"])

    def parse(solution: Solution) -> Inputs:
        return tuple(step for entry in parse_solution(solution, nodes) for step in (entry, SETTLE))

    others = {"pcs": table["pcs_solution"]} if "pcs_solution" in table else {}
    return ExerciseCase(
        case.name,
        parse(table["solution"]),
        {
            key: parse(mistake["example"])
            for key, mistake in table.get("misconceptions", {}).items()
            if key not in case.wrong
        }
        | dict(case.wrong),
        {key: parse(solution) for key, solution in (others | table.get("alternatives", {})).items()}
        | dict(case.also_right),
    )


def cases() -> dict[str, ExerciseCase]:
    """Return all cases, keyed by exercise name."""
    folder = Path(__file__).parents[1] / "course" / "solutions"
    modules = [import_module(f"tests.course.solutions.{path.stem}") for path in sorted(folder.glob("*.py"))]
    found = {case.name: case for module in modules for case in module.CASES}
    tables = {name: table for name, table in load_toml("exercises").items() if "solution" in table}
    return found | {name: extend_case(found.get(name, ExerciseCase(name)), table) for name, table in tables.items()}
