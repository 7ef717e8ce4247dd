"""The positions and texts that all moments of a placement plot share.

The resources form a column. Two nodes stand on both sides of it, and any other number on its left. The positions depend
on which nodes and resources exist, so a failover moves nothing but edges, unless a node needs more room for its notes.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import accumulate, cycle, pairwise, product
from math import inf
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
    get_palette,
    get_size,
    measure_text,
    shorten_names,
)
from hasim.plotting._marks import (
    DASHED,
    LINE_HEIGHT,
    LineStyle,
    Rect,
)
from hasim.plotting._time_axis import get_series_colors
from hasim.views.cluster import ABSENT_STATES
from hasim.views.placement import RESOURCE_KINDS

PlacementGraph: TypeAlias = "nx.DiGraph[str]"

# These lengths are multiples of the font size.
_MIN_ROW, _MAX_ROW, _MIN_NODE_ROW, _BOX_HEIGHT, TALL_BOX_HEIGHT = 1.2, 5.2, 2.9, 1.7, 2.5
NOTE_WIDTH, STATE_WIDTH, NOTE_HEIGHT, FOOTER_HEIGHT, _MIN_EDGE_SPAN = 6.8, 7.3, 1.08, 1.2, 2.4
_BADGE_WIDTH = 1.2
MAX_WIDTH = 34
_DOTTED: Final = (0, (1, 1.5))
_INSTANCE_STYLES: Final[dict[str, tuple[str, float, LineStyle]]] = {
    "duplicate": ("error", 0.2, "-"),
    "blocked": ("error", 0.2, _DOTTED),
    "failed": ("error", 0.2, _DOTTED),
    "dead": ("error", 0.2, _DOTTED),
    "untracked": ("warning", 0.2, "-"),
    "pending": ("warning", 0.2, _DOTTED),
    "promoted": ("ok", 0.38, "-"),
    "running": ("ok", 0.2, "-"),
    "reported": ("ok", 0.2, "-"),
}
STYLES: Final[dict[str, tuple[str, float, LineStyle]]] = {
    **_INSTANCE_STYLES,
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
    return [(node, kind) for node, data in edges for kind in data["kinds"] if kind in _INSTANCE_STYLES]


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


def _share_height(needs: Sequence[float], height: float) -> list[float]:
    """Divide a height equally, except that rows give up room that they do not need to those that do."""
    equal = height / len(needs)
    spare, missing = sum(max(0, equal - need) for need in needs), sum(max(0, need - equal) for need in needs)
    return [equal - (equal - need) * (missing / spare if need < equal else 1) for need in needs]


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
        letters = sorted({letter for graph in graphs for letter in nx.get_node_attributes(graph, "side").values()})
        self.partition_colors = dict(zip(letters, cycle(self.palette.series[:4])))  # As in the diagram.
        self.partition_fills = {letter: blend(ax, color, 0.22) for letter, color in self.partition_colors.items()}
        self.badge_width = _BADGE_WIDTH if letters and not self.has_sides else 0
        self._arrange_columns(nodes, resources, height)
        self._arrange_resources(resources, height)
        self._arrange_nodes(graphs, nodes, height)
        colors = get_series_colors(ax)
        self.fills = {name: blend(ax, colors[index % len(colors)], 0.22) for index, name in enumerate(all_nodes)}
        self.group_fill = blend(ax, self.palette.muted, 0.13)

    def _arrange_columns(self, nodes: list[str], resources: list[str], height: float) -> None:
        width = min(self.width, MAX_WIDTH)
        self.left, self.right = (self.width - width) / 2 + 0.1, (self.width + width) / 2 - 0.1
        self.node_names = shorten_names(nodes, 0.27 * width - 0.3, 1, bold=True)
        longest = max(measure_text(name, 1, bold=True) for name in self.node_names.values())
        # The edges start at the box of a node, so a wide box keeps them away from the notes under it.
        self._node_width = max(
            longest + 0.6 + self.badge_width, min(NOTE_WIDTH, (0.22 if self.has_sides else 0.29) * width)
        )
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
        self.pitch = pitch = min(_MAX_ROW, (height - self.caption * sum(captions)) / count)
        y, size = (height - pitch * (count + 1) - self.caption * sum(captions)) / 2, min(_BOX_HEIGHT, 0.55 * pitch)
        self.resources = {}
        for name, has_caption in zip(names, captions, strict=True):
            y += pitch + self.caption * has_caption
            self.resources[name] = Rect(self.center, y, self._resource_width, max(1.1, size))

    def _arrange_nodes(self, graphs: Sequence[PlacementGraph], names: list[str], height: float) -> None:
        width = self._node_width
        size = _BOX_HEIGHT if self.has_sides else min(_BOX_HEIGHT, max(1.3, 0.3 * height / len(names)))
        budget = inf if self.has_sides else (height - len(names) * (size + 0.5)) / NOTE_HEIGHT
        lines = self._allot_lines(graphs, names, budget)
        needs = [size + 0.5 + count * NOTE_HEIGHT for count in lines]
        rows = [height] * 2 if self.has_sides else _share_height(needs, height)
        self.nodes, self.floors = {}, {}
        for index, (name, row, need) in enumerate(zip(names, rows, needs, strict=True)):
            top = 0 if self.has_sides else sum(rows[:index])
            x = self.right - width / 2 if self.has_sides and index else self.left + width / 2
            y = top + size / 2 + 0.1 + max(0, min((row - size) / 2, row - max(need, size + 0.5 + 3 * NOTE_HEIGHT)))
            self.nodes[name], self.floors[name] = Rect(x, y, width, size), top + row - 0.3

    def measure_notes(self, graph: PlacementGraph, node: str) -> list[tuple[int, int]]:
        """Return the rank and the number of lines of each note under a node, if no label fits on its edges."""
        if node not in graph:
            return []
        states = self.list_states(graph.nodes[node])
        notes = [(index - 2, len(wrap_text(text, STATE_WIDTH))) for index, (text, _) in enumerate(states)]
        above: list[str] = []
        for phrase, names in self.collect_notes(graph, node).items():
            subject, above = "" if names == above else self.join_names(names), names
            notes.append((phrase.rank, len(self.wrap_note(subject, phrase.text))))
        return notes

    def _allot_lines(self, graphs: Sequence[PlacementGraph], names: list[str], budget: float) -> list[int]:
        """Share `budget` lines among the nodes, as whole notes and the most important first."""
        allotted, requests = dict.fromkeys(names, 0), []
        for graph, name in product(dict.fromkeys(graphs), names):
            notes = self.measure_notes(graph, name)
            totals = accumulate(lines for _, lines in notes)
            requests += [(rank, total, name) for (rank, _), total in zip(notes, totals, strict=True)]
        for _, total, name in sorted(requests):
            if 0 < total - allotted[name] <= budget - sum(allotted.values()):
                allotted[name] = total
        return list(allotted.values())

    def collect_notes(self, graph: PlacementGraph, node: str) -> dict[Phrase, list[str]]:
        """Return the phrases of a node's edges by importance, each with the resources to which it applies."""
        notes = defaultdict(list)
        for resource in filter(self.resources.__contains__, graph.predecessors(node)):
            for phrase in self.list_phrases(resource, graph.edges[resource, node], to_node=True):
                notes[phrase].append(resource)
        return {
            phrase: sorted(names, key=lambda name: self.resources[name].y) for phrase, names in sorted(notes.items())
        }

    def wrap_note(self, subject: str, text: str) -> list[str]:
        """Return the lines of a note under a node. Without a subject, it continues the note above it."""
        width = self._node_width + 0.5
        if subject and measure_text(note := f"{subject}: {text}", SMALL_FONT_SCALE) <= width:
            return [note]
        return [*(wrap_text(f"{subject}:", width) if subject else ()), *wrap_text(text, width + 1.1)]

    def list_states(self, node: Mapping[str, Any]) -> list[tuple[str, str]]:
        """Return the text and color of each state of a node, other than being online."""
        state = "fencing" if node["fencing"] else node["state"]
        states = [(state, self.get_node_color(node))] if state != "online" else []
        states += [("inquorate", self.palette.warning)] if node["quorate"] is False else []
        notes = [(translate(f"placement.node.{key}", self.lang), color) for key, color in states]
        if self.has_sides and (side := node.get("side")):  # In a column of nodes, a badge takes less room.
            notes.append((translate("placement.partition", self.lang, side=side), self.partition_colors[side]))
        return notes

    def get_node_color(self, node: Mapping[str, Any]) -> str:
        """Return the color of a node's outline and state."""
        if node["fencing"] or node["state"] == "unclean":
            return self.palette.error
        return self.palette.muted if node["state"] in {"online", *ABSENT_STATES} else self.palette.warning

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
