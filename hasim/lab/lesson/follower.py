"""Start each cell of a lesson from its checkpoint, and keep the learner's experiments as branches."""

from __future__ import annotations

import asyncio
import builtins
import os
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from copy import copy
from functools import cache, partial
from html import escape
from itertools import count
from pathlib import Path
from symtable import symtable
from typing import Any, Final
from weakref import WeakValueDictionary

import ipywidgets as widgets
from IPython.core.getipython import get_ipython
from IPython.utils.capture import capture_output

from hasim.course.checkpoints import (
    FOLDER,
    SUFFIX,
    Checkpoints,
    RecordedCell,
    hash_configuration,
    parse_cells,
    summarize_status,
)
from hasim.course.lessons import CELL_FUNCTIONS, Lesson, list_own_lessons
from hasim.course.notebooks import detect_command_language
from hasim.host_files import read_text
from hasim.i18n import translate
from hasim.lab import kernel
from hasim.lab.autosave_folder import get_notebook_folder
from hasim.lab.board import Board
from hasim.lab.board_view import BoardView
from hasim.lab.dock import DOCK
from hasim.lab.model.controller import BoardController
from hasim.lab.notebook import CELL, get_cell_id, impersonate_cell, rebind_variables
from hasim.lab.widgets.base import create_button
from hasim.lab.widgets.static_copy import StaticCopy
from hasim.lab.widgets.toolbar import NOTE_STYLE
from hasim.plotting.rendering import RENDER_LOCK
from hasim.replay.autosave_journal import ACCEPTED_KEY, OPEN_STEP_KEY, has_same_start
from hasim.session import Session, SessionError

IDLE_DELAY_SECONDS: Final = 1.5
"""The time after a cell at which the remaining checkpoints start to be computed."""
IDLE_INTERVAL_SECONDS: Final = 0.02


