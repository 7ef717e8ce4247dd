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
OVERHEAD_MS, UPDATE_MS = 100, 5
"""Time in ms that the agent needs besides pinging, and to update the attribute."""
DEFAULT_OPERATION_TIMEOUT_MS = 20_000
FALLBACK_TIMEOUT_SECONDS = 5
"""The ping timeout that replaces one of less than a second."""
MAX_TIMEOUT_SECONDS, REDUCED_TIMEOUT_SECONDS = 1000, 300
"""The longest ping timeout that the agent accepts, and the one that replaces a longer one."""
_UNIT_MS = {"ms": 1, "msec": 1, "m": 60_000, "min": 60_000, "h": 3_600_000, "hr": 3_600_000}


def is_pingable(sim: Simulation, node: str, address: str) -> bool:
    """Return whether the host with this address or name answers a ping from ``node``."""
    machine = sim.machines[node]
    if address in (node, "localhost", "127.0.0.1") or address in machine.addresses:
        return True
    if sim.network.addresses[node] not in machine.addresses:  # Without its own address, the node reaches nothing.
        return False
    if is_internet_host(sim, node, address):
        return can_ping(sim, node, resolve(sim, node, address) or sim.network.gateway)
    if address not in sim.machines and address not in sim.network.hosts:
        address = resolve(sim, node, address) or address
    # From here on, `address` is a machine's name, an external host, or an IP address.
    ip = sim.network.addresses.get(address, address)
    if is_address(ip) and not passes_firewalls(sim, node, ip, "icmp"):
        return False
    for name, other in sim.machines.items():
        if name != node and (address == name or address in other.addresses):
            return other.on and sim.network.is_connected(node, name)
    return sim.network.is_host_reachable(node, address)


def _read_timeout(call: AgentCall, hosts: int, attempts: int) -> int:
    """Return the ping timeout in seconds. By default, the operation timeout is divided among the hosts."""
    if match := re.fullmatch(r"([0-9]{1,9})(.*)", call.parameters.get("timeout", "")):
        number, unit = match.groups()
        seconds = int(number) * _UNIT_MS.get(unit, 1000) // 1000
    else:
        packets = max(hosts, 1) * max(attempts, 1)
        packet_ms = (call.request.timeout or DEFAULT_OPERATION_TIMEOUT_MS) // packets
        seconds = packet_ms // 1100  # Dividing by more than 1000 leaves time to spare before the operation times out.
    if seconds < 1:
        return FALLBACK_TIMEOUT_SECONDS
    return REDUCED_TIMEOUT_SECONDS if seconds > MAX_TIMEOUT_SECONDS else seconds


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

    def _get_pid_file(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        return parameters.get("pidfile") or f"{machine.dialect.state_directory}/ping-{parameters.get('name', 'pingd')}"

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the pid file exists."""
        return machine.find_file(self._get_pid_file(machine, parameters)) is not None

    def _ping_hosts(self, call: AgentCall) -> tuple[int, int]:
        """Ping every host and return the number of responding hosts and the duration in ms."""
        hosts = call.parameters.get("host_list", "").split()
        default_attempts = 2 if call.machine.dialect.has_legacy_agents else 3
        attempts = _parse_number(call.parameters.get("attempts"), default_attempts)
        reachable = sum(is_pingable(call.sim, call.node, host) for host in hosts)
        # The hosts are pinged one after another, and each silent host costs one timeout.
        sending_ms = len(hosts) * (attempts - 1) * PACKET_INTERVAL_MS
        waiting_ms = (len(hosts) - reachable) * _read_timeout(call, len(hosts), attempts) * 1000
        return reachable, OVERHEAD_MS + sending_ms + waiting_ms

    def _publish_score(self, call: AgentCall, reachable: int) -> int:
        """Send the score to the attribute daemon, and return it."""
        parameters = call.parameters
        score = reachable * _parse_number(parameters.get("multiplier"), 1)
        dampening_ms = parse_duration(parameters.get("dampen", "5s")) or 0
        name = parameters.get("name", "pingd")
        attributes.update(call.sim, call.node, call.node, name, str(score), delay=dampening_ms, set_delay=True)
        return score

    def _ping_and_publish(self, call: AgentCall) -> ActionOutcome:
        """Ping the hosts in the first call, and publish the score in the second, when the pings have ended."""
        if not call.phase.startswith("report:"):
            reachable, duration_ms = self._ping_hosts(call)
            return ActionPending(f"report:{reachable}", duration_ms)
        reachable = int(call.phase.removeprefix("report:"))
        score = self._publish_score(call, reachable)
        minimum = call.parameters.get("failure_score", "")
        is_too_low = is_number(minimum) and score < int(minimum)
        return ActionResult(ERROR if is_too_low else OK, after=UPDATE_MS)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Ping all hosts if the resource was started, and update the attribute."""
        if not call.phase and not self.is_running(call.machine, call.parameters):
            return ActionResult(NOT_RUNNING, after=PROBE_MS)
        return self._ping_and_publish(call)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Create the pid file, ping all hosts and set the attribute."""
        if not call.phase:
            path = self._get_pid_file(call.machine, call.parameters)
            if call.machine.files.is_dir(get_parent(normalize_path(path))):  # The agent ignores this failure.
                call.set_machine(call.machine.with_file(path, "", now=call.sim.now))
        return self._ping_and_publish(call)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Remove the pid file; the attribute is deleted after its dampening delay."""
        call.set_machine(call.machine.without_file(self._get_pid_file(call.machine, call.parameters)))
        attributes.update(call.sim, call.node, call.node, call.parameters.get("name", "pingd"), None)
        return ActionResult(OK, after=STOP_MS)

    def reload(self, call: AgentCall) -> ActionOutcome:
        """Accept new values of parameters that need no restart."""
        return ActionResult(OK, after=STOP_MS)

    reload_agent = reload


def _parse_number(text: str | None, default: int) -> int:
    return int(text) if text and is_number(text) else default
