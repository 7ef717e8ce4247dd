"""The ``crm resource`` level, which starts, stops, moves, and cleans up resources and changes their attributes."""

import re

from hasim.core.failcount import format_name
from hasim.simulator.tools.crm.arguments import (
    get_node_id,
    is_known_node,
    manage_attribute,
    validate_names,
)
from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel, Function
from hasim.simulator.tools.crm.configure.meta_attributes import set_meta
from hasim.simulator.tools.crm.language.object_kinds import RESOURCE_TAGS, is_promotable
from hasim.simulator.tools.crm.shell import CrmShell

LEVEL = CommandLevel("resource", "resources: start, stop, move, clean up")

_LIFETIME = re.compile(r"PT?[0-9].*|[0-9].*[:-].*")


@LEVEL.command("status", "[resources ...]", aliases=("show", "list"))
def show_status(shell: CrmShell, arguments: list[str]) -> bool:
    """Show where resources run."""
    if not arguments:
        return shell.run_program("crm_resource", "--list") == 0
    return all(
        validate_names(shell, argument) and shell.run_program("crm_resource", "--locate", "--resource", argument) == 0
        for argument in arguments
    )


@LEVEL.command("locate", "[resources ...]")
def locate(shell: CrmShell, arguments: list[str]) -> None:
    """Show where resources are running."""
    _require_resources(arguments)
    for argument in arguments:
        shell.run_program("crm_resource", "--resource", argument, "--locate")


def _require_resources(arguments: list[str]) -> None:
    if not arguments:
        raise CommandError("Expected at least one resource as argument")


def _set_role(shell: CrmShell, arguments: list[str], role: str) -> bool:
    return validate_names(shell, *arguments) and set_meta(shell, arguments, "target-role", role)


@LEVEL.command("start", "[resources ...]", waits=True)
def start(shell: CrmShell, arguments: list[str]) -> bool:
    """Start resources."""
    _require_resources(arguments)
    return _set_role(shell, arguments, "Started")


@LEVEL.command("stop", "[resources ...]", waits=True)
def stop(shell: CrmShell, arguments: list[str]) -> bool:
    """Stop resources."""
    _require_resources(arguments)
    return _set_role(shell, arguments, "Stopped")


@LEVEL.command("restart", "[resources ...]", waits=True)
def restart(shell: CrmShell, arguments: list[str]) -> bool:
    """Restart resources."""
    shell.console.info(f"ordering {', '.join(arguments)} to stop")
    if not _set_role(shell, arguments, "Stopped") or not shell.wait_for_idle():
        return False
    shell.console.info(f"ordering {', '.join(arguments)} to start")
    return _set_role(shell, arguments, "Started")


def _register_promotion(role: str) -> Function:
    def run(shell: CrmShell, arguments: list[str]) -> bool:
        resource = arguments[0]
        if not validate_names(shell, resource):
            return False
        cib = shell.query_cib()
        element = cib.by_id(resource) if cib is not None else None
        if element is None or not is_promotable(element):
            shell.console.error(f"{resource} is not a promotable resource")
            return False
        options = ["--meta", "--resource", resource, "--set-parameter", "target-role", "--parameter-value", role]
        return shell.run_program("crm_resource", *options) == 0

    return run


LEVEL.command("promote", "rsc", waits=True, help="allow a promotable clone to be promoted")(
    _register_promotion("Master")
)
LEVEL.command("demote", "rsc", waits=True, help="demote all instances of a promotable clone")(
    _register_promotion("Slave")
)


def _register_switch(name: str, value: str) -> Function:
    def run(shell: CrmShell, arguments: list[str]) -> bool:
        return validate_names(shell, *arguments) and set_meta(shell, arguments, name, value)

    return run


LEVEL.command("manage", "rsc", help="let the cluster manage a resource again")(_register_switch("is-managed", "true"))
LEVEL.command("unmanage", "rsc", help="stop managing a resource")(_register_switch("is-managed", "false"))


@LEVEL.command("maintenance", "resource [on_off]", waits=True)
def set_maintenance(shell: CrmShell, arguments: list[str]) -> bool:
    """Turn maintenance mode on (the default) or off for a resource."""
    state = arguments[1].lower() if len(arguments) > 1 else "true"
    if state not in ("on", "true", "off", "false"):
        raise CommandError("Expected <resource> [on|off|true|false]")
    value = "true" if state in ("on", "true") else "false"
    return validate_names(shell, arguments[0]) and set_meta(shell, arguments[:1], "maintenance", value)


@LEVEL.command("move", "rsc [args ...]", aliases=("migrate",), waits=True)
def move(shell: CrmShell, arguments: list[str]) -> bool:
    """Move a resource: ``move RSC [NODE] [LIFETIME] [force]``."""
    return _move_legacy(shell, arguments) if shell.context.dialect.has_crmsh_2 else _constrain(shell, "move", arguments)


