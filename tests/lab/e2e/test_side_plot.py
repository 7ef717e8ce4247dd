"""Tests that the Board's plots are up to date and visible after every step."""

import json
from contextlib import nullcontext

import pytest

from scripts import browser
from tests.lab.lab_page import DIAGRAM_IN_VIEW, IS_COMPLETELY_VISIBLE, LabPage
from tests.support.lesson_runner import NOTEBOOKS

pytestmark = pytest.mark.browser


def open_lesson(lab_page: LabPage, number: str, lang: str) -> dict[str, str]:
    """Open a lesson and return its code cells by id."""
    (path,) = (NOTEBOOKS / lang).glob(f"{number}-*.ipynb")
    lab_page.page.set_viewport_size({"width": 1280, "height": 720})
    lab_page.open_lesson(path.name, lang)
    cells = json.loads(path.read_text(encoding="utf-8"))["cells"]
    return {cell["id"]: "".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"}


def read_plot(lab_page: LabPage, attribute: str = "ariaLabel") -> str:
    lab_page.page.wait_for_selector(f"{browser.PLOT}:visible")
    lab_page.page.wait_for_function(DIAGRAM_IN_VIEW)
    return str(lab_page.page.locator(".hasim-plot-image:visible").evaluate("(image, key) => image[key]", attribute))


@pytest.mark.exhaustive
def test_kill_cleanup_and_move_update_both_plots(lab_page: LabPage) -> None:
    page = lab_page.page
    lab_page.run_cell(next(iter(open_lesson(lab_page, "01", "en"))))
    images, box = {read_plot(lab_page, "innerHTML")}, page.locator(".hasim-plot").bounding_box()
    for action, node, counts in (
        ("kill", "node1", "0 → 1"),
        ("cleanup", "node1", "0 → 1 → 0"),
        ("move", "node1", "0 → 1 → 0"),
        ("move", "node2", "0 → 1 → 0"),
    ):
        lab_page.click(f".hasim-action-{action}")
        alt = read_plot(lab_page)
        lab_page.save_screenshot(f"plot-{action}")
        assert f"httpd runs on {node};" in alt
        assert f"httpd on node1: {counts};" in alt
        assert browser.evaluate_in_kernel(page, "session.running()['httpd']") == [node]
        query = "session.fork('').run('node1', 'crm_failcount -G -r httpd -N node1').stdout"
        assert f"value={counts[-1]}" in browser.evaluate_in_kernel(page, query)
        assert page.locator(".hasim-plot").bounding_box() == pytest.approx(box, abs=1)
        images.add(read_plot(lab_page, "innerHTML"))
    assert len(images) == 5
    lab_page.save()
    page.reload()
    assert read_plot(lab_page) == alt
    lab_page.save_screenshot("plot-reloaded")
    light = read_plot(lab_page, "innerHTML")
    page.evaluate("document.body.dataset.jpThemeLight = 'false'")
    page.wait_for_function(
        "([plot, old]) => (document.querySelector(plot)?.parentElement.innerHTML ?? old) !== old",
        arg=[browser.PLOT, light],
    )
    lab_page.click(".hasim-action-undo")
    assert "httpd runs on node1;" in read_plot(lab_page)
    lab_page.open_tab("plots")
    page.select_option(".hasim-more-plots select", label="Scores")
    page.wait_for_selector("a[download^=hasim-scores]")
    lab_page.save_screenshot("plot-scores")
    with page.expect_download() as download:
        page.click("a[download$=svg]")
    assert download.value.path().read_bytes().startswith(b"<?xml")


@pytest.mark.exhaustive
def test_answered_prediction_saves_its_figure(lab_page: LabPage) -> None:
    lab_page.open_lab(browser.BOARD, "%%predict where httpd\n%%on node1\ncrm node standby node1")
    assert "httpd runs on node1;" in read_plot(lab_page)
    lab_page.page.locator(".hasim-predict-choice").first.click()
    lab_page.page.wait_for_selector(".hasim-predict [role=status]")
    assert "node2" in lab_page.page.locator("figure.hasim-result img").first.get_attribute("alt")
    assert lab_page.page.locator("figure.hasim-result img:visible").count() == 0  # The Board shows the figure.
    lab_page.wait_for_text(".hasim-headline", "moved to node2")
    # The caption is not shown twice.
    lab_page.page.wait_for_selector("figure.hasim-result figcaption:visible", state="detached")
    assert "httpd runs on node2;" in read_plot(lab_page)
    saved = json.loads(lab_page.save())["cells"][1]["outputs"][-1]["data"]
    assert "image/png" in saved
    assert "moved to node2" in "".join(saved["text/html"])


@pytest.mark.exhaustive
def test_wide_plot_scrolls_instead_of_shrinking(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1024, "height": 680})
    lab_page.open_lab(browser.BOARD, "%%on node1\ncrm node standby node1")
    lab_page.open_tab("plots")
    page.select_option(".hasim-more-plots select", label="Transition")
    page.wait_for_selector("a[download^=hasim-transition]")
    image = page.locator(".hasim-more-plots img")
    width = int(image.get_attribute("width"))
    assert image.bounding_box()["width"] == pytest.approx(width, abs=1)
    assert page.locator(".hasim-plot").bounding_box()["width"] < width
    assert page.locator(".hasim-more-plots option:checked").last.text_content().split() == ["current", "or", "latest"]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("lang", "is_dark", "phase"), [("en", False, "detection"), ("ja", True, "検知")])
