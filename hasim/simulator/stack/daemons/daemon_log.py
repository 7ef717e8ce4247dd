"""Log output of the cluster daemons in the format of each dialect."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from hasim.simulator.linux.log import append_log, syslog
from hasim.simulator.linux.time_formats import format_journal_time
from hasim.simulator.stack.corosync.conf import ConfSection, read_logfile

if TYPE_CHECKING:
    from hasim.simulator.stack.world import Simulation

PACEMAKER_LOG = "/var/log/pacemaker/pacemaker.log"


class LogMessage(NamedTuple):
    """A message of a Pacemaker daemon, with the name of the function that writes it."""

    function: str
    text: str
    severity: str = "notice"


def format_timestamp(sim: Simulation, milliseconds: bool = False) -> str:
    """Return the current time as the daemons log it."""
    text = format_journal_time(sim.now, sim.timezone)
    return f"{text}.{sim.time % 1000:03d}" if milliseconds else text


def log_corosync(sim: Simulation, node: str, subsystem: str, text: str, severity: str = "notice") -> None:
    """Write a line to Corosync's log file and, unless disabled in the configuration, to syslog."""
    corosync = sim.stacks[node].corosync
    if corosync is not None and sim.logs:
        write_corosync_log(sim, node, corosync.conf.tree.first("logging"), corosync.pid, subsystem, text, severity)


def write_corosync_log(
    sim: Simulation, node: str, logging: ConfSection, pid: int, subsystem: str, text: str, severity: str
) -> None:
    """Write a message of a corosync process to the destinations in a ``logging`` section."""
    is_corosync_2 = sim.dialect.has_corosync_2
    sender = f"corosync{severity:<6}" if is_corosync_2 else f"corosync {severity:<7}"
    line = f"{format_timestamp(sim)} [{pid}] {node} {sender} [{subsystem:<6}] {text}"
    if logfile := read_logfile(logging):
        append_log(sim, node, logfile, line)
    if logging.keys.get("to_syslog", "yes") == "yes":
        syslog(sim, node, "corosync", f"[{subsystem:<6}] {text}", pid)


def log_pacemaker(
    sim: Simulation, node: str, daemon: str, pid: int, function: str, text: str, severity: str = "notice"
) -> None:
    """Write a Pacemaker log line to pacemaker.log, or to Corosync's log file in dialect 1.1."""
    if not sim.logs:
        return
    if sim.dialect.logs_with_corosync:
        line = f"{format_timestamp(sim)} [{pid}] {node} {daemon:>10}: {severity:>8}: {function}:\t{text}"
        if logfile := _get_corosync_logfile(sim, node):
            append_log(sim, node, logfile, line)
    else:
        line = f"{format_timestamp(sim, True)} {node} {daemon:<20}[{pid}] ({function}) \t{severity}: {text}"
        append_log(sim, node, PACEMAKER_LOG, line)
    if severity != "info":
        summary = text.partition(" | ")[0]  # The details after the bar go only to the log file.
        syslog(sim, node, daemon, f" {severity}: {summary}", pid)


def _get_corosync_logfile(sim: Simulation, node: str) -> str:
    corosync = sim.stacks[node].corosync
    return corosync.conf.logfile if corosync else "/var/log/cluster/corosync.log"
