"""Browser test of a complete lesson, with predictions and exercises."""

import json

import pytest

from hasim.course import get_exercise
from hasim.i18n import translate
from tests.lab.lab_page import LabPage
from tests.support.lesson_runner import NOTEBOOKS

LESSON = "05-scores-and-constraints.ipynb"
ANSWERS = {"location": "node3", "wish": "node1", "ban": "200 or more"}


def cells(lang: str) -> dict[str, str]:
    """Return the lesson's code cells by ID."""
    notebook = json.loads((NOTEBOOKS / lang / LESSON).read_text(encoding="utf-8"))
    return {cell["id"]: "".join(cell["source"]) for cell in notebook["cells"] if cell["cell_type"] == "code"}


def hint(exercise: str, name: str, lang: str) -> str:
    """Return the hint for a misconception or distractor."""
    mistakes = get_exercise(exercise).misconceptions
    return next(mistake.hint.render(lang) for mistake in mistakes if mistake.name == name)


@pytest.mark.browser
@pytest.mark.exhaustive
def test_lesson_5_can_be_completed_in_browser(lab_page: LabPage) -> None:
    lab_page.open_lesson(LESSON, "en")
    verdicts = []
    for cell, source in cells("en").items():
        if source.startswith("%%predict") and cell not in ANSWERS:
            continue  # An unanswered question would block the cells below it.
        output = lab_page.run_cell(cell)
        if source.startswith("%%predict"):
            output.get_by_role("button", name=ANSWERS[cell], exact=True).click()
            verdict = lab_page.page.locator(".hasim-predict [role=status]").nth(len(verdicts))
            verdict.wait_for()
            verdicts.append(verdict.inner_text()[0])
        elif cell == "exercise-home":
            lab_page.save_screenshot("lesson-5-task")
            solve(lab_page, "en")
    assert ["✔", "✘", "✘"] == verdicts  # Only the first answer is correct.
    saved = json.loads(lab_page.save())
    outputs = [output for cell in saved["cells"] for output in cell.get("outputs", ())]
    assert [] == [output for output in outputs if output["output_type"] == "error"]


def solve(lab_page: LabPage, lang: str) -> None:
    """Attempt the task with a score that is too low, and then solve it with a sufficient score."""
    panel = lab_page.page.locator(".hasim-exercise").last
    for score, text in (
        (100, hint("scores/home", "outbid", lang)),
        (300, translate("exercise.done", lang, met=4, of=4)),
    ):
        lab_page.add_cell(f"%%on node1\ncrm -F configure delete home\ncrm configure location home db {score}: node1")
        panel.locator(".hasim-exercise-check" if score == 300 else ".hasim-exercise-next_hint").click()
        panel.filter(has_text=text).wait_for()
        lab_page.save_screenshot(f"lesson-5-{score}")
