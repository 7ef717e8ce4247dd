"""The card and the Board of a task or a quiz, and the attempts that it saves."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from copy import copy
from dataclasses import replace
from datetime import date
from enum import IntEnum
from functools import partial
from itertools import takewhile
from typing import Any

from hasim.core.errors import SessionError
from hasim.course import ExerciseError, ExerciseResult, Question
from hasim.course.activities.factory import Activity, build_activity
from hasim.course.activities.task import Task, list_basic_observations, list_observations
from hasim.course.exercise import Inputs
from hasim.course.learner.spaced_repetition import LOG_FILE, PracticeAttempt, record_attempt
from hasim.course.lessons.notebooks import detect_command_language
from hasim.course.lessons.registry import find_revisions
from hasim.host_files import refuse_links
from hasim.i18n import translate
from hasim.lab.autosave_folder import get_autosave_folder, hash_text
from hasim.lab.board import Board
from hasim.lab.card_progress import CardProgress
from hasim.lab.dock import DOCK
from hasim.lab.lesson.task_card import TaskCard, list_attempts, mark_goals, render_inputs
from hasim.lab.model.state import pause_garbage_collection
from hasim.lab.record import RECORD
from hasim.lab.widgets.card import (
    CardAction,
    render_checklist,
    render_exam_number,
    render_hint,
    render_instruction,
    render_note,
    render_verdict,
    render_warnings,
)
from hasim.replay.files.autosave_journal import ATTEMPT_KEY, EDITION_KEY, FIRST_ANSWER_KEY, RESULT_KEY, REVISION_KEY
from hasim.replay.log.inputs import SOLUTION_KEY, format_session_file, parse_input, parse_session_file
from hasim.replay.sandbox import resolve_inputs
from hasim.session import Session

_PARTIAL_INFIX = "/partial-"
_SHOWS_HINT_KEY = "shows_hint"


class FeedbackLevel(IntEnum):
    """How much feedback to show besides pass or fail."""

    NONE = 0
    GOALS = 1
    ALL = 2
    """Show the goals and misconception hints."""


def identify_attempt(exercise: Activity) -> str:
    """Return the key of an exercise in the notebook's record. Each initial state, as in an exam, has its own."""
    setup = exercise.setup
    start = json.dumps([setup.scenario, setup.inputs, setup.settings, setup.metadata], sort_keys=True, default=dict)
    return f"{exercise.name}#{hash_text(start)}"


def _list_revisions[ActivityT: Activity](activity: ActivityT) -> list[ActivityT]:
    """Build an activity from each version of its definition, oldest first, with the same seed."""
    tools = detect_command_language()
    revisions: list[ActivityT] = []
    for table in find_revisions(activity.name).values():
        revision = activity if table is activity.table else build_activity(activity.name, table, activity.seed, tools)
        # Skip a version in which a task was a quiz, or the reverse.
        if isinstance(revision, type(activity)):
            revisions.append(revision)
    return revisions or [activity]


def find_saved_revision[ActivityT: Activity](activity: ActivityT, header: Mapping[str, Any]) -> ActivityT | None:
    """Return the revision in which a saved session continues, or None. A task gets its latest goals."""
    matches = [each for each in _list_revisions(activity) if each.setup.matches_header(header, each.name)]
    if isinstance(activity, Question):
        return next((each for each in matches if header.get(REVISION_KEY) in (None, each.setup.revision)), None)
    return matches[-1] if matches else None


def find_answered_revision(quiz: Question) -> Question:
    """Return the revision of a quiz to which the first answer belongs, or else `quiz`."""
    for revision in _list_revisions(quiz):
        header = _read_frozen_header(revision)
        if header and (answered := find_saved_revision(quiz, header)):
            return answered
    return quiz


def _read_frozen_header(activity: Activity) -> Mapping[str, Any]:
    """Return the session header of the attempt in the notebook's record, or an empty mapping."""
    try:
        return parse_session_file(RECORD.get_attempt(identify_attempt(activity)))[0]
    except SessionError:
        return {}


