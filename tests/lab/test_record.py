"""The record of sessions, attempts and first answers that is saved in the notebook."""

import json
import os
from functools import partial
from itertools import permutations
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from hasim import Session
from hasim.course.learner.record import METADATA_KEY, MIME_TYPE, NotebookRecord
from hasim.lab import Board, record
from hasim.lab.magics import predict
from hasim.lab.model import autosave
from hasim.lab.record import RECORD, RecordKeeper, read_done_keys
from hasim.lab.record_folder import RecordFolder
from tests.support.lesson_kernel import open_kernel, read_code_cells
from tests.support.record_page import HEADER, RecordPage, read_record, write_record


def work(path: Path, *words: str) -> RecordPage:
    """Open a notebook in a new kernel, type commands, and save it."""
    page = RecordPage(path)
    for word in words:
        page.type_command(word)
    page.save()
    return page


def open_board(path: Path, word: str = "") -> tuple[RecordPage, str]:
    """Resume a real Board in a new kernel, type a command if given, and return the page and the session file."""
    RECORD.reset()
    autosave._boards_per_cell.clear()
    page = RecordPage(path, RECORD)
    with page.use_kernel():
        board = Board(Session("bare"))
        assert board.controller.autosave is not None
        board.controller.autosave.resume_quietly()
        if word:
            board.session.run("node1", f"echo {word}")
    page.save()
    return page, board.session.dumps()


def test_first_answer_is_shared_by_kernels(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path))
    first, second = RecordKeeper(), RecordKeeper()
    assert second.get_answer("a") is None
    assert first.keep_answer("a", "node1") == "node1"
    assert (first.keep_answer("a", "node2"), second.keep_answer("a", "node2")) == ("node1", "node1")
    second.keep_answer("b", 2)
    first.keep_answer("c", 3)
    assert [RecordKeeper().get_answer(key) for key in "abc"] == ["node1", 2, 3]


def test_work_from_before_the_handshake_reaches_a_notebook_without_a_record(tmp_path: Path) -> None:
    RECORD.keep_answer("a", "early")
    page = RecordPage(tmp_path / "a.ipynb", RECORD)
    assert (page.record["answers"], page.backup) == ({"a": "early"}, None)


@pytest.mark.slow
@pytest.mark.parametrize("has_version", [True, False])
def test_work_from_another_computer_survives_an_older_autosave(tmp_path: Path, has_version: bool) -> None:
    home, school = tmp_path / "home" / "a.ipynb", tmp_path / "school" / "a.ipynb"
    open_board(home, "MONDAY")
    write_record(school, read_record(home))
    data = open_board(school, "TUESDAY")[0].record
    if not has_version:
        del data["changes"], data["checksum"]
    write_record(home, data)
    page, text = open_board(home)
    assert "MONDAY" in text
    assert "TUESDAY" in text
    assert page.backup is None
    assert page.record == data  # Resuming is no change.
    assert ["TUESDAY" in file.read_text("utf-8") for file in home.parent.glob(".hasim/a.*")] == [True, True]


@pytest.mark.slow
@pytest.mark.parametrize("suffix", [".jsonl", ".json"])
def test_damaged_autosave_does_not_hide_the_notebooks_record(tmp_path: Path, suffix: str) -> None:
    open_board(tmp_path / "a.ipynb", "MONDAY")
    (file,) = tmp_path.glob(f".hasim/*{suffix}")
    file.write_bytes(b"\0" * 900)
    assert "MONDAY" in open_board(tmp_path / "a.ipynb")[1]
    assert b"\0" * 900 in [file.read_bytes() for file in tmp_path.glob(".hasim/*")]


@pytest.mark.slow
def test_submission_does_not_get_the_work_of_the_previous_one(tmp_path: Path) -> None:
    review = tmp_path / "review"
    write_record(review / "taro.ipynb", open_board(tmp_path / "taro" / "taro.ipynb", "TARO")[0].record)
    open_board(review / "hanako.ipynb", "HANAKO")
    (review / "hanako.ipynb").unlink()
    page, text = open_board(review / "taro.ipynb")
    assert ("TARO" in text, "HANAKO" in text, page.backup) == (True, False, None)
    assert len(list(review.glob(".hasim/hanako.*"))) == 2