class LessonFollower:
    """The clusters of the open lesson, and the cell that the learner has reached.

    Cells are recognized by id and source, or by source alone if the front end sends no ids. Without `cells`, every cell
    runs on the cluster as it is. So does every cell of a project, whose cluster is the learner's solution to a task.
    """

    def __init__(self, lesson: Lesson, cells: Sequence[RecordedCell], lang: str, tools: str) -> None:
        self._lesson, self._lang, self._tools = lesson, lang, tools
        self._uses_ids = bool(cells) and get_cell_id() == cells[0].id
        inputs = getattr(getattr(get_ipython(), "history_manager", None), "input_hist_raw", [""])
        # Another notebook can borrow a lesson's cluster, and its cells may look like the lesson's.
        is_lesson = self._uses_ids or (bool(cells) and inputs[-1].strip() == cells[0].source.strip())
        self._cells = cells if is_lesson else ()
        self.is_project = is_lesson and "exercise" in cells[0].header
        self._boards: dict[int, Board] = {}
        """The Board of each cluster, by the index of the cell that opens it."""
        self._checkpoints: dict[int, Checkpoints] = {}
        self._owners: WeakValueDictionary[str, BoardView] = WeakValueDictionary()
        """The Board on which each added cell first ran, by cell id."""
        self._last_index = 0
        self._accepted_status: object = None
        """The status that the last correct answer has led to. Any other status is the result of an experiment."""
        self._running_index: int | None = 0 if is_lesson else None
        self.on_leave: Callable[[], None] | None = None
        """Called once when the learner leaves the open "Your turn" step."""
        self.on_skip: Callable[[], None] | None = None
        """Applies the solution of the open step."""
        self._timer: asyncio.TimerHandle | None = None

    def open_board(self, session: Session, title: str) -> Board:
        """Create the Board of a cluster that the running cell starts."""
        index = self._running_index
        if index is None or not self._cells[index].header:
            return self._create_board(session, title)
        board = self._boards[index] = self._create_board(session, title)
        if index and not DOCK.resuming:  # The lesson text assumes a new cluster, so reset the autosaved state.
            self._restore(index, index + 1, index + 1)
        self.schedule_checkpoints()
        return board

    def _create_board(self, session: Session, title: str) -> Board:
        board = Board(session, title=title)
        controller = board.controller
        controller.tools, controller.pause_seconds = self._tools, self._lesson.pause_seconds
        controller.plots_votes = self._lesson.plots_votes
        controller.observe(lambda change: rebind_variables(change["old"], change["new"]), "session")
        if autosave := controller.autosave:
            autosave.resume_quietly()
            controller.refresh()
        return board

    def enter_cell(self, source: str) -> None:
        """Select the cluster of the cell that is about to run and, unless it was edited, return to its checkpoint."""
        cell_id = get_cell_id()
        index = self._find_cell(cell_id, source)
        is_unedited = index is not None and self._cells[index].source.strip() == source.strip()
        self._running_index = index if is_unedited else None
        if index is not None:
            if is_unedited:
                self.leave_step()
            self._last_index = index
            if self._lesson.folder is None:  # Never run code from a file that came with a notebook.
                self.define_names(index)
            self._prepare(index, is_unedited and not self.is_project, may_ask=True)
            session = kernel.CURRENT.session
            if is_unedited and index and session and self.find_step_start(session, index) is None:
                self.mark_step(session, None)
        elif self._uses_ids and cell_id and source.lstrip().startswith("%%") and kernel.CURRENT.view:
            DOCK.activate(self._owners.setdefault(cell_id, kernel.CURRENT.view))
        self.schedule_checkpoints()

    def mark_step(self, session: Session, start: int | None) -> None:
        """Save where the running step starts in the history, or with None, that no step is unfinished."""
        index = None if start is None or self.is_project else self._running_index
        mark = None if index is None else [self._cells[index].id, start]
        if mark != session.header.get(OPEN_STEP_KEY):
            session.set_metadata(OPEN_STEP_KEY, mark)

    def find_step_start(self, session: Session, index: int | None = None) -> int | None:
        """Return where the step of a cell (by default, the running one) started, if it is unfinished."""
        index = index or self._running_index
        match session.header.get(OPEN_STEP_KEY):
            case [cell_id, int(start)] if index and cell_id == self._cells[index].id:
                return start if 0 <= start < len(session.history) else None
        return None

    def can_wait(self, question_id: str) -> bool:
        """Return whether a question can stay open, because the running cell is an earlier or an added one."""
        ids = [cell.id for cell in self._cells]
        return self._uses_ids and question_id in ids and get_cell_id() not in ids[ids.index(question_id) :] + ids[:1]

    def skip_step(self) -> None:
        """Close the open step and, except in a project, apply its solution, which the following text assumes."""
        if self.on_skip is not None and not self.is_project:
            self.on_skip()
        self.leave_step()

    def leave_step(self) -> None:
        """Close the open "Your turn" step, so that it does not take credit for later cells."""
        callback, self.on_leave, self.on_skip = self.on_leave, None, None
        if callback is not None:
            callback()

    def bind_step(self) -> tuple[Callable[[Session], None], Callable[[], Session | None]]:
        """Return two functions for the running step: one accepts a solution, and one returns the checkpoint, if any."""
        index = self._running_index
        if index is None or not self._cells[index].uses_lesson_cluster:
            return lambda _: None, lambda: None
        opening = self._find_opening(index)
        start, end = self._count_inputs(opening, index), self._count_inputs(opening, index + 1)
        return partial(self._accept, opening, end), lambda: self._get_checkpoints(opening).get(start)

    def _accept(self, opening: int, position: int, session: Session) -> None:
        self._accepted_status = summarize_status(session.world)
        accepted, digest = self._get_accepted(opening), hash_configuration(session.world)
        if accepted.get(str(position)) != digest:
            self._boards[opening].session.set_metadata(ACCEPTED_KEY, accepted | {str(position): digest})

    def _get_accepted(self, opening: int) -> dict[str, str]:
        accepted = self._boards[opening].session.header.get(ACCEPTED_KEY)
        return accepted if isinstance(accepted, dict) else {}

    def _find_opening(self, index: int) -> int:
        return max(other for other in range(index) if self._cells[other].header)

    def _count_inputs(self, opening: int, stop: int) -> int:
        return sum(len(cell.inputs) for cell in self._cells[opening:stop])

    def bind_cell(self) -> Callable[[], None]:
        """Return a function that prepares the cluster for the running cell again, for work that waits for a click."""
        if self._running_index is not None:
            return partial(self._prepare, self._running_index, True)
        return partial(DOCK.activate, kernel.CURRENT.view) if kernel.CURRENT.view else lambda: None

    def _find_cell(self, cell_id: str, source: str) -> int | None:
        if self._uses_ids:
            return next((index for index, cell in enumerate(self._cells) if cell.id == cell_id), None)
        matches = [index for index, cell in enumerate(self._cells) if cell.source.strip() == source.strip()]
        if self._last_index + 1 in matches:
            return self._last_index + 1
        return matches[0] if len(matches) == 1 else None

    def _prepare(self, index: int, restore: bool, *, may_ask: bool = False) -> None:
        if not self._cells[index].uses_lesson_cluster:
            return
        opening = self._find_opening(index)
        if opening not in self._boards:
            cell = self._cells[opening]
            with impersonate_cell(cell.id if self._uses_ids else ""):
                self._boards[opening] = self._create_board(self._create_session(opening), cell.title)
        board = self._boards[opening]
        DOCK.add(board.view)
        kernel.activate(board.view)
        restore = restore and self.find_step_start(board.session, index) is None
        if restore and not self._can_keep_cluster(opening, index, may_ask=may_ask):
            self._restore(opening, index, index + 1)
        _get_namespace().update(session=board.session, board=board)

    def _create_session(self, opening: int) -> Session:
        session = Session.from_header({**self._cells[opening].header, "lang": self._lang})
        for data in self._cells[opening].inputs:
            session.apply(data)
        return session

    def _get_checkpoints(self, opening: int) -> Checkpoints:
        if opening not in self._checkpoints:
            cells, board = self._cells, self._boards.get(opening)
            end = next((index for index in range(opening + 1, len(cells)) if cells[index].header), len(cells))
            is_usable = board is not None and has_same_start(board.session.header, cells[opening].header)
            session = board.session if board and is_usable else self._create_session(opening)
            inputs = (data for cell in cells[opening:end] for data in cell.inputs)
            self._checkpoints[opening] = Checkpoints(session, inputs)
        return self._checkpoints[opening]

    def _is_accepted(self, opening: int, position: int) -> bool:
        accepted = self._get_accepted(opening).get(str(position))
        return accepted is not None and accepted == hash_configuration(self._boards[opening].session.world)

    def _can_keep_cluster(self, opening: int, index: int, *, may_ask: bool) -> bool:
        """Return whether a cell works on a cluster whose configuration may differ from that of the sample solutions."""
        from hasim.lab.magics import predict  # The set-up cell does not need it.

        session, source = self._boards[opening].session, self._cells[index].source.lstrip()
        start, end = self._count_inputs(opening, index), self._count_inputs(opening, index + 1)
        is_question, checkpoints = source.startswith("%%predict"), self._get_checkpoints(opening)
        if os.environ.get(predict.PREDICT_ENV_VAR) == "off":
            may_ask = False
        if not has_same_start(session.header, self._cells[opening].header):
            return False
        if not self._is_accepted(opening, start):
            # A question is checked again when it is answered.
            return may_ask and is_question and checkpoints.can_continue(session, start, start)
        if may_ask and (is_question or source.startswith("your_turn(")):  # The cell applies no input by itself.
            return checkpoints.try_inputs(session, start, start) is not None
        if (trial := checkpoints.try_inputs(session, start, end)) is None:
            return False
        if is_question:
            question = predict.parse_question(source.splitlines()[0].removeprefix("%%predict"), self._lang)
            expected = predict.list_correct_choices(question, checkpoints.get(start), checkpoints.get(end))
            if predict.list_correct_choices(question, session, trial) != expected:
                return False
        self._accept(opening, end, trial)
        return True

    def _restore(self, opening: int, first: int, stop: int) -> None:
        """Return a cluster to the state before the cell `first`, unless the cells up to `stop` work on it as it is."""
        board, checkpoints = self._boards[opening], self._get_checkpoints(opening)
        controller = board.controller
        start, end = self._count_inputs(opening, first), self._count_inputs(opening, stop)
        if not has_same_start(board.session.header, self._cells[opening].header):  # The learner has opened a file.
            board.open(checkpoints.get(start))
            self._show_notice(board, "")
            return
        if checkpoints.can_continue(board.session, start, end):
            return
        is_unchanged = self._accepted_status == summarize_status(board.session.world)
        follows_solution = is_unchanged and self._is_accepted(opening, start)
        main, experiment = translate("panel.history.main_branch", self._lang), ""
        if controller.branches.name != main and main in controller.branches.names:
            experiment = controller.branches.name
            controller.switch_branch(main)
        session = board.session
        has_only_waited = checkpoints.find_position(session) == checkpoints.count_commands(start)
        if not (experiment and checkpoints.can_continue(session, start, end)):
            if checkpoints.find_position(session, with_undone=True) is None:
                name = keep_experiment(controller)
                experiment = experiment or name
            board.view.animator.forget()
            controller.restore(checkpoints.get(start))
        if experiment or not has_only_waited:
            self._show_notice(board, experiment, follows_solution=follows_solution)

    def _show_notice(self, board: Board, experiment: str, *, follows_solution: bool = False) -> None:
        def reopen() -> None:
            DOCK.activate(board.view)
            if experiment in board.controller.branches.names:
                board.controller.switch_branch(experiment)

        kept = "lesson.restored.solved" if follows_solution else "lesson.restored.kept"
        text = translate(kept if experiment else "lesson.restored", self._lang)
        html = (
            f'<div class="hasim-checkpoint" role="status" lang="{self._lang}" style="{NOTE_STYLE}">{escape(text)}</div>'
        )
        parts: list[widgets.Widget] = [widgets.HTML(html)]
        if experiment:
            button = create_button(translate("lesson.reopen", self._lang), reopen, icon="code-fork", tip=experiment)
            parts.append(button.add_class("hasim-reopen-experiment"))
        static_copy = StaticCopy()
        static_copy.update(html)
        static_copy.display(widgets.HBox(parts, layout={"flex_flow": "row wrap", "align_items": "center"}))

    def define_names(self, index: int) -> None:
        """Run the skipped cells that define variables for a cell, if they change no cluster."""
        namespace = _get_namespace()
        defined, used = _list_names(self._cells[index].source)
        for earlier in reversed(range(index)):
            cell = self._cells[earlier]
            missing = used - defined - namespace.keys() - vars(builtins).keys()
            if missing and cell.uses_lesson_cluster and not cell.inputs and missing & _list_names(cell.source)[0]:
                self.define_names(earlier)
                _run_quietly(cell)

    def schedule_checkpoints(self, delay_seconds: float = IDLE_DELAY_SECONDS) -> None:
        """Compute the remaining checkpoints while the kernel is idle, so that skipping ahead is fast."""
        if self._timer is not None:
            self._timer.cancel()
        with suppress(RuntimeError):  # There is no event loop.
            self._timer = asyncio.get_running_loop().call_later(delay_seconds, self._on_idle)

    def _on_idle(self) -> None:
        with RENDER_LOCK:  # Keeps a cell from starting in the kernel's other thread.
            if kernel.CURRENT.lesson is self and (CELL.is_running or self.compute_checkpoint()):
                self.schedule_checkpoints(IDLE_DELAY_SECONDS if CELL.is_running else IDLE_INTERVAL_SECONDS)

    def compute_checkpoint(self) -> bool:
        """Compute one more state of the lesson, and return False if all of them are known."""
        return any(self._get_checkpoints(index).advance() for index, cell in enumerate(self._cells) if cell.header)