def _find_passed_attempt(task: Task) -> str:
    """Return the session file of an attempt that has passed any revision of a task, or ""."""
    for revision in _list_revisions(task):
        if attempt := RECORD.get_attempt(identify_attempt(revision)):
            return attempt
    return ""


def _find_kept_percentage(task: Task) -> int:
    """Return the percentage of the points that the unsolved attempt in the record earns, or 0."""
    prefix = identify_attempt(task) + _PARTIAL_INFIX
    endings = [key.removeprefix(prefix) for key in RECORD.list_attempts(prefix)]
    return max((int(ending) for ending in endings if re.fullmatch("[0-9]{2}", ending)), default=0)


def _keep_best_attempt(task: Task, session: Session, result: ExerciseResult) -> None:
    """Freeze a checked attempt if it earns more than the one in the record, and discard that one.

    The key of an unsolved attempt ends with its percentage. An entry thus never changes, and merging the copies of a
    record cannot replace a better attempt with a worse one.
    """
    key = identify_attempt(task)
    partial_prefix = key + _PARTIAL_INFIX
    has_passed = bool(RECORD.get_attempt(key))
    partial_keys = RECORD.list_attempts(partial_prefix)
    text = session.dumps()
    if not result:
        if has_passed or not session.history:
            return
        key = f"{partial_prefix}{task.compute_partial_percentage(session, result):02d}"
        if any(other >= key for other in partial_keys):
            return
    elif has_passed:
        # A second pass can earn more only if the goals have changed, or if Check cannot test for harm.
        is_same_test = task.has_solution and _read_frozen_header(task).get(REVISION_KEY) == task.setup.revision
        if is_same_test or text == RECORD.get_attempt(key):
            return
        key += f"/{hash_text(text)}"
    with RECORD.batch():
        RECORD.keep_attempt(key, text)
        for other in partial_keys:
            RECORD.discard_attempt(other)


def get_first_answer(quiz: Activity) -> str:
    """Return the answer to a quiz that counts, or "" if there is none yet."""
    return str(_read_frozen_header(quiz).get(FIRST_ANSWER_KEY, ""))


def _describe_first_answer(quiz: Question, lang: str) -> str:
    """Return a sentence that names the answer that counts, or says that the first one will."""
    if answer := get_first_answer(quiz):
        return translate("exercise.first_answer", lang, answer=quiz.format_choice(answer, lang))
    return translate("exercise.first_counts", lang)


def keep_first_answer(quiz: Activity, header: Mapping[str, Any], answer: str) -> None:
    """Freeze an answer unless the quiz already has one. `header` is that of a session of the quiz."""
    frozen = {**header, FIRST_ANSWER_KEY: answer}
    if quiz.text.tools != "crm":  # The feedback page quotes the question.
        frozen[EDITION_KEY] = quiz.text.tools
    RECORD.keep_attempt(identify_attempt(quiz), format_session_file(frozen, ()))


