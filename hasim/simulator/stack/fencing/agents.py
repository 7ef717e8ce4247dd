"""Fence agents, including their access to hardware, their durations, and their effects.

To add an agent, subclass :class:`FenceAgent` and register it in :data:`FENCE_AGENTS`.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from hasim.core.cib.duration import parse_duration
from hasim.core.cib.value_parsing import is_number, is_true
from hasim.simulator.linux.network.reachability import ConnectFailure, connect_ssh, resolve
from hasim.simulator.linux.os_profile import DEFAULT_PROFILE
from hasim.simulator.linux.packages.fence_programs import lacks_fence_agent
from hasim.simulator.linux.power import power_on
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.controller import get_cluster_option
from hasim.simulator.stack.fencing import hardware
from hasim.simulator.stack.fencing.validation import list_parameter_errors
from hasim.simulator.stack.sbd.disk import CRASHDUMP, OFF, RESET, SbdDisk, find_initialized_disk, is_majority, send
from hasim.simulator.stack.sbd.state import parse_devices, read_sysconfig

if TYPE_CHECKING:
    from hasim.simulator.stack.world import Simulation

LOGIN_TIMEOUT_SECONDS = 5
"""The default timeout in seconds for a device that does not answer."""
LOGIN_MS, POWER_OFF_MS = 80, 1000
"""The duration in ms of a device login, and the time in ms until the device confirms a power-off."""
DEFAULT_RETRIES, RETRY_DELAY_MS = 2, 1000
"""The default number of attempts (see pcmk_ACTION_retries), and the pause in ms between attempts."""
HANG_MS = 10**9
"""The duration in ms of an action that hangs until Pacemaker's timeout."""
UNREACHABLE = "Unable to connect/login to fencing device"
NOT_INSTALLED = "No such file or directory"
NO_PLUG = "Failed: Unable to obtain correct plug status or plug is not available"


@dataclass(frozen=True, slots=True)
class FenceCall:
    """One invocation of a fence agent on ``node`` against ``target``; ``plug`` is the device's name for the target."""

    sim: Simulation
    node: str
    parameters: Mapping[str, str]
    target: str = ""
    plug: str = ""

    def get_milliseconds(self, name: str, default: int = 0) -> int:
        """Return the value of a parameter, converted from seconds to milliseconds."""
        text = self.parameters.get(name, "")
        return int(text) * 1000 if is_number(text) else default * 1000

    def get_parameter(self, *names: str) -> str:
        """Return the value of the first of the named parameters that is set."""
        return next((self.parameters[name] for name in names if self.parameters.get(name)), "")


@dataclass(frozen=True, slots=True)
class FenceResult:
    """The planned result of a device action. It takes ``after`` ms and succeeds if ``reason`` is empty."""

    after: int
    reason: str = ""


