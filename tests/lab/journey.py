"""The page object and the JavaScript snippets that the browser tests share."""

from __future__ import annotations

import json
import os
import shutil
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path
from typing import Any

from scripts import browser
from tests.support.lesson_runner import NOTEBOOKS

_numbers = count(1)
TRUTH = "[(v.title, v.controller.session.world.time) for v in [__import__('hasim').lab.kernel.CURRENT.view] if v]"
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
BACK = ".hasim-restore"
RESTART = """async () => {
  await window.jupyterapp.shell.currentWidget.sessionContext.session.kernel.restart();
}"""
PLOT_IN_VIEW = """() => {
  const find = (name) => [...document.querySelectorAll(name)].find((each) => each.offsetParent);
  const bottom = (name) => find(name).getBoundingClientRect().bottom;
  return find('.hasim-dock').scrollTop === 0 && bottom('.hs-plot') <= bottom('.hasim-dock')
    && bottom('.hs-diagram') <= bottom('.hs-view');
}"""


@dataclass(slots=True)
class Journey:
    """A browser page and the actions of a learner on it. JavaScript errors fail the test when it ends."""

    page: Any
    server: Callable[[str], browser.NotebookServer]
    name: str
    errors: list[str] = field(default_factory=list)
    lang: str = "en"
    path: Path = Path()

    def lab(self, *cells: str, lang: str = "en") -> None:
        """Open a notebook with these cells (by default, a Board on the tutorial) in JupyterLab and run it."""
        server = self.server("jupyter")
        browser.open_notebook(self.page, server, self._write(server, cells, lang))
        browser.run_all(self.page)

    def lesson(self, name: str, lang: str) -> None:
        """Open a lesson in JupyterLab; none of its cells has run.

        It lies in a folder of its own: Jupyter would give the same path the kernel that an earlier test left behind.
        """
        server = self.server("jupyter")
        self.lang, self.path = lang, server.folder / f"lesson-{next(_numbers)}" / lang / name
        self.path.parent.mkdir(parents=True)
        shutil.copy(NOTEBOOKS / lang / name, self.path)
        browser.open_notebook(self.page, server, str(self.path.relative_to(server.folder)))

    def run_cell(self, cell: str) -> Any:
        """Run the cell of that id; its place on the page."""
        return browser.run_cell(self.page, cell)

    def add_cell(self, source: str) -> Any:
        """Add a cell below the one that ran last, and run it."""
        return browser.run_cell(self.page, "", source)

    def notebook_7(self, *cells: str, lang: str = "en") -> None:
        """The same in Notebook 7."""
        server = self.server("jupyter")
        browser.open_notebook_7(self.page, server, self._write(server, cells, lang))
        self.errors.clear()  # its own: some plugins of JupyterLab that are found beside it do not fit it
        browser.run_all(self.page)

    def voila(self, *cells: str, lang: str = "en") -> None:
        """The same as a Voila dashboard."""
        server = self.server("voila")
        browser.open_dashboard(self.page, server, self._write(server, cells, lang))

    def _write(self, server: browser.NotebookServer, cells: tuple[str, ...], lang: str) -> str:
        """A notebook in the language's folder; its path on the server."""
        self.lang = lang
        self.path = server.folder / lang / f"{self.name}-{next(_numbers)}.ipynb"
        browser.write_notebook(self.path, *(cells or (browser.BOARD,)))
        return str(self.path.relative_to(server.folder))

    def board(self) -> Any:
        """Wait until the Board's picture is there."""
        return self.page.wait_for_selector(".hs-diagram")

    def shows(self, place: str, text: str) -> None:
        """Wait until the text stands in the first element that the selector finds."""
        self.page.wait_for_function("([p, t]) => document.querySelector(p)?.innerText.includes(t)", arg=[place, text])

    def lacks(self, place: str, text: str) -> None:
        """Wait until the text no longer stands there."""
        self.page.wait_for_function("([p, t]) => !document.querySelector(p)?.innerText.includes(t)", arg=[place, text])

    def runs(self, resource: str, node: str, note: str = "") -> None:
        """Wait until the picture is at rest and shows that the resource is well on the node, with a note beside it."""
        item = (
            f".hs-node[data-node='{node}'] .hs-resource:not(.dead, .failed, .stopped, .pending)[data-key='{resource}']"
        )
        self.page.locator(f".hasim-cluster-view[data-hasim-playing='false'] {item}", has_text=note).wait_for()

    def click(self, button: str) -> dict[str, float]:
        """Click and wait for the picture to change; see `browser.click`."""
        return browser.click(self.page, button)

    def click_and_observe(self, button: str, function: str) -> Any:
        """Click, and return the first truthy result of a JavaScript function, however briefly it holds."""
        self.page.evaluate(f"""() => {{
          window.observed = null;
          new MutationObserver((_, observer) => {{
            if ((window.observed = ({function})())) observer.disconnect();
          }}).observe(document.body, {{attributes: true, childList: true, subtree: true}});
        }}""")
        self.page.click(button)
        return self.page.wait_for_function("() => window.observed").json_value()

    def more(self) -> None:
        """Show everything that a Board offers."""
        if not self.page.is_visible(".hasim-advanced"):
            self.page.click(".hasim-act-more")
            self.page.wait_for_selector(".hasim-advanced")

    def open(self, panel: str) -> None:
        """Open a panel."""
        self.more()
        self.page.click(f".hasim-open-{panel}")

    def focused(self) -> str:
        """Which place of a picture has the focus; "" for another one of the Board's page."""
        return str(self.page.evaluate("() => document.activeElement?.dataset.hasimSelection ?? ''"))

    def save(self) -> str:
        """Save the notebook; what is then in its file."""
        self.page.evaluate("async () => { await window.jupyterapp.commands.execute('docmanager:save') }")
        return self.read_saved()

    def read_saved(self, *texts: str) -> str:
        """Wait until the notebook's file contains the texts, and return it. An automatic save may be rewriting it."""
        for _ in range(600):
            with suppress(FileNotFoundError, ValueError):
                saved = self.path.read_text(encoding="utf-8")
                if json.loads(saved) and all(text in saved for text in texts):
                    return saved
            self.page.wait_for_timeout(100)
        raise AssertionError(f"{self.path} does not contain {texts}")

    def photograph(self, name: str) -> None:
        """Keep a picture of the page where HASIM_SCREENSHOTS names a folder."""
        wanted = os.environ.get("HASIM_SCREENSHOTS")
        if wanted:
            self.page.wait_for_selector(".hs-plot[aria-busy=true]:visible", state="detached")
            self.page.screenshot(path=Path(wanted) / f"{name}-{self.lang}.png", animations="disabled")
