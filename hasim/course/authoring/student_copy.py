"""Remove the solutions from a compiled lesson."""

from typing import Any, Final

from hasim.course.activities.factory import classify_table
from hasim.course.lessons.compiled import STUDENT_COPY_KEY
from hasim.course.variants import Table, omit_keys

_SOLUTION_KEYS: Final = ("solution", "alternatives", "wrong", "repairs", "forbids", "evidence", "symptom", "causes")


def remove_solutions(compiled: Table) -> dict[str, Any]:
    """Return a compiled lesson without the solutions of its graded tasks, its demos, and its earlier revisions.

    A step keeps its solution, because the rest of the lesson continues from it if the learner skips the step.
    """
    activities = {
        name: table if classify_table(table) == "step" else _remove_solution(table)
        for name, table in compiled["activities"].items()
    }
    return {**compiled, "activities": activities, "demos": {}, "revisions": {}, STUDENT_COPY_KEY: True}


def _remove_solution(table: Table) -> dict[str, Any]:
    """Return a task's table without its solutions, its fix hint, and the examples of its misconceptions."""
    kept = omit_keys(table, *_SOLUTION_KEYS)
    if "hints" in kept:
        kept["hints"] = omit_keys(kept["hints"], "fix")
    if "misconceptions" in kept:
        kept["misconceptions"] = {name: omit_keys(each, "example") for name, each in kept["misconceptions"].items()}
    if "one_of" in kept:
        kept["one_of"] = {name: _remove_solution(each) for name, each in kept["one_of"].items()}
    return kept
