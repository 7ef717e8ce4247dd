"""`crm_standby`: queries, sets, and clears the standby state of a node."""

from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import run_program
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program
from hasim.simulator.tools.pacemaker.attribute_store import AttributeLocation, find_node_id, get_stored_value

TOOL = load_tool("crm_standby")


@tool_program(TOOL)
def crm_standby(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Call crm_attribute for the standby attribute. The default command is to query it."""
    node = parsed.get("node") or context.node
    if not node:
        context.err("error: Could not connect to controller: Connection refused\n")
        return context.fail("crm_attribute: Could not map name=-n to a UUID", 105)
    words = ["-n", "standby", "-N", node]
    words += [f"--set-name={parsed.get('set-name')}"] if "set-name" in parsed else []
    words += ["-q"] if "quiet" in parsed or "quieter" in parsed else []
    if "lifetime" in parsed:
        words += ["-l", parsed.get("lifetime")]
    if "update" in parsed:
        words += [f"--id={parsed.get('id')}"] if "id" in parsed else []
        default = [] if "lifetime" in parsed else ["-l", "forever"]
        return run_program(context, "crm_attribute", [*words, *default, "-v", parsed.get("update")])
    if "delete" in parsed:
        return _delete(context, words, "lifetime" in parsed)
    default = [] if "lifetime" in parsed else _build_query_options(context, node)
    return run_program(context, "crm_attribute", [*words, *default, "-G"])


def _delete(context: ProgramContext, words: list[str], single: bool) -> int:
    """Delete the attribute. Without a lifetime, delete both the permanent and transient values, ignoring errors."""
    if single:
        return run_program(context, "crm_attribute", [*words, "-D"])
    for lifetime in ("forever", "reboot"):
        run_program(context, "crm_attribute", [*words, "-D", "-l", lifetime])
    return 0


def _build_query_options(context: ProgramContext, node: str) -> list[str]:
    """Build the options that query the permanent value, falling back to the transient value (default: off)."""
    try:
        cib = context.cluster.query()
    except NotConnectedError:
        return ["-l", "forever"]
    place = AttributeLocation("nodes", find_node_id(cib, node) or "")
    if get_stored_value(place, cib, "standby") is not None:
        return ["-l", "forever"]
    return ["-l", "reboot", "-d", "off"]
