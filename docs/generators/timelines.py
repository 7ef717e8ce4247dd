"""Compare the timing of incidents on a real two-node cluster with the simulation.

The incidents were recorded on a loaded machine with Pacemaker 2.1.5 and Corosync 3.1.7, a token timeout of 1000 ms,
and a monitor interval of 10 s.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from hasim.cluster.status.records import (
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
from hasim.engine import EventRecord
from hasim.session import Session

Data = dict[str, Any]
SETTLE: Data = {"settle": True}
CONF = "/etc/corosync/corosync.conf"
KILL_HTTPD: Data = {"at": "node1", "run": "kill -9 $(cat /etc/httpd/run/httpd.pid)"}
CUT: Data = {"fault": "cut", "between": ["node1", "node2"]}
HEAL: Data = {"fault": "heal", "between": ["node1", "node2"]}


@dataclass(frozen=True, slots=True)
class TimelineEvent:
    """An observable event and its recorded time, in seconds since the trigger.

    `least` and `most` bound its delay after the earlier event labeled `since`, or else after the trigger.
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
    """Whether the global order of events is checked, or only the order on each node."""


def web_on_node2() -> list[Data]:
    """Move the web group to node2 and leave no constraint behind."""
    return [
        {"at": "node1", "run": "crm resource move web node2 force"},
        SETTLE,
        {"at": "node1", "run": "crm resource clear web"},
        SETTLE,
    ]


def without_two_node() -> list[Data]:
    """Disable two_node, so that quorum needs both votes and everything stops without it."""
    edits = [{"at": node, "run": f"sed -i 's/two_node: 1/two_node: 0/' {CONF}"} for node in ("node1", "node2")]
    stops = [{"at": node, "run": "systemctl stop pacemaker corosync"} for node in ("node1", "node2")]
    starts = [{"at": node, "run": "systemctl start pacemaker"} for node in ("node1", "node2")]
    policy = {"at": "node1", "run": "crm configure property no-quorum-policy=stop"}
    return [policy, SETTLE, *edits, *stops, *starts, SETTLE, {"wait": 40}]


FAIL_FAST: Data = {
    "at": "node2",
    "run": "echo PCMK_fail_fast=yes >> /etc/sysconfig/pacemaker; systemctl restart pacemaker",
}
FAILS = "The httpd monitor operation fails on node1"
LOST_2 = "node1 detects the loss of node2"
LOST_1 = "node2 detects the loss of node1"
LEAD_2 = "node2 is elected DC"

