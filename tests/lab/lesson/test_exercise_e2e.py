"""Browser tests that exercises preserve the learner's work and that cells act on the selected exercise."""

import pytest

from hasim.i18n import translate
from tests.lab.lab_page import LabPage
from tests.support.exercise_cases import list_solution

CELL = """\
from hasim.lab import exercise

panel = exercise("failover/bring-back")
panel
"""


@pytest.mark.exhaustive
@pytest.mark.browser
def test_rerunning_the_cell_preserves_solution(lab_page: LabPage) -> None:
    page = lab_page.page
    lab_page.open_lab(CELL, lang="en")
    lab_page.wait_for_board()
    page.wait_for_selector("button.hasim-action-undo:disabled:visible")
    solution = [dict(entry) for entry in list_solution("failover/bring-back")]
    lab_page.add_cell(f"for entry in {solution!r}:\n    panel.session.apply(entry)")
    done = page.locator(".hasim-exercise", has_text=translate("exercise.done", "en"))
    done.wait_for()
    lab_page.run_cell("c0")
    done.filter(has_text=translate("exercise.restored", "en")).wait_for()
    lab_page.wait_for_resource("httpd", "node1")
    lab_page.save_screenshot("exercise-again")
    page.click(".hasim-exercise-restart")
    lab_page.wait_for_no_text(".hasim-exercise", translate("exercise.done", "en"))
    page.locator(".hasim-cluster-view", has_text="httpd").wait_for()
    page.wait_for_selector("button.hasim-action-undo:disabled:visible")


@pytest.mark.browser
@pytest.mark.exhaustive
@pytest.mark.parametrize("chosen_by", [".hasim-exercise-next_hint", ".hasim-dock-bar button"])
def test_cells_act_on_selected_exercise(lab_page: LabPage, chosen_by: str) -> None:
    lab_page.page.set_viewport_size({"width": 1440, "height": 900})
    lab_page.open_lab(
        'from hasim.lab import exercise\nexercise("failover/bring-back")', 'exercise("failover/one-more")'
    )
    front = ".hasim-dock-bar [aria-pressed='true']"
    lab_page.wait_for_text(front, "Exercise 2")
    lab_page.page.click(chosen_by)
    lab_page.wait_for_text(front, "Exercise 1")
    lab_page.add_cell("%%on node1\ncrm resource cleanup httpd")
    lab_page.wait_for_text(".hasim-card-verdict", "4 of 5")
