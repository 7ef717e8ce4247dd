"""Stubs for the fence agents whose real hardware is not part of the simulation.

Each stub models the dependency and effect that :mod:`~hasim.simulator.stack.fencing.catalog` lists for its agent, and
assumes that addresses and credentials are correct.
"""

import re
from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Final

from hasim.core.cib import is_number
from hasim.simulator.linux.network.reachability import can_ping, resolve
from hasim.simulator.stack.fencing.agents import (
    FENCE_AGENTS,
    HANG_MS,
    LOGIN_MS,
    UNREACHABLE,
    FenceAgent,
    FenceCall,
    FenceResult,
)
from hasim.simulator.stack.fencing.catalog import AGENT_CLASSES, FenceDependency, FenceEffect, classify_agent

KDUMP_TIMEOUT_SECONDS: Final = 60
"""The default time in seconds for which fence_kdump listens."""
HOST_PARAMETERS: Final = ("hostlist", "HOSTLIST", "hostname", "nodename")
"""The parameters in which cluster-glue plugins name their targets."""


def parse_hostlist(text: str) -> list[str]:
    """Return the host names in the ``hostlist`` of a cluster-glue plugin, without their device-specific aliases.

    >>> parse_hostlist("a:vm1,b:vm2"), parse_hostlist("a=vm1;b"), parse_hostlist("AUTO")
    (['a', 'b'], ['a', 'b'], [])
    """
    return [] if text == "AUTO" else [re.split("[:=]", entry)[0] for entry in re.findall(r"[^\s,;]+", text)]


class StubFenceAgent(FenceAgent):
    """A power switch that is always usable, such as one on a serial cable."""

    def __init__(self, name: str) -> None:
        self._is_plugin = not name.startswith("fence_")

    def find_problem(self, call: FenceCall) -> str:
        """Return an empty string, because the device does not depend on the network."""
        return ""

    def find_victim(self, call: FenceCall) -> str:
        """Return the target, unless ``port`` names another node: Pacemaker does not override a configured port."""
        port = call.get_parameter("port")
        return next((name for name in (port, call.target) if name in call.sim.nodes), "")

    def list_targets(self, call: FenceCall) -> list[str]:
        """Return the nodes that a cluster-glue plugin is configured for, or else all nodes."""
        listed = parse_hostlist(call.get_parameter(*HOST_PARAMETERS).strip()) if self._is_plugin else []
        return [name for name in call.sim.nodes if not listed or name.lower() in map(str.lower, listed)]


class NetworkStub(StubFenceAgent):
    """A power switch, hypervisor or cloud API that is reached through the node's network interface."""

    def find_problem(self, call: FenceCall) -> str:
        """Return an error message if the node is unplugged or the device's address does not respond."""
        network, address = call.sim.network, call.get_parameter("ip", "ipaddr")
        if address in network.hosts:
            return "" if network.is_host_reachable(call.node, address) else UNREACHABLE
        return UNREACHABLE if {call.node, network.get_carrier(call.node)} & network.unplugged else ""


class BmcStub(NetworkStub):
    """A BMC, which fails together with its server."""

    def find_problem(self, call: FenceCall) -> str:
        """Return an error message if the device is unreachable or its server has a hardware failure."""
        server = call.sim.machines.get(call.target or call.get_parameter("pcmk_host_list", *HOST_PARAMETERS))
        return UNREACHABLE if server is not None and server.is_bmc_down else super().find_problem(call)


class FabricStub(NetworkStub):
    """A storage switch. The target keeps running without access to shared storage until it is unfenced."""

    in_two_steps = False
    needs_unfencing = True

    def switch(self, call: FenceCall, action: str) -> str:
        """Revoke or restore the target's access to shared storage."""
        reason, victim = self.find_problem(call), self.find_victim(call)
        if not reason and victim:
            call.sim.machines[victim] = replace(call.sim.machines[victim], storage_fenced=action != "on")
        return reason


class ReservationStub(FabricStub):
    """SCSI persistent reservations, on storage that does not depend on the cluster network."""

    def find_problem(self, call: FenceCall) -> str:
        """Return an empty string, because the device does not depend on the network."""
        return ""

    def switch(self, call: FenceCall, action: str) -> str:
        """Remove or register the target's key. Only a node with a registered key can remove another node's key."""
        if action != "on" and call.sim.machines[call.node].storage_fenced:
            return f"Failed: the key of {call.node} is not registered"
        return super().switch(call, action)


