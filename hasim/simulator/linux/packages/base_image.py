"""Prebuilt machines for the start of a scenario."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from hasim.core.cib import Dialect
from hasim.data import read_rootfs
from hasim.simulator.linux import kernel_parameters
from hasim.simulator.linux.filesystem import FileEntry, FileSystem, FileType
from hasim.simulator.linux.machine import Boot, InterfaceAddress, Machine, NetworkInterface, SELinuxMode, UnitState
from hasim.simulator.linux.network.firewall import OPEN_MARKER, with_boot_rules
from hasim.simulator.linux.os_profile import DEFAULT_PROFILE, OsProfile
from hasim.simulator.linux.packages import manager
from hasim.simulator.linux.packages.catalog import (
    CLUSTER_PACKAGES,
    PCS,
    REPOSITORY_PACKAGE,
    SBD,
    get_catalog,
    get_repository_rpm,
)
from hasim.simulator.linux.packages.distributions import get_package_name, list_entries
from hasim.simulator.linux.packages.manager import Package
from hasim.simulator.linux.packages.stock_files import add_host_files, add_stock_files
from hasim.simulator.linux.power import with_kernel
from hasim.simulator.linux.process import Process
from hasim.simulator.linux.services.unitfile import list_boot_units
from hasim.simulator.linux.storage.disks import DISKS, PARTITIONS
from hasim.util.caching import cache_by_value

SECOND_INTERFACE = "ens34"
_BOOT_TIME_MS = -3_600_000
_LINKS = {"/bin": "usr/bin", "/sbin": "usr/sbin", "/lib": "usr/lib", "/lib64": "usr/lib64", "/var/run": "../run"}
_STOCK_EQUIVALENTS = {REPOSITORY_PACKAGE: (), "pacemaker-all": ("pacemaker", "crmsh", "cluster-glue")}
"""The replacements for lesson-only packages on servers that have an OS profile."""
_DEVICES = ("/dev/null", "/dev/zero", "/dev/tty", "/dev/console", "/dev/urandom", "/dev/random", "/proc/sysrq-trigger")


def create_bare_server(
    name: str,
    address: str,
    dialect: Dialect,
    *,
    hosts: Mapping[str, str],
    os: OsProfile = DEFAULT_PROFILE,
    gateway: str = "192.168.0.1",
    interface: str = "ens33",
    prefix: int = 24,
    second: str = "",
    second_interface: str = SECOND_INTERFACE,
    second_prefix: int | None = None,
    now: float = 0.0,
) -> Machine:
    """Return a booted server without cluster software.

    Without an OS profile, Apache is installed, firewalld is stopped, SELinux is disabled, and the RPM file of the
    cluster's repository is in /root. With a profile, Apache is not installed, and Enterprise Linux has firewalld
    running and SELinux enforcing.

    ``second`` is the server's address in the optional second network. ``hosts`` maps all machine names to their
    addresses for /etc/hosts. ``now`` (epoch seconds) is the modification time of the files.
    """
    system = _build_base_system(dialect, os, now)
    known = "127.0.0.1   localhost\n" + "".join(
        f"{ip} {host} {host.partition('.')[0]}\n" if "." in host else f"{ip} {host}\n" for host, ip in hosts.items()
    )
    files = system.files.write("/etc/hostname", f"{name}\n", now=now).write("/etc/hosts", known, now=now)
    interfaces = _build_interfaces(name, address, interface, prefix)
    if second:
        interfaces = (*interfaces, _build_interfaces(name, second, second_interface, second_prefix or prefix)[1])
    machine = replace(system, name=name, files=files, gateway=gateway, interfaces=interfaces)
    return boot_machine(add_host_files(machine, now) if os.is_stock else machine)


@cache_by_value(8)
def _build_base_system(dialect: Dialect, os: OsProfile, now: float) -> Machine:
    """Build the base system shared by all servers of a dialect. The result is cached because installation is slow."""
    selinux = SELinuxMode.ENFORCING if os.is_stock and os.family == "rhel" else SELinuxMode.DISABLED
    machine = Machine("", dialect, os=os, files=_build_skeleton(os, selinux, now), selinux=selinux)
    optional = _list_optional_packages(dialect)
    for package in get_catalog(dialect, os):
        if package.repository == "base" and package.name not in optional:
            machine = manager.add_package(machine, package, now)
    if os.is_stock and os.family == "rhel":
        note = "firewalld lets everything through until you start it by hand or change its configuration.\n"
        machine = machine.with_file(OPEN_MARKER, note, now=now)
    if os.is_stock:
        return add_stock_files(machine.with_file(os.syslog, "", now=now), now)
    rpm_name, rpm_text = get_repository_rpm(dialect)
    return machine.with_file(f"/root/{rpm_name}", rpm_text, now=now)


def _list_optional_packages(dialect: Dialect) -> set[str]:
    """Return the distribution's cluster packages, which are not installed initially."""
    ours = {package.name for package in get_catalog(dialect, DEFAULT_PROFILE) if package.repository == "pacemaker"}
    return ours | {PCS, SBD}


