"""Compute the changes that transform one configuration into another.

Changes are ordered so that the configuration is valid after every step: properties and defaults, deletions of
constraints and similar objects, nodes and resources, and finally new constraints. The list is verified by applying it.
If the result is not equivalent to the target, the whole section is replaced instead.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from hasim.core.cib import Cib, Element
from hasim.core.cib.ids import list_ids
from hasim.core.moves import is_clearable
from hasim.simulator.tools.equivalents.changes import (
    AttributeChange,
    AttributeKind,
    Change,
    ConstraintClearing,
    ContainerCreation,
    ContainerRemoval,
    ObjectCreation,
    ObjectDeletion,
    ObjectReplacement,
    OperationChange,
    SectionReplacement,
)
from hasim.simulator.tools.equivalents.config_equivalence import SET_TAGS, is_plain, normalize_config

_VALUE_SECTIONS = {
    "crm_config": AttributeKind.PROPERTY,
    "rsc_defaults": AttributeKind.RSC_DEFAULT,
    "op_defaults": AttributeKind.OP_DEFAULT,
}
_NODE_KINDS = (AttributeKind.NODE_ATTRIBUTE, AttributeKind.NODE_UTILIZATION)
_RESOURCE_KINDS = (AttributeKind.PARAMETER, AttributeKind.META, AttributeKind.UTILIZATION)
_MEMBERS = ("primitive", "group")


def diff_configurations(before: Cib, after: Cib) -> list[Change]:
    """Return the changes that transform the configuration of `before` into the configuration of `after`."""
    if before.configuration is after.configuration or before.configuration == after.configuration:
        return []
    names = [section.tag for section in (*before.configuration.children, *after.configuration.children)]
    early: list[Change] = []
    going: list[Change] = []
    middle: list[Change] = []
    coming: list[Change] = []
    for name in dict.fromkeys(names):
        changes = _diff_section(before, after, name)
        if name in _VALUE_SECTIONS:
            early += changes
        elif name in ("nodes", "resources"):
            middle += changes
        else:
            going += [change for change in changes if isinstance(change, ObjectDeletion | ConstraintClearing)]
            coming += [change for change in changes if not isinstance(change, ObjectDeletion | ConstraintClearing)]
    return [*early, *going, *middle, *coming]


def _diff_section(before: Cib, after: Cib, name: str) -> list[Change]:
    """Diff one section, falling back to a `SectionReplacement` if smaller changes do not reach the target."""
    old, new = before.section(name), after.section(name)
    if old == new or _is_same_section(before, after, name):
        return []
    changes = _diff_within_section(old, new, name)
    if changes is not None:
        at_end = [
            replace(change, at_end=True) if isinstance(change, ContainerRemoval) else change for change in changes
        ]
        for candidate in (changes, at_end):
            if _reaches_target(before, after, candidate, name):
                return candidate
    return [SectionReplacement(name, after.configuration.first(name))]


def _extract_section(cib: Cib, name: str) -> Cib:
    """Reduce the CIB to one section plus the resource defaults, which can affect the meaning of a value."""
    kept = [section for section in cib.configuration.children if section.tag in (name, "rsc_defaults")]
    return cib.with_section(cib.configuration.with_children(kept))


def _is_same_section(before: Cib, after: Cib, name: str) -> bool:
    """Return whether a section is equivalent in both configurations."""
    first, other = _extract_section(before, name), _extract_section(after, name)
    if name != "rsc_defaults":
        first, other = first.with_section(after.rsc_defaults), other.with_section(after.rsc_defaults)
    if first.configuration == other.configuration:
        return True
    if _list_resource_ids(first) != _list_resource_ids(other):  # Normalizing a large section is slow.
        return False
    return normalize_config(first) == normalize_config(other)


def _list_resource_ids(cib: Cib) -> list[str]:
    return [resource.id for resource in cib.resources.all("primitive", "group", "clone")]


def _reaches_target(before: Cib, after: Cib, changes: Sequence[Change], name: str) -> bool:
    """Return whether applying `changes` to `before` makes the named section equivalent in both configurations."""
    reached = _extract_section(before, name)
    for change in changes:
        reached = change.apply(reached)
    return _is_same_section(reached, after, name)


def _diff_within_section(old: Element, new: Element, name: str) -> list[Change] | None:
    """Return the changes within a section, or None if it can only be replaced as a whole."""
    if name in _VALUE_SECTIONS:
        return _diff_values(old, new, (_VALUE_SECTIONS[name],), "")
    if name == "nodes":
        return _diff_nodes(old, new)
    if name == "resources":
        return _diff_resources(old, new)
    return _diff_objects(old, new, name)


def _diff_values(old: Element, new: Element, kinds: Sequence[AttributeKind], owner: str) -> list[Change] | None:
    """Return the attribute changes, or None if any of the differing sets is not plain."""
    changes: list[Change] = []
    for kind in kinds:
        theirs, ours = old.all(kind.set_tag), new.all(kind.set_tag)
        if theirs == ours:
            continue
        before, after = _index_pairs(theirs), _index_pairs(ours)
        if before is None or after is None:
            return None
        only = theirs[0].id if theirs else ""
        for name in dict.fromkeys((*before, *after)):
            previous, other = before.get(name), after.get(name)
            if previous is None or other is None or previous[1] != other[1]:
                set_id = previous[0] if previous is not None else only
                value = other[1] if other is not None else None
                changes.append(
                    AttributeChange(kind, owner, name, previous[1] if previous is not None else None, value, set_id)
                )
    return changes


def _index_pairs(sets: Sequence[Element]) -> dict[str, tuple[str, str]] | None:
    """Map each name to (set id, value); return None if a set is not plain or a name is duplicated."""
    pairs: dict[str, tuple[str, str]] = {}
    for nvset in sets:
        if not is_plain(nvset):
            return None
        for pair in nvset.all("nvpair"):
            name, value = pair.get("name") or "", pair.get("value")
            if name in pairs or value is None:
                return None
            pairs[name] = (nvset.id, value)
    return pairs


def _diff_nodes(old: Element, new: Element) -> list[Change] | None:
    changes: list[Change] = []
    theirs, ours = _index_by_id(old), _index_by_id(new)
    for id, node in theirs.items():
        if id not in ours:
            changes.append(ObjectDeletion("nodes", node))
        elif node != ours[id]:
            values = _diff_values(node, ours[id], _NODE_KINDS, id)
            same = values is not None and _get_remainder(node) == _get_remainder(ours[id])
            changes += values if values is not None and same else [ObjectReplacement("nodes", node, ours[id])]
    return changes + [ObjectCreation("nodes", node) for id, node in ours.items() if id not in theirs]


def _index_by_id(section: Element) -> dict[str, Element]:
    return {child.id: child for child in section.children if child.tag != "#comment"}


def _get_remainder(element: Element) -> tuple[object, ...]:
    """Return the parts of an element other than its plain attribute sets, operations, and members."""
    inner = (*SET_TAGS, *_MEMBERS, "operations", "#comment")
    return (
        element.tag,
        dict(element.attributes),
        tuple(child for child in element.children if child.tag not in inner),
        tuple(child for child in element.children if child.tag in SET_TAGS and not is_plain(child)),
    )


def _diff_objects(old: Element, new: Element, name: str) -> list[Change] | None:
    """Return the deleted, changed and new objects of a section.

    Return None for a previously empty fencing topology, which must be created as a whole.
    """
    theirs, ours = _index_by_id(old), _index_by_id(new)
    if name == "fencing-topology" and not theirs:
        return None
    changes: list[Change] = []
    if name == "constraints":
        changes += _list_deleted_constraints(theirs, ours)
    else:
        changes += [ObjectDeletion(name, element) for id, element in theirs.items() if id not in ours]
    for id, element in ours.items():
        if id not in theirs:
            changes.append(ObjectCreation(name, element))
        elif element != theirs[id]:
            changes.append(ObjectReplacement(name, theirs[id], element))
    return changes


def _list_deleted_constraints(theirs: dict[str, Element], ours: dict[str, Element]) -> list[Change]:
    """Return the deleted constraints.

    If all move and ban constraints of a resource are deleted, they are combined into one `ConstraintClearing`.
    """
    changes: list[Change] = []
    by_resource: dict[str, list[Element]] = {}
    for id, element in theirs.items():
        if is_clearable(element):
            by_resource.setdefault(element.get("rsc") or "", []).append(element)
        elif id not in ours:
            changes.append(ObjectDeletion("constraints", element))
    for resource, constraints in by_resource.items():
        deleted = [constraint for constraint in constraints if constraint.id not in ours]
        if deleted and len(deleted) == len(constraints):
            changes.append(ConstraintClearing(resource, tuple(deleted)))
        else:
            changes += [ObjectDeletion("constraints", constraint) for constraint in deleted]
    return changes


def _diff_resources(old: Element, new: Element) -> list[Change] | None:
    """Return the resource changes, or None if a resource moved between containers in an unsupported way."""
    theirs, ours = _index_by_id(old), _index_by_id(new)
    inside_now = {child.id: child for top in ours.values() for child in top.all(*_MEMBERS)}
    first: list[Change] = []
    inner: list[Change] = []
    for id, element in theirs.items():
        if id in ours or id in inside_now:
            target = ours.get(id) or inside_now[id]
            changes = _list_deleted_members(element, target, new) or list(_diff_resource(element, target))
            inner += changes
        elif element.all(*_MEMBERS) and all(child.id in ours for child in element.all(*_MEMBERS)):
            first.append(ContainerRemoval(element))
            for child in element.all(*_MEMBERS):
                inner += _diff_resource(child, ours[child.id])
        else:
            first.append(ObjectDeletion("resources", element))
    last = _list_creations(theirs, ours)
    if last is None or _is_moved(first, new) or _is_moved(last, old):
        return None
    return [*first, *inner, *last]


def _list_creations(theirs: dict[str, Element], ours: dict[str, Element]) -> list[Change] | None:
    """Return the changes that add what only `ours` has, or None if a new container has both old and new members."""
    inside_before = {child.id for top in theirs.values() for child in top.all(*_MEMBERS)}
    creations: list[Change] = []
    for id, element in ours.items():
        if id in theirs or id in inside_before:
            continue
        members = element.all(*_MEMBERS)
        known = [child.id in theirs for child in members]
        if members and all(known):
            creations.append(ContainerCreation(element))
        elif any(known):
            return None
        else:
            creations.append(ObjectCreation("resources", element))
    return creations


def _list_deleted_members(old: Element, new: Element, resources: Element) -> list[Change]:
    """Return the deletions of group members if they are the only change, and the members are gone from `resources`."""
    if old.tag != "group" or not 0 < len(new.all("primitive")) < len(old.all("primitive")):
        return []
    ids = {descendant.id for descendant in resources.walk()}
    deleted = [member for member in old.all("primitive") if member.id not in ids]
    if old.with_children(child for child in old.children if child not in deleted) != new:
        return []
    return [ObjectDeletion("resources", member) for member in deleted]


def _is_moved(changes: Sequence[Change], other: Element) -> bool:
    """Return whether a deleted (or created) resource also exists elsewhere in the other configuration."""
    ids = set(list_ids(other))
    elements = (change.element for change in changes if isinstance(change, ObjectDeletion | ObjectCreation))
    return any(inner.id in ids for top in elements for inner in top.walk() if inner.tag in ("clone", *_MEMBERS))


def _diff_resource(old: Element, new: Element) -> Iterator[Change]:
    """Yield the changes to a resource that exists in both configurations."""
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
    """Return the new, changed and deleted operations.

    Return None if an operation is duplicated or has its own attribute sets, which prevents pairwise comparison.
    """
    theirs, ours = _index_operations(old), _index_operations(new)
    if theirs is None or ours is None:
        return None if old.all("operations") != new.all("operations") else []
    changes: list[Change] = []
    for key in dict.fromkeys((*theirs, *ours)):
        previous, other = theirs.get(key), ours.get(key)
        if previous is None or other is None or _strip_id(previous) != _strip_id(other):
            changes.append(OperationChange(new.id, previous, other))
    return changes


def _index_operations(resource: Element) -> dict[tuple[str, str], Element] | None:
    """Map (name, interval) to operations. Return None if any operation is duplicated or has children."""
    by_key: dict[tuple[str, str], Element] = {}
    for operations in resource.all("operations"):
        if operations.attributes:
            return None
        for operation in operations.all("op"):
            key = (operation.get("name") or "", operation.get("interval") or "")
            if key in by_key or operation.children:
                return None
            by_key[key] = operation
    return by_key


def _strip_id(operation: Element) -> Element:
    return operation.with_attributes({"id": None})