@LEVEL.command("ban", "rsc [args ...]", waits=True)
def ban(shell: CrmShell, arguments: list[str]) -> bool:
    """Ban a resource from a node: ``ban RSC [NODE] [LIFETIME] [force]``."""
    return _constrain(shell, "ban", arguments)


def _constrain(shell: CrmShell, action: str, arguments: list[str]) -> bool:
    resource = arguments[0]
    if not validate_names(shell, resource):
        return False
    node, lifetime, force = _parse_target(shell, action, arguments[1:])
    if action == "move" and not node and not force:
        raise CommandError(f"No target node: {action.capitalize()} requires either a target node or 'force'")
    options = ["--quiet", "--move"] if action == "move" else ["--ban"]
    options += ["--resource", resource]
    options += (["--node", node] if node else []) + (["--lifetime", lifetime] if lifetime else [])
    if shell.run_program("crm_resource", *options, *(["--force"] if force else [])) != 0:
        return False
    if not shell.context.dialect.has_crmsh_2:
        where = f" to {node}" if node else ""
        shell.console.info(f"{action.capitalize()} constraint created for {resource}{where}")
        shell.console.info(f"Use `crm resource clear {resource}` to remove this constraint")
    return True


def _parse_target(shell: CrmShell, action: str, words: list[str]) -> tuple[str, str, bool]:
    """Parse ``[NODE] [LIFETIME] [force]``; missing values are empty strings."""
    rest = list(words)
    force = shell.preferences.force
    while rest and rest[-1] == "force":
        rest.pop()
        force = True
    if len(rest) >= 3:
        raise CommandError(f"usage: {action} <rsc> [<node>] [<lifetime>] [force]")
    node = lifetime = ""
    if len(rest) == 2:
        node = rest[0]
        if not is_known_node(shell, node):
            raise CommandError(f"Not our node: {node}")
        lifetime = _is_lifetime(rest[1])
    elif rest and is_known_node(shell, rest[0]):
        node = rest[0]
    elif rest:
        lifetime = _is_lifetime(rest[0])
    return node, lifetime, force


def _is_lifetime(word: str) -> str:
    return word if word in ("reboot", "forever") or _LIFETIME.fullmatch(word) else ""


def _move_legacy(shell: CrmShell, arguments: list[str]) -> bool:
    """Run ``move`` as in dialect 1.1, where the target is optional and crm_resource's messages are shown."""
    rest = arguments[1:]
    options = ["-M", "-r", arguments[0]]
    force = shell.preferences.force
    if rest and rest[-1] == "force":
        rest, force = rest[:-1], True
    if rest and _is_lifetime(rest[-1]):
        options.append(f"--lifetime={rest[-1]}")
        rest = rest[:-1]
    if len(rest) > 1:
        raise CommandError("usage: move <rsc> [<node>] [<lifetime>] [force]")
    if rest:
        if not is_known_node(shell, rest[0]):
            raise CommandError(f"Not our node: {rest[0]}")
        options.append(f"--node={rest[0]}")
    return shell.run_program("crm_resource", *options, *(["--force"] if force else [])) == 0


@LEVEL.command("clear", "rsc", aliases=("unmove", "unban", "unmigrate"), waits=True, newer=("clear", "unban"))
def clear(shell: CrmShell, arguments: list[str]) -> bool:
    """Remove the constraints created by move and ban."""
    resource = arguments[0]
    if not validate_names(shell, resource):
        return False
    if shell.context.dialect.has_crmsh_2:
        return shell.run_program("crm_resource", "-U", "-r", resource) == 0
    if shell.run_program("crm_resource", "--quiet", "--clear", "--resource", resource) != 0:
        return False
    shell.console.info(f"Removed migration constraints for {resource}")
    return True


def _register_cleanup(action: str) -> Function:
    def run(shell: CrmShell, arguments: list[str]) -> bool:
        words = list(arguments)
        force = "force" in words
        words = [word for word in words if word != "force"]
        if not validate_names(shell, *words):
            return False
        if shell.context.dialect.has_crmsh_2 and action == "cleanup" and not words:
            raise CommandError("Expected (rsc [node]), takes at least 1 arguments (0 given)")
        options = [f"--{action}"]
        options += [word for pair in zip(("--resource", "--node"), words, strict=False) for word in pair]
        return shell.run_program("crm_resource", *options, *(["--force"] if force else [])) == 0

    return run


LEVEL.command("cleanup", "[rsc] [node] [force]", waits=True, help="clear failures: cleanup [RSC] [NODE] [force]")(
    _register_cleanup("cleanup")
)
LEVEL.command(
    "refresh",
    "[rsc] [node] [force]",
    aliases=("reprobe",),
    help="probe resources again: refresh [RSC] [NODE] [force]",
)(_register_cleanup("refresh"))


