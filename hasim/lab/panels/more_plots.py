"""The panel that shows any plot of the session, with links to save it."""

from html import escape
from typing import Final

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.libraries import call_when_loaded, get_plot_status
from hasim.lab.model.controller import BoardController
from hasim.lab.model.errors import report_error
from hasim.lab.widgets.base import set_options
from hasim.plotting.rendering import RenderedPlot, render_overview, render_plot
from hasim.session import Session
from hasim.simulator.stack.status.records import TransitionRecord

KINDS: Final = ("history", "scores", "constraints", "transition", "overview", "placement", "failcounts")
OVERVIEW_SIZE_PIXELS: Final = (620, 280)
_LATEST_TRANSITION: Final = -1  # A dropdown whose value is None shows no label.


class MorePlotsPanel:
    """A panel that previews one plot as it will be saved."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller = controller
        self._lang = lang
        self._shown: tuple[object, object] = (None, None)
        kinds = [(translate(f"plot.name.{kind}", lang), kind) for kind in KINDS]
        self.kind = widgets.Dropdown(options=kinds, description=translate("panel.plots.choice", lang))
        self.transition = widgets.Dropdown(description=translate("plot.name.transition", lang))
        self.links = widgets.HTML()
        self.image = widgets.HTML(layout={"flex": "none"})
        for dropdown in (self.kind, self.transition):
            dropdown.add_class("hasim-unlabeled").observe(lambda _: self.refresh(), "value")
        row = widgets.HBox([self.kind, self.transition, self.links], layout={"flex": "none"})
        self.widget = widgets.VBox([row, self.image]).add_class("hasim-more-plots")

    def refresh(self) -> None:
        """Draw the chosen plot, if it or the session has changed."""
        session = self._controller.session
        kind = self.kind.value
        lang = self._lang
        if kind == "transition":
            set_options(self.transition, list_transitions(session, lang))
        self.transition.layout.display = None if kind == "transition" else "none"
        call_when_loaded(self.refresh)
        status = get_plot_status(lang)  # The reason why plots are unavailable, or "".
        choice = (kind, self.transition.value, status)
        shown_world, shown_choice = self._shown
        if shown_world is session.world and shown_choice == choice:
            return
        self._shown = (session.world, choice)
        try:
            plots = {} if status else {name: self._render(name) for name in ("png", "svg")}
        except Exception as error:  # Otherwise the previous image would be mistaken for the current one.
            plots = {}
            status = translate("report.failed", lang, error=report_error(error))
        self.image.value = escape(status) or plots["png"].to_html()
        links = ""
        for extension, plot in plots.items():
            label = translate(f"panel.plots.{extension}", lang)
            links += f'<a download="hasim-{kind}-{session.time:.0f}s.{extension}" href="{plot.to_uri()}">{label}</a>'
        self.links.value = links

    def _render(self, file_format: str) -> RenderedPlot:
        """Render the chosen plot as "png" or "svg"."""
        session = self._controller.session
        kind = self.kind.value
        number = self.transition.value
        if kind == "overview":
            followed = self._controller.followed
            return render_overview(
                session, self._lang, OVERVIEW_SIZE_PIXELS, file_format=file_format, selected=followed
            )
        args = (number,) if kind == "transition" and number != _LATEST_TRANSITION else ()
        return render_plot(kind, session, *args, lang=self._lang, file_format=file_format)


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
