"""The running clock in a browser."""

import pytest

from tests.lab.journey import Journey
from tests.lab.terminal_pane import PaneDriver

pytestmark = pytest.mark.browser

TIME = "Number(document.querySelector('[data-hasim-stage]').dataset.hasimTime)"


def wait_for_ticks(journey: Journey) -> None:
    journey.page.wait_for_function(f"(start) => {TIME} > start + 900", arg=journey.page.evaluate(TIME))


def test_crm_mon_notices_a_kill_in_the_other_terminal(journey: Journey) -> None:
    page = journey.page
    page.set_viewport_size({"width": 1440, "height": 900})
    journey.lab()
    journey.open_tab("terminal")
    left, right = PaneDriver(page, 0), PaneDriver(page, 1)
    right.run("crm_mon -f")
    right.wait_for_mode("running")
    page.click(".hasim-act-play")
    journey.shows(".hasim-act-play", "Pause")

    left.focus()
    page.keyboard.type("pkill -9 ")
    wait_for_ticks(journey)
    page.keyboard.type("httpd\n")
    journey.shows(".hs-headline", "httpd")
    journey.photograph("clock-killed")
    right.wait_for_text("fail-count=1")
    journey.runs("httpd", "node1", "1/3")
    journey.photograph("clock-recovered")

    node = "[data-hasim-selection='node:node2']"
    page.focus(node)
    wait_for_ticks(journey)
    assert journey.focused() == "node:node2"
    page.click(node)
    page.wait_for_selector(".hasim-menu")
    wait_for_ticks(journey)
    assert page.is_visible(".hasim-menu")
    page.keyboard.press("Escape")

    page.click(".hasim-act-undo")
    journey.shows(".hasim-act-play", "Play")
    journey.lacks(".hs-diagram", "1/3")
