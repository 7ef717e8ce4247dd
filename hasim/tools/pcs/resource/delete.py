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

__all__ = ["delete_resource"]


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
    found = find_any_resource(cib, id)
    if found is not None:
        _check_tags(cib, found)
        if found.tag in ("clone", "master") and list_members(found):
            found = list_members(found)[0]
            id = found.id
    if found is not None and found.tag == "bundle":
        return _delete_bundle(run, found)
    if found is not None and found.tag == "group":
        return _delete_group(run, found)
    if found is None or found.tag != "primitive":
        raise PcsError(f"Resource '{id}' does not exist.")
    _delete_primitive(run, id, tell=not _stop(run, id))
    return None


def _check_tags(cib: Cib, found: Element) -> None:
    """Raise Failure if a tag refers to the resource, or to one that is deleted with it."""
    ids = {each.id for each in _list_deleted(cib, found)}
    tags = sorted({tag.id for tag in cib.section("tags").all("tag") for each in tag.children if each.id in ids})
    if tags:
        which = "tags" if len(tags) > 1 else "the tag"
        raise PcsError(
            f"Unable to remove resource '{found.id}' because it is referenced in {which}: {format_quoted_list(tags)}"
        )


def _list_deleted(cib: Cib, found: Element) -> list[Element]:
    """The resources that are deleted together: its members, its clone, and a group of which it is the only member."""
    around = find_parent(cib, found)
    result = [each for each in found.walk() if each.tag in ("primitive", "group", "clone", "master", "bundle")]
    if around is not None and (
        around.tag in ("clone", "master") or (around.tag == "group" and len(list_members(around)) == 1)
    ):
        result.append(around)
        outer = find_parent(cib, around)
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
        if any(find_running_nodes(run, each.id) for each in list_members(group)):
            raise PcsError(_make_stop_error(f"group: {group.id}", text))
    for each in list_members(group):
        _delete_primitive(run, each.id, tell=True)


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
    for each in inner:
        _delete_primitive(run, each.id, tell=not _stop(run, each.id))
    cib = remove_references(run, run.cib, bundle.id, tell=not running)
    last = find_any_resource(cib, bundle.id)
    assert last is not None
    run.store(cib.edit(last, None))


def _stop(run: Invocation, id: str) -> bool:
    """Stop a running resource before it is deleted, unless forced; raises Failure if it does not stop.

    Returns whether it was running: in that case pcs prints nothing about the deletion that follows.
    """
    if run.force or run.on_file or not find_running_nodes(run, id):
        return False
    run.context.err(f"Attempting to stop: {id}... ")
    found = find_resource(run.cib, id, "primitive")
    assert found is not None
    run.store(set_values_in_first_set(run.cib, found, "meta_attributes", [("target-role", "Stopped")]))
    _, text = run.run_program("crm_resource", "--wait")
    if find_running_nodes(run, id):
        raise PcsError(_make_stop_error(id, text))
    run.err("Stopped")
    return True


def _make_stop_error(what: str, text: str) -> str:
    return f"Unable to stop: {what} before deleting (re-run with --force to force deletion)\n\n{text}".strip()


def _delete_primitive(run: Invocation, id: str, *, tell: bool) -> None:
    """Delete a primitive, its constraints, and containers that would be empty; `tell` prints what is removed."""
    cib = remove_references(run, run.cib, id, tell=tell)
    found = find_resource(cib, id, "primitive")
    assert found is not None
    group = find_parent(cib, found)
    if group is None or group.tag != "group" or len(list_members(group)) > 1:
        outer = group if group is not None and group.tag in ("clone", "master") else found
        if tell:
            run.err(f"Deleting Resource - {id}")
        run.store(cib.edit(outer, None))
        return
    clone = find_parent(cib, group)
    if clone is None:
        cib = remove_references(run, cib, group.id, tell=tell)
        what = "and group"
    else:
        cib = remove_references(run, cib, group.id)
        cib = remove_references(run, cib, clone.id, tell=tell)
        what = "and group and clone" if clone.tag == "clone" else "and group and M/S"
    if tell:
        run.err(f"Deleting Resource ({what}) - {id}")
    last = find_any_resource(cib, (clone or group).id)
    assert last is not None
    run.store(cib.edit(last, None))
