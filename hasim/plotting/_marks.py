"""The labels, boxes and lines of a plot that can show several moments.

A plot lists its marks for each moment, and each distinct mark becomes one artist. If a mark is missing from some
moments, its gid ends with a mask such as ``|0110``, so that a page can switch between the moments of one SVG image.
Lengths are multiples of the font size, and y points down.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from itertools import chain
from math import ceil, nan
from typing import Any, Final, NamedTuple, TypeAlias

import networkx as nx
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.lines import Line2D
from matplotlib.patches import FancyBboxPatch, PathPatch
from matplotlib.path import Path
from matplotlib.transforms import Transform, TransformedPatchPath

from hasim.plotting._axes import SMALL_FONT_SCALE, get_font_size, measure_text, mix_colors
from hasim.plotting._sugiyama import Point
from hasim.plotting._svg import BaselineText
from hasim.views.states import StateStyle

LINE_HEIGHT: Final = 1.15
DASHED: Final = (0, (2.5, 2))
LineStyle: TypeAlias = str | tuple[float, tuple[float, ...]]
LINE_STYLES: Final[dict[str, LineStyle]] = {"solid": "-", "dotted": (0, (1, 1.5)), "dashed": DASHED}
"""The dash pattern for each `StateStyle.line`."""
_REPEATED_GIDS: Final = ("outage:", "failcount:", "role:", "lane")
"""The boxes that never overlap others of their z-order, so that the order of drawing does not matter."""
_HATCH_SPACING_EM: Final = 0.6


class Rect(NamedTuple):
    """A rectangle, given by its center and its size."""

    x: float
    y: float
    width: float
    height: float

    @property
    def left(self) -> float:
        """The x coordinate of the left side."""
        return self.x - self.width / 2

    @property
    def right(self) -> float:
        """The x coordinate of the right side."""
        return self.x + self.width / 2

    @property
    def top(self) -> float:
        """The y coordinate of the upper side."""
        return self.y - self.height / 2

    @property
    def bottom(self) -> float:
        """The y coordinate of the lower side."""
        return self.y + self.height / 2

    def is_within_width(self, width: float) -> bool:
        """Return whether the rectangle lies between x = 0 and `width`, apart from a small overhang."""
        return abs(2 * self.x - width) + self.width <= width + 0.3

    def overlaps(self, other: Rect) -> bool:
        """Return whether the rectangles share an area."""
        return (
            2 * abs(self.x - other.x) < self.width + other.width
            and 2 * abs(self.y - other.y) < self.height + other.height
        )

    def is_crossed_by(self, start: Point, end: Point) -> bool:
        """Return whether a line segment passes through the rectangle."""
        start_x, start_y = start
        end_x, end_y = end
        dx = end_x - start_x
        dy = end_y - start_y
        # By the separating axis theorem, both the infinite line and the segment's bounding box must hit the rectangle.
        cross_product = dx * (self.y - start_y) - dy * (self.x - start_x)
        is_hit_by_line = 2 * abs(cross_product) <= abs(dx) * self.height + abs(dy) * self.width
        return is_hit_by_line and self.overlaps(Rect(start_x + dx / 2, start_y + dy / 2, abs(dx), abs(dy)))


class Label(NamedTuple):
    """One line of text, centered vertically on `y`."""

    x: float
    y: float
    text: str
    color: str | None = None
    align: str = "center"
    scale: float = SMALL_FONT_SCALE
    bold: bool = False
    gid: str = "label"

    @property
    def rect(self) -> Rect:
        """The space that the text takes."""
        width = measure_text(self.text, self.scale, bold=self.bold)
        return Rect(self.x + {"left": 0.5, "center": 0, "right": -0.5}[self.align] * width, self.y, width + 0.2, 1.1)


class Box(NamedTuple):
    """A filled rectangle."""

    rect: Rect
    fill: str
    outline: str = "none"
    rounding: float = 0
    style: LineStyle = "-"
    zorder: float = 2
    gid: str = "box"


@dataclass(frozen=True, slots=True)
class VertexLabel:
    """The name of a vertex of `graph`. Labels that look the same are equal, even if their graphs differ."""

    graph: nx.DiGraph[str] = field(compare=False)
    vertex: str
    label: Label
    gid: str = "label"


@dataclass(frozen=True, slots=True)
class Edge:
    """An edge of `graph`, which compares like a `VertexLabel`. `bend` is the ``rad`` of matplotlib's arc3 style."""

    graph: nx.DiGraph[str] = field(compare=False)
    source: str
    target: str
    start: Point
    end: Point
    bend: float
    color: str
    width: float
    style: LineStyle = "-"
    has_arrow: bool = False
    gid: str = "edge"

    def locate(self, fraction: float) -> Point:
        """Return the point at a fraction of the way from the start to the end."""
        dx = self.end[0] - self.start[0]
        dy = self.end[1] - self.start[1]
        bulge = 2 * fraction * (1 - fraction) * self.bend
        return self.start[0] + fraction * dx - bulge * dy, self.start[1] + fraction * dy + bulge * dx