def _build_skeleton(os: OsProfile, selinux: SELinuxMode, now: float) -> FileSystem:
    files = FileSystem()
    for path in list_entries(os, "directories"):
        files = files.mkdir(path, now=now, parents=True)
    if os.family == "debian":  # The simulated daemons read their settings from /etc/sysconfig.
        files = files.link("/etc/sysconfig", "default", now=now)
    files = files.chmod("/root", 0o550).chmod("/tmp", 0o1777)
    for path, target in _LINKS.items():
        files = files.link(path, target, now=now)
    for path in _DEVICES:
        files = files.put(path, FileEntry(FileType.DEVICE, mode=0o666, mtime=now))
    for path in (*DISKS, *PARTITIONS):
        files = files.put(path, FileEntry(FileType.DEVICE, mode=0o660, group="disk", mtime=now))
    texts = {
        "/etc/hostname": "",
        "/etc/hosts": "",
        "/etc/passwd": read_rootfs("/etc/passwd"),
        "/etc/group": read_rootfs("/etc/group"),
        "/etc/localtime": "",
        "/etc/profile": "# system-wide environment\n",
        "/root/.bash_profile": ". ~/.bashrc\n",
        kernel_parameters.CONF: "# Kernel parameters; see also /etc/sysctl.d\n",
        "/root/.bashrc": "# aliases and functions\n",
    }
    if os.family == "rhel":
        texts["/etc/selinux/config"] = read_rootfs("/etc/selinux/config", mode=selinux.lower())
        files = files.link("/etc/sysconfig/selinux", "../selinux/config", now=now)
    for path, text in texts.items():
        files = files.write(path, text, now=now)
    for name, value in kernel_parameters.DEFAULTS.items():
        path = kernel_parameters.get_path(name)
        files = files.mkdir(path.rpartition("/")[0], parents=True).write(path, value + "\n")
    return files


def _build_interfaces(name: str, address: str, interface: str, prefix: int) -> tuple[NetworkInterface, ...]:
    numbers = [int(part) for part in address.split(".")]
    mac = "52:54:" + ":".join(f"{number:02x}" for number in numbers)
    broadcast = ".".join(map(str, _broadcast(numbers, prefix)))
    loopback = NetworkInterface(
        "lo", "00:00:00:00:00:00", (InterfaceAddress("127.0.0.1", 8, label="lo", permanent=True),)
    )
    own = InterfaceAddress(address, prefix, broadcast, interface, permanent=True)
    return loopback, NetworkInterface(interface, mac, (own,))


def _broadcast(numbers: Sequence[int], prefix: int) -> list[int]:
    value = int.from_bytes(bytes(numbers), "big") | ((1 << (32 - prefix)) - 1)
    return list(value.to_bytes(4, "big"))


def boot_machine(machine: Machine) -> Machine:
    """Return the machine as it is an hour after boot, without simulating the boot."""
    machine = replace(with_kernel(machine), boots=(Boot(_BOOT_TIME_MS),))
    for name in list_boot_units(machine.files):
        unit = machine.loaded[name]
        words = unit.get_commands("ExecStart")[0].words
        stem = words[0].rpartition("/")[2]
        process = Process(machine.processes.next_pid, 1, stem, " ".join(words), started=_BOOT_TIME_MS, unit=name)
        machine = replace(
            machine,
            processes=machine.processes.add(process),
            units={**machine.units, name: UnitState("active", "running", process.pid, since=_BOOT_TIME_MS)},
        )
    return with_boot_rules(machine)


def install(
    machine: Machine, names: Sequence[str] = (REPOSITORY_PACKAGE, *CLUSTER_PACKAGES, PCS, SBD), now: float = 0.0
) -> Machine:
    """Return a copy with the named packages installed. The default is the software in the cluster's repository.

    pcs and sbd are installed from the distribution, because the cluster's repository does not have them.
    """
    everything = get_catalog(machine.dialect, machine.os)
    if machine.os.is_stock:
        members = (member for name in names for member in _STOCK_EQUIVALENTS.get(name, (name,)))
        return manager.install(machine, everything, [get_package_name(machine.os, name) for name in members], now)
    for name in names:
        if name == REPOSITORY_PACKAGE:
            machine = manager.add_package(_without_distribution(machine), _find(everything, name), now)
        elif name in (PCS, SBD):
            machine = manager.add_package(machine, _find(everything, name), now)
        else:
            machine = manager.install(machine, everything, [name], now)
    return machine


def _find(everything: Sequence[Package], name: str) -> Package:
    return next(package for package in everything if package.name == name)


def _without_distribution(machine: Machine) -> Machine:
    """Return a copy with the cluster packages excluded from the distribution's repositories."""
    path = f"{manager.REPOS}/CentOS-Base.repo"
    text = machine.files.read(path)
    line = "exclude=pacemaker* corosync* resource-agents* crmsh* cluster-glue* libqb* fence-agents* pcs*"
    for section in ("[base]", "[updates]"):
        text = text.replace(f"{section}\n", f"{section}\n{line}\n")
    return machine.with_file(path, text)
