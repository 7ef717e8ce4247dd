"""Browser tests that run every lesson cell by cell and check that the diagram is up to date."""

from itertools import cycle
from typing import Any

import pytest

from scripts import browser
from tests.lab.lab_page import DIAGRAM_IN_VIEW, DISPLAYED_STATE, KERNEL_STATE, SHOWS_STATE, LabPage
from tests.support import lesson_runner

LESSONS = sorted(f"{name}.ipynb" for name in lesson_runner.LESSONS)
IS_INVESTIGATING = "__import__('hasim').lab.kernel.CURRENT.view.controller.investigating"


def reveal_incident(page: Any) -> None:
    """Check that an incident hides the diagram, and then ask for its cause."""
    page.wait_for_selector(".hasim-investigation-note:visible")
    assert page.evaluate(DISPLAYED_STATE) is None
    for _ in ("look", "notice", "cause"):
        page.locator(".hasim-exercise-next_hint").last.dispatch_event("click")


def walk(lab_page: LabPage, lang: str, name: str) -> list[str]:
    """Run a lesson cell by cell, and return a message for each cell after which the diagram was wrong."""
    lab_page.open_lesson(name, lang)
    page = lab_page.page
    cells = page.evaluate("() => window.jupyterapp.shell.currentWidget.content.model.cells.length")
    page.evaluate("() => { window.jupyterapp.shell.currentWidget.content.activeCellIndex = 0; }")
    wrong: list[str] = []
    before: Any = None
    for number in range(cells):
        browser.run_lab_command(page, "notebook:run-cell-and-select-next")
        truth = browser.evaluate_in_kernel(page, KERNEL_STATE)
        if not truth or truth == before:
            continue
        before = truth
        if browser.evaluate_in_kernel(page, IS_INVESTIGATING):
            reveal_incident(page)
        page.keyboard.press("Escape")
        try:
            page.wait_for_function(SHOWS_STATE, arg=[*truth[0], True, "false"], timeout=60_000)
        except Exception:
            wrong.append(f"cell {number}: {truth[0]}, shown {page.evaluate(DISPLAYED_STATE)}")
    assert before, "the lesson displayed no cluster"
    page.wait_for_selector(f"{browser.PLOT}:visible")
    page.wait_for_function(DIAGRAM_IN_VIEW)
    lab_page.save_screenshot(f"walk-{name[:2]}")
    return wrong


@pytest.mark.browser
@pytest.mark.exhaustive
@pytest.mark.parametrize(("name", "lang"), list(zip(LESSONS, cycle(["ja", "en"]))))
def test_diagram_is_current_and_visible_after_every_cell(lab_page: LabPage, lang: str, name: str) -> None:
    lab_page.page.set_viewport_size({"width": 1440, "height": 900})
    assert walk(lab_page, lang, name) == []


@pytest.mark.browser
@pytest.mark.exhaustive
def test_diagram_is_current_and_visible_on_small_screen(lab_page: LabPage) -> None:
    lab_page.page.set_viewport_size({"width": 1024, "height": 768})
    lab_page.page.emulate_media(reduced_motion="no-preference")
    assert walk(lab_page, "en", LESSONS[0]) == []
