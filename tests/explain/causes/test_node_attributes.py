"""Tests that stubs set the node attributes of monitoring agents, and how unknown attributes are explained."""

from pathlib import Path

import pytest

from hasim import Session
from hasim.cli import main
from hasim.i18n import translate
from hasim.importers import parse_config

pytestmark = pytest.mark.slow

BASE = "property stonith-enabled=false\nprimitive app Dummy\n"


def configure(agent: str, rule: str) -> str:
    return f"{BASE}primitive watch {agent} op monitor interval=10\nclone watches watch\nlocation needs app rule {rule}"


@pytest.mark.parametrize(
    ("agent", "name", "value"),
    [
        ('ocf:lustre:healthLNET params host_list="a@tcp b@tcp" multiplier=1001', "pingd", "2002"),
        ("ocf:lustre:healthLUSTRE", "lustred", "1"),
        ("ocf:heartbeat:pingd params host_list=gw name=net", "net", "1"),
        ("ocf:heartbeat:ethmonitor params interface=eth1", "ethmonitor-eth1", "1"),
        ("ocf:heartbeat:ovsmonitor params bond=b0 bridge=br multiplier=7", "ovsmonitor-b0", "7"),
        ("ocf:heartbeat:storage-mon params drives=/dev/sdb", "#health-watch", "green"),
        ("ocf:heartbeat:SAPInstance params InstanceName=XY1_ERS01_ers IS_ERS=true", "runs_ers_XY1", "1"),
        ("ocf:pacemaker:HealthCPU", "#health-cpu", "green"),
        ("ocf:pacemaker:HealthIOWait", "#health-iowait", "green"),
        ("ocf:pacemaker:HealthSMART", "#health-smart", "green"),
        ("ocf:pacemaker:SysInfo", "#health_disk", "green"),
        ("ocf:pacemaker:attribute params active_value=yes", "opa-watch", "yes"),
    ],
)
def test_stub_sets_attribute_on_healthy_node(agent: str, name: str, value: str) -> None:
    config = parse_config(configure(agent, f"-inf: not_defined {name} or {name} ne {value}"))
    assert not [note for note in config.notes if note.key.startswith("attribute")]
    assert not config.create_explainer().why("app").is_problem
    assert Session._from_header(config.build_header()).running()["app"]


def test_attribute_tracks_link_and_resource_state() -> None:
    text = configure("ocf:heartbeat:ethmonitor params interface=eth0 name=link", "-inf: link ne 1")
    session = Session.from_config(text)
    session.fault("unplug", node="node2")
    session.wait(30)
    assert [session.view(node).attributes[node]["link"] for node in session.nodes] == ["1", "0"]  # type: ignore[union-attr]
    session.run("node1", "crm -w resource stop watches")
    session.settle()
    assert "link" not in session.view("node1").attributes.get("node1", {})  # type: ignore[union-attr]


def test_recorded_attribute_value_is_preserved() -> None:
    session = Session.from_config(configure("ocf:pacemaker:HealthCPU", "-inf: #health-cpu eq red"))
    recorded = session.run("node1", "cibadmin -Q").stdout.replace('value="green"', 'value="red"')
    resumed = Session.from_config(recorded)
    resumed.wait(60)
    assert resumed.running()["app"] == []
    assert "#health-cpu is red" in resumed.why("app").cause


@pytest.mark.parametrize(
    "rule", ["-inf: not_defined ready", "100: ready eq 1\nproperty symmetric-cluster=false"], ids=["ban", "opt-in"]
)
def test_attribute_of_unknown_agent_is_undetermined(rule: str) -> None:
    config = parse_config(configure("ocf:acme:watcher", rule))
    assert any("the value of the node attribute ready is unknown" in line for line in config.list_warnings())
    for explanation in (Session._from_header(config.build_header()).why("app"), config.create_explainer().why("app")):
        assert explanation.cause.startswith("hasim cannot determine whether app would run")
        assert "ready" in explanation.cause
        assert explanation.remedies == ()


def test_unset_attribute_is_reported_as_cause_without_stub() -> None:
    session = Session.from_config(BASE + "location needs app rule -inf: not_defined ready")
    cause = translate("explain.attribute-unset", "en", id="needs", nodes="node1 and node2", name="ready")
    assert session.why("app").cause == translate("situation.stopped", "en", subject="app", causes=cause)


def test_check_is_inconclusive_with_an_unknown_attribute(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path = tmp_path / "cluster.crm"
    path.write_text("node 1: a\n" + configure("ocf:acme:watcher", "-inf: not_defined ready"), encoding="utf-8")
    assert main(["check", str(path), "--seconds", "0", "--workers", "1"]) != 0
    assert capsys.readouterr().out.startswith("INCONCLUSIVE")


@pytest.mark.parametrize("daemon", ["controld", "based", "execd", "attrd"])
def test_running_ping_is_never_said_to_be_stopped(daemon: str) -> None:
    session = Session("tutorial")
    session.run("node1", f"kill -9 $(pidof pacemaker-{daemon})")
    session.settle()
    assert session.running()["ping"] == ["node1", "node2"]
    assert "ping is not running" not in str(session.why("vip"))
