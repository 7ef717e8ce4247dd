"""The agent table matches the metadata of the real agents."""

import subprocess
import xml.etree.ElementTree as ElementTree

import pytest

from hasim.tools.crmsh.agents import find_providers, get_agent, list_agent_names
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
    assert list(known.parameters) == [each.get("name") for each in root.iter("parameter")]
    required = [each.get("name") for each in root.iter("parameter") if each.get("required") == "1"]
    assert [each.name for each in known.parameters.values() if each.required] == required
    advised = {(each.get("name"), each.get("timeout")) for each in root.iter("action") if each.get("timeout")}
    ours = {(each.name, each.advised.get("timeout")) for each in known.actions}
    assert {each for each in advised if each[0] not in ("meta-data", "validate-all")} <= ours


def test_every_agent_can_be_read():
    for name in list_agent_names():
        known = get_agent(name)
        assert known is not None
        assert known.actions, name
