"""Delete and rename objects in a draft."""

from collections.abc import Sequence

from hasim.simulator.tools.crm.language import constraint_references
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.formatter.configuration import sort_for_display
from hasim.simulator.tools.crm.language.object_index import CibObject
from hasim.simulator.tools.crm.language.object_kinds import CONSTRAINT_TAGS, CONTAINER_TAGS, RESOURCE_TAGS


def delete(draft: DraftCib, ids: Sequence[str], *, force: bool = False, quiet: bool = False) -> bool:
    """Delete objects and their dependents. Return False if an object is running, or is missing and `force` is false."""
    succeeded = True
    chosen: list[CibObject] = []
    for id_ in ids:
        item = draft.inventory.find(id_)
        if item is None:
            if not force:
                draft.messages.error(f"object {id_} does not exist")
                succeeded = False
            continue
        users = _find_template_users(draft, item, chosen, ids)
        running = next((user.id for user in [item, *users] if not draft.can_delete(user.id)), None)
        if running is not None:
            draft.messages.error(f"resource {running} is running, can't delete it")
            succeeded = False
            continue
        for user in users:
            draft.messages.info(f"hanging {user} deleted")
        chosen += [*users, item]
    for name, is_node in [(item.id, item.is_node) for item in reversed(sort_for_display(chosen))]:
        current = draft.inventory.find_node(name) if is_node else draft.inventory.find(name)
        if current is not None:
            _delete_with_parent(draft, current, quiet)
    return succeeded


def _find_template_users(
    draft: DraftCib, item: CibObject, chosen: list[CibObject], ids: Sequence[str]
) -> list[CibObject]:
    """Return the primitives that use a template and are deleted with it."""
    if item.kind.keyword != "rsc_template":
        return []
    users = [user for user in draft.inventory.select("primitive") if user.element.get("template") == item.id]
    return [user for user in users if user not in chosen and user.id not in ids]


def _delete_with_parent(draft: DraftCib, item: CibObject, quiet: bool) -> None:
    """Delete an object. If it is the only member of a container, delete the container too."""
    if item.parent is not None and len(draft.list_members(item.parent)) == 1:
        name = item.id
        _delete_with_parent(draft, item.parent, quiet)
        current = draft.inventory.find(name)
        if current is None:
            return
        item = current
    remove(draft, item, quiet=quiet)


def remove(draft: DraftCib, item: CibObject, *, quiet: bool = False) -> None:
    """Remove an object but keep its members, and delete the tags and constraints that become empty.

    A constraint on a container is transferred to its first member. `quiet` suppresses the removal messages.
    """
    freed = draft.inventory.list_children(item)
    draft.detach(item)
    draft.changed.pop((item.is_node, item.id), None)
    for child in freed:
        draft.append(child.kind, child.element)
    draft.removed = True
    _remove_from_tags(draft, item, quiet)
    if item.element.tag in RESOURCE_TAGS:
        for name in [constraint.id for constraint in draft.find_constraints(item.id)]:
            _remove_from_constraint(draft, name, item, freed, quiet)


def _remove_from_tags(draft: DraftCib, item: CibObject, quiet: bool) -> None:
    tags = draft.inventory.select("tag")
    for name in [tag.id for tag in tags if any(reference.id == item.id for reference in tag.element.children)]:
        tag = draft.inventory.find_resource(name)
        if tag is None:
            continue
        left = [reference for reference in tag.element.children if reference.id != item.id]
        draft.replace(tag, tag.element.with_children(left))
        if not any(reference.tag == "obj_ref" for reference in left):
            current = draft.inventory.find_resource(name)
            assert current is not None
            remove(draft, current, quiet=quiet)
            if not quiet:
                draft.messages.info(f"hanging {tag} deleted")


def _remove_from_constraint(draft: DraftCib, name: str, item: CibObject, freed: list[CibObject], quiet: bool) -> None:
    constraint = draft.inventory.find_resource(name)
    if constraint is None:
        return
    if constraint_references.is_simple(constraint.element) and freed:
        draft.redirect(constraint, item.id, freed[0].id)
        constraint = draft.inventory.find_resource(name)
        assert constraint is not None
    element = constraint_references.remove_reference(constraint.element, item.id)
    lost = element is not constraint.element
    if lost:
        draft.replace(constraint, element)
        constraint = draft.inventory.find_resource(name)
        assert constraint is not None
    if constraint_references.is_degenerate(element, item.id):
        remove(draft, constraint, quiet=quiet)
        if not quiet:
            draft.messages.info(f"hanging {constraint} deleted")
    elif lost:
        draft.messages.info(f"constraint {constraint} updated")


def rename(draft: DraftCib, old: str, new: str, *, live: bool = False) -> bool:
    """Rename an object and update the constraints that refer to it. Return False on failure."""
    if new in draft.inventory.copy_ids():
        draft.messages.error(f"{new}: id is already in use")
        return False
    item = draft.inventory.find(old)
    if item is None:
        draft.messages.error(f"object {old} does not exist")
        return False
    if item.kind.keyword == "fencing_topology":
        return False
    if not draft.can_delete(item.id):
        draft.messages.error(f"cannot rename a running resource ({item.id})")
        return False
    if item.is_node and not live:
        draft.messages.error("cannot rename nodes")
        return False
    if item.element.tag in RESOURCE_TAGS:
        for name in [constraint.id for constraint in draft.find_constraints(old)]:
            constraint = draft.inventory.find_resource(name)
            if constraint is not None:
                draft.redirect(constraint, old, new)
    current = draft.inventory.find(old)
    assert current is not None
    draft.cib = draft.cib.edit(current.element, current.element.with_attributes({"id": new}))
    draft.mark_changed(new, is_node=current.is_node)
    return True


def erase(draft: DraftCib, *, force: bool = False) -> bool:
    """Delete everything except the nodes. If a resource is running, nothing is deleted and the result is False.

    An object that was already removed as a side effect, such as a tag with no members left, is reported as missing
    unless `force` is set.
    """
    objects = [
        item
        for item in draft.inventory.items
        if not item.is_node
        and item.element.tag not in CONSTRAINT_TAGS
        and not (item.element.tag in CONTAINER_TAGS and draft.list_members(item))
    ]
    running = [item.id for item in objects if not draft.can_delete(item.id)]
    for id_ in running:
        draft.messages.warning(f"resource {id_} is running, can't delete it")
    if running:
        draft.messages.error("CIB erase aborted (nothing was deleted)")
        return False
    for id_ in [item.id for item in objects]:
        delete(draft, [id_], force=force, quiet=True)
    return True


def erase_nodes(draft: DraftCib) -> None:
    """Delete the nodes."""
    for item in draft.inventory.select("node"):
        current = draft.inventory.find_node(item.id)
        if current is not None:
            remove(draft, current)