@LEVEL.command("operations", "[resource] [node]", waits=True)
def show_operations(shell: CrmShell, arguments: list[str]) -> None:
    """Show the operation history of resources: ``operations [RESOURCE] [NODE]``."""
    options = [word for pair in zip(("-r", "-N"), arguments, strict=False) for word in pair]
    shell.run_program("crm_resource", "-O", *options)


@LEVEL.command("constraints", "resource", waits=True)
def show_constraints(shell: CrmShell, arguments: list[str]) -> None:
    """Show the constraints on a resource."""
    shell.run_program("crm_resource", "-a", "-r", arguments[0])


@LEVEL.command("scores")
def show_scores(shell: CrmShell, arguments: list[str]) -> None:
    """Show the scores of all resources on all nodes."""
    shell.run_program("crm_simulate", "-sUL")


def _register_attribute_command(name: str, noun: str, *flags: str) -> None:
    base = [*flags, "--resource", "{0}"]
    options = {
        "set": [*base, "--set-parameter", "{1}", "--parameter-value", "{2}"],
        "delete": [*base, "--delete-parameter", "{1}"],
        "show": [*base, "--get-parameter", "{1}"],
        "get": [*base, "--get-parameter", "{1}"],
    }

    def run(shell: CrmShell, arguments: list[str]) -> bool:
        return manage_attribute(shell, name, arguments, options)

    usage = "rsc cmd param [value]" if name == "param" else "rsc cmd attr [value]"
    LEVEL.command(name, usage, waits=True, help=f"{noun}: {name} RSC {{set|delete|show}} NAME [VALUE]")(run)


_register_attribute_command("param", "set, delete, or show a resource parameter")
_register_attribute_command("meta", "set, delete, or show a meta-attribute of a resource", "--meta")
_register_attribute_command("utilization", "set, delete, or show a resource's utilization", "--utilization")


@LEVEL.command("failcount", "rsc cmd node [value] [operation] [interval]", waits=True)
def manage_failcount(shell: CrmShell, arguments: list[str]) -> bool | None:
    """Show, set, or delete a resource's fail count on a node: ``failcount RSC {show|set|delete} NODE [VALUE]``."""
    resource, action, node, *values = arguments
    cib = shell.query_cib("-o", "resources")
    if cib is None or not any(
        element.id == resource and element.tag in RESOURCE_TAGS for element in cib.resources.walk()
    ):
        shell.console.warning(f"{shell.qualified_name}: Resource {resource} not exists in this cluster")
        return None
    if action not in ("set", "delete", "show"):
        raise CommandError(f"{action} is not valid command(should be one of ['set', 'delete', 'show'])")
    node_id = get_node_id(shell, node)
    if node_id is None:
        raise CommandError(f"Node {node} not in this cluster")
    if action == "set":
        return _set_failcount(shell, resource, node, values)
    flag = {"show": "-G", "delete": "-D"}[action]
    return manage_attribute(
        shell,
        "failcount",
        [resource, action, node, *values],
        {action: [flag, "-r", "{0}", "-N", "{1}"]},
        program="crm_failcount",
    )


def _set_failcount(shell: CrmShell, resource: str, node: str, values: list[str]) -> bool:
    cib = shell.query_cib()
    if cib is None or not values:
        return False
    state = next((node_state for node_state in cib.status.all("node_state") if node_state.get("uname") == node), None)
    pattern = re.compile(rf"{re.escape(format_name(resource))}#(.*)_([0-9]+)")
    pairs = (
        (element.get("name") or "" for element in state.walk() if element.tag == "nvpair") if state is not None else ()
    )
    matches = [match for match in map(pattern.fullmatch, pairs) if match]
    if not matches:
        return values[0] == "0"
    if len(matches) > 1 and len(values) < 3:
        operations = [(match[1], match[2][:-3]) for match in matches]
        raise CommandError(f"Should specify (operation, interval) between {operations}")
    chosen = matches[0] if len(matches) == 1 else _select_failcounts(matches, values)
    options = ["-t", "status", "-n", chosen[0], "-N", node, "-v", values[0]]
    return shell.run_program("crm_attribute", *options) == 0


def _select_failcounts(matches: list[re.Match[str]], values: list[str]) -> re.Match[str]:
    for match in matches:
        if match[1] == values[1] and match[2] == f"{values[2]}000":
            return match
    raise CommandError(
        "Usage: failcount <rsc> set <node> <value> [operation] [interval]\n"
        f"Should specify (operation, interval) between {[(match[1], match[2][:-3]) for match in matches]}"
    )
