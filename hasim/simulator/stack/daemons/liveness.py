"""pacemakerd's liveness check, which kills a daemon that does not answer (since Pacemaker 2.1.3).

pacemakerd checks one daemon per second, in turn, and kills one that has failed five checks in a row. This takes 30 to
36 seconds for a single daemon. The checks are simulated only while a daemon is frozen. Corresponds to
`check_next_subdaemon` in daemons/pacemakerd/pcmkd_subdaemons.c.
"""

from dataclasses import replace

from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.process import KILL, kill
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.daemon_state import update_stack
from hasim.simulator.stack.daemons.pacemakerd import ROLES, daemon_name, get_child_pid, log
from hasim.simulator.stack.world import Simulation

CHECK_INTERVAL_MS, CHECK_TIMEOUT_MS = 1000, 2000
"""The interval between checks and the timeout of a check, in ms."""
MAX_ATTEMPTS = 5


def start_liveness_checks(sim: Simulation, node: str) -> None:
    """Schedule the next check in pacemakerd's round-robin sequence, unless one is already scheduled."""
    launcher = sim.stacks[node].launcher
    process = sim.machines[node].find_process(launcher.pid) if launcher else None
    if launcher is None or process is None or sim.stacks[node].frozen.isdisjoint(ROLES):
        return
    pending = sim.list_pending(events.LivenessCheckDue)
    if not any(check.node == node and check.data.pid == launcher.pid for check in pending):
        # Continue the sequence as if the checks had been running since pacemakerd started.
        turn, elapsed = divmod(sim.time - process.started, CHECK_INTERVAL_MS)
        sim.schedule(CHECK_INTERVAL_MS - elapsed, events.LivenessCheckDue(launcher.pid, turn, is_overdue=False), node)


@on(events.PacemakerdReady)
def on_ready(sim: Simulation, event: ScheduledEvent[events.PacemakerdReady]) -> None:
    """Check the frozen daemons that a new pacemakerd has adopted."""
    start_liveness_checks(sim, event.node)


@on(events.LivenessCheckDue)
def check_daemon(sim: Simulation, event: ScheduledEvent[events.LivenessCheckDue]) -> None:
    """Check the next daemon in the sequence, or conclude a check that has timed out."""
    node, check, stack = event.node, event.data, sim.stacks[event.node]
    if stack.launcher is None or stack.launcher.pid != check.pid:
        return
    role = ROLES[check.turn % len(ROLES)]
    is_unresponsive = role in stack.frozen
    if is_unresponsive and not check.is_overdue:
        sim.schedule(CHECK_TIMEOUT_MS, check._replace(is_overdue=True), node)
        return
    # Only consecutive failures count, so a daemon that has resumed starts over.
    failures = {name: count for name, count in stack.launcher.failed_checks.items() if name in stack.frozen}
    if is_unresponsive:
        failures[role] = failures.get(role, 0) + 1
    update_stack(sim, node, launcher=replace(stack.launcher, failed_checks=failures))
    if is_unresponsive:
        _handle_failed_check(sim, node, role, failures[role])
    if failures or not sim.stacks[node].frozen.isdisjoint(ROLES):
        # A check that timed out has already used up the interval.
        following = events.LivenessCheckDue(check.pid, check.turn + 1, is_overdue=False)
        sim.schedule(0 if check.is_overdue else CHECK_INTERVAL_MS, following, node)


def _handle_failed_check(sim: Simulation, node: str, role: str, count: int) -> None:
    """Log a daemon's `count`-th failed check in a row, and kill the daemon if that was its last chance."""
    pid, is_last = get_child_pid(sim, node, role), count >= MAX_ATTEMPTS
    _log_failed_check(sim, node, f"{daemon_name(sim.dialect, role)}[{pid}]", count, is_last)
    if is_last and pid:
        kill(sim, node, pid, KILL)


def _log_failed_check(sim: Simulation, node: str, name: str, count: int, is_last: bool) -> None:
    if sim.dialect.has_revised_log_messages:
        attempts = "attempts" if count > 1 else "attempt"
        text = f"Subdaemon {name} is unresponsive to IPC after {count} {attempts}"
        end, severity = (" and will now be killed", "crit") if is_last else (" (will recheck later)", "notice")
    else:
        text = f"{name} is unresponsive to ipc after {count} tries"
        killed = " but we found the pid so have it killed that we can restart"
        end, severity = (killed, "error") if is_last else ("", "notice")
    log(sim, node, text + end, severity, "check_next_subdaemon")
