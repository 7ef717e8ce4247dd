"""Format primitives, either as one status line each or as counts in the brief list (-b)."""

from collections import Counter
from collections.abc import Iterable

from hasim.core.scheduler.model import Clone, Node, Primitive, Resource, Role, WorkingSet
from hasim.simulator.tools.pacemaker.status_format.display_options import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.failures import get_recorded_value, is_masked_probe
from hasim.simulator.tools.pacemaker.status_format.labels import describe_probe_result, format_agent, format_role
from hasim.simulator.tools.pacemaker.status_format.list_entry import ListEntry

PENDING_STATES = {
    "start": "Starting",
    "stop": "Stopping",
    "migrate_to": "Migrating",
    "migrate_from": "Migrating",
    "promote": "Promoting",
    "demote": "Demoting",
}


def build_primitive_entry(resource: Primitive, style: DisplayOptions) -> ListEntry:
    """Return the entry for a primitive that is not part of a bundle replica."""
    return ListEntry(format_primitive(resource, style))


def format_primitive(
    resource: Primitive, style: DisplayOptions, name: str = "", node: Node | None = None, *, full: bool = True
) -> str:
    """Format the line of a primitive; `name` overrides its own name.

    With `full`, the line shows all nodes where the resource is active. Otherwise, it shows the given `node`.
    """
    places = resource.active_on if full else ([node] if node is not None else [])
    if full:
        locked = None if style.dialect.uses_legacy_status_format else resource.lock_node
        node = resource.current_node or resource.pending_node or locked
    several = full and len(places) > 1
    shown = node if style.node_names and not several else None
    text = f"{name or resource.name}\t{format_agent(resource, style.dialect)}:\t{_format_state(resource, style)}"
    if shown is not None:
        text += f" {shown.name}"
    text += _format_probe_note(resource, style, shown) + _list_flags(resource, style, shown)
    description = resource.element.get("description")
    if description and (several or not style.node_names):
        text += f" {description}"  # The description is shown only if no single node is named.
    if several and style.node_names:
        text += (
            f"{'' if style.dialect.uses_legacy_status_format else ' '}[ {' '.join(place.name for place in places)} ]"
        )
    return text


def _format_state(resource: Primitive, style: DisplayOptions) -> str:
    role = get_displayed_role(resource)
    if resource.failed:
        text = "FAILED" + (f" {format_role(role, style.dialect)}" if role > Role.UNPROMOTED else "")
    else:
        pending = PENDING_STATES.get(resource.pending_task) if style.pending else None
        text = pending or format_role(role, style.dialect)
    if style.dialect.uses_legacy_status_format:
        return f" ORPHANED {text}" if resource.removed else text
    return f" ORPHANED {text}" if resource.removed else f" {text}"


def get_displayed_role(resource: Primitive) -> Role:
    """Return the role to display, which is Unpromoted for a started instance of a promotable clone."""
    if resource.role is Role.STARTED and resource.top.promotable:
        return Role.UNPROMOTED
    return resource.role


def find_failed_probe(resource: Resource, cluster: WorkingSet, node: Node | None) -> int | None:
    """Return the exit status of a failed probe on `node` that is not listed as a failed action, or None."""
    top = resource.top
    name = top.children[0].configured_id if isinstance(top, Clone) and top.children else resource.id
    for failure in cluster.failures:
        on_node = get_recorded_value(failure, "on_node")
        key = failure.operation.operation_key or failure.operation.id  # Old entries have the key as their ID.
        ours = is_masked_probe(failure.operation) and key == f"{name}_monitor_0"
        if ours and on_node is not None and (node is None or on_node.lower() == node.name.lower()):
            return failure.operation.rc
    return None


def _format_probe_note(resource: Primitive, style: DisplayOptions, node: Node | None) -> str:
    if style.dialect.uses_legacy_status_format or get_displayed_role(resource) is not Role.STOPPED:
        return ""
    rc = find_failed_probe(resource, resource.cluster, node)
    return f" ({describe_probe_result(rc, style.dialect)}) " if rc is not None else ""


def _list_flags(resource: Primitive, style: DisplayOptions, node: Node | None) -> str:
    flags = []
    if node is not None and not node.online and node.unclean:
        flags.append("UNCLEAN")
    if node is not None and node is resource.lock_node and not style.dialect.uses_legacy_status_format:
        flags.append("LOCKED")
    if style.pending and resource.pending_task == "monitor":
        flags.append("Monitoring")
    flags += _list_role_flags(resource)
    if resource.blocked:
        flags.append("blocked")
    elif resource.maintenance and style.dialect.uses_extended_status_format:
        flags.append("maintenance")
    elif not resource.managed:
        flags.append("unmanaged")
    if resource.failure_ignored:
        flags.append("failure ignored")
    return f" ({', '.join(flags)})" if flags else ""


def _list_role_flags(resource: Primitive) -> list[str]:
    wanted = resource.meta.get("target-role", "")
    role = Role.parse(wanted)
    if role is Role.STOPPED:
        return ["disabled"]
    if role is Role.UNPROMOTED and resource.top.promotable:
        return [f"target-role:{wanted}"]
    return []


def build_brief_entries(
    resources: Iterable[Primitive], style: DisplayOptions, *, totals: bool = False
) -> list[ListEntry]:
    """Build one line per agent and node with the number of active resources; `totals` adds the agent's total.

    As in the real tool, a per-node list has one line for each node where a multiply active resource runs.
    """
    configured: Counter[str] = Counter()
    active: dict[str, Counter[Node]] = {}
    for resource in resources:
        agent = format_agent(resource, style.dialect)
        configured[agent] += 1
        for place in resource.active_on:
            if resource.managed and not place.online and not place.unclean:
                continue
            active.setdefault(agent, Counter())[place] += 1
    totals = totals or (style.inactive and not style.by_node)
    return [
        entry
        for agent in sorted(configured)
        for entry in _format_agent(agent, configured, active.get(agent), style, totals)
    ]


def _format_agent(
    agent: str, configured: Counter[str], active: Counter[Node] | None, style: DisplayOptions, totals: bool
) -> list[ListEntry]:
    of_all = f"/{configured[agent]}" if totals else ""
    if not active:
        return [ListEntry(f"0{of_all}\t{agent}:\tActive")] if totals else []
    ordered = sorted(active, key=lambda node: node.position)
    names = {node: node.name if style.node_names else "" for node in ordered}
    return [ListEntry(f"{active[node]}{of_all}\t{agent}:\tActive {names[node]}") for node in ordered]


def is_disabled(resource: Resource) -> bool:
    """Return whether target-role prevents a resource from starting, or a promotable resource from being promoted."""
    role = Role.parse(resource.meta.get("target-role", ""))
    return role is Role.STOPPED or (role is Role.UNPROMOTED and resource.top.promotable)
