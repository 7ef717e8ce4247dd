"""A browser test of an instructor who solves a lesson, removes the work, hands the folder out, and undoes it."""

import csv
import json
import shutil
from pathlib import Path
from typing import Any

import pytest

from hasim.cli import main
from scripts import browser
from tests.lab.lab_page import RESTART, LabPage

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]

COMMAND = "crm resource ban web node1"
STEP_COMMAND = "crm_standby --node node1 --delete"
MENU_ITEMS = {
    "en": ("Remove My Work…", "Restore Removed Work"),
    "ja": ("ノートブックから作業内容を削除…", "削除した作業内容を復元"),
}
CARD_STATES = """() => window.jupyterapp.shell.currentWidget.context.model.toJSON().cells.map(
  (cell) => [cell.id, JSON.stringify(cell.outputs ?? []).match(/data-hasim-card=\\\\"(\\w+)/)?.[1] ?? ""])"""


def solve_lesson(lab_page: LabPage, lang: str) -> Path:
    """Build the template, answer its prediction, pass its step and its exercise, and save. Return the source."""
    page, server = lab_page.page, lab_page.server("jupyter")
    source = server.folder / f"handout-{lang}" / "week-3.md"
    source.parent.mkdir()
    assert main(["new", str(source), "--lang", lang]) == main(["build", str(source)]) == 0
    lab_page.path, lab_page.lang = source.with_suffix(".ipynb"), lang
    page.set_viewport_size({"width": 1366, "height": 680})
    browser.open_notebook(page, server, f"handout-{lang}/week-3.ipynb")
    page.click("[data-hasim-cell=setup] .hasim-run")
    page.locator("[data-hasim-cell=question] .hasim-live").get_by_role("button", name="node2", exact=True).click()
    step = page.locator("[data-hasim-cell=step]")
    step.scroll_into_view_if_needed()
    step.locator(".hasim-live .hasim-card").wait_for()
    lab_page.add_cell(f"%%on node1\n{STEP_COMMAND}")
    step.locator("[data-hasim-card=done]").first.wait_for(state="attached")
    page.locator("[data-hasim-cell=exercise] .hasim-run").first.click()
    page.wait_for_selector("[data-hasim-cell=exercise] .hasim-live .hasim-card")
    lab_page.add_cell(f"%%on node1\n{COMMAND}\nsleep 30\ncrm resource clear web")
    page.click(".hasim-exercise-check:visible")
    page.wait_for_selector(".hasim-exercise[data-hasim-card=done]:visible")
    page.wait_for_function(browser.READY)
    lab_page.save()
    page.evaluate("async () => { await window.jupyterapp.shell.currentWidget.context.createCheckpoint() }")
    return source


def choose_in_file_menu(page: Any, item: str) -> None:
    page.get_by_role("menuitem", name="File", exact=True).click()
    page.locator(".lm-Menu-item", has_text=item).click()


def confirm_removal(lab_page: LabPage) -> None:
    page = lab_page.page
    page.wait_for_selector(".jp-Dialog")
    lab_page.save_screenshot("remove-work")
    page.click(".jp-Dialog .jp-mod-warn")
    page.wait_for_selector(".hasim-undo-removal")
    assert not page.locator("[data-hasim-stage]:visible").count()
    assert find_traces(lab_page.path.parent) == []


def find_traces(folder: Path) -> list[str]:
    """List the files, hidden or not, that have a command or a record of the work."""
    traces = (COMMAND, STEP_COMMAND, "hasim_record", '"attempts"', "hasim_skipped", "output_type")
    texts = {path: path.read_text("utf-8") for path in folder.rglob("*") if path.is_file()}
    return [str(path.relative_to(folder)) for path, text in texts.items() if any(each in text for each in traces)]


def wait_for_restoration(page: Any) -> None:
    page.wait_for_selector(".hasim-backup-result:not(:has(.hasim-undo-removal))")
    page.wait_for_function(browser.READY)


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_work_leaves_the_folder_and_comes_back(
    lab_page: LabPage, lang: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    page = lab_page.page
    remove_item, restore_item = MENU_ITEMS[lang]
    source = solve_lesson(lab_page, lang)
    solved = page.evaluate(CARD_STATES)
    assert [state for _, state in solved].count("done") == 3
    assert {Path(name).parts[0] for name in find_traces(source.parent)} >= {".hasim", ".ipynb_checkpoints"}
    lab_page.save_screenshot("solved")

    def grade_notebook() -> str:
        copy = shutil.copy(lab_page.path, tmp_path / "ann.ipynb")
        capsys.readouterr()
        assert main(["grade", str(copy), "--exercises", str(source), "--lang", "en"]) == 0
        (row,) = csv.DictReader(capsys.readouterr().out.splitlines())
        return row["total"]

    def check_restoration() -> None:
        wait_for_restoration(page)
        assert page.evaluate(CARD_STATES) == solved
        assert not page.locator(".jp-Dialog, .hasim-other-copy").count()
        page.wait_for_selector("[data-hasim-stage]:visible")
        assert COMMAND in json.dumps(json.loads(lab_page.read_saved())["metadata"])

    choose_in_file_menu(page, remove_item)
    confirm_removal(lab_page)
    lab_page.save_screenshot("work-removed")
    assert grade_notebook() == ""
    page.click(".hasim-undo-removal")
    check_restoration()
    lab_page.save_screenshot("work-restored")

    # The notice outlasts a restart and a reload, and no other copy brings the work back.
    choose_in_file_menu(page, remove_item)
    confirm_removal(lab_page)
    page.wait_for_function(browser.READY)
    page.evaluate(RESTART)
    page.wait_for_function(browser.READY)
    page.reload()
    page.wait_for_selector(".hasim-undo-removal")
    assert not page.locator(".jp-Dialog, .hasim-other-copy").count()
    assert find_traces(source.parent) == []
    page.click(".hasim-undo-removal")
    check_restoration()
    assert grade_notebook() == "100"

    # The menu restores after the notice is closed, and keeps what was done in the meantime.
    choose_in_file_menu(page, remove_item)
    confirm_removal(lab_page)
    page.locator(".hasim-backup-result button").last.click()
    page.click("[data-hasim-cell=setup] .hasim-run")
    page.locator("[data-hasim-cell=question] .hasim-live").get_by_role("button", name="node1", exact=True).click()
    page.wait_for_selector("[data-hasim-cell=question] [data-hasim-card=done]", state="attached")
    choose_in_file_menu(page, restore_item)
    check_restoration()
    lab_page.save_screenshot("work-exchanged")
    page.locator(".hasim-backup-result button").last.click()
    choose_in_file_menu(page, restore_item)
    wait_for_restoration(page)
    answers = json.loads(lab_page.read_saved())["metadata"]["hasim_record"]["answers"]
    assert [each["answer"] for key, each in answers.items() if key.startswith("predict:")] == ["node1"]
    assert grade_notebook() == ""

    # Clearing the outputs removes no work, and says so.
    browser.run_lab_command(page, "notebook:clear-all-cell-outputs")
    page.click(".hasim-remove-work")
    confirm_removal(lab_page)
