"""Tests for grading again: what is kept, what is refused, and what is sent to Moodle or Canvas."""

import os
import stat
from collections.abc import Callable
from pathlib import Path

import pytest
from openpyxl import Workbook

from hasim.course.grading.records import SEAL_START
from hasim.course.grading.workers import WorkerPool
from tests.support.class_folders import (
    TASK,
    hand_in,
    read_csv,
    read_grade,
    read_outputs,
    run_grade,
    write_canvas,
    write_csv,
)

pytestmark = pytest.mark.slow

Table = list[list[str]]
ANN, BO, CY = ("Lee, Ann", 101, ""), ("Kim, Bo", 102, ""), ("Diaz, Cy", 103, "")
OUTPUTS = ("grades.csv", "grades-upload.csv", "grades.html", "grades-feedback/Lee_Ann.html")


@pytest.fixture(autouse=True)
def _create_class(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(WorkerPool, "grade", read_grade)
    write_canvas(ANN, BO, CY)
    hand_in("class/leeann_101_1_work.jsonl", 50)
    hand_in("class/kimbo_102_1_work.jsonl", 100)
    hand_in("late/Ann Lee/work.jsonl", 100)


def grade(*arguments: str) -> tuple[int, str]:
    options = ["--roster", "roster.csv", "--lessons", "1", "-o", "grades.csv"]
    if "HW" in Path("roster.csv").read_text("utf-8"):
        options += ["--assignment", "HW"]
    return run_grade(*options, "class", *arguments)


def forget_records() -> None:
    """Make the outputs those of hasim 0.3.0."""
    for path in Path().glob(".*.written"):
        path.unlink()
    for path in Path().rglob("*.html"):
        path.write_bytes(path.read_bytes().partition(SEAL_START)[0])


def check_loss(message: str, *arguments: str, later_status: int = 0) -> None:
    """Check that a run changes nothing, and that --replace keeps the earlier gradebook and settles it."""
    before = read_outputs()
    status, errors = grade(*arguments)
    assert (status, read_outputs()) == (73, before)
    assert message in errors
    assert grade(*arguments, "--replace")[0] == later_status
    assert before["grades.csv"] in read_outputs().values()
    assert grade(*arguments)[0] == later_status


def set_cells(row: int, **cells: str) -> Callable[[Table], Table]:
    def edit(table: Table) -> Table:
        for heading, text in cells.items():
            table[row][table[0].index({"task": TASK, "same": "same work as"}.get(heading, heading))] = text
        return table

    return edit


@pytest.mark.parametrize("has_record", [True, False])
@pytest.mark.parametrize(
    ("edit", "message"),
    [
        (set_cells(1, total="10"), 'Lee, Ann: the entry "10" in the column "total"'),
        (set_cells(1, total=""), 'Lee, Ann: the entry "" in the column "total"'),
        (set_cells(1, task="60", total="60"), "Lee, Ann: total 60 -> 50"),
        (set_cells(2, task="0", total="0"), 'Kim, Bo: the entry "0" in the column "total"'),
        (set_cells(3, total="EX"), "EX"),
        (set_cells(3, total="0"), "Diaz, Cy"),
        (set_cells(3, remarks="no hand-in found; was ill"), "was ill"),
        (set_cells(1, same="asked her"), "asked her"),
        (lambda table: [[*table[0], "bonus"], *table[1:]], 'the column "bonus"'),
        (lambda table: [[*row, "total" if row is table[0] else "7"] for row in table], 'the entry "7"'),
        (lambda table: [*table[:2], [*table[2], "", "ask him"], table[3]], "ask him"),
        (lambda table: [["Week 3"], *table], 'the row "Week 3"'),
        (lambda table: [*table, ["mean", "75"]], 'the row "mean, 75"'),
        (lambda table: [*table, ["", "", "checked"]], "checked"),
    ],
)
def test_what_was_typed_is_not_lost(edit: Callable[[Table], Table], message: str, has_record: bool) -> None:
    grade()
    if not has_record:
        forget_records()
    write_csv("grades.csv", edit(read_csv("grades.csv")))
    check_loss(message)


def test_a_lone_gradebook_without_a_record_is_checked_and_kept() -> None:
    grade()
    forget_records()
    Path("grades.html").unlink()
    write_csv("grades.csv", set_cells(2, total="0")(read_csv("grades.csv")))
    assert grade()[0] == 73
    write_csv("grades.csv", set_cells(2, task="0")(read_csv("grades.csv")))
    penalty = Path("grades.csv").read_bytes()
    assert "1 total changed: Kim, Bo (0/120 -> 100/120)" in grade()[1]
    assert Path("grades.backup-1.csv").read_bytes() == penalty


def test_an_entry_that_hasim_now_agrees_with_is_no_loss() -> None:
    grade()
    write_csv("grades.csv", set_cells(1, total="100")(read_csv("grades.csv")))
    assert grade("late")[0] == 0


@pytest.mark.parametrize("has_record", [True, False])
@pytest.mark.parametrize(
    ("lang", "encoding", "delimiter"), [("en", "cp1252", ";"), ("ja", "cp932", ","), ("ja", "utf-16", "\t")]
)
def test_saving_in_a_spreadsheet_is_no_edit(lang: str, encoding: str, delimiter: str, has_record: bool) -> None:
    write_canvas(ANN, BO, CY, ("山田, José", 104, ""), ("=1+1", 105, ""))
    hand_in("class/山田jose_104_1_work.jsonl", 0)
    grade("--lang", lang)
    if not has_record:
        forget_records()
    for path in OUTPUTS[:2]:
        table = [[cell.removeprefix("'").removesuffix(".00") for cell in row] + [""] for row in read_csv(path)]
        write_csv(path, [*table, [""] * 3], encoding, delimiter)
    hand_in("late/Cy Diaz/work.jsonl", 0)
    status, errors = grade("late")
    assert status == 0, errors
    assert "2 totals changed: Lee, Ann (50/120 -> 100/120); Diaz, Cy (- -> 0/120)\n" in errors
    assert any("backup" in path for path in read_outputs()) != has_record


def test_sorting_and_deleting_lose_nothing() -> None:
    grade()
    heading, *rows = (row[:4] for row in read_csv("grades.csv"))
    write_csv("grades.csv", [heading, rows[1], rows[0]])
    status, errors = grade()
    assert status == 0
    assert "0 totals changed" in errors


@pytest.mark.parametrize("has_record", [True, False])
def test_points_do_not_fall(has_record: bool) -> None:
    grade("late")
    if not has_record:
        forget_records()
    check_loss(f"grades.csv: Lee, Ann: total 100 -> 50, {TASK} 100 -> 50\n")


@pytest.mark.parametrize("option", ["--report", "--feedback"])
def test_points_do_not_fall_without_a_gradebook(option: str) -> None:
    assert run_grade("class", "late", "--roster", "roster.csv", option, "out")[0] == 0
    status, errors = run_grade("class", "--roster", "roster.csv", option, "out")
    assert status == 73
    assert "Lee, Ann: total 100 -> 50" in errors


def test_points_of_a_learner_who_has_left_are_not_dropped() -> None:
    grade()
    write_canvas(ANN, ("Kim, Bo", 104, ""))
    hand_in("class/kimbo_104_1_work.jsonl", 100)
    check_loss("Kim, Bo, who is no longer in the class", later_status=2)


@pytest.mark.parametrize("path", OUTPUTS)
@pytest.mark.parametrize("is_foreign", [True, False])
def test_no_output_replaces_a_file_that_was_edited_or_is_foreign(path: str, is_foreign: bool) -> None:
    grade()
    text = "name,mark\nAnn,19\n" if is_foreign else Path(path).read_text("utf-8").replace("Lee, Ann", "Ann (appeal)")
    Path(path).write_text(text, encoding="utf-8")
    check_loss(f"{path}: ")
    assert text.encode() in read_outputs().values()


def test_a_workbook_is_never_replaced() -> None:
    grade()
    book = Workbook()
    for row in read_csv("grades.csv"):
        book.active.append(row)
    book.save("grades.csv")
    check_loss("hasim did not write this file")


def test_an_empty_file_or_a_damaged_record_is_no_obstacle() -> None:
    Path("grades.csv").touch()
    assert grade()[0] == 0
    Path(".grades.csv.written").write_text('{"scores": [1]}', encoding="utf-8")
    assert grade("late")[0] == 0


def test_a_row_that_was_deleted_from_the_upload_does_not_return() -> None:
    grade()
    write_csv("grades-upload.csv", read_csv("grades-upload.csv")[:-1])
    check_loss('the deletion of the row "Kim, Bo, 102')


@pytest.mark.parametrize("mark", ["7.00", "10.00"], ids=["own mark", "the next grade"])
def test_a_deleted_row_is_noticed_beside_a_changed_one(mark: str) -> None:
    grade()
    heading, maximum, ann, _ = read_csv("grades-upload.csv")
    write_csv("grades-upload.csv", [heading, maximum, [*ann[:-1], mark]])
    assert 'the deletion of the row "Lee' not in grade("late")[1]
    check_loss('the deletion of the row "Kim, Bo, 102', "late")


def test_a_deleted_row_outlasts_a_run_without_an_upload() -> None:
    grade()
    write_csv("grades-upload.csv", read_csv("grades-upload.csv")[:-1])
    hand_in("stray/work.jsonl", 0)
    assert "grades-upload.csv is not from this run" in grade("stray")[1]
    check_loss('the deletion of the row "Kim, Bo, 102')


def test_an_edited_file_is_not_removed() -> None:
    grade()
    for path in ("grades-upload.csv", "grades-feedback/Diaz_Cy.html"):
        Path(path).write_text(Path(path).read_text("utf-8") + "see me\n", encoding="utf-8")
    write_canvas(("Lee, Ann", 101, "5"), ("Kim, Bo", 102, "10"))
    assert "grades-upload.csv is not from this run" in grade()[1]
    assert sum(b"see me" in content for content in read_outputs().values()) == 2


def test_a_page_without_a_record_is_kept_as_a_backup() -> None:
    grade()
    forget_records()
    page = Path(OUTPUTS[3])
    page.write_text(page.read_text("utf-8").replace("</main>", "<p>Well done</p></main>"), encoding="utf-8")
    assert grade()[0] == 0
    assert [path for path, content in read_outputs().items() if b"Well done" in content] == [
        "grades-feedback.backup-1/Lee_Ann.html"
    ]


def test_backups_are_private_never_replaced_and_not_graded() -> None:
    arguments = ["class", "--roster", "roster.csv", "-o", "class/grades.csv", "--replace"]
    for note in ("first", "second"):
        Path("class/grades.csv").write_text(note, encoding="utf-8")
        Path("class/grades.csv").chmod(0o600)
        assert run_grade(*arguments)[0] == 0
    backups = [Path(f"class/grades.backup-{number}.csv") for number in (1, 2)]
    assert [path.read_text("utf-8") for path in backups] == ["first", "second"]
    if os.name == "posix":
        assert {stat.S_IMODE(path.stat().st_mode) for path in (*backups, Path("class/.grades.csv.written"))} == {0o600}


@pytest.mark.parametrize("has_record", [True, False])
@pytest.mark.parametrize("later", [[("Kim, Bo", 99, ""), BO], [("Kim, Robert", 102, "")]], ids=["namesake", "renamed"])
def test_a_learner_is_followed_by_id(later: list[tuple[str, int, str]], has_record: bool) -> None:
    grade()
    write_canvas(*later, ANN)
    if not has_record:
        forget_records()
        Path("class/kimbo_102_1_work.jsonl").rename(f"class/kim{later[-1][0][5:]}_102_1_work.jsonl")
    for _ in range(2):
        status, errors = grade()
        assert status == 0
        assert "0 totals changed" in errors
    assert len(list(Path("grades-feedback").iterdir())) == len(later) + 1


def test_a_namesake_is_followed_without_a_roster() -> None:
    run_grade("class", "-o", "grades.csv")
    hand_in("class/kimbo_99_1_work.jsonl", 0)
    assert "1 total changed: kimbo (99)" in run_grade("class", "-o", "grades.csv")[1]


def test_the_number_of_a_row_is_no_id() -> None:
    write_csv("roster.csv", [["id", "name"], [1, "Bo Kim"], [2, "Ann Lee"]])
    grade()
    write_csv("roster.csv", [["id", "name"], [1, "Ann Lee"], [2, "Bo Kim"]])
    assert "0 totals changed" in grade()[1]


@pytest.mark.parametrize("mark", ["0.00", "9,5", "EX", "N/A", "complete"])
def test_an_upload_fills_only_empty_cells(mark: str) -> None:
    write_canvas(ANN, ("Kim, Bo", 102, mark))
    assert f"Kim, Bo ({mark} -> 10.00). To send these too, add --upload-all" in grade("--replace")[1]
    assert read_csv("grades-upload.csv")[2:] == [["Lee, Ann", "101", "A", "5.00"]]
    assert (
        f"replaces these marks, unless they are locked (export -> hasim): Kim, Bo ({mark}" in grade("--upload-all")[1]
    )
    assert [row[-1] for row in read_csv("grades-upload.csv")[2:]] == ["5.00", "10.00"]


def test_a_late_hand_in_sends_no_other_mark() -> None:
    grade()
    hand_in("late/Cy Diaz/work.jsonl", 100)
    assert "The earlier file also had 2 of these grades" in grade("late")[1]
    write_canvas(("Lee, Ann", 101, "11.00"), ("Kim, Bo", 102, "10"), CY)
    errors = grade("late")[1]
    assert [row[0] for row in read_csv("grades-upload.csv")[2:]] == ["Diaz, Cy"]
    assert "Lee, Ann (11.00 -> 10.00)" in errors
    assert "Kim, Bo" not in errors
    write_canvas(("Lee, Ann", 101, "11.00"), ("Kim, Bo", 102, "10"), ("Diaz, Cy", 103, "10"))
    assert "everyone with a total has a mark" in grade("late")[1]
    assert not Path("grades-upload.csv").exists()


@pytest.mark.parametrize(
    ("heading", "yes", "no"),
    [
        ("Identifier,Full name,Grade,Maximum grade,Grade can be changed,Last modified (grade)", "Yes", "No"),
        ("ID,フルネーム,評点,最大評点,評点変更可,最終更新日時 (評定)", "はい", "いいえ"),
    ],
)
def test_moodle_gets_no_locked_learner_and_a_date_that_it_parses(heading: str, yes: str, no: str) -> None:
    date = "2027年 01月 8日(金曜日) 09:05"
    rows = [["参加者11", "Ann Lee", "", "12.00", yes, date], ["参加者12", "Bo Kim", "", "12.00", no, date]]
    write_csv("roster.csv", [heading.split(","), *rows])
    errors = grade()[1]
    assert read_csv("grades-upload.csv")[1:] == [["参加者11", "Ann Lee", "5.00", "2027-01-08 09:05"]]
    assert ("Bo Kim (locked -> 10.00)" in errors, "tick" in errors) == (True, False)
    rows[0][-1] = "Reede, 8. jaanuar 2027, 09:05"
    write_csv("roster.csv", [heading.split(","), *rows])
    assert 'tick "Allow updating' in grade()[1]


def test_a_lock_in_an_unknown_language_is_left_to_moodle() -> None:
    heading = ["Identifier", "Full name", "Grade", "Maximum grade", "Módosítható", "Last modified (grade)"]
    rows = [["Participant 11", "Ann Lee", "", "12", "Igen", "-"], ["Participant 12", "Bo Kim", "", "12", "Nem", "-"]]
    write_csv("roster.csv", [heading, *rows])
    assert "Moodle skips a learner whose grade is locked" in grade()[1]
    assert [row[1] for row in read_csv("grades-upload.csv")[1:]] == ["Ann Lee", "Bo Kim"]


@pytest.mark.parametrize("name", ["=Lee+Ann", "@Lee, Ann", '="=Lee Ann"', "－Lee Ann"])
def test_a_name_stays_text_in_the_upload(name: str) -> None:
    write_canvas((name, 101, ""), BO)
    grade()
    assert read_csv("grades-upload.csv")[2] == [f"'{name}", "101", "A", "5.00"]
