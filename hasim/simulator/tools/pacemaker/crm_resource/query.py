"""The crm_resource commands that query resources and agents."""

from dataclasses import replace

from hasim.core.cib import Element, HistoryEntry, Unsupported, write_xml
from hasim.core.scheduler.history.sorting import find_active_range, sort_by_age
from hasim.core.scheduler.history.status import read_entry
from hasim.core.scheduler.model import Clone, Group, Node, Primitive, Resource, Role
from hasim.simulator.tools.common.exit_codes import ToolError
from hasim.simulator.tools.crm.language.agents import (
    find_providers,
    list_agent_names,
    list_ocf_providers,
    query_script_metadata,
)
from hasim.simulator.tools.pacemaker.crm_resource.invocation import NO_OBJECT, Invocation, list_active_nodes
from hasim.simulator.tools.pacemaker.status_format import DisplayOptions, build_resource_entries, render_entries
from hasim.simulator.tools.pacemaker.status_format.collectives import build_resource_entry
from hasim.simulator.tools.pacemaker.status_format.labels import describe_execution_status, format_role
from hasim.simulator.tools.pacemaker.status_format.primitive import format_primitive


def list_resources(run: Invocation) -> int:
    """Print all resources with their states, without the names of nodes (``--list``)."""
    style = DisplayOptions(run.dialect, inactive=True, node_names=False)
    lines = render_entries(build_resource_entries(run.cluster, style), run.dialect)
    if not run.dialect.uses_legacy_status_format:
        run.out("Full List of Resources:")
        lines = lines or ["  * No resources"]
    for line in lines or ["NO resources configured"]:
        run.out(line)
    return 0


def list_raw(run: Invocation) -> int:
    """Print the IDs of all primitives, including clone instances (``--list-raw``)."""
    ids = [leaf.id for leaf in run.cluster.leaves()]
    if not ids:
        run.warn("NO resources configured")
    for id in ids:
        run.out(id)
    return 0


def list_locations(resource: Resource) -> list[tuple[Node, Role]]:
    """List a resource's (node, role) pairs in --locate order, which starts with a clone's last instance."""
    top = resource.top
    if isinstance(resource, Clone):
        instances: list[Resource] = resource.children
    elif isinstance(top, Clone) and not resource.unique and resource.history_name == resource.configured_id:
        instances = [_is_same_resource(instance, resource) for instance in top.children]
    else:
        return [(node, resource.current_role) for node in reversed(resource.current_nodes)]
    return [(node, instance.current_role) for instance in reversed(instances) for node in instance.current_nodes]


def _is_same_resource(instance: Resource, resource: Resource) -> Resource:
    return next((part for part in instance.walk() if part.configured_id == resource.configured_id), instance)


def locate(run: Invocation) -> int:
    """Print the nodes where a resource is active (``--locate``)."""
    resource, name, old = run.require_resource(), run.resource_id, run.dialect.uses_legacy_messages
    exact = name == resource.id and resource.id != resource.configured_id
    places = [(n, resource.current_role) for n in resource.current_nodes] if exact else list_locations(resource)
    for node, role in places:
        if run.quiet:
            run.out(node.name)
        else:
            word = (
                f" {format_role(role, run.dialect)}"
                if role is Role.PROMOTED and not isinstance(resource, Group)
                else ""
            )
            run.out(f"resource {name} is running on: {node.name}" + (word or " " * old))
    if not places and not run.quiet:
        run.warn(f"resource {name} is NOT running")
    return 0


def list_operations(run: Invocation) -> int:
    """Print the operation history by node, in full (``--list-all-operations``) or since the last start."""
    wanted, everything = run.get_node(), "list-all-operations" in run.parsed
    for state in run.cib.status.all("node_state"):
        node, lists = run.cluster.node(state.id), state.find("lrm", "lrm_resources")
        if node is None or lists is None or wanted not in (None, node):
            continue
        if node.online or run.cluster.options.fencing_enabled:
            for history in lists.all("lrm_resource"):
                _print_history(run, node, history, everything)
    return 0


def _print_history(run: Invocation, node: Node, history: Element, everything: bool) -> None:
    resource = next((leaf for leaf in run.cluster.leaves() if history.id in (leaf.id, leaf.history_name)), None)
    if resource is not None and run.resource_id in ("", history.id):
        operations = sort_by_age([read_entry(operation) for operation in history.all("lrm_rsc_op")])
        start, stop = (-1, -1) if everything else find_active_range(operations)
        if start < stop:
            return
        for operation in operations[max(start, 0) :]:
            _format_operation(run, resource, node, operation)


def _format_operation(run: Invocation, resource: Primitive, node: Node, operation: HistoryEntry) -> None:
    bare = DisplayOptions(run.dialect, node_names=False)
    key = operation.operation_key or operation.id
    facts = f"node={node.name}, call={operation.call_id}, rc={operation.rc}"
    if operation.last_rc_change >= 0:
        changed = run.context.format_ctime(operation.last_rc_change)
        facts += f", last-rc-change='{changed}', exec={max(operation.exec_ms, 0)}ms"
    status = describe_execution_status(operation.status, run.dialect)
    run.out(f"{format_primitive(resource, bare)}: {key} ({facts}): {status}")


