"""A browser test of an instructor's lesson, from ``hasim new`` to ``hasim grade``."""

import csv
import shutil

import pytest

from hasim.cli import main
from scripts import browser
from tests.lab.lab_page import LabPage

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]


def test_template_runs_as_a_lesson_and_is_graded(lab_page: LabPage, capsys: pytest.CaptureFixture[str]) -> None:
    page, server = lab_page.page, lab_page.server("jupyter")
    source = server.folder / "own-lesson" / "week-3.md"
    source.parent.mkdir()
    assert main(["new", str(source), "--lang", "ja", "--tools", "pcs"]) == main(["build", str(source)]) == 0
    lab_page.lang, lab_page.path = "ja", source.with_suffix(".ipynb")
    page.set_viewport_size({"width": 1366, "height": 680})
    browser.open_notebook(page, server, "own-lesson/week-3.ipynb")
    start = page.locator("[data-hasim-cell=setup] .hasim-run")
    assert not start.inner_text().isascii()
    start.click()
    page.locator("[data-hasim-cell=question] .hasim-live").get_by_role("button", name="node2", exact=True).click()
    step = page.locator(".hasim-stop[data-hasim-cell=step]")
    step.scroll_into_view_if_needed()
    step.locator(".hasim-live .hasim-card").wait_for()
    lab_page.save_screenshot("own-step")
    step.locator(".hasim-skip").click()
    page.locator("[data-hasim-cell=exercise] .hasim-run").first.click()
    page.wait_for_selector("[data-hasim-cell=exercise] .hasim-live .hasim-card")
    lab_page.save_screenshot("own-exercise")
    lab_page.add_cell("%%on node1\npcs resource ban web node1 --wait\npcs resource clear web")
    page.click(".hasim-exercise-check:visible")
    page.wait_for_selector(".hasim-exercise[data-hasim-card=done]:visible")
    lab_page.save()
    lab_page.read_saved("predict:", '\\"pcs resource ban web node1 --wait\\"')
    assert list(source.parent.glob(".hasim/week-3*"))
    capsys.readouterr()
    assert main(["grade", str(lab_page.path), "--exercises", str(source)]) == 0
    (row,) = csv.DictReader(capsys.readouterr().out.splitlines())
    assert row["week-3/move"] == "100"

    # A copy without the lesson's other files names the missing one, and keeps the saved cards.
    copy = server.folder / "own-lesson-copy" / "week-3.ipynb"
    copy.parent.mkdir()
    shutil.copy(lab_page.path, copy)
    browser.open_notebook(page, server, "own-lesson-copy/week-3.ipynb")
    notebook = page.locator(".jp-NotebookPanel:not(.lm-mod-hidden)")
    notebook.locator("[data-hasim-cell=setup]", has_text="week-3.lesson.json").wait_for(state="attached")
    page.wait_for_timeout(2000)  # Nothing signals that no further cell is opened.
    assert "Traceback" not in notebook.text_content()
    assert notebook.locator("[data-hasim-cell=exercise] .hasim-card").count()
