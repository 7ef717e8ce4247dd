"""Browser test: a learner completes lesson 1, which is then downloaded, graded in a class archive, and exported."""

import csv
from itertools import takewhile
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import pytest

from hasim.cli import main
from hasim.course import get_exercise
from hasim.i18n import translate
from scripts import browser
from tests.lab.card_layout import check_card, find_problems
from tests.lab.lab_page import KERNEL_STATE, LAPTOP, RESTART, SHOWS_STATE, LabPage
from tests.support.lesson_kernel import read_code_cells

TASK, QUIZ = "failover/bring-back", "failover/one-more"
SOLUTION = ("crm resource cleanup httpd", "crm node standby node2", "crm node online node2")
IS_FILLED = "(link) => getComputedStyle(link).backgroundColor !== 'rgba(0, 0, 0, 0)'"
KILL = "pkill -9 httpd"
BUTTONS = {"kill-2": ["kill"], "move-force": ["move", "move.mod-warning"]}
COMMANDS = {"kill-node2-2": [KILL, KILL], "unmove": ["crm resource clear web"]}
SHOWN_STEP, INTERRUPTED_STEP = "cleanup-node1", "unmove"
RESULTS = {
    "kill-1": ("node1", "0 → 1"),
    "kill-2": ("node1", "1 → 2"),
    "kill-3": ("node2", "2 → 3"),
    "kill-node2-2": ("node2", "1 → 2"),
    "kill-node2-3": (None, "2 → 3"),
    "cleanup-node2": ("node2", "3 → 0"),
    "cleanup-node1": ("node2", "3 → 0"),
    "move-force": ("node1", "→ node1"),
    "trap-3": (None, "2 → 3"),
    "unmove": ("node2", "→ node2"),
}
"""The node that runs httpd after a cell, and a change in its fail count or placement that the plots describe."""
LABEL_CELL = """(id) => {
  const cell = window.jupyterapp.shell.currentWidget.content.widgets.find(({ model }) => model.id === id);
  cell.node.dataset.testCell = id;
  return !cell.hasClass("hasim-withheld");
}"""
"""JavaScript that labels a cell with its ID, which Jupyter omits from the page, and returns whether it is shown."""


def reach_cell(page: Any, cell: str) -> Any:
    """Wait until the lesson shows a cell, scroll to it, and return its locator."""
    page.wait_for_function(LABEL_CELL, arg=cell)
    found = page.locator(f"[data-test-cell={cell}]")
    found.scroll_into_view_if_needed()
    return found


def type_command(cell: Any, line: str) -> None:
    cell.locator("[data-hasim-mode=prompt] .xterm").click()
    cell.page.keyboard.type(f"{line}\n")
    cell.locator("[data-hasim-mode=busy]").wait_for(state="detached")


def reload_page(lab_page: LabPage) -> None:
    lab_page.save()
    lab_page.page.reload()
    lab_page.page.wait_for_function(browser.READY)


def check_board(lab_page: LabPage, node: str | None, change: str) -> str:
    """Wait until the diagram and the plots show where httpd runs and what changed. Return the plots' markup."""
    page = lab_page.page
    if node:
        lab_page.wait_for_resource("httpd", node)
    [(title, time)] = browser.evaluate_in_kernel(page, KERNEL_STATE)
    page.wait_for_function(SHOWS_STATE, arg=[title, time, True, "false"])
    page.wait_for_selector(f"{browser.PLOT}:visible")
    return str(page.locator(f".hasim-plot-image[aria-label*='{change}']:visible").inner_html())


def follow_lesson(lab_page: LabPage, cells: dict[str, str]) -> None:
    """Go through the cells before the exercises with the mouse and the keyboard. Cards must open by themselves."""
    page, plots = lab_page.page, ""
    for name, source in takewhile(lambda item: not item[1].startswith("exercise("), cells.items()):
        cell = reach_cell(page, name)
        card = cell.locator(".hasim-live .hasim-card")
        if source.startswith("%%predict"):
            card.locator(".hasim-predict-choice").first.click()
        elif name in BUTTONS:
            card.wait_for()
            for button in BUTTONS[name]:
                page.click(f".hasim-action-{button}")
        elif name == SHOWN_STEP:
            card.locator(".hasim-step-show").click()
        elif name in COMMANDS:
            for line in COMMANDS[name]:
                type_command(cell, "seq 30; ls missing")
                card.locator(".hasim-card-verdict > *").wait_for()
                assert find_problems(card) == []
                if name == INTERRUPTED_STEP:
                    reload_page(lab_page)
                    reach_cell(page, name)
                type_command(cell, line)
        else:
            cell.locator(".hasim-run").click()
        cell.and_(page.locator("[data-hasim-state=finished]")).wait_for(state="attached")
        if name in RESULTS:
            previous, plots = plots, check_board(lab_page, *RESULTS[name])
            assert plots != previous, name