def keep_experiment(controller: BoardController) -> str:
    """Keep a copy of the current session as a new branch, and return its name."""
    names = (translate("lesson.experiment", controller.lang, number=number) for number in count(1))
    name = next(name for name in names if name not in controller.branches.names)
    controller.keep_branch(name, copy(controller.session))
    return name


def register_cell_hook() -> None:
    """Follow the cells of the running IPython shell, if there is one."""
    shell: Any = get_ipython()
    if shell is not None and _on_cell_start not in shell.events.callbacks["pre_run_cell"]:
        shell.events.register("pre_run_cell", _on_cell_start)


def _on_cell_start(info: Any) -> None:
    if not info.store_history:  # A magic or an extension runs this code, and not the learner.
        return
    if predict := sys.modules.get("hasim.lab.magics.predict"):
        predict.run_pending_cell(info)  # An unanswered prediction comes before this cell.
    with RENDER_LOCK:
        if kernel.CURRENT.session is None:
            _resume_lesson(info.raw_cell)
        if isinstance(kernel.CURRENT.lesson, LessonFollower):
            kernel.CURRENT.lesson.enter_cell(info.raw_cell)


def _resume_lesson(source: str) -> None:
    """Run the set-up cell of the lesson that the running cell belongs to, if there is one."""
    if not (cell_id := get_cell_id()):
        return
    key = cell_id, source.strip()
    lessons = _index_builtin_cells(detect_command_language()).get(key, {}) | dict(_find_own_setup_cells(key))
    notebook = Path(os.environ.get("JPY_SESSION_NAME", "")).stem
    if notebook in lessons or len(lessons) == 1:
        _run_quietly(lessons.get(notebook) or next(iter(lessons.values())))


