"""Browser tests for restoring the docked Board after a reload, a kernel restart, or a shutdown."""

from collections.abc import Callable
from typing import Any

import pytest

from scripts import browser
from tests.lab.lab_page import KERNEL_STATE, RESTART, SHOWS_STATE, LabPage

pytestmark = pytest.mark.browser

KILL = "%%on node1\npkill -9 httpd"
SAVE_AND_SHUT_DOWN = """async () => {
  await window.jupyterapp.commands.execute('docmanager:save');
  await window.jupyterapp.shell.currentWidget.sessionContext.shutdown();
}"""


def wait_for_current_state(page: Any) -> None:
    """Wait until the diagram is idle and shows the kernel's current simulation time."""
    page.wait_for_selector("[data-hasim-stage]")
    page.keyboard.press("Escape")
    title, time = browser.evaluate_in_kernel(page, KERNEL_STATE)[0]
    page.wait_for_function(SHOWS_STATE, arg=[title, time, True, "false"])


def count_failures(page: Any) -> int:
    """Return the number of httpd failures in the kernel's session."""
    return int(browser.evaluate_in_kernel(page, "len(session.replay.timeline().fail_counts)"))


def check_reload_and_restart(lab_page: LabPage) -> None:
    """Check that the cluster state is preserved across a page reload and a kernel restart."""
    page = lab_page.page
    wait_for_current_state(page)
    assert count_failures(page) == 1
    page.reload()
    page.wait_for_function(browser.READY)
    wait_for_current_state(page)
    page.evaluate(RESTART)
    lab_page.resume_by_hand()
    wait_for_current_state(page)
    assert count_failures(page) == 1


@pytest.mark.exhaustive
@pytest.mark.parametrize("front_end", ["lab", "notebook_7"])
def test_board_is_restored_after_reload_and_kernel_restart(lab_page: LabPage, front_end: str) -> None:
    open_in: Callable[..., None] = getattr(lab_page, f"open_{front_end}")
    lab_page.page.set_viewport_size({"width": 1440, "height": 900})
    open_in(browser.BOARD, KILL)
    check_reload_and_restart(lab_page)


@pytest.mark.exhaustive
def test_session_can_be_resumed_after_shutdown(lab_page: LabPage) -> None:
    lab_page.page.set_viewport_size({"width": 1440, "height": 900})
    lab_page.open_lab(browser.BOARD, KILL)
    wait_for_current_state(lab_page.page)
    lab_page.page.evaluate(SAVE_AND_SHUT_DOWN)
    lab_page.page.reload()
    lab_page.page.wait_for_function(browser.READY)
    lab_page.resume_by_hand()
    wait_for_current_state(lab_page.page)
    assert count_failures(lab_page.page) == 1


@pytest.mark.exhaustive
def test_second_browser_tab_shows_same_state_after_a_reload(lab_page: LabPage) -> None:
    lab_page.page.set_viewport_size({"width": 1440, "height": 900})
    lab_page.open_lab(browser.BOARD, KILL)
    wait_for_current_state(lab_page.page)
    other = lab_page.page.context.new_page()
    other.set_viewport_size({"width": 1440, "height": 900})
    other.add_init_script("document.hasFocus = () => false")  # Playwright gives every page the focus at once.
    other.goto(lab_page.page.url)
    other.wait_for_function(browser.READY)
    wait_for_current_state(other)
    browser.run_cell(lab_page.page, "c1")
    wait_for_current_state(lab_page.page)
    lab_page.save()
    other.reload()
    wait_for_current_state(other)
    assert count_failures(other) == 2
    assert not lab_page.page.is_visible(".hasim-stale")
    other.close()


@pytest.mark.exhaustive
def test_magic_without_session_shows_setup_hint(lab_page: LabPage) -> None:
    lab_page.open_lab(KILL)
    assert "This notebook has no cluster yet" in lab_page.page.inner_text(".jp-OutputArea-output")