class FenceAgent:
    """Base class of fence agents.

    ``lists`` is true if the device can list its targets. ``in_two_steps`` is true if a reboot consists of separate off
    and on actions. ``by_target`` is true if only the target itself can use the device, while the other nodes wait.
    ``needs_unfencing`` is true if only unfencing reverses an off action, so that a reboot has no on phase.
    ``checks`` names the agent's table in ``data/agent_checks.toml``. ``no_answer`` is its error for a silent device,
    and ``no_plug`` is its error for an unknown target.
    """

    lists: ClassVar[bool] = True
    in_two_steps: ClassVar[bool] = True
    by_target: ClassVar[bool] = False
    needs_unfencing: ClassVar[bool] = False
    checks: ClassVar[str] = ""
    no_answer: ClassVar[str] = UNREACHABLE
    no_plug: ClassVar[str] = NO_PLUG

    def find_parameter_error(self, call: FenceCall) -> str:
        """Return the error with which the agent rejects a device's parameters, or "".

        Parameters are checked only if the scenario defines the hardware. Credentials may be omitted, because shared
        configurations often lack them.
        """
        if not self.checks or call.sim.network.power_switch_login is None:
            return ""
        parameters = {"username": "***", "password": "***", **call.parameters}
        return next(iter(list_parameter_errors(self.checks, "monitor", parameters, call.sim.machines[call.node])), "")

    def find_problem(self, call: FenceCall) -> str:
        """Return the reason the device cannot be used from the calling node, or "" if it can."""
        if error := self.find_parameter_error(call):
            return error
        address = resolve(call.sim, call.node, call.get_parameter("ip", "ipaddr")) or ""
        if address not in self.list_addresses(call.sim) or not call.sim.network.is_host_reachable(call.node, address):
            return self.no_answer
        return ""

    def find_victim(self, call: FenceCall) -> str:
        """Return the machine that would be powered off, or "" if there is none.

        With an OS profile, users choose the outlet and VM names, so an unknown name is assumed to mean the target.
        """
        is_assumed = call.sim.machines[call.node].os != DEFAULT_PROFILE and call.target in call.sim.nodes
        return hardware.find_server_by_outlet(call.sim, call.plug) or (call.target if is_assumed else "")

    def list_addresses(self, sim: Simulation) -> list[str]:
        """Return the addresses of the simulated hardware that the agent controls, or [] if it needs no address."""
        return []

    def list_targets(self, call: FenceCall) -> list[str]:
        """Return the plugs that the device lists, which by default are each node's outlet number and name."""
        numbered = enumerate(call.sim.nodes, 1)
        return [text for number, name in numbered for text in (str(number), name)]

    def get_login_wait(self, call: FenceCall) -> int:
        """Return the time in ms after which the agent gives up on a device that it cannot use."""
        return call.get_milliseconds("login_timeout", LOGIN_TIMEOUT_SECONDS)

    def monitor(self, call: FenceCall) -> FenceResult:
        """Check whether the device responds."""
        if error := self.find_parameter_error(call):
            return FenceResult(LOGIN_MS, error)
        reason = self.find_problem(call)
        return FenceResult(self.get_login_wait(call), reason) if reason else FenceResult(LOGIN_MS)

    def plan_action(self, call: FenceCall, action: str) -> FenceResult:
        """Plan an off, on or reboot action. :meth:`switch` executes it when the planned time has passed."""
        if error := self.find_parameter_error(call):
            return FenceResult(LOGIN_MS, error)
        delay_ms = call.get_milliseconds("delay")
        reason = self.find_problem(call)
        if reason:
            return FenceResult(delay_ms + self.get_login_wait(call), reason)
        if not self.find_victim(call):
            return FenceResult(delay_ms + LOGIN_MS, self.no_plug)
        switchings = 2 if action == "reboot" else 1
        return FenceResult(delay_ms + switchings * (POWER_OFF_MS + call.get_milliseconds("power_wait")))

    def switch(self, call: FenceCall, action: str) -> str:
        """Execute the action. Return an error message, or "" on success."""
        reason = self.find_problem(call)
        victim = self.find_victim(call)
        if reason or not victim:
            return reason or self.no_plug
        if action in ("off", "reboot"):
            hardware.cut_power(call.sim, victim)
        if action in ("on", "reboot"):
            power_on(call.sim, victim)
        return ""


@dataclass(frozen=True)
class MissingFenceAgent(FenceAgent):
    """An agent that is not installed on the node that would run it."""

    name: str

    def find_parameter_error(self, call: FenceCall) -> str:
        """Fail every action at once."""
        return f"/usr/sbin/{self.name}: {NOT_INSTALLED}"


def is_fence_agent_missing(sim: Simulation, node: str, type_: str) -> bool:
    """Return whether a node lacks a fence agent. An imported cluster is assumed to have the agents that it uses."""
    return f"stonith:{type_}" not in sim.stub_agents and lacks_fence_agent(sim.machines[node], type_)


class PowerSwitchAgent(FenceAgent):
    """A power distribution unit for all servers; its outlets are named after them, or numbered."""

    def list_addresses(self, sim: Simulation) -> list[str]:
        """Return the address of the power switch."""
        return [sim.network.power_switch]


