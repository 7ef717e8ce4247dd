"""Access to the running IPython kernel: the current cell, its outputs and the notebook's variables."""

import os
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from comm import create_comm
from IPython import display as _display
from IPython.core.getipython import get_ipython

from hasim.export.markdown import render_markdown
from hasim.lab.autosave_folder import is_voila

_ipython: Any = _display  # IPython.display is untyped.
PREDICT_ENV_VAR = "HASIM_PREDICT"
"""The environment variable that, if set to ``off``, runs a lesson without waiting for the learner."""
OPEN_CELL_PREFIX = "def _hasim_open_cell():"
"""The start of the fixed code with which the page opens a cell. The cell's text is in the request's metadata."""
DELIVERY_SECONDS = 0.02
"""Seconds that a message typically takes from the kernel to the screen."""


@dataclass(slots=True)
class CellState:
    """Whether the kernel is running a cell, as opposed to a widget callback."""

    is_running: bool = False
    impersonated_id: str = ""
    has_board: bool = False
    """Whether the cell has displayed a Board."""


@dataclass(slots=True)
class PageState:
    """Whether the JupyterLab extension has connected to this kernel, and from where."""

    has_extension: bool = False
    service: str = ""
    """The kind of server that the page sees: "hub" or "local"."""
    server_url: str = ""
    browser_records: Sequence[object] = ()
    """The records in the browser's copies of this folder's notebooks, as untrusted JSON data."""


CELL = CellState()
PAGE = PageState()


def display_output(bundle: Mapping[str, Any], **options: Any) -> None:
    """Display a MIME bundle in the running cell. To display a widget, use `StaticCopy`."""
    if "display_id" in options:  # Jupyter does not save the ID, which the extension needs after a page reload.
        options["metadata"] = {**options.get("metadata", {}), "hasim_display_id": options["display_id"]}
    _ipython.display(bundle, raw=True, **options)


def send_to_page(target: str, data: Mapping[str, object]) -> None:
    """Send a message to the extension. A new comm for each message also reaches a page that has been reloaded."""
    create_comm(target_name=target, data=data).close()


def display_markdown(text: str, **options: Any) -> None:
    """Display Markdown as sanitized HTML, because Jupyter would run the scripts in a Markdown output."""
    display_output({"text/html": render_markdown(text), "text/plain": text}, **options)


def get_parent_message() -> Mapping[str, Any]:
    """Return the front-end message that the kernel is processing, or an empty mapping."""
    shell: Any = get_ipython()
    source: Any = shell if hasattr(shell, "get_parent") else getattr(shell, "kernel", None)  # JupyterLite
    return (source.get_parent() if hasattr(source, "get_parent") else None) or {}


def is_batch_run() -> bool:
    """Return whether a program such as nbconvert runs the cell, so that its reader will have no kernel."""
    accepts_input = get_parent_message().get("content", {}).get("allow_stdin", True)
    return not (accepts_input or PAGE.has_extension or is_voila())


def is_unattended() -> bool:
    """Return whether lessons run without waiting for the learner; see `PREDICT_ENV_VAR`."""
    return os.environ.get(PREDICT_ENV_VAR) == "off"


def call_after_cell(callback: Callable[[], None]) -> None:
    """Call a function once, when the running cell ends."""
    shell: Any = get_ipython()

    def on_cell_end(_: object) -> None:
        shell.events.unregister("post_run_cell", on_cell_end)
        callback()

    shell.events.register("post_run_cell", on_cell_end)


def wait_for_delivery() -> None:
    """Yield the CPU during a click so that the server and the browser can display the update."""
    if get_parent_message().get("msg_type") == "comm_msg":
        time.sleep(DELIVERY_SECONDS)


def get_request_metadata() -> Mapping[str, Any]:
    """Return what the front end has sent along with the running cell."""
    return get_parent_message().get("metadata") or {}


def get_cell_text(code: str) -> str:
    """Return the text of the cell for which the kernel is running `code`. It differs if the page opens the cell."""
    if code.startswith(OPEN_CELL_PREFIX):
        return str(get_request_metadata().get("hasim_text", ""))
    return code


def get_cell_id() -> str:
    """Return the id of the running cell, or "" if the front end does not send one."""
    return CELL.impersonated_id or str(get_request_metadata().get("cellId") or "")


def is_unrequested() -> bool:
    """Return whether the page runs the current cell by itself, and not because of a click or a key."""
    return get_request_metadata().get("hasim_unrequested") is True


@contextmanager
def impersonate_cell(cell_id: str) -> Iterator[None]:
    """Work on behalf of another cell, so that a new Board uses the autosave file of that cell."""
    previous = CELL.impersonated_id
    CELL.impersonated_id = cell_id
    try:
        yield
    finally:
        CELL.impersonated_id = previous


def get_namespace() -> dict[str, Any]:
    """Return the notebook's variables, or an empty dictionary outside IPython."""
    return getattr(get_ipython(), "user_ns", {})


def find_variable_name(session: object, default: str) -> str:
    """Return the name of a notebook variable that holds `session`, or `default`."""
    namespace = get_namespace()
    return next((name for name, value in namespace.items() if value is session and name[0] != "_"), default)


def rebind_variables(old: object, new: object) -> None:
    """Assign `new` to every notebook variable that holds `old`."""
    namespace = get_namespace()
    namespace.update({name: new for name, value in namespace.items() if value is old and name[0] != "_"})