TIMELINES = (
    IncidentTimeline(
        "13",
        "Third failure of the web server",
        [KILL_HTTPD, SETTLE, KILL_HTTPD, SETTLE],
        KILL_HTTPD,
        [
            TimelineEvent(FAILS, 5.06, 0, 10.2),
            TimelineEvent("The fail count of httpd on node1 becomes 3", 5.07, 0, 0.2, FAILS),
            TimelineEvent("The httpd stop operation begins on node1", 5.11, 0, 0.3, FAILS),
            TimelineEvent(
                "The httpd stop operation succeeds on node1", 8.27, 3.0, 3.7, "The httpd stop operation begins on node1"
            ),
            TimelineEvent(
                "The vip stop operation succeeds on node1", 8.38, 0, 0.5, "The httpd stop operation succeeds on node1"
            ),
            TimelineEvent(
                "The vip start operation succeeds on node2", 8.58, 0.1, 0.6, "The vip stop operation succeeds on node1"
            ),
            TimelineEvent(
                "The httpd start operation succeeds on node2",
                8.87,
                0.2,
                1.6,
                "The vip start operation succeeds on node2",
            ),
        ],
    ),
    IncidentTimeline(
        "a1",
        "Corosync crash on the active node",
        web_on_node2(),
        {"at": "node2", "run": "kill -9 $(pidof corosync)"},
        [
            TimelineEvent(LOST_2, 2.09, 1.9, 2.4),
            TimelineEvent("The vip start operation begins on node1", 3.14, 0, 1.4, LOST_2),
            TimelineEvent(
                "The vip start operation succeeds on node1", 3.30, 0.1, 0.6, "The vip start operation begins on node1"
            ),
            TimelineEvent(
                "The httpd start operation succeeds on node1",
                3.61,
                0.2,
                1.6,
                "The vip start operation succeeds on node1",
            ),
        ],
    ),
    IncidentTimeline(
        "a3",
        "Power loss on the active node, which is also the DC",
        [],
        {"fault": "power-off", "node": "node1"},
        [
            TimelineEvent(LOST_1, 2.15, 1.9, 2.4),
            TimelineEvent(LEAD_2, 2.16, 0, 0.3, LOST_1),
            TimelineEvent("The vip start operation begins on node2", 3.34, 0, 1.4, LOST_1),
            TimelineEvent(
                "The vip start operation succeeds on node2", 3.48, 0.1, 0.6, "The vip start operation begins on node2"
            ),
            TimelineEvent(
                "The httpd start operation succeeds on node2",
                4.67,
                0.2,
                1.6,
                "The vip start operation succeeds on node2",
            ),
        ],
    ),
    IncidentTimeline(
        "c1",
        "Loss of connectivity to the gateway",
        [],
        {"fault": "unreachable", "node": "node1", "host": "192.168.0.1"},
        [
            TimelineEvent("default_ping_set on node1 becomes 0", 21.94, 15, 25),
            TimelineEvent(
                "The httpd stop operation begins on node1", 21.96, 0, 0.3, "default_ping_set on node1 becomes 0"
            ),
            TimelineEvent(
                "The httpd stop operation succeeds on node1",
                24.12,
                2.0,
                2.5,
                "The httpd stop operation begins on node1",
            ),
            TimelineEvent(
                "The vip stop operation succeeds on node1", 24.25, 0, 0.5, "The httpd stop operation succeeds on node1"
            ),
            TimelineEvent(
                "The vip start operation succeeds on node2", 24.48, 0.1, 0.6, "The vip stop operation succeeds on node1"
            ),
            TimelineEvent(
                "The httpd start operation succeeds on node2",
                24.96,
                0.2,
                1.6,
                "The vip start operation succeeds on node2",
            ),
        ],
    ),
    IncidentTimeline(
        "f1",
        "Web server failure with an invalid configuration file",
        [{"at": "node1", "run": "echo BrokenDirective on >> /etc/httpd/conf/httpd.conf"}],
        KILL_HTTPD,
        [
            TimelineEvent(FAILS, 9.82, 0, 10.2),
            TimelineEvent("The httpd stop operation begins on node1", 9.89, 0, 0.3, FAILS),
            TimelineEvent(
                "The httpd stop operation succeeds on node1",
                13.43,
                3.0,
                3.7,
                "The httpd stop operation begins on node1",
            ),
            TimelineEvent(
                "The httpd start operation begins on node1", 13.43, 0, 0.2, "The httpd stop operation succeeds on node1"
            ),
            TimelineEvent(
                "The httpd start operation fails on node1", 33.48, 20, 20.2, "The httpd start operation begins on node1"
            ),
            TimelineEvent(
                "The fail count of httpd on node1 becomes INFINITY",
                33.51,
                0,
                0.2,
                "The httpd start operation fails on node1",
            ),
            TimelineEvent(
                "The vip stop operation succeeds on node1", 33.96, 0, 1.0, "The httpd start operation fails on node1"
            ),
            TimelineEvent(
                "The vip start operation succeeds on node2", 34.49, 0.1, 0.8, "The vip stop operation succeeds on node1"
            ),
            TimelineEvent(
                "The httpd start operation succeeds on node2",
                35.15,
                0.2,
                1.6,
                "The vip start operation succeeds on node2",
            ),
        ],
    ),
    IncidentTimeline(
        "j1",
        "Controller crash on the active node, which is also the DC",
        [],
        {"at": "node1", "run": "kill -9 $(pidof pacemaker-controld)"},
        [
            TimelineEvent(LEAD_2, 0.01, 0, 0.3),
            TimelineEvent("node1 joins the cluster", 1.19, 0.9, 3, LEAD_2),
            TimelineEvent("The httpd stop operation begins on node1", 1.60, 0.2, 2.6, "node1 joins the cluster"),
            TimelineEvent(
                "The httpd stop operation succeeds on node1", 3.72, 2.0, 2.5, "The httpd stop operation begins on node1"
            ),
            TimelineEvent(
                "The vip stop operation succeeds on node1", 3.90, 0, 0.5, "The httpd stop operation succeeds on node1"
            ),
            TimelineEvent(
                "The vip start operation succeeds on node2", 4.19, 0.1, 0.6, "The vip stop operation succeeds on node1"
            ),
            TimelineEvent(
                "The httpd start operation succeeds on node2",
                4.45,
                0.2,
                1.6,
                "The vip start operation succeeds on node2",
            ),
        ],
    ),
    IncidentTimeline(
        "j8",
        "Controller crash on the active node with `PCMK_fail_fast=yes`",
        [FAIL_FAST, SETTLE, *web_on_node2()],
        {"at": "node2", "run": "kill -9 $(pidof pacemaker-controld)"},
        [
            TimelineEvent("node2 resets itself", 0.03, 0, 0.3),
            TimelineEvent("The vip start operation begins on node1", 0.09, 0, 1.4),
            TimelineEvent(
                "The vip start operation succeeds on node1", 0.25, 0.1, 0.6, "The vip start operation begins on node1"
            ),
            TimelineEvent(LOST_2, 2.24, 1.9, 2.5),
            TimelineEvent("The httpd start operation succeeds on node1", 2.61, 0.2, 1.6, LOST_2),
        ],
    ),
    IncidentTimeline(
        "k1",
        "Network partition with `no-quorum-policy=ignore` and no fencing",
        [],
        CUT,
        [
            TimelineEvent(LOST_2, 2.10, 1.9, 2.4),
            TimelineEvent(LOST_1, 2.10, 1.9, 2.4),
            TimelineEvent(LEAD_2, 2.10, 0, 0.3, LOST_1),
            TimelineEvent("The vip start operation begins on node2", 2.21, 0, 1.4, LOST_1),
            TimelineEvent(
                "The vip start operation succeeds on node2", 2.41, 0.1, 0.6, "The vip start operation begins on node2"
            ),
            TimelineEvent(
                "The httpd start operation succeeds on node2",
                3.65,
                0.2,
                1.6,
                "The vip start operation succeeds on node2",
            ),
        ],
    ),
    IncidentTimeline(
        "k3",
        "End of a network partition after configuration changes on both sides",
        [
            CUT,
            SETTLE,
            {"at": "node1", "run": "crm_attribute -t crm_config -n note1 -v fromnode1"},
            {"at": "node2", "run": "crm_attribute -t crm_config -n note2 -v fromnode2"},
            {"at": "node2", "run": "crm_attribute -t crm_config -n note2b -v fromnode2"},
        ],
        HEAL,
        [
            TimelineEvent("node1 detects that node2 has joined", 0.10, 0, 0.6),
            TimelineEvent(
                "The httpd stop operation begins on node1", 0.38, 0.1, 1.5, "node1 detects that node2 has joined"
            ),
            TimelineEvent(
                "The httpd stop operation succeeds on node1", 2.52, 2.0, 2.5, "The httpd stop operation begins on node1"
            ),
            TimelineEvent(
                "The httpd stop operation succeeds on node2", 4.72, 0, 2.5, "The httpd stop operation succeeds on node1"
            ),
            TimelineEvent(
                "The vip stop operation succeeds on node1", 4.86, 0, 0.5, "The httpd stop operation succeeds on node2"
            ),
            TimelineEvent(
                "The vip stop operation succeeds on node2", 5.06, 0, 0.5, "The vip stop operation succeeds on node1"
            ),
            TimelineEvent(
                "The vip start operation succeeds", 5.24, 0.1, 0.6, "The vip stop operation succeeds on node2"
            ),
            TimelineEvent("The httpd start operation succeeds", 6.63, 0.2, 1.6, "The vip start operation succeeds"),
        ],
    ),
    IncidentTimeline(
        "l1",
        "Network partition with `two_node: 0` and `no-quorum-policy=stop`",
        without_two_node(),
        CUT,
        [
            TimelineEvent(LOST_2, 2.04, 1.9, 2.4),
            TimelineEvent(LOST_1, 2.05, 1.9, 2.4),
            TimelineEvent(LEAD_2, 2.05, 0, 0.3, LOST_1),
            TimelineEvent("The httpd stop operation begins on node1", 2.09, 0, 1.4, LOST_2),
            TimelineEvent("The ping stop operation succeeds on node2", 2.17, 0, 1.6, LOST_1),
            TimelineEvent(
                "The httpd stop operation succeeds on node1", 4.19, 2.0, 2.5, "The httpd stop operation begins on node1"
            ),
            TimelineEvent(
                "The vip stop operation succeeds on node1", 4.25, 0, 0.5, "The httpd stop operation succeeds on node1"
            ),
            TimelineEvent(
                "The ping stop operation succeeds on node1", 4.29, 0, 2.5, "The httpd stop operation begins on node1"
            ),
        ],
        strict=False,
    ),
)
"""The ranges cover many runs of the real cluster, with a margin for an idle machine."""


def format_label(record: EventRecord) -> list[str]:
    """Return the table labels of a record."""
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
    begun = session.world.time
    steps = [session.apply(course.trigger), session.apply(SETTLE)]
    times: dict[str, float] = {}
    for record in (record for step in steps for record in step.records):
        for label in format_label(record):
            times.setdefault(label, (record.time - begun) / 1000)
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
