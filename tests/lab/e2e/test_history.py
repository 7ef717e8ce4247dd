"""Browser tests for history playback, navigation, and branch comparison."""

from typing import Any

import pytest

from scripts import browser

pytestmark = pytest.mark.browser


@pytest.mark.exhaustive
def test_history_can_be_played_forked_and_compared(lab_page: Any) -> None:
    page = lab_page.page
    lab_page.open_lab(lang="en")
    lab_page.wait_for_board()
    for _ in range(3):
        lab_page.click(".hasim-action-kill")
    lab_page.open_tab("inputs")
    browser.evaluate_in_kernel(page, "setattr(board.controller.player, 'interval', 0.2)")
    page.click(".hasim-expand")
    page.wait_for_selector(".hasim-play:not([disabled])")
    page.click(".hasim-play")
    page.wait_for_selector(".hasim-play[disabled]")
    lab_page.wait_for_resource("httpd", "node2")
    lab_page.save_screenshot("travel-events")
    page.click(".hasim-delete")
    page.wait_for_selector(".hasim-delete[disabled]")
    for _ in range(3):
        lab_page.click(".hasim-action-undo")
    page.click(".hasim-play")
    lab_page.wait_for_resource("httpd", "node2")
    page.wait_for_selector(".hasim-play[disabled]")
    page.select_option(".hasim-history-filter select", index=2)
    lab_page.click(".hasim-previous")
    lab_page.wait_for_text(".hasim-log", "fail count change")
    lab_page.save_screenshot("travel-jump")
    page.fill(".hasim-branch input", "what if")
    page.click(".hasim-fork")
    page.wait_for_function("() => document.querySelector('.hasim-branches select').value === 'what if'")
    lab_page.choose("node:node1", "standby")
    lab_page.wait_for_resource("httpd", "node2")
    lab_page.open_tab("compare")
    page.wait_for_selector(".hasim-compare figure + figure img")
    lab_page.wait_for_text(".hasim-compare table", "what if")
    lab_page.save_screenshot("compare")
    lab_page.open_tab("inputs")
    page.click(".hasim-delete")
    page.wait_for_selector(".hasim-delete[disabled]")
    lab_page.wait_for_resource("httpd", "node1")
