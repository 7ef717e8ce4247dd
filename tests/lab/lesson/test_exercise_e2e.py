"""Browser tests: exercises keep the learner's work, and cells act on the selected exercise."""

import pytest

from hasim.i18n import translate
from tests.lab.journey import Journey
from tests.support.exercise_cases import cases

CELL = """\
from hasim.lab import exercise

panel = exercise("incidents/network-is-fine")
panel
"""


@pytest.mark.browser
def test_shift_enter_after_a_check_keeps_the_solution(journey: Journey) -> None:
    page = journey.page
    journey.lab(CELL, lang="en")
    journey.board()
    page.wait_for_selector("button.hasim-act-undo:disabled:visible")
    solution = [dict(entry) for entry in cases()["incidents/network-is-fine"].right]
    journey.add_cell(f"for entry in {solution!r}:\n    panel.session.apply(entry)")
    page.click(".hasim-exercise-check")  # which makes the exercise's own cell the active one
    done = page.locator(".hasim-verdict", has_text=translate("exercise.done", "en"))
    done.wait_for()
    page.keyboard.press("Shift+Enter")
    done.filter(has_text=translate("exercise.left", "en")).wait_for()
    journey.runs("httpd", "node1")
    journey.photograph("exercise-again")
    page.click(".hasim-exercise-again")
    journey.lacks(".hasim-exercise", translate("exercise.done", "en"))
    page.locator(".hasim-cluster-view", has_text="httpd").wait_for()
    page.wait_for_selector("button.hasim-act-undo:disabled:visible")


@pytest.mark.browser
@pytest.mark.parametrize("chosen_by", [".hasim-exercise-check", ".hasim-dock-bar button"])
def test_cells_work_on_the_exercise_that_the_learner_went_back_to(journey: Journey, chosen_by: str) -> None:
    journey.page.set_viewport_size({"width": 1440, "height": 900})
    journey.lab('from hasim.lab import exercise\nexercise("failover/bring-back")', 'exercise("failover/one-more")')
    front = ".hasim-dock-bar [aria-pressed='true']"
    journey.shows(front, "Exercise 2")
    journey.page.click(chosen_by)
    journey.shows(front, "Exercise 1")
    journey.add_cell("%%on node1\ncrm resource cleanup httpd")
    journey.page.click(".hasim-exercise-check")
    journey.shows(".hasim-verdict", "all fail counts are cleared (met)")
