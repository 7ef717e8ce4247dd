"""Start each cell of a lesson from its checkpoint, and keep the learner's experiments as branches."""

import asyncio
import os
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from copy import copy
from functools import cache, partial
from html import escape
from itertools import count
from pathlib import Path
from typing import Any, Final, NamedTuple, Protocol

import ipywidgets as widgets
from IPython.core.getipython import get_ipython
from IPython.utils.capture import capture_output

from hasim.course.lessons.cell_kinds import CARD_KINDS, classify_cell
from hasim.course.lessons.checkpoints import (
    FOLDER,
    SUFFIX,
    RecordedCell,
    parse_cells,
)
from hasim.course.lessons.compiled import CELL_FUNCTIONS, Lesson, list_own_lessons
from hasim.course.lessons.continuation import ClusterProgress, Credit, Entry, Keep, Reset
from hasim.course.lessons.notebooks import detect_command_language
from hasim.host_files import read_saved
from hasim.i18n import translate
from hasim.lab import kernel
from hasim.lab.autosave_folder import get_notebook_folder
from hasim.lab.board import Board
from hasim.lab.board_view import BoardView
from hasim.lab.dock import DOCK
from hasim.lab.lesson.cell_opener import open_lesson_cell
from hasim.lab.model.controller import BoardController
from hasim.lab.notebook import (
    CELL,
    display_output,
    get_cell_id,
    get_cell_text,
    get_namespace,
    impersonate_cell,
    is_unattended,
    is_unrequested,
    rebind_variables,
)
from hasim.lab.record import RECORD
from hasim.lab.widgets.base import create_button
from hasim.lab.widgets.static_copy import StaticCopy
from hasim.lab.widgets.toolbar import NOTE_STYLE
from hasim.plotting.rendering import RENDER_LOCK
from hasim.replay.files.autosave_journal import OPEN_STEP_KEY, has_same_start
from hasim.session import Session, SessionError

IDLE_DELAY_SECONDS: Final = 1.5
"""The time after a cell at which the remaining checkpoints start to be computed."""
IDLE_INTERVAL_SECONDS: Final = 0.02


class OpenStep(Protocol):
    """A "Your turn" step that is open, or done with a warning that the learner can still resolve."""

    def pause(self) -> None:
        """Stop watching the cluster, which an earlier cell is about to use."""

    def resume_if_unchanged(self) -> None:
        """Watch the cluster again if the earlier cell has left it as the step needs it."""

    def skip(self) -> None:
        """Apply the solution."""

    def close(self) -> None:
        """Stop watching the cluster, so that the step does not take credit for later cells."""


class _StepMark(NamedTuple):
    """The position in the history at which an unfinished step starts, and the number of hints that it shows."""

    start: int
    hint_count: int


