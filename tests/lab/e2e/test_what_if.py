"""Browser tests of the What if panel."""

import pytest

from scripts import browser
from tests.lab.lab_page import LAPTOP, LabPage

pytestmark = pytest.mark.browser

PLOT = ".hasim-what-if-plot[aria-busy=false]"
HANDLE = ".hasim-what-if [role=slider]"
FITS = "(page) => page.scrollHeight <= page.clientHeight && page.scrollWidth <= page.clientWidth"


def test_dragging_the_threshold_turns_three_kills_into_a_dead_website(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lab()
    lab_page.wait_for_board()
    for _ in range(3):
        lab_page.click(".hasim-action-kill")
    lab_page.open_tab("what_if")
    page.wait_for_selector(PLOT)
    page.drag_and_drop(HANDLE, ".hasim-what-if [data-value='1']")
    page.locator(PLOT, has_text="web is stopped").wait_for()
    assert "What happened: web runs on node2" in page.text_content(PLOT)
    assert page.eval_on_selector(".hasim-page", FITS)
    lab_page.save_screenshot("what-if")
    for setting, value in (("Fencing", "off"), ("Stickiness", "INFINITY"), ("Migration threshold", "1")):
        page.select_option(".hasim-what-if-setting select", label=setting)
        page.wait_for_selector(f"{HANDLE}[aria-valuetext^='{value}']")
    assert page.locator(".hasim-what-if-changes button").count() == 1  # Choosing a setting changes nothing.
    page.click(".hasim-action-what_if")
    page.click(".hasim-action-what_if[aria-pressed=false]")
    page.wait_for_selector(PLOT)
    page.click(".hasim-what-if .noUi-base", position={"x": 70, "y": 1})  # The track, near the second value.
    page.locator(PLOT, has_text="threshold: 2").wait_for()
    page.click(".hasim-what-if-command input")
    page.keyboard.type("crm configure bogus\n")
    page.locator(PLOT, has_text="No such command").wait_for()
    page.click(".hasim-what-if-changes button:has-text('Command')")
    page.locator(PLOT, has_text="threshold: 2").wait_for()
    page.click(".hasim-what-if [data-value='5']")
    page.locator(PLOT, has_text="web runs on node1").wait_for()
    page.click(".hasim-what-if-adopt")
    lab_page.wait_for_resource("httpd", "node1", "3/5")
    page.click(".hasim-action-undo")
    lab_page.wait_for_resource("httpd", "node2")


@pytest.mark.exhaustive
def test_keyboard_without_the_extension(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.remove_extension()
    lab_page.open_lab(browser.BOARD.replace("board = ", "for _ in range(3): session.kill('httpd')\nboard = "))
    page.press(".hasim-action-what_if[aria-pressed=false]", "Enter")
    page.wait_for_selector(f".hasim-page:focus {PLOT}")
    for key in ("Tab", "Tab", "Tab", "ArrowLeft", "ArrowLeft"):
        page.keyboard.press(key)
    page.locator(PLOT, has_text="web is stopped").wait_for()
    assert page.get_attribute(f"{HANDLE}:focus", "aria-valuetext") == "1"
    assert page.eval_on_selector(".hasim-page", FITS)
    lab_page.save_screenshot("what-if-inline")
    page.keyboard.press("Escape")
    page.wait_for_selector(".hasim-what-if", state="detached")
