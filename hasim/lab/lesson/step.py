"""`your_turn`: a step of a lesson that the learner performs, with hints and a solution."""

import asyncio
from collections import Counter
from contextlib import suppress
from functools import cached_property
from typing import Any, Final

from hasim.core.cib import Unsupported
from hasim.course import ExerciseError, ExerciseResult, Task
from hasim.course.activities.task import list_observations
from hasim.course.lessons.checkpoints import is_read_only, summarize_state
from hasim.course.lessons.continuation import Credit, Keep, rewind
from hasim.course.lessons.notebooks import language
from hasim.course.lessons.obstacles import (
    can_solve,
    has_warned,
    list_blocking_warnings,
    list_remaining_cautions,
    record_warning,
)
from hasim.course.lessons.registry import list_ids, load_step
from hasim.explain.live.changing_commands import find_change
from hasim.i18n import join_sentences, translate
from hasim.i18n.display import truncate
from hasim.lab import kernel
from hasim.lab.board_view import BoardView
from hasim.lab.card_progress import CardProgress
from hasim.lab.dock import DOCK
from hasim.lab.lesson.answer_form import is_answer
from hasim.lab.lesson.follower import LessonFollower, keep_experiment
from hasim.lab.lesson.task_card import TaskCard, format_inputs, list_attempts, mark_goals
from hasim.lab.magics.shell import on
from hasim.lab.model.controller import BoardController
from hasim.lab.model.user_actions import UserAction, create_write_action
from hasim.lab.notebook import CELL, display_markdown, is_unattended
from hasim.lab.record import RECORD
from hasim.lab.widgets.card import (
    CardAction,
    CardStatus,
    render_checklist,
    render_hint,
    render_instruction,
    render_note,
    render_verdict,
    render_warnings,
)
from hasim.plotting.rendering import RENDER_LOCK
from hasim.replay.files.autosave_journal import has_same_start
from hasim.replay.log.board_actions import resolve_input
from hasim.replay.log.inputs import ECHO_KEY, SOLUTION_KEY, RunAction
from hasim.replay.log.steps import Step
from hasim.replay.sandbox import hide_history, simulate
from hasim.session import Session, SessionError
from hasim.simulator.tools.runtime.shell_runner import has_line_failed

TRIAL_DELAY_SECONDS: Final = 1.0
"""The time after an attempt at which the solution is tried on a copy, so that the trial does not delay the Board."""
MAX_BLOCKER_LENGTH: Final = 40
"""The number of characters that identify a command beside the buttons of a card."""
_RETRY_MARKUP: Final = '<span class="hasim-card-retry"></span>'
"""Makes the page offer Try this step below the saved copy of a card, which has no buttons."""


def your_turn(name: str) -> None:
    """Ask the learner to reach a goal on the lesson's cluster, with buttons, the terminal, or a cell.

    The step notices by itself when its goals are met. It offers hints, and Show me runs the solution. With the
    environment variable ``HASIM_PREDICT=off``, the solution runs immediately.

    Parameters
    ----------
    name : str
        The id of a step of the lesson, such as ``"failover/kill"``.

    Raises
    ------
    KeyError
        If the id is unknown. The message lists the valid ids.
    IPython.core.error.UsageError
        If `start_lesson` has not been called.
    hasim.course.ExerciseError
        With ``HASIM_PREDICT=off``, if the solution does not meet the goals.

    Examples
    --------
    >>> from hasim.lab import start_lesson
    >>> session, board = start_lesson(1, lang="en")
    {...}
    >>> your_turn("failover/kill")
    {...Your turn...fail a second time...}
    """
    lesson, view = kernel.CURRENT.lesson, kernel.CURRENT.view
    if not isinstance(lesson, LessonFollower) or view is None:
        raise kernel.NoSessionError(translate("magic.no_session", language()))
    controller, lang = view.controller, view.controller.lang
    try:
        step = load_step(name, controller.tools)
    except KeyError:
        raise KeyError(translate("step.unknown", lang, name=name, names=", ".join(list_ids("step")))) from None
    if is_unattended():
        _run_solution(step, controller, lesson)
    elif not lesson.show_deferral():
        StepPanel(step, view, lesson).display()


