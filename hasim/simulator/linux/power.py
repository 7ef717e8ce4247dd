"""Power control, boot and orderly shutdown of a machine."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from hasim.simulator.engine import on
from hasim.simulator.linux.events import BootCompletionDue, MachineBooted, MachineOff, NetworkChanged, ShutdownCheckDue
from hasim.simulator.linux.filesystem import FileEntry, FileSystem, FileType
from hasim.simulator.linux.kernel_modules import list_boot_modules, with_modules
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.machine import Boot, LoginShell, Machine, PowerState, SELinuxMode
from hasim.simulator.linux.process import Process, ProcessTable
from hasim.simulator.linux.services import systemd
from hasim.simulator.linux.services.unitfile import list_boot_units

if TYPE_CHECKING:
    from hasim.simulator.engine import ScheduledEvent
    from hasim.simulator.linux.mutable_world import MutableWorld

BOOT_MS = 25_000
"""The time from power-on until the enabled units are started."""
FIRST_PID = 1


def power_off(sim: MutableWorld, node: str) -> None:
    """Cut the power, discarding all volatile state, and emit `MachineOff`."""
    machine = sim.machines[node]
    if machine.power is PowerState.OFF:
        return
    for state in machine.units.values():
        if state.timer:
            sim.cancel(state.timer)
        if state.command_timer:
            sim.cancel(state.command_timer)
    for event in sim.list_pending(BootCompletionDue):
        if event.node == node:
            sim.cancel(event.number)
    sim.machines[node] = without_power(machine)
    sim.emit(MachineOff(), node)


def without_power(machine: Machine) -> Machine:
    """Return a powered-off copy of the machine that keeps only its on-disk state."""
    history = machine.shell.history
    return replace(
        machine,
        power=PowerState.OFF,
        processes=ProcessTable(),
        units={},
        jobs={},
        agent_reports={},
        loaded={},
        interfaces=tuple(interface.reset() for interface in machine.interfaces),
        modules=frozenset(),
        chains={},
        files=_reset_run_directory(machine.files, machine.tmpfiles),
        shell=LoginShell(history=history),
    )


def _reset_run_directory(files: FileSystem, directories: tuple[str, ...]) -> FileSystem:
    """Return the file system with /run reset to the directories that packages create at boot."""
    if not files.is_dir("/run"):
        return files
    files = files.remove_tree("/run").put("/run", FileEntry(FileType.DIRECTORY, mode=0o755))
    for directory in directories:
        with suppress(OSError):
            files = files.mkdir(directory, parents=True)
    return files


def power_on(sim: MutableWorld, node: str, boot: int = BOOT_MS) -> None:
    """Power on a machine unless it is broken. Its enabled units start after ``boot`` ms."""
    machine = sim.machines[node]
    if machine.power is PowerState.OFF and not machine.broken:
        sim.machines[node] = replace(machine, power=PowerState.BOOTING)
        sim.schedule(boot, BootCompletionDue(), node)


def power_reset(sim: MutableWorld, node: str) -> None:
    """Power-cycle a machine, as a reset button, kernel panic or watchdog does."""
    power_off(sim, node)
    power_on(sim, node)


def with_kernel(machine: Machine) -> Machine:
    """Return the machine right after kernel boot, with PID 1 running and the unit files loaded."""
    first = Process(FIRST_PID, 0, "systemd", "/usr/lib/systemd/systemd --switched-root --system --deserialize 22")
    return systemd.reload_unit_files(replace(machine, power=PowerState.ON, processes=ProcessTable({1: first})))


@on(BootCompletionDue)
def _boot(sim: MutableWorld, event: ScheduledEvent[BootCompletionDue]) -> None:
    machine = with_kernel(sim.machines[event.node])
    machine = with_modules(machine, list_boot_modules(machine.files), sim.now)
    selinux = _configured_selinux(machine)
    units = tuple(list_boot_units(machine.files))
    boots = (*machine.boots, Boot(sim.time, len(machine.journal), units=units))
    sim.machines[event.node] = replace(machine, boots=boots, selinux=selinux)
    syslog(sim, event.node, "systemd", "Startup finished.", 1)
    sim.emit(MachineBooted(), event.node)
    sim.emit(NetworkChanged(), event.node)
    systemd.start_all(sim, event.node, units)


def _configured_selinux(machine: Machine) -> SELinuxMode:
    path = "/etc/selinux/config"
    text = machine.files.read(path) if machine.files.is_file(path) else ""
    for line in text.splitlines():
        key, _, value = line.partition("=")
        if key.strip() == "SELINUX" and value.strip().capitalize() in tuple(SELinuxMode):
            return SELinuxMode(value.strip().capitalize())
    return machine.selinux


def shut_down(sim: MutableWorld, node: str, *, again: bool) -> None:
    """Stop all units in order and cut the power, as ``poweroff`` does. With ``again``, reboot instead."""
    active = [name for name, state in sim.machines[node].units.items() if state.active == "active"]
    systemd.stop_all(sim, node, active)
    sim.schedule(0, ShutdownCheckDue(again), node)


@on(ShutdownCheckDue)
def _shutdown(sim: MutableWorld, event: ScheduledEvent[ShutdownCheckDue]) -> None:
    """Cut the power when no stop job is left; until then, check again every 100 ms."""
    if systemd.is_busy(sim, event.node):
        sim.schedule(100, event.data, event.node)
    elif sim.machines[event.node].on:
        syslog(sim, event.node, "systemd", "Shutting down.", 1)
        machine = sim.machines[event.node]
        *earlier, current = machine.boots
        sim.machines[event.node] = replace(machine, boots=(*earlier, replace(current, shutdown=sim.time)))
        power_off(sim, event.node)
        if event.data.again:
            power_on(sim, event.node)
