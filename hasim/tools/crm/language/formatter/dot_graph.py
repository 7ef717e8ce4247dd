"""A configuration as a graph for Graphviz: nodes on top, resources below, order and location constraints as edges.

Shapes, names and colours are those of ``crm configure graph`` of crmsh 4.4.1.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import pairwise, product

from hasim.cib import Element
from hasim.tools.crm.language.formatter import clauses
from hasim.tools.crm.language.formatter.configuration import sort_for_display
from hasim.tools.crm.language.object_index import CibObject, ObjectIndex
from hasim.tools.crm.language.object_kinds import CHILD_TAGS, CLONE_TAGS

_FALSE = ("no", "false", "off", "0")
_ALWAYS = {"fontname": "Helvetica", "fontsize": "11"}
_STYLES: dict[str, dict[str, str]] = {
    "node": {"style": "bold", "shape": "box", "color": "#7ac142"},
    "primitive": {"fillcolor": "#e4e5e6", "color": "#b9b9b9", "shape": "box", "style": "rounded,filled"},
    "rsc_template": {"fillcolor": "#ffd457", "color": "#b9b9b9", "shape": "box", "style": "rounded,filled,dashed"},
    "class:stonith": {"shape": "box", "style": "dashed"},
    "location": {"style": "dashed", "dir": "none"},
    "clone": {"color": "#ec008c"},
    "ms": {"color": "#f8981d"},
    "group": {
        "color": "#00aeef",
        "group": "#00aeef",
        "labelloc": "b",
        "labeljust": "r",
        "labelfontsize": "12",
    },
    "optional_set": {"style": "dotted"},
    "template:edge": {"color": "#b9b9b9", "style": "dotted", "arrowtail": "open", "dir": "back"},
}


class MissingTemplateError(Exception):
    """The template of a primitive does not exist, so it cannot be drawn."""


def _format_name(text: str) -> str:
    return text.replace("-", "_").replace(".", "_")


def _quote(name: str) -> str:
    return f'"{name}"' if re.match("[0-9_]", name) else name


def _format_attributes(attributes: dict[str, str]) -> str:
    return ",".join(f'{name}="{value}"' for name, value in attributes.items())


class DotGraph:
    """A graph, or a box (subgraph) in it, that is written in the DOT language."""

    def __init__(self, head: str) -> None:
        self.head = head
        self.graph: dict[str, str] = {}
        self.boxes: list[DotGraph] = []
        self.edges: list[tuple[list[str], dict[str, str]]] = []
        self.looks: dict[str, dict[str, str]] = {}
        self.ranks: dict[str, int] = {}
        self.top: list[str] = []
        self.unranked: list[str] = []

    def add_node(self, name: str, looks: dict[str, str], *, top: bool = False, unranked: bool = False) -> None:
        """Add a node; `top` nodes are kept above all others."""
        node_name = _format_name(name)
        if top:
            self.top.append(node_name)
        else:
            self.ranks.setdefault(node_name, 0)
        if unranked:
            self.unranked.append(node_name)
        self.looks.setdefault(node_name, {}).update(looks)

    def add_edge(self, names: Sequence[str | None], looks: dict[str, str] | None = None) -> dict[str, str]:
        """Add an edge through these nodes; returns its attributes, which the caller may extend."""
        endpoints = [_format_name(name) for name in names if name is not None]
        for place, name in enumerate(endpoints):
            if place and name not in self.top:
                self.ranks[name] = place
        attributes = dict(looks or {})
        self.edges.append((endpoints, attributes))
        return attributes

    def add_subgraph(self, members: Sequence[str], name: str) -> tuple[DotGraph, dict[str, str]]:
        """Add a box around nodes; returns it and the attributes of the edge that joins its members."""
        drawing = DotGraph(f"subgraph {_format_name(name)} {{")
        looks = drawing.add_edge(members)
        self.boxes.append(drawing)
        return drawing, looks

    def to_lines(self) -> list[str]:
        """Return the lines of the DOT text."""
        lines = [self.head, *(f'\t{name}="{value}";' for name, value in self.graph.items())]
        for box in self.boxes:
            lines.append("\t" + "\n\t".join(box.to_lines()))
        for names, looks in self.edges:
            lines.append(f"\t{' -> '.join(map(_quote, names))} [{_format_attributes(looks)}];")
        lines += [f"\t{_quote(name)} [{_format_attributes(looks)}];" for name, looks in self.looks.items()]
        for top in self.top:  # keep the cluster's nodes above all others of rank 0
            for name, rank in self.ranks.items():
                if rank == 0:
                    more = ',constraint="false"' if name in self.unranked else ""
                    lines.append(f'\t{_quote(top)} -> {_quote(name)} [style="invis"{more}];')
        return [*lines, "}"]


class _GraphBuilder:
    """Adds the objects of a configuration to a drawing."""

    def __init__(self, inventory: ObjectIndex) -> None:
        self.inventory = inventory
        self.drawing = DotGraph("digraph G {\n")
        self.drawing.graph = {**_ALWAYS, "compound": "true"}

    def build(self) -> None:
        for item in sort_for_display(self.inventory.items):
            keyword = item.kind.keyword
            if keyword == "node":
                uname = item.element.get("uname") or item.id
                self.drawing.add_node(uname, {"label": uname, **_ALWAYS, **_STYLES["node"]}, top=True)
            elif (
                keyword == "primitive" and (item.parent is None or item.parent.kind.keyword != "group")
            ) or keyword == "rsc_template":
                self.add_primitive(self.drawing, item)
            elif keyword == "group":
                self.add_group(item)
            elif keyword == "location":
                self.add_location(item.element)
            elif keyword == "order":
                self.add_order(item.element)

    def format_agent(self, element: Element) -> Element:
        name = element.get("template")
        if not name:
            return element
        item = self.inventory.find(name)
        if item is None:
            raise MissingTemplateError
        return item.element

    def add_primitive(self, drawing: DotGraph, item: CibObject) -> None:
        agent = self.format_agent(item.element)
        class_, type_ = agent.get("class"), agent.get("type")
        bottom = type_ if class_ in ("ocf", "stonith") else f"{class_}:{type_}"
        looks = {"label": f"{_add_label(item)}\\n{bottom}", **_ALWAYS, **_STYLES[item.kind.keyword]}
        looks |= _ALWAYS | _STYLES.get(f"class:{class_}", {})
        if item.parent is not None and item.parent.element.tag in CLONE_TAGS:
            looks |= _ALWAYS | _STYLES[item.parent.kind.keyword]
        drawing.add_node(item.id, looks, unranked=class_ == "stonith")
        if item.element.get("template") and item.kind.keyword == "primitive":
            drawing.add_edge([item.element.get("template"), item.id], _STYLES["template:edge"])

    def add_group(self, item: CibObject) -> None:
        members = self.inventory.list_children(item)
        box, _ = self.drawing.add_subgraph([member.id for member in members], f"cluster_{item.id}")
        if members:
            self.drawing.ranks.setdefault(_format_name(members[0].id), 0)
        box.graph = {"label": _add_label(item), **_ALWAYS, **_STYLES["group"]}
        if item.parent is not None and item.parent.element.tag in CLONE_TAGS:
            box.graph |= _ALWAYS | _STYLES[item.parent.kind.keyword]
        for member in members:
            self.add_primitive(box, member)

    def add_location(self, element: Element) -> None:
        node, scored = element.get("node"), element
        if node is None:
            rules = element.all("rule")
            expressions = [descendant for descendant in element.walk() if descendant.tag == "expression"]
            if len(rules) != 1 or len(expressions) != 1:
                return
            expression = expressions[0]
            if expression.get("attribute") != "#uname" or expression.get("operation") != "eq":
                return
            node, scored = expression.get("value"), rules[0]
        resource = element.get("rsc")
        if node is None or resource is None:
            return
        looks = self.drawing.add_edge([node, self.find_first_primitive(resource)], _STYLES["location"])
        _add_score(looks, scored)

    def add_order(self, element: Element) -> None:
        sets = element.all("resource_set")
        if not sets:
            self.add_order_edge(element, [element.get("first") or "", element.get("then") or ""])
            return
        for edge in _list_set_edges(sets):
            self.add_order_edge(element, edge)
        for resource_set in sets:
            if (resource_set.get("require-all") or "").lower() in _FALSE:
                members = [member.id for member in resource_set.all("resource_ref")]
                box, looks = self.drawing.add_subgraph(members, f"cluster{resource_set.id}")
                looks |= {"style": "invis", "constraint": "false"}
                box.graph = {**_ALWAYS, **_STYLES["optional_set"]}

    def add_order_edge(self, element: Element, names: list[str]) -> None:
        box = re.match(r"\[(.*)\]", names[0])
        plain = [re.sub(r"\[(.*)\]", "", name) for name in names]
        looks = self.drawing.add_edge([self.find_last_primitive(plain[0]), self.find_first_primitive(plain[1])])
        _add_score(looks, element)
        if box is not None:
            looks |= _STYLES["optional_set"]
            looks["ltail"] = _format_name(box[1])

    def find_first_primitive(self, resource: str) -> str:
        """Return the first primitive in a resource."""
        item = self.inventory.find(resource)
        return _find_end_primitive(item.element, 0) if item is not None else resource

    def find_last_primitive(self, resource: str) -> str:
        """Return the last primitive in a resource."""
        item = self.inventory.find(resource)
        return _find_end_primitive(item.element, -1) if item is not None else resource


def _find_end_primitive(element: Element, place: int) -> str:
    children = element.all(*CHILD_TAGS)
    if element.tag == "primitive" or not children:
        return element.id
    return _find_end_primitive(children[place], place)


def _add_label(item: CibObject) -> str:
    if item.parent is not None and item.parent.element.tag in CLONE_TAGS:
        return f"{item.parent.kind.keyword}:{item.id}"
    return item.id


def _add_score(looks: dict[str, str], element: Element) -> None:
    score = clauses.format_score(element) or element.get("kind") or ""
    if score in ("inf", "+inf", "Mandatory"):
        looks["style"] = "solid"
    elif re.fullmatch("-?([0-9]+|inf)", score) or score in ("Optional", "Serialize"):
        looks["label"] = score
    else:
        looks["label"] = f"attr:{score}" if score else "Adv"


def _list_set_edges(sets: Sequence[Element]) -> list[list[str]]:
    """Return the edges between resources of ordered sets; a set with require-all=false is represented by its box."""
    steps: list[list[str]] = []
    for resource_set in sets:
        members = [member.id for member in resource_set.all("resource_ref")]
        if (resource_set.get("require-all") or "").lower() in _FALSE and len(members) > 1:
            steps.append([f"[cluster{resource_set.id}]{members[0]}"])
        elif (resource_set.get("sequential") or "").lower() in _FALSE and len(members) > 1:
            steps.append(members)
        else:
            steps += [[member] for member in members]
    return [list(edge) for step, other in pairwise(steps) for edge in product(step, other)]


def render_dot(inventory: ObjectIndex) -> str:
    """Render a configuration as DOT text. Raises MissingTemplateError."""
    builder = _GraphBuilder(inventory)
    builder.build()
    return "\n".join(builder.drawing.to_lines()) + "\n"
