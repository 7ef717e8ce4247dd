"""Run a lesson's cells without a learner, and record the inputs that each one applies."""

from __future__ import annotations

import atexit
import os
import re
import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Any
from unittest.mock import patch

from IPython.core.getipython import get_ipython
from IPython.core.interactiveshell import InteractiveShell
from IPython.utils.capture import capture_output
from traitlets.config import Config

from hasim.course.checkpoints import RecordedCell
from hasim.lab import kernel
from hasim.session import Session


class RecordingError(ValueError):
    """A notebook cannot be recorded. The message says what to change."""


class _HeadlessShell(InteractiveShell):
    def enable_gui(self, gui: object = None) -> None:
        """Do nothing, so that ``%matplotlib inline`` works without an event loop."""


@contextmanager
def open_shell() -> Iterator[Any]:
    """Yield a temporary IPython shell in which lessons run unattended and save nothing."""
    if get_ipython() is not None:
        raise RecordingError("a notebook cannot be recorded from IPython; run the command in a terminal")
    settings = {"HASIM_PREDICT": "off", "HASIM_AUTOSAVE": "off", "MPLBACKEND": "agg"}
    main = sys.modules["__main__"]  # IPython replaces it with the namespace of the cells.
    with patch.dict(os.environ, settings), patch.multiple(kernel.CURRENT, session=None, view=None, lesson=None):
        shell: Any = _HeadlessShell.instance(config=Config(HistoryManager={"enabled": False}))
        try:
            yield shell
        finally:
            shell.cleanup()
            atexit.unregister(shell.atexit_operations)
            _HeadlessShell.clear_instance()
            sys.modules["__main__"] = main


def record_cells(cells: Iterable[tuple[str, str]]) -> list[RecordedCell]:
    """Run (id, source) pairs in order, and return the cells from the one that defines ``session`` onward."""
    recorded: list[RecordedCell] = []
    previous: Session | None = None
    lesson_view = None
    with open_shell() as shell:
        for cell_id, source in cells:
            before = previous.history if previous else ()
            if lesson_view is not None:
                kernel.activate(lesson_view)
            with capture_output():
                result = shell.run_cell(re.sub(r"\A\s*%%predict.*\n", "", source), silent=True)
            if error := result.error_before_exec or result.error_in_exec:
                raise RecordingError(f"cell {cell_id} raises {type(error).__name__}: {error}\n{source}")
            session, view = shell.user_ns.get("session"), kernel.CURRENT.view
            if not isinstance(session, Session) or kernel.CURRENT.lesson is None or view is None:
                continue
            if session is not previous:
                if view.controller.session is not session:
                    raise RecordingError(f"cell {cell_id} assigns `session`; use switch_cluster() to change clusters")
                header = {key: value for key, value in session.header.items() if key != "lang"}
                inputs = [step.input.to_json() for step in session.history]
                recorded.append(RecordedCell(cell_id, source, [*inputs], header, view.title))
                previous, lesson_view = session, view
            elif session.history[: len(before)] != before:
                raise RecordingError(f"cell {cell_id} undoes an earlier cell; use session.fork() to try something out")
            else:
                inputs = [step.input.to_json() for step in session.history[len(before) :]]
                recorded.append(RecordedCell(cell_id, source, [*inputs], has_own_board=view is not lesson_view))
    if not recorded:
        raise RecordingError("no cell starts a lesson; add `session, board = start_lesson(...)` to the first cell")
    return recorded
