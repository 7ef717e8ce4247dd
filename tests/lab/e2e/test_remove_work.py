"""A browser test of an instructor who solves a lesson, removes the work, and hands the notebook out."""

import csv
import json
import shutil

import pytest

from hasim.cli import main
from scripts import browser
from tests.lab.lab_page import LabPage

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]

COMMAND = "crm resource ban web node1"


@pytest.mark.parametrize(("lang", "item"), [("en", "Remove My Work…"), ("ja", "ノートブックから作業内容を削除…")])
def test_handout_has_no_work(lab_page: LabPage, lang: str, item: str, capsys: pytest.CaptureFixture[str]) -> None:
    page, server = lab_page.page, lab_page.server("jupyter")
    source = server.folder / f"handout-{lang}" / "week-3.md"
    source.parent.mkdir()
    assert main(["new", str(source), "--lang", lang]) == main(["build", str(source)]) == 0
    path = lab_page.path = source.with_suffix(".ipynb")
    lab_page.lang = lang
    built = json.loads(path.read_text("utf-8"))
    page.set_viewport_size({"width": 1366, "height": 680})
    browser.open_notebook(page, server, f"handout-{lang}/week-3.ipynb")
    page.click("[data-hasim-cell=setup] .hasim-run")
    page.locator("[data-hasim-cell=question] .hasim-live").get_by_role("button", name="node2", exact=True).click()
    step = page.locator(".hasim-stop[data-hasim-cell=step]")
    step.scroll_into_view_if_needed()
    step.locator(".hasim-live .hasim-card").wait_for()
    step.locator(".hasim-skip").click()
    page.locator("[data-hasim-cell=exercise] .hasim-run").first.click()
    page.wait_for_selector("[data-hasim-cell=exercise] .hasim-live .hasim-card")
    lab_page.add_cell(f"%%on node1\n{COMMAND}\nsleep 30\ncrm resource clear web")
    page.click(".hasim-exercise-check:visible")
    page.wait_for_selector(".hasim-exercise[data-hasim-card=done]:visible")
    assert not page.locator(".hasim-remove-work").count()

    def grade_copy(name: str) -> str:
        copy = shutil.copy(name, source.parent / "ann.ipynb")
        capsys.readouterr()
        assert main(["grade", str(copy), "--exercises", str(source), "--lang", "en"]) == 0
        (row,) = csv.DictReader(capsys.readouterr().out.splitlines())
        return row["total"]

    browser.run_lab_command(page, "notebook:clear-all-cell-outputs")
    page.wait_for_selector(".hasim-remove-work")
    lab_page.save_screenshot("work-remains")
    if lang == "en":
        page.click(".hasim-remove-work")
    else:
        page.get_by_role("menuitem", name="File", exact=True).click()
        page.locator(".lm-Menu-item", has_text=item).click()
    page.wait_for_selector(".jp-Dialog")
    lab_page.save_screenshot("remove-work")
    page.click(".jp-Dialog .jp-mod-warn")
    page.wait_for_selector(".hasim-backup-result:has-text('.ipynb.bak')")
    assert not page.locator("[data-hasim-stage]:visible").count()
    lab_page.save_screenshot("work-removed")

    text = path.read_text("utf-8")
    assert [trace for trace in (COMMAND, "hasim_record", "hasim_skipped", "output_type") if trace in text] == []
    assert [cell["id"] for cell in json.loads(text)["cells"]] == [cell["id"] for cell in built["cells"]]
    assert grade_copy(str(path)) == ""
    (backup,) = source.parent.glob(".hasim/replaced/*.ipynb.bak")
    assert grade_copy(str(backup)) == "100"

    # No other copy brings the work back.
    page.reload()
    page.click("[data-hasim-cell=setup] .hasim-run")
    page.wait_for_selector("[data-hasim-cell=question] .hasim-live .hasim-predict-choice")
    lab_page.save_screenshot("handout")
    assert not page.locator(".jp-Dialog, .hasim-other-copy").count()
    assert COMMAND not in lab_page.save()
