"""Property test: in any class, each total is the learner's true points, or is blank, or the run exits with 2."""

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
from openpyxl import Workbook

from hasim.cli import main
from hasim.course.grading.autograde import SessionGrade
from hasim.course.grading.workers import WorkerPool
from hasim.course.learner.record import METADATA_KEY, NotebookRecord
from tests.support.cib_strategies import make_settings

pytestmark = pytest.mark.slow

NAMES = [("Ann", "Lee"), ("Bo", "Kim"), ("Ann Marie", "Lee"), ("花子", "鈴木"), ("José", "O'Neil")]
LESSONS = {"scores/home": "05-scores-and-constraints", "failover/bring-back": "01-failover", "exam/build": "23-exam"}
ASSIGNMENTS = {"": ["scores/home", "failover/bring-back"], "--lessons 5": ["scores/home"], "--exam 7": ["exam/build"]}
LAYOUTS = {
    "folder": "{name}/{file}",
    "moodle": "{name}_{id}_assignsubmission_file/{file}",
    "canvas": "{squeezed}_{id}_9001_{file}",
    "pattern": "{login}/hasim-lessons/en/{file}",
    "blackboard": "Week 2_{login}_attempt_2027-03-09-08-15-42_{file}",
    "brightspace": "5512-880 - {name} - Mar 9, 2027 815 AM/{file}",
}
NEED_ROSTER = ("blackboard", "brightspace")
ROSTERS = {
    "list": ([], ["{name}"]),
    "table": (["name", "id", "login"], ["{name}", "{id}", "{login}"]),
    "split": (["Name", "Vorname", "E-Mail"], ["{family}", "{given}", "{login}@example.org"]),
    "unknown": (["Etunimi", "Sukunimi", "Tunnus"], ["{given}", "{family}", "{login}"]),
    "japanese": (["学生番号", "氏名"], ["{login}", "{family}　{given}"]),
    "moodle": (["Identifier", "Full name", "Grade", "Maximum grade"], ["Participant {id}", "{name}", "", "10.00"]),
    "canvas": (["Student", "ID", "SIS Login ID", "Section"], ["{family}, {given}", "{id}", "{login}", "A"]),
}


@dataclass(frozen=True)
class Learner:
    """What a learner has done, and how it was handed in. `points` has the true points by exercise."""

    number: int
    name: tuple[str, str]
    points: dict[str, int]
    packaging: str
    route: str

    def fill(self, template: str, file: str = "") -> str:
        given, family = self.name
        name = "Group A" if self.route == "group" and file else f"{given} {family}"
        squeezed = "groupa" if name == "Group A" else "".join(filter(str.isalpha, family + given)).lower()
        # A group's file has the number of the first learner.
        number = 0 if name == "Group A" else self.number
        login = "groupa" if name == "Group A" else f"s{self.number}x"
        fields = {"given": given, "family": family, "name": name, "squeezed": squeezed, "login": login}
        return template.format(**fields, id=101 + number, file=file)


@st.composite
def draw_class(draw: st.DrawFn, *, has_roster: bool) -> list[Learner]:
    names = draw(st.lists(st.sampled_from(NAMES), min_size=2, max_size=4, unique=not has_roster or draw(st.booleans())))
    work = st.dictionaries(st.sampled_from(list(LESSONS)), st.sampled_from([0, 20, 100]))
    packagings = st.sampled_from(["lessons", "notebook", "download"])
    routes = st.sampled_from(["on time"] * 6 + ["late", "partly late"] + ["group", "unnamed"] * has_roster)
    return [Learner(number, name, draw(work), draw(packagings), draw(routes)) for number, name in enumerate(names)]


def dump_notebook(points: dict[str, int]) -> bytes:
    sessions = {name: json.dumps({"hasim": 1, "exercise": name, "points": value}) for name, value in points.items()}
    return json.dumps({"cells": [], "metadata": {METADATA_KEY: NotebookRecord(sessions).to_json()}}).encode()


