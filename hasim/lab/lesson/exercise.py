"""An exercise in a lesson: `exercise("scores/prefer")` shows the task, a Board to work on, and the verdict.

If its cell is run again, it is as it was left, with the answer and the verdict: the autosave has kept them.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from datetime import date
from enum import IntEnum
from html import escape
from typing import Any

import ipywidgets as widgets
from IPython import display as _display_module

from hasim.course import Exercise, ExerciseResult, QuizExercise, load_exercises
from hasim.course.exam import PRACTICE_EXAM
from hasim.course.generated import TASK_GENERATORS
from hasim.course.notebooks import language
from hasim.course.spaced_repetition import PracticeAttempt, record_attempt
from hasim.i18n import translate
from hasim.lab.board import Board
from hasim.lab.dock import DOCK
from hasim.lab.model.autosave_path import get_autosave_folder
from hasim.lab.widgets.base import PANEL_STYLE, create_button, update_traits
from hasim.session import Session
from hasim.session.autosave_journal import has_same_start
from hasim.views.palette import LIGHT

_ipython: Any = _display_module  # it has no types
DONE, OPEN, HINT = LIGHT.ok, LIGHT.error, LIGHT.accent
RESULT_KEY = "verdict"
"""The remark of a session with the last verdict, to be shown again; a grade does not believe it."""


class FeedbackLevel(IntEnum):
    """What a verdict tells besides whether the exercise is done."""

    NONE = 0
    GOALS = 1
    ALL = 2
    """Also the hint about a misconception."""


def exercise(name: str, *, lang: str | None = None, hints: bool = True, exam: int = PRACTICE_EXAM) -> ExercisePanel:
    """The exercise of that name on a cluster of its own, which the cells below it work on.

    The cluster is new when the cell runs for the first time, and afterwards as it was left.

    Without `hints`, as in an exam, the verdict lists the goals that are met, and no misconception. `exam` is the number
    from which the exam's tasks are derived, and the clusters of exercises that make their own. Raises KeyError for an
    unknown name.
    """
    spoken = lang or language()
    known = load_exercises(exam)
    if name not in known:
        raise KeyError(translate("exercise.unknown", spoken, name=name, names=", ".join(known)))
    return create_panel(known[name], spoken, FeedbackLevel.ALL if hints else FeedbackLevel.GOALS)


def create_panel(asked: Exercise, lang: str, help: FeedbackLevel) -> ExercisePanel:
    """The panel for an exercise; one that makes its own clusters has a button for another cluster."""
    if asked.name in TASK_GENERATORS:
        from hasim.lab.lesson.generated_exercise import GeneratedExercisePanel

        return GeneratedExercisePanel(asked, lang, help=help)
    return ExercisePanel(asked, lang, help=help)


class ExercisePanel:
    """The text of an exercise, the answers to choose from if it is a question, buttons, the verdict, and a Board."""

    def __init__(self, asked: Exercise, lang: str, *, help: FeedbackLevel = FeedbackLevel.ALL) -> None:
        self.exercise, self.lang, self.feedback = asked, lang, help
        name = asked.title.render(lang).partition(":")[0]
        self.board = Board(asked.setup.create_session(lang, asked.name), lang=lang, title=name)
        self.board.outage_search.disable()
        self._answers = self._create_choices() if isinstance(asked, QuizExercise) else None
        left = self._resume()
        self.result = parse_result(self.session.header.get(RESULT_KEY))
        if self._answers is not None:
            self._answers.value = self.answer if self.answer in dict(self._answers.options).values() else None
            self._answers.observe(lambda event: self._on_answer(str(event["new"] or "")), "value")
        self._page = widgets.HTML()
        row = [self._create_button("check", self.check, "check")]
        if isinstance(asked, QuizExercise):
            row.append(self._create_button("play", self.play, "play"))
        row.append(self._create_button("again", self.restart, "refresh"))
        self.buttons = widgets.HBox(row)
        """The buttons below the exercise."""
        parts = [self._answers, self.buttons, self._page]
        self.widget = widgets.VBox([part for part in parts if part is not None])
        self.widget.add_class("hasim-exercise")
        self._show(translate("exercise.left", lang) if left else "")

    @property
    def session(self) -> Session:
        """The session that the learner works on."""
        return self.board.session

    def _resume(self) -> bool:
        """Go on where the cell was left when it last ran; False if this is the first time."""
        autosave = self.board.autosave
        if (
            autosave is not None
            and autosave.resumable is not None
            and self._is_same_exercise(autosave.resumable.header)
        ):
            autosave.resume(lambda done, of: None)
        if autosave is not None and autosave.messages:  # not all is as it was when it was judged
            self.session.set_metadata(RESULT_KEY, None)
        return bool(self.session.history or self.session.redo_stack or self.answer or RESULT_KEY in self.session.header)

    def _is_same_exercise(self, head: Mapping[str, Any]) -> bool:
        """Whether a kept session with this head is one of this exercise."""
        return has_same_start(head, self.session.header)

    def _create_choices(self) -> widgets.ToggleButtons:
        asked = self.exercise
        assert isinstance(asked, QuizExercise)
        options = [(asked.format_choice(each, self.lang), each) for each in asked.list_choices(self.session)]
        return widgets.ToggleButtons(
            options=options, value=None, layout=widgets.Layout(width="auto"), style={"button_width": "auto"}
        )

    def _create_button(self, key: str, press: Callable[[], object], icon: str) -> widgets.Button:
        made = create_button(translate(f"exercise.{key}", self.lang), lambda: self._handle_click(press), icon=icon)
        made.add_class(f"hasim-exercise-{key}")
        return made

    def _handle_click(self, press: Callable[[], object]) -> None:
        """Show this exercise's cluster and call `press`; show an error that the widget would otherwise swallow."""
        try:
            DOCK.activate(self.board)
            press()
        except Exception as error:
            self._set_html(
                render_line(translate("board.error", self.lang, error=f"{type(error).__name__}: {error}"), OPEN)
            )

    def _on_answer(self, answer: str) -> None:
        # The answer is kept with the session, so that a saved session can be graded.
        self.session.set_metadata("answer", answer)
        self._clear_result()

    def _clear_result(self) -> None:
        """Take the verdict back."""
        self.result = None
        self.session.set_metadata(RESULT_KEY, None)
        self._show()

    @property
    def answer(self) -> str:
        """The last selected answer; "" if there is none, or for a task."""
        return str(self.session.header.get("answer", ""))

    def check(self) -> ExerciseResult:
        """Judge the present state of the cluster, or the selected answer."""
        self.result = self.exercise.evaluate(self.session, self.answer, self.lang)
        self.session.set_metadata(RESULT_KEY, serialize_result(self.result) if self.result.done is not None else None)
        folder = get_autosave_folder()
        if folder is not None and self.result.done is not None:
            with suppress(OSError):  # a full disk must not keep the verdict back
                record_attempt(folder, PracticeAttempt(self.exercise.name, date.today(), self.result.done))
        self._show()
        return self.result

    def play(self) -> None:
        """Go back to the start and carry out the inputs that a question is about, to show what happens."""
        if isinstance(self.exercise, QuizExercise):
            self._rewind()
            with self.session.undo_group():
                for each in self.exercise.inputs:
                    self.session.apply(each)
            self.board.show_outcome(self.board.outcome)

    def restart(self) -> None:
        """Go back to the start of the exercise."""
        self._rewind()
        self._clear_answer()

    def open_new_session(self, note: str = "") -> None:
        """Begin on a new cluster; the session so far stays in a file of its own. `record_attempt` is for the Board's log."""
        self.board.open(self.exercise.setup.create_session(self.lang, self.exercise.name), note=note)
        self._clear_answer()

    def _clear_answer(self) -> None:
        """Take the answer and the verdict back."""
        if self._answers is not None:
            self._answers.value = None
        self._clear_result()

    def _rewind(self) -> None:
        self.board.seek(0)

    def _show(self, remark: str = "") -> None:
        verdict = self.result or ExerciseResult(None)
        is_question = isinstance(self.exercise, QuizExercise)
        html = render_result(verdict, is_question=is_question, lang=self.lang, help=self.feedback)
        self._set_html(html + (render_line(remark, HINT) if remark else ""))

    def _set_html(self, html: str) -> None:
        page = f'<div class="hasim-verdict" role="status" lang="{self.lang}" style="{PANEL_STYLE}">{html}</div>'
        update_traits(self._page, value=page if html else "")

    def _ipython_display_(self) -> None:
        heading = f"**{self.exercise.title.render(self.lang)}**"
        _ipython.display(_ipython.Markdown(f"{heading}\n\n{self.exercise.text.render(self.lang)}"))
        _ipython.display(self.widget)
        self.board._ipython_display_()


