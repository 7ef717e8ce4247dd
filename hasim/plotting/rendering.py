"""Render plots to PNG and SVG for widgets, cell outputs and HTML pages, without pyplot.

matplotlib is imported on first use, so this module can be imported where it is missing.
"""

from __future__ import annotations

import io
import re
from base64 import b64encode
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from html import escape
from importlib import import_module
from threading import RLock
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from hasim.plotting.timeline_page import TimelinePage
from hasim.util.caching import CACHES_ARE_ON, cache_by_value
from hasim.views.palette import LIGHT, Palette

if TYPE_CHECKING:
    from matplotlib.figure import Figure

    from hasim.plotting.comparison import ComparisonLike
    from hasim.replay.replay import Replay
    from hasim.views.timeline_series import Moment

CSS_DPI: Final = 96
RENDER_LOCK: Final = RLock()
"""The lock that guards ``rcParams`` overrides, because a kernel may handle widget messages in a second thread."""
CELL_WIDTH_PIXELS: Final = 520
"""The width of a cell's figure, which fits beside the Board on a laptop without being scaled down."""
_MAX_PIXELS: Final = 4000
_LAST_FIGURE: Final[dict[object, Figure]] = {}
"""The figure of `render_moments`, which is reused because creating Axes and ticks takes a third of the time."""


class RenderedPlot(NamedTuple):
    """An encoded image with its alternative text and its size in CSS pixels."""

    data: bytes
    mime_type: str
    alt_text: str
    width: int
    height: int

    def to_base64(self) -> str:
        """Return the image data as Base64."""
        return b64encode(self.data).decode()

    def to_uri(self) -> str:
        """Return the image as a data URI."""
        return f"data:{self.mime_type};base64,{self.to_base64()}"

    def to_html(self, zoom: float = 1) -> str:
        """Return an ``img`` element that shrinks to fit its container."""
        size = f'width="{self.width * zoom:.0f}" height="{self.height * zoom:.0f}" style="max-width:100%;height:auto"'
        return f'<img alt="{escape(self.alt_text)}" class="hasim-figure" {size} src="{self.to_uri()}"/>'


@contextmanager
def open_figure(size: tuple[float, float] | None = None, palette: Palette = LIGHT) -> Iterator[Figure]:
    """Yield a figure of `size` inches, with the page's style in effect instead of the user's ``rcParams``."""
    with _apply_style(palette):
        from matplotlib.figure import Figure

        yield Figure(figsize=size)


@contextmanager
def _apply_style(palette: Palette) -> Iterator[None]:
    with RENDER_LOCK:
        from matplotlib import rc_context, rcParams

        settings: dict[Any, Any] = {
            "font.size": 9,
            "axes.titlesize": 10,
            "svg.hashsalt": "hasim",
            "axes.titlelocation": "left",
            "axes.titlepad": 4,
            "figure.facecolor": palette.background,
            "axes.facecolor": palette.background,
            "text.color": palette.text,
            "axes.labelcolor": palette.text,
            "xtick.color": palette.text,
            "ytick.color": palette.text,
            "axes.edgecolor": palette.border,
        }
        # Validating all defaults, as the style "default" does, would take a tenth of the time of a Board's plots.
        changed = {key: value for key, value in _read_default_style().items() if rcParams[key] != value}
        with rc_context(changed | settings):
            yield


@cache_by_value(1)
def _read_default_style() -> dict[Any, Any]:
    from matplotlib import rcParamsDefault

    return {key: rcParamsDefault[key] for key in rcParamsDefault if key != "backend"}


def encode_figure(
    figure: Figure, file_format: str = "png", pixel_ratio: float = 2, *, compact: bool = False
) -> RenderedPlot:
    """Encode a figure as "png" or "svg".

    `pixel_ratio` is the number of image pixels per CSS pixel. `compact` reduces a PNG to 256 colors.
    """
    from matplotlib.backends.backend_agg import FigureCanvasAgg
    from PIL import Image

    from hasim.plotting._axes import get_alt_text

    width, height = (round(CSS_DPI * inches) for inches in figure.get_size_inches())
    alt_text = get_alt_text(figure)
    file = io.BytesIO()
    if file_format == "svg":
        figure.savefig(file, format="svg", metadata={"Date": None, "Title": alt_text})
        return RenderedPlot(file.getvalue(), "image/svg+xml", alt_text, width, height)
    # Lower the resolution if the longer side would exceed _MAX_PIXELS.
    figure.set_dpi(CSS_DPI * min(pixel_ratio, _MAX_PIXELS / max(width, height)))
    canvas: Any = FigureCanvasAgg(figure)
    pixels, size = canvas.print_to_buffer()
    image = Image.frombytes("RGBA", size, pixels).convert("RGB")
    if compact:
        image = image.quantize(method=Image.Quantize.FASTOCTREE)
    image.save(file, format="png", compress_level=6 if compact else 1)
    return RenderedPlot(file.getvalue(), "image/png", alt_text, width, height)


def _convert_to_inches(size_px: tuple[float, float]) -> tuple[float, float]:
    width, height = size_px
    return width / CSS_DPI, height / CSS_DPI


