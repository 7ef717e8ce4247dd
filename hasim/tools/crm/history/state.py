"""The state of ``crm history`` during one run of crm: its settings and the logs that it has collected."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from datetime import datetime

from hasim.cib import Cib, Unsupported
from hasim.linux.programs.system.timespec import parse_log_time
from hasim.linux.time_formats import to_local_time
from hasim.tools.crm.history.events import EventIndex, LoggedTransition, LogLine, find_events
from hasim.tools.crm.shell import CrmShell
from hasim.tools.runtime.live_access import NodeContext

FOLDER = "/var/cache/crm/history-root/live"
_HOUR = 3600
_TAIL = 2048
"""The number of bytes at the end of a log in which crm looks for its last line; in a shorter log it finds none."""


@dataclass
class HistoryState:
    """The settings of ``crm history`` and the collected events; `since` and `until` are epoch seconds."""

    since: float
    until: float | None = None
    detail: int = 0
    nodes: tuple[str, ...] = ()
    excluded: list[str] = field(default_factory=list)
    events: EventIndex | None = None

    def reset_time_span(self, now: float) -> None:
        """Set the time span to the default."""
        self.since, self.until = now - _HOUR, None

    def is_in_span(self, line: LogLine) -> bool:
        """Return whether a line is within the time span."""
        return self.since <= line.time and (self.until is None or line.time <= self.until)

    def list_transitions(self, events: EventIndex) -> list[LoggedTransition]:
        """Return the transitions that overlap the time span."""
        return [
            transition
            for transition in events.transitions
            if not (transition.end is not None and transition.end < self.since)
            and not (self.until is not None and transition.start > self.until)
        ]

    def format_lines(self, lines: Iterable[LogLine]) -> str:
        """Return the text of the lines, without those that match an excluded pattern."""
        patterns = [re.compile(pattern) for pattern in self.excluded]
        return "\n".join(line.text for line in lines if not any(regex.search(line.text) for regex in patterns))


def get_report(shell: CrmShell) -> tuple[NodeContext, HistoryState]:
    """Return the node's context and the report of this run of crm, whose events may not have been collected yet."""
    context = shell.get_live_context()
    if not isinstance(context, NodeContext):
        raise Unsupported("crm history on a CIB file (it needs the logs of running nodes)")
    if not isinstance(shell.report, HistoryState):
        shell.report = HistoryState(context.now - _HOUR)
    return context, shell.report


def collect_events(shell: CrmShell, *, again: bool = False) -> tuple[HistoryState, EventIndex]:
    """Return the report and its events, collected from all reachable nodes on first use, or `again`."""
    context, report = get_report(shell)
    if report.events is None or again:
        shell.console.info("Retrieving information from cluster nodes, please wait...")
        lines = {name: list(_read_log(context, name)) for name in _list_readable_nodes(context, report)}
        cib = shell.query_cib() or Cib.parse("<cib><configuration/></cib>")
        inputs = {name: context.sim.stacks[name].inputs for name in lines}
        report.events = find_events(lines, inputs, cib, context.dialect, report.detail)
    return report, report.events


def _list_readable_nodes(context: NodeContext, report: HistoryState) -> list[str]:
    """Return the names of the nodes whose logs can be read: those that are on and reachable."""
    network = context.sim.network
    machines = context.sim.machines
    return [
        name
        for name in sorted(report.nodes or context.sim.nodes)
        if name in machines and machines[name].on and (name == context.node or network.is_connected(context.node, name))
    ]


def _read_log(context: NodeContext, name: str) -> Iterator[LogLine]:
    """Yield the lines of a node's log: of the syslog for Pacemaker 1.1, else of the journal with ISO 8601 dates."""
    machine, zone = context.sim.machines[name], context.sim.timezone
    old = context.dialect.has_rsyslog
    if old and not machine.files.exists(machine.os.syslog):
        return
    text = machine.files.read(machine.os.syslog) if old else str(machine.journal)
    place = 0
    for line in text.splitlines():
        when = parse_log_time(line, context.now, zone)
        if not old:
            moment = to_local_time(when, zone)
            line = f"{moment:%Y-%m-%dT%H:%M:%S%z}{line[15:]}"
            when += _get_utc_offset_error(moment)
        yield LogLine(when, name, place, line)
        place += len(line.encode()) + 1


def _get_utc_offset_error(moment: datetime) -> float:
    """Return the UTC offset in seconds that crmsh 4.4.1 wrongly adds when it parses timestamps."""
    distance = moment.utcoffset()
    return distance.total_seconds() if distance is not None else 0.0


def find_period_end(events: EventIndex) -> float | None:
    """Return the time of the last log line, or None if a log is too short for crm to find its last line."""
    ends = []
    for lines in events.lines.values():
        if not lines or lines[-1].offset + len(lines[-1].text.encode()) + 1 < _TAIL:
            return None
        ends.append(lines[-1].time)
    return max(ends, default=None)


def read_scheduler_input(shell: CrmShell, transition: LoggedTransition) -> Cib:
    """Return the CIB that was the scheduler's input for a transition."""
    context, _ = get_report(shell)
    return context.sim.stacks[transition.dc].inputs[transition.series][transition.number]


def format_datetime(shell: CrmShell, time: float | None) -> str:
    """Format a timestamp as date and time, or None as dashes."""
    return "--/--/-- --:--:--" if time is None else f"{format_date(shell, time)} {format_time(shell, time)}"


def format_date(shell: CrmShell, time: float) -> str:
    """Format a timestamp as a date."""
    return f"{datetime.fromtimestamp(time, shell.context.timezone):%Y-%m-%d}"


def format_time(shell: CrmShell, time: float | None) -> str:
    """Format a timestamp as a time of day, or None as dashes."""
    return "--:--:--" if time is None else f"{datetime.fromtimestamp(time, shell.context.timezone):%H:%M:%S}"
