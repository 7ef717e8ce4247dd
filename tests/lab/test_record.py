"""The record of sessions, attempts and first answers that is saved in the notebook."""

import json
import shutil
from copy import deepcopy
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from hasim import Session
from hasim.course.learner.record import METADATA_KEY, MIME_TYPE, NotebookRecord
from hasim.lab import Board, autosave_folder, record
from hasim.lab.model import autosave
from hasim.lab.record import RECORD, RecordKeeper


@pytest.fixture
def sent(monkeypatch: pytest.MonkeyPatch) -> list[NotebookRecord]:
    """The changes that are sent to the page."""
    changes: list[NotebookRecord] = []
    monkeypatch.setattr(RecordKeeper, "_send", lambda _, change: changes.append(deepcopy(change)))
    return changes


def test_first_answer_is_shared_by_kernels(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path))
    first, second = RecordKeeper(), RecordKeeper()
    assert second.get_answer("a") is None
    assert first.keep_answer("a", "node1") == "node1"
    assert (first.keep_answer("a", "node2"), second.keep_answer("a", "node2")) == ("node1", "node1")
    second.keep_answer("b", 2)
    first.keep_answer("c", 3)
    assert [RecordKeeper().get_answer(key) for key in "abc"] == ["node1", 2, 3]


def test_connecting_adopts_saved_answers_and_sends_earlier_ones(sent: list[NotebookRecord]) -> None:
    RECORD.keep_answer("a", "later")
    RECORD.keep_answer("b", "only")
    assert sent == []
    RECORD.connect(json.dumps(NotebookRecord(answers={"a": "first"}).to_json()))
    RECORD.keep_answer("c", "new")
    assert [change.answers for change in sent] == [{"a": "first", "b": "only"}, {"c": "new"}]


@pytest.mark.slow
def test_board_resumes_from_notebook_on_another_computer(sent: list[NotebookRecord], tmp_path: Path) -> None:
    def open_board(folder: Path, saved: NotebookRecord) -> Board:
        folder.mkdir()
        autosave._boards_per_cell.clear()
        RECORD.reset()
        RECORD.connect(json.dumps(saved.to_json()))
        return Board(Session("bare"), autosave=str(folder))

    open_board(tmp_path / "school", NotebookRecord()).session.run("node1", "touch /root/mine")
    board = open_board(tmp_path / "home", sent[-1])
    assert board.controller.autosave is not None
    if board.controller.autosave.resumable is not None:
        board.controller.autosave.resume(lambda done, total: None)
    assert board.session.run("node1", "ls /root/mine").exit == 0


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


@pytest.mark.parametrize(("copy", "expected"), [(shutil.move, "text"), (shutil.copy, "")])
def test_attempt_follows_a_renamed_notebook_but_not_a_copy(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, copy: Any, expected: str
) -> None:
    monkeypatch.setattr(autosave_folder, "get_notebook_folder", lambda: tmp_path)
    monkeypatch.setenv("HASIM_AUTOSAVE", "on")
    monkeypatch.setenv("JPY_SESSION_NAME", "old.ipynb")
    (tmp_path / "old.ipynb").touch()
    RecordKeeper().keep_attempt("a", "text")
    copy(tmp_path / "old.ipynb", tmp_path / "new.ipynb")
    monkeypatch.setenv("JPY_SESSION_NAME", "new.ipynb")
    assert RecordKeeper().get_attempt("a") == expected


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
