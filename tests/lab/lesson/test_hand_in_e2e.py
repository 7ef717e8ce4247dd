"""Browser test: a lesson's exercises are solved, saved as one notebook, and graded in a class archive."""

import csv
import json
from pathlib import Path
from zipfile import ZipFile

import pytest

from hasim.cli import main
from hasim.course import get_exercise
from hasim.i18n import translate
from scripts import browser
from tests.lab.lab_page import RESTART, LabPage

TASK, QUIZ = "failover/bring-back", "failover/one-more"
SOLUTION = ("crm resource cleanup httpd", "crm node standby node2", "crm node online node2")


def find_cell(notebook: Path, text: str) -> str:
    cells = json.loads(notebook.read_text(encoding="utf-8"))["cells"]
    return str(next(cell["id"] for cell in cells if cell["cell_type"] == "code" and text in "".join(cell["source"])))


@pytest.mark.browser
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_saved_lesson_is_graded_in_class_archive(lab_page: LabPage, tmp_path: Path, lang: str) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lesson("01-failover.ipynb", lang)
    unattempted = lab_page.path.read_text(encoding="utf-8")
    start, task_cell, quiz_cell = (find_cell(lab_page.path, text) for text in ("start_lesson", TASK, QUIZ))
    passed = translate("exercise.passed", lang)
    lab_page.run_cell(start)

    task = lab_page.run_cell(task_cell)
    terminal = page.locator(".hasim-page-terminal textarea:visible").first
    for command in SOLUTION:
        terminal.fill(command)
        terminal.press("Enter")
        lab_page.read_saved(command)
    task.locator(".hasim-exercise-check").click()
    task.locator(".hasim-exercise").get_by_text(passed).wait_for()
    lab_page.save_screenshot("hand-in-passed")
    task.locator(".hasim-exercise-restart").click()
    page.wait_for_selector("button.hasim-action-undo:disabled:visible")

    # Without the autosave folder, the new kernel has only the notebook, as on another computer.
    page.evaluate(RESTART)
    page.wait_for_function(browser.READY)
    (lab_page.path.parent / ".hasim").rename(tmp_path / "autosaves")
    lab_page.run_cell(start)
    lab_page.run_cell(task_cell).locator(".hasim-exercise").get_by_text(passed).wait_for()
    quiz = lab_page.run_cell(quiz_cell).locator(".hasim-exercise")
    quiz.get_by_role("button", name="node2").click()
    quiz.locator(".hasim-exercise-check").click()
    quiz.get_by_text(translate("exercise.incorrect", lang)).wait_for()
    quiz.locator(".widget-toggle-button").last.click()
    quiz.locator(".hasim-exercise-check").click()
    quiz.get_by_text(f"✔ {translate('exercise.correct', lang)}").wait_for()
    lab_page.save_screenshot("hand-in-quiz")
    notebook = lab_page.read_saved(r"\"answer\": \"nowhere\"")

    answered = get_exercise(QUIZ).setup.create_session(lang, QUIZ)
    answered.set_metadata("answer", "nowhere")
    with ZipFile(tmp_path / "class.zip", "w") as archive:
        archive.writestr("Ann_1_assignsubmission_file/01-failover.ipynb", notebook)
        archive.writestr("Bo_2_assignsubmission_file/quiz.hasim.jsonl", answered.dumps())
        archive.writestr("Cy_3_assignsubmission_file/01-failover.ipynb", unattempted)
        archive.writestr("Di_4_assignsubmission_file/01-failover.ipynb", notebook[: len(notebook) // 2])
    assert main(["grade", str(tmp_path / "class.zip"), "--lang", "en", "-o", str(tmp_path / "grades.csv")]) == 0
    rows = csv.DictReader((tmp_path / "grades.csv").read_text(encoding="utf-8-sig").splitlines())
    assert [(row["learner"], row[TASK], row[QUIZ], row["remarks"]) for row in rows] == [
        ("Ann", "100", "0", ""),
        ("Bo", "", "100", ""),
        ("Cy", "", "", "no saved exercises in 01-failover.ipynb"),
        ("Di", "", "", "01-failover.ipynb: cannot be read: the file is damaged or incomplete"),
    ]
