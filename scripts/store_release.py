"""Write one file of each kind that users keep, for the tests of later releases.

    python -m scripts.store_release tests/data/releases/VERSION

The notebooks are saved by a browser in the middle of a lesson, an exercise, and the exam. ``expected.json`` has the
clusters, the progress, and the points that this release finds in the files.
"""

import csv
import json
import shutil
import sys
import tempfile
from contextlib import chdir
from pathlib import Path
from typing import Any

from hasim import Session
from hasim.cli import main
from hasim.course import get_exercise
from hasim.course.learner.record import DONE_PREFIX, NotebookRecord
from hasim.course.lessons.notebooks import find_lessons_folder
from hasim.lab.model.autosave import restore_branches
from hasim.replay.files.autosave_journal import parse_journal
from scripts import browser

NOTEBOOKS = ("en/01-failover.ipynb", "ja-pcs/01-failover.ipynb", "en/23-exam.ipynb")
"""The notebooks that are left in a step, in an exercise, and in the exam."""


def describe_cluster(session: Session) -> dict[str, Any]:
    """Return the facts about a cluster that every release must reproduce."""
    status = session.view()
    fail_counts = status.failcounts if status else {}
    return {"inputs": len(session.history), "time": session.time, "running": session.running(), "failed": fail_counts}


def describe_notebook(path: Path) -> dict[str, Any]:
    """Return the cluster of each Board in a notebook, and its finished cards."""
    record = NotebookRecord.from_notebook(json.loads(path.read_bytes()))
    clusters = {}
    for key, text in record.sessions.items():
        journal = parse_journal(text)
        assert journal is not None
        clusters[key] = describe_cluster(restore_branches(journal, journal.header, "en", lambda *_: None).current)
    return {"clusters": clusters, "done": sorted(record.select(DONE_PREFIX).answers)}


def read_points(path: Path, *options: str) -> dict[str, str]:
    """Grade a file, and return the points of each task that it has worked on."""
    with tempfile.TemporaryDirectory() as folder:
        output = Path(folder, "grades.csv")
        main(["grade", str(path), "--lang", "en", "-o", str(output), *options])
        (row,) = csv.DictReader(output.read_text(encoding="utf-8-sig").splitlines())
    return {name: points for name, points in row.items() if "/" in name and points not in ("", "0")}


def _write_session(target: Path) -> Session:
    session = Session("tutorial")
    session.kill("httpd")
    session.run("node1", "crm configure rsc_defaults migration-threshold=2")
    session.write("node2", "/root/メモ", "確認\n")
    session.power("node1", on=False)
    session.wait(45)
    session.kill("httpd")
    session.save(target / "session.jsonl")
    (target / "link.txt").write_text(session.to_link() + "\n", encoding="utf-8")
    return session


def _write_lesson(target: Path) -> None:
    target.mkdir()
    with chdir(target):
        assert main(["new", "week1.md", "--lang", "en"]) == 0
        assert main(["build", "week1.md"]) == 0
        Path("week1.md").unlink()  # Learners get only the compiled files.


def _type(page: Any, terminal: Any, line: str) -> None:
    terminal.locator("[data-hasim-mode=prompt] .xterm").click()
    page.keyboard.insert_text(line)
    page.keyboard.press("Enter")
    page.wait_for_timeout(1000)
    page.wait_for_function(browser.READY)


def _click(page: Any, button: Any) -> None:
    button.click()
    page.wait_for_timeout(1000)
    page.wait_for_function(browser.READY)


def _open_card(page: Any, cell: str) -> Any:
    card = browser.run_cell(page, cell).locator(".hasim-live .hasim-card")
    card.wait_for()
    return card


def _stop_in_step(page: Any) -> None:
    browser.run_cell(page, "kill-1")
    _open_card(page, "kill-2")
    _click(page, page.locator(".hasim-action-kill"))
    _click(page, _open_card(page, "kill-3").locator(".hasim-predict-choice").first)
    _type(page, _open_card(page, "kill-node2-2"), "pkill -9 httpd")


def _stop_in_exercise(page: Any) -> None:
    quiz = _open_card(page, "exercise-one-more")
    _click(page, quiz.locator(f"[value='choice:{get_exercise('failover/one-more').solve()}']"))
    _click(page, quiz.locator(".hasim-exercise-check"))
    task = _open_card(page, "exercise-bring-back")
    _type(page, task, "pcs resource cleanup httpd")
    _click(page, task.locator(".hasim-exercise-next_hint"))


def _stop_in_exam(page: Any) -> None:
    device = get_exercise("exam/protect", 1).list_solution()[0]["run"]
    fencing = f"{device}; crm configure property no-quorum-policy=stop stonith-enabled=true; sleep 30"
    for cell, line in (("task-3", fencing), ("task-4", "crm_mon -1"), ("task-1", "crm configure show")):
        card = _open_card(page, cell)
        _type(page, page.locator(".hasim-terminal-slot:visible"), line)
        if cell == "task-3":
            _click(page, card.locator(".hasim-exercise-check"))


def _write_notebooks(target: Path, scratch: Path) -> None:
    work = scratch / "work"
    with (
        browser.serve_lab(_copy_notebooks(work), scratch / "settings") as server,
        browser.open_page(scratch / "profile") as page,
    ):
        page.emulate_media(reduced_motion="reduce")
        for name, act in zip(NOTEBOOKS, (_stop_in_step, _stop_in_exercise, _stop_in_exam), strict=True):
            browser.open_notebook(page, server, name)
            browser.run_cell(page, "start")
            act(page)
            browser.run_lab_command(page, "docmanager:save")
            (target / name).parent.mkdir(exist_ok=True)
            shutil.copy(work / name, target / name)
        with page.expect_download() as download:
            browser.run_lab_command(page, "hasim:download-work")
        download.value.save_as(target / "download.zip")


def _copy_notebooks(work: Path) -> Path:
    for name in NOTEBOOKS:
        (work / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(find_lessons_folder() / name, work / name)
    return work


def store_release(target: Path) -> None:
    """Write the files and ``expected.json`` to a new folder."""
    target.mkdir(parents=True)
    session = _write_session(target)
    _write_lesson(target / "lesson")
    with tempfile.TemporaryDirectory() as scratch:
        _write_notebooks(target, Path(scratch))
    expected = {
        "session": describe_cluster(session),
        "notebooks": {name: describe_notebook(target / name) for name in NOTEBOOKS},
        "points": read_points(target / "download.zip"),
        "exam_points": read_points(target / "download.zip", "--exam", "1"),
    }
    (target / "expected.json").write_text(json.dumps(expected, indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    store_release(Path(sys.argv[1]).resolve())
