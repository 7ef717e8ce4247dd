"""`pcs resource delete`."""

from __future__ import annotations

from hasim.cib import Cib, Element
from hasim.tools.pcs.cib_edits import set_values_in_first_set
from hasim.tools.pcs.command_registry import command
from hasim.tools.pcs.errors import PcsError, PcsUsageError
from hasim.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.tools.pcs.lookup import find_any_resource, find_parent, find_resource, list_members
from hasim.tools.pcs.references import remove_references
from hasim.tools.pcs.resource.wait import find_running_nodes
from hasim.tools.pcs.stonith_deprecation import warn_about_stonith


@command("resource delete|remove", "<resource, group or clone id>", options="-f --force")
def delete(run: Invocation, words: list[str]) -> None:
    """Delete a resource and all constraints about it; it is stopped before, unless forced."""
    if len(words) != 1:
        raise PcsUsageError
    warn_about_stonith(run, words[:1], "pcs stonith delete")
    delete_resource(run, words[0])


def delete_resource(run: Invocation, id: str) -> None:
    """Delete a resource and everything in it."""
    cib = run.cib
    resource = find_any_resource(cib, id)
    if resource is not None:
        _check_tags(cib, resource)
        if resource.tag in ("clone", "master") and list_members(resource):
            resource = list_members(resource)[0]
            id = resource.id
    if resource is not None and resource.tag == "bundle":
        return _delete_bundle(run, resource)
    if resource is not None and resource.tag == "group":
        return _delete_group(run, resource)
    if resource is None or resource.tag != "primitive":
        raise PcsError(f"Resource '{id}' does not exist.")
    _delete_primitive(run, id, verbose=not _stop(run, id))
    return None


def _check_tags(cib: Cib, resource: Element) -> None:
    """Raise PcsError if a tag refers to the resource, or to one that is deleted with it."""
    ids = {descendant.id for descendant in _list_deleted(cib, resource)}
    tags = sorted(
        {tag.id for tag in cib.section("tags").all("tag") for reference in tag.children if reference.id in ids}
    )
    if tags:
        which = "tags" if len(tags) > 1 else "the tag"
        raise PcsError(
            f"Unable to remove resource '{resource.id}' because it is referenced in {which}: {format_quoted_list(tags)}"
        )


def _list_deleted(cib: Cib, resource: Element) -> list[Element]:
    """List what is deleted with a resource: its members, its clone, and a group in which it is the only member."""
    container = find_parent(cib, resource)
    result = [
        descendant
        for descendant in resource.walk()
        if descendant.tag in ("primitive", "group", "clone", "master", "bundle")
    ]
    if container is not None and (
        container.tag in ("clone", "master") or (container.tag == "group" and len(list_members(container)) == 1)
    ):
        result.append(container)
        outer = find_parent(cib, container)
        result += [outer] if outer is not None else []
    return result


def _delete_group(run: Invocation, group: Element) -> None:
    run.err(f"Removing group: {group.id} (and all resources within group)")
    run.err(f"Stopping all resources in group: {group.id}...")
    now = find_any_resource(run.cib, group.id)
    assert now is not None
    run.store(set_values_in_first_set(run.cib, now, "meta_attributes", [("target-role", "Stopped")]))
    if not run.force and not run.on_file:
        _, text = run.run_program("crm_resource", "--wait")
        if any(find_running_nodes(run, member.id) for member in list_members(group)):
            raise PcsError(_make_stop_error(f"group: {group.id}", text))
    for member in list_members(group):
        _delete_primitive(run, member.id, verbose=True)


def _delete_bundle(run: Invocation, bundle: Element) -> None:
    inner = list_members(bundle)
    more = f" and its inner resource '{inner[0].id}'" if inner else ""
    run.err(f"Deleting bundle '{bundle.id}'{more}")
    running = not run.force and not run.on_file and bool(find_running_nodes(run, bundle.id))
    if running:
        run.context.err(f"Stopping bundle '{bundle.id}'... ")
        run.store(set_values_in_first_set(run.cib, bundle, "meta_attributes", [("target-role", "Stopped")]))
        _, text = run.run_program("crm_resource", "--wait")
        if find_running_nodes(run, bundle.id):
            raise PcsError(_make_stop_error(bundle.id, text))
        run.err("Stopped")
    for member in inner:
        _delete_primitive(run, member.id, verbose=not _stop(run, member.id))
    cib = remove_references(run, run.cib, bundle.id, verbose=not running)
    last = find_any_resource(cib, bundle.id)
    assert last is not None
    run.store(cib.edit(last, None))


def _stop(run: Invocation, id: str) -> bool:
    """Stop a running resource before it is deleted, unless forced; raises PcsError if it does not stop.

    Returns whether it was running: in that case pcs prints nothing about the deletion that follows.
    """
    if run.force or run.on_file or not find_running_nodes(run, id):
        return False
    run.context.err(f"Attempting to stop: {id}... ")
    primitive = find_resource(run.cib, id, "primitive")
    assert primitive is not None
    run.store(set_values_in_first_set(run.cib, primitive, "meta_attributes", [("target-role", "Stopped")]))
    _, text = run.run_program("crm_resource", "--wait")
    if find_running_nodes(run, id):
        raise PcsError(_make_stop_error(id, text))
    run.err("Stopped")
    return True


def _make_stop_error(description: str, text: str) -> str:
    return f"Unable to stop: {description} before deleting (re-run with --force to force deletion)\n\n{text}".strip()


def _delete_primitive(run: Invocation, id: str, *, verbose: bool) -> None:
    """Delete a primitive, its constraints and any emptied containers; `verbose` prints what is removed."""
    cib = remove_references(run, run.cib, id, verbose=verbose)
    primitive = find_resource(cib, id, "primitive")
    assert primitive is not None
    group = find_parent(cib, primitive)
    if group is None or group.tag != "group" or len(list_members(group)) > 1:
        outer = group if group is not None and group.tag in ("clone", "master") else primitive
        if verbose:
            run.err(f"Deleting Resource - {id}")
        run.store(cib.edit(outer, None))
        return
    clone = find_parent(cib, group)
    if clone is None:
        cib = remove_references(run, cib, group.id, verbose=verbose)
        description = "and group"
    else:
        cib = remove_references(run, cib, group.id)
        cib = remove_references(run, cib, clone.id, verbose=verbose)
        description = "and group and clone" if clone.tag == "clone" else "and group and M/S"
    if verbose:
        run.err(f"Deleting Resource ({description}) - {id}")
    last = find_any_resource(cib, (clone or group).id)
    assert last is not None
    run.store(cib.edit(last, None))
