"""Tests that every task of the core path can be read and solved without scrolling on a small laptop."""

import re
from contextlib import suppress
from typing import Any

import pytest

from hasim.course import Question, get_exercise
from hasim.course.lessons import LESSONS
from hasim.course.question import is_correct
from scripts import browser
from tests.lab.lab_page import LabPage
from tests.lab.terminal_pane import PaneDriver
from tests.support import EXHAUSTIVE
from tests.support.lesson_kernel import read_code_cells

pytestmark = pytest.mark.browser

LAPTOP = {"width": 1366, "height": 680}
LAYOUT_TIMEOUT_MS = 5000
FIND_PROBLEMS = """(card) => {
  const problems = [];
  const isSeen = (part, {left, right, top, bottom}) => [[left + 4, top + 2], [right - 4, bottom - 2]]
    .every((point) => part.contains(document.elementFromPoint(...point)));
  for (const part of card.querySelectorAll(
    '.hasim-card-instruction, .hasim-card-feedback, .hasim-card-verdict, button[value], .xterm-screen'))
    if (!isSeen(part, part.getBoundingClientRect())) problems.push(`not in view: ${part.className}`);
  const term = card.querySelector('.hasim-terminal-screen')?.xterm;
  if (term && (term.cols < 80 || term.rows < 5 || term.rows > 20)) problems.push(`${term.cols}x${term.rows}`);
  if (term && term.buffer.active.viewportY !== term.buffer.active.baseY) problems.push('the prompt is scrolled away');
  const texts = document.createTreeWalker(card.closest('.jp-NotebookPanel'), NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const {data, parentElement: parent} = texts.currentNode;
    const size = data.trim() && parent.offsetParent && parseFloat(getComputedStyle(parent).fontSize);
    if (size && size < 11) problems.push(`${size} px: ${data}`);
  }
  return problems;
}"""
"""JavaScript that lists the parts of a card that are covered or off screen, and small text anywhere in the lesson."""
FIND_HIDDEN_RESOURCES = """(card) => {
  const {rows, buffer: {active}} = card.querySelector('.hasim-terminal-screen').xterm;
  const lines = Array.from({length: active.length}, (_, row) => active.getLine(row).translateToString(true));
  if (rows !== 24 || active.viewportY) return [`${rows} rows from row ${active.viewportY}`];
  if (card.getBoundingClientRect().bottom > innerHeight) return ['the card is cut off'];
  return lines.slice(rows).filter((line) => /Started|romoted|No active resources/.test(line));
}"""


def find_problems(card: Any, function: str) -> list[str]:
    """Return the problems that remain once the card has had time to grow and scroll into view."""
    from playwright.sync_api import TimeoutError as PlaywrightTimeoutError

    with suppress(PlaywrightTimeoutError):
        condition = f"(card) => !({function})(card).length"
        card.page.wait_for_function(condition, arg=card.element_handle(), timeout=LAYOUT_TIMEOUT_MS, polling=100)
    return list(card.evaluate(function))


def make_wrong_attempt(card: Any, pane: PaneDriver, source: str) -> None:
    if pane.root.count():
        pane.run("seq 30; false")  # The terminal asks for its full height.
    elif source.startswith("your_turn"):
        browser.evaluate_in_kernel(card.page, "session.run('node1', 'false').exit, board.controller.refresh()")
        card.locator(".hasim-step-hint").click()
    else:
        quiz = get_exercise(source.split('"')[1])
        assert isinstance(quiz, Question)
        choices, truth = quiz.list_choices(quiz.setup.create_session()), quiz.solve()
        card.locator(".hasim-exercise-choice").nth([is_correct(each, truth) for each in choices].index(False)).click()
    for check in card.locator(".hasim-exercise-check").all():
        check.click()
    card.locator(".hasim-card-verdict > *").wait_for()


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lang", ["en", "ja"])
@pytest.mark.parametrize("lesson", [lesson.name for lesson in LESSONS if lesson.is_core])
def test_whole_card_is_in_view_after_wrong_attempt(lab_page: LabPage, lesson: str, lang: str) -> None:
    page, cells, problems = lab_page.page, read_code_cells(lang, lesson), {}
    steps = [cell for cell, source in cells.items() if source.startswith("your_turn(")]
    exercises = [cell for cell, source in cells.items() if re.match(r"(exercise|incident)\(", source)]
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson(f"{lesson}.ipynb", lang)
    lab_page.run_cell("start")
    for cell in steps + exercises if EXHAUSTIVE else [steps[0], exercises[0]]:
        card = lab_page.run_cell(cell).locator(".hasim-live .hasim-card")
        card.wait_for()
        pane = PaneDriver(page, within=".jp-Cell.jp-mod-active")
        make_wrong_attempt(card, pane, cells[cell])
        problems[cell] = find_problems(card, FIND_PROBLEMS)
        if problems[cell] or cell in exercises:
            lab_page.save_screenshot(f"card-{lesson}-{cell}")
        if cell in exercises and pane.root.count():
            pane.run("crm_mon -Af")
            if pane.root.get_attribute("data-hasim-mode") == "running":  # The project starts without Pacemaker.
                problems[cell] += find_problems(card, FIND_HIDDEN_RESOURCES)
    assert {cell: found for cell, found in problems.items() if found} == {}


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
    assert find_problems(card, FIND_PROBLEMS) == []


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
