"""The playground's sliders for failure rates, with the expected downtime and its causes."""

from __future__ import annotations

import time
from collections.abc import Sequence
from functools import partial
from html import escape
from typing import TYPE_CHECKING, Final

import ipywidgets as widgets

from hasim.i18n import join_sentences, translate
from hasim.i18n.display import UNIT_SECONDS
from hasim.lab.libraries import call_when_loaded, get_plot_status
from hasim.lab.model.controller import BoardController
from hasim.lab.model.downtime import COMPARISONS, DowntimeModel
from hasim.lab.model.errors import report_error
from hasim.lab.model.state import pause_garbage_collection
from hasim.lab.notebook import CELL
from hasim.lab.panels.what_if import ComparisonReply, ComparisonRequest, ComparisonWidget
from hasim.lab.widgets.base import ClickableHtml, create_button
from hasim.lab.widgets.html_fragments import render_alert
from hasim.plotting.rendering import RENDER_LOCK, render_inline
from hasim.session import Session
from hasim.views.palette import DARK, LIGHT

if TYPE_CHECKING:
    from hasim.expected_downtime import ExpectedDowntime

_HOUR_SECONDS: Final = UNIT_SECONDS["hours"]
_DAY_SECONDS: Final = UNIT_SECONDS["days"]
_YEAR_SECONDS: Final = 365 * _DAY_SECONDS
MTTF_SECONDS: Final = {
    "week": 7 * _DAY_SECONDS,
    "month": 30 * _DAY_SECONDS,
    "quarter": 90 * _DAY_SECONDS,
    "year": _YEAR_SECONDS,
    "three_years": 3 * _YEAR_SECONDS,
    "decade": 10 * _YEAR_SECONDS,
}
MTTR_DURATIONS: Final = ((10, "minutes"), (1, "hours"), (4, "hours"), (1, "days"), (3, "days"), (7, "days"))
NEVER: Final = 0
"""The value of a slider for a failure that does not happen. To a slider, None means "no selection"."""
TIME_SLICE_SECONDS: Final = 0.1
"""The work after which the kernel handles other input."""
REDRAW_INTERVAL_SECONDS: Final = 2.0
"""The time between two plots of the bounds while states are being explored."""
PLOT_HEIGHT_PIXELS: Final = 160


