"""`your_turn`: a step of a lesson that the learner performs, with hints and a solution."""

from __future__ import annotations

import os
from html import escape
from typing import Any

import ipywidgets as widgets

from hasim.course import ExerciseError, LessonStep
from hasim.course.notebooks import language
from hasim.course.step_data import list_step_ids, load_step
from hasim.i18n import format_list, join_sentences, translate
from hasim.lab import kernel
from hasim.lab.lesson.follower import LessonFollower
from hasim.lab.magics.predict import PREDICT_ENV_VAR
from hasim.lab.magics.shell import on
from hasim.lab.model.controller import BoardController
from hasim.lab.model.user_actions import UserAction, create_write_action
from hasim.lab.notebook import display_markdown
from hasim.lab.widgets.base import create_button, update_traits
from hasim.lab.widgets.static_copy import StaticCopy
from hasim.replay.inputs import ECHO_KEY, SOLUTION_KEY, RunAction, SettleAction, WaitAction
from hasim.replay.sandbox import simulate
from hasim.views.palette import THEME


def your_turn(step: str | LessonStep) -> None:
    """Ask the learner to reach a goal on the lesson's cluster, with buttons, the terminal, or a cell.

    The step notices by itself when its goals are met. It offers hints, and Show me runs the solution. With the
    environment variable ``HASIM_PREDICT=off``, the solution runs immediately.

    Parameters
    ----------
    step : str or hasim.course.LessonStep
        Your own step, or the id of a built-in one, such as ``"failover/kill"``.

    Raises
    ------
    KeyError
        If the id is unknown. The message lists the valid ids.
    IPython.core.error.UsageError
        If `start_lesson` has not been called.
    hasim.course.ExerciseError
        If a goal is defined incorrectly or, with ``HASIM_PREDICT=off``, if the solution does not meet the goals.

    Examples
    --------
    >>> from hasim.lab import start_lesson
    >>> session, board = start_lesson(1, lang="en")
    {...}
    >>> your_turn("failover/kill")
    {...'**Your turn:** Make `httpd` fail a second time...}
    """
    lesson, view = kernel.CURRENT.lesson, kernel.CURRENT.view
    if not isinstance(lesson, LessonFollower) or view is None:
        raise kernel.NoSessionError(translate("magic.no_session", language()))
    controller, lang = view.controller, view.controller.lang
    if isinstance(step, str):
        try:
            step = load_step(step)
        except KeyError:
            raise KeyError(translate("step.unknown", lang, name=step, names=", ".join(list_step_ids()))) from None
    text = step.task.text.render(lang)
    display_markdown(translate("step.heading", lang, text=text))
    if os.environ.get(PREDICT_ENV_VAR) != "off":
        StepPanel(step, controller, lesson).display()
        return
    if lesson.is_project:  # Without a learner, there is no work to keep.
        lesson.bind_cell()()
    since = len(controller.session.history)
    for data in step.list_inputs(controller.session, controller.tools):
        if data.keys() == {"at", "run"}:
            on(data["at"], data["run"])
        else:
            print(_apply_input(data, controller))
    if not (result := step.evaluate(controller.session, since)).done:
        raise ExerciseError(f"{translate('step.unsolved', lang, text=text)}\n{result.hint}".strip())


def _apply_input(data: dict[str, Any], controller: BoardController) -> str:
    """Apply an input of a solution as if the learner had, and return its transcript."""
    lang = controller.lang
    if "run" in data:
        action = UserAction(data | {ECHO_KEY: True})
    elif "write" in data:
        action = create_write_action(data["at"], data["write"], data["text"], lang)
    elif "fault" in data:
        targets = ", ".join(data.get("between") or [data[key] for key in ("node", "host", "disk") if key in data])
        action = UserAction(data, translate(f"step.fault.{data['fault']}", lang, targets=targets))
    else:
        key = "step.wait" if "wait" in data else "board.settle.command"
        action = UserAction(data, translate(key, lang, seconds=data.get("wait")))
    transcript = f"{action.describe(controller.session.world)}\n{data.get('text', '')}".rstrip()
    controller.run_actions(lambda: action)
    return transcript


