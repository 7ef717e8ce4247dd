"""Browser tests of the final project's layout on a small laptop."""

import pytest

from tests.lab.card_layout import find_problems
from tests.lab.lab_page import DIAGRAM_IN_VIEW, LAPTOP, LabPage
from tests.lab.terminal_pane import PaneDriver

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]

MIN_EDITOR_LINES = 30
COUNT_EDITOR_LINES = """(pane) =>
  pane.querySelector('.cm-scroller').clientHeight / pane.querySelector('.cm-editor').codeMirror.defaultLineHeight"""
LIST_SCROLLING_PARTS = """(card) => [...card.querySelectorAll('*')]
  .filter((part) => getComputedStyle(part).overflowY === 'auto' && part.scrollHeight > part.clientHeight + 1)
  .map((part) => part.className)"""


@pytest.mark.parametrize(("lang", "theme"), [("en", "Light"), ("ja", "Dark")])
def test_goals_stay_in_view_beside_a_full_height_editor(lab_page: LabPage, lang: str, theme: str) -> None:
    page, pane = lab_page.page, PaneDriver(lab_page.page, within=".hasim-terminal-slot")
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("10-final-project.ipynb", lang)
    with lab_page.use_theme(theme):
        lab_page.run_cell("start")
        lab_page.wait_for_board()
        assert page.locator(".hasim-plots-pane").is_hidden()
        lab_page.save_screenshot("project-start")
        card = lab_page.run_cell("cluster").locator(".hasim-live .hasim-card")
        pane.run("apt-get install -y pacemaker crmsh fence-agents")
        card.locator(".hasim-step-hint").click()
        card.locator(".hasim-step-hint:disabled").wait_for()
        lab_page.save_screenshot("project-terminal")
        pane.run("vi /etc/corosync/corosync.conf")
        pane.wait_for_mode("editor")
        page.keyboard.type("jjVj:s/x")
        lab_page.save_screenshot("project-editor")
        pane.type_editor_command(":w")
        assert pane.root.evaluate(COUNT_EDITOR_LINES) >= MIN_EDITOR_LINES
        assert find_problems(card) == []
        assert card.evaluate(LIST_SCROLLING_PARTS) == []
        page.keyboard.type("/name\n")
        lab_page.save_screenshot("project-search")
        pane.type_editor_command(":q")
        pane.wait_for_mode("prompt")

        for step in ("fencing", "website"):
            card.locator(".hasim-step-show").click()
            card.and_(page.locator("[data-hasim-card=done]")).wait_for()
            lab_page.run_cell(step)
            card = page.locator(".hasim-live .hasim-card").nth(page.locator(".hasim-live .hasim-card").count() - 1)
            card.locator(".hasim-terminal-link").wait_for()
            pane.wait_for_mode("prompt")
        lab_page.save_screenshot("project-website")
        card.locator(".hasim-step-show").click()
        card.and_(page.locator("[data-hasim-card=done]")).wait_for()
        lab_page.run_cell("test-kill").locator(".hasim-card > .hasim-terminal").wait_for()
        page.wait_for_function(DIAGRAM_IN_VIEW)
        lab_page.save_screenshot("project-test")
