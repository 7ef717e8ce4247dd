"""`pcs resource relations`, which shows a resource's transitive orderings and containers as a tree."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import find_any_resource, find_defining_element, find_parent, list_members
from hasim.simulator.tools.pcs.stonith.deprecation import warn_about_ability

_RANK = ("inner", "outer", "order", "order set")
_TITLES = {"inner": "inner resource(s)", "outer": "outer resource", "order": "order", "order set": "order set"}
_OPPOSITE = {"inner": "outer", "outer": "inner"}
_COMMON = ("symmetrical", "kind", "require-all", "score")
_OF_SETS = ("sequential", "require-all", "ordering", "action", "role", "kind", "score")


@dataclass(frozen=True, slots=True)
class _RelationEntity:
    """A resource or a relation between resources (ordering or containment). `kind` is empty for a resource.

    `leads_to` lists the IDs of the adjacent entities.
    """

    id: str
    kind: str
    element: Element
    leads_to: tuple[str, ...]


@dataclass(slots=True)
class _TreeNode:
    """A node of the printed tree. `parent` holds its ancestors' IDs. A repeated node is expanded elsewhere."""

    entity: _RelationEntity
    parent: frozenset[str] = frozenset()
    children: list[_TreeNode] = field(default_factory=list)
    is_repeated: bool = False


@command("resource relations", "<resource id>", options="-f --full", nargs=1)
def show_relations(run: Invocation, words: list[str]) -> None:
    """Show what a resource depends on, and what depends on it."""
    cib, id = run.cib, words[0]
    resource = find_any_resource(cib, id)
    if resource is None:
        problem = "does not exist" if find_defining_element(cib, id) is None else "is not a resource"
        run.abort(f"resource '{id}' {problem}" if problem == "does not exist" else f"'{id}' {problem}")
    if resource.get("class") == "stonith":
        warn_about_ability(run, "stonith resource")
    for line in _format_tree(_build_tree(cib, resource), "", "", "--full" in run.options):
        run.out(line)


def _build_tree(cib: Cib, start: Element) -> _TreeNode:
    """Build the tree of everything reachable from a resource, breadth first, expanding each entity once."""
    root = _TreeNode(_make_resource_entity(cib, start))
    waiting, done = [root], set[str]()
    while waiting:
        node = waiting.pop(0)
        if node.entity.id in done:
            node.is_repeated = True
            continue
        done.add(node.entity.id)
        node.children = [
            _TreeNode(successor, node.parent | {node.entity.id}) for successor in _iter_successors(cib, node)
        ]
        waiting += node.children
    return root


def _iter_successors(cib: Cib, node: _TreeNode) -> Iterator[_RelationEntity]:
    """Yield the successors of a tree node, except its ancestors."""
    is_relation = bool(node.entity.kind)
    successors = _list_resources(cib, node.entity) if is_relation else _find_relations(cib, node.entity.element)
    for entity in successors:
        back = f"{_OPPOSITE.get(entity.kind, '')}:{entity.element.id}"
        if entity.id not in node.parent and (back not in node.parent or len(entity.leads_to) > 1):
            yield entity


def _make_resource_entity(cib: Cib, element: Element) -> _RelationEntity:
    return _RelationEntity(element.id, "", element, tuple(relation.id for relation in _find_relations(cib, element)))


def _list_resources(cib: Cib, relation: _RelationEntity) -> Iterator[_RelationEntity]:
    for id in relation.leads_to:
        element = find_any_resource(cib, id)
        if element is not None:
            yield _make_resource_entity(cib, element)


def _find_relations(cib: Cib, element: Element) -> list[_RelationEntity]:
    """Return the relations that a resource takes part in."""
    relations: list[_RelationEntity] = []
    orders = cib.constraints.all("rsc_order")
    for order in orders:
        ends = (order.get("first") or "", order.get("then") or "")
        if order.first("resource_set") is None and element.id in ends:
            relations.append(_RelationEntity(order.id, "order", order, ends))
    for order in orders:
        inside = sorted({ref.id for part in order.all("resource_set") for ref in part.all("resource_ref")})
        if element.id in inside:
            relations.append(_RelationEntity(order.id, "order set", order, tuple(inside)))
    if element.tag != "primitive":
        relations.append(
            _RelationEntity(
                f"inner:{element.id}", "inner", element, tuple(member.id for member in list_members(element))
            )
        )
    outer = find_parent(cib, element)
    return [
        *relations,
        *([_RelationEntity(f"outer:{outer.id}", "outer", outer, (outer.id,))] if outer is not None else []),
    ]


def _format_tree(node: _TreeNode, mark: str, indent: str, full: bool) -> Iterator[str]:
    """Yield the lines of the tree. `mark` is the prefix of the first line, and `indent` is the prefix of the others."""
    yield f"{mark}{_format_title(node.entity, full)}{' [displayed elsewhere]' if node.is_repeated else ''}"
    if node.is_repeated:
        return
    below = sorted(node.children, key=lambda child: _get_sort_key(child.entity))
    for line in _format_details(node.entity):
        yield f"{indent}{'|  ' if below else '   '}{line}"
    for child in below:
        last = child is below[-1]
        yield from _format_tree(
            child, f"{indent}{'`- ' if last else '|- '}", f"{indent}{'   ' if last else '|  '}", full
        )


def _get_sort_key(entity: _RelationEntity) -> str:
    return f"{_RANK.index(entity.kind)}_{entity.id}" if entity.kind else entity.id


def _format_title(entity: _RelationEntity, full: bool) -> str:
    if entity.kind:
        return _TITLES[entity.kind] + (f" ({entity.element.id})" if full else "")
    element = entity.element
    description = "clone" if element.tag == "master" else element.tag
    if description == "primitive":
        description = ":".join(text for name in ("class", "provider", "type") if (text := element.get(name)))
    return element.id + (f" (resource: {description})" if full else "")


def _format_options(element: Element, names: Sequence[str]) -> str:
    return " ".join(f"{name}={value}" for name, value in sorted(element.attributes.items()) if name in names)


def _format_details(entity: _RelationEntity) -> list[str]:
    if entity.kind == "inner":
        return [f"members: {' '.join(entity.leads_to)}"] if len(entity.leads_to) > 1 else []
    if entity.kind not in ("order", "order set"):
        return []
    common = _format_options(entity.element, _COMMON)
    lines = [common] if common else []
    if entity.kind == "order":
        first, then = (entity.element.get(name) or "start" for name in ("first-action", "then-action"))
        return [f"{first} {entity.leads_to[0]} then {then} {entity.leads_to[1]}", *lines]
    for part in entity.element.all("resource_set"):
        options = _format_options(part, _OF_SETS)
        inside = " ".join(reference.id for reference in part.all("resource_ref"))
        lines.append(f"   set {inside}" + (f" ({options})" if options else ""))
    return lines
