"""Fence agents: how each of them reaches its hardware, how long it takes, and what it does.

To add one, write a subclass of :class:`FenceAgent` and enter it in :data:`FENCE_AGENTS`.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from hasim.cib.duration import parse_duration
from hasim.cib.values import is_true
from hasim.linux.reachability import NoAnswer, reach_ssh, resolve
from hasim.pacemaker.daemons.controller import option
from hasim.pacemaker.fencing import hardware
from hasim.pacemaker.sbd.disk import CRASHDUMP, OFF, RESET, Disk, enough, initialised, send
from hasim.pacemaker.sbd.state import configured, devices_in

if TYPE_CHECKING:
    from hasim.pacemaker.world import Stage

LOGIN_TIMEOUT = 5
"""The default timeout in seconds for a device that does not answer."""
LOGIN, SWITCH = 80, 1000
"""Durations in ms: a login to the device; from "off" until the device confirms that the power is off."""
DEFAULT_RETRIES, PAUSE = 2, 1000
"""How often an action is tried in all unless pcmk_ACTION_retries is set, and the pause in ms between attempts."""
UNREACHABLE = "Failed: Unable to connect/login to fencing device"
NO_PLUG = "Failed: Unable to obtain correct plug status or plug is not available"


@dataclass(frozen=True, slots=True)
class Use:
    """One use of a fence device by the agent on ``node``, with the device's parameters, against ``target``.

    ``plug`` is the name by which the device knows the target.
    """

    stage: Stage
    node: str
    parameters: Mapping[str, str]
    target: str = ""
    plug: str = ""

    def seconds(self, name: str, default: int = 0) -> int:
        """The value of a parameter that is in seconds, converted to ms."""
        text = self.parameters.get(name, "")
        return int(text) * 1000 if text.isdecimal() else default * 1000

    def text(self, *names: str) -> str:
        """The value of the first of these parameters that is set, as a parameter can have several names."""
        return next((self.parameters[name] for name in names if self.parameters.get(name)), "")


@dataclass(frozen=True, slots=True)
class Effect:
    """The planned result of using a device: it takes ``after`` ms and succeeds if ``reason`` is empty."""

    after: int
    reason: str = ""


class FenceAgent:
    """The base class of fence agents.

    ``lists`` says that the device can list the nodes that it can fence, ``in_two_steps`` that a reboot is an off and an
    on. ``by_target`` says that only the target itself can use the device, so that the others just wait.
    """

    lists: ClassVar[bool] = True
    in_two_steps: ClassVar[bool] = True
    by_target: ClassVar[bool] = False

    def problem(self, use: Use) -> str:
        """Why the device cannot be used from that node; "" if it can."""
        address = resolve(use.stage, use.node, use.text("ip", "ipaddr")) or ""
        if not self.is_mine(use.stage, address) or not use.stage.network.host_answers(use.node, address):
            return UNREACHABLE
        return ""

    def is_mine(self, stage: Stage, address: str) -> bool:
        """Whether the hardware at this address is of the type that the agent controls."""
        return address == hardware.POWER_SWITCH

    def victim(self, use: Use) -> str:
        """The machine that would lose its power; "" if there is none."""
        return hardware.outlet(use.stage, use.plug)

    def targets(self, use: Use) -> list[str]:
        """The names of the nodes that the device lists."""
        numbered = enumerate(use.stage.nodes, 1)
        return [text for number, name in numbered for text in (str(number), name)]

    def monitor(self, use: Use) -> Effect:
        """Check whether the device answers."""
        wait = use.seconds("login_timeout", LOGIN_TIMEOUT)
        reason = self.problem(use)
        return Effect(wait, reason) if reason else Effect(LOGIN)

    def power(self, use: Use, action: str) -> Effect:
        """Plan an off, on or reboot; :meth:`switch` executes it when the planned time has passed."""
        pause = use.seconds("delay")
        reason = self.problem(use)
        if reason:
            return Effect(pause + use.seconds("login_timeout", LOGIN_TIMEOUT), reason)
        if not self.victim(use):
            return Effect(pause + LOGIN, NO_PLUG)
        turns = 2 if action == "reboot" else 1
        return Effect(pause + turns * (SWITCH + use.seconds("power_wait")))

    def switch(self, use: Use, action: str) -> str:
        """Execute the action; return why it failed, or ""."""
        reason = self.problem(use)
        victim = self.victim(use)
        if reason or not victim:
            return reason or NO_PLUG
        if action in ("off", "reboot"):
            hardware.cut(use.stage, victim)
        if action in ("on", "reboot"):
            hardware.restore(use.stage, victim)
        return ""


class PowerSwitch(FenceAgent):
    """A power distribution unit for all servers; its outlets are named after them, or numbered."""


class Hypervisor(FenceAgent):
    """A host on which the servers run as virtual machines."""

    def is_mine(self, stage: Stage, address: str) -> bool:
        """Whether it is the hypervisor's address."""
        return address == hardware.HYPERVISOR

    def targets(self, use: Use) -> list[str]:
        """The virtual machines, which are all nodes."""
        return list(use.stage.nodes)


