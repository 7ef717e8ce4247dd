"""`pcs resource clone`, `promotable` and `unclone`."""

from collections.abc import Mapping

from hasim.core.cib import Cib, Element
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.tools.pcs.arguments import parse_assignments
from hasim.simulator.tools.pcs.cib_edits import set_values
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_id_error, make_unique_id
from hasim.simulator.tools.pcs.invocation import FORCE, Invocation
from hasim.simulator.tools.pcs.lookup import (
    find_parent,
    find_parent_bundle,
    find_parent_clone,
    find_resource,
    list_members,
)
from hasim.simulator.tools.pcs.references import RESOURCE_ATTRIBUTES, remove_references
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.resource.agent_metadata import (
    ResolvedAgent,
    format_missing_agent,
    resolve_resource_agent,
)
from hasim.simulator.tools.pcs.resource.wait import wait_for
from hasim.simulator.tools.pcs.stonith.deprecation import warn_about_ability


@command(
    "resource clone", "<resource or group id> [<clone id>] [[meta] <name>=<value>...]", options="-f --force --wait"
)
def clone(run: Invocation, words: list[str]) -> None:
    """Clone a resource or group so that it runs on several nodes."""
    clone_resource(run, words)


@command(
    "resource promotable", "<resource or group id> [<clone id>] [[meta] <name>=<value>...]", options="-f --force --wait"
)
def make_promotable(run: Invocation, words: list[str]) -> None:
    """Make a resource or group a promotable clone."""
    clone_resource(run, words, promotable=True)


def clone_resource(run: Invocation, words: list[str], *, promotable: bool = False, tag: str = "clone") -> None:
    """Wrap a resource in a new `tag` element. `words` holds the resource ID, the clone ID, and meta-attributes."""
    if not words:
        raise PcsUsageError
    cib, name = run.cib, words[0]
    element = find_resource(cib, name, "primitive", "group")
    if element is not None and element.get("class") == "stonith":
        warn_about_ability(run, "stonith resources")
    if element is None:
        raise PcsError(f"unable to find group or resource: {name}")
    if find_parent_bundle(cib, element) is not None:
        raise PcsError("cannot clone bundle resource")
    if find_parent_clone(cib, element) is not None:
        group = element.tag == "group"
        raise PcsError(
            "cannot clone a group that has already been cloned" if group else f"{name} is already a clone resource"
        )
    if element.get("class") == "stonith" and run.release is not PcsRelease.V0_9:
        run.abort_unless_forced(format_stonith_clone_message(name))
    clone_id, meta = _parse_arguments(words[1:], promotable)
    if run.release is PcsRelease.V0_12 and "meta" not in words and any("=" in word for word in words):
        run.warn_deprecated(
            "configuring meta attributes without specifying the 'meta' keyword is deprecated and will be removed in a "
            "future release"
        )
    check_promotable(run, element, meta)
    run.exit_if_failed()
    cib = _remove_emptied_group(cib, element)
    clone_element = Element(tag, {"id": _choose_clone_id(cib, f"{name}-{tag}", clone_id)}, (element,))
    cib = cib.edit(element, None)
    cib = cib.with_section(cib.resources.with_child(clone_element))
    cib = set_values(cib, clone_element, "meta_attributes", sorted(meta.items()))
    run.store(_redirect_constraints(cib, name, clone_element.id))
    wait_for(run, clone_element.id, quiet=True)


def format_stonith_clone_message(device: str) -> str:
    """Return the message that a fence device does not need to be cloned."""
    return f"No need to clone stonith resource '{device}', because one instance serves all nodes that do not ban it"


def _parse_arguments(words: list[str], promotable: bool) -> tuple[str, dict[str, str]]:
    rest = list(words)
    clone_id = rest.pop(0) if rest and rest[0] not in ("op", "meta") and "=" not in rest[0] else ""
    if "op" in rest:
        raise PcsUsageError("op settings must be changed on base resource, not the clone")
    meta = parse_assignments([word for word in rest if word != "meta"])
    if promotable:
        if "promotable" in meta:
            raise PcsUsageError("you cannot specify both promotable option and promotable keyword")
        meta["promotable"] = "true"
    return clone_id, meta


