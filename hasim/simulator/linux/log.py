"""A machine's logs: the journal, the syslog file and other log files."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from hasim.simulator.linux.time_formats import format_journal_time, format_syslog_time

if TYPE_CHECKING:
    from hasim.simulator.linux.mutable_world import MutableWorld


def append_log(sim: MutableWorld, node: str, path: str, line: str) -> None:
    """Append a line to a log file. Do nothing if the file cannot be written."""
    if sim.logs:
        try:  # noqa: SIM105  `suppress` would take a tenth of the time of each line.
            sim.machines[node] = sim.machines[node].append_to_file(path, line + "\n", now=sim.now)
        except OSError:
            pass


def syslog(sim: MutableWorld, node: str, tag: str, text: str, pid: int = 0) -> None:
    """Write a message of the program ``tag`` to the journal and, if rsyslog is installed, to the syslog file."""
    if not sim.logs:
        return
    machine = sim.machines[node]
    sender = f"{tag}[{pid}]" if pid else tag
    line = f"{format_journal_time(sim.now, sim.timezone)} {node} {sender}: {text}\n"
    sim.machines[node] = replace(machine, journal=machine.journal.append(line))
    if "rsyslog" in machine.packages:
        shown = tag if tag == "systemd" else sender
        time = format_syslog_time(sim.now, sim.timezone)
        append_log(sim, node, machine.os.syslog, f"{time} {node} {shown}: {text}")
