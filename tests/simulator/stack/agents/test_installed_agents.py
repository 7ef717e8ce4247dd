"""Compare the simulated agents with the real agents on this machine, whose text is never copied into hasim."""

import os
import subprocess
import xml.etree.ElementTree as ElementTree
from functools import cache
from pathlib import Path

import pytest

from hasim import Session
from hasim.simulator.stack import Simulation
from hasim.simulator.stack.agents import ActionPending, AgentCall
from hasim.simulator.stack.agents.import_all import list_agents
from hasim.simulator.stack.agents.script import run_metadata_action
from hasim.simulator.stack.daemons.daemon_state import OperationRequest
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.tools.crm.language.agents import get_agent, list_agent_names
from hasim.simulator.tools.runtime.shell_runner import run_line
from tests.simulator.stack.agents.real_agents import ROOT
from tests.support import require_program
from tests.support.clusters import servers

pytestmark = [
    pytest.mark.differential,
    pytest.mark.skipif(not (ROOT / "resource.d" / "heartbeat").is_dir(), reason="resource-agents is not installed"),
]

ENVIRONMENT = {"OCF_ROOT": str(ROOT), "PATH": os.defpath + ":/usr/sbin"}
MODELS = [
    name
    for name, agent in sorted(list_agents().items())
    if name.startswith("ocf:") and type(agent).__module__.startswith("hasim.") and name in list_agent_names()
]


def get_path(name: str) -> Path:
    return ROOT.joinpath("resource.d", *name.split(":")[1:])


@cache
def query_metadata(name: str) -> str:
    return subprocess.run([get_path(name), "meta-data"], env=ENVIRONMENT, capture_output=True, text=True).stdout


@pytest.mark.parametrize("name", MODELS)
def test_model_metadata_matches_real_agent(name: str) -> None:
    root, known, model = ElementTree.fromstring(query_metadata(name)), get_agent(name), list_agents()[name]
    assert known is not None
    parameters = [(p.get("name"), p.get("required") == "1", p.get("unique") == "1") for p in root.iter("parameter")]
    assert [(p.name, p.required, p.unique) for p in known.parameters.values()] == parameters
    actions = [dict(a.attrib) for a in root.iter("action") if a.get("name") not in ("meta-data", "validate-all")]
    assert [{"name": action.name, **action.advised} for action in known.actions] == actions
    if reloadable := {p.get("name") for p in root.iter("parameter") if p.get("reloadable") == "1"}:
        assert model.reloadable == reloadable


REQUIRED = {
    "Filesystem": "device=tmpfs directory=/mnt fstype=tmpfs",
    "IPaddr": "ip=192.168.0.77",
    "IPaddr2": "ip=192.168.0.77",
    "MailTo": "email=root",
    "anything": "binfile=/usr/bin/sleep",
    "ping": "host_list=192.168.0.99",
}
"""Parameters that each agent needs to pass validation."""
NOT_DEFAULTS = {
    # The configfile default is Debian-specific, and the testregex default is only a description.
    "apache": {"configfile", "testregex"},
    "IPaddr": {"nic"},  # The agent detects the interface.
    "ping": {"pidfile", "timeout"},  # The agent computes different values.
}


def observe(name: str, parameters: dict[str, str]) -> list[object]:
    """Probe, start, monitor, and stop a simulated agent, and return each result, duration, and machine state."""
    sim, seen = Simulation(servers()), list[object]()
    for action in ("monitor", "start", "monitor", "stop"):
        standard, provider, type_ = name.split(":")
        request = OperationRequest("RESOURCE_ID", standard, provider, type_, action, 0, 60_000, "", 0, parameters)
        call = AgentCall(sim, "node1", request, started_at=sim.time)
        while isinstance(outcome := list_agents()[name].execute(call), ActionPending) and call.elapsed < 60_000:
            sim.wait(outcome.after)
            call = call.resume(outcome)
        machine = call.machine
        seen += [outcome, sim.time, sorted(machine.files.entries), machine.processes, machine.interfaces]
    return seen


@pytest.mark.parametrize("name", MODELS)
def test_omitted_parameter_uses_real_default(name: str) -> None:
    type_ = name.rpartition(":")[2]
    given = dict(pair.split("=") for pair in REQUIRED.get(type_, "").split())
    defaults = {
        parameter.attrib["name"]: default
        for parameter in ElementTree.fromstring(query_metadata(name)).iter("parameter")
        for content in parameter.iter("content")
        if (default := content.get("default")) and parameter.get("name") not in NOT_DEFAULTS.get(type_, ())
    }
    assert observe(name, given) == observe(name, defaults | given)


