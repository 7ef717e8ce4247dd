"""Tests for the example agent in docs/how-to/extend.md."""

import re
from importlib import import_module
from pathlib import Path

import pytest

from hasim import Session

GUIDE = Path(__file__).parents[4] / "docs" / "how-to/extend.md"
AGENT_SOURCE, SHELL_COMMANDS = re.findall(r"(?ms)^```(?:python|bash)\n(.*?)^```", GUIDE.read_text(encoding="utf-8"))[:2]
NAME = "ocf:lesson:Counter"


@pytest.fixture(autouse=True)
def _register_agent(monkeypatch: pytest.MonkeyPatch) -> None:
    """Register the documented agent class for the duration of a test."""
    register = import_module("hasim.simulator.stack.agents.base")
    monkeypatch.setattr(register, "_agents", dict(register._agents))
    exec(compile(AGENT_SOURCE, str(GUIDE), "exec"), {})


def test_documented_resources_start_and_fail_over() -> None:
    session = Session("two-servers", configure="property stonith-enabled=false no-quorum-policy=ignore")
    for line in SHELL_COMMANDS.splitlines():
        result = session.run("node1", line)
        assert (result.exit, result.stderr) == (0, ""), line
    session.settle()
    running = session.running()
    assert {*running} == {"c", "d"}
    session.fault("power-off", node=running["c"][0])
    session.settle()
    assert [*session.running().values()] == [session.running()["c"]] * 2
    assert session.running()["c"] != running["c"]


def test_tools_validate_custom_agent_parameters() -> None:
    session = Session("two-servers")
    assert "nosuch" in session.run("node1", f"crm configure primitive c {NAME} params nosuch=1").stderr
    assert "nosuch" in session.run("node1", f"pcs resource create d {NAME} nosuch=1").stderr
    assert NAME in session.run("node1", "pcs resource list").stdout


def test_custom_agent_is_not_stubbed_in_imported_cluster() -> None:
    session = Session("own", cib=_build_cib())
    assert session.world.stub_agents == frozenset()
    (place,) = session.running()["c"]
    assert session.run(place, "cat /run/lesson-counter").stdout == "1\n"


def _build_cib() -> str:
    primitive = '<primitive id="c" class="ocf" provider="lesson" type="Counter"/>'
    off = '<nvpair id="s" name="stonith-enabled" value="false"/>'
    return (
        '<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>'
        f'<crm_config><cluster_property_set id="o">{off}</cluster_property_set></crm_config>'
        '<nodes><node id="1" uname="db1"/><node id="2" uname="db2"/></nodes>'
        f"<resources>{primitive}</resources><constraints/></configuration><status/></cib>"
    )
