"""Commands of ``crm resource`` for parameters, meta-attributes, utilization, fail counts and secrets."""

from __future__ import annotations

import re

from hasim.cib import Unsupported
from hasim.tools.crm.attribute_commands import find_usage_error, manage_attribute, report_usage_error
from hasim.tools.crm.command_tree import CommandError
from hasim.tools.crm.levels.resource import LEVEL
from hasim.tools.crm.name_validation import get_node_id
from hasim.tools.crm.shell import CrmShell
from hasim.tools.crmsh.object_kinds import RESOURCE_TAGS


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


_register_attribute_command("param", "set, delete or show a parameter of a resource's agent")
_register_attribute_command("meta", "set, delete or show a meta-attribute of a resource", "--meta")
_register_attribute_command("utilization", "set, delete or show what a resource needs of a node", "--utilization")


@LEVEL.command("failcount", "rsc cmd node [value] [operation] [interval]", waits=True)
def manage_failcount(shell: CrmShell, arguments: list[str]) -> bool | None:
    """show, set or delete a resource's fail count on a node: failcount RSC {show|set|delete} NODE [VALUE]"""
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
    pattern = re.compile(rf"fail-count-{re.escape(resource)}#(.*)_([0-9]+)")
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


@LEVEL.command("secret", "rsc cmd param [value]")
def manage_secret(shell: CrmShell, arguments: list[str]) -> bool:
    """keep a parameter out of the configuration: secret RESOURCE {set|stash|unstash|delete|show|check} PARAMETER"""
    problem = find_usage_error(arguments, ("set", "delete", "show", "stash", "unstash", "check"))
    if problem:
        return report_usage_error(shell, "secret", arguments, problem)
    if shell.context.cluster.live:
        raise Unsupported("crm resource secret")
    shell.console.out("ERROR: pacemaker not running? cibsecret needs pacemaker")
    return False
