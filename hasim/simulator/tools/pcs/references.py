"""Find and remove references to a resource in constraints, resource sets, tags, and fencing levels."""

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs.cib_edits import replace_child
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import find_parent, find_resource

RESOURCE_ATTRIBUTES = ("rsc", "first", "then", "with-rsc")
_ORDER = ("rsc_colocation", "rsc_location", "rsc_order", "rsc_ticket")


def find_referring_constraints(cib: Cib, id: str) -> tuple[list[str], list[str]]:
    """Return the IDs of a resource's constraints as two lists: direct references and references in sets.

    For a cloned primitive, the constraints that refer to its clone are included.
    """
    constraint_ids: list[str] = []
    sets: list[str] = []
    primitive = find_resource(cib, id, "primitive")
    container = find_parent(cib, primitive) if primitive is not None else None
    if container is not None and container.tag in ("clone", "master"):
        constraint_ids, sets = find_referring_constraints(cib, container.id)
    for tag in _ORDER:
        constraint_ids += [
            constraint.id
            for constraint in cib.constraints.all(tag)
            if any(constraint.get(end) == id for end in RESOURCE_ATTRIBUTES)
        ]
    for constraint in cib.constraints.children:
        if any(ref.tag == "resource_ref" and ref.id == id for ref in constraint.walk()):
            sets.append(constraint.id)
    return constraint_ids, list(dict.fromkeys(sets))


def remove_references(run: Invocation, cib: Cib, id: str, *, verbose: bool = False) -> Cib:
    """Remove the references to a resource, and any constraints, tags and fencing levels that become empty.

    With `verbose`, the removed constraints are printed.
    """
    cib = _remove_from_tags(run, cib, id, verbose)
    plain, sets = find_referring_constraints(cib, id)
    for constraint_id in plain:
        if verbose:
            run.err(f"Removing Constraint - {constraint_id}")
        element = next((child for child in cib.constraints.children if child.id == constraint_id), None)
        cib = cib.edit(element, None) if element is not None else cib
    for constraint_id in sets:
        cib = _remove_member(run, cib, constraint_id, id, verbose)
    return _remove_from_levels(cib, id)


def _remove_from_tags(run: Invocation, cib: Cib, id: str, verbose: bool) -> Cib:
    for tag in cib.section("tags").all("tag"):
        match = next((reference for reference in tag.children if reference.id == id), None)
        if match is None:
            continue
        if len(tag.children) == 1:
            cib = remove_references(run, cib, tag.id, verbose=verbose)
            cib = cib.edit(
                next(candidate for candidate in cib.section("tags").children if candidate.id == tag.id), None
            )
        else:
            cib = cib.edit(match, None)
    return cib


def _remove_member(run: Invocation, cib: Cib, constraint_id: str, id: str, verbose: bool) -> Cib:
    constraint = next(candidate for candidate in cib.constraints.children if candidate.id == constraint_id)
    changed: Element | None = constraint
    for part in constraint.all("resource_set"):
        kept = [reference for reference in part.children if reference.id != id]
        if len(kept) == len(part.children) or changed is None:
            continue
        if verbose:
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
        kept = [device for device in devices if device != id]
        if len(kept) == len(devices):
            children.append(level)
        elif kept:
            children.append(level.with_attributes({"devices": ",".join(kept)}))
    if not any(child.tag == "fencing-level" for child in children):
        return cib.edit(topology, None)
    return cib.edit(topology, topology.with_children(children))