def query_xml(run: Invocation, *, raw: bool) -> int:
    """Print a resource's state and XML (``--query-xml``). The template is expanded unless `raw` is true."""
    resource = run.require_resource()
    lines = _format_state(resource, DisplayOptions(run.dialect, inactive=True))
    for line in lines:
        run.out(line)
    element = run.cib.by_id(resource.configured_id) if raw else resource.element
    if element is not None and resource.instance is not None:
        element = element.with_attributes({"clone": str(resource.instance)})
    text = write_xml(element if element is not None else resource.element)
    run.out("xml:" if run.dialect.uses_legacy_status_format else "Resource XML:")
    run.context.out(text)
    return 0


def _format_state(resource: Resource, style: DisplayOptions) -> list[str]:
    entry = build_resource_entry(resource, replace(style, inactive=False), chosen=True)
    if entry is None:
        return []
    return [below.text for below in entry.below] if entry.heading else [entry.text]


def show_why(run: Invocation) -> int:
    """Print whether resources are running, and which settings prevent it (``--why``)."""
    node = run.get_node()
    if run.resource_id:
        _show_why_one(run, run.require_resource(), node)
        return 0
    if node is not None:
        for leaf in (leaf for resource in node.running for leaf in resource.leaves()):
            run.out(f"Resource {leaf.id} is running on host {node.name}")
            _print_reasons(run, leaf)
    else:
        for resource in run.cluster.resources:
            active = bool(list_active_nodes(resource))
            run.out(f"Resource {resource.id} is {'running' if active else 'not running'}")
            _print_reasons(run, resource)
    return 0


def _show_why_one(run: Invocation, resource: Resource, node: Node | None) -> None:
    places = [place for place, _ in list_locations(resource)] or list_active_nodes(resource)
    if node is not None:
        run.out(f"Resource {resource.id} is {'' if node in places else 'not '}running on host {node.name}")
    else:
        run.out(f"Resource {resource.id} is {'' if places else 'not '}running")
    _print_reasons(run, resource)


def _print_reasons(run: Invocation, resource: Resource) -> None:
    """Print the settings that keep a resource stopped or unmanaged, labeled with its outermost ancestor's name."""
    name = resource.top.configured_id
    if Role.parse(resource.meta.get("target-role", "")) is Role.STOPPED:
        run.out(f"Configuration specifies '{name}' should remain stopped")
    if not (resource.managed or resource.blocked or resource.maintenance or resource.removed):
        run.out(f"Configuration prevents cluster from stopping or starting unmanaged '{name}'")
    print_shutdown_lock(run, resource)


def print_shutdown_lock(run: Invocation, resource: Resource) -> None:
    """Print the node that a resource is locked to by shutdown-lock, if any."""
    if resource.lock_node is not None:
        run.out(f"'{resource.top.configured_id}' is locked to node {resource.lock_node.name} due to shutdown")


_STANDARDS = ("ocf", "lsb", "service", "systemd", "stonith")


def _print_list(run: Invocation, names: list[str]) -> int:
    for name in names:
        run.out(name)
    return 0


def list_standards(run: Invocation) -> int:
    """List the standards (classes) of agents (``--list-standards``)."""
    return _print_list(run, list(_STANDARDS))


def list_providers(run: Invocation) -> int:
    """List the providers of OCF agents (``--list-ocf-providers``)."""
    return _print_list(run, list_ocf_providers())


def list_agents(run: Invocation) -> int:
    """List the agents of a standard, or of one of its providers (``--list-agents``)."""
    standard, colon, provider = run.parsed.get("list-agents").partition(":")
    prefix = f"{standard}:{provider}:" if provider else f"{standard}:"
    names = [name for name in list_agent_names() if name.startswith(prefix)]
    if not names or (colon and not provider):
        description = f"standard '{standard}'" + (f" and provider '{provider}'" if colon else "")
        raise ToolError(
            f"crm_resource: No agents found for {description}\nError performing operation: Error occurred", 1
        )
    return _print_list(run, sorted({name.split(":")[-1] for name in names}))


def list_alternatives(run: Invocation) -> int:
    """List the providers of an OCF agent (``--list-ocf-alternatives``)."""
    wanted = run.parsed.get("list-ocf-alternatives")
    names = sorted(find_providers(wanted))
    if not names:
        raise ToolError(
            f"crm_resource: No OCF providers found for {wanted}\nError performing operation: No such object", NO_OBJECT
        )
    return _print_list(run, names)


def show_metadata(run: Invocation) -> int:
    """Print the metadata of a script (``--show-metadata``). This is not simulated for packaged agents."""
    specification = run.parsed.get("show-metadata")
    standard, _, rest = specification.partition(":")
    provider, _, type_ = rest.partition(":") if standard == "ocf" else ("", "", rest)
    ending = "\nError performing operation: No such object"
    if not type_ or (standard == "ocf" and not provider):
        raise ToolError(f"crm_resource: '{specification}' is not a valid agent specification{ending}", NO_OBJECT)
    if text := query_script_metadata(specification):
        run.out(text.removesuffix("\n"))
        return 0
    if text is None and (standard != "ocf" or specification in list_agent_names()):
        raise Unsupported(f"the metadata of the agent {specification}")
    failed = f"Metadata query for {specification} failed: No such device or address"
    raise ToolError(f"crm_resource: {failed}{ending}", NO_OBJECT)
