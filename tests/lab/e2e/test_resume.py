"""Browser tests of how a lesson comes back after a reload, a close, or the end of its kernel."""

import json
import shutil
from typing import Any

import pytest

from scripts import browser
from tests import support
from tests.lab import interruptions
from tests.lab.interruptions import (
    ANSWER,
    HAS_NO_SESSIONS,
    KILL,
    LIVE_BOARD,
    OPEN_CARD,
    OPEN_FILE,
    RUN,
    SHOW_ME,
    close_tab,
    wait_for_stop,
)
from tests.lab.lab_page import LAPTOP, PAUSED_NOTICE, LabPage
from tests.lab.untrusted import wait_for_rest
from tests.support.lesson_runner import NOTEBOOKS

pytestmark = pytest.mark.browser

IS_READY_OR_FINISHED = f"""() => {{
  const stop = document.querySelector('.hasim-stop');
  stop?.scrollIntoView({{block: 'nearest'}});
  const isCode = stop?.matches('[data-hasim-cell=shell], [data-hasim-cell=python]');
  return !stop || isCode || document.querySelector('{OPEN_CARD}');
}}"""
IS_STOP_IN_VIEW = """() => {
  const stop = document.querySelector('.hasim-stop');
  const [cell, viewport] = [stop, stop.closest('.jp-WindowedPanel-outer')].map((each) => each.getBoundingClientRect());
  const fillsViewport = cell.top < viewport.top + 10;
  return cell.top >= viewport.top && (cell.bottom <= viewport.bottom || fillsViewport);
}"""


def start(lab_page: LabPage, name: str = "01-failover.ipynb", lang: str = "en") -> None:
    lab_page.page.set_viewport_size(LAPTOP)
    lab_page.open_lesson(name, lang)
    lab_page.page.click("[data-hasim-cell=setup] .hasim-run")
    lab_page.wait_for_board()


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("seed", interruptions.SEEDS)
def test_interrupted_lesson_continues_at_the_right_card(lab_page: LabPage, seed: int) -> None:
    start(lab_page)
    interruptions.check_interruptions(lab_page.page, seed)


@pytest.mark.exhaustive
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_closed_playground_comes_back_and_can_start_over(lab_page: LabPage, lang: str) -> None:
    page = lab_page.page
    start(lab_page, "26-playground.ipynb", lang)
    page.click(KILL)
    interruptions.close_and_reopen(page)
    lab_page.wait_for_resource("httpd", "node1", "1/3")
    lab_page.save_screenshot("resumed-playground")
    page.click(".hasim-playground-restart")
    lab_page.wait_for_no_text(".hasim-diagram", "1/3")


@pytest.mark.exhaustive
@pytest.mark.parametrize("action", ["run", "key", "scroll"])
def test_culled_kernel_is_replaced_at_the_next_action(lab_page: LabPage, action: str) -> None:
    page = lab_page.page
    start(lab_page)
    if action == "scroll":
        page.click(RUN)
        wait_for_stop(page, 1)
    elif action == "key":
        page.click(".hasim-stop .cm-content")
    browser.shut_down_kernels(lab_page.server("jupyter"))
    page.wait_for_selector(PAUSED_NOTICE)
    page.wait_for_timeout(3000)
    assert page.evaluate("!window.jupyterapp.shell.currentWidget.sessionContext.session?.kernel")
    if action == "scroll":
        page.mouse.wheel(0, 10)
    elif action == "key":
        page.keyboard.press("Shift+Enter")
    else:
        page.click(RUN)
    wait_for_stop(page, 1)
    lab_page.wait_for_resource("httpd", "node1", "1/3")


def finish_stop(page: Any) -> bool:
    """Finish or skip the cell at which the lesson waits. Return False at the end of the lesson."""
    page.wait_for_function(IS_READY_OR_FINISHED)
    stop = page.query_selector(".hasim-stop")
    if stop is None:
        return False
    page.wait_for_selector("[data-hasim-playing=false]:visible")
    for button in (ANSWER, SHOW_ME, RUN, ".hasim-stop .hasim-skip"):
        if page.locator(f"{button}:visible").count():
            page.locator(f"{button}:visible").first.click()
            break
    page.wait_for_function("(cell) => !cell.matches('.hasim-stop')", arg=stop)
    return True


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("name", "count"), [("10-final-project", 4), ("01-failover", 9), ("08-fencing", 7)])
def test_open_card_is_in_view_after_a_reload(lab_page: LabPage, name: str, count: int) -> None:
    """Every second time, the kernel is new as well."""
    page = lab_page.page
    start(lab_page, f"{name}.ipynb")
    for number in range(count if support.EXHAUSTIVE else 2):
        assert finish_stop(page)
        page.wait_for_function(IS_READY_OR_FINISHED)
        if number % 2:
            lab_page.save()
            browser.shut_down_kernels(lab_page.server("jupyter"))
        page.reload()
        page.wait_for_selector(f"{LIVE_BOARD}:visible")
        page.wait_for_selector(f"{OPEN_CARD}, .hasim-stop:is([data-hasim-cell=shell], [data-hasim-cell=python])")
        wait_for_rest(page)
        lab_page.save_screenshot(f"in-view-{name}-{number}")
        assert page.evaluate(IS_STOP_IN_VIEW), number


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("button", [SHOW_ME, ".hasim-stop .hasim-skip", KILL])
def test_step_without_credit_can_be_tried_after_reopening(lab_page: LabPage, button: str) -> None:
    page = lab_page.page
    start(lab_page)
    for position, selector in enumerate((RUN, button, ANSWER)):
        wait_for_stop(page, position)
        page.locator(selector).first.click()
    wait_for_stop(page, 3)
    step = page.locator("[data-hasim-cell=step]").first
    retry = step.get_by_role("button", name="Try this step")
    assert retry.count() == (button != KILL)
    interruptions.close_and_reopen(page)
    wait_for_stop(page, 3)
    step.scroll_into_view_if_needed()
    lab_page.save_screenshot("step-without-credit")
    assert retry.count() == (button != KILL)
    if button != KILL:
        retry.click()
        step.locator(".hasim-step-show").wait_for()
        lab_page.wait_for_resource("httpd", "node1", "1/3")
        page.click(KILL)
        step.locator(".hasim-live").get_by_text("2 of 11 done").wait_for()
        lab_page.save_screenshot("step-tried-again")


