"""Name a copy of a resource that the learner has started outside the cluster."""

from hasim.course.goals.queries import find_element
from hasim.i18n import format_list, translate
from hasim.replay.sandbox import simulate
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
        if is_only_copy and set(nodes) != set(session.running()[name]):
            continue
        command = _format_stop_command(session, name)
        new_nodes = [node for node in nodes if node not in initial.get(name, ())]
        new_nodes = [node for node in new_nodes if not _stops_cluster_copy(session, node, command, strays)]
        if new_nodes:
            places = format_list(new_nodes, lang)
            return translate("stray.hint", lang, resource=name, nodes=places, node=new_nodes[0], command=command)
    return ""


def _format_stop_command(session: Session, name: str) -> str:
    """Return the command that stops a copy of a primitive. crm_resource cannot run the actions of a unit."""
    element = find_element(session, name)
    if element is not None and element.get("class") in ("systemd", "service"):
        return f"systemctl stop {element.get('type')}"
    return f"crm_resource --force-stop -r {name}"


def _stops_cluster_copy(session: Session, node: str, command: str, strays: dict[str, list[str]]) -> bool:
    """Return whether a command stops a resource that the cluster runs, as when two primitives name the same unit."""
    before = session.running()
    after = simulate(session, {"at": node, "run": command}, settle=False).running()
    stopped = [name for name, nodes in before.items() if node in nodes and node not in after.get(name, ())]
    return any(node not in strays.get(name, ()) for name in stopped)


def find_stray_copies(world: World) -> dict[str, list[str]]:
    """Return, for each primitive, the nodes that run it although their own status says that they do not.

    A primitive with a failure or an operation in progress is left out, because the cluster is dealing with it.
    So is an unmanaged one, which only the administrator can start.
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
            instances = [leaf for leaf in leaves if leaf.configured_id == name]
            if not any(not leaf.managed or (leaf.active_on and leaf.failed) for leaf in instances):
                strays.setdefault(name, []).append(node)
    return strays
