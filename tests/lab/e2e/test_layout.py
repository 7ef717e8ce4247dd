"""Tests that the diagram stays visible and accessible with any panel open, and that the Board works by keyboard."""

from typing import Any

import pytest

from hasim.lab.panels.registry import PANEL_CLASSES
from tests.lab.lab_page import DIAGRAM_IN_VIEW, LabPage

pytestmark = pytest.mark.browser

RENDERED = """() => ![...document.querySelectorAll('.hasim-page')].some((page) =>
  page.offsetParent && page.querySelector('[class="lm-Widget"]:empty, [aria-busy=true]'))"""
"""JavaScript that returns whether ipywidgets has replaced all placeholders in the open panel."""
SETTLED = "() => !document.getAnimations().some((each) => each instanceof CSSTransition)"


def find_violations(page: Any) -> list[str]:
    """Run axe on the Board, its menu, and the cards, and return the accessibility violations."""
    from axe_playwright_python.sync_playwright import Axe

    page.wait_for_function(SETTLED)
    parts = (".hasim-dock", ".hasim-controls", ".hasim-menu", ".hasim-card")
    include = [[selector] for selector in parts if page.query_selector(selector)]
    violations = Axe().run(page, context={"include": include}).response["violations"]
    return [f"{violation['id']}: {node['html'][:160]}" for violation in violations for node in violation["nodes"]]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("lang", "theme"), [("en", "Light"), ("ja", "Dark")])
def test_diagram_is_visible_and_accessible_with_every_panel(lab_page: LabPage, lang: str, theme: str) -> None:
    page, violations = lab_page.page, {}
    sizes = [{"width": 1440, "height": 900}, {"width": 1280, "height": 720}]
    page.set_viewport_size(sizes[0])
    lab_page.open_lab(lang=lang)
    lab_page.wait_for_board()
    with lab_page.use_theme(theme):
        lab_page.click(".hasim-action-kill")
        for panel in PANEL_CLASSES:
            lab_page.open_tab(panel)
            for size in sizes if lang == "ja" else reversed(sizes):
                page.set_viewport_size(size)
                if panel == "what_if":  # It covers the diagram.
                    page.wait_for_selector(".hasim-what-if-plot[aria-busy=false]")
                else:
                    page.wait_for_function(DIAGRAM_IN_VIEW)
            page.wait_for_function(RENDERED)
            lab_page.save_screenshot(f"layout-{panel}")
            violations[panel] = find_violations(page)
        for name, opener in {"overflow": ".hasim-action-more", "node": "[data-hasim-selection='node:node1']"}.items():
            page.click(opener)
            page.wait_for_selector(".hasim-menu")
            lab_page.save_screenshot(f"layout-menu-{name}")
            violations[name] = find_violations(page)
            page.keyboard.press("Escape")
    assert {name: lines for name, lines in violations.items() if lines} == {}


@pytest.mark.exhaustive
def test_panels_can_be_opened_and_closed_by_keyboard(lab_page: LabPage) -> None:
    page, keys = lab_page.page, lab_page.page.keyboard
    page.set_viewport_size({"width": 1280, "height": 720})
    lab_page.open_lab()
    page.press(".hasim-action-terminal[aria-pressed=false]", "Enter")
    page.wait_for_selector("[data-hasim-mode=prompt] .hasim-terminal-input:focus", state="attached")
    keys.type("crm node standby node1\n")
    lab_page.wait_for_resource("httpd", "node2")
    keys.press("Shift+Enter")
    page.wait_for_selector(".jp-Notebook:focus-within")
    keys.press("Tab")  # Until the user navigates, Enter belongs to the typed command and presses no button.
    page.press(".hasim-action-terminal[aria-pressed=true]", "Enter")
    page.press(".hasim-caption:not([inert]) .hasim-why-link", "Enter")
    page.wait_for_selector(".hasim-page-why:focus")
    keys.press("Escape")
    page.wait_for_selector(".hasim-page", state="detached")
    keys.press("Enter")  # The menu button has the focus.
    page.wait_for_selector(".hasim-menu button:focus")
    keys.press("Enter")
    page.wait_for_selector(".hasim-page-inputs:focus")
    keys.press("Escape")
    page.set_viewport_size({"width": 900, "height": 900})
    page.wait_for_selector(".hasim-dock-top")
    page.wait_for_function(DIAGRAM_IN_VIEW)
    lab_page.save_screenshot("layout-narrow")
