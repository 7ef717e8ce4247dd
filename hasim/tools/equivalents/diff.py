"""Finds the changes that lead from one configuration to another.

Properties and defaults come first, then deletions of constraints and the like, then nodes and resources, then new
constraints, so that the configuration is valid after every step. The list is checked by applying it; if the result
does not mean the same as the target, the section is replaced as a whole.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from hasim.cib import Cib, Element
from hasim.tools.equivalents.changes import (
    Change,
    ConstraintClearing,
    ContainerCreation,
    ContainerRemoval,
    ObjectCreation,
    ObjectDeletion,
    ObjectReplacement,
    OperationChange,
    SectionReplacement,
    ValueChange,
    ValueKind,
)
from hasim.tools.equivalents.equivalence import SET_TAGS, is_plain, normalize_config

__all__ = ["diff_configurations"]

_VALUE_SECTIONS = {
    "crm_config": ValueKind.PROPERTY,
    "rsc_defaults": ValueKind.RSC_DEFAULT,
    "op_defaults": ValueKind.OP_DEFAULT,
}
_NODE_KINDS = (ValueKind.NODE_ATTRIBUTE, ValueKind.NODE_UTILIZATION)
_RESOURCE_KINDS = (ValueKind.PARAMETER, ValueKind.META, ValueKind.UTILIZATION)
_MEMBERS = ("primitive", "group")


def diff_configurations(before: Cib, after: Cib) -> list[Change]:
    """The changes that turn the configuration of `before` into one that means the same as `after`'s."""
    if before.configuration is after.configuration or before.configuration == after.configuration:
        return []
    names = [each.tag for each in (*before.configuration.children, *after.configuration.children)]
    early: list[Change] = []
    going: list[Change] = []
    middle: list[Change] = []
    coming: list[Change] = []
    for name in dict.fromkeys(names):
        found = _diff_section(before, after, name)
        if name in _VALUE_SECTIONS:
            early += found
        elif name in ("nodes", "resources"):
            middle += found
        else:
            going += [each for each in found if isinstance(each, ObjectDeletion | ConstraintClearing)]
            coming += [each for each in found if not isinstance(each, ObjectDeletion | ConstraintClearing)]
    return [*early, *going, *middle, *coming]


def _diff_section(before: Cib, after: Cib, name: str) -> list[Change]:
    """The changes within one section; a `SectionReplacement` if smaller ones do not lead to the same meaning."""
    old, new = before.section(name), after.section(name)
    if old == new or _is_same_section(before, after, name):
        return []
    found = _diff_within_section(old, new, name)
    if found is not None:
        at_end = [replace(each, at_end=True) if isinstance(each, ContainerRemoval) else each for each in found]
        for each in (found, at_end):
            if _reaches_target(before, after, each, name):
                return each
    return [SectionReplacement(name, after.configuration.first(name))]


def _extract_section(cib: Cib, name: str) -> Cib:
    """The CIB reduced to one section and the resource defaults, on which the meaning of a value may depend."""
    kept = [each for each in cib.configuration.children if each.tag in (name, "rsc_defaults")]
    return cib.with_section(cib.configuration.with_children(kept))


def _is_same_section(before: Cib, after: Cib, name: str) -> bool:
    """Whether a section means the same in both configurations."""
    one, other = _extract_section(before, name), _extract_section(after, name)
    if name != "rsc_defaults":
        one = one.with_section(after.rsc_defaults)
    return normalize_config(one) == normalize_config(other)


def _reaches_target(before: Cib, after: Cib, found: Sequence[Change], name: str) -> bool:
    """Whether these changes turn the section of `before` into one that means the same as `after`'s."""
    reached = _extract_section(before, name)
    for change in found:
        reached = change.apply(reached)
    return _is_same_section(reached, after, name)


def _diff_within_section(old: Element, new: Element, name: str) -> list[Change] | None:
    """The changes within a section; None if it can only be replaced as a whole."""
    if name in _VALUE_SECTIONS:
        return _diff_values(old, new, (_VALUE_SECTIONS[name],), "")
    if name == "nodes":
        return _diff_nodes(old, new)
    if name == "resources":
        return _diff_resources(old, new)
    return _diff_objects(old, new, name)


