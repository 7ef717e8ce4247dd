"""Checks that the terminal, the diagram, and the plots are legible together in the browser."""

import re
from typing import Any

from scripts import browser
from tests.lab.lab_page import DIAGRAM_IN_VIEW
from tests.lab.terminal_pane import PaneDriver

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
  const overlaps = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  for (const setting of all('.hasim-viewport .hasim-setting'))
    for (const other of all('.hasim-viewport :is(.hasim-message, .hasim-client)'))
      if (overlaps(setting.getBoundingClientRect(), other.getBoundingClientRect()))
        problems.push(`covered: ${setting.textContent}`);
  for (const part of all('.hasim-viewport :is(.overflowing > *, .overflowing .hasim-resources, .hasim-inactive)'))
    if (part.scrollHeight > part.clientHeight + 2) problems.push(`scrolls: ${part.innerText}`);
  const [plot] = all('.hasim-plot');
  if (plot.scrollWidth > plot.clientWidth || plot.scrollHeight > plot.clientHeight) problems.push('the plots scroll');
  return problems;
}"""
"""JavaScript that lists small text, resources without a name, and parts of the Board that are covered or scroll."""
READ_TERMINAL = """({ xterm: { cols, rows, options, buffer: { active } } }) => {
  const lines = Array.from({ length: active.length }, (_, row) => active.getLine(row).translateToString(true));
  return [cols, rows, options.fontSize, active.viewportY, lines];
}"""
CLUSTER_MEMBERS = (
    "[node for session in [__import__('hasim').lab.kernel.CURRENT.view.controller.session]"
    " for node in session.nodes if session.view(node)]"
)
"""A kernel expression for the nodes of the current Board that run the cluster services."""


def check_board(page: Any) -> list[str]:
    page.wait_for_selector(".hasim-cluster-view[data-hasim-playing=false]:visible")
    page.wait_for_selector(f"{browser.PLOT}:visible")
    page.wait_for_function(DIAGRAM_IN_VIEW)
    return list(page.evaluate(FIND_PROBLEMS))


def check_live_status(page: Any) -> None:
    # A lesson can end with a node that is off, or with an incident whose nodes have other names.
    pane = PaneDriver(page)
    pane.select(browser.evaluate_in_kernel(page, CLUSTER_MEMBERS)[-1])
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
