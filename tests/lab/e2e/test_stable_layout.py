"""Browser tests that the nodes keep their places and their style while the cluster changes."""

from typing import Any

import pytest

from scripts import browser
from tests.lab.board_layout import check_board
from tests.lab.e2e.test_projector import PROJECTOR, open_demo, present_remaining_scenes
from tests.lab.lab_page import LAPTOP, LabPage
from tests.support.lesson_kernel import read_code_cells

pytestmark = pytest.mark.browser

TOLERANCE_PX = 2
RECORD_LAYOUTS = """() => {
  const layouts = (window.layouts = []);
  const record = () => {
    if (window.layouts !== layouts) return;
    requestAnimationFrame(record);
    measure();
  };
  const measure = () => {
    const diagram = [...document.querySelectorAll('.hasim-diagram')].find((each) => each.offsetParent);
    if (!diagram) return;
    const boxes = [...diagram.querySelectorAll('.hasim-node')].map((each) => each.getBoundingClientRect());
    const layout = {
      style: [diagram.dataset.density, diagram.style.fontSize],
      edges: boxes.flatMap(({ left, top, right, bottom }) => [left, top, right, bottom]),
      caption: diagram.closest('.hasim-cluster-view').querySelector('.hasim-headline').textContent,
    };
    if (JSON.stringify(layout) !== JSON.stringify(layouts.at(-1))) layouts.push(layout);
  };
  // The observer also sees the events that a test steps through between two paints.
  window.layoutObserver?.disconnect();
  window.layoutObserver = new MutationObserver(measure);
  const viewport = [...document.querySelectorAll('.hasim-viewport')].find((each) => each.offsetParent);
  window.layoutObserver.observe(viewport, { childList: true });
  record();
}"""
"""JavaScript that records each distinct layout and caption of the visible diagram in ``window.layouts``."""


def check_layouts(page: Any) -> None:
    """Check that all layouts since `RECORD_LAYOUTS` are the same."""
    first, *others = page.evaluate("window.layouts")
    assert len({layout["caption"] for layout in others}) >= 3
    for layout in others:
        assert layout["style"] == first["style"], layout["caption"]
        assert layout["edges"] == pytest.approx(first["edges"], abs=TOLERANCE_PX), layout["caption"]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("name", "lang"), [("08-fencing", "en"), ("07-quorum", "ja"), ("01-failover", "en")])
def test_nodes_keep_their_places_in_a_demo(lab_page: LabPage, name: str, lang: str) -> None:
    lab_page.page.set_viewport_size(PROJECTOR)
    lab_page.open_lab("from hasim.lab import demo")
    open_demo(lab_page, name, lang)
    lab_page.page.wait_for_selector(f".hasim-fullscreen {browser.PLOT}")
    lab_page.page.evaluate(RECORD_LAYOUTS)
    assert present_remaining_scenes(lab_page, name) == []
    check_layouts(lab_page.page)


@pytest.mark.exhaustive
def test_nodes_keep_their_places_in_the_first_lesson(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("01-failover.ipynb", "en")
    lab_page.run_cell("start")
    assert check_board(page) == []
    for term in ("DC", "clone", "Fencing", "quorum", "192.168"):
        assert term not in page.inner_text(".hasim-diagram")
    lab_page.save_screenshot("stable-start")
    page.evaluate(RECORD_LAYOUTS)
    for cell, source in list(read_code_cells("en", "01-failover").items())[1:]:
        if source.startswith("exercise("):  # An exercise has its own Board.
            break
        lab_page.run_cell(cell)
        assert check_board(page) == []
        titles = page.text_content(browser.PLOT).lower()
        assert "placement" in titles
        assert "timeline" in titles
    check_layouts(page)


@pytest.mark.exhaustive
def test_nodes_keep_their_places_in_the_acceptance_test(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("10-final-project.ipynb", "en")
    lab_page.run_cell("start")
    for step, hint_count in (("cluster", 1), ("fencing", 3), ("website", 3)):
        card = lab_page.run_cell(step).locator(".hasim-live .hasim-card")
        for _ in range(hint_count):
            card.locator(".hasim-step-hint").click()
        card.locator(".hasim-step-show").click()
        card.and_(page.locator("[data-hasim-card=done]")).wait_for()
    card = lab_page.run_cell("exercise-acceptance")
    assert check_board(page) == []
    page.evaluate(RECORD_LAYOUTS)
    card.locator(".hasim-exercise-check").click()
    # Resuming starts the next fault at once.
    for _ in range(5):
        lab_page.wait_for_text(".hasim-note", "Test")
        card.locator(".hasim-exercise-pause").click()
        card.locator(".hasim-exercise-resume").click()
    lab_page.save_screenshot("stable-acceptance")
    check_layouts(page)
