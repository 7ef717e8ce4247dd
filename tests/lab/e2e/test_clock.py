"""Browser tests for the real-time clock."""

import pytest

from tests.lab.lab_page import LabPage
from tests.lab.terminal_pane import PaneDriver

pytestmark = pytest.mark.browser

TIME = "Number(document.querySelector('[data-hasim-stage]').dataset.hasimTime)"


def wait_for_ticks(lab_page: LabPage) -> None:
    lab_page.page.wait_for_function(f"(start) => {TIME} > start + 900", arg=lab_page.page.evaluate(TIME))


@pytest.mark.exhaustive
def test_crm_mon_shows_kill_from_other_terminal(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1440, "height": 900})
    lab_page.open_lab()
    lab_page.open_tab("terminal")
    pane = PaneDriver(page)
    pane.select("node2")
    pane.run("crm_mon -f")
    pane.wait_for_mode("running")
    lab_page.choose("overflow", "clock")
    page.wait_for_selector(".hasim-action-pause")

    pane.select("node1")
    page.keyboard.type("pkill -9 ")
    wait_for_ticks(lab_page)
    page.keyboard.type("httpd\n")
    lab_page.wait_for_text(".hasim-headline", "httpd")
    lab_page.save_screenshot("clock-killed")
    pane.select("node2")
    pane.wait_for_text("fail-count=1")
    lab_page.wait_for_resource("httpd", "node1", "1/3")
    lab_page.save_screenshot("clock-recovered")

    lab_page.close_panel()
    node = "[data-hasim-selection='node:node2']"
    page.focus(node)
    wait_for_ticks(lab_page)
    assert lab_page.get_focused_selection() == "node:node2"
    page.click(node)
    page.wait_for_selector(".hasim-menu")
    wait_for_ticks(lab_page)
    assert page.is_visible(".hasim-menu")
    page.keyboard.press("Escape")

    page.click(".hasim-action-undo")
    page.wait_for_selector(".hasim-action-pause", state="detached")
    lab_page.wait_for_no_text(".hasim-diagram", "1/3")
