"""`pcs resource group` and `ungroup`."""

from hasim.core.cib import Cib, Element
from hasim.core.cib.schema.integrity import find_schema_violations
from hasim.simulator.linux.program_notes import Refusal
from hasim.simulator.tools.pcs import lookup
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.ids import find_id_error
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.references import remove_references
from hasim.simulator.tools.pcs.resource.wait import wait_for, wait_until_idle
from hasim.simulator.tools.pcs.stonith.deprecation import warn_about_ability


@command(
    "resource group add",
    "<group id> <resource id>... [--before <resource id> | --after <resource id>]",
    options="--wait -f --after --before",
    min_args=2,
)
def add_to_group(run: Invocation, words: list[str]) -> None:
    """Add resources to a group, creating the group if necessary."""
    if "--after" in run.options and "--before" in run.options:
        raise PcsUsageError("you cannot specify both --before and --after")
    cib = run.cib
    adjacent = run.options.get("--after") or run.options.get("--before") or ""
    if adjacent and lookup.find_defining_element(cib, adjacent) is None:
        run.fail(f"'{adjacent}' does not exist")
    group = lookup.find_defining_element(cib, words[0])
    if group is None and find_id_error(words[0], "group name"):
        run.error(find_id_error(words[0], "group name"))
    elements = [lookup.find_defining_element(cib, resource_id) for resource_id in words[1:]]
    for id, element in zip(words[1:], elements, strict=True):
        if element is None:
            run.error(f"'{id}' does not exist")
    resources = [resource for resource in elements if resource is not None]
    if any(resource.get("class") == "stonith" for resource in resources):
        warn_about_ability(run, "stonith resource")
    group = group or Element("group", {"id": words[0]})
    _check_members(run, cib, group, resources, adjacent)
    run.raise_if_failed()
    changed = _move_into_group(cib, group, resources, adjacent, after="--after" in run.options)
    run.store(_remove_emptied_groups(run, changed))
    wait_for(run, words[0])


def _remove_emptied_groups(run: Invocation, changed: Cib) -> Cib:
    """Remove groups that have become empty. Abort if such a group is still referenced."""
    emptied = [
        element for element in changed.resources.walk() if element.tag == "group" and not lookup.list_members(element)
    ]
    for emptied_group in emptied:
        changed = changed.edit(lookup.find_parent(changed, emptied_group) or emptied_group, None)
    if emptied and find_schema_violations(changed):
        for emptied_group in emptied:
            before = lookup.find_any_resource(run.cib, emptied_group.id)
            inside = [member.id for member in lookup.list_members(before)] if before is not None else []
            plural = "s" if len(inside) > 1 else ""
            run.error(
                f"Unable to move resource{plural} {format_quoted_list(inside)} "
                f"as it would leave group '{emptied_group.id}' empty. "
                f"Please, use the 'pcs resource ungroup {emptied_group.id}' command first."
            )
        run.raise_if_failed()
    return changed


def _check_members(run: Invocation, cib: Cib, group: Element, resources: list[Element], adjacent: str) -> None:
    """Report resources that cannot be added to the group, and validate the adjacent resource."""
    for resource in resources:
        if resource.tag not in ("primitive", "group", "clone", "master", "bundle"):
            run.error(f"'{resource.id}' is not a resource")
        elif resource.tag != "primitive":
            kind = lookup.describe_tag(resource.tag)
            run.error(f"'{resource.id}' is {kind} resource, {resource.tag} resources cannot be put into a group")
        else:
            container = lookup.find_parent(cib, resource)
            if container is not None and container.tag != "group":
                kind = lookup.describe_tag(container.tag)
                run.error(
                    f"'{resource.id}' cannot be put into a group because its parent '{container.id}' is {kind} resource"
                )
    if group.tag != "group":
        run.error(f"'{group.id}' is not a group")
        return
    ids = [resource.id for resource in resources]
    if not ids:
        run.error(f"Cannot modify group '{group.id}', no resources to add or remove specified")
    inside = [member.id for member in lookup.list_members(group)]
    duplicated = sorted({id for id in ids if ids.count(id) > 1})
    if duplicated:
        run.error(f"Resources to add or remove must be unique, duplicate resources: {format_quoted_list(duplicated)}")
    if adjacent:
        if adjacent not in inside:
            run.error(f"There is no resource '{adjacent}' in the group '{group.id}', cannot add resources next to it")
        if adjacent in ids:
            run.error(f"Cannot put resource '{adjacent}' next to itself")
        if not ids:
            run.error(f"Cannot specify adjacent resource '{adjacent}' without resources to add")
    else:
        twice = sorted(set(ids) & set(inside))
        if twice:
            run.context.notes.refuse(Refusal.ALREADY_EXISTS)
            plural = len(twice) > 1
            run.error(
                f"Cannot add resource{'s' * plural} {format_quoted_list(twice)}, "
                f"{'they are' if plural else 'it is'} already "
                f"present in group '{group.id}'"
            )


