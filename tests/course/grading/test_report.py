"""Tests of the class report, on a class of 30 with a planted mistake and two planted copies."""

import json
from pathlib import Path

import pytest

from hasim.cli import main
from hasim.course import grade_submissions, load_task
from hasim.course.record import METADATA_KEY, NotebookRecord
from hasim.replay.autosave_journal import ATTEMPT_KEY

TASK, INCIDENT = "failover/bring-back", "incidents/no-failover"
CLEANUP, MOVE, CLEAR = "crm resource cleanup web", "crm resource move web node1 force", "crm resource clear web"
DETOUR = ["crm statsu", CLEANUP, "crm_mon -1 | tail -3", MOVE, CLEAR]


def play(lines: list[str], name: str = TASK, seed: int = 0) -> str:
    attempt = load_task(name, seed)
    if name == INCIDENT:
        attempt.solve()
        attempt.session.header[ATTEMPT_KEY] = {"hints": seed % 4}
    for line in lines:
        attempt.session.run(attempt.session.nodes[0], line)
        attempt.session.settle()
    return attempt.session.dumps()


def submit(path: Path, sessions: list[str], answers: dict[str, object]) -> None:
    record = NotebookRecord({str(index): text for index, text in enumerate(sessions)}, answers=answers)
    path.parent.mkdir(exist_ok=True)
    path.write_text(json.dumps({"cells": [], "metadata": {METADATA_KEY: record.to_json()}}), encoding="utf-8")


def write_class(folder: Path) -> None:
    work = [play(DETOUR), play([*DETOUR, "ls"]), *[play([CLEANUP, MOVE, CLEAR])] * 8]
    work += [*[play([CLEANUP])] * 4, *[play([CLEANUP, MOVE])] * 9, *[play([])] * 7]
    incidents = {2: [play([], INCIDENT, 4712)], 3: [play(["ls"], INCIDENT, 4712)], 4: [play([], INCIDENT, 815)]}
    for index, text in enumerate(work):
        node = "node1" if index % 3 else "node2"
        answer = {
            "question": "Where will httpd run?",
            "answer": node,
            "correct": node == "node2",
            "cell": "pkill -9 httpd",
        }
        submit(folder / f"learner{index:02}.ipynb", [text, *incidents.get(index, ())], {"predict:kill-3:1": answer})


@pytest.mark.slow
def test_report_names_common_mistake_first_and_flags_copies(tmp_path: Path) -> None:
    write_class(tmp_path)
    report = grade_submissions(tmp_path)
    first = [TASK, "no extra location constraints remain", 9, 23, "move-without-clear"]
    assert report.unmet_goals().iloc[0].tolist() == first
    assert report.wrong_answers()[["answer", "learners", "answered"]].values.tolist() == [["node1", 20, 30]]
    pairs = report.similar_work()[["learner", "other", "same_seed"]].values.tolist()
    assert pairs == [["learner02", "learner03", True], ["learner00", "learner01", False]]
    assert report.hints().values.tolist() == [[INCIDENT, "learner04", 3, False]]
    assert report.points().count().tolist() == [30, 3]
    page = report.to_html()
    assert "The constraint that the move created" in page
    assert (
        page.index("no extra location") < page.index("the website runs on node1") < page.index("learner02, learner03")
    )


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_submission_cannot_inject_into_or_inflate_page(tmp_path: Path, lang: str) -> None:
    attack = "<script>\ud800" * 100
    answers: dict[str, object] = {
        f"predict:{index}": {"question": attack, "answer": attack, "correct": False, "cell": [1]}
        for index in range(2000)
    }
    submit(tmp_path / "class" / "eve.ipynb", [], answers | {"predict:damaged": 7})
    assert main(["grade", str(tmp_path / "class"), "-o", str(tmp_path / "grades.csv"), "--lang", lang]) == 0
    page = (tmp_path / "grades.html").read_text(encoding="utf-8")
    assert "&lt;script" in page
    assert "<script" not in page
    assert len(page) < 30_000