class Board(FenceAgent):
    """The management board of one server; it always switches that server, whatever `plug` says."""

    lists = False

    def is_mine(self, stage: Stage, address: str) -> bool:
        """Whether it is the address of a server's board."""
        return bool(hardware.server_with_board(stage.network.addresses, address))

    def problem(self, use: Use) -> str:
        """Why the board cannot be used: it does not answer, or its server has broken down."""
        server = use.stage.machines.get(self.victim(use))
        return UNREACHABLE if server is not None and server.broken else super().problem(use)

    def victim(self, use: Use) -> str:
        """The server that the board belongs to."""
        address = resolve(use.stage, use.node, use.text("ip", "ipaddr")) or ""
        return hardware.server_with_board(use.stage.network.addresses, address)

    def targets(self, use: Use) -> list[str]:
        """An empty list: the board has no names."""
        return []


class NamedBoard(Board):
    """An older agent for such boards, whose parameter `hostname` names the server."""

    lists = True

    def targets(self, use: Use) -> list[str]:
        """The configured host name."""
        return use.parameters.get("hostname", "").split()


class SshReset(FenceAgent):
    """Has the target reset itself by ssh; this works only while the target does, so it is for tests only."""

    in_two_steps = False

    def problem(self, use: Use) -> str:
        """Always "": there is no device that could fail."""
        return ""

    def targets(self, use: Use) -> list[str]:
        """The configured host names."""
        return use.parameters.get("hostlist", "").replace(",", " ").split()

    def power(self, use: Use, action: str) -> Effect:
        """Plan the action; it fails if the target does not answer."""
        reason = self._refusal(use)
        return Effect(LOGIN_TIMEOUT * 1000, reason) if reason else Effect(SWITCH)

    def _refusal(self, use: Use) -> str:
        address = use.stage.network.addresses.get(use.target, "")
        found = reach_ssh(use.stage, use.node, address) if address else NoAnswer.NO_ROUTE
        return f"ssh: {use.target}: {found}" if isinstance(found, NoAnswer) else ""

    def switch(self, use: Use, action: str) -> str:
        """Reset the target or switch it off; it cannot be switched on."""
        reason = self._refusal(use)
        if not reason and action in ("off", "reboot"):
            hardware.cut(use.stage, use.target)
            if action == "reboot":
                hardware.restore(use.stage, use.target)
        return reason


class Pretence(FenceAgent):
    """Reports success without doing anything: the cluster believes that the target is off, but it is still running."""

    def problem(self, use: Use) -> str:
        """Always "": there is no device that could fail."""
        return ""

    def targets(self, use: Use) -> list[str]:
        """The configured host names."""
        return use.parameters.get("hostlist", "").replace(",", " ").split()

    def power(self, use: Use, action: str) -> Effect:
        """Plan a success after a short time."""
        return Effect(LOGIN + use.seconds("delay"))

    def switch(self, use: Use, action: str) -> str:
        """Do nothing, and report success."""
        return ""


class FenceDummy(Pretence):
    """An agent for tests of the cluster itself; with ``type`` set to "fail" it always fails."""

    lists = False

    def power(self, use: Use, action: str) -> Effect:
        """Plan the result; ``random_sleep_range`` adds half of its value to the duration."""
        pause = use.seconds("random_sleep_range") // 2
        return Effect(LOGIN + pause + use.seconds("delay"), self._refusal(use))

    def switch(self, use: Use, action: str) -> str:
        """Do nothing, and report success or the configured failure."""
        return self._refusal(use)

    def _refusal(self, use: Use) -> str:
        return "Failed: Timed out waiting to power OFF" if use.parameters.get("type") == "fail" else ""


class FenceStandIn(FenceAgent):
    """Replaces any fence agent that hasim does not model or whose hardware it does not have; it can fence every node.

    If the device has an address of the simulated network, that address must answer, so that the device can be made to
    fail.
    """

    def problem(self, use: Use) -> str:
        """Why the device cannot be used: only if its address does not answer."""
        address = use.text("ip", "ipaddr")
        there = address not in use.stage.network.hosts or use.stage.network.host_answers(use.node, address)
        return "" if there else UNREACHABLE

    def victim(self, use: Use) -> str:
        """The target itself, whatever name the device has for it."""
        return use.target if use.target in use.stage.nodes else ""

    def targets(self, use: Use) -> list[str]:
        """All nodes."""
        return list(use.stage.nodes)


class BoardStandIn(FenceStandIn):
    """Replaces an agent for management boards. It is dead once its server has broken down."""

    def problem(self, use: Use) -> str:
        """Why the device cannot be used: its address does not answer, or its server has broken down."""
        name = use.target or use.text("pcmk_host_list")
        server = use.stage.machines.get(name)
        return UNREACHABLE if server is not None and server.broken else super().problem(use)


