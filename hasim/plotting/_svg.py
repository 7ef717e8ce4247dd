"""SVG output for a figure that is redrawn after every click."""

import io
import re
from functools import lru_cache
from typing import Any

from matplotlib.artist import Artist
from matplotlib.backend_bases import RendererBase
from matplotlib.backends.backend_svg import RendererSVG
from matplotlib.figure import Figure
from matplotlib.font_manager import FontProperties
from matplotlib.patches import FancyBboxPatch
from matplotlib.text import Text
from matplotlib.textpath import text_to_path

_ANCHORS = {"left": "start", "center": "middle", "right": "end"}
_measure_text = lru_cache(maxsize=1024)(text_to_path.get_text_width_height_descent)


class _CachingRenderer(RendererSVG):
    """A renderer that shares text metrics between images. matplotlib caches them only within one image."""

    def __init__(self, width: float, height: float) -> None:
        self.file = io.StringIO()
        self.fragments: list[str] = []
        initialize: Any = super().__init__
        initialize(width, height, self.file, metadata=dict.fromkeys(("Creator", "Date", "Format", "Type")))

    def get_text_width_height_descent(self, s: str, prop: FontProperties, ismath: Any) -> tuple[float, float, float]:
        return _measure_text(s, prop.copy(), ismath)


def _can_write_elements(renderer: RendererSVG) -> bool:
    """Return whether a renderer has the two undocumented attributes that this module uses."""
    return hasattr(getattr(renderer, "writer", None), "element") and hasattr(renderer, "height")


class BaselineText(Text):
    """One line of plain text on its baseline. `render_svg` skips its layout, because the browser aligns it."""

    def draw(self, renderer: RendererBase) -> None:
        if isinstance(renderer, _CachingRenderer) and _can_write_elements(renderer):
            self._write_element(renderer)
        else:
            super().draw(renderer)

    def _write_element(self, renderer: Any) -> None:
        x, y = self.get_transform().transform_point(self.get_unitless_position())
        weight = "font-weight: 700; " if self.get_fontweight() == "bold" else ""
        anchor = _ANCHORS[self.get_horizontalalignment()]
        style = f"{weight}font-size: {self.get_fontsize():g}px; text-anchor: {anchor}; fill: {self.get_color()}"
        renderer.open_group("text", self.get_gid())
        renderer.writer.element("text", self.get_text(), style=style, x=f"{x:.2f}", y=f"{renderer.height - y:.2f}")
        renderer.close_group("text")


class TooltipPatch(FancyBboxPatch):
    """A box to which `render_svg` adds a title, which a browser shows as a tooltip."""

    tooltip = ""

    def draw(self, renderer: RendererBase) -> None:
        if self.tooltip and isinstance(renderer, _CachingRenderer) and _can_write_elements(renderer):
            self._write_titled(renderer)
        else:
            super().draw(renderer)

    def _write_titled(self, renderer: Any) -> None:
        renderer.writer.start("g", attrib={"pointer-events": "all"})  # The box may have no fill.
        renderer.writer.element("title", self.tooltip)
        super().draw(renderer)
        renderer.writer.end("g")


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
        renderer.fragments.append(self.svg)
        renderer.open_group("fragment", "fragment")  # `render_svg` replaces this empty group.
        renderer.close_group("fragment")


class FragmentWriter:
    """A writer of single artists for an image whose size is in points. They must not be clipped, which needs an ID."""

    def __init__(self, width: float, height: float) -> None:
        self._renderer = _CachingRenderer(width, height)

    def write(self, artist: Artist) -> str:
        """Return the elements of an artist."""
        file = self._renderer.file
        file.seek(0)
        file.truncate()
        artist.draw(self._renderer)
        return file.getvalue()


def render_svg(figure: Figure) -> str:
    """Return a figure without raster images as an SVG document without metadata. ``svg.fonttype`` must be "none"."""
    figure.set_dpi(72)  # The unit of the document is the point.
    renderer: Any = _CachingRenderer(*figure.bbox.size)
    figure.draw(renderer)
    renderer.finalize()
    fragments = iter(renderer.fragments)
    return re.sub(r'<g id="fragment"/>\n', lambda _: next(fragments), renderer.file.getvalue())