def _diff_values(old: Element, new: Element, kinds: Sequence[ValueKind], owner: str) -> list[Change] | None:
    """The changes of named values; None if sets differ that are not plain."""
    found: list[Change] = []
    for kind in kinds:
        theirs, ours = old.all(kind.set_tag), new.all(kind.set_tag)
        if theirs == ours:
            continue
        before, after = _index_pairs(theirs), _index_pairs(ours)
        if before is None or after is None:
            return None
        only = theirs[0].id if theirs else ""
        for name in dict.fromkeys((*before, *after)):
            one, other = before.get(name), after.get(name)
            if one is None or other is None or one[1] != other[1]:
                set_id = one[0] if one is not None else only
                value = other[1] if other is not None else None
                found.append(ValueChange(kind, owner, name, one[1] if one is not None else None, value, set_id))
    return found


def _index_pairs(sets: Sequence[Element]) -> dict[str, tuple[str, str]] | None:
    """Name -> (id of its set, value); None if a set is not plain or a name occurs twice."""
    found: dict[str, tuple[str, str]] = {}
    for each in sets:
        if not is_plain(each):
            return None
        for pair in each.all("nvpair"):
            name, value = pair.get("name") or "", pair.get("value")
            if name in found or value is None:
                return None
            found[name] = (each.id, value)
    return found


def _diff_nodes(old: Element, new: Element) -> list[Change] | None:
    found: list[Change] = []
    theirs, ours = _index_by_id(old), _index_by_id(new)
    for id, node in theirs.items():
        if id not in ours:
            found.append(ObjectDeletion("nodes", node))
        elif node != ours[id]:
            values = _diff_values(node, ours[id], _NODE_KINDS, id)
            same = values is not None and _get_remainder(node) == _get_remainder(ours[id])
            found += values if values is not None and same else [ObjectReplacement("nodes", node, ours[id])]
    return found + [ObjectCreation("nodes", node) for id, node in ours.items() if id not in theirs]


def _index_by_id(section: Element) -> dict[str, Element]:
    return {child.id: child for child in section.children if child.tag != "#comment"}


def _get_remainder(element: Element) -> tuple[object, ...]:
    """Everything in an element except its plain sets of values, its operations and its members."""
    inner = (*SET_TAGS, *_MEMBERS, "operations", "#comment")
    return (
        element.tag,
        dict(element.attributes),
        tuple(child for child in element.children if child.tag not in inner),
        tuple(child for child in element.children if child.tag in SET_TAGS and not is_plain(child)),
    )


def _diff_objects(old: Element, new: Element, name: str) -> list[Change] | None:
    """The deleted, changed and new objects of a section.

    None if the section is a fencing topology that was empty before: it is created as a whole.
    """
    theirs, ours = _index_by_id(old), _index_by_id(new)
    if name == "fencing-topology" and not theirs:
        return None
    found: list[Change] = []
    if name == "constraints":
        found += _list_deleted_constraints(theirs, ours)
    else:
        found += [ObjectDeletion(name, each) for id, each in theirs.items() if id not in ours]
    for id, each in ours.items():
        if id not in theirs:
            found.append(ObjectCreation(name, each))
        elif each != theirs[id]:
            found.append(ObjectReplacement(name, theirs[id], each))
    return found


def _list_deleted_constraints(theirs: dict[str, Element], ours: dict[str, Element]) -> list[Change]:
    """The deleted constraints.

    Those that moving and banning created form one `ConstraintClearing` if all of a resource's are deleted.
    """
    found: list[Change] = []
    made: dict[str, list[Element]] = {}
    for id, each in theirs.items():
        if is_cli_constraint(each):
            made.setdefault(each.get("rsc") or "", []).append(each)
        elif id not in ours:
            found.append(ObjectDeletion("constraints", each))
    for resource, constraints in made.items():
        gone = [each for each in constraints if each.id not in ours]
        if gone and len(gone) == len(constraints):
            found.append(ConstraintClearing(resource, tuple(gone)))
        else:
            found += [ObjectDeletion("constraints", each) for each in gone]
    return found


