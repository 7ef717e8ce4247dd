"""The immutable state of one server: power, files, processes, units, packages, addresses and login shell."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import Any

from hasim.core.cib import Dialect
from hasim.simulator.linux.command_history import CommandHistory
from hasim.simulator.linux.filesystem import FileContent, FileEntry, FileSystem
from hasim.simulator.linux.network.packet_filter import Chains, Packet, find_verdict
from hasim.simulator.linux.os_profile import DEFAULT_PROFILE, OsProfile
from hasim.simulator.linux.process import Process, ProcessTable
from hasim.simulator.linux.services.unitfile import UnitFile
from hasim.util.value_class import value_class

COROSYNC_PORT = 5405
"""Corosync's default UDP port."""


ZoneSettings = frozenset[tuple[str, str, str]]
"""A set of firewalld settings as (zone, kind, value) tuples, such as ``("public", "port", "80/tcp")``."""


class PowerState(StrEnum):
    """The power state of a machine. While it is booting, no unit has started and nothing responds."""

    OFF = "off"
    BOOTING = "booting"
    ON = "on"


class SELinuxMode(StrEnum):
    """The SELinux mode. Changing from Disabled requires a reboot."""

    DISABLED = "Disabled"
    PERMISSIVE = "Permissive"
    ENFORCING = "Enforcing"


@dataclass(frozen=True, slots=True)
class InterfaceAddress:
    """An IPv4 address on an interface. ``permanent`` addresses are restored at boot."""

    ip: str
    prefix: int = 24
    broadcast: str = ""
    label: str = ""
    permanent: bool = False


@dataclass(frozen=True, slots=True)
class NetworkInterface:
    """A network interface and its addresses, oldest first.

    ``up`` is the administrative state (``ip link set up``), not the cable state. ``lacking`` holds the permanent
    addresses that were removed. ``active`` is True if the NetworkManager connection is up, and ``activations`` counts
    its activations since boot.
    """

    name: str
    mac: str
    addresses: tuple[InterfaceAddress, ...] = ()
    up: bool = True
    lacking: tuple[InterfaceAddress, ...] = ()
    active: bool = True
    activations: int = 1

    def deactivate(self) -> NetworkInterface:
        """Return a copy whose connection is down and that has no addresses."""
        own = tuple(address for address in self.addresses if address.permanent)
        return replace(self, addresses=(), lacking=(*own, *self.lacking), active=False)

    def activate(self) -> NetworkInterface:
        """Return a copy whose connection is up again, with its permanent addresses and no others."""
        own = self.deactivate().lacking
        return replace(self, addresses=own, lacking=(), up=True, active=True, activations=self.activations + 1)

    def reset(self) -> NetworkInterface:
        """Return a copy in its post-boot state, with only the permanent addresses and an activation count of 1."""
        return replace(self.activate(), activations=1)

    def without_address(self, address: InterfaceAddress) -> NetworkInterface:
        """Return a copy with an address removed. A permanent address is restored at the next activation."""
        rest = tuple(other for other in self.addresses if other is not address)
        return replace(self, addresses=rest, lacking=(*self.lacking, address) if address.permanent else self.lacking)


@dataclass(frozen=True, slots=True)
class LoginShell:
    """The state of a node's login shell, preserved between command lines."""

    cwd: str = "/root"
    previous: str = ""
    variables: Mapping[str, str] = field(default_factory=dict)
    exported: frozenset[str] = frozenset()
    functions: Mapping[str, Any] = field(default_factory=dict)
    aliases: Mapping[str, str] = field(default_factory=dict)
    status: int = 0
    history: CommandHistory = field(default_factory=CommandHistory)
    options: frozenset[str] = frozenset()
    started: float = 0.0
    outer_logins: tuple[tuple[str, str], ...] = ()


@dataclass(frozen=True, slots=True)
class UnitState:
    """The runtime state of a systemd unit.

    ``active`` is systemd's ActiveState (active, inactive, failed, activating or deactivating), and ``sub`` is its
    SubState. ``since`` is the simulated time (ms) of the last change. ``result`` is the result of the last run
    (success, exit-code, signal, timeout or start-limit). ``main_pid`` is kept for the status display after the process
    has ended, and ``status`` and ``signal`` record how it ended. ``outcome`` is the result of the last job (done,
    failed, dependency, canceled or timeout). ``timer`` is the ID of the queued timeout or restart event, and
    ``command_timer`` that of the event that resumes an Exec command. ``starts`` holds the times (ms) of recent starts.
    """

    active: str = "inactive"
    sub: str = "dead"
    main_pid: int = 0
    since: int = 0
    result: str = "success"
    status: int = 0
    signal: int = 0
    outcome: str = "done"
    timer: int = 0
    command_timer: int = 0
    starts: tuple[int, ...] = ()