class PassiveStub(StubFenceAgent):
    """Base class of agents that report a result without changing the target."""

    in_two_steps = False

    def evaluate(self, call: FenceCall) -> FenceResult:
        """Return the result of an off or reboot action."""
        raise NotImplementedError

    def plan_action(self, call: FenceCall, action: str) -> FenceResult:
        """Plan the result; "on" always succeeds."""
        result = FenceResult(LOGIN_MS) if action == "on" else self.evaluate(call)
        return replace(result, after=result.after + call.get_milliseconds("delay"))

    def switch(self, call: FenceCall, action: str) -> str:
        """Do nothing."""
        return ""


class CrashKernelStub(PassiveStub):
    """An agent that waits for the target's crash kernel, which no simulated fault starts."""

    def evaluate(self, call: FenceCall) -> FenceResult:
        """Fail after the agent's timeout. The cluster-glue plugin has no timeout."""
        wait = HANG_MS if self._is_plugin else call.get_milliseconds("timeout", KDUMP_TIMEOUT_SECONDS)
        return FenceResult(wait, f"{call.target} is not running a crash kernel")


class OperatorStub(PassiveStub):
    """An agent that waits for an operator to confirm with ``stonith_admin --confirm``."""

    def evaluate(self, call: FenceCall) -> FenceResult:
        """Wait until Pacemaker's timeout."""
        return FenceResult(HANG_MS, f"no operator has confirmed that {call.target} is off")


class CrosslinkStub(PassiveStub):
    """An agent that reports the target as off if it does not respond on a direct cable, which never fails."""

    def evaluate(self, call: FenceCall) -> FenceResult:
        """Fail while the target is running."""
        target = call.sim.machines.get(call.target)
        return FenceResult(LOGIN_MS, f"{call.target} answers on the cross-link" if target and target.on else "")


class PingHeuristicStub(PassiveStub):
    """An agent that succeeds if its ping targets respond, which enables the next device in the topology level."""

    def evaluate(self, call: FenceCall) -> FenceResult:
        """Fail if there are no ping targets or more than ``ping_maxfail`` of them do not respond."""
        sim, node = call.sim, call.node
        hosts = re.findall(r"[^\s,]+", call.get_parameter("ping_targets"))
        failed = sum(not can_ping(sim, node, resolve(sim, node, host) or host) for host in hosts)
        tolerated = call.get_parameter("ping_maxfail")
        passed = hosts and failed <= (int(tolerated) if is_number(tolerated) else 0)
        return FenceResult(LOGIN_MS, "" if passed else f"{node} cannot reach its ping_targets")


class NotificationStub(NetworkStub):
    """An agent that reports the target as down to an API but leaves it running."""

    in_two_steps = False

    def switch(self, call: FenceCall, action: str) -> str:
        """Leave the target unchanged, and fail if the API is unreachable."""
        return self.find_problem(call)


class SuicideStub(StubFenceAgent):
    """An agent that resets the local node and cannot fence any other node."""

    def list_targets(self, call: FenceCall) -> list[str]:
        """Return the local node."""
        return [call.node]

    def find_victim(self, call: FenceCall) -> str:
        """Return the target if it is the local node."""
        return call.node if call.target == call.node else ""


_STUBS: Final[Mapping[tuple[FenceDependency, FenceEffect], type[StubFenceAgent]]] = {
    (FenceDependency.BMC, FenceEffect.POWER): BmcStub,
    (FenceDependency.NETWORK_DEVICE, FenceEffect.POWER): NetworkStub,
    (FenceDependency.API, FenceEffect.POWER): NetworkStub,
    (FenceDependency.CABLE, FenceEffect.POWER): StubFenceAgent,
    (FenceDependency.TARGET_OS, FenceEffect.POWER): SuicideStub,
    (FenceDependency.SHARED_STORAGE, FenceEffect.STORAGE): ReservationStub,
    (FenceDependency.NETWORK_DEVICE, FenceEffect.STORAGE): FabricStub,
    (FenceDependency.CRASH_KERNEL, FenceEffect.CONFIRM): CrashKernelStub,
    (FenceDependency.OPERATOR, FenceEffect.CONFIRM): OperatorStub,
    (FenceDependency.CABLE, FenceEffect.CONFIRM): CrosslinkStub,
    (FenceDependency.NETWORK_DEVICE, FenceEffect.NONE): PingHeuristicStub,
    (FenceDependency.API, FenceEffect.NONE): NotificationStub,
}
"""The stub for each dependency and effect. The ssh, SBD, watchdog, and dummy agents need no hardware or stub."""


def find_fence_agent(type_: str, stub_agents: Collection[str] = ()) -> FenceAgent | None:
    """Return the named agent, or None if it is not installed.

    A stub is returned if the agent is not simulated or ``stub_agents`` contains ``stonith:NAME``.
    """
    if f"stonith:{type_}" in stub_agents or (type_ in AGENT_CLASSES and type_ not in FENCE_AGENTS):
        return _STUBS[classify_agent(type_)](type_)
    return FENCE_AGENTS.get(type_)
