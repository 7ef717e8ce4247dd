"""The drawing of marks with matplotlib and networkx."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from html import escape
from itertools import chain
from math import nan
from typing import Any, Final

import networkx as nx
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.collections import LineCollection
from matplotlib.lines import Line2D
from matplotlib.patches import PathPatch
from matplotlib.path import Path
from matplotlib.text import Text
from matplotlib.transforms import Affine2D, Transform, TransformedPatchPath

from hasim.plotting._axes import get_font_size, select_fonts
from hasim.plotting._marks import (
    HATCH_LINE_EM,
    RULE_DASHES,
    SHAPE_OUTLINE_EM,
    Box,
    Edge,
    Hatch,
    Label,
    Mark,
    PlainMark,
    Rect,
    Rule,
    Segments,
    Shapes,
    VertexLabel,
    format_gid,
)
from hasim.plotting._svg import BaselineText, Fragment, FragmentWriter, SvgFigure, TooltipPatch
from hasim.util.caching import cache_by_value

_REPEATED_GIDS: Final = ("outage:", "failcount:", "role:", "client:", "lane")
"""The boxes that never overlap others of their z-order, so that the order of drawing does not matter."""
_GID_SLOT: Final = "\0"
"""The gid in the cached elements of a mark."""


def draw_marks(ax: Axes, moments: Sequence[Sequence[Mark]], transform: Transform) -> list[Artist]:
    """Draw each distinct mark once, and return the artists.

    `moments` has the marks of each frame of an animation. The gid (SVG id) of an artist records the frames that show
    it, as in "label|0110".
    """
    em = get_font_size()
    visibilities = _find_visibilities(moments)
    if len(moments) > 1:
        visibilities = _join_boxes(visibilities)
    if isinstance(ax.figure, SvgFigure):
        matrix = Affine2D(transform.get_matrix()).to_values()
        return _add_fragments(_get_canvas(ax, matrix, ax.figure.bbox.bounds), visibilities)
    clip_path = TransformedPatchPath(ax.patch)  # Otherwise matplotlib computes a clip box for every artist.
    artists = []
    for mark, visibility in visibilities.items():
        if isinstance(mark, Edge | VertexLabel):
            artist = _draw_graph_mark(ax, mark, em)
        else:
            artist = _create_artist(mark, em)
            _set_position(artist, mark, transform)
            artist.set_clip_path(clip_path)
            ax.add_artist(artist)
        artist.set_clip_on(False)
        artist.set_gid(format_gid(mark.gid, visibility))
        artists.append(artist)
    return artists


def _find_visibilities(moments: Sequence[Sequence[Mark]]) -> dict[Mark, tuple[bool, ...]]:
    """Return whether each distinct mark is visible at each moment."""
    marks_by_moment = [set(marks) for marks in moments]
    distinct_marks = dict.fromkeys(chain.from_iterable(moments))
    return {mark: tuple(mark in marks for marks in marks_by_moment) for mark in distinct_marks}


def _join_boxes(visibilities: dict[Mark, tuple[bool, ...]]) -> dict[Mark, tuple[bool, ...]]:
    """Replace the plain boxes that differ only in their rectangles, and appear at the same moments, with `Shapes`."""
    joined: dict[Mark, tuple[bool, ...]] = {}
    groups: dict[tuple[Shapes, tuple[bool, ...]], list[Rect]] = defaultdict(list)
    for mark, visibility in visibilities.items():
        if isinstance(mark, Box) and mark.gid.startswith(_REPEATED_GIDS) and mark.outline == "none":
            groups[Shapes((), mark.fill, zorder=mark.zorder, gid=mark.gid), visibility].append(mark.rect)
        else:
            joined[mark] = visibility
    for (shapes, visibility), rects in groups.items():
        joined[shapes._replace(rects=tuple(rects))] = visibility
    return joined


def _remove_names(mark: Mark) -> Mark:
    """Return a mark without what does not show, so that another resource in the same place has an equal one."""
    if isinstance(mark, Edge):
        return replace(mark, source="source", target="target", gid=_GID_SLOT)
    return replace(mark, gid=_GID_SLOT) if isinstance(mark, VertexLabel) else mark._replace(gid=_GID_SLOT)


def _remove_position(mark: Mark) -> Mark:
    """Return what decides the look of a mark, so that marks that can use the same artist are equal."""
    if isinstance(mark, Edge):
        return replace(mark, start=(0, 0), end=(1, 1))
    if isinstance(mark, VertexLabel):
        return replace(mark, label=mark.label._replace(x=0, y=0))
    if isinstance(mark, Label):
        return mark._replace(x=0, y=0)
    if isinstance(mark, Rule):
        return mark._replace(start=(0, 0), end=(0, 0))
    if isinstance(mark, Segments):
        return mark._replace(ends=())
    if isinstance(mark, Shapes):
        return mark._replace(rects=())
    return mark._replace(rect=Rect(0, 0, 0, 0))


def _create_artist(mark: PlainMark, em: float) -> Artist:
    """Return a matplotlib artist with the look of a mark, for `_set_position`. `em` is the font size in points."""
    if isinstance(mark, Label):
        weight = "bold" if mark.bold else "normal"
        return BaselineText(text=mark.text, color=mark.color, ha=mark.align, size=mark.scale * em, weight=weight)
    if isinstance(mark, Rule | Segments | Hatch):
        width = HATCH_LINE_EM if isinstance(mark, Hatch) else mark.width
        line = Line2D([], [], linewidth=width * em, color=mark.color, zorder=mark.zorder)
        line.set_solid_capstyle("projecting" if isinstance(mark, Segments) else "butt")
        if isinstance(mark, Rule) and mark.is_dashed:
            line.set_dashes(RULE_DASHES)
        return line
    style: dict[str, Any] = {"facecolor": mark.fill, "edgecolor": mark.outline, "zorder": mark.zorder}
    if isinstance(mark, Shapes):
        return PathPatch(Path.unit_rectangle(), linewidth=SHAPE_OUTLINE_EM * em, **style)
    shape = f"round,pad=0,rounding_size={mark.rounding}" if mark.rounding else "square,pad=0"
    patch = TooltipPatch((0, 0), 0, 0, shape, linestyle=mark.style, **style)
    patch.tooltip = mark.tooltip
    return patch


def _set_position(artist: Any, mark: Mark, transform: Transform) -> None:
    """Give an artist the position and the size of a mark that has its look."""
    artist.set_transform(transform)
    if isinstance(mark, VertexLabel):
        mark = mark.label
    if isinstance(mark, Edge):
        if isinstance(artist, LineCollection):
            artist.set_segments([(mark.start, mark.end)])
        else:
            artist.set_positions(mark.start, mark.end)
    elif isinstance(mark, Label):
        artist.set_position((mark.x, mark.baseline))
    elif isinstance(mark, Box):
        artist.set_bounds(mark.rect.left, mark.rect.top, mark.rect.width, mark.rect.height)
    elif isinstance(mark, Shapes):
        artist.set_path(mark.build_path())
    elif isinstance(mark, Rule):
        artist.set_data(*zip(mark.start, mark.end, strict=True))
    else:
        ends = mark.list_ends() if isinstance(mark, Hatch) else mark.ends
        points = [point for start, end in ends for point in (start, end, (nan, nan))]  # NaN interrupts the path.
        artist.set_data([x for x, _ in points], [y for _, y in points])


def _draw_vertex_label(ax: Axes, mark: VertexLabel, em: float) -> Artist:
    """Draw the name of a vertex with networkx, and return its artist."""
    label = mark.label
    vertex = mark.vertex
    options: dict[str, Any] = {
        "font_size": label.scale * em,
        "font_weight": "bold" if label.bold else "normal",
        "font_color": label.color,
        "font_family": None,
        "verticalalignment": "baseline",
        "hide_ticks": False,
    }
    position = {vertex: (label.x, label.baseline)}
    artist: Artist = nx.draw_networkx_labels(mark.graph, position, {vertex: label.text}, ax=ax, **options)[vertex]
    return artist


def _draw_edge(ax: Axes, edge: Edge, em: float) -> Artist:
    """Draw an edge with networkx, and return its artist."""
    # networkx can bend only arrow patches, which it returns in a list.
    is_patch = edge.has_arrow or bool(edge.bend)
    options: dict[str, Any] = {
        "edge_color": edge.color,
        "width": edge.width * em,
        "style": [edge.style],
        "arrows": is_patch,
    }
    if is_patch:
        options |= {"arrowstyle": "-|>" if edge.has_arrow else "-", "arrowsize": 0.9 * em, "node_size": 0}
        options["connectionstyle"] = f"arc3,rad={edge.bend}"
    ends = {edge.source: edge.start, edge.target: edge.end}  # An edge ends at the outline of a box, not at its center.
    pair = edge.source, edge.target
    drawn: Any = nx.draw_networkx_edges(edge.graph, ends, [pair], nodelist=pair, ax=ax, hide_ticks=False, **options)
    artist: Artist = drawn[0] if is_patch else drawn
    return artist


def _draw_graph_mark(ax: Axes, mark: Edge | VertexLabel, em: float) -> Artist:
    """Draw a mark with networkx, which uses data coordinates."""
    return _draw_edge(ax, mark, em) if isinstance(mark, Edge) else _draw_vertex_label(ax, mark, em)


class _Canvas:
    """An Axes of an `SvgFigure`, with the `matrix` that maps its marks to an image of certain `bounds`."""

    def __init__(self, ax: Axes, matrix: tuple[float, ...], bounds: tuple[float, ...]) -> None:
        self.ax = ax
        self.em = get_font_size()
        self.transform = Affine2D.from_values(*matrix)
        self.writer = FragmentWriter(*bounds[2:])


_get_canvas: Final = cache_by_value(maxsize=8)(_Canvas)


def _add_fragments(canvas: _Canvas, visibilities: dict[Mark, tuple[bool, ...]]) -> list[Artist]:
    """Add the SVG elements of the marks, as one artist for each z-order."""
    layers = defaultdict(list)
    for mark, visibility in visibilities.items():
        zorder, svg = _write_mark(canvas, _remove_names(mark))
        layers[zorder].append(svg.replace(_GID_SLOT, escape(format_gid(mark.gid, visibility))))
    return [canvas.ax.add_artist(Fragment("".join(elements), zorder)) for zorder, elements in layers.items()]


@cache_by_value(maxsize=2048)  # The Board reuses its Axes for each step, and most marks stay or come back.
def _write_mark(canvas: _Canvas, mark: Mark) -> tuple[float, str]:
    """Return the z-order and the SVG elements of a mark."""
    artist = _reuse_artist(canvas.ax, _remove_position(mark), canvas.em)
    _set_position(artist, mark, canvas.transform)
    return artist.get_zorder(), canvas.writer.write(artist)


@cache_by_value(maxsize=512)  # A new column or row moves most marks, but few change their look.
def _reuse_artist(ax: Axes, look: Mark, em: float) -> Artist:
    """Return the artist that draws all marks of a look for an Axes, without being a part of it."""
    if isinstance(look, Edge | VertexLabel):
        artist = _draw_graph_mark(ax, look, em)
        artist.remove()
    else:
        artist = _create_artist(look, em)
    artist.set_figure(ax.figure)
    artist.set_clip_on(False)
    artist.set_gid(look.gid)
    if isinstance(artist, Text):
        select_fonts([artist])
    return artist
