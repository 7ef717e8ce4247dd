"""`stonith_admin`: shows fence devices and the fencing history, and fences nodes."""

from collections.abc import Callable
from datetime import datetime

from hasim.core.cib import Element, Unsupported
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.duration import parse_duration
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.stack.fencing.agents import FENCE_AGENTS
from hasim.simulator.stack.fencing.client import FencerClient
from hasim.simulator.stack.fencing.state import FencePhase
from hasim.simulator.stack.fencing.validation import format_errors, list_parameter_errors
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program
from hasim.simulator.tools.crm.language.agents import get_packaged_agent, list_agent_names
from hasim.simulator.tools.pacemaker.fencing_history import (
    build_fencing_element,
    format_fencing_event,
    get_fencing_history,
)
from hasim.simulator.tools.runtime.live_access import NodeContext, require_node_context

TOOL = load_tool("stonith_admin")
_USAGE, _NOT_CONNECTED, _NO_DEVICE, _TIMED_OUT = 64, 102, 105, 124


@tool_program(TOOL)
def stonith_admin(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Run the last command given on the command line."""
    command = next((name for name, _ in reversed(parsed.given) if name in (*_COMMANDS, *_WITHOUT_FENCER)), "")
    if not command:
        context.err(TOOL.usage)
        return _USAGE
    return _run(context, command, parsed)


def _run(context: ProgramContext, command: str, parsed: ParsedArgs) -> int:
    access = context.cluster
    if command in _WITHOUT_FENCER:
        return _WITHOUT_FENCER[command](context, parsed)
    try:
        if not isinstance(access, FencerClient):
            raise NotConnectedError("fenced")
        return _COMMANDS[command](context, access, parsed)
    except NotConnectedError as error:
        if command in _ACTIONS:
            doing = f"{'unfence' if command == 'unfence' else 'fence'} {parsed.get(command)}"
            return context.fail(f"stonith_admin: Couldn't {doing}: {error.reason}", _NOT_CONNECTED)
        return context.fail(f"Could not connect to fencer: {error.reason}", _NOT_CONNECTED)


def _print_counted(
    context: ProgramContext, parsed: ParsedArgs, names: list[str], noun: str, title: str, *, item: str = "device"
) -> int:
    """Print a list of names followed by their count. In XML output, `item` is the ``name`` attribute of each item."""
    for name in names:
        context.out(f"{name}\n")
    context.out(f"{len(names)} {noun}{'' if len(names) == 1 else 's'} found\n")
    attributes = {"name": item} if item else {}
    _print_list(parsed, title, [Element("item", attributes, (), name) for name in names])
    return 0


def _print_list(parsed: ParsedArgs, title: str, elements: list[Element]) -> None:
    parsed.content.append(Element("list", {"name": title, "count": str(len(elements))}, tuple(elements)))


def _get_fence_agents() -> list[str]:
    return [name.removeprefix("stonith:") for name in list_agent_names() if name.startswith("stonith:")]


def _list_installed(context: ProgramContext, parsed: ParsedArgs) -> int:
    return _print_counted(context, parsed, _get_fence_agents(), "fence device", "installed fence devices")


def _show_metadata(context: ProgramContext, parsed: ParsedArgs) -> int:
    return _query_agent(context, parsed, "Can't get fence agent meta-data: No such device\n", context.err)


def _validate(context: ProgramContext, parsed: ParsedArgs) -> int:
    agent = parsed.get("agent")
    if agent in _get_fence_agents() and agent in FENCE_AGENTS and FENCE_AGENTS[agent].checks:
        return _validate_parameters(context, parsed, agent)
    missing = f"Validation of {agent} failed\nAgent {agent} not found\n"
    output = Element("output", {"source": "stderr"}, (), f"Agent {agent} not found")
    command = Element("command", {"code": "-2"}, (output,))
    status = _query_agent(context, parsed, missing, context.out)
    if status == _NO_DEVICE:
        parsed.content.append(Element("validate", {"agent": agent, "valid": "false"}, (command,)))
    return status


def _validate_parameters(context: ProgramContext, parsed: ParsedArgs, agent: str) -> int:
    """Run the validate-all action of an agent. Pacemaker supplies a plug and withholds its own parameters."""
    given = dict(option.partition("=")[::2] for option in parsed.get_all("option"))
    metadata = get_packaged_agent(f"stonith:{agent}")
    known = {*(metadata.parameters if metadata else given), "provides", "stonith-timeout"}
    unknown = [name for name in given if name not in known and not name.startswith("pcmk_")]
    machine = context.machine if isinstance(context, NodeContext) else None
    errors = list_parameter_errors(FENCE_AGENTS[agent].checks, "validate-all", {"plug": "node", **given}, machine)
    text = "".join(f"WARNING:root:Parse error: Ignoring unknown option '{name}={given[name]}'\n\n" for name in unknown)
    for error in errors:
        # A warning installs a second log handler in the agent, which repeats each error.
        text += f"ERROR:root:{error}\n\n" if unknown else ""
        text += format_errors([error], datetime.fromtimestamp(context.now, context.timezone))
    # Pacemaker reports any failure that mentions a timeout as a timeout.
    if not errors:
        code, status = 0, 0
    elif "timeout" in text:
        code, status = -62, _TIMED_OUT
    else:
        code, status = -201, 1
    context.out(f"Validation of {agent} {'failed' if errors else 'succeeded'}\n" + (f"{text}\n" if text else ""))
    output = (Element("output", {"source": "stderr"}, (), text),) if text else ()
    command = Element("command", {"code": str(code)}, output)
    parsed.content.append(Element("validate", {"agent": agent, "valid": str(not errors).lower()}, (command,)))
    return status


def _query_agent(context: ProgramContext, parsed: ParsedArgs, missing: str, say: Callable[[str], None]) -> int:
    """Handle a fence agent query. An unknown agent is an error, and a known agent raises Unsupported (no metadata)."""
    agent = parsed.get("agent")
    if not agent:
        return context.fail(f"Please specify an agent to query using -a,--agent [value]\n{TOOL.usage}", _USAGE)
    if agent in _get_fence_agents():
        raise Unsupported(f"the metadata of the fence agent {agent}")
    say(missing)
    return _NO_DEVICE


def _list_registered(context: ProgramContext, access: FencerClient, parsed: ParsedArgs) -> int:
    return _print_counted(context, parsed, access.fence_devices(), "fence device", "registered fence devices")


def _list(context: ProgramContext, access: FencerClient, parsed: ParsedArgs) -> int:
    devices = access.fence_devices(parsed.get("list"))
    return _print_counted(context, parsed, devices, "fence device", "registered fence devices")


def _list_targets(context: ProgramContext, access: FencerClient, parsed: ParsedArgs) -> int:
    targets = access.fence_targets(parsed.get("list-targets"))
    if targets is None:
        return context.fail("Couldn't list targets: No such device", _NO_DEVICE)
    return _print_counted(context, parsed, targets, "fence target", "fence targets", item="")


def _query(context: ProgramContext, access: FencerClient, parsed: ParsedArgs) -> int:
    problem = access.fence_device_problem(parsed.get("query"))
    if problem is None:
        return _NO_DEVICE
    return 1 if problem else 0


def _show_history(context: ProgramContext, access: FencerClient, parsed: ParsedArgs) -> int:
    name = parsed.get("history")
    target = "" if name == "*" else name
    if "cleanup" in parsed:
        access.clear_fence_history(target)
        context.out("" if "quiet" in parsed else f"cleaning up fencing-history for node {name}\n")
        return 0
    operations = access.fence_history(target)
    history = get_fencing_history(context, full=True)
    if "broadcast" in parsed and "quiet" not in parsed:
        context.out("gather fencing-history from all nodes\n")
    done = [operation for operation in operations if operation.phase is FencePhase.DONE]
    last = "verbose" not in parsed
    shown = done[:1] if last else operations
    if parsed.get("output-as") == "xml":
        _print_list(parsed, "fencing history", [build_fencing_element(history, operation) for operation in shown])
        return 0
    if "quiet" in parsed:
        text = f"{access.sim.start + done[0].completed // 1000}\n" if done else ""
        context.out(f"{text}0 events found\n")
        return 0
    lines = [format_fencing_event(operation, history.date(operation), last=last) for operation in shown]
    return _print_counted(context, parsed, lines, "event", "fencing history")


def _show_last(context: ProgramContext, access: FencerClient, parsed: ParsedArgs) -> int:
    name = parsed.get("last")
    done = [
        operation
        for operation in access.fence_history(name)
        if operation.phase is FencePhase.DONE and operation.action != "on"
    ]
    if not done:
        context.out(f"Node {name} has never been fenced\n")
    else:
        moment = context.format_ctime(access.sim.start + done[0].completed / 1000)
        context.out(f"Node {name} last fenced at: {moment}\n")
        date = get_fencing_history(context, full=True).date(done[0])
        parsed.content.append(Element("last-fenced", {"target": name, "when": date}))
    return 0


def _get_client_name(context: ProgramContext, parsed: ParsedArgs) -> str:
    return f"{parsed.get('tag', 'stonith_admin')}.{require_node_context(context).machine.processes.next_pid}"


def _parse_time(parsed: ParsedArgs, name: str, default: str) -> int:
    """Return a time option in milliseconds. A number without a unit means seconds, and -1 is returned unchanged."""
    text = parsed.get(name, default)
    if text == "-1":
        return -1
    number = parse_duration(text)
    if number is None:
        raise Unsupported(f"the time {text!r}")
    return number


def _fence(context: ProgramContext, access: FencerClient, parsed: ParsedArgs) -> int:
    """Request fencing, and wait for its result."""
    command = next(name for name, _ in reversed(parsed.given) if name in _ACTIONS)
    target = parsed.get(command)
    timeout = _parse_time(parsed, "timeout", "120")
    number = access.request_fencing(
        target,
        _ACTIONS[command],
        _get_client_name(context, parsed),
        timeout=timeout,
        delay=_parse_time(parsed, "delay", "0"),
        tolerance=_parse_time(parsed, "tolerance", "0"),
    )
    require_node_context(context).wait_until(lambda: _is_finished(access, number), timeout * 2 / 1000)
    ended = access.fencing(number)
    if ended is None or not ended.ended:
        return context.fail(f"stonith_admin: Couldn't fence {target}: Timer expired", _TIMED_OUT)
    if ended.phase is FencePhase.DONE:
        return 0
    words = "No such device" if ended.errno == _NO_DEVICE else "No data available"
    return context.fail(f"stonith_admin: Couldn't fence {target}: {words}", ended.errno)


def _is_finished(access: FencerClient, number: str) -> bool:
    operation = access.fencing(number)
    return operation is None or operation.ended


def _confirm(context: ProgramContext, access: FencerClient, parsed: ParsedArgs) -> int:
    access.confirm_fencing(parsed.get("confirm"), _get_client_name(context, parsed))
    return 0


_ACTIONS = {"fence": "off", "unfence": "on", "reboot": "reboot"}
_COMMANDS: dict[str, Callable[[ProgramContext, FencerClient, ParsedArgs], int]] = {
    "list": _list,
    "list-registered": _list_registered,
    "list-targets": _list_targets,
    "query": _query,
    "history": _show_history,
    "last": _show_last,
    "fence": _fence,
    "unfence": _fence,
    "reboot": _fence,
    "confirm": _confirm,
}
_WITHOUT_FENCER: dict[str, Callable[[ProgramContext, ParsedArgs], int]] = {
    "list-installed": _list_installed,
    "metadata": _show_metadata,
    "validate": _validate,
}
"""Commands that do not need the fencer."""
