"""Compare the timing of incidents on a real two-node cluster with the simulation.

The incidents were recorded on a loaded machine with Pacemaker 2.1.5 and Corosync 3.1.7, a token timeout of 1000 ms,
and a monitor interval of 10 s.
"""

import tomllib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from hasim.session import Session
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.records import (
    AttributeRecord,
    DcElectionRecord,
    FailCountRecord,
    JoinRecord,
    MembershipRecord,
    MonitorFailureRecord,
    OperationRecord,
    OperationStartRecord,
    PanicRecord,
)

Data = dict[str, Any]
SETTLE: Data = {"settle": True}


@dataclass(frozen=True, slots=True)
class TimelineEvent:
    """An observable event and its recorded time, in seconds since the trigger.

    `least` and `most` are the minimum and maximum delay. The delay is measured from the earlier event labeled `since`,
    or from the trigger if `since` is empty.
    """

    what: str
    recorded: float
    least: float
    most: float
    since: str = ""


@dataclass(frozen=True, slots=True)
class IncidentTimeline:
    """A recorded incident with its setup, its trigger, and the observed events in order."""

    step: str
    title: str
    begin: Sequence[Data]
    trigger: Data
    sights: Sequence[TimelineEvent]
    strict: bool = True
    """Whether to check the order of events across all nodes. If false, the order is checked per node."""


_TABLES = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
TIMELINES = tuple(
    IncidentTimeline(**table | {"sights": [TimelineEvent(**event) for event in table["sights"]]})
    for table in _TABLES["timelines"]
)


def format_label(record: EventRecord) -> list[str]:
    """Return the labels under which a record appears in the timeline table."""
    node = record.node
    match record:
        case MonitorFailureRecord():
            return [f"The {record.resource} monitor operation fails on {node}"]
        case FailCountRecord():
            value = "INFINITY" if record.value >= 1_000_000 else record.value
            return [f"The fail count of {record.resource} on {node} becomes {value}"]
        case OperationStartRecord():
            return [f"The {record.resource} {record.operation} operation begins on {node}"]
        case OperationRecord() if record.interval == 0:
            label = f"The {record.resource} {record.operation} operation {'fails' if record.failed else 'succeeds'}"
            return [f"{label} on {node}", label]
        case AttributeRecord():
            return [f"{record.name} on {node} becomes {record.value}"]
        case MembershipRecord():
            lost = [f"{node} detects the loss of {peer}" for peer in record.left]
            return lost + [f"{node} detects that {peer} has joined" for peer in record.joined]
        case DcElectionRecord():
            return [f"{record.dc} is elected DC"]
        case JoinRecord():
            return [f"{node} joins the cluster"]
        case PanicRecord():
            return [f"{node} resets itself"]
    return []


def simulate(course: IncidentTimeline) -> dict[str, float]:
    """Simulate an incident and return the first time of each observable event, in seconds since the trigger."""
    session = Session("tutorial")
    for data in course.begin:
        session.apply(data)
    started_at = session.world.time
    steps = [session.apply(course.trigger), session.apply(SETTLE)]
    times: dict[str, float] = {}
    for record in (record for step in steps for record in step.records):
        for label in format_label(record):
            times.setdefault(label, (record.time - started_at) / 1000)
    return times


def render_timelines() -> Iterator[str]:
    """Yield one section for each incident, with the recorded and the simulated time of its events."""
    for course in TIMELINES:
        times = simulate(course)
        numbers = {event.what: number for number, event in enumerate(course.sights, 1)}
        yield from (
            f"### {course.title}",
            "",
            "| # | Event | Real | Simulated | Accepted range |",
            "|---:|---|---:|---:|---|",
        )
        for event in course.sights:
            accepted = f"{event.least:g} to {event.most:g}" + (f" after #{numbers[event.since]}" if event.since else "")
            simulated = f"{times[event.what]:.2f}" if event.what in times else "never"
            yield f"| {numbers[event.what]} | {event.what} | {event.recorded:.2f} | {simulated} | {accepted} |"
        yield ""
