"""Every lesson, walked with Shift+Enter: after each cell that changed the cluster, its picture shows the present."""

from typing import Any

import pytest

from scripts import browser
from tests.lab.conftest import Journey
from tests.support import lesson_runs

LESSONS = sorted(f"{name}.ipynb" for name in lesson_runs.LESSONS)

TRUTH = "[(b.title, b.session.world.time) for b in [__import__('hasim.lab.current').lab.current.CURRENT.board] if b]"
"""Asks the kernel which Board speaks for the notebook, and which moment it is there."""

SHOWN = """() => {
  const stage = [...document.querySelectorAll("[data-hasim-stage]")].find((each) => each.offsetParent);
  if (!stage) return null;
  const box = stage.querySelector(".hs-nodes").getBoundingClientRect();
  const seen = box.top >= 0 && box.bottom <= innerHeight && box.right <= innerWidth && box.width > 100;
  return [stage.dataset.hasimStage, Number(stage.dataset.hasimTime), seen, stage.dataset.hasimPlaying];
}"""
"""What the page shows: of which session, which moment, whether all machines are in view, whether a film runs."""

PRESENT = f"(wanted) => JSON.stringify(({SHOWN})()) === JSON.stringify(wanted)"


def walk(journey: Journey, lang: str, name: str) -> list[str]:
    """Run the lesson cell by cell; what was wrong after which cell."""
    journey.lesson(name, lang)
    page = journey.page
    cells = page.evaluate("() => window.jupyterapp.shell.currentWidget.content.model.cells.length")
    page.evaluate("() => { window.jupyterapp.shell.currentWidget.content.activeCellIndex = 0; }")
    wrong: list[str] = []
    before: Any = None
    for number in range(cells):
        browser.command(page, "notebook:run-cell-and-select-next")
        truth = browser.ask(page, TRUTH)
        if not truth or truth == before:
            continue
        before = truth
        page.keyboard.press("Escape")
        try:
            page.wait_for_function(PRESENT, arg=[*truth[0], True, "false"], timeout=60_000)
        except Exception:
            wrong.append(f"cell {number}: {truth[0]}, shown {page.evaluate(SHOWN)}")
    return wrong


@pytest.mark.browser
@pytest.mark.parametrize("name", LESSONS)
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_the_cluster_is_in_view_after_every_change(journey: Journey, lang: str, name: str) -> None:
    journey.page.set_viewport_size({"width": 1440, "height": 900})
    assert walk(journey, lang, name) == []


@pytest.mark.browser
def test_also_on_a_small_screen(journey: Journey) -> None:
    journey.page.set_viewport_size({"width": 1024, "height": 768})
    assert walk(journey, "en", LESSONS[0]) == []