class ExercisePanel:
    """The card and the Board of a task or a quiz."""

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
        resumed = self._has_own_board and self._resume()
        self._choices = self._list_choices()
        self._is_auto_checked = bool(exercise.table.get("live")) and is_graded and self._has_full_feedback
        """Whether the goals are checked after every change, without a Check button."""
        # A failed test or the solution plays on the trial branch. The learner's work stays on the home branch.
        self._trial_branch = translate(self._TRIAL_BRANCH_KEY, lang)
        self._home_branch = ""
        self._trial_html = render_note(translate("exercise.watching", lang))
        if resumed or not self._has_own_board:
            self.leave_trial()
        self._checked_session = self.session.fork()
        """The session as it was at the last check."""
        self._checked_hash = hash_attempts(self.session)
        self._shows_hint = False
        self._observations: list[str] = []
        self._set_result(self._restore_check())
        if self.result:
            self._progress.mark_done()
        self.card = TaskCard("exercise", self.board.view, lang)
        self.board.controller.observe(lambda _: self._report_errors(self._follow_cluster), "revision")
        if self._needs_auto_check and (self.session.history or self.result is not None):
            self._update_result()
        remark = ""
        if resumed:
            remark = translate("exercise.revised" if self._is_superseded else "exercise.restored", lang)
        self._show(remark)
        if self.board.controller.investigating:  # The resource is chosen when the diagram appears.
            self.board.controller.selected = ""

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
        return isinstance(self.exercise, Task) and _list_revisions(self.exercise)[-1].setup != self.exercise.setup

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

    def _create_action(self, key: str, callback: Callable[[], object], *, enabled: object = True) -> CardAction:
        label = translate(f"exercise.{key}", self.lang)
        return CardAction(key, label, partial(self._handle_click, callback) if enabled else None)

    def _handle_click(self, callback: Callable[[], object]) -> None:
        DOCK.activate(self.board.view)
        self._report_errors(callback)

    def _report_errors(self, callback: Callable[[], object]) -> None:
        """Run `callback`, displaying errors that ipywidgets would swallow."""
        try:
            callback()
        except ExerciseError as error:
            self._show(translate("author.for_instructor", self.lang, reason=error))
        except Exception as error:
            self._show(self.board.controller.handle_error(error))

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

    def _follow_cluster(self) -> None:
        if self._needs_auto_check and self.session.world is not self._checked_session.world:
            self._update_result()
        self._render()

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
            return replace(result, trial=())  # Watching the failover test would reveal a cause that is still present.
        if isinstance(self.exercise, Task) and self._has_full_feedback:
            return self.exercise.add_hints(result, self.session, self.lang)
        return result

    @property
    def was_helped(self) -> bool:
        """Whether the solution has been shown."""
        return SOLUTION_KEY in self._help_used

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
            _keep_best_attempt(self.exercise, self.session, result)

    def _copy_first_answer(self) -> None:
        """Store the first answer in the session, so that it also counts if only the session file is submitted."""
        if self.is_graded and (first := get_first_answer(self.exercise)):
            self.session.replay.set_metadata(FIRST_ANSWER_KEY, first)
            self.session.replay.set_metadata(EDITION_KEY, _read_frozen_header(self.exercise).get(EDITION_KEY))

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
        self.exercise = _list_revisions(self.exercise)[-1]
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

    def _render(self, remark: str = "") -> None:
        """Update the card. `remark` is a note to show below the feedback."""
        if self._is_showing_trial:
            self.card.show(
                "done" if self.result else "open",
                self._render_heading(),
                feedback=self._trial_html + render_note(remark),
                actions=self._list_trial_actions(),
                has_terminal=True,
            )
        elif isinstance(self.exercise, Question):
            self._render_quiz(self.exercise, remark)
        else:
            self._render_task(self.exercise, remark)

    def _render_heading(self, text: str = "", progress: str = "") -> str:
        """Render the title and the instruction, below the exam number if there is one."""
        instruction = render_instruction(self.exercise.title.render(self.lang), text, progress)
        number = self.exercise.setup.metadata.get("exam")
        return instruction if number is None else render_exam_number(number, self.lang) + instruction

    def _render_task(self, task: Task, remark: str) -> None:
        """Show the transcript of a passed task, or else its instruction, goals, and terminal."""
        attempt = _find_passed_attempt(task) if self.is_graded else ""
        notes = self._render_grading_notes(task, has_passed=bool(attempt)) + render_note(remark)
        progress = self._progress.render(self.lang)
        verdict = self._render_verdict()
        actions = self._list_actions()
        if self.result:  # A result is true only if the task is solved.
            instruction = self._render_heading("", progress)
            transcript = self.card.render_transcript(self._checked_session.history)
            self.card.show("done", instruction, feedback=notes, details=transcript, verdict=verdict, actions=actions)
            return
        self.card.show(
            "open",
            self._render_heading(task.text.render(self.lang), progress),
            feedback=self._render_goals() + notes,
            details=self._render_hints(),
            verdict=verdict,
            actions=actions,
            has_terminal=True,
            form=self.card.form.build(task, needs_check=self.result is None or self._is_outdated),
            saved=_render_attempt(attempt, self.lang),
        )

    def _render_grading_notes(self, task: Task, *, has_passed: bool) -> str:
        """Render the notes that say how the attempt counts for a grade."""
        keys = []
        kept_percentage = _find_kept_percentage(task) if self.is_graded else 0
        if has_passed:
            keys.append("exercise.passed")
        elif kept_percentage and kept_percentage > self._compute_checked_percentage(task):
            keys.append("exercise.better_kept")
        if self.is_graded and self.was_helped:
            keys.append("exercise.assisted")
        if self.result and not task.has_solution:
            keys.append("exercise.student_copy")
        return "".join(render_note(translate(key, self.lang, percentage=kept_percentage)) for key in keys)

    def _compute_checked_percentage(self, task: Task) -> int:
        """Return the percentage of the points for the result that the card shows, or 0 if it shows none."""
        if self.result is None:
            return 0
        return 100 if self.result else task.compute_partial_percentage(self._checked_session, self.result)

    def _render_goals(self) -> str:
        """Render the checklist of goals, with the marks of the last check if they still apply."""
        # In an incident, an old mark would seem to judge a new answer.
        keeps_marks = self._has_full_feedback and not self._is_incident
        shows_goals = self.feedback != FeedbackLevel.NONE
        if self.result is not None and shows_goals and (keeps_marks or not self._is_outdated):
            # Without a Check button, the learner has not claimed to be done, so an unmet goal is neutral.
            goals = mark_goals(self.result, has_failed=not self._is_auto_checked)
            observations = self._observations
            if not self._has_full_feedback and isinstance(self.exercise, Task):
                observations = list_basic_observations(self.exercise, self.result, self.lang)
            checklist = render_checklist(goals, observations, self.lang)
            return checklist + render_warnings(self.result.warnings, self.lang)
        if self._has_full_feedback and isinstance(self.exercise, Task):
            unchecked = [(goal.text.render(self.lang), None) for goal in self.exercise.goals]
            return render_checklist(unchecked, (), self.lang)
        return ""  # An exam task states its own requirements.

    def _render_hints(self) -> str:
        """Render the hint if the learner has asked for it or there is no other feedback, unless a goal shows it."""
        result = self.result
        if result is None or not self._has_full_feedback or result.hint in ("", *self._observations):
            return ""
        is_only_feedback = not (self._is_auto_checked or any(self._observations))
        return render_hint(result.hint, self.lang) if self._shows_hint or is_only_feedback else ""

    def _render_verdict(self) -> str:
        """Render the line that says whether the task is done, or how many of its goals are met."""
        result = self.result
        if result is None:
            return ""
        if not result and self._is_outdated:
            return render_note(translate("exercise.outdated", self.lang, met=result.goals_met, total=len(result.goals)))
        key = "exercise.done" if result else "exercise.incomplete"
        text = translate(key, self.lang, met=result.goals_met, count=len(result.goals))
        # The learner has not asked for this check, so unfinished work is not shown as a failure.
        if self._is_auto_checked and not result:
            return render_note(text)
        return render_verdict(text, is_success=bool(result))

    def _list_actions(self) -> list[CardAction]:
        """Return the buttons of a task's card."""
        result = self.result  # None before the first check, and true only if the task is solved.
        actions: list[CardAction] = []
        # On the lesson's Board, work can continue after a pass, so Check remains.
        is_finished = result and self._has_own_board
        if not self._is_auto_checked and not is_finished:
            actions.append(self._create_action("check", self.check))
        if self._has_full_feedback and not result:
            actions.append(self._create_hint_action())
            if self._has_own_board and self._list_solution():
                tip = translate("exercise.show.tip", self.lang) if self.is_graded else ""
                actions.append(self._create_action("show", self.show_solution)._replace(tip=tip))
            if result is not None and result.trial:  # A failed test can be replayed.
                actions.append(self._create_action("watch", self.watch_trial))
        if self._has_own_board:
            actions.append(self._create_action("restart", self.restart))
        return actions

    def _create_hint_action(self) -> CardAction:
        is_current = self.session.world is self._checked_session.world and not self._is_outdated
        result = self.result if is_current else None
        is_shown = result is not None and (self._render_hints() or result.hint in self._observations)
        return self._create_action("next_hint", self.show_hint, enabled=not is_shown)

    def _list_trial_actions(self) -> list[CardAction]:
        return [self._create_action("return", self.leave_trial)]

    def _render_quiz(self, quiz: Question, remark: str) -> None:
        """Show a question with a button for each choice and, once it is checked, the verdict."""
        lang, result = self.lang, self.result
        chosen = ""
        if self.answer:
            chosen = translate("exercise.answer", lang, answer=quiz.format_choice(self.answer, lang))
        feedback = verdict = ""
        if result is not None and result.done is not None:
            key = "exercise.correct" if result else "exercise.incorrect"
            verdict = render_verdict(translate(key, lang), result.done)
            if result and self._has_full_feedback:
                feedback = render_note(quiz.explanation.render(lang))
            # The goal of a quiz repeats the answer, so show it only if it says more, as for a tie.
            feedback += "".join(render_note(text) for text, _ in result.goals if text != chosen)
        if self.is_graded:
            feedback += render_note(_describe_first_answer(quiz, lang))
        actions = [self._create_choice_action(quiz, choice) for choice in self._choices]
        actions.append(self._create_action("check", self._check_and_play, enabled=self.answer and not verdict))
        self.card.show(
            "done" if verdict else "open",
            self._render_heading(quiz.text.render(lang), self._progress.render(lang)),
            feedback=feedback + render_note(remark),
            details=self._render_hints(),
            verdict=verdict,
            actions=actions,
            saved=render_note(chosen),
        )

    def _create_choice_action(self, quiz: Question, choice: str) -> CardAction:
        label = quiz.format_choice(choice, self.lang)
        return CardAction(f"choice:{choice}", label, partial(self.select, choice), is_selected=choice == self.answer)

    def _display_panel(self) -> None:
        self.card.display()

    def _ipython_display_(self) -> None:
        self._display_panel()
        if self._has_own_board:
            self.board._ipython_display_()
        autosave = self.board.controller.autosave
        session_keys = [autosave.record_key] if autosave else []
        RECORD.attach(f"{self.exercise.name}#", *self._progress.keys, *session_keys)


