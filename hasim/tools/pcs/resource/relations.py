"""`pcs resource relations`: a resource's order constraints and containers, followed to other resources, as a tree."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from hasim.cib import Cib, Element
from hasim.tools.pcs.command_registry import command
from hasim.tools.pcs.element_types import find_defining_element
from hasim.tools.pcs.errors import PcsUsageError
from hasim.tools.pcs.invocation import Invocation
from hasim.tools.pcs.lookup import find_any_resource, find_parent, list_members

_RANK = ("inner", "outer", "order", "order set")
_TITLES = {"inner": "inner resource(s)", "outer": "outer resource", "order": "order", "order set": "order set"}
_OPPOSITE = {"inner": "outer", "outer": "inner"}
_COMMON = ("symmetrical", "kind", "require-all", "score")
_OF_SETS = ("sequential", "require-all", "ordering", "action", "role", "kind", "score")


@dataclass(frozen=True, slots=True)
class _RelationEntity:
    """A resource (with an empty `kind`), or a relation between resources: an order, a container or its members.

    `leads_to` has the ids of the neighbours.
    """

    id: str
    kind: str
    element: Element
    leads_to: tuple[str, ...]


@dataclass(slots=True)
class _TreeNode:
    """A node of the printed tree.

    `above` has the ids on the way to the root; `told_elsewhere` marks one whose branches are printed in another place.
    """

    entity: _RelationEntity
    parent: frozenset[str] = frozenset()
    children: list[_TreeNode] = field(default_factory=list)
    is_repeated: bool = False


@command("resource relations", "<resource id>", options="-f --full")
def show_relations(run: Invocation, words: list[str]) -> None:
    """Show what a resource depends on, and what depends on it."""
    if len(words) != 1:
        raise PcsUsageError
    cib, id = run.cib, words[0]
    found = find_any_resource(cib, id)
    if found is None:
        problem = "does not exist" if find_defining_element(cib, id) is None else "is not a resource"
        run.abort(f"resource '{id}' {problem}" if problem == "does not exist" else f"'{id}' {problem}")
    if found.get("class") == "stonith":
        run.warn_deprecated(
            "Ability of this command to accept stonith resource is deprecated and will be removed in a future release."
        )
    for line in _format_tree(_build_tree(cib, found), "", "", "--full" in run.options):
        run.out(line)


def _build_tree(cib: Cib, start: Element) -> _TreeNode:
    """The tree of everything that can be reached from a resource, breadth first; each thing is expanded once."""
    root = _TreeNode(_make_resource_entity(cib, start))
    waiting, done = [root], set[str]()
    while waiting:
        node = waiting.pop(0)
        if node.entity.id in done:
            node.is_repeated = True
            continue
        done.add(node.entity.id)
        node.children = [_TreeNode(each, node.parent | {node.entity.id}) for each in _iter_successors(cib, node)]
        waiting += node.children
    return root


def _iter_successors(cib: Cib, node: _TreeNode) -> Iterator[_RelationEntity]:
    """Yield the things that follow a node of the tree, except those that lead back."""
    for thing in (
        _find_relations(cib, node.entity.element) if not node.entity.kind else _list_resources(cib, node.entity)
    ):
        back = f"{_OPPOSITE.get(thing.kind, '')}:{thing.element.id}"
        if thing.id not in node.parent and (back not in node.parent or len(thing.leads_to) > 1):
            yield thing


def _make_resource_entity(cib: Cib, element: Element) -> _RelationEntity:
    return _RelationEntity(element.id, "", element, tuple(each.id for each in _find_relations(cib, element)))


def _list_resources(cib: Cib, relation: _RelationEntity) -> Iterator[_RelationEntity]:
    for id in relation.leads_to:
        element = find_any_resource(cib, id)
        if element is not None:
            yield _make_resource_entity(cib, element)


def _find_relations(cib: Cib, element: Element) -> list[_RelationEntity]:
    """The relations that a resource takes part in."""
    found: list[_RelationEntity] = []
    orders = cib.constraints.all("rsc_order")
    for each in orders:
        ends = (each.get("first") or "", each.get("then") or "")
        if each.first("resource_set") is None and element.id in ends:
            found.append(_RelationEntity(each.id, "order", each, ends))
    for each in orders:
        inside = sorted({ref.id for part in each.all("resource_set") for ref in part.all("resource_ref")})
        if element.id in inside:
            found.append(_RelationEntity(each.id, "order set", each, tuple(inside)))
    if element.tag != "primitive":
        found.append(
            _RelationEntity(f"inner:{element.id}", "inner", element, tuple(each.id for each in list_members(element)))
        )
    outer = find_parent(cib, element)
    return [*found, *([_RelationEntity(f"outer:{outer.id}", "outer", outer, (outer.id,))] if outer is not None else [])]


def _format_tree(node: _TreeNode, mark: str, indent: str, full: bool) -> Iterator[str]:
    """Yield the lines of the tree; `mark` precedes its first line, `indent` all others."""
    yield f"{mark}{_format_title(node.entity, full)}{' [displayed elsewhere]' if node.is_repeated else ''}"
    if node.is_repeated:
        return
    below = sorted(node.children, key=lambda each: _get_sort_key(each.entity))
    for line in _format_details(node.entity):
        yield f"{indent}{'|  ' if below else '   '}{line}"
    for each in below:
        last = each is below[-1]
        yield from _format_tree(
            each, f"{indent}{'`- ' if last else '|- '}", f"{indent}{'   ' if last else '|  '}", full
        )


def _get_sort_key(thing: _RelationEntity) -> str:
    return f"{_RANK.index(thing.kind)}_{thing.id}" if thing.kind else thing.id


def _format_title(thing: _RelationEntity, full: bool) -> str:
    if thing.kind:
        return _TITLES[thing.kind] + (f" ({thing.element.id})" if full else "")
    element = thing.element
    what = "clone" if element.tag == "master" else element.tag
    if what == "primitive":
        what = ":".join(text for name in ("class", "provider", "type") if (text := element.get(name)))
    return element.id + (f" (resource: {what})" if full else "")


def _format_options(element: Element, names: Sequence[str]) -> str:
    return " ".join(f"{name}={value}" for name, value in sorted(element.attributes.items()) if name in names)


def _format_details(thing: _RelationEntity) -> list[str]:
    if thing.kind == "inner":
        return [f"members: {' '.join(thing.leads_to)}"] if len(thing.leads_to) > 1 else []
    if thing.kind not in ("order", "order set"):
        return []
    common = _format_options(thing.element, _COMMON)
    lines = [common] if common else []
    if thing.kind == "order":
        first, then = (thing.element.get(name) or "start" for name in ("first-action", "then-action"))
        return [f"{first} {thing.leads_to[0]} then {then} {thing.leads_to[1]}", *lines]
    for part in thing.element.all("resource_set"):
        options = _format_options(part, _OF_SETS)
        inside = " ".join(each.id for each in part.all("resource_ref"))
        lines.append(f"   set {inside}" + (f" ({options})" if options else ""))
    return lines