class LoginPowerSwitchAgent(PowerSwitchAgent):
    """An agent that logs in to the power switch with a user name and a password, and selects outlets by number."""

    checks = "fence_apc"

    def find_victim(self, call: FenceCall) -> str:
        """Return the machine on a numbered outlet. The agent lists the outlets' names, but accepts only numbers."""
        return super().find_victim(call) if re.fullmatch(r"[0-9:,]+", call.plug) else ""

    def find_problem(self, call: FenceCall) -> str:
        """Also reject wrong credentials. A value that is omitted, masked, or stored by cibsecret is not checked."""
        given = call.get_parameter("username", "login"), call.get_parameter("password", "passwd")
        accepted = call.sim.network.power_switch_login or given  # A switch without a login accepts any.
        for value, expected in zip(given, accepted, strict=True):
            is_hidden = value in ("", "lrm://") or value.startswith("***")
            if not is_hidden and value != expected:
                return UNREACHABLE
        return super().find_problem(call)

    def get_login_wait(self, call: FenceCall) -> int:
        """Wait indefinitely after a failed connection or login if ``disable_timeout`` is in effect.

        The agent waits for a prompt from telnet, which keeps running in both cases. ssh exits.
        """
        setting = call.get_parameter("disable_timeout")
        is_unlimited = is_true(setting) if setting else call.sim.dialect.disables_fence_agent_timeouts
        uses_telnet = not is_true(call.get_parameter("ssh", "secure"))
        return HANG_MS if is_unlimited and uses_telnet else super().get_login_wait(call)


class HypervisorAgent(FenceAgent):
    """A host on which the servers run as virtual machines, and which the agent controls over SSH."""

    checks = "fence_virsh"
    no_plug = "Failed: You have to enter existing name/UUID of virtual machine!"

    def find_problem(self, call: FenceCall) -> str:
        """Return why the hypervisor cannot be used, or "". If it has domains, only root's authorized keys work."""
        problem, network = super().find_problem(call), call.sim.network
        if problem or not network.domains:
            return problem
        files, path = call.sim.machines[call.node].files, call.get_parameter("identity_file")
        words = files.read(path).split() if path and files.is_file(path) else []
        # A simulated private key file ends with its public key, which is what ssh-copy-id installs.
        is_key_authorized = bool(words) and words[-1] in network.hypervisor_keys
        return "" if is_key_authorized and call.get_parameter("username", "login") == "root" else UNREACHABLE

    def get_login_wait(self, call: FenceCall) -> int:
        """Fail at once if the hypervisor rejects the login, because ssh then exits."""
        problem_before_login = super().find_problem(call)
        return super().get_login_wait(call) if problem_before_login else LOGIN_MS

    def find_victim(self, call: FenceCall) -> str:
        """Return the machine behind a domain name."""
        domains = call.sim.network.domains
        return domains.get(call.plug, "") if domains else super().find_victim(call)

    def list_addresses(self, sim: Simulation) -> list[str]:
        """Return the address of the hypervisor."""
        return [sim.network.hypervisor]

    def list_targets(self, call: FenceCall) -> list[str]:
        """Return the domain names, which are the node names by default."""
        return list(call.sim.network.domains or call.sim.nodes)


class BmcAgent(FenceAgent):
    """The baseboard management controller (BMC) of one server; it switches that server regardless of `plug`."""

    lists = False

    def list_addresses(self, sim: Simulation) -> list[str]:
        """Return the addresses of all BMCs and of the session's shared device, which acts as a chassis manager."""
        network = sim.network
        shared = [network.power_switch] if network.power_switch == network.hypervisor else []
        return [*network.bmcs.values(), *shared]

    def find_problem(self, call: FenceCall) -> str:
        """Return the reason the BMC cannot be used (it is unreachable or its server has failed), or ""."""
        server = call.sim.machines.get(self.find_victim(call))
        return self.no_answer if server is not None and server.is_bmc_down else super().find_problem(call)

    def find_victim(self, call: FenceCall) -> str:
        """Return the server that the BMC belongs to, or the target if the device is a chassis manager."""
        address = resolve(call.sim, call.node, call.get_parameter("ip", "ipaddr")) or ""
        if address == call.sim.network.power_switch:
            return call.target
        return hardware.find_server_by_bmc(call.sim.network, address)

    def list_targets(self, call: FenceCall) -> list[str]:
        """Return an empty list, because a BMC has no port names."""
        return []


