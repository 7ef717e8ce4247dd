"""Fence agents run from the command line, such as ``fence_ipmilan -a ADDRESS -o status``."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from hasim.core.cib import Unsupported
from hasim.simulator.linux.machine import PowerState
from hasim.simulator.linux.shell.state import CommandStreams
from hasim.simulator.linux.time_formats import to_local_time
from hasim.simulator.stack.fencing.agents import FENCE_AGENTS, NO_PLUG, FenceAgent, FenceCall
from hasim.simulator.stack.fencing.catalog import FenceDependency, FenceEffect, classify_agent
from hasim.simulator.stack.fencing.devices import list_configured_devices
from hasim.simulator.stack.fencing.stubs import StubFenceAgent, find_fence_agent
from hasim.simulator.stack.fencing.validation import USAGE_HINT, format_errors, list_parameter_errors
from hasim.simulator.stack.status.records import FaultRecord
from hasim.simulator.stack.support.agent_notices import find_missing_hardware
from hasim.simulator.tools.crm.language.agents import get_packaged_agent

if TYPE_CHECKING:
    from hasim.simulator.tools.runtime.shell_runner import MachineHost

_SHORT_OPTIONS = {
    "a": "ip",
    "o": "action",
    "n": "plug",
    "H": "plug",
    "l": "username",
    "p": "password",
    "k": "identity_file",
    "u": "ipport",
    "d": "devices",
    "L": "privlvl",
    "A": "auth",
    "c": "community",
    "m": "method",
    "t": "timeout",
}
"""Maps each short option that takes a value to its agent parameter."""
_SHORT_FLAGS = "Pqvxz46"
_LONG_FLAGS = ("lanplus", "quiet", "verbose", "ssh", "ssl", "ssl_insecure", "ssl_secure", "notls", "use_sudo")
_SUCCESS = {"on": "Powered ON", "off": "Powered OFF", "reboot": "Rebooted"}
_POWERED_OFF = 2
"""The exit status of the status action for a machine that is off."""


def run_fence_agent(host: MachineHost, name: str, arguments: Sequence[str], streams: CommandStreams) -> int:
    """Run a fence agent's status, list, monitor, validate-all, on, off or reboot action, and return its exit status."""
    if {"-h", "--help"} & set(arguments):
        streams.out(_format_help(name))
        return 0
    agent, parameters = find_fence_agent(name, host.sim.stub_agents), _parse_options(name, arguments)
    action, plug = parameters.get("action", "reboot").lower(), parameters.get("plug") or parameters.get("port", "")
    checks = FENCE_AGENTS[name].checks if name in FENCE_AGENTS else ""
    if checks and action not in ("metadata", "meta-data", "manpage"):
        errors = list_parameter_errors(checks, action, parameters, host.sim.machines[host.node])
        if errors or action == "validate-all":
            streams.err(format_errors(errors, to_local_time(host.sim.now, host.sim.timezone)))
            return 1 if errors else 0
    dependency, effect = classify_agent(name)
    if agent is None or action not in (*_SUCCESS, "status", "monitor", "list", "list-status"):
        raise Unsupported(f"{name} -o {action}")
    if action != "monitor" and (effect is not FenceEffect.POWER or dependency is FenceDependency.SHARED_STORAGE):
        raise Unsupported(f"{name} -o {action} on the command line")
    host.mark_nonlocal()
    parameters["disable_timeout"] = "false"  # Only the fencer would stop an agent that waits indefinitely.
    call = FenceCall(host.sim, host.node, parameters, _find_target(host, name, plug, parameters), plug)
    if (check := agent.monitor(call)).reason:
        host.pause(check.after / 1000)
        notice = find_missing_hardware(name, name, call)
        logged = format_errors([check.reason], to_local_time(host.sim.now, host.sim.timezone))
        streams.err(f"{logged if checks else check.reason}\n" + (f"hasim: {notice.describe()}\n" if notice else ""))
        return 1
    if action.startswith("list"):
        streams.out(_format_list(host, name, agent, call, with_status=action == "list-status"))
    if action in ("monitor", "list", "list-status"):
        return 0
    return _run_power_action(host, name, agent, call, action, streams)


def _format_help(name: str) -> str:
    options = (f"   -{letter}, --{option.replace('_', '-')}=VALUE\n" for letter, option in _SHORT_OPTIONS.items())
    return f"Usage:\n\t{name} [options]\nOptions that hasim accepts:\n{''.join(options)}"


