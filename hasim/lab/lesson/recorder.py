"""Run a lesson's cells without a learner, and record the inputs that each one applies."""

import atexit
import os
import re
import sys
import traceback
from collections.abc import Generator, Iterator, Sequence
from contextlib import chdir, contextmanager
from typing import Any
from unittest.mock import patch

from IPython.core.error import UsageError
from IPython.core.getipython import get_ipython
from IPython.core.interactiveshell import InteractiveShell
from IPython.utils.capture import capture_output
from traitlets.config import Config

from hasim.course.errors import ExerciseError, TableError
from hasim.course.lessons.checkpoints import RecordedCell
from hasim.course.lessons.compiled import Edition, Lesson
from hasim.course.lessons.notebooks import OPEN_NOTEBOOK
from hasim.course.lessons.registry import isolate_registry, register_activities
from hasim.course.lessons.setup_errors import list_causes
from hasim.lab import kernel
from hasim.lab.lesson.course import open_lesson
from hasim.lab.magics.predict import check_actions, check_names, parse_question
from hasim.session import Session, SessionError, VerbError


class RecordingError(ExerciseError):
    """A cell cannot be recorded. The message says what to change."""


class _HeadlessShell(InteractiveShell):
    def enable_gui(self, gui: object = None) -> None:
        """Do nothing, so that ``%matplotlib inline`` works without an event loop."""


@contextmanager
def open_shell() -> Iterator[Any]:
    """Yield a temporary IPython shell in which lessons run unattended and save nothing."""
    if get_ipython() is not None:
        raise RecordingError("a lesson cannot be built from IPython; run the command in a terminal")
    settings = {"HASIM_PREDICT": "off", "HASIM_AUTOSAVE": "off", "MPLBACKEND": "agg"}
    main = sys.modules["__main__"]  # IPython replaces it with the namespace of the cells.
    with (
        patch.dict(os.environ, settings),
        patch.multiple(kernel.CURRENT, session=None, view=None, lesson=None),
        patch.object(OPEN_NOTEBOOK, "edition", None),
        isolate_registry(),
    ):
        shell: Any = _HeadlessShell.instance(config=Config(HistoryManager={"enabled": False}))
        try:
            yield shell
        finally:
            shell.cleanup()
            atexit.unregister(shell.atexit_operations)
            _HeadlessShell.clear_instance()
            sys.modules["__main__"] = main


def record_cells(
    lesson: Lesson, edition: Edition, cells: Sequence[tuple[str, str]]
) -> Generator[tuple[RecordedCell, Session]]:
    """Run (id, source) pairs, starting with the set-up cell. Yield the recording and the cluster after each."""
    with chdir(lesson.folder or "."), open_shell() as shell:
        register_activities(lesson.activities)
        # `start_lesson` would read the files that are being built, so run only the imports of the set-up cell.
        with capture_output():
            board = open_lesson(lesson, edition, has_checkpoints=False)
        session, view = board.session, board.view
        shell.push({"session": session, "board": board})
        setup_id, setup_source = cells[0]
        # For example: from hasim.lab import start_lesson; session, board = start_lesson(1)
        imports, _, _ = setup_source.partition(";")
        _run_cell(shell, imports, session)
        yield _record_opening(setup_id, setup_source, session, view.title), session
        for cell_id, source in cells[1:]:
            before = session.history
            kernel.activate(view)
            _run_cell(shell, source, session)
            active = kernel.CURRENT.view or view
            if shell.user_ns.get("session") is not session:
                # The cell has changed clusters. `switch_cluster` also activates the Board of the new session.
                session, view = active.controller.session, active
                if shell.user_ns.get("session") is not session:
                    raise RecordingError("this cell assigns `session`; use switch_cluster() to change clusters")
                yield _record_opening(cell_id, source, session, view.title), session
            elif session.history[: len(before)] != before:
                raise RecordingError("this cell undoes an earlier cell; use session.fork() to try something out")
            else:
                inputs = [step.input.to_json() for step in session.history[len(before) :]]
                yield RecordedCell(cell_id, source, [*inputs], has_own_board=active is not view), session


def _record_opening(cell_id: str, source: str, session: Session, title: str) -> RecordedCell:
    header = {key: value for key, value in session.replay.header.items() if key != "lang"}
    return RecordedCell(cell_id, source, [step.input.to_json() for step in session.history], header, title)


def _run_cell(shell: Any, source: str, session: Session) -> None:
    """Run a cell without showing its output. Raises TableError with a message for the author if it fails."""
    # Validate and remove a first line such as "%%predict where httpd", because the magic would swallow errors.
    if question := re.match(r"\s*%%predict(.*)\n", source):
        source = source[question.end() :]
        try:
            check_actions(source, session.lang)
            check_names(parse_question(question[1], session.lang), session, source)
        except (ValueError, UsageError) as error:
            raise TableError((), str(error).replace("%%predict", ":predict:"), question[0].strip()) from error
    try:
        with capture_output():
            shell.run_cell(source, silent=True).raise_error()
    except Exception as error:
        is_explained = isinstance(error, ExerciseError | SessionError | UsageError)
        reason = str(error) if is_explained else f"this cell raises {type(error).__name__}: {error}"
        causes = list_causes(session) if isinstance(error, VerbError) else []
        quote = "" if source.startswith("%%") else _find_failed_line(error)
        raise TableError((), "\n".join([reason, *causes]), quote) from error


def _find_failed_line(error: Exception) -> str:
    """Return the line of the cell that raised an error."""
    if isinstance(error, SyntaxError):
        return error.text or ""
    frames = traceback.extract_tb(error.__traceback__)
    return next((frame.line or "" for frame in frames if frame.name == "<module>"), "")
