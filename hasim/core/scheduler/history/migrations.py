"""Determine where a resource is active from its recorded live migrations.

The two halves of a migration are recorded on two nodes, and either record may be superseded by later operations.

Corresponds to `unpack_migrate_to_success` in Pacemaker.
"""

from hasim.core.cib.status import HistoryEntry
from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.history.mark_active import add_running
from hasim.core.scheduler.history.result_codes import AgentStatus, ExecutionStatus
from hasim.core.scheduler.history.sorting import compare_age
from hasim.core.scheduler.working_set import WorkingSet

_STATE_CHANGING_TASKS = frozenset({"start", "stop", "migrate_to", "migrate_from"})
_UNKNOWN_RC = 193
"""The exit status of an operation whose result is unknown."""


def unpack_successful_migration(resource: Primitive, node: Node, departure: HistoryEntry) -> None:
    """Determine where `resource` is active after `departure`, a successful ``migrate_to`` on `node`."""
    cluster = resource.cluster
    source, target = _get_source_and_target(departure)
    if source != node.name or not target:
        return
    # A migration that later operations have superseded says nothing about the current state.
    source_changed = _has_moved_after(cluster, resource, source, departure, same_node=True)
    arrival = _find_migration_step(cluster, resource, target, "migrate_from", source)
    if arrival is not None and source_changed:
        return
    target_changed = _has_newer_state(cluster, resource, target, departure, arrival)
    if source_changed and target_changed:
        return
    if arrival is not None and _has_completed(arrival, AgentStatus.OK):
        # A dangling migration: both steps succeeded, and only the stop on the source is missing.
        resource.role = Role.STOPPED
        resource.dangling_sources.insert(0, node)
        return
    resource.role = Role.STARTED
    target_node = cluster.node(target)
    active_target = target_node if target_node is not None and target_node.online and not target_changed else None
    if arrival is not None and arrival.status != ExecutionStatus.PENDING:  # The ``migrate_from`` operation failed.
        _mark_active_or_failed(resource, active_target)
        return
    if target_node is not None and target_node.online and not _has_known_result(cluster, resource, target):
        return  # The history was probably cleaned up, so a probe will determine the state.
    if active_target is not None:
        # A partial migration: migrate_from has yet to finish, so the resource counts as active on both nodes.
        add_running(resource, active_target)
        if node.online:
            resource.partial_source, resource.partial_target = node, active_target
    elif not source_changed:
        _mark_active_or_failed(resource, None)


def _mark_active_or_failed(resource: Primitive, node: Node | None) -> None:
    """Record that the resource is also active on `node`, or that the migration failed if `node` is None."""
    if node is not None:
        add_running(resource, node)
    else:
        resource.failed = resource.stop_if_failed = True
        resource.allow_migrate = False


def unpack_failed_migration(resource: Primitive, node: Node, failed: HistoryEntry) -> None:
    """Determine where `resource` is active after `failed`, a ``migrate_to`` or ``migrate_from`` on `node`."""
    cluster = resource.cluster
    source, target = _get_source_and_target(failed)
    recorded_on = source if failed.operation == "migrate_to" else target
    if not (source and target) or recorded_on.lower() != node.name.lower():
        return
    # It is unknown how far the migration got, so the resource may be active at both ends.
    resource.role = Role.STARTED
    # The other end counts as active if it is online, and its history has a result but no newer state.
    if failed.operation == "migrate_to":
        arrival = _find_migration_step(cluster, resource, target, "migrate_from", source, successful=True)
        is_known = _has_known_result(cluster, resource, target)
        if is_known and not _has_newer_state(cluster, resource, target, failed, arrival):
            _add_if_online(resource, cluster.node(target))
        elif not _has_moved_after(cluster, resource, source, failed, same_node=True):
            resource.dangling_sources.insert(0, node)
    else:
        departure = _find_migration_step(cluster, resource, source, "migrate_to", target, successful=True)
        is_known = _has_known_result(cluster, resource, source)
        if is_known and not _has_newer_state(cluster, resource, source, departure, failed):
            _add_if_online(resource, cluster.node(source))


def _has_completed(operation: HistoryEntry, rc: int) -> bool:
    return operation.status == ExecutionStatus.DONE and operation.rc == rc


def _add_if_online(resource: Primitive, node: Node | None) -> None:
    if node is not None and node.online:
        add_running(resource, node)


def _get_source_and_target(operation: HistoryEntry) -> tuple[str, str]:
    """Return the names of the source and the target of a migration."""
    return operation.other.get("migrate_source", ""), operation.other.get("migrate_target", "")


def _list_operations(cluster: WorkingSet, resource: Primitive, node: str) -> list[HistoryEntry]:
    """Return all recorded operations of `resource` on a node, even if the node's history has not been read yet."""
    for state in cluster.node_states:
        if state.get("uname") != node:
            continue
        lrm_resources = state.find("lrm", "lrm_resources")
        if lrm_resources is None:
            continue
        for history in lrm_resources.all("lrm_resource"):
            if history.id == resource.id:
                return [HistoryEntry.from_element(entry) for entry in history.all("lrm_rsc_op")]
    return []


def _find_migration_step(
    cluster: WorkingSet, resource: Primitive, node: str, task: str, other_end: str, *, successful: bool = False
) -> HistoryEntry | None:
    """Return the entry for `task` on `node` whose migration peer is `other_end`, or None unless it is unique."""
    attribute = "migrate_source" if task == "migrate_from" else "migrate_target"
    operations = _list_operations(cluster, resource, node)
    matches = [entry for entry in operations if entry.operation == task and entry.other.get(attribute) == other_end]
    if len(matches) != 1 or (successful and not _has_completed(matches[0], AgentStatus.OK)):
        return None
    return matches[0]


def _has_known_result(cluster: WorkingSet, resource: Primitive, node: str) -> bool:
    """Return whether an operation of `resource` with a known result is recorded on `node`."""
    return any(operation.rc != _UNKNOWN_RC for operation in _list_operations(cluster, resource, node))


def _has_moved_after(
    cluster: WorkingSet, resource: Primitive, node: str, event: HistoryEntry, *, same_node: bool
) -> bool:
    """Return whether the resource was started, stopped or migrated on `node` after `event`."""
    return any(
        operation.operation in _STATE_CHANGING_TASKS and compare_age(operation, event, same_node=same_node) > 0
        for operation in _list_operations(cluster, resource, node)
    )


def _was_stopped_after(
    cluster: WorkingSet, resource: Primitive, node: str, event: HistoryEntry, *, same_node: bool
) -> bool:
    """Return whether a monitor found the resource stopped on `node` after `event`."""
    return any(
        operation.operation == "monitor"
        and _has_completed(operation, AgentStatus.NOT_RUNNING)
        and compare_age(operation, event, same_node=same_node) > 0
        for operation in _list_operations(cluster, resource, node)
    )


def _has_newer_state(
    cluster: WorkingSet, resource: Primitive, node: str, departure: HistoryEntry | None, arrival: HistoryEntry | None
) -> bool:
    """Return whether the history of the resource on `node` has a state that is newer than the migration.

    The migration's entry on that node is compared if it exists, because call IDs are more precise than times.
    """
    any_step = departure or arrival
    assert any_step is not None
    source, _ = _get_source_and_target(any_step)
    local_step = departure if node == source else arrival
    event = local_step or any_step
    same_node = local_step is not None
    if _has_moved_after(cluster, resource, node, event, same_node=same_node):
        return True
    return _was_stopped_after(cluster, resource, node, event, same_node=same_node)
