"""An index of the configuration objects that crmsh statements can describe."""

from collections.abc import Iterator
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import cached_property

from hasim.core.cib import Element
from hasim.core.cib.ids import list_ids
from hasim.core.cib.tree_search import select_elements
from hasim.simulator.tools.crm.language.object_kinds import (
    BY_TAG,
    CHILD_TAGS,
    CONTAINER_TAGS,
    DEFAULTS_TAGS,
    ObjectKind,
)
from hasim.util.execution_budget import charge_work, spend


@dataclass(slots=True, eq=False)
class CibObject:
    """A configuration object. `element` is its XML element or, for rsc_defaults and op_defaults, the attribute set.

    `path` lists its ancestors, starting with the configuration element. `parent` is the resource that contains it.
    Treat it as immutable. It is not frozen only because that would triple its creation time.
    """

    kind: ObjectKind
    element: Element
    path: tuple[Element, ...] = ()
    parent: CibObject | None = None

    @property
    def id(self) -> str:
        """The object's ID, or the keyword for the fencing topology, which has no ID."""
        if self.kind.keyword == "fencing_topology":
            return "fencing_topology"
        return self.element.id or self.element.get("uname") or self.kind.default_id or ""

    @property
    def is_node(self) -> bool:
        """Whether this is a node. Nodes have their own namespace, so a resource may have the same ID as a node."""
        return self.kind.keyword == "node"

    @property
    def top(self) -> CibObject:
        """The outermost resource that contains this object, or the object itself."""
        return self.parent.top if self.parent is not None else self

    def __str__(self) -> str:
        return self.id if self.kind.keyword == "fencing_topology" else f"{self.kind.keyword}:{self.id}"


def list_cib_objects(configuration: Element) -> list[CibObject]:
    """Return all objects, sorted by the rank of their kind and then in document order."""
    return sorted(_collect(configuration, (), None), key=lambda item: item.kind.rank)


_select_objects = select_elements(lambda element: element.tag in BY_TAG)


def _collect(parent: Element, path: tuple[Element, ...], container: CibObject | None) -> Iterator[CibObject]:
    ancestors = (*path, parent)
    for child in parent.children:
        kind = BY_TAG.get(child.tag)
        inner = container
        if child.tag in DEFAULTS_TAGS and kind is not None:
            for nvset in child.all("meta_attributes"):
                yield CibObject(kind, nvset, (*ancestors, child))
        elif kind is not None:
            item = CibObject(kind, child, ancestors, container if child.tag in CHILD_TAGS else None)
            inner = item if child.tag in CONTAINER_TAGS else container
            yield item
        if child.tag != "primitive" or len(_select_objects(child)) > 1:
            yield from _collect(child, ancestors, inner)


def _get_names(item: CibObject) -> set[str]:
    """Return the lookup keys for an object, which are its ID and, for a node, its name."""
    return {item.id, item.element.get("uname") or item.id} if item.is_node else {item.id}


_COST_PER_OBJECT = 10
"""The execution budget cost, per object, of indexing a changed configuration."""


class ObjectIndex:
    """The objects of one configuration, indexed by id."""

    def __init__(self, configuration: Element) -> None:
        self.configuration = configuration
        self.items = list_cib_objects(configuration)
        spend(_COST_PER_OBJECT * len(self.items))
        charge_work(_COST_PER_OBJECT * len(self.items))  # The configuration in a header is not part of an input.

    @cached_property
    def _named(self) -> dict[str, list[CibObject]]:
        named: dict[str, list[CibObject]] = {}
        for item in self.items:
            for name in _get_names(item):
                named.setdefault(name, []).append(item)
        return named

    def find_matching(self, pattern: str) -> list[CibObject]:
        """Return the objects whose ID or node name matches a pattern with ``*`` and ``?`` wildcards."""
        if not any(sign in pattern for sign in "*?["):
            return self._named.get(pattern, [])
        return [item for item in self.items if any(fnmatchcase(name, pattern) for name in _get_names(item))]

    def find(self, id_: str) -> CibObject | None:
        """Return the object with the given ID, preferring other objects over nodes."""
        matches = self.find_matching(id_)
        return next((item for item in matches if not item.is_node), matches[0] if matches else None)

    def find_resource(self, id_: str) -> CibObject | None:
        """Return the non-node object with the given ID."""
        return next((item for item in self.find_matching(id_) if not item.is_node), None)

    def find_node(self, name: str) -> CibObject | None:
        """Return the node with this name or id."""
        return next((item for item in self.find_matching(name) if item.is_node), None)

    def select(self, *keywords: str) -> list[CibObject]:
        """Return the objects of these kinds."""
        return [item for item in self.items if item.kind.keyword in keywords]

    def list_children(self, item: CibObject) -> list[CibObject]:
        """Return the direct members of a container."""
        return [candidate for candidate in self.items if candidate.parent is item]

    @cached_property
    def node_names(self) -> tuple[str, ...]:
        """The names of all nodes, sorted."""
        return tuple(sorted(item.element.get("uname") or "" for item in self.select("node")))

    @cached_property
    def known_ids(self) -> frozenset[str]:
        """All ids in use."""
        return frozenset(list_ids(self.configuration))

    def copy_ids(self) -> set[str]:
        """Return a mutable copy of the set of IDs in use."""
        return set(self.known_ids)

    def has_id(self, id_: str) -> bool:
        """Return whether any element has that id."""
        return id_ in self.known_ids

    def get_property(self, name: str) -> str | None:
        """Return the value of a cluster property from the first set that defines it."""
        for item in self.select("property"):
            for pair in item.element.all("nvpair"):
                if pair.get("name") == name:
                    return pair.get("value")
        return None