def _run_solution(step: Task, controller: BoardController, lesson: LessonFollower) -> None:
    """Display a step's instruction and run its solution. Raises ExerciseError if that does not meet the goals."""
    lang = controller.lang
    text = step.text.render(lang)
    display_markdown(translate("step.heading", lang, text=text))
    if lesson.is_project:  # Return to the checkpoint, because there is no learner's work to keep.
        lesson.bind_question().prepare("")
    since = len(controller.session.history)
    _, get_checkpoint = lesson.bind_step()
    checkpoint = None if lesson.is_project else get_checkpoint()
    for data in step.list_inputs(controller.session, controller.tools, checkpoint.world if checkpoint else None):
        if data.keys() == {"at", "run"}:
            # Run a plain command as a `%%on` cell would.
            on(data["at"], data["run"])
        else:
            print(_apply_input(data, controller))
    result = step.evaluate_since(controller.session, since)
    if not result.done:
        raise ExerciseError(f"{translate('step.unsolved', lang, text=text)}\n{result.hint}".strip())


def _apply_input(data: dict[str, Any], controller: BoardController) -> str:
    """Apply an input of a solution as if the learner had, and return its transcript.

    `data` is a command such as ``{"at": "node1", "run": "crm_mon -1"}``, a file to write, a fault, a wait, or a Board
    action.
    """
    lang = controller.lang
    data = resolve_input(data, controller.session.world)
    if "run" in data:
        action = UserAction(data | {ECHO_KEY: True})  # The node's terminal shows the command.
    elif "write" in data:
        action = create_write_action(data["at"], data["write"], data["text"], lang)
    elif "fault" in data:
        action = UserAction(data, format_inputs([data], lang))
    else:
        key = "step.wait" if "wait" in data else "board.settle.command"
        action = UserAction(data, translate(key, lang, seconds=data.get("wait")))
    transcript = f"{action.describe(controller.session.world)}\n{data.get('text', '')}".rstrip()
    controller.run_actions(action)
    return transcript


def _has_changed_since(session: Session, start: Session) -> bool:
    """Return whether a session continues `start` with more than waits and read-only commands."""
    count = len(start.history)
    if len(session.history) < count:
        return False
    if count and session.history[count - 1] is not start.history[-1]:  # The histories have diverged.
        return False
    steps = session.history[count:]
    before = start.world
    for step in steps:
        if list_attempts([step]) and not is_read_only(before, step):
            return True
        before = step.world
    # The effect of a command may appear only when the cluster has settled.
    return bool(list_attempts(steps)) and summarize_state(session.world) != summarize_state(start.world)


def _format_step(step: Step, lang: str) -> str:
    return format_inputs([step.input.to_json()], lang)


def _is_meant_to_change(step: Step) -> bool:
    return any(map(find_change, step.programs))


def _describe_failure(attempts: list[Step], lang: str) -> str:
    """Say that the last attempt was a command that failed, or return ""."""
    if not attempts:
        return ""
    last = attempts[-1]
    if isinstance(last.input.action, RunAction) and has_line_failed(last.result):
        return translate("step.failed", lang, node=last.input.action.node, status=last.result.exit)
    return ""


