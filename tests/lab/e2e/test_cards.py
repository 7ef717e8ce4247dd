"""Tests that a card stays usable on a small laptop. `test_walk.py` checks every card of the core path."""

import pytest

from tests.lab.card_layout import find_problems
from tests.lab.lab_page import LAPTOP, LabPage
from tests.lab.terminal_pane import PaneDriver
from tests.support.lesson_kernel import read_code_cells

pytestmark = pytest.mark.browser


@pytest.mark.exhaustive
def test_card_stays_in_view_after_wrong_click_on_board(lab_page: LabPage) -> None:
    page, cells = lab_page.page, read_code_cells("en", "01-failover")
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("01-failover.ipynb", "en")
    lab_page.run_cell("start")
    step = next(cell for cell, source in cells.items() if source.startswith("your_turn("))
    card = lab_page.run_cell(step).locator(".hasim-live .hasim-card")
    card.evaluate("(card) => card.scrollIntoView({block: 'end'})")
    page.click(".hasim-action-move")
    card.locator(".hasim-card-verdict > *").wait_for()
    assert find_problems(card) == []


@pytest.mark.exhaustive
def test_task_is_solved_by_keyboard_in_notebook_7(lab_page: LabPage) -> None:
    page, pane = lab_page.page, PaneDriver(lab_page.page)
    page.set_viewport_size(LAPTOP)
    lab_page.open_notebook_7("from hasim.lab import exercise\nexercise('failover/bring-back')")
    pane.append_to_file("/root/notes", "plan")
    for key in ("Escape", "Tab", "Enter"):
        page.keyboard.press(key)
    page.wait_for_selector(".hasim-exercise .hasim-card-hint")
    lab_page.save_screenshot("card-notebook-7")
    for line in ("crm resource cleanup web", "crm resource move web node1 force", "crm resource clear web"):
        pane.run(line)
    page.wait_for_selector("[data-hasim-card=done]:focus")
    page.keyboard.type("dd")  # Jupyter's shortcut for deleting the cell.
    lab_page.wait_for_text(".hasim-card-transcript", "Removed migration constraints")


@pytest.mark.exhaustive
def test_hint_about_the_latest_attempt_is_in_view(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("08-fencing.ipynb", "en")
    lab_page.run_cell("start")
    cells = read_code_cells("en", "08-fencing")
    lab_page.run_cell(next(cell for cell, source in cells.items() if "fencing/device" in source))
    hints = page.locator(".hasim-live .hasim-card-hint")
    for number in range(2):
        page.click(".hasim-step-hint")
        hints.nth(number).wait_for()
    pane = PaneDriver(page, within=".hasim-card")
    definition = " stonith:fence_apc params ip=192.168.0.250 username=apc password=secret op monitor interval=60s"
    # The definition meets the first goal, whose two hints then disappear.
    for rest, cause, count in [("", "syntax in primitive", 3), (definition, "rejects the username", 1)]:
        pane.run(f"crm configure primitive switch{rest}")
        hint = hints.filter(has_text=cause)
        hint.wait_for()
        assert hints.count() == count
        assert hint.evaluate("(hint) => hint.offsetTop - hint.parentElement.scrollTop") == 0
    lab_page.save_screenshot("specific-hint")
