"""The diagram stays in view and accessible with every panel open, and exercises focus the terminal."""

from typing import Any

import pytest

from hasim.lab.panels.tabs import DIALOGS, PANELS
from tests.lab.journey import DIAGRAM_IN_VIEW, Journey

pytestmark = pytest.mark.browser

RENDERED = """() => ![...document.querySelectorAll('.hasim-page')].some((page) =>
  page.offsetParent && page.querySelector('[class="lm-Widget"]:empty, [aria-busy=true]'))"""
"""Whether ipywidgets has replaced all placeholders in the open panel."""
SETTLED = "() => !document.getAnimations().some((each) => each instanceof CSSTransition)"


def find_violations(page: Any) -> list[str]:
    """Return axe's serious and critical findings in the Board and its menu."""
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


@pytest.mark.parametrize(("lang", "theme"), [("en", "Light"), ("ja", "Dark")])
def test_diagram_is_visible_and_accessible_with_every_panel(journey: Journey, lang: str, theme: str) -> None:
    page, violations = journey.page, {}
    sizes = [{"width": 1440, "height": 900}, {"width": 1280, "height": 720}]
    page.set_viewport_size(sizes[0])
    journey.lab(lang=lang)
    journey.board()
    with journey.use_theme(theme):
        journey.click(".hasim-act-kill")
        for panel in PANELS:
            journey.open_tab(panel)
            for size in sizes if lang == "ja" else reversed(sizes):
                page.set_viewport_size(size)
                page.wait_for_function(DIAGRAM_IN_VIEW)
            page.wait_for_function(RENDERED)
            journey.photograph(f"layout-{panel}")
            violations[panel] = find_violations(page)
            if panel in DIALOGS:
                page.click(".hasim-dialog-close")
        for opener in (".hasim-act-more", "[data-hasim-selection='node:node1']"):
            page.click(opener)
            page.wait_for_selector(".hasim-menu")
            journey.photograph(f"layout-menu-{len(opener)}")
            violations[opener] = find_violations(page)
            page.keyboard.press("Escape")
    assert {name: lines for name, lines in violations.items() if lines} == {}