def _find_own_setup_cells(key: tuple[str, str]) -> Iterator[tuple[str, RecordedCell]]:
    """Yield the name and the set-up cell of each instructor's notebook that has a cell with this id and source."""
    for lesson in list_own_lessons(get_notebook_folder()):
        with suppress(OSError, SessionError):
            for edition in lesson.editions:
                setup, *cells = parse_cells(read_text(str(lesson.get_checkpoints_path(edition.tools))))
                if any((cell.id, cell.source.strip()) == key for cell in cells):
                    source = lesson.format_setup_cell(edition, CELL_FUNCTIONS)  # The recorded code is untrusted.
                    yield lesson.get_notebook_name(edition), RecordedCell(setup.id, source)


@cache
def _index_builtin_cells(tools: str) -> dict[tuple[str, str], dict[str, RecordedCell]]:
    """Map the id and source of each cell to the set-up cells of the lessons that contain it, by lesson name."""
    index: dict[tuple[str, str], dict[str, RecordedCell]] = {}
    for path in FOLDER.glob(f"*.{tools}{SUFFIX}"):
        setup, *cells = parse_cells(read_text(str(path)))
        for cell in cells:
            index.setdefault((cell.id, cell.source.strip()), {})[path.name.partition(".")[0]] = setup
    return index


def _run_quietly(cell: RecordedCell) -> None:
    with impersonate_cell(cell.id), capture_output():
        exec(cell.source, _get_namespace())


def _get_namespace() -> dict[str, Any]:
    return getattr(get_ipython(), "user_ns", {})


def _list_names(source: str) -> tuple[set[str], set[str]]:
    """Return the global names that a cell defines and those that it uses. A cell with magics has none."""
    try:
        symbols = symtable(source, "cell", "exec").get_symbols()
    except SyntaxError:
        return set(), set()
    defined = {symbol.get_name() for symbol in symbols if symbol.is_assigned() or symbol.is_imported()}
    return defined, {symbol.get_name() for symbol in symbols if symbol.is_referenced()}
