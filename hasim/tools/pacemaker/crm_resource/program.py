"""The `crm_resource` entry point, with its options and command table."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from hasim.cib import Cib, Dialect
from hasim.cib.cluster_connection import NotConnectedError
from hasim.linux.programs.context import ProgramContext
from hasim.tools.common.options import Option, OptionArity, ParsedArgs
from hasim.tools.common.tool_spec import FORMAT, HELP, VERBOSE, VERSION, ToolSpec, tool_program
from hasim.tools.common.working_set import unpack_working_set
from hasim.tools.pacemaker.crm_resource import invocation, query
from hasim.tools.pacemaker.crm_resource.cleanup import cleanup, fail, refresh
from hasim.tools.pacemaker.crm_resource.constraints import show_constraints
from hasim.tools.pacemaker.crm_resource.digests import show_digests
from hasim.tools.pacemaker.crm_resource.move import ban, clear, move
from hasim.tools.pacemaker.crm_resource.parameter import (
    delete_parameter,
    delete_resource,
    get_parameter,
    get_property,
    set_parameter,
    set_property,
)
from hasim.tools.pacemaker.crm_resource.restart_and_wait import restart, wait_until_stable
from hasim.tools.pacemaker.crm_resource.run_agent import AGENT_OPTIONS, execute

_VALUE, _OPTIONAL_VALUE = OptionArity.VALUE, OptionArity.MAYBE
COMMANDS: tuple[tuple[Option, Callable[[invocation.Invocation], int]], ...] = (
    (Option("list-standards", "", "list-standards", help="list the agent standards"), query.list_standards),
    (
        Option("list-ocf-providers", "", "list-ocf-providers", help="list the OCF providers"),
        query.list_providers,
    ),
    (
        Option(
            "list-agents", "", "list-agents", _VALUE, help="list the agents of a standard, given as STANDARD[:PROVIDER]"
        ),
        query.list_agents,
    ),
    (
        Option("list-ocf-alternatives", "", "list-ocf-alternatives", _VALUE, help="list the providers of an OCF agent"),
        query.list_alternatives,
    ),
    (Option("list", "L", "list", help="list resources and their states"), query.list_resources),
    (Option("list-raw", "l", "list-raw", help="list the IDs of all instances"), query.list_raw),
    (Option("list-operations", "O", "list-operations", help="list current operations"), query.list_operations),
    (Option("list-all-operations", "o", "list-all-operations", help="list all operations"), query.list_operations),
    (
        Option("query-xml", "q", "query-xml", help="show a resource's configuration"),
        lambda run: query.query_xml(run, raw=False),
    ),
    (
        Option(
            "query-xml-raw", "w", "query-xml-raw", help="show a resource's configuration without expanding templates"
        ),
        lambda run: query.query_xml(run, raw=True),
    ),
    (Option("get-parameter", "g", "get-parameter", _VALUE, help="show a parameter's value"), get_parameter),
    (
        Option("get-property", "G", "get-property", _VALUE, help="show an attribute of the resource's XML element"),
        get_property,
    ),
    (Option("locate", "W", "locate", help="show where a resource is active"), query.locate),
    (
        Option("constraints", "a", "constraints", help="show a resource's location and colocation constraints"),
        lambda run: show_constraints(run, recursive="recursive" in run.parsed),
    ),
    (
        Option("stack", "A", "stack", help="show a resource's constraints, following colocations recursively"),
        lambda run: show_constraints(run, recursive=True),
    ),
    (Option("why", "Y", "why", help="show whether and why a resource is stopped"), query.show_why),
    (Option("cleanup", "C", "cleanup", help="clear failures"), cleanup),
    (
        Option(
            "refresh", "R", "refresh", help="clear the operation history and probe again", legacy_aliases=("reprobe",)
        ),
        refresh,
    ),
    (Option("set-parameter", "p", "set-parameter", _VALUE, help="set a parameter (with -v)"), set_parameter),
    (Option("delete-parameter", "d", "delete-parameter", _VALUE, help="delete a parameter"), delete_parameter),
    (
        Option(
            "set-property", "S", "set-property", _VALUE, help="set an attribute of the resource's XML element (with -v)"
        ),
        set_property,
    ),
    (Option("move", "M", "move", help="move a resource by creating a constraint"), move),
    (Option("ban", "B", "ban", help="ban a resource from a node"), ban),
    (
        Option(
            "clear", "U", "clear", help="remove the constraints created by move and ban", legacy_aliases=("un-move",)
        ),
        clear,
    ),
    (Option("delete", "D", "delete", help="delete a resource (with -t)"), delete_resource),
    (Option("fail", "F", "fail", help="report a resource failure to the cluster"), fail),
    (Option("restart", "", "restart", help="stop and start a resource"), restart),
    (Option("wait", "", "wait", help="wait until the cluster settles"), wait_until_stable),
    (Option("digests", "", "digests", help="show the digests of a resource's parameters on a node"), show_digests),
    (
        Option(
            "validate",
            "",
            "validate",
            _OPTIONAL_VALUE,
            help="run the agent's parameter validation, optionally at this check level",
        ),
        lambda run: execute(run, "validate"),
    ),
    (
        Option(
            "force-check",
            "",
            "force-check",
            _OPTIONAL_VALUE,
            help="run the agent's monitor action on this node, optionally at this check level",
        ),
        lambda run: execute(run, "force-check"),
    ),
    (
        Option("force-start", "", "force-start", help="start the resource on this node, bypassing the cluster"),
        lambda run: execute(run, "force-start"),
    ),
    (
        Option("force-stop", "", "force-stop", help="stop the resource on this node, bypassing the cluster"),
        lambda run: execute(run, "force-stop"),
    ),
    (
        Option("force-promote", "", "force-promote", help="promote the resource on this node, bypassing the cluster"),
        lambda run: execute(run, "force-promote"),
    ),
    (
        Option("force-demote", "", "force-demote", help="demote the resource on this node, bypassing the cluster"),
        lambda run: execute(run, "force-demote"),
    ),
    (
        Option(
            "show-metadata",
            "",
            "show-metadata",
            _VALUE,
            help="report whether the agent is missing (its metadata is not simulated)",
        ),
        query.show_metadata,
    ),
)
"""Each command option and the function that implements it."""

_OPTIONS = (
    *(option for option, _ in COMMANDS),
    Option("resource", "r", "resource", _VALUE, help="resource ID"),
    Option("node", "N", "node", _VALUE, help="node name"),
    Option("host", "H", "host-uname", _VALUE, help="node name (legacy option)"),
    Option("parameter-value", "v", "parameter-value", _VALUE, help="value for -p"),
    Option("resource-type", "t", "resource-type", _VALUE, help="element type (with -D)"),
    Option("meta", "m", "meta", help="use a meta-attribute (with -p, -g, or -d)"),
    Option("utilization", "z", "utilization", help="use a utilization attribute (with -p, -g, or -d)"),
    Option("set-name", "s", "set-name", _VALUE, help="ID of the attribute set"),
    Option("nvpair", "i", "nvpair", _VALUE, help="ID of the attribute"),
    Option("operation", "n", "operation", _VALUE, help="operation to clean up (with -C)"),
    Option("interval", "I", "interval", _VALUE, help="interval of the operation selected with -n"),
    Option("lifetime", "u", "lifetime", _VALUE, help="lifetime of the constraint (ISO 8601 duration)"),
    Option("promoted", "", "promoted", help="apply only to the promoted role", aliases=("master",)),
    Option("expired", "e", "expired", help="remove only expired constraints (with -U)"),
    Option("recursive", "", "recursive", help="follow colocation constraints"),
    Option("timeout", "T", "timeout", _VALUE, help="maximum time to wait, in seconds"),
    Option("force", "f", "force", help="force the action"),
    Option("quiet", "Q", "quiet", help="print less output"),
    *(VERBOSE, VERSION, replace(HELP, short="h"), *FORMAT),
    Option("class", "", "class", _VALUE, help="agent standard (with --validate, instead of a resource)"),
    Option("agent", "", "agent", _VALUE, help="agent name"),
    Option("provider", "", "provider", _VALUE, help="agent provider"),
    Option("option", "", "option", _VALUE, help="agent parameter, as NAME=VALUE"),
)
_UNKNOWN_FORM = "{name}: Error creating output format {form}: Unknown output format"
TOOL = ToolSpec(
    *("crm_resource", "Query and modify cluster resources.", _OPTIONS),
    unknown_form=(f"{_UNKNOWN_FORM}\nError performing operation: Error occurred", 1),
)
_HANDLERS = {option.name: function for option, function in COMMANDS}


@tool_program(TOOL)
def crm_resource(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Run the last command given, or list the resources by default."""
    parsed.given = [("node" if name == "host" else name, value) for name, value in parsed.given]
    commands = [name for name, _ in parsed.given if name in _HANDLERS]
    command = commands[-1] if commands else "list"
    try:
        _reject_conflicts(parsed, command)
        return _HANDLERS[command](invocation.Invocation(context, parsed))
    except invocation.ToolError as error:
        return context.fail(error.lines, error.status)
    except NotConnectedError as error:
        return _report_not_connected(context, error)


