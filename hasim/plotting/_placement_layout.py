"""The positions and texts that all moments of a placement plot share.

The resources form a column. Two nodes stand on both sides of it, and any other number on its left. The positions depend
on which nodes and resources exist, so a failover moves nothing but edges.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from itertools import pairwise
from typing import Any, Final, NamedTuple, TypeAlias

import networkx as nx
from matplotlib.axes import Axes

from hasim.core.cib import INFINITY
from hasim.i18n import translate
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    blend,
    get_background,
    get_font_size,
    get_pale_fills,
    get_palette,
    get_size,
    measure_text,
    shorten_names,
)
from hasim.plotting._marks import (
    DASHED,
    LINE_HEIGHT,
    LINE_STYLES,
    LineStyle,
    Rect,
)
from hasim.views.placement import RESOURCE_KINDS
from hasim.views.states import RESOURCE_STATES

PlacementGraph: TypeAlias = "nx.DiGraph[str]"

# These lengths are multiples of the font size.
_MIN_ROW, _MAX_ROW, _MIN_NODE_ROW, _BOX_HEIGHT = 1.2, 5.2, 2.9, 1.7
NOTE_WIDTH, STATE_WIDTH, NOTE_HEIGHT, FOOTER_HEIGHT, _MIN_EDGE_SPAN = 6.8, 7.3, 1.08, 1.2, 2.4
BADGE_WIDTH = 1.2
MAX_WIDTH = 34
_INSTANCE_KINDS: Final = ("duplicate", "blocked", "failed", "dead", "untracked", "pending", "promoted", "running")
INSTANCE_STATES: Final = {kind: RESOURCE_STATES[kind] for kind in _INSTANCE_KINDS} | {
    "reported": RESOURCE_STATES["running"]
}
"""The state of each kind of edge that stands for an instance, by importance."""
STYLES: Final[dict[str, tuple[str, float, LineStyle]]] = {
    **{
        kind: (style.tone, 0.38 if kind == "promoted" else 0.2, LINE_STYLES[style.line])
        for kind, style in INSTANCE_STATES.items()
    },
    "threshold": ("error", 0.11, DASHED),
    "ban": ("error", 0.11, DASHED),
    "prefers": ("accent", 0.11, DASHED),
    "avoids": ("warning", 0.11, DASHED),
    "promotion": ("accent", 0.11, DASHED),
    "apart": ("error", 0.11, "-"),
    "colocation": ("accent", 0.11, "-"),
    "order": ("muted", 0.11, "-"),
}
"""The palette color, width and line style of each kind, by importance. An edge has the style of its first kind."""
RANKS: Final = {kind: rank for rank, kind in enumerate(STYLES)}


class Phrase(NamedTuple):
    """What one kind of an edge says about its resource. Phrases sort by importance."""

    rank: int
    text: str
    color: str


def list_nodes(graph: PlacementGraph) -> list[str]:
    return [name for name, data in graph.nodes.items() if data["is_node"]]


def list_resources(graph: PlacementGraph) -> list[str]:
    positions = {name: data["position"] for name, data in graph.nodes.items() if data["is_resource"]}
    return sorted(positions, key=positions.__getitem__)


def list_instances(graph: PlacementGraph, resource: str) -> list[tuple[str, str]]:
    """Return the (node, kind) pairs that say where a resource runs or is believed to run."""
    edges = graph[resource].items()
    return [(node, kind) for node, data in edges for kind in data["kinds"] if kind in INSTANCE_STATES]


def _select_nodes(graphs: Sequence[PlacementGraph], names: list[str], capacity: int) -> list[str]:
    """Return the nodes that fit, in order. Those that are not online or that run a single instance are preferred."""
    if len(names) <= capacity:
        return list(names)
    unusual, hosts = set(), set()
    for graph in graphs:
        unusual |= {name for name in list_nodes(graph) if graph.nodes[name]["state"] != "online"}
        single = (name for name in list_resources(graph) if not graph.nodes[name]["cloned"])
        hosts |= {node for name in single for node, _ in list_instances(graph, name)}
    return sorted(sorted(names, key=lambda name: (name not in unusual, name not in hosts))[:capacity], key=names.index)


def _select_resources(graphs: Sequence[PlacementGraph], names: list[str], capacity: int) -> list[str]:
    """Return the resources that fit, in order. Those that have changed, failed or stopped are preferred."""

    def rank(name: str) -> tuple[bool, ...]:
        states = [(each.nodes[name].get("fail_counts"), list_instances(each, name)) for each in graphs if name in each]
        return all(state == states[0] for state in states), not states[0][0], bool(states[0][1])

    return names if len(names) <= capacity else sorted(sorted(names, key=rank)[:capacity], key=names.index)


def wrap_text(text: str, width: float) -> list[str]:
    lines = [""]
    for word in re.findall(r"[^ 、]+[ 、]?", text):
        if lines[-1] and measure_text(lines[-1] + word.strip(), SMALL_FONT_SCALE) > width:
            lines.append("")
        lines[-1] += word
    return [line.strip() for line in lines]


def _format_score(score: int) -> str:
    return ("+" if score > 0 else "−") + ("∞" if abs(score) >= INFINITY else str(abs(score)))


class GraphLayout:
    """The positions, names and colors of the vertices, which all moments share."""

    def __init__(self, ax: Axes, graphs: Sequence[PlacementGraph], lang: str, *, legend: bool) -> None:
        self.lang, self.legend, self.palette, self.background = lang, legend, get_palette(ax), get_background(ax)
        self.width, self.height = (length / get_font_size() for length in get_size(ax))
        all_nodes = list(dict.fromkeys(name for graph in graphs for name in list_nodes(graph)))
        groups = {name: graph.nodes[name]["group"] for graph in graphs for name in list_resources(graph)}
        height = self.height - FOOTER_HEIGHT
        self.has_sides = len(all_nodes) == 2
        nodes = all_nodes if self.has_sides else _select_nodes(graphs, all_nodes, max(1, int(height / _MIN_NODE_ROW)))
        resources = _select_resources(graphs, list(groups), max(1, int(height / _MIN_ROW)))
        self.omitted = {"nodes": len(all_nodes) - len(nodes), "resources": len(groups) - len(resources)}
        self.groups = {name: groups[name] for name in resources}
        self._arrange_columns(nodes, resources, height)
        self._arrange_resources(resources, height)
        self._arrange_nodes(nodes, height)
        self.pale_fills, self.group_fill = get_pale_fills(ax), blend(ax, self.palette.muted, 0.08)

    def _arrange_columns(self, nodes: list[str], resources: list[str], height: float) -> None:
        width = min(self.width, MAX_WIDTH)
        self.left, self.right = (self.width - width) / 2 + 0.1, (self.width + width) / 2 - 0.1
        self.node_names = shorten_names(nodes, 0.27 * width - 0.3, 1, bold=True)
        longest = max(measure_text(name, 1, bold=True) for name in self.node_names.values())
        # The edges start at the box of a node, so a wide box keeps them away from the notes under it.
        badge = 0 if self.has_sides else BADGE_WIDTH
        self._node_width = max(longest + 0.6 + badge, min(NOTE_WIDTH, (0.22 if self.has_sides else 0.29) * width))
        side = self._node_width + _MIN_EDGE_SPAN
        room = max(4, width - side - (side if self.has_sides else 3))
        is_small = len(resources) * 2.4 > height or any(measure_text(name, 1) > room - 0.5 for name in resources)
        self.thickness = 0.7 if len(resources) * 2 > height else 1  # Thin lines are easier to follow in a crowd.
        self.scale = SMALL_FONT_SCALE if is_small else 1
        self.names = shorten_names(resources, room - 0.4, self.scale)
        self._note_names = shorten_names(resources, min(room - 0.4, side - 0.5), SMALL_FONT_SCALE)
        longest = max((measure_text(name, self.scale) for name in self.names.values()), default=0)
        self._resource_width = min(room, max(3 if is_small else 4.2, longest + 0.9))
        free = width - self._node_width - self._resource_width
        arcs = min(free - _MIN_EDGE_SPAN, (0.25 if is_small else 0.5) * free, 6)
        self.center = self.width / 2 if self.has_sides else self.right - max(0.4, arcs) - self._resource_width / 2
        # A label that reaches into these columns could be taken for part of a box.
        self.columns = [Rect(self.center, height / 2, self._resource_width + 0.4, height)]
        self.columns += [] if self.has_sides else [Rect(self.left, height / 2, 2 * self._node_width + 0.6, height)]

    def _arrange_resources(self, names: list[str], height: float) -> None:
        captions = [bool(group) and group != above for above, group in pairwise([None, *self.groups.values()])]
        count = max(1, len(names))
        self.caption = LINE_HEIGHT if (height - LINE_HEIGHT * sum(captions)) / count >= 2 else 0
        pitch = min(_MAX_ROW, (height - self.caption * sum(captions)) / count)
        y, size = (height - pitch * (count + 1) - self.caption * sum(captions)) / 2, min(_BOX_HEIGHT, 0.55 * pitch)
        if not self.has_sides:  # The last resource needs room for a label that replaces its edges.
            y -= max(0, min(0.6, (pitch - size) / 2 - 0.3))
        self.resources = {}
        for name, has_caption in zip(names, captions, strict=True):
            y += pitch + self.caption * has_caption
            self.resources[name] = Rect(self.center, y, self._resource_width, max(1.1, size))

    def _arrange_nodes(self, names: list[str], height: float) -> None:
        width, row = self._node_width, height if self.has_sides else height / len(names)
        size = min(_BOX_HEIGHT, max(1.3, 0.3 * row))
        # The box is centered in its row, unless that leaves less than three lines for its notes.
        offset = size / 2 + 0.1 + max(0, min((row - size) / 2, row - size - 0.5 - 3 * NOTE_HEIGHT))
        self.nodes, self.floors = {}, {}
        for index, name in enumerate(names):
            top = 0 if self.has_sides else index * row
            x = self.right - width / 2 if self.has_sides and index else self.left + width / 2
            self.nodes[name], self.floors[name] = Rect(x, top + offset, width, size), top + row - 0.3

    def fits_under_node(self, line: str) -> bool:
        """Return whether a line that is wider than a node ends before the resources."""
        return self.left + measure_text(line, SMALL_FONT_SCALE) < self.center - self._resource_width / 2 - 0.4

    def wrap_note(self, subject: str, text: str) -> list[str]:
        """Return the lines of a note under a node. Without a subject, it continues the note above it."""
        width = self._node_width + 0.5
        if subject and measure_text(note := f"{subject}: {text}", SMALL_FONT_SCALE) <= width:
            return [note]
        return [*(wrap_text(f"{subject}:", width) if subject else ()), *wrap_text(text, width + 1.1)]

    def list_phrases(self, source: str, edge: Mapping[str, Any], *, to_node: bool) -> list[Phrase]:
        """Return what an edge says about a node or about another resource, apart from simply running."""
        if not self.legend:
            return []
        phrases = []
        for kind in edge["kinds"]:
            if kind in ("running", "reported") or (kind in RESOURCE_KINDS) == to_node:
                continue
            if kind == "pending":
                text = translate(f"caption.pending.{edge['operation']}", self.lang)
            elif kind in INSTANCE_STATES:
                text = INSTANCE_STATES[kind].format_word(self.lang)
            elif kind == "ban" and "rule" in edge:
                text = translate("placement.edge.rule", self.lang)
            elif kind == "order" and edge["first"] != source:
                text = translate("placement.edge.after", self.lang)
            else:
                text = translate(f"placement.edge.{kind}", self.lang)
            if (score := edge.get("scores", {}).get(kind)) and (to_node or abs(score) < INFINITY):
                text += f" {_format_score(score)}"
            phrases.append(Phrase(RANKS[kind], text, getattr(self.palette, STYLES[kind][0])))
        return sorted(phrases)

    def join_names(self, resources: Sequence[str]) -> str:
        """Return the names of resources as a list."""
        return translate("list.separator", self.lang).join(self._note_names[name] for name in resources)

    def list_subjects(self, resources: Sequence[str]) -> list[str]:
        """Return the ways to refer to resources in a note, from long to short."""
        counted = [translate("placement.several", self.lang, number=len(resources))] if len(resources) > 1 else []
        return [self.join_names(resources), *counted]
