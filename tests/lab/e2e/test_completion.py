"""Browser tests for completion and inspection in `%%on` cells."""

from typing import Any

import pytest

from scripts.browser import BOARD

pytestmark = pytest.mark.browser

SET_SOURCE = """([source]) => {
  const notebook = window.jupyterapp.shell.currentWidget.content;
  const index = notebook.widgets.findIndex(cell => cell.model.id === 'c1');
  notebook.activeCellIndex = index;
  const cell = notebook.widgets[index];
  cell.model.sharedModel.setSource(source);
  notebook.mode = 'edit';
  const editor = cell.editor;
  editor.focus();
  editor.setCursorPosition(editor.getPositionAt(source.length));
}"""
SOURCE = """t => window.jupyterapp.shell.currentWidget.content.activeCell.model.sharedModel.getSource() === t"""
READY_FOR_TAB = ".jp-Notebook.jp-mod-editMode .jp-Cell.jp-mod-active .jp-mod-completer-enabled"
COMPLETIONS = ".jp-Completer:not(.lm-mod-hidden) .jp-Completer-item .jp-Completer-match"


def press(page: Any, source: str, key: str) -> None:
    """Put `source` in the cell and press a key with the cursor at its end."""
    page.evaluate(SET_SOURCE, [source])
    page.wait_for_selector(READY_FOR_TAB)
    page.keyboard.press(key)


def accept_completion(page: Any, word: str) -> list[str]:
    """Wait until `word` is the first completion, accept it, and return all completions."""
    page.wait_for_function("([s, t]) => document.querySelector(s)?.innerText === t", arg=[COMPLETIONS, word])
    offered = page.locator(COMPLETIONS).all_inner_texts()
    page.keyboard.press("Enter")
    return [str(each) for each in offered]


@pytest.mark.exhaustive
def test_tab_completes_and_shift_tab_shows_help(lab_page: Any) -> None:
    lab_page.open_lab(BOARD, "%%on node1\nhostname")
    lab_page.wait_for_board()
    page = lab_page.page
    press(page, "%%on node1\ncrm_mo", "Tab")
    assert accept_completion(page, "crm_mon") == ["crm_mon"]
    page.wait_for_function(SOURCE, arg="%%on node1\ncrm_mon")

    press(page, "%%on node1\ncrm resource m", "Tab")
    page.wait_for_selector(COMPLETIONS)
    lab_page.save_screenshot("tab")
    page.keyboard.type("o")
    assert accept_completion(page, "move") == ["move"]
    page.wait_for_function(SOURCE, arg="%%on node1\ncrm resource move")

    press(page, "%%on node1\ncrm resource move we", "Tab")
    assert accept_completion(page, "web") == ["web"]
    page.wait_for_function(SOURCE, arg="%%on node1\ncrm resource move web")

    press(page, "%%on node1\ncrm_mon -1 --inactive", "Shift+Tab")
    lab_page.wait_for_text(".jp-Tooltip", "show inactive resources")
    lab_page.save_screenshot("shift-tab")
    page.keyboard.press("Escape")
    page.wait_for_selector(".jp-Tooltip", state="detached")

    press(page, "%%on node1\ncrm_mon -1", "Control+Enter")
    page.wait_for_selector(".jp-Cell.jp-mod-active .jp-OutputArea-output >> text=Cluster Summary")
