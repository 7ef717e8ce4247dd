"""The page object and the JavaScript snippets that the browser tests share."""

import json
import os
import shutil
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path
from typing import Any

from hasim.lab.lesson.playground import TABS
from hasim.lab.model.overflow_menu import SUBMENU_KEYS
from scripts import browser
from tests.support.lesson_runner import NOTEBOOKS

_numbers = count(1)
LAPTOP = {"width": 1366, "height": 680}
"""The browser window of a small laptop, in pixels."""
KERNEL_STATE = (
    "[(v.title, v.controller.session.world.time) for v in [__import__('hasim').lab.kernel.CURRENT.view] if v]"
)
"""A kernel expression for the title and simulation time of the current Board."""

DISPLAYED_STATE = """() => {
  const view = [...document.querySelectorAll("[data-hasim-stage]")].find((each) => each.offsetParent);
  if (!view) return null;
  const box = view.querySelector(".hasim-nodes").getBoundingClientRect();
  const seen = box.top >= 0 && box.bottom <= innerHeight && box.right <= innerWidth && box.width > 100;
  return [view.dataset.hasimStage, Number(view.dataset.hasimTime), seen, view.dataset.hasimPlaying];
}"""
"""JavaScript that returns the displayed title and time, whether all nodes are visible, and the playback state."""

SHOWS_STATE = f"(wanted) => JSON.stringify(({DISPLAYED_STATE})()) === JSON.stringify(wanted)"
SHOW_CELL_BUTTON = ".hasim-show-cell"
PAUSED_NOTICE = ".hasim-dock-bar:has-text('is paused')"
RESTART = """async () => {
  await window.jupyterapp.shell.currentWidget.sessionContext.session.kernel.restart();
}"""
IS_COMPLETELY_VISIBLE = """(element) => {
  const { left, right, top, bottom } = element.getBoundingClientRect();
  const corners = [left + 3, right - 3].flatMap((x) => [top + 3, bottom - 3].map((y) => [x, y]));
  return corners.every(([x, y]) => element.contains(document.elementFromPoint(x, y)));
}"""
DIAGRAM_IN_VIEW = """() => {
  const board = [...document.querySelectorAll('.hasim-controls')].find((each) => each.offsetParent);
  const box = (name) => board.querySelector(name).getBoundingClientRect();
  const frame = box('.hasim-diagram-pane');
  const parts = [...board.querySelectorAll(
    '.hasim-diagram-pane :is(.hasim-caption, .hasim-node, .hasim-client, .hasim-device)')];
  const contains = (outer, inner) => inner.top >= outer.top - 1 && inner.bottom <= outer.bottom + 1
    && inner.left >= outer.left - 1 && inner.right <= outer.right + 1;
  const viewport = {top: 0, left: 0, bottom: innerHeight, right: innerWidth};
  return parts.length > 1 && parts.every((part) => contains(frame, part.getBoundingClientRect()))
    && [frame, box('.hasim-action-more'), box('.hasim-plots-pane')].every((each) => contains(viewport, each))
    && box('.hasim-plots-pane').height >= 150;
}"""
"""JavaScript that returns whether the toolbar, the diagram, and the plots are visible without scrolling."""