class Rule(NamedTuple):
    """A straight line that is not an edge."""

    start: Point
    end: Point
    color: str
    width: float = 0.08
    is_dashed: bool = False
    zorder: float = 2
    gid: str = "rule"


class Hatch(NamedTuple):
    """Diagonal lines in a rectangle. The hatches of matplotlib need SVG ids, which would not be unique in a page."""

    rect: Rect
    color: str
    zorder: float
    gid: str = "hatch"

    def list_points(self) -> list[Point]:
        """Return the two ends of each line, followed by a NaN point, at which matplotlib interrupts a path."""
        rect = self.rect
        points = []
        for index in range(1, ceil((rect.width + rect.height) / _HATCH_SPACING_EM)):
            # The line rises at 45 degrees from this offset along the lower side, and is clipped to the rectangle.
            offset = index * _HATCH_SPACING_EM - rect.height
            start_dx = max(0, offset)
            end_dx = min(rect.width, offset + rect.height)
            start = (rect.left + start_dx, rect.bottom - (start_dx - offset))
            end = (rect.left + end_dx, rect.bottom - (end_dx - offset))
            points += [start, end, (nan, nan)]
        return points


class Shapes(NamedTuple):
    """Rectangles or discs of one style. One artist for all is much faster than one for each."""

    rects: tuple[Rect, ...]
    fill: str
    outline: str = "none"
    is_round: bool = False
    zorder: float = 2
    gid: str = "shapes"

    def build_path(self) -> Path:
        """Return the outlines as one path."""
        unit = Path.circle((0.5, 0.5), 0.5) if self.is_round else Path.unit_rectangle()
        vertices: Any = unit.vertices
        paths = [Path(vertices * (rect.width, rect.height) + (rect.left, rect.top), unit.codes) for rect in self.rects]
        return Path.make_compound_path(*paths)


Mark: TypeAlias = Label | Box | VertexLabel | Edge | Rule | Hatch | Shapes


def list_state_marks(box: Box, style: StateStyle) -> list[Mark]:
    """Return a box with the line style of a state, followed by its diagonal stripes if the state is hatched."""
    marks: list[Mark] = [box._replace(style=LINE_STYLES[style.line])]
    if style.is_hatched:
        is_solid = box.outline in ("none", box.fill)
        stripe = mix_colors("white" if is_solid else box.outline, box.fill, 0.2)
        marks.append(Hatch(box.rect, stripe, box.zorder + 0.01))
    return marks


class Scene:
    """The marks of one moment, and the space that is still free for labels."""

    def __init__(self, width: float, height: float) -> None:
        self.marks: list[Mark] = []
        self._width = width
        self._height = height
        self._taken: list[Rect] = []

    def add(self, label: Label) -> None:
        """Add a label that later ones must not overlap."""
        self.marks.append(label)
        self._taken.append(label.rect)

    def reserve(self, rect: Rect) -> None:
        """Keep later labels out of a rectangle."""
        self._taken.append(rect)

    def is_free(self, label: Label) -> bool:
        """Return whether a label is inside the scene, and clear of other labels."""
        rect = label.rect
        is_within_height = abs(2 * rect.y - self._height) + rect.height <= self._height
        is_inside = is_within_height and rect.is_within_width(self._width)
        return is_inside and not any(map(rect.overlaps, self._taken))

    def place(self, candidates: Iterable[Label]) -> bool:
        """Add the first label that has free space, and return whether there was one."""
        for label in candidates:
            if self.is_free(label):
                self.add(label)
                return True
        return False


