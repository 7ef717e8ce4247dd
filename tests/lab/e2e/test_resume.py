"""Browser tests of how a lesson comes back after a reload, a close, or the end of its kernel."""

import json
import shutil

import pytest

from scripts import browser
from tests.lab import interruptions
from tests.lab.interruptions import HAS_NO_SESSIONS, KILL, LIVE_BOARD, OPEN_FILE, RUN, close_tab, wait_for_stop
from tests.lab.lab_page import LAPTOP, PAUSED_NOTICE, RESTORE_BUTTON, LabPage
from tests.support.lesson_runner import NOTEBOOKS

pytestmark = pytest.mark.browser

MARK = "open('was-run', 'w').close()"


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


@pytest.mark.exhaustive
@pytest.mark.parametrize("place", ["start", "kill-2", "added", "module"])
def test_resuming_runs_no_code_from_the_notebook_or_its_folder(lab_page: LabPage, place: str) -> None:
    page = lab_page.page
    start(lab_page)
    page.click(RUN)
    wait_for_stop(page, 1)
    close_tab(page)
    page.wait_for_function(HAS_NO_SESSIONS)
    notebook = json.loads(lab_page.read_saved())
    cells = {cell["id"]: cell for cell in notebook["cells"]}
    if place == "module":
        lab_page.path.with_name("helper.py").write_text(MARK)
    elif place == "added":  # It claims to have created the front Board.
        added = json.loads(json.dumps(cells["start"]).replace('"start"', '"added"'))
        notebook["cells"].insert(notebook["cells"].index(cells["kill-2"]), added | {"source": MARK})
    else:
        cells[place]["source"] += [f"; {MARK}"]
        cells[place]["metadata"] |= {"trusted": True, "hasim_interrupted": {}}
        cells[place]["execution_count"] = None
    lab_page.path.write_text(json.dumps(notebook), encoding="utf-8")
    page.evaluate(OPEN_FILE, lab_page.path.relative_to(lab_page.server("jupyter").folder).as_posix())
    page.wait_for_selector(RESTORE_BUTTON if place in ("start", "module") else LIVE_BOARD)
    page.wait_for_timeout(2000)
    lab_page.save_screenshot(f"untrusted-{place}")
    assert not browser.evaluate_in_kernel(page, "__import__('os').path.exists('was-run')")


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
