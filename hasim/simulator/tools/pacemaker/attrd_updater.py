"""`attrd_updater`: sets, deletes and queries transient node attributes through the attribute daemon."""

from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.duration import parse_duration
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program

TOOL = load_tool("attrd_updater")


@tool_program(TOOL)
def attrd_updater(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Query or update an attribute, or rewrite all attributes to the CIB."""
    if not parsed.get("name") and "refresh" not in parsed:
        return context.fail("attrd_updater: Command requires --name argument", 64)
    for letter, name in (("B", "update-both"), ("Y", "update-delay")):
        if name in parsed and "delay" not in parsed:
            context.out(f"Warning: '{letter}' command given without required --delay\n")
    try:
        return _run(context, parsed)
    except NotConnectedError:
        return context.fail(_report_not_connected(parsed), 102)


def _report_not_connected(parsed: ParsedArgs) -> str:
    if "query" in parsed:
        return "attrd_updater: Could not connect to attrd: Connection refused"
    given = [parsed.get(name) for name in ("update", "value", "update-both") if name in parsed]
    assignment = f"{parsed.get('name') or '(null)'}={given[-1] if given else '(null)'}"
    return f"attrd_updater: Could not update {assignment}: Connection refused (111)"


def _run(context: ProgramContext, parsed: ParsedArgs) -> int:
    cluster, name, node = context.cluster, parsed.get("name"), parsed.get("node") or context.node
    delay = parse_duration(parsed.get("delay")) if "delay" in parsed else None
    if "refresh" in parsed:
        cluster.refresh_attributes()
    elif "query" in parsed:
        return _query(context, parsed, None if "all" in parsed else node)
    elif "delete" in parsed:
        cluster.update_attribute(node, name, None, delay_ms=delay)
    elif "update-both" in parsed:
        cluster.update_attribute(node, name, parsed.get("update-both"), delay_ms=delay, update_delay=True)
    elif "update-delay" in parsed:
        cluster.update_attribute_delay(name, delay or 0)
    elif "update" in parsed or "value" in parsed:
        value = parsed.get("update") or parsed.get("value")
        cluster.update_attribute(node, name, value, delay_ms=delay)
    else:
        return context.fail("attrd_updater: Must specify one of -U -B -Y -Q -D -R", 64)
    return 0


def _query(context: ProgramContext, parsed: ParsedArgs, node: str | None) -> int:
    name = parsed.get("name")
    values = context.cluster.attribute_values(name)
    chosen = {host: value for host, value in values.items() if node is None or host == node}
    if not chosen:
        return context.fail(f"attrd_updater: Could not query value of {name}: attribute does not exist", 105)
    for host, value in chosen.items():
        context.out(f'name="{name}" host="{host}" value="{value}"\n')
    return 0
