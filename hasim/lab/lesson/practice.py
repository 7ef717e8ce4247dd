"""`practice()`: the exercise that is due today, on a new cluster, with less help each time that it was solved."""

from __future__ import annotations

from datetime import date

import ipywidgets as widgets
from IPython import display as _display_module

from hasim.course import load_exercises
from hasim.course.exam import build_exam
from hasim.course.generated import TASK_GENERATORS
from hasim.course.notebooks import language
from hasim.course.spaced_repetition import read_attempts, schedule_reviews
from hasim.i18n import translate
from hasim.lab.lesson.exercise import ExercisePanel, FeedbackLevel, create_panel
from hasim.lab.model.autosave_path import get_autosave_folder

FEEDBACK_BY_STREAK = (FeedbackLevel.ALL, FeedbackLevel.GOALS, FeedbackLevel.NONE)
"""The help, by how often in a row the exercise has been solved; the last one for all later times."""


def practice(*, lang: str | None = None, today: date | None = None) -> ExercisePanel:
    """The exercise that has waited longest; if none is due, a repair task whose details follow from the day."""
    spoken, now = lang or language(), today or date.today()
    folder, known = get_autosave_folder(), load_exercises()
    waiting = [each for each in schedule_reviews(read_attempts(folder) if folder else []) if each.exercise in known]
    due = [each for each in waiting if each.day <= now]
    if due:
        first = due[0]
        head = translate("practice.due", spoken, count=len(due))
        head += " " + translate("practice.again", spoken, days=(now - first.last_attempt).days)
        asked = load_exercises(now.toordinal())[first.exercise]  # one that makes its own clusters makes another one
        made = create_panel(asked, spoken, FEEDBACK_BY_STREAK[min(first.streak, len(FEEDBACK_BY_STREAK) - 1)])
        if made.result is not None:  # of another day
            made.open_new_session()
        if not made.session.history:
            head += " " + translate("practice.anew", spoken)
    else:
        head = (
            translate("practice.none", spoken, day=waiting[0].day) if waiting else translate("practice.first", spoken)
        )
        number = now.toordinal()
        tasks = (*build_exam(number), *(make(number) for make in TASK_GENERATORS.values()))
        made = create_panel(tasks[number % len(tasks)], spoken, FeedbackLevel.ALL)
    _display_module.display(widgets.HTML(f"<b>{head}</b>"))  # type: ignore[no-untyped-call]
    return made
