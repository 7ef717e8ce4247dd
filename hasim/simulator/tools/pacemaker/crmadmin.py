"""`crmadmin`: shows the DC, the state of a controller, and the node list."""

from collections.abc import Iterator

from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.scheduler.model import NodeKind
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program
from hasim.simulator.tools.common.working_set import unpack_working_set

TOOL = load_tool("crmadmin")
_COMMANDS = ("dc", "status", "nodes")


@tool_program(TOOL)
def crmadmin(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Run the last command given on the command line."""
    commands = [name for name, _ in parsed.given if name in _COMMANDS]
    if not commands:
        return context.fail("error: Must specify a command option", 64)
    try:
        return _run(context, commands[-1], parsed)
    except NotConnectedError:
        return _report_not_connected(context)


def _report_not_connected(context: ProgramContext) -> int:
    if context.dialect.uses_legacy_messages:
        return context.fail("Could not connect to CRMd: Transport endpoint is not connected", 1)
    context.err("error: Could not connect to controller: Connection refused\n")
    return context.fail("error: Command failed: Connection refused", 102)


def _run(context: ProgramContext, command: str, parsed: ParsedArgs) -> int:
    if command == "dc":
        dc = context.cluster.designated_controller()
        context.out(f"{'' if 'quiet' in parsed else 'Designated Controller is: '}{dc or 'not yet elected'}\n")
    elif command == "status":
        return _show_status(context, parsed)
    else:
        _show_nodes(context, parsed)
    return 0


def _show_status(context: ProgramContext, parsed: ParsedArgs) -> int:
    node = parsed.get("status")
    state = context.cluster.controller_state(node)
    if "quiet" in parsed:
        context.out(f"{state}\n")
    elif context.dialect.uses_legacy_messages:
        context.out(f"Status of crmd@{node}: {state} (ok)\n")
    else:
        context.out(f"Controller on {node} in state {state}: ok\n")
    return 0


def _show_nodes(context: ProgramContext, parsed: ParsedArgs) -> None:
    wanted = (parsed.get("nodes") or "all").split(",")
    selected = [node for node in _list_nodes(context) if "all" in wanted or node[0] in wanted]
    for kind, name, id in selected:
        if "quiet" in parsed:
            context.out(f"{name}\n")
        else:
            context.out(f"{kind} node: {name} ({id})\n")
    if not selected:
        context.out("No nodes configured\n")


def _list_nodes(context: ProgramContext) -> Iterator[tuple[str, str, str]]:
    """Return the kind, name and id of every node in the configuration, including remote and guest nodes."""
    cluster = unpack_working_set(context.cluster.query(), int(context.now), context.dialect)
    words = {NodeKind.CLUSTER: "cluster", NodeKind.GUEST: "guest", NodeKind.REMOTE: "remote"}
    kinds = {node.id: words[node.kind] for node in cluster.nodes}
    listed = [(node.get("uname") or node.id, node.id) for node in context.cluster.query().nodes.all("node")]
    ids = {id for _, id in listed}
    listed += [(node.name, node.id) for node in cluster.nodes if node.id not in ids and node.is_remote]
    return ((kinds.get(id, "cluster"), name, id) for name, id in listed)
