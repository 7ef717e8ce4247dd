"""Tests for finding submissions in a class folder or in home directories."""

import json
import os
from pathlib import Path
from zipfile import ZipFile

import pytest

from hasim.course.grading.submissions import find_submissions
from hasim.course.grading.submitted_files import LearnerSubmission, read_exercise_name


def put(path: Path, text: str = "") -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")
    return path


def test_single_folder_is_treated_as_class_folder(tmp_path: Path) -> None:
    one = put(tmp_path / "hanako" / "ja" / "a.hasim.jsonl")
    two = put(tmp_path / "taro.jsonl")
    three = put(tmp_path / "taro" / "b.jsonl")
    put(tmp_path / "hanako" / ".ipynb_checkpoints" / "a-checkpoint.jsonl")
    put(tmp_path / "notes.txt")
    (tmp_path / "jiro").mkdir()
    files = {submission.learner: set(submission.files) for submission in find_submissions([str(tmp_path)]).submissions}
    assert files == {"hanako": {one}, "jiro": set(), "taro": {two, three}}


def test_home_directories_list_every_learner(tmp_path: Path) -> None:
    for name in ("hanako", "taro"):
        put(tmp_path / name / "hasim-lessons" / "en" / "a.jsonl")
    (tmp_path / "jiro").mkdir()
    pattern = str(tmp_path / "*" / "hasim-lessons")
    filled = [str(tmp_path / name / "hasim-lessons") for name in ("hanako", "taro")]
    for patterns in ([pattern], filled):
        assert [
            (submission.learner, len(submission.files)) for submission in find_submissions(patterns).submissions
        ] == [
            ("hanako", 1),
            ("jiro", 0),
            ("taro", 1),
        ]
    assert [submission.learner for submission in find_submissions(filled[:1]).submissions] == ["hanako", "jiro"]


@pytest.mark.skipif(not hasattr(os, "geteuid") or os.geteuid() == 0, reason="not applicable: root or Windows")
def test_unreadable_folder_is_reported(tmp_path: Path) -> None:
    put(tmp_path / "hanako" / "a.jsonl")
    (tmp_path / "hanako").chmod(0)
    try:
        [submission] = find_submissions([str(tmp_path)]).submissions
    finally:
        (tmp_path / "hanako").chmod(0o700)
    assert submission == LearnerSubmission("hanako", remarks=["cannot be read: Permission denied (hanako)"])


def test_learner_folders_can_be_listed_explicitly(tmp_path: Path) -> None:
    paths = [put(tmp_path / name / "a.jsonl") for name in ("hanako", "taro")]
    submissions = find_submissions([str(path.parent) for path in paths]).submissions
    assert [(item.learner, item.files) for item in submissions] == [(path.parent.name, [path]) for path in paths]


@pytest.mark.parametrize("argument", ["ann.zip", ".", "moodle"])
@pytest.mark.parametrize("folder", ["", "notebooks/en/"])
def test_downloaded_lessons_belong_to_one_learner(tmp_path: Path, argument: str, folder: str) -> None:
    names = ["01-failover.ipynb", "02-status-and-logs.ipynb"]
    record = {"version": 1, "attempts": {"key": '{"hasim": 1, "exercise": "a/b"}'}}
    with ZipFile(tmp_path / "ann.zip", "w") as archive:
        for name in names:
            notebook = {"cells": [], "metadata": {"hasim_record": record}}
            archive.writestr(f"hasim-lessons/{folder}{name}", json.dumps(notebook))
        archive.writestr("../escaped.ipynb", "{}")
    if argument == "moodle":
        argument = "class.zip"
        with ZipFile(tmp_path / argument, "w") as archive:
            archive.write(tmp_path / "ann.zip", "ann_1_assignsubmission_file/hasim-lessons.zip")
    [submission] = find_submissions([str(tmp_path / argument)]).submissions
    assert (submission.learner, [session.name for session in submission.sessions]) == ("ann", names)
    assert [remark.partition(":")[0] for remark in submission.remarks] == ["../escaped.ipynb"]


def test_missing_path_raises(tmp_path: Path) -> None:
    with pytest.raises(FileNotFoundError):
        find_submissions([str(tmp_path / "nowhere")])


def test_read_exercise_name_returns_none_for_invalid_header() -> None:
    texts = {'{"hasim": 1, "exercise": "a/b"}\n{': "a/b", '{"hasim": 1}': "", "[" * 100_000: None, "": None, "[]": None}
    texts['{"hasim": 1, "exercise": {}}'] = None
    assert {text: read_exercise_name(text) for text in texts} == texts


@pytest.mark.parametrize(("second", "learners"), [("a/b", ["ann", "bo"]), ("c/d", ["only"])])
def test_only_subfolder_is_a_class_if_its_notebooks_share_an_exercise(
    tmp_path: Path, second: str, learners: list[str]
) -> None:
    for name, exercise in {"ann": "a/b", "bo": second}.items():
        record = {"version": 1, "attempts": {"key": json.dumps({"hasim": 1, "exercise": exercise})}}
        put(tmp_path / "only" / f"{name}.ipynb", json.dumps({"cells": [], "metadata": {"hasim_record": record}}))
    assert [submission.learner for submission in find_submissions([str(tmp_path)]).submissions] == learners
