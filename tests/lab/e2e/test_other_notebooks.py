"""Browser tests of notebooks that do not use hasim, or start to use it after they were opened."""

import pytest

from scripts import browser
from tests.lab.lab_page import LabPage

pytestmark = pytest.mark.browser

IS_IMPORTED = "'hasim.lab.page' in __import__('sys').modules"
NOTEBOOK_SCROLL = "document.querySelector('.jp-WindowedPanel-outer').scrollTop"


def test_notebook_is_left_alone_until_it_uses_hasim(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lab('path = "/home/hasim/data.csv"  # import hasim', *["pass"] * 30)
    page.click(".jp-Cell.jp-mod-active .cm-content")
    page.keyboard.type("\nimport hasim_tools")
    assert not browser.evaluate_in_kernel(page, IS_IMPORTED)
    assert page.locator(".hasim-notebook, .hasim-dock-split").count() == 0

    page.keyboard.press("ControlOrMeta+a")
    page.keyboard.type(browser.BOARD)
    page.keyboard.press("Shift+Enter")
    page.wait_for_selector(f".hasim-dock {browser.PLOT}")
    assert browser.evaluate_in_kernel(page, "board.view.cluster_widget._model_module") == "_hasim"
    assert page.evaluate(NOTEBOOK_SCROLL) > 0
    page.keyboard.type("autosaved")
    lab_page.read_saved("autosaved")
