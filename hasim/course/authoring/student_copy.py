"""Remove the solutions and the answers from a compiled lesson."""

import json
from typing import Any, Final

from hasim.course.activities.factory import classify_table
from hasim.course.lessons.compiled import STUDENT_COPY_KEY
from hasim.course.lessons.graded_work import SOURCE_KEY
from hasim.course.variants import Table, build_variant, omit_keys

_SOLUTION_KEYS: Final = ("solution", "alternatives", "wrong", "repairs", "forbids", "evidence", "symptom", "causes")
_ANSWER_KEYS: Final = ("explanation", "misconceptions")
"""The keys of a question that give its answer, or rule out others."""


def remove_solutions(compiled: Table) -> dict[str, Any]:
    """Return a compiled lesson without the solutions of its graded activities, its demos, and its earlier revisions.

    A step keeps its solution, because the rest of the lesson continues from it if the learner skips the step.
    """
    activities = dict(compiled["activities"])
    for name, table in activities.items():
        kind = classify_table(table)
        if kind != "step":
            activities[name] = omit_keys(table, *_ANSWER_KEYS) if kind == "quiz" else _remove_solution(table)
    kept = omit_keys(compiled, SOURCE_KEY)
    return kept | {"activities": activities, "demos": {}, "revisions": {}, STUDENT_COPY_KEY: True}


def list_revealing_values(name: str, table: Table) -> list[str]:
    """List the placeholders that only the answer to a question uses. They stay, because they select a variant."""
    if classify_table(table) != "quiz":
        return []
    answer = json.dumps([table.get(key) for key in _ANSWER_KEYS])
    rest = json.dumps(omit_keys(table, *_ANSWER_KEYS))
    placeholders = [f"{{{key}}}" for key in build_variant(name, table, seed=0).get("values", ())]
    return [each for each in placeholders if each in answer and each not in rest]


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
