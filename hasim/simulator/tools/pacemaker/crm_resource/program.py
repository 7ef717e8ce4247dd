"""The `crm_resource` entry point, with its command table."""

from collections.abc import Callable

from hasim.core.cib import Cib, Dialect
from hasim.core.cib.cluster_connection import MissingCibFileError, NotConnectedError
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.exit_codes import ToolError
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program
from hasim.simulator.tools.common.working_set import unpack_working_set
from hasim.simulator.tools.pacemaker.crm_resource import invocation, query
from hasim.simulator.tools.pacemaker.crm_resource.cleanup import cleanup, fail, refresh
from hasim.simulator.tools.pacemaker.crm_resource.constraints import show_constraints
from hasim.simulator.tools.pacemaker.crm_resource.move import ban, clear, move
from hasim.simulator.tools.pacemaker.crm_resource.parameter import (
    delete_parameter,
    delete_resource,
    get_parameter,
    set_parameter,
)
from hasim.simulator.tools.pacemaker.crm_resource.restart_and_wait import restart, wait_until_stable
from hasim.simulator.tools.pacemaker.crm_resource.run_agent import AGENT_OPTIONS, execute

_HANDLERS: dict[str, Callable[[invocation.Invocation], int]] = {
    "list-standards": query.list_standards,
    "list-ocf-providers": query.list_providers,
    "list-agents": query.list_agents,
    "list-ocf-alternatives": query.list_alternatives,
    "list": query.list_resources,
    "list-raw": query.list_raw,
    "list-operations": query.list_operations,
    "list-all-operations": query.list_operations,
    "query-xml": lambda run: query.query_xml(run, raw=False),
    "query-xml-raw": lambda run: query.query_xml(run, raw=True),
    "get-parameter": get_parameter,
    "locate": query.locate,
    "constraints": lambda run: show_constraints(run, recursive="recursive" in run.parsed),
    "stack": lambda run: show_constraints(run, recursive=True),
    "why": query.show_why,
    "cleanup": cleanup,
    "refresh": refresh,
    "set-parameter": set_parameter,
    "delete-parameter": delete_parameter,
    "move": move,
    "ban": ban,
    "clear": clear,
    "delete": delete_resource,
    "fail": fail,
    "restart": restart,
    "wait": wait_until_stable,
    "validate": lambda run: execute(run, "validate"),
    "force-check": lambda run: execute(run, "force-check"),
    "force-start": lambda run: execute(run, "force-start"),
    "force-stop": lambda run: execute(run, "force-stop"),
    "force-promote": lambda run: execute(run, "force-promote"),
    "force-demote": lambda run: execute(run, "force-demote"),
    "show-metadata": query.show_metadata,
}
"""The function that implements each command option."""

TOOL = load_tool("crm_resource")


@tool_program(TOOL)
def crm_resource(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Run the last command given, or list the resources by default."""
    parsed.given = [("node" if name == "host" else name, value) for name, value in parsed.given]
    commands = [name for name, _ in parsed.given if name in _HANDLERS]
    command = commands[-1] if commands else "list"
    try:
        _reject_conflicts(parsed, command)
        return _HANDLERS[command](invocation.Invocation(context, parsed))
    except ToolError as error:
        return context.fail(error.text, error.status)
    except NotConnectedError as error:
        return _report_not_connected(context, error)


def _reject_conflicts(parsed: ParsedArgs, command: str) -> None:
    """Raise ToolError if mutually exclusive options are given."""
    if not all(all(word.partition("=")) for word in parsed.get_all("option")):
        raise ToolError("crm_resource: Error parsing option --option", invocation.USAGE)
    if command not in invocation.COMMANDS_WITH_OPERANDS:
        invocation.reject_operands(parsed)
    if "expired" in parsed and command != "clear":
        raise ToolError("crm_resource: --expired requires --clear or -U", invocation.USAGE)
    described = any(name in parsed for name in AGENT_OPTIONS)
    if described and "resource" not in parsed and command not in invocation.COMMANDS_WITH_OPERANDS:
        only = "--class, --agent, and --provider can only be used with --validate and --force-*"
        raise ToolError(f"crm_resource: {only}", invocation.USAGE)


def _report_not_connected(context: ProgramContext, error: NotConnectedError) -> int:
    if context.dialect.uses_legacy_messages:
        return context.fail("Error signing on to the CIB service: Transport endpoint is not connected", 102)
    if isinstance(error, MissingCibFileError):
        text = f"crm_resource: Could not connect to the CIB: {error.reason}\nError performing operation: No such object"
        return context.fail(text, error.status)
    return context.fail(
        "crm_resource: Could not connect to the CIB: Transport endpoint is not connected\n"
        "Error performing operation: Not connected",
        102,
    )


def find_active_nodes(cib: Cib, resource_id: str, now: int, dialect: Dialect = Dialect.V2_1) -> list[str]:
    """Return the names of the nodes where a resource is active. The result is empty for an unknown resource."""
    resource = unpack_working_set(cib, now, dialect).resource(resource_id)
    return [node.name for node in invocation.list_active_nodes(resource)] if resource is not None else []
