"""The boxes, edges, and labels of one moment of a placement plot.

The label of an arrow lies on it, and that of an edge to a node is a note under the node that names its resource. What
has no room there goes into the footer.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby, pairwise, product
from math import copysign
from typing import NamedTuple

import networkx as nx

from hasim.i18n import translate
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    measure_text,
    mix_colors,
)
from hasim.plotting._marks import (
    LINE_HEIGHT,
    Box,
    Edge,
    Label,
    Mark,
    Rect,
    Rule,
    VertexLabel,
    list_state_marks,
)
from hasim.plotting._placement_footer import FooterNote, count_lines, list_footer_marks
from hasim.plotting._placement_layout import (
    INSTANCE_STATES,
    NOTE_HEIGHT,
    RANKS,
    STYLES,
    GraphLayout,
    Phrase,
    PlacementGraph,
    list_instances,
    list_kinds,
    list_nodes,
    list_resources,
    wrap_text,
)
from hasim.plotting._sugiyama import Point
from hasim.views.labels import join_with_commas
from hasim.views.placement import RESOURCE_KINDS
from hasim.views.states import NODE_STATES, RESOURCE_STATES, StateStyle


class _NodeLine(NamedTuple):
    """A line of text under a node."""

    text: str
    color: str
    gid: str


class Drawing:
    """The marks of one graph. Helper resources are drawn pale, except the `selected` one.

    `missing_lines` is the number of lines that the footer lacks for its notes in full.
    """

    def __init__(self, layout: GraphLayout, graph: PlacementGraph, selected: str) -> None:
        self.marks: list[Mark] = []
        self._layout = layout
        self._graph = graph
        self._palette = layout.palette
        self._faint_color = mix_colors(layout.palette.ok, layout.background, 0.45)
        self._inquorate_note = self._format_inquorate_note()
        helpers = (name for name in list_resources(graph) if graph.nodes[name]["is_helper"])
        self._pale_resources = {name for name in helpers if selected not in (name, *graph.nodes[name]["parents"])}
        self._taken: list[Rect] = []  # The space that a new label must not overlap.
        self._node_lines: list[Label] = []
        self._paths: list[tuple[Edge, list[tuple[Point, Point]]]] = []  # Each edge, with its straight segments.
        # The notes of the footer, each with the resources that it describes and the names of their targets.
        self._footer_remarks: dict[Phrase, list[tuple[str, str]]] = defaultdict(list)
        self._footer_states: dict[tuple[str, str], list[str]] = defaultdict(list)  # The nodes by (text, color).
        self._unnamed_groups: list[str] = []

        # The boxes and edges come first, because the labels take the space that they leave.
        self._nodes = {name: self._add_node(name) for name in list_nodes(graph) if name in layout.nodes}
        self._resources = {name: self._add_resource(name) for name in list_resources(graph) if name in layout.resources}
        self._add_groups()
        self._add_boundaries()
        notable_pairs = [pair for pair in graph.edges if not self._is_routine(*pair)]
        edges = dict(self._add_edges(notable_pairs))

        self._label_nodes(edges)  # A node's notes have a fixed place, so the other labels must avoid them.
        self._label_resources()
        for name in self._resources:
            self._add_routine_instances(name)
        self._shade_node_lines()
        self._label_arrows(edges)
        if not self._resources:
            self._add(Label(layout.center, 1, translate("placement.empty", layout.lang), self._palette.muted))
        has_running_edge = any(edge.gid.startswith("running") for edge in edges)
        self._add_footer(has_key=layout.legend and has_running_edge)

    def _label_nodes(self, edges: Mapping[Edge, list[Phrase]]) -> None:
        """Write each node's states, and the labels of the edges to it."""
        # Only the edges between two resources have arrowheads.
        to_nodes = [(edge, phrases) for edge, phrases in edges.items() if not edge.has_arrow]
        for node in self._nodes:
            self._label_node(node, {edge: phrases for edge, phrases in to_nodes if edge.target == node})

    def _label_arrows(self, edges: Mapping[Edge, list[Phrase]]) -> None:
        """Label the arrows between resources, starting with the most important."""
        arrows = [edge for edge, phrases in edges.items() if edge.has_arrow and phrases]
        for edge in sorted(arrows, key=lambda arrow: edges[arrow]):
            self._label_arrow(edge, edges[edge])

    def _add(self, mark: Label | Box) -> None:
        self.marks.append(mark)
        self._taken.append(mark.rect)

    def _add_box(self, box: Box, style: StateStyle) -> None:
        self.marks += list_state_marks(box, style)
        self._taken.append(box.rect)

    def _add_node(self, name: str) -> Rect:
        """Add the box and the name of a node, and return its rectangle."""
        layout = self._layout
        node = self._graph.nodes[name]
        rect = self._layout.nodes[name]
        state = "fencing" if node["fencing"] else node["state"]
        gid = f"node:{name}={state}"
        style = NODE_STATES[node["shown_state"]]
        fill = layout.background if style.tone == "ok" else layout.pale_fills[style.tone]
        tooltip = name if layout.node_lines[name] != (name,) else ""
        self._add_box(Box(rect, fill, style.get_color(self._palette), gid=gid, tooltip=tooltip), style)
        partition_letter = node.get("side")
        if partition_letter and layout.has_badges:
            self.marks.append(Label(rect.left + 0.7, rect.y, partition_letter, gid=f"partition:{name}"))
        self._add_name(
            name, layout.node_lines[name], Label(rect.x, rect.y, "", scale=layout.density.node_scale, bold=True)
        )
        return rect

    def _add_name(self, name: str, lines: Sequence[str], style: Label) -> None:
        """Add the lines of a vertex's name, centered on the position of `style`."""
        for row, line in enumerate(lines):
            y = style.y + (row - (len(lines) - 1) / 2) * NOTE_HEIGHT
            self.marks.append(VertexLabel(self._graph, name, style._replace(y=y, text=line)))

    def _add_boundaries(self) -> None:
        """Draw a line between the neighbors in a column of nodes that are in different partitions."""
        if self._layout.has_sides:  # Two nodes stand on opposite sides, not in a column.
            return
        partition_of = nx.get_node_attributes(self._graph, "side")
        for above, below in pairwise(name for name in self._layout.nodes if name in partition_of):
            if partition_of[above] != partition_of[below]:
                rect = self._nodes[below]
                y = rect.top - 0.3
                start = (rect.left, y)
                end = (rect.right, y)
                self.marks.append(Rule(start, end, self._palette.error, 0.16, is_dashed=True, gid="boundary"))

    def _add_resource(self, name: str) -> Rect:
        """Add the box and the name of a resource, and return its rectangle."""
        layout = self._layout
        rect = layout.resources[name]
        kind = self._find_shown_kind(name)
        style = INSTANCE_STATES[kind] if kind else RESOURCE_STATES["stopped"]
        color = style.get_color(self._palette)
        fill = layout.background
        outline = color
        text_color = color
        if name in self._pale_resources and style.tone == "ok":
            outline = self._faint_color
        elif kind:  # Any other resource that has an instance is filled.
            fill = color
            text_color = layout.background
        tooltip = name if layout.lines[name] != (name,) else ""
        self._add_box(Box(rect, fill, outline, rounding=0.35, gid=f"resource:{name}", tooltip=tooltip), style)
        self._add_name(name, layout.lines[name], Label(rect.x, rect.y, "", text_color, scale=layout.scale))
        return rect

    def _find_shown_kind(self, name: str) -> str:
        """Return the state that colors a resource's box, such as "running" or "failed", or "" if it has no instance.

        A clone gets the state of its healthiest node, and any other resource that of its worst. A lower rank is worse.
        """
        worst_by_node: dict[str, str] = {}
        for node, kind in list_instances(self._graph, name):
            if node not in worst_by_node or RANKS[kind] < RANKS[worst_by_node[node]]:
                worst_by_node[node] = kind
        worst_first = sorted(worst_by_node.values(), key=lambda kind: RANKS[kind])
        if not worst_first:
            return ""
        return worst_first[-1] if self._graph.nodes[name]["cloned"] else worst_first[0]

    def _label_resources(self) -> None:
        """Label the resources that are stopped, unmanaged or no longer configured."""
        names_by_key = defaultdict(list)
        for name in self._resources:
            resource = self._graph.nodes[name]
            instances = list_instances(self._graph, name)
            # A blocked resource is unmanaged too, but its edge already has the more specific label.
            is_blocked = any(kind == "blocked" for _, kind in instances)
            if not instances:
                names_by_key[RESOURCE_STATES["stopped"].message].append(name)
            if resource["orphan"]:
                names_by_key["placement.orphan"].append(name)
            elif not resource["managed"] and not is_blocked:
                names_by_key["placement.unmanaged"].append(name)
        for key, names in names_by_key.items():
            self._label_all(names, translate(key, self._layout.lang))

    def _label_all(self, names: Sequence[str], word: str) -> None:
        """Write a word next to each of the resources or, if one of them has no room, once in the footer."""
        color = self._palette.muted
        labels = [self._place_beside(name, word, color) for name in names]
        if all(labels):
            for label in filter(None, labels):
                self._add(label)
        else:
            # The rank puts this note before those about edges, and "" means that it has no target.
            self._footer_remarks[Phrase(rank=-1, text=word, color=color)] += [(name, "") for name in names]

    def _place_beside(self, name: str, text: str, color: str) -> Label | None:
        """Return a label under a resource or to its right, or None if there is no room."""
        rect = self._resources[name]
        below = Label(rect.x, rect.bottom + 0.6, text, color)
        on_right = Label(rect.right + 0.4, rect.y, text, color, "left")
        for label in (below, on_right):
            if self._is_clear(label.rect):
                return label
        return None

    def _is_routine(self, source: str, target: str) -> bool:
        """Return whether an edge only says that a helper runs on a node, or that a fence device must avoid it."""
        resource = self._graph.nodes[source]
        kinds = self._graph.edges[source, target]["kinds"]
        is_own_target = kinds == ("ban",) and resource["is_fence_device"]
        return source in self._pale_resources and (kinds == ("running",) or is_own_target)

    def _add_routine_instances(self, name: str) -> None:
        """Show where a healthy fence device or ping resource runs, with a short label or else with faint edges."""
        layout = self._layout
        nodes = [node for node, _ in list_instances(self._graph, name) if self._is_routine(name, node)]
        if not nodes:
            return
        # With a column of nodes, prefer the label, because the edges would cross those of other resources.
        if not layout.has_sides and layout.legend:
            label = self._place_beside(name, self._describe_hosts(nodes), self._palette.ok)
            if label:
                instances = ",".join(f"{name}@{node}" for node in nodes)
                self._add(label._replace(gid=f"running:{instances}"))
                return
        for node in nodes:
            if node not in self._nodes:
                continue
            route = self._route_to_node(self._resources[name], self._nodes[node])
            edge = Edge(self._graph, name, node, *route, self._faint_color, 0.08, gid=f"running:{name}@{node}")
            self.marks.insert(0, edge)  # It lies under the other edges.
            self._paths.append((edge, [(edge.start, edge.end)]))

    def _describe_hosts(self, nodes: Sequence[str]) -> str:
        """Return a label that names the only node of a resource, or counts several."""
        layout = self._layout
        if len(nodes) > 1:
            return translate("placement.on_nodes", layout.lang, number=len(nodes))
        return translate("placement.on_node", layout.lang, node=layout.node_names.get(nodes[0], nodes[0]))

    def _share_group(self, one: str, other: str) -> bool:
        """Return whether two resources are members of the same group."""
        group = self._graph.nodes[one]["group"]
        return bool(group) and group == self._graph.nodes[other]["group"]

    def _add_groups(self) -> None:
        """Add a shaded box behind the members of each group."""
        top_to_bottom = sorted(self._resources, key=lambda name: self._resources[name].y)
        for group, members in groupby(top_to_bottom, lambda name: self._graph.nodes[name]["group"]):
            if group:
                self._add_group(group, list(members))

    def _add_group(self, group: str, names: Sequence[str]) -> None:
        """Add the box around the members of a group, and its name if there is room."""
        layout = self._layout
        members = [self._resources[name] for name in names]
        caption_height = layout.caption_heights[names[0]]
        top_padding = caption_height + 0.1
        bottom_padding = 0.3 if caption_height else 0.1
        top = members[0].top - top_padding
        bottom = members[-1].bottom + bottom_padding
        width = max(member.width for member in members)
        rect = Rect(layout.center, (top + bottom) / 2, width + 0.6, bottom - top)
        self.marks.append(Box(rect, layout.group_fill, rounding=0.5, zorder=0.5, gid=f"group:{group}"))
        label = Label(rect.x, top + 0.62, group, self._palette.muted)
        if caption_height and group in layout.captioned_groups and self._is_free(label.rect):
            self._add(label)
        elif group not in self._unnamed_groups:
            self._unnamed_groups.append(group)

    def _add_edges(self, pairs: Iterable[tuple[str, str]]) -> Iterator[tuple[Edge, list[Phrase]]]:
        """Draw the edges between (source, target) pairs, and yield each with the labels that it needs."""
        # Try each target both as a node and as a resource: a remote node has the name of its connection resource.
        for (source, target), to_node in product(pairs, (True, False)):
            data = self._graph.edges[source, target]
            kinds = list_kinds(data, to_node=to_node)
            shown_targets = self._nodes if to_node else self._resources
            if not kinds or source not in self._resources or target not in shown_targets:
                continue
            edge = self._create_edge(source, target, kinds, to_node=to_node)
            self.marks.append(edge)
            # An arc is approximated by straight segments, which labels must avoid.
            fractions = (0, 0.15, 0.35, 0.65, 0.85, 1) if edge.bend else (0, 1)
            points = map(edge.locate, fractions)
            self._paths.append((edge, list(pairwise(points))))
            yield edge, self._layout.list_phrases(source, data, to_node=to_node)

    def _create_edge(self, source: str, target: str, kinds: Sequence[str], *, to_node: bool) -> Edge:
        """Return an edge in the style of the most important of its `kinds`, which are relations such as "ban"."""
        main_kind = min(kinds, key=lambda kind: RANKS[kind])
        tone, width, style = STYLES[main_kind]
        color = getattr(self._palette, tone)
        # Lines get thinner in a crowded plot, except the thick one that marks a promoted instance.
        if main_kind != "promoted":
            width = max(0.1, width * self._layout.thickness)
        if to_node:
            route = self._route_to_node(self._resources[source], self._nodes[target])
        else:
            route = self._route_between_resources(source, target)
        prefix = "running" if "running" in kinds else main_kind
        gid = f"{prefix}:{source}@{target}"
        return Edge(self._graph, source, target, *route, color, width, style, has_arrow=not to_node, gid=gid)

    def _route_to_node(self, start: Rect, end: Rect) -> tuple[Point, Point, float]:
        """Return the start, end and bend of a straight line between the facing sides of two boxes."""
        if end.x < start.x:
            return (start.left, start.y), (end.right, end.y), 0
        return (start.right, start.y), (end.left, end.y), 0

    def _route_between_resources(self, source: str, target: str) -> tuple[Point, Point, float]:
        """Return the start, end and bend of an arrow: straight between neighbors, or else an arc on the right."""
        start = self._resources[source]
        end = self._resources[target]
        points_up = end.y < start.y
        # Of two opposite arrows, the upward one makes way for the other.
        makes_way = points_up and self._graph.has_edge(target, source)
        upper, lower = (target, source) if points_up else (source, target)
        if makes_way or not self._fits_straight_arrow(upper, lower):
            return self._route_arc(start, end, is_wide=makes_way)
        if points_up:
            return (start.x, start.top), (end.x, end.bottom), 0
        return (start.x, start.bottom), (end.x, end.top), 0

    def _fits_straight_arrow(self, upper: str, lower: str) -> bool:
        """Return whether two resources are neighbors with room for an arrow, and no group name is between them."""
        upper_box = self._resources[upper]
        lower_box = self._resources[lower]
        if any(upper_box.y < box.y < lower_box.y for box in self._resources.values()):
            return False
        if self._share_group(upper, lower):
            return True
        gap = lower_box.y - upper_box.y - (upper_box.height + lower_box.height) / 2
        return gap > 0.6 and not self._layout.caption_heights[lower]

    def _route_arc(self, start: Rect, end: Rect, *, is_wide: bool) -> tuple[Point, Point, float]:
        """Return the start, end and bend of an arc between the right sides of two resources."""
        layout = self._layout
        direction = copysign(1, end.y - start.y)  # 1 is downward.
        length = abs(end.y - start.y)
        room = 2.2 if layout.has_sides else layout.right - max(start.right, end.right)
        # A longer arc bulges more, so that it passes around the shorter ones.
        share_of_room = 0.4 + 0.3 * length / layout.height
        bulge = min(room * share_of_room, 0.6 + 0.3 * length)
        if is_wide:
            bulge *= 1.4
        # matplotlib takes the offset of the control point, which is twice the bulge, as a fraction of the length.
        bend = -2 * direction * bulge / length
        inset = 0.3 * direction * min(start.height, end.height)  # The middle of a side belongs to the edges of nodes.
        return (start.right, start.y + inset), (end.right, end.y - inset), bend

    def _is_free(self, rect: Rect) -> bool:
        """Return whether a rectangle is inside the plot, above the footer, and overlaps no box or label."""
        max_y = self._layout.height - self._layout.footer_height - rect.height / 2 + 0.01
        is_inside = rect.is_within_width(self._layout.width) and rect.height / 2 <= rect.y <= max_y
        return is_inside and not any(map(rect.overlaps, self._taken))

    def _is_crossed(self, rect: Rect, own: Edge | None = None) -> bool:
        """Return whether an edge other than `own` passes through a rectangle."""
        paths = (path for edge, path in self._paths if edge is not own)
        return any(rect.is_crossed_by(*segment) for path in paths for segment in path)

    def _is_clear(self, rect: Rect, own: Edge | None = None) -> bool:
        """Return whether a rectangle is free, and no edge other than `own` passes through it."""
        return self._is_free(rect) and not self._is_crossed(rect, own)

    def _label_edge(self, edge: Edge, lines: Sequence[str]) -> bool:
        """Try to put lines of text on an arrow, and return whether there was room."""
        layout = self._layout
        width = max(measure_text(line, SMALL_FONT_SCALE) for line in lines) + 0.2
        rect = self._find_place_on_edge(edge, width, len(lines) * NOTE_HEIGHT)
        if rect is None:
            return False
        # A box in the color of the background hides the edge behind the text.
        is_in_group = not edge.bend and self._share_group(edge.source, edge.target)
        self._add(Box(rect, layout.group_fill if is_in_group else layout.background))
        for row, line in enumerate(lines):
            self.marks.append(Label(rect.x, rect.top + (row + 0.5) * NOTE_HEIGHT, line, edge.color))
        return True

    def _find_place_on_edge(self, edge: Edge, width: float, height: float) -> Rect | None:
        """Return a place for a label that leaves enough of its edge visible and is near no other edge, or None."""
        start_x, start_y = edge.start
        end_x, end_y = edge.end
        dx = abs(end_x - start_x)
        dy = abs(end_y - start_y)
        if width > dx / 2 and height > dy / 2:
            return None
        is_vertical = not dx and not edge.bend
        fractions = (0.45,) if is_vertical else (0.5, 0.4, 0.6, 0.3, 0.7)  # From the middle of the edge outward.
        for fraction in fractions:
            x, y = edge.locate(fraction)
            rect = Rect(x, y, width, height)
            padded = Rect(x, y, width + 0.3, height + 0.3)
            if self._is_free(rect) and not self._is_crossed(padded, edge):
                return rect
        return None

    def _label_arrow(self, edge: Edge, phrases: Sequence[Phrase]) -> None:
        """Put the label of an arrow between resources on the arrow, or else beside it, or else in the footer."""
        layout = self._layout
        lines = [phrase.text for phrase in phrases]
        one_line = join_with_commas(lines, layout.lang)
        if self._label_edge(edge, [one_line]):
            return
        if len(lines) > 1 and self._label_edge(edge, lines):
            return
        x, y = edge.locate(0.5)
        beside = Label(x + 0.3, y, one_line, edge.color, "left")
        if not edge.bend and self._is_clear(beside.rect, edge):
            self._add(beside)
        elif not self._share_group(edge.source, edge.target):  # The box of a group explains its arrows.
            remark = phrases[0]._replace(text=one_line)
            self._footer_remarks[remark].append((edge.source, layout.names[edge.target]))

    def _label_node(self, node: str, edges: Mapping[Edge, Sequence[Phrase]]) -> None:
        """Write the states of a node under it, followed by the phrases of its edges."""
        states = self._list_states(node)
        edges_by_phrase: dict[Phrase, list[Edge]] = defaultdict(list)
        for edge in sorted(edges, key=lambda edge: edge.start[1]):  # From top to bottom.
            for phrase in edges[edge]:
                edges_by_phrase[phrase].append(edge)
        if not (states or edges_by_phrase):
            return
        rect = self._nodes[node]
        top = rect.bottom + 0.1
        max_lines = max(0, int((self._layout.note_bottoms[node] - top) / NOTE_HEIGHT + 0.01))
        lines = self._wrap_states(node, states, max_lines)
        if not max_lines:
            lines = []
            for state in states:
                self._footer_states[state].append(self._layout.node_names[node])

        lines += self._place_phrases(node, edges_by_phrase, max_lines - len(lines))
        self._add_node_lines(rect, top, lines[:max_lines])

    def _place_phrases(
        self, node: str, edges_by_phrase: Mapping[Phrase, list[Edge]], max_lines: int
    ) -> list[_NodeLine]:
        """Put each phrase under the node, or else in the footer. Return the lines to write under the node."""
        lines: list[_NodeLine] = []
        previous_names: list[str] = []
        for phrase, edges in sorted(edges_by_phrase.items()):
            names = [edge.source for edge in edges]
            # A note about the same resources as the one above it does not repeat their names.
            subjects = [""] if names == previous_names else self._layout.list_subjects(names)
            note = self._fit_note(subjects, phrase.text, max_lines - len(lines))
            if note:
                lines += [_NodeLine(line, phrase.color, "label") for line in note]
                previous_names = names
            else:
                self._footer_remarks[phrase] += [(name, self._layout.node_names[node]) for name in names]
        return lines

    def _fit_note(self, subjects: Sequence[str], text: str, max_lines: int) -> list[str] | None:
        """Return the lines of the first form of a note that fits: wrapped, or else as one long line."""
        fitting = [each for each in subjects if all(map(self._layout.fits_under_node, wrap_text(f"{each}:", 0)))]
        wrapped = [self._layout.wrap_note(subject, text) for subject in fitting]
        joined = [" ".join(lines) for lines in wrapped]
        single_lines = [[line] for line in joined if self._layout.fits_under_node(line)]
        return next((lines for lines in wrapped + single_lines if len(lines) <= max_lines), None)

    def _list_states(self, name: str) -> list[tuple[str, str]]:
        """Return the text and color of each state of a node that is neither "online" nor in the footer."""
        layout = self._layout
        node = self._graph.nodes[name]
        # "inquorate" hides a state such as "standby". List that state, and treat quorum separately.
        shown = node["shown_state"]
        states = [node["state"]] if shown == "inquorate" else [shown]
        if node["quorate"] is False and not self._inquorate_note:
            states.append("inquorate")
        styles = [NODE_STATES[state] for state in states if state != "online"]
        notes = [(style.format_word(layout.lang), style.get_color(self._palette)) for style in styles]
        partition_letter = node.get("side")
        if partition_letter and not layout.has_badges:
            notes.append((translate("placement.partition", layout.lang, side=partition_letter), self._palette.muted))
        return notes

    def _format_inquorate_note(self) -> FooterNote | None:
        """Return one note for all partitions without quorum, unless each of them is a single node."""
        # The partition letter of each node without quorum. It is "" if the cluster is not split.
        sides = [node.get("side", "") for node in self._graph.nodes.values() if node.get("quorate") is False]
        letters = sorted(set(sides))
        if len(letters) == len(sides):  # No two of the nodes are in the same partition.
            return None
        style = NODE_STATES["inquorate"]
        text = style.format_word(self._layout.lang)
        subject = join_with_commas(letters, self._layout.lang)
        if subject:
            text = f"{subject}: {text}"
        return FooterNote([text], style.get_color(self._palette), "inquorate")

    def _wrap_states(self, node: str, states: Sequence[tuple[str, str]], capacity: int) -> list[_NodeLine]:
        """Return the lines for the (text, color) states of a node, joined into one if they exceed `capacity`."""
        gid = f"note:{node}"
        lines: list[_NodeLine] = []
        for text, color in states:
            lines += [_NodeLine(line, color, gid) for line in self._layout.wrap_state(text)]
        if states and len(lines) > capacity:
            joined = join_with_commas((text for text, _ in states), self._layout.lang)
            return [lines[0]._replace(text=joined)]
        return lines

    def _add_node_lines(self, rect: Rect, top: float, lines: Sequence[_NodeLine]) -> None:
        """Write lines from `top` downward, aligned with the outer side of a node's box."""
        layout = self._layout
        if rect.x < layout.center:
            x, align = rect.left, "left"
        else:
            x, align = rect.right, "right"
        for row, (text, color, gid) in enumerate(lines):
            y = top + (row + 0.5) * NOTE_HEIGHT
            label = Label(x, y, text, color, align, gid=gid)
            self._node_lines.append(label)
            self._add(label)

    def _shade_node_lines(self) -> None:
        """Put a translucent box behind each line under a node that an edge crosses, to keep it legible."""
        crossed = (label for label in self._node_lines if self._is_crossed(label.rect))
        self.marks += [Box(label.rect, self._layout.background + "bb") for label in crossed]

    def _add_footer(self, *, has_key: bool) -> None:
        """Write the notes that found no other place, and the keys."""
        layout = self._layout
        notes = self._list_footer_notes()
        keys = self._list_keys(has_key=has_key and all(note.gid == "omitted" for note in notes))
        if count_lines(layout, notes) > layout.footer_lines:
            notes = self._lift_note(notes)
        self.missing_lines = max(0, count_lines(layout, notes) - layout.footer_lines)
        self.marks += list_footer_marks(layout, notes, keys)

    def _lift_note(self, notes: Sequence[FooterNote]) -> list[FooterNote]:
        """Write the longest note that has room in the line above the footer, and return the others."""
        layout = self._layout
        y = layout.height - layout.footer_height - LINE_HEIGHT / 2 - 0.05
        for note in sorted(notes, key=lambda note: -len(note.forms[0])):
            label = Label(layout.left, y, note.forms[0], note.color, "left", gid=note.gid)
            if self._is_clear(label.rect):
                self._add(label)
                return [other for other in notes if other is not note]
        return list(notes)

    def _list_footer_notes(self) -> list[FooterNote]:
        """Return the notes about quorum, hidden boxes, and the states and labels that did not fit."""
        layout = self._layout
        omitted = {
            noun: FooterNote(
                [translate(f"placement.more_{noun}", layout.lang, count=count)], self._palette.muted, "omitted"
            )
            for noun, count in layout.omitted.items()
            if count
        }
        notes = [self._inquorate_note] if self._inquorate_note else []
        notes += [note for noun, note in omitted.items() if noun != "devices"]
        for (text, color), nodes in self._footer_states.items():
            notes.append(FooterNote([f"{join_with_commas(nodes, layout.lang)}: {text}"], color, "state"))
        notes += [self._format_remark(phrase, pairs) for phrase, pairs in sorted(self._footer_remarks.items())]
        return notes + [note for noun, note in omitted.items() if noun == "devices"]

    def _list_keys(self, *, has_key: bool) -> list[FooterNote]:
        """Return the keys of the partitions' letters or else the line of a running instance, and of unnamed groups."""
        layout = self._layout
        muted = self._palette.muted
        keys = []
        letters = sorted(set(nx.get_node_attributes(self._graph, "side").values()))
        if letters and layout.has_badges and layout.legend:
            text = translate("placement.partitions", layout.lang, sides=" | ".join(letters))
            keys.append(FooterNote([text], muted, "key"))
        elif has_key:
            keys.append(FooterNote([f"— {translate('placement.edge.running', layout.lang)}"], self._palette.ok, "key"))
        if self._unnamed_groups and layout.legend:
            count = len(self._unnamed_groups)
            names = join_with_commas(self._unnamed_groups, layout.lang)
            named = translate("placement.shaded_groups", layout.lang, count=count, names=names)
            keys.append(FooterNote([named, translate("placement.shaded", layout.lang, count=count)], muted, "key"))
        return keys

    def _format_remark(self, phrase: Phrase, pairs: Sequence[tuple[str, str]]) -> FooterNote:
        """Return the footer note for a label that did not fit, such as "web → node1: prefers +50".

        `pairs` are (resource, target) names. The target is "" if the label is about the resource alone.
        """
        layout = self._layout
        resources = list(dict.fromkeys(name for name, _ in pairs))
        subjects = layout.list_subjects(resources)
        _, first_target = pairs[0]
        if first_target:
            arrows = join_with_commas([f"{layout.names[name]} → {target}" for name, target in pairs], layout.lang)
            kind = list(STYLES)[phrase.rank]  # A rank is a position in STYLES.
            if kind in RESOURCE_KINDS:  # A colocation or an ordering names both resources or neither.
                subjects = [arrows, translate("placement.arrows", layout.lang, count=len(pairs))]
            else:  # The short forms leave it to the edges to show which nodes are meant.
                subjects = [arrows, *subjects]
        return FooterNote([f"{subject}: {phrase.text}" for subject in subjects], phrase.color, "label")
