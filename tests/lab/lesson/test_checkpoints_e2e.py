"""Browser test of a learner who leaves the script of a lesson in every way."""

import pytest

from hasim.i18n import translate
from scripts import browser
from tests.lab.lab_page import PAUSED_NOTICE, RESTART, LabPage
from tests.lab.terminal_pane import PaneDriver

NOTICE, REOPEN = ".hasim-checkpoint:visible", ".hasim-reopen-experiment"
FAIL_COUNTS = "session.view().failcounts.get('httpd')"


@pytest.mark.browser
def test_lesson_continues_after_experiments_exercise_and_restart(lab_page: LabPage) -> None:
    page, lang = lab_page.page, "en"
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lesson("01-failover.ipynb", lang)
    lab_page.run_cell("start")
    lab_page.wait_for_board()

    # A click is kept as an experiment, which one click brings back.
    page.click(".hasim-action-move")
    page.wait_for_selector(".hasim-action-move.mod-warning")
    lab_page.click(".hasim-action-move")
    output = lab_page.run_cell("kill-1")
    output.locator(NOTICE, has_text=translate("lesson.restored.kept", lang)).wait_for()
    lab_page.wait_for_resource("httpd", "node1", "1")
    lab_page.save_screenshot("checkpoint-notice")
    output.locator(REOPEN).click()
    lab_page.wait_for_resource("httpd", "node2")

    # A step offers hints and its solution, also after a wrong attempt.
    output = lab_page.run_cell("kill-node2-2")
    lab_page.click(".hasim-action-cleanup")
    output.locator(".hasim-step[data-hasim-card=open]:visible .hasim-card-verdict .hasim-card-note").wait_for()
    output.locator(".hasim-step-hint").click()
    output.locator(".hasim-step[data-hasim-card=open]:visible", has_text="root@node2").wait_for()
    lab_page.save_screenshot("step-hint")
    output.locator(".hasim-step-show").click()
    output.locator(".hasim-step[data-hasim-card=done]:visible", has_text="pkill").wait_for()
    lab_page.wait_for_resource("httpd", "node2", "2")
    lab_page.save_screenshot("step-done")

    # A typed command while a question is open resets the cluster before a wrong answer counts.
    output = lab_page.run_cell("kill-3")
    lab_page.open_tab("terminal")
    PaneDriver(page).run("crm resource cleanup httpd")
    output.get_by_role("button", name="node1", exact=True).click()
    output.get_by_text(translate("predict.ask_again", lang)).first.wait_for()
    output.get_by_role("button", name="node2", exact=True).click()
    page.locator(".hasim-predict [role=status]", has_text="✔").wait_for()
    assert browser.evaluate_in_kernel(page, FAIL_COUNTS) == {"node1": 3}
    lab_page.save_screenshot("checkpoint-prediction")

    # The text after the next cell also gives the result away.
    follow_up = page.locator(".hasim-follow-up > p").first
    output = lab_page.run_cell("kill-node2-3")
    output.locator(".hasim-predict[data-hasim-card=open]").wait_for()
    assert not follow_up.is_visible()
    output.get_by_role("button", name="node2", exact=True).click()
    output.locator(".hasim-predict[data-hasim-card=done]:visible").wait_for()
    lab_page.run_cell("treacherous")
    follow_up.wait_for()

    # A lesson cell leaves the exercise alone.
    lab_page.run_cell("exercise-bring-back")
    lab_page.add_cell("import hasim; task = hasim.lab.kernel.get_session()")
    assert "Connection refused" in lab_page.run_cell("treacherous").inner_text()
    assert browser.evaluate_in_kernel(page, "len(task.history)") == 0

    # After a restart, a step says how to reopen it, and any cell continues the lesson.
    output = lab_page.run_cell("unmove")
    output.locator(".hasim-step[data-hasim-card=open]").wait_for()
    page.evaluate(RESTART)
    page.wait_for_selector(PAUSED_NOTICE)
    output.locator(".hasim-static-copy [data-hasim-card=open]").wait_for()
    assert output.locator(".hasim-card button:visible").count() == 0
    page.wait_for_function(browser.READY)
    output = lab_page.run_cell("show")
    output.filter(has_text="cli-ban-web-on-node2").wait_for()
    page.wait_for_selector(PAUSED_NOTICE, state="detached")
    lab_page.wait_for_resource("vip", "node1")
    assert output.locator(NOTICE).count() == page.locator(".hasim-autosave:visible").count() == 0
    assert len(browser.evaluate_in_kernel(page, "list(board.controller.branches.names)")) == 4
    lab_page.save_screenshot("checkpoint-restart")
