"""Reading notebooks and zip archives, including hostile ones."""

import csv
import json
import stat
import struct
import sys
from io import BytesIO
from pathlib import Path
from zipfile import ZIP_BZIP2, ZIP_DEFLATED, ZipFile, ZipInfo

import pytest

from hasim.cli import main
from hasim.course import get_exercise
from hasim.course.grading import submitted_files
from hasim.course.grading.roster import read_roster
from hasim.course.grading.submissions import find_submissions
from hasim.course.grading.submitted_files import LearnerSubmission
from hasim.course.learner.record import METADATA_KEY, NotebookRecord
from hasim.i18n import translate
from tests.support.exercise_cases import list_solution

TASK = "failover/bring-back"
SESSION = json.dumps({"hasim": 1, "exercise": TASK}) + "\n"


def dump_notebook(record: NotebookRecord, code: str = "") -> str:
    cells = [{"cell_type": "code", "source": code, "outputs": []}]
    return json.dumps({"cells": cells, "metadata": {METADATA_KEY: record.to_json()}})


NOTEBOOK = dump_notebook(NotebookRecord(attempts={"a": SESSION}))


def build_zip(entries: dict[str | ZipInfo, str | bytes], method: int = ZIP_DEFLATED) -> bytes:
    buffer = BytesIO()
    with ZipFile(buffer, "w", method) as archive:
        for name, content in entries.items():
            archive.writestr(name, content)
    return buffer.getvalue()


def read_class(folder: Path, entries: dict[str | ZipInfo, str | bytes]) -> dict[str, LearnerSubmission]:
    (folder / "all.zip").write_bytes(build_zip(entries))
    return {submission.learner: submission for submission in find_submissions([str(folder / "all.zip")]).submissions}


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        (["Ann Lee_11_assignsubmission_file_/a.ipynb", "Ann Lee_11_assignsubmission_file_/b.ipynb"], {"Ann Lee": 2}),
        (
            ["山田 花子_11_assignsubmission_file/a.ipynb", "Bo_12_assignsubmission_file_a.ipynb"],
            {"山田 花子": 1, "Bo": 1},
        ),
        (["Bo_11_assignsubmission_file/a.ipynb", "Bo_12_assignsubmission_file/a.ipynb"], {"Bo (11)": 1, "Bo (12)": 1}),
        (["leeann_11_501_a.ipynb", "leeann_11_502_b.ipynb", "kimbo_LATE_12_503_a.ipynb"], {"leeann": 2, "kimbo": 1}),
        (["leeann_11_501_Bo_12_assignsubmission_file_a.ipynb", "kimbo_12_503_a.pdf"], {"leeann": 1, "kimbo": 0}),
        (
            ["class/ann/en/a.ipynb", "class/bo.ipynb", "class/notes.txt", "__MACOSX/class/._bo.ipynb"],
            {"ann": 1, "bo": 1},
        ),
        (["ann.ipynb"], {"ann": 1}),
        (["ann.ipynb.json", "bo/a.ipynb.txt", "cy.json"], {"ann": 1, "bo": 1}),
        (["ann/a.ipynb", "ann/a.checkpoints.jsonl", "a.checkpoints.jsonl"], {"ann": 1}),
    ],
)
def test_archive_entries_are_assigned_to_learners(tmp_path: Path, names: list[str], expected: dict[str, int]) -> None:
    learners = read_class(tmp_path, dict.fromkeys(names, NOTEBOOK))
    assert {name: len(submission.sessions) for name, submission in learners.items()} == expected


@pytest.mark.parametrize(
    ("name", "encoding"),
    [
        *((name, "cp932") for name in ("林 翔", "髙橋 惠", "能 表", "齋藤遼", "A組渡邊")),
        *((name, "cp437") for name in ("José",)),
        ("林 翔", "utf-8"),
    ],
)
@pytest.mark.filterwarnings("ignore:the file names in all.zip. read as")
def test_undeclared_encoding_of_entry_names_is_detected(tmp_path: Path, name: str, encoding: str) -> None:
    placeholder = "#" * len(name.encode(encoding))
    data = build_zip({f"{placeholder}_11_assignsubmission_file/a.ipynb": ""})
    (tmp_path / "all.zip").write_bytes(data.replace(placeholder.encode(), name.encode(encoding)))
    assert [submission.learner for submission in find_submissions([str(tmp_path / "all.zip")]).submissions] == [name]


