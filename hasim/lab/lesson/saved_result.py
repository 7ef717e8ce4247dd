"""The result of the last check, as a session's header stores it."""

import json
from dataclasses import replace
from typing import Any

from hasim.course import ExerciseResult
from hasim.lab.autosave_folder import hash_text
from hasim.lab.lesson.task_card import list_attempts
from hasim.session import Session


def hash_attempts(session: Session) -> str:
    """Return a hash of the inputs that do more than let time pass."""
    inputs = [step.input.with_joined(False).to_json() for step in list_attempts(session.history)]
    return hash_text(json.dumps(inputs, sort_keys=True, default=dict))


def serialize_result(result: ExerciseResult) -> dict[str, Any]:
    """Convert a result to the form that is stored in a session file."""
    saved = {"done": result.done, "marks": result.goals, "slip": result.misconception, "hint": result.hint}
    trial = [dict(entry) for entry in result.trial]
    return saved | {"trial": trial, "warnings": result.warnings, "untested": result.untested}


def parse_result(data: Any) -> ExerciseResult | None:
    """Parse a result saved in a session header, or return None if it is invalid."""
    try:
        goals = tuple((str(text), bool(met)) for text, met in data["marks"])
        trial = tuple(map(dict, data.get("trial", ())))
        warnings = tuple(map(str, data.get("warnings", ())))
        result = ExerciseResult(bool(data["done"]), goals, str(data["slip"]), str(data["hint"]), trial, warnings)
        return replace(result, untested=tuple(number for number in data.get("untested", ()) if isinstance(number, int)))
    except TypeError, KeyError, ValueError:
        return None
