"""Diagrams of labeled boxes that scale with their Axes. Lengths are in ems, and y points down."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise
from math import copysign
from typing import Any, Final, NamedTuple, cast

import matplotlib as mpl
import networkx as nx
from matplotlib.axes import Axes
from matplotlib.backend_bases import RendererBase
from matplotlib.figure import Figure
from matplotlib.patches import FancyBboxPatch, PathPatch, Polygon, Rectangle
from matplotlib.path import Path
from matplotlib.text import Text

from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    blend,
    finish_axes,
    get_font_size,
    get_min_font_size,
    get_palette,
    get_size,
    measure_text,
    shorten_text,
)
from hasim.plotting._sugiyama import LayeredLayout, Point, compute_layout

MAX_SIZE: Final = (80.0, 75.0)
"""The maximum size of a standalone diagram, which is about as wide as a notebook."""
MESSAGE_SIZE: Final = (6.4, 1.4)
"""The figure size in inches when there is nothing to draw."""
MARGINS: Final = (1.0, 3.0)
LABEL_WIDTH: Final = 14.0
LINE_HEIGHT: Final = 1.35
BLEED: Final = 0.2
ARROW_LENGTH: Final = 0.6
_WORD: Final = re.compile(r"(?:[!-~]+|\S)[、。）]*\s*")
"""An ASCII word or any other single character, with the closing punctuation and the spaces after it."""


class BoxLine(NamedTuple):
    """A line of text in a box. `color` is a name that `resolve_color` accepts."""

    text: str
    color: str = "text"
    heading: bool = False

    @property
    def size(self) -> float:
        """The font size in ems."""
        return 1.0 if self.heading else SMALL_FONT_SCALE


@dataclass
class Diagram:
    """The base class for diagrams. It holds the size of the drawing and the notes shown below it."""

    body: Point
    notes: list[str]

    def wrap_notes(self, available: Point) -> list[str]:
        """Wrap the notes to the width of the diagram."""
        return [line for note in self.notes for line in wrap_text(note, 0.95 * self._get_width(available), 8)]

    def measure(self, available: Point) -> Point:
        """Return the size, including notes."""
        notes = SMALL_FONT_SCALE * LINE_HEIGHT * len(self.wrap_notes(available))
        return self._get_width(available) + 2 * BLEED, self.body[1] + 0.6 + notes + 2 * BLEED

    def compute_scale(self, available: Point) -> float:
        """Return the scale factor (at most 1) needed to fit the diagram into the available space."""
        width, height = self.measure(available)
        return min(1.0, available[0] / width, available[1] / height)

    def _get_width(self, available: Point) -> float:
        """Return the width of the drawing, widened for the notes as far as the available space allows."""
        body_width, body_height = self.body
        available_width, available_height = available
        # A diagram that is too tall is scaled down, so more ems fit into the same width.
        shrinkage = max(1, body_height / available_height)
        notes_width = min(available_width * shrinkage - 2 * BLEED, 42)
        return max(body_width, notes_width)


@dataclass
class GraphDiagram(Diagram):
    """A graph with its layout. `header` is the space reserved for the lane names."""

    graph: nx.DiGraph[Any]
    layout: LayeredLayout
    vertical: bool
    lanes: Sequence[str]
    header: float


class _ScaledText(Text):
    """Text sized in data units, so that it still fits its box after a layout engine or the user resizes the Axes."""

    data_size = 1.0

    def draw(self, renderer: RendererBase) -> None:
        ax = cast(Axes, self.axes)
        # Unlike set_fontsize, this does not trigger another draw.
        self.get_fontproperties().set_size(self.data_size * get_size(ax)[0] / abs(ax.viewLim.width))
        super().draw(renderer)


def get_available_size(ax: Axes) -> Point:
    """Return the size in ems that the Axes will have when it is drawn."""
    em = get_font_size()
    figure = ax.figure
    width, height = get_size(ax)
    spec = ax.get_subplotspec()
    if spec and isinstance(figure, Figure) and figure.get_layout_engine():
        rows, columns, _, _ = spec.get_geometry()
        if (rows, columns) == (1, 1):  # The layout engine will enlarge the only Axes to fill the figure.
            x_margin, y_margin = MARGINS
            width = max(width, 72 * figure.get_figwidth() - em * x_margin)
            height = max(height, 72 * figure.get_figheight() - em * y_margin)
    return width / em, height / em


def get_min_scale() -> float:
    """Return the smallest scale at which text is legible."""
    return get_min_font_size() / get_font_size()


def compute_figure_size(diagram: Diagram) -> Point:
    """Return the size in inches of a figure that holds only this diagram."""
    width, height = diagram.measure(MAX_SIZE)
    scale = diagram.compute_scale(MAX_SIZE)
    inches = get_font_size() / 72
    return (max(width * scale, 42.5) + MARGINS[0]) * inches, (height * scale + MARGINS[1]) * inches


def generate_limits(count: int) -> Iterator[int]:
    """Yield decreasing limits on the number of items to show, ending with 1."""
    yield count
    while count > 1:
        count = count * 4 // 5
        yield count


def select_diagram[D: Diagram](candidates: Iterable[D], available: Point) -> D:
    """Return the first candidate that is legible at the `available` size, falling back to the last candidate."""
    for candidate in candidates:
        if candidate.compute_scale(available) >= get_min_scale():
            break
    return candidate


def wrap_text(text: str, width: float = LABEL_WIDTH, max_lines: int = 3) -> list[str]:
    """Wrap small text at spaces and between Japanese characters, eliding what exceeds `max_lines`."""
    lines = [""]
    for word in _WORD.findall(text):
        can_break = lines[-1] and len(lines) < max_lines
        if can_break and measure_text(lines[-1] + word.rstrip(), SMALL_FONT_SCALE) > width:
            lines.append("")
        lines[-1] += word
    return [shorten_text(line.rstrip(), width, SMALL_FONT_SCALE) for line in lines if line]


def add_box(graph: nx.DiGraph[Any], key: object, lines: Iterable[BoxLine], color: str, **style: Any) -> None:
    """Add a box that fits its text. `style` may set ``lane``, ``rounding``, ``fill`` (opacity) and ``linestyle``."""
    lines = [line._replace(text=shorten_text(line.text, LABEL_WIDTH, line.size, bold=line.heading)) for line in lines]
    width = max((1.04 * measure_text(line.text, line.size, bold=line.heading) + 1.2 for line in lines), default=0.7)
    height = 0.7 + LINE_HEIGHT * sum(line.size for line in lines)
    graph.add_node(key, lines=lines, color=color, size=(width, height), **style)


def arrange_graph(
    graph: nx.DiGraph[Any], notes: list[str], available: Point, lanes: Sequence[str] = ()
) -> GraphDiagram:
    """Lay out boxes from left to right, or from top to bottom if that fits clearly better."""
    horizontal = _arrange_in_direction(graph, notes, lanes, vertical=False)
    vertical = _arrange_in_direction(graph, notes, lanes, vertical=True)
    if 0.85 * vertical.compute_scale(available) > horizontal.compute_scale(available):
        return vertical
    return horizontal


def _arrange_in_direction(
    graph: nx.DiGraph[Any], notes: list[str], lanes: Sequence[str], *, vertical: bool
) -> GraphDiagram:
    """Lay out the boxes, with room for the names of the lanes above them or on their left."""
    layout = compute_layout(graph, vertical=vertical, layer_gap=2.0 if vertical else 2.6)
    width, height = layout.size
    header: float = 0  # The height or width of the lane names. Lengths are in ems.
    if lanes and vertical:
        header = 2.2
        height += header + 0.6
    elif lanes:
        name_width = max(measure_text(name, 1, bold=True) for name in lanes)
        header = min(LABEL_WIDTH, name_width) + 1.8
        width += header + 0.6
    return GraphDiagram((width, height), notes, graph, layout, vertical, lanes, header)


def resolve_color(ax: Axes, name: str) -> Any:
    """Return the color for a palette attribute, or for "series0", "series1" and so on."""
    if name == "text":
        return mpl.rcParams["text.color"]
    palette = get_palette(ax)
    return palette.series[int(name.removeprefix("series"))] if name.startswith("series") else getattr(palette, name)


def draw_text(ax: Axes, x: float, y: float, line: BoxLine, align: str = "center") -> None:
    """Draw one line of text, vertically centered on `y`."""
    text = _ScaledText(x, y + 0.35 * line.size, line.text, color=resolve_color(ax, line.color), ha=align)
    text.set(fontweight="bold" if line.heading else "normal", in_layout=False, clip_on=False)
    text.data_size = line.size
    ax.add_artist(text)


def finish_diagram(ax: Axes, diagram: Diagram, title: str, alt_text: str, origin: Point = (0, 0)) -> Axes:
    """Draw the notes and the title, and scale the Axes to the diagram, whose top left corner is `origin`."""
    available = get_available_size(ax)
    available_width, available_height = available
    left, top = origin
    _, body_height = diagram.body
    notes_top = top + body_height + 0.6
    for row, note in enumerate(diagram.wrap_notes(available)):
        y = notes_top + SMALL_FONT_SCALE * LINE_HEIGHT * (row + 0.5)
        draw_text(ax, left, y, BoxLine(note, "muted"), "left")

    # Wider limits shrink the diagram. y points down, and BLEED is a small margin around the drawing.
    scale = diagram.compute_scale(available)
    ax.set_xlim(left - BLEED, left - BLEED + available_width / scale)
    ax.set_ylim(top - BLEED + available_height / scale, top - BLEED)
    ax.set_aspect("equal", adjustable="box", anchor="NW")
    title_size = get_font_size(mpl.rcParams["axes.titlesize"])
    title = shorten_text(title, available_width * get_font_size(), title_size)
    return finish_axes(ax, title, alt_text)


def draw_graph(ax: Axes, diagram: GraphDiagram, title: str, alt_text: str) -> Axes:
    """Draw lanes, boxes and edges. Edges may have ``color``, ``linestyle``, ``arrow`` and ``reverse`` attributes."""
    ax.set_axis_off()
    linewidth = 1.2 * diagram.compute_scale(get_available_size(ax))
    _draw_lanes(ax, diagram)
    for edge, route in diagram.layout.routes.items():
        _draw_edge(ax, route, diagram.graph.edges[edge], linewidth, vertical=diagram.vertical)
    for key, center in diagram.layout.positions.items():
        _draw_box(ax, center, diagram.graph.nodes[key], linewidth)
    origin = (0.0, -diagram.header) if diagram.vertical else (-diagram.header, 0.0)
    return finish_diagram(ax, diagram, title, alt_text, origin)


def _draw_lanes(ax: Axes, diagram: GraphDiagram) -> None:
    """Draw a shaded band for each lane, with its name at the start."""
    start = -diagram.header  # The boxes begin at 0, and the names come before them.
    body_width, body_height = diagram.body
    for lane, name in enumerate(diagram.lanes):
        # The edges of the band are x coordinates in a vertical diagram, and y coordinates otherwise.
        low, high = diagram.layout.lanes[lane]
        thickness = high - low
        middle = (low + high) / 2
        name_width = thickness - 0.4 if diagram.vertical else LABEL_WIDTH
        label = BoxLine(shorten_text(name, name_width, 1, bold=True), heading=True)
        if diagram.vertical:
            band = Rectangle((low + 0.1, start), thickness - 0.2, body_height)
            draw_text(ax, middle, start / 2, label)
        else:
            band = Rectangle((start, low + 0.1), body_width, thickness - 0.2)
            draw_text(ax, start + 0.6, middle, label, "left")
        band.set(facecolor=blend(ax, get_palette(ax).muted, 0.14), linewidth=0, zorder=0, in_layout=False)
        ax.add_artist(band)


def _draw_box(ax: Axes, center: Point, data: dict[str, Any], linewidth: float) -> None:
    """Draw a box and its lines of text. `data` has the attributes that `add_box` has set."""
    x, y = center
    width, height = data["size"]
    color = resolve_color(ax, data["color"])
    style = f"round,pad=0,rounding_size={data.get('rounding', 0.35)}"
    box = FancyBboxPatch((x - width / 2, y - height / 2), width, height, style, linewidth=linewidth, in_layout=False)
    box.set(edgecolor=color, facecolor=blend(ax, color, data.get("fill", 0)), linestyle=data.get("linestyle", "-"))
    ax.add_artist(box)
    y += 0.35 - height / 2  # The top of the first line.
    for line in data["lines"]:
        draw_text(ax, x, y + LINE_HEIGHT * line.size / 2, line)
        y += LINE_HEIGHT * line.size


def _draw_edge(ax: Axes, route: list[Point], data: dict[str, Any], linewidth: float, *, vertical: bool) -> None:
    """Draw a smooth curve along a route, with an arrowhead unless `data` turns it off."""

    def orient(points: list[Point]) -> list[Point]:
        """Swap x and y in a vertical diagram, so that the code below can treat every edge as horizontal."""
        return [(y, x) for x, y in points] if vertical else list(points)

    color = resolve_color(ax, data.get("color", "muted"))
    points = orient(route[::-1] if data.get("reverse") else route)
    if data.get("arrow", True):
        start_x, _ = points[0]
        tip_x, tip_y = points[-1]
        head_length = copysign(ARROW_LENGTH, tip_x - start_x)
        base_x = tip_x - head_length
        head = orient([(tip_x, tip_y), (base_x, tip_y - 0.3), (base_x, tip_y + 0.3)])
        ax.add_artist(Polygon(head, facecolor=color, linewidth=0, zorder=2, in_layout=False))
        # Move the last segment back, so that the line ends at the base of the arrowhead.
        points[-2:] = [(x - head_length, tip_y) for x, _ in points[-2:]]

    # Each segment is a cubic Bézier curve that starts and ends horizontally.
    vertices = points[:1]
    for (x1, y1), (x2, y2) in pairwise(points):
        middle_x = (x1 + x2) / 2
        vertices += [(middle_x, y1), (middle_x, y2), (x2, y2)]
    path = Path(orient(vertices), [Path.MOVETO] + [Path.CURVE4] * (len(vertices) - 1))
    style = data.get("linestyle", "-")
    ax.add_artist(PathPatch(path, fill=False, edgecolor=color, linewidth=linewidth, linestyle=style, in_layout=False))
