"""Take a screenshot of the first lesson after the failover.

python -m docs.generators.screenshot lesson.png [en|ja]
"""

import shutil
import sys
import tempfile
from pathlib import Path
from typing import Any

from scripts import ROOT, browser

LAST = "kill-3"
"""The cell of lesson 1 after which httpd has gone to the other node."""

RUN_TO = """async (id) => {
  const commands = window.jupyterapp.commands, notebook = window.jupyterapp.shell.currentWidget.content;
  await commands.execute('application:toggle-left-area');
  notebook.activeCellIndex = notebook.widgets.findIndex(cell => cell.model.id === id) + 1;
  await commands.execute('notebook:run-all-above');
}"""
SHOW = """async (id) => {
  const notebook = window.jupyterapp.shell.currentWidget.content;
  const index = notebook.widgets.findIndex(cell => cell.model.id === id);
  notebook.activeCellIndex = index;
  await notebook.scrollToItem(index, 'start');
}"""


def main() -> None:
    """Run the lesson up to the failover and take the screenshot."""
    target = Path(sys.argv[1])
    lang = sys.argv[2] if len(sys.argv) > 2 else "en"
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        shutil.copytree(ROOT / "notebooks", folder / "work")
        seen = browser.open_page(folder / "chromium", 1280, 800)
        with browser.serve_lab(folder / "work", folder / "settings") as server, seen as page:
            browser.open_notebook(page, server, f"{lang}/01-failover.ipynb")
            photograph(page, target)


def photograph(page: Any, target: Path) -> None:
    """Capture the lesson text with the cluster view beside it."""
    page.emulate_media(reduced_motion="reduce")
    page.evaluate(RUN_TO, LAST)
    page.wait_for_function(browser.READY)
    page.wait_for_selector(".hasim-cluster-view[data-hasim-playing=false] .hs-node[data-node=node2] [data-key=httpd]")
    page.wait_for_selector(browser.PLOT)
    page.evaluate(SHOW, LAST)
    page.wait_for_timeout(1500)  # for fonts and scrolling
    page.locator(".jp-NotebookPanel:visible").screenshot(path=target)


if __name__ == "__main__":
    main()
