"""Drive notebooks in Chromium for tests and benchmarks: start servers, run cells and time clicks.

Tests use the fixture `lab_page` of `tests/lab/conftest.py`: it shares the servers among all tests of a process.
"""

import json
import os
import re
import secrets
import shutil
import socket
import subprocess
import sys
import time
import urllib.error
import urllib.request
from ast import literal_eval
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from hasim.cli import _nodelay, _safe_contents, lab

WIDGET_FAILURE = re.compile(
    r"hasim view failed|anywidget|Could not (create|instantiate|process)|Error setting state|Exception opening new comm"
    r"|(Type|Reference|Range)Error(?!: (Failed to fetch|NetworkError))"
)
"""Matches the errors that ipywidgets, Lumino and hasim catch and only log."""
JUPYTER_ERROR = re.compile(r"\(reading 'schema'\)\s+at \S+/static/notebook/|\(reading 'id'\)\s+at \w+\._runOnIdleTime ")
"""Matches the harmless errors of Jupyter's own code.

Notebook 7 raises one at every start. The other occurs if a cell is replaced while it is rendered in the background.
"""
CHROMIUM_FLAGS = [
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
]

READY = """() => {
  const widget = window.jupyterapp && window.jupyterapp.shell.currentWidget;
  const context = widget && widget.sessionContext;
  if (!context || !widget.context || !widget.context.isReady || !context.isReady) return false;
  const kernel = context.session && context.session.kernel;
  return !!kernel && kernel.connectionStatus === 'connected' && kernel.status === 'idle';
}"""

CLICK = """([button, skip]) => new Promise((resolve, reject) => {
  const target = document.querySelector(button);
  if (!target) return reject(new Error('no button ' + button));
  if (target.disabled) return reject(new Error('the button is disabled: ' + button));
  const find = () => [...document.querySelectorAll('.hasim-cluster-view')].find((each) => each.offsetParent);
  const before = find().dataset.hasimAnimation, start = performance.now();
  let blank = 0, ms = null;
  target.click();
  const tick = () => {
    const view = find(), elapsed = performance.now() - start;
    if (!view?.querySelector('.hasim-diagram')) blank++;
    else if (ms === null && view.dataset.hasimAnimation !== before) ms = elapsed;
    if (skip && ms !== null && view?.dataset.hasimPlaying === 'true') view.querySelector('.hasim-viewport').click();
    if (ms !== null && view?.dataset.hasimPlaying === 'false')
      return resolve({ms, blank, at: performance.timeOrigin + start});
    if (elapsed > 60000) return reject(new Error('the diagram did not change'));
    requestAnimationFrame(tick);
  };
  requestAnimationFrame(tick);
})"""

PLOT = ".hasim-plot[aria-busy=false] svg"
"""The CSS selector that matches the plots of the Board when they are up to date."""

BOARD = """\
from hasim import Session
from hasim.lab import Board, language

session = Session("tutorial", lang=language())
board = Board(session)
board
"""
"""The source of a cell that shows a Board. Most end-to-end test notebooks contain only this cell."""


def find_chromium() -> str | None:
    """Return the path of the Chromium executable, or None if it is not installed."""
    return next(
        (path for name in ("chromium", "chromium-browser", "google-chrome") if (path := shutil.which(name))), None
    )


def find_free_port() -> int:
    """Return an unused TCP port on the loopback interface."""
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        return int(listener.getsockname()[1])


@dataclass(frozen=True, slots=True)
class NotebookServer:
    """A running server: its root folder, URL, token and process."""

    folder: Path
    address: str
    token: str = ""
    process: subprocess.Popen[bytes] | None = None


@contextmanager
def serve_lab(
    folder: Path, settings: Path, *, port: int = 0, base_url: str = "", python: Path | str = sys.executable
) -> Iterator[NotebookServer]:
    """Serve a folder with JupyterLab and Notebook 7 on loopback, with only the settings of ``hasim lab``."""
    port, token = port or find_free_port(), secrets.token_hex(16)
    settings.mkdir(parents=True, exist_ok=True)
    options = [f"--port={port}", "--ServerApp.port_retries=0", f"--IdentityProvider.token={token}", "--allow-root"]
    options += [f"--ServerApp.root_dir={folder}", "--no-browser", "--ip=127.0.0.1", "--LabApp.news_url=None"]
    options += [_nodelay.OPTION, lab.LABEXTENSIONS_OPTION, lab.NO_LANGUAGE_SERVERS_OPTION]
    options += [*_safe_contents.OPTIONS, lab.SINGLE_KERNEL_OPTION]
    options += [*(f"--{app}.expose_app_in_browser=True" for app in ("LabApp", "JupyterNotebookApp"))]
    options += [f"--ServerApp.base_url={base_url}/"]
    address = f"http://127.0.0.1:{port}{base_url}"
    paths = {"JUPYTER_CONFIG_PATH": lab.SETTINGS, "JUPYTER_PATH": lab.SETTINGS}
    probe = f"{address}/api/status?token={token}"
    with _run_server(["jupyterlab", *options], settings, probe, paths, python) as process:
        yield NotebookServer(folder, address, token, process)


