"""`pcs resource enable`, `manage`, `unmanage`, `restart`, `cleanup`, `refresh`, `failcount` and `debug-*`."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from hasim.core.cib import Cib, Element
from hasim.core.cib.duration import read_duration
from hasim.core.cib.score import INFINITY, parse_score
from hasim.core.cib.value_parsing import is_true
from hasim.core.failcount import parse_name
from hasim.core.resource import Group
from hasim.core.scheduler.resource_attributes import iter_ancestry
from hasim.core.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.simulator.tools.pcs.arguments import parse_allowed_assignments
from hasim.simulator.tools.pcs.cib_edits import set_values_in_first_set
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.errors import PcsError, PcsExit, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import (
    find_any_resource,
    find_parent,
    find_parent_clone,
    format_not_found,
    get_resource,
    list_members,
)
from hasim.simulator.tools.pcs.resource.wait import wait_for
from hasim.simulator.tools.pcs.stonith.deprecation import warn_about_stonith


@dataclass(frozen=True, slots=True)
class FailCount:
    """The fail count of one operation of a resource on a node; `interval` is in milliseconds."""

    resource: str
    node: str
    operation: str
    interval: int
    value: int


def _iter_failcounts(cib: Cib) -> Iterator[FailCount]:
    """Yield all fail counts in the status section."""
    for state in cib.status.all("node_state"):
        for pair in (element for part in state.all("transient_attributes") for element in part.walk()):
            name = parse_name(pair.get("name") or "") if pair.tag == "nvpair" else None
            if name and name.is_count and name.operation and name.interval.isdecimal():
                resource = name.resource.split(":")[0]
                node = state.get("uname") or ""
                yield FailCount(resource, node, name.operation, int(name.interval), parse_score(pair.get("value"), 1))


def format_failcounts(cib: Cib, resource: str, given: Mapping[str, str], *, full: bool) -> list[str]:
    """Return the lines that list the fail counts of one resource, or of all if `resource` is empty.

    `given` filters by node, operation, and interval. With `full`, each operation is listed separately.
    """
    interval = read_duration(given.get("interval")) if "interval" in given else None
    chosen = [
        count
        for count in _iter_failcounts(cib)
        if resource in ("", count.resource)
        and given.get("node", count.node) == count.node
        and given.get("operation", count.operation) == count.operation
        and interval in (None, count.interval)
    ]
    if not chosen:
        return [_format_headline("No failcounts", resource, given)]
    lines: list[str] = []
    for name in sorted({count.resource for count in chosen}):
        lines.append(_format_headline("Failcounts", name, given))
        resource_counts = [count for count in chosen if count.resource == name]
        for node in sorted({count.node for count in resource_counts}):
            lines += _format_node(node, [count for count in resource_counts if count.node == node], full=full)
    return lines


def _format_headline(start: str, resource: str, given: Mapping[str, str]) -> str:
    parts = [start]
    if given.get("operation"):
        parts.append(f"for operation '{given['operation']}'")
        parts += [f"with interval '{given['interval']}'"] if given.get("interval") else []
    if resource:
        parts.append(f"{'of' if given.get('operation') else 'for'} resource '{resource}'")
    return " ".join([*parts, *([f"on node '{given['node']}'"] if given.get("node") else [])])


def _format_node(node: str, counts: list[FailCount], *, full: bool) -> list[str]:
    if not full:
        return [f"  {node}: {_sum(counts)}"]
    lines = [f"  {node}:"]
    for key in sorted({(count.operation, count.interval) for count in counts}):
        same = [count for count in counts if (count.operation, count.interval) == key]
        lines.append(f"    {key[0]} {key[1]}ms: {_sum(same)}")
    return lines


def _sum(counts: list[FailCount]) -> str:
    if any(count.value >= INFINITY for count in counts):
        return "INFINITY"
    return str(sum(count.value for count in counts))


_RERUN = "Re-run with '--monitor' to enable them."


def resolve_resources(run: Invocation, ids: list[str]) -> list[Element]:
    """Resolve resource and tag IDs to resources, and report the IDs that do not exist."""
    cib, resources = run.cib, []
    for id in ids:
        element = find_any_resource(cib, id)
        tag = next((candidate for candidate in cib.section("tags").all("tag") if candidate.id == id), None)
        if element is not None:
            resources.append(element)
        elif tag is not None:
            inside = (find_any_resource(cib, reference.id) for reference in tag.children)
            resources += [resource for resource in inside if resource is not None]
        else:
            run.error(format_not_found(cib, id, (*RESOURCE_TAGS, "tag")))
    return list({resource.id: resource for resource in resources}.values())


def list_unique_ids(elements: list[Element]) -> list[str]:
    """Return the ids of the elements without duplicates."""
    return list(dict.fromkeys(resource.id for resource in elements))


def set_meta_for_all(cib: Cib, ids: list[str], name: str, value: str) -> Cib:
    """Return the CIB with this meta-attribute set for all these resources; an empty value deletes it."""
    for id in ids:
        element = get_resource(cib, id)
        cib = set_values_in_first_set(cib, element, "meta_attributes", [(name, value)])
    return cib


def warn_unmanaged(run: Invocation, ids: list[str]) -> None:
    """Write a warning for each of these resources that the cluster does not manage."""
    for id in ids:
        if not is_managed(run, id):
            run.warn(f"'{id}' is unmanaged")


def is_managed(run: Invocation, id: str) -> bool:
    """Return whether the status shows a resource, its members, and the clone or bundle around it as managed."""
    from hasim.simulator.tools.common.working_set import unpack_working_set

    cluster = unpack_working_set(run.cib, int(run.context.now), run.dialect)
    for leaf in cluster.leaves():
        ancestry = list(iter_ancestry(leaf))
        is_selected = any(id in (each.id, each.configured_id) for each in ancestry)
        if is_selected and not all(each.managed for each in ancestry if not isinstance(each, Group)):
            return False
    return True


@command("resource enable", "<resource or tag id>...", options="--wait -f")
def enable_resources(run: Invocation, words: list[str]) -> None:
    """Allow the cluster to start resources."""
    if not words:
        raise PcsUsageError("You must specify resource(s) to enable")
    warn_about_stonith(run, words, "pcs stonith enable")
    enable(run, words)


def enable(run: Invocation, words: list[str]) -> None:
    """Allow resources or fence devices to be started, by deleting their target-role."""
    if not words:
        raise PcsUsageError("You must specify resource(s) to enable")
    resources = resolve_resources(run, words)
    ids: list[str] = []
    for resource in resources:
        container = find_parent(run.cib, resource)
        ids.append(resource.id)
        if resource.tag in ("clone", "master", "bundle"):
            ids += [inner.id for inner in list_members(resource)[:1]]
        elif container is not None and container.tag in ("clone", "master", "bundle"):
            ids.append(container.id)
    ids = list(dict.fromkeys(ids))
    warn_unmanaged(run, ids)
    run.raise_if_failed()
    run.store(set_meta_for_all(run.cib, ids, "target-role", ""))
    for resource in resources:
        wait_for(run, resource.id)


@command("resource unmanage", "<resource or tag id>...", options="-f --monitor")
def unmanage(run: Invocation, words: list[str]) -> None:
    """Stop managing resources, so that the cluster neither starts nor stops them."""
    if not words:
        raise PcsUsageError("You must specify resource(s) to unmanage")
    warn_about_stonith(run, words)
    resources = resolve_resources(run, words)
    primitives = [inner for resource in resources for inner in resource.walk() if inner.tag == "primitive"]
    run.raise_if_failed()
    bundles = [resource for resource in resources if resource.tag == "bundle"]
    cib = set_meta_for_all(run.cib, list_unique_ids([*bundles, *primitives]), "is-managed", "false")
    run.store(_set_monitors_enabled(cib, list_unique_ids(primitives), "false") if "--monitor" in run.options else cib)


@command("resource manage", "<resource or tag id>...", options="-f --monitor")
def manage(run: Invocation, words: list[str]) -> None:
    """Manage resources again."""
    if not words:
        raise PcsUsageError("You must specify resource(s) to manage")
    warn_about_stonith(run, words)
    resources = resolve_resources(run, words)
    chosen: list[Element] = []
    for resource in resources:
        chosen += [inner for inner in resource.walk() if inner.tag in RESOURCE_TAGS]
        outer = find_parent(run.cib, resource)
        while outer is not None:
            chosen.append(outer)
            outer = find_parent(run.cib, outer)
    ids = list_unique_ids(chosen)
    cib = set_meta_for_all(run.cib, ids, "is-managed", "")
    if "--monitor" in run.options:
        cib = _set_monitors_enabled(cib, [resource.id for resource in chosen if resource.tag == "primitive"], None)
    for resource in sorted(resources, key=lambda resource: resource.id):
        _warn_without_monitors(run, cib, resource)
    run.raise_if_failed()
    run.store(cib)


def _set_monitors_enabled(cib: Cib, ids: list[str], enabled: str | None) -> Cib:
    """Return the CIB with `enabled` set on the monitors of these resources. None deletes the attribute."""
    for id in ids:
        element = get_resource(cib, id)
        for monitor in [op for op in element.walk() if op.tag == "op" and op.get("name") == "monitor"]:
            cib = cib.edit(monitor, monitor.with_attributes({"enabled": enabled}))
    return cib


def _warn_without_monitors(run: Invocation, cib: Cib, element: Element) -> None:
    for inner in (descendant for descendant in element.walk() if descendant.tag == "primitive"):
        now = get_resource(cib, inner.id)
        monitors = [op for op in now.walk() if op.tag == "op" and op.get("name") == "monitor"]
        if monitors and not any(is_true(op.get("enabled", "true")) for op in monitors):
            run.warn(f"Resource '{inner.id}' has no enabled monitor operations. {_RERUN}")


@command("resource restart", "<resource id> [<node>]", options="--wait")
def restart(run: Invocation, words: list[str]) -> None:
    """Stop a resource, wait, and start it again."""
    if not words:
        raise PcsError("You must specify a resource to restart")
    run.require_node()
    id = words[0]
    warn_about_stonith(run, [id])
    element = find_any_resource(run.cib, id)
    clone = find_parent_clone(run.cib, element) if element is not None else None
    if clone is not None and element is not None and element.tag in ("primitive", "group"):
        run.warn(f"using {clone.id}... (if a resource is a clone or bundle you must use the clone or bundle name)")
        id = clone.id
    options = ["--node", words[1]] if len(words) > 1 else []
    if options and (element is None or element.tag not in ("clone", "master", "bundle")) and clone is None:
        raise PcsError(
            f"can only restart on a specific node for a clone or bundle, clone or bundle '{id}' does not exist"
        )
    if run.options.get("--wait"):
        options += ["--timeout", run.options["--wait"]]
    status, text = run.run_program("crm_resource", "--restart", "--resource", id, *options)
    if status:
        raise PcsError(text.rstrip())
    run.err(f"{id} successfully restarted")


@command(
    "resource cleanup",
    "[<resource id>] [node=<node>] [operation=<operation> [interval=<interval>]]",
    options="--strict",
)
def cleanup(run: Invocation, words: list[str]) -> None:
    """Clear the failed operations of one or all resources."""
    id, given = _parse_cleanup_arguments(words, ("node", "operation", "interval"))
    options = ["--resource", id] if id else []
    for name in ("node", "operation", "interval"):
        options += [f"--{name}", given[name]] if name in given else []
    _clear_history(run, "--cleanup", id, options, "Unable to forget failed operations of resource")


@command("resource refresh", "[<resource id>] [node=<node>]", options="--force --full --strict")
def refresh(run: Invocation, words: list[str]) -> None:
    """Clear the operation history of one or all resources and probe them again."""
    id, given = _parse_cleanup_arguments(words, ("node",))
    options = ["--resource", id] if id else []
    options += ["--node", given["node"]] if "node" in given else []
    _clear_history(run, "--refresh", id, options, "Unable to delete history of resource")


def _parse_cleanup_arguments(words: list[str], names: tuple[str, ...]) -> tuple[str, dict[str, str]]:
    """Return the resource id (empty if none is given) and the options that the words contain."""
    named = bool(words) and "=" not in words[0]
    return (words[0] if named else ""), parse_allowed_assignments(words[1:] if named else words, names)


def _clear_history(run: Invocation, action: str, id: str, options: list[str], problem: str) -> None:
    """Run crm_resource with this action (cleanup or refresh)."""
    run.require_node()
    strict = ["--force"] if "--strict" in run.options else []
    status, text = run.run_program("crm_resource", action, *options, *strict)
    if status:
        suffix = f": {id}" if id else "s"
        raise PcsError(f"{problem}{suffix}\n{text.strip()}")
    run.err(text.strip())


@command(
    "resource failcount show",
    "[<resource id>] [node=<node>] [operation=<operation> [interval=<interval>]]",
    options="--full -f",
    default_of="resource failcount",
)
def show_failcounts(run: Invocation, words: list[str]) -> None:
    """Show fail counts."""

    id, given = _parse_cleanup_arguments(words, ("node", "operation", "interval"))
    if "interval" in given and "operation" not in given:
        raise PcsError("If option 'interval' is specified, option 'operation' must be specified as well")
    run.out("\n".join(format_failcounts(run.cib, id, given, full="--full" in run.options)))


_FORCED = {"start": "start", "stop": "stop", "promote": "promote", "demote": "demote", "monitor": "check"}


def _register_debug_command(name: str) -> None:
    """Define the command `resource debug-<name>`."""

    def run_it(run: Invocation, words: list[str]) -> None:
        _run_agent(run, words, name)

    run_it.__doc__ = f"Run the agent's {name} action on this node, bypassing the cluster."
    command(f"resource debug-{name}", "<resource id>", options="--force --full")(run_it)


for _name in _FORCED:
    _register_debug_command(_name)


def _run_agent(run: Invocation, words: list[str], name: str) -> None:
    """Run an action of the resource's agent on this node, without the cluster."""
    action = f"debug-{name}"
    run.require_node()
    if not words:
        raise PcsError(f"You must specify a resource to {action}")
    if len(words) > 1:
        raise PcsUsageError
    id = words[0]
    element = find_any_resource(run.cib, id)
    if element is None:
        raise PcsError(f"unable to find a resource/clone/group/bundle: {id}")
    warn_about_stonith(run, [id])
    inner = ",".join(member.id for member in list_members(element))
    if element.tag == "bundle":
        raise PcsError(f"unable to {action} a bundle" + (f", try the bundle's resource: {inner}" if inner else ""))
    if element.tag == "group":
        raise PcsError(f"unable to {action} a group, try one of the group's resource(s) ({inner})")
    if element.tag != "primitive":
        raise PcsError(f"unable to {action} a clone, try the clone's resource: {inner}")
    options = ["--verbose"] * 2 * ("--full" in run.options) + ["--force"] * run.force
    status, text = run.run_program("crm_resource", "-r", id, f"--force-{_FORCED[name]}", *options, buffered=True)
    if "doesn't support stonith resources" in text:
        run.err("Error: stonith devices are not supported")
    else:
        run.out(text.rstrip())
    raise PcsExit(status)
