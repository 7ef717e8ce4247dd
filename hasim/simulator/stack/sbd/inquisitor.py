"""The main loop of sbd, which polls the disks and the cluster once a second and feeds the watchdog.

Polling is dormant until the machine, the network, a disk or the membership changes. The decision to feed the
watchdog follows `inquisitor_child` in `src/sbd-inquisitor.c`.

Health checks follow `src/sbd-pacemaker.c` and `src/sbd-cluster.c`. A healthy report is valid for a few seconds, an
unhealthy report invalidates it, and nothing is reported in a transient state.
"""

from enum import Enum, auto
from typing import Final

from hasim.i18n import translate
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.power import power_off, power_reset
from hasim.simulator.linux.process import finish, spawn
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.backlog import is_frozen
from hasim.simulator.stack.daemons.controller import get_cluster_option
from hasim.simulator.stack.sbd.daemon import NEVER, arm, find_usable_disk, get_active_sbd, get_slot_name, log, set_sbd
from hasim.simulator.stack.sbd.disk import CLEAR, EXIT, FENCING_MESSAGES, OFF, TEST, MessageSlot, write
from hasim.simulator.stack.sbd.state import SbdDaemon
from hasim.simulator.stack.status.cluster_status import ClusterStatus, read_cib_status
from hasim.simulator.stack.status.records import PanicRecord, WatchdogRecord
from hasim.simulator.stack.world import Simulation

PACEMAKER, CLUSTER = "pcmk", "cluster"
"""The names of the Pacemaker and Corosync watchers. Disk watchers are named after their device paths."""
SELF_FENCING_POLICIES: Final = frozenset({"suicide", "fence"})
"""The no-quorum-policy values that require a node without quorum to be reset immediately."""


class HealthStatus(Enum):
    """A watcher's report: healthy, unhealthy, or no report."""

    GOOD = auto()
    SILENT = auto()
    BAD = auto()


def check_pacemaker(sim: Simulation, node: str, sbd: SbdDaemon) -> tuple[HealthStatus, bool]:
    """Return the health of Pacemaker, and whether the node has quorum according to its CIB."""
    stack = sim.stacks[node]
    if stack.launcher is None or stack.cib is None:
        return HealthStatus.SILENT, False
    status = read_cib_status(stack.cib, int(sim.now), sim.timezone)
    if status.dc is None:
        return HealthStatus.SILENT, False
    return _assess_status(sim, node, sbd, status), status.quorate


def _assess_status(sim: Simulation, node: str, sbd: SbdDaemon, status: ClusterStatus) -> HealthStatus:
    """Return the report of the Pacemaker watcher, from the node's state and the quorum in its CIB."""
    state = status.nodes.get(node, "offline")
    if state == "pending":
        return HealthStatus.SILENT
    if state in ("offline", "unclean"):
        return HealthStatus.BAD
    if status.quorate:
        return HealthStatus.GOOD
    if sbd.settings.devices:  # Pacemaker can make up for lost disks only while it has quorum.
        return HealthStatus.BAD
    if not sbd.quorate:  # The node has not had quorum since startup, so it cannot be running resources.
        return HealthStatus.GOOD
    policy = get_cluster_option(sim, node, "no-quorum-policy")
    return HealthStatus.BAD if policy in SELF_FENCING_POLICIES else HealthStatus.SILENT


def check_corosync(sim: Simulation, node: str, sbd: SbdDaemon) -> HealthStatus:
    """Return the health of Corosync.

    With two_node, a single node retains quorum, so sbd ignores quorum once it has seen both nodes. It also ignores a
    quorum device that may take longer to decide than the watchdog timeout.
    """
    corosync = sim.stacks[node].corosync
    if corosync is None or not corosync.has_ring:
        return HealthStatus.BAD
    if is_frozen(sim, node, "corosync"):  # The watcher's query blocks.
        return HealthStatus.SILENT
    if corosync.conf.two_node and sbd.both_nodes_seen and len(list_protected_nodes(sim, node)) == 1:
        return HealthStatus.BAD
    device = corosync.conf.device
    is_device_too_slow = device is not None and device.sync_timeout > sbd.timeout
    return HealthStatus.BAD if is_device_too_slow and not sim.dialect.uses_legacy_daemon_names else HealthStatus.GOOD