class LessonFollower:
    """The clusters of the open lesson, and the cell that the learner has reached.

    Cells are recognized by id and source, or by source alone if the front end sends no ids. Without `cells`, every cell
    runs on the cluster as it is. So does every cell of a project, whose cluster is the learner's solution to a task.
    """

    def __init__(self, lesson: Lesson, cells: Sequence[RecordedCell], lang: str) -> None:
        self.lesson = lesson
        self._lang = lang
        # Test whether the running cell is the set-up cell, `cells[0]`, by its ID or by IPython's last input.
        self._uses_ids = bool(cells) and get_cell_id() == cells[0].id
        history_manager = getattr(get_ipython(), "history_manager", None)
        inputs = getattr(history_manager, "input_hist_raw", [""])
        # Another notebook can borrow a lesson's cluster, and its cells may look like the lesson's.
        is_lesson = self._uses_ids or (bool(cells) and inputs[-1].strip() == cells[0].source.strip())
        self._cells = cells if is_lesson else ()
        self.is_project = is_lesson and "exercise" in cells[0].header
        self._boards: dict[int, Board] = {}
        """The Board of each cluster, by the index of the cell that opens it."""
        self._progress: dict[int, ClusterProgress] = {}
        """The progress on each cluster, by the same index."""
        self.last_index = 0
        """The index of the lesson's cell that ran last."""
        self.entry: Entry | None = None
        """How the running cell starts. It is a `Reset` only if the cell must wait for the learner's consent."""
        self._is_applying = False
        """Whether the running cell applies its recorded inputs at once."""
        self._notice: tuple[widgets.Widget, StaticCopy] | None = None
        self._running_index: int | None = 0 if is_lesson else None
        self._steps: dict[int, OpenStep] = {}
        """The open steps, by the index of their cell. All but the first are paused."""
        self._timer: asyncio.TimerHandle | None = None

    def open_board(self, session: Session, title: str) -> Board:
        """Create the Board of a cluster that the running cell starts."""
        index = self._running_index
        # A cluster has checkpoints only if an unedited cell opens it. Such a cell has a recorded session header.
        if index is None or not self._cells[index].header:
            return self._create_board(session, title)
        board = self._boards[index] = self._create_board(session, title)
        progress = self._get_progress(index)
        # After the set-up cell, the lesson text assumes a new cluster, so reset an autosaved state that does not fit.
        if index > 0 and not DOCK.resuming:
            is_usable = progress.is_own(board.session) and progress.can_continue(index, board.session)
            if not is_usable:
                self._reset(opening=index, index=index, reset=Reset(progress.get_checkpoint(index + 1)))
        progress.mark_reached(board.session)
        _bind_variables(board)
        self.schedule_checkpoints()
        return board

    def _create_board(self, session: Session, title: str) -> Board:
        """Create a Board with the lesson's settings, and resume its saved session."""
        session.replay.tools = detect_command_language()
        board = Board(session, title=title)
        controller = board.controller
        controller.pause_seconds = self.lesson.pause_seconds
        controller.has_quick_clicks = False
        controller.graded = self.is_project
        controller.is_project = self.is_project
        controller.observe(lambda change: rebind_variables(change["old"], change["new"]), "session")
        if autosave := controller.autosave:
            autosave.resume_quietly()
            controller.refresh()
        return board

    def enter_cell(self, source: str) -> None:
        """Select the cluster of the cell that is about to run and, unless it was edited, return to its checkpoint."""
        cell_id = get_cell_id()
        index = self._find_cell(cell_id, source)
        self._running_index = None
        self.entry = None
        if index is None:
            # A cell that the learner has added stays with the Board on which it first ran.
            is_cell_magic = source.lstrip().startswith("%%")
            if self._uses_ids and cell_id and is_cell_magic and kernel.CURRENT.view:
                DOCK.activate(DOCK.find_used_board(cell_id) or kernel.CURRENT.view)
        elif self._cells[index].source.strip() != source.strip():  # The learner has edited the cell.
            self._move_to_cell(index)
        elif DOCK.resuming:  # The cell only comes back, and must leave the lesson's cluster and its open step alone.
            self._running_index = index
        else:
            self._running_index = index
            # A cell with a session header opens a new cluster, which closes all open steps.
            replaces_board = self._cells[index].header
            self.leave_steps(len(self._cells) if replaces_board else index)
            self._move_to_cell(index)
            if not self._prepare_cluster(index):
                return
        self.schedule_checkpoints()

    def _move_to_cell(self, index: int) -> None:
        """Make a cell the lesson's current one, with its cluster."""
        self.last_index = index
        self._select_cluster(index)

    def _prepare_cluster(self, index: int) -> bool:
        """Bring the cluster to the start of an unedited cell. Return False if it must be left to the learner."""
        if not self.is_project and self._cells[index].uses_lesson_cluster:
            self.entry = entry = self._decide_entry(index)
            # The page opens a card when it comes into view, which must not take a cluster from the learner.
            if isinstance(entry, Reset) and entry.is_in_use and is_unrequested():
                return False
            self._apply_entry(index, entry)
            self.entry = None if isinstance(entry, Reset) else entry  # The reset is no longer pending.
            # A card waits for the learner, and a credited cell is one whose work the learner has already done.
            self._is_applying = self._cells[index].kind not in CARD_KINDS and not isinstance(entry, Credit)

        # Unless this cell resumes an unfinished step, forget where other steps began. A project keeps that.
        session = kernel.CURRENT.session
        if index and session and self._find_mark(session, index) is None:
            self._mark_step(index, session, mark=None)
        return True

    def leave_cell(self) -> None:
        """Count the finished cell's inputs as the lesson's own, and resume the first paused step if possible."""
        if self._running_index and self._is_applying:
            self._mark_cell_reached(self._running_index)
        self.entry = None
        self._is_applying = False
        if self._steps:
            self._steps[min(self._steps)].resume_if_unchanged()

    def bind_mark(self) -> Callable[[Session, list[int] | None], None]:
        """Return a function that saves the mark of the running step, or removes it if the step is finished.

        A mark holds the position in the history at which the step starts, and the number of hints that it shows.
        """
        return partial(self._mark_step, self._running_index)

    def _mark_step(self, index: int | None, session: Session, mark: list[int] | None) -> None:
        """Save the progress of a cell's unfinished step in the session header, or remove it if `mark` is None.

        The mark ``[12, 1]`` means that the step began after 12 inputs and shows one hint.
        """
        saved = _read_marks(session)
        marks = dict(saved) if self.is_project else {}  # An earlier cell of a project leaves the later steps open.
        if index is not None:
            marks.pop(self._cells[index].id, None)
            if mark is not None:
                marks[self._cells[index].id] = mark
        if marks != saved:
            session.replay.set_metadata(OPEN_STEP_KEY, marks or None)

    def _find_mark(self, session: Session, index: int | None) -> _StepMark | None:
        """Return the saved start and hint count of a cell's step, or None. The default is the running cell."""
        index = index or self._running_index
        if not index:  # Cell 0 is the set-up cell, which has no step.
            return None
        match _read_marks(session).get(self._cells[index].id):
            case [int(start), int(hint_count)] if 0 <= start <= len(session.history):
                return _StepMark(start, hint_count)
        return None

    def find_step_start(self, session: Session, index: int | None = None) -> int | None:
        """Return where the step of a cell (by default, the running one) started, if it is begun and unfinished."""
        mark = self._find_mark(session, index)
        return mark.start if mark and mark.start < len(session.history) else None

    def count_hints(self, session: Session) -> int:
        """Return the number of hints that the running step showed when it was last open."""
        mark = self._find_mark(session, None)
        return mark.hint_count if mark else 0

    def can_wait(self, question_id: str) -> bool:
        """Return whether a question can stay open, because the running cell is an earlier or an added one."""
        ids = [cell.id for cell in self._cells]
        if not self._uses_ids or question_id not in ids:
            return False
        setup_id = ids[0]
        remaining_ids = ids[ids.index(question_id) :]
        return get_cell_id() not in (setup_id, *remaining_ids)

    def skip_step(self) -> None:
        """Close the open step and, except in a project, apply its solution, which the following text assumes."""
        if self._steps:
            index = max(self._steps)
            if not self.is_project:
                self._steps[index].skip()
            self.leave_steps(index)

    def add_step(self, index: int, step: OpenStep) -> None:
        """Make a step the one that watches the cluster."""
        if self._steps.get(index) is step:
            del self._steps[index]
        self.leave_steps(index)
        self._steps[index] = step

    def leave_steps(self, index: int) -> None:
        """Close the open steps up to a cell, and pause those after it."""
        for other in sorted(self._steps):
            if other <= index:
                self._steps.pop(other).close()
            else:
                self._steps[other].pause()

    def bind_step(self) -> tuple[Callable[[Session], None], Callable[[], Session | None]]:
        """Return two functions for the running step: one accepts a solution, and one returns the checkpoint, if any."""
        index = self._running_index
        if index is None or not self._cells[index].uses_lesson_cluster:
            return lambda _: None, lambda: None
        opening = self._find_opening_cell(index)
        return partial(self._accept, opening, index), lambda: self._get_progress(opening).get_checkpoint(index)

    def _accept(self, opening: int, index: int, result: Session) -> None:
        progress = self._get_progress(opening)
        progress.accept(index, result, self._boards[opening].session)
        progress.mark_reached(result)

    def _mark_cell_reached(self, index: int) -> None:
        opening = self._find_opening_cell(index)
        self._get_progress(opening).mark_reached(self._boards[opening].session)

    def _find_opening_cell(self, index: int) -> int:
        """Return the index of the cell that opens the cluster of the cell at `index`."""
        return max(other for other in range(index) if self._cells[other].header)

    @property
    def running_cell_id(self) -> str:
        """The id of the running cell, or "" unless it is an unedited cell of the lesson."""
        return "" if self._running_index is None else self._cells[self._running_index].id

    def show_deferral(self) -> bool:
        """Return whether the running card must wait for the learner to allow a reset. If so, display a notice."""
        # `entry` is a Reset only while that reset is waiting for consent.
        if not isinstance(self.entry, Reset):
            return False
        reason = self._explain_reset(self.last_index, self.entry, kernel.get_session())
        text = translate("lesson.deferred.solved" if reason else "lesson.deferred", self._lang, reason=reason)
        attributes = f'data-hasim-card="deferred" role="status" lang="{self._lang}" style="{NOTE_STYLE}"'
        html = f'<div class="hasim-deferral" {attributes}>{escape(text)}</div>'
        display_output({"text/plain": text, "text/html": html})
        return True

    def bind_question(self) -> kernel.QuestionHooks:
        """Return the callbacks for the running question, bound to its cell because the answer comes later."""
        index = self._running_index
        if index is None or not self._cells[index].uses_lesson_cluster:
            return kernel.QuestionHooks(prepare=partial(_activate, kernel.CURRENT.view))
        return kernel.QuestionHooks(
            prepare=partial(self._prepare_answer, index),
            claim_credit=partial(self._claim_credit, index),
            finish=partial(self._mark_cell_reached, index),
        )

    def _prepare_answer(self, index: int, answer: str) -> bool:
        """Bring the cluster to the start of a question, and return False if a reset has made the answer invalid."""
        self.leave_steps(index)
        self._select_cluster(index)
        was_reset = self._apply_entry(index, self._decide_entry(index, may_wait=False))
        if not was_reset or not answer:  # An empty answer skips the question.
            return True
        progress = self._get_progress(self._find_opening_cell(index))
        return answer in progress.list_answers(index)

    def _claim_credit(self, index: int) -> Credit | None:
        """If the learner has already done what a cell does, count the cell as run and return the credit."""
        if self._steps and min(self._steps) < index:  # The learner has gone back to an earlier step.
            return None
        entry = self._decide_entry(index)
        if not isinstance(entry, Credit):
            return None
        self._apply_entry(index, entry)
        return entry

    def _find_cell(self, cell_id: str, source: str) -> int | None:
        """Return the index of a cell in the lesson, or None. If several have its source, only the next one matches."""
        if self._uses_ids:
            return next((index for index, cell in enumerate(self._cells) if cell.id == cell_id), None)
        matches = [index for index, cell in enumerate(self._cells) if cell.source.strip() == source.strip()]
        if self.last_index + 1 in matches:
            return self.last_index + 1
        return matches[0] if len(matches) == 1 else None

    def _select_cluster(self, index: int) -> None:
        """Make the Board of a cell the active one."""
        if self._cells[index].uses_lesson_cluster:
            self._activate_board(self._find_opening_cell(index))

    def reopen_board(self, cell_id: str) -> None:
        """Show the Board that a cell of the lesson opens, if any, from its recording and without its code."""
        for index, cell in enumerate(self._cells):
            if cell.id == cell_id and cell.header:
                with DOCK.resume():
                    self._activate_board(index)

    def _activate_board(self, opening: int) -> None:
        """Activate the Board that the cell at `opening` opens, and create it if that cell has not run."""
        if opening not in self._boards:
            cell = self._cells[opening]
            # The Board must use the autosave file of the skipped cell.
            with impersonate_cell(cell.id if self._uses_ids else ""):
                self._boards[opening] = self._create_board(self._create_session(opening), cell.title)
            self._get_progress(opening).mark_reached(self._boards[opening].session)
        board = self._boards[opening]
        DOCK.add(board.view)
        kernel.activate(board.view)
        _bind_variables(board)

    def _create_session(self, opening: int) -> Session:
        session = Session._from_header({**self._cells[opening].header, "lang": self._lang})
        for data in self._cells[opening].inputs:
            session.apply(data)
        return session

    def _get_progress(self, opening: int) -> ClusterProgress:
        """Return the progress on the cluster that the cell at `opening` opens, creating it on first use."""
        if opening not in self._progress:
            board = self._boards.get(opening)
            # The learner may have opened an unrelated session file on the Board.
            is_usable = board is not None and has_same_start(board.session.replay.header, self._cells[opening].header)
            session = board.session if board and is_usable else self._create_session(opening)
            self._progress[opening] = ClusterProgress(
                self._cells, opening, session, mentions_dc=self.lesson.mentions_dc
            )
        return self._progress[opening]

    def _decide_entry(self, index: int, *, may_wait: bool = True) -> Entry:
        """Decide whether a cell keeps the learner's cluster, counts as already done, or resets the cluster."""
        opening = self._find_opening_cell(index)
        session = self._boards[opening].session
        if self.find_step_start(session, index) is not None:  # The step resumes where the learner left it.
            return Keep(session.fork())
        is_attended = may_wait and not is_unattended()
        return self._get_progress(opening).decide_entry(index, session, is_attended=is_attended)

    def _apply_entry(self, index: int, entry: Entry) -> bool:
        """Carry out the result of `_decide_entry`, and return whether the learner was notified of a reset."""
        opening = self._find_opening_cell(index)
        was_told = isinstance(entry, Reset) and self._reset(opening, index, entry)
        board = self._boards[opening]
        self._get_progress(opening).enter(index, board.session, entry)
        _bind_variables(board)
        return was_told

    def _explain_reset(self, index: int, reset: Reset, session: Session) -> str:
        """Return why the learner's correct solution must be reset, or "" if the reset does not follow a solution."""
        if not reset.follows_solution:
            return ""
        return self._get_progress(self._find_opening_cell(index)).describe_difference(index, session)

    def _reset(self, opening: int, index: int, reset: Reset) -> bool:
        """Restore a cell's checkpoint, keep the learner's work as a branch, and return whether there is a notice.

        `index` is the cell that is about to run, and `opening` is the cell that opened its cluster.
        """
        board = self._boards[opening]
        progress = self._get_progress(opening)
        controller = board.controller
        reason = self._explain_reset(index, reset, board.session)
        if not progress.is_own(board.session):  # The learner has opened a file.
            board.open(reset.checkpoint)
            self._show_notice(board, experiment="")
            return True

        # The lesson continues on the main branch. `experiment` names the branch with the learner's work, if any.
        main = translate("panel.history.main_branch", self._lang)
        experiment = ""
        if controller.branches.name != main and main in controller.branches.names:
            experiment = controller.branches.name
            controller.switch_branch(main)
        # A reader who starts in the middle of the lesson has nothing that the reset would replace.
        has_only_waited = any(progress.has_only_waited(cell, board.session) for cell in (opening + 1, index))
        can_continue_on_main = experiment and progress.can_continue(index, board.session)
        if not can_continue_on_main:
            if progress.has_own_work(board.session):
                name = keep_experiment(controller)
                experiment = experiment or name
            board.view.animator.forget()
            controller.restore(reset.checkpoint)
        if has_only_waited and not experiment:
            return False
        self._show_notice(board, experiment, reason)
        return True

    def _show_notice(self, board: Board, experiment: str, reason: str = "") -> None:
        """Report a reset, with a button that reopens the branch `experiment` unless that is "".

        `reason` says why the lesson cannot continue on the learner's correct answer, if there was one.
        """

        def reopen() -> None:
            DOCK.activate(board.view)
            if experiment in board.controller.branches.names:
                board.controller.switch_branch(experiment)

        kept = "lesson.restored.solved" if reason else "lesson.restored.kept"
        text = translate(kept if experiment else "lesson.restored", self._lang, reason=reason)
        html = (
            f'<div class="hasim-checkpoint" role="status" lang="{self._lang}" style="{NOTE_STYLE}">{escape(text)}</div>'
        )
        parts: list[widgets.Widget] = [widgets.HTML(html)]
        if experiment:
            button = create_button(translate("lesson.reopen", self._lang), reopen, icon="code-fork", tip=experiment)
            parts.append(button.add_class("hasim-reopen-experiment"))
        if self._notice is not None:  # Earlier experiments remain in the History panel.
            previous_box, previous_copy = self._notice
            previous_box.layout.display = "none"
            previous_copy.update("")
        box = widgets.HBox(parts, layout={"flex_flow": "row wrap", "align_items": "center"})
        static_copy = StaticCopy()
        static_copy.update(html)
        static_copy.display(box)
        self._notice = box, static_copy

    def schedule_checkpoints(self, delay_seconds: float = IDLE_DELAY_SECONDS) -> None:
        """Compute the remaining checkpoints while the kernel is idle, so that skipping ahead is fast."""
        if self._timer is not None:
            self._timer.cancel()
        with suppress(RuntimeError):  # There is no event loop.
            self._timer = asyncio.get_running_loop().call_later(delay_seconds, self._on_idle)

    def _on_idle(self) -> None:
        with RENDER_LOCK:  # Keeps a cell from starting in the kernel's other thread.
            if kernel.CURRENT.lesson is not self:
                return
            if CELL.is_running or self.compute_checkpoint():
                self.schedule_checkpoints(IDLE_DELAY_SECONDS if CELL.is_running else IDLE_INTERVAL_SECONDS)

    def compute_checkpoint(self) -> bool:
        """Compute one more state of the lesson, and return False if all of them are known."""
        return any(
            self._get_progress(index).compute_checkpoint() for index, cell in enumerate(self._cells) if cell.header
        )


