"""Browser tests that run every lesson cell by cell, and check the diagram and the cards."""

from itertools import cycle
from typing import Any

import pytest

from hasim.course.lessons.compiled import LESSONS
from hasim.course.lessons.project import PROJECT
from scripts import browser
from tests.lab.board_layout import check_board, check_live_status
from tests.lab.card_layout import check_card
from tests.lab.lab_page import DIAGRAM_IN_VIEW, DISPLAYED_STATE, KERNEL_STATE, LAPTOP, SHOWS_STATE, LabPage
from tests.support import lesson_runner
from tests.support.lesson_kernel import read_code_cells

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]

CORE_LESSONS = {lesson.name for lesson in LESSONS if lesson.is_core}
LAYOUT_LESSONS = ("01", "05", "07", "08", "16")
"""The lessons in which the legibility of the whole Board, including its terminal, is checked as well."""
IS_INVESTIGATING = "__import__('hasim').lab.kernel.CURRENT.view.controller.investigating"


def reveal_incident(page: Any) -> None:
    """Check that an incident hides the diagram, and then ask for its cause."""
    page.wait_for_selector(".hasim-terminal-slot .hasim-terminal:visible")
    assert page.evaluate(DISPLAYED_STATE) is None
    for _ in ("look", "notice", "cause"):
        page.locator(".hasim-exercise-next_hint").last.dispatch_event("click")


def walk(
    lab_page: LabPage, lang: str, name: str, *, checks_cards: bool = False, checks_layout: bool = False
) -> list[str]:
    """Run a lesson cell by cell, and return a message for each problem with the diagram or a card."""
    from playwright.sync_api import TimeoutError as PlaywrightTimeoutError

    lab_page.open_lesson(f"{name}.ipynb", lang)
    page = lab_page.page
    wrong: list[str] = []
    before: Any = None
    for cell, source in read_code_cells(lang, name).items():
        output = lab_page.run_cell(cell)
        is_task = source.startswith(("your_turn(", "exercise(", "incident("))
        if checks_cards and is_task and (problems := check_card(output.locator(".hasim-live .hasim-card"), source)):
            wrong.append(f"{cell}: {problems}")
            lab_page.save_screenshot(f"card-{name}-{cell}")
        truth = browser.evaluate_in_kernel(page, KERNEL_STATE)
        if not truth or truth == before:
            continue
        before = truth
        if browser.evaluate_in_kernel(page, IS_INVESTIGATING):
            reveal_incident(page)
        page.keyboard.press("Escape")
        try:
            page.wait_for_function(SHOWS_STATE, arg=[*truth[0], True, "false"])
        except PlaywrightTimeoutError:
            wrong.append(f"{cell}: {truth[0]}, shown {page.evaluate(DISPLAYED_STATE)}")
        if checks_layout and (problems := check_board(page)):
            wrong.append(f"{cell}: {problems}")
            lab_page.save_screenshot(f"layout-{name}-{cell}")
    assert before, "the lesson displayed no cluster"
    if name != PROJECT.name:  # The walk builds nothing, so the project has nothing to plot.
        page.wait_for_selector(f"{browser.PLOT}:visible")
        page.wait_for_function(DIAGRAM_IN_VIEW)
    lab_page.save_screenshot(f"walk-{name[:2]}")
    return wrong


@pytest.mark.parametrize(("name", "lang"), list(zip(sorted(lesson_runner.LESSONS), cycle(["ja", "en"]))))
def test_diagram_is_current_and_cards_are_in_view_after_every_cell(lab_page: LabPage, lang: str, name: str) -> None:
    lab_page.page.set_viewport_size(LAPTOP)
    checks_layout = name.startswith(LAYOUT_LESSONS)
    assert walk(lab_page, lang, name, checks_cards=name in CORE_LESSONS, checks_layout=checks_layout) == []
    if checks_layout:
        lab_page.open_tab("terminal")
        check_live_status(lab_page.page)
        assert check_board(lab_page.page) == []


def test_diagram_is_current_and_visible_on_small_screen(lab_page: LabPage) -> None:
    lab_page.page.set_viewport_size({"width": 1024, "height": 768})
    lab_page.page.emulate_media(reduced_motion="no-preference")
    assert walk(lab_page, "en", "01-failover") == []
