"""`exercise`: a panel with an exercise's description, controls, result and Board."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import date
from enum import IntEnum
from html import escape
from textwrap import indent
from typing import Any

import ipywidgets as widgets

from hasim.course import Exercise, ExerciseError, ExerciseResult, QuizExercise, load_exercises
from hasim.course.exam import PRACTICE_EXAM
from hasim.course.exercise import Inputs
from hasim.course.incidents.exercise import IncidentExercise
from hasim.course.notebooks import language
from hasim.course.registry import add_exercises
from hasim.course.spaced_repetition import PracticeAttempt, record_attempt
from hasim.i18n import translate
from hasim.lab.autosave_folder import get_autosave_folder, hash_text
from hasim.lab.board import Board
from hasim.lab.dock import DOCK
from hasim.lab.notebook import display_markdown
from hasim.lab.record import RECORD
from hasim.lab.widgets.base import PANEL_STYLE, create_button, update_traits
from hasim.lab.widgets.static_copy import StaticCopy
from hasim.replay.autosave_journal import FIRST_ANSWER_KEY, has_same_start
from hasim.replay.inputs import SessionError, format_session_file, parse_input, parse_session_file
from hasim.session import Session
from hasim.views.palette import THEME

DONE, OPEN, HINT = THEME.ok, THEME.error, THEME.accent
RESULT_KEY = "verdict"
"""The session header key that stores the last result for display. Grading ignores it."""


class FeedbackLevel(IntEnum):
    """How much feedback to show besides pass or fail."""

    NONE = 0
    GOALS = 1
    ALL = 2
    """Show the goals and misconception hints."""


def exercise(
    name: str | Exercise,
    *,
    lang: str | None = None,
    hints: bool = True,
    exam: int = PRACTICE_EXAM,
    board: Board | None = None,
) -> ExercisePanel:
    """Show an exercise with its own cluster.

    Later ``%%on`` and ``%%write`` cells act on this cluster. Running the cell again restores the cluster, the
    answer, and the result from the autosave. Each attempt that passes Check, and the first answer to a quiz, is
    saved in the notebook for ``hasim grade``. Nothing that the learner does later changes it.

    Parameters
    ----------
    name : str, TaskExercise or QuizExercise
        Your own exercise, or the id of a built-in one, such as ``"scores/home"`` (see `hasim.course.load_exercises`).
    lang : str, optional
        The interface language. Defaults to the notebook's language.
    hints : bool, default True
        Whether to show hints about misconceptions. If False, the Board has terminals but no diagram, plots, or
        explanations. The goals are listed either way.
    exam : int, default 1
        The seed for exam tasks.
    board : Board, optional
        A Board on which the learner has already worked on this task, as in the final project. It is used instead of a
        new one if its session was created with ``task.setup.create_session(name=task.name)``.

    Returns
    -------
    ExercisePanel
        A displayable panel with the attributes `session` and `board` and the method `check`.

    Raises
    ------
    KeyError
        If the id is unknown. The message lists the valid ids.
    hasim.course.ExerciseError
        If your own exercise is defined incorrectly, for example with a mistyped resource name in a goal.

    Examples
    --------
    >>> panel = exercise("failover/bring-back", lang="en")
    >>> panel.session.cleanup("httpd")
    >>> panel.check().misconception
    'cleanup-moves-back'
    """
    panel_lang = lang or language()
    if isinstance(name, str):
        exercises = load_exercises(exam)
    else:
        exercises = add_exercises([name], exam, panel_lang)
        name.validate(panel_lang)
        name = name.name
    if name not in exercises:
        raise KeyError(translate("exercise.unknown", panel_lang, name=name, names=", ".join(exercises)))
    feedback = FeedbackLevel.ALL if hints else FeedbackLevel.GOALS
    if board is not None and board.session.header.get("exercise") != name:
        board = None
    return ExercisePanel(exercises[name], panel_lang, feedback=feedback, board=board, investigating=not hints)


def identify_attempt(exercise: Exercise) -> str:
    """Return the key of an exercise in the notebook's record. Each initial state, as in an exam, has its own."""
    setup = exercise.setup
    start = json.dumps([setup.scenario, setup.inputs, setup.settings, setup.metadata], sort_keys=True, default=dict)
    return f"{exercise.name}#{hash_text(start)}"