@pytest.mark.exhaustive
def test_lesson_with_only_exercises_left_opens_at_the_first_one(lab_page: LabPage) -> None:
    page = lab_page.page
    start(lab_page)
    for position, (_, button) in enumerate(interruptions.CLICKS):
        wait_for_stop(page, position)
        page.locator(button).first.click()
    page.wait_for_selector(".hasim-stop", state="detached")
    wait_for_rest(page)
    interruptions.close_and_reopen(page)
    page.wait_for_selector(LIVE_BOARD)
    wait_for_rest(page)
    lab_page.save_screenshot("only-exercises-left")
    box = page.locator("[data-hasim-cell=exercise] .hasim-run").first.bounding_box()
    assert 0 < box["y"] < LAPTOP["height"] - box["height"]


@pytest.mark.exhaustive
@pytest.mark.parametrize("execution_count", [None, 1])
def test_hidden_cell_whose_output_was_lost_has_a_start_button(lab_page: LabPage, execution_count: int | None) -> None:
    """The page was left while the cell was running, and the kernel still has the Board."""
    page = lab_page.page
    lab_page.open_lesson("24-practice.ipynb", "en")
    page.click("[data-hasim-cell=setup] .hasim-run")
    page.wait_for_selector(".hasim-live .hasim-card")
    wait_for_rest(page)
    notebook, url = json.loads(lab_page.save()), page.url
    page.goto("about:blank")
    notebook["cells"][1] |= {"outputs": [], "execution_count": execution_count}
    lab_page.path.write_text(json.dumps(notebook), encoding="utf-8")
    page.goto(url)
    page.wait_for_selector(".hasim-docked")
    wait_for_rest(page)
    if not page.is_visible(".hasim-live .hasim-card"):  # `hasim lab` would have started it.
        page.get_by_role("button", name="Start", exact=True).click()
    page.wait_for_selector(".hasim-live .hasim-card")


@pytest.mark.exhaustive
def test_lesson_goes_on_after_the_notebook_is_reloaded_from_disk(lab_page: LabPage) -> None:
    page = lab_page.page
    start(lab_page)
    for position, button in enumerate((RUN, KILL)):
        page.click(button)
        wait_for_stop(page, position + 1)
    lab_page.save()
    page.evaluate("window.jupyterapp.shell.currentWidget.context.revert()")
    wait_for_stop(page, 2)
    page.locator(ANSWER).first.click()
    wait_for_stop(page, 3)


@pytest.mark.exhaustive
def test_own_copy_of_a_lesson_resumes_under_any_name(lab_page: LabPage) -> None:
    page = lab_page.page
    start(lab_page)
    page.click(RUN)
    wait_for_stop(page, 1)
    close_tab(page)
    page.wait_for_function(HAS_NO_SESSIONS)
    path = lab_page.path.rename(lab_page.path.with_stem("mine"))
    page.evaluate(OPEN_FILE, path.relative_to(lab_page.server("jupyter").folder).as_posix())
    page.wait_for_selector(".hasim-stop .hasim-live [data-hasim-card=open]")
    lab_page.wait_for_resource("httpd", "node1", "1/3")
    lab_page.save_screenshot("resumed-lesson")


@pytest.mark.exhaustive
def test_launcher_links_to_the_course(lab_page: LabPage) -> None:
    page = lab_page.page
    start(lab_page)
    shutil.copy(NOTEBOOKS / "en" / "00-index.ipynb", lab_page.path.parent)
    interruptions.close_and_reopen(page)
    page.wait_for_selector(LIVE_BOARD)
    close_tab(page)
    link = page.locator(".jp-LauncherCard:visible", has_text="Course index")
    link.wait_for()
    lab_page.save_screenshot("launcher")
    page.goto(f"{lab_page.server('jupyter').address}/lab/workspaces/empty")
    link.click()
    page.wait_for_selector(".lm-TabBar-tab.jp-mod-current:has-text('00-index')")
