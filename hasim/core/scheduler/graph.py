"""Build the transition graph from the scheduled actions and their ordering edges.

Corresponds to `pcmk__create_graph` and `pcmk__add_rsc_actions_to_graph` in Pacemaker.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from hasim.core.cib import is_number
from hasim.core.properties import get_property
from hasim.core.resource import Bundle, Clone, Primitive, Resource
from hasim.core.scheduler.actions.action import Action, OrderingEdge, make_key, make_notify_key
from hasim.core.scheduler.actions.flags import FORCED, IN_GRAPH, PSEUDO
from hasim.core.scheduler.actions.notify import send_notifications
from hasim.core.scheduler.actions.operation_meta import build_action_meta, read_operation_parameters
from hasim.core.scheduler.actions.remote_connection import find_router_node
from hasim.core.scheduler.history.parameter_changes import get_container_host
from hasim.core.scheduler.ordering.graph_inputs import is_eligible, is_input
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.transition import GraphAction, PrimitiveReference, Synapse, Transition
from hasim.util.caching import cache_by_value

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.scheduler.actions.plan import ActionPlan
    from hasim.core.scheduler.working_set import WorkingSet

_CLUSTER_TASKS = frozenset({"stonith", "do_shutdown", "clear_failcount", "lrm_delete"})


def build_transition(plan: ActionPlan) -> Transition:
    """Return the transition that carries out a plan."""
    builder = _GraphBuilder(plan)
    for resource in plan.cluster.resources:
        builder.add_resource(resource)
    _add_maintenance_action(plan)
    for action in reversed(plan.actions):
        builder.add(action)
    return Transition(_build_root_attributes(plan.cluster), tuple(builder.synapses), builder.list_absent())


def _build_root_attributes(cluster: WorkingSet) -> Mapping[str, str]:
    """Return the cluster options that the controller needs to run the transition."""
    options = cluster.options
    values = options.values
    attributes = {
        "cluster-delay": get_property(values, "cluster-delay"),
        "fencing-timeout": get_property(values, "stonith-timeout"),
        # The offsets are what a failure adds to the fail count.
        "failed-stop-offset": "INFINITY",
        "failed-start-offset": "INFINITY" if options.start_failure_is_fatal else "1",
        "batch-limit": get_property(values, "batch-limit"),
        "transition_id": "1",
    }
    limit = get_property(values, "migration-limit")
    if is_number(limit) and int(limit) > 0:
        attributes["migration-limit"] = limit
    if cluster.recheck_by is not None:
        attributes["recheck-by"] = str(cluster.recheck_by)
    return attributes


@dataclass(slots=True)
class _GraphBuilder:
    plan: ActionPlan
    synapses: list[Synapse] = field(default_factory=list)
    seen: set[int] = field(default_factory=set)

    def add_resource(self, resource: Resource) -> None:
        """Add a resource's actions. A clone is added after its instances, and a group is added before its members."""
        if isinstance(resource, Clone):
            send_notifications(self.plan, resource)
            for child in resource.children:
                self.add_resource(child)
            self._add_own(resource)
        elif isinstance(resource, Bundle):
            self._add_bundle(resource)
        else:
            self._add_own(resource)
            for child in resource.children:
                self.add_resource(child)

    def _add_bundle(self, bundle: Bundle) -> None:
        """Add the actions of a bundle's children, starting with the bundled resource.

        `build_transition` adds the actions of the bundle itself.
        """
        if bundle.inner is not None:
            self.add_resource(bundle.inner)
        for replica in bundle.replicas:
            for part in (replica.ip, replica.container, replica.connection):
                if part is not None:
                    self.add_resource(part)

    def _add_own(self, resource: Resource) -> None:
        for action in reversed(resource.actions):
            self.add(action)

    def add(self, action: Action) -> None:
        """Add a synapse for an action, unless it is ineligible or already in the graph."""
        if action.id in self.seen:
            return
        self.seen.add(action.id)
        _merge_inputs(action)
        if not is_eligible(action):
            return
        action.flags |= IN_GRAPH
        inputs = tuple(edge.action.id for edge in action.before if is_input(action, edge))
        priority = max(action.priority, action.resource.priority if action.resource is not None else 0, 0)
        self.synapses.append(Synapse(len(self.synapses), (build_graph_action(self.plan, action),), inputs, priority))

    def list_absent(self) -> tuple[GraphAction, ...]:
        """Return the actions that synapses wait for but that are missing from the transition."""
        inputs = {action_id for synapse in self.synapses for action_id in synapse.inputs}
        # Action IDs count from 1 in creation order.
        awaited = (self.plan.actions[action_id - 1] for action_id in sorted(inputs))
        return tuple(build_graph_action(self.plan, action) for action in awaited if not action.flags & IN_GRAPH)


