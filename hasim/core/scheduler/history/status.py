"""Unpack the operation histories in the status section, matching each one to its resource.

Corresponds to `unpack_status`, `unpack_node_history` and `unpack_lrm_resource` in Pacemaker.
Also corresponds to `find_anonymous_clone` in Pacemaker.
"""

import re
from collections.abc import Iterable
from dataclasses import replace

from hasim.core.cib.element import Element
from hasim.core.cib.status import HistoryEntry
from hasim.core.cib.value_parsing import parse_integer
from hasim.core.node import Node
from hasim.core.resource import Clone, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.ban_scores import ban_everywhere
from hasim.core.scheduler.history.end_state import finalize_state
from hasim.core.scheduler.history.evaluation import HistoryState, unpack_operation
from hasim.core.scheduler.history.result_codes import UNREADABLE
from hasim.core.scheduler.history.shutdown_lock import read_lock, read_lock_time
from hasim.core.scheduler.history.sorting import find_active_range, find_active_recurring, sort_by_age
from hasim.core.scheduler.remote import add_remote_node, link_connection
from hasim.core.scheduler.unclean_nodes import request_stop
from hasim.core.scheduler.unpack.remote_state import finalize_remote_nodes, is_readable, read_remote_state
from hasim.core.scheduler.unpack.resources import ResourceBuilder
from hasim.core.scheduler.working_set import RequestedAction, RequestedActionKind, ResourceHistory, WorkingSet
from hasim.core.scores import CauseKind
from hasim.util.caching import cache_by_identity, map_cached
from hasim.util.value_class import value_class


@value_class
class _Entries:
    """What an ``lrm_resource`` element says by itself. `operations` are in document order."""

    element: Element
    name: str
    operations: tuple[HistoryEntry, ...]
    by_age: tuple[HistoryEntry, ...]
    active_range: tuple[int, int]
    recurring: tuple[HistoryEntry, ...]
    """The recurring operations that are active."""


def find_instance(builder: ResourceBuilder, clone: Clone, node: Node, base_id: str) -> Primitive | None:
    """Return the primitive `base_id` of the clone instance that the history on `node` belongs to.

    Prefer an instance that is already on the node, then the first inactive instance. Otherwise, create a new instance
    beyond clone-max.
    """
    chosen = _find_known_or_inactive(clone, node, base_id)
    if chosen is not None and not chosen.needs_fencing and (not node.online or node.unclean):
        # Do not tie up an instance on a lost node if it could start elsewhere without waiting for fencing.
        runs_everywhere = clone.clone_max == len(clone.cluster.nodes)
        if not runs_everywhere:
            chosen = None
    if chosen is None:
        instance = builder.add_instance(clone, len(clone.children), removed=True)
        chosen = _find_member(instance, base_id)
    return chosen


def _find_known_or_inactive(clone: Clone, node: Node, base_id: str) -> Primitive | None:
    """Return the member `base_id` of the instance that is already on `node`, or else of the first unused instance.

    If that member is already active, the node has a second history for it, which needs an extra instance: return None.
    """
    spare: Primitive | None = None
    duplicate = False
    for instance in clone.children:
        nodes = _list_occupied_nodes(instance)
        if nodes and nodes[0] is node:
            member = _find_member(instance, base_id)
            if member is not None and not member.active_on:
                return member
            duplicate = duplicate or member is not None
        elif not nodes and not duplicate and spare is None and not instance.blocked:
            spare = _find_member(instance, base_id)
            if spare is not None and spare.pending_node not in (None, node):
                spare = None
    return None if duplicate else spare


def _list_occupied_nodes(instance: Resource) -> list[Node]:
    """Return the nodes where a member is active or has a pending operation, in the order of members."""
    nodes: list[Node] = []
    for leaf in instance.leaves():
        nodes.extend(leaf.active_on)
        if leaf.pending_node is not None:
            nodes.append(leaf.pending_node)
    return nodes


def _find_member(instance: Resource, base_id: str) -> Primitive | None:
    for leaf in instance.leaves():
        if base_id in (leaf.configured_id, leaf.id):
            return leaf
    return None


_INSTANCE_SUFFIX = re.compile(r":[0-9]+$")


