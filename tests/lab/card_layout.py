"""Checks that a task card can be read and solved without scrolling."""

from contextlib import suppress
from typing import Any

from hasim.course import Question, get_exercise
from hasim.course.questions.question import is_correct
from scripts import browser
from tests.lab.terminal_pane import PaneDriver

LAYOUT_TIMEOUT_MS = 5000
FIND_PROBLEMS = """(card) => {
  const problems = [];
  const isSeen = (part, {left, right, top, bottom}) => [[left + 4, top + 2], [right - 4, bottom - 2]]
    .every((point) => part.contains(document.elementFromPoint(...point)));
  for (const part of card.querySelectorAll(
    '.hasim-card-instruction, .hasim-card-feedback, .hasim-card-verdict, label, button[value], .xterm-screen'))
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


def find_problems(card: Any, function: str = FIND_PROBLEMS) -> list[str]:
    """Return the problems that remain once the card has had time to grow and scroll into view."""
    from playwright.sync_api import TimeoutError as PlaywrightTimeoutError

    with suppress(PlaywrightTimeoutError):
        condition = f"(card) => !({function})(card).length"
        card.page.wait_for_function(condition, arg=card.element_handle(), timeout=LAYOUT_TIMEOUT_MS, polling=100)
    return list(card.evaluate(function))


def make_wrong_attempt(card: Any, pane: PaneDriver, source: str) -> None:
    if pane.root.count():
        pane.run("seq 30; ls missing")  # The terminal asks for its full height.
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


def check_card(card: Any, source: str) -> list[str]:
    """Make a wrong attempt on the card of the active cell, whose code is `source`, and return the layout problems."""
    card.wait_for()
    if source.startswith("incident(") or card.locator(".hasim-terminal-link").count():
        card.locator(".hasim-terminal-link").click()
        make_wrong_attempt(card, PaneDriver(card.page, within=".hasim-terminal-slot"), source)
        return find_problems(card)
    pane = PaneDriver(card.page, within=".jp-Cell.jp-mod-active")
    make_wrong_attempt(card, pane, source)
    problems = find_problems(card)
    if not source.startswith("your_turn(") and pane.root.count():
        pane.run("crm_mon -Af")
        if pane.root.get_attribute("data-hasim-mode") == "running":  # The project starts without Pacemaker.
            problems += find_problems(card, FIND_HIDDEN_RESOURCES)
            card.page.keyboard.press("Control+c")
            pane.wait_for_mode("prompt")
    return problems