class IpmiLanAgent(BmcAgent):
    """An agent that runs ipmitool, and cannot distinguish a failed connection from an unknown power state."""

    checks = "fence_ipmilan"
    no_answer = NO_PLUG


class NamedBmcAgent(BmcAgent):
    """An older BMC agent whose parameter `hostname` names the server."""

    lists = True

    def list_targets(self, call: FenceCall) -> list[str]:
        """Return the configured host name."""
        return call.parameters.get("hostname", "").split()


class SshFenceAgent(FenceAgent):
    """A test-only agent that resets the target over SSH, which works only while the target is responsive."""

    in_two_steps = False

    def find_problem(self, call: FenceCall) -> str:
        """Return "" because there is no device that could fail."""
        return ""

    def list_targets(self, call: FenceCall) -> list[str]:
        """Return the configured host names."""
        return call.parameters.get("hostlist", "").replace(",", " ").split()

    def plan_action(self, call: FenceCall, action: str) -> FenceResult:
        """Plan the action; it fails if the target does not answer."""
        reason = self._find_error(call)
        return FenceResult(LOGIN_TIMEOUT_SECONDS * 1000, reason) if reason else FenceResult(POWER_OFF_MS)

    def _find_error(self, call: FenceCall) -> str:
        address = call.sim.network.addresses.get(call.target, "")
        connection = connect_ssh(call.sim, call.node, address) if address else ConnectFailure.NO_ROUTE
        return f"ssh: {call.target}: {connection}" if isinstance(connection, ConnectFailure) else ""

    def switch(self, call: FenceCall, action: str) -> str:
        """Reset or power off the target. This agent cannot power a machine on."""
        reason = self._find_error(call)
        if not reason and action in ("off", "reboot"):
            hardware.cut_power(call.sim, call.target)
            if action == "reboot":
                power_on(call.sim, call.target)
        return reason


class NoOpFenceAgent(FenceAgent):
    """An agent that reports success without acting, so the cluster wrongly considers the target powered off."""

    def find_problem(self, call: FenceCall) -> str:
        """Return "" because there is no device that could fail."""
        return ""

    def list_targets(self, call: FenceCall) -> list[str]:
        """Return the configured host names."""
        return call.parameters.get("hostlist", "").replace(",", " ").split()

    def plan_action(self, call: FenceCall, action: str) -> FenceResult:
        """Plan a successful result after a short delay."""
        return FenceResult(LOGIN_MS + call.get_milliseconds("delay"))

    def switch(self, call: FenceCall, action: str) -> str:
        """Do nothing, and report success."""
        return ""


class FenceDummy(NoOpFenceAgent):
    """An agent for tests of the cluster itself; with ``type`` set to "fail" it always fails."""

    lists = False

    def plan_action(self, call: FenceCall, action: str) -> FenceResult:
        """Plan the result; ``random_sleep_range`` adds half of its value to the duration."""
        delay_ms = call.get_milliseconds("random_sleep_range") // 2
        return FenceResult(LOGIN_MS + delay_ms + call.get_milliseconds("delay"), self._find_error(call))

    def switch(self, call: FenceCall, action: str) -> str:
        """Do nothing, and report success or the configured failure."""
        return self._find_error(call)

    def _find_error(self, call: FenceCall) -> str:
        return "Failed: Timed out waiting to power OFF" if call.parameters.get("type") == "fail" else ""


class WatchdogAgent(NoOpFenceAgent):
    """The implicit device for self-fencing by watchdog, optionally limited by pcmk_host_list."""

    lists = False
    by_target = True