def test_click_on_an_outage_shows_its_phases(lab_page: LabPage, lang: str, is_dark: bool, phase: str) -> None:
    page = lab_page.page
    cell = next(iter(open_lesson(lab_page, "01", lang)))
    page.set_viewport_size({"width": 1366, "height": 680})
    with lab_page.use_theme("Dark") if is_dark else nullcontext():
        lab_page.run_cell(cell)
        read_plot(lab_page)
        lab_page.click(".hasim-action-kill")
        read_plot(lab_page)
        card = page.locator(".hasim-outage-card")
        label = page.locator(".hasim-plot [data-gid=duration]:visible text").bounding_box()
        page.mouse.click(label["x"] + label["width"] / 2, label["y"] + label["height"] / 2)
        assert phase in card.inner_text()
        lab_page.save_screenshot(f"outage-phases-{lang}")
        assert card.evaluate(IS_COMPLETELY_VISIBLE)
        page.keyboard.press("Escape")
        assert card.is_hidden()
        page.keyboard.press("Enter")
        assert card.is_visible()


@pytest.mark.exhaustive
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_toolbar_is_complete_in_narrow_windows(lab_page: LabPage, lang: str) -> None:
    page = lab_page.page
    lab_page.run_cell(next(iter(open_lesson(lab_page, "01", lang))))
    read_plot(lab_page)
    for width in (1280, 1220, 1200, 1024):
        page.set_viewport_size({"width": width, "height": 768})
        page.wait_for_function("() => document.querySelector('.hasim-dock').getBoundingClientRect().right < innerWidth")
        controls = page.locator(".hasim-dock .hasim-toolbar > :visible").all()
        assert [each.inner_text() for each in controls if not each.evaluate(IS_COMPLETELY_VISIBLE)] == []
    lab_page.save_screenshot(f"narrow-toolbar-{lang}")


@pytest.mark.exhaustive
@pytest.mark.parametrize("lang", ["en", "ja"])
@pytest.mark.parametrize("resource", ["mailhost", "mail_server"])
def test_toolbar_keeps_one_line_with_names_of_medium_length(lab_page: LabPage, resource: str, lang: str) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    cell = f"""\
from hasim import Cluster
from hasim.lab import Board
cluster = Cluster(["host-01", "host-02"], lang="{lang}")
cluster.add_resource("{resource}")
Board(cluster)"""
    lab_page.open_lab(cell, lang=lang)
    read_plot(lab_page)
    boxes = [each.bounding_box() for each in page.locator(".hasim-dock .hasim-toolbar > :visible").all()]
    assert max(box["y"] for box in boxes) < min(box["y"] + box["height"] for box in boxes)