def _bind_variables(board: Board) -> None:
    """Make ``session`` and ``board`` those of a Board. Of the Boards that resume, only the recorded one gets them."""
    title = board.view.title
    if not DOCK.resuming:
        RECORD.update_screen(RECORD.screen | {"lesson": title})
    if RECORD.screen["lesson"] in (title, ""):
        get_namespace().update(session=board.session, board=board)


def _read_marks(session: Session) -> dict[str, object]:
    marks = session.replay.header.get(OPEN_STEP_KEY)
    return marks if isinstance(marks, dict) else {}


def _activate(view: BoardView | None, _: str) -> bool:
    if view is not None:
        DOCK.activate(view)
    return True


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
        shell.events.register("post_run_cell", _on_cell_end)


def _on_cell_start(info: Any) -> None:
    """Before a cell runs, finish any unanswered prediction and let the lesson prepare the cell's cluster."""
    if not info.store_history:  # A magic or an extension runs this code, and not the learner.
        return
    source = get_cell_text(info.raw_cell)
    if DOCK.resuming and classify_cell(source) == "setup":
        kernel.CURRENT.lesson = None  # The page will reopen the open step, so it must not count as skipped.
    # No prediction can be open unless the module has been imported.
    if predict := sys.modules.get("hasim.lab.magics.predict"):
        predict.run_pending_cell(info)  # An unanswered prediction comes before this cell.
    with RENDER_LOCK:
        if kernel.CURRENT.session is None:  # The set-up cell has not run in this kernel.
            _resume_lesson(source)
        if isinstance(kernel.CURRENT.lesson, LessonFollower):
            kernel.CURRENT.lesson.enter_cell(source)


