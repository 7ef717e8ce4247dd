"""Browser tests of notebooks that do not use hasim, or start to use it after they were opened."""

from dataclasses import replace

import pytest

from scripts import browser
from tests.lab.lab_page import LabPage
from tests.lab.untrusted import wait_for_rest

pytestmark = pytest.mark.browser

IS_IMPORTED = "'hasim.lab.page' in __import__('sys').modules"
WRITE_SOURCE = "(text) => window.jupyterapp.shell.currentWidget.model.cells.get(0).sharedModel.setSource(text)"
START_COMMAND = "(id) => void window.jupyterapp.commands.execute(id)"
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


@pytest.mark.exhaustive
def test_own_notebook_can_be_saved_after_an_outside_edit(lab_page: LabPage) -> None:
    page = lab_page.page
    lab_page.open_lab("import hasim")
    page.wait_for_selector(".hasim-notebook")
    wait_for_rest(page)
    edited = lab_page.save().replace("import hasim", "import hasim  # outside")

    def edit_in_both_places(word: str) -> None:
        lab_page.path.write_text(edited, encoding="utf-8")
        page.evaluate(WRITE_SOURCE, f"import hasim  # {word}")
        wait_for_rest(page)
        assert page.locator(".jp-Dialog, .hasim-stale").count() == 0
        assert lab_page.path.read_text(encoding="utf-8") == edited

    edit_in_both_places("overwritten")
    page.evaluate(START_COMMAND, "docmanager:save")
    page.locator(".jp-Dialog button", has_text="Overwrite").click()
    lab_page.read_saved("# overwritten")
    page.evaluate(WRITE_SOURCE, "import hasim  # autosaved")
    lab_page.read_saved("# autosaved")
    wait_for_rest(page)

    edit_in_both_places("copied")
    copy = lab_page.path.with_stem("saved-as")
    page.evaluate(START_COMMAND, "docmanager:save-as")
    page.fill(".jp-Dialog input", f"en/{copy.name}")
    page.click(".jp-Dialog .jp-mod-accept")
    replace(lab_page, path=copy).read_saved("# copied")
    assert lab_page.path.read_text(encoding="utf-8") == edited