@pytest.mark.exhaustive
def test_real_scripts_print_metadata_or_are_rejected() -> None:
    machine, identical = servers().machines["node1"], 0
    for path in sorted((ROOT / "resource.d").glob("*/[!.]*")):
        if path.is_file() and (data := path.read_bytes()).startswith(b"#!"):
            text = data.decode(errors="replace")
            copy = machine.with_file(f"{ROOT}/resource.d/local/{path.name}", text, mode=0o755)
            run = run_metadata_action(copy, "local", path.name)
            if not run.refusal:
                assert run.stdout == query_metadata(f"ocf:{path.parent.name}:{path.name}"), path
                identical += 1
    assert identical > 100


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(
    ("name", "options"),
    [
        ("ocf:heartbeat:Dummy", ""),
        ("ocf:heartbeat:Delay", "startdelay=2 stopdelay=3 mondelay=1"),
        ("ocf:pacemaker:Dummy", "op_sleep=1"),
        ("ocf:heartbeat:Stateful", "promotable"),
        ("ocf:pacemaker:Stateful", "promotable notify=true"),
    ],
)
def test_copy_of_real_script_fails_over(name: str, options: str) -> None:
    session = Session("two-servers", configure="property stonith-enabled=false\n")
    for node in session.world.nodes:
        session.write(node, f"{ROOT}/resource.d/local/Copy", get_path(name).read_text(encoding="utf-8"))
        session.run(node, f"chmod +x {ROOT}/resource.d/local/Copy")
    assert session.run("node1", f"pcs resource create r ocf:local:Copy {options}").exit == 0
    role = "Promoted" if "promotable" in options else "Started"
    session.settle()
    [first] = [node for node, found in session.history[-1].to_json()["resources"]["r"].items() if found == role]
    [second] = set(session.world.nodes) - {first}
    session.standby(first)
    state = session.history[-1].to_json()
    assert (state["resources"], state["failcounts"]) == ({"r": {second: role}}, {})
    assert find_running(session.world) == {"r": [second]}


@pytest.mark.parametrize(
    "script",
    [
        "echo $OCF_SUCCESS $OCF_ERR_GENERIC $OCF_ERR_ARGS $OCF_ERR_UNIMPLEMENTED $OCF_ERR_PERM $OCF_ERR_INSTALLED",
        "echo $OCF_ERR_CONFIGURED $OCF_NOT_RUNNING $OCF_RUNNING_MASTER $OCF_FAILED_MASTER [$OCF_RUNNING_PROMOTED]",
        "echo $__OCF_ACTION $OCF_RESOURCE_INSTANCE $OCF_CHECK_LEVEL $HA_RSCTMP $HA_VARRUN $HA_SBIN_DIR",
        *(
            f'for v in "" 0 1 08 1.5 -1 fF y yes Yes YES on On true True off; do ocf_is_{kind} "$v"; echo $?; done'
            for kind in ("true", "decimal", "hex", "octal")
        ),
        "ocf_is_probe; echo $?; OCF_RESKEY_CRM_meta_interval=5; ocf_is_probe; echo $?",
        "for n in '' 0 1; do OCF_RESKEY_CRM_meta_master_max=$n; ocf_is_ms; echo $?; done; ocf_is_clone; echo $?",
        "ocf_exit_reason '100% sure' 2>&1; ocf_exit_reason '%s and %d' a 2 2>&1",
        "for n in 0 5 10 30 x; do OCF_CHECK_LEVEL=$n; ocf_check_level 0 10 20; done",
        "for b in ls 'ls -l' /bin/sh nosuch ''; do have_binary \"$b\"; echo $?; done; check_binary nosuch 2>&1",
        "ocf_run echo hi; echo $?; ocf_run -q -warn sh -c 'echo no; exit 4'; echo $?",
        (
            "ocf_pidfile_status p; echo $?; echo 4000000 > p; ocf_pidfile_status p; echo $?;"
            " sleep 9 &> /dev/null & echo $! > p; ocf_pidfile_status p && ocf_stop_processes TERM 2 $!; echo $?"
        ),
        "for a in monitor status start monitor stop status print x; do ha_pseudo_resource n $a f; echo $?; done",
    ],
)
def test_shell_library_matches_real_ocf_shellfuncs(script: str, tmp_path: Path) -> None:
    text = f". /usr/lib/ocf/lib/heartbeat/ocf-shellfuncs\n{script}\n"
    command = [require_program("bash"), "-c", text, "agent", "monitor"]
    done = subprocess.run(
        command, cwd=tmp_path, env=ENVIRONMENT, capture_output=True, text=True, stdin=subprocess.DEVNULL
    )
    sim = Simulation(servers())
    sim.machines["node1"] = sim.machines["node1"].with_file("/root/agent", text)
    result = run_line(sim, "node1", "bash agent monitor")
    assert (result.stdout, result.exit) == (done.stdout, done.returncode)