class SbdFenceAgent(FenceAgent):
    """An agent that writes a message for the target to the SBD disks and waits for the message timeout."""

    in_two_steps = False

    def disks(self, call: FenceCall) -> tuple[str, ...]:
        """Return the disk paths from the device parameters, or else from /etc/sysconfig/sbd."""
        paths = call.get_parameter("sbd_device", "devices")
        files = call.sim.machines[call.node].files
        return parse_devices(paths.replace(",", ";") if paths else read_sysconfig(files).get("SBD_DEVICE", ""))

    def _list_readable_disks(self, call: FenceCall) -> list[SbdDisk]:
        disks = (find_initialized_disk(call.sim, call.node, path) for path in self.disks(call))
        return [disk for disk in disks if disk is not None]

    def find_problem(self, call: FenceCall) -> str:
        """Return the reason the disks are unusable, or "" if they can be used."""
        if not self.disks(call):
            return "No sbd device(s) found in the configuration."
        return "" if self._list_readable_disks(call) else "sbd list failed: == disk unreadable!"

    def list_targets(self, call: FenceCall) -> list[str]:
        """Return the nodes that have a slot."""
        return sorted({slot.node for disk in self._list_readable_disks(call) for slot in disk.slots})

    def monitor(self, call: FenceCall) -> FenceResult:
        """Check that all disks are readable and that the fencing timeout is long enough to deliver a message."""
        reason = self.find_problem(call) or self._check_timeout(call)
        if not reason and len(self._list_readable_disks(call)) < len(self.disks(call)):
            reason = "sbd list failed: == disk unreadable!"
        return FenceResult(LOGIN_MS, reason)

    def _check_timeout(self, call: FenceCall) -> str:
        """Return an error message if stonith-timeout is too short, or else "". On error, the agent increases it."""
        return ""

    def plan_action(self, call: FenceCall, action: str) -> FenceResult:
        """Write the message immediately. The write must succeed on a majority of the disks."""
        disks = self.disks(call)
        reason = self.find_problem(call) or self._check_timeout(call)
        if reason or action == "on":
            return FenceResult(call.get_milliseconds("delay") + LOGIN_MS, reason or "sbd cannot switch a node on")
        message = OFF if action == "off" else RESET
        message = CRASHDUMP if is_true(call.get_parameter("crashdump")) else message
        disks_written = sum(send(call.sim, call.node, path, call.plug, message) for path in disks)
        wait_ms = LOGIN_MS
        if disks_written:
            wait_ms = 1000 * max(disk.times.msgwait for disk in self._list_readable_disks(call))
        if is_majority(disks_written, len(disks)):
            return FenceResult(wait_ms)
        return FenceResult(wait_ms, "Message is not delivered via more then a half of devices")

    def switch(self, call: FenceCall, action: str) -> str:
        """Do nothing, because the target has already read its message or been reset by its watchdog."""
        return ""


class ExternalSbdAgent(SbdFenceAgent):
    """The cluster-glue SBD agent, which increases stonith-timeout if it is too short to deliver a message."""

    def _check_timeout(self, call: FenceCall) -> str:
        """Return an error message and increase stonith-timeout if it is too short; otherwise, return ""."""
        if is_true(call.get_parameter("timeout_bypass")):
            return ""
        msgwait = max(disk.times.msgwait for disk in self._list_readable_disks(call))
        # The agent requires a margin of 20% over the delivery time, and adds another 20% to the value that it sets.
        required_seconds = max(20, msgwait * 12 // 10)
        timeout_ms = parse_duration(get_cluster_option(call.sim, call.node, "stonith-timeout", "20s"))
        if timeout_ms // 1000 >= required_seconds:
            return ""
        call.sim.schedule(0, events.StonithTimeoutTooLow(seconds=required_seconds * 12 // 10), call.node)
        return "The CIB property stonith-timeout is set too low for sbd to ever succeed"


FENCE_AGENTS: Mapping[str, FenceAgent] = {
    "fence_apc": LoginPowerSwitchAgent(),
    "fence_apc_snmp": PowerSwitchAgent(),
    "fence_virsh": HypervisorAgent(),
    "fence_ipmilan": IpmiLanAgent(),
    "external/ipmi": NamedBmcAgent(),
    "external/ssh": SshFenceAgent(),
    "ssh": SshFenceAgent(),
    "null": NoOpFenceAgent(),
    "fence_dummy": FenceDummy(),
    "external/sbd": ExternalSbdAgent(),
    "fence_sbd": SbdFenceAgent(),
    "fence_watchdog": WatchdogAgent(),
}
"""All fence agents by their names in the configuration (``stonith:NAME``)."""