def download_notebook(page: Any) -> str:
    with page.expect_download() as download:
        browser.run_lab_command(page, "docmanager:download")
    return Path(download.value.path()).read_text(encoding="utf-8")


@pytest.mark.browser
def test_completed_lesson_is_downloaded_graded_and_exported(lab_page: LabPage, tmp_path: Path) -> None:
    """`test_walk.py` and `test_first_minutes.py` cover the Japanese edition of this lesson."""
    page, lang = lab_page.page, "en"
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("01-failover.ipynb", lang)
    unattempted, cells = lab_page.path.read_text(encoding="utf-8"), read_code_cells(lang, "01-failover")
    passed = translate("exercise.passed", lang)
    follow_lesson(lab_page, cells)

    task = reach_cell(page, "exercise-bring-back")
    task.locator(".hasim-run").click()
    assert check_card(task.locator(".hasim-live .hasim-card"), cells["exercise-bring-back"]) == []
    for command in SOLUTION:
        type_command(task, command)
    task.locator(".hasim-live .hasim-exercise").get_by_text(passed).wait_for()
    lab_page.save_screenshot("hand-in-passed")
    task.locator(".hasim-exercise-restart").click()
    page.wait_for_selector("button.hasim-action-undo:disabled:visible")

    # Without the autosave folder, the new kernel has only the notebook, as on another computer.
    page.evaluate(RESTART)
    page.wait_for_function(browser.READY)
    (lab_page.path.parent / ".hasim").rename(tmp_path / "autosaves")
    lab_page.run_cell("exercise-bring-back").locator(".hasim-exercise").get_by_text(passed).wait_for()
    cell = reach_cell(page, "exercise-one-more")
    next_link = page.locator(".hasim-next a[href*='02-status-and-logs']")
    assert not next_link.evaluate(IS_FILLED)  # An exercise is left.
    cell.locator(".hasim-run").click()
    quiz = cell.locator(".hasim-live .hasim-exercise")
    quiz.get_by_role("button", name="node2").click()
    quiz.locator(".hasim-exercise-check").click()
    quiz.get_by_text(translate("exercise.incorrect", lang)).wait_for()
    quiz.locator(".hasim-exercise-choice").last.click()
    quiz.locator(".hasim-exercise-check").click()
    quiz.get_by_text(f"✔ {translate('exercise.correct', lang)}").wait_for()
    lab_page.save_screenshot("hand-in-quiz")
    next_link.click(trial=True)
    lab_page.save()
    notebook = download_notebook(page)

    # The task was started over, so it is open again. Solving it makes the link the main button.
    task = reach_cell(page, "exercise-bring-back")
    for command in SOLUTION:
        type_command(task, command)
    page.wait_for_function(IS_FILLED, arg=next_link.element_handle())

    answered = get_exercise(QUIZ).setup.create_session(lang, QUIZ)
    answered.replay.set_metadata("answer", "nowhere")
    with ZipFile(tmp_path / "class.zip", "w") as archive:
        archive.writestr("Ann_1_assignsubmission_file/01-failover.ipynb", notebook)
        archive.writestr("Bo_2_assignsubmission_file/quiz.hasim.jsonl", answered.dumps())
        archive.writestr("Cy_3_assignsubmission_file/01-failover.ipynb", unattempted)
        archive.writestr("Di_4_assignsubmission_file/01-failover.ipynb", notebook[: len(notebook) // 2])
    assert main(["grade", str(tmp_path / "class.zip"), "--lang", "en", "-o", str(tmp_path / "grades.csv")]) == 2
    rows = csv.DictReader((tmp_path / "grades.csv").read_text(encoding="utf-8-sig").splitlines())
    assert [(row["learner"], row[TASK], row[QUIZ], row["remarks"]) for row in rows] == [
        ("Ann", "100", "0", ""),
        ("Bo", "", "20", ""),
        ("Cy", "", "", "no saved exercises in 01-failover.ipynb"),
        ("Di", "", "", "01-failover.ipynb: cannot be read: the file is damaged or incomplete"),
    ]

    lab_page.save()
    with lab_page.open_export() as export:
        text = export.locator("body").inner_text()
        predictions = sum(source.startswith("%%predict") for source in cells.values())
        assert text.count(translate("predict.answer", lang, answer="").strip()) >= predictions > 0
        assert text.count(translate("step.shown", lang)) == 1
        first_answer = translate("exercise.first_answer", lang, answer="node2")
        assert [expected for expected in (passed, *SOLUTION, first_answer) if expected not in text] == []
        assert export.locator("figure.hasim-result img:visible").count() >= predictions
        assert "Box(" not in export.content()
