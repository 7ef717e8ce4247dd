"""`short_test("before")`: eight questions, one at a time, and their result at the end.

Each answer is saved as a session of its own beside the notebook, so that `hasim grade` judges it like any exercise.
"""

from __future__ import annotations

import re
from contextlib import suppress
from functools import partial
from html import escape
from pathlib import Path

import ipywidgets as widgets

from hasim.course.grading.autograde import grade_session
from hasim.course.notebooks import language
from hasim.course.pre_post_test import AFTER, BEFORE, LESSONS, PHASES
from hasim.course.pre_post_test import build_test as questions
from hasim.course.quiz import QuizExercise
from hasim.host_files import read_text
from hasim.i18n import translate
from hasim.lab.lesson.exercise import DONE, OPEN, render_line
from hasim.lab.model.autosave_path import AUTOSAVE_SUFFIX, get_autosave_folder
from hasim.lab.widgets.base import PANEL_STYLE, create_button, dispose, update_traits


def short_test(moment: str, *, lang: str | None = None) -> PrePostTestPanel:
    """The short test "before" or "after" the course. Raises ValueError for another word."""
    if moment not in PHASES:
        raise ValueError(f"{moment!r}: the short test is taken {' or '.join(map(repr, PHASES))} the course")
    return PrePostTestPanel(moment, lang or language())


class PrePostTestPanel:
    """Asks the questions one after the other; nothing is said about an answer before the last one is given."""

    def __init__(self, moment: str, lang: str) -> None:
        self.phase, self.lang = moment, lang
        self.answers: list[str] = []
        self._questions = questions(moment)
        self._page = widgets.HTML()
        self._row = widgets.HBox()
        self.widget = widgets.VBox([self._page, self._row])
        self.widget.add_class("hasim-short-test")
        self._ask()

    def _ask(self) -> None:
        number = len(self.answers)
        asked = self._questions[number]
        place = translate("test.place", self.lang, number=number + 1, all=len(self._questions))
        text = re.sub(r"`(.+?)`", r"<code>\1</code>", escape(asked.text.render(self.lang)))
        self._set_html(f"<div>{place}</div><b>{escape(asked.title.render(self.lang))}</b><p>{text}</p>")
        options = asked.list_choices(asked.setup.create_session(self.lang))
        choices = [create_button(asked.format_choice(each, self.lang), partial(self.answer, each)) for each in options]
        dispose(self._row)
        self._row = widgets.HBox(choices)
        self.widget.children = (self._page, self._row)

    def answer(self, answer: str) -> None:
        """Take an answer to the present question, and ask the next one, or show the result."""
        asked = self._questions[len(self.answers)]
        self.answers.append(answer)
        self._save_answer(asked, answer)
        if len(self.answers) < len(self._questions):
            self._ask()
            return
        self.widget.children = (self._page,)
        self._set_html(translate("test.playing", self.lang))
        self._set_html(self._render_result())

    def _save_answer(self, asked: QuizExercise, answer: str) -> None:
        """Save the answer as a session; without a folder for sessions, or where it is full, nothing is saved."""
        path = _get_answer_path(asked.name)
        if path is not None:
            session = asked.setup.create_session(self.lang, asked.name)
            session.set_metadata("answer", answer)
            with suppress(OSError):
                path.parent.mkdir(exist_ok=True)
                session.save(str(path))

    def _render_result(self) -> str:
        rows, right = [], 0
        for asked, answer, lesson in zip(self._questions, self.answers, LESSONS, strict=True):
            truth = asked.solve()
            right += answer == truth
            said = translate(
                "test.truth",
                self.lang,
                answer=asked.format_choice(answer, self.lang),
                truth=asked.format_choice(truth, self.lang),
            )
            more = "" if answer == truth else " " + translate("test.lesson", self.lang, number=lesson)
            title = asked.title.render(self.lang)
            rows.append(
                render_line(
                    f"{'✔' if answer == truth else '✘'} {title}: {said}{more}", DONE if answer == truth else OPEN
                )
            )
        head = translate("test.score", self.lang, right=right, all=len(rows))
        if self.phase == AFTER and (earlier := _score_pre_test()) is not None:
            head += " " + translate("test.gain", self.lang, right=earlier)
        return f"<b>{escape(head)}</b>{''.join(rows)}"

    def _set_html(self, html: str) -> None:
        update_traits(self._page, value=f'<div role="status" lang="{self.lang}" style="{PANEL_STYLE}">{html}</div>')

    def _ipython_display_(self) -> None:
        from IPython.display import display

        display(self.widget)  # type: ignore[no-untyped-call]


def _get_answer_path(name: str) -> Path | None:
    """Where the answer to a question of the short test is saved; None if sessions are not."""
    folder = get_autosave_folder()
    return folder / f"short-test.{name.replace('/', '-')}{AUTOSAVE_SUFFIX}" if folder else None


def _score_pre_test() -> int | None:
    """How many answers were right before the course; None if the first test was not taken to its end."""
    right = 0
    for asked in questions(BEFORE):
        path = _get_answer_path(asked.name)
        if path is None or not path.exists():
            return None
        right += grade_session("", read_text(str(path))).done
    return right
