"""Queries for the resources of a session that can be killed or moved."""

from hasim.core.resource import Primitive
from hasim.replay.log.admin_node import read_resources
from hasim.session import Session
from hasim.simulator.linux.process import Process
from hasim.simulator.stack.faults.kill_commands import find_kill_targets
from hasim.simulator.stack.faults.targets import find_fault_target
from hasim.views import timeline_series
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.resource_hierarchy import list_primitives


def list_killable(session: Session, *nodes: str) -> list[str]:
    """Return the ids of the primitives that can be killed on any of the nodes, daemons first."""
    world = session.world
    primitives = [resource for resource in read_resources(world).values() if isinstance(resource, Primitive)]
    targets = [
        target for node in nodes for resource in primitives for target in find_kill_targets(world, resource, [node])
    ]
    targets.sort(key=lambda target: not isinstance(find_fault_target(world, target.node, target.element), Process))
    return list(dict.fromkeys(target.primitive.configured_id for target in targets))


def find_kill_node(session: Session, resource: str) -> str | None:
    """Return one node on which the resource can be killed, preferring a promoted instance."""
    definition, view = read_resources(session.world).get(resource), session.view()
    targets = list(find_kill_targets(session.world, definition)) if definition else []
    roles = view.resources if view else {}
    promoted = [
        target for target in targets if roles.get(target.primitive.configured_id, {}).get(target.node) == "Promoted"
    ]
    return next((target.node for target in promoted or targets), None)


def find_web_server(session: Session, resource: str, node: str) -> Process | None:
    """Return the main process of a resource on a node if it uses the apache agent, or else None."""
    primitive = read_resources(session.world).get(resource)
    if not isinstance(primitive, Primitive) or primitive.type != "apache":
        return None
    target = find_fault_target(session.world, node, primitive.element)
    return target if isinstance(target, Process) else None


def find_active_nodes(session: Session, resource: str) -> set[str]:
    """Return the nodes on which the resource or any of its members runs."""
    definition, running = read_resources(session.world).get(resource), session.running()
    names = [leaf.configured_id for leaf in definition.leaves()] if definition else [resource]
    return {node for name in names for node in running.get(name, ())}


def choose_move_target(session: Session, resource: str) -> str:
    """Return a node on which the resource does not run if there is one, preferring the healthiest."""
    active, status = find_active_nodes(session, resource), session.view()
    resources = build_cluster_view(session).resources
    members = [item for item in resources if resource in (item.id, *item.parents)]

    def rank(node: str) -> tuple[int, ...]:
        return (
            node in active,
            status is None or status.nodes.get(node) != "online",
            any(item.has_reached_threshold(node) for item in members),
            any(node in item.banned for item in members),
            any(item.has_reached_threshold(node) for item in resources),  # A colocated resource could not follow.
            sum(item.fail_counts.get(node, 0) for item in members),
        )

    return min(session.nodes, key=rank)


def choose_resource(session: Session, selected: str) -> str | None:
    """Return the resource to select after the list has changed, choosing a fence device only as a last resort."""
    options, resources = list_movable(session), read_resources(session.world)
    if options and not selected and session.history:
        selected = timeline_series.choose_resource(session.replay.timeline())
    devices = {name for name, resource in resources.items() if all(leaf.is_fence_device for leaf in resource.leaves())}
    candidates = [name for name in (selected, *list_killable(session, *session.nodes), *options) if name in options]
    return min(candidates, key=lambda name: name in devices, default=None)


def list_movable(session: Session) -> tuple[str, ...]:
    """Return the ids of the top-level groups and clones, followed by the ids of all primitives."""
    cib = session.cib()
    primitives = list_primitives(cib) if cib else []
    outer = [primitive.parents[0].id for primitive in primitives if primitive.parents]
    return tuple(dict.fromkeys([*outer, *(primitive.id for primitive in primitives)]))
