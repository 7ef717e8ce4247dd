"""SBD on the servers of a user's own configuration, as far as the configuration tells that they have it."""

from __future__ import annotations

from dataclasses import dataclass, replace

from hasim.cib import Cib, Element
from hasim.cib.duration import parse_duration
from hasim.linux.kernel_modules import AT_BOOT, with_modules
from hasim.linux.machine import Machine
from hasim.linux.mount_table import with_device
from hasim.linux.services.unitfile import list_enablement_links, read_unit
from hasim.pacemaker.primitives import list_primitives
from hasim.pacemaker.sbd.disk import STORAGES, SbdDisk, SbdTimeouts
from hasim.pacemaker.sbd.state import DEFAULT_WATCHDOG, PATH, parse_devices
from hasim.pacemaker.sbd.watchdog_checks import read_configured_timeout

SBD_AGENTS = frozenset({"external/sbd", "fence_sbd"})
"""The fence agents that write messages to shared disks."""
DEFAULT_DISK = next(iter(STORAGES))
"""The disk of a device that names none, because its servers have it in /etc/sysconfig/sbd."""


@dataclass(frozen=True, slots=True)
class SbdSetup:
    """The SBD of a cluster: its disks, none without one, and the timeout of the watchdogs in seconds."""

    disks: tuple[str, ...] = ()
    timeout: int = DEFAULT_WATCHDOG

    def needs_tie_breaker(self, nodes: int) -> bool:
        """Whether Corosync needs auto_tie_breaker: without a disk, one half of the nodes must survive a split."""
        return not self.disks and nodes % 2 == 0

    def build_disks(self) -> dict[str, SbdDisk]:
        """The disks, initialised, each in a storage of its own."""
        uuid = "0badcafe-5bd0-4d15-8000-00000000000"
        pairs = zip(self.disks, STORAGES.values(), strict=False)
        return {path: SbdDisk(host, f"{uuid}{number}", SbdTimeouts()) for number, (path, host) in enumerate(pairs)}


def infer_sbd_setup(cib: Cib) -> SbdSetup | None:
    """The SBD that a configuration relies on; None if it does not mention any."""
    devices = [one for one in list_primitives(cib) if one.get("class") == "stonith" and one.get("type") in SBD_AGENTS]
    named = dict.fromkeys(path for one in devices for path in _list_disk_paths(one) if path.startswith("/"))
    if devices:
        return SbdSetup(tuple(named)[: len(STORAGES)] or (DEFAULT_DISK,))
    timeout = read_configured_timeout(cib)
    if timeout.startswith("-"):
        return SbdSetup()
    seconds = parse_duration(timeout) // 1000
    return SbdSetup(timeout=max(1, min(DEFAULT_WATCHDOG, seconds // 2))) if seconds else None


def _list_disk_paths(device: Element) -> list[str]:
    pairs = (pair for block in device.all("instance_attributes") for pair in block.all("nvpair"))
    texts = (pair.get("value") or "" for pair in pairs if pair.get("name") in ("sbd_device", "devices"))
    return [path for text in texts for path in parse_devices(text.replace(",", ";"))]


def enable_sbd(machine: Machine, protection: SbdSetup, now: float) -> Machine:
    """The machine with a watchdog, the disks, and sbd configured and enabled."""
    machine = machine.with_file(f"{AT_BOOT}/watchdog.conf", "softdog\n", now=now)
    machine = with_modules(machine, machine.modules | {"softdog"}, now)
    for path in protection.disks:
        machine = with_device(machine, path)
    settings = f'SBD_DEVICE="{";".join(protection.disks)}"\nSBD_WATCHDOG_TIMEOUT={protection.timeout}\n'
    machine = machine.with_file(PATH, machine.files.read(PATH) + settings, now=now)
    files = machine.files
    unit = read_unit(files, "sbd.service")
    for link in list_enablement_links(unit) if unit is not None else ():
        folder = link.rpartition("/")[0]
        files = files if files.is_dir(folder) else files.mkdir(folder, parents=True)
        files = files.link(link, "/usr/lib/systemd/system/sbd.service", now=now)
    return replace(machine, files=files)
