"""The Plots tab: one matplotlib figure of the session, which can be saved."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Final, TypedDict

import ipywidgets as widgets
import traitlets

from hasim.cluster.status.records import TransitionRecord
from hasim.i18n import translate
from hasim.lab.libraries import call_when_loaded, get_plot_status
from hasim.lab.model.controller import BoardController
from hasim.lab.model.errors import report_error
from hasim.lab.notebook import CELL
from hasim.lab.widgets.base import ObservingView, create_button, set_disabled, set_options, update_traits
from hasim.lab.widgets.frontend_widget import FrontendWidget
from hasim.plotting.accessor import PLOT_KINDS
from hasim.plotting.rendering import RENDER_LOCK, RenderedPlot, TimeAxis, render_overview, render_plot
from hasim.views.palette import DARK, LIGHT, Palette

if TYPE_CHECKING:
    from hasim.session import Session

OVERVIEW: Final = "overview"
"""The name of the default plot, which shows the placement and the fail counts and is sized to fit the tab."""
FILE_FORMATS: Final = ("png", "svg")
SAVED_SIZE_PIXELS: Final = (800, 320)
"""The size of the default plot in a file."""
_LATEST_TRANSITION: Final = -1  # A dropdown whose value is None shows no label.


class PlotRequest(TypedDict):
    """The page's request for an image. The size is in CSS pixels, and `ratio` is the device pixel ratio."""

    revision: int
    width: float
    height: float
    ratio: float
    dark: bool


class PlotReply(TypedDict, total=False):
    """The answer to the request `plot` (`retry`, a `status` or an image), or a file to save as `download`."""

    plot: PlotRequest
    retry: bool
    status: str
    src: str
    alt: str
    axis: TimeAxis | None
    width: int | None
    download: str


class PlotWidget(FrontendWidget):
    """A widget that, while visible, requests an image matching its size and theme whenever `revision` changes."""

    view = "plot_panel"
    revision = traitlets.Int().tag(sync=True)


class PlotsPanel(ObservingView):
    """A panel that plots the last state whose result is not hidden."""

    def __init__(self, controller: BoardController) -> None:
        super().__init__(controller)
        lang = controller.lang
        self._source = (controller.session, controller.session.fork())
        self.scores_of = ""
        self.plot = PlotWidget().add_class("hasim-plot")
        self.plot.on_msg(lambda _, content, __: self._send_plot(content["plot"]))
        kinds = [(translate(f"plot.name.{kind}", lang), kind) for kind in (OVERVIEW, *PLOT_KINDS)]
        self._kind = widgets.Dropdown(options=kinds, description=translate("panel.plots.choice", lang))
        self._kind.add_class("hasim-plot-kind").add_class("hasim-unlabeled")
        self._transition = widgets.Dropdown(description=translate("plot.name.transition", lang))
        self._transition.add_class("hasim-plot-transition").add_class("hasim-unlabeled")
        for dropdown in (self._kind, self._transition):
            dropdown.observe(lambda _: self._invalidate(), "value")
        self._save_buttons = [
            create_button(name.upper(), partial(self._save, name), icon="download").add_class(f"hasim-plot-{name}")
            for name in FILE_FORMATS
        ]
        row = widgets.HBox([self._kind, self._transition, *self._save_buttons]).add_class("hasim-plot-controls")
        self.widget = widgets.VBox([row, self.plot]).add_class("hasim-fill")
        self._invalidate()

    @property
    def _session(self) -> Session:
        """The state to plot. The session is preferred to its snapshot, because it caches the timeline."""
        session, snapshot = self._source
        return session if session.world is snapshot.world else snapshot

    @property
    def shows_overview(self) -> bool:
        """Whether the Board shows the placement and the fail counts. An open terminal does not replace them."""
        controller = self._controller
        return self._kind.value == OVERVIEW and controller.panel in ("", "terminal")

    def show_scores(self, resource: str) -> None:
        """Add the scores of a resource to the overview while there are no failures. "" removes them."""
        if resource != self.scores_of:
            self.scores_of = resource
            self._invalidate()

    def refresh(self) -> None:
        """Take a snapshot of the session if it has changed and its result may be shown."""
        session = self._controller.session
        if not self._controller.hidden and session.world is not self._source[1].world:
            self._source = (session, session.fork())
            self._invalidate()

    def _invalidate(self) -> None:
        lang, is_transition = self._controller.lang, self._kind.value == "transition"
        if is_transition:
            set_options(self._transition, list_transitions(self._session, lang))
        update_traits(self._transition.layout, display=None if is_transition else "none")
        status = get_plot_status(lang)
        for button, name in zip(self._save_buttons, FILE_FORMATS, strict=True):
            set_disabled(button, status, tip=translate(f"panel.plots.{name}", lang))
        call_when_loaded(self._invalidate)
        self.plot.revision += 1

    def _send_plot(self, request: PlotRequest) -> None:
        """Reply with the image, the reason it is unavailable, or a request to retry."""
        reply: PlotReply
        with RENDER_LOCK:
            if CELL.is_running or request["revision"] != self.plot.revision:
                reply = {"retry": True}
            elif status := get_plot_status(self._controller.lang):
                reply = {"status": status}
            else:
                reply = self._create_reply(request)
        self.plot.send(PlotReply(plot=request) | reply)

    def _create_reply(self, request: PlotRequest) -> PlotReply:
        size = (request["width"], request["height"])
        try:
            plot = self._render(size, DARK if request["dark"] else LIGHT, "png", request["ratio"])
        except Exception as error:  # Otherwise the previous image would be mistaken for the current one.
            return {"status": translate("report.failed", self._controller.lang, error=report_error(error))}
        return {
            "src": plot.to_uri(),
            "alt": plot.alt_text,
            "axis": plot.time_axis,
            "width": None if self._kind.value == OVERVIEW else plot.width,
        }

    def _render(self, size: tuple[float, float], palette: Palette, file_format: str, ratio: float) -> RenderedPlot:
        kind, lang = self._kind.value, self._controller.lang
        if kind == OVERVIEW:
            return render_overview(
                self._session,
                lang,
                size,
                palette=palette,
                pixel_ratio=ratio,
                file_format=file_format,
                scores_of=self.scores_of,
            )
        number = self._transition.value
        args = (number,) if kind == "transition" and number != _LATEST_TRANSITION else ()
        return render_plot(
            kind, self._session, *args, lang=lang, file_format=file_format, pixel_ratio=ratio, palette=palette
        )

    def _save(self, file_format: str) -> None:
        name = f"hasim-{self._kind.value}-{self._session.time:.0f}s.{file_format}"
        self.plot.send(PlotReply(download=name, src=self._render(SAVED_SIZE_PIXELS, LIGHT, file_format, 2).to_uri()))


def list_transitions(session: Session, lang: str) -> tuple[tuple[str, int], ...]:
    """Return the dropdown options for the current and past transitions, latest first."""
    options = [(translate("panel.plots.latest", lang), _LATEST_TRANSITION)]
    numbers = set()
    for record in reversed(session.records()):
        number = record.number if isinstance(record, TransitionRecord) else None
        if number is not None and number not in numbers:
            numbers.add(number)
            label = translate("transition.title.past", lang, number=number, time=round(record.time / 1000))
            options.append((label, number))
    return tuple(options)
