"""What a learner can do in a task or a quiz: resume, check, watch a trial, and start over."""

from abc import ABC, abstractmethod
from collections.abc import Mapping
from contextlib import suppress
from copy import copy
from dataclasses import replace
from datetime import date
from enum import IntEnum
from itertools import takewhile
from typing import Any

from hasim.course import ExerciseResult, Question
from hasim.course.activities.factory import Activity
from hasim.course.activities.task import Task, list_observations
from hasim.course.exercise import Inputs
from hasim.course.learner.spaced_repetition import LOG_FILE, PracticeAttempt, record_attempt
from hasim.host_files import refuse_links
from hasim.i18n import translate
from hasim.lab.autosave_folder import get_autosave_folder
from hasim.lab.board import Board
from hasim.lab.card_progress import CardProgress
from hasim.lab.dock import DOCK
from hasim.lab.lesson.recorded_attempts import (
    find_saved_revision,
    get_first_answer,
    keep_best_attempt,
    keep_first_answer,
    list_revisions,
    read_frozen_header,
)
from hasim.lab.lesson.saved_result import hash_attempts, parse_result, serialize_result
from hasim.lab.lesson.task_card import render_inputs
from hasim.lab.model.state import pause_garbage_collection
from hasim.lab.widgets.card import (
    render_note,
)
from hasim.replay.files.autosave_journal import ATTEMPT_KEY, EDITION_KEY, FIRST_ANSWER_KEY, RESULT_KEY, REVISION_KEY
from hasim.replay.log.inputs import SOLUTION_KEY, parse_input
from hasim.replay.sandbox import resolve_inputs
from hasim.session import Session

_SHOWS_HINT_KEY = "shows_hint"


class FeedbackLevel(IntEnum):
    """How much feedback to show besides pass or fail."""

    NONE = 0
    GOALS = 1
    ALL = 2
    """Show the goals and misconception hints."""