@pytest.mark.slow
def test_session_too_large_for_the_notebook_resumes_only_from_its_own_file(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for module in ("record", "record_folder"):
        monkeypatch.setattr(f"hasim.lab.{module}.MAX_SESSION_CHARACTERS", 10)
    page, _ = open_board(tmp_path / "a.ipynb", "MINE")
    assert "MINE" not in str(page.record)
    assert "MINE" in open_board(tmp_path / "a.ipynb")[1]
    write_record(tmp_path / "a.ipynb", None)
    assert "MINE" not in open_board(tmp_path / "a.ipynb", "OTHER")[1]
    assert "MINE" in next(tmp_path.glob(".hasim/*.earlier-1.*")).read_text("utf-8")


@pytest.mark.slow
def test_board_says_when_its_session_outgrows_the_notebook(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(record, "MAX_SESSION_CHARACTERS", 1000)
    page = RecordPage(tmp_path / "a.ipynb", RECORD)
    with page.use_kernel():
        board = Board(Session("bare"))
        assert board.controller.autosave is not None
        board.controller.autosave.resume_quietly()
        for word, fits in (("SHORT", True), ("LONG" * 250, False)):
            board.controller.run_step("", partial(board.session.run, "node1", f"true {word}"))
            assert (word in str(page.record)) == fits
            bar = board.view._autosave_bar
            assert (bar is not None and "no longer fits in the notebook" in bar._text.value) != fits


def test_journal_restores_what_a_crash_kept_from_the_notebook(tmp_path: Path) -> None:
    work(tmp_path / "a.ipynb", "SAVED").type_command("UNSAVED")
    page = RecordPage(tmp_path / "a.ipynb")
    assert ("UNSAVED" in str(page.record), page.backup) == (True, None)
    assert len(list(tmp_path.glob(".hasim/*.record.json"))) == 1


@pytest.mark.parametrize("keeps_kernel", [True, False])
def test_reload_restores_a_first_change_that_the_page_never_received(tmp_path: Path, keeps_kernel: bool) -> None:
    first = RecordPage(tmp_path / "a.ipynb")
    first.type_command("FIRST", is_delivered=False)
    page = RecordPage(first.path, first.keeper if keeps_kernel else None, previous=first)
    assert ("FIRST" in str(page.record), page.backup, page.messages[-1]["is_replaced"]) == (True, None, False)


def test_earlier_copy_of_the_notebook_does_not_get_later_work(tmp_path: Path) -> None:
    instructor = work(tmp_path / "a.ipynb", "HANDOUT")
    handout = instructor.record
    instructor.type_command("SOLUTION")
    instructor.save()
    write_record(instructor.path, handout)
    page = RecordPage(instructor.path)
    assert (page.record, "SOLUTION" in page.read_backup(), page.backup["age"]) == (handout, True, "newer")


@pytest.mark.parametrize(("school_time", "age"), [(100, "newer"), (200, "unknown"), (300, "older")])
def test_notice_says_which_diverged_copy_was_changed_last(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, school_time: int, age: str
) -> None:
    home, school = tmp_path / "home" / "a.ipynb", tmp_path / "school" / "a.ipynb"
    write_record(school, work(home, "MONDAY").record)
    monkeypatch.setattr(record, "time", SimpleNamespace(time=lambda: 200))
    work(home, "HOME")
    monkeypatch.setattr(record, "time", SimpleNamespace(time=lambda: school_time))
    write_record(home, work(school, "SCHOOL").record)
    assert RecordPage(home).backup["age"] == age


def test_diverged_copy_is_announced_until_dismissed_and_can_be_switched_to_and_back(tmp_path: Path) -> None:
    home, school = tmp_path / "home" / "a.ipynb", tmp_path / "school" / "a.ipynb"
    write_record(school, work(home, "MONDAY").record)
    at_home, at_school = work(home, "HOME").record, work(school, "SCHOOL").record
    write_record(home, at_school)
    notice = RecordPage(home).backup
    page = RecordPage(home)
    assert (page.record, page.backup) == (at_school, notice)
    page.switch()
    assert page.record == at_home
    page.switch()
    assert page.record == at_school
    page.dismiss()
    page.save()
    assert RecordPage(home).backup is None


def test_journal_repairs_a_damaged_entry_of_the_notebook(tmp_path: Path) -> None:
    intact = work(tmp_path / "a.ipynb", "MONDAY").record
    write_record(tmp_path / "a.ipynb", intact | {"sessions": {"cell": "DAMAGED"}})
    page = RecordPage(tmp_path / "a.ipynb")
    assert (page.record, "DAMAGED" in page.read_backup()) == (intact, True)


def test_record_of_a_newer_hasim_is_backed_up_and_left_in_place(tmp_path: Path) -> None:
    write_record(tmp_path / "a.ipynb", {"version": 2})
    RecordPage(tmp_path / "a.ipynb")
    page = RecordPage(tmp_path / "a.ipynb")
    assert page.record == json.loads(page.read_backup()) == {"version": 2}
    assert not page.backup["can_switch"]
    assert len(list(tmp_path.glob(".hasim/*.backup.json"))) == 1


def test_copy_stays_in_place_if_its_backup_fails(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(*_: object) -> None:
        raise OSError(28, "No space left on device")

    work(tmp_path / "a.ipynb", "MONDAY")
    files = sorted(tmp_path.glob(".hasim/*"))
    write_record(tmp_path / "a.ipynb", None)
    monkeypatch.setattr(RecordFolder, "back_up", fail)
    assert RecordPage(tmp_path / "a.ipynb").backup["error"] == "No space left on device"
    assert sorted(tmp_path.glob(".hasim/*")) == files


@pytest.mark.slow
def test_board_of_a_replaced_notebook_stops_saving(tmp_path: Path) -> None:
    first = RecordPage(tmp_path / "a.ipynb", RECORD)
    with first.use_kernel():
        board = Board(Session("bare"))
        board.session.run("node1", "echo ANN")
    first.save()
    write_record(first.path, None)
    page = RecordPage(first.path, RECORD)
    with page.use_kernel():
        board.session.run("node1", "echo AGAIN")
    assert (page.record, page.messages[0]["is_replaced"], "ANN" in page.read_backup()) == (None, True, True)
    assert board.controller.autosave is not None
    assert "no longer" in board.controller.autosave.error


@pytest.mark.slow
@pytest.mark.skipif(os.name == "nt", reason="not applicable: links require privileges on Windows")
@pytest.mark.parametrize("exists", [True, False])
def test_links_in_the_autosave_folder_are_not_followed(tmp_path: Path, exists: bool) -> None:
    path, target = tmp_path / "work" / "a.ipynb", tmp_path / "target"
    open_board(path, "MONDAY")
    if exists:
        target.write_text(HEADER, "utf-8")
    for file in list(path.parent.glob(".hasim/a.*")):
        file.unlink()
        file.symlink_to(target)
    assert "MONDAY" in open_board(path, "TUESDAY")[1]
    assert target.read_text("utf-8") == HEADER if exists else not target.exists()


def test_index_counts_the_copies_in_the_browser_in_the_order_of_their_last_change(tmp_path: Path) -> None:
    write_record(tmp_path / "b.ipynb", NotebookRecord(answers={"done:b": True}).to_json())
    RecordPage(tmp_path / "b.ipynb")
    os.utime(next(tmp_path.glob(".hasim/b.*")), (1.1e9, 1.1e9))
    later = NotebookRecord(answers={"done:c": True, "predict:c": 1}, changed_at=1_200_000_000)
    earlier = NotebookRecord(answers={"done:a": True}, changed_at=1_000_000_000)
    records = [later.to_json(), None, "damaged", {"version": 1, "changed_at": "now"}, earlier.to_json()]
    assert read_done_keys(tmp_path / ".hasim", records) == ["done:a", "done:b", "done:c"]


@pytest.mark.parametrize("stems", list(permutations(["a.b", "a_b", "a b"], 2)), ids="+".join)
def test_notebooks_with_similar_names_have_separate_autosaves(tmp_path: Path, stems: tuple[str, str]) -> None:
    first, second = (tmp_path / f"{stem}.ipynb" for stem in stems)
    work(first, "SAVED").type_command("UNSAVED")
    other = RecordPage(second)
    assert (other.record, other.backup) == (None, None)
    assert "UNSAVED" in RecordPage(first).record["sessions"]["cell"]


def test_index_has_the_progress_of_a_carried_notebook_and_opening_does_not_reorder_it(tmp_path: Path) -> None:
    for name in "ab":
        write_record(tmp_path / f"{name}.ipynb", NotebookRecord(answers={f"done:{name}": True}).to_json())
    RecordPage(tmp_path / "a.ipynb")
    os.utime(next(tmp_path.glob(".hasim/a.*")), (1e9, 1e9))
    RecordPage(tmp_path / "b.ipynb")
    os.utime(next(tmp_path.glob(".hasim/b.*")), (1.1e9, 1.1e9))
    RecordPage(tmp_path / "a.ipynb")
    assert read_done_keys(tmp_path / ".hasim") == ["done:a", "done:b"]


@pytest.mark.slow
def test_answer_and_its_command_are_one_change(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with open_kernel(read_code_cells("en", "01-failover")) as lesson:
        page = RecordPage(tmp_path / "a.ipynb", RECORD)
        with page.use_kernel():
            lesson.run("start", "kill-1", "kill-2")
            with monkeypatch.context() as patched:
                patched.setenv("HASIM_PREDICT", "on")
                lesson.run("kill-3")
                before, count = page.record, len(page.messages)
                predict._pending[-1].submit("node2")
    assert len(page.messages) == count + 1
    assert any(key.startswith("predict:kill-3") for key in page.record["answers"])
    assert str(page.record["sessions"]).count("pkill") > str(before["sessions"]).count("pkill")


def test_without_extension_answers_are_saved_in_an_output(monkeypatch: pytest.MonkeyPatch) -> None:
    outputs: dict[str, Any] = {}
    monkeypatch.setattr(record, "get_ipython", lambda: SimpleNamespace(kernel=None))
    monkeypatch.setattr(record, "display_output", lambda data, display_id, update: outputs.update({display_id: data}))
    RECORD.attach("a")
    RECORD.keep_answer("a", "node1")
    RECORD.keep_answer("b", "node2")
    notebook = {"cells": [{"outputs": [{"data": data} for data in outputs.values()]}]}
    assert NotebookRecord.from_notebook(notebook).answers == {"a": "node1"}


def test_damaged_entries_do_not_discard_the_others() -> None:
    data = {"version": 1, "sessions": [], "attempts": {"a": 1, "b": "text"}, "answers": None}
    assert NotebookRecord.from_json(data) == NotebookRecord(attempts={"b": "text"})


def test_metadata_takes_precedence_over_outputs() -> None:
    output = {"data": {MIME_TYPE: NotebookRecord(answers={"a": 2, "b": 2}).to_json()}}
    metadata = {METADATA_KEY: NotebookRecord(answers={"a": 1}).to_json()}
    notebook = {"metadata": metadata, "cells": [{}, {"outputs": [output]}]}
    assert NotebookRecord.from_notebook(notebook).answers == {"a": 1, "b": 2}


@pytest.mark.parametrize(
    "notebook",
    [
        [],
        {},
        {"cells": [1]},
        {"cells": [], "metadata": {METADATA_KEY: {"version": 2}}},
    ],
)
def test_invalid_notebook_raises(notebook: object) -> None:
    with pytest.raises(ValueError, match=r"not a Jupyter notebook|damaged"):
        NotebookRecord.from_notebook(notebook)