def serialize_result(result: ExerciseResult) -> dict[str, Any]:
    """Convert a result to its session file representation."""
    return {"done": result.done, "marks": result.goals, "slip": result.misconception, "hint": result.hint}


def parse_result(kept: Any) -> ExerciseResult | None:
    """The verdict that was kept with a session; None if there is none, or it makes no sense."""
    try:
        marks = tuple((str(text), bool(met)) for text, met in kept["marks"])
        return ExerciseResult(bool(kept["done"]), marks, str(kept["slip"]), str(kept["hint"]))
    except (TypeError, KeyError, ValueError):
        return None


def render_result(
    verdict: ExerciseResult, *, is_question: bool, lang: str, help: FeedbackLevel = FeedbackLevel.ALL
) -> str:
    """The verdict as HTML: which goals are met, and a hint, as far as `help` goes. It never says how to reach one."""
    if verdict.done is None:
        return escape(translate("exercise.choose", lang)) if is_question else ""
    if is_question:
        head = translate("exercise.right" if verdict.done else "exercise.wrong", lang)
        rows = [render_line(text, DONE if met else OPEN) for text, met in verdict.goals]
    else:
        key = "exercise.done" if verdict.done else "exercise.partly"
        head = translate(key, lang, met=verdict.goals_met, count=len(verdict.goals))
        rows = [_render_goal(text, met, lang) for text, met in verdict.goals]
    hint = (
        render_line(translate("exercise.hint", lang, hint=verdict.hint), HINT)
        if verdict.hint and help is FeedbackLevel.ALL
        else ""
    )
    rows = rows if help else []
    return f"<b>{'✔' if verdict.done else '✘'} {escape(head)}</b>{''.join(rows)}{hint}"


def _render_goal(text: str, met: bool, lang: str) -> str:
    word = translate("exercise.met" if met else "exercise.open", lang)
    return render_line(f"{'✔' if met else '✘'} {text} ({word})", DONE if met else OPEN)


def render_line(text: str, edge: str) -> str:
    """A line of a verdict, with a coloured edge, as HTML."""
    return f'<div style="border-left:4px solid {edge};margin:4px 0;padding:2px 10px">{escape(text)}</div>'
