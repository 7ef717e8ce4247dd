"""Tests for node-action-limit, the maximum number of concurrent operations per node."""

from collections import Counter

import pytest

from hasim.session import Session

pytestmark = pytest.mark.slow

SLOW = "".join(
    f"primitive d{number} ocf:pacemaker:Dummy params op_sleep=3 op start timeout=60\n" for number in range(8)
)
"""The configuration of eight slow resources, four per node."""


def measure_peak_starts(session: Session, seconds: int) -> int:
    """Return the peak number of concurrent starts on a single node."""
    most = 0
    for _ in range(seconds):
        session.wait(1)
        stacks = session.world.stacks.values()
        runs = [stack.controller.run for stack in stacks if stack.controller and stack.controller.run]
        counts = Counter(action.node for run in runs for action in run.in_flight() if action.operation == "start")
        most = max(most, *counts.values(), 0)
    return most


@pytest.mark.parametrize(("limit", "at_once"), [("1", 1), ("2", 2), ("3", 3), ("0", 4)])
def test_node_action_limit_caps_concurrent_operations(limit: str, at_once: int) -> None:
    text = f"property stonith-enabled=false node-action-limit={limit}\nrsc_defaults target-role=Stopped\n{SLOW}"
    session = Session("two-servers", configure=text)
    assert session.run("node1", "crm_attribute -t rsc_defaults -n target-role -v Started").exit == 0
    assert measure_peak_starts(session, 30) == at_once
    session.settle()
    assert session.run("node1", "crm_mon -1 | grep -c Started").stdout == "8\n"
