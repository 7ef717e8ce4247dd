"""The functions that the JupyterLab extension calls in the kernel. See ``frontend/src/extension/connection.ts``."""

import os
from collections.abc import Iterator
from importlib.machinery import all_suffixes
from pathlib import Path
from typing import Final, TypedDict

import ipywidgets as widgets
from IPython.core.getipython import get_ipython

from hasim.course.lessons.notebooks import back_up_sources, list_installed_cells, merge_installed_lesson
from hasim.course.lessons.shared_session import is_session_cell
from hasim.course.lessons.updates import Notebook
from hasim.lab import kernel
from hasim.lab.autosave_folder import get_notebook_folder
from hasim.lab.dock import DOCK
from hasim.lab.lesson.follower import LessonFollower, register_cell_hook
from hasim.lab.magics.predict import restore_outputs, run_pending_cell
from hasim.lab.magics.shell import register_magics
from hasim.lab.notebook import PAGE, send_to_page
from hasim.lab.record import RECORD
from hasim.lab.widgets.static_copy import LIVE_WIDGETS

REPLY_TARGET: Final = "hasim.reply"


class KernelReport(TypedDict):
    """What the page may run without being asked, and what the kernel still has from an earlier page."""

    installed: list[str]
    """The notebook's code cells that came with hasim."""
    has_local_modules: bool
    """Whether a cell could import code from the notebook's folder."""
    has_boards: bool
    copies: dict[str, str]
    """The HTML of each static copy, by display ID."""


def connect(saved_json: str, notebook_path: str = "", service: str = "", server_url: str = "") -> None:
    """Adopt the notebook's record, let a lesson continue from any cell, and send the state to the page."""
    if notebook_path:  # Jupyter Server sets this variable, which names the autosave files, but JupyterLite does not.
        os.environ.setdefault("JPY_SESSION_NAME", notebook_path)
    PAGE.has_extension = True
    PAGE.service, PAGE.server_url = service, server_url
    register_magics()
    register_cell_hook()
    restore_outputs()
    RECORD.connect(saved_json)
    DOCK.send_state()


def update_lesson(path: str, saved: Notebook) -> None:
    """Reply with a notebook, merged with the installed version of the lesson. See ``updates.ts``."""
    folder, file_name = get_notebook_folder(), Path(path).name
    merge = merge_installed_lesson(folder, file_name, saved)
    if merge is None:
        return
    update = merge.notebook | {"backup": back_up_sources(folder, Path(file_name), merge)}
    if update["cells"] == saved["cells"]:
        update["cells"] = None  # This tells the page that its cells are up to date.
    send_to_page(REPLY_TARGET, update)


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


def resend_widgets() -> None:
    """Send the state of the displayed widgets to a page that may have missed updates."""
    for root in (*(view.widget for view in kernel.VIEWS), *LIVE_WIDGETS):
        for widget in _walk(root):
            widget.send_state()


def _walk(widget: widgets.DOMWidget) -> Iterator[widgets.Widget]:
    yield from (widget, widget.layout)
    for child in getattr(widget, "children", ()):
        yield from _walk(child)


def report_state(path: str, sources: list[str]) -> None:
    """Reply with what the page needs in order to start or resume a notebook that has these code cells."""
    installed = list_installed_cells(path)
    # Any importable file, such as "x.py", or any symlink could make a trusted cell run other code.
    suffixes = tuple(all_suffixes())
    files = Path.cwd().rglob("*")
    report: KernelReport = {
        "installed": [source for source in sources if source in installed or is_session_cell(source)],
        "has_local_modules": any(file.name.lower().endswith(suffixes) or file.is_symlink() for file in files),
        "has_boards": bool(kernel.VIEWS),
        "copies": {copy.display_id: copy.render() for copy in LIVE_WIDGETS.values()},
    }
    send_to_page(REPLY_TARGET, report)


def report_history(path: str) -> None:
    """Reply with the cells that this kernel has run, except those of the installed lesson."""
    history = getattr(getattr(get_ipython(), "history_manager", None), "input_hist_raw", [])
    installed = {source.strip() for source in list_installed_cells(path)}
    sources = {source.strip() for source in history} - installed - {""}
    send_to_page(REPLY_TARGET, {"sources": sorted(sources)})