@contextmanager
def serve_unconfigured(module: str, folder: Path, settings: Path, python: Path) -> Iterator[NotebookServer]:
    """Run "jupyterlab" or "notebook" on loopback without hasim's settings. The user's data is in ``settings/data``."""
    port, token = find_free_port(), secrets.token_hex(16)
    settings.mkdir(parents=True, exist_ok=True)
    options = [f"--port={port}", f"--notebook-dir={folder}", "--no-browser", "--ip=127.0.0.1", "--allow-root"]
    options += ["--LabApp.expose_app_in_browser=True", "--LabApp.news_url=None", lab.NO_LANGUAGE_SERVERS_OPTION]
    options += ["--LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate"]
    variables = {"JUPYTER_TOKEN": token, "JUPYTER_DATA_DIR": settings / "data", "PATH": os.defpath, "PYTHONPATH": ""}
    address = f"http://127.0.0.1:{port}"
    with _run_server([module, *options], settings, f"{address}/api", variables, python) as process:
        yield NotebookServer(folder, address, token, process)


@contextmanager
def serve_voila(folder: Path, settings: Path) -> Iterator[NotebookServer]:
    """Serve the notebooks of a folder as Voila dashboards on loopback."""
    port = find_free_port()
    options = ["--no-browser", "--Voila.ip=127.0.0.1", f"--port={port}", "--show_tracebacks=True", str(folder)]
    settings.mkdir(parents=True)
    paths = {"JUPYTER_PATH": lab.LABEXTENSIONS.parent}  # In a checkout, the installed extension may be outdated.
    with _run_server(["voila", *options], settings, f"http://127.0.0.1:{port}/voila/static/voila.js", paths):
        yield NotebookServer(folder, f"http://127.0.0.1:{port}")


@contextmanager
def _run_server(
    command: list[str], settings: Path, probe: str, variables: Mapping[str, object], python: Path | str = sys.executable
) -> Iterator[subprocess.Popen[bytes]]:
    """Start a server in a subprocess, wait until `probe` responds, and stop the server on exit."""
    folders = {"JUPYTER_CONFIG_DIR": "", "JUPYTER_RUNTIME_DIR": "run", "IPYTHONDIR": "ipython"}
    folders |= {"JUPYTERLAB_SETTINGS_DIR": "lab", "JUPYTERLAB_WORKSPACES_DIR": "workspaces", "JUPYTER_DATA_DIR": "data"}
    environment = os.environ | {name: str(settings / part) for name, part in folders.items()}
    environment |= {name: str(value) for name, value in variables.items()}
    with (settings / "server.log").open("w") as log:
        server = subprocess.Popen([python, "-m", *command], env=environment, stdout=log, stderr=log)
        try:
            wait_for_server(probe, server, settings / "server.log")
            yield server
        finally:
            server.terminate()
            server.wait(30)


def wait_for_server(address: str, server: subprocess.Popen[bytes], log: Path) -> None:
    """Wait until the server responds. Raise RuntimeError with the last lines of its log if it fails to start."""
    deadline = time.monotonic() + 90
    while time.monotonic() < deadline:
        try:
            urllib.request.urlopen(address, timeout=2).read()
            return
        except urllib.error.HTTPError:
            return
        except OSError, urllib.error.URLError:
            if server.poll() is not None:
                break
            time.sleep(0.2)
    raise RuntimeError(f"the server did not start:\n{log.read_text()[-2000:]}")


@contextmanager
def open_page(profile: Path, width: int = 1400, height: int = 1200) -> Iterator[Any]:
    """Open a page in a new Chromium that can use the Japanese font of matplotlib-fontja.

    Reusing `profile` in a later call keeps the browser cache.
    """
    from playwright.sync_api import sync_playwright

    fonts = profile / "share" / "fonts"
    fonts.mkdir(parents=True, exist_ok=True)
    package = find_spec("matplotlib_fontja")
    for location in (package.submodule_search_locations or []) if package else []:
        for font in Path(location).glob("fonts/*.ttf"):
            shutil.copy(font, fonts)
    environment = {**os.environ, "XDG_DATA_HOME": str(profile / "share")}
    with sync_playwright() as playwright:
        context = playwright.chromium.launch_persistent_context(
            profile / "chromium",
            executable_path=find_chromium(),
            headless=True,
            args=CHROMIUM_FLAGS,
            env=environment,
            viewport={"width": width, "height": height},
        )
        context.set_default_timeout(60_000)
        yield context.pages[0] if context.pages else context.new_page()
        context.close()


