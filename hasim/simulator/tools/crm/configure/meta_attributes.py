"""Setting meta-attributes of resources, such as target-role and is-managed."""

from collections.abc import Callable, Iterable

from hasim.core.cib import Element
from hasim.simulator.tools.crm.configure.commit import store
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.ids import make_id
from hasim.simulator.tools.crm.language.object_index import CibObject
from hasim.simulator.tools.crm.language.object_kinds import CHILD_TAGS, RESOURCE_TAGS, SET_TAGS
from hasim.simulator.tools.crm.shell import CrmShell


def set_meta(shell: CrmShell, resources: Iterable[str], name: str, value: str) -> bool:
    """Set a meta-attribute on resources, and commit immediately unless there are other pending changes."""
    draft = shell.get_draft()
    if draft is None:
        return False
    editing = draft.has_changed
    if editing:
        shell.console.info(f"{shell.qualified_name}: Currently editing the CIB, changes will not be committed")
    if not all(set_resource_meta(shell, draft, resource, name, value) for resource in resources):
        shell.discard_draft()
        return False
    if editing:
        return True
    stored = store(shell, draft)
    shell.discard_draft()
    return stored


def set_resource_meta(shell: CrmShell, draft: DraftCib, pattern: str, name: str, value: str) -> bool:
    """Set a meta-attribute in the draft on the resources matching a pattern or tag. Return False if none match.

    The attribute is set directly on a primitive in a group, and on the outermost container for any other resource.
    """
    items = _select_resources(draft, pattern)
    if not items:
        shell.console.error(f"Resource not found: {pattern}")
        return False
    for id_ in [item.id for item in items]:
        item = draft.inventory.find_resource(id_)
        if item is None:
            continue
        in_group = item.element.tag == "primitive" and item.parent is not None and item.parent.element.tag == "group"
        target = item if in_group else item.top
        element = _clear_member_overrides(shell, target.element, name)
        draft.replace(target, _set_meta_attribute(draft, element, name, value))
    return True


def _clear_member_overrides(shell: CrmShell, target: Element, name: str) -> Element:
    """Remove a meta-attribute from the members of a possibly cloned group, if the user confirms.

    A member's value overrides the group's value. crm asks for each member. Without a terminal the answer is no, unless
    --force is given.
    """
    if target.tag == "clone":
        children = [
            _clear_member_overrides(shell, child, name) if child.tag == "group" else child for child in target.children
        ]
        return target.with_children(children)
    if target.tag != "group":
        return target
    return target.with_children([_clear_override(shell, child, name) for child in target.children])


def _clear_override(shell: CrmShell, member: Element, name: str) -> Element:
    pairs = (pair for nvset in member.all("meta_attributes") for pair in nvset.all("nvpair"))
    if member.tag not in CHILD_TAGS or all(pair.get("name") != name for pair in pairs):
        return member
    agreed = shell.confirm(f"Do you want to override '{name}' for child resource {member.id}?")
    return _remove_meta_attribute(member, name) if agreed else member


def _select_resources(draft: DraftCib, pattern: str) -> list[CibObject]:
    items = draft.inventory.find_matching(pattern)
    while any(item.kind.keyword == "tag" for item in items):
        flat: list[CibObject] = []
        for item in items:
            if item.kind.keyword == "tag":
                matches = (draft.inventory.find(reference.id) for reference in item.element.all("obj_ref"))
                flat += [match for match in matches if match is not None]
            else:
                flat.append(item)
        items = flat
    return [item for item in items if item.element.tag in RESOURCE_TAGS]


def _set_meta_attribute(draft: DraftCib, target: Element, name: str, value: str) -> Element:
    if target.tag == "clone":
        children = [
            _remove_meta_attribute(child, name) if child.tag in CHILD_TAGS else child for child in target.children
        ]
        target = target.with_children(children)
    target = _remove_empty_sets(target)
    sets = target.all("meta_attributes")
    if any(pair.get("name") == name for nvset in sets for pair in nvset.all("nvpair")):
        return _update_sets(target, lambda nvset: _set_value(nvset, name, value))
    used = draft.inventory.copy_ids()
    if not sets:
        fresh = Element("meta_attributes", {"id": make_id(Element("meta_attributes"), target.id, used)})
        target = target.with_child(fresh)
    return _update_sets(target, lambda nvset: _set_pair(nvset, name, value, used))


def _update_sets(target: Element, change: Callable[[Element], Element]) -> Element:
    return target.with_children(
        [change(child) if child.tag == "meta_attributes" else child for child in target.children]
    )


def _set_value(attributes: Element, name: str, value: str) -> Element:
    return attributes.with_children(
        [
            pair.with_attributes({"value": value}) if pair.tag == "nvpair" and pair.get("name") == name else pair
            for pair in attributes.children
        ]
    )


def _set_pair(attributes: Element, name: str, value: str, used: set[str]) -> Element:
    pair = Element("nvpair", {"name": name, "value": value})
    return attributes.with_child(
        Element("nvpair", {"id": make_id(pair, attributes.id, used), "name": name, "value": value})
    )


def _remove_meta_attribute(resource: Element, name: str) -> Element:
    def kept(attributes: Element) -> Element:
        return attributes.with_children([pair for pair in attributes.children if pair.get("name") != name])

    return _update_sets(resource, kept)


def _remove_empty_sets(element: Element) -> Element:
    children = [
        _remove_empty_sets(child)
        for child in element.children
        if child.children or child.tag not in SET_TAGS or child.get("id-ref")
    ]
    return element.with_children(children)