def list_protected_nodes(sim: Simulation, node: str) -> list[str]:
    """Return the members of the node's partition on which sbd runs."""
    corosync = sim.stacks[node].corosync
    return [name for name in corosync.members if sim.stacks[name].sbd is not None] if corosync else []


POLL_INTERVAL_MS = 1000
"""Polling interval in ms."""
REPORT_VALIDITY_MS = 4000
"""How long a healthy report is valid, in milliseconds: the disk read timeout plus one polling interval."""


@on(events.SbdPollDue)
def poll(sim: Simulation, event: ScheduledEvent[events.SbdPollDue]) -> None:
    """Process messages, poll the watchers, and feed the watchdog if enough of them report good health."""
    node, sbd = event.node, get_active_sbd(sim, event)
    if sbd is None or sbd.poll_event != event.number:
        return
    if sbd.dormant and not sbd.reset:  # Nothing changed while dormant, so the watchdog was fed at the last interval.
        sbd = set_sbd(sim, node, fed=max(sbd.fed, sim.time - POLL_INTERVAL_MS))
    if _is_frozen(sim, node, sbd):
        if sbd.armed and not sbd.reset:
            _stop_feeding(sim, node, sbd, "killed")
        _schedule_poll(sim, node, steady=True)
        return
    has_exited = _process_messages(sim, node, sbd)
    if not has_exited:
        _check_health(sim, node, sbd)


def _check_health(sim: Simulation, node: str, sbd: SbdDaemon) -> None:
    """Poll the watchers, feed the watchdog or stop doing so, and schedule the next poll."""
    sbd, reports = _poll_watchers(sim, node, sbd)
    healthy = {name for name, time in sbd.seen.items() if sim.time - time < REPORT_VALIDITY_MS}
    sbd = set_sbd(sim, node, seen={name: time if name in healthy else NEVER for name, time in sbd.seen.items()})
    feeding = _should_feed(sbd, healthy)
    should_arm = feeding and not sbd.armed and _can_arm(sbd, healthy)
    if should_arm and not arm(sim, node):
        return  # There is no watchdog, so sbd has exited.
    if PACEMAKER in healthy and CLUSTER in healthy:
        set_sbd(sim, node, cluster_seen=True)
    if feeding:
        _feed(sim, node, sbd, too_few_disks=bool(sbd.settings.devices) and not _has_enough_disks(sbd, healthy))
    elif sbd.armed and not sbd.reset:  # No reset is scheduled yet.
        text = f"Latency: No liveness for {POLL_INTERVAL_MS // 1000}s (healthy servants: {len(healthy)})"
        log(sim, node, text, "warning")
        _stop_feeding(sim, node, sbd, _find_reset_reason(sim, node, sbd, healthy))
    _start_watchers(sim, node, sbd)
    # The last report of a silent watcher is about to expire, so the next polls must not be skipped.
    is_steady = all(report is HealthStatus.GOOD or name not in healthy for name, report in reports.items())
    _schedule_poll(sim, node, is_steady)


def _is_frozen(sim: Simulation, node: str, sbd: SbdDaemon) -> bool:
    """Return whether the process was stopped by a signal."""
    process = sim.machines[node].find_process(sbd.pid)
    return process is not None and process.stopped


def _poll_watchers(sim: Simulation, node: str, sbd: SbdDaemon) -> tuple[SbdDaemon, dict[str, HealthStatus]]:
    """Poll the watchers, and return the updated sbd state and their current reports."""
    reports = {
        path: HealthStatus.GOOD if find_usable_disk(sim, node, sbd, path) else HealthStatus.BAD
        for path in sbd.settings.devices
    }
    has_had_quorum = sbd.quorate
    if sbd.settings.pacemaker:
        reports[PACEMAKER], now_quorate = check_pacemaker(sim, node, sbd)
        reports[CLUSTER] = check_corosync(sim, node, sbd)
        has_had_quorum = has_had_quorum or (now_quorate and reports[PACEMAKER] is HealthStatus.GOOD)
    seen = {}
    for name, report in reports.items():
        last_healthy = sbd.seen.get(name, NEVER)
        if report is HealthStatus.GOOD:
            last_healthy = sim.time
        elif report is HealthStatus.BAD:
            last_healthy = NEVER
        elif sbd.dormant and last_healthy > NEVER:  # The skipped polls would have renewed the report.
            last_healthy = max(last_healthy, sim.time - POLL_INTERVAL_MS)
        seen[name] = last_healthy
    both_nodes_seen = sbd.both_nodes_seen or len(list_protected_nodes(sim, node)) > 1
    return set_sbd(sim, node, seen=seen, quorate=has_had_quorum, both_nodes_seen=both_nodes_seen), reports