@dataclass(slots=True)
class LabPage:
    """A page object for the actions of a learner. JavaScript errors fail the test at teardown."""

    page: Any
    server: Callable[[str], browser.NotebookServer]
    name: str
    errors: list[str] = field(default_factory=list)
    lang: str = "en"
    path: Path = Path()

    def open_lab(self, *cells: str, lang: str = "en") -> None:
        """Open a notebook with these cells (by default, a Board on the tutorial) in JupyterLab and run it."""
        server = self.server("jupyter")
        browser.open_notebook(self.page, server, self._write(server, cells, lang))
        browser.run_all(self.page)

    def open_lesson(self, name: str, lang: str) -> None:
        """Open a lesson in JupyterLab without running it.

        The lesson is copied to a new folder, because Jupyter would reuse an earlier test's kernel for the same path.
        """
        server = self.server("jupyter")
        self.lang, self.path = lang, server.folder / f"lesson-{next(_numbers)}" / lang / name
        self.path.parent.mkdir(parents=True)
        shutil.copy(NOTEBOOKS / lang / name, self.path)
        browser.open_notebook(self.page, server, str(self.path.relative_to(server.folder)))

    def remove_extension(self, name: str = "hasim") -> None:
        """Replace an extension with one that has no plugins, as on a server where only the kernel has hasim."""
        empty = f"(window._JUPYTERLAB ??= {{}}).{name} = {{init() {{}}, get: async () => () => []}};"
        self.page.route(
            f"**/extensions/{name}/static/remoteEntry*",
            lambda route: route.fulfill(body=empty, content_type="text/javascript"),
        )

    def run_cell(self, cell: str) -> Any:
        """Run the cell with the given ID and return its output area."""
        return browser.run_cell(self.page, cell)

    def add_cell(self, source: str) -> Any:
        """Insert a cell below the most recently run cell, and run it."""
        return browser.run_cell(self.page, "", source)

    def open_notebook_7(self, *cells: str, lang: str = "en") -> None:
        """Open a notebook with these cells in Notebook 7 and run it."""
        server = self.server("jupyter")
        browser.open_notebook_7(self.page, server, self._write(server, cells, lang))
        browser.run_all(self.page)

    def open_voila(self, *cells: str, lang: str = "en") -> None:
        """Open a notebook with these cells as a Voila dashboard."""
        server = self.server("voila")
        browser.open_dashboard(self.page, server, self._write(server, cells, lang))

    def _write(self, server: browser.NotebookServer, cells: tuple[str, ...], lang: str) -> str:
        """Write a notebook to the folder for its language, and return its path relative to the server root."""
        self.lang = lang
        self.path = server.folder / lang / f"{self.name}-{next(_numbers)}.ipynb"
        browser.write_notebook(self.path, *(cells or (browser.BOARD,)))
        return str(self.path.relative_to(server.folder))

    def wait_for_board(self) -> Any:
        """Wait until the Board's diagram is rendered."""
        return self.page.wait_for_selector(".hasim-diagram")

    def resume_by_hand(self) -> None:
        """Follow the notice of a Board that only the notebook's own code can bring back."""
        self.page.click(SHOW_CELL_BUTTON)
        self.page.wait_for_function(browser.READY)
        self.page.keyboard.press("Control+Enter")
        self.page.locator(".hasim-dock:not(.hasim-disconnected) .hasim-autosave").get_by_text("Resume").click()
        self.page.wait_for_function(browser.READY)

    def wait_for_text(self, place: str, text: str) -> None:
        """Wait until the first element that matches the selector contains the text."""
        self.page.wait_for_function("([p, t]) => document.querySelector(p)?.innerText.includes(t)", arg=[place, text])

    def wait_for_no_text(self, place: str, text: str) -> None:
        """Wait until the first element that matches the selector no longer contains the text."""
        self.page.wait_for_function("([p, t]) => !document.querySelector(p)?.innerText.includes(t)", arg=[place, text])

    def wait_for_resource(self, resource: str, node: str, note: str = "") -> None:
        """Wait until the diagram is idle and shows the resource running on the node, with an optional note."""
        item = f".hasim-node[data-node='{node}'] .hasim-resource:is(.running, .duplicate)[data-key='{resource}']"
        self.page.locator(f".hasim-cluster-view[data-hasim-playing='false']:visible {item}", has_text=note).wait_for()

    def click(self, button: str) -> dict[str, float]:
        """Click a button and wait for the diagram to change. See `browser.click`."""
        return browser.click(self.page, button)

    def click_and_observe(self, button: str, function: str) -> Any:
        """Click a button and return the first truthy result of a JavaScript function, even if it is transient."""
        self.page.evaluate(f"""() => {{
          window.observed = null;
          new MutationObserver((_, observer) => {{
            if ((window.observed = ({function})())) observer.disconnect();
          }}).observe(document.body, {{attributes: true, childList: true, subtree: true}});
        }}""")
        self.page.click(button)
        return self.page.wait_for_function("() => window.observed").json_value()

    def open_tab(self, name: str) -> None:
        """Open a panel of the visible Board as a learner would, unless it is open, and wait for its content."""
        page, content = self.page, f".hasim-page-{name} > .jupyter-widgets:visible"
        page.wait_for_selector(".hasim-action-more[aria-haspopup]:visible, .hasim-investigating:visible")
        if name == "terminal" and page.query_selector(".hasim-dock .hasim-investigating:visible"):
            page.wait_for_selector(".hasim-terminal-slot .hasim-terminal:visible")
            return
        if page.query_selector(content):
            return
        if name in ("terminal", "what_if"):
            page.click(f".hasim-action-{name}:visible")
        elif name == "commands":
            page.click(".hasim-log:visible")
        elif name == "why":
            for covering in page.query_selector_all(".hasim-toolbar [aria-pressed=true]:visible"):
                covering.click()  # The terminal and What if? cover the diagram.
            resource = page.input_value(".hasim-toolbar select:visible")
            page.click(f"[data-hasim-playing=false] .hasim-resource[data-key='{resource}']:visible")
            page.click(".hasim-menu [data-hasim-menu-item=why]")
        else:
            self.choose("overflow", name)
        page.wait_for_selector(content)

    def open_playground_tab(self, name: str) -> None:
        """Click a tab of the playground's form."""
        self.page.locator(".hasim-playground [role=tab]").nth(TABS.index(name)).click()

    def close_panel(self) -> None:
        """Close the open panel or the Board's terminal."""
        self.page.click(":is(.hasim-panel-close, .hasim-terminal-open .hasim-action-terminal):visible")
        self.page.wait_for_selector(".hasim-page:visible", state="detached")

    def choose(self, selection: str, item: str) -> None:
        """Choose a menu item. `selection` is an element of the diagram, or "overflow" for the overflow menu."""
        in_diagram = f".hasim-cluster-view[data-hasim-playing=false] [data-hasim-selection='{selection}']"
        self.page.click(f"{'.hasim-action-more' if selection == 'overflow' else in_diagram}:visible")
        if selection == "overflow" and item in SUBMENU_KEYS:
            self.page.click(".hasim-menu [data-hasim-menu-item=other]")
        self.page.click(f".hasim-menu [data-hasim-menu-item='{item}']")

    @contextmanager
    def use_theme(self, name: str) -> Iterator[None]:
        """Switch to the "Light" or "Dark" theme, and restore the default on exit because tests share settings."""
        self._set_theme(name)
        try:
            yield
        finally:
            self._set_theme("Light")

    def _set_theme(self, name: str) -> None:
        theme = f"JupyterLab {name}"
        self.page.evaluate("(theme) => window.jupyterapp.commands.execute('apputils:change-theme', {theme})", theme)
        self.page.wait_for_selector(f"body[data-jp-theme-name='{theme}']", state="attached")
        self.page.wait_for_selector("#jupyterlab-splash", state="detached")

    def get_focused_selection(self) -> str:
        """Return the selection key of the focused diagram element, or "" if the focus is elsewhere."""
        return str(self.page.evaluate("() => document.activeElement?.dataset.hasimSelection ?? ''"))

    def save(self) -> str:
        """Save the notebook and return the content of its file."""
        # Unlike `evaluate`, this times out if a dialog holds up the save.
        self.page.wait_for_function("() => window.jupyterapp.commands.execute('docmanager:save').then(() => true)")
        return self.read_saved()

    def read_saved(self, *texts: str) -> str:
        """Wait until the notebook file contains all `texts`, and return its content.

        Waiting is necessary because an automatic save may be rewriting the file.
        """
        for _ in range(600):
            with suppress(FileNotFoundError, ValueError):
                saved = self.path.read_text(encoding="utf-8")
                if json.loads(saved) and all(text in saved for text in texts):
                    return saved
            self.page.wait_for_timeout(100)
        raise AssertionError(f"{self.path} does not contain {texts}")

    def open_export(self) -> Any:
        """Show the saved notebook as JupyterLab's "Save and Export Notebook As > HTML" converts it."""
        page = self.page
        html = page.evaluate("""async () => {
          const { serviceManager, shell } = window.jupyterapp;
          const url = `${serviceManager.serverSettings.baseUrl}nbconvert/html/${shell.currentWidget.context.path}`;
          return (await fetch(url)).text();
        }""")
        path = self.path.with_suffix(".html")
        path.write_text(html, encoding="utf-8")
        export = page.context.new_page()
        export.route(lambda url: url.startswith("https:"), lambda route: route.abort())
        export.goto(path.as_uri())
        return export

    def save_screenshot(self, name: str) -> None:
        """Save a screenshot to the folder in HASIM_SCREENSHOTS, if that variable is set."""
        wanted = os.environ.get("HASIM_SCREENSHOTS")
        if wanted:
            self.page.wait_for_selector(".hasim-plot[aria-busy=true]:visible", state="detached")
            self.page.screenshot(path=Path(wanted) / f"{name}-{self.lang}.png", animations="disabled")
