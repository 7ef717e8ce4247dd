"""Which resources of a session can be killed or moved."""

from hasim.linux.process import Process
from hasim.pacemaker.fault_targets import find_fault_target
from hasim.pacemaker.kill import find_kill_targets
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.session import Session
from hasim.session.verbs import read_resources
from hasim.views.configuration import list_primitives


def list_killable(session: Session, *nodes: str) -> list[str]:
    """Return the ids of the primitives that can be killed on any of the nodes, daemons first."""
    world = session.world
    primitives = [one for one in read_resources(world).values() if isinstance(one, Primitive)]
    targets = [target for node in nodes for one in primitives for target in find_kill_targets(world, one, [node])]
    targets.sort(key=lambda target: not isinstance(find_fault_target(world, target.node, target.element), Process))
    return list(dict.fromkeys(target.primitive.configured_id for target in targets))


def find_kill_node(session: Session, resource: str) -> str | None:
    """Return one node on which the resource can be killed, preferring a promoted instance."""
    found, view = read_resources(session.world).get(resource), session.view()
    targets = list(find_kill_targets(session.world, found)) if found else []
    roles = view.resources if view else {}
    promoted = [one for one in targets if roles.get(one.primitive.configured_id, {}).get(one.node) == "Promoted"]
    return next((one.node for one in promoted or targets), None)


def choose_resource(session: Session, selected: str) -> str | None:
    """Return the resource to select after the list has changed; a fence device only if there is nothing else."""
    options, resources = list_movable(session), read_resources(session.world)
    devices = {name for name, one in resources.items() if all(leaf.is_fence_device for leaf in one.leaves())}
    candidates = [name for name in (selected, *list_killable(session, *session.nodes), *options) if name in options]
    return min(candidates, key=lambda name: name in devices, default=None)


def list_movable(session: Session) -> tuple[str, ...]:
    """The ids of all resources that can be moved or cleaned up: outermost groups and clones, then primitives."""
    cib = session.cib()
    primitives = list_primitives(cib) if cib else []
    outer = [each.parents[0].id for each in primitives if each.parents]
    return tuple(dict.fromkeys([*outer, *(each.id for each in primitives)]))
