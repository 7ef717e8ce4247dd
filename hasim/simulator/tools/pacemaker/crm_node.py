"""`crm_node`: shows the nodes that Corosync knows, and removes nodes."""

from hasim.core.cib.cluster_connection import ClusterMember, NotConnectedError
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import NEEDS_FORCE, load_tool, tool_program

TOOL = load_tool("crm_node")
_INT32_MAX = 2**31 - 1
_COMMANDS = ("list", "partition", "quorum", "name", "cluster-id", "name-for-id", "remove")


@tool_program(TOOL)
def crm_node(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Run the last command given on the command line."""
    commands = [name for name, _ in parsed.given if name in _COMMANDS]
    if not commands:
        return context.fail("crm_node: Must specify a command option", 64)
    try:
        return _run(context, commands[-1], parsed)
    except NotConnectedError:
        if context.dialect.uses_legacy_messages:
            return context.fail("Could not connect to cluster", 1)
        return context.fail("error: Could not connect to controller: Connection refused", 102)


def _run(context: ProgramContext, command: str, parsed: ParsedArgs) -> int:
    if command == "name" and context.node and not context.cluster.live:
        context.out(context.node + "\n")
        return 0
    if command == "remove" and "force" not in parsed:
        return context.fail(NEEDS_FORCE, 64)
    members = context.cluster.members()
    if command == "remove":
        return _remove(context, members, parsed)
    if command == "name-for-id":
        return _print_name_for_id(context, members, parsed.get("name-for-id"))
    if command == "quorum":
        context.out(f"{int(context.cluster.quorate())}\n")
    elif command == "list":
        for member in members:
            context.out(f"{member.node_id} {member.name} {member.state}\n")
    elif command == "partition":
        names = [member.name for member in members if member.state == "member"]
        context.out("".join(f"{name} " for name in names) + "\n")
    elif command == "name":
        context.out(context.node + "\n")
    else:
        context.out(
            "".join(f"{_format_node_id(context, member)}\n" for member in members if member.name == context.node)
        )
    return 0


def _format_node_id(context: ProgramContext, member: ClusterMember) -> int:
    """Return the node ID for display. Pacemaker 2.1.5 prints -1 for IDs that exceed 31 bits."""
    return -1 if context.dialect.misreads_large_node_ids and member.node_id > _INT32_MAX else member.node_id


def _print_name_for_id(context: ProgramContext, members: list[ClusterMember], id: str) -> int:
    name = next((member.name for member in members if str(member.node_id) == id), None)
    if context.dialect.misreads_large_node_ids:
        number = int(id) if id.isdecimal() else 0
        if not number:
            name = context.node
        elif number > _INT32_MAX:
            name = None
        if name is None:
            return context.fail("Node is not known to cluster", 68)
    if name is None:
        return context.fail(f"crm_node: Node {id} is not known to cluster", 68)
    context.out(name + "\n")
    return 0


def _remove(context: ProgramContext, members: list[ClusterMember], parsed: ParsedArgs) -> int:
    name = parsed.get("remove")
    if any(member.name == name and member.state == "member" for member in members):
        return context.fail(f"crm_node: Node {name} is still active: stop the cluster on it first", 1)
    cib = context.cluster.query()
    entry = next((node for node in cib.nodes.all("node") if node.get("uname") == name), None)
    if entry is not None:
        context.cluster.replace(cib.edit(entry, None), client="crm_node", user=context.user)
    context.cluster.remove_node(name)
    return 0