def format_gid(name: str, visible: Sequence[bool]) -> str:
    """Return the gid of an artist, given whether it is visible at each moment."""
    return name if all(visible) else f"{name}|{''.join('01'[flag] for flag in visible)}"


def draw_marks(ax: Axes, moments: Sequence[Sequence[Mark]], transform: Transform) -> list[Artist]:
    """Draw each distinct mark once, and return the artists.

    `moments` has the marks of each frame of an animation. The gid (SVG id) of an artist records the frames that show
    it, as in "label|0110".
    """
    em = get_font_size()
    marks_by_moment = [set(marks) for marks in moments]
    distinct_marks = dict.fromkeys(chain.from_iterable(moments))
    visibilities = {mark: tuple(mark in marks for marks in marks_by_moment) for mark in distinct_marks}
    if len(moments) > 1:
        visibilities = _join_boxes(visibilities)
    clip_path = TransformedPatchPath(ax.patch)  # Otherwise matplotlib computes a clip box for every artist.
    draw_mark = _draw_reusable_mark if len(moments) > 1 else _draw_mark
    artists = []
    for mark, visibility in visibilities.items():
        artist = draw_mark(ax, mark, em)
        if not isinstance(mark, Edge | VertexLabel):  # networkx draws these in data coordinates.
            artist.set_transform(transform)
        if artist.axes is None:
            artist.set_clip_path(clip_path)
            ax.add_artist(artist)
        artist.set_clip_on(False)
        artist.set_gid(format_gid(mark.gid, visibility))
        artists.append(artist)
    return artists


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


def _create_artist(mark: Label | Box | Rule | Hatch | Shapes, em: float) -> Artist:
    """Return the matplotlib artist for a mark. `em` is the font size in points."""
    if isinstance(mark, Label):
        baseline_y = mark.y + 0.33 * mark.scale  # `mark.y` is the middle of the text.
        text = BaselineText(mark.x, baseline_y, mark.text, color=mark.color, ha=mark.align)
        text.set_fontsize(mark.scale * em)
        text.set_fontweight("bold" if mark.bold else "normal")
        return text
    if isinstance(mark, Rule):
        xs, ys = zip(mark.start, mark.end, strict=True)
        line = Line2D(xs, ys, linewidth=mark.width * em, color=mark.color, solid_capstyle="butt", zorder=mark.zorder)
        line.set_dashes((4, 3) if mark.is_dashed else (None, None))
        return line
    if isinstance(mark, Hatch):
        points = mark.list_points()
        x_data = [x for x, _ in points]
        y_data = [y for _, y in points]
        return Line2D(x_data, y_data, linewidth=0.12 * em, color=mark.color, solid_capstyle="butt", zorder=mark.zorder)
    if isinstance(mark, Shapes):
        return PathPatch(
            mark.build_path(), facecolor=mark.fill, edgecolor=mark.outline, lw=0.07 * em, zorder=mark.zorder
        )
    rect = mark.rect
    shape = f"round,pad=0,rounding_size={mark.rounding}" if mark.rounding else "square,pad=0"
    style: dict[str, Any] = {"facecolor": mark.fill, "edgecolor": mark.outline, "linestyle": mark.style}
    return FancyBboxPatch((rect.left, rect.top), rect.width, rect.height, shape, zorder=mark.zorder, **style)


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
    baseline_y = label.y + 0.33 * label.scale  # `label.y` is the middle of the text.
    position = {vertex: (label.x, baseline_y)}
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


def _draw_mark(ax: Axes, mark: Mark, em: float) -> Artist:
    if isinstance(mark, Edge):
        return _draw_edge(ax, mark, em)
    if isinstance(mark, VertexLabel):
        return _draw_vertex_label(ax, mark, em)
    return _create_artist(mark, em)


_draw_reusable_mark: Final = lru_cache(maxsize=1024)(_draw_mark)
"""The Board empties and reuses its Axes for each step, and many marks stay the same."""
