"""Find, rename, and remove resource references in constraints, and resolve references to members and sets."""

from collections.abc import Callable

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language.object_kinds import CONSTRAINT_REFERENCES, CONSTRAINT_TAGS, REFERENCE_TAG
from hasim.simulator.tools.crm.language.parser.cursor import ParseContext

_FALSE_VALUES = ("no", "false", "off", "0")


def _list_set_members(constraint: Element) -> list[Element]:
    return [member for resource_set in constraint.all("resource_set") for member in resource_set.all("resource_ref")]


def is_simple(constraint: Element) -> bool:
    """Return whether a constraint has no resource sets."""
    return not _list_set_members(constraint)


def list_referenced_resources(constraint: Element) -> list[str]:
    """Return the ids of the resources that a constraint names."""
    if constraint.tag not in CONSTRAINT_TAGS:
        return []
    if constraint.tag == "rsc_location" and constraint.get("rsc"):
        return [constraint.get("rsc") or ""]
    if _list_set_members(constraint):
        return [member.id for member in _list_set_members(constraint)]
    names = {"rsc_colocation": ("rsc", "with-rsc"), "rsc_order": ("first", "then"), "rsc_ticket": ("rsc",)}
    resource_ids = (constraint.get(name) for name in names.get(constraint.tag, ()))
    return [resource_id for resource_id in resource_ids if resource_id is not None]


def refers_to(constraint: Element, resource: str) -> bool:
    """Return whether a constraint names a resource."""
    directly = any(constraint.get(name) == resource for name in CONSTRAINT_REFERENCES)
    return constraint.tag in CONSTRAINT_TAGS and (
        directly or any(reference.id == resource for reference in _list_set_members(constraint))
    )


def rename_reference(constraint: Element, old: str, new: str) -> Element:
    """Return the constraint with the resource `old` renamed to `new`, removing any duplicates from its sets."""
    names = [name for name in CONSTRAINT_REFERENCES if constraint.get(name) == old]
    if names:
        return constraint.with_attributes(dict.fromkeys(names, new))
    if not any(member.id == old for member in _list_set_members(constraint)):
        return constraint
    changed = _map_set_members(
        constraint, lambda reference: [reference.with_attributes({"id": new}) if reference.id == old else reference]
    )
    left = [member.id for member in _list_set_members(changed)]
    if len(left) != len(set(left)):
        changed = _remove_duplicates(changed)
    return _flatten_sets(changed) if len(_list_set_members(changed)) == 2 else changed


def _map_set_members(constraint: Element, change: Callable[[Element], list[Element]]) -> Element:
    children: list[Element] = []
    for child in constraint.children:
        if child.tag != "resource_set":
            children.append(child)
            continue
        members: list[Element] = []
        for member in child.children:
            if member.tag == "resource_ref":
                members += change(member)
            else:
                members.append(member)
        children.append(child.with_children(members))
    return constraint.with_children(children)


def _remove_duplicates(constraint: Element) -> Element:
    """Remove duplicate resources from a constraint's sets, keeping the last occurrence of each."""
    counts: dict[str, int] = {}
    for member in _list_set_members(constraint):
        counts[member.id] = counts.get(member.id, 0) + 1

    def once(member: Element) -> list[Element]:
        counts[member.id] -= 1
        return [] if counts[member.id] else [member]

    return _map_set_members(constraint, once)


def remove_reference(constraint: Element, resource: str) -> Element:
    """Remove a resource from a constraint. If two resources remain in ordered sets, the sets are flattened."""
    names = [name for name in CONSTRAINT_REFERENCES if constraint.get(name) == resource]
    if names:
        return constraint.with_attributes(dict.fromkeys(names))
    if not any(member.id == resource for member in _list_set_members(constraint)):
        return constraint
    changed = _map_set_members(constraint, lambda member: [] if member.id == resource else [member])
    kept = [child for child in changed.children if child.tag != "resource_set" or child.first("resource_ref")]
    changed = changed.with_children(kept)
    unordered = any(
        (resource_set.get("sequential") or "").lower() in _FALSE_VALUES and len(resource_set.all("resource_ref")) > 1
        for resource_set in changed.all("resource_set")
    )
    return _flatten_sets(changed) if len(_list_set_members(changed)) == 2 and not unordered else changed


def _flatten_sets(constraint: Element) -> Element:
    """Rewrite a constraint whose sets contain two resources as a simple constraint.

    In a colocation, two resources in a single set are swapped, because the second resource of a set depends on the
    first.
    """
    sets = constraint.all("resource_set")
    pairs = [(member, resource_set) for resource_set in sets for member in resource_set.all("resource_ref")]
    names = {"rsc_colocation": ("rsc", "with-rsc"), "rsc_order": ("first", "then")}.get(constraint.tag)
    if names is None or any((resource_set.get("require-all") or "").lower() in _FALSE_VALUES for resource_set in sets):
        return constraint.with_children(
            [
                child.with_attributes({"sequential": None}) if child.tag == "resource_set" else child
                for child in constraint.children
            ]
        )
    suffix = "action" if constraint.tag == "rsc_order" else "role"
    attributes: dict[str, str] = {}
    for name, (member, resource_set) in zip(names, pairs, strict=True):
        attributes[name] = member.id
        detail = resource_set.get(suffix)
        if detail:
            attributes[f"{name}-{suffix}"] = detail
    if len(sets) == 1 and constraint.tag == "rsc_colocation":
        attributes["rsc"], attributes["with-rsc"] = attributes["with-rsc"], attributes["rsc"]
    return Element(constraint.tag, {**constraint.attributes, **attributes})


def is_degenerate(constraint: Element, resource: str) -> bool:
    """Return whether a constraint has no effect because it has too few resources or relates `resource` to itself."""
    alone = constraint.tag in ("rsc_location", "rsc_ticket")
    members = _list_set_members(constraint)
    if members:
        return not alone and len(members) <= 1
    named = [constraint.get(name) for name in CONSTRAINT_REFERENCES if constraint.get(name) is not None]
    if alone:
        return len(named) < 1
    return named.count(resource) == 2 or len(named) < 2


def resolve_members(container: Element, find: Callable[[str], Element | None]) -> tuple[Element, list[str]]:
    """Replace a container's references with its members. Return the container and the IDs of missing members."""
    children: list[Element] = []
    missing: list[str] = []
    for child in container.children:
        if child.tag != REFERENCE_TAG:
            children.append(child)
            continue
        resolved = find(child.id)
        if resolved is None:
            missing.append(child.id)
        else:
            children.append(resolved)
    return container.with_children(children), missing


def resolve_set_ids(element: Element, context: ParseContext) -> Element:
    """Return the element with each id-ref to an object replaced by the ID of that object's attribute set."""
    id_ref = element.get("id-ref")
    if id_ref is not None:
        element = element.with_attributes({"id-ref": context.resolve_set(element.tag, id_ref)})
    if not element.children:
        return element
    return element.with_children([resolve_set_ids(child, context) for child in element.children])