def _should_feed(sbd: SbdDaemon, healthy: set[str]) -> bool:
    """Return whether sbd should feed the watchdog.

    With disks, enough of them must be readable (one of one, one of two, or two of three), or else Pacemaker must be
    healthy. In diskless mode, Pacemaker and Corosync must both stay healthy once they have become healthy.
    """
    if PACEMAKER in healthy and CLUSTER in healthy:
        return True
    if sbd.settings.devices:
        return _has_enough_disks(sbd, healthy)
    is_starting = not sbd.cluster_seen
    return is_starting and (PACEMAKER in healthy or CLUSTER in healthy or not sbd.armed)


def _has_enough_disks(sbd: SbdDaemon, healthy: set[str]) -> bool:
    """Return whether a majority of the disks is readable, or one disk if there are at most two."""
    disks = sbd.settings.devices
    good = sum(path in healthy for path in disks)
    return good > len(disks) // 2 if len(disks) > 2 else good > 0


def _can_arm(sbd: SbdDaemon, healthy: set[str]) -> bool:
    """Return whether sbd can open the watchdog, which requires the disks or, in diskless mode, Corosync."""
    return bool(sbd.settings.devices) or CLUSTER in healthy


def _feed(sim: Simulation, node: str, sbd: SbdDaemon, too_few_disks: bool) -> None:
    """Feed the watchdog. With ``too_few_disks``, the node stays up only while Pacemaker is healthy."""
    if sbd.reset:
        sim.cancel(sbd.reset)
    if too_few_disks and not sbd.too_few_disks:
        log(sim, node, "Majority of devices lost - surviving on pacemaker", "warning")
    set_sbd(sim, node, fed=sim.time, reset=0, too_few_disks=too_few_disks)


def _stop_feeding(sim: Simulation, node: str, sbd: SbdDaemon, why: str) -> None:
    """Stop feeding the watchdog, which resets the machine unless sbd recovers in time."""
    remaining_ms = max(0, sbd.fed + sbd.timeout - sim.time)
    booted = sim.machines[node].booted
    set_sbd(sim, node, reset=sim.schedule(remaining_ms, events.SbdWatchdogExpired(booted=booted, why=why), node))


def predict_reset(sim: Simulation, node: str) -> tuple[int, str] | None:
    """Return the time (ms) and reason of the watchdog reset if nothing changes, or None if no reset is expected."""
    machine, sbd, corosync = sim.machines[node], sim.stacks[node].sbd, sim.stacks[node].corosync
    for event in sim.list_pending(events.SbdWatchdogExpired):
        if event.node == node and machine.on and event.data.booted == machine.booted:
            return event.time, event.data.why
    if sbd is None or not sbd.armed:
        return None
    if _is_frozen(sim, node, sbd):
        fed_at = sim.time if sbd.dormant else sbd.fed
        return fed_at + sbd.timeout, "killed"
    has_lost_quorum = sbd.cluster_seen and sbd.quorate and corosync is not None and not corosync.quorate
    if sbd.settings.devices or not has_lost_quorum:
        return None
    # Without quorum, sbd feeds the watchdog until the last healthy Pacemaker report expires.
    reported_at = sim.time if sbd.dormant else sbd.seen.get(PACEMAKER, NEVER)
    last_feed_at = max(reported_at + REPORT_VALIDITY_MS - POLL_INTERVAL_MS, sbd.fed)
    return last_feed_at + sbd.timeout, "quorum"


def _find_reset_reason(sim: Simulation, node: str, sbd: SbdDaemon, healthy: set[str]) -> str:
    """Return why sbd stops feeding the watchdog, as the last part of the message key ``event.watchdog.*``."""
    corosync = sim.stacks[node].corosync
    if sbd.settings.devices:
        return "disks"
    if corosync is None or is_frozen(sim, node, "corosync"):
        return "corosync"
    if not corosync.quorate:
        return "quorum"
    return "pacemaker" if CLUSTER in healthy else "alone"


