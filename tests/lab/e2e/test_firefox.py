"""A smoke test of the Board and the terminal in Firefox.

Playwright cannot drive an unpatched Firefox, and Debian has no geckodriver, so the test uses WebDriver BiDi directly.
"""

import json
import shutil
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

import pytest

from scripts import browser
from tests.lab.terminal_pane import READ_SCREEN

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]

TIMEOUT_SECONDS = 120
ENTER, ESCAPE = "\ue007", "\ue00c"


def poll(function: Callable[[], Any], description: str) -> Any:
    """Return the first truthy result of a function. Connection errors count as a falsy result."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        with suppress(ConnectionError):
            if result := function():
                return result
        time.sleep(0.2)
    raise TimeoutError(description)


class FirefoxTab:
    """A Firefox tab, controlled through a WebSocket."""

    def __init__(self, socket: Any) -> None:
        self._socket = socket
        self.errors: list[str] = []
        """The uncaught errors and widget failures that the page has reported."""
        self.send("session.new", capabilities={})
        self.send("session.subscribe", events=["log.entryAdded"])
        self.context = self.send("browsingContext.create", type="tab")["context"]

    def send(self, method: str, **parameters: Any) -> Any:
        """Run a command and return its result."""
        self._socket.send(json.dumps({"id": 1, "method": method, "params": parameters}))
        while (reply := json.loads(self._socket.recv()))["type"] == "event":
            entry, text = reply["params"], reply["params"]["text"] or ""
            if entry["level"] == "error" and (entry["type"] == "javascript" or browser.WIDGET_FAILURE.search(text)):
                self.errors.append(text)
        assert reply["type"] == "success", reply
        return reply["result"]

    def evaluate(self, expression: str) -> Any:
        """Return the value of a JavaScript expression, or None if it raises an exception."""
        reply = self.send("script.evaluate", expression=expression, target={"context": self.context}, awaitPromise=True)
        return reply.get("result", {}).get("value")

    def wait_for(self, expression: str) -> None:
        """Wait until a JavaScript expression is truthy."""
        poll(lambda: self.evaluate(f"Boolean({expression})"), expression)

    def find(self, selector: str, text: str = "") -> str:
        """Wait for a visible element that contains the text, and return an expression for it."""
        matches = f"(each) => each.checkVisibility() && each.textContent.includes({text!r})"
        expression = f"[...document.querySelectorAll({selector!r})].find({matches})"
        self.wait_for(expression)
        return expression

    def click(self, selector: str, text: str = "") -> None:
        """Click the center of an element with the mouse."""
        box = json.loads(self.evaluate(f"JSON.stringify({self.find(selector, text)}.getBoundingClientRect())"))
        move = {"type": "pointerMove", "x": int(box["x"] + box["width"] / 2), "y": int(box["y"] + box["height"] / 2)}
        self._perform("pointer", [move, *({"type": kind, "button": 0} for kind in ("pointerDown", "pointerUp"))])

    def type(self, keys: str) -> None:
        """Press and release each key."""
        self._perform("key", [{"type": kind, "value": key} for key in keys for kind in ("keyDown", "keyUp")])

    def _perform(self, device: str, actions: list[dict[str, Any]]) -> None:
        source = {"type": device, "id": device, "actions": actions}
        self.send("input.performActions", context=self.context, actions=[source])


@pytest.fixture
def firefox(tmp_path: Path) -> Iterator[FirefoxTab]:
    """A tab in a headless Firefox with a new profile."""
    websocket = pytest.importorskip("websocket")
    if (path := shutil.which("firefox-esr") or shutil.which("firefox")) is None:
        pytest.skip("Firefox is absent")
    port = browser.find_free_port()
    command = [path, "--headless", "--no-remote", "--profile", str(tmp_path), f"--remote-debugging-port={port}"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            address, options = f"ws://127.0.0.1:{port}/session", {"suppress_origin": True, "timeout": TIMEOUT_SECONDS}
            with closing(poll(lambda: websocket.create_connection(address, **options), "Firefox's port")) as socket:
                yield FirefoxTab(socket)
        finally:
            process.terminate()


def test_board_and_terminal_work_in_firefox(firefox: FirefoxTab, jupyter: browser.NotebookServer) -> None:
    browser.write_notebook(jupyter.folder / "firefox.ipynb", browser.BOARD)
    firefox.send("browsingContext.setViewport", context=firefox.context, viewport={"width": 1366, "height": 680})
    address = f"{jupyter.address}/lab/workspaces/firefox/tree/firefox.ipynb?token={jupyter.token}"
    firefox.send("browsingContext.navigate", context=firefox.context, url=address, wait="complete")
    firefox.wait_for(f"({browser.READY})() && !document.querySelector('#jupyterlab-splash')")
    firefox.evaluate("window.jupyterapp.commands.execute('notebook:run-all-cells').then(() => true)")
    firefox.find(browser.PLOT)

    firefox.click(".hasim-action-kill")
    firefox.find("[data-hasim-playing=false] [data-node=node1] [data-key=httpd]", "1/3")
    firefox.click(".hasim-step-next")
    firefox.type(ENTER * 2)
    firefox.find(".hasim-log-line", "Result of monitor operation for httpd")
    firefox.find(".hasim-step-counter", "3/")

    firefox.click(".hasim-action-terminal")
    firefox.click("[data-hasim-mode=prompt] .xterm")
    firefox.type(f"vi /root/script{ENTER}")
    firefox.find("[data-hasim-mode=editor] .cm-content:focus")
    firefox.type(f"icrm node standby node1{ESCAPE}:wq{ENTER}")
    firefox.find("[data-hasim-mode=prompt]")
    firefox.type(f"sh /root/script; wc -c /root/script{ENTER}")
    firefox.wait_for(f"({READ_SCREEN})({firefox.find('.hasim-terminal')}).includes('23 /root/script')")
    firefox.find("[data-hasim-playing=false] [data-node=node2] [data-key=httpd]")
    firefox.evaluate("setTimeout(() => { throw new Error('last'); })")  # Proves that errors are reported.
    poll(lambda: firefox.evaluate("true") and firefox.errors, "the planted error")
    browser.shut_down_kernels(jupyter)
    assert firefox.errors == ["Error: last"]