class DowntimePanel:
    """The controls of a `DowntimeModel`. Its owner calls `refresh` after each step.

    The page requests the plot only while the result is in view, and each request does one time slice of work.
    """

    def __init__(self, controller: BoardController) -> None:
        self._controller = controller
        self._lang = lang = controller.lang
        self.model = DowntimeModel(controller)
        self._redraw_at = 0.0
        self._opened_key = ""

        failures = [(translate(f"playground.downtime.every.{key}", lang), mean) for key, mean in MTTF_SECONDS.items()]
        repairs = [
            (translate(f"duration.{unit}", lang, number=number), number * UNIT_SECONDS[unit])
            for number, unit in MTTR_DURATIONS
        ]
        never = translate("playground.downtime.every.never", lang), NEVER
        self.sliders = {
            "node_mttf": self._create_slider("node_mttf", failures, _YEAR_SECONDS),
            "node_mttr": self._create_slider("node_mttr", repairs, 4 * _HOUR_SECONDS),
            "partition_mttf": self._create_slider("partition_mttf", [*failures, never], _YEAR_SECONDS),
            "partition_mttr": self._create_slider("partition_mttr", repairs, _HOUR_SECONDS),
        }
        options = [(translate(f"playground.downtime.compare.{key}", lang), key) for key in COMPARISONS]
        self.compare = widgets.Dropdown(options=options, description=translate("playground.downtime.compare", lang))
        self.plot = ComparisonWidget(layout={"height": f"{PLOT_HEIGHT_PIXELS}px"})
        self.plot.on_msg(lambda _, request, __: self.plot.send(self.create_reply(request)))
        self.back = create_button(translate("exercise.return", lang), self.model.close_example, style="primary")
        self.causes = ClickableHtml(self._open_cause)
        self.status = widgets.HTML()
        self.warnings = widgets.HTML()
        self.notes = widgets.HTML()
        self.widget = self._arrange()
        for control in (*self.sliders.values(), self.compare):
            control.observe(lambda _: self._apply_controls(), "value")
        self._apply_controls()

    def _create_slider(self, name: str, options: Sequence[tuple[str, float]], default: float) -> widgets.Widget:
        return widgets.SelectionSlider(
            options=options,
            value=default,
            description=translate(f"playground.downtime.rate.{name}", self._lang),
            tooltip=translate(f"playground.downtime.tip.{name}", self._lang),
        ).add_class(f"hasim-downtime-{name}")

    def _arrange(self) -> widgets.VBox:
        controls = widgets.VBox([*self.sliders.values(), self.compare]).add_class("hasim-downtime-controls")
        parts = {
            "plot": self.plot,
            "warnings": self.warnings,
            "bar": widgets.HBox([self.status, self.back]),
            "causes": self.causes,
            "notes": self.notes,
        }
        # The work starts when this box, the container of the plot, comes into view.
        result = widgets.VBox([part.add_class(f"hasim-downtime-{name}") for name, part in parts.items()])
        return widgets.VBox([controls, result]).add_class("hasim-downtime")

    def _apply_controls(self) -> None:
        """Pass the values of the controls to the model, and have the page request a new plot."""
        # The model expects None for a slider that is set to `NEVER` (0).
        rates = {name: slider.value or None for name, slider in self.sliders.items()}
        has_partitions = rates["partition_mttf"] is not None
        self.sliders["partition_mttr"].disabled = not has_partitions
        if not has_partitions:
            rates["partition_mttr"] = None
        self.model.select(rates, self.compare.value)
        self._request_plot()

    def _request_plot(self) -> None:
        self._redraw_at = 0.0
        self.plot.version += 1

    def refresh(self) -> None:
        """Update the panel after a change on the Board, and remove a result that is about another configuration."""
        if self.model.follow_session():
            self._request_plot()
            self._clear_result()
        # The user has left the example, so stop highlighting its cause.
        if self._opened_key and not self.model.is_example_shown:
            self._opened_key = ""
            if result := self.model.result:
                self._show_causes(result)
        self._show_status()

    def create_reply(self, request: ComparisonRequest) -> ComparisonReply:
        """Work for one time slice, and return the image if it is due, or the reason why there is none."""
        model = self.model
        reply = ComparisonReply(request=request, svg="", text="")
        # An empty reply makes the page ask again.
        if CELL.is_running or request["version"] != self.plot.version:
            return reply
        if status := get_plot_status(self._lang):
            call_when_loaded(self._request_plot)
            reply["text"] = status
            return reply

        with RENDER_LOCK, pause_garbage_collection():
            if model.is_pending:
                model.advance(TIME_SLICE_SECONDS)
            if model.result is None:
                self._clear_result()
                reply["text"] = model.error
            elif not model.is_pending or time.monotonic() >= self._redraw_at:
                try:
                    reply["svg"] = self._show_result(model.result, request)
                except Exception as error:  # Otherwise the page would wait forever.
                    reply["text"] = translate("report.failed", self._lang, error=report_error(error))
                if model.is_pending:
                    self._redraw_at = time.monotonic() + REDRAW_INTERVAL_SECONDS
                    self.plot.version += 1  # The page asks again.
            self._show_status()
        return reply

    def _show_status(self) -> None:
        """Update the status line, and show the Back button while an example is open."""
        model = self.model
        text = ""
        if model.is_pending and model.result:
            text = translate("playground.downtime.progress", self._lang, number=model.state_count)
        elif model.is_example_shown:
            text = translate("playground.downtime.shown", self._lang)
        elif self.causes.html:
            text = translate("playground.downtime.hint", self._lang)
        self.status.value = escape(text)
        self.back.layout.visibility = None if model.is_example_shown else "hidden"

    def _clear_result(self) -> None:
        self.causes.html = self.warnings.value = self.notes.value = ""

    def _show_result(self, result: ExpectedDowntime[Session], request: ComparisonRequest) -> str:
        """Update the causes and the notes, and return the plot."""
        from hasim.lab.widgets.downtime_text import list_warnings
        from hasim.plotting.expected_downtime import plot_compact

        lang = self._lang
        text = result._compose_text()
        # During the exploration, a warning can still turn out to be wrong.
        warnings = [] if self.model.is_pending else list_warnings(result._rows, text.warnings, lang)
        self.warnings.value = render_alert(join_sentences(warnings, lang)) if warnings else ""
        self.notes.value = escape(join_sentences(text.assumptions, lang))
        self._show_causes(result)
        title = translate("playground.downtime.title", lang)
        plot = partial(plot_compact, result._rows, _YEAR_SECONDS, title, lang)
        return render_inline(plot, (request["width"], PLOT_HEIGHT_PIXELS), DARK if request["dark"] else LIGHT)

    def _show_causes(self, result: ExpectedDowntime[Session]) -> None:
        from hasim.lab.widgets.downtime_text import render_causes

        self.causes.html = render_causes(result._rows, self._opened_key, self._lang)

    def _open_cause(self, key: str) -> None:
        """Play an example of the cause of downtime that the user has clicked."""
        from hasim.lab.widgets.downtime_text import describe_example, format_key

        result = self.model.result
        if result is None:
            return
        # The list may have changed while the click was on its way.
        for index, (row, cause) in enumerate(result._list_causes()):
            if format_key(row, cause) == key:
                example = result.session(index)
                self.model.open_example(example, describe_example(row, cause, example, self._lang))
                self._opened_key = key
                self._show_causes(result)