@on(events.SbdWatchdogExpired)
def on_watchdog_expired(sim: Simulation, event: ScheduledEvent[events.SbdWatchdogExpired]) -> None:
    """Reset a machine whose watchdog expired, unless it was powered off in the meantime."""
    machine, why = sim.machines[event.node], event.data.why
    if machine.on and machine.booted == event.data.booted:
        sim.record(
            WatchdogRecord(sim.time, event.node, translate(f"event.watchdog.{why}", "en", node=event.node), why=why)
        )
        power_reset(sim, event.node)
        sim.wake_dormant()


def _process_messages(sim: Simulation, node: str, sbd: SbdDaemon) -> bool:
    """Read the node's slot on each disk, and return whether a message stopped sbd or the machine."""
    if not sbd.armed:
        return False
    for path in sbd.settings.devices:
        disk = find_usable_disk(sim, node, sbd, path)
        slot = disk.slot(get_slot_name(node, sbd.settings)) if disk else None
        if disk is None or (slot is not None and slot.message == CLEAR):
            continue
        if slot is None:  # The disk was reinitialized.
            write(sim, node, path, disk.with_slot(MessageSlot(get_slot_name(node, sbd.settings))))
            continue
        log(sim, node, f"Received command {slot.message} from {slot.sender} on disk {path}", "notice", path)
        if slot.message == TEST:
            write(sim, node, path, disk.with_slot(MessageSlot(slot.node)))
        elif slot.message == EXIT:
            finish(sim, node, sbd.pid, 0)
            return True
        elif slot.message in FENCING_MESSAGES:
            _self_fence(sim, node, path, slot)
            return True
    return False


def _self_fence(sim: Simulation, node: str, path: str, slot: MessageSlot) -> None:
    """Power off or reset the node, as the message in its slot demands."""
    text = translate("event.panic.message", "en", node=node, message=slot.message, sender=slot.sender, disk=path)
    sim.record(PanicRecord(sim.time, node, text, message=slot.message, sender=slot.sender, disk=path))
    if slot.message == OFF:
        power_off(sim, node)
    else:
        power_reset(sim, node)
    sim.wake_dormant()


def _start_watchers(sim: Simulation, node: str, sbd: SbdDaemon) -> None:
    """Start a process for each watcher that is not running."""
    titles = {path: path for path in sbd.settings.devices} | {PACEMAKER: "Pacemaker", CLUSTER: "Cluster"}
    running = {process.command for process in sim.machines[node].processes.list_children(sbd.pid)}
    for watcher, title in titles.items():
        disk = find_usable_disk(sim, node, sbd, watcher) if watcher in sbd.settings.devices else None
        command_line = f"sbd: watcher: {title}"
        if disk is not None:
            slot_name = get_slot_name(node, sbd.settings).lower()
            slot_number = next((index for index, slot in enumerate(disk.slots) if slot.node.lower() == slot_name), 0)
            command_line += f" - slot: {slot_number} - uuid: {disk.uuid}"
        if not any(command.startswith(f"sbd: watcher: {title}") for command in running):
            spawn(sim, node, "sbd", command_line, parent=sbd.pid)


def _schedule_poll(sim: Simulation, node: str, steady: bool) -> None:
    """Schedule the next poll, as a dormant event if the state is stable."""
    sbd = sim.stacks[node].sbd
    if sbd is None:
        return
    if steady:
        timer = sim.schedule_dormant(POLL_INTERVAL_MS, events.SbdPollDue(sbd.pid), node, first=POLL_INTERVAL_MS)
    else:
        timer = sim.schedule(POLL_INTERVAL_MS, events.SbdPollDue(sbd.pid), node)
    set_sbd(sim, node, poll_event=timer, dormant=steady)


@on(events.SbdDiskWritten)
def on_disk_write(sim: Simulation, event: ScheduledEvent[events.SbdDiskWritten]) -> None:
    """Wake every sbd after a disk was written to."""
    for node in sim.nodes:
        _wake(sim, node)


@on(events.MembershipChanged)
def on_membership_change(sim: Simulation, event: ScheduledEvent[events.MembershipChanged]) -> None:
    """Wake sbd after a membership change."""
    _wake(sim, event.node)


def _wake(sim: Simulation, node: str) -> None:
    sbd = sim.stacks[node].sbd
    if sbd is not None and sbd.dormant:
        sim.wake_dormant(node)
