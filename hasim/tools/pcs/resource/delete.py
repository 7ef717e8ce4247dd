"""`pcs resource delete`."""

from __future__ import annotations

from hasim.cib import Cib, Element
from hasim.tools.pcs.cib_edits import with_values_first
from hasim.tools.pcs.command_registry import command
from hasim.tools.pcs.errors import Failure, UsageFault
from hasim.tools.pcs.invocation import Run, quoted_list
from hasim.tools.pcs.lookup import any_resource, members, parent, resource
from hasim.tools.pcs.references import without_references
from hasim.tools.pcs.resource.wait import where
from hasim.tools.pcs.stonith_deprecation import warn_about_stonith

__all__ = ["delete_resource"]


@command("resource delete|remove", "<resource, group or clone id>", options="-f --force")
def delete(run: Run, words: list[str]) -> None:
    """Delete a resource and all constraints about it; it is stopped before, unless forced."""
    if len(words) != 1:
        raise UsageFault
    warn_about_stonith(run, words[:1], "pcs stonith delete")
    delete_resource(run, words[0])


def delete_resource(run: Run, id: str) -> None:
    """Delete a resource and everything in it."""
    cib = run.cib
    found = any_resource(cib, id)
    if found is not None:
        _check_tags(cib, found)
        if found.tag in ("clone", "master") and members(found):
            found = members(found)[0]
            id = found.id
    if found is not None and found.tag == "bundle":
        return _delete_bundle(run, found)
    if found is not None and found.tag == "group":
        return _delete_group(run, found)
    if found is None or found.tag != "primitive":
        raise Failure(f"Resource '{id}' does not exist.")
    _delete_primitive(run, id, tell=not _stop(run, id))
    return None


def _check_tags(cib: Cib, found: Element) -> None:
    """Raise Failure if a tag refers to the resource, or to one that is deleted with it."""
    ids = {each.id for each in _going(cib, found)}
    tags = sorted({tag.id for tag in cib.section("tags").all("tag") for each in tag.children if each.id in ids})
    if tags:
        which = "tags" if len(tags) > 1 else "the tag"
        raise Failure(
            f"Unable to remove resource '{found.id}' because it is referenced in {which}: {quoted_list(tags)}"
        )


def _going(cib: Cib, found: Element) -> list[Element]:
    """The resources that are deleted together: its members, its clone, and a group of which it is the only member."""
    around = parent(cib, found)
    result = [each for each in found.walk() if each.tag in ("primitive", "group", "clone", "master", "bundle")]
    if around is not None and (
        around.tag in ("clone", "master") or (around.tag == "group" and len(members(around)) == 1)
    ):
        result.append(around)
        outer = parent(cib, around)
        result += [outer] if outer is not None else []
    return result


def _delete_group(run: Run, group: Element) -> None:
    run.say(f"Removing group: {group.id} (and all resources within group)")
    run.say(f"Stopping all resources in group: {group.id}...")
    now = any_resource(run.cib, group.id)
    assert now is not None
    run.store(with_values_first(run.cib, now, "meta_attributes", [("target-role", "Stopped")]))
    if not run.force and not run.on_file:
        _, text = run.program("crm_resource", "--wait")
        if any(where(run, each.id) for each in members(group)):
            raise Failure(_not_stopped(f"group: {group.id}", text))
    for each in members(group):
        _delete_primitive(run, each.id, tell=True)


def _delete_bundle(run: Run, bundle: Element) -> None:
    inner = members(bundle)
    more = f" and its inner resource '{inner[0].id}'" if inner else ""
    run.say(f"Deleting bundle '{bundle.id}'{more}")
    running = not run.force and not run.on_file and bool(where(run, bundle.id))
    if running:
        run.context.err(f"Stopping bundle '{bundle.id}'... ")
        run.store(with_values_first(run.cib, bundle, "meta_attributes", [("target-role", "Stopped")]))
        _, text = run.program("crm_resource", "--wait")
        if where(run, bundle.id):
            raise Failure(_not_stopped(bundle.id, text))
        run.say("Stopped")
    for each in inner:
        _delete_primitive(run, each.id, tell=not _stop(run, each.id))
    cib = without_references(run, run.cib, bundle.id, tell=not running)
    last = any_resource(cib, bundle.id)
    assert last is not None
    run.store(cib.edit(last, None))


def _stop(run: Run, id: str) -> bool:
    """Stop a running resource before it is deleted, unless forced; raises Failure if it does not stop.

    Returns whether it was running: in that case pcs prints nothing about the deletion that follows.
    """
    if run.force or run.on_file or not where(run, id):
        return False
    run.context.err(f"Attempting to stop: {id}... ")
    found = resource(run.cib, id, "primitive")
    assert found is not None
    run.store(with_values_first(run.cib, found, "meta_attributes", [("target-role", "Stopped")]))
    _, text = run.program("crm_resource", "--wait")
    if where(run, id):
        raise Failure(_not_stopped(id, text))
    run.say("Stopped")
    return True


def _not_stopped(what: str, text: str) -> str:
    return f"Unable to stop: {what} before deleting (re-run with --force to force deletion)\n\n{text}".strip()


def _delete_primitive(run: Run, id: str, *, tell: bool) -> None:
    """Delete a primitive, its constraints, and containers that would be empty; `tell` prints what is removed."""
    cib = without_references(run, run.cib, id, tell=tell)
    found = resource(cib, id, "primitive")
    assert found is not None
    group = parent(cib, found)
    if group is None or group.tag != "group" or len(members(group)) > 1:
        outer = group if group is not None and group.tag in ("clone", "master") else found
        if tell:
            run.say(f"Deleting Resource - {id}")
        run.store(cib.edit(outer, None))
        return
    clone = parent(cib, group)
    if clone is None:
        cib = without_references(run, cib, group.id, tell=tell)
        what = "and group"
    else:
        cib = without_references(run, cib, group.id)
        cib = without_references(run, cib, clone.id, tell=tell)
        what = "and group and clone" if clone.tag == "clone" else "and group and M/S"
    if tell:
        run.say(f"Deleting Resource ({what}) - {id}")
    last = any_resource(cib, (clone or group).id)
    assert last is not None
    run.store(cib.edit(last, None))