def read_points(_: object, text: str) -> SessionGrade:
    header = json.loads(text)
    return SessionGrade("", header["exercise"], points=header["points"], inputs=1)


def package_work(learner: Learner) -> dict[str, bytes]:
    """Return the files that a learner hands in, by name."""
    notebooks = {f"{LESSONS[name]}.ipynb": dump_notebook({name: each}) for name, each in learner.points.items()}
    if not notebooks or learner.packaging == "lessons":
        return notebooks
    if learner.packaging == "notebook":
        return {"work.ipynb": dump_notebook(learner.points)}
    buffer = BytesIO()
    with ZipFile(buffer, "w") as archive:
        for name, data in notebooks.items():
            archive.writestr(f"hasim-lessons/en/{name}", data)
    return {"hasim-lessons.zip": buffer.getvalue()}


def write_class(layout: str, learners: list[Learner], wrappers: str, *, is_zipped: bool, allow_late: bool) -> list[str]:
    """Write the work of a class, and return the paths for ``hasim grade``."""
    Path("class", wrappers).mkdir(parents=True)
    for learner in learners:
        for index, (name, data) in enumerate(package_work(learner).items()):
            path = Path("class", wrappers, learner.fill(LAYOUTS[layout], name))
            if allow_late and (learner.route == "late" or (learner.route == "partly late" and index == 0)):
                path = Path("late", learner.fill("{name}/{file}", name))
            elif learner.route == "unnamed" and index == 0:
                path = Path("late", name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(data)
    late = ["late"] if Path("late").exists() else []
    if layout == "pattern":
        return [str(path) for path in Path("class", wrappers).glob("*/hasim-lessons")] + late or ["class"]
    return [shutil.make_archive("class", "zip", "class") if is_zipped else "class", *late]


def write_roster(kind: str, learners: list[Learner], saving: str) -> str:
    heading, cells = ROSTERS[kind]
    title = [["Linux HA 2027"], []] if heading and saving != "plain" else []
    rows = [*title, heading, *([learner.fill(cell) for cell in cells] for learner in learners)]
    if saving == "xlsx":
        book = Workbook()
        for row in rows:
            book.active.append(row)
        book.save("roster.xlsx")
        return "roster.xlsx"
    with open("roster.csv", "w", encoding="utf-8" if saving == "plain" else "utf-16", newline="") as file:
        csv.writer(file, delimiter="," if saving == "plain" else saving).writerows(rows)
    return "roster.csv"


def grade(*arguments: str) -> tuple[int, list[dict[str, str]]]:
    """Return the exit status and the rows."""
    with redirect_stdout(StringIO()), redirect_stderr(StringIO()), patch.object(WorkerPool, "grade", read_points):
        status = main(["grade", *arguments, "--lang", "en", "-o", "grades.txt"])
    lines = Path("grades.txt").read_text("utf-8-sig").splitlines() if Path("grades.txt").exists() else []
    return status, list(csv.DictReader(lines))


def format_true_total(learner: Learner, assignment: str) -> str:
    points = [learner.points[task] for task in ASSIGNMENTS[assignment] if task in learner.points]
    return str(sum(points)) if points else ""


CHOICES = {
    "wrappers": st.sampled_from(["", "week 2", "week 2/handed in", "a/b/c"]),
    "is_zipped": st.booleans(),
    "assignment": st.sampled_from(list(ASSIGNMENTS)),
}


@pytest.mark.parametrize("layout", LAYOUTS)
@make_settings(100)
@given(
    learners=draw_class(has_roster=True),
    kind=st.sampled_from(list(ROSTERS)),
    saving=st.sampled_from(["plain", ";", "\t", "xlsx"]),
    **CHOICES,
)
def test_with_a_roster_each_total_is_true_or_the_run_fails(
    layout: str, learners: list[Learner], kind: str, saving: str, wrappers: str, is_zipped: bool, assignment: str
) -> None:
    with TemporaryDirectory() as folder, chdir(folder):
        paths = write_class(layout, learners, wrappers, is_zipped=is_zipped, allow_late=True)
        status, rows = grade(*paths, "--roster", write_roster(kind, learners, saving), *assignment.split())
    assert len(rows) == len(learners)
    if status == 0:
        assert [row["total"] for row in rows] == [format_true_total(learner, assignment) for learner in learners]
        return
    # A failure needs a reason. Otherwise, failing every run would pass this test.
    has_namesakes = len({learner.name for learner in learners}) < len(learners)
    has_unnamed_file = any(learner.points and learner.route in ("group", "unnamed") for learner in learners)
    lacks_logins = "{login}" in LAYOUTS[layout] and kind in ("list", "moodle")
    assert (status, has_namesakes or has_unnamed_file or lacks_logins) == (2, True)


@pytest.mark.parametrize("layout", [layout for layout in LAYOUTS if layout not in NEED_ROSTER])
@make_settings(100)
@given(learners=draw_class(has_roster=False), **CHOICES)
def test_without_a_roster_each_learner_has_a_row_with_the_true_total(
    layout: str, learners: list[Learner], wrappers: str, is_zipped: bool, assignment: str
) -> None:
    present = [learner for learner in learners if learner.points]
    is_on_time = any(learner.route == "on time" for learner in present)
    with TemporaryDirectory() as folder, chdir(folder):
        # Only Moodle names a learner as the late folder does.
        allow_late = layout == "moodle" and is_on_time
        paths = write_class(layout, learners, wrappers, is_zipped=is_zipped, allow_late=allow_late)
        status, rows = grade(*paths, *assignment.split())
    if len(present) < 2:  # One learner's folder cannot be told from a wrapping folder.
        assert [row["total"] for row in rows if row["total"]] == [
            total for learner in present if (total := format_true_total(learner, assignment))
        ]
        return
    tasks = [task for learner in present for task in learner.points]
    if layout == "folder" and wrappers and len(set(tasks)) == len(tasks):  # These may be one learner's subfolders.
        assert (status, {row["total"] for row in rows}) == (2, {""})
        return
    label = {"canvas": "{squeezed}", "pattern": "{login}"}.get(layout, "{name}")
    expected = {learner.fill(label): format_true_total(learner, assignment) for learner in present}
    assert (status, {row["learner"]: row["total"] for row in rows}) == (0, expected)


@pytest.mark.parametrize(
    "names",
    [
        ("lesson_1_2023_lee.ipynb", "lesson_1_2024_kim.ipynb"),
        ("section A/lee/01-failover.ipynb", "section A/kim/01-failover.ipynb"),
    ],
)
def test_different_attempts_that_only_names_have_joined_get_no_total(names: tuple[str, str], tmp_path: Path) -> None:
    (tmp_path / "class" / "other").mkdir(parents=True)
    for name in names:
        session = json.dumps({"hasim": 1, "exercise": "scores/home", "points": 20, "answer": name})
        path = tmp_path / "class" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(json.dumps({"cells": [], "metadata": {METADATA_KEY: NotebookRecord({"": session}).to_json()}}))
    with chdir(tmp_path):
        status, rows = grade("class")
    assert (status, [row["total"] for row in rows]) == (2, ["", ""])


def test_empty_download_is_a_class_without_hand_ins(tmp_path: Path) -> None:
    ZipFile(tmp_path / "class.zip", "w").close()
    (tmp_path / "roster.csv").write_text("Ann Lee\nBo Kim\n")
    with chdir(tmp_path):
        status, rows = grade("class.zip", "--roster", "roster.csv")
    assert (status, [(row["total"], row["remarks"]) for row in rows]) == (0, [("", "no hand-in found")] * 2)
