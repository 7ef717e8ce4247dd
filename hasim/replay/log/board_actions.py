"""The actions of the Board, such as ``{"kill": "db"}``, as the commands and faults that a session records."""

from collections.abc import Mapping
from typing import Any, Final

from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.core.errors import SessionError, VerbError, check_name
from hasim.core.resource import Resource
from hasim.core.roles import Role
from hasim.i18n import translate
from hasim.replay.log.admin_node import find_plain_resource, read_resources, require_admin_node
from hasim.replay.log.inputs import CALL_KEY
from hasim.replay.log.verbs import get_action, get_actions
from hasim.simulator.stack import World
from hasim.simulator.stack.faults.kill_commands import RunningPrimitive, build_kill_command, find_kill_targets
from hasim.simulator.tools.equivalents.verbs import CRM, LOW, PCS, get_verb, has_verb

INPUT_KEYS: Final = frozenset({"run", "write", "wait", "settle", "fault"})


def get_resource(world: World, name: str, lang: str) -> Resource:
    """Return a resource by its id. Raises UnknownNameError."""
    resources = read_resources(world)
    check_name("resource", name, resources, lang)
    return resources[name]


def get_movable(world: World, name: str, lang: str) -> Resource:
    """Return the bundle or the clone that contains a resource, or else the resource."""
    resource = get_resource(world, name, lang)
    return resource.bundle or resource.in_clone or resource


def is_placed(resource: Resource, node: str) -> bool:
    """Return whether a resource is active on a node, in the promoted role if it has one."""
    for leaf in resource.leaves():
        has_role = not resource.promotable or leaf.role is Role.PROMOTED
        if has_role and any(host.name == node for host in leaf.active_on):
            return True
    return False


def list_kill_targets(world: World, resource: str, node: str | None, lang: str) -> list[RunningPrimitive]:
    """Return the running primitives of a resource, optionally on one node. Raises VerbError if there are none."""
    if resource in world.nodes and resource not in read_resources(world):  # A remote connection has its node's name.
        raise VerbError(translate("session.kill_node", lang, node=resource))
    selected = find_plain_resource(world, resource) or get_resource(world, resource, lang)
    targets = list(find_kill_targets(world, selected))
    if node is not None:
        check_name("node", node, world.machines, lang)
        if selected.bundle:  # A container also counts for the machine that hosts it.
            targets = [target for target in targets if node in (target.node, world.network.get_carrier(target.node))]
        else:
            targets = [target for target in targets if target.node == node]
    if not targets:
        key = "not_running" if node is None else "not_running_on"
        has_only_fence_devices = {leaf.is_fence_device for leaf in selected.leaves()} == {True}
        if has_only_fence_devices:
            key = "fence_device"
        raise VerbError(translate(f"session.{key}", lang, resource=resource, node=node))
    return targets


def build_admin_command(world: World, verb: str, tools: str, lang: str, **arguments: str) -> tuple[str, str]:
    """Return the node and the command for a verb. It uses the low-level tools if the shell is not installed."""
    check_name("tools", tools, (CRM, PCS, LOW), lang)
    node = require_admin_node(world, lang)
    installed_tools = choose_installed_tools(world, node, tools)
    return node, get_verb(verb).format(installed_tools, arguments, str(world.dialect))


def choose_installed_tools(world: World, node: str, tools: str) -> str:
    """Return `tools` if that shell is installed on the node, or else the low-level tools."""
    is_installed = any(world.machines[node].find_file(f"/usr/{folder}/{tools}") for folder in ("sbin", "bin"))
    return tools if is_installed else LOW


def find_board_action(data: object) -> str:
    """Return the key of the Board action in an input, or "" if it is an ordinary input."""
    if not isinstance(data, Mapping) or data.keys() & INPUT_KEYS:
        return ""
    return next((key for key in get_actions() if key in data), "")


def resolve_input(data: Any, world: World, tools: str = LOW) -> Any:
    """Convert a Board action to the one input that performs it on `world`. Return any other input unchanged.

    The input's own ``tools`` key overrides `tools`. Raises SessionError if the action is not possible.

    For example, ``{"power": "node1", "on": False}`` becomes ``{"fault": "power-off", "node": "node1"}``.
    """
    action = find_board_action(data)
    if not action:
        return data
    if not all(isinstance(data.get(key, ""), str) for key in (action, "node", "tools")):
        raise SessionError(f'"{action}", "node", and "tools" must be strings')
    argument_keys = get_actions()[action].arguments
    metadata = {key: value for key, value in data.items() if key not in (action, "tools", *argument_keys)}
    # Switching the power is a fault. Every other action is a command.
    if action == "power":
        if not isinstance(data.get("on"), bool):
            raise SessionError('"power" needs "on", which is true or false')
        fault = "power-on" if data["on"] else "power-off"
        return {"fault": fault, "node": data[action], **metadata}
    call = {"verb": action, "target": data[action], "tools": data.get("tools", tools)}
    call |= {key: data[key] for key in argument_keys if key in data}
    node, line = build_command(world, call, "en")
    return {"at": node, "run": line, CALL_KEY: call, **metadata}


def build_command(world: World, call: Mapping[str, Any], lang: str) -> tuple[str, str]:
    """Return the node and the command line for a call whose verb is a Board action. Raises SessionError.

    An example of a call is ``{"verb": "move", "target": "web", "node": "node2", "tools": "pcs"}``.
    """
    verb = get_action(call["verb"], lang)
    name = call["target"]
    node = call.get("node")
    if verb.name == "kill":
        return _build_kill(world, name, node, lang)
    template = verb.forced_command if call.get("force") and verb.forced_command else verb.command
    if verb.name == "cleanup" and name is None:  # All resources.
        name = ""
        template = "cluster.cleanup-node" if node else "cluster.cleanup"
    elif verb.target == "node":
        check_name("node", name, world.machines, lang)
    else:
        movable = get_movable(world, name, lang)
        name = name if verb.scope == "resource" else movable.id
        if verb.forced_command and "force" not in verb.arguments and _has_member_with_role(world, name, lang):
            template = verb.forced_command
        for_promoted_role = template.replace("resource.", "promotable.")
        if movable.promotable and has_verb(for_promoted_role):
            template = for_promoted_role
    if verb.line:
        return name, verb.line
    if not template:
        raise SessionError(f'"{verb.name}" is a fault, and not a command')
    if node is not None or "node" in verb.required:
        check_name("node", node, world.machines, lang)
    arguments = {key: str(call.get(key) or "") for key in verb.arguments}
    return build_admin_command(world, template, call.get("tools", LOW), lang, target=name, **arguments)


def _has_member_with_role(world: World, name: str, lang: str) -> bool:
    """Return whether a member of a group or a clone has a target-role of its own."""
    members = get_resource(world, name, lang).element.all("group", "primitive")
    return any(find_pairs(member, "meta_attributes", "target-role", deep=True) for member in members)


def _build_kill(world: World, resource: str, node: str | None, lang: str) -> tuple[str, str]:
    """Return the node and the command line that kill a resource. Raises VerbError if that takes several nodes."""
    commands = [build_kill_command(world, target) for target in list_kill_targets(world, resource, node, lang)]
    hosts = sorted({host for host, _ in commands})
    if len(hosts) > 1:
        raise VerbError(f'{resource} runs on {", ".join(hosts)}; choose one with "node"')
    return hosts[0], "; ".join(line for _, line in commands)
