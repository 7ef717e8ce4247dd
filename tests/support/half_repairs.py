"""Print what Check says about half repairs and slips in the incidents.

    python -m tests.support.half_repairs [--json FILE] [--lang ja] [INCIDENT ...]

The question of a post-mortem is answered correctly first, except with ``skips_question``. `PATH` describes the answers.
"""

import argparse
import json
import tomllib
from pathlib import Path
from typing import Any, NamedTuple

from hasim.course import TaskAttempt, load_incident
from hasim.replay.sandbox import simulate
from tests.support import ROOT
from tests.support.exercise_cases import parse_answer

PATH = ROOT / "tests/course/activities/half_repairs.toml"


class HalfRepair(NamedTuple):
    """An entry of `PATH`."""

    incident: str
    seed: int
    kind: str
    steps: list[Any]
    missing: str
    untouched: str
    says: str
    hides: str = ""
    skips_question: bool = False


def read_half_repairs() -> list[HalfRepair]:
    """Return all the answers."""
    return [HalfRepair(**answer) for answer in tomllib.loads(PATH.read_text(encoding="utf-8"))["answer"]]


def enter_answer(answer: HalfRepair, lang: str = "en") -> TaskAttempt:
    """Return the attempt after the steps of an answer."""
    start = load_incident(answer.incident, answer.seed, lang=lang)
    parser = start.exercise.incident if answer.skips_question else start.exercise
    assert parser is not None
    inputs = parser.parse_inputs(parse_answer(answer.steps))
    return TaskAttempt(start.exercise, simulate(start.session, *inputs, settle=False))


def describe_check(answer: HalfRepair, lang: str) -> dict[str, Any]:
    """Return an answer with the verdict, the message, and the first hint of its card."""
    attempt = enter_answer(answer, lang)
    result = attempt.check()
    incident = attempt.exercise.incident
    assert incident is not None
    return {
        "id": answer.incident,
        "steps": answer.steps,
        "missing": answer.missing,
        "untouched": answer.untouched,
        "verdict": "pass" if result else "fail",
        "goals": "".join("x" if is_met else "-" for _, is_met in result.goals),
        "message": result.hint or " ".join(result.warnings),
        "first hint": incident.format_hint(incident.hint_stages[0], lang),
    }


def main() -> None:
    """Run the command in the module's docstring."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("incidents", nargs="*")
    parser.add_argument("--json", type=Path)
    parser.add_argument("--lang", default="en")
    arguments = parser.parse_args()
    rows = []
    for answer in read_half_repairs():
        if answer.incident in arguments.incidents or not arguments.incidents:
            rows.append(describe_check(answer, arguments.lang))
            print(*(f"{key}: {value}" for key, value in rows[-1].items()), "", sep="\n", flush=True)
    if arguments.json:
        arguments.json.write_text(json.dumps(rows, indent=1, ensure_ascii=False), encoding="utf-8")


if __name__ == "__main__":
    main()
