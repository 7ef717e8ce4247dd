"""Compare the parameter checks of fence agents with a recording of the real agents."""

import json

import pytest

from hasim import Session
from tests.simulator.stack.fence_agent_results import COMMANDS, DEVICES, RECORDING, mask_times

RECORDED = json.loads(RECORDING.read_text(encoding="utf-8"))


@pytest.fixture(scope="module")
def shell() -> Session:
    session = Session("two-servers")
    session.run("node1", "yum install -y fence-agents")
    return session


@pytest.mark.parametrize("command", COMMANDS)
def test_command_matches_real_agent(shell: Session, command: str) -> None:
    result = shell.run("node1", command)
    stderr = mask_times(result.stderr).partition("hasim: ")[0]
    assert {"exit": result.exit, "stdout": mask_times(result.stdout), "stderr": stderr} == RECORDED["commands"][command]


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize(("agent", "parameters"), DEVICES)
def test_invalid_device_fails_to_start_and_to_fence(agent: str, parameters: str) -> None:
    error = RECORDED["monitors"][f"{agent} {parameters}"]["stderr"].splitlines()[0]
    parameters += " disable_timeout=false"  # The recorded agents ran outside the fencer, with timeouts enabled.
    session = Session("two-servers")
    session.run("node1", f"crm -F configure primitive st stonith:{agent} params {parameters} pcmk_host_list=node2")
    session.settle()
    assert not session.running()["st"]
    assert session.run("node1", "stonith_admin --reboot node2").exit != 0
    log = mask_times(session.run("node1", "journalctl").stdout)
    assert f"stderr: [ {error} ]" in log
    assert f"using st returned 1 ({error.removeprefix('TIME ERROR: ')})" in log


def test_device_is_not_checked_if_scenario_does_not_define_hardware() -> None:
    session = Session("two-servers", power_switch="10.0.0.1")
    session.run("node1", "crm -F configure primitive st stonith:fence_ipmilan params ip=10.0.0.1 privlvl=admin")
    session.settle()
    assert session.running()["st"]
    assert session.run("node1", "stonith_admin -K -a fence_ipmilan -o ip=10.0.0.1 -o privlvl=admin").exit == 1