def render_moments(
    session: Replay,
    moments: Sequence[Moment],
    size: tuple[float, float],
    palette: Palette,
    *,
    lang: str,
    only: str = "",
    selected: str = "",
    page: int | None = None,
) -> tuple[str, str, list[TimelinePage]]:
    """Return an inline SVG element of `size` CSS pixels, the alternative text of its result, and its pages.

    An element that belongs to only some `moments` has a ``data-moments`` attribute with a 0 or 1 for each of them.
    The keywords are passed to `plot_recent`.
    """
    with _apply_style(palette):
        from matplotlib import rcParams

        from hasim.plotting._axes import get_alt_text
        from hasim.plotting._svg import SvgFigure, render_svg
        from hasim.plotting.overview import plot_recent

        rcParams.update({"svg.fonttype": "none", "font.family": "DejaVu Sans", "axes.facecolor": "none"})
        inches = _convert_to_inches(size)
        # Reuse the last figure, because creating Axes and ticks is slow.
        cache_key = (palette, lang, only)
        figure = _LAST_FIGURE.pop(cache_key, None) or SvgFigure()
        figure.set_dpi(72)  # A reused figure has the resolution of SVG, and a new one must round in the same way.
        pages = plot_recent(session, figure, inches, lang, selected=selected, moments=moments, only=only, page=page)
        figure.set_frameon(False)
        svg = render_svg(figure)
        _LAST_FIGURE.clear()
        if CACHES_ARE_ON:
            _LAST_FIGURE[cache_key] = figure
        alt_text = get_alt_text(figure)
    return _prepare_inline(svg), alt_text, pages


def measure_plots_size(session: Replay) -> tuple[float, float]:
    """Return the least size in CSS pixels at which `render_moments` has room for both plots with whole names."""
    with _apply_style(LIGHT):
        from hasim.plotting.overview import measure_side_by_side

        width, height = measure_side_by_side(session)
    return width * CSS_DPI, height * CSS_DPI


def render_comparison(comparison: ComparisonLike, size_px: tuple[float, float], palette: Palette) -> str:
    """Return an inline SVG element of both timelines and their titles, with alternative text.

    It has a size of `size_px` CSS pixels, or is taller if the titles and two lanes each would not fit.
    """
    with RENDER_LOCK:
        from hasim.plotting.comparison import plot_comparison

    plot = partial(plot_comparison, comparison, _convert_to_inches(size_px), with_notes=False)
    return render_inline(plot, size_px, palette)


def render_inline(plot: Callable[..., object], size_px: tuple[float, float], palette: Palette) -> str:
    """Call `plot` with an empty `figure` of `size_px` CSS pixels, and return an SVG element with alternative text."""
    with open_figure(_convert_to_inches(size_px), palette) as figure:
        from matplotlib import rcParams

        from hasim.plotting._axes import get_alt_text
        from hasim.plotting._svg import render_svg

        rcParams.update({"svg.fonttype": "none", "font.family": "DejaVu Sans"})
        plot(figure=figure)
        figure.set_frameon(False)
        svg = _prepare_inline(render_svg(figure))
    return svg.replace("<svg", f'<svg role="img" aria-label="{escape(get_alt_text(figure))}"', 1)


def _prepare_inline(svg: str) -> str:
    """Turn an SVG document into an element for a page, with ``data-gid`` and ``data-moments`` instead of IDs."""
    # In a page, the style sheet would apply to all elements, and the IDs would not be unique.
    svg = re.sub(r"<style.*?</style>", "", svg[svg.index("<svg") :], flags=re.DOTALL)
    # <g id="label|0110"> becomes <g data-gid="label" data-moments="0110">.
    return re.sub(r'(<g id="[^"]*)\|([01]+)"', r'\1" data-moments="\2"', svg).replace("<g id=", "<g data-gid=")


def render_overview(
    session: Replay,
    lang: str,
    size: tuple[float, float] | None = None,
    *,
    palette: Palette = LIGHT,
    pixel_ratio: float = 2,
    file_format: str = "png",
    selected: str = "",
) -> RenderedPlot:
    """Render the placement and the recent fail counts at `size` CSS pixels, or compactly for a cell's output."""
    with open_figure(palette=palette) as figure:
        from hasim.plotting.overview import plot_recent

        inches = _convert_to_inches(size or (CELL_WIDTH_PIXELS, 0))  # A height of 0 fits the cluster.
        plot_recent(session, figure, inches, lang, selected=selected)
        return encode_figure(figure, file_format, pixel_ratio, compact=size is None)


def render_plot(
    kind: str, *args: object, lang: str, file_format: str = "png", pixel_ratio: float = 2, palette: Palette = LIGHT
) -> RenderedPlot:
    """Render one of ``PLOT_KINDS`` at its suggested size. `args` are passed to the plot function."""
    with open_figure(palette=palette) as figure:
        module = import_module(f"hasim.plotting.{kind}")
        # The size of these plots does not depend on text.
        options = {} if kind in ("placement", "history") else {"lang": lang}
        figure.set_size_inches(module.suggest_size(*args, **options))
        if kind == "placement":
            ax = module.add_fixed_axes(figure)
        else:
            figure.set_layout_engine("constrained")
            ax = figure.add_subplot()
        getattr(module, f"plot_{kind}")(*args, ax=ax, lang=lang)
        return encode_figure(figure, file_format, pixel_ratio)
