"""Browser test: lesson 1 is completed, downloaded as one file, graded in a class archive, and exported to HTML."""

import csv
import json
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import pytest

from hasim.cli import main
from hasim.course import get_exercise
from hasim.i18n import translate
from scripts import browser
from tests.lab.lab_page import RESTART, LabPage
from tests.lab.terminal_pane import PaneDriver

TASK, QUIZ = "failover/bring-back", "failover/one-more"
SOLUTION = ("crm resource cleanup httpd", "crm node standby node2", "crm node online node2")


def list_cells(notebook: Path) -> dict[str, str]:
    cells = json.loads(notebook.read_text(encoding="utf-8"))["cells"]
    return {cell["id"]: "".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"}


def follow_lesson(lab_page: LabPage, cells: dict[str, str]) -> None:
    """Run the cells before the exercises, with the first answer to each prediction and Show me for each step."""
    for cell, source in cells.items():
        if source.startswith("exercise("):
            continue
        output = lab_page.run_cell(cell)
        if source.startswith("%%predict"):
            output.locator(".hasim-predict-choice").first.click()
            lab_page.read_saved(f'"predict:{cell}:')
        elif source.startswith("your_turn("):
            output.locator(".hasim-step-show").click()
            output.locator(".hasim-step[data-hasim-card=done]:visible").wait_for()


def download_notebook(page: Any) -> str:
    with page.expect_download() as download:
        browser.run_lab_command(page, "docmanager:download")
    return Path(download.value.path()).read_text(encoding="utf-8")


@pytest.mark.browser
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_completed_lesson_is_downloaded_graded_and_exported(lab_page: LabPage, tmp_path: Path, lang: str) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lesson("01-failover.ipynb", lang)
    unattempted, cells = lab_page.path.read_text(encoding="utf-8"), list_cells(lab_page.path)
    passed = translate("exercise.passed", lang)
    follow_lesson(lab_page, cells)

    task = lab_page.run_cell("exercise-bring-back")
    for command in SOLUTION:
        PaneDriver(page).run(command)
    task.locator(".hasim-exercise").get_by_text(passed).wait_for()
    lab_page.save_screenshot("hand-in-passed")
    task.locator(".hasim-exercise-restart").click()
    page.wait_for_selector("button.hasim-action-undo:disabled:visible")

    # Without the autosave folder, the new kernel has only the notebook, as on another computer.
    page.evaluate(RESTART)
    page.wait_for_function(browser.READY)
    (lab_page.path.parent / ".hasim").rename(tmp_path / "autosaves")
    lab_page.run_cell("exercise-bring-back").locator(".hasim-exercise").get_by_text(passed).wait_for()
    quiz = lab_page.run_cell("exercise-one-more").locator(".hasim-exercise")
    quiz.get_by_role("button", name="node2").click()
    quiz.locator(".hasim-exercise-check").click()
    quiz.get_by_text(translate("exercise.incorrect", lang)).wait_for()
    quiz.locator(".hasim-exercise-choice").last.click()
    quiz.locator(".hasim-exercise-check").click()
    quiz.get_by_text(f"✔ {translate('exercise.correct', lang)}").wait_for()
    lab_page.save_screenshot("hand-in-quiz")
    lab_page.save()
    notebook = download_notebook(page)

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
        ("Bo", "", "20", ""),
        ("Cy", "", "", "no saved exercises in 01-failover.ipynb"),
        ("Di", "", "", "01-failover.ipynb: cannot be read: the file is damaged or incomplete"),
    ]

    with lab_page.open_export() as export:
        text = export.locator("body").inner_text()
        predictions, steps = (sum(s.startswith(start) for s in cells.values()) for start in ("%%predict", "your_turn("))
        assert text.count(translate("predict.answer", lang, answer="").strip()) >= predictions > 0
        assert text.count(translate("step.shown", lang)) == steps > 0
        first_answer = translate("exercise.first_answer", lang, answer="node2")
        assert [expected for expected in (passed, *SOLUTION, first_answer) if expected not in text] == []
        assert export.locator("figure.hasim-result img:visible").count() >= predictions
        assert "Box(" not in export.content()
