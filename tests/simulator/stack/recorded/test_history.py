"""Tests that the simulated CIB status section matches a real cluster's, except for times and call IDs."""

import subprocess
from collections.abc import Mapping
from pathlib import Path

import pytest

from hasim.core.cib import Cib
from hasim.simulator.stack import World
from tests.support import require_program, require_shared
from tests.support.clusters import after, fault, kill_daemon, kill_httpd, tutorial

VOLATILE_ATTRIBUTES = {"transition-key", "transition-magic", "call-id", "last-rc-change", "exec-time"}


def read_history_entries(cib: Cib) -> dict[tuple[str, str], Mapping[str, str]]:
    """Return all operation history entries without the attributes that vary between runs."""
    found = {}
    for state in cib.status.all("node_state"):
        for element in state.walk():
            if element.tag == "lrm_rsc_op":
                kept = {name: text for name, text in element.attributes.items() if name not in VOLATILE_ATTRIBUTES}
                found[state.get("uname") or "", element.id] = kept
    return found


@pytest.mark.conformance
@pytest.mark.unpublished
def test_operation_history_after_failover_matches_recording() -> None:
    """The comparison includes operations, IDs, exit statuses, and digests."""
    recorded = Cib.parse(
        require_shared("real-cluster", "13-kill-httpd-node1-3-failover", "cib.xml").read_text(encoding="utf-8")
    )
    cib = after(tutorial(), *[kill_httpd("node1")] * 3).stacks["node1"].cib
    assert cib is not None
    assert read_history_entries(cib) == read_history_entries(recorded)
    assert list(cib.root.attributes) == list(recorded.root.attributes)


WORLDS = {
    "tutorial": lambda: tutorial(),
    "failed": lambda: after(tutorial(), kill_httpd("node1")),
    "failover": lambda: after(tutorial(), *[kill_httpd("node1")] * 3),
    "lost node": lambda: after(tutorial(), fault("power-off", node="node2")),
    "healed split": lambda: after(
        tutorial(), fault("cut", between=["node1", "node2"]), fault("heal", between=["node1", "node2"])
    ),
    "new controller": lambda: after(tutorial(), kill_daemon("node2", "pacemaker-controld")),
}


@pytest.mark.differential
@pytest.mark.parametrize("name", WORLDS)
def test_real_tools_accept_cib_and_schedule_no_actions(name: str, tmp_path: Path) -> None:
    require_program("crm_verify")
    world: World = WORLDS[name]()
    cib = world.stacks["node1"].cib
    assert cib is not None
    path = tmp_path / "cib.xml"
    path.write_text(cib.text(), encoding="utf-8")
    verify = subprocess.run(["crm_verify", "-x", path], capture_output=True, text=True, check=False)
    assert (verify.returncode, verify.stderr) == (0, "")
    require_program("crm_simulate")
    simulate = subprocess.run(["crm_simulate", "-S", "-x", path], capture_output=True, text=True, check=False)
    expected = simulate.stdout.partition("Transition Summary:")[2].partition("Revised Cluster Status:")[0]
    assert expected.split() == ["Executing", "Cluster", "Transition:"]
