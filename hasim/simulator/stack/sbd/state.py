"""The settings and in-memory state of sbd."""

from __future__ import annotations

import itertools
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from hasim.core.cib.duration import parse_duration
from hasim.core.cib.value_parsing import parse_boolean
from hasim.simulator.linux.filesystem import FileSystem
from hasim.simulator.linux.kernel_modules import WATCHDOG
from hasim.simulator.linux.storage.device_paths import resolve_device
from hasim.simulator.stack.sbd.disk import SbdTimeouts

if TYPE_CHECKING:
    from hasim.simulator.stack.world import World

PATH = "/etc/sysconfig/sbd"
NO_WATCHDOG = "/dev/null"
"""The value of SBD_WATCHDOG_DEV for no watchdog."""
DEFAULT_WATCHDOG_SECONDS = 5
DEFAULT_TIMEOUTS = SbdTimeouts()


@dataclass(frozen=True, slots=True)
class SbdSettings:
    """The settings from /etc/sysconfig/sbd and the command line.

    ``timeout`` is the watchdog timeout in seconds for diskless mode. ``delay`` is the startup delay in ms, or None
    for "yes", which waits for the message delivery time. ``clean`` is true for SBD_STARTMODE=clean. ``name`` is the
    node's slot name, or "" to use the host name.
    """

    devices: tuple[str, ...] = ()
    pacemaker: bool = True
    clean: bool = False
    delay: int | None = 0
    watchdog: str = WATCHDOG
    timeout: int = DEFAULT_WATCHDOG_SECONDS
    name: str = ""


def parse_devices(text: str) -> tuple[str, ...]:
    """Return the paths in SBD_DEVICE, which are separated by semicolons."""
    return tuple(path.strip() for path in text.split(";") if path.strip())


def read_settings(environment: Mapping[str, str], words: Sequence[str] = ()) -> SbdSettings:
    """Return the settings from the service's environment and its command line, which takes precedence."""
    delay_text = environment.get("SBD_DELAY_START", "").strip()
    delay: int | None
    match parse_boolean(delay_text):
        case True:
            delay = None
        case False:
            delay = 0
        case _:
            delay = parse_duration(delay_text)
    settings = SbdSettings(
        devices=parse_devices(environment.get("SBD_DEVICE", "")),
        pacemaker=parse_boolean(environment.get("SBD_PACEMAKER") or "yes") is not False,
        clean=environment.get("SBD_STARTMODE", "").strip() == "clean",
        delay=delay,
        watchdog=environment.get("SBD_WATCHDOG_DEV", "").strip() or WATCHDOG,
        timeout=parse_duration(environment.get("SBD_WATCHDOG_TIMEOUT")) // 1000 or DEFAULT_WATCHDOG_SECONDS,
    )
    pairs = list(itertools.pairwise(words))
    devices = tuple(value for name, value in pairs if name == "-d")
    names = [value for name, value in pairs if name == "-n"]
    watchdogs = [value for name, value in pairs if name == "-w"]
    return replace(
        settings,
        devices=devices or settings.devices,
        name=names[-1] if names else "",
        watchdog=watchdogs[-1] if watchdogs else settings.watchdog,
    )


def read_sysconfig(files: FileSystem) -> dict[str, str]:
    """Return the variables in /etc/sysconfig/sbd, or an empty dictionary if the file does not exist."""
    lines = files.read(PATH).splitlines() if files.is_file(PATH) else []
    pairs = (line.partition("=") for line in lines if "=" in line and not line.lstrip().startswith("#"))
    return {name.strip(): value.strip().strip("\"'") for name, _, value in pairs}


@dataclass(frozen=True, slots=True)
class SbdDaemon:
    """The state of a running sbd daemon.

    There is one watcher per disk, one for Pacemaker, and one for Corosync.

    Attributes
    ----------
    seen : mapping
        The time (ms) of each watcher's last healthy report.
    fed : int
        The time at which the watchdog was last fed.
    armed : bool
        Whether the watchdog is open.
    cluster_seen, both_nodes_seen, quorate : bool
        Whether the cluster stack has been fully up since Pacemaker started, whether both nodes of a two-node cluster
        have been present, and whether the node has had quorum.
    poll_event, reset : int
        The event numbers of the next poll and the watchdog reset. ``reset`` is 0 while the watchdog is being fed.
    dormant : bool
        Whether nothing has changed since the last poll.
    too_few_disks : bool
        Whether so few disks are readable that the node stays up only while Pacemaker is healthy.
    """

    pid: int
    settings: SbdSettings
    began: int
    times: SbdTimeouts = DEFAULT_TIMEOUTS
    seen: Mapping[str, int] = field(default_factory=dict)
    fed: int = 0
    armed: bool = False
    cluster_seen: bool = False
    both_nodes_seen: bool = False
    quorate: bool = False
    poll_event: int = 0
    dormant: bool = False
    reset: int = 0
    too_few_disks: bool = False

    @property
    def timeout(self) -> int:
        """The watchdog timeout in ms, from the disk header or, in diskless mode, from the settings."""
        return 1000 * (self.times.watchdog if self.settings.devices else self.settings.timeout)


def list_sbd_storage(world: World) -> dict[str, str]:
    """Return the storage host address of each shared disk that the nodes are configured to use for SBD."""
    paths = sorted(
        {
            resolve_device(machine, path)
            for machine in world.machines.values()
            for path in parse_devices(read_sysconfig(machine.files).get("SBD_DEVICE", ""))
        }
    )
    return {path: world.disks[path].storage for path in paths if path in world.disks}
