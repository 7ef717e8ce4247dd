"""Nobody is named for a handout's inputs or for the usual answer, and a copy is still found. The replays are real."""

import json
from pathlib import Path

import pytest

from hasim.course import grade_submissions, load_task
from hasim.course.learner.record import METADATA_KEY, NotebookRecord, RecordData
from hasim.lab import record
from hasim.lab.record import RecordKeeper

pytestmark = pytest.mark.slow

TASK = "failover/bring-back"
CRM = ["crm status", "crm resource cleanup web", "crm node standby node2", "crm node online node2"]
PCS = ["pcs status", "pcs resource cleanup web", "pcs node standby node2", "pcs node unstandby node2"]
LOOKS = ["uptime", "hostname", "crm_mon -1 | tail -3", "echo hello"]


@pytest.fixture(autouse=True)
def _in_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(record, "send_to_page", lambda target, message: None)


def work(start: RecordData | None, lines: list[str], task: str = TASK, seed: int = 0) -> RecordData:
    """Return the record after a new kernel has saved a session with these commands, which include those of `start`."""
    keeper = RecordKeeper()
    keeper.connect(json.dumps(start), ["page"])
    session = load_task(task, seed).session
    for line in lines:
        session.run(session.nodes[0], line)
        session.settle()
    keeper.update_session(task, session.dumps())
    return keeper._record.to_json()


def list_pairs(**records: RecordData) -> list[list[object]]:
    Path("class").mkdir()
    for name, data in records.items():
        Path("class", f"{name}.ipynb").write_text(json.dumps({"cells": [], "metadata": {METADATA_KEY: data}}))
    return grade_submissions("class").similar_work()[["learner", "other", "same_id"]].values.tolist()


@pytest.mark.parametrize("handed_out", [CRM[:1], LOOKS])
def test_only_the_copy_is_named_when_all_solve_a_used_handout_alike(handed_out: list[str]) -> None:
    handout = work(None, handed_out)
    solved = [*handed_out, *CRM[1:]]
    ann, bo = work(handout, solved), work(handout, solved)
    assert list_pairs(ann=ann, bo=bo, cy=work(bo, [*solved, "date"])) == [["bo", "cy", True]]


@pytest.mark.exhaustive
def test_copy_of_partial_work_is_named() -> None:
    partial = work(None, CRM[:2])
    assert list_pairs(ann=work(partial, CRM), bo=work(partial, [*CRM[:2], "date"])) == [["ann", "bo", True]]


@pytest.mark.parametrize(("count", "is_named"), [(1, False), (2, True)])
@pytest.mark.exhaustive
def test_earlier_records_share_their_common_inputs(count: int, is_named: bool) -> None:
    start = work(None, CRM[:count])
    ann, bo = work(start, CRM), work(start, [*CRM[:count], *PCS[1:]])
    del ann["starts"], bo["starts"]
    assert bool(list_pairs(ann=ann, bo=bo)) == is_named


@pytest.mark.exhaustive
def test_variant_that_came_with_a_handout_is_not_named() -> None:
    incident = {"task": "incidents/no-failover", "seed": 4711}
    handout = work(None, CRM[:1], **incident)
    assert list_pairs(ann=work(handout, CRM[:2], **incident), bo=work(handout, CRM[:3], **incident)) == []


@pytest.mark.parametrize(("minority", "majority"), [(PCS, CRM), (CRM, PCS)])
@pytest.mark.parametrize("count", [1, 4])
@pytest.mark.exhaustive
def test_usual_answer_in_the_other_tool_is_not_rare(minority: list[str], majority: list[str], count: int) -> None:
    others = {f"learner{number}": work(None, majority) for number in range(count)}
    assert list_pairs(ann=work(None, minority), bo=work(None, minority), **others) == []


def test_unusual_commands_in_the_minority_tool_are_named() -> None:
    odd = ["pcs statsu", *PCS, "pcs resource meta vip priority=7"]
    others = {f"learner{number}": work(None, CRM) for number in range(4)}
    assert list_pairs(ann=work(None, odd), bo=work(None, odd), **others) == [["ann", "bo", False]]


def test_undone_inputs_leave_no_start() -> None:
    notebook = NotebookRecord()
    for writer, lines in (("a", "1"), ("b", "1\n2\n3"), ("c", "1\n2\n3"), ("d", "1\n4")):
        notebook.note_inputs("key", f"header\n{lines}\n", writer)
        notebook.sessions["key"] = f"header\n{lines}\n"
    assert notebook.starts == {"key": {"a": 0, "d": 1}}
    assert NotebookRecord.from_json({"version": 1, "starts": {"x": 1, "y": {"a": "1"}}}).starts == {"y": {}}
