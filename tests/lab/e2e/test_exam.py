"""Browser test: a learner practices the exam, takes it with another number in a new kernel, and is graded."""

import csv
from pathlib import Path
from typing import Any

import pytest

from hasim.cli import main
from hasim.course import get_exercise
from hasim.i18n import translate
from scripts import browser
from tests.lab.lab_page import LAPTOP, RESTART, LabPage
from tests.lab.lesson.test_hand_in_e2e import download_notebook, reach_cell, reload_page

TASKS = {"task-1": "exam/build", "task-3": "exam/protect"}


def enter_number(page: Any, number: int) -> Any:
    """Type an exam number into the set-up cell, and return that cell without running it."""
    cell = reach_cell(page, "start")
    cell.locator(".cm-content").click()
    page.keyboard.press("End")
    page.keyboard.press("Control+Shift+ArrowLeft")
    page.keyboard.type(str(number))
    return cell


def find_card(page: Any, cell: str, number: int) -> Any:
    """Wait until a cell has a working card for an exam number, and return that card."""
    card = reach_cell(page, cell).locator(f".hasim-live .hasim-card:has([data-hasim-exam='{number}'])")
    card.wait_for()
    page.wait_for_function(browser.READY)
    return card


def run_command(card: Any, line: str) -> None:
    card.locator(".hasim-terminal-link").click()
    terminal = card.page.locator(".hasim-terminal-slot .hasim-terminal:visible")
    terminal.locator(".xterm").click()
    card.page.keyboard.insert_text(line)
    card.page.keyboard.press("Enter")
    card.page.wait_for_function(browser.READY)


def solve_fencing_task(page: Any, number: int) -> None:
    card = find_card(page, "task-3", number)
    device = get_exercise("exam/protect", number).list_solution()[0]["run"]
    run_command(card, f"{device}; crm configure property no-quorum-policy=stop stonith-enabled=true; sleep 30")
    card.locator(".hasim-exercise-check").click()
    card.get_by_text(translate("exercise.passed", "en")).wait_for()


@pytest.mark.browser
@pytest.mark.exhaustive
def test_practice_does_not_affect_the_exam(lab_page: LabPage, tmp_path: Path) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("23-exam.ipynb", "en")
    for cell in TASKS:
        reach_cell(page, cell).locator(".hasim-run").click()
        find_card(page, cell, 1)
    solve_fencing_task(page, 1)
    run_command(find_card(page, "task-1", 1), "echo practice")

    page.evaluate(RESTART)
    reload_page(lab_page)
    enter_number(page, 4711).locator(".hasim-run").click()
    card = find_card(page, "task-3", 4711)
    assert translate("exercise.passed", "en") not in card.inner_text()
    lab_page.save_screenshot("exam-new-number")
    solve_fencing_task(page, 4711)
    card = find_card(page, "task-1", 4711)
    assert translate("exercise.restored", "en") not in card.inner_text()
    run_command(card, "crm_mon -1")
    card.locator(".hasim-exercise-check").click()
    card.get_by_text(translate("exercise.incomplete", "en", met=0, count=7)).wait_for()
    lab_page.save_screenshot("exam-checked")

    # The practice returns with its number, even if the cell is only left and not run.
    enter_number(page, 1)
    page.locator(".jp-MarkdownCell li").last.click()
    find_card(page, "task-1", 1).get_by_text(translate("exercise.restored", "en")).wait_for()
    find_card(page, "task-3", 1).get_by_text(translate("exercise.passed", "en")).wait_for()

    lab_page.save()
    (tmp_path / "ann.ipynb").write_text(download_notebook(page), encoding="utf-8")
    arguments = ["--exam", "4711", "--lang", "en", "-o", str(tmp_path / "grades.txt")]
    assert main(["grade", str(tmp_path / "ann.ipynb"), *arguments]) == 0
    (row,) = csv.DictReader((tmp_path / "grades.txt").read_text(encoding="utf-8-sig").splitlines())
    assert [row[name] for name in (*TASKS.values(), "total")] == ["0", "100", "100"]
