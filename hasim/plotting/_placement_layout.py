"""The positions and texts that all moments of a placement plot share.

The resources form a column. Two nodes stand on both sides of it, if their names fit. Otherwise, the nodes form a
column on its left. The positions depend on which nodes and resources exist, so a failover moves nothing but edges.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from itertools import pairwise
from typing import Any, Final, NamedTuple

import networkx as nx
from matplotlib.axes import Axes

from hasim.core.cib import INFINITY
from hasim.i18n import translate
from hasim.i18n.display import UNIT_PATTERN
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    blend,
    clamp,
    get_background,
    get_pale_fills,
    get_palette,
    get_size_in_ems,
    measure_text,
    measure_widest,
    shorten_names,
)
from hasim.plotting._marks import (
    DASHED,
    LINE_HEIGHT,
    LINE_STYLES,
    LineStyle,
    Rect,
)
from hasim.views.cluster import ClusterView, ResourceView
from hasim.views.labels import join_with_commas
from hasim.views.placement import RESOURCE_KINDS, iter_instance_kinds
from hasim.views.states import RESOURCE_STATES

type PlacementGraph = "nx.DiGraph[str]"

# These lengths are multiples of the font size.
_MIN_ROW, _MAX_ROW, _MIN_NODE_ROW, _BOX_HEIGHT = 1.2, 5.2, 2.9, 1.7
NOTE_WIDTH, STATE_WIDTH, NOTE_HEIGHT, FOOTER_HEIGHT, _MIN_EDGE_SPAN = 6.8, 7.3, 1.08, 1.2, 2.4
_MIN_NOTE_WIDTH, _LONG_NOTE_WIDTH, _TWO_NOTE_LINES_ROW = 5, 8.3, 3.9
_BADGES_WIDTH = 1.9
"""The room for the letter of a partition, and as much on the other side of the centered name."""
MAX_WIDTH = 34
"""The width of a graph whose names need no more."""
_MIN_NODE_SHARE: Final = 0.27
"""The part of the width that the name of a node keeps if not all names fit."""
_NODE_PADDING, _RESOURCE_PADDING, _NOTE_PADDING, _MIN_ARC_WIDTH, _CAPTION_OVERHANG = 0.6, 0.5, 0.9, 1.4, 0.4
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
    """Return the vertices that are cluster nodes."""
    return [name for name, data in graph.nodes.items() if data["is_node"]]


def list_resources(graph: PlacementGraph) -> list[str]:
    """Return the vertices that are resources, in configuration order."""
    positions = {name: data["position"] for name, data in graph.nodes.items() if data["is_resource"]}
    return sorted(positions, key=positions.__getitem__)


def list_instances(graph: PlacementGraph, resource: str) -> list[tuple[str, str]]:
    """Return the (node, kind) pairs that say where a resource runs or is believed to run."""
    edges = graph[resource].items()
    return [(node, kind) for node, data in edges for kind in data["kinds"] if kind in INSTANCE_STATES]


def list_kinds(edge: Mapping[str, Any], *, to_node: bool) -> list[str]:
    """Return the kinds of an edge that point to a node or, without `to_node`, those that point to a resource."""
    return [kind for kind in edge["kinds"] if (kind not in RESOURCE_KINDS) == to_node]


class NameWidths(NamedTuple):
    """The widths of the longest names: of a node, in a resource's box or above a group, and in a note under a node."""

    node: float
    resource: float
    note: float

    @classmethod
    def from_views(cls, views: Sequence[ClusterView], max_characters: int | None = None) -> NameWidths:
        """Measure the names, or their first characters."""
        nodes = {node.name for view in views for node in view.nodes}
        resources = {resource.id: resource for view in views for resource in view.resources}
        groups = {resource.group for view in views for resource in view.resources if resource.group}

        def measure(names: Iterable[str], scale: float = SMALL_FONT_SCALE, *, bold: bool = False) -> float:
            return measure_widest((name[:max_characters] for name in names), scale, bold=bold)

        box_width = max(measure(resources), measure(groups) - _CAPTION_OVERHANG)
        # A helper seldom has a note, which can then go into the footer.
        note_width = measure(name for name, resource in resources.items() if not resource.is_helper)
        return cls(measure(nodes, 1, bold=True), box_width, note_width)

    def measure_side(self, *, has_sides: bool) -> float:
        """Return the least width of a node with its edges and its notes."""
        box_width = self.node + _NODE_PADDING + (0 if has_sides else _BADGES_WIDTH)
        return max(box_width + _MIN_EDGE_SPAN, self.note + _NOTE_PADDING)

    def measure_graph(self, *, has_sides: bool) -> float:
        """Return the least width of a graph that has whole names."""
        side = self.measure_side(has_sides=has_sides)
        return side + self.resource + _RESOURCE_PADDING + (side if has_sides else _MIN_ARC_WIDTH) + 0.01