def is_cli_constraint(constraint: Element) -> bool:
    """Whether the constraint was created by moving or banning a resource, according to its id."""
    resource = constraint.get("rsc") or ""
    return constraint.tag == "rsc_location" and (
        constraint.id == f"cli-prefer-{resource}" or constraint.id.startswith(f"cli-ban-{resource}-on-")
    )


def _diff_resources(old: Element, new: Element) -> list[Change] | None:
    """The changes of resources; None if one moved between containers in a way that no change describes."""
    theirs, ours = _index_by_id(old), _index_by_id(new)
    inside_now = {child.id: child for top in ours.values() for child in top.all(*_MEMBERS)}
    inside_before = {child.id for top in theirs.values() for child in top.all(*_MEMBERS)}
    first: list[Change] = []
    inner: list[Change] = []
    last: list[Change] = []
    for id, each in theirs.items():
        if id in ours or id in inside_now:
            target = ours.get(id) or inside_now[id]
            found = list(_diff_resource(each, target))
            inner += found
        elif each.all(*_MEMBERS) and all(child.id in ours for child in each.all(*_MEMBERS)):
            first.append(ContainerRemoval(each))
            for child in each.all(*_MEMBERS):
                inner += _diff_resource(child, ours[child.id])
        else:
            first.append(ObjectDeletion("resources", each))
    for id, each in ours.items():
        if id in theirs or id in inside_before:
            continue
        members = each.all(*_MEMBERS)
        known = [child.id in theirs for child in members]
        if members and all(known):
            last.append(ContainerCreation(each))
        elif any(known):
            return None
        else:
            last.append(ObjectCreation("resources", each))
    return None if _is_moved(first, new) or _is_moved(last, old) else [*first, *inner, *last]


def _is_moved(found: Sequence[Change], other: Element) -> bool:
    """Whether a resource that is deleted (or created) as a whole also exists on the other side, in another place."""
    ids = {each.id for each in other.walk() if each.id}
    whole = (change.element for change in found if isinstance(change, ObjectDeletion | ObjectCreation))
    return any(inner.id in ids for each in whole for inner in each.walk() if inner.tag in ("clone", *_MEMBERS))


def _diff_resource(old: Element, new: Element) -> Iterator[Change]:
    """Yield the changes within a resource that exists before and after."""
    if old == new:
        return
    values = _diff_values(old, new, _RESOURCE_KINDS, new.id)
    operations = _diff_operations(old, new)
    same_members = [child.id for child in old.all(*_MEMBERS)] == [child.id for child in new.all(*_MEMBERS)]
    if values is None or operations is None or not same_members or _get_remainder(old) != _get_remainder(new):
        yield ObjectReplacement("resources", old, new)
        return
    yield from values
    yield from operations
    for child, other in zip(old.all(*_MEMBERS), new.all(*_MEMBERS), strict=True):
        yield from _diff_resource(child, other)


def _diff_operations(old: Element, new: Element) -> list[Change] | None:
    """The new, changed and deleted operations.

    None if they cannot be compared one by one: one occurs twice or has values of its own.
    """
    theirs, ours = _index_operations(old), _index_operations(new)
    if theirs is None or ours is None:
        return None if old.all("operations") != new.all("operations") else []
    found: list[Change] = []
    for key in dict.fromkeys((*theirs, *ours)):
        one, other = theirs.get(key), ours.get(key)
        if one is None or other is None or _strip_id(one) != _strip_id(other):
            found.append(OperationChange(new.id, one, other))
    return found


def _index_operations(resource: Element) -> dict[tuple[str, str], Element] | None:
    """(Name, interval) -> operation; None if one occurs twice or has children."""
    found: dict[tuple[str, str], Element] = {}
    for operations in resource.all("operations"):
        if operations.attributes:
            return None
        for each in operations.all("op"):
            key = (each.get("name") or "", each.get("interval") or "")
            if key in found or each.children:
                return None
            found[key] = each
    return found


def _strip_id(operation: Element) -> Element:
    return operation.with_attributes({"id": None})