def collect_errors(page: Any, errors: list[str]) -> None:
    """Append every uncaught error and every failure of a widget in the page to `errors`."""

    def add(text: str) -> None:
        if not JUPYTER_ERROR.search(text):
            errors.append(text)

    def check(message: Any) -> None:
        if message.type == "error" and WIDGET_FAILURE.search(message.text):
            add(message.text)

    page.on("pageerror", lambda error: add(error.stack or str(error)))
    page.on("console", check)


def shut_down_kernels(server: NotebookServer) -> None:
    """End all notebook sessions of a JupyterLab server."""
    address, headers = f"{server.address}/api/sessions", {"Authorization": f"token {server.token}"}
    with urllib.request.urlopen(urllib.request.Request(address, headers=headers)) as response:
        sessions = json.load(response)
    for session in sessions:
        urllib.request.urlopen(
            urllib.request.Request(f"{address}/{session['id']}", headers=headers, method="DELETE")
        ).close()


def write_notebook(path: Path, *sources: str) -> None:
    """Write a notebook with these code cells."""
    cells = [
        {"cell_type": "code", "id": f"c{i}", "metadata": {}, "source": source, "outputs": [], "execution_count": None}
        for i, source in enumerate(sources)
    ]
    kernel = {"display_name": "Python 3", "language": "python", "name": "python3"}
    data = {"cells": cells, "metadata": {"kernelspec": kernel}, "nbformat": 4, "nbformat_minor": 5}
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps(data))


def open_notebook(page: Any, server: NotebookServer, path: str) -> None:
    """Open a notebook in a new JupyterLab workspace and wait until its kernel is connected and idle."""
    page.goto(f"{server.address}/lab/workspaces/w{secrets.token_hex(3)}/tree/{path}?token={server.token}")
    page.wait_for_selector(".jp-NotebookPanel:not(.lm-mod-hidden) .jp-Notebook")
    page.wait_for_function(READY)


def open_notebook_7(page: Any, server: NotebookServer, path: str) -> None:
    """Open a notebook in Notebook 7 and wait until its kernel is connected and idle."""
    page.goto(f"{server.address}/notebooks/{path}?token={server.token}")
    page.wait_for_selector(".jp-NotebookPanel .jp-Notebook")
    page.wait_for_function(READY)


def open_dashboard(page: Any, server: NotebookServer, path: str) -> None:
    """Open a notebook as a Voila dashboard; its cells run while it loads."""
    page.goto(f"{server.address}/voila/render/{path}")


def run_all(page: Any) -> None:
    """Run all cells and wait for the last one."""
    page.evaluate("async () => { await window.jupyterapp.commands.execute('notebook:run-all-cells') }")
    page.wait_for_function(READY)


def run_lab_command(page: Any, name: str) -> None:
    """Run a JupyterLab command, such as running a cell, and wait for it to finish."""
    page.evaluate("async (name) => { await window.jupyterapp.commands.execute(name) }", name)


EVALUATE_EXPRESSION = """async (expression) => {
  const kernel = window.jupyterapp.shell.currentWidget.sessionContext.session.kernel;
  const request = { code: '', silent: true, store_history: false, user_expressions: { result: expression } };
  return (await kernel.requestExecute(request).done).content.user_expressions.result;
}"""


def evaluate_in_kernel(page: Any, expression: str) -> Any:
    """Evaluate an expression in the open notebook's kernel. The result must be a Python literal."""
    result = page.evaluate(EVALUATE_EXPRESSION, expression)
    if result["status"] != "ok":
        raise RuntimeError(f"{result['ename']}: {result['evalue']}")
    return literal_eval(result["data"]["text/plain"])


RUN_CELL = """async ([id, source]) => {
  const commands = window.jupyterapp.commands, notebook = window.jupyterapp.shell.currentWidget.content;
  if (source) {
    await commands.execute('notebook:insert-cell-below');
    notebook.activeCell.model.sharedModel.setSource(source);
  } else {
    const index = notebook.widgets.findIndex(cell => cell.model.id === id);
    if (index < 0) throw new Error('no cell ' + id);
    notebook.activeCellIndex = index;
    await notebook.scrollToItem(index, 'start');
  }
  await commands.execute('notebook:run-cell');
  return notebook.activeCell.model.id;
}"""


def run_cell(page: Any, cell: str, source: str = "") -> Any:
    """Run the cell with the given ID and return its output area.

    If `source` is given, run it in a new cell below the active cell instead.
    """
    page.evaluate(RUN_CELL, [cell, source])
    page.wait_for_function(READY)
    return page.locator(".jp-Cell.jp-mod-active .jp-Cell-outputArea")


def click(page: Any, button: str, *, skip: bool = False) -> dict[str, float]:
    """Click, then wait until the cluster view has changed and stopped animating. `skip` ends the animation early.

    The result has "ms" (time to the first changed frame), "blank" (empty frames) and "at" (click time, epoch ms).
    """
    page.wait_for_function("(button) => document.querySelector(button)?.matches(':not(:disabled)')", arg=button)
    timings: dict[str, float] = page.evaluate(CLICK, [button, skip])
    return timings