def measure_least_height(node_count: int, resource_count: int) -> float:
    """Return the height below which a graph omits nodes or resources."""
    return max(node_count * _MIN_NODE_ROW, resource_count * _MIN_ROW) + FOOTER_HEIGHT


def _list_versions(views: Sequence[ClusterView]) -> dict[str, list[ResourceView]]:
    """Return the states of each resource in some views, without repetitions. Most have only one."""
    versions: dict[str, list[ResourceView]] = defaultdict(list)
    for view in views:
        for resource in view.resources:
            known = versions[resource.id]
            if not known or known[-1] != resource:
                known.append(resource)
    return versions


def _select_nodes(
    views: Sequence[ClusterView], versions: Mapping[str, list[ResourceView]], names: list[str], capacity: int
) -> list[str]:
    """Return the nodes that fit, in order. Those that are not online or that run a single instance are preferred."""
    if len(names) <= capacity:
        return list(names)
    not_online = {node.name for view in views for node in view.nodes if node.state != "online"}
    singles = (resource for known in versions.values() for resource in known if not resource.cloned)
    hosts = {node for resource in singles for node in resource.classify_instances()}
    ranked = sorted(names, key=lambda name: (name not in not_online, name not in hosts))
    return sorted(ranked[:capacity], key=names.index)


def _select_resources(versions: Mapping[str, list[ResourceView]], nodes: list[str], capacity: int) -> list[str]:
    """Return the resources that fit, in order. Those that have changed, failed or stopped are preferred."""
    names = list(versions)
    if len(names) <= capacity:
        return names

    def rank(name: str) -> tuple[bool, ...]:
        """Return a sort key that is smaller for a more important resource."""
        states = [(each.fail_counts, list(iter_instance_kinds(each, nodes))) for each in versions[name]]
        is_unchanged = all(state == states[0] for state in states)
        fail_counts, instances = states[0]
        return is_unchanged, not fail_counts, bool(instances)

    ranked = sorted(names, key=rank)
    return sorted(ranked[:capacity], key=names.index)


def wrap_text(text: str, width: float) -> list[str]:
    """Break small text into lines of at most `width`, after spaces and Japanese commas."""
    lines = [""]
    for word in re.findall(rf"(?:[^ 、]|{UNIT_PATTERN})+[ 、]?", text):
        if lines[-1] and measure_text(lines[-1] + word.strip(), SMALL_FONT_SCALE) > width:
            lines.append("")
        lines[-1] += word
    return [line.strip() for line in lines]


def _format_score(score: int) -> str:
    sign = "+" if score > 0 else "−"
    magnitude = "∞" if abs(score) >= INFINITY else abs(score)
    return f"{sign}{magnitude}"