def get_first_answer(quiz: Exercise) -> str:
    """Return the answer to a quiz that counts, or "" if there is none yet."""
    try:
        header, _ = parse_session_file(RECORD.get_attempt(identify_attempt(quiz)))
    except SessionError:
        return ""
    return str(header.get(FIRST_ANSWER_KEY, ""))


def keep_first_answer(quiz: Exercise, header: Mapping[str, Any], answer: str) -> None:
    """Freeze an answer unless the quiz already has one. `header` is that of a session of the quiz."""
    RECORD.keep_attempt(identify_attempt(quiz), format_session_file({**header, FIRST_ANSWER_KEY: answer}, ()))


class ExercisePanel:
    """A panel with an exercise's description, answer choices (for a quiz), buttons, result and Board."""

    _TRIAL_BRANCH_KEY = "exercise.trial_branch"

    def __init__(
        self,
        exercise: Exercise,
        lang: str,
        *,
        feedback: FeedbackLevel = FeedbackLevel.ALL,
        is_graded: bool = True,
        board: Board | None = None,
        investigating: bool = False,
    ) -> None:
        self.exercise, self.lang, self.feedback, self.is_graded = exercise, lang, feedback, is_graded
        self._has_own_board = board is None
        self.board = board or self._create_board()
        self.board.controller.investigating = investigating or isinstance(exercise, IncidentExercise)
        self.board.controller.can_search = False
        self._answers = self._create_choices() if isinstance(exercise, QuizExercise) else None
        resumed = self._has_own_board and self._resume()
        self.result = parse_result(self.session.header.get(RESULT_KEY))
        if self._answers is not None:
            self._answers.value = self.answer if self.answer in dict(self._answers.options).values() else None
            self._answers.observe(lambda event: self._on_answer(str(event["new"] or "")), "value")
        self._page, self._copy = widgets.HTML(), StaticCopy()
        buttons = [self._create_button("check", self.check, "check")]
        if isinstance(exercise, QuizExercise):
            buttons.append(self._create_button("play", self._check_and_play, "play"))
        if self._has_own_board:
            buttons.append(self._create_button("restart", self.restart, "refresh"))
        self.buttons = widgets.HBox(buttons, layout={"flex_flow": "row wrap"})
        """The row of action buttons."""
        self._trial_branch, self._home_branch = translate(self._TRIAL_BRANCH_KEY, lang), ""
        self._checked = self.session.fork()
        self._watch = self._create_button("watch", self.watch_trial, "play")
        self._return = self._create_button("return", self.leave_trial, "arrow-left")
        self._watching_note = widgets.HTML(escape(translate("exercise.watching", lang))).add_class("hasim-trial-note")
        self._watching = widgets.VBox([self._watching_note, self._return])
        self.board.controller.observe(lambda _: self._show_buttons(), "revision")
        parts = [self._answers, self.buttons, self._page, self._watch, self._watching]
        self.widget = widgets.VBox([part for part in parts if part is not None])
        self.widget.add_class("hasim-exercise")
        self._show(translate("exercise.restored", lang) if resumed else "")

    @property
    def session(self) -> Session:
        """The learner's session."""
        return self.board.session

    def _create_board(self) -> Board:
        title = self.exercise.title.render(self.lang).partition(":")[0]
        return Board(self.exercise.setup.create_session(self.lang, self.exercise.name), lang=self.lang, title=title)

    def _resume(self) -> bool:
        """Restore the autosaved session and return whether it contains earlier work."""
        autosave = self.board.controller.autosave
        if (
            autosave is not None
            and autosave.resumable is not None
            and self._is_same_exercise(autosave.resumable.header)
        ):
            autosave.resume(lambda done, of: None)
        if autosave is not None and autosave.messages:  # The replay was incomplete, so the saved result is stale.
            self.session.set_metadata(RESULT_KEY, None)
        return bool(self.session.history or self.session.redo_stack or self.answer or RESULT_KEY in self.session.header)

    def _is_same_exercise(self, header: Mapping[str, Any]) -> bool:
        """Return whether a saved session with this header belongs to this exercise."""
        return has_same_start(header, self.session.header)

    def _create_choices(self) -> widgets.ToggleButtons:
        quiz = self.exercise
        assert isinstance(quiz, QuizExercise)
        options = [(quiz.format_choice(choice, self.lang), choice) for choice in quiz.list_choices(self.session)]
        return widgets.ToggleButtons(
            options=options, value=None, layout=widgets.Layout(width="auto"), style={"button_width": "auto"}
        )

    def _create_button(self, key: str, callback: Callable[[], object], icon: str) -> widgets.Button:
        widget = create_button(translate(f"exercise.{key}", self.lang), lambda: self._handle_click(callback), icon=icon)
        widget.add_class(f"hasim-exercise-{key}")
        return widget

    def _handle_click(self, callback: Callable[[], object]) -> None:
        """Activate this Board and run `callback`, displaying errors that ipywidgets would swallow."""
        try:
            DOCK.activate(self.board.view)
            callback()
        except ExerciseError as error:
            self._set_html(render_line(translate("author.for_instructor", self.lang, reason=error), HINT))
        except Exception as error:
            self._set_html(render_line(self.board.controller.handle_error(error), OPEN))

    def _on_answer(self, answer: str) -> None:
        # Store the answer in the session header for grading.
        self.session.set_metadata("answer", answer)
        self._copy_first_answer()
        self._clear_result()

    def _clear_result(self) -> None:
        """Clear the displayed and the saved result."""
        self.result = None
        self.session.set_metadata(RESULT_KEY, None)
        self._show()

    @property
    def answer(self) -> str:
        """The selected answer, or ""."""
        return str(self.session.header.get("answer", ""))

    def check(self) -> ExerciseResult:
        """Evaluate the cluster or the selected answer, then show, log and return the result."""
        self.leave_trial()
        self.result = self._evaluate()
        self.session.set_metadata(RESULT_KEY, serialize_result(self.result) if self.result.done is not None else None)
        self._freeze_attempt(self.result)
        self._checked = self.session.fork()
        if self.result.done is not None:
            self._log_attempt(solved=self.result.done)
        self._show()
        return self.result

    def _evaluate(self) -> ExerciseResult:
        result = self.exercise.evaluate(self.session, self.answer, self.lang)
        if isinstance(self.exercise, IncidentExercise) and not all(met for _, met in result.goals[:-1]):
            return replace(result, trial=())  # Watching the failover test would reveal a cause that is still present.
        return result

    @property
    def was_helped(self) -> bool:
        """Whether a hint has revealed the solution."""
        return False

    def _log_attempt(self, *, solved: bool) -> None:
        if folder := get_autosave_folder():
            with suppress(OSError):  # Show the result even if the log cannot be written.
                record_attempt(folder, PracticeAttempt(self.exercise.name, date.today(), solved, self.was_helped))

    def watch_trial(self) -> None:
        """Play the test that failed in the last check on a temporary branch."""
        if self.result is not None and self.result.trial:
            self._open_trial(self._checked.fork(), self.result.trial, translate("exercise.watching", self.lang))

    def _open_trial(self, start: Session, inputs: Inputs, note: str) -> None:
        controller, name = self.board.controller, self._trial_branch
        if name in controller.branches.names:  # The learner has left an earlier replay through the History tab.
            controller.switch_branch(name)
            self.leave_trial()
        self._home_branch, self._watching_note.value = controller.branches.name, render_line(note, HINT)
        controller.replay_on_branch(name, start, [parse_input(dict(entry), start.machines) for entry in inputs], note)

    def leave_trial(self) -> None:
        """Discard the branch of `watch_trial` if it is shown, and return to the learner's cluster."""
        branches = self.board.controller.branches
        if branches.name == self._trial_branch:
            # After a kernel restart, the home branch is unknown, and the trial can be the first branch.
            others = [name for name in branches.names if name != self._trial_branch] or branches.names
            home = self._home_branch if self._home_branch in others else others[0]
            self.board.controller.discard_branch(self._trial_branch, home)

    def _show_buttons(self) -> None:
        is_watching = self.board.controller.branches.name == self._trial_branch
        can_watch = self.result is not None and self.result.trial and self.feedback is FeedbackLevel.ALL
        update_traits(self.buttons.layout, display="none" if is_watching else None)
        update_traits(self._watching.layout, display=None if is_watching else "none")
        update_traits(self._watch.layout, display=None if can_watch and not is_watching else "none")

    def _freeze_attempt(self, result: ExerciseResult) -> None:
        """Keep a passed task or the first answer to a quiz in the notebook's record."""
        if not self.is_graded or result.done is None:
            return
        if isinstance(self.exercise, QuizExercise):
            keep_first_answer(self.exercise, self.session.header, self.answer)
            self._copy_first_answer()
        elif result.done:
            key, text = identify_attempt(self.exercise), self.session.dumps()
            # Later passes are kept too, because the instructor may have corrected a goal.
            RECORD.keep_attempt(key if RECORD.get_attempt(key) in ("", text) else f"{key}/{hash_text(text)}", text)

    def _copy_first_answer(self) -> None:
        """Store the first answer in the session, so that it also counts if only the session file is submitted."""
        if self.is_graded and (first := get_first_answer(self.exercise)):
            self.session.set_metadata(FIRST_ANSWER_KEY, first)

    def _check_and_play(self) -> None:
        """Simulate a quiz. This reveals the answer, so a graded quiz must be answered first."""
        if self.is_graded and not get_first_answer(self.exercise):
            if not self.answer:
                self._show(translate("exercise.answer_first", self.lang))
                return
            self.check()
        self.play()

    def play(self) -> None:
        """Rewind and apply a quiz's inputs to show what happens."""
        if isinstance(self.exercise, QuizExercise):
            self._rewind()
            with self.session.undo_group():
                for entry in self.exercise.inputs:
                    self.session.apply(entry)
            self.board.controller.refresh()

    def restart(self) -> None:
        """Rewind to the initial state and clear the answer."""
        self._rewind()
        self._clear_answer()

    def open_new_session(self) -> None:
        """Start a new session, keeping the old one's file."""
        self.board.open(self.exercise.setup.create_session(self.lang, self.exercise.name))
        self._clear_answer()

    def _clear_answer(self) -> None:
        """Clear the answer and the result."""
        if self._answers is not None:
            self._answers.value = None
        self._clear_result()

    def _rewind(self) -> None:
        self.leave_trial()
        self.board.controller.seek(0)

    def _show(self, remark: str = "") -> None:
        result = ExerciseResult(None) if self.result is None else self.result
        is_question = isinstance(self.exercise, QuizExercise)
        html = render_result(result, is_question=is_question, lang=self.lang, feedback=self.feedback)
        html += self._render_frozen_attempt()
        self._show_buttons()
        self._set_html(html + (render_line(remark, HINT) if remark else ""))
        attempt = RECORD.get_attempt(identify_attempt(self.exercise)) if self.is_graded else ""
        if not attempt and self.result is None:
            html = f"<em>{translate('exercise.unchecked', self.lang)}</em>"
        self._copy.update(f'<div lang="{self.lang}" style="{PANEL_STYLE}">{html}{_render_solution(attempt)}</div>')

    def _render_frozen_attempt(self) -> str:
        """Render a line that says which attempt counts."""
        exercise, lang = self.exercise, self.lang
        if not self.is_graded:
            return ""
        if not isinstance(exercise, QuizExercise):
            has_passed = RECORD.get_attempt(identify_attempt(exercise))
            return render_line(translate("exercise.passed", lang), DONE) if has_passed else ""
        if first := get_first_answer(exercise):
            return render_line(
                translate("exercise.first_answer", lang, answer=exercise.format_choice(first, lang)), HINT
            )
        return render_line(translate("exercise.first_counts", lang), HINT)

    def _set_html(self, html: str) -> None:
        page = f'<div class="hasim-verdict" role="status" lang="{self.lang}" style="{PANEL_STYLE}">{html}</div>'
        update_traits(self._page, value=page if html else "")

    def _format_description(self) -> str:
        return f"**{self.exercise.title.render(self.lang)}**\n\n{self.exercise.text.render(self.lang)}"

    def _display_panel(self) -> None:
        display_markdown(self._format_description())
        self._copy.display(self.widget)

    def _ipython_display_(self) -> None:
        self._display_panel()
        if self._has_own_board:
            self.board._ipython_display_()
        autosave = self.board.controller.autosave
        RECORD.attach(f"{self.exercise.name}#", *([autosave.record_key] if autosave else []))


