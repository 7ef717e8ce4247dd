"""Tests that the diagram stays visible and accessible with any panel open, and that exercises focus the terminal."""

from typing import Any

import pytest

from hasim.lab.panels.area import DIALOGS, PANELS
from scripts import browser
from tests.lab.lab_page import DIAGRAM_IN_VIEW, LabPage
from tests.lab.terminal_pane import PaneDriver

pytestmark = pytest.mark.browser

RENDERED = """() => ![...document.querySelectorAll('.hasim-page')].some((page) =>
  page.offsetParent && page.querySelector('[class="lm-Widget"]:empty, [aria-busy=true]'))"""
"""JavaScript that returns whether ipywidgets has replaced all placeholders in the open panel."""
SETTLED = "() => !document.getAnimations().some((each) => each instanceof CSSTransition)"


def find_violations(page: Any) -> list[str]:
    """Run axe on the Board and its menu, and return the serious and critical accessibility violations."""
    from axe_playwright_python.sync_playwright import Axe

    page.wait_for_function(SETTLED)
    include = [[selector] for selector in (".hasim-controls", ".hasim-menu") if page.query_selector(selector)]
    violations = Axe().run(page, context={"include": include}).response["violations"]
    return [
        f"{violation['id']}: {node['html'][:160]}"
        for violation in violations
        if violation["impact"] in ("serious", "critical")
        for node in violation["nodes"]
    ]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("lang", "theme"), [("en", "Light"), ("ja", "Dark")])
def test_diagram_is_visible_and_accessible_with_every_panel(lab_page: LabPage, lang: str, theme: str) -> None:
    page, violations = lab_page.page, {}
    sizes = [{"width": 1440, "height": 900}, {"width": 1280, "height": 720}]
    page.set_viewport_size(sizes[0])
    lab_page.open_lab(lang=lang)
    lab_page.wait_for_board()
    with lab_page.use_theme(theme):
        lab_page.click(".hasim-action-kill")
        for panel in PANELS:
            lab_page.open_tab(panel)
            for size in sizes if lang == "ja" else reversed(sizes):
                page.set_viewport_size(size)
                page.wait_for_function(DIAGRAM_IN_VIEW)
            page.wait_for_function(RENDERED)
            lab_page.save_screenshot(f"layout-{panel}")
            violations[panel] = find_violations(page)
            if panel in DIALOGS:
                page.click(".hasim-dialog-close")
        for name, opener in {"overflow": ".hasim-action-more", "node": "[data-hasim-selection='node:node1']"}.items():
            page.click(opener)
            page.wait_for_selector(".hasim-menu")
            lab_page.save_screenshot(f"layout-menu-{name}")
            violations[name] = find_violations(page)
            page.keyboard.press("Escape")
    assert {name: lines for name, lines in violations.items() if lines} == {}


FOCUS_IN_TERMINAL = "() => document.activeElement.matches('.hasim-terminal-input')"


@pytest.mark.exhaustive
def test_exercise_focuses_terminal_and_layout_supports_keyboard(lab_page: LabPage) -> None:
    page, keys = lab_page.page, lab_page.page.keyboard
    page.set_viewport_size({"width": 1280, "height": 720})
    lab_page.open_lab("from hasim.lab import exercise", 'exercise("failover/bring-back")')
    for _ in range(2):  # Neither Run All nor a reload moves the focus.
        PaneDriver(page).wait_for_text("[root@node1 ~]#")
        page.evaluate("() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
        assert not page.evaluate(FOCUS_IN_TERMINAL)
        lab_page.save()
        page.reload()
        page.wait_for_function(browser.READY)
    lab_page.add_cell('exercise("scores/home")')
    page.wait_for_function(FOCUS_IN_TERMINAL)
    keys.type("crm node standby node1\n")
    PaneDriver(page).wait_for_text("crm node standby node1")
    page.wait_for_selector(".hasim-action-undo:enabled:visible")
    page.wait_for_function(DIAGRAM_IN_VIEW)
    lab_page.save_screenshot("layout-exercise")
    keys.press("Shift+Enter")
    page.wait_for_selector(".jp-Notebook:focus-within")

    panels = page.locator(".hasim-panels:visible")
    height = panels.bounding_box()["height"]
    page.focus(".hasim-splitter:visible")
    keys.press("ArrowUp")
    assert panels.bounding_box()["height"] > height + 10
    for key in ("Tab", "ArrowRight", "Enter"):
        keys.press(key)
    page.wait_for_selector(".hasim-why:visible")
    page.focus(".hasim-action-more:visible")
    keys.press("Enter")
    page.wait_for_selector(".hasim-menu [aria-disabled]:focus")
    for key in ("End", "Enter"):
        keys.press(key)
    page.wait_for_selector(".hasim-dialog-close:focus")
    keys.press("Escape")
    page.wait_for_selector(".hasim-why:visible")
    page.wait_for_selector(".hasim-action-more:focus")
    page.set_viewport_size({"width": 900, "height": 900})
    page.wait_for_selector(".hasim-dock-top")
    page.wait_for_function(DIAGRAM_IN_VIEW)
    lab_page.save_screenshot("layout-narrow")
