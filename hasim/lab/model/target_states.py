"""The states of a node or a resource that decide which verbs its menu offers; see `VerbSpec.when`."""

from hasim.core.cib import Cib
from hasim.core.moves import list_clearable
from hasim.replay.log.admin_node import read_resources
from hasim.session import Session


def read_node_states(session: Session, node: str) -> dict[str, bool]:
    """Return whether a node is in each state."""
    stack = session.world.stacks[node]
    view = session.view(node) or session.view()  # Another partition reports the node as offline, even in standby.
    status = view.nodes.get(node) if view else None
    return {
        "on": session.world.machines[node].power != "off",
        "in_cluster": view is not None,
        "standby": status == "standby",
        "maintenance": status == "maintenance",
        "frozen": bool(stack.frozen),
        "runs_corosync": stack.corosync is not None,
        "runs_sbd": stack.sbd is not None,
    }


def read_resource_states(session: Session, name: str) -> dict[str, bool]:
    """Return whether a resource is in each state."""
    resource = read_resources(session.world).get(name)
    leaves = list(resource.leaves()) if resource else []
    own_sets = resource.element.all("meta_attributes") if resource else ()
    own_roles = [
        pair.get("value") for block in own_sets for pair in block.children if pair.get("name") == "target-role"
    ]
    return {
        "active": any(leaf.active_on for leaf in leaves),
        "managed": all(leaf.managed for leaf in leaves),
        "moved": bool(list_clearable(session.cib() or Cib.empty(), name)),
        # A member of a stopped group is neither enabled nor disabled, because it is the group that must be started.
        "enabled": any(not _is_stopped(leaf.meta.get("target-role")) for leaf in leaves),
        "disabled": any(map(_is_stopped, own_roles)),
    }


def _is_stopped(target_role: str | None) -> bool:
    return (target_role or "").lower() == "stopped"
