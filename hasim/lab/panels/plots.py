"""The panel that shows one plot of the session and offers it for download."""

import base64
from functools import partial
from html import escape
from typing import Final

import ipywidgets as widgets

from hasim.i18n import translate
from hasim.lab.libraries import call_when_loaded, get_plot_status
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import PANEL_STYLE, create_button, create_label, set_options, update_traits
from hasim.pacemaker import World
from hasim.pacemaker.records import TransitionRecord
from hasim.plotting.accessor import PLOT_KINDS
from hasim.plotting.rendering import RenderedPlot, render_plot
from hasim.session import Session

CACHE_SIZE: Final = 24
"""The greatest number of pictures that are cached, for going back and forth in time."""
LARGE: Final = 1.6
KINDS: Final = ("png", "svg")


class PlotsPanel:
    """A list of figures, the selected one, and buttons to save it."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller, self._lang = controller, lang
        self._drawn: dict[tuple[int, str, int | None, bool], tuple[World, str]] = {}
        names = tuple((translate(f"picture.name.{name}", lang), name) for name in PLOT_KINDS)
        self._picker = widgets.Dropdown(
            options=names, value="history", layout=widgets.Layout(width="17em", margin="2px")
        )
        self._number = widgets.Dropdown(options=[], layout=widgets.Layout(width="14em", margin="2px", display="none"))
        self._large = widgets.Checkbox(description=translate("panel.pictures.large", lang), indent=False)
        self._large.layout = widgets.Layout(width="auto", margin="2px 8px")
        self._link, self._picture = widgets.HTML(), widgets.HTML()
        for control, kind in ((self._picker, "choice"), (self._number, "transition"), (self._large, "large")):
            control.add_class(f"hasim-picture-{kind}")
            control.observe(lambda _: self._show(), "value")
        self._saves = saves = [
            create_button(translate(f"panel.pictures.{kind}", lang), partial(self._keep, kind)) for kind in KINDS
        ]
        for control, kind in zip(saves, KINDS, strict=True):
            control.add_class(f"hasim-picture-{kind}")
        self._changing = False
        words = create_label(translate("panel.pictures.choice", lang))
        row = widgets.HBox([words, self._picker, self._number, self._large, *saves, self._link])
        row.layout = widgets.Layout(flex_flow="row wrap", align_items="center")
        self.widget = widgets.VBox([row, self._picture])

    def choose(self, name: str) -> None:
        """Show the picture of that name. Raises KeyError for an unknown one."""
        if name not in PLOT_KINDS:
            raise KeyError(name)
        self._picker.value = name

    def refresh(self) -> None:
        """Redraw the selected plot from the session."""
        self._changing = True
        try:
            set_options(self._number, list_transitions(self._controller.session, self._lang))
        finally:
            self._changing = False
        self._show()

    def _show(self) -> None:
        if self._changing:
            return
        update_traits(self._number.layout, display=None if self._picker.value == "transition" else "none")
        update_traits(self._link, value="")
        status = get_plot_status(self._lang)
        call_when_loaded(self._show)
        for save in self._saves:
            update_traits(save, disabled=bool(status))
        style = f'class="hasim-picture" lang="{self._lang}" style="{PANEL_STYLE};overflow-x:auto"'
        update_traits(self._picture, value=f"<div {style}>{escape(status) or self._get_html()}</div>")

    def _asked(self) -> tuple[str, int | None]:
        """The name of the selected picture, and the number of the transition that it shows, if any."""
        name = str(self._picker.value)
        return name, self._number.value if name == "transition" else None

    def _get_html(self) -> str:
        name, number = self._asked()
        session, large = self._controller.session, bool(self._large.value)
        key = (id(session.world), name, number, large)
        if key not in self._drawn:
            text = self._render("png").to_html(LARGE if large else 1)
            self._drawn[key] = (session.world, text)
            while len(self._drawn) > CACHE_SIZE:
                del self._drawn[next(iter(self._drawn))]
        return self._drawn[key][1]

    def _keep(self, kind: str) -> None:
        """Offer the picture as a file."""
        plot, name = self._render(kind), f"hasim-{self._picker.value}-{self._controller.session.time:.0f}s.{kind}"
        self._link.value = _render_download_link(plot.data, name, plot.mime_type)

    def _render(self, file_format: str) -> RenderedPlot:
        kind, number = self._asked()
        args = () if number is None else (number,)
        ratio = 2 * LARGE if self._large.value else 2
        return render_plot(
            kind, self._controller.session, *args, lang=self._lang, file_format=file_format, pixel_ratio=ratio
        )


def list_transitions(session: Session, lang: str) -> tuple[tuple[str, int | None], ...]:
    """Return the dropdown options for the current transition and the past ones, latest first."""
    options: list[tuple[str, int | None]] = [(translate("panel.pictures.latest", lang), None)]
    numbers = set()
    for record in reversed(session.records()):
        number = record.number if isinstance(record, TransitionRecord) else None
        if number is not None and number not in numbers:
            numbers.add(number)
            label = translate("transition.title.past", lang, number=number, time=round(record.time / 1000))
            options.append((label, number))
    return tuple(options)


def _render_download_link(data: bytes, name: str, kind: str) -> str:
    """A link that saves `data` as a file; it contains the data, so no server is needed."""
    text = base64.b64encode(data).decode()
    return f'<a class="hasim-download" download="{escape(name)}" href="data:{kind};base64,{text}">{escape(name)}</a>'