def hash_attempts(session: Session) -> str:
    """Return a hash of the inputs that do more than let time pass."""
    inputs = [step.input.with_joined(False).to_json() for step in list_attempts(session.history)]
    return hash_text(json.dumps(inputs, sort_keys=True, default=dict))


def _render_attempt(attempt: str, lang: str) -> str:
    """Render the transcript of a frozen attempt as HTML."""
    with suppress(SessionError, KeyError, TypeError):  # The notebook may have been edited by hand.
        _, rows = parse_session_file(attempt)
        return render_inputs((data for _, data in rows), lang)
    return ""


def serialize_result(result: ExerciseResult) -> dict[str, Any]:
    """Convert a result to the form that is stored in a session file."""
    saved = {"done": result.done, "marks": result.goals, "slip": result.misconception, "hint": result.hint}
    trial = [dict(entry) for entry in result.trial]
    return saved | {"trial": trial, "warnings": result.warnings, "untested": result.untested}


def parse_result(data: Any) -> ExerciseResult | None:
    """Parse a result saved in a session header, or return None if it is invalid."""
    try:
        goals = tuple((str(text), bool(met)) for text, met in data["marks"])
        trial = tuple(map(dict, data.get("trial", ())))
        warnings = tuple(map(str, data.get("warnings", ())))
        result = ExerciseResult(bool(data["done"]), goals, str(data["slip"]), str(data["hint"]), trial, warnings)
        return replace(result, untested=tuple(number for number in data.get("untested", ()) if isinstance(number, int)))
    except TypeError, KeyError, ValueError:
        return None
