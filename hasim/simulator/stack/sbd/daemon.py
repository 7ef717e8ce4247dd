"""The life cycle of the sbd daemon, and the effect of its exit on the machine."""

from contextlib import suppress
from dataclasses import replace
from typing import Any

from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux import mutable_world as linux
from hasim.simulator.linux.events import ProcessEnded, ProcessReady, ProcessTimer
from hasim.simulator.linux.kernel_modules import has_watchdog
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.process import TERM, finish, spawn
from hasim.simulator.linux.services.exec_lines import LaunchRequest, LaunchResult, daemon
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.daemon_state import update_stack
from hasim.simulator.stack.sbd.disk import CLEAR, EXIT, MessageSlot, SbdDisk, SbdTimeouts, find_initialized_disk, write
from hasim.simulator.stack.sbd.state import NO_WATCHDOG, SbdDaemon, SbdSettings, read_settings
from hasim.simulator.stack.status.records import KillRecord
from hasim.simulator.stack.world import Simulation

STARTUP_MS = 50
DISK_RETRY_MS, DISK_WAIT_TIMEOUT_MS = 1000, 120_000
"""The retry interval and the timeout for reading a disk at startup, in milliseconds."""
PID_FILE = "/run/sbd.pid"
NO_SYNC = (
    "Set SBD_PACEMAKER=yes to allow resource startup syncing. Otherwise explicitly set SBD_SYNC_RESOURCE_STARTUP=no if "
    "to intentionally disable."
)
FENCED_BEFORE = "Found fencing message - aborting start-up. Manual intervention required!"


def log(sim: Simulation, node: str, text: str, severity: str = "notice", watcher: str = "") -> None:
    """Write a log message from sbd or one of its watchers."""
    sbd = sim.stacks[node].sbd
    head = f"{watcher:>10}: " if watcher else ""
    syslog(sim, node, "sbd", f"{head}{severity:>8}: {text}", sbd.pid if sbd else 0)


def set_sbd(sim: Simulation, node: str, **changes: Any) -> SbdDaemon:
    """Update the given fields of a node's sbd state and return the new state."""
    old = sim.stacks[node].sbd
    assert old is not None, f"no sbd on {node}"
    new = replace(old, **changes)
    update_stack(sim, node, sbd=new)
    return new


def get_active_sbd(sim: Simulation, event: ScheduledEvent[ProcessTimer]) -> SbdDaemon | None:
    """Return the sbd daemon that an event belongs to, or None if it has exited."""
    sbd = sim.stacks[event.node].sbd
    return sbd if sbd is not None and sbd.pid == event.data.pid else None


@daemon("/usr/sbin/sbd")
def launch(sim: linux.MutableWorld, node: str, request: LaunchRequest) -> LaunchResult:
    """Start sbd as the main process of its service. It is ready once it has opened the watchdog."""
    assert isinstance(sim, Simulation)
    pid = spawn(sim, node, "sbd", "sbd: inquisitor", unit=request.unit.name)
    settings = read_settings(request.environment, request.words)
    update_stack(sim, node, sbd=SbdDaemon(pid, settings, sim.time, fed=sim.time))
    with suppress(OSError):
        sim.machines[node] = sim.machines[node].with_file(PID_FILE, f"{pid:>10}\n", now=sim.now)
    sim.schedule(STARTUP_MS, events.SbdStartDue(pid), node)
    return LaunchResult(pid, ready=False)


def exit_with_error(sim: Simulation, node: str, reason: str, severity: str = "error") -> None:
    """Terminate sbd after a startup error."""
    log(sim, node, reason, severity)
    sbd = sim.stacks[node].sbd
    assert sbd is not None
    finish(sim, node, sbd.pid, 1)


@on(events.SbdStartDue)
def start(sim: Simulation, event: ScheduledEvent[events.SbdStartDue]) -> None:
    """Wait for the first readable disk and then for SBD_DELAY_START. That disk's timeouts apply to all disks."""
    node, sbd = event.node, get_active_sbd(sim, event)
    if sbd is None:
        return
    settings = sbd.settings
    if not settings.pacemaker and not sim.dialect.uses_legacy_daemon_names:
        exit_with_error(sim, node, NO_SYNC)
        return
    disks = [disk for path in settings.devices if (disk := find_initialized_disk(sim, node, path)) is not None]
    if settings.devices and not disks:
        if sim.time - sbd.began >= DISK_WAIT_TIMEOUT_MS:
            exit_with_error(
                sim, node, f"No devices were available at start-up within {DISK_WAIT_TIMEOUT_MS // 1000} seconds."
            )
        else:
            sim.schedule(DISK_RETRY_MS, events.SbdStartDue(sbd.pid), node)
        return
    times = disks[0].times if disks else SbdTimeouts(watchdog=settings.timeout, msgwait=2 * settings.timeout)
    set_sbd(sim, node, times=times)
    delay_ms = 1000 * times.msgwait if settings.delay is None else settings.delay  # None means "yes".
    sim.schedule(delay_ms, events.SbdSlotAllocationDue(sbd.pid), node)