def _reject_conflicts(parsed: ParsedArgs, command: str) -> None:
    """Raise ToolError if mutually exclusive options are given."""
    if not all(all(word.partition("=")) for word in parsed.get_all("option")):
        raise invocation.ToolError("crm_resource: Error parsing option --option", invocation.USAGE)
    if command not in invocation.COMMANDS_WITH_OPERANDS:
        invocation.reject_operands(parsed)
    if "expired" in parsed and command != "clear":
        raise invocation.ToolError("crm_resource: --expired requires --clear or -U", invocation.USAGE)
    described = any(name in parsed for name in AGENT_OPTIONS)
    if described and "resource" not in parsed and command not in invocation.COMMANDS_WITH_OPERANDS:
        only = "--class, --agent, and --provider can only be used with --validate and --force-*"
        raise invocation.ToolError(f"crm_resource: {only}", invocation.USAGE)


def _report_not_connected(context: ProgramContext, error: NotConnectedError) -> int:
    if context.dialect.uses_legacy_messages:
        return context.fail("Error signing on to the CIB service: Transport endpoint is not connected", 102)
    return context.fail(
        "crm_resource: Could not connect to the CIB: Transport endpoint is not connected\n"
        "Error performing operation: Not connected",
        102,
    )


def find_active_nodes(cib: Cib, resource_id: str, now: int, dialect: Dialect = Dialect.V2_1) -> list[str]:
    """Return the names of the nodes where a resource is active. The result is empty for an unknown resource."""
    resource = unpack_working_set(cib, now, dialect).resource(resource_id)
    return [node.name for node in invocation.list_active_nodes(resource)] if resource is not None else []
