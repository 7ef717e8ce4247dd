"""Tests that daemon logs contain the recorded lines, ignoring numbers and times."""

import re
from collections.abc import Iterator

import pytest

from docs.generators.timelines import SETTLE, TIMELINES, IncidentTimeline
from hasim.session import Session
from tests.support import DATA

pytestmark = pytest.mark.slow

LOGS = ("/var/log/pacemaker/pacemaker.log", "/var/log/cluster/corosync.log")
LINE = re.compile(r"\[ *\d+\] \((?P<function>\w+)\) \t(?P<text>.*)|corosync (?P<corosync>notice .*)")
COMPARED_FUNCTIONS = {
    "log_executor_event",
    "execute_rsc_action",
    "do_lrm_rsc_op",
    "do_state_transition",
    "log_list_item",
    "pcmk__log_transition_summary",
    "pcmk__execute_graph",
    "pcmk__threshold_reached",
    "process_graph_event",
    "unpack_config",
    "unpack_rsc_op_failure",
    "update_attr_on_host",
    "update_peer_state_iter",
    "attrd_peer_remove",
    "reap_crm_member",
    "reap_dead_nodes",
    "cluster_status",
    "quorum_notification_cb",
    "corosync",
}
"""The Pacemaker functions whose log lines the simulation must reproduce in full."""
STEPS: dict[str, set[str]] = {
    "13": {"log_list_item: notice: Actions: Recover httpd ( node1 )"},  # Scheduled before the fail count update.
    "a1": set(),
    "a3": set(),
    "c1": set(),
    "j1": set(),
    "k1": set(),
    "l1": set(),
}
"""Maps each recorded step to the log lines that the simulation is allowed to omit."""


def normalize_log(lines: str) -> Iterator[str]:
    """Yield the log lines to compare, with the values that vary between runs masked."""
    for line in lines.splitlines():
        found = LINE.search(line)
        function = "corosync" if found and found["corosync"] else found["function"] if found else ""
        if found and function in COMPARED_FUNCTIONS:
            text = re.sub(r"[0-9a-f]{8}-[0-9a-f-]{27}", "UUID", found["corosync"] or found["text"])
            text = re.sub(r"\([0-9a-f]{8}\.[0-9a-f]+\)", "(RING)", text)
            text = re.sub(r"at \w{3} \d\d \d\d:\d\d:\d\d", "at TIME", text)
            text = re.sub(r"from node\d with", "from WRITER with", text).replace(" locally on", " on")
            yield f"{function}: " + " ".join(re.sub(r"(?<![a-z])\d+", "N", text).split())


def simulate_log(timeline: IncidentTimeline) -> str:
    """Return the log output of both nodes from the trigger onward."""
    session = Session("tutorial")
    for data in timeline.begin:
        session.apply(data)

    def text() -> list[str]:
        files = [session.world.machines[node].files for node in session.nodes]
        return [found.read(path) if found.exists(path) else "" for found in files for path in LOGS]

    before = text()
    session.apply(timeline.trigger)
    session.apply(SETTLE)
    return "".join(now[len(old) :] for now, old in zip(text(), before, strict=True))


@pytest.mark.parametrize("timeline", [c for c in TIMELINES if c.step in STEPS], ids=lambda timeline: timeline.step)
def test_every_recorded_notice_is_logged(timeline: IncidentTimeline) -> None:
    (path,) = (DATA / "timelines").glob(f"{timeline.step}-*")
    recorded = list(normalize_log(path.read_text(encoding="utf-8")))
    assert recorded
    assert sorted(STEPS[timeline.step]) == sorted(set(recorded) - set(normalize_log(simulate_log(timeline))))