class StepPanel:
    """The state, hints, and buttons of a step. It watches the cluster until the step is done or the lesson moves on."""

    def __init__(self, step: LessonStep, controller: BoardController, lesson: LessonFollower) -> None:
        self._step, self._controller, self._lesson = step, controller, lesson
        self._prepare_cluster = lesson.bind_cell()
        self._hint_count, self._solution_html, self._status = 0, "", "open"
        self._start = controller.session.history
        self._feedback: list[str] = []
        lang = controller.lang
        self._hint = create_button(translate("step.hint", lang), self.show_hint, icon="lightbulb-o")
        self._show = create_button(translate("step.show", lang), self.show_solution, icon="terminal")
        self._restart = create_button(translate("exercise.restart", lang), self.restart, icon="refresh")
        buttons = [self._hint.add_class("hasim-step-hint"), self._show.add_class("hasim-step-show")]
        can_restart = lesson.has_checkpoint and not lesson.is_project
        self._buttons = widgets.HBox([*buttons, self._restart] if can_restart else buttons)
        self._text, self._notices, self._copy = widgets.HTML(), widgets.Output(), StaticCopy()

    def display(self) -> None:
        """Display the panel and start watching the cluster."""
        self._lesson.leave_step()
        self._check()
        if self._status == "open":
            self._controller.observe(self._on_refresh, "revision")
            self._lesson.on_leave = self._close
        self._copy.display(widgets.VBox([self._notices, self._text, self._buttons]).add_class("hasim-step"))

    def show_hint(self) -> None:
        """Reveal one more hint."""
        self._hint_count += 1
        self._render()

    def restart(self) -> None:
        """Return to the start of the step, and keep the attempt as a branch."""
        self._notices.clear_output(wait=True)
        with self._notices:
            self._prepare_cluster()
        self._start = self._controller.session.history
        self._on_refresh(None)

    def show_solution(self) -> None:
        """Return to the start of the step, and type its solution in the terminal.

        A project stays on the learner's cluster if the solution works there.
        """
        controller, session = self._controller, self._controller.session
        inputs = self._step.list_inputs(session, controller.tools)
        if not (self._lesson.is_project and self._step.evaluate(simulate(session, *inputs), len(session.history)).done):
            self.restart()
        controller.panel = "terminal"
        metadata = {SOLUTION_KEY: True} if self._lesson.is_project else {}
        transcript = escape("\n".join([_apply_input(data | metadata, controller) for data in inputs]))
        self._solution_html = f'<pre style="margin:4px 0;line-height:1.4;white-space:pre-wrap">{transcript}</pre>'
        self._render()

    def _on_refresh(self, _: object) -> None:
        try:
            self._check()
        except ExerciseError as error:  # An exception would interrupt the Board's other observers.
            message = translate("author.for_instructor", self._controller.lang, reason=error)
            self._solution_html = escape(message)
            self._render()
        if self._status == "done":
            self._lesson.complete_step()

    def _check(self) -> None:
        session, lang = self._controller.session, self._controller.lang
        since = sum(old is new for old, new in zip(self._start, session.history, strict=False))
        result = self._step.evaluate(session, since)
        goals = [text for text, met in result.goals if not met]
        attempts = [step for step in session.history if not isinstance(step.input.action, WaitAction | SettleAction)]
        self._feedback = []
        if not goals:
            self._status = "done"
        elif attempts and not any(step is attempts[-1] for step in self._start):
            if isinstance(action := attempts[-1].input.action, RunAction) and (status := attempts[-1].result.exit):
                self._feedback.append(translate("step.failed", lang, node=action.node, status=status))
            self._feedback.append(translate("step.unmet", lang, goals=format_list(goals, lang)))
            self._feedback += [result.hint] if result.hint else []
        self._render()

    def _close(self) -> None:
        self._controller.unobserve(self._on_refresh, "revision")
        if self._status == "open":
            self._status = "skipped"
            self._render()

    def _render(self) -> None:
        is_open = self._status == "open"
        update_traits(self._text, value=self._format(self._status))
        update_traits(self._hint, disabled=self._hint_count >= len(self._step.hints))
        update_traits(self._restart.layout, display=None if self._feedback else "none")
        update_traits(self._buttons.layout, display=None if is_open else "none")
        self._copy.update(self._format("closed" if is_open else self._status))  # The copy cannot watch the cluster.

    def _format(self, status: str) -> str:
        lang, hints = self._controller.lang, self._step.hints
        lines = [escape(translate("exercise.hint", lang, hint=hint.render(lang))) for hint in hints[: self._hint_count]]
        has_feedback = status == "open" and self._feedback
        text = escape(join_sentences(self._feedback, lang) if has_feedback else translate(f"step.{status}", lang))
        lines.append(self._solution_html + (f"<b>{text}</b>" if status == "done" else f"<em>{text}</em>"))
        color = {"done": THEME.ok, "open": THEME.accent}.get(status, THEME.muted)
        style = f"border-left:4px solid {color};padding:2px 10px;line-height:1.6"
        attributes = f'role="status" data-hasim-step="{status}" lang="{lang}" style="{style}"'
        return f"<div {attributes}>{''.join(f'<div>{line}</div>' for line in lines)}</div>"