class StepPanel:
    """The card of a step. It watches the cluster until the step is done or the lesson moves on."""

    def __init__(self, step: Task, view: BoardView, lesson: LessonFollower) -> None:
        self._step = step
        self._view = view
        self._controller = view.controller
        self._lesson = lesson
        self._accept_solution, self._get_checkpoint = lesson.bind_step()
        self._index = lesson.last_index
        self._set_resume_mark = lesson.bind_mark()
        self._paused_attempt: Session | None = None
        """The learner's attempt, while an earlier cell uses the cluster."""
        self._new_start: Session | None = None
        """The cluster that an earlier cell has returned to the start of the paused step."""
        self._timer: asyncio.TimerHandle | None = None
        self._last_trial: tuple[Step, str] | None = None
        """The attempt after which the solution was last tried, and the change that has blocked it, if any."""
        self._is_watching = False

        # The step starts in the past if the learner has begun (Keep) or finished (Credit) it early.
        entry = lesson.entry
        start = entry.before if isinstance(entry, Keep | Credit) else view.controller.session
        self._start = start.fork()
        self._solved_earlier = entry.after if isinstance(entry, Credit) else None
        """The state in which the learner met the goals, if that was before the step opened."""
        self._progress = CardProgress()
        self._was_solution_shown = False
        # An unfinished step from an earlier run of the cell keeps its start.
        position = lesson.find_step_start(view.controller.session)
        if position is not None:
            self._start = rewind(self._start, position)
        checkpoint = None if lesson.is_project else self._get_checkpoint()
        self._checkpoint = checkpoint.world if checkpoint else None
        """The lesson's own cluster at the start of the step."""
        node = next((data["at"] for data in self._solution if "at" in data), "")
        self._has_terminal = step.table.get("terminal", bool(node))
        self._feedback = ""
        self._verdict = ""
        self._is_solving = False
        self._hint_count = lesson.count_hints(view.controller.session)
        self._hinted_goal: int | None = None
        """The position of the goal to work on, whose hints `_hint_count` counts."""
        self._other_hint_counts: dict[int, int] = {}
        self._hints: tuple[str, ...] = ()
        self._diagnosis = ""
        """The learner's change that explains the first unmet goal. It is shown without being asked for."""
        self._warnings: tuple[str, ...] = ()
        self._replacement_note = ""
        """What Show me has replaced, and why."""
        # A project has no checkpoint to offer, so it can only repeat a warning.
        can_advise = checkpoint is not None or has_warned(view.controller.session)
        self._obstacle = self._describe_obstacle(self._start) if can_advise else ""
        """The warning that earlier changes are in the way of this step, if they are."""
        self._opened_blocked = bool(self._obstacle)
        self.status: CardStatus = "open"
        self.card = TaskCard("step", view, view.controller.lang, step.table.get("node", node))

    @property
    def _solution(self) -> list[dict[str, Any]]:
        """The sample solution, with the IDs that the cluster has at the start of the step."""
        return self._step.list_inputs(self._start, self._controller.tools, self._checkpoint)

    def display(self) -> None:
        """Display the card and start watching the cluster."""
        self._open()
        self.card.display()
        RECORD.attach(*self._progress.keys)

    def _describe_obstacle(self, session: Session) -> str:
        """Return a warning if the sample solution fails on a session, or "".

        It repeats the warnings of earlier steps that explain the failure, and offers the checkpoint if there is one.
        """
        if self._can_solve(session):
            return ""
        lang = self._controller.lang
        since = min(len(self._start.history), len(session.history))
        earlier = list_blocking_warnings(self._step, self._solution, session, since, self._controller.tools)
        if not earlier and self._checkpoint is not None:
            earlier = list_remaining_cautions(session, since, self._controller.tools)
        sentences = [translate("warning.earlier", lang, warning=warning) for warning in earlier]
        if self._checkpoint is not None:
            sentences.append(translate("warning.checkpoint", lang))
        if not sentences:  # In a project, the learner's own names are enough to break the sample solution.
            return ""
        return join_sentences([translate("warning.blocked", lang), *sentences], lang)

    def _open(self) -> None:
        """Make this the lesson's current step, watch the cluster, and check the goals."""
        self._lesson.add_step(self._index, self)
        self._save_mark()
        self.status = "open"
        self._paused_attempt = None
        self._warnings = ()
        self._replacement_note = ""
        self._set_watching(True)
        self._check()

    def _save_mark(self) -> None:
        self._set_resume_mark(self._controller.session, [len(self._start.history), self._hint_count])

    def _set_watching(self, is_on: bool) -> None:
        """Start or stop checking the goals after each change of the cluster."""
        self._new_start = None
        self._cancel_trial()
        if is_on and not self._is_watching:
            self._controller.observe(self._on_refresh, "revision")
        elif self._is_watching and not is_on:
            self._controller.unobserve(self._on_refresh, "revision")
        self._is_watching = is_on

    def pause(self) -> None:
        """Stop watching the cluster, which an earlier cell is about to use."""
        if self._is_watching:
            self._set_watching(False)
            if self._paused_attempt is None and self.status == "open":
                self._paused_attempt = self._controller.session.fork()
            self._render()

    def resume_if_unchanged(self) -> None:
        """Watch the cluster again if it is back at the start of the step.

        An earlier attempt stays available until the learner begins a new one.
        """
        if self._paused_attempt is None:
            return
        session = self._controller.session
        if not self._lesson.is_project:
            start = summarize_state(self._start.world)
            if summarize_state(session.world) != start:
                return
            has_earlier_attempt = summarize_state(self._paused_attempt.world) != start
            if has_earlier_attempt:
                # Stay paused. `_on_refresh` reopens the step when the learner changes the cluster.
                self._set_watching(True)
                self._new_start = session.fork()
                return
            self._start = session.fork()
        self._open()

    def _resume(self) -> None:
        """Return to the learner's attempt or, if the step was skipped, to its start."""
        self._lesson.add_step(self._index, self)
        self._set_watching(False)
        start = self._start  # `_return_to` overwrites it.
        self._was_solution_shown = False
        if self._paused_attempt is None:
            self.restart()
        elif not self._lesson.is_project:
            self._return_to(self._paused_attempt)
        self._start = start
        self._open()

    def skip(self) -> None:
        """Apply the solution, and mark the step as skipped."""
        if self.status == "done":
            return
        self._lesson.add_step(self._index, self)
        self._set_watching(False)
        self.show_solution()
        self.status = "skipped"
        self._verdict = render_note(translate("step.skipped.solved", self._controller.lang))
        self._render()

    def show_hint(self) -> None:
        """Reveal one more hint."""
        self._hint_count += 1
        self._save_mark()
        self._render()

    def restart(self) -> None:
        """Return to the start of the step, and keep the attempt as a branch."""
        self._return_to(self._start)

    def _use_checkpoint(self) -> None:
        """Start the step from the lesson's own cluster, and keep the learner's as a branch."""
        self._obstacle = ""
        self._opened_blocked = False
        self._set_watching(False)
        DOCK.activate(self._view)
        keep_experiment(self._controller)
        self._start = self._get_checkpoint() or self._start
        self._view.animator.forget()
        self._controller.restore(self._start)
        self._open()

    def _return_to(self, start: Session) -> str:
        """Restore a state. Return the name of the branch that keeps the learner's work, or "" if there was none."""
        controller = self._controller
        self._start = start
        branch = ""
        DOCK.activate(self._view)
        if not has_same_start(controller.session.replay.header, start.replay.header):  # The learner has opened a file.
            controller.open(start.fork())
        elif controller.session.world is not start.world:
            if list_attempts(controller.session.history[self._count_earlier_inputs() :]):
                branch = keep_experiment(controller)
            self._view.animator.forget()  # Do not animate the jump.
            controller.restore(start)
        return branch

    def _try_solution(self, start: Session) -> ExerciseResult:
        with suppress(SessionError):  # A Board action can be impossible on the learner's cluster.
            return self._step.evaluate_since(simulate(start, *self._solution), len(start.history), self._checkpoint)
        return ExerciseResult(False)

    def _choose_solution_start(self) -> tuple[Session, list[str]]:
        """Return the state from which to run the solution and, if that replaces any work, sentences that say why."""
        session, lang = self._controller.session, self._controller.lang
        # A project keeps the learner's work if the solution succeeds on top of it.
        if self._lesson.is_project and session.world is not self._start.world and self._try_solution(session):
            return session.fork(), []

        # If earlier changes make the solution fail from the start of the step, use the lesson's checkpoint.
        result = self._try_solution(self._start)
        if not result and (checkpoint := self._get_checkpoint()):
            reason = [translate("step.replaced.checkpoint", lang)]
            unmet = [text for text, is_met in result.goals if not is_met]
            if unmet:
                reason.append(translate("step.replaced.goal", lang, goal=unmet[0].rstrip(".。")))
            return checkpoint, reason
        has_undone_past_start = self._count_earlier_inputs() < len(self._start.history)
        if has_undone_past_start or _has_changed_since(session, self._start):
            return self._start, [translate("step.replaced.start", lang)]
        return self._start, []

    def show_solution(self) -> None:
        """Run the solution from the start of the step or, if it does not fit the learner's cluster, the checkpoint.

        A project keeps the work on the current step too, if possible. The card says what was replaced, and why.
        """
        lang = self._controller.lang
        start, reason = self._choose_solution_start()
        metadata = {SOLUTION_KEY: True} if self._lesson.is_project else {}
        self._is_solving = True  # The goals may be met before the last command.
        try:
            branch = self._return_to(start)
            if reason and branch:
                reason.append(translate("step.replaced.kept", lang, name=branch))
            self._replacement_note = join_sentences(reason, lang)
            self._obstacle = ""
            self._opened_blocked = False
            for data in self._solution:
                _apply_input(data | metadata, self._controller)
        finally:
            self._is_solving = False
        # A shown solution does not count as progress, except in a project, where the gradebook reports it instead.
        self._was_solution_shown = not self._lesson.is_project
        self._on_refresh(None)  # This checks the goals and updates `status`.
        self._was_solution_shown = self._was_solution_shown and self.status == "done"

    def _on_refresh(self, _: object) -> None:
        """Check the goals or, if the learner has begun a new attempt at a paused step, reopen it."""
        if self._is_solving:
            return
        try:
            if self._new_start is None:
                self._check()
            elif _has_changed_since(self._controller.session, self._new_start):
                self._start = self._new_start
                self._open()
        except ExerciseError as error:  # An exception would interrupt the Board's other observers.
            self._feedback = render_note(translate("author.for_instructor", self._controller.lang, reason=error))
            self._render()

    def _count_earlier_inputs(self) -> int:
        """Return the number of inputs from before the step that are still in the history."""
        return sum(old is new for old, new in zip(self._start.history, self._controller.session.history, strict=False))

    def _check(self) -> None:
        """Grade the learner's attempt, and update the card."""
        session = self._controller.session
        lang = self._controller.lang
        since = self._count_earlier_inputs()
        result = self._evaluate(since)
        if self.status == "done" and not result.done:  # A pass stands while the learner resolves its warning.
            return
        attempts = list_attempts(session.history[since:])
        result = self._step.add_hints(result, hide_history(session, since), lang)
        self._follow_hints(result)
        self._diagnosis = ""
        self._cancel_trial()
        if self._opened_blocked and not result.done:  # The learner may have taken the change back, or started over.
            self._obstacle = self._describe_obstacle(session)
        if self._has_undone_setup(since):
            self._feedback = ""
            self._verdict = render_note(translate("step.undone", lang))
        elif result.done:
            self._complete(result, since)
        elif self._has_adopted_cluster(since):
            self._feedback = ""
            self._verdict = render_note(translate("step.adopted", lang))
        elif attempts and (is_answer(attempts[-1]) or not self._has_only_inspected(attempts[-1], since)):
            self._review_attempt(result, attempts, since)
        else:
            # The learner has at most inspected the cluster, so no goal is marked as failed.
            self._feedback = render_checklist(mark_goals(result, has_failed=False), (), lang)
            self._verdict = render_note(_describe_failure(attempts, lang))
        self._render()

    def _follow_hints(self, result: ExerciseResult) -> None:
        """Offer the hints of the goal to work on. The learner asks for those of each goal separately."""
        self._hints = result.next_hints
        marks = [is_met for _, is_met in result.goals]
        if all(marks):
            return
        previous, self._hinted_goal = self._hinted_goal, marks.index(False)
        if previous is not None and previous != self._hinted_goal:
            self._other_hint_counts[previous] = self._hint_count
            self._hint_count = self._other_hint_counts.get(self._hinted_goal, 0)
            self._save_mark()

    def _evaluate(self, since: int) -> ExerciseResult:
        """Evaluate the goals in the state that met them before the step opened, or else in the current one."""
        if self._solved_earlier is not None and not self._step.evaluate_since(self._solved_earlier, since).done:
            self._solved_earlier = None
        return self._step.evaluate_since(self._solved_earlier or self._controller.session, since, self._checkpoint)

    def _complete(self, result: ExerciseResult, since: int) -> None:
        """Mark the step, which began after `since` inputs, as done, and report that to the lesson."""
        session, lang = self._controller.session, self._controller.lang
        self.status = "done"
        if self._was_solution_shown:
            self._verdict = render_note(translate("step.shown", lang))
        else:
            self._verdict = render_verdict(translate("step.done", lang), is_success=True)
            if self._is_watching:  # Otherwise, it is being skipped.
                self._progress.mark_done()
        solved = self._solved_earlier or session
        self._accept_solution(solved)
        self._set_resume_mark(session, None)  # There is nothing left to resume.
        self._warnings = result.warnings
        if result.warnings:  # Keep watching, so that a warning disappears with its cause.
            record_warning(session, self._step, since, len(solved.history))
        else:
            self._lesson.leave_steps(self._index)

    def _review_attempt(self, result: ExerciseResult, attempts: list[Step], since: int) -> None:
        """Set the feedback and the verdict for an attempt that has not met all goals."""
        session = self._controller.session
        lang = self._controller.lang
        last = attempts[-1]
        observations = list_observations(self._step, hide_history(session, since), result, lang)
        if result.is_diagnosed:
            self._diagnosis = result.hint
        else:  # If the hint is a goal's observation plus advice, it replaces that observation.
            observations = [result.hint if text and result.hint.startswith(text) else text for text in observations]

        # After a delay, `_run_trial` tries the solution on a copy. `blocker` is the input that made it fail.
        tried_attempt, blocker = self._last_trial or (None, "")
        if tried_attempt is last and blocker:
            has_failed = True
            verdict = translate("step.stuck", lang, change=truncate(blocker, MAX_BLOCKER_LENGTH))
        else:
            has_failed = has_line_failed(last.result) and _is_meant_to_change(last)
            progress = translate("exercise.incomplete", lang, met=result.goals_met, count=len(result.goals))
            verdict = _describe_failure(attempts, lang) or progress
        if tried_attempt is not last and not self._lesson.is_project:
            self._schedule_trial(last)
        self._feedback = render_checklist(mark_goals(result, has_failed=has_failed), observations, lang)
        self._verdict = render_note(verdict)

    def _has_adopted_cluster(self, since: int) -> bool:
        """Return whether the learner has continued with other settings than the step assumes."""
        session = self._controller.session
        # Only What if applies instant inputs.
        return session.nodes != self._start.nodes or any(step.input.is_instant for step in session.history[since:])

    def _has_undone_setup(self, since: int) -> bool:
        """Return whether a change that led to the step has been undone and not repeated.

        `since` is the number of inputs from before the step that are still in the history.
        """
        session, lang = self._controller.session, self._controller.lang
        if self._lesson.is_project:  # The earlier changes are the learner's own work.
            return False
        if not has_same_start(session.replay.header, self._start.replay.header):  # The learner has opened a file.
            return False
        undone = Counter(_format_step(step, lang) for step in list_attempts(self._start.history[since:]))
        undone -= Counter(_format_step(step, lang) for step in session.history[since:])
        # Undoing read-only commands does no harm.
        return bool(undone) and _has_changed_since(self._start, rewind(self._start, since))

    def _has_only_inspected(self, last: Step, since: int) -> bool:
        """Return whether the learner has only looked something up, in a step that asks for a change."""
        if self._step.checks_commands or since < len(self._start.history) or _is_meant_to_change(last):
            return False
        return not _has_changed_since(self._controller.session, self._start)

    def _schedule_trial(self, attempt: Step) -> None:
        with suppress(RuntimeError):  # There is no event loop.
            loop = asyncio.get_running_loop()
            self._timer = loop.call_later(TRIAL_DELAY_SECONDS, self._run_trial, attempt)

    def _cancel_trial(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None

    def _run_trial(self, attempt: Step) -> None:
        """Suggest Start over if the solution works from the start of the step, but not after the learner's changes."""
        with RENDER_LOCK, suppress(ExerciseError, Unsupported):
            session = self._controller.session
            # Without a timer, the trial has been canceled.
            if self._timer is None or CELL.is_running or not _has_changed_since(session, self._start):
                return
            is_stuck = not self._can_solve(session) and self._can_solve_from_start
            blocker = self._find_blocker(session) if is_stuck else ""
            self._last_trial = attempt, blocker
            if is_stuck:
                self._on_refresh(None)

    def _find_blocker(self, session: Session) -> str:
        """Return the first line of the input that made the sample solution fail, or "".

        The search goes backward until it reaches a state in which the solution works.
        """
        tried_attempt, known_blocker = self._last_trial or (None, "")
        for position in reversed(range(len(self._start.history), len(session.history))):
            step = session.history[position]
            before = rewind(session, position)
            if step is tried_attempt and known_blocker:  # The previous search covered the rest.
                return known_blocker
            if list_attempts([step]) and self._can_solve(before):
                return _format_step(step, self._controller.lang).partition("\n")[0]
        return ""

    @cached_property
    def _can_solve_from_start(self) -> bool:
        return self._can_solve(self._start)

    def _can_solve(self, session: Session) -> bool:
        return can_solve(self._step, self._solution, session, len(self._start.history))

    def close(self) -> None:
        """Stop watching the cluster, and mark the step as skipped unless it is done."""
        self._set_watching(False)
        self._paused_attempt = None
        if self.status == "open":
            self.status = "skipped"
            self._verdict = render_note(translate("step.skipped", self._controller.lang))
            self._render()
        elif self._warnings:  # Remove the terminal that was kept for resolving them.
            self._render()

    def _render(self) -> None:
        """Update the card of a closed, paused, or open step."""
        lang = self._controller.lang
        progress = self._progress.render(lang)
        instruction = render_instruction(translate("step.title", lang), self._step.text.render(lang), progress)
        if self.status != "open":
            self._render_closed(instruction)
        elif self._paused_attempt is not None:
            actions = [CardAction("resume", translate("step.resume", lang), self._resume)]
            self.card.show("open", instruction, verdict=render_note(translate("step.paused", lang)), actions=actions)
        else:
            self._render_open(instruction)

    def _render_open(self, instruction: str) -> None:
        """Show the card of an open step, with its goals, hints, and buttons."""
        session, lang = self._controller.session, self._controller.lang
        notice = render_note(self._replacement_note)
        offers: list[CardAction] = []
        if self._obstacle:
            notice += render_warnings([self._obstacle], lang)
        if self._obstacle and self._checkpoint is not None:
            offers = [CardAction("checkpoint", translate("warning.use_checkpoint", lang), self._use_checkpoint)]
        has_changed = session.world is not self._start.world
        shown = self._hints[: self._hint_count]
        hidden = self._hints[self._hint_count :]
        self.card.show(
            "open",
            instruction,
            feedback=notice + self._feedback,
            details="".join(render_hint(hint, lang) for hint in (self._diagnosis, *shown) if hint),
            verdict=self._verdict,
            actions=[
                *offers,
                CardAction("hint", translate("exercise.next_hint", lang), self.show_hint if hidden else None),
                CardAction("show", translate("exercise.show", lang), self.show_solution),
                CardAction("restart", translate("exercise.restart", lang), self.restart if has_changed else None),
            ],
            has_terminal=self._has_terminal,
            form=self.card.form.build(self._step, self._count_earlier_inputs()),
        )

    def _render_closed(self, instruction: str) -> None:
        """Show the card of a done or skipped step. It keeps its terminal while a warning can be resolved."""
        lang = self._controller.lang
        session = self._solved_earlier or self._controller.session
        transcript = self.card.render_transcript(session.history[self._count_earlier_inputs() :])
        actions: list[CardAction] = []
        can_retry = self.status == "skipped" or self._was_solution_shown
        if self._warnings:
            actions.append(CardAction("restart", translate("exercise.restart", lang), self._resume))
        elif can_retry:
            actions.append(CardAction("restart", translate("step.reopen", lang), self._resume))
        has_terminal = bool(self._warnings) and self._is_watching
        self.card.show(
            self.status,
            instruction,
            feedback=render_note(self._replacement_note) + render_warnings(self._warnings, lang),
            details="" if has_terminal else transcript,
            verdict=self._verdict,
            actions=actions,
            has_terminal=has_terminal,
            saved=_RETRY_MARKUP if can_retry else "",
        )
