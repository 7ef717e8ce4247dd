"""The plot in the Plots tab is current and visible after every step."""

import json

import pytest

from scripts import browser
from tests.lab.journey import DIAGRAM_IN_VIEW, Journey
from tests.support.lesson_runner import NOTEBOOKS

pytestmark = pytest.mark.browser


def open_lesson(journey: Journey, number: str, lang: str) -> dict[str, str]:
    """Open a lesson and return its code cells by id."""
    (path,) = (NOTEBOOKS / lang).glob(f"{number}-*.ipynb")
    journey.page.set_viewport_size({"width": 1280, "height": 720})
    journey.lesson(path.name, lang)
    cells = json.loads(path.read_text(encoding="utf-8"))["cells"]
    return {cell["id"]: "".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"}


def read_plot(journey: Journey, attribute: str = "alt") -> str:
    journey.page.wait_for_selector(f"{browser.PLOT}:visible")
    journey.page.wait_for_function(DIAGRAM_IN_VIEW)
    return str(journey.page.get_attribute(f"{browser.PLOT}:visible", attribute))


def test_kill_cleanup_and_move_update_both_plots(journey: Journey) -> None:
    page = journey.page
    journey.run_cell(next(iter(open_lesson(journey, "01", "en"))))
    images, box = {read_plot(journey, "src")}, page.locator(".hasim-plot").bounding_box()
    for action, placement, counts in (
        ("kill", "node1 → stopped → node1", "0 → 1"),
        ("cleanup", "node1 → stopped → node1", "0 → 1 → 0"),
        ("move", "node1 → stopped → node1 → stopped → node2", "0 → 1 → 0"),
    ):
        journey.click(f".hasim-act-{action}")
        alt = read_plot(journey)
        journey.photograph(f"plot-{action}")
        assert f"httpd: {placement};" in alt
        assert f"httpd on node1: {counts};" in alt
        assert browser.evaluate_in_kernel(page, "session.running()['httpd']") == placement.split()[-1:]
        query = "session.fork('').run('node1', 'crm_failcount -G -r httpd -N node1').stdout"
        assert f"value={counts[-1]}" in browser.evaluate_in_kernel(page, query)
        assert page.locator(".hasim-plot").bounding_box() == pytest.approx(box, abs=1)
        images.add(read_plot(journey, "src"))
    assert len(images) == 4
    journey.save()
    page.reload()
    assert read_plot(journey) == alt
    journey.photograph("plot-reloaded")
    light = read_plot(journey, "src")
    page.evaluate("document.body.dataset.jpThemeLight = 'false'")
    page.wait_for_function(
        "([plot, old]) => (document.querySelector(plot)?.src ?? old) !== old", arg=[browser.PLOT, light]
    )
    journey.click(".hasim-act-undo")
    assert "httpd: node1 → stopped → node1;" in read_plot(journey)
    page.select_option(".hasim-plot-kind select", label="Scores")
    page.wait_for_selector(f"{browser.PLOT}[width]")
    journey.photograph("plot-scores")
    with page.expect_download() as download:
        page.click(".hasim-plot-svg")
    assert download.value.path().read_bytes().startswith(b"<?xml")


def test_answered_prediction_saves_its_figure(journey: Journey) -> None:
    journey.lab(browser.BOARD, "%%predict where httpd\n%%on node1\ncrm node standby node1")
    assert "httpd: node1;" in read_plot(journey)
    journey.page.locator(".hasim-predict-choice").first.click()
    journey.page.wait_for_selector(".hasim-predict [role=status]")
    assert "node2" in journey.page.locator("figure.hasim-result img:visible").get_attribute("alt")
    journey.shows(".hs-headline", "moved to node2")
    journey.page.wait_for_selector("figure.hasim-result figcaption:visible", state="detached")  # not repeated
    assert "httpd: node1 → stopped → node2;" in read_plot(journey)
    saved = json.loads(journey.save())["cells"][1]["outputs"][-1]["data"]
    assert "image/png" in saved
    assert "moved to node2" in "".join(saved["text/html"])
