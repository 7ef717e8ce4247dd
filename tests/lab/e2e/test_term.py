"""Browser tests: a term's work is handed in as one download, and a newer download replaces an older one."""

import csv
import json
import shutil
from dataclasses import replace
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import pytest

from hasim.cli import main
from hasim.course import get_exercise
from hasim.i18n import translate
from scripts import browser
from tests.lab.e2e.test_backup import OFFER, STATE, choose_file, find_in_file_menu
from tests.lab.e2e.test_download import (
    FIRST,
    INDEX,
    OPEN,
    OUTCOMES,
    QUIZZES,
    SECOND,
    answer_quiz,
    copy_course,
    download,
    launch,
    wait_for_progress,
)
from tests.lab.e2e.test_exam import enter_number, find_card, run_command, solve_fencing_task
from tests.lab.interruptions import LIVE_BOARD
from tests.lab.lab_page import LabPage
from tests.lab.lesson.test_hand_in_e2e import reach_cell
from tests.lab.untrusted import wait_for_rest
from tests.support.lesson_runner import NOTEBOOKS
from tests.support.record_page import read_record

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]

EXAM, RENAMED = "23-exam.ipynb", "hanako.ipynb"


def download_work(page: Any, folder: Path) -> Path:
    return download(find_in_file_menu(page, "download-work"), folder)


def read_row(path: Path, *options: str) -> dict[str, str]:
    """Grade one learner's file, and return the cells that are not empty."""
    output = path.with_name("grades.txt")
    assert main(["grade", str(path), "--lang", "en", "--replace", "-o", str(output), *options]) == 0
    (row,) = csv.DictReader(output.read_text(encoding="utf-8-sig").splitlines())
    return {name: cell for name, cell in row.items() if cell and name != "learner"}


def test_one_download_has_the_homework_and_the_exam(lab_page: LabPage, tmp_path: Path) -> None:
    from playwright.sync_api import expect

    home = tmp_path / "home"
    folder = home / "work" / "en"
    for edition in ("en", "ja"):
        copy_course(home / "work" / edition)
    shutil.copy(NOTEBOOKS / "en" / EXAM, folder)
    with launch(lab_page, home, f"en/{FIRST}", is_binder=False) as term:
        answer_quiz(term, FIRST)
        term.page.evaluate(OPEN, f"ja/{SECOND}")
        term.page.wait_for_selector(f".hasim-notebook[lang=ja] {LIVE_BOARD}:visible")
        answer_quiz(replace(term, path=home / "work" / "ja" / SECOND), SECOND)
        term.page.evaluate(OPEN, f"en/{EXAM}")
        term.page.get_by_role("heading", name="Exam").wait_for()
        wait_for_rest(term.page)
        reach_cell(term.page, "task-3").locator(".hasim-run").click()
        solve_fencing_task(term.page, 1)
        replace(term, path=folder / EXAM).save()
    term.page.close()

    # On another port, the browser has none of its copies.
    shutil.rmtree(home / "settings")
    (folder / FIRST).rename(folder / RENAMED)
    with launch(lab_page, home, f"en/{EXAM}", is_binder=False) as exam:
        page = exam.page
        wait_for_rest(page)
        enter_number(page, 4711).locator(".hasim-run").click()
        card = find_card(page, "task-3", 4711)
        device = get_exercise("exam/protect", 4711).list_solution()[0]["run"]
        properties = "stonith-enabled=true no-quorum-policy=stop startup-fencing=false"
        run_command(card, f"{device}; crm configure property {properties}; sleep 30")
        card.locator(".hasim-exercise-check").click()
        verdict = card.get_by_text(translate("exercise.incomplete", "en", met=6, count=7))
        verdict.wait_for()
        assert "startup-fencing" in card.locator(".hasim-card-goals").inner_text()
        exam.save_screenshot("exam-harm")
        card.locator(".hasim-exercise-restart").click()
        verdict.wait_for(state="detached")
        note = card.get_by_text(translate("exercise.better_kept", "en", percentage=87))
        expect(note).to_be_in_viewport(ratio=1)
        exam.save_screenshot("exam-better-kept")
        archive = download_work(page, tmp_path)
        exam.wait_for_text(".hasim-backup-result", "contains: 23-exam, hanako, ../ja/02-status-and-logs.")
        exam.save_screenshot("download-listed")

    with ZipFile(archive) as files:
        assert files.namelist() == [f"hasim-lessons/{name}" for name in (f"en/{EXAM}", f"en/{RENAMED}", f"ja/{SECOND}")]
    assert read_row(archive) == {**dict.fromkeys(QUIZZES.values(), "20"), "total": "40", "out of": "40"}
    practice = translate("grade.other-exam", "en", exercise="exam/protect", other=1, number=4711)
    expected = {"exam/protect": "87", "total": "87", "out of": "400", "remarks": f"{EXAM}: {practice}"}
    assert read_row(archive, "--exam", "4711") == expected


