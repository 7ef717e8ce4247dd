"""Property test: in any class, each total is the learner's true points, or is blank with a warning that names them."""

import csv
import json
import shutil
from contextlib import chdir, redirect_stderr, redirect_stdout
from dataclasses import dataclass
from io import BytesIO, StringIO
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest.mock import patch
from zipfile import ZipFile

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.cli import main
from hasim.course.grading import runner
from hasim.course.grading.autograde import SessionGrade
from hasim.course.learner.record import METADATA_KEY, NotebookRecord
from tests.support.cib_strategies import make_settings

pytestmark = pytest.mark.slow

NAMES = [("Hanako", "Yamada"), ("Taro", "Sato"), ("Ann", "Lee"), ("Bo", "Kim"), ("花子", "鈴木")]
HOMEWORK, EXAM, SHORT_TEST = "scores/home", "exam/build", "before/limit"
OTHER_FILE = "essay.html"
PACKAGINGS = ["notebook", "download", "folder", "workspace", "html"]


@dataclass(frozen=True)
class Learner:
    """What a learner has done, and how it was handed in. `points` has the true points by exercise."""

    number: int
    points: dict[str, int]
    packaging: str
    is_family_name_first: bool

    @property
    def roster_name(self) -> str:
        return " ".join(NAMES[self.number])

    @property
    def own_name(self) -> str:
        """The name on the learner's files."""
        words = NAMES[self.number]
        return " ".join(reversed(words) if self.is_family_name_first else words)


@st.composite
def draw_class(draw: st.DrawFn) -> list[Learner]:
    work = st.dictionaries(st.sampled_from([HOMEWORK, EXAM, SHORT_TEST]), st.sampled_from([0, 20, 100]))
    return [
        Learner(number, draw(work), draw(st.sampled_from(PACKAGINGS)), draw(st.booleans()))
        for number in range(draw(st.integers(1, len(NAMES))))
    ]


def dump_notebook(points: dict[str, int]) -> bytes:
    sessions = {name: json.dumps({"hasim": 1, "exercise": name, "points": value}) for name, value in points.items()}
    return json.dumps({"cells": [], "metadata": {METADATA_KEY: NotebookRecord(sessions).to_json()}}).encode()


def read_points(data: bytes, _: object) -> SessionGrade:
    header = json.loads(data)
    return SessionGrade("", header["exercise"], points=header["points"])


def package_work(learner: Learner) -> dict[str, bytes]:
    """Return the files that a learner hands in, by their paths."""
    notebooks = {f"{Path(name).name}.ipynb": dump_notebook({name: each}) for name, each in learner.points.items()}
    if not notebooks or learner.packaging == "folder":
        return notebooks
    if learner.packaging == "notebook":
        return {"work.ipynb": dump_notebook(learner.points)}
    if learner.packaging == "html":
        return {OTHER_FILE: b""}
    lessons = {f"hasim-lessons/en/{name}": data for name, data in notebooks.items()}
    if learner.packaging == "workspace":
        return lessons
    buffer = BytesIO()
    with ZipFile(buffer, "w") as archive:
        for name, data in lessons.items():
            archive.writestr(name, data)
    return {"hasim-lessons.zip": buffer.getvalue()}


def place_file(layout: str, learner: Learner, path: Path, *, is_only: bool) -> Path:
    """Return where the instructor finds one of a learner's files."""
    name, lms_id = learner.own_name, 101 + learner.number
    if layout == "canvas":
        return Path(f"{name.replace(' ', '').lower()}_{lms_id}_9001_{path.name}")
    if layout == "moodle":
        return Path(f"{name}_{lms_id}_assignsubmission_file", path.name)
    if layout == "folder" and is_only:
        return Path(name + path.suffix)
    return name / path


def write_class(layout: str, learners: list[Learner]) -> str:
    """Write the work of a class, and return the argument for ``hasim grade``."""
    Path("class").mkdir()
    for learner in learners:
        files = package_work(learner)
        for name, data in files.items():
            path = "class" / place_file(layout, learner, Path(name), is_only=len(files) == 1)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(data)
        if layout == "pattern":  # Every account has a home directory with hidden files.
            Path("class", learner.own_name, "Desktop").mkdir(parents=True)
            Path("class", learner.own_name, ".bashrc").touch()
        elif layout == "folder" and not files:
            Path("class", learner.own_name).mkdir()
    if layout in ("moodle", "canvas"):
        return shutil.make_archive("class", "zip", "class")
    return "class/*/hasim-lessons" if layout == "pattern" else "class"


def grade(*arguments: str) -> tuple[int, dict[str, dict[str, str]], str]:
    """Return the exit status, the rows by learner, and the messages."""
    with redirect_stdout(StringIO()), redirect_stderr(StringIO()) as messages:
        status = main(["grade", *arguments, "--lang", "en", "-o", "grades.txt"])
    lines = Path("grades.txt").read_text("utf-8-sig").splitlines() if Path("grades.txt").exists() else []
    return status, {row["learner"]: row for row in csv.DictReader(lines)}, messages.getvalue()


@pytest.mark.parametrize("layout", ["folder", "pattern", "moodle", "canvas"])
@make_settings(200)
@given(learners=draw_class(), has_roster=st.booleans(), is_exam=st.booleans())
def test_total_is_true_or_blank_with_a_warning(
    layout: str, learners: list[Learner], has_roster: bool, is_exam: bool
) -> None:
    with TemporaryDirectory() as folder, chdir(folder), patch.object(runner, "_grade_in_subprocess", read_points):
        arguments = [write_class(layout, learners)]
        if has_roster:
            Path("roster.txt").write_text("\n".join(each.roster_name for each in learners), encoding="utf-8")
            arguments += ["--roster", "roster.txt"]
        status, rows, messages = grade(*arguments, *(["--exam", "7"] if is_exam else []))
    if not rows:
        assert status == 66  # There was nothing to read, and the instructor is told so.
        return
    assert (status == 2) == any(row["total"] == "" for row in rows.values())

    task = EXAM if is_exam else HOMEWORK
    is_tidy = not any(each.is_family_name_first or each.packaging == "html" for each in learners)
    for learner in learners:
        name = learner.roster_name if has_roster else learner.own_name
        if layout == "canvas" and not has_roster:
            name = name.replace(" ", "").lower()
        if name not in rows:
            assert not has_roster
            assert not learner.points or f"{name}.html" in messages
            continue
        row = rows[name]
        assert row["out of"] in (("400",) if is_exam else ("0", "100"))
        if row["total"] == "":
            assert f"{name}: the total is left blank" in messages
            # A blank needs a reason. Otherwise, leaving every total blank would pass this test.
            is_read = layout != "pattern" or learner.packaging == "workspace"
            is_misplaced = learner.points and not (is_read and task in learner.points)
            assert is_misplaced or not is_tidy
        else:
            assert row["total"] == str(learner.points.get(task, 0))
            assert task in learner.points or not learner.points, "a learner who has handed in something has 0"
            assert (row["remarks"] == "nothing submitted") == (not learner.points)
