"""An exercise in a lesson: `exercise("scores/prefer")` shows the task, a Board to work on, and the verdict.

If its cell is run again, it is as it was left, with the answer and the verdict: the autosave has kept them.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import asdict
from datetime import date
from enum import IntEnum
from html import escape
from typing import Any

import ipywidgets as widgets
from IPython import display as _display_module

from hasim.course import Exercise, Question, Verdict, catalogue
from hasim.course.exam import PRACTICE
from hasim.course.generated import SUPPLY
from hasim.course.spaced_repetition import Check, note
from hasim.i18n import say
from hasim.lab.board import Board
from hasim.lab.dock import DOCK
from hasim.lab.lesson.lesson_language import language
from hasim.lab.model.autosave_path import kept
from hasim.lab.panels.base import SHEET
from hasim.lab.widgets.base import button, change
from hasim.session import Session
from hasim.session.autosave_journal import same_start
from hasim.views.palette import LIGHT

_ipython: Any = _display_module  # it has no types
DONE, OPEN, HINT = LIGHT.ok, LIGHT.error, LIGHT.accent
VERDICT = "verdict"
"""The remark of a session with the last verdict, to be shown again; a grade does not believe it."""


class Help(IntEnum):
    """What a verdict tells besides whether the exercise is done."""

    NONE = 0
    GOALS = 1
    ALL = 2
    """Also the hint about a misconception."""


def exercise(name: str, *, lang: str | None = None, hints: bool = True, exam: int = PRACTICE) -> ExercisePanel:
    """The exercise of that name on a cluster of its own, which the cells below it work on.

    The cluster is new when the cell runs for the first time, and afterwards as it was left.

    Without `hints`, as in an exam, the verdict lists the goals that are met, and no misconception. `exam` is the number
    from which the exam's tasks are derived, and the clusters of exercises that make their own. Raises KeyError for an
    unknown name.
    """
    spoken = lang or language()
    known = catalogue(exam)
    if name not in known:
        raise KeyError(say("exercise.unknown", spoken, name=name, names=", ".join(known)))
    return panel(known[name], spoken, Help.ALL if hints else Help.GOALS)


def panel(asked: Exercise, lang: str, help: Help) -> ExercisePanel:
    """The panel for an exercise; one that makes its own clusters has a button for another cluster."""
    if asked.name in SUPPLY:
        from hasim.lab.lesson.generated_exercise import AnotherPanel

        return AnotherPanel(asked, lang, help=help)
    return ExercisePanel(asked, lang, help=help)


class ExercisePanel:
    """The text of an exercise, the answers to choose from if it is a question, buttons, the verdict, and a Board."""

    def __init__(self, asked: Exercise, lang: str, *, help: Help = Help.ALL) -> None:
        self.exercise, self.lang, self.help = asked, lang, help
        name = asked.title.render(lang, {}).partition(":")[0]
        self.board = Board(asked.start.session(lang, asked.name), lang=lang, title=name)
        self.board.finder.withhold()
        self._answers = self._choices() if isinstance(asked, Question) else None
        left = self._take_up()
        self.verdict = recalled(self.session.head.get(VERDICT))
        if self._answers is not None:
            self._answers.value = self.answer if self.answer in dict(self._answers.options).values() else None
            self._answers.observe(lambda event: self._answered(str(event["new"] or "")), "value")
        self._page = widgets.HTML()
        row = [self._button("check", self.check, "check")]
        if isinstance(asked, Question):
            row.append(self._button("play", self.play, "play"))
        row.append(self._button("again", self.again, "refresh"))
        self.row = widgets.HBox(row)
        """The buttons below the exercise."""
        parts = [self._answers, self.row, self._page]
        self.widget = widgets.VBox([part for part in parts if part is not None])
        self.widget.add_class("hasim-exercise")
        self._show(say("exercise.left", lang) if left else "")

    @property
    def session(self) -> Session:
        """The session that the learner works on."""
        return self.board.session

    def _take_up(self) -> bool:
        """Go on where the cell was left when it last ran; False if this is the first time."""
        autosave = self.board.autosave
        if autosave is not None and autosave.offer is not None and self._continues(autosave.offer.head):
            autosave.resume(lambda done, of: None)
        if autosave is not None and autosave.notes:  # not all is as it was when it was judged
            self.session.remark(VERDICT, None)
        return bool(self.session.history or self.session.future or self.answer or VERDICT in self.session.head)

    def _continues(self, head: Mapping[str, Any]) -> bool:
        """Whether a kept session with this head is one of this exercise."""
        return same_start(head, self.session.head)

    def _choices(self) -> widgets.ToggleButtons:
        asked = self.exercise
        assert isinstance(asked, Question)
        options = [(asked.words(each, self.lang), each) for each in asked.options(self.session)]
        return widgets.ToggleButtons(
            options=options, value=None, layout=widgets.Layout(width="auto"), style={"button_width": "auto"}
        )

    def _button(self, key: str, press: Callable[[], object], icon: str) -> widgets.Button:
        made = button(say(f"exercise.{key}", self.lang), lambda: self._guarded(press), icon=icon)
        made.add_class(f"hasim-exercise-{key}")
        return made

    def _guarded(self, press: Callable[[], object]) -> None:
        """Show this exercise's cluster and call `press`; show an error that the widget would otherwise swallow."""
        try:
            DOCK.choose(self.board)
            press()
        except Exception as error:
            self._put(line(say("board.error", self.lang, error=f"{type(error).__name__}: {error}"), OPEN))

    def _answered(self, answer: str) -> None:
        # The answer is kept with the session, so that a saved session can be graded.
        self.session.remark("answer", answer)
        self._forget()

    def _forget(self) -> None:
        """Take the verdict back."""
        self.verdict = None
        self.session.remark(VERDICT, None)
        self._show()

    @property
    def answer(self) -> str:
        """The last selected answer; "" if there is none, or for a task."""
        return str(self.session.head.get("answer", ""))

    def check(self) -> Verdict:
        """Judge the present state of the cluster, or the selected answer."""
        self.verdict = self.exercise.judge(self.session, self.answer, self.lang)
        self.session.remark(VERDICT, asdict(self.verdict) if self.verdict.done is not None else None)
        folder = kept()
        if folder is not None and self.verdict.done is not None:
            with suppress(OSError):  # a full disk must not keep the verdict back
                note(folder, Check(self.exercise.name, date.today(), self.verdict.done))
        self._show()
        return self.verdict

    def play(self) -> None:
        """Go back to the start and carry out the inputs that a question is about, to show what happens."""
        if isinstance(self.exercise, Question):
            self._fresh()
            with self.session.together():
                for each in self.exercise.then:
                    self.session.input(each)
            self.board.ran(self.board.outcome)

    def again(self) -> None:
        """Go back to the start of the exercise."""
        self._fresh()
        self._unsay()

    def renew(self, note: str = "") -> None:
        """Begin on a new cluster; the session so far stays in a file of its own. `note` is for the Board's log."""
        self.board.open(self.exercise.start.session(self.lang, self.exercise.name), note=note)
        self._unsay()

    def _unsay(self) -> None:
        """Take the answer and the verdict back."""
        if self._answers is not None:
            self._answers.value = None
        self._forget()

    def _fresh(self) -> None:
        self.board.travel(0)

    def _show(self, remark: str = "") -> None:
        verdict = self.verdict or Verdict(None)
        is_question = isinstance(self.exercise, Question)
        html = verdict_html(verdict, is_question=is_question, lang=self.lang, help=self.help)
        self._put(html + (line(remark, HINT) if remark else ""))

    def _put(self, html: str) -> None:
        page = f'<div class="hasim-verdict" role="status" lang="{self.lang}" style="{SHEET}">{html}</div>'
        change(self._page, value=page if html else "")

    def _ipython_display_(self) -> None:
        heading = f"**{self.exercise.title.render(self.lang, {})}**"
        _ipython.display(_ipython.Markdown(f"{heading}\n\n{self.exercise.text.render(self.lang, {})}"))
        _ipython.display(self.widget)
        self.board._ipython_display_()


