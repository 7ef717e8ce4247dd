"""Hand-ins with given points and saved tables, for tests of ``hasim grade`` that need no replay."""

import csv
import json
from collections.abc import Iterable, Sequence
from contextlib import redirect_stderr
from io import StringIO
from pathlib import Path

from hasim.cli import main
from hasim.course.grading.autograde import SessionGrade

TASK = "failover/bring-back"


def hand_in(path: str, points: int) -> None:
    """Write a session for which `read_grade` gives these points."""
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(json.dumps({"hasim": 1, "exercise": TASK, "points": points}), encoding="utf-8")


def read_grade(_: object, text: str) -> SessionGrade:
    """Stand in for ``WorkerPool.grade``."""
    points = json.loads(text)["points"]
    return SessionGrade("", TASK, done=points == 100, points=points)


def run_grade(*arguments: str) -> tuple[int, str]:
    """Return the exit status and the messages."""
    with redirect_stderr(StringIO()) as errors:
        status = main(["grade", *arguments])
    return status, errors.getvalue()


def read_csv(path: str) -> list[list[str]]:
    """Return the rows of a file in UTF-8, or none if it is missing."""
    return list(csv.reader(StringIO(Path(path).read_text("utf-8-sig")))) if Path(path).exists() else []


def write_csv(path: str, rows: Iterable[Sequence[object]], encoding: str = "utf-8", delimiter: str = ",") -> None:
    """Save a table as a spreadsheet does."""
    with open(path, "w", newline="", encoding=encoding, errors="replace") as file:
        csv.writer(file, delimiter=delimiter).writerows(rows)


def write_canvas(*learners: tuple[str, int, str]) -> None:
    """Write roster.csv, with each learner's name, number, and mark out of 12."""
    rows = [["Student", "ID", "Section", "HW (8)"], ["    Points Possible", "", "", "12.00"]]
    write_csv("roster.csv", [*rows, *([name, number, "A", mark] for name, number, mark in learners)])


def read_outputs() -> dict[str, bytes]:
    """Return the contents of the gradebook and of the files beside it, including backups."""
    paths = [*Path().glob("*grades*"), *Path().glob("grades*/*")]
    return {path.as_posix(): path.read_bytes() for path in paths if path.is_file()}
