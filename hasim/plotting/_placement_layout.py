"""The positions and texts that all moments of a placement plot share.

The resources form a column. Two nodes stand on both sides of it, if their names fit. Otherwise, the nodes form a
column on its left. The positions depend on which nodes and resources exist, so a failover moves nothing but edges.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain, pairwise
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
    remove_domains,
)
from hasim.plotting._marks import (
    DASHED,
    LINE_HEIGHT,
    LINE_STYLES,
    LineStyle,
    Rect,
)
from hasim.plotting._placement_names import (
    CAPTION_OVERHANG,
    DENSITIES,
    EDGE_SPAN,
    MAX_NAME_CHARACTERS,
    NODE_PADDING,
    WITHOUT_BADGES,
    Density,
    NameWidths,
    fit_names,
)
from hasim.views.cluster import FENCE, ClusterView, ResourceView
from hasim.views.labels import join_with_commas
from hasim.views.placement import RESOURCE_KINDS, iter_instance_kinds
from hasim.views.states import RESOURCE_STATES

type PlacementGraph = "nx.DiGraph[str]"

# These lengths are multiples of the font size.
_MIN_ROW, _LEGIBLE_ROW, _MAX_ROW, _MIN_NODE_ROW, _BOX_HEIGHT = 1.2, 1.5, 5.2, 2.9, 1.7
NOTE_WIDTH, STATE_WIDTH, NOTE_HEIGHT, FOOTER_HEIGHT = 6.8, 7.3, 1.08, 1.2
_MIN_NOTE_WIDTH, _LONG_NOTE_WIDTH, _TWO_NOTE_LINES_ROW = 5, 8.3, 3.9
_BARE_NODE_ROW, _WRAPPED_NODE_ROW = 1.6, 2.7
"""The rows of a node whose notes are in the footer, with a name of one line and of two."""
MAX_WIDTH = 34
"""The width of a graph whose names need no more."""
_MAX_FOOTER_SHARE: Final = 0.25
_MIN_NODE_SHARE: Final = 0.27
"""The part of the width that the name of a node keeps if not all names fit."""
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


def _select_resources(
    versions: Mapping[str, list[ResourceView]], nodes: list[str], capacity: int, selected: str
) -> list[str]:
    """Return the resources that fit, in order. Those that are `selected`, changed, failed or stopped win."""
    names = list(versions)
    if len(names) <= capacity:
        return names

    def rank(name: str) -> tuple[bool, ...]:
        """Return a sort key that is smaller for a more important resource."""
        states = [(each.fail_counts, list(iter_instance_kinds(each, nodes))) for each in versions[name]]
        is_unchanged = all(state == states[0] for state in states)
        fail_counts, instances = states[0]
        return name != selected, is_unchanged, not fail_counts, bool(instances)

    ranked = sorted(names, key=rank)
    return sorted(ranked[:capacity], key=names.index)


def _list_idle_devices(versions: Mapping[str, list[ResourceView]], selected: str) -> set[str]:
    """Return the fence devices that have not failed and are not selected."""
    devices = {name: known for name, known in versions.items() if known[-1].kind == FENCE}
    return {
        name
        for name, known in devices.items()
        if selected not in (name, *known[-1].parents) and not any(each.fail_counts for each in known)
    }


def wrap_text(text: str, width: float) -> list[str]:
    """Break small text into lines of at most `width`, after spaces and Japanese commas."""
    lines = [""]
    for word in re.findall(rf"(?:[^ 、]|{UNIT_PATTERN})+[ 、]?", text):
        if lines[-1] and measure_text(lines[-1] + word.strip(), SMALL_FONT_SCALE) > width:
            lines.append("")
        lines[-1] += word
    return [line.strip() for line in lines]


class _Plan(NamedTuple):
    """A way to fit the names. `nodes` has the label of each node, which may lack its domain."""

    nodes: Mapping[str, str]
    density: Density
    has_sides: bool

    def measure(self, resources: Sequence[str], max_characters: int | None = None) -> NameWidths:
        """Measure the names, or their first characters."""
        nodes = [label[:max_characters] for label in self.nodes.values()]
        return NameWidths.from_names(nodes, [name[:max_characters] for name in resources], self.density)

    def measure_graph(self, resources: Sequence[str]) -> float:
        """Return the least width of a graph that has whole names."""
        return self.measure(resources).measure_graph(self.density, has_sides=self.has_sides)


def _format_score(score: int) -> str:
    sign = "+" if score > 0 else "−"
    magnitude = "∞" if abs(score) >= INFINITY else abs(score)
    return f"{sign}{magnitude}"


class GraphLayout:
    """The positions, names and colors of the vertices, which all moments share. The first view gives their order."""

    def __init__(
        self,
        ax: Axes,
        views: Sequence[ClusterView],
        lang: str,
        *,
        legend: bool,
        selected: str = "",
        footer_lines: int = 1,
    ) -> None:
        self.lang = lang
        self.legend = legend
        self.palette = get_palette(ax)
        self.background = get_background(ax)
        self.pale_fills = get_pale_fills(ax)
        self.group_fill = blend(ax, self.palette.muted, 0.08)
        self.width, self.height = get_size_in_ems(ax)

        self.footer_lines = footer_lines
        self.footer_height = FOOTER_HEIGHT + (footer_lines - 1) * LINE_HEIGHT

        # Choose the nodes and resources that fit above the footer.
        height = self.height - self.footer_height
        all_nodes = list(dict.fromkeys(node.name for view in views for node in view.nodes))
        versions = _list_versions(views)
        self._widths = NameWidths.from_views(views)
        fits_all_nodes = len(all_nodes) <= max(2, height / _BARE_NODE_ROW)
        node_capacity = len(all_nodes) if fits_all_nodes else max(1, int(height / _MIN_NODE_ROW))
        nodes = _select_nodes(views, versions, all_nodes, node_capacity)
        self._allows_sides = len(all_nodes) == 2 and self._prefers_sides()
        resource_capacity = max(1, int(height / _MIN_ROW))
        devices = self._find_hidden_devices(nodes, versions, resource_capacity, selected)
        candidates = {name: known for name, known in versions.items() if name not in devices}
        resources = _select_resources(candidates, all_nodes, resource_capacity, selected)
        noun = "resources" if len(resources) < len(candidates) else "devices"
        self.omitted = {"nodes": len(all_nodes) - len(nodes), noun: len(versions) - len(resources)}
        # The rows follow the groups of the last moment. Each `Drawing` reads its own from its graph.
        self._groups = {name: versions[name][-1].group for name in resources}
        self._group_names = {each.group for name in resources for each in versions[name] if each.group}

        plan, widths = self._choose_plan(nodes, resources, height)
        self.has_sides = plan.has_sides
        """Whether there is one node on each side of the resources, instead of a column of nodes on the left."""
        self.density = plan.density
        self.has_badges = not self.has_sides and bool(plan.density.badges_width)
        """Whether the box of a node has room for the letter of its partition."""
        width = min(self.width, max(MAX_WIDTH, self._widths.measure_graph(has_sides=self.has_sides) + EDGE_SPAN))
        self._size_nodes(plan.nodes, widths, width, height)
        self._size_resources(resources, width, height)
        self._arrange_columns(width)
        self._arrange_resources(resources, height)
        self._arrange_nodes(nodes, height)

    def _prefers_sides(self) -> bool:
        """Return whether two nodes fit on both sides of the resources, or would gain little from a column."""
        needed = self._widths.measure_graph(has_sides=True)
        return needed <= max(self.width, self._widths.measure_graph(has_sides=False) + EDGE_SPAN)

    def _find_hidden_devices(
        self, nodes: list[str], versions: Mapping[str, list[ResourceView]], capacity: int, selected: str
    ) -> set[str]:
        """Return the fence devices that make way, because they would take the row or the width of other names."""
        devices = _list_idle_devices(versions, selected)
        others = [name for name in versions if name not in devices]
        if not devices or not others:
            return set()
        plain = _Plan({name: name for name in nodes}, WITHOUT_BADGES, has_sides=False)
        is_narrow = plain.measure_graph(list(versions)) > self.width
        is_widest = measure_widest(devices, 1) > measure_widest(others, 1)
        return devices if len(versions) > capacity or (is_narrow and is_widest) else set()

    def _iter_plans(self, nodes: list[str], resources: list[str], height: float) -> Iterator[_Plan]:
        """Yield the plans that the height allows, from the roomiest to the tightest."""
        whole = {name: name for name in nodes}
        labels = [whole]
        if any(len(name) > MAX_NAME_CHARACTERS for name in nodes):
            labels.append(dict(zip(nodes, remove_domains(nodes), strict=True)))
        if self._allows_sides:
            yield from (_Plan(whole, density, has_sides=True) for density in DENSITIES if not density.is_wrapped)
        for density in DENSITIES:
            if density.wraps_nodes and height / len(nodes) < _WRAPPED_NODE_ROW:
                continue
            if density.wraps_resources and not self._fits_wrapped(labels[-1], resources, density, height):
                continue
            yield from (_Plan(each, density, has_sides=False) for each in labels)

    def _fits_wrapped(self, nodes: Mapping[str, str], resources: list[str], density: Density, height: float) -> bool:
        """Return whether the rows are high enough for a second line in each resource that needs one."""
        room = self.width - NameWidths.from_names(nodes.values(), [], density).measure_graph(density, has_sides=False)
        wrapped = [name for name in resources if measure_text(name, SMALL_FONT_SCALE) > room]
        return len(resources) * _MIN_ROW + len(wrapped) * NOTE_HEIGHT <= height

    def _choose_plan(self, nodes: list[str], resources: list[str], height: float) -> tuple[_Plan, NameWidths]:
        """Return the first plan with whole names, or else the last, and the widths that its names may count on."""
        for plan in self._iter_plans(nodes, resources, height):
            if plan.measure_graph(resources) <= self.width:
                return plan, plan.measure(resources)
        return plan, plan.measure(resources, MAX_NAME_CHARACTERS)

    def _size_nodes(self, labels: Mapping[str, str], widths: NameWidths, width: float, height: float) -> None:
        """Set the labels of the nodes and the width of their boxes, in a graph of this size."""
        density = self.density
        side_count = 2 if self.has_sides else 1
        # What is missing is first taken from the nodes, which often share a part of their names.
        spare = (width - widths.measure_graph(density, has_sides=self.has_sides)) / side_count
        name_room = widths.node + spare / 2 if spare >= 0 else max(widths.node + spare, _MIN_NODE_SHARE * width - 0.3)
        lines = fit_names(labels.values(), name_room, density.node_scale, wraps=density.wraps_nodes, bold=True)
        self.node_lines = {name: lines[label] for name, label in labels.items()}
        self.node_names = {name: "".join(each) for name, each in self.node_lines.items()}
        name_width = measure_widest(chain.from_iterable(lines.values()), density.node_scale, bold=True)
        # The edges start at the box of a node, so a wide box keeps them away from the notes under it.
        share = 0.22 if self.has_sides else 0.29
        preferred_width = min(NOTE_WIDTH, share * width)
        if not self.has_sides and height / len(labels) < _TWO_NOTE_LINES_ROW:  # A note takes one long line.
            preferred_width = min(_LONG_NOTE_WIDTH, 0.42 * width)
        if self._widths.note > NOTE_WIDTH:
            preferred_width = max(preferred_width, self._widths.note)
        # The names of groups, and those that are still too long, have the first claim to what is spare.
        unclaimed = spare - (self._widths.resource - widths.resource) / side_count
        max_width = widths.measure_side(density, has_sides=self.has_sides) + unclaimed - density.edge_span
        least_width = name_width + NODE_PADDING + (density.badges_width if self.has_badges else 0)
        self._node_width = max(least_width, min(preferred_width, max_width))

    def _size_resources(self, resources: list[str], width: float, height: float) -> None:
        """Set the labels, font scale, line thickness and box width of the resources."""
        # Leave room for a node and its edges on the left and, with two nodes, on the right. Lengths are in ems.
        left_margin = self._node_width + self.density.edge_span
        right_margin = left_margin if self.has_sides else self.density.arc_width
        room = max(4, width - left_margin - right_margin)

        # A crowded column gets a smaller font.
        has_many_rows = len(resources) * 2.4 > height
        has_long_name = any(measure_text(name, 1) > room - 0.5 for name in resources)
        self._is_compact = has_many_rows or has_long_name
        self.scale = SMALL_FONT_SCALE if self._is_compact else 1
        self.thickness = 0.7 if len(resources) * 2 > height else 1  # Thin lines are easier to follow in a crowd.

        self.lines = fit_names(resources, room - 0.4, self.scale, wraps=self.density.wraps_resources)
        self.names = {name: "".join(lines) for name, lines in self.lines.items()}
        groups = self._group_names
        group_widths = {group: measure_text(group, SMALL_FONT_SCALE) - CAPTION_OVERHANG for group in groups}
        self.captioned_groups = {group for group in groups if group_widths[group] <= room}
        """The groups whose names fit above their members."""
        widths = [measure_widest(lines, self.scale) for lines in self.lines.values()]
        widths += [group_widths[group] - 0.9 for group in self.captioned_groups]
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
            arc_width = min(free_width - 2 * EDGE_SPAN, arc_share * free_width, 6)
            least_arc_width = clamp(free_width - self.density.edge_span - 0.2, 0.4, self.density.arc_width)
            self.center = self.right - max(least_arc_width, arc_width) - self._resource_width / 2

    def _arrange_resources(self, names: list[str], height: float) -> None:
        """Stack the boxes of the resources, with a line for the name of each group if there is room."""
        # The first member of each group has the name of the group above it as a caption.
        starts_group = [bool(group) and group != above for above, group in pairwise([None, *self._groups.values()])]
        group_count = sum(starts_group)
        row_count = max(1, len(names))
        second_lines = {name: (len(self.lines[name]) - 1) * NOTE_HEIGHT for name in names}
        height -= sum(second_lines.values())
        has_room_for_captions = self.captioned_groups and (height - LINE_HEIGHT * group_count) / row_count >= 2
        caption_height = LINE_HEIGHT if has_room_for_captions else 0
        self.caption_heights = {
            name: caption_height * is_first for name, is_first in zip(names, starts_group, strict=True)
        }
        """The room for the name of a group above each resource."""
        total_caption_height = caption_height * group_count
        row_height = min(_MAX_ROW, (height - total_caption_height) / row_count)
        box_height = min(_BOX_HEIGHT, 0.55 * row_height)

        # Start one row above the first box of a vertically centered column.
        y = (height - row_height * (row_count + 1) - total_caption_height) / 2
        if not self.has_sides:  # The last resource needs room for a label that replaces its edges.
            y -= clamp((row_height - box_height) / 2 - 0.3, 0, 0.6)
        self.resources = {}
        for name in names:
            y += row_height + self.caption_heights[name]
            extra = second_lines[name]
            self.resources[name] = Rect(self.center, y + extra / 2, self._resource_width, max(1.1, box_height) + extra)
            y += extra

    def _arrange_nodes(self, names: list[str], height: float) -> None:
        """Set the box of each node, and the y coordinate down to which its notes may reach.

        With `has_sides`, two nodes stand left and right of the resources. Otherwise, the nodes form a left column.
        """
        width = self._node_width
        row_height = height if self.has_sides else height / len(names)
        line_count = max(map(len, self.node_lines.values()))
        box_height = clamp(0.3 * row_height, 1.3, _BOX_HEIGHT) + (line_count - 1) * NOTE_HEIGHT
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

    def count_spare_lines(self) -> int:
        """Return how many more lines the footer can take from the rows before they are crowded."""
        node_row = _MIN_NODE_ROW + (NOTE_HEIGHT if self.density.wraps_nodes else 0)
        nodes_height = node_row * (1 if self.has_sides else len(self.nodes))
        resources_height = sum(_LEGIBLE_ROW + (len(lines) - 1) * NOTE_HEIGHT for lines in self.lines.values())
        spare_height = self.height - self.footer_height - max(nodes_height, resources_height)
        limit = _MAX_FOOTER_SHARE * self.height - self.footer_height
        return max(0, int(min(spare_height, limit) / LINE_HEIGHT))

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
