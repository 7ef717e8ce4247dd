"""The commands that show resources: their states, places, operations and configuration, and why they are stopped."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from hasim.cib import CDATA, Element, Operation, write_xml
from hasim.pacemaker.scheduler.history.sorting import active_from, oldest_first
from hasim.pacemaker.scheduler.history.status import read_entry
from hasim.pacemaker.scheduler.model import Clone, Group, Node, Primitive, Resource, Role
from hasim.tools.crm_resource.invocation import Run, active_nodes
from hasim.tools.status_format import Style, render, resource_entries
from hasim.tools.status_format.groups_and_clones import resource_entry
from hasim.tools.status_format.labels import agent_text, role_text, status_text
from hasim.tools.status_format.primitive import primitive_line
from hasim.tools.status_format.resources import shown_resources
from hasim.tools.status_format.xml import resource_element
from hasim.tools.xml_output import truth

__all__ = ["list_operations", "list_raw", "list_resources", "locate", "query_xml", "running_places", "why"]


def list_resources(run: Run) -> int:
    """--list: print all resources with their states, without the names of nodes."""
    style = Style(run.dialect, inactive=True, node_names=False)
    shown = (resource_element(each, style) for each in shown_resources(run.cluster, style))
    run.parsed.content.append(Element("resources", {}, tuple(each for each in shown if each is not None)))
    lines = render(resource_entries(run.cluster, style), run.dialect)
    if not run.dialect.has_plain_lists:
        run.out("Full List of Resources:")
        lines = lines or ["  * No resources"]
    for line in lines or ["NO resources configured"]:
        run.out(line)
    return 0


def list_raw(run: Run) -> int:
    """--list-raw: print the ids of all primitives, for clones those of the instances."""
    ids = [leaf.id for leaf in run.cluster.leaves()]
    if not ids:
        run.warn("NO resources configured")
    items = tuple(Element("item", {"name": "resource"}, (), id) for id in ids)
    run.parsed.content.append(Element("list", {"name": "resource names", "count": str(len(ids))}, items))
    for id in ids:
        run.out(id)
    return 0


def running_places(resource: Resource) -> list[tuple[Node, Role]]:
    """The nodes and roles in which a resource is active, in the order of --locate (a clone's last instance first)."""
    top = resource.top
    if isinstance(resource, Clone):
        instances: list[Resource] = resource.children
    elif isinstance(top, Clone) and not resource.unique and resource.history_name == resource.configured_id:
        instances = [_same_part(instance, resource) for instance in top.children]
    else:
        return [(node, resource.current_role) for node in reversed(resource.current_nodes)]
    return [(node, each.current_role) for each in reversed(instances) for node in each.current_nodes]


def _same_part(instance: Resource, resource: Resource) -> Resource:
    return next((part for part in instance.walk() if part.configured_id == resource.configured_id), instance)


def locate(run: Run) -> int:
    """--locate: print the nodes where a resource is active."""
    resource, name, old = run.resource(), run.resource_id, run.dialect.has_early_messages
    exact = name == resource.id and resource.id != resource.configured_id
    places = [(n, resource.current_role) for n in resource.current_nodes] if exact else running_places(resource)
    states = [("promoted" if role is Role.PROMOTED else "", node.name) for node, role in places]
    nodes = tuple(Element("node", {"state": state} if state else {}, (), name) for state, name in states)
    run.parsed.content.append(Element("nodes", {"resource": name}, nodes))
    for node, role in places:
        if run.quiet:
            run.out(node.name)
        else:
            word = (
                f" {role_text(role, run.dialect)}" if role is Role.PROMOTED and not isinstance(resource, Group) else ""
            )
            run.out(f"resource {name} is running on: {node.name}" + (word or " " * old))
    if not places and not run.quiet and run.parsed.value("output-as") != "xml":
        run.warn(f"resource {name} is NOT running")
    return 0


def list_operations(run: Run) -> int:
    """--list-operations (since the last start) and --list-all-operations: print the operation history by node."""
    wanted, everything = run.node(), "list-all-operations" in run.parsed
    found: list[Element] = []
    for state in run.cib.status.all("node_state"):
        node, lists = run.cluster.node(state.id), state.find("lrm", "lrm_resources")
        if node is None or lists is None or wanted not in (None, node):
            continue
        if node.online or run.cluster.options.fencing_enabled:
            for history in lists.all("lrm_resource"):
                found += _list_history(run, node, history, everything)
    if found:
        run.parsed.content.append(Element("operations", {}, tuple(found)))
    return 0


def _list_history(run: Run, node: Node, history: Element, everything: bool) -> Iterator[Element]:
    resource = next((leaf for leaf in run.cluster.leaves() if history.id in (leaf.id, leaf.history_name)), None)
    if resource is not None and run.resource_id in ("", history.id):
        operations = oldest_first([read_entry(each) for each in history.all("lrm_rsc_op")])
        start, stop = (-1, -1) if everything else active_from(operations)
        for operation in operations[max(start, 0) :] if start >= stop else []:
            _operation_line(run, resource, node, operation)
            yield _operation_element(run, resource, node, operation)


def _operation_line(run: Run, resource: Primitive, node: Node, operation: Operation) -> None:
    bare = Style(run.dialect, node_names=False)
    key = operation.operation_key or operation.id
    facts = f"node={node.name}, call={operation.call_id}, rc={operation.rc}"
    if operation.last_rc_change >= 0:
        changed = run.context.calendar_time(operation.last_rc_change)
        facts += f", last-rc-change='{changed}', exec={max(operation.exec_ms, 0)}ms"
    status = status_text(operation.status, run.dialect)
    run.out(f"{primitive_line(resource, bare)}: {key} ({facts}): {status}")


def _operation_element(run: Run, resource: Primitive, node: Node, operation: Operation) -> Element:
    attributes = {
        "op": operation.operation_key or operation.id,
        "node": node.name,
        "call": str(operation.call_id),
        "rc": str(operation.rc),
        "status": status_text(operation.status, run.dialect),
        "rsc": resource.name,
        "agent": agent_text(resource, run.dialect).strip("()"),
    }
    if operation.last_rc_change >= 0:
        attributes["last-rc-change"] = run.context.calendar_time(operation.last_rc_change)
        attributes["exec-time"] = str(max(operation.exec_ms, 0))
    return Element("operation", attributes)


def query_xml(run: Run, *, raw: bool) -> int:
    """--query-xml and --query-xml-raw: print a resource's state and XML; unless `raw`, with its template filled in."""
    resource = run.resource()
    lines = _state_lines(resource, Style(run.dialect, inactive=True))
    for line in lines:
        run.out(line)
    element = run.cib.by_id(resource.configured_id) if raw else resource.element
    if element is not None and resource.instance is not None:
        element = element.with_attributes({"clone": str(resource.instance)})
    text = write_xml(element if element is not None else resource.element)
    run.out("xml:" if run.dialect.has_plain_lists else "Resource XML:")
    run.context.out(text)
    shown = resource_element(resource, Style(run.dialect, inactive=True), chosen=True)
    written = Element("xml", {}, (Element(CDATA, {}, (), text),))
    below = (written,) if shown is None else (shown, written)
    run.parsed.content.append(Element("resource_config", {}, below))
    return 0


def _state_lines(resource: Resource, style: Style) -> list[str]:
    entry = resource_entry(resource, replace(style, inactive=False), chosen=True)
    if entry is None:
        return []
    return [below.text for below in entry.below] if entry.heading else [entry.text]


def why(run: Run) -> int:
    """--why: print whether resources are running, and which settings prevent it."""
    node = run.node()
    if run.resource_id:
        _why_one(run, run.resource(), node)
        return 0
    found = []
    if node is not None:
        for leaf in (leaf for resource in node.running for leaf in resource.leaves()):
            run.out(f"Resource {leaf.id} is running on host {node.name}")
            attributes = {"id": leaf.id, "running": "true", "host": node.name}
            found.append(Element("resource", attributes, (_reasons(run, leaf),)))
    else:
        for resource in run.cluster.resources:
            active = bool(active_nodes(resource))
            run.out(f"Resource {resource.id} is {'running' if active else 'not running'}")
            attributes = {"id": resource.id, "running": truth(active)}
            found.append(Element("resource", attributes, (_reasons(run, resource),)))
    run.parsed.content.append(Element("reason", {}, (Element("resources", {}, tuple(found)),)))
    return 0


def _why_one(run: Run, resource: Resource, node: Node | None) -> None:
    places = [place for place, _ in running_places(resource)] or active_nodes(resource)
    attributes = {"running": truth(bool(places))}
    if node is not None:
        run.out(f"Resource {resource.id} is {'' if node in places else 'not '}running on host {node.name}")
        attributes = {"running_on": node.name} if node in places else {}
    else:
        run.out(f"Resource {resource.id} is {'' if places else 'not '}running")
    run.parsed.content.append(Element("reason", attributes, (_reasons(run, resource),)))


def _reasons(run: Run, resource: Resource) -> Element:
    """Print the settings that keep a resource stopped or unmanaged, under the name of its outermost resource."""
    name = resource.top.configured_id
    facts = {"id": name}
    if Role.parse(resource.meta.get("target-role", "")) is Role.STOPPED:
        run.out(f"Configuration specifies '{name}' should remain stopped")
        facts["remain_stopped"] = "true"
    if not (resource.managed or resource.blocked or resource.maintenance or resource.removed):
        run.out(f"Configuration prevents cluster from stopping or starting unmanaged '{name}'")
        facts["unmanaged"] = "true"
    return Element("check", facts)
