"""Finds and removes what refers to a resource: constraints, resource sets, tags and fencing levels."""

from __future__ import annotations

from hasim.cib import Cib, Element
from hasim.tools.pcs.cib_edits import replace_child
from hasim.tools.pcs.invocation import Invocation
from hasim.tools.pcs.lookup import find_parent, find_resource

__all__ = ["find_referring_constraints", "remove_references"]

_ENDS = ("rsc", "first", "then", "with-rsc")
_ORDER = ("rsc_colocation", "rsc_location", "rsc_order", "rsc_ticket")


def find_referring_constraints(cib: Cib, id: str) -> tuple[list[str], list[str]]:
    """The ids of the constraints that refer to a resource: those that name it directly, and those with resource sets.

    For a cloned primitive, the constraints that refer to its clone are included.
    """
    found: list[str] = []
    sets: list[str] = []
    primitive = find_resource(cib, id, "primitive")
    around = find_parent(cib, primitive) if primitive is not None else None
    if around is not None and around.tag in ("clone", "master"):
        found, sets = find_referring_constraints(cib, around.id)
    for tag in _ORDER:
        found += [each.id for each in cib.constraints.all(tag) if any(each.get(end) == id for end in _ENDS)]
    for each in cib.constraints.children:
        if any(ref.tag == "resource_ref" and ref.id == id for ref in each.walk()):
            sets.append(each.id)
    return found, list(dict.fromkeys(sets))


def remove_references(run: Invocation, cib: Cib, id: str, *, tell: bool = False) -> Cib:
    """The CIB without references to a resource, and without constraints, tags and levels that would be empty then.

    With `tell`, the removed constraints are printed.
    """
    cib = _remove_from_tags(run, cib, id, tell)
    plain, sets = find_referring_constraints(cib, id)
    for each in plain:
        if tell:
            run.err(f"Removing Constraint - {each}")
        element = next((child for child in cib.constraints.children if child.id == each), None)
        cib = cib.edit(element, None) if element is not None else cib
    for each in sets:
        cib = _remove_member(run, cib, each, id, tell)
    return _remove_from_levels(cib, id)


def _remove_from_tags(run: Invocation, cib: Cib, id: str, tell: bool) -> Cib:
    for tag in cib.section("tags").all("tag"):
        mine = next((each for each in tag.children if each.id == id), None)
        if mine is None:
            continue
        if len(tag.children) == 1:
            cib = remove_references(run, cib, tag.id, tell=tell)
            cib = cib.edit(next(each for each in cib.section("tags").children if each.id == tag.id), None)
        else:
            cib = cib.edit(mine, None)
    return cib


def _remove_member(run: Invocation, cib: Cib, constraint_id: str, id: str, tell: bool) -> Cib:
    constraint = next(each for each in cib.constraints.children if each.id == constraint_id)
    changed: Element | None = constraint
    for part in constraint.all("resource_set"):
        kept = [each for each in part.children if each.id != id]
        if len(kept) == len(part.children) or changed is None:
            continue
        if tell:
            run.err(f"Removing {id} from set {part.id}")
        if kept:
            changed = replace_child(changed, part, part.with_children(kept))
            continue
        run.err(f"Removing set {part.id}")
        changed = replace_child(changed, part, None)
        if not changed.all("resource_set"):
            run.err(f"Removing constraint {constraint.id}")
            changed = None
    return cib.edit(constraint, changed)


def _remove_from_levels(cib: Cib, id: str) -> Cib:
    topology = cib.configuration.first("fencing-topology")
    if topology is None:
        return cib
    children: list[Element] = []
    for level in topology.children:
        devices = (level.get("devices") or "").split(",")
        kept = [each for each in devices if each != id]
        if len(kept) == len(devices):
            children.append(level)
        elif kept:
            children.append(level.with_attributes({"devices": ",".join(kept)}))
    if not any(child.tag == "fencing-level" for child in children):
        return cib.edit(topology, None)
    return cib.edit(topology, topology.with_children(children))
