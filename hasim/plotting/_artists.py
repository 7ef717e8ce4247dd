"""The drawing of marks with matplotlib and networkx."""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache
from itertools import chain
from math import nan
from typing import Any, Final

import networkx as nx
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.lines import Line2D
from matplotlib.patches import FancyBboxPatch, PathPatch
from matplotlib.text import Text
from matplotlib.transforms import Transform, TransformedPatchPath

from hasim.plotting._axes import get_font_size
from hasim.plotting._marks import (
    HATCH_LINE_EM,
    RULE_DASHES,
    SHAPE_OUTLINE_EM,
    Edge,
    Hatch,
    Label,
    Mark,
    PlainMark,
    Rule,
    Segments,
    Shapes,
    VertexLabel,
    format_gid,
)
from hasim.plotting._sugiyama import Point
from hasim.plotting._svg import InlineFigure


def draw_marks(ax: Axes, moments: Sequence[Sequence[Mark]], transform: Transform) -> list[Artist]:
    """Draw each distinct mark once, and return the artists. In an `InlineFigure`, only those of networkx have one.

    `moments` has the marks of each frame of an animation. The gid (SVG id) of an artist records the frames that show
    it, as in "label|0110".
    """
    em = get_font_size()
    marks_by_moment = [set(marks) for marks in moments]
    distinct_marks = dict.fromkeys(chain.from_iterable(moments))
    visibilities = {mark: tuple(mark in marks for marks in marks_by_moment) for mark in distinct_marks}
    figure = ax.figure
    draw_mark = _draw_reusable_mark if len(moments) > 1 else _draw_mark
    clip_path = TransformedPatchPath(ax.patch)  # Otherwise matplotlib computes a clip box for every artist.
    artists = []
    for mark, visibility in visibilities.items():
        gid = format_gid(mark.gid, visibility)
        if isinstance(mark, Edge | VertexLabel):  # networkx draws these in data coordinates.
            artist = draw_mark(ax, mark, em)
        elif isinstance(figure, InlineFigure):
            figure.add_mark(ax, mark, gid, transform)
            continue
        else:
            artist = _create_artist(mark, em)
            artist.set_transform(transform)
        if artist.axes is None:
            artist.set_clip_path(clip_path)
            ax.add_artist(artist)
        artist.set_clip_on(False)
        artist.set_gid(gid)
        artists.append(artist)
    return artists


def _create_artist(mark: PlainMark, em: float) -> Artist:
    """Return the matplotlib artist for a mark. `em` is the font size in points."""
    if isinstance(mark, Label):
        text = Text(mark.x, mark.baseline, mark.text, color=mark.color, ha=mark.align)
        text.set_fontsize(mark.scale * em)
        text.set_fontweight("bold" if mark.bold else "normal")
        return text
    if isinstance(mark, Rule):
        xs, ys = zip(mark.start, mark.end, strict=True)
        line = Line2D(xs, ys, linewidth=mark.width * em, color=mark.color, solid_capstyle="butt", zorder=mark.zorder)
        line.set_dashes(RULE_DASHES if mark.is_dashed else (None, None))
        return line
    if isinstance(mark, Segments):
        return _join_lines(
            mark.ends, lw=mark.width * em, color=mark.color, solid_capstyle="projecting", zorder=mark.zorder
        )
    if isinstance(mark, Hatch):
        return _join_lines(
            mark.list_ends(), lw=HATCH_LINE_EM * em, color=mark.color, solid_capstyle="butt", zorder=mark.zorder
        )
    if isinstance(mark, Shapes):
        return PathPatch(
            mark.build_path(), facecolor=mark.fill, edgecolor=mark.outline, lw=SHAPE_OUTLINE_EM * em, zorder=mark.zorder
        )
    rect = mark.rect
    shape = f"round,pad=0,rounding_size={mark.rounding}" if mark.rounding else "square,pad=0"
    style: dict[str, Any] = {"facecolor": mark.fill, "edgecolor": mark.outline, "linestyle": mark.style}
    return FancyBboxPatch((rect.left, rect.top), rect.width, rect.height, shape, zorder=mark.zorder, **style)


def _join_lines(ends: Sequence[tuple[Point, Point]], **style: Any) -> Line2D:
    """Return one artist for several straight lines."""
    points = [point for start, end in ends for point in (start, end, (nan, nan))]  # NaN interrupts the path.
    return Line2D([x for x, _ in points], [y for _, y in points], **style)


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


def _draw_mark(ax: Axes, mark: Edge | VertexLabel, em: float) -> Artist:
    return _draw_edge(ax, mark, em) if isinstance(mark, Edge) else _draw_vertex_label(ax, mark, em)


_draw_reusable_mark: Final = lru_cache(maxsize=1024)(_draw_mark)
"""The Board empties and reuses its Axes for each step, and many marks stay the same."""
