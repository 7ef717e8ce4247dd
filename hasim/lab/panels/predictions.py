"""The panel for predictions: say what a step will do, take it, and see which predictions were right, and why."""

from collections.abc import Iterable
from html import escape

import ipywidgets as widgets

from hasim.course.predictions import GradedPrediction, Prediction, PredictionLog
from hasim.course.question import ClusterQuestion, format_answer, list_node_answers
from hasim.explain import scores
from hasim.explain.evidence import StatementIndex
from hasim.explain.scores import compare_scores
from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.panels.explanation import render_breakdown
from hasim.lab.widgets.base import PANEL_STYLE, create_button, create_label, set_options, update_traits
from hasim.linux.time_formats import get_timezone
from hasim.session import Session
from hasim.views.labels import format_fail_count
from hasim.views.palette import LIGHT
from hasim.views.resource_hierarchy import list_primitives

COUNTS = ("0", "1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "INFINITY")
RIGHT, WRONG = LIGHT.ok, LIGHT.error


class PredictionsPanel:
    """Two questions about a selected resource, the predictions so far, and a button that reveals the truth."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller, self._lang = controller, lang
        self._following = False
        nothing = (translate("panel.predict.open", lang), "")
        self._resource = _dropdown([], "12em")
        placements = [(format_answer(answer, lang), answer) for answer in list_node_answers(controller.session.nodes)]
        self._where = _dropdown([nothing, *placements], "12em")
        self._node = _dropdown([(name, name) for name in controller.session.nodes], "8em")
        self._count = _dropdown([nothing, *((count, count) for count in COUNTS)], "8em")
        self._reveal = create_button(translate("panel.predict.reveal", lang), self._do_reveal, icon="eye")
        self._clear = create_button(translate("panel.predict.clear", lang), self._do_clear, icon="eraser")
        named = {"resource": self._resource, "where": self._where, "node": self._node, "count": self._count}
        for kind, each in (named | {"reveal": self._reveal, "clear": self._clear}).items():
            each.add_class(f"hasim-predict-{kind}")
        for each in (self._resource, self._node):
            each.observe(lambda _: self._ask(), "value")
        for each in (self._where, self._count):
            each.observe(lambda _: self._note(), "value")
        self._page = widgets.HTML()
        self._verdicts = ""  # of the last reveal, as it was then
        first = [self._resource, create_label(translate("panel.predict.where", lang)), self._where]
        second = [
            create_label(translate("panel.predict.count", lang)),
            self._node,
            self._count,
            self._reveal,
            self._clear,
        ]
        self.widget = widgets.VBox([widgets.HBox(first), widgets.HBox(second), self._page])

    @property
    def _ledger(self) -> PredictionLog:
        return self._controller.prediction_log

    def refresh(self) -> None:
        """Update the list of resources, and show the predictions so far."""
        cib = self._controller.session.cib()
        if cib is not None:
            names = [each.id for each in list_primitives(cib)]
            self._following = True
            try:
                set_options(self._resource, tuple(names))
            finally:
                self._following = False
        self._ask()

    def _list_questions(self) -> list[tuple[ClusterQuestion, widgets.Dropdown]]:
        """Pair each question about the selected resource with the dropdown for its answer."""
        resource = self._resource.value or ""
        return [
            (ClusterQuestion("where", resource), self._where),
            (ClusterQuestion("fail_count", resource, self._node.value), self._count),
        ]

    def _ask(self) -> None:
        """Show the predictions for the selected resource."""
        if self._following:
            return
        self._following = True
        try:
            for question, dropdown in self._list_questions():
                update_traits(dropdown, value=self._ledger.get_answer(question), disabled=not question.resource)
        finally:
            self._following = False
        self._show()

    def _note(self) -> None:
        """Record the selected answers as predictions."""
        if self._following or not self._resource.value:
            return
        self._verdicts = ""
        for question, dropdown in self._list_questions():
            if not dropdown.value:
                self._ledger.remove(question)
            elif dropdown.value != self._ledger.get_answer(question):
                self._ledger.add(Prediction(question, dropdown.value, self._controller.session.time))
        self._show()

    def _do_reveal(self) -> None:
        session = self._controller.session
        self._verdicts = render_results(session, self._ledger.reveal(session), self._lang)
        self._ask()

    def _do_clear(self) -> None:
        self._ledger.clear()
        self._verdicts = ""
        self._ask()

    def _show(self) -> None:
        waiting = self._ledger.pending
        update_traits(self._reveal, disabled=not waiting)
        if waiting:
            rows = "".join(f"<li>{escape(describe_prediction(each, self._lang))}</li>" for each in waiting)
            html = f"<b>{escape(translate('panel.predict.noted', self._lang))}</b><ul style='margin:2px 0'>{rows}</ul>"
        else:
            html = self._verdicts or escape(translate("panel.predict.ask", self._lang))
        page = f'<div class="hasim-predictions" role="status" lang="{self._lang}" style="{PANEL_STYLE}">{html}</div>'
        update_traits(self._page, value=page)


def _dropdown(options: Iterable[tuple[str, str]], width: str) -> widgets.Dropdown:
    return widgets.Dropdown(options=list(options), layout=widgets.Layout(width=width, margin="2px"))


def describe_prediction(prediction: Prediction, lang: str, answer: str = "") -> str:
    """A prediction in words; with `answer`, that answer takes the place of the predicted one."""
    question, label = prediction.question, format_answer(answer or prediction.answer, lang)
    kind = question.kind if question.kind in ("where", "online") else "fail_count"
    return translate(f"panel.predict.said.{kind}", lang, resource=question.resource, node=question.node, answer=label)


def render_results(session: Session, judged: list[GradedPrediction], lang: str) -> str:
    """The judged predictions as HTML: the number of hits, and an explanation of each miss."""
    hits = sum(each.hit or each.prediction.is_tied(session) for each in judged)
    rows = "".join(_render_result(session, each, lang) for each in judged)
    return f"<b>{escape(translate('panel.predict.hits', lang, hits=hits, all=len(judged)))}</b>{rows}"


def _render_result(session: Session, judged: GradedPrediction, lang: str) -> str:
    if not judged.hit and judged.prediction.is_tied(session):
        fact = describe_prediction(judged.prediction, lang, judged.truth)
        text = translate("predict.as_good", lang, fact=fact, node=judged.prediction.answer)
        return f'<div style="border-left:4px solid {RIGHT};margin:4px 0;padding:2px 10px">{escape(text)}</div>'
    edge, mark = (RIGHT, "✔") if judged.hit else (WRONG, "✘")
    text = f"{mark} {describe_prediction(judged.prediction, lang)}"
    if not judged.hit:
        text += " → " + (
            describe_prediction(judged.prediction, lang, judged.truth)
            if judged.truth
            else translate("check.no_cluster", lang)
        )
    why = "" if judged.hit else _explain_miss(session, judged, lang)
    return f'<div style="border-left:4px solid {edge};margin:4px 0;padding:2px 10px">{escape(text)}{why}</div>'


def _explain_miss(session: Session, judged: GradedPrediction, lang: str) -> str:
    """Why a prediction missed: the scores of the resource on each node, or each change of its fail count."""
    question = judged.prediction.question
    if question.kind == "fail_count":
        changes = [each for each in session.timeline().fail_counts if each[1:3] == (question.node, question.resource)]
        told = [
            (time, format_fail_count(count), translate(f"fail-count.{cause}", lang))
            for time, _, _, count, cause in changes
        ]
        rows = [f"{time:.1f} s: {count} ({cause})" for time, count, cause in told]
        return f'<ul style="margin:2px 0">{"".join(f"<li>{escape(row)}</li>" for row in rows)}</ul>'
    cib, now, where = session.cib(), int(session.timestamp()), get_timezone(session.world.timezone)
    if cib is None:
        return ""
    origins = StatementIndex(cib)
    named = scores.list_primitives(cib, now, zone=where)
    leaves = [name for name in named if question.resource in (name, name.partition(":")[0])]
    parts = []
    for leaf in leaves:
        found = compare_scores(cib, now, leaf, zone=where)
        tables = "".join(render_breakdown(found, breakdown, origins, lang) for breakdown in found.breakdowns)
        parts.append(f"<div>{escape(session.why(leaf, lang=lang).cause)}</div>")
        parts.append(f'<div style="display:flex;flex-wrap:wrap;gap:10px">{tables}</div>')
    return "".join(parts)
