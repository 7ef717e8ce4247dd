"""`practice()`: the exercise that is due today, on a new cluster, with less help each time that it was solved."""

from __future__ import annotations

from datetime import date

import ipywidgets as widgets
from IPython import display as _display_module

from hasim.course import catalogue
from hasim.course.exam import paper
from hasim.course.generated import SUPPLY
from hasim.course.spaced_repetition import read, schedule
from hasim.i18n import say
from hasim.lab.lesson.exercise import ExercisePanel, Help, panel
from hasim.lab.lesson.lesson_language import language
from hasim.lab.model.autosave_path import kept

SOLVED_BEFORE = (Help.ALL, Help.GOALS, Help.NONE)
"""The help, by how often in a row the exercise has been solved; the last one for all later times."""


def practice(*, lang: str | None = None, today: date | None = None) -> ExercisePanel:
    """The exercise that has waited longest; if none is due, a repair task whose details follow from the day."""
    spoken, now = lang or language(), today or date.today()
    folder, known = kept(), catalogue()
    waiting = [each for each in schedule(read(folder) if folder else []) if each.exercise in known]
    due = [each for each in waiting if each.day <= now]
    if due:
        first = due[0]
        head = say("practice.due" if len(due) > 1 else "practice.due.one", spoken, number=len(due))
        head += " " + say("practice.again", spoken, days=(now - first.last).days)
        asked = catalogue(now.toordinal())[first.exercise]  # one that makes its own clusters makes another one
        made = panel(asked, spoken, SOLVED_BEFORE[min(first.times, len(SOLVED_BEFORE) - 1)])
        if made.verdict is not None:  # of another day
            made.renew()
        if not made.session.history:
            head += " " + say("practice.anew", spoken)
    else:
        head = say("practice.none", spoken, day=waiting[0].day) if waiting else say("practice.first", spoken)
        number = now.toordinal()
        tasks = (*paper(number), *(make(number) for make in SUPPLY.values()))
        made = panel(tasks[number % len(tasks)], spoken, Help.ALL)
    _display_module.display(widgets.HTML(f"<b>{head}</b>"))  # type: ignore[no-untyped-call]
    return made
