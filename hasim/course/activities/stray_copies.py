"""Name a copy of a resource that the learner has started outside the cluster."""

from __future__ import annotations

from hasim.i18n import format_list, translate
from hasim.session import Session
from hasim.simulator.stack.status.cluster_status import find_running, get_node_cib, read_statuses, unpack_cached
from hasim.simulator.stack.world import World


def describe_stray_copy(session: Session, lang: str, *, is_only_copy: bool = False) -> str:
    """Return a hint about the first stray copy that the task did not begin with, or "".

    With `is_only_copy`, a primitive counts only if the cluster itself runs no copy of it.
    """
    strays = find_stray_copies(session.world)
    initial = find_stray_copies(session.replay.initial_world) if strays else {}
    for name, nodes in strays.items():
        new_nodes = [node for node in nodes if node not in initial.get(name, ())]
        if new_nodes and not (is_only_copy and set(nodes) != set(session.running()[name])):
            return translate("stray.hint", lang, resource=name, nodes=format_list(new_nodes, lang), node=new_nodes[0])
    return ""


def find_stray_copies(world: World) -> dict[str, list[str]]:
    """Return, for each primitive, the nodes that run it although their own status says that they do not.

    A primitive with a failure or an operation in progress is left out, because the cluster is dealing with it.
    """
    strays: dict[str, list[str]] = {}
    statuses = read_statuses(world)
    for name, nodes in find_running(world).items():
        for node in nodes:
            status, cib = statuses.get(node), get_node_cib(world, node)
            if status is None or cib is None or status.nodes.get(node) == "pending":
                continue
            if node in status.resources.get(name, {}) or (name, node) in status.changing:
                continue
            leaves = unpack_cached(cib, int(world.now), world.timezone).leaves()
            if not any(leaf.configured_id == name and leaf.active_on and leaf.failed for leaf in leaves):
                strays.setdefault(name, []).append(node)
    return strays