def unpack_histories(cluster: WorkingSet, builder: ResourceBuilder) -> None:
    """Unpack the operation history of every node.

    An offline node's history is unpacked only if fencing or shutdown locks are enabled. Remote and guest nodes are
    unpacked once their connections are known to be active. Any that remain are unpacked last, if fencing is enabled.
    """
    unpacked_nodes: set[Node] = set()
    progress = True
    while progress:
        progress = _read_states(cluster, builder, unpacked_nodes)
    if cluster.options.fencing_enabled:
        _read_states(cluster, builder, unpacked_nodes, include_unready=True)
    for container in cluster.containers_to_stop:
        if container.current_node is not None:
            request_stop(cluster, container, container.current_node)
    finalize_remote_nodes(cluster, unpacked_nodes)


def _read_states(
    cluster: WorkingSet, builder: ResourceBuilder, unpacked_nodes: set[Node], *, include_unready: bool = False
) -> bool:
    """Unpack the histories that are ready, and return whether there were any. This may make more histories ready."""
    progress = False
    for state in cluster.node_states:
        node = find_state_node(cluster, state)
        if node is not None and node not in unpacked_nodes and (include_unready or _is_readable(cluster, node)):
            unpacked_nodes.add(node)
            progress = True
            _read_state(cluster, builder, node, state)
    return progress


def _is_readable(cluster: WorkingSet, node: Node) -> bool:
    """Return whether a node's history can be trusted, given what has been unpacked so far."""
    if node.is_remote:
        return is_readable(cluster, node)
    return cluster.options.fencing_enabled or cluster.options.shutdown_lock or node.online


def _read_state(cluster: WorkingSet, builder: ResourceBuilder, node: Node, state: Element) -> None:
    """Unpack the resource histories in a ``node_state`` element, and the state of the node itself if it is remote."""
    if node.is_remote:
        read_remote_state(cluster, node, state)
    lrm_resources = state.find("lrm", "lrm_resources")
    if lrm_resources is None:
        return
    histories, launched = _list_histories(lrm_resources)
    for entries in histories:
        _read_history(cluster, builder, node, entries)
    for element in launched:
        _link_orphan_to_launcher(cluster, element)


@cache_by_identity(64)
def _list_histories(lrm_resources: Element) -> tuple[list[_Entries], list[Element]]:
    """Return the histories of a node, and the elements of those that name a launcher."""
    elements = lrm_resources.all("lrm_resource")
    return map_cached(_read_entries, elements), [element for element in elements if "container" in element.attributes]


def _link_orphan_to_launcher(cluster: WorkingSet, element: Element) -> None:
    """Link a removed resource to its launcher, if the launcher is still configured."""
    resource, launcher = cluster.resource(element.id), cluster.by_id.get(element.get("container") or "")
    if resource is None or not resource.removed or resource.launcher is not None or resource is launcher:
        return
    if isinstance(launcher, Primitive) and isinstance(resource, Primitive):
        resource.launcher, resource.was_launched = launcher, False
        launcher.launched.append(resource)
        link_connection(cluster, resource)


def find_state_node(cluster: WorkingSet, state: Element) -> Node | None:
    """Return the node for a ``node_state`` element, matched by ID or else by name."""
    return cluster.node(state.id) or cluster.node(state.get("uname") or "")


def _read_history(cluster: WorkingSet, builder: ResourceBuilder, node: Node, entries: _Entries) -> None:
    """Match an ``lrm_resource`` element to a resource, or to a new orphan, and evaluate its operations."""
    element, name, operations = entries.element, entries.name, entries.operations
    locked = cluster.options.shutdown_lock and read_lock_time(element) > 0
    if not name or not (operations or locked):
        return
    history = ResourceHistory(node, element, operations, entries.by_age)
    cluster.histories.append(history)
    resource = _find_history_owner(cluster, builder, node, name)
    if resource is None:
        if not operations:
            return
        resource = _create_orphan(cluster, builder, element)
        if resource is None:
            return
    history.resource = resource
    if name != resource.id:
        resource.history_name = name
        cluster.by_history_name.setdefault(name, resource)
    if cluster.options.shutdown_lock:
        read_lock(cluster, resource, node, element)
    if operations:
        _evaluate_history(cluster, resource, history, entries)


