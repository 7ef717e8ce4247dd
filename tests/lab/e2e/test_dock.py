"""The cluster stays beside the text: after a reload, a restarted kernel, in a second tab, and on another day."""

from collections.abc import Callable
from typing import Any

import pytest

from scripts import browser
from tests.lab.journey import BACK, PRESENT, RESTART, TRUTH, Journey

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
def test_it_comes_back(journey: Journey, front_end: str) -> None:
    open_in: Callable[..., None] = getattr(journey, front_end)
    journey.page.set_viewport_size({"width": 1440, "height": 900})
    open_in(browser.BOARD, KILL)
    survives(journey.page)
    journey.errors[:] = [each for each in journey.errors if "'schema'" not in each]  # Notebook 7's own, at each start


def test_on_another_day_one_click_goes_on(journey: Journey) -> None:
    journey.page.set_viewport_size({"width": 1440, "height": 900})
    journey.lab(browser.BOARD, KILL)
    present(journey.page)
    journey.page.evaluate(END)
    journey.page.reload()
    journey.page.wait_for_function(browser.READY)
    journey.page.click(BACK)
    journey.page.wait_for_selector(BACK, state="detached")
    journey.page.wait_for_function(browser.READY)
    present(journey.page)
    assert failures(journey.page) == 1


def test_a_second_tab_shows_the_same(journey: Journey) -> None:
    journey.page.set_viewport_size({"width": 1440, "height": 900})
    journey.lab(browser.BOARD, KILL)
    present(journey.page)
    other = journey.page.context.new_page()
    other.set_viewport_size({"width": 1440, "height": 900})
    other.goto(journey.page.url)
    other.wait_for_function(browser.READY)
    present(other)
    browser.run_cell(journey.page, "c1")
    present(journey.page)
    present(other)
    other.close()


def test_a_cell_without_a_cluster_says_which_one_makes_it(journey: Journey) -> None:
    journey.lab(KILL)
    assert "This notebook has no cluster yet" in journey.page.inner_text(".jp-OutputArea-output")