def restore(page: Any, file: Path) -> list[str]:
    """Continue from a file, and return what the dialog says about its notebooks."""
    choose_file(find_in_file_menu(page, "continue-from-file"), file)
    page.wait_for_selector(OUTCOMES)
    outcomes: list[str] = page.locator(OUTCOMES).all_inner_texts()
    page.click(".jp-Dialog .jp-mod-accept")
    return outcomes


def continue_lesson(lab_page: LabPage) -> None:
    """Click the Continue button of the index, and wait until the lesson has resumed."""
    wait_for_progress(lab_page.page, 1)
    lab_page.page.locator(".jp-Notebook:visible").get_by_role("link", name="Continue").click()
    lab_page.page.wait_for_selector(f"{LIVE_BOARD}:visible")
    wait_for_rest(lab_page.page)


@pytest.mark.parametrize("is_opened", [False, True])
def test_newer_archive_replaces_older_work(lab_page: LabPage, tmp_path: Path, is_opened: bool) -> None:
    with launch(lab_page, tmp_path / "school", f"en/{FIRST}", is_binder=False) as school:
        school.page.wait_for_selector(f"{LIVE_BOARD}:visible")
        school.run_cell("kill-1")
        step = school.run_cell("kill-2")
        school.page.click(".hasim-action-kill")
        step.locator(".hasim-step[data-hasim-card=done]:visible").wait_for()
        school.page.evaluate(OPEN, f"en/{INDEX}")
        old = download_work(school.page, tmp_path / "old")
        school.page.evaluate(OPEN, f"en/{FIRST}")
        school.run_cell("kill-3").get_by_role("button", name="node2", exact=True).click()
        school.wait_for_resource("httpd", "node2")
        state = browser.evaluate_in_kernel(school.page, STATE)
        school.page.evaluate(OPEN, f"en/{INDEX}")
        new = download_work(school.page, tmp_path / "new")
    school.page.close()

    with launch(lab_page, tmp_path / "home", f"en/{INDEX}", is_binder=False) as home:
        page, lesson = home.page, home.path.with_name(FIRST)
        wait_for_rest(page)
        assert restore(page, old) == [f"{FIRST}: restored"]
        if is_opened:
            continue_lesson(home)
            home.wait_for_resource("httpd", "node1")
            page.evaluate(OPEN, f"en/{INDEX}")
            assert restore(page, new) == [f"{FIRST}: restored"]
        else:
            notebook = json.loads(lesson.read_bytes())
            notebook["cells"].append({"cell_type": "markdown", "id": "own", "metadata": {}, "source": "My own note"})
            lesson.write_text(json.dumps(notebook), encoding="utf-8")
            kept = lesson.with_stem("01-failover-original")
            assert restore(page, new) == [f"{FIRST}: restored; the cells that it replaced are in {kept.name}"]
            assert "My own note" in kept.read_text(encoding="utf-8")
            kept.unlink()
        [backup] = lesson.parent.glob(".hasim/replaced/*.ipynb.bak")
        assert set() < read_record(backup)["answers"].keys() < state[2].keys()
        assert restore(page, old) == [f"{FIRST}: already up to date"]
        assert sorted(path.name for path in lesson.parent.glob("*.ipynb")) == [INDEX, FIRST, SECOND]

        continue_lesson(home)
        home.wait_for_resource("httpd", "node2")
        assert browser.evaluate_in_kernel(page, STATE) == state
        assert page.locator(f"{OFFER}, .hasim-stale, .hasim-other-copy").count() == 0
        home.save_screenshot("download-newer")
        replace(home, path=lesson).save()
        assert read_record(lesson)["answers"] == state[2]

        # The backup opens as the guide says, with its finished cards.
        lesson.with_name(backup.stem).write_bytes(backup.read_bytes())
        page.evaluate(OPEN, f"en/{backup.stem}")
        page.locator(".jp-Notebook:visible .jp-OutputArea-output", has_text="✔ Done").first.wait_for()
        home.wait_for_resource("httpd", "node1")
