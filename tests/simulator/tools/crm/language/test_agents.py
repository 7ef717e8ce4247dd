"""Tests that the agent table matches the metadata of the real agents."""

import subprocess
import xml.etree.ElementTree as ElementTree

import pytest

from hasim.simulator.tools.crm.language.agents import find_providers, get_agent, list_agent_names
from tests.support import require_program


def test_agents_are_found_by_provider():
    assert find_providers("Dummy") == ["heartbeat", "pacemaker"]
    assert find_providers("ping") == ["pacemaker"]
    assert find_providers("nosuch") == []
    assert get_agent("ocf:heartbeat:nosuch") is None


def test_monitor_recommendations_are_per_role():
    stateful = get_agent("ocf:pacemaker:Stateful")
    assert stateful is not None
    assert stateful.get_advised("monitor", "interval", "Unpromoted") == "11s"
    assert stateful.get_advised("monitor", "interval") == "10s"
    assert stateful.get_advised("monitor", "interval", "Master") is None


@pytest.mark.differential
@pytest.mark.parametrize("name", ["ocf:heartbeat:apache", "ocf:heartbeat:IPaddr2", "ocf:pacemaker:ping"])
def test_tutorial_agents_match_real_metadata(name):
    program = require_program("crm_resource")
    done = subprocess.run([program, "--show-metadata", name], capture_output=True, text=True, check=False)
    if done.returncode:
        pytest.skip(f"{name} is not installed")
    root = ElementTree.fromstring(done.stdout)
    known = get_agent(name)
    assert known is not None
    assert list(known.parameters) == [parameter.get("name") for parameter in root.iter("parameter")]
    required = [parameter.get("name") for parameter in root.iter("parameter") if parameter.get("required") == "1"]
    assert [parameter.name for parameter in known.parameters.values() if parameter.required] == required
    advised = {(action.get("name"), action.get("timeout")) for action in root.iter("action") if action.get("timeout")}
    ours = {(action.name, action.advised.get("timeout")) for action in known.actions}
    assert {advice for advice in advised if advice[0] not in ("meta-data", "validate-all")} <= ours


@pytest.mark.slow
def test_every_listed_agent_declares_actions():
    for name in list_agent_names():
        known = get_agent(name)
        assert known is not None
        assert known.actions, name
