"""The ping agent, which stores the number of reachable hosts in a node attribute. A count of 0 is not a failure."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import TYPE_CHECKING

from hasim.core.cib import is_number
from hasim.core.cib.duration import parse_duration
from hasim.simulator.linux.filesystem import get_parent, normalize_path
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.hosts_file import is_address
from hasim.simulator.linux.network.reachability import can_ping, is_internet_host, passes_firewalls, resolve
from hasim.simulator.stack.agents import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.ocf import ERROR, NOT_RUNNING, OK
from hasim.simulator.stack.daemons import attributes

if TYPE_CHECKING:
    from hasim.simulator.stack.world import Simulation

PROBE_MS, STOP_MS, PACKET_INTERVAL_MS = 25, 40, 1000
"""Times in ms: the duration of a probe of a stopped resource, the duration of a stop, and the ping interval."""
OVERHEAD_MS = 100
_UNITS = {"ms": 1, "msec": 1, "m": 60_000, "min": 60_000, "h": 3_600_000, "hr": 3_600_000}


def is_pingable(sim: Simulation, node: str, address: str) -> bool:
    """Return whether the host with this address or name answers a ping from ``node``."""
    machine = sim.machines[node]
    if address in (node, "localhost", "127.0.0.1") or address in machine.addresses:
        return True
    if sim.network.addresses[node] not in machine.addresses:
        return False
    if is_internet_host(sim, node, address):
        return can_ping(sim, node, resolve(sim, node, address) or sim.network.gateway)
    if address not in sim.machines and address not in sim.network.hosts:
        address = resolve(sim, node, address) or address
    target = sim.network.addresses.get(address, address)
    if is_address(target) and not passes_firewalls(sim, node, target, "icmp"):
        return False
    for name, other in sim.machines.items():
        if name != node and (address == name or address in other.addresses):
            return other.on and sim.network.is_connected(node, name)
    return sim.network.is_host_reachable(node, address)


def _read_timeout(call: AgentCall, hosts: int, attempts: int) -> int:
    """Return the ping timeout in seconds. By default, the operation timeout is divided among the hosts."""
    timeout = re.fullmatch(r"([0-9]{1,9})(.*)", call.parameters.get("timeout", ""))
    share = (call.request.timeout or 20_000) // max(hosts, 1) // max(attempts, 1) // 1100
    seconds = int(timeout[1]) * _UNITS.get(timeout[2], 1000) // 1000 if timeout else share
    if seconds < 1:
        return 5
    return 300 if seconds > 1000 else seconds


@register_agent("ocf:pacemaker:ping")
class Ping(ResourceAgent):
    """ocf:pacemaker:ping: a node attribute that counts the reachable hosts. A count of 0 is not a failure."""

    checks = "ping"
    wide = True
    parameters = (
        "pidfile", "dampen", "name", "multiplier", "host_list", "attempts", "timeout", "options", "failure_score",
        "use_fping", "debug",
    )  # fmt: skip
    reloadable = frozenset({"dampen", "attempts", "timeout", "debug"})

    def _pid_file(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        return parameters.get("pidfile") or f"{machine.dialect.state_directory}/ping-{parameters.get('name', 'pingd')}"

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the pid file exists."""
        return machine.find_file(self._pid_file(machine, parameters)) is not None

    def _ping_hosts(self, call: AgentCall) -> tuple[int, int]:
        """Ping every host and return the number of responding hosts and the duration in ms."""
        hosts = call.parameters.get("host_list", "").split()
        attempts = _parse_number(call.parameters.get("attempts"), 2 if call.machine.dialect.has_legacy_agents else 3)
        timeout = _read_timeout(call, len(hosts), attempts)
        alive, duration = 0, OVERHEAD_MS
        for host in hosts:
            there = is_pingable(call.sim, call.node, host)
            alive += there
            duration += (attempts - 1) * PACKET_INTERVAL_MS + (0 if there else timeout * 1000)
        return alive, duration

    def _update(self, call: AgentCall, alive: int) -> int:
        """Send the score to the attribute daemon, and return it."""
        parameters = call.parameters
        score = alive * _parse_number(parameters.get("multiplier"), 1)
        delay = parse_duration(parameters.get("dampen", "5s")) or 0
        name = parameters.get("name", "pingd")
        attributes.update(call.sim, call.node, call.node, name, str(score), delay=delay, set_delay=True)
        return score

    def _rounds_and_result(self, call: AgentCall) -> ActionOutcome:
        kind, _, alive = call.phase.partition(":")
        if kind != "report":
            number, duration = self._ping_hosts(call)
            return ActionPending(f"report:{number}", duration)
        score = self._update(call, int(alive))
        least = call.parameters.get("failure_score", "")
        failed = is_number(least) and score < int(least)
        return ActionResult(ERROR if failed else OK, after=5)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Ping all hosts if the resource was started, and update the attribute."""
        if not call.phase and call.machine.find_file(self._pid_file(call.machine, call.parameters)) is None:
            return ActionResult(NOT_RUNNING, after=PROBE_MS)
        return self._rounds_and_result(call)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Create the pid file, ping all hosts and set the attribute."""
        if not call.phase:
            path = self._pid_file(call.machine, call.parameters)
            if call.machine.files.is_dir(get_parent(normalize_path(path))):  # The agent ignores this failure.
                call.set_machine(call.machine.with_file(path, "", now=call.sim.now))
        return self._rounds_and_result(call)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Remove the pid file; the attribute is deleted after its dampening delay."""
        call.set_machine(call.machine.without_file(self._pid_file(call.machine, call.parameters)))
        attributes.update(call.sim, call.node, call.node, call.parameters.get("name", "pingd"), None)
        return ActionResult(OK, after=STOP_MS)

    def reload(self, call: AgentCall) -> ActionOutcome:
        """Accept new values of parameters that need no restart."""
        return ActionResult(OK, after=STOP_MS)

    reload_agent = reload


def _parse_number(text: str | None, default: int) -> int:
    return int(text) if text and is_number(text) else default