def recalled(kept: Any) -> Verdict | None:
    """The verdict that was kept with a session; None if there is none, or it makes no sense."""
    try:
        marks = tuple((str(text), bool(met)) for text, met in kept["marks"])
        return Verdict(bool(kept["done"]), marks, str(kept["slip"]), str(kept["hint"]))
    except (TypeError, KeyError, ValueError):
        return None


def verdict_html(verdict: Verdict, *, is_question: bool, lang: str, help: Help = Help.ALL) -> str:
    """The verdict as HTML: which goals are met, and a hint, as far as `help` goes. It never says how to reach one."""
    if verdict.done is None:
        return escape(say("exercise.choose", lang)) if is_question else ""
    if is_question:
        head = say("exercise.right" if verdict.done else "exercise.wrong", lang)
        rows = [line(text, DONE if met else OPEN) for text, met in verdict.marks]
    else:
        key = "exercise.done" if verdict.done else "exercise.partly"
        head = say(key, lang, met=verdict.met, of=len(verdict.marks))
        rows = [_mark(text, met, lang) for text, met in verdict.marks]
    hint = line(say("exercise.hint", lang, hint=verdict.hint), HINT) if verdict.hint and help is Help.ALL else ""
    rows = rows if help else []
    return f"<b>{'✔' if verdict.done else '✘'} {escape(head)}</b>{''.join(rows)}{hint}"


def _mark(text: str, met: bool, lang: str) -> str:
    word = say("exercise.met" if met else "exercise.open", lang)
    return line(f"{'✔' if met else '✘'} {text} ({word})", DONE if met else OPEN)


def line(text: str, edge: str) -> str:
    """A line of a verdict, with a coloured edge, as HTML."""
    return f'<div style="border-left:4px solid {edge};margin:4px 0;padding:2px 10px">{escape(text)}</div>'