def format_inputs(inputs: Iterable[Mapping[str, Any]]) -> str:
    """Return a transcript of the commands, written files and faults among session inputs."""
    lines = []
    for data in inputs:
        match data:
            case {"at": node, "run": line}:
                lines.append(f"{node}# {line}")
            case {"at": node, "write": path, "text": text}:
                lines.append(f"{node}:{path}\n{indent(str(text).rstrip(), '    ')}")
            case {"fault": kind, "node": where} | {"fault": kind, "host": where}:
                lines.append(f"({kind} {where})")
            case {"fault": kind, "between": [first, second]}:
                lines.append(f"({kind} {first}, {second})")
    return "\n".join(lines)


def _render_solution(attempt: str) -> str:
    """Render the transcript of a frozen attempt as HTML."""
    with suppress(SessionError):
        if transcript := escape(format_inputs(data for _, data in parse_session_file(attempt)[1])):
            return f'<pre style="margin:4px 0;font-family:monospace;white-space:pre-wrap">{transcript}</pre>'
    return ""


def serialize_result(result: ExerciseResult) -> dict[str, Any]:
    """Convert a result to the form that is stored in a session file."""
    return {"done": result.done, "marks": result.goals, "slip": result.misconception, "hint": result.hint}


def parse_result(data: Any) -> ExerciseResult | None:
    """Parse a result saved in a session header, or return None if it is invalid."""
    try:
        goals = tuple((str(text), bool(met)) for text, met in data["marks"])
        return ExerciseResult(bool(data["done"]), goals, str(data["slip"]), str(data["hint"]))
    except (TypeError, KeyError, ValueError):
        return None


