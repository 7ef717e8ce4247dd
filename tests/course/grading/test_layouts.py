"""Without a roster, a folder that may be one learner's or a whole class's gives no total."""

import json
from pathlib import Path

import pytest

from hasim.course.grading.runner import _find_rival_sources
from hasim.course.grading.submissions import find_submissions
from hasim.course.grading.submitted_files import LearnerSubmission
from hasim.course.learner.record import NotebookRecord
from hasim.i18n import translate
from tests.course.grading.test_submitted_files import build_zip, dump_notebook

FIRST, SECOND = "failover/bring-back", "scores/home"


def dump_attempt(task: str, command: str) -> str:
    lines = [{"hasim": 1, "exercise": task}, {"at": "node1", "run": command}]
    return dump_notebook(NotebookRecord(attempts={"a": "".join(json.dumps(line) + "\n" for line in lines)}))


def write_files(folder: Path, tasks: dict[str, str]) -> None:
    for name, task in tasks.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(dump_attempt(task, f"echo {name}"), encoding="utf-8")


def read_paths(*paths: Path) -> list[LearnerSubmission]:
    return find_submissions([str(path) for path in paths]).submissions


@pytest.mark.parametrize("is_zipped", [False, True])
@pytest.mark.parametrize(
    ("tasks", "is_unclear"),
    [
        ({"ann/week1/01-failover.ipynb": FIRST, "ann/week2/05-scores.ipynb": SECOND}, True),
        ({"handed in/ann.ipynb": FIRST, "handed in/bo.ipynb": SECOND}, True),
        ({"class/ann/first.ipynb": FIRST, "class/ann/second.ipynb": SECOND}, True),
        ({"ann/01-failover.ipynb": FIRST, "ann/05-scores.ipynb": SECOND}, False),
        ({"handed in/ann.ipynb": FIRST, "handed in/bo.ipynb": FIRST}, False),
        ({"ann/a.ipynb": FIRST, "ann/b.ipynb": SECOND, "bo.ipynb": FIRST}, False),
        ({"Bo_1_assignsubmission_file/a.ipynb": FIRST, "Bo_1_assignsubmission_file/b.ipynb": SECOND}, False),
        ({"week 1/leeann_1_7_a.ipynb": FIRST, "week 1/kimbo_2_8_a.ipynb": SECOND}, False),
    ],
)
def test_only_folder_with_separate_work_is_unclear(
    tmp_path: Path, tasks: dict[str, str], is_unclear: bool, is_zipped: bool
) -> None:
    path = tmp_path / "all.zip" if is_zipped else tmp_path
    if is_zipped:
        path.write_bytes(build_zip({name: dump_attempt(task, f"echo {name}") for name, task in tasks.items()}))
    else:
        write_files(path, tasks)
    message = translate("grade.unclear-folder", "en")
    assert {message in "".join(submission.remarks) for submission in read_paths(path)} == {is_unclear}


def test_class_folder_beside_a_late_folder_is_not_one_learner(tmp_path: Path) -> None:
    write_files(tmp_path, dict.fromkeys(["class/ann.ipynb", "class/bo.ipynb", "late/cy.ipynb"], FIRST))
    merged, _ = read_paths(tmp_path / "class", tmp_path / "late")
    assert _find_rival_sources(merged) == {"class/ann.ipynb", "class/bo.ipynb"}


@pytest.mark.parametrize(
    ("files", "is_unclear"),
    [
        (["ann.ipynb", "bo.ipynb"], True),
        (["ann/01-failover.ipynb", "bo/05-scores.ipynb"], True),
        (["01-failover.ipynb", "05-scores.ipynb"], False),
    ],
)
def test_separate_work_beside_a_late_folder_is_unclear(tmp_path: Path, files: list[str], is_unclear: bool) -> None:
    write_files(tmp_path, {f"class/{files[0]}": FIRST, f"class/{files[1]}": SECOND, "late/cy.ipynb": FIRST})
    merged, _ = read_paths(tmp_path / "class", tmp_path / "late")
    assert (translate("grade.unclear-folder", "en") in "".join(merged.remarks)) == is_unclear


@pytest.mark.parametrize("paths", [["."], ["ann", "bo"]])
def test_session_files_of_different_tasks_in_one_folder_are_one_learners(tmp_path: Path, paths: list[str]) -> None:
    names = {"ann/home": FIRST, "ann/exam": SECOND} | ({"bo/home": FIRST} if "bo" in paths else {})
    for name, task in names.items():
        lines = [{"hasim": 1, "exercise": task}, {"at": "node1", "run": f"echo {name}"}]
        path = tmp_path / f"{name}.hasim.jsonl"
        path.parent.mkdir(exist_ok=True)
        path.write_text("".join(json.dumps(line) + "\n" for line in lines), encoding="utf-8")
    ann, *_ = read_paths(*(tmp_path / path for path in paths))
    assert (ann.learner, len(ann.sessions), ann.remarks) == ("ann", 2, [])