def _run_power_action(
    host: MachineHost, name: str, agent: FenceAgent, call: FenceCall, action: str, streams: CommandStreams
) -> int:
    """Report or switch the power of the machine that a call refers to."""
    dependency, _ = classify_agent(name)
    victim = agent.find_victim(call)
    if not victim and isinstance(agent, StubFenceAgent) and (call.plug or dependency is FenceDependency.BMC):
        raise Unsupported(f"a machine that is neither a node name nor in the pcmk_host_map of a {name} device")
    if not victim and call.plug and agent.no_plug != NO_PLUG:
        streams.err(format_errors([agent.no_plug, USAGE_HINT], to_local_time(host.sim.now, host.sim.timezone)))
        return 1
    if not victim:
        streams.err(f"{NO_PLUG if call.plug else 'Failed: You have to enter plug number or machine identification'}\n")
        return 1
    if action == "status":
        is_off = host.sim.machines[victim].power is PowerState.OFF
        streams.out(f"Status: {'OFF' if is_off else 'ON'}\n")
        return _POWERED_OFF if is_off else 0
    host.pause(agent.plan_action(call, action).after / 1000)
    if reason := host.run_once(name, lambda: _switch(agent, call, action, victim)):
        streams.err(f"{reason}\n")
    elif name not in ("fence_xvm", "fence_virt"):
        streams.out(f"Success: {_SUCCESS[action]}\n")
    return 1 if reason else 0


def _switch(agent: FenceAgent, call: FenceCall, action: str, victim: str) -> str:
    """Execute a power action, and return its error or "". The cluster did not ask for it, so it is a fault."""
    sim = call.sim
    was_on = sim.machines[victim].on
    reason = agent.switch(call, action)
    if was_on and not sim.machines[victim].on:
        sim.record(FaultRecord(sim.time, victim, f"{victim} lost power", fault="power-off"))
    return reason


def _parse_options(name: str, arguments: Sequence[str]) -> dict[str, str]:
    """Return the parameters that the options set. Raises Unsupported for any other option."""
    metadata, parameters, words = get_packaged_agent(f"stonith:{name}"), {}, iter(arguments)
    for word in words:
        option, equals, value = word.removeprefix("--").partition("=")
        option = option.replace("-", "_")
        if word.startswith("--") and metadata and option in metadata.parameters.keys() - {"help", "version"}:
            if equals:
                parameters[option] = value
            elif option in _LONG_FLAGS:
                parameters[option] = "1"
            else:
                parameters[option] = next(words, "")
        elif word.startswith("-") and word[1:2] in _SHORT_OPTIONS:
            parameters[_SHORT_OPTIONS[word[1]]] = word[2:] or next(words, "")
        elif not word.startswith("-") or word[1:].strip(_SHORT_FLAGS):
            raise Unsupported(f"{name} {word.partition('=')[0]}")
        elif "x" in word:
            parameters["ssh"] = "1"
    return parameters


def _find_target(host: MachineHost, name: str, plug: str, parameters: dict[str, str]) -> str:
    """Return the node that a plug or BMC address refers to, according to the configured fence devices."""
    if plug in host.sim.nodes:
        return plug
    for device in list_configured_devices(host.sim, host.node):
        settings = FenceCall(host.sim, host.node, device.parameters)
        own = settings.get_parameter("plug", "port") if plug else settings.get_parameter("ip", "ipaddr")
        targets = [node for node, alias in device.aliases.items() if alias == plug]
        targets += device.hosts if len(device.hosts) == 1 and own == (plug or parameters.get("ip")) else ()
        if device.type == name and targets and targets[0] in host.sim.nodes:
            return targets[0]
    return ""


def _format_list(host: MachineHost, name: str, agent: FenceAgent, call: FenceCall, *, with_status: bool) -> str:
    """List the machines by their domain names or node names."""
    lines = []
    machines = {node: node for node in host.sim.nodes} | dict(host.sim.network.domains)
    for number, node in enumerate((node for node in machines if node in agent.list_targets(call)), 1):
        state = "off" if host.sim.machines[machines[node]].power is PowerState.OFF else "on"
        if name in ("fence_xvm", "fence_virt"):
            lines.append(f"{node:<32} 00000000-0000-4000-8000-{number:012d} {state}")
        else:
            entry = f"{number},{node}" if str(number) in agent.list_targets(call) else f"{node},"
            lines.append(f"{entry},{state if name == 'fence_virsh' else state.upper()}" if with_status else entry)
    return "".join(f"{line}\n" for line in lines)
