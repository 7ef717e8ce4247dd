"""Controls that measure the availability of a Board's cluster under random failures."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from html import escape
from typing import TYPE_CHECKING, Final

import ipywidgets as widgets

from hasim.i18n import join_sentences, translate
from hasim.i18n.display import UNIT_SECONDS, format_duration
from hasim.lab.libraries import call_when_loaded, get_plot_status
from hasim.lab.model.controller import BoardController
from hasim.lab.model.errors import report_error
from hasim.lab.notebook import CELL
from hasim.lab.panels.what_if import ComparisonReply, ComparisonRequest, ComparisonWidget
from hasim.lab.widgets.base import create_button
from hasim.lab.widgets.cluster_builder import create_row
from hasim.lab.widgets.html_fragments import render_alert
from hasim.plotting.rendering import render_inline
from hasim.session import Session
from hasim.views.palette import DARK, LIGHT

if TYPE_CHECKING:
    from hasim.study import FailureStudy

_HOUR_SECONDS: Final = UNIT_SECONDS["hours"]
_DAY_SECONDS: Final = UNIT_SECONDS["days"]
MTTF_SECONDS: Final = tuple(days * _DAY_SECONDS for days in (7, 14, 30, 90, 180, 365))
MTTR_SECONDS: Final = tuple(hours * _HOUR_SECONDS for hours in (2, 4, 12, 24, 48, 96, 168))
RUN_COUNTS: Final = (2, 5, 10, 20, 50)
COMPARED_NODE_COUNTS: Final = (2, 3)


class StudyForm:
    """A form that runs a `FailureStudy`. Each request for the plot simulates one run, so Cancel works in between.

    Its owner calls `refresh` after each step.
    """

    def __init__(self, controller: BoardController) -> None:
        self._controller = controller
        self._lang = lang = controller.lang
        self.study: FailureStudy[Session] | None = None
        self._remaining: Iterator[tuple[int, int]] | None = None
        self._error = ""
        self._studied = controller.session.world
        # The user's cluster and the run that replaced it on the Board.
        self._opened: tuple[Session, Session] | None = None
        self._outage_seconds = 0.0

        never = translate("playground.study.never", lang), None
        self.node_mttf = self._create_slider("node_mttf", self._label(MTTF_SECONDS), 30 * _DAY_SECONDS)
        self.node_mttr = self._create_slider("node_mttr", self._label(MTTR_SECONDS), 2 * _DAY_SECONDS)
        self.resource_mttf = self._create_slider("resource_mttf", [*self._label(MTTF_SECONDS[2:]), never], None)
        self.runs = self._create_slider("runs", [(str(count), count) for count in RUN_COUNTS], 5)
        self.compare = widgets.Checkbox(description=translate("playground.study.compare", lang), indent=False)
        self.compare.layout = {"width": "auto", "margin": "4px 8px"}
        self.run = create_button(translate("playground.study.run", lang), self._start, style="primary", icon="play")
        self.cancel = create_button(translate("what_if.panel.cancel", lang), self._finish)
        self.open = create_button(translate("playground.study.open", lang), self._open_worst_run)
        self.back = create_button(translate("playground.study.back", lang), self._return_to_cluster)
        self.progress = widgets.IntProgress(layout={"width": "8em"})
        self.status, self.notes = widgets.HTML(), widgets.HTML()
        self.plot = ComparisonWidget(layout={"height": "220px", "flex": "none"})
        self.plot.on_msg(lambda _, request, __: self.plot.send(self.create_reply(request)))
        for name in ("compare", "run", "cancel", "open", "back", "status", "plot"):
            getattr(self, name).add_class(f"hasim-study-{name}")

        hint = widgets.HTML(_render_paragraph(translate("playground.study.hint", lang)))
        sliders = self.node_mttf, self.node_mttr, self.resource_mttf, self.runs
        form = create_row(translate("playground.study", lang), hint, *sliders, self.run, self.compare)
        actions = widgets.HBox([self.progress, self.cancel, self.open, self.back], layout={"flex_flow": "row wrap"})
        self.widget = widgets.VBox([form, actions, self.status, self.plot, self.notes])
        self._show_state()

    def _label(self, durations: Sequence[float]) -> list[tuple[str, float]]:
        return [(format_duration(seconds, self._lang), seconds) for seconds in durations]

    def _create_slider(self, name: str, options: Sequence[tuple[str, object]], value: object) -> widgets.Widget:
        return widgets.SelectionSlider(
            options=options,
            index=[each for _, each in options].index(value),
            description=translate(f"playground.study.{name}", self._lang),
            style={"description_width": "9.5em"},
            layout={"width": "98%"},
        )

    @property
    def _is_run_shown(self) -> bool:
        return (
            self._opened is not None
            and self._opened[1].replay.initial_world is self._controller.session.replay.initial_world
        )

    def refresh(self) -> None:
        """Follow the session, to which an earlier error may no longer apply."""
        self._error = ""
        self._show_state()

    def _show_state(self) -> None:
        """Show the controls that apply, and say if the result is about another cluster than the Board's."""
        is_running = self._remaining is not None
        has_result = self.study is not None and not is_running
        visible = {
            self.progress: is_running,
            self.cancel: is_running,
            self.plot: self.study is not None,
            self.notes: has_result,
            self.open: has_result and not self._is_run_shown,
            self.back: self._is_run_shown,
        }
        for widget, is_visible in visible.items():
            widget.layout.display = None if is_visible else "none"
        self.run.disabled = is_running
        self.status.value = render_alert(self._error) if self._error else _render_paragraph(self._describe_status())

    def _describe_status(self) -> str:
        if self._remaining is not None:
            return translate("study.progress", self._lang, done=self.progress.value, total=self.progress.max)
        if self._is_run_shown:
            duration = format_duration(self._outage_seconds, self._lang)
            return translate("playground.study.shown", self._lang, duration=duration)
        if self.study is not None and self._studied is not self._controller.session.world:
            return translate("playground.study.stale", self._lang)
        return ""

    def _start(self) -> None:
        from hasim.study import FailureStudy
        from hasim.views.study import YEAR_SECONDS

        self._return_to_cluster()
        session = self._controller.session
        self._studied, self._error, self.study = session.world, "", None
        try:
            self.study = FailureStudy(
                session,
                YEAR_SECONDS,
                node_mttf=self.node_mttf.value,
                node_mttr=self.node_mttr.value,
                resource_mttf=self.resource_mttf.value,
                runs=self.runs.value,
                settings={"node_count": COMPARED_NODE_COUNTS} if self.compare.value else {},
                lang=self._lang,
            )
        except ValueError as error:
            self._error = str(error)
        else:
            self._remaining = self.study.simulate()
            self.progress.value, self.progress.max = 0, self.study.total_runs
            self.plot.version += 1
        self._show_state()

    def _advance(self, remaining: Iterator[tuple[int, int]]) -> None:
        try:
            self.progress.value, _ = next(remaining)
        except ValueError as error:
            self._error = str(error)
        except Exception as error:  # Otherwise the page would wait forever.
            self._error = self._controller.handle_error(error)
        if self._error or self.progress.value == self.progress.max:
            self._finish()
        else:
            self._show_state()

    def _finish(self) -> None:
        """Stop simulating, and show the runs that have finished, if any."""
        self._remaining = None
        if self.study is not None and self.progress.value:
            self.notes.value = _render_paragraph(join_sentences(self.study.notes, self._lang))
        else:
            self.study = None
        self._show_state()

    def create_reply(self, request: ComparisonRequest) -> ComparisonReply:
        """Simulate one run, or return the finished image or the reason why there is none."""
        reply = ComparisonReply(request=request, svg="", text="")
        if CELL.is_running or self.study is None:
            return reply
        if self._remaining is not None:
            self._advance(self._remaining)
        elif status := get_plot_status(self._lang):
            call_when_loaded(self._redraw)
            reply["text"] = f"{self.study}\n{status}"
        else:
            size, palette = (request["width"], request["height"]), DARK if request["dark"] else LIGHT
            try:
                reply["svg"] = render_inline(self.study.plot, size, palette)
            except Exception as error:  # Otherwise the page would wait forever.
                reply["text"] = translate("report.failed", self._lang, error=report_error(error))
        return reply

    def _redraw(self) -> None:
        self.plot.version += 1

    def _open_worst_run(self) -> None:
        controller = self._controller
        if self.study is None or self._is_run_shown:
            return
        self.status.value = _render_paragraph(translate("playground.study.opening", self._lang))
        try:
            run = self.study.session(self.study.find_worst_run())
        except ValueError as error:
            self._error = str(error)
            self._show_state()
            return
        self._outage_seconds = _seek_longest_outage(run)
        self._opened = controller.session.fork(), run
        if controller.autosave:
            controller.autosave.archive()  # The run replaces the user's cluster in the file.
        controller.adopt(run, translate("playground.study.opened", self._lang))

    def _return_to_cluster(self) -> None:
        """Undo does this too, but only until the user moves through the history of the run."""
        if self._opened is not None and self._is_run_shown:
            self._controller.adopt(self._opened[0], translate("playground.study.returned", self._lang))


def _seek_longest_outage(session: Session) -> float:
    """Go back to the last step that ends during the longest outage, or else just after it. Return its seconds."""
    timeline = session.replay.timeline()
    periods = timeline.list_unavailable_periods(session._select_services(None))
    if not periods:
        return 0.0
    start, end = max(periods, key=lambda period: period[1] - period[0])
    times = [step.world.time / 1000 for step in session.history]
    during = [time for time in times if start < time < end]
    # Of the steps that end at the same time, the first is the wait, and the others are the repair.
    session.replay.seek(bisect_left(times, max(during, default=end)) + 1)
    return end - start


def _render_paragraph(text: str) -> str:
    return f'<div role="status" style="line-height:1.4">{escape(text)}</div>'
