"""Browser tests of folded explanations, and of the HTML export of an answered lesson."""

import json

import pytest

from scripts import browser
from tests.lab.lab_page import LabPage

LESSON = "05-scores-and-constraints.ipynb"
FIRST_EXPLANATION, SECOND_EXPLANATION = "Pacemaker stopped a healthy database", "outweighs the location score of 100"


def run_setup(lab_page: LabPage) -> None:
    setup = next(cell for cell in json.loads(lab_page.read_saved())["cells"] if cell["cell_type"] == "code")
    lab_page.run_cell(setup["id"])


def answer(lab_page: LabPage, choice: str, mark: str) -> None:
    """Answer the open question, and wait for the verdict."""
    lab_page.page.locator(".hasim-predict[data-hasim-card=open]").get_by_role("button", name=choice, exact=True).click()
    lab_page.page.locator(".hasim-predict [role=status]", has_text=mark).wait_for()


@pytest.mark.browser
@pytest.mark.exhaustive
def test_export_shows_answers_and_figures_without_widget_reprs(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lesson(LESSON, "en")
    run_setup(lab_page)
    lab_page.run_cell("location")
    answer(lab_page, "node1", "✘")
    lab_page.save_screenshot("wrong-prediction")
    lab_page.run_cell("location")
    lab_page.read_saved("Not answered yet", "Your first answer")
    page.reload()  # Jupyter forgets which outputs the kernel can update.
    page.wait_for_function(browser.READY)
    answer(lab_page, "node3", "✔")
    panel = lab_page.add_cell('exercise("failover/one-more")')
    panel.locator("button", has_text="node1").click()
    panel.locator(".hasim-exercise-check").click()
    panel.locator(".hasim-exercise .hasim-card-verdict", has_text="✘").wait_for()
    lab_page.save_screenshot("wrong-quiz-answer")
    assert page.locator(".hasim-static-copy:visible").count() == 0
    # The record also has the hint and can be saved first. Only the card's output has the label.
    lab_page.read_saved("Your answer: node3", "✔ Correct", "Hint: node1 is ruled out", "<figure")

    with lab_page.open_export() as export:
        text = export.locator("body").inner_text()
        for expected in (
            "Where will db run?",
            "Your answer: node3",
            "Your first answer: node1 ✘",
            "node1 is ruled out",
        ):
            assert expected in text
        assert "A preview of" in export.content()
        assert "A preview of" not in text
        assert "Box(" not in export.content()
        assert export.locator("figure.hasim-result img:visible").count() == 1
        assert export.get_by_text(FIRST_EXPLANATION).is_visible()
        assert not export.get_by_text(SECOND_EXPLANATION).is_visible()


@pytest.mark.exhaustive
@pytest.mark.browser
def test_explanation_is_folded_until_answered_without_the_extension(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.remove_extension()
    lab_page.open_lesson(LESSON, "en")
    explanation = page.locator(".jp-MarkdownOutput").get_by_text(FIRST_EXPLANATION)
    explanation.wait_for(state="attached")
    assert not explanation.is_visible()
    run_setup(lab_page)
    lab_page.run_cell("location").locator(".hasim-predict[data-hasim-card=open]").scroll_into_view_if_needed()
    lab_page.save_screenshot("folded-without-extension")
    assert not explanation.is_visible()
    answer(lab_page, "node1", "makes db prefer node3")
    explanation.scroll_into_view_if_needed()
    explanation.wait_for()
    lab_page.save_screenshot("unfolded-without-extension")
    assert page.locator(".hasim-static-copy:visible").count() == 0
    assert not page.locator(".jp-MarkdownOutput").get_by_text(SECOND_EXPLANATION).is_visible()
