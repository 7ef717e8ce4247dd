"""The labels, boxes and lines of a plot that can show several moments.

A plot lists its marks for each moment, and each distinct mark is drawn once. If a mark is missing from some
moments, its gid ends with a mask such as ``|0110``, so that a page can switch between the moments of one SVG image.
Lengths are multiples of the font size, and y points down.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from math import ceil
from typing import Any, Final, NamedTuple

import networkx as nx
import numpy as np
from matplotlib.path import Path

from hasim.plotting._axes import SMALL_FONT_SCALE, measure_text, mix_colors
from hasim.plotting._sugiyama import Point
from hasim.views.states import StateStyle

LINE_HEIGHT: Final = 1.15
DASHED: Final = (0, (2.5, 2))
type LineStyle = str | tuple[float, tuple[float, ...]]
LINE_STYLES: Final[dict[str, LineStyle]] = {"solid": "-", "dotted": (0, (1, 1.5)), "dashed": DASHED}
"""The dash pattern for each `StateStyle.line`."""
RULE_DASHES: Final = (4, 3)
HATCH_LINE_EM, SHAPE_OUTLINE_EM = 0.12, 0.07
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
    def baseline(self) -> float:
        """The y coordinate on which the letters stand."""
        return self.y + 0.33 * self.scale

    @property
    def rect(self) -> Rect:
        """The space that the text takes."""
        width = measure_text(self.text, self.scale, bold=self.bold)
        return Rect(self.x + {"left": 0.5, "center": 0, "right": -0.5}[self.align] * width, self.y, width + 0.2, 1.1)


class Box(NamedTuple):
    """A filled rectangle. On the Board, pointing at it shows its `tooltip`."""

    rect: Rect
    fill: str
    outline: str = "none"
    rounding: float = 0
    style: LineStyle = "-"
    zorder: float = 2
    gid: str = "box"
    tooltip: str = ""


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


class Segments(NamedTuple):
    """Horizontal and vertical lines whose ends meet in square corners."""

    ends: tuple[tuple[Point, Point], ...]
    color: str
    width: float
    zorder: float = 2.1
    gid: str = "segments"


class Hatch(NamedTuple):
    """Diagonal lines in a rectangle. The hatches of matplotlib need SVG ids, which would not be unique in a page."""

    rect: Rect
    color: str
    zorder: float
    gid: str = "hatch"

    def list_ends(self) -> list[tuple[Point, Point]]:
        """Return the two ends of each line."""
        rect = self.rect
        ends = []
        for index in range(1, ceil((rect.width + rect.height) / _HATCH_SPACING_EM)):
            # The line rises at 45 degrees from this offset along the lower side, and is clipped to the rectangle.
            offset = index * _HATCH_SPACING_EM - rect.height
            start_dx = max(0, offset)
            end_dx = min(rect.width, offset + rect.height)
            start = (rect.left + start_dx, rect.bottom - (start_dx - offset))
            end = (rect.left + end_dx, rect.bottom - (end_dx - offset))
            ends.append((start, end))
        return ends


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
        boxes = np.array([(rect.width, rect.height, rect.left, rect.top) for rect in self.rects]).reshape(-1, 1, 4)
        vertices = unit.vertices * boxes[..., :2] + boxes[..., 2:]
        codes: Any = unit.codes
        return Path(vertices.reshape(-1, 2), np.tile(codes, len(self.rects)))


type PlainMark = Label | Box | Rule | Segments | Hatch | Shapes
type Mark = PlainMark | VertexLabel | Edge


def list_tooltip_marks(label: Label, name: str) -> list[Mark]:
    """Return an invisible box over a label that shows the whole `name`, unless the label has it."""
    return [] if name in label.text else [Box(label.rect, "none", zorder=4, gid=label.gid, tooltip=name)]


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
