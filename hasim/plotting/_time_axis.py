"""The matplotlib x axis of a time plot: its limits, its ticks, and the redrawing of the plot when it changes."""

from collections.abc import Callable
from typing import Final

import matplotlib as mpl
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.backend_bases import RendererBase
from matplotlib.text import Text
from matplotlib.ticker import MaxNLocator

from hasim.i18n import translate
from hasim.i18n.display import UNIT_SECONDS, choose_time_unit
from hasim.plotting._axes import (
    get_font_size,
    get_size,
    get_size_in_ems,
    measure_text,
    select_fonts,
)
from hasim.replay.history.timeline import Timeline

_MIN_SECONDS: Final = 20
_LEAD_FRACTION: Final = 0.03


def set_column_limits(ax: Axes, first: int, last: int, width: float, margin: float, lead: float = 1) -> None:
    """Show some columns, followed by `margin` ems for labels, on an Axes that is `width` ems wide.

    `lead` is the part of the first column that is visible.
    """
    span = last - first + lead
    left = last + 0.5 - span
    ax.set_xlim(left, left + span / max(0.5, 1 - margin / width))


def set_time_axis(ax: Axes, timeline: Timeline, lang: str, margin: float) -> float:
    """Set up an x axis in seconds, followed by `margin` ems for labels. Return where the bars end.

    That is a little after the present, so that a state that has just begun is visible.
    """
    width, _ = get_size_in_ems(ax)
    session_share = max(0.5, 1 - margin / width)
    lead = _LEAD_FRACTION * max(timeline.end - timeline.start, _MIN_SECONDS)
    left = timeline.start - lead
    end = timeline.end + lead
    right = left + (end - left) / session_share
    limits = [left, right]
    if not ax.get_autoscalex_on():  # Another plot may share the axis, so keep its range visible.
        limits += ax.get_xlim()
    ax.set_xlim(min(limits), max(limits))

    tick_scale = get_font_size(mpl.rcParams["xtick.labelsize"]) / get_font_size()
    tick_width = measure_text("000 min0", tick_scale)  # A long label, and one digit as a gap.
    fitting_ticks = int(width / tick_width)
    ax.xaxis.set_major_locator(_SessionLocator(timeline.end, bins=max(2, min(8, fitting_ticks))))

    def format_tick(seconds: float, _: object) -> str:
        # Each tick names its unit, because zooming or sharing the axis can change it.
        start, end = sorted(ax.get_xlim())
        unit = choose_time_unit(end - start)
        return translate(f"duration.{unit}", lang, number=f"{seconds / UNIT_SECONDS[unit]:.10g}")

    ax.xaxis.set_major_formatter(format_tick)
    select_fonts(ax.get_xticklabels())
    ax.set_xlabel(translate("plot.time", lang))
    ax.set_yticks([])
    ax.spines[["top", "right", "left"]].set_visible(False)
    return end


class _SessionLocator(MaxNLocator):
    """A locator that has ticks at round numbers of a suitable unit, between the start and the end of a session."""

    def __init__(self, end: float, bins: int) -> None:
        super().__init__(bins, steps=[1, 2, 5, 10])
        self._end = end

    def tick_values(self, vmin: float, vmax: float) -> list[float]:
        seconds = UNIT_SECONDS[choose_time_unit(abs(vmax - vmin))]
        times = (seconds * value for value in super().tick_values(vmin / seconds, vmax / seconds))
        return [time for time in times if 0 <= time <= self._end]


class ChartUpdater(Artist):
    """An invisible artist that lays out a chart again when the size or the limits of its Axes have changed."""

    zorder = -1

    def __init__(self, ax: Axes, draw_chart: Callable[[], list[Artist]]) -> None:
        super().__init__()
        self.set(in_layout=False, gid="chart-updater")
        self._ax = ax
        self._draw_chart = draw_chart
        self._style = {name: mpl.rcParams[name] for name in mpl.rcParams if name.startswith(("font.", "text."))}
        self._geometry, self._artists = self._get_geometry(), draw_chart()

    def _get_geometry(self) -> tuple[float, ...]:
        """Return the size and the x limits of the Axes, on which the layout depends."""
        width, height = get_size(self._ax)
        return round(width, 1), round(height, 1), *self._ax.get_xlim()

    def draw(self, renderer: RendererBase) -> None:
        """Rebuild the chart if the Axes has been resized or zoomed."""
        if self._geometry == self._get_geometry():
            return
        # The Axes has already collected the artists to draw, so the old ones must be hidden and the new ones drawn
        # here.
        for artist in self._artists:
            artist.set_visible(False)
            if artist.axes is not None:
                artist.remove()
        with mpl.rc_context(self._style):
            self._geometry, self._artists = self._get_geometry(), self._draw_chart()
        select_fonts(artist for artist in self._artists if isinstance(artist, Text))
        for artist in sorted(self._artists, key=lambda artist: artist.zorder):
            artist.draw(renderer)
