"""A machine's power: switching it off and on, booting with its enabled units, and shutting down in order."""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.linux.fast_replace import replace
from hasim.linux.filesystem import File, FileSystem, Kind
from hasim.linux.kernel_modules import modules_at_boot, with_modules
from hasim.linux.log import syslog
from hasim.linux.machine import LoginShell, Machine, Power, SELinux
from hasim.linux.mutable_world import on
from hasim.linux.process import Process, ProcessTable
from hasim.linux.services import systemd
from hasim.linux.services.unitfile import wanted_at_boot

if TYPE_CHECKING:
    from hasim.linux.mutable_world import Stage
    from hasim.linux.world import Event

BOOT_MS = 25_000
"""The time from power-on until the enabled units are started."""
FIRST_PID = 1


def power_off(stage: Stage, node: str) -> None:
    """Cut the power: processes, added addresses and everything in memory are gone. Announces "machine-off"."""
    machine = stage.machines[node]
    if machine.power is Power.OFF:
        return
    for state in machine.units.values():
        if state.timer:
            stage.cancel(state.timer)
    for event in stage.pending("boot"):
        if event.node == node:
            stage.cancel(event.number)
    stage.machines[node] = without_power(machine)
    stage.tell("machine-off", node)


def without_power(machine: Machine) -> Machine:
    """The machine as it is after being switched off: only what is on its disk is kept."""
    history = machine.shell.history
    return replace(
        machine,
        power=Power.OFF,
        processes=ProcessTable(),
        units={},
        jobs={},
        loaded={},
        interfaces=tuple(one.as_at_boot() for one in machine.interfaces),
        modules=frozenset(),
        files=_fresh_run(machine.files, machine.tmpfiles),
        shell=LoginShell(history=history),
    )


def _fresh_run(files: FileSystem, directories: tuple[str, ...]) -> FileSystem:
    """The files with an emptied /run, which is in memory, except for the directories that packages need there."""
    if not files.is_dir("/run"):
        return files
    files = files.remove_tree("/run").put("/run", File(Kind.DIRECTORY, mode=0o755))
    for directory in directories:
        files = files.mkdir(directory, parents=True)
    return files


def power_on(stage: Stage, node: str, boot: int = BOOT_MS) -> None:
    """Switch the machine on: it boots, and after ``boot`` ms its enabled units are started. A broken one stays off."""
    machine = stage.machines[node]
    if machine.power is Power.OFF and not machine.broken:
        stage.machines[node] = replace(machine, power=Power.BOOTING)
        stage.after(boot, "boot", node)


def power_reset(stage: Stage, node: str) -> None:
    """Switch the machine off and on again at once, as the reset button, a kernel panic or a watchdog does."""
    power_off(stage, node)
    power_on(stage, node)


def with_kernel(machine: Machine) -> Machine:
    """The machine just after its kernel has booted: it has process 1, which has read the unit files."""
    first = Process(FIRST_PID, 0, "systemd", "/usr/lib/systemd/systemd --switched-root --system --deserialize 22")
    return systemd.reloaded(replace(machine, power=Power.ON, processes=ProcessTable({1: first})))


@on("boot")
def _boot(stage: Stage, event: Event) -> None:
    machine = with_kernel(stage.machines[event.node])
    machine = with_modules(machine, modules_at_boot(machine.files), stage.now)
    selinux = _configured_selinux(machine)
    stage.machines[event.node] = replace(machine, booted=stage.time, selinux=selinux)
    syslog(stage, event.node, "systemd", "Startup finished.", 1)
    stage.tell("machine-booted", event.node)
    stage.tell("network-changed", event.node)
    systemd.start_all(stage, event.node, wanted_at_boot(stage.machines[event.node].files))


def _configured_selinux(machine: Machine) -> SELinux:
    path = "/etc/selinux/config"
    text = machine.files.read(path) if machine.files.is_file(path) else ""
    for line in text.splitlines():
        key, _, value = line.partition("=")
        if key.strip() == "SELINUX" and value.strip().capitalize() in tuple(SELinux):
            return SELinux(value.strip().capitalize())
    return machine.selinux


def shut_down(stage: Stage, node: str, *, again: bool) -> None:
    """Shut down as ``poweroff`` or, with ``again``, as ``reboot``: stop all units in order, then cut the power."""
    active = [name for name, state in stage.machines[node].units.items() if state.active == "active"]
    systemd.stop_all(stage, node, active)
    stage.after(0, "shutdown", node, again=again)


@on("shutdown")
def _shutdown(stage: Stage, event: Event) -> None:
    """Cut the power when no stop job is left; until then, check again every 100 ms."""
    if systemd.busy(stage, event.node):
        stage.after(100, "shutdown", event.node, **event.data)
    elif stage.machines[event.node].on:
        power_off(stage, event.node)
        if event.data["again"]:
            power_on(stage, event.node)
