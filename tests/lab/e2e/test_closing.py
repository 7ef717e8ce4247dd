"""Browser tests of what happens to the work and the kernel of a closed notebook."""

from typing import Any

import pytest

from scripts import browser
from tests.lab.interruptions import CLOSE_ICON, HAS_NO_SESSIONS, OPEN_FILE, close_tab
from tests.lab.lab_page import LabPage
from tests.lab.terminal_pane import PaneDriver

pytestmark = pytest.mark.browser

LESSON = "01-failover.ipynb"
SHUTDOWN_MS = 3000
"""Time in which an unwanted shutdown would happen."""


def get_path(lab_page: LabPage) -> str:
    return lab_page.path.relative_to(lab_page.server("jupyter").folder).as_posix()


def keeps_kernel(page: Any) -> bool:
    page.wait_for_timeout(SHUTDOWN_MS)
    return not page.evaluate(HAS_NO_SESSIONS)


def start_lesson(lab_page: LabPage) -> None:
    lab_page.open_lesson(LESSON, "en")
    lab_page.run_cell("start")
    lab_page.wait_for_board()


def test_closed_lesson_frees_its_kernel_and_resumes(lab_page: LabPage) -> None:
    page = lab_page.page
    start_lesson(lab_page)
    page.click(".hasim-action-kill")
    close_tab(page)
    page.wait_for_function(HAS_NO_SESSIONS)
    assert "pkill" in lab_page.read_saved().partition("hasim_record")[2]
    page.evaluate(OPEN_FILE, get_path(lab_page))
    lab_page.wait_for_board()
    assert browser.evaluate_in_kernel(page, "session.fail_count('httpd', 'node1')") == 1


@pytest.mark.exhaustive
def test_closed_glossary_frees_its_kernel(lab_page: LabPage) -> None:
    lab_page.open_lesson("28-glossary.ipynb", "en")
    lab_page.save()
    close_tab(lab_page.page)
    lab_page.page.wait_for_function(HAS_NO_SESSIONS)


@pytest.mark.exhaustive
def test_own_notebook_keeps_its_kernel(lab_page: LabPage) -> None:
    lab_page.open_lab("from hasim.lab import Board")
    lab_page.save()
    close_tab(lab_page.page)
    assert keeps_kernel(lab_page.page)


@pytest.mark.exhaustive
@pytest.mark.parametrize("other", ["view", "page", "reload"])
def test_kernel_lasts_until_the_last_view_is_closed(lab_page: LabPage, other: str) -> None:
    page = lab_page.page
    start_lesson(lab_page)
    lab_page.save()
    if other == "view":
        browser.run_lab_command(page, "docmanager:clone")
        page.locator(".hasim-diagram").nth(1).wait_for()
        close_tab(page)
    elif other == "page":
        with page.context.new_page() as second:
            browser.open_notebook(second, lab_page.server("jupyter"), get_path(lab_page))
            second.wait_for_selector(".hasim-diagram")
            close_tab(second)
            assert keeps_kernel(second)
    else:
        page.reload()
        lab_page.wait_for_board()
    assert keeps_kernel(page)
    page.click(".hasim-action-kill")
    close_tab(page)
    page.wait_for_function(HAS_NO_SESSIONS)
    assert "pkill" in lab_page.read_saved().partition("hasim_record")[2]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("source", "is_kept"), [("mine = 1", True), ("%%on node1\nhostname", False)])
def test_only_own_python_keeps_the_kernel(lab_page: LabPage, source: str, is_kept: bool) -> None:
    page = lab_page.page
    start_lesson(lab_page)
    lab_page.add_cell(source)
    browser.run_lab_command(page, "notebook:delete-cell")
    lab_page.save()
    page.reload()
    lab_page.wait_for_board()
    close_tab(page)
    if is_kept:
        assert keeps_kernel(page)
    else:
        page.wait_for_function(HAS_NO_SESSIONS)


@pytest.mark.exhaustive
def test_own_running_cell_keeps_the_kernel(lab_page: LabPage) -> None:
    page = lab_page.page
    start_lesson(lab_page)
    source = "import time; print('begun', flush=True); time.sleep(8); open('finished', 'w').close()"
    page.evaluate(f"(args) => void ({browser.RUN_CELL})(args).catch(() => {{}})", ["", source])
    page.locator(".jp-OutputArea", has_text="begun").wait_for()
    close_tab(page)
    page.wait_for_timeout(8000)
    assert keeps_kernel(page)
    assert lab_page.path.with_name("finished").exists()


@pytest.mark.exhaustive
def test_open_editor_keeps_the_kernel(lab_page: LabPage) -> None:
    start_lesson(lab_page)
    lab_page.open_tab("terminal")
    pane = PaneDriver(lab_page.page)
    pane.run("vi /root/notes")
    pane.wait_for_mode("editor")
    close_tab(lab_page.page)
    assert keeps_kernel(lab_page.page)


@pytest.mark.exhaustive
def test_failed_save_asks_and_keeps_the_kernel(lab_page: LabPage) -> None:
    page = lab_page.page
    start_lesson(lab_page)
    lab_page.save()
    page.route(
        "**/api/contents/**",
        lambda route: route.fulfill(status=507, json={}) if route.request.method == "PUT" else route.fallback(),
    )
    error = page.locator(".jp-Dialog", has_text="File Save Error")
    page.add_locator_handler(error, lambda: error.locator(".jp-Dialog-button").click(), no_wait_after=True)
    page.click(".hasim-action-kill")
    for choice in ("Cancel", "Discard"):
        page.click(CLOSE_ICON)
        page.locator(".jp-Dialog-button", has_text=choice).click()
    page.wait_for_selector(".hasim-notebook", state="detached")
    assert keeps_kernel(page)