def _on_cell_end(_: object) -> None:
    if isinstance(kernel.CURRENT.lesson, LessonFollower):
        with RENDER_LOCK:
            kernel.CURRENT.lesson.leave_cell()


def _resume_lesson(source: str) -> None:
    """Open the set-up cell of the lesson that the running cell belongs to, if there is one."""
    if not (cell_id := get_cell_id()):
        return
    key = cell_id, source.strip()
    builtin_cells = _index_builtin_cells(detect_command_language())
    setup_cells = builtin_cells.get(key, {}) | dict(_find_own_setup_cells(key))

    # Several lessons can contain the same cell, in which case the notebook's file name decides.
    notebook = Path(os.environ.get("JPY_SESSION_NAME", "")).stem
    if notebook in setup_cells:
        _open_quietly(setup_cells[notebook])
    elif len(setup_cells) == 1:
        (only_cell,) = setup_cells.values()
        _open_quietly(only_cell)


def _find_own_setup_cells(key: tuple[str, str]) -> Iterator[tuple[str, RecordedCell]]:
    """Yield the name and the set-up cell of each instructor's notebook that has a cell with this id and source."""
    for lesson in list_own_lessons(get_notebook_folder()):
        with suppress(OSError, SessionError):
            for edition in lesson.editions:
                setup, *cells = parse_cells(lesson.read_checkpoints(edition.tools))
                if any((cell.id, cell.source.strip()) == key for cell in cells):
                    source = lesson.format_setup_cell(edition, CELL_FUNCTIONS)  # The recording lacks the edition.
                    yield lesson.get_notebook_name(edition), RecordedCell(setup.id, source)


@cache
def _index_builtin_cells(tools: str) -> dict[tuple[str, str], dict[str, RecordedCell]]:
    """Map the id and source of each cell to the set-up cells of the lessons that contain it, by lesson name."""
    index: dict[tuple[str, str], dict[str, RecordedCell]] = {}
    for path in FOLDER.glob(f"*.{tools}{SUFFIX}"):
        setup, *cells = parse_cells(read_saved(str(path)))
        lesson_name, _, _ = path.name.partition(".")
        for cell in cells:
            setup_cells = index.setdefault((cell.id, cell.source.strip()), {})
            setup_cells[lesson_name] = setup
    return index


def _open_quietly(cell: RecordedCell) -> None:
    with impersonate_cell(cell.id), capture_output():
        open_lesson_cell(cell.source)
