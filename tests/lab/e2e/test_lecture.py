"""Browser tests for lecture scenes, hidden results, large text, and keyboard shortcuts."""

import json
from typing import Any

import pytest

from scripts import browser
from tests.lab.terminal_pane import PaneDriver

pytestmark = pytest.mark.browser

SCRIPT = [
    {"note": {"en": "One web server, two machines.", "ja": "Web サーバが 1 つ、マシンが 2 台。"}},
    {
        "note": {"en": "node1 loses power. Where does httpd go?", "ja": "node1 の電源が落ちます。httpd はどこへ？"},
        "hide": True,
        "fault": "power-off",
        "node": "node1",
    },
    {"settle": True},
]
CELL = f"""\
import json
from hasim import Session
from hasim.lab import Board, language

board = Board(Session("tutorial", lang=language()), script=json.loads('''{json.dumps(SCRIPT)}'''))
board
"""


@pytest.mark.exhaustive
def test_scene_can_be_shown_hidden_revealed_and_undone(lab_page: Any) -> None:
    page = lab_page.page
    lab_page.open_lab(CELL, lang="ja")
    lab_page.wait_for_board()
    page.click(".hasim-lecture-next")
    lab_page.wait_for_text(".hasim-note", "マシンが 2 台")
    lab_page.choose("overflow", "large")
    page.wait_for_selector(".hasim-controls.hasim-large .hasim-cluster-view")
    lab_page.save_screenshot("teach-large")
    page.click(".hasim-lecture-next")
    page.wait_for_selector(".hasim-question")
    page.mouse.down(click_count=2)  # The second click of a double click lands on Reveal.
    page.mouse.up(click_count=2)
    assert browser.evaluate_in_kernel(page, "board.hidden")
    lab_page.save_screenshot("teach-hidden")
    lab_page.wait_for_resource("httpd", "node1")  # The previous state is still shown.
    assert page.get_attribute(".hasim-step-next", "aria-disabled") == "true"
    page.click(".hasim-lecture-reveal")
    lab_page.wait_for_resource("httpd", "node2")
    lab_page.save_screenshot("teach-revealed")
    page.click(".hasim-lecture-back")
    lab_page.wait_for_resource("httpd", "node1")


@pytest.mark.exhaustive
def test_lecture_can_be_controlled_by_keyboard(lab_page: Any) -> None:
    page, keys = lab_page.page, lab_page.page.keyboard
    lab_page.open_lab(CELL, lang="en")
    lab_page.wait_for_board()
    lab_page.choose("overflow", "large")
    page.focus(".hasim-fullscreen .hasim-large .hasim-cluster-view")  # A learner would reach the view with the Tab key.
    keys.press("?")
    lab_page.wait_for_text(".hasim-keys", "next event")
    lab_page.save_screenshot("keys")
    keys.press("Escape")
    page.wait_for_selector(".hasim-keys", state="hidden")
    keys.press("1")
    page.wait_for_selector(".hasim-menu button:focus")
    keys.press("Enter")
    lab_page.wait_for_resource("httpd", "node1", "1/3")
    keys.press("u")
    lab_page.wait_for_no_text(".hasim-diagram", "1/3")
    keys.press("PageDown")
    lab_page.wait_for_text(".hasim-note", "One web server")
    keys.press("PageDown")
    page.wait_for_selector(".hasim-question")
    keys.press("h")
    lab_page.wait_for_resource("httpd", "node2")
    keys.press("w")
    lab_page.wait_for_text(".hasim-why", "started httpd on node2")
    keys.press("u")
    lab_page.wait_for_resource("httpd", "node1")
    keys.press("m")
    page.wait_for_selector(".hasim-terminal[data-hasim-mode=prompt] .hasim-terminal-input:focus", state="attached")
    keys.type("echo $((6 * 7))nsu?\n")  # These letters are shortcuts outside the terminal.
    PaneDriver(page).wait_for_text("42nsu?")


@pytest.mark.exhaustive
def test_command_box_of_what_if_covers_nothing_and_lets_the_remote_through(lab_page: Any) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1280, "height": 720})
    lab_page.open_lab(CELL, lang="en")
    lab_page.wait_for_board()
    lab_page.click(".hasim-action-kill")
    lab_page.choose("overflow", "large")
    page.click(".hasim-fullscreen .hasim-action-what_if")
    page.wait_for_selector(".hasim-what-if-plot[aria-busy=false]")
    page.click(".hasim-what-if-command input")
    page.keyboard.type("crm node standby node2")
    field = page.locator(".hasim-what-if-command").bounding_box()
    for label in page.locator(".hasim-what-if :is([data-value], select):visible").all():
        box = label.bounding_box()
        assert box["y"] + box["height"] <= field["y"]
    lab_page.save_screenshot("projector-command")
    page.keyboard.press("PageDown")  # This returns to the script.
    page.wait_for_selector(".hasim-lecture-next:visible")
    page.keyboard.press("PageDown")
    lab_page.wait_for_text(".hasim-note", "One web server")
