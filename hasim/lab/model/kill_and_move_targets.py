"""Queries for the resources of a session that can be killed or moved."""

from dataclasses import replace
from itertools import product
from typing import Final

from hasim.core.moves import add_move, read_destinations
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.replay.log.admin_node import read_resources
from hasim.replay.log.board_actions import is_placed
from hasim.session import Session
from hasim.simulator.linux.process import Process
from hasim.simulator.stack.faults.kill_commands import find_kill_targets
from hasim.simulator.stack.faults.targets import find_fault_target
from hasim.simulator.stack.status.cluster_status import unpack_cached
from hasim.util.caching import cache_by_value
from hasim.views import timeline_series
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.resource_hierarchy import list_primitives
from hasim.views.session_protocol import SchedulerInput, find_scheduler_input

_EXCLUDING_DRAWBACKS: Final = 4
"""The number of drawbacks in `choose_move_target` that rule a node out."""


def list_killable(session: Session, *nodes: str) -> list[str]:
    """Return the ids of the primitives that can be killed on any of the nodes, daemons first."""
    world = session.world
    primitives = [resource for resource in read_resources(world).values() if isinstance(resource, Primitive)]
    daemons: list[str] = []
    others: list[str] = []
    for node, resource in product(nodes, primitives):
        for target in find_kill_targets(world, resource, [node]):
            if isinstance(find_fault_target(world, target.node, target.element), Process):
                daemons.append(target.primitive.configured_id)
            else:
                others.append(target.primitive.configured_id)
    return list(dict.fromkeys(daemons + others))


def find_kill_node(session: Session, resource: str) -> str | None:
    """Return one node on which the resource can be killed, preferring a promoted instance."""
    definition = read_resources(session.world).get(resource)
    view = session.view()
    targets = list(find_kill_targets(session.world, definition)) if definition else []
    roles = view.resources if view else {}
    for target in targets:
        role_by_node = roles.get(target.primitive.configured_id, {})
        if role_by_node.get(target.node) == "Promoted":
            return target.node
    return targets[0].node if targets else None


def find_web_server(session: Session, resource: str, node: str) -> Process | None:
    """Return the main process of a resource on a node if it uses the apache agent, or else None."""
    primitive = read_resources(session.world).get(resource)
    if not isinstance(primitive, Primitive) or primitive.type != "apache":
        return None
    target = find_fault_target(session.world, node, primitive.element)
    return target if isinstance(target, Process) else None


def find_active_nodes(session: Session, resource: str) -> set[str]:
    """Return the nodes on which the resource or any of its members runs, in the promoted role if it has one."""
    definition = read_resources(session.world).get(resource)
    if definition and definition.top.promotable:
        return {node for node in session.nodes if is_placed(definition.top, node)}
    names = [leaf.configured_id for leaf in definition.leaves()] if definition else [resource]
    return {node for item in build_cluster_view(session).resources if item.id in names for node in item.running}


def choose_move_target(session: Session, resource: str) -> str:
    """Return a node on which the resource does not run if there is one, preferring the healthiest."""
    active = find_active_nodes(session, resource)
    status = session.view()
    resources = build_cluster_view(session).resources
    members = [item for item in resources if resource in (item.id, *item.parents)]
    failed = [item for item in resources if item.fail_counts]

    def rank(node: str) -> tuple[int, ...]:
        """Return the drawbacks of a node, the most serious first."""
        return (
            node in active,
            status is None or status.nodes.get(node) != "online",
            any(item.has_reached_threshold(node) for item in members),
            any(node in item.banned for item in members),
            any(item.has_reached_threshold(node) for item in failed),  # A colocated resource could not follow.
            sum(item.fail_counts.get(node, 0) for item in members),
        )

    ranked = sorted(session.nodes, key=rank)
    # A colocation, a rule, or a lack of capacity can rule out a node too, which only the scheduler can tell.
    candidates = [node for node in ranked if not any(rank(node)[:_EXCLUDING_DRAWBACKS])]
    current = find_scheduler_input(session)
    if len(candidates) < 2 or current is None or any(item.is_unmanaged for item in members):
        return ranked[0]
    return next((node for node in candidates if _can_force(current, resource, node)), ranked[0])