def _merge_inputs(action: Action) -> None:
    """Sort an action's incoming edges by ID, and merge edges from the same predecessor."""
    if len(action.before) < 2:
        return
    merged: dict[int, OrderingEdge] = {}
    for edge in sorted(action.before, key=lambda edge: edge.action.id):
        known = merged.get(edge.action.id)
        if known is None:
            merged[edge.action.id] = edge
        else:
            known.flags |= edge.flags
    action.before[:] = merged.values()


def build_graph_action(plan: ActionPlan, action: Action) -> GraphAction:
    """Convert a scheduled action to a `GraphAction`."""
    pseudo = bool(action.flags & PSEUDO)
    if pseudo:
        kind = "pseudo_event"
    elif action.task in _CLUSTER_TASKS:
        kind = "crm_event"
    else:
        kind = "rsc_op"
    # A pseudo-action runs nowhere, but the fencing of a guest node still names its target.
    node = action.node if not pseudo or action.task == "stonith" else None
    router = find_router_node(action) if node is not None else None
    history_key = _get_history_key(action)
    resource = action.resource
    return GraphAction(
        id=action.id,
        kind=kind,
        operation=action.task,
        operation_key=history_key or action.key,
        internal_operation_key=action.key if history_key else "",
        node=node.name if node else "",
        node_id=node.id if node else "",
        router_node=router.name if router else "",
        mode="cib" if action.task == "lrm_delete" else "",
        shutdown_lock=_get_shutdown_lock(action),
        primitive=_build_reference(resource) if isinstance(resource, Primitive) and not pseudo else None,
        attributes=_build_attributes(plan, action, with_node=node is not None),
        downed=_list_downed(plan, action),
        maintenance=_list_maintenance_changes(plan.cluster) if action.task == "maintenance_nodes" else (),
        reason=action.reason,
    )


def _get_history_key(action: Action) -> str:
    """Return the operation key based on the resource's history name, or "" if that name equals its ID."""
    resource = action.resource
    if resource is None or resource.history_name is None:
        return ""
    name = resource.history_name
    if action.task == "notify":
        return make_notify_key(name, action.meta.get("notify_type", ""), action.meta.get("notify_operation", ""))
    return make_key(name, action.cancel_task or action.task, action.interval)


def _get_shutdown_lock(action: Action) -> str:
    """Return the lock time for an action on the node that holds the lock (`pcmk__action_locks_rsc_to_node`)."""
    resource, node = action.resource, action.node
    if resource is None or not resource.lock_time or action.flags & PSEUDO or action.task == "lrm_delete":
        return ""
    if node is None or node is not resource.lock_node or (node.shutting_down and action.task != "stop"):
        return ""
    return str(resource.lock_time)


def _build_reference(resource: Primitive) -> PrimitiveReference:
    """Return the agent and the IDs of a resource. The executor knows an anonymous instance without its number."""
    id, long_id = resource.id, ""
    if resource.removed and resource.history_name:
        id, long_id = resource.history_name, resource.id
    elif not resource.unique:
        id = resource.configured_id
        history_name = resource.history_name
        long_id = history_name if history_name and history_name != id else resource.id
    return PrimitiveReference(id, resource.agent_class, resource.type, resource.provider, long_id)


def _add_maintenance_action(plan: ActionPlan) -> None:
    """Add the pseudo-action that records which remote nodes entered or left maintenance mode, if any did."""
    if _list_maintenance_changes(plan.cluster):
        plan.get_pseudo("maintenance_nodes").flags |= FORCED