@pytest.mark.parametrize("name", ["Jörg Müller", "Renée Roy", "François Roy", "Ann Lee Müller", "Björn Åberg"])
@pytest.mark.filterwarnings("ignore:the file names in all.zip. read as")
def test_roster_finds_western_names_in_a_windows_archive(tmp_path: Path, name: str) -> None:
    placeholder = "#" * len(name)
    data = build_zip({f"{placeholder}/a.ipynb": NOTEBOOK})
    (tmp_path / "all.zip").write_bytes(data.replace(placeholder.encode(), name.encode("cp437")))
    (tmp_path / "roster.csv").write_text(f"name\nAnn Lee\n{name}\n", encoding="utf-8")
    roster = read_roster(str(tmp_path / "roster.csv")).entries
    found = find_submissions([str(tmp_path / "all.zip")], roster=roster)
    assert [len(submission.sessions) for submission in found.submissions] == [0, 1]


def test_downloads_of_several_assignments_are_merged(tmp_path: Path) -> None:
    for number in (1, 2):
        (tmp_path / f"{number}.zip").write_bytes(build_zip({f"Bo_{number}_assignsubmission_file/a.ipynb": NOTEBOOK}))
    assert [(item.learner, len(item.sessions)) for item in find_submissions([str(tmp_path / "*.zip")]).submissions] == [
        ("Bo", 2)
    ]


def test_archive_of_one_learner_cannot_add_work_to_another(tmp_path: Path) -> None:
    (tmp_path / "ann.zip").write_bytes(build_zip({"bo_1_assignsubmission_file/a.ipynb": NOTEBOOK}))
    (tmp_path / "bo.zip").write_bytes(build_zip({"a.ipynb": NOTEBOOK}))
    assert [len(item.sessions) for item in find_submissions([str(tmp_path / "*.zip")]).submissions] == [1, 1]


def test_hostile_entries_are_reported_and_others_are_read(tmp_path: Path) -> None:
    link = ZipInfo("link/a.ipynb")
    link.external_attr = (stat.S_IFLNK | 0o777) << 16
    understated = bytearray(build_zip({"a.ipynb": " " * 2**22}))
    struct.pack_into("<I", understated, understated.rindex(b"PK\x01\x02") + 24, 10)
    overlapping = bytearray(build_zip({"a.ipynb": NOTEBOOK}))
    struct.pack_into("<I", overlapping, overlapping.rindex(b"PK\x01\x02") + 20, 10**6)
    learners = read_class(
        tmp_path,
        {
            "good/work.zip": build_zip({"en/a.ipynb": NOTEBOOK}),
            link: "../good/a.ipynb",
            "escape/../good/a.ipynb": NOTEBOOK,
            "../../outside.ipynb": NOTEBOOK,
            "bomb/a.ipynb": " " * 2**22,
            "nested/a.zip": build_zip({"b.zip": build_zip({"c.zip": build_zip({"a.ipynb": NOTEBOOK})})}),
            "understated/a.zip": bytes(understated),
            "overlapping/a.zip": bytes(overlapping),
            "bzip2/a.zip": build_zip({"a.ipynb": NOTEBOOK}, ZIP_BZIP2),
            "cut/a.ipynb": NOTEBOOK[:50],
            "deep/a.ipynb": "[" * 100_000,
            "other/a.ipynb": "[]",
            "fake/a.zip": "text",
        },
    )
    reasons = {
        "link": "symbolic link",
        "escape": "path traversal",
        "all": "path traversal",
        "bomb": "archive bomb",
        "nested": "archive bomb",
        "understated": "Bad CRC",
        "overlapping": "archive bomb",
        "bzip2": "unsupported compression",
        "cut": "damaged or incomplete",
        "deep": "damaged or incomplete",
        "other": "not a Jupyter notebook",
        "fake": "not a valid zip archive",
    }
    assert {name: len(item.sessions) for name, item in learners.items()} == {"good": 1, **dict.fromkeys(reasons, 0)}
    assert [name for name, reason in reasons.items() if reason not in "".join(learners[name].remarks)] == []
    assert [path.name for path in tmp_path.iterdir()] == ["all.zip"]


