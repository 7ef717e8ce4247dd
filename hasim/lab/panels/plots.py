"""The placement graph and the timeline of the Board, which show the same moment as the diagram."""

from typing import Any, TypedDict

import traitlets

from hasim.i18n import translate
from hasim.lab.libraries import call_when_loaded, get_plot_status
from hasim.lab.model.controller import BoardController
from hasim.lab.model.errors import report_error
from hasim.lab.model.kill_and_move_targets import list_movable
from hasim.lab.model.state import pause_garbage_collection
from hasim.lab.notebook import CELL
from hasim.lab.widgets.base import ObservingView
from hasim.lab.widgets.cluster_view import ClusterAnimator
from hasim.lab.widgets.frontend_widget import FrontendWidget, create_json_trait
from hasim.plotting.rendering import RENDER_LOCK, measure_plots_size, render_moments
from hasim.plotting.timeline_page import TimelinePage
from hasim.session import Session
from hasim.views.palette import DARK, LIGHT


class PlotRequest(TypedDict):
    """The page's request for an image. The size is in CSS pixels, and `only` names one of the plots or is "".

    A request for only the timeline gets both plots if they can be read.
    `page` counts the pages of the timeline from the latest, or is None to follow the diagram.
    """

    width: float
    height: float
    dark: bool
    only: str
    version: int
    page: int | None


class PlotReply(TypedDict):
    """The image of the animation `revision` up to `time`, or else a `status`. Without either, the page asks again.

    `only` names the plot that the image has, or is "" if it has both.
    """

    request: PlotRequest
    only: str
    revision: int
    time: int
    status: str
    svg: str
    alt: str
    pages: list[TimelinePage]


class PlotWidget(FrontendWidget):
    """A widget that, while visible, requests an image for each animation and whenever `version` changes."""

    view = "plot_panel"
    version = traitlets.Int().tag(sync=True)
    labels: dict[str, str] = create_json_trait()


class PlotsPanel(ObservingView):
    """A panel that plots the frames and events that an animator has sent to the diagram."""

    def __init__(self, controller: BoardController, animator: ClusterAnimator) -> None:
        super().__init__(controller)
        self._animator = animator
        lang = controller.lang
        # The session, and a snapshot of its last state that may be shown.
        self._source = (controller.session, controller.session.fork())
        labels = {key: translate(f"diagram.step.{key}", lang) for key in ("back", "next", "start", "now")}
        labels |= {
            "placement": translate("placement.title", lang),
            "failcounts": translate("plot.timeline.title", lang),
            "steps": translate("plot.steps", lang),
            "outage": translate("plot.outage.hint", lang),
        }
        self.widget = PlotWidget(labels=labels).add_class("hasim-plots")
        self.widget.on_msg(lambda _, content, __: self._receive(content))
        self._observe(controller, "ticks", self.refresh)
        self._observe(controller, "followed", self._invalidate)

    def refresh(self) -> None:
        """Take a snapshot of the session if it has changed and its result may be shown."""
        controller, session = self._controller, self._controller.session
        _, snapshot = self._source
        if not controller.hidden and session.world is not snapshot.world:
            self._source = (session, session.fork())

    def _receive(self, message: dict[str, Any]) -> None:
        if "plot" in message:
            self.widget.send(self.create_reply(message["plot"]))
        elif message["select"] in list_movable(self._controller.session):
            self._controller.select(message["select"])

    def _invalidate(self) -> None:
        self.widget.version += 1

    def create_reply(self, request: PlotRequest) -> PlotReply:
        """Return the image, the reason it is unavailable, or a request to retry."""
        call_when_loaded(self._invalidate)
        with RENDER_LOCK, pause_garbage_collection():
            lang = self._controller.lang
            moments = self._animator.moments
            session, snapshot = self._source
            reply = PlotReply(
                request=request,
                only=request["only"],
                revision=self._animator.revision,
                time=max((moment.time for moment in moments), default=0),
                status=get_plot_status(lang),
                svg="",
                alt="",
                pages=[],
            )
            # A reply with neither an image nor a status makes the page ask again.
            if CELL.is_running or reply["status"]:
                return reply
            try:
                source = session if session.world is snapshot.world else snapshot  # The session caches the timeline.
                if request["only"] == "failcounts" and _has_room_for_both(source, request):
                    reply["only"] = ""
                reply["svg"], reply["alt"], reply["pages"] = render_moments(
                    source,
                    moments,
                    (request["width"], request["height"]),
                    DARK if request["dark"] else LIGHT,
                    lang=lang,
                    selected=self._controller.followed,
                    only=reply["only"],
                    page=request["page"],
                )
            except Exception as error:  # Otherwise the plots would stay grayed out without an explanation.
                reply["status"] = translate("report.failed", lang, error=report_error(error))
            return reply


def _has_room_for_both(session: Session, request: PlotRequest) -> bool:
    width, height = measure_plots_size(session)
    return width <= request["width"] and height <= request["height"]