@cache_by_identity(8000)
def _read_entries(element: Element) -> _Entries:
    operations = [read_entry(entry) for entry in element.all("lrm_rsc_op")]
    by_age = sort_by_age(operations)
    active_range = find_active_range(by_age)
    recurring = find_active_recurring(by_age, *active_range)
    return _Entries(element, element.id, tuple(operations), tuple(by_age), active_range, tuple(recurring))


def read_entry(element: Element) -> HistoryEntry:
    """Parse a history entry. If its numeric fields are invalid, its status is `UNREADABLE`."""
    operation = HistoryEntry.from_element(element)
    # `from_element` gives -1 for invalid text, but -1 is also a valid status (pending).
    numbers = (operation.status, "op-status"), (operation.rc, "rc-code")
    if any(number == -1 and parse_integer(element.get(name)) is None for number, name in numbers):
        return replace(operation, status=UNREADABLE)
    return operation


def _find_history_owner(cluster: WorkingSet, builder: ResourceBuilder, node: Node, name: str) -> Primitive | None:
    """Return the configured resource that a history called `name` on `node` belongs to."""
    resource = cluster.resource(name)
    if isinstance(resource, Primitive) and resource.parent is None:
        return resource
    base_id = _INSTANCE_SUFFIX.sub("", name) if ":" in name else name
    if resource is None:
        # The history of an anonymous clone has no instance number, or one that may no longer exist.
        first_instance = cluster.by_id.get(f"{base_id}:0")
        if first_instance is not None and not first_instance.unique:
            resource = first_instance
    if not isinstance(resource, Primitive):
        return None
    top = resource.top
    if isinstance(top, Clone) and not top.unique:
        bundle = top.bundle
        if bundle is not None:
            return next((replica.child for replica in bundle.replicas if replica.node is node), None)
        return find_instance(builder, top, node, base_id)
    return resource


def _create_orphan(cluster: WorkingSet, builder: ResourceBuilder, element: Element) -> Primitive | None:
    """Create an orphan: a resource that is in the history but no longer configured."""
    names = ("id", "class", "provider", "type")
    attributes = {name: value for name in names if (value := element.get(name)) is not None}
    resource = builder.make(Element("primitive", attributes), removed=True)
    if not isinstance(resource, Primitive):
        return None
    cluster.resources.append(resource)
    resource.was_launched = element.get("container") is not None
    if resource.is_remote_connection:
        node = add_remote_node(cluster, resource.id)
        cluster.sort_nodes()
        link_connection(cluster, resource)
        node.shutting_down = True
    if cluster.options.stop_removed_resources:
        ban_everywhere(resource, CauseKind.REMOVED)
    else:
        resource.managed = False
    return resource


def _evaluate_history(cluster: WorkingSet, resource: Primitive, history: ResourceHistory, entries: _Entries) -> None:
    """Determine the state of `resource` on a node by evaluating its recorded operations from oldest to newest."""
    # Each node is evaluated from scratch, and the resource ends up with its highest role on any node.
    role_elsewhere = resource.role
    resource.role = Role.UNKNOWN
    state = HistoryState(resource, history)
    for operation in entries.by_age:
        unpack_operation(state, operation)
    history.start_index, history.stop_index = entries.active_range
    _record_recurring(cluster, resource, history.node, entries.recurring)
    finalize_state(state)
    # target-role is an upper limit for the next role.
    target_role = resource.target_role
    if target_role is not Role.UNKNOWN and (resource.next_role is Role.UNKNOWN or target_role < resource.next_role):
        resource.next_role = target_role
    if role_elsewhere > resource.role:
        resource.role = role_elsewhere


def _record_recurring(cluster: WorkingSet, resource: Primitive, node: Node, active: Iterable[HistoryEntry]) -> None:
    """Note the recurring operations that are already running, so that they are not scheduled again."""
    if not node.online:
        return
    for operation in active:
        task, interval = operation.operation, operation.interval_ms
        key = f"{resource.id}_{task}_{interval}"
        cluster.requested_actions.append(
            RequestedAction(RequestedActionKind.RECURRING, resource, node, task, interval, key=key)
        )
