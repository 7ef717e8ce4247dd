"""Browser tests for line wrapping and for restoring the scroll position, outputs, and answers on reload."""

from typing import Any

import pytest

from scripts import browser
from tests.lab.lab_page import LabPage

pytestmark = pytest.mark.browser

LONG = "%%on node1\necho " + "0123456789" * 30 + " | wc -c"
PREDICT = "%%predict where httpd\n%%on node1\npkill -9 httpd"
FILLERS = [f"print('line\\n' * 12, {number})" for number in range(6)]
NOTEBOOK = "window.jupyterapp.shell.currentWidget.content"
CELL = f"{NOTEBOOK}.widgets.find((cell) => cell.model.id === 'c8').node"
OFFSET = f"({CELL}.getBoundingClientRect().top - {NOTEBOOK}.outerNode.getBoundingClientRect().top)"
IS_ACTIVE = f"{NOTEBOOK}.activeCell.model.id === 'c8'"
WRAPS = f"""() => {{
  const boxes = [...{NOTEBOOK}.activeCell.node.querySelectorAll('.cm-scroller, .jp-OutputArea-output')];
  return boxes.length > 1 && boxes.every((box) => box.clientWidth > 0 && box.scrollWidth <= box.clientWidth);
}}"""
IS_IN_PLACE = f"Math.abs({OFFSET} + 20) < 3"
DELAY_MODEL_POLLS = """{
  const setTimer = window.setTimeout;
  window.setTimeout = (callback, ms, ...rest) => {
    const isPoll = ms === 100 && new Error().stack.includes("get_model");
    return setTimer(callback, isPoll ? 5000 : ms, ...rest);
  };
}"""
"""JavaScript that simulates a busy page, on which ipywidgets fails to notice that the widget models have loaded."""


def reload_and_check_place(page: Any) -> None:
    """Reload the page, and wait until the prediction cell has scrolled back to 20 px above the top of the notebook."""
    page.reload()
    page.wait_for_function(browser.READY)
    page.wait_for_selector(".hasim-docked")
    page.wait_for_function(f"{IS_ACTIVE} && {IS_IN_PLACE}")


@pytest.mark.exhaustive
def test_reload_keeps_scroll_position_outputs_and_answers(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1440, "height": 900})
    lab_page.open_lab(browser.BOARD, LONG, *FILLERS, PREDICT, "#\n" * 60)
    lab_page.run_cell("c1")
    page.wait_for_function(WRAPS)
    lab_page.save_screenshot("wrapped")
    lab_page.run_cell("c8").get_by_role("button", name="node2", exact=True).click()
    verdict = page.locator(".hasim-predict [role=status]", has_text="✘")
    verdict.wait_for()
    record = page.locator(".hasim-static-copy .hasim-card", has_text="Your answer: node2")
    lab_page.read_saved("Your answer: node2", "~]# pkill -9 httpd", "<figure")
    assert not record.is_visible()
    page.wait_for_function(IS_ACTIVE)
    page.dispatch_event(".jp-Notebook", "wheel")  # Stop the notebook from auto-scrolling to the result.
    page.wait_for_function(f"{IS_IN_PLACE} || void ({NOTEBOOK}.outerNode.scrollTop += {OFFSET} + 20)")

    page.add_init_script(DELAY_MODEL_POLLS)
    reload_and_check_place(page)
    verdict.wait_for()
    lab_page.wait_for_board()
    page.locator(".hasim-predict [aria-pressed=true]", has_text="node2").wait_for()
    lab_page.save_screenshot("reloaded")

    # In JupyterLite, a reload also ends the kernel.
    page.evaluate("() => window.jupyterapp.shell.currentWidget.sessionContext.shutdown()")
    reload_and_check_place(page)
    record.filter(has_text="✘").filter(has_text="pkill -9 httpd").wait_for()
    lab_page.save_screenshot("reloaded-without-kernel")
    lab_page.resume_by_hand()
    lab_page.wait_for_resource("httpd", "node1", "2/3")
    lab_page.save_screenshot("resumed")
