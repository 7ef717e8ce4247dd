"""The cluster stays beside the text: after a reload, a restarted kernel, in a second tab, and on another day."""

from collections.abc import Callable
from typing import Any

import pytest

from scripts import browser
from tests.lab.lab_page import BACK, PRESENT, RESTART, TRUTH, LabPage

pytestmark = pytest.mark.browser

KILL = "%%on node1\npkill -9 httpd"
END = """async () => {
  await window.jupyterapp.commands.execute('docmanager:save');
  await window.jupyterapp.shell.currentWidget.sessionContext.shutdown();
}"""


def present(page: Any) -> None:
    """The picture shows the kernel's present moment, at rest."""
    page.wait_for_selector("[data-hasim-stage]")
    page.keyboard.press("Escape")
    title, time = browser.evaluate_in_kernel(page, TRUTH)[0]
    page.wait_for_function(PRESENT, arg=[title, time, True, "false"])


def failures(page: Any) -> int:
    """How often httpd has failed, in the kernel of the page."""
    return int(browser.evaluate_in_kernel(page, "len(session.timeline().fail_counts)"))


def survives(page: Any) -> None:
    """A reload, a second tab's view of it, and a restarted kernel leave the learner with the same cluster."""
    present(page)
    assert failures(page) == 1
    page.reload()
    page.wait_for_function(browser.READY)
    present(page)
    page.evaluate(RESTART)
    page.click(BACK)
    page.wait_for_selector(BACK, state="detached")
    page.wait_for_function(browser.READY)
    present(page)
    assert failures(page) == 1


@pytest.mark.parametrize("front_end", ["lab", "notebook_7"])
def test_it_comes_back(lab_page: LabPage, front_end: str) -> None:
    open_in: Callable[..., None] = getattr(lab_page, front_end)
    lab_page.page.set_viewport_size({"width": 1440, "height": 900})
    open_in(browser.BOARD, KILL)
    survives(lab_page.page)
    lab_page.errors[:] = [each for each in lab_page.errors if "'schema'" not in each]  # Notebook 7's own, at each start


def test_on_another_day_one_click_goes_on(lab_page: LabPage) -> None:
    lab_page.page.set_viewport_size({"width": 1440, "height": 900})
    lab_page.lab(browser.BOARD, KILL)
    present(lab_page.page)
    lab_page.page.evaluate(END)
    lab_page.page.reload()
    lab_page.page.wait_for_function(browser.READY)
    lab_page.page.click(BACK)
    lab_page.page.wait_for_selector(BACK, state="detached")
    lab_page.page.wait_for_function(browser.READY)
    present(lab_page.page)
    assert failures(lab_page.page) == 1


def test_a_second_tab_shows_the_same(lab_page: LabPage) -> None:
    lab_page.page.set_viewport_size({"width": 1440, "height": 900})
    lab_page.lab(browser.BOARD, KILL)
    present(lab_page.page)
    other = lab_page.page.context.new_page()
    other.set_viewport_size({"width": 1440, "height": 900})
    other.goto(lab_page.page.url)
    other.wait_for_function(browser.READY)
    present(other)
    browser.run_cell(lab_page.page, "c1")
    present(lab_page.page)
    present(other)
    other.close()


def test_a_cell_without_a_cluster_says_which_one_makes_it(lab_page: LabPage) -> None:
    lab_page.lab(KILL)
    assert "This notebook has no cluster yet" in lab_page.page.inner_text(".jp-OutputArea-output")
