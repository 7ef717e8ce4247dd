"""The functions that the JupyterLab extension calls in the kernel. See ``frontend/src/extension/connection.ts``.

The page sends only two fixed pieces of code, which call `handle_call` and `open_cell`. Everything that comes from the
notebook arrives as data, in the metadata of the request.
"""

import json
import os
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any, Final, TypedDict

import ipywidgets as widgets
from IPython.core.getipython import get_ipython

from hasim.course.lessons.cell_kinds import CellKind, classify_data_cell
from hasim.course.lessons.cell_parser import SHELL_MAGICS, split_magic
from hasim.course.lessons.notebooks import (
    back_up_notebook,
    back_up_sources,
    list_installed_cells,
    merge_installed_lesson,
)
from hasim.course.lessons.updates import Notebook
from hasim.lab import import_path, kernel
from hasim.lab.autosave_folder import get_notebook_folder
from hasim.lab.dock import DOCK
from hasim.lab.lesson.cell_opener import open_lesson_cell
from hasim.lab.lesson.follower import LessonFollower, register_cell_hook
from hasim.lab.magics.predict import predict, restore_outputs, run_pending_cell
from hasim.lab.magics.registration import register_magics
from hasim.lab.magics.shell import run_shell_magic
from hasim.lab.notebook import OPEN_CELL_PREFIX, PAGE, get_cell_text, get_request_metadata, send_to_page
from hasim.lab.record import RECORD
from hasim.lab.removed_work import RemovedWork
from hasim.lab.widgets.static_copy import LIVE_WIDGETS

REPLY_TARGET: Final = "hasim.reply"
_notebook_parts: list[str] = []


class KernelReport(TypedDict):
    """What the kernel can open without executing it, and what it still has from an earlier page."""

    kinds: list[CellKind | None]
    """The kind of each code cell that the page has sent, or None for a cell that only the user can run."""
    has_boards: bool
    copies: dict[str, str]
    """The HTML of each static copy, by display ID."""


def handle_call() -> None:
    """Call the function that the request names, with the arguments that it has as JSON."""
    shell: Any = get_ipython()
    has_run_cells = shell.execution_count > 1
    if not has_run_cells:  # Otherwise, the user's code may already depend on modules in the folder.
        import_path.load_ipython_extension(shell)
    name, arguments = json.loads(get_request_metadata()["hasim_call"])
    _FUNCTIONS[name](*arguments)


def open_cell() -> object:
    """Do what the cell of the request would do, by reading its text as data. Return the value to display."""
    text = get_cell_text(OPEN_CELL_PREFIX)
    magic = split_magic(text)
    if magic and magic.name == "predict":
        predict(magic.line, magic.body)
    elif magic and magic.name in SHELL_MAGICS:
        run_shell_magic(magic)
    else:
        return open_lesson_cell(text)
    return None


def connect(
    saved_json: str,
    notebook_path: str = "",
    service: str = "",
    server_url: str = "",
    pages: Sequence[str] = (),
    unsaved_json: str = "",
) -> None:
    """Adopt the notebook's record, let a lesson continue from any cell, and send the state to the page."""
    if notebook_path:  # Jupyter Server sets this variable, which names the autosave files, but JupyterLite does not.
        os.environ.setdefault("JPY_SESSION_NAME", notebook_path)
    PAGE.has_extension = True
    PAGE.service, PAGE.server_url = service, server_url
    register_magics()
    register_cell_hook()
    restore_outputs()
    RECORD.connect(saved_json, pages, unsaved_json)
    DOCK.send_state()


def mark_saved(version: object) -> None:
    """Note which version of the record the notebook's file now has."""
    RECORD.mark_saved(version)


def set_browser_records(records: list[object]) -> None:
    """Note the records of the copies that the browser has of the notebooks in this folder, for the course index."""
    PAGE.browser_records = records


def switch_to_backup(file: str) -> None:
    """Continue from the backup that the page's notice names."""
    RECORD.switch_to_backup(file)


def dismiss_backup(file: str) -> None:
    """Stop announcing the backup that the page's notice names."""
    RECORD.dismiss_backup(file)


def update_lesson(path: str, saved: Notebook) -> None:
    """Reply with a notebook, merged with the installed version of the lesson. See ``updates.ts``."""
    folder, file_name = get_notebook_folder(), Path(path).name
    merge = merge_installed_lesson(folder, saved)
    if merge is None:
        return
    update = merge.notebook | {"backup": back_up_sources(folder, Path(file_name), merge)}
    if update["cells"] == saved["cells"]:
        update["cells"] = None  # This tells the page that its cells are up to date.
    send_to_page(REPLY_TARGET, update)


