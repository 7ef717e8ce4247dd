"""The settings of sbd, and what a running sbd holds in memory."""

from __future__ import annotations

import itertools
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from hasim.cib.duration import parse_duration
from hasim.cib.values import parse_boolean
from hasim.linux.fast_replace import replace
from hasim.linux.filesystem import FileSystem
from hasim.linux.kernel_modules import WATCHDOG
from hasim.pacemaker.sbd.disk import SbdTimeouts

if TYPE_CHECKING:
    from hasim.pacemaker.world import World

PATH = "/etc/sysconfig/sbd"
NONE = "/dev/null"
"""The value of SBD_WATCHDOG_DEV for no watchdog."""
DEFAULT_WATCHDOG = 5
USUAL = SbdTimeouts()


@dataclass(frozen=True, slots=True)
class SbdSettings:
    """What /etc/sysconfig/sbd and the command line say.

    ``timeout`` is that of the watchdog in seconds, used without a disk. ``delay`` is the pause after the start in ms;
    None stands for "yes", which is as long as a message needs. ``clean`` is SBD_STARTMODE=clean. ``name`` is the name
    of the node's slot, "" for the host name.
    """

    devices: tuple[str, ...] = ()
    pacemaker: bool = True
    clean: bool = False
    delay: int | None = 0
    watchdog: str = WATCHDOG
    timeout: int = DEFAULT_WATCHDOG
    name: str = ""


def parse_devices(text: str) -> tuple[str, ...]:
    """The paths in SBD_DEVICE, which are separated by semicolons."""
    return tuple(one.strip() for one in text.split(";") if one.strip())


def read_settings(environment: Mapping[str, str], words: Sequence[str] = ()) -> SbdSettings:
    """The settings from the environment of the service and the words of its command line, which count more."""
    pause = environment.get("SBD_DELAY_START", "").strip()
    asked = parse_boolean(pause)
    settings = SbdSettings(
        devices=parse_devices(environment.get("SBD_DEVICE", "")),
        pacemaker=parse_boolean(environment.get("SBD_PACEMAKER") or "yes") is not False,
        clean=environment.get("SBD_STARTMODE", "").strip() == "clean",
        delay=None if asked else 0 if asked is False else parse_duration(pause),
        watchdog=environment.get("SBD_WATCHDOG_DEV", "").strip() or WATCHDOG,
        timeout=parse_duration(environment.get("SBD_WATCHDOG_TIMEOUT")) // 1000 or DEFAULT_WATCHDOG,
    )
    pairs = list(itertools.pairwise(words))
    given = tuple(value for name, value in pairs if name == "-d")
    names = [value for name, value in pairs if name == "-n"]
    dogs = [value for name, value in pairs if name == "-w"]
    return replace(
        settings,
        devices=given or settings.devices,
        name=names[-1] if names else "",
        watchdog=dogs[-1] if dogs else settings.watchdog,
    )


def read_sysconfig(files: FileSystem) -> dict[str, str]:
    """The variables in /etc/sysconfig/sbd; {} without the file."""
    lines = files.read(PATH).splitlines() if files.is_file(PATH) else []
    pairs = (line.partition("=") for line in lines if "=" in line and not line.lstrip().startswith("#"))
    return {name.strip(): value.strip().strip("\"'") for name, _, value in pairs}


@dataclass(frozen=True, slots=True)
class SbdDaemon:
    """A running sbd.

    Its watchers, one for each disk, one for Pacemaker and one for Corosync, report to it: ``seen`` has the time (ms)
    of the last good report of each. ``fed`` is the time at which it last fed the watchdog, ``armed`` says that it has
    opened it, which ends its start. ``appeared`` says that the cluster has been complete since Pacemaker's start,
    ``together`` that both nodes of a cluster of two were there, ``quorate`` that there was quorum.

    ``look`` is the number of its next look's event, ``asleep`` says that nothing has changed since the last one.
    ``reset`` is the number of the event with which the watchdog resets the machine, 0 while it is fed.
    ``outvoted`` says that it reads too few disks, so that only a healthy Pacemaker keeps the node alive.
    """

    pid: int
    settings: SbdSettings
    began: int
    times: SbdTimeouts = USUAL
    seen: Mapping[str, int] = field(default_factory=dict)
    fed: int = 0
    armed: bool = False
    appeared: bool = False
    together: bool = False
    quorate: bool = False
    look: int = 0
    asleep: bool = False
    reset: int = 0
    outvoted: bool = False

    @property
    def timeout(self) -> int:
        """The watchdog's timeout in ms: that of the disks or, without one, of the settings."""
        return 1000 * (self.times.watchdog if self.settings.devices else self.settings.timeout)


def list_sbd_storage(world: World) -> dict[str, str]:
    """The shared disks that the nodes are configured to use for SBD, and the address of the storage of each."""
    texts = (read_sysconfig(machine.files).get("SBD_DEVICE", "") for machine in world.machines.values())
    paths = sorted({path for text in texts for path in parse_devices(text)})
    return {path: world.disks[path].storage for path in paths if path in world.disks}
