"""Time travel in a real browser: play what was recorded, jump, fork, and two branches side by side."""

from typing import Any

import pytest

from scripts import browser

pytestmark = pytest.mark.browser


def test_play_jump_fork_and_compare(journey: Any) -> None:
    page = journey.page
    journey.lab(lang="en")
    journey.board()
    for _ in range(3):
        journey.click(".hasim-act-kill")
    journey.open_tab("inputs")
    browser.evaluate_in_kernel(page, "setattr(board.controller.player, 'interval', 0.2)")
    page.click(".hasim-unfold")
    page.wait_for_selector(".hasim-play:not([disabled])")
    page.click(".hasim-play")
    page.wait_for_selector(".hasim-play[disabled]")
    journey.runs("httpd", "node2")
    journey.photograph("travel-events")
    page.click(".hasim-delete")
    page.wait_for_selector(".hasim-delete[disabled]")
    for _ in range(3):
        journey.click(".hasim-act-undo")
    page.click(".hasim-play")
    journey.runs("httpd", "node2")
    page.wait_for_selector(".hasim-play[disabled]")
    page.select_option(".hasim-interest select", index=2)
    journey.click(".hasim-earlier")
    journey.shows(".hasim-log", "fail count change")
    journey.photograph("travel-jump")
    page.fill(".hasim-branch input", "what if")
    page.click(".hasim-fork")
    page.wait_for_function("() => document.querySelector('.hasim-branches select').value === 'what if'")
    journey.choose("node:node1", "standby")
    journey.runs("httpd", "node2")
    journey.open_tab("compare")
    page.wait_for_selector(".hasim-compare figure + figure img")
    journey.shows(".hasim-compare table", "what if")
    journey.photograph("compare")
    journey.open_tab("inputs")
    page.click(".hasim-delete")
    page.wait_for_selector(".hasim-delete[disabled]")
    journey.runs("httpd", "node1")
