"""The functions that the JupyterLab extension calls in the kernel. See ``frontend/src/extension/connection.ts``."""

import os
from collections.abc import Iterator
from importlib.machinery import all_suffixes
from pathlib import Path

import ipywidgets as widgets

from hasim.course.lessons.notebooks import is_installed_lesson
from hasim.course.lessons.shared_session import is_session_notebook
from hasim.lab import kernel
from hasim.lab.dock import DOCK
from hasim.lab.lesson.follower import LessonFollower, register_cell_hook
from hasim.lab.magics.predict import run_pending_cell
from hasim.lab.magics.shell import register_magics
from hasim.lab.notebook import PAGE, send_to_page
from hasim.lab.record import RECORD
from hasim.lab.widgets.static_copy import LIVE_WIDGETS


def connect(saved_json: str, notebook_path: str = "", service: str = "", server_url: str = "") -> None:
    """Adopt the notebook's record, let a lesson continue from any cell, and send the state to the page."""
    if notebook_path:  # Jupyter Server sets this variable, which names the autosave files, but JupyterLite does not.
        os.environ.setdefault("JPY_SESSION_NAME", notebook_path)
    PAGE.has_extension = True
    PAGE.service, PAGE.server_url = service, server_url
    register_magics()
    register_cell_hook()
    RECORD.connect(saved_json)
    DOCK.send_state()


def choose_board(key: str) -> None:
    """Activate the Board whose tab was clicked."""
    for view in tuple(kernel.VIEWS):
        if view.name == key:
            DOCK.activate(view)


def follow_text(key: str) -> None:
    """Show the Board of the text in view.

    A lesson's cells select their own cluster. Elsewhere, scrolling must not change what the cell magics act on.
    """
    select = DOCK.activate if kernel.CURRENT.lesson else DOCK.show
    for view in tuple(kernel.VIEWS):
        if view.name == key:
            select(view)


def skip_card() -> None:
    """Run the cell of the open question without an answer, and skip the open step."""
    run_pending_cell()  # A question that is open together with a step comes before it.
    if isinstance(kernel.CURRENT.lesson, LessonFollower):
        kernel.CURRENT.lesson.skip_step()


def set_resuming(enabled: bool) -> None:
    """Set whether new Boards resume the saved session of their cell."""
    DOCK.resuming = enabled


def resend_widgets() -> None:
    """Send the state of the displayed widgets to a page that may have missed updates."""
    for root in (*(view.widget for view in kernel.VIEWS), *LIVE_WIDGETS):
        for widget in _walk(root):
            widget.send_state()


def _walk(widget: widgets.DOMWidget) -> Iterator[widgets.Widget]:
    yield from (widget, widget.layout)
    for child in getattr(widget, "children", ()):
        yield from _walk(child)


def check_autorun(path: str, sources: list[str]) -> None:
    """Tell the page to run the set-up cell, if that can execute nothing but installed code.

    A cell's imports search the notebook's folder first, so that folder must not contain any modules.
    """
    suffixes = tuple(all_suffixes())
    is_known = is_installed_lesson(path, sources) or is_session_notebook(sources)
    if is_known and not any(
        file.name.lower().endswith(suffixes) or file.is_symlink() for file in Path.cwd().rglob("*")
    ):
        send_to_page("hasim.autorun", {})