@dataclass(frozen=True, slots=True)
class SystemdJob:
    """A queued or running systemd job for one unit; ``kind`` is start, stop or restart (stop, then start)."""

    kind: str
    running: bool = False


@dataclass(frozen=True, slots=True)
class AgentReport:
    """A status report from an agent script: a monitor exit status and the resource's meta-attributes.

    ``needs_process`` is true once the agent has started a background process for the resource.
    """

    status: int
    meta: Mapping[str, str]
    needs_process: bool = False


@dataclass(frozen=True, slots=True)
class Boot:
    """One boot of a machine.

    ``time`` is when it started, and ``shutdown`` is when it ended in an orderly way, both in ms. ``journal_offset`` is
    the number of characters that earlier boots wrote to the journal. ``units`` are the enabled units that it started.
    """

    time: int = 0
    journal_offset: int = 0
    shutdown: int | None = None
    units: tuple[str, ...] = ()


@value_class
class Machine:
    """An immutable server. Use ``dataclasses.replace`` or the methods below to derive a changed copy.

    ``loaded`` holds the unit files as systemd last read them, and ``jobs`` holds its job queue. Both are keyed by unit
    name. ``packages`` maps installed package names to their version-release. ``boots`` lists the boots, oldest first.
    ``journal`` is the systemd log as journalctl prints it. ``tmpfiles`` lists the directories below /run that
    packages need at boot.
    """

    name: str
    dialect: Dialect = Dialect.V2_1
    power: PowerState = PowerState.ON
    os: OsProfile = DEFAULT_PROFILE
    files: FileSystem = field(default_factory=FileSystem)
    processes: ProcessTable = field(default_factory=ProcessTable)
    units: Mapping[str, UnitState] = field(default_factory=dict)
    loaded: Mapping[str, UnitFile] = field(default_factory=dict)
    jobs: Mapping[str, SystemdJob] = field(default_factory=dict)
    packages: Mapping[str, str] = field(default_factory=dict)
    skipped_packages: frozenset[str] = frozenset()
    """The names of packages that were skipped during installation because they are not in the catalog."""
    interfaces: tuple[NetworkInterface, ...] = ()
    gateway: str = ""
    zones: ZoneSettings = frozenset()
    """The runtime configuration of firewalld."""
    chains: Chains = field(default_factory=dict)
    """The packet filter rules in force."""
    selinux: SELinuxMode = SELinuxMode.DISABLED
    modules: frozenset[str] = frozenset()
    shell: LoginShell = field(default_factory=LoginShell)
    boots: tuple[Boot, ...] = (Boot(),)
    journal: FileContent = field(default_factory=FileContent)
    tmpfiles: tuple[str, ...] = ()
    agent_reports: Mapping[str, AgentReport] = field(default_factory=dict)
    """The latest report since boot from each resource whose agent is a script."""
    checks_owners: bool = field(default=True, compare=False)
    """Whether alert agents and PostgreSQL need permission to use their files. See ``data/saved_attempts.toml``."""
    respells_properties: bool = field(default=False, compare=False)
    """Whether Pacemaker 3.0's names of cluster properties are stored under their older ones, and so take effect."""
    is_first_edition: bool = field(default=False, compare=False)
    """Whether the machine behaves as in hasim 0.3.0, so that a session from then replays as it did.

    Copies need no free space, lvm.conf has no sections, crm_verify finds less, and every release of Pacemaker has the
    features of `hasim.core.properties.mark_newer_features`.
    """
    broken: bool = False
    """Whether the machine has failed and cannot be powered on until it is repaired."""
    is_bmc_down: bool = False
    """Whether its management controller has failed with it."""
    storage_fenced: bool = False
    """Whether a fence device has revoked the machine's access to shared storage."""
    crash_loops: frozenset[str] = frozenset()
    """The primitives that crash after every start on this machine. A reboot does not repair that."""

    @property
    def on(self) -> bool:
        """Whether the machine is powered on and has finished booting."""
        return self.power is PowerState.ON

    @property
    def booted(self) -> int:
        """The time of the last boot in ms."""
        return self.boots[-1].time

    def is_blocking(self, port: str, source: str = "") -> bool:
        """Return whether the firewall rejects a port, such as ``80/tcp``, from an address or an unknown host."""
        number, _, protocol = port.partition("/")
        return bool(self.chains) and not self.accepts(Packet(protocol, int(number), source))

    def accepts(self, packet: Packet, *, outgoing: bool = False) -> bool:
        """Return whether the firewall accepts an incoming or outgoing packet."""
        if not self.chains:
            return True
        local = packet.source if outgoing else packet.destination
        holders = (i for i in self.interfaces if any(address.ip == local for address in i.addresses))
        packet = packet._replace(interface=next(holders, self.interfaces[1]).name)
        if outgoing:
            verdicts = [find_verdict(self.chains, ("firewalld OUTPUT", "OUTPUT", "OUTPUT policy"), packet)]
        elif self.dialect.has_centos_7_programs:
            verdicts = [find_verdict(self.chains, ("INPUT", "firewalld", "ufw", "INPUT policy"), packet)]
        else:  # firewalld uses a separate nftables table, which an iptables ACCEPT does not bypass.
            tables = ("INPUT", "ufw", "INPUT policy"), ("firewalld",)
            verdicts = [find_verdict(self.chains, names, packet) for names in tables]
        return all(verdict in ("", "ACCEPT") for verdict in verdicts)

    def is_active(self, unit: str) -> bool:
        """Return whether a unit (full name, such as ``pacemaker.service``) is active."""
        state = self.units.get(unit)
        return state is not None and state.active == "active"

    def with_file(self, path: str, text: str | FileContent, *, now: float = 0.0, mode: int = 0o644) -> Machine:
        """Return a copy with text written to a file, creating the directory if it is missing."""
        directory = path.rpartition("/")[0] or "/"
        files = self.files if self.files.is_dir(directory) else self.files.mkdir(directory, now=now, parents=True)
        return replace(self, files=files.write(path, text, now=now, mode=mode))

    def append_to_file(self, path: str, text: str, *, now: float = 0.0) -> Machine:
        """Return a copy with text appended to a file, or the same machine if the directory is missing."""
        if path not in self.files.entries and not self.files.is_dir(path.rpartition("/")[0] or "/"):
            return self
        return replace(self, files=self.files.append(path, text, now=now))

    def without_file(self, path: str) -> Machine:
        """Return a copy without a file, or the same machine if the file is missing or cannot be removed."""
        if self.files.find(path, follow=False) is None:
            return self
        try:
            return replace(self, files=self.files.remove(path))
        except OSError:
            return self

    def find_file(self, path: str) -> FileEntry | None:
        """Return the entry at a path, or None."""
        return self.files.find(path)

    def lets_hacluster_run(self, path: str) -> bool:
        """Return whether the user hacluster may execute a script, which its interpreter must also be able to read."""
        entry = self.find_file(path)
        return not self.checks_owners or entry is None or entry.permits(0o5, "hacluster", "haclient")

    def find_process(self, pid: int) -> Process | None:
        """Return the process with that id, or None."""
        return self.processes.by_pid.get(pid)

    def find_interface(self, name: str) -> NetworkInterface | None:
        """Return the interface with that name, or None."""
        return next((interface for interface in self.interfaces if interface.name == name), None)

    @property
    def addresses(self) -> tuple[str, ...]:
        """The addresses of all interfaces that are up, in order, excluding the loopback address."""
        return tuple(
            a.ip
            for interface in self.interfaces
            if interface.up and interface.name != "lo"
            for a in interface.addresses
        )

    def with_interface(self, interface: NetworkInterface) -> Machine:
        """Return a copy with the interface of the same name replaced."""
        return replace(
            self,
            interfaces=tuple(
                interface if existing.name == interface.name else existing for existing in self.interfaces
            ),
        )

    def with_address(self, interface: str, address: InterfaceAddress) -> Machine:
        """Return a copy with an address added to an interface, or raise KeyError if the interface does not exist."""
        old = self.find_interface(interface)
        if old is None:
            raise KeyError(interface)
        return self.with_interface(replace(old, addresses=(*old.addresses, address)))

    def without_address(self, ip: str) -> Machine:
        """Return a copy with an address removed from all interfaces."""
        kept = tuple(
            replace(interface, addresses=tuple(a for a in interface.addresses if a.ip != ip))
            for interface in self.interfaces
        )
        return replace(self, interfaces=kept)
