"""The state of ``crm history`` during one run of crm: its settings and the logs that it has collected."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from datetime import datetime

from hasim.cib import Cib, Unsupported
from hasim.linux.log import MESSAGES
from hasim.linux.programs.system.timespec import of_log_line
from hasim.linux.time_formats import local
from hasim.tools.crm.history.events import Events, Line, Transition, find_events
from hasim.tools.crm.shell import Shell
from hasim.tools.live_access import NodeContext

__all__ = ["FOLDER", "Report", "clock", "collected", "date_of", "day", "period_end", "report_of", "saved_input"]

FOLDER = "/var/cache/crm/history-root/live"
_HOUR = 3600
_TAIL = 2048
"""The number of bytes at the end of a log in which crm looks for its last line; in a shorter log it finds none."""


@dataclass
class Report:
    """The settings of ``crm history`` and the collected events; `since` and `until` are epoch seconds."""

    since: float
    until: float | None = None
    detail: int = 0
    nodes: tuple[str, ...] = ()
    excluded: list[str] = field(default_factory=list)
    events: Events | None = None

    def look_at_the_last_hour(self, now: float) -> None:
        """Set the time span to the default."""
        self.since, self.until = now - _HOUR, None

    def shows(self, line: Line) -> bool:
        """Whether a line is within the time span."""
        return self.since <= line.time and (self.until is None or line.time <= self.until)

    def transitions(self, events: Events) -> list[Transition]:
        """The transitions that overlap the time span."""
        return [
            each
            for each in events.transitions
            if not (each.end is not None and each.end < self.since)
            and not (self.until is not None and each.start > self.until)
        ]

    def printed(self, lines: Iterable[Line]) -> str:
        """The text of the lines, without those that match an excluded pattern."""
        patterns = [re.compile(each) for each in self.excluded]
        return "\n".join(line.text for line in lines if not any(each.search(line.text) for each in patterns))


def report_of(shell: Shell) -> tuple[NodeContext, Report]:
    """The node's context and the report of this run of crm, whose events may not have been collected yet."""
    context = shell.live_context()
    if not isinstance(context, NodeContext):
        raise Unsupported("crm history of a file: it is about the logs of running nodes")
    if not isinstance(shell.report, Report):
        shell.report = Report(context.now - _HOUR)
    return context, shell.report


def collected(shell: Shell, *, again: bool = False) -> tuple[Report, Events]:
    """The report and its events, collected from all reachable nodes on first use, or `again`."""
    context, report = report_of(shell)
    if report.events is None or again:
        shell.console.info("Retrieving information from cluster nodes, please wait...")
        lines = {name: list(_lines(context, name)) for name in _sources(context, report)}
        cib = shell.cib() or Cib.parse("<cib><configuration/></cib>")
        inputs = {name: context.stage.stacks[name].inputs for name in lines}
        report.events = find_events(lines, inputs, cib, context.dialect, report.detail)
    return report, report.events


def _sources(context: NodeContext, report: Report) -> list[str]:
    """The names of the nodes whose logs can be read: those that are on and reachable."""
    network = context.stage.network
    machines = context.stage.machines
    return [
        name
        for name in sorted(report.nodes or context.stage.nodes)
        if name in machines and machines[name].on and (name == context.node or network.joined(context.node, name))
    ]


def _lines(context: NodeContext, name: str) -> Iterator[Line]:
    """The lines of a node's log: of the syslog for Pacemaker 1.1, else of the journal with ISO 8601 dates."""
    machine, zone = context.stage.machines[name], context.stage.timezone
    old = context.dialect.has_rsyslog
    if old and not machine.files.exists(MESSAGES):
        return
    text = machine.files.read(MESSAGES) if old else str(machine.journal)
    place = 0
    for line in text.splitlines():
        when = of_log_line(line, context.now, zone)
        if not old:
            moment = local(when, zone)
            line = f"{moment:%Y-%m-%dT%H:%M:%S%z}{line[15:]}"
            when += _offset(moment)
        yield Line(when, name, place, line)
        place += len(line.encode()) + 1


def _offset(moment: datetime) -> float:
    """The error of crmsh 4.4.1 in reading times with a UTC offset: they become later by that offset (seconds)."""
    distance = moment.utcoffset()
    return distance.total_seconds() if distance is not None else 0.0


def period_end(events: Events) -> float | None:
    """The time of the last line of all logs; None if one of the logs is too short for crm to find its last line."""
    ends = []
    for lines in events.lines.values():
        if not lines or lines[-1].place + len(lines[-1].text.encode()) + 1 < _TAIL:
            return None
        ends.append(lines[-1].time)
    return max(ends, default=None)


def saved_input(shell: Shell, transition: Transition) -> Cib:
    """The CIB that was the scheduler's input for a transition."""
    context, _ = report_of(shell)
    return context.stage.stacks[transition.dc].inputs[transition.number]


def date_of(shell: Shell, time: float | None) -> str:
    """A date and a time of day, for None dashes."""
    return "--/--/-- --:--:--" if time is None else f"{day(shell, time)} {clock(shell, time)}"


def day(shell: Shell, time: float) -> str:
    """The date of a time."""
    return f"{datetime.fromtimestamp(time, shell.context.timezone):%Y-%m-%d}"


def clock(shell: Shell, time: float | None) -> str:
    """The time of day, for None dashes."""
    return "--:--:--" if time is None else f"{datetime.fromtimestamp(time, shell.context.timezone):%H:%M:%S}"
