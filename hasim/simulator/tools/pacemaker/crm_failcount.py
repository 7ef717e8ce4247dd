"""`crm_failcount`: shows and deletes the fail count of a resource on a node."""

import re

from hasim.core.cib import INFINITY, Cib
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.score import add, parse_score
from hasim.core.failcount import format_name
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import run_program
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program
from hasim.simulator.tools.pacemaker.attribute_store import AttributeLocation, find_node_id

TOOL = load_tool("crm_failcount")


@tool_program(TOOL)
def crm_failcount(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Query or delete a fail count."""
    delete = "delete" in parsed or parsed.get("update") == "0"
    if "update" in parsed and parsed.get("update") != "0":
        context.err("warning: ignoring deprecated option '-v' with nonzero value\n")
    node = parsed.get("node") or context.node
    error = _report_usage_error(parsed, node, delete)
    if error:
        context.out(TOOL.usage)
        return context.fail(f"error: {error}", 64)
    return _delete(context, parsed, node) if delete else _query(context, parsed, node)


def _report_usage_error(parsed: ParsedArgs, node: str, delete: bool) -> str:
    if not delete and "query" not in parsed:
        return "must specify a command"
    if not parsed.get("resource"):
        return "resource name required"
    return "" if node else "node name required"


def _query(context: ProgramContext, parsed: ParsedArgs, node: str) -> int:
    resource, operation = parsed.get("resource"), parsed.get("operation")
    name = format_name(resource, operation, parse_duration(parsed.get("interval") or "0") if operation else 0)
    try:
        cib = context.cluster.query()
    except NotConnectedError as error:
        return context.fail(f"crm_attribute: Could not connect to the CIB: {error.reason}", error.status)
    id = find_node_id(cib, node)
    if id is None:
        context.err(f"crm_attribute: Could not map name={node} to a UUID\n")
        context.out(f"scope=status  name={name} value=\n")
        return 0
    exact = operation or any(
        node_state.id == id and node_state.get("uname") == node for node_state in cib.status.all("node_state")
    )
    total = _sum_failcounts(cib, id, name) if exact else 0
    value = "INFINITY" if total >= INFINITY else str(total)
    quiet = "quiet" in parsed or "quieter" in parsed
    context.out(f"{value}\n" if quiet else f"scope=status  name={name} value={value}\n")
    return 0


def _sum_failcounts(cib: Cib, id: str, name: str) -> int:
    pattern = re.compile(re.escape(name) + ("" if "#" in name else "(#.+)?"))
    total = 0
    for match in AttributeLocation("status", id).find_pairs(cib):
        if pattern.fullmatch(match.pair.get("name") or ""):
            total = add(total, parse_score(match.value))
    return total


def _delete(context: ProgramContext, parsed: ParsedArgs, node: str) -> int:
    words = ["--cleanup", "-N", node, "-r", parsed.get("resource")]
    if parsed.get("operation"):
        words += ["-n", parsed.get("operation")]
    if parsed.get("interval"):
        words += ["-I", parsed.get("interval")]
    return run_program(context, "crm_resource", words)
