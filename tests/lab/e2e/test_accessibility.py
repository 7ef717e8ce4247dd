"""What the Board puts on the page has no serious fault of accessibility, with each panel open (axe-core judges)."""

from typing import Any

import pytest

from scripts import browser

pytestmark = pytest.mark.browser

OURS = [[".hasim-controls"], [".hasim-cluster-view"], [".hasim-menu"]]
NOT_OURS = [[".jp-OutputPrompt"]]
PANEL = ".hasim-drawer > :last-child > *"
RENDERED = """([selector, previous]) => {
  const panel = document.querySelector(selector);
  return panel && panel !== previous && panel.innerText && !panel.querySelector('[class="lm-Widget"]:empty');
}"""
"""Whether another panel is open and ipywidgets has replaced all placeholders in it."""


def faults(page: Any) -> list[str]:
    """The serious and critical findings in our own output, one line each."""
    from axe_playwright_python.sync_playwright import Axe

    there = [each for each in OURS if page.query_selector(each[0])]
    found = Axe().run(page, context={"include": there, "exclude": NOT_OURS}).response["violations"]
    return [
        f"{each['id']}: {node['html'][:160]}"
        for each in found
        if each["impact"] in ("serious", "critical")
        for node in each["nodes"]
    ]


def test_no_serious_findings_with_any_panel_open(journey: Any) -> None:
    page = journey.page
    journey.lab(lang="en")
    journey.board()
    journey.click(".hasim-act-kill")
    found = {"": faults(page)}
    journey.more()
    openers = page.query_selector_all("[class*=hasim-open-]")
    assert openers
    for opener in openers:
        panel = next(name for name in opener.get_attribute("class").split() if name.startswith("hasim-open-"))
        previous = page.query_selector(PANEL)
        opener.click()
        page.wait_for_function(RENDERED, arg=[PANEL, previous])
        page.wait_for_function(browser.READY)
        found[panel] = faults(page)
    page.click(".hasim-cluster-view [data-hasim-selection='node:node1']")
    page.wait_for_selector(".hasim-menu")
    found["menu"] = faults(page)
    assert {panel: lines for panel, lines in found.items() if lines} == {}
