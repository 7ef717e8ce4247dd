"""What a learner sees beside the notebook is saved in its record, and comes back in a new kernel."""

import json
from pathlib import Path
from typing import Any

import pytest

from hasim import Cluster
from hasim.course.learner.copies import parse_copy
from hasim.course.learner.record import NotebookRecord
from hasim.course.learner.screen import parse_screen
from hasim.i18n import translate
from hasim.lab import Board, exercise, import_cluster, short_test
from hasim.lab.autosave_folder import hash_text
from hasim.lab.dock import DOCK
from hasim.lab.model.autosave import _boards_per_cell
from hasim.lab.notebook import impersonate_cell
from hasim.lab.panels.terminal import TerminalPane
from hasim.lab.record import RECORD
from hasim.session import Session
from tests.support.record_page import RecordPage

pytestmark = pytest.mark.slow

CONFIGURATION = "property stonith-enabled=false\nprimitive ledger ocf:pacemaker:Dummy"


@pytest.fixture(autouse=True)
def _connect(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path / "autosave"))
    restart_kernel()


def restart_kernel() -> None:
    saved = json.dumps(RECORD._record.to_json())
    RECORD.reset()
    _boards_per_cell.clear()
    RECORD.connect(saved, ["page"])


def reopen(session: Session) -> Board:
    restart_kernel()
    with impersonate_cell("cell"), DOCK.resume():
        return Board(session, title="one")


def submit(pane: TerminalPane, text: str) -> None:
    pane.handle_request({"id": text, "request": {"type": "submit", "text": text}})


def test_selection_comes_back(start: Session) -> None:
    with impersonate_cell("cell"):
        board = Board(start.fork(), title="one")
    board.controller.select("vip")
    board.controller.toggle_scores("httpd")
    controller = reopen(start.fork()).controller
    assert (controller.selected, controller.followed, controller.scored) == ("vip", "vip", "httpd")
    assert reopen(Cluster(2)).controller.scored == ""


def test_terminal_lists_the_changes_that_were_not_committed(start: Session) -> None:
    with impersonate_cell("cell"):
        board = Board(start.fork(), title="one")
    submit(TerminalPane(board.controller, "node2", "en"), "crm configure\nprimitive a Dummy params password=hunter2")
    reopen(start.fork())  # A visit without a command must not forget them.
    pane = TerminalPane(reopen(start.fork()).controller, "node1", "en")
    assert "had not been committed" in pane.text
    assert "primitive a Dummy" in pane.text
    assert "hunter2" not in json.dumps(RECORD.screen)
    submit(pane, "crm configure\nproperty maintenance-mode=true\ncommit")
    assert "had not been committed" not in pane.text + TerminalPane(reopen(start.fork()).controller, "node1", "en").text


def test_adoptions_can_be_undone_in_a_new_kernel() -> None:
    with impersonate_cell("cell"):
        board = Board(Cluster(2), title="one")
    for count in (3, 4):
        board.controller.adopt(Cluster(count))
    board.standby("node1")
    board = reopen(Cluster(2))
    counts = []
    for _ in range(3):
        board.undo()
        counts.append(len(board.session.nodes))
    assert counts == [4, 3, 2]


def test_only_board_of_a_task_has_a_tab() -> None:
    name = exercise("exam/find", hints=False, lang="en").board.view.name
    (tab,) = (board for board in DOCK.get_state()["boards"] if board["key"] == name)
    assert (tab["title"], tab["is_task"]) == ("Task 2", True)


@pytest.mark.parametrize("cell_id", ["cell", ""], ids=["present", "release 0.1.0"])
def test_imported_cluster_comes_back(cell_id: str) -> None:
    with impersonate_cell(cell_id):
        panel = import_cluster(lang="en")
    panel.box.load(CONFIGURATION)
    assert panel.board
    panel.board.standby("node1")
    restart_kernel()
    with impersonate_cell("cell"):
        board = import_cluster(lang="en").board
    assert board
    assert board.session.running() == {"ledger": ["node2"]}
    assert hash_text("cell") in RECORD.list_sessions()


def test_second_test_shows_no_question_before_its_button_is_clicked() -> None:
    test = short_test("after", lang="en")
    assert [action.label for action in test.card.actions.values()] == [translate("quiz.start_after", "en")]
    test.card.click("start")
    test.card.click(next(iter(test.card.actions)))
    assert "Question 2 of 8" in short_test("after", lang="en").card.html


def test_screen_is_not_work(tmp_path: Path) -> None:
    page = RecordPage(tmp_path / "lesson.ipynb")
    page.type_command("one")
    version = page.record["changes"]
    with page.use_kernel() as keeper:
        keeper.update_screen(parse_screen({"boards": [{"title": "a"}, {"title": "b"}], "front": "b"}))
    page.save()
    reopened = RecordPage(page.path)
    assert (reopened.record["changes"], reopened.keeper.screen["front"], reopened.backup) == (version, "b", None)


@pytest.mark.parametrize("screen", [[], "x", {"boards": [None, {"title": 1, "uncommitted": [1]}], "cells": {"a": []}}])
def test_damaged_screen_costs_no_work(screen: Any) -> None:
    record = NotebookRecord(answers={"a": 1}, changes={"writer": 1})
    copy = parse_copy(record.to_json() | {"screen": screen})
    assert (copy.is_damaged, copy.record, copy.record.changes) == (False, record, record.changes)
    assert copy.record.screen["cells"] == {}
