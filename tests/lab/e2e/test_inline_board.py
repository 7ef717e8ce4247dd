"""Browser tests of the Board in a page without the extension."""

import pytest

from scripts import browser
from tests.lab.lab_page import DIAGRAM_IN_VIEW, LabPage
from tests.lab.terminal_pane import PaneDriver, check_command_and_edit, check_vim_commands

pytestmark = pytest.mark.browser

PREDICTION = "%%predict where httpd\n%%on node1\ncrm resource cleanup httpd"


def test_board_moves_to_the_cell_that_used_it_last(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.remove_extension()
    lab_page.open_lab()
    board = page.locator(".hasim-controls")
    for source in ("%%on node1\nhostname", "board.kill('httpd')", PREDICTION):
        lab_page.add_cell(source).locator(browser.PLOT).wait_for()
        page.wait_for_function(DIAGRAM_IN_VIEW)
        assert board.count() == 1
    page.locator(".hasim-live .hasim-card").get_by_role("button", name="node1", exact=True).click()
    page.wait_for_selector(".hasim-live [data-hasim-card=done]")
    lab_page.add_cell("1 + 1").get_by_text("2").last.wait_for()
    assert page.locator(".jp-Cell:has(.hasim-predict) .hasim-controls").count() == board.count() == 1
    assert page.locator(".hasim-prediction .hasim-controls, .hasim-install-note:visible").count() == 0
    page.click(".hasim-action-kill")
    lab_page.wait_for_resource("httpd", "node1", "1/3")


@pytest.mark.exhaustive
def test_editor_is_loaded_from_the_kernel(lab_page: LabPage) -> None:
    lab_page.remove_extension()
    lab_page.open_lab()
    lab_page.open_tab("terminal")
    check_command_and_edit(lab_page.page, uses_jupyterlab_components=False)
    check_vim_commands(lab_page.page, PaneDriver(lab_page.page))


@pytest.mark.exhaustive
def test_message_replaces_board_if_anywidget_is_missing(lab_page: LabPage) -> None:
    page = lab_page.page
    lab_page.remove_extension()
    lab_page.remove_extension("anywidget")
    lab_page.open_lab(browser.BOARD, PREDICTION)
    page.locator(".jp-Cell.jp-mod-active").get_by_text("install_extensions()").wait_for()
    assert page.locator(".jupyter-widgets-error-widget:visible").count() == 0
    lab_page.errors.clear()  # ipywidgets logs each model that it cannot load.
