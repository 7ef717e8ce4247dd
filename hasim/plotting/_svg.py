"""SVG output for a figure that is redrawn after every click.

matplotlib has no public way to add elements to an image. It is therefore given an empty group in their place, which is
replaced in its output. ``pyproject.toml`` accepts only the releases whose output is known.
"""

import io
from functools import lru_cache
from html import escape
from typing import Any

import matplotlib as mpl
from matplotlib.artist import Artist
from matplotlib.backend_bases import RendererBase
from matplotlib.backends.backend_svg import RendererSVG
from matplotlib.figure import Figure
from matplotlib.font_manager import FontProperties
from matplotlib.patches import FancyBboxPatch
from matplotlib.text import Text
from matplotlib.textpath import text_to_path

_ANCHORS = {"left": "start", "center": "middle", "right": "end"}
_PLACEHOLDER = '<g id="fragment"/>'
_measure_text = lru_cache(maxsize=1024)(text_to_path.get_text_width_height_descent)


class _CachingRenderer(RendererSVG):
    """A renderer that shares text metrics between images. matplotlib caches them only within one image."""

    def __init__(self, width: float, height: float) -> None:
        self.image_height = height
        self._file = io.StringIO()
        self._fragments: list[str] = []
        initialize: Any = super().__init__
        initialize(width, height, self._file, metadata=dict.fromkeys(("Creator", "Date", "Format", "Type")))

    def get_text_width_height_descent(self, s: str, prop: FontProperties, ismath: Any) -> tuple[float, float, float]:
        return _measure_text(s, prop.copy(), ismath)

    def insert(self, svg: str) -> None:
        """Add some markup to the output."""
        self._fragments.append(svg)
        renderer: RendererBase = self  # Only the base class has type annotations.
        renderer.open_group("fragment", "fragment")
        renderer.close_group("fragment")

    def take_output(self) -> str:
        """Return what has been written since the last call."""
        first, *parts = self._file.getvalue().split(_PLACEHOLDER)
        fragments, self._fragments = self._fragments, []
        self._file.seek(0)
        self._file.truncate()
        if not (first or parts) or len(parts) != len(fragments):
            raise RuntimeError(f"hasim cannot read the SVG output of matplotlib {mpl.__version__}")
        return first + "".join(fragment + part for fragment, part in zip(fragments, parts, strict=True))


class BaselineText(Text):
    """One line of plain text on its baseline. `render_svg` skips its layout, because the browser aligns it."""

    def draw(self, renderer: RendererBase) -> None:
        if isinstance(renderer, _CachingRenderer):
            renderer.insert(self._format_element(renderer.image_height))
        else:
            super().draw(renderer)

    def _format_element(self, image_height: float) -> str:
        x, y = self.get_transform().transform_point(self.get_unitless_position())
        weight = "font-weight: 700; " if self.get_fontweight() == "bold" else ""
        anchor = _ANCHORS[self.get_horizontalalignment()]
        style = f"{weight}font-size: {self.get_fontsize():g}px; text-anchor: {anchor}; fill: {self.get_color()}"
        position = f'x="{x:.2f}" y="{image_height - y:.2f}"'
        element = f'<text style="{style}" {position}>{escape(self.get_text(), quote=False)}</text>'
        return f'<g id="{escape(self.get_gid() or "text")}">\n {element}\n</g>'


class TooltipPatch(FancyBboxPatch):
    """A box to which `render_svg` adds a title, which a browser shows as a tooltip."""

    tooltip = ""

    def draw(self, renderer: RendererBase) -> None:
        if self.tooltip and isinstance(renderer, _CachingRenderer):
            # The box may have no fill.
            renderer.insert(f'<g pointer-events="all"><title>{escape(self.tooltip, quote=False)}</title>')
            super().draw(renderer)
            renderer.insert("</g>")
        else:
            super().draw(renderer)


class SvgFigure(Figure):
    """A figure that only `render_svg` draws, so that it may contain a `Fragment`."""


class Fragment(Artist):
    """Elements that a `FragmentWriter` has written."""

    def __init__(self, svg: str, zorder: float) -> None:
        super().__init__()
        self.svg = svg
        self.set_zorder(zorder)

    def set_clip_path(self, path: object, transform: object = None) -> None:
        """Ignore the clip path of an Axes, which is slow to compute."""

    def draw(self, renderer: Any) -> None:
        renderer.insert(self.svg)


class FragmentWriter:
    """A writer of single artists for an image whose size is in points. They must not be clipped, which needs an ID."""

    def __init__(self, width: float, height: float) -> None:
        self._renderer = _CachingRenderer(width, height)
        self._renderer.take_output()  # The start of the document.

    def write(self, artist: Artist) -> str:
        """Return the elements of an artist."""
        artist.draw(self._renderer)
        return self._renderer.take_output()


def render_svg(figure: Figure) -> str:
    """Return a figure without raster images as an SVG document without metadata. ``svg.fonttype`` must be "none"."""
    figure.set_dpi(72)  # The unit of the document is the point.
    renderer: Any = _CachingRenderer(*figure.bbox.size)
    figure.draw(renderer)
    renderer.finalize()
    svg: str = renderer.take_output()
    return svg
