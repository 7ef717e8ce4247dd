"""The boxes, edges, and labels of one moment of a placement plot.

A label lies on its own edge if it touches no other. Otherwise, it becomes a note that names its resource, either under
the node or in the last line of the plot.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby, pairwise, product
from math import copysign
from operator import itemgetter
from typing import NamedTuple

import networkx as nx

from hasim.i18n import translate
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    measure_text,
    mix_colors,
    shorten_text,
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
from hasim.plotting._placement_layout import (
    BADGE_WIDTH,
    FOOTER_HEIGHT,
    INSTANCE_STATES,
    NOTE_HEIGHT,
    NOTE_WIDTH,
    RANKS,
    STATE_WIDTH,
    STYLES,
    GraphLayout,
    Phrase,
    PlacementGraph,
    list_instances,
    list_nodes,
    list_resources,
    wrap_text,
)
from hasim.plotting._sugiyama import Point
from hasim.views.placement import RESOURCE_KINDS
from hasim.views.states import NODE_STATES, RESOURCE_STATES, StateStyle


class _NodeLine(NamedTuple):
    """A line of text under a node."""

    text: str
    color: str
    gid: str


class _FooterNote(NamedTuple):
    """A note in the footer. Its `forms` are ordered from long to short."""

    forms: list[str]
    color: str
    gid: str


class Drawing:
    """The marks of one graph. Helper resources recede, except the `selected` one."""

    def __init__(self, layout: GraphLayout, graph: PlacementGraph, selected: str) -> None:
        self.marks: list[Mark] = []
        self._layout, self._graph, self._palette = layout, graph, layout.palette
        self._faint_color = mix_colors(layout.palette.ok, layout.background, 0.45)
        self._inquorate_note = self._format_inquorate_note()
        helpers = (name for name in list_resources(graph) if graph.nodes[name]["is_helper"])
        self._receding = {name for name in helpers if selected not in (name, *graph.nodes[name]["parents"])}
        self._taken: list[Rect] = []
        self._paths: list[tuple[Edge, list[tuple[Point, Point]]]] = []
        # The notes of the footer, each with the resources that it describes and the names of their targets.
        self._remarks: dict[Phrase, list[tuple[str, str]]] = defaultdict(list)
        self._nodes = {name: self._add_node(name) for name in list_nodes(graph) if name in layout.nodes}
        self._resources = {name: self._add_resource(name) for name in list_resources(graph) if name in layout.resources}
        self._add_groups()
        self._add_boundaries()
        edges = dict(self._add_edges(pair for pair in graph.edges if not self._is_routine(*pair)))
        self._label_resources()
        for name in self._resources:
            self._add_routine_instances(name)
        self._label_edges(edges)
        if not self._resources:
            self._add(Label(layout.center, 1, translate("placement.empty", layout.lang), self._palette.muted))
        self._add_footer(has_key=layout.legend and any(edge.gid.startswith("running") for edge in edges))

    def _label_edges(self, edges: Mapping[Edge, list[Phrase]]) -> None:
        to_nodes = [(edge, phrases) for edge, phrases in edges.items() if not edge.has_arrow]
        for node in self._nodes:
            self._label_node(node, {edge: phrases for edge, phrases in to_nodes if edge.target == node})
        for edge in sorted((edge for edge in edges if edge.has_arrow and edges[edge]), key=edges.__getitem__):
            self._label_arrow(edge, edges[edge])

    def _add(self, mark: Label | Box) -> None:
        self.marks.append(mark)
        self._taken.append(mark.rect)

    def _add_box(self, box: Box, style: StateStyle) -> None:
        self.marks += list_state_marks(box, style)
        self._taken.append(box.rect)

    def _add_node(self, name: str) -> Rect:
        layout, node, rect = self._layout, self._graph.nodes[name], self._layout.nodes[name]
        gid = f"node:{name}={'fencing' if node['fencing'] else node['state']}"
        style = NODE_STATES[node["shown_state"]]
        fill = layout.background if style.tone == "ok" else layout.pale_fills[style.tone]
        self._add_box(Box(rect, fill, style.get_color(self._palette), gid=gid), style)
        x = rect.x
        if not layout.has_sides:  # The name leaves room for the letter of a partition, so that it never moves.
            x += BADGE_WIDTH / 2
            if side := node.get("side"):
                self.marks.append(Label(rect.x - rect.width / 2 + 0.7, rect.y, side, gid=f"partition:{name}"))
        self.marks.append(VertexLabel(self._graph, name, Label(x, rect.y, layout.node_names[name], scale=1, bold=True)))
        return rect

    def _add_boundaries(self) -> None:
        """Draw a line between the neighbors in a column of nodes that are in different partitions."""
        sides = nx.get_node_attributes(self._graph, "side") if not self._layout.has_sides else {}
        for above, below in pairwise(name for name in self._layout.nodes if name in sides):
            if sides[above] != sides[below]:
                rect = self._nodes[below]
                y = rect.y - rect.height / 2 - 0.3
                start, end = (rect.x - rect.width / 2, y), (rect.x + rect.width / 2, y)
                self.marks.append(Rule(start, end, self._palette.error, 0.16, is_dashed=True, gid="boundary"))

    def _add_resource(self, name: str) -> Rect:
        """Add a resource in the state of its instances. That of a clone is the best one, and otherwise the worst."""
        layout, resource, rect = self._layout, self._graph.nodes[name], self._layout.resources[name]
        by_node = groupby(list_instances(self._graph, name), itemgetter(0))
        kinds = sorted(
            (min((kind for _, kind in each), key=RANKS.__getitem__) for _, each in by_node), key=RANKS.__getitem__
        )
        style = INSTANCE_STATES[kinds[-1 if resource["cloned"] else 0]] if kinds else RESOURCE_STATES["stopped"]
        color = style.get_color(self._palette)
        if not kinds:
            box, ink = Box(rect, layout.background, color), color
        elif name in self._receding and style.tone == "ok":
            box, ink = Box(rect, layout.background, self._faint_color), color
        else:
            box, ink = Box(rect, color, color), layout.background
        self._add_box(box._replace(rounding=0.35, gid=f"resource:{name}"), style)
        label = Label(rect.x, rect.y, layout.names[name], ink, scale=layout.scale)
        self.marks.append(VertexLabel(self._graph, name, label))
        return rect

    def _label_resources(self) -> None:
        """Say which resources are stopped, unmanaged or no longer configured: next to all of them, or in the footer."""
        names_by_key = defaultdict(list)
        for name in self._resources:
            resource, instances = self._graph.nodes[name], list_instances(self._graph, name)
            if not instances:
                names_by_key[RESOURCE_STATES["stopped"].message].append(name)
            if resource["orphan"]:
                names_by_key["placement.orphan"].append(name)
            elif not resource["managed"] and not any(kind == "blocked" for _, kind in instances):
                names_by_key["placement.unmanaged"].append(name)
        for key, names in names_by_key.items():
            word, color = translate(key, self._layout.lang), self._palette.muted
            labels = [label for name in names if (label := self._place_beside(name, word, color))]
            if len(labels) < len(names):
                self._remarks[Phrase(-1, word, color)] += [(name, "") for name in names]
                continue
            for label in labels:
                self._add(label)

    def _place_beside(self, name: str, text: str, color: str) -> Label | None:
        """Return a label under a resource or to its right, or None if there is no room."""
        x, y, width, height = self._resources[name]
        labels = Label(x, y + height / 2 + 0.6, text, color), Label(x + width / 2 + 0.4, y, text, color, "left")
        return next((each for each in labels if self._is_free(each.rect) and not self._is_crossed(each.rect)), None)

    def _is_routine(self, source: str, target: str) -> bool:
        """Return whether an edge only says that a helper runs on a node, or that a fence device must avoid it."""
        resource, kinds = self._graph.nodes[source], self._graph.edges[source, target]["kinds"]
        is_own_target = kinds == ("ban",) and resource["is_fence_device"]
        return source in self._receding and (kinds == ("running",) or is_own_target)

    def _add_routine_instances(self, name: str) -> None:
        """Show where a helper simply runs. A label replaces the edges that would cross those of other resources."""
        layout = self._layout
        nodes = [node for node, _ in list_instances(self._graph, name) if self._is_routine(name, node)]
        if not nodes:
            return
        if not layout.has_sides and layout.legend:
            if len(nodes) > 1:
                text = translate("placement.on_nodes", layout.lang, number=len(nodes))
            else:
                text = translate("placement.on_node", layout.lang, node=layout.node_names.get(nodes[0], nodes[0]))
            gid = f"running:{','.join(f'{name}@{node}' for node in nodes)}"
            if label := self._place_beside(name, text, self._palette.ok):
                self._add(label._replace(gid=gid))
                return
        for node in filter(self._nodes.__contains__, nodes):
            route = self._route_to_node(self._resources[name], self._nodes[node])
            edge = Edge(self._graph, name, node, *route, self._faint_color, 0.08, gid=f"running:{name}@{node}")
            self.marks.insert(0, edge)  # It lies under the other edges.
            self._paths.append((edge, [(edge.start, edge.end)]))

    def _add_groups(self) -> None:
        layout, ordered = self._layout, sorted(self._resources, key=lambda name: self._resources[name].y)
        for group, members in groupby(ordered, lambda name: self._graph.nodes[name]["group"]):
            if not group:
                continue
            rects, padding = [self._resources[name] for name in members], 0.3 if layout.caption else 0.1
            top = rects[0].y - rects[0].height / 2 - (layout.caption + 0.1 if layout.caption else padding)
            bottom, width = rects[-1].y + rects[-1].height / 2 + padding, max(rect.width for rect in rects)
            rect = Rect(layout.center, (top + bottom) / 2, width + 0.6, bottom - top)
            self.marks.append(Box(rect, layout.group_fill, rounding=0.5, zorder=0.5, gid=f"group:{group}"))
            label = Label(rect.x, top + 0.62, shorten_text(group, width + 2, SMALL_FONT_SCALE), self._palette.muted)
            if layout.caption and self._is_free(label.rect):
                self._add(label)

    def _add_edges(self, pairs: Iterable[tuple[str, str]]) -> Iterator[tuple[Edge, list[Phrase]]]:
        """Add the edges, and yield each with its phrases."""
        # A remote node and its connection share a vertex but have two boxes, so the kinds decide which one is meant.
        for (source, target), to_node in product(pairs, (True, False)):
            data = self._graph.edges[source, target]
            kinds = [kind for kind in data["kinds"] if (kind in RESOURCE_KINDS) != to_node]
            start, end = self._resources.get(source), (self._nodes if to_node else self._resources).get(target)
            if not (kinds and start and end):
                continue
            kind = min(kinds, key=RANKS.__getitem__)
            tone, width, style = STYLES[kind]
            gid = f"{'running' if 'running' in kinds else kind}:{source}@{target}"
            route = self._route_to_node(start, end) if to_node else self._route_between_resources(source, target)
            color = getattr(self._palette, tone)
            width = max(0.1, width * self._layout.thickness) if kind != "promoted" else width
            edge = Edge(self._graph, source, target, *route, color, width, style, has_arrow=not to_node, gid=gid)
            self.marks.append(edge)
            points = map(edge.locate, (0, 0.15, 0.35, 0.65, 0.85, 1) if edge.bend else (0, 1))
            self._paths.append((edge, list(pairwise(points))))
            yield edge, self._layout.list_phrases(source, data, to_node=to_node)

    def _route_to_node(self, start: Rect, end: Rect) -> tuple[Point, Point, float]:
        side = copysign(0.5, end.x - start.x)
        return (start.x + side * start.width, start.y), (end.x - side * end.width, end.y), 0

    def _route_between_resources(self, source: str, target: str) -> tuple[Point, Point, float]:
        """Join neighbors with a straight arrow, and others with an arc on the right."""
        start, end = self._resources[source], self._resources[target]
        down, length = copysign(1, end.y - start.y), abs(end.y - start.y)
        is_adjacent = not any((rect.y - start.y) * (rect.y - end.y) < 0 for rect in self._resources.values())
        is_mutual = down < 0 and self._graph.has_edge(target, source)
        groups = [self._layout.groups[name] for name in (source, target)][:: int(down)]
        has_caption = self._layout.caption and groups[1] and groups[0] != groups[1]
        has_room = length - (start.height + end.height) / 2 > 0.6 or (groups[0] and groups[0] == groups[1])
        if is_adjacent and has_room and not (is_mutual or has_caption):
            return (start.x, start.y + down * start.height / 2), (end.x, end.y - down * end.height / 2), 0
        right = start.x + max(start.width, end.width) / 2
        room = 2.2 if self._layout.has_sides else self._layout.right - right
        bulge = min(room * (0.4 + 0.3 * length / self._layout.height), 0.6 + 0.3 * length) * (1.4 if is_mutual else 1)
        inset = 0.3 * down * min(start.height, end.height)  # The middle of a side belongs to the edges of nodes.
        first, last = (start.x + start.width / 2, start.y + inset), (end.x + end.width / 2, end.y - inset)
        return first, last, -2 * down * bulge / length

    def _is_free(self, rect: Rect) -> bool:
        x, y, width, height = rect
        is_inside = abs(2 * x - self._layout.width) + width <= self._layout.width + 0.3
        is_inside = is_inside and height / 2 <= y <= self._layout.height - FOOTER_HEIGHT - height / 2 + 0.01
        return is_inside and not any(map(rect.overlaps, self._taken))

    def _is_crossed(self, rect: Rect, own: Edge | None = None) -> bool:
        paths = (path for edge, path in self._paths if edge is not own)
        return any(rect.is_crossed_by(*segment) for path in paths for segment in path)

    def _label_edge(self, edge: Edge, lines: Sequence[str]) -> bool:
        """Put a label on an edge, if enough of the edge stays visible and no other edge comes near the label."""
        layout, (dx, dy) = self._layout, (abs(end - start) for start, end in zip(edge.start, edge.end, strict=True))
        width, height = max(measure_text(line, SMALL_FONT_SCALE) for line in lines) + 0.2, len(lines) * NOTE_HEIGHT
        share = 0.5 if edge.has_arrow else 0.4
        if width > share * dx and height > share * dy:
            return False
        is_vertical = not dx and not edge.bend
        fractions = (0.45,) if is_vertical else (0.5, 0.4, 0.6, 0.3, 0.7)
        for fraction in fractions:
            x, y, _, _ = rect = Rect(*edge.locate(fraction), width, height)
            margin = Rect(x, y, width + 0.3, height + 0.3)
            if not edge.has_arrow and any(map(rect.overlaps, layout.columns)):
                continue
            if self._is_free(rect) and not self._is_crossed(margin, edge):
                group = layout.groups[edge.source]
                is_in_group = edge.has_arrow and not edge.bend and group and group == layout.groups[edge.target]
                self._add(Box(rect, layout.group_fill if is_in_group else layout.background))
                for row, line in enumerate(lines):
                    self.marks.append(Label(x, y - height / 2 + (row + 0.5) * NOTE_HEIGHT, line, edge.color))
                return True
        return False

    def _label_arrow(self, edge: Edge, phrases: Sequence[Phrase]) -> None:
        """Label an arrow between resources. A short one has its label beside it, between the two boxes."""
        layout, lines = self._layout, [phrase.text for phrase in phrases]
        text = translate("list.separator", layout.lang).join(lines)
        if self._label_edge(edge, [text]) or (len(lines) > 1 and self._label_edge(edge, lines)):
            return
        x, y = edge.locate(0.5)
        label, group = Label(x + 0.3, y, text, edge.color, "left"), layout.groups[edge.source]
        if not edge.bend and self._is_free(label.rect) and not self._is_crossed(label.rect, edge):
            self._add(label)
        elif not group or group != layout.groups[edge.target]:  # The box of a group explains its arrows.
            self._remarks[phrases[0]._replace(text=text)].append((edge.source, layout.names[edge.target]))

    def _label_node(self, node: str, edges: Mapping[Edge, Sequence[Phrase]]) -> None:
        """Write the states of a node under it, followed by the phrases that do not fit on their edges."""
        layout, rect, states = self._layout, self._nodes[node], self._list_states(node)
        notes: dict[Phrase, list[Edge]] = defaultdict(list)
        for edge in sorted(edges, key=lambda edge: edge.start[1]):
            for phrase in edges[edge]:
                notes[phrase].append(edge)
        if not (states or notes):
            return
        top = rect.y + rect.height / 2 + 0.1
        capacity = int((layout.floors[node] - top) / NOTE_HEIGHT + 0.01)
        lines = self._wrap_states(node, states, capacity)
        # No label on an edge may take the room that the notes might need.
        height = min(capacity, len(lines) + 2 * len(notes)) * NOTE_HEIGHT
        self._taken.append(reserved := Rect(rect.x, top + height / 2, 2 * NOTE_WIDTH - rect.width, height))
        above: list[str] = []
        for phrase, its_edges in sorted(notes.items()):
            names = [edge.source for edge in its_edges]
            if len(names) == 1 and self._label_own_edge(its_edges[0], phrase):
                continue
            subjects = [""] if names == above else layout.list_subjects(names)
            forms = [layout.wrap_note(subject, phrase.text) for subject in subjects]
            forms += [[line] for form in forms if layout.fits_under_node(line := " ".join(form))]
            if form := next((form for form in forms if len(lines) + len(form) <= capacity), None):
                lines += [_NodeLine(line, phrase.color, "label") for line in form]
                above = names
            else:
                self._remarks[phrase] += [(name, layout.node_names[node]) for name in names]
        self._taken.remove(reserved)
        self._add_node_lines(rect, top, lines[:capacity])

    def _list_states(self, name: str) -> list[tuple[str, str]]:
        """Return the text and color of each state of a node that is neither "online" nor in the footer."""
        layout, node = self._layout, self._graph.nodes[name]
        shown = node["shown_state"]
        states = [node["state"]] if shown == "inquorate" else [shown]
        if node["quorate"] is False and not self._inquorate_note:
            states.append("inquorate")
        styles = [NODE_STATES[state] for state in states if state != "online"]
        notes = [(style.format_word(layout.lang), style.get_color(self._palette)) for style in styles]
        if layout.has_sides and (side := node.get("side")):  # In a column of nodes, a letter takes less room.
            notes.append((translate("placement.partition", layout.lang, side=side), self._palette.muted))
        return notes

    def _format_inquorate_note(self) -> _FooterNote | None:
        """Return one note for all partitions without quorum, unless each of them is a single node."""
        sides = [node.get("side", "") for node in self._graph.nodes.values() if node.get("quorate") is False]
        if len(set(sides)) == len(sides):
            return None
        lang, style = self._layout.lang, NODE_STATES["inquorate"]
        letters = translate("list.separator", lang).join(sorted(set(sides)))
        text = f"{letters}: {style.format_word(lang)}" if letters else style.format_word(lang)
        return _FooterNote([text], style.get_color(self._palette), "inquorate")

    def _wrap_states(self, node: str, states: Sequence[tuple[str, str]], capacity: int) -> list[_NodeLine]:
        """Return the lines for the (text, color) states of a node, joined into one if they exceed `capacity`."""
        gid = f"note:{node}"
        lines = [_NodeLine(line, color, gid) for text, color in states for line in wrap_text(text, STATE_WIDTH)]
        if states and len(lines) > capacity:
            joined = translate("list.separator", self._layout.lang).join(text for text, _ in states)
            return [lines[0]._replace(text=joined)]
        return lines

    def _label_own_edge(self, edge: Edge, phrase: Phrase) -> bool:
        """Try to put a phrase on the edge from a resource to a node, and return whether that worked."""
        # A label must match the line on which it lies, so it needs an edge that says nothing else.
        kinds = set(self._graph.edges[edge.source, edge.target]["kinds"]) - {"running"}
        return len(kinds) == 1 and phrase.color == edge.color and self._label_edge(edge, [phrase.text])

    def _add_node_lines(self, rect: Rect, top: float, lines: Sequence[_NodeLine]) -> None:
        """Write lines from `top` downward, aligned with the outer side of a node's box."""
        layout = self._layout
        side = copysign(0.5, rect.x - layout.center)
        align = "left" if side < 0 else "right"
        for row, (text, color, gid) in enumerate(lines):
            y = top + (row + 0.5) * NOTE_HEIGHT
            label = Label(rect.x + side * rect.width, y, text, color, align, gid=gid)
            if self._is_crossed(label.rect):
                self.marks.append(Box(label.rect, layout.background + "bb"))
            self._add(label)

    def _add_footer(self, *, has_key: bool) -> None:
        """Write what was left out and the notes that have no other place, from the last line up into free space."""
        layout = self._layout
        notes = self._list_footer_notes(has_key=has_key)
        x, y = layout.left, layout.height - FOOTER_HEIGHT / 2
        for index, (forms, color, gid) in enumerate(notes):
            room = layout.right - x
            if index + 1 < len(notes):
                room -= 2.2  # Leave room to count the notes that do not fit.
            labels = [Label(x, y, form, color, "left", gid=gid) for form in forms]
            longest = labels[0]
            label = next((label for label in labels if label.rect.width <= room + 0.2), None)
            above = longest._replace(x=layout.left, y=y - LINE_HEIGHT - 0.1)
            if label is not longest and self._is_free(above.rect) and not self._is_crossed(above.rect):
                self._add(above)
                continue
            if label is None and gid == "omitted":  # Any other note could lose a word such as "not".
                label = longest._replace(text=shorten_text(forms[-1], room, SMALL_FONT_SCALE))
            if label is None:
                self._add(Label(x, y, f"(+{len(notes) - index})", self._palette.muted, "left", gid="omitted"))
                break
            self._add(label)
            x += label.rect.width + 0.5

    def _list_footer_notes(self, *, has_key: bool) -> list[_FooterNote]:
        """Return the counts of what was left out and the remarks or, if there are neither, a key."""
        layout, muted = self._layout, self._palette.muted
        notes = [self._inquorate_note] if self._inquorate_note else []
        omitted = [translate(f"placement.more_{key}", layout.lang, count=n) for key, n in layout.omitted.items() if n]
        if omitted:
            notes.append(_FooterNote([translate("list.separator", layout.lang).join(omitted)], muted, "omitted"))
        notes += [self._format_remark(phrase, pairs) for phrase, pairs in sorted(self._remarks.items())]
        if notes:
            return notes
        letters = sorted(set(nx.get_node_attributes(self._graph, "side").values()))
        if letters and not layout.has_sides and layout.legend:
            key = translate("placement.partitions", layout.lang, sides=" | ".join(letters))
            return [_FooterNote([key], muted, "key")]
        if has_key:
            return [_FooterNote([f"— {translate('placement.edge.running', layout.lang)}"], self._palette.ok, "key")]
        return []

    def _format_remark(self, phrase: Phrase, pairs: Sequence[tuple[str, str]]) -> _FooterNote:
        """Return the note that says `phrase` about pairs of a resource and its target, which may be ""."""
        layout = self._layout
        subjects = layout.list_subjects(list(dict.fromkeys(name for name, _ in pairs)))
        _, first_target = pairs[0]
        if first_target:
            separator = translate("list.separator", layout.lang)
            arrows = separator.join(f"{layout.names[name]} → {target}" for name, target in pairs)
            if list(STYLES)[phrase.rank] in RESOURCE_KINDS:
                subjects = [arrows]
            else:  # The short forms leave it to the edges to show which nodes are meant.
                subjects = [arrows, *subjects]
        return _FooterNote([f"{subject}: {phrase.text}" for subject in subjects], phrase.color, "label")
