"""SVG output for a figure that is redrawn after every click.

Creating and drawing an artist for each mark would take longer than the whole layout, so such a figure keeps its plain
marks as data. matplotlib draws the rest, and leaves an empty group for the marks of each z-order.
"""

from __future__ import annotations

import io
import re
from collections.abc import Iterable, Sequence
from functools import lru_cache
from html import escape
from typing import Any, Final

import matplotlib as mpl
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.backend_bases import RendererBase
from matplotlib.backends.backend_svg import RendererSVG
from matplotlib.figure import Figure
from matplotlib.font_manager import FontProperties
from matplotlib.text import Text
from matplotlib.textpath import text_to_path
from matplotlib.transforms import Transform

from hasim.plotting._axes import get_font_size
from hasim.plotting._marks import (
    HATCH_LINE_EM,
    RULE_DASHES,
    SHAPE_OUTLINE_EM,
    Box,
    Hatch,
    Label,
    PlainMark,
    Rect,
    Rule,
    Segments,
)
from hasim.plotting._sugiyama import Point

_ANCHORS: Final = {"left": "start", "center": "middle", "right": "end"}
_EMPTY_LAYER: Final = re.compile(r'<g id="layer:(\d+)"\s*(?:/>|>\s*</g>)')
_measure_text = lru_cache(maxsize=1024)(text_to_path.get_text_width_height_descent)


class _CachingRenderer(RendererSVG):
    """A renderer that shares text metrics between images. matplotlib caches them only within one image."""

    def get_text_width_height_descent(self, s: str, prop: FontProperties, ismath: Any) -> tuple[float, float, float]:
        return _measure_text(s, prop.copy(), ismath)


class _Layer(Artist):
    """The marks of one z-order, each with its gid."""

    def __init__(self) -> None:
        super().__init__()
        self.marks: list[tuple[PlainMark, str]] = []

    def draw(self, renderer: RendererBase) -> None:
        renderer.open_group("layer", self.get_gid())
        renderer.close_group("layer")


class InlineFigure(Figure):
    """A figure that becomes an SVG element of a page. Only `render_svg` shows the marks that were added to it."""

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self._layers: dict[tuple[Axes, float], _Layer] = {}

    def add_mark(self, ax: Axes, mark: PlainMark, gid: str, transform: Transform) -> None:
        """Add a mark to an Axes, all of whose marks have the same `transform`."""
        zorder = Text.zorder if isinstance(mark, Label) else mark.zorder
        if (ax, zorder) not in self._layers:
            layer = self._layers[ax, zorder] = _Layer()
            layer.set_zorder(zorder)
            layer.set_gid(f"layer:{len(self._layers) - 1}")
            layer.set_transform(transform)
            ax.add_artist(layer)
        self._layers[ax, zorder].marks.append((mark, gid))

    def render_svg(self) -> str:
        """Return an SVG document without metadata, and remove the marks. ``svg.fonttype`` must be "none"."""
        self.set_dpi(72)  # The unit of the document is the point.
        width, height = self.bbox.size
        file = io.StringIO()
        metadata = dict.fromkeys(("Creator", "Date", "Format", "Type"))
        create_renderer: Any = _CachingRenderer
        renderer = create_renderer(width, height, file, metadata=metadata)
        self.draw(renderer)
        renderer.finalize()

        groups = []
        for layer in self._layers.values():
            writer = _MarkWriter(layer.get_transform(), height)
            groups.append("".join(f'<g id="{escape(gid)}">{writer.format(mark)}</g>' for mark, gid in layer.marks))
            layer.remove()
        self._layers.clear()
        return _EMPTY_LAYER.sub(lambda match: groups[int(match[1])], file.getvalue())


class _MarkWriter:
    """The SVG elements of marks, whose `transform` only scales and shifts, in a document of a `height` in points."""

    def __init__(self, transform: Transform, height: float) -> None:
        (left, top), (right, _) = transform.transform([(0, 0), (1, 0)]).tolist()
        self._origin = left, float(height) - top
        self._scale = right - left
        self._em = get_font_size()
        self._text_color = mpl.rcParams["text.color"]

    def _locate(self, x: float, y: float) -> Point:
        return self._origin[0] + self._scale * x, self._origin[1] + self._scale * y

    def format(self, mark: PlainMark) -> str:
        """Return the elements of a mark."""
        if isinstance(mark, Label):
            return self._format_label(mark)
        if isinstance(mark, Rule):
            dashes: Sequence[float] = RULE_DASHES if mark.is_dashed else ()
            return self._format_lines([(mark.start, mark.end)], mark.color, mark.width, dashes=dashes)
        if isinstance(mark, Segments):
            return self._format_lines(mark.ends, mark.color, mark.width, cap="square")
        if isinstance(mark, Hatch):
            return self._format_lines(mark.list_ends(), mark.color, HATCH_LINE_EM)
        if isinstance(mark, Box):
            dashes = () if isinstance(mark.style, str) else mark.style[1]
            stroke = _format_stroke(mark.outline, mpl.rcParams["patch.linewidth"], dashes)
            return self._format_rect(mark.rect, mark.rounding, f"fill: {mark.fill}; {stroke}")
        style = f"fill: {mark.fill}; {_format_stroke(mark.outline, SHAPE_OUTLINE_EM * self._em, ())}"
        return "".join(self._format_rect(rect, mark.is_round * rect.width / 2, style) for rect in mark.rects)

    def _format_label(self, label: Label) -> str:
        x, y = self._locate(label.x, label.baseline)
        weight = "font-weight: 700; " if label.bold else ""
        font = f"{weight}font-size: {label.scale * self._em:g}px; text-anchor: {_ANCHORS[label.align]}"
        style = f"{font}; fill: {label.color or self._text_color}"
        return f'<text style="{style}" x="{x:.2f}" y="{y:.2f}">{escape(label.text, quote=False)}</text>'

    def _format_rect(self, rect: Rect, rounding: float, style: str) -> str:
        x, y = self._locate(rect.left, rect.top)
        size = f'width="{self._scale * rect.width:.2f}" height="{self._scale * rect.height:.2f}"'
        corners = f' rx="{self._scale * rounding:.2f}"' if rounding else ""
        return f'<rect x="{x:.2f}" y="{y:.2f}" {size}{corners} style="{style}"/>'

    def _format_lines(
        self,
        lines: Iterable[tuple[Point, Point]],
        color: str,
        width: float,
        *,
        dashes: Sequence[float] = (),
        cap: str = "butt",
    ) -> str:
        path = "".join("M{:.2f} {:.2f}L{:.2f} {:.2f}".format(*self._locate(*a), *self._locate(*b)) for a, b in lines)
        return f'<path d="{path}" style="{_format_stroke(color, width * self._em, dashes)}; stroke-linecap: {cap}"/>'


def _format_stroke(color: str, points: float, dashes: Sequence[float]) -> str:
    """Return the style of a line. As in matplotlib, `dashes` are multiples of its width."""
    if color == "none":
        return "stroke: none"
    pattern = ",".join(f"{length * points:.2f}" for length in dashes) or "none"
    return f"stroke: {color}; stroke-width: {points:.2f}; stroke-dasharray: {pattern}"