def _list_maintenance_changes(cluster: WorkingSet) -> tuple[tuple[str, bool], ...]:
    """Return (node ID, new state) for each remote or guest node that has entered or left maintenance mode."""
    changed = (node for node in cluster.nodes if node.is_remote and node.maintenance is not node.remote_maintenance)
    return tuple((node.id, node.maintenance) for node in changed)


def _list_downed(plan: ActionPlan, action: Action) -> tuple[str, ...]:
    """Return the IDs of the nodes that fencing (guests included), a connection's stop, or a shutdown takes down."""
    if action.node is None:
        return ()
    if action.task == "stonith" and action.meta.get("stonith_action") in ("off", "reboot"):
        guests = (node for node in plan.cluster.nodes if node.is_guest and _get_host(node) is action.node)
        return (action.node.id, *(node.id for node in guests))
    resource = action.resource
    if isinstance(resource, Primitive) and resource.is_remote_connection and action.task == "stop":
        migrating = any(other.task == "migrate_from" for other in resource.actions)
        return () if migrating else (resource.id,)
    return (action.node.id,) if action.task == "do_shutdown" else ()


def _get_host(guest: Node) -> Node | None:
    launcher = guest.launcher
    return launcher.active_on[0] if launcher is not None and launcher.active_on else None


def _build_attributes(plan: ActionPlan, action: Action, *, with_node: bool) -> Mapping[str, str]:
    """Return the parameters and ``CRM_meta_*`` attributes for the agent. The most specific source of a name wins."""
    feature_set = ".".join(map(str, plan.cluster.cib.feature_set))
    attributes = {"crm_feature_set": feature_set} if feature_set else {}
    for name, value in read_operation_parameters(action).items():
        attributes.setdefault(name, value)
    resource = action.resource
    if isinstance(resource, Primitive):
        for name, value in get_parameters(resource, action.node).items():
            attributes.setdefault(name, value)
        # A container without an address of its own is reached through its host.
        host = get_container_host(resource) if attributes.get("addr") == "#uname" else None
        if host is not None:
            attributes["addr"] = host.name
    for name, value in build_action_meta(action).items():
        if "#" not in name and ":" not in name:
            attributes.setdefault(_format_meta_name(name), value)
    ancestor = resource
    while ancestor is not None:
        for name, value in _build_resource_meta(ancestor).items():
            attributes.setdefault(_format_meta_name(name), value)
        ancestor = ancestor.parent
    if with_node and action.node is not None:
        attributes |= {"CRM_meta_on_node": action.node.name, "CRM_meta_on_node_uuid": action.node.id}
    return dict(sorted(attributes.items()))


@cache_by_value(256)
def _format_meta_name(name: str) -> str:
    return "CRM_meta_" + name.replace("-", "_")


def format_meta_attributes(meta: Mapping[str, str]) -> dict[str, str]:
    """Return meta-attributes under the ``CRM_meta_*`` names by which an agent knows them."""
    return {_format_meta_name(name): value for name, value in meta.items()}


def _build_resource_meta(resource: Resource) -> dict[str, str]:
    """Return the meta-attributes that a resource adds to its own actions and to those of its descendants."""
    if isinstance(resource, Clone):
        meta = {
            "globally_unique": _format_bool(resource.unique),
            "notify": _format_bool(resource.notify),
            "clone_max": str(resource.clone_max),
            "clone_node_max": str(resource.clone_node_max),
        }
        if resource.promotable:
            for word in ("promoted", "master"):
                meta[f"{word}_max"] = str(resource.promoted_max)
                meta[f"{word}_node_max"] = str(resource.promoted_node_max)
        return meta
    if isinstance(resource, Primitive):
        meta = {"clone": str(resource.instance)} if resource.instance is not None else {}
        if "remote-node" in resource.meta:
            meta["remote-node"] = resource.meta["remote-node"]
        if resource.launcher is not None:
            meta["container"] = resource.launcher.id
        return meta
    return {}


def _format_bool(flag: bool) -> str:
    return "true" if flag else "false"
