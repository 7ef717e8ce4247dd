"""The operation history by node and resource, and the list of fail counts ("Migration Summary")."""

from collections.abc import Callable

from hasim.core.cib import Element, HistoryEntry
from hasim.core.cib.value_parsing import parse_integer
from hasim.core.failcount import FailCount, get_fail_count
from hasim.core.scheduler.history.sorting import compare_age, merge_sort
from hasim.core.scheduler.model import Group, Node, Primitive, Resource, ResourceHistory, WorkingSet
from hasim.simulator.tools.pacemaker.status_format.collectives import is_selected
from hasim.simulator.tools.pacemaker.status_format.display_options import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.labels import describe_agent_exit, get_recorded_rc, get_recorded_task
from hasim.simulator.tools.pacemaker.status_format.list_entry import ListEntry
from hasim.simulator.tools.pacemaker.status_format.nodes import format_node_heading

Clock = Callable[[float], str]
_NOT_RUNNING = 7


def list_history_nodes(cluster: WorkingSet, style: DisplayOptions) -> list[Node]:
    """Return the online nodes in the order of their entries in the status section."""
    states = cluster.cib.status.all("node_state")
    nodes = [cluster.node(state.id) for state in states]
    return [node for node in nodes if node is not None and node.online and style.is_node_visible(node.name)]


def has_history(cluster: WorkingSet, style: DisplayOptions) -> bool:
    """Return whether to show the section even if it is empty, which requires an online node with a status entry."""
    return any(node.online and node.seen and style.is_node_visible(node.name) for node in cluster.nodes)


def list_resource_histories(
    node: Node, cluster: WorkingSet, style: DisplayOptions
) -> list[tuple[str, Resource, ResourceHistory]]:
    """Return a node's resource histories, each with its recorded name and the matching resource."""
    histories = []
    for history in cluster.histories:
        name = history.element.id
        resource = cluster.resource(name)
        if history.node is node and resource is not None and _is_selected(resource, style):
            histories.append((name, resource, history))
    return histories


def _is_selected(resource: Resource, style: DisplayOptions) -> bool:
    """Return whether a resource is selected.

    A group member must be selected by its own name or its group's name. For other resources, any selected name within
    the top-level resource is sufficient.
    """
    top = resource.bundle or resource.top
    if not isinstance(top, Group):
        return is_selected(top, style)
    return any(style.is_resource_visible(part.id, part.configured_id) for part in (resource, top))


def build_migration_summary(cluster: WorkingSet, style: DisplayOptions, calendar: Clock) -> list[ListEntry]:
    """Return the nodes with their failed resources and fail counts; 1.1 also lists nodes without failures."""
    entries = []
    for node in list_history_nodes(cluster, style):
        below = tuple(
            ListEntry(_format_summary(name, resource, node, style, calendar))
            for name, resource, _ in list_resource_histories(node, cluster, style)
            if _build_failure_entries(resource, node).count > 0
        )
        if below or style.dialect.uses_legacy_status_format:
            entries.append(ListEntry(format_node_heading(node, style), below, heading=True))
    return entries


def _build_failure_entries(resource: Resource, node: Node) -> FailCount:
    return get_fail_count(resource, node, effective=False) if isinstance(resource, Primitive) else FailCount()


def _format_summary(name: str, resource: Resource, node: Node, style: DisplayOptions, calendar: Clock) -> str:
    text = f"{name}: migration-threshold={resource.migration_threshold}"
    failures = _build_failure_entries(resource, node)
    if failures.count > 0:
        text += f" fail-count={failures.count}"
    if failures.last > 0 and (failures.count > 0 or style.dialect.uses_legacy_status_format):
        text += f" last-failure='{calendar(failures.last)}'"
    return text


def build_operation_entries(cluster: WorkingSet, style: DisplayOptions, calendar: Clock) -> list[ListEntry]:
    """Return a tree of entries that lists the operations by node and resource."""
    entries = []
    for node in list_history_nodes(cluster, style):
        below = []
        for _, resource, history in list_resource_histories(node, cluster, style):
            operations = list_operations(history)
            if operations:
                lines = tuple(ListEntry(_format_operation(*operation, style, calendar)) for operation in operations)
                below.append(
                    ListEntry(_format_summary(resource.name, resource, node, style, calendar), lines, heading=True)
                )
        if below or style.dialect.uses_legacy_status_format:
            entries.append(ListEntry(format_node_heading(node, style), tuple(below), heading=True))
    return entries


def list_operations(history: ResourceHistory) -> list[tuple[HistoryEntry, Element]]:
    """List the operations with their XML entries, oldest first, except notifications and routine probes."""
    entries = zip(history.operations, history.element.all("lrm_rsc_op"), strict=True)
    shown = [(operation, entry) for operation, entry in entries if _is_interesting(operation)]
    return merge_sort(shown, _compare)


def get_last_change(entry: Element) -> int:
    """Return the last-rc-change of a history entry in epoch seconds, or 0 if it is missing."""
    return parse_integer(entry.get("last-rc-change")) or 0


def _compare(left: tuple[HistoryEntry, Element], right: tuple[HistoryEntry, Element]) -> int:
    return compare_age(left[0], right[0], same_node=True)


def _is_interesting(operation: HistoryEntry) -> bool:
    probe = operation.operation == "monitor" and operation.interval_ms == 0
    return operation.operation != "notify" and not (probe and operation.rc == _NOT_RUNNING)


def _format_operation(operation: HistoryEntry, entry: Element, style: DisplayOptions, calendar: Clock) -> str:
    task, rc = get_recorded_task(operation), get_recorded_rc(operation)
    facts = _format_times(entry, style, calendar)
    result = f"rc={rc} ({describe_agent_exit(rc, style.dialect)})"
    if style.dialect.uses_legacy_status_format:
        interval = [f"interval={operation.interval_ms}ms"] if operation.interval_ms > 0 else []
        return f"({operation.call_id}) {task}: {' '.join([*interval, *facts, result])}"
    interval = [f'interval="{operation.interval_ms}ms"'] if operation.interval_ms > 0 else []
    details = [*interval, *facts, *([result] if style.timing else [])]
    return f"({entry.get('call-id', '')}) {task}" + (f": {' '.join(details)}" if details else "")


def _format_times(entry: Element, style: DisplayOptions, calendar: Clock) -> list[str]:
    if not style.timing:
        return []
    mark = "'" if style.dialect.uses_legacy_status_format else '"'
    parts = []
    changed = get_last_change(entry)
    if changed > 0:
        parts.append(f"last-rc-change={mark}{calendar(changed)}{mark}")
    mark = "" if style.dialect.uses_legacy_status_format else mark
    parts += [
        f"{name}={mark}{entry.get(name)}ms{mark}" for name in ("exec-time", "queue-time") if name in entry.attributes
    ]
    return parts