class GraphLayout:
    """The positions, names and colors of the vertices, which all moments share. The first view gives their order."""

    def __init__(self, ax: Axes, views: Sequence[ClusterView], lang: str, *, legend: bool) -> None:
        self.lang = lang
        self.legend = legend
        self.palette = get_palette(ax)
        self.background = get_background(ax)
        self.pale_fills = get_pale_fills(ax)
        self.group_fill = blend(ax, self.palette.muted, 0.08)
        self.width, self.height = get_size_in_ems(ax)

        # Choose the nodes and resources that fit above the footer.
        height = self.height - FOOTER_HEIGHT
        all_nodes = list(dict.fromkeys(node.name for view in views for node in view.nodes))
        versions = _list_versions(views)
        self._widths = NameWidths.from_views(views)
        self.has_sides = len(all_nodes) == 2 and self._prefers_sides()
        """Whether there is one node on each side of the resources, instead of a column of nodes on the left."""
        node_capacity = 2 if self.has_sides else max(1, int(height / _MIN_NODE_ROW))
        resource_capacity = max(1, int(height / _MIN_ROW))
        nodes = _select_nodes(views, versions, all_nodes, node_capacity)
        resources = _select_resources(versions, all_nodes, resource_capacity)
        self.omitted = {"nodes": len(all_nodes) - len(nodes), "resources": len(versions) - len(resources)}
        self.groups = {name: versions[name][-1].group for name in resources}

        width = min(self.width, max(MAX_WIDTH, self._widths.measure_graph(has_sides=self.has_sides) + _MIN_EDGE_SPAN))
        self._size_nodes(nodes, width, height)
        self._size_resources(resources, width, height)
        self._arrange_columns(width)
        self._arrange_resources(resources, height)
        self._arrange_nodes(nodes, height)

    def _prefers_sides(self) -> bool:
        """Return whether two nodes fit on both sides of the resources, or would gain little from a column."""
        needed = self._widths.measure_graph(has_sides=True)
        return needed <= max(self.width, self._widths.measure_graph(has_sides=False) + _MIN_EDGE_SPAN)

    def _size_nodes(self, nodes: list[str], width: float, height: float) -> None:
        """Set the labels of the nodes and the width of their boxes, in a graph of this size."""
        side_count = 2 if self.has_sides else 1
        # What is missing is first taken from the nodes, which often share a part of their names.
        spare = (width - self._widths.measure_graph(has_sides=self.has_sides)) / side_count
        name_room = max(self._widths.node + spare, _MIN_NODE_SHARE * width - 0.3)
        self.node_names = shorten_names(nodes, name_room, 1, bold=True)
        name_width = max(measure_text(name, 1, bold=True) for name in self.node_names.values())
        # Two nodes stand on both sides of the resources. In a column, each box has room for its partition's letter.
        badge_width = 0 if self.has_sides else _BADGES_WIDTH
        # The edges start at the box of a node, so a wide box keeps them away from the notes under it.
        share = 0.22 if self.has_sides else 0.29
        preferred_width = min(NOTE_WIDTH, share * width)
        if not self.has_sides and height / len(nodes) < _TWO_NOTE_LINES_ROW:  # A note takes one long line.
            preferred_width = min(_LONG_NOTE_WIDTH, 0.42 * width)
        if self._widths.note > NOTE_WIDTH:
            preferred_width = max(preferred_width, self._widths.note)
        max_width = self._widths.measure_side(has_sides=self.has_sides) + spare - _MIN_EDGE_SPAN
        self._node_width = max(name_width + _NODE_PADDING + badge_width, min(preferred_width, max_width))

    def _size_resources(self, resources: list[str], width: float, height: float) -> None:
        """Set the labels, font scale, line thickness and box width of the resources."""
        # Leave room for a node and its edges on the left and, with two nodes, on the right. Lengths are in ems.
        left_margin = self._node_width + _MIN_EDGE_SPAN
        right_margin = left_margin if self.has_sides else _MIN_ARC_WIDTH
        room = max(4, width - left_margin - right_margin)

        # A crowded column gets a smaller font.
        has_many_rows = len(resources) * 2.4 > height
        has_long_name = any(measure_text(name, 1) > room - 0.5 for name in resources)
        self._is_compact = has_many_rows or has_long_name
        self.scale = SMALL_FONT_SCALE if self._is_compact else 1
        self.thickness = 0.7 if len(resources) * 2 > height else 1  # Thin lines are easier to follow in a crowd.

        self.names = shorten_names(resources, room - 0.4, self.scale)
        groups = {group for group in self.groups.values() if group}
        self.group_names = shorten_names(sorted(groups), room + _CAPTION_OVERHANG, SMALL_FONT_SCALE)
        widths = [measure_text(name, self.scale) for name in self.names.values()]
        widths += [measure_text(name, SMALL_FONT_SCALE) - 0.9 - _CAPTION_OVERHANG for name in self.group_names.values()]
        name_width = max(widths, default=0)
        min_width = 3 if self._is_compact else 4.2
        self._resource_width = min(room, max(min_width, name_width + 0.9))

    def _arrange_columns(self, width: float) -> None:
        """Center a graph of `width` in the Axes, and set the x coordinate of the resources."""
        self.left = (self.width - width) / 2 + 0.1
        self.right = (self.width + width) / 2 - 0.1
        if self.has_sides:  # The resources stand between two nodes.
            self.center = self.width / 2
        else:  # The resources stand on the right, but leave room for the arcs between them.
            free_width = width - self._node_width - self._resource_width
            arc_share = 0.25 if self._is_compact else 0.5
            arc_width = min(free_width - 2 * _MIN_EDGE_SPAN, arc_share * free_width, 6)
            least_arc_width = clamp(free_width - _MIN_EDGE_SPAN - 0.2, 0.4, _MIN_ARC_WIDTH)
            self.center = self.right - max(least_arc_width, arc_width) - self._resource_width / 2

    def _arrange_resources(self, names: list[str], height: float) -> None:
        """Stack the boxes of the resources, with a line for the name of each group if there is room."""
        # The first member of each group has the name of the group above it as a caption.
        starts_group = [bool(group) and group != above for above, group in pairwise([None, *self.groups.values()])]
        group_count = sum(starts_group)
        row_count = max(1, len(names))
        has_room_for_captions = (height - LINE_HEIGHT * group_count) / row_count >= 2
        self.caption_height = LINE_HEIGHT if has_room_for_captions else 0
        total_caption_height = self.caption_height * group_count
        row_height = min(_MAX_ROW, (height - total_caption_height) / row_count)
        box_height = min(_BOX_HEIGHT, 0.55 * row_height)

        # Start one row above the first box of a vertically centered column.
        y = (height - row_height * (row_count + 1) - total_caption_height) / 2
        if not self.has_sides:  # The last resource needs room for a label that replaces its edges.
            y -= clamp((row_height - box_height) / 2 - 0.3, 0, 0.6)
        self.resources = {}
        for name, has_caption in zip(names, starts_group, strict=True):
            y += row_height + (self.caption_height if has_caption else 0)
            self.resources[name] = Rect(self.center, y, self._resource_width, max(1.1, box_height))

    def _arrange_nodes(self, names: list[str], height: float) -> None:
        """Set the box of each node, and the y coordinate down to which its notes may reach.

        With `has_sides`, two nodes stand left and right of the resources. Otherwise, the nodes form a left column.
        """
        width = self._node_width
        row_height = height if self.has_sides else height / len(names)
        box_height = clamp(0.3 * row_height, 1.3, _BOX_HEIGHT)
        # The box is centered in its row, unless that leaves less than three lines for its notes.
        spare_height = row_height - box_height
        top_margin = max(0, min(spare_height / 2, spare_height - 0.5 - 3 * NOTE_HEIGHT))
        center_offset = box_height / 2 + 0.1 + top_margin
        self.nodes = {}
        self.note_bottoms = {}
        for index, name in enumerate(names):
            top = 0 if self.has_sides else index * row_height
            is_on_right = self.has_sides and index == 1
            x = self.right - width / 2 if is_on_right else self.left + width / 2
            self.nodes[name] = Rect(x, top + center_offset, width, box_height)
            self.note_bottoms[name] = top + row_height - 0.3

    def share_group(self, one: str, other: str) -> bool:
        """Return whether two resources are members of the same group."""
        return bool(self.groups[one]) and self.groups[one] == self.groups[other]

    @property
    def _note_room(self) -> float:
        return self.center - self._resource_width / 2 - 0.4 - self.left

    def fits_under_node(self, line: str) -> bool:
        """Return whether a line that is wider than a node ends before the resources."""
        return measure_text(line, SMALL_FONT_SCALE) < self._note_room

    def wrap_state(self, text: str) -> list[str]:
        """Return the lines of a node's state, which end before the resources."""
        return wrap_text(text, min(STATE_WIDTH, self._note_room))

    def wrap_note(self, subject: str, text: str) -> list[str]:
        """Return the lines of a note under a node. Without a subject, it continues the note above it."""
        width = max(self._node_width + 0.5, _MIN_NOTE_WIDTH)
        one_line = f"{subject}: {text}"
        if subject and measure_text(one_line, SMALL_FONT_SCALE) <= width:
            return [one_line]
        subject_lines = wrap_text(f"{subject}:", width) if subject else []
        return subject_lines + wrap_text(text, width + 1.1)

    def list_phrases(self, source: str, edge: Mapping[str, Any], *, to_node: bool) -> list[Phrase]:
        """Return the labels of an edge from the resource `source`, such as "prefers +50", the most important first.

        One edge can stand for several relations, its kinds. `to_node` selects those whose target is a node.
        """
        if not self.legend:
            return []
        phrases = []
        for kind in list_kinds(edge, to_node=to_node):
            # The line itself shows that the resource runs there.
            if kind in ("running", "reported"):
                continue
            text = self._describe_kind(kind, source, edge)
            score = edge.get("scores", {}).get(kind)
            if score and (to_node or abs(score) < INFINITY):  # A mandatory colocation needs no score.
                text += f" {_format_score(score)}"
            tone, _, _ = STYLES[kind]
            phrases.append(Phrase(RANKS[kind], text, getattr(self.palette, tone)))
        return sorted(phrases)

    def _describe_kind(self, kind: str, source: str, edge: Mapping[str, Any]) -> str:
        """Return the label of one relation, such as "ban" or "order", on an edge from the resource `source`."""
        if kind == "pending":
            return translate(f"caption.pending.{edge['operation']}", self.lang)
        if kind in INSTANCE_STATES:
            return INSTANCE_STATES[kind].format_word(self.lang)
        if kind == "ban" and "rule" in edge:
            return translate("placement.edge.rule", self.lang)
        # An ordering that shares the arrow of a colocation can point backward. It then reads "after", not "then".
        if kind == "order" and edge["first"] != source:
            return translate("placement.edge.after", self.lang)
        return translate(f"placement.edge.{kind}", self.lang)

    def list_subjects(self, resources: Sequence[str]) -> list[str]:
        """Return the ways to refer to resources in a note, from long to short."""
        names = [self.names[name] for name in resources]
        subjects = [join_with_commas(names, self.lang)]
        if len(resources) > 1:
            subjects.append(translate("placement.several", self.lang, number=len(resources)))
        return subjects
