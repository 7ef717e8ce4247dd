"""Kernel modules and the watchdog device that some of them provide."""

from dataclasses import replace
from typing import Final

from hasim.simulator.linux.filesystem import FileEntry, FileSystem, FileType
from hasim.simulator.linux.machine import Machine

KNOWN: Final = frozenset(
    {"softdog", "iTCO_wdt", "i6300esb", "dlm", "gfs2", "drbd", "bonding", "8021q", "dummy", "loop", "nfs"}
)
WATCHDOGS: Final = {"softdog": "Software Watchdog", "iTCO_wdt": "iTCO_wdt", "i6300esb": "i6300ESB timer"}
"""The identity string of each watchdog driver module."""
WATCHDOG: Final = "/dev/watchdog"
AT_BOOT: Final = "/etc/modules-load.d"


def with_modules(machine: Machine, modules: frozenset[str], now: float = 0.0) -> Machine:
    """Return a copy with exactly these modules loaded, including a watchdog device if any module provides it."""
    files = machine.files
    if modules & WATCHDOGS.keys() and not files.exists(WATCHDOG):
        files = files.put(WATCHDOG, FileEntry(FileType.DEVICE, mode=0o600, mtime=now))
    elif not modules & WATCHDOGS.keys() and files.exists(WATCHDOG):
        files = files.remove(WATCHDOG)
    if (modules, files) == (machine.modules, machine.files):
        return machine
    return replace(machine, modules=modules, files=files)


def list_boot_modules(files: FileSystem) -> frozenset[str]:
    """Return the known modules listed in /etc/modules-load.d."""
    if not files.is_dir(AT_BOOT):
        return frozenset()
    paths = [f"{AT_BOOT}/{name}" for name in files.listdir(AT_BOOT) if name.endswith(".conf")]
    texts = [files.read(path) for path in paths if files.is_file(path)]
    return KNOWN & {line.strip().replace("-", "_") for text in texts for line in text.splitlines()}


def has_watchdog(machine: Machine, path: str = WATCHDOG) -> bool:
    """Return whether the path is a watchdog device or a link to that device."""
    try:
        return bool(machine.modules & WATCHDOGS.keys()) and machine.files.resolve(path) == WATCHDOG
    except OSError:  # The directory is missing, or the links form a loop.
        return False