def test_total_size_is_limited_per_learner(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(submitted_files, "MAX_LEARNER_MB", 1)
    padded = NOTEBOOK + " " * 600_000
    learners = read_class(tmp_path, dict.fromkeys(("ann/a.ipynb", "ann/b.ipynb", "bo/a.ipynb"), padded))
    assert [len(item.sessions) for item in learners.values()] == [1, 1]
    assert learners["ann"].remarks == ["more than 1 MiB in total; some files were skipped"]


@pytest.mark.skipif(sys.platform == "win32", reason="not applicable: Windows restricts symbolic links")
@pytest.mark.parametrize("pattern", ["", "*/hasim-lessons"])
@pytest.mark.parametrize("link", ["hasim-lessons", "hasim-lessons/en", "hasim-lessons/en/a.ipynb"])
def test_link_to_work_of_classmate_is_reported(tmp_path: Path, link: str, pattern: str) -> None:
    (tmp_path / "ann/hasim-lessons/en").mkdir(parents=True)
    (tmp_path / "ann/hasim-lessons/en/a.ipynb").write_text(NOTEBOOK)
    (tmp_path / "bo" / link).parent.mkdir(parents=True)
    (tmp_path / "bo" / link).symlink_to(tmp_path / "ann" / link)
    ann, bo = find_submissions([str(tmp_path / pattern)]).submissions
    assert (len(ann.sessions), bo.sessions) == (1, [])
    reason = translate("grade.link", "en")
    assert bo.remarks == [f"{Path(link).name}: {reason}"]


@pytest.mark.slow
def test_grade_replays_notebooks_without_executing_or_trusting_them(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    session = get_exercise(TASK).setup.create_session("en", TASK)
    session.replay.set_metadata("verdict", {"done": True, "marks": [], "slip": "", "hint": ""})
    start = session.dumps()
    solved = start + "".join(json.dumps(entry) + "\n" for entry in list_solution(TASK))
    marker = tmp_path / "executed"
    read_class(
        tmp_path,
        {
            "ann.ipynb": dump_notebook(NotebookRecord({"a": start}, {"a": solved})),
            "bo.ipynb": dump_notebook(NotebookRecord({}, {"a": start}), f"open({str(marker)!r}, 'w')"),
            "cy.ipynb": dump_notebook(NotebookRecord()),
        },
    )
    (tmp_path / "roster.csv").write_text("Di\nAnn\nBo\nCy\n")
    command = ["grade", str(tmp_path / "all.zip"), "--roster", str(tmp_path / "roster.csv"), "--lang", "en"]
    assert main(command) == 0
    _, *rows = csv.reader(capsys.readouterr().out.splitlines())
    assert [(row[0], row[1], row[-1]) for row in rows] == [
        ("Di", "", "no hand-in found"),
        ("Ann", "100", ""),
        ("Bo", "0", ""),
        ("Cy", "", "no saved exercises in cy.ipynb"),
    ]
    assert not marker.exists()
    assert [main([*command, "-o", str(tmp_path / name)]) for name in ("all.zip", "roster.csv")] == [73, 73]


def test_damaged_class_archive_is_an_error(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "all.zip").write_bytes(build_zip({"ann.ipynb": NOTEBOOK})[:-30])
    assert main(["grade", str(tmp_path / "all.zip"), "--lang", "en"]) == 66
    assert "all.zip: not a valid zip archive" in capsys.readouterr().err