def receive_notebook_part(offset: int, part: str) -> None:
    """Collect a notebook for the next call. With its outputs, it can be larger than a server lets a message be."""
    if offset == 0:
        _notebook_parts.clear()
    _notebook_parts.append(part)


def _take_notebook() -> str:
    """Return the notebook that the page has just sent. Raise ValueError if a part is missing."""
    text = "".join(_notebook_parts)
    _notebook_parts.clear()
    json.loads(text)
    return text


def keep_replaced_notebook(relative_path: str) -> None:
    """Back up a notebook that the page has sent and is about to replace, and reply with the name of the copy."""
    path = get_notebook_folder() / relative_path
    backup = back_up_notebook(path.parent, Path(path.name), _take_notebook().encode())
    send_to_page(REPLY_TARGET, {"backup": backup.as_posix()})


def remove_work(file_name: str, is_displaced: bool) -> None:
    """Back up the notebook that the page has sent, forget its work, take its Boards away, and `report_removal`."""
    removed = RemovedWork(file_name)
    removed.keep(_take_notebook(), is_displaced=is_displaced)
    removed.delete_autosaves()
    for view in tuple(kernel.VIEWS):
        DOCK.remove(view)
    RECORD.remove_work()
    report_removal(file_name)


def report_removal(file_name: str) -> None:
    """Reply whether a notebook has removed work."""
    send_to_page(REPLY_TARGET, RemovedWork(file_name).report())


def dismiss_removal(file_name: str) -> None:
    """Stop announcing that a notebook's work was removed."""
    RemovedWork(file_name).mark_read()


def read_removal(file_name: str) -> None:
    """Reply with the number and the notebook of the removal to restore next."""
    number, text = RemovedWork(file_name).read_last()
    send_to_page(REPLY_TARGET, {"number": number, "text": text})


def restore_autosaves(file_name: str, number: int) -> None:
    """Put back the autosave files of a removal, and `report_removal`."""
    RemovedWork(file_name).restore_autosaves(number)
    report_removal(file_name)


def discard_removal(file_name: str, number: int) -> None:
    """Delete a removal that the page has restored and saved, and `report_removal`."""
    RemovedWork(file_name).discard(number)
    report_removal(file_name)


def choose_board(key: str) -> None:
    """Activate the Board whose tab was clicked."""
    for view in tuple(kernel.VIEWS):
        if view.name == key:
            DOCK.activate(view)


def reopen_board(cell_id: str) -> None:
    """Bring back the Board that a Python cell of the lesson has opened."""
    if isinstance(kernel.CURRENT.lesson, LessonFollower):
        kernel.CURRENT.lesson.reopen_board(cell_id)


def finish_resuming(cell_id: str) -> None:
    """Activate the Board of a cell, which was in front when the notebook was left."""
    for view in tuple(kernel.VIEWS):
        if view.cell_id == cell_id:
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


def report_state(texts: list[str]) -> None:
    """Reply with what the page needs in order to start or resume a notebook that has these code cells."""
    report: KernelReport = {
        "kinds": [classify_data_cell(text) for text in texts],
        "has_boards": kernel.has_opened_board(),
        "copies": {copy.display_id: copy.render() for copy in LIVE_WIDGETS.values()},
    }
    send_to_page(REPLY_TARGET, report)


def report_history(path: str) -> None:
    """Reply whether this kernel has run Python code that did not come with the installed lesson."""
    history = getattr(getattr(get_ipython(), "history_manager", None), "input_hist_raw", [])
    installed = {source.strip() for source in list_installed_cells(path)}
    sources = {source.strip() for source in history if not source.startswith(OPEN_CELL_PREFIX)} - installed - {""}
    send_to_page(REPLY_TARGET, {"has_own_code": not all(map(classify_data_cell, sources))})


_FUNCTIONS: Final[dict[str, Callable[..., None]]] = {
    function.__name__: function
    for function in (
        choose_board,
        connect,
        discard_removal,
        dismiss_backup,
        dismiss_removal,
        finish_resuming,
        follow_text,
        keep_replaced_notebook,
        mark_saved,
        read_removal,
        receive_notebook_part,
        remove_work,
        reopen_board,
        report_history,
        report_removal,
        report_state,
        resend_widgets,
        restore_autosaves,
        set_browser_records,
        skip_card,
        switch_to_backup,
        update_lesson,
    )
}
