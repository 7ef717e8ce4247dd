"""Replay sessions recorded on real clusters and compare their outputs and states.

An input line may have these additional keys:

* ``state``: a subset of the resulting state, in which an empty mapping means "none";
* ``contains``: strings that appear in the standard output or standard error;
* ``expect``: the standard output, apart from `MASKS`;
* ``lines``: the lines of the standard output in any order, without continuation backslashes.
"""

import json
import re
from pathlib import Path
from typing import Any

import pytest

from tests.support import DATA, ROOT, require_shared
from tests.support.scheduler_oracle import run_simulated

SESSIONS = sorted((DATA / "recorded-sessions").glob("*.session.jsonl"))
CHECKS = {"state", "contains", "expect", "lines"}
MASKS = {
    r"(?m)^(Stack|Current DC|Last updated|Last change):.*": r"\1",
    r"[A-Z][a-z]{2} [A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d \d{4}": "DATE",
    r"\b(call|last-lrm-refresh|queued|exec)=\d+": r"\1",
    r"dc-version=\S+": "dc-version",
}


def read_lines(path: Path) -> list[dict[str, Any]]:
    return [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines()]


def normalize(text: str) -> list[str]:
    """Return the lines of the output, with run-dependent values masked and the migration summary sorted by node."""
    for pattern, replacement in MASKS.items():
        text = re.sub(pattern, replacement, text)
    block = r"\* Node .*\n(?:   .*\n)*"
    text = re.sub(
        rf"(?<=Migration Summary:\n)(?:{block})+",
        lambda match: "".join(sorted(re.findall(block, match[0]))),
        text + "\n",
    )
    return [line.rstrip() for line in text.expandtabs().splitlines() if line.strip()]


def select(actual: Any, expected: Any) -> Any:
    """Return the part of a state that `expected` describes."""
    if expected and isinstance(expected, dict) and isinstance(actual, dict):
        return {key: select(actual.get(key, {}), value) for key, value in expected.items()}
    return actual


def check_session(path: Path, folder: Path) -> None:
    """Run ``hasim play`` on a session with the expectation keys removed, and check each result against them."""
    lines = read_lines(path)
    inputs = folder / path.name
    stripped = [{key: value for key, value in line.items() if key not in CHECKS} for line in lines]
    inputs.write_text("".join(json.dumps(line) + "\n" for line in stripped), encoding="utf-8")
    results = json.loads(run_simulated(["play", "--json", str(inputs)]).stdout)
    for number, (line, result) in enumerate(zip(lines[1:], results, strict=True), 2):
        where = f"{path.name}:{number}"
        for key, expected in line.get("state", {}).items():
            assert select(result[key], expected) == expected, where
        for text in line.get("contains", ()):
            assert text in result["stdout"] + result["stderr"], where
        if "expect" in line:
            assert normalize(result["stdout"]) == normalize(line["expect"]), where
        if "lines" in line:
            actual = sorted(text.rstrip(" \\") for text in normalize(result["stdout"]))
            assert actual == sorted(text.rstrip(" \\") for text in normalize(line["lines"])), where


@pytest.mark.slow
@pytest.mark.parametrize("path", SESSIONS, ids=lambda path: path.name.partition(".")[0])
def test_session_matches_recording(path: Path, tmp_path: Path) -> None:
    check_session(path, tmp_path)


def test_accuracy_page_quotes_recorded_check_count() -> None:
    checks = sum(len(CHECKS & line.keys()) for path in SESSIONS for line in read_lines(path))
    assert (len(SESSIONS), checks) == (42, 210)
    page = (ROOT / "docs" / "explanation" / "accuracy.md").read_text(encoding="utf-8")
    assert f"{checks} of {checks} checks in {len(SESSIONS)} sessions" in page


@pytest.mark.conformance
@pytest.mark.unpublished
def test_output_matches_article(tmp_path: Path) -> None:
    check_session(require_shared("tutorial", "tutorial.session.jsonl"), tmp_path)