def render_result(
    result: ExerciseResult, *, is_question: bool, lang: str, feedback: FeedbackLevel = FeedbackLevel.ALL
) -> str:
    """Render a result as HTML. `feedback` controls whether the goals and the hint are included."""
    if result.done is None:
        return escape(translate("exercise.choose", lang)) if is_question else ""
    if is_question:
        heading = translate("exercise.correct" if result.done else "exercise.incorrect", lang)
        rows = [render_line(text, DONE if met else OPEN) for text, met in result.goals]
    else:
        key = "exercise.done" if result.done else "exercise.incomplete"
        heading = translate(key, lang, met=result.goals_met, count=len(result.goals))
        rows = [_render_goal(text, met, lang) for text, met in result.goals]
    hint = (
        render_line(translate("exercise.hint", lang, hint=result.hint), HINT)
        if result.hint and feedback is FeedbackLevel.ALL
        else ""
    )
    rows = rows if feedback else []
    return f"<b>{'✔' if result.done else '✘'} {escape(heading)}</b>{''.join(rows)}{hint}"


def _render_goal(text: str, met: bool, lang: str) -> str:
    word = translate("exercise.met" if met else "exercise.open", lang)
    return render_line(f"{'✔' if met else '✘'} {text} ({word})", DONE if met else OPEN)


def render_line(text: str, color: str) -> str:
    """Render a line of feedback as HTML with a colored left border."""
    return f'<div style="border-left:4px solid {color};margin:4px 0;padding:2px 10px">{escape(text)}</div>'