@cache_by_value(32)
def _can_force(current: SchedulerInput, name: str, target: str) -> bool:
    """Return whether the scheduler would obey a move that also bans a resource from where it is."""
    resource = unpack_cached(current.cib, current.now, current.timezone).resource(name)
    if resource is None:
        return False
    sources = [node.name for node in resource.active_on if is_placed(resource, node.name)]
    role = "Promoted" if resource.promotable else "Started"
    forced = add_move(current.cib, name, target, sources, role)
    return _is_assigned(replace(current, cib=forced), name, target)


def find_forcible_target(session: Session, name: str) -> str | None:
    """Return the destination of a move that has had no effect, if the scheduler would obey a forced move.

    A plain move only prefers the destination. A forced move also bans the resource from its current node.
    """
    current = find_scheduler_input(session)
    resource = read_resources(session.world).get(name)
    if current is None or resource is None:
        return None
    target = read_destinations(current.cib).get(name)
    if target is None or is_placed(resource, target) or _is_assigned(current, name, target):
        return None
    sources = [node.name for node in resource.active_on if is_placed(resource, node.name)]
    if len(sources) != 1:  # Force bans only a single current node.
        return None
    return target if _can_force(current, name, target) else None


def _is_assigned(source: SchedulerInput, name: str, node: str) -> bool:
    """Return whether the scheduler assigns all active members of a resource, or its promoted role, to a node."""
    resource = source.decision.cluster.resource(name)
    if resource is None:
        return False
    assigned = [leaf for leaf in resource.leaves() if leaf.assigned and leaf.assigned.name == node]
    if resource.promotable:
        return any(leaf.next_role is Role.PROMOTED for leaf in assigned)
    active = {leaf.configured_id for leaf in resource.leaves() if leaf.active_on}
    return active <= {leaf.configured_id for leaf in assigned}


def find_top_level_id(session: Session, resource: str) -> str:
    """Return the id of the outermost group or clone that contains a resource, or else the resource's id."""
    definition = read_resources(session.world).get(resource)
    return definition.top.configured_id if definition else resource


def list_failed_nodes(session: Session, resource: str) -> list[str]:
    """Return the nodes with a fail count that a cleanup would clear. It covers the resource's whole group."""
    top_level_id = find_top_level_id(session, resource)
    members = [item for item in build_cluster_view(session).resources if top_level_id in (item.id, *item.parents)]
    return sorted({node for member in members for node in member.fail_counts})


def choose_resource(session: Session, selected: str) -> str | None:
    """Return the resource to select after the list has changed, choosing a fence device only as a last resort."""
    options = list_movable(session)
    resources = read_resources(session.world)
    if options and not selected and session.history:
        selected = timeline_series.choose_resource(session.replay.timeline())
    devices = {name for name, resource in resources.items() if all(leaf.is_fence_device for leaf in resource.leaves())}
    failed = [item.id for item in build_cluster_view(session).resources if item.fail_counts]
    # In order of preference. `min` returns the first candidate that is not a fence device, if there is one.
    preferred = (selected, *failed, *list_killable(session, *session.nodes), *options)
    candidates = [name for name in preferred if name in options]
    return min(candidates, key=lambda name: name in devices, default=None)


def list_movable(session: Session) -> tuple[str, ...]:
    """Return the ids of the top-level groups and clones, followed by the ids of all primitives."""
    cib = session.cib()
    primitives = list_primitives(cib) if cib else []
    outer = [primitive.parents[0].id for primitive in primitives if primitive.parents]
    return tuple(dict.fromkeys([*outer, *(primitive.id for primitive in primitives)]))
