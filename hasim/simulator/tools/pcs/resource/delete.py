"""`pcs resource delete`."""

from dataclasses import replace

from hasim.core.cib import Cib, Element
from hasim.core.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.simulator.tools.common.cib_file import CibFile
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import FORCE, Invocation, format_quoted_list
from hasim.simulator.tools.pcs.lookup import find_any_resource, find_parent, get_resource, list_members
from hasim.simulator.tools.pcs.references import remove_references
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.resource.state import set_meta_for_all
from hasim.simulator.tools.pcs.resource.wait import find_running_nodes
from hasim.simulator.tools.pcs.stonith.deprecation import warn_about_stonith

_LABELS = {
    "primitive": "Resource",
    "group": "Group",
    "clone": "Clone",
    "master": "Clone",
    "rsc_location": "Location constraint",
    "rsc_colocation": "Colocation constraint",
    "rsc_order": "Order constraint",
    "rsc_ticket": "Ticket constraint",
    "resource_set": "Resource set",
    "tag": "Tag",
    "fencing-level": "Fencing level",
}


@command("resource delete|remove", "<resource, group or clone id>...", options="-f --force")
def delete(run: Invocation, words: list[str]) -> None:
    """Delete a resource and its constraints. The resource is stopped first unless you use --force."""
    warn_about_stonith(run, words, "pcs stonith delete")
    delete_resources(run, words)


def delete_resources(run: Invocation, ids: list[str]) -> None:
    """Delete resources.

    pcs 0.9 deletes only the first resource. Later 0.11 releases accept several resources and print the same messages as
    0.12.
    """
    if not ids:
        raise PcsUsageError
    if run.release is PcsRelease.V0_9 or (run.release is PcsRelease.V0_11 and len(ids) == 1):
        return delete_resource(run, ids[0])
    missing = {id for id in ids if find_any_resource(run.cib, id) is None}
    if missing:
        raise PcsError(f"Unable to find resource{'s' * (len(missing) > 1)}: {format_quoted_list(missing)}")
    _report_dependents(run, ids)
    if not run.force and not run.on_file:
        _stop_all(run, ids)
    run.store(_remove_all(run, ids))
    return None


def _remove_all(run: Invocation, ids: list[str]) -> Cib:
    """Return the CIB without the resources and everything that depends on them, printing nothing."""
    quiet, _, _ = run.context.capture_output()
    trial = Invocation(replace(quiet, cluster=CibFile(run.cib.text())), {})
    for id in ids:
        if (resource := find_any_resource(trial.cib, id)) is not None:
            for element in _list_deleted(trial.cib, resource):
                trial.store(remove_references(trial, trial.cib, element.id))
            delete_resource(trial, id)
    return trial.cib.with_root_attributes(dict(run.cib.root.attributes))


def _report_dependents(run: Invocation, ids: list[str]) -> None:
    """Print the elements that are deleted together with the resources."""
    kept = {element.id for element in _remove_all(run, ids).configuration.walk()}
    removed: dict[str, set[str]] = {}
    for element in run.cib.configuration.walk():
        if element.tag in _LABELS and element.id not in kept and element.id not in ids:
            removed.setdefault(_LABELS[element.tag], set()).add(element.id)
    if removed:
        run.err(f"Removing dependant element{'s' * (sum(map(len, removed.values())) > 1)}:")
    for label, names in sorted(removed.items()):
        run.err(f"  {label}{'s' * (len(names) > 1)}: {format_quoted_list(names)}")


def _stop_all(run: Invocation, ids: list[str]) -> None:
    """Stop all the resources at once, and raise PcsError if any keeps running."""
    run.err(f"Stopping resource{'s' * (len(ids) > 1)} {format_quoted_list(ids)} before deleting")
    resources = [element for element in run.cib.resources.walk() if element.id in ids]
    members = [member.id for element in resources for member in element.walk() if member.tag in RESOURCE_TAGS]
    run.store(set_meta_for_all(run.cib, members, "target-role", "Stopped"))
    run.err("Waiting for the cluster to apply configuration changes...")
    run.run_program("crm_resource", "--wait")
    running = [id for id in ids if find_running_nodes(run, id)]
    if running:
        listed = format_quoted_list(running)
        raise PcsError(f"Cannot stop resource{'s' * (len(running) > 1)} {listed} before deleting{FORCE}")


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
    """Raise PcsError if a tag refers to the resource or to any resource that is deleted with it."""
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
    """List the resources deleted with a resource. These are its members, its clone, and its group if left empty."""
    container = find_parent(cib, resource)
    result = [descendant for descendant in resource.walk() if descendant.tag in RESOURCE_TAGS]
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
    run.store(set_meta_for_all(run.cib, [group.id], "target-role", "Stopped"))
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
        _stop_and_wait(run, bundle.id, f"Stopping bundle '{bundle.id}'... ")
    for member in inner:
        _delete_primitive(run, member.id, verbose=not _stop(run, member.id))
    cib = remove_references(run, run.cib, bundle.id, verbose=not running)
    run.store(cib.edit(get_resource(cib, bundle.id), None))


def _stop(run: Invocation, id: str) -> bool:
    """Stop a running resource before it is deleted, unless forced. Raises PcsError if it does not stop.

    Returns whether it was running: in that case pcs prints nothing about the deletion that follows.
    """
    if run.force or run.on_file or not find_running_nodes(run, id):
        return False
    _stop_and_wait(run, id, f"Attempting to stop: {id}... ")
    return True


def _stop_and_wait(run: Invocation, id: str, announcement: str) -> None:
    run.err(announcement, end="")
    run.store(set_meta_for_all(run.cib, [id], "target-role", "Stopped"))
    _, text = run.run_program("crm_resource", "--wait")
    if find_running_nodes(run, id):
        raise PcsError(_make_stop_error(id, text))
    run.err("Stopped")


def _make_stop_error(description: str, text: str) -> str:
    return f"Unable to stop: {description} before deleting (re-run with --force to force deletion)\n\n{text}".strip()


def _delete_primitive(run: Invocation, id: str, *, verbose: bool) -> None:
    """Delete a primitive, its constraints and any emptied containers; `verbose` prints what is removed."""
    cib = remove_references(run, run.cib, id, verbose=verbose)
    primitive = get_resource(cib, id)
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
    run.store(cib.edit(get_resource(cib, (clone or group).id), None))