def _move_into_group(cib: Cib, group: Element, resources: list[Element], adjacent: str, *, after: bool) -> Cib:
    """Return the CIB with the resources moved into the group, next to the adjacent resource or at the end."""
    if lookup.find_any_resource(cib, group.id) is None:
        cib = cib.with_section(cib.resources.with_child(group))
    for resource in resources:
        cib = cib.edit(next(old for old in cib.resources.walk() if old is resource), None)
    now = lookup.get_resource(cib, group.id)
    at = len(now.children)
    if adjacent:
        at = next(index for index, child in enumerate(now.children) if child.id == adjacent) + (1 if after else 0)
    return cib.edit(now, now.with_children((*now.children[:at], *resources, *now.children[at:])))


@command("resource group list", options="-f", nargs=0)
def list_groups(run: Invocation, words: list[str]) -> None:
    """List groups and their members."""
    for group in (element for element in run.cib.resources.walk() if element.tag == "group"):
        run.out(" ".join([f"{group.id}:", *(member.id for member in group.all("primitive"))]))


@command("resource group delete|remove", "<group id> [<resource id>...]", options="--wait -f")
@command("resource ungroup", "<group id> [<resource id>...]", options="--wait -f", min_args=1)
def ungroup(run: Invocation, words: list[str]) -> None:
    """Remove the given resources, or all resources, from a group."""
    run.store(move_out_of_group(run, run.cib, words[0], words[1:]))
    wait_until_idle(run, quiet=True)


def move_out_of_group(run: Invocation, cib: Cib, group_id: str, ids: list[str]) -> Cib:
    """Return the CIB with the given members (all if `ids` is empty) moved to the end of the resources section.

    The group is deleted if it becomes empty. Raises PcsError if this would empty a cloned group that has several
    members.
    """
    group = lookup.find_resource(cib, group_id, "group")
    if group is None:
        raise PcsError(f"Group '{group_id}' does not exist")
    inside = {member.id: member for member in lookup.list_members(group)}
    missing = next((id for id in ids if id not in inside), None)
    if missing is not None:
        raise PcsError(f"Resource '{missing}' does not exist in group '{group_id}'")
    moved = [inside[id] for id in (ids or inside)]
    container = lookup.find_parent(cib, group)
    if container is not None and len(inside) > 1 and len(moved) == len(inside):
        raise PcsError("Cannot remove all resources from a cloned group")
    stays = container is not None and len(inside) == 1
    for member in moved:
        cib = cib.edit(member, None)
    if len(moved) == len(inside):
        emptied = lookup.get_resource(cib, group_id)
        cib = cib.edit(emptied, None)
        if stays:
            assert container is not None
            clone = lookup.get_resource(cib, container.id)
            cib = cib.edit(clone, clone.with_child(moved[0]))
        cib = remove_references(run, cib, group_id, verbose=True)
    return cib if stays else cib.with_section(cib.resources.with_children((*cib.resources.children, *moved)))
