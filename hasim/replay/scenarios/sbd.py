"""SBD setup for the servers of an imported configuration."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, replace

from hasim.core.cib import Cib, Element
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.core.properties import get_flag, read_properties
from hasim.simulator.linux.kernel_modules import AT_BOOT, with_modules
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.services.unitfile import list_enablement_links, read_unit
from hasim.simulator.linux.storage.mount_table import with_device
from hasim.simulator.stack.corosync.conf import DeviceConf
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.stack.sbd.disk import STORAGE_HOSTS, SbdDisk, SbdTimeouts
from hasim.simulator.stack.sbd.state import DEFAULT_WATCHDOG_SECONDS, PATH, parse_devices
from hasim.simulator.stack.sbd.watchdog_checks import read_configured_timeout

SBD_AGENTS = frozenset({"external/sbd", "fence_sbd"})
"""The fence agents that write messages to shared disks."""
DEFAULT_DISK = next(iter(STORAGE_HOSTS))
"""The disk used if a fence device does not specify a disk and relies on /etc/sysconfig/sbd."""
_MAX_DISKS = len(STORAGE_HOSTS)
SBD_VARIABLES = ("SBD_DEVICE", "SBD_WATCHDOG_TIMEOUT", "SBD_PACEMAKER", "SBD_STARTMODE", "SBD_DELAY_START")
"""The variables of /etc/sysconfig/sbd that an imported cluster can set."""


@dataclass(frozen=True, slots=True)
class SbdSetup:
    """An SBD setup: the disks (empty for diskless SBD), the watchdog timeout in seconds, and other variables."""

    disks: tuple[str, ...] = ()
    timeout: int = DEFAULT_WATCHDOG_SECONDS
    variables: tuple[tuple[str, str], ...] = ()

    def needs_tie_breaker(self, nodes: int) -> bool:
        """Return whether Corosync needs ``auto_tie_breaker`` so that one partition survives an even split."""
        return not self.disks and nodes % 2 == 0

    def build_disks(self) -> dict[str, SbdDisk]:
        """Return the initialized disks, each on its own storage host."""
        uuid = "0badcafe-5bd0-4d15-8000-00000000000"
        pairs = zip(self.disks, STORAGE_HOSTS.values(), strict=False)
        return {path: SbdDisk(host, f"{uuid}{number}", SbdTimeouts()) for number, (path, host) in enumerate(pairs)}


def validate_sbd_variables(variables: object) -> dict[str, str]:
    """Return the ``sbd`` option of a session. Raises ValueError unless it maps `SBD_VARIABLES` to plain values."""
    if not isinstance(variables, Mapping) or not all(
        name in SBD_VARIABLES and re.fullmatch(r"[\w/.:;@+=-]*", str(value)) for name, value in variables.items()
    ):
        raise ValueError(f"sbd must map some of {', '.join(SBD_VARIABLES)} to their values, not {variables!r}")
    return {name: str(value) for name, value in variables.items()}


def infer_sbd_setup(
    cib: Cib, variables: Mapping[str, str] | None = None, device: DeviceConf | None = None
) -> SbdSetup | None:
    """Return the SBD setup, or None if the cluster does not use SBD.

    `variables` holds the contents of /etc/sysconfig/sbd. If they are unknown, they are inferred from the
    configuration and the quorum `device`.
    """
    if variables is not None:
        return _read_sbd_setup(variables)
    fence_devices = [primitive for primitive in list_primitives(cib) if primitive.get("class") == "stonith"]
    sbd_devices = [primitive for primitive in fence_devices if primitive.get("type") in SBD_AGENTS]
    if not sbd_devices:
        return _infer_diskless_setup(cib, fence_devices, device)
    paths = []
    for sbd_device in sbd_devices:
        paths += [path for path in _list_disk_paths(sbd_device) if path.startswith("/")]
    disks = tuple(dict.fromkeys(paths)) or (DEFAULT_DISK,)
    return SbdSetup(disks[:_MAX_DISKS])


def _read_sbd_setup(variables: Mapping[str, str]) -> SbdSetup:
    others = dict(variables)
    disks = tuple(path for path in parse_devices(others.pop("SBD_DEVICE", "")) if path.startswith("/"))
    seconds = parse_duration(others.pop("SBD_WATCHDOG_TIMEOUT", "")) // 1000
    return SbdSetup(disks[:_MAX_DISKS], seconds or DEFAULT_WATCHDOG_SECONDS, tuple(others.items()))


def _infer_diskless_setup(cib: Cib, fence_devices: list[Element], device: DeviceConf | None) -> SbdSetup | None:
    """Return a setup without disks if the cluster properties rely on a watchdog.

    `device` is the quorum device. The timeout of sbd is chosen to fit Pacemaker's ``stonith-watchdog-timeout``.
    """
    timeout = read_configured_timeout(cib)
    # sbd ignores a quorum device that is slower than the watchdog.
    device_seconds = 0 if device is None else (device.sync_timeout + 999) // 1000  # Rounded up.
    default = SbdSetup(timeout=max(DEFAULT_WATCHDOG_SECONDS, device_seconds))
    if timeout.startswith("-"):  # A negative value makes Pacemaker derive its timeout from that of sbd.
        return default
    pacemaker_seconds = parse_duration(timeout) // 1000
    if pacemaker_seconds:
        # Aim for half of Pacemaker's timeout, but allow for the quorum device as far as that timeout permits.
        preferred = min(DEFAULT_WATCHDOG_SECONDS, pacemaker_seconds // 2)
        required = min(device_seconds, pacemaker_seconds)
        return SbdSetup(timeout=max(1, preferred, required))
    # Without a timeout, assume SBD only if a watchdog is the sole way to fence.
    options = read_properties(cib)
    needs_watchdog = not fence_devices and get_flag(options, "stonith-enabled")
    return default if needs_watchdog and get_flag(options, "have-watchdog") else None


def _list_disk_paths(device: Element) -> list[str]:
    """Return the disks that the parameters of an SBD fence device name."""
    paths: list[str] = []
    for match in find_pairs(device, "instance_attributes"):
        if match.pair.get("name") in ("sbd_device", "devices"):
            paths += parse_devices(match.value.replace(",", ";"))
    return paths


def enable_sbd(machine: Machine, sbd: SbdSetup, now: float) -> Machine:
    """Add the watchdog and the disks to a machine, and configure and enable sbd."""
    # Load the kernel's software watchdog, now and at each boot.
    machine = machine.with_file(f"{AT_BOOT}/watchdog.conf", "softdog\n", now=now)
    machine = with_modules(machine, machine.modules | {"softdog"}, now)
    for path in sbd.disks:
        machine = with_device(machine.without_file(path), path)  # The path may be the stable name of another disk.

    # Extend /etc/sysconfig/sbd. `set_start_delay` adds SBD_DELAY_START after the first start.
    settings = f'SBD_DEVICE="{";".join(sbd.disks)}"\nSBD_WATCHDOG_TIMEOUT={sbd.timeout}\n'
    settings += "".join(f'{name}="{value}"\n' for name, value in sbd.variables if name != "SBD_DELAY_START")
    machine = machine.with_file(PATH, machine.files.read(PATH) + settings, now=now)

    # Create the links that "systemctl enable sbd" would.
    files = machine.files
    unit = read_unit(files, "sbd.service")
    if unit is None:
        return machine
    for link in list_enablement_links(unit):
        folder, _, _ = link.rpartition("/")
        if not files.is_dir(folder):
            files = files.mkdir(folder, parents=True)
        files = files.link(link, "/usr/lib/systemd/system/sbd.service", now=now)
    return replace(machine, files=files)


def set_start_delay(machine: Machine, sbd: SbdSetup, now: float) -> Machine:
    """Set SBD_DELAY_START on a machine whose sbd is already running, so that only later boots wait."""
    delay = dict(sbd.variables).get("SBD_DELAY_START")
    return machine if delay is None else machine.append_to_file(PATH, f"SBD_DELAY_START={delay}\n", now=now)
