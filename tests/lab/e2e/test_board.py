"""Browser tests for failover and undo on the Board."""

from pathlib import Path
from typing import Any

import pytest

from scripts import browser
from tests.lab.terminal_pane import PaneDriver, check_command_and_edit

pytestmark = pytest.mark.browser

CONTROL = ":is(button, select, input, a, [role=slider], [role=tab], [data-hasim-link])"


def check_panels(lab_page: Any) -> None:
    """Check that the explanation, terminal, events, and history panels stay in sync with the session."""
    page, lang = lab_page.page, lab_page.lang
    lab_page.open_tab("why")
    lab_page.wait_for_text(".hasim-why", {"en": "httpd runs on node1", "ja": "httpd は node1 で稼働しています"}[lang])
    lab_page.open_tab("terminal")
    PaneDriver(page).run("crm node standby node1")
    lab_page.wait_for_resource("httpd", "node2")
    lab_page.open_tab("events")
    lab_page.wait_for_text(
        ".hasim-events", {"en": "start of httpd on node2: ok", "ja": "node2 で httpd の start: ok"}[lang]
    )
    lab_page.open_tab("inputs")
    page.focus(".hasim-history-slider .noUi-handle")
    page.keyboard.press("Home")
    lab_page.wait_for_resource("httpd", "node1")
    lab_page.wait_for_text(".hasim-inputs [aria-current]", "0.")


def get_button_boxes(lab_page: Any) -> list[Any]:
    """Return the bounding boxes of the buttons that are clicked repeatedly."""
    return [lab_page.page.locator(f".hasim-action-{name}").bounding_box() for name in ("undo", "kill", "more")]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("lang", "size"), [("en", (1440, 900)), ("ja", (1280, 720))])
def test_three_kills_cause_failover_and_undo_reverts_it(lang: str, size: tuple[int, int], lab_page: Any) -> None:
    lab_page.page.set_viewport_size(dict(zip(("width", "height"), size, strict=True)))
    lab_page.open_lab(lang=lang)
    lab_page.wait_for_board()
    lab_page.wait_for_resource("httpd", "node1")
    lab_page.page.wait_for_selector(browser.PLOT)
    assert 10 <= lab_page.page.locator(f".hasim-controls {CONTROL}:visible").count() <= 11
    before = get_button_boxes(lab_page)
    for _ in range(3):
        assert lab_page.click(".hasim-action-kill")["blank"] == 0
        assert get_button_boxes(lab_page) == before
    lab_page.wait_for_resource("httpd", "node2")
    lab_page.page.wait_for_selector(".hasim-plot-image[aria-label*='0 → 1']")
    lab_page.wait_for_text(".hasim-log", "kill -9")
    lab_page.page.click(".hasim-why-link")
    lab_page.wait_for_text(".hasim-cause", "httpd")
    for _ in range(3):
        lab_page.click(".hasim-action-undo")
    lab_page.wait_for_resource("httpd", "node1")
    lab_page.page.wait_for_selector(".hasim-page", state="detached")
    check_panels(lab_page)


@pytest.mark.exhaustive
def test_click_is_acknowledged_while_kernel_is_busy(lab_page: Any, tmp_path: Path) -> None:
    page, release = lab_page.page, tmp_path / "release"
    lab_page.open_lab()
    lab_page.wait_for_board()
    lab_page.add_cell(
        "import os, time\n"
        "from hasim.lab.model.controller import BoardController\n"
        "def block(*args, **options):\n"
        f"    while not os.path.exists({str(release)!r}): time.sleep(0.01)\n"
        "BoardController.call_from_widget = block"
    )
    page.click(".hasim-action-kill")
    page.wait_for_function("getComputedStyle(document.querySelector('.hasim-action-kill')).opacity === '0.7'")
    assert page.is_visible(".hasim-controls[data-hasim-waiting]")
    release.touch()
    page.wait_for_selector("[data-hasim-waiting]", state="detached")


PLAYING = """() =>
  document.querySelector('.hasim-cluster-view[data-hasim-playing=true] .hasim-resource.dead[data-key=httpd]')
  && document.querySelector('.hasim-step-next[aria-disabled=false]')
  && document.querySelector('.hasim-caption').offsetHeight"""
"""JavaScript that returns the height of the caption while the animation shows the failed resource."""


@pytest.mark.exhaustive
def test_animation_can_be_skipped_and_stepped_through(lab_page: Any) -> None:
    page = lab_page.page
    page.emulate_media(reduced_motion="no-preference")
    lab_page.open_lab()
    lab_page.wait_for_board()
    height = lab_page.click_and_observe(".hasim-action-kill", PLAYING)
    page.keyboard.press("Escape")
    assert page.get_attribute("[data-hasim-stage]", "data-hasim-playing") == "false"
    lab_page.wait_for_resource("httpd", "node1", "1/3")
    page.click(".hasim-step-next")
    page.wait_for_selector(".hasim-cluster-view[data-hasim-playing=false] .hasim-resource.dead[data-key=httpd]")
    page.click(".hasim-step-next", click_count=2)
    page.wait_for_selector(".hasim-resource[data-key=httpd] .hasim-message.monitor")
    lab_page.wait_for_text(".hasim-log-line", "Result of monitor operation for httpd")
    assert page.locator(".hasim-caption").bounding_box()["height"] == pytest.approx(height, abs=1)
    lab_page.save_screenshot("failed-monitor")


@pytest.mark.parametrize(("front_end", "lang"), [("notebook_7", "en"), ("voila", "ja")])
def test_board_works_in_notebook_7_and_voila(front_end: str, lang: str, lab_page: Any) -> None:
    getattr(lab_page, f"open_{front_end}")(lang=lang)
    lab_page.wait_for_board()
    for _ in range(3):
        assert lab_page.click(".hasim-action-kill")["blank"] == 0
    lab_page.wait_for_resource("httpd", "node2")
    lab_page.save_screenshot(front_end)
    lab_page.open_tab("terminal")
    check_command_and_edit(lab_page.page, uses_jupyterlab_components=front_end != "voila")
    lab_page.save_screenshot(f"{front_end}-terminal")


@pytest.mark.exhaustive
def test_explanation_shows_source_and_applies_remedy(lab_page: Any) -> None:
    """Expand the configuration statement of a cause, select a node, and apply the first remedy."""
    lab_page.open_lab(lang="ja")
    lab_page.wait_for_board()
    for _ in range(3):
        lab_page.click(".hasim-action-kill")
    page = lab_page.page
    lab_page.open_tab("why")
    page.click(".hasim-why .hasim-more-details > summary")
    lab_page.wait_for_text(".hasim-why", "migration-threshold=3")
    page.click(".hasim-config-source summary >> nth=0")
    page.wait_for_selector(".hasim-config-source[open] mark")
    page.select_option(".hasim-remedies-node select", label="node1")
    lab_page.wait_for_text(".hasim-remedies", "crm resource cleanup")
    lab_page.save_screenshot("ways")
    page.click(".hasim-remedies-apply")
    lab_page.wait_for_resource("httpd", "node1")
