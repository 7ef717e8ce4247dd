"""Work that began in one notebook is listed as the same work, and no other work is."""

import csv
import json
from pathlib import Path

import pytest

from hasim.cli import main
from hasim.course.grading.autograde import SessionGrade
from hasim.course.grading.submitted_files import read_exercise_name
from hasim.course.grading.workers import WorkerPool
from hasim.course.learner.copies import parse_copy
from hasim.course.learner.record import METADATA_KEY, NotebookRecord, RecordData
from hasim.lab import record
from hasim.lab.record import RecordKeeper

pytestmark = pytest.mark.slow

TASK, OTHER = "failover/bring-back", "scores/home"


@pytest.fixture(autouse=True)
def _pass_every_session(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def grade(_: object, text: str) -> SessionGrade:
        return SessionGrade("", read_exercise_name(text) or "", done=True, points=100, actions=("true",))

    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(WorkerPool, "grade", grade)
    monkeypatch.setattr(record, "send_to_page", lambda target, message: None)


def work(start: RecordData | None, *sessions: tuple[str, int]) -> RecordData:
    """Return the record after a new kernel has saved sessions, each with a task and a number of inputs."""
    keeper = RecordKeeper()
    keeper.connect(json.dumps(start), ["page"])
    for task, count in sessions:
        lines = [{"hasim": 1, "exercise": task}, *[{"at": "node1", "run": "true"}] * count]
        keeper.update_session(task, "".join(json.dumps(line) + "\n" for line in lines))
    return keeper._record.to_json()


def list_same_work(records: dict[str, RecordData], *options: str) -> list[str]:
    Path("class").mkdir()
    for name, data in records.items():
        Path("class", f"{name}.ipynb").write_text(json.dumps({"cells": [], "metadata": {METADATA_KEY: data}}))
    assert main(["grade", "class", "--lang", "en", "-o", "grades.csv", *options]) == 0
    return [row["same work as"] for row in csv.DictReader(Path("grades.csv").read_text("utf-8-sig").splitlines())]


def test_copy_is_listed_even_if_it_was_continued() -> None:
    original = work(None, (TASK, 1))
    records = {"ann": original, "bo": work(original, (TASK, 2), (OTHER, 1)), "cy": work(None, (TASK, 1))}
    assert list_same_work(records) == [f"{TASK}: bo", f"{TASK}: ann", ""]
    assert "Begun in the same notebook" in Path("grades.html").read_text("utf-8")


@pytest.mark.parametrize("touch", [[("", 1)], [(TASK, 0)], [(TASK, 1), (TASK, 0)]], ids=["lesson", "opened", "undone"])
def test_own_work_in_a_touched_handout_is_not_listed(touch: list[tuple[str, int]]) -> None:
    handout = work(None, *touch)
    assert list_same_work({name: work(handout, (TASK, 1)) for name in ("ann", "bo")}) == ["", ""]


def test_members_of_a_group_are_all_graded_and_not_listed() -> None:
    groups = {"Ann": "A", "Bo": "A", "Cy": "B"}
    rows = [f"Participant {number},{name},{group}" for number, (name, group) in enumerate(groups.items(), 11)]
    Path("roster.csv").write_text("\n".join(["Identifier,Full name,Group", *rows]))
    records = dict.fromkeys(["A_1_assignsubmission_file_Ann", "B_2_assignsubmission_file_a"], work(None, (TASK, 1)))
    assert list_same_work(records, "--roster", "roster.csv") == [f"{TASK}: Cy", f"{TASK}: Cy", f"{TASK}: Ann and Bo"]


def test_ids_are_no_part_of_the_checksum() -> None:
    data = work(None, (TASK, 1))
    assert data.pop("ids")
    assert parse_copy(data).record.changes == data["changes"]
    assert NotebookRecord.from_json(data | {"ids": [1]}).ids == {}


def test_removed_work_leaves_no_id() -> None:
    keeper = RecordKeeper()
    keeper.connect(json.dumps(work(None, (TASK, 1))), ["page"])
    keeper.remove_work()
    assert keeper._record.to_json() == NotebookRecord().to_json()