@on(events.SbdSlotAllocationDue)
def allocate_slots(sim: Simulation, event: ScheduledEvent[events.SbdSlotAllocationDue]) -> None:
    """Allocate or clear the node's slot on each disk. With SBD_STARTMODE=clean, fail if a message remains."""
    node, sbd = event.node, get_active_sbd(sim, event)
    if sbd is None:
        return
    name = get_slot_name(node, sbd.settings)
    disks = {
        path: disk for path in sbd.settings.devices if (disk := find_usable_disk(sim, node, sbd, path)) is not None
    }
    slots = {path: disk.slot(name) for path, disk in disks.items()}
    messages = (slot.message for slot in slots.values() if slot is not None)
    if sbd.settings.clean and any(message not in (CLEAR, EXIT) for message in messages):
        exit_with_error(sim, node, FENCED_BEFORE, "warning")
        return
    for path, disk in disks.items():
        write(sim, node, path, disk.with_slot(MessageSlot(name)))
    has_new_slot = None in slots.values()
    delay_ms = 1000 * sbd.times.allocate if has_new_slot else 0
    timer = sim.schedule(delay_ms, events.SbdPollDue(sbd.pid), node)
    set_sbd(sim, node, poll_event=timer, fed=sim.time + delay_ms)


def get_slot_name(node: str, settings: SbdSettings) -> str:
    """Return the name of a node's slot."""
    return settings.name or node


def find_usable_disk(sim: Simulation, node: str, sbd: SbdDaemon, path: str) -> SbdDisk | None:
    """Return the disk at a path if it is readable and has the same timeouts as the first disk."""
    disk = find_initialized_disk(sim, node, path)
    return disk if disk is not None and disk.times == sbd.times else None


def arm(sim: Simulation, node: str) -> bool:
    """Open the watchdog to complete startup. Return False if there is no watchdog and sbd has exited."""
    sbd = sim.stacks[node].sbd
    assert sbd is not None
    path = sbd.settings.watchdog
    if path != NO_WATCHDOG and not has_watchdog(sim.machines[node], path):
        log(sim, node, f"Cannot open watchdog device '{path}': No such file or directory (2)", "error")
        exit_with_error(sim, node, "Not enough votes to proceed. Aborting start-up.")
        return False
    # Resume feeding the watchdog that a killed sbd left open. A reset by its orphaned watchers cannot be prevented.
    for event in sim.list_pending(events.SbdWatchdogExpired):
        if event.node == node and not event.data.watchers:
            sim.cancel(event.number)
    log(sim, node, f"Using watchdog device '{path}'" if path != NO_WATCHDOG else "Watchdog disabled.")
    set_sbd(sim, node, armed=True, fed=sim.time)
    sim.emit(ProcessReady(sbd.pid), node)
    return True


@on(ProcessEnded)
def on_exit(sim: Simulation, event: ScheduledEvent[ProcessEnded]) -> None:
    """Let the watchdog reset the machine if sbd died without closing it.

    In diskless mode, systemd may restart sbd in time to feed the watchdog. With disks, the orphaned watchers detect
    the exit of their parent within a second and reset the machine themselves.
    """
    sbd = sim.stacks[event.node].sbd
    if sbd is None or event.data.pid != sbd.pid:
        return
    sim.cancel(sbd.poll_event)
    sim.cancel(sbd.reset)
    update_stack(sim, event.node, sbd=None)
    orderly = event.data.signal in (None, TERM)
    if orderly or not sbd.armed:
        return
    sim.record(KillRecord(sim.time, event.node, f"sbd on {event.node} was killed", process="sbd"))
    fed = sim.time if sbd.dormant else sbd.fed  # The skipped polls of a dormant sbd would have fed the watchdog.
    remaining_ms = 1000 * sbd.times.loop if sbd.settings.devices else max(0, fed + sbd.timeout - sim.time)
    booted = sim.machines[event.node].booted
    has_disks = bool(sbd.settings.devices)
    sim.schedule(remaining_ms, events.SbdWatchdogExpired(booted=booted, why="killed", watchers=has_disks), event.node)


@on(ProcessEnded)
def on_pacemaker_exit(sim: Simulation, event: ScheduledEvent[ProcessEnded]) -> None:
    """Keep feeding the watchdog after Pacemaker shuts down cleanly."""
    sbd = sim.stacks[event.node].sbd
    if sbd is not None and event.data.name == "pacemakerd" and event.data.status == 0:
        set_sbd(sim, event.node, cluster_seen=False, quorate=False, seen={**sbd.seen, "pcmk": NEVER})


NEVER = -(10**12)
"""A sentinel time in milliseconds, meaning that no healthy report has been received."""