class ExerciseController(ABC):
    """An attempt at a task or a quiz on its Board. `ExercisePanel` adds the card."""

    _TRIAL_BRANCH_KEY = "exercise.trial_branch"

    def __init__(
        self,
        exercise: Activity,
        lang: str,
        *,
        feedback: FeedbackLevel = FeedbackLevel.ALL,
        is_graded: bool = True,
        board: Board | None = None,
        investigating: bool = False,
    ) -> None:
        self.exercise = exercise
        self.lang = lang
        self.feedback = feedback
        self.is_graded = is_graded
        self._progress = CardProgress()
        # A given Board is the lesson's, as in the final project.
        self._has_own_board = board is None
        self.board = board or self._create_board()
        self.board.controller.investigating = investigating or self._is_incident
        self.board.controller.graded = True
        if self._has_own_board:
            self.board.view.is_task = True
            DOCK.send_state()
        self._is_resumed = self._has_own_board and self._resume()
        self._choices = self._list_choices()
        self._is_auto_checked = bool(exercise.table.get("live")) and is_graded and self._has_full_feedback
        """Whether the goals are checked after every change, without a Check button."""
        # A failed test or the solution plays on the trial branch. The learner's work stays on the home branch.
        self._trial_branch = translate(self._TRIAL_BRANCH_KEY, lang)
        self._home_branch = ""
        self._trial_html = render_note(translate("exercise.watching", lang))
        if self._is_resumed or not self._has_own_board:
            self.leave_trial()
        self._checked_session = self.session.fork()
        """The session as it was at the last check."""
        self._checked_hash = hash_attempts(self.session)
        self._shows_hint = False
        self._observations: list[str] = []
        self._set_result(self._restore_check())
        if self.result:
            self._progress.mark_done()

    @property
    def session(self) -> Session:
        """The learner's session."""
        return self.board.session

    @property
    def _has_full_feedback(self) -> bool:
        return self.feedback is FeedbackLevel.ALL

    @property
    def _help_used(self) -> Mapping[str, int]:
        """The number of hints that were shown and whether the solution was, as saved in the session header."""
        used: Mapping[str, int] = self.session.replay.header.get(ATTEMPT_KEY, {})
        return used

    @property
    def _is_incident(self) -> bool:
        return isinstance(self.exercise, Task) and self.exercise.incident is not None

    @property
    def _is_superseded(self) -> bool:
        """Whether a later revision of the task has another initial state."""
        return isinstance(self.exercise, Task) and list_revisions(self.exercise)[-1].setup != self.exercise.setup

    def _list_choices(self) -> tuple[str, ...]:
        if not isinstance(self.exercise, Question):
            return ()
        start = self.session.fork()
        start.reset()
        return self.exercise.list_choices(start)

    @pause_garbage_collection()
    def _create_board(self) -> Board:
        title = self.exercise.title.render(self.lang).partition(":")[0]
        return Board(self.exercise.setup.create_session(self.lang, self.exercise.name), lang=self.lang, title=title)

    def _resume(self) -> bool:
        """Restore the autosaved session and return whether it contains earlier work."""
        autosave = self.board.controller.autosave
        if autosave is not None and autosave.resumable is not None and self._find_variant(autosave.resumable.header):
            autosave.resume()
        # The restored session may belong to another revision or variant of the exercise.
        self.exercise = self._find_variant(self.session.replay.header) or self.exercise
        if autosave is not None and autosave.message:  # The replay was incomplete, so the saved result is stale.
            self.session.replay.set_metadata(RESULT_KEY, None)
        has_inputs = self.session.history or self.session.replay.redo_stack
        has_result = RESULT_KEY in self.session.replay.header
        return bool(has_inputs or self.answer or has_result)

    def _restore_check(self) -> ExerciseResult | None:
        """Return the saved result of the last check, and restore what the card showed with it."""
        header = self.session.replay.header
        saved = header.get(RESULT_KEY, {})
        result = parse_result(saved)
        if result is None:
            return None
        self._shows_hint = saved.get(_SHOWS_HINT_KEY) is True
        if isinstance(self.exercise, Question):
            return result
        if saved.get(REVISION_KEY, header.get(REVISION_KEY)) not in (None, self.exercise.setup.revision):
            return None  # The goals have changed since the check. The record still has an earlier pass.
        self._checked_hash = str(saved.get("inputs"))
        if isinstance(position := saved.get("position"), int):
            checked = copy(self.session)
            checked.replay.seek(position)
            if hash_attempts(checked) == self._checked_hash:  # Otherwise, other commands have replaced those inputs.
                self._checked_session = checked.fork()
        observations = saved.get("observations")
        if isinstance(observations, list) and self._has_full_feedback:
            self._observations = [str(observation) for observation in observations]
        return result

    def _find_variant(self, header: Mapping[str, Any]) -> Activity | None:
        """Return the activity of a saved session, or None if the session does not belong to this panel."""
        return find_saved_revision(self.exercise, header)

    @property
    def _is_showing_trial(self) -> bool:
        """Whether the Board shows a test or the solution instead of the learner's cluster."""
        return self.board.controller.branches.name == self._trial_branch or "exercise" not in self.session.replay.header

    @property
    def _needs_auto_check(self) -> bool:
        return self._is_auto_checked and not self.result and not self._is_showing_trial

    @property
    def _is_outdated(self) -> bool:
        """Whether the learner has done more than wait since the last check."""
        return hash_attempts(self.session) != self._checked_hash

    def select(self, answer: str) -> None:
        """Select an answer to a quiz. It is stored in the session header for grading."""
        self.session.replay.set_metadata("answer", answer)
        self._copy_first_answer()
        self._clear_result()

    def _set_result(self, result: ExerciseResult | None) -> None:
        """Store the result. A pass with full feedback enables What if, which can no longer reveal the answer."""
        self.result = result
        self.board.controller.graded = not (result and self._has_full_feedback)

    def _clear_result(self) -> None:
        """Clear the displayed and the saved result."""
        self._set_result(None)
        self._shows_hint = False
        self.session.replay.set_metadata(RESULT_KEY, None)
        self._show()

    @property
    def answer(self) -> str:
        """The selected answer, or ""."""
        return str(self.session.replay.header.get("answer", ""))

    def check(self) -> ExerciseResult:
        """Evaluate the cluster or the selected answer, then show, log and return the result."""
        self.leave_trial()
        result = self._update_result()
        if not result:
            self._record_result(result)
        self._show()
        return result

    def _update_result(self) -> ExerciseResult:
        """Evaluate the attempt. Only a success is recorded, because unfinished work is not a mistake."""
        result = self._evaluate()
        # A hint stays visible while it applies. The learner must ask for a different one.
        has_same_hint = self.result is not None and self.result.hint == result.hint
        self._set_hint_shown(self._shows_hint and has_same_hint)
        self._set_result(result)
        self._checked_session = self.session.fork()
        self._checked_hash = hash_attempts(self.session)
        self._observations = self._list_observations(result) if self._has_full_feedback else []
        if result:
            self._record_result(result)
        elif self._is_auto_checked:
            self._freeze_attempt(result)
        return result

    def _record_result(self, result: ExerciseResult) -> None:
        """Save a result in the session header, the notebook's record, the lesson's progress, and the practice log."""
        if not self._has_own_board:  # The lesson's session lacks the exercise's revision.
            for key, value in self.exercise.setup.stamp.items():
                self.session.replay.set_metadata(key, value)
        saved = serialize_result(result) | {REVISION_KEY: self.exercise.setup.revision}
        if isinstance(self.exercise, Task):
            # The hash later shows whether the result still describes the cluster.
            saved |= {"inputs": self._checked_hash, "position": len(self._checked_session.history)}
            saved |= {"observations": self._observations, _SHOWS_HINT_KEY: self._shows_hint}
        # `done` is None for a quiz without an answer.
        self.session.replay.set_metadata(RESULT_KEY, saved if result.done is not None else None)
        self._freeze_attempt(result)
        if result:
            self._progress.mark_done()
        if result.done is not None:
            self._log_attempt(solved=result.done)

    def _list_observations(self, result: ExerciseResult) -> list[str]:
        """Return the text to show below each goal. An incident has one only for its first unmet goal."""
        if self._is_incident:  # The later goals would reveal the cause.
            leading_met_goals = takewhile(bool, (is_met for _, is_met in result.goals))
            return ["" for _ in leading_met_goals] + [result.hint]
        if isinstance(self.exercise, Task):
            return list_observations(self.exercise, self.session, result, self.lang)
        return []

    def show_hint(self) -> None:
        """Check the cluster, and show the hint for its current state."""
        if not self.check() and not self._shows_hint:
            self._record_help("hints", self._help_used.get("hints", 0) + 1)
        self._set_hint_shown(True)
        self._render()

    def _set_hint_shown(self, is_shown: bool) -> None:
        """Show or hide the hint of the last check, and save that with its result."""
        saved = self.session.replay.header.get(RESULT_KEY)
        if is_shown != self._shows_hint and isinstance(saved, dict):
            self.session.replay.set_metadata(RESULT_KEY, saved | {_SHOWS_HINT_KEY: is_shown})
        self._shows_hint = is_shown

    def _list_solution(self) -> Inputs:
        if isinstance(self.exercise, Task) and not self.exercise.is_exam:
            return self.exercise.list_solution(self.board.controller.tools, self.session.nodes)
        return ()

    def _resolve_solution(self) -> Inputs:
        return tuple(
            resolve_inputs(self.session.replay.initial_world, self._list_solution(), self.board.controller.tools)
        )

    def show_solution(self) -> None:
        """Play the sample solution on a copy of the initial cluster. The gradebook reports that it was shown."""
        self.leave_trial()
        self._record_help(SOLUTION_KEY, True)
        self._log_attempt(solved=False)
        start = self.session.fork()
        inputs = self._resolve_solution()
        start.reset()
        del start.replay.header["exercise"]  # The copy is neither saved nor graded.
        self._open_trial(start.fork(), inputs, translate("exercise.showing", self.lang))
        self._trial_html += render_inputs(inputs, self.lang)
        self._render()

    def _record_help(self, key: str, value: int) -> None:
        self.session.replay.set_metadata(ATTEMPT_KEY, {**self._help_used, key: value})

    def _evaluate(self) -> ExerciseResult:
        """Grade the cluster or the selected answer, and add hints if they are offered."""
        result = self.exercise.evaluate(self.session, self.answer, self.lang)
        # The last goal of an incident is the failover test.
        if self._is_incident and not all(met for _, met in result.goals[:-1]):
            result = replace(result, trial=())  # Watching the failover test would reveal a cause that is still present.
        if isinstance(self.exercise, Task) and self._has_full_feedback:
            return self.exercise.add_hints(result, self.session, self.lang)
        return result

    @property
    def _was_solution_shown(self) -> bool:
        return SOLUTION_KEY in self._help_used

    @property
    def was_helped(self) -> bool:
        """Whether the learner has had help that makes the attempt a miss in the practice log."""
        return self._was_solution_shown

    def _log_attempt(self, *, solved: bool) -> None:
        if folder := get_autosave_folder():
            with suppress(OSError):  # Show the result even if the log cannot be written.
                refuse_links(str(folder / LOG_FILE))
                record_attempt(folder, PracticeAttempt(self.exercise.name, date.today(), solved, self.was_helped))

    def watch_trial(self) -> None:
        """Play the test that failed in the last check on a temporary branch."""
        if self.result is not None and self.result.trial:
            start = self._checked_session.fork()
            # The autosave keeps only the header of the displayed branch.
            start.replay.header.update(self.session.replay.header)
            self._open_trial(start, self.result.trial, translate("exercise.watching", self.lang))

    def _open_trial(self, start: Session, inputs: Inputs, note: str) -> None:
        """Play inputs on a temporary branch that begins at `start`, and show `note` on the card."""
        controller, name = self.board.controller, self._trial_branch
        if name in controller.branches.names:  # The learner has left an earlier replay through the History tab.
            controller.switch_branch(name)
            self.leave_trial()
        self._home_branch = controller.branches.name
        self._trial_html = render_note(note)
        parsed_inputs = [parse_input(dict(entry), start.world.machines) for entry in inputs]
        controller.replay_on_branch(name, start, parsed_inputs, note)

    def leave_trial(self) -> None:
        """Discard the branch of `watch_trial` if it is shown, and return to the learner's cluster."""
        branches = self.board.controller.branches
        if branches.name == self._trial_branch:
            # After a kernel restart, the home branch is unknown, and the trial can be the first branch.
            others = [name for name in branches.names if name != self._trial_branch] or branches.names
            home = self._home_branch if self._home_branch in others else others[0]
            self.board.controller.discard_branch(self._trial_branch, home)
        if "exercise" not in self.session.replay.header:  # This is a fork of the solution's ungraded copy.
            self.board.controller.switch_branch(branches.names[0])

    def _freeze_attempt(self, result: ExerciseResult) -> None:
        """Keep the best attempt at a task or the first answer to a quiz in the notebook's record."""
        if not self.is_graded or result.done is None:
            return
        if isinstance(self.exercise, Question):
            keep_first_answer(self.exercise, self.session.replay.header, self.answer)
            self._copy_first_answer()
        else:
            keep_best_attempt(self.exercise, self.session, result)

    def _copy_first_answer(self) -> None:
        """Store the first answer in the session, so that it also counts if only the session file is submitted."""
        if self.is_graded and (first := get_first_answer(self.exercise)):
            self.session.replay.set_metadata(FIRST_ANSWER_KEY, first)
            self.session.replay.set_metadata(EDITION_KEY, read_frozen_header(self.exercise).get(EDITION_KEY))

    def play(self) -> None:
        """Rewind and apply a quiz's inputs to show what happens."""
        if isinstance(self.exercise, Question):
            self._rewind()
            with self.session.replay.undo_group():
                for entry in self.exercise.inputs:
                    self.session.apply(entry)
            self.board.controller.refresh()

    def _check_and_play(self) -> None:
        self.check()
        self.play()  # Otherwise the Board would contradict the verdict.

    def restart(self) -> None:
        """Rewind to the initial state and clear the answer. If the task now starts differently, open a new session."""
        # What if can replace the cluster with one that has other nodes.
        if self._is_superseded or not self._find_variant(self.session.replay.header):
            self.open_new_session()
        self._rewind()
        self._clear_answer()

    def open_new_session(self) -> None:
        """Start a new session, keeping the old one's file."""
        self.exercise = list_revisions(self.exercise)[-1]
        self.board.open(self.exercise.setup.create_session(self.lang, self.exercise.name))
        self._choices = self._list_choices()
        self._clear_answer()

    def _clear_answer(self) -> None:
        """Clear the answer and the result."""
        if self.answer:
            self.session.replay.set_metadata("answer", "")
        self._clear_result()

    def _rewind(self) -> None:
        self.leave_trial()
        self.board.controller.seek(0, is_logged=False)

    def _show(self, remark: str = "") -> None:
        """Update everything after an action of the card. Subclasses add the outputs around it."""
        self._render(remark)

    @abstractmethod
    def _render(self, remark: str = "") -> None:
        """Update the card. `remark` is a note to show below the feedback."""