def _choose_clone_id(cib: Cib, default: str, wanted: str) -> str:
    used = collect_used_ids(cib)
    if not wanted:
        return make_unique_id(default, used)
    if find_id_error(wanted):
        raise PcsUsageError(f"invalid id '{wanted}'")
    if wanted in used:
        raise PcsUsageError(f"id '{wanted}' already exists")
    return wanted


def _remove_emptied_group(cib: Cib, element: Element) -> Cib:
    """Return the CIB with the element's group removed if the element was its only member."""
    group = find_parent(cib, element)
    if group is None or group.tag != "group" or len(list_members(group)) > 1:
        return cib
    cib = cib.edit(group, None)
    return cib.with_section(cib.resources.with_child(element))


def _redirect_constraints(cib: Cib, name: str, clone_id: str) -> Cib:
    """Return the CIB with the resource's constraints redirected to its clone."""
    for constraint in cib.constraints.all("rsc_location", "rsc_order", "rsc_colocation"):
        changes: dict[str, str | None] = {end: clone_id for end in RESOURCE_ATTRIBUTES if constraint.get(end) == name}
        if changes:
            cib = cib.edit(constraint, constraint.with_attributes(changes))
    return cib


def check_promotable(run: Invocation, child: Element, meta: Mapping[str, str]) -> None:
    """Report clone options that the agent of the cloned resource does not support."""
    if run.release is PcsRelease.V0_9:
        return
    inside = [child] if child.tag == "primitive" else list_members(child)

    def report(text: str) -> None:
        """Report an error. For a single resource, pcs ignores `--force` even though its message suggests it."""
        if child.tag == "primitive" and not run.is_tolerant:
            run.error(text + FORCE)
        else:
            run.report_unknown(text)

    group = f" in group '{child.id}'" if child.tag == "group" else ""
    for primitive in inside:
        agent = resolve_resource_agent(primitive)
        where = f" of resource '{primitive.id}'"
        if agent.name.standard != "ocf":
            for option in ("globally-unique", "promotable"):
                if is_true(meta.get(option, "0")):
                    run.error(
                        f"Clone option '{option}' is not compatible with '{agent.name}' resource agent{where}{group}"
                    )
                    break
        elif agent.agent is None:
            report(format_missing_agent(agent.name))
        elif is_true(meta.get("promotable", "0")) and not is_promotable_agent(agent):
            report(f"Clone option 'promotable' is not compatible with '{agent.name}' resource agent{where}{group}")


def is_promotable_agent(agent: ResolvedAgent) -> bool:
    """Return whether an agent supports promotion according to its metadata.

    Only OCF 1.1 agents, which here are those of the `pacemaker` provider, declare this. All other agents, including
    those that are not installed, count as promotable.
    """
    names = {action.name for action in agent.actions}
    return agent.name.provider != "pacemaker" or agent.agent is None or {"promote", "demote"} <= names


@command("resource unclone", "<clone, resource or group id>", options="-f --wait", nargs=1)
def unclone(run: Invocation, words: list[str]) -> None:
    """Remove a clone, so that its resource or group runs on only one node."""
    cib, name = run.cib, words[0]
    resource = find_resource(cib, name, "primitive", "group")
    if resource is None:
        outer = find_resource(cib, name, "clone", "master")
        resource = list_members(outer)[0] if outer is not None and list_members(outer) else None
    if resource is None:
        raise PcsError(f"could not find resource: {name}")
    container = find_parent_clone(cib, resource)
    if container is None:
        raise PcsError(
            f"'{resource.id}' is not a clone resource" if name == resource.id else f"'{name}' is not a clone resource"
        )
    child = list_members(container)[0]
    if child.tag == "group" and resource.tag != "group" and len(list_members(child)) > 1:
        cib = cib.edit(resource, None)
    else:
        cib = remove_references(run, cib, container.id)
        cib = cib.edit(container, None)
    cib = cib.with_section(cib.resources.with_child(resource))
    run.store(cib)
    wait_for(run, resource.id, quiet=True)
