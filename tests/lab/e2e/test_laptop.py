"""Tests that the Board keeps its layout on a small laptop. `test_walk.py` checks it after the cells of lessons."""

import pytest

from scripts import browser
from tests.lab.board_layout import check_board
from tests.lab.lab_page import LAPTOP, LabPage
from tests.lab.terminal_pane import PaneDriver

pytestmark = pytest.mark.browser


@pytest.mark.exhaustive
def test_commands_and_notices_do_not_move_diagram_or_plots(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lab(browser.BOARD, "%%on node1\npkill -9 httpd")
    page.wait_for_selector(browser.PLOT)
    parts = [page.locator(f"{part}:visible") for part in (".hasim-viewport", ".hasim-plot", ".jp-Notebook")]
    boxes = [part.bounding_box() for part in parts]
    lab_page.run_cell("c0")
    page.wait_for_selector(".hasim-resume")
    lab_page.save_screenshot("laptop-notice")
    assert [part.bounding_box() for part in parts] == boxes
    plots, notice = (
        page.locator(f"{part}:visible").bounding_box() for part in (".hasim-plots-pane", ".hasim-autosave")
    )
    assert notice["y"] >= plots["y"] + plots["height"] - 1
    page.click(".hasim-resume")
    lab_page.open_tab("terminal")
    PaneDriver(page).run("hostname")
    # The terminal takes back the height that the diagram has passed to the plots.
    with_terminal = [part.bounding_box() for part in parts]
    assert with_terminal[0]["y"] == boxes[0]["y"]
    assert with_terminal[2] == boxes[2]
    PaneDriver(page).run("crm node standby node1")
    lab_page.wait_for_resource("httpd", "node2")
    assert check_board(page) == []
    assert [part.bounding_box() for part in parts] == with_terminal
