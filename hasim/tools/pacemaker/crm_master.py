"""`crm_master`: shows, sets, and deletes promotion scores. It is the legacy form of `crm_attribute -p`."""

from __future__ import annotations

from hasim.linux.programs.context import ProgramContext
from hasim.linux.programs.registry import run_program
from hasim.tools.common.options import Option, OptionArity, ParsedArgs
from hasim.tools.common.tool_spec import HELP, QUIET, VERBOSE, VERSION, ParserStyle, ToolSpec, tool_program

TOOL = ToolSpec(
    "crm_master",
    "Query, set, or delete a resource's promotion score (same as crm_attribute --promotion).",
    (
        Option("query", "G", "query", help="show the score", aliases=("get-value",)),
        Option("update", "v", "update", OptionArity.VALUE, help="set the score", aliases=("attr-value",)),
        Option("delete", "D", "delete", help="delete the score", aliases=("delete-attr",)),
        Option("resource", "r", "resource", OptionArity.VALUE, help="resource name (default: OCF_RESOURCE_INSTANCE)"),
        Option("node", "N", "node", OptionArity.VALUE, help="node that the score belongs to"),
        Option("node", "U", "uname", OptionArity.VALUE, help="node that the attribute belongs to (legacy option)"),
        Option("lifetime", "l", "lifetime", OptionArity.VALUE, help="lifetime: forever (default) or reboot"),
        Option("id", "i", "id", OptionArity.VALUE, help="ID of the attribute", aliases=("attr-id",)),
        Option("quiet", "Q", "", help="print only the score"),
        *(QUIET, VERBOSE, VERSION, HELP),
    ),
    parser_style=ParserStyle.SCRIPT,
    usage_status=1,
)
_SPELLINGS = {"query": "-G", "update": "-v", "delete": "-D", "node": "-N", "id": "-i", "quiet": "-q", "verbose": "-V"}
_SPELLINGS |= {"lifetime": "-l"}


@tool_program(TOOL)
def crm_master(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Call crm_attribute with the corresponding options."""
    resource = parsed.get("resource") or context.environment.get("OCF_RESOURCE_INSTANCE", "")
    if not resource:
        context.out(TOOL.usage)
        return context.fail("error: No resource specified", TOOL.usage_status)
    words = ["-n", f"master-{resource}", "-l", "forever"]
    for name, value in parsed.given:
        if name in _SPELLINGS:
            words += [_SPELLINGS[name], *([value] if value is not None else [])]
    return run_program(context, "crm_attribute", words)