class Watchdog(Pretence):
    """Stands for the watchdogs of the nodes, which reset themselves; with pcmk_host_list, only of those."""

    lists = False
    by_target = True


class DiskMessage(FenceAgent):
    """Writes a message for the target to the shared disks of SBD, and waits until it must have been obeyed."""

    in_two_steps = False

    def disks(self, use: Use) -> tuple[str, ...]:
        """The paths of the disks: those of the device, else those in /etc/sysconfig/sbd."""
        given = use.text("sbd_device", "devices")
        files = use.stage.machines[use.node].files
        return devices_in(given.replace(",", ";") if given else configured(files).get("SBD_DEVICE", ""))

    def _readable(self, use: Use) -> list[Disk]:
        found = (initialised(use.stage, use.node, path) for path in self.disks(use))
        return [disk for disk in found if disk is not None]

    def problem(self, use: Use) -> str:
        """Why the disks cannot be used at all."""
        if not self.disks(use):
            return "No sbd device(s) found in the configuration."
        return "" if self._readable(use) else "sbd list failed: == disk unreadable!"

    def targets(self, use: Use) -> list[str]:
        """The nodes that have a slot."""
        return sorted({slot.node for disk in self._readable(use) for slot in disk.slots})

    def monitor(self, use: Use) -> Effect:
        """Check whether all disks can be read, and whether fencing may take as long as a message needs."""
        reason = self.problem(use) or self._too_short(use)
        if not reason and len(self._readable(use)) < len(self.disks(use)):
            reason = "sbd list failed: == disk unreadable!"
        return Effect(LOGIN, reason)

    def _too_short(self, use: Use) -> str:
        """The complaint about stonith-timeout, which the agent then raises by itself; "" if it is long enough."""
        return ""

    def power(self, use: Use, action: str) -> Effect:
        """Write the message at once; more than half of the disks must take it."""
        disks = self.disks(use)
        reason = self.problem(use) or self._too_short(use)
        if reason or action == "on":
            return Effect(use.seconds("delay") + LOGIN, reason or "sbd cannot switch a node on")
        message = OFF if action == "off" else RESET
        message = CRASHDUMP if is_true(use.text("crashdump")) else message
        sent = sum(send(use.stage, use.node, path, use.plug, message) for path in disks)
        wait = 1000 * max(disk.times.msgwait for disk in self._readable(use)) if sent else LOGIN
        return Effect(
            wait, "" if enough(sent, len(disks)) else "Message is not delivered via more then a half of devices"
        )

    def switch(self, use: Use, action: str) -> str:
        """Do nothing: the target has read its message long ago, or its watchdog has reset it."""
        return ""


class ExternalSbd(DiskMessage):
    """The agent of cluster-glue, which raises a stonith-timeout with which no message could ever be in time."""

    def _too_short(self, use: Use) -> str:
        if is_true(use.text("timeout_bypass")):
            return ""
        wait = max(disk.times.msgwait for disk in self._readable(use))
        least = max(20, wait * 12 // 10)
        if parse_duration(option(use.stage, use.node, "stonith-timeout", "20s")) // 1000 >= least:
            return ""
        use.stage.after(0, "stonith-timeout-low", use.node, seconds=least * 12 // 10)
        return "The CIB property stonith-timeout is set too low for sbd to ever succeed"


FENCE_AGENTS: Mapping[str, FenceAgent] = {
    "fence_apc": PowerSwitch(),
    "fence_virsh": Hypervisor(),
    "fence_ipmilan": Board(),
    "external/ipmi": NamedBoard(),
    "external/ssh": SshReset(),
    "ssh": SshReset(),
    "null": Pretence(),
    "fence_dummy": FenceDummy(),
    "external/sbd": ExternalSbd(),
    "fence_sbd": DiskMessage(),
    "fence_watchdog": Watchdog(),
}
"""All fence agents by their names in the configuration (``stonith:NAME``)."""
BOARDS = (
    *("fence_ipmilan", "fence_idrac", "fence_ilo", "fence_imm", "fence_drac", "fence_rsa", "fence_rsb", "fence_amt"),
    *("fence_redfish", "external/ipmi", "external/riloe", "external/drac", "external/ibmrsa", "ipmilan"),
)
"""How the names of agents begin that reach a management board in the server itself."""
_STAND_IN, _BOARD_STAND_IN = FenceStandIn(), BoardStandIn()


def fence_agent(type_: str, stand_ins: Collection[str] = ()) -> FenceAgent | None:
    """The agent of that name, or a stand-in if ``stand_ins`` has ``stonith:NAME``; None if it is not installed."""
    if f"stonith:{type_}" in stand_ins:
        return _BOARD_STAND_IN if type_.startswith(BOARDS) else _STAND_IN
    return FENCE_AGENTS.get(type_)
