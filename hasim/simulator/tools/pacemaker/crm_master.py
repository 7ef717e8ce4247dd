"""`crm_master`: shows, sets, and deletes promotion scores. It is the legacy form of `crm_attribute -p`."""

from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import run_program
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program

TOOL = load_tool("crm_master")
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
