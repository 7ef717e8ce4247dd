"""`on_call`: the list of incidents, with the learner's progress and a recommendation."""

from html import escape

import ipywidgets as widgets

from hasim.course.learner.spaced_repetition import read_attempts, recommend_exercise
from hasim.course.lessons.notebooks import language
from hasim.course.lessons.selections import select_incidents
from hasim.course.variants import select_variant
from hasim.export.templating import SafeHtml, render_table
from hasim.i18n import translate
from hasim.lab.autosave_folder import get_autosave_folder
from hasim.lab.lesson.incident import IncidentPanel
from hasim.lab.widgets.base import ClickableHtml
from hasim.lab.widgets.card import (
    CardAction,
)
from hasim.lab.widgets.static_copy import StaticCopy


def on_call(*, lang: str | None = None) -> OnCallPanel:
    """List the incidents with the learner's progress, and open the recommended one or resume the last one.

    An incident is missed if its last Check failed or the learner asked for the cause. After a miss, the recommendation
    is another incident on the same topic, and later a new variant of the missed one.

    Parameters
    ----------
    lang : str, optional
        The interface language. Defaults to the notebook's language.

    Returns
    -------
    ExercisePanel
        A displayable panel, as returned by `incident`.

    Examples
    --------
    >>> on_call(lang="en").check().done
    False
    """
    return OnCallPanel(lang or language())


def recommend_incident() -> str:
    """Return the exercise id of the incident that the learner should try next."""
    topics = {name: table["topic"] for name, table in select_incidents().items()}
    return recommend_exercise(topics, read_attempts(get_autosave_folder()))


class OnCallPanel(IncidentPanel):
    """An incident panel below a list from which the learner can open any built-in incident."""

    def __init__(self, lang: str) -> None:
        self.table = ClickableHtml(lambda name: self._handle_click(lambda: self._select(name)))
        self._list = widgets.Accordion([self.table]).add_class("hasim-incidents")
        super().__init__(recommend_incident(), lang, resumes_any=True, title=translate("on_call.title", lang))
        self._list.selected_index = None if self.session.history else 0

    def _list_actions(self) -> list[CardAction]:
        actions = super()._list_actions()
        if self.result:
            actions.append(self._create_action("recommended", lambda: self._select(recommend_incident())))
        return actions

    def _select(self, name: str) -> None:
        self._list.selected_index = None
        if name != self.exercise.name or self.result or self.was_helped:  # Otherwise, keep the work in progress.
            self.open_new_session(name)

    def _show(self, remark: str = "") -> None:
        """Update the card and the list of incidents, which starts with the recommended one."""
        super()._show(remark)
        lang = self.lang
        recommended = recommend_incident()
        rows = []
        states = {attempt.exercise: attempt.status for attempt in read_attempts(get_autosave_folder())}
        tables = select_incidents()
        for name in sorted(tables, key=lambda name: name != recommended):
            table = tables[name]
            link = f'<button data-value="{name}">{escape(select_variant(table["title"], lang))}</button>'
            if name == recommended:
                link += f" <b>{translate('on_call.recommended', lang)}</b>"
            topic = translate(f"on_call.topic.{table['topic']}", lang)
            status = translate(f"on_call.status.{states.get(name, 'new')}", lang)
            rows.append((SafeHtml(link), str(table["level"]), topic, status))
        headers = [translate(f"on_call.column.{key}", lang) for key in ("title", "level", "topic", "status")]
        self.table.html = render_table(headers, rows, lang=lang)
        solved = sum(states.get(name) == "solved" for name in tables)
        self._list.set_title(0, translate("on_call.summary", lang, solved=solved, total=len(tables)))

    def _display_panel(self) -> None:
        StaticCopy().display(self._list)
        super()._display_panel()
