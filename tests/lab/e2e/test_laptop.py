"""Tests that the terminal, the diagram, and the plots are legible together in the browser window of a small laptop."""

import json
import re
from itertools import takewhile
from typing import Any

import pytest

from scripts import browser
from tests.lab.lab_page import DIAGRAM_IN_VIEW, LAPTOP, LabPage
from tests.lab.terminal_pane import PaneDriver

pytestmark = pytest.mark.browser

LESSONS = {
    "01-failover": "en",
    "05-scores-and-constraints": "en",
    "07-quorum": "en",
    "08-fencing": "ja",
    "16-storage": "ja",
}
"""The language for each lesson. `test_walk.py` uses the other one."""
FIND_PROBLEMS = """() => {
  const all = (selector) => [...document.querySelectorAll(selector)].filter((each) => each.offsetParent);
  const [board] = all('.hasim-controls'), problems = [];
  const texts = document.createTreeWalker(board, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { data, parentElement: parent } = texts.currentNode, size = parseFloat(getComputedStyle(parent).fontSize);
    if (data.trim() && parent.offsetParent && size > 0 && size < 11) problems.push(`${size} px: ${data}`);
  }
  for (const name of all('.hasim-viewport .hasim-resource').map((each) => each.querySelector('.hasim-resource-id')))
    if (!name.offsetParent) problems.push(`no label: ${name.textContent}`);
  for (const part of all('.hasim-viewport:not([inert]), .hasim-plot, .hasim-controls .hasim-terminal-screen')) {
    const { left, top, width, height } = part.getBoundingClientRect(), fractions = [0.02, 0.25, 0.5, 0.75, 0.98];
    const hits = fractions.flatMap((x) => fractions.map((y) => [left + x * width, top + y * height]));
    if (hits.some((point) => !part.parentElement.contains(document.elementFromPoint(...point))))
      problems.push(`covered: ${part.className}`);
  }
  const [plot] = all('.hasim-plot');
  if (plot.scrollWidth > plot.clientWidth || plot.scrollHeight > plot.clientHeight) problems.push('the plots scroll');
  return problems;
}"""
"""JavaScript that lists small text, resources without a name, and parts of the Board that are covered."""
READ_TERMINAL = """({ xterm: { cols, rows, options, buffer: { active } } }) => {
  const lines = Array.from({ length: active.length }, (_, row) => active.getLine(row).translateToString(true));
  return [cols, rows, options.fontSize, active.viewportY, lines];
}"""


def check_board(page: Any) -> list[str]:
    page.wait_for_selector(".hasim-cluster-view[data-hasim-playing=false]:visible")
    page.wait_for_selector(f"{browser.PLOT}:visible")
    page.wait_for_function(DIAGRAM_IN_VIEW)
    return list(page.evaluate(FIND_PROBLEMS))


def check_live_status(page: Any) -> None:
    pane = PaneDriver(page)
    pane.select("node2")  # Some lessons end with node1 powered off.
    pane.run("crm_mon -Af")
    pane.wait_for_text("Migration Summary")
    check_board(page)
    columns, rows, font_size, first_row, lines = pane.root.locator(".hasim-terminal-screen").evaluate(READ_TERMINAL)
    assert columns >= 80
    assert rows >= 20
    assert font_size >= 12
    assert first_row == 0
    resource_rows = [row for row, line in enumerate(lines) if re.search("Started|romoted|No active resources", line)]
    assert max(resource_rows) < rows, "\n".join(lines)


@pytest.mark.exhaustive
@pytest.mark.parametrize(("lesson", "lang"), LESSONS.items())
def test_terminal_diagram_and_plots_fit_after_every_cell(lab_page: LabPage, lesson: str, lang: str) -> None:
    page, problems = lab_page.page, {}
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson(f"{lesson}.ipynb", lang)
    browser.evaluate_in_kernel(page, "__import__('os').environ.update(HASIM_PREDICT='off') or 0")
    cells = [cell for cell in json.loads(lab_page.path.read_text("utf-8"))["cells"] if cell["cell_type"] == "code"]
    first, *steps = takewhile(lambda cell: not "".join(cell["source"]).startswith("exercise("), cells)
    lab_page.run_cell(first["id"])
    for cell in steps:
        lab_page.run_cell(cell["id"])
        problems[cell["id"]] = check_board(page)
        if problems[cell["id"]]:
            lab_page.save_screenshot(f"laptop-{lesson}-{cell['id']}")
    lab_page.open_tab("terminal")
    check_live_status(page)
    problems["crm_mon"] = check_board(page)
    lab_page.save_screenshot(f"laptop-{lesson}")
    assert {cell: found for cell, found in problems.items() if found} == {}


@pytest.mark.exhaustive
def test_terminal_and_notices_do_not_move_diagram_or_plots(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lab(browser.BOARD, "%%on node1\npkill -9 httpd")
    page.wait_for_selector(browser.PLOT)
    parts = [page.locator(f"{part}:visible") for part in (".hasim-viewport", ".hasim-plot", ".jp-Notebook")]
    boxes = [part.bounding_box() for part in parts]
    lab_page.run_cell("c0")
    page.wait_for_selector(".hasim-resume")
    lab_page.save_screenshot("laptop-notice")
    assert [part.bounding_box() for part in parts] == boxes
    page.click(".hasim-resume")
    lab_page.open_tab("terminal")
    PaneDriver(page).run("crm node standby node1")
    lab_page.wait_for_resource("httpd", "node2")
    assert check_board(page) == []
    assert [part.bounding_box() for part in parts] == boxes
