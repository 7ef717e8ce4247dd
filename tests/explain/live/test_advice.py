"""Tests that explanations use what was recorded, and that their advice is safe, consistent and effective."""

import pytest

from hasim import Session
from hasim.explain.cluster_copy import run_scheduler
from hasim.explain.live.subject import explain_subject
from hasim.explain.remedies.candidates import CandidateGenerator
from tests.explain.live.test_common_mistakes import APACHE, APP, DB, STATUS_CONF, UNIT, build, run

pytestmark = pytest.mark.slow


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(
    ("text", "damage", "repair", "cause"),
    [
        (APACHE, f"mv {STATUS_CONF} /tmp/saved", f"mv /tmp/saved {STATUS_CONF}", "404 Not Found"),
        (UNIT, "systemctl mask httpd", "systemctl unmask httpd", "is masked"),
        (APACHE, "echo Lisen 80 > /etc/httpd/conf.d/a.conf", "rm /etc/httpd/conf.d/a.conf", "Invalid command"),
        (APACHE.replace("127.0.0.1", "192.168.0.50"), "true", "ip addr add 192.168.0.50/24 dev ens33", "did not have"),
        (APACHE.replace(" op ", " testregex=absent op "), "true", f"rm {STATUS_CONF}", "did not match testregex"),
    ],
)
def test_later_changes_do_not_alter_the_cause_of_a_failure(text: str, damage: str, repair: str, cause: str) -> None:
    session = build("")
    run(session, damage)
    run(session, f"crm -F configure {text}", "node1")
    run(session, repair)
    assert cause in explain_subject(session.world, session.records(), "app", "en").agent_error
    assert cause not in session.why("app").agent_error, "the error no longer occurs"


def test_healthy_nodes_are_not_blamed_while_the_cluster_starts() -> None:
    session = Session("bare")
    run(session, "yum install -y pacemaker pcs; systemctl start pcsd; echo hacluster:a | chpasswd")
    session.run("node1", "pcs host auth node1 node2 -u hacluster -p a; pcs cluster setup demo node1 node2 --start")
    assert "UNCLEAN" in session.run("node1", "crm_mon -1").stdout
    situations = set()
    for _ in range(60):
        for explanation in (session.why("node1"), session.why("node2")):
            situations.add(explanation.situation)
            assert not explanation.remedies
        session.wait(0.5)
    assert situations == {"electing", "node-idle"}


def test_fencing_is_confirmed_only_for_a_node_that_is_off() -> None:
    session = build(APP + "location home app 9: node2", fencing=True)
    for device in session.cib().resources.walk():
        if device.get("class") == "stonith":
            run(session, f"crm -w resource stop {device.id}", "node1")
    session.fault("cut", between=["node1", "node2"])
    session.wait(30)
    for name in ("app", "node2"):
        text = str(session.why(name, seen_from="node1"))
        assert "power off node2 by hand" in text
        assert "--confirm" not in text
    session.fault("power-off", node="node2")
    enable, remedy = session.why("app").remedies
    assert enable.commands == ("crm resource start f",)
    assert remedy.commands == ("stonith_admin --confirm node2",)
    assert "warning" in str(remedy)


@pytest.mark.parametrize(("text", "is_offered"), [(APP, True), (f"{APP}{DB}clone dbs db meta promotable=true", False)])
def test_disabling_fencing_is_suggested_only_without_shared_data(text: str, is_offered: bool) -> None:
    session = Session("two-servers", configure=f"property stonith-enabled=true\n{text}")
    assert [remedy.risk for remedy in session.remedies("app") if remedy.risk] == ["data"] * is_offered
    assert not any(remedy.risk for remedy in session.remedies("app", "node1"))


@pytest.mark.parametrize(
    ("properties", "name"),
    [("stonith-enabled=true", "stonith-enabled"), ("fencing-enabled=true stonith-enabled=false", "fencing-enabled")],
)
def test_property_is_changed_under_its_effective_name(properties: str, name: str) -> None:
    text = f"node 1: ash\nnode 2: elm\nprimitive job Dummy\nproperty {properties} dc-version=3.0.2\n"
    session = Session.from_config(text)
    (change,) = CandidateGenerator(run_scheduler(session.world).cluster).suggest_disabling_fencing()
    assert change.crm == f"crm configure property {name}=false"


@pytest.mark.exhaustive
@pytest.mark.parametrize("tools", ["crm", "pcs"])
def test_advice_ends_a_fencing_loop(tools: str) -> None:
    session = build("", fencing=True)
    agent = "/usr/lib/ocf/resource.d/pacemaker/Dummy"
    run(session, "systemctl enable corosync pacemaker")
    run(session, f"crm configure {APP}", "node1")
    session.write("node2", agent, "#!/bin/sh\nexit 1\n")
    session.run("node2", f"chmod +x {agent}; crm resource refresh app")
    session.wait(300)
    for remedies in (session.why("node2").remedies, session.remedies("app", "node2")):
        assert not any("cluster start" in command for remedy in remedies for command in remedy.commands)
    explanation = session.why("node2")
    assert explanation.cause.startswith("node2 has been in a fencing loop")
    assert session.diagnose()[0].cause.startswith("node2 has been in a fencing loop")
    assert "as soon as node2 is up, keep its cluster services from starting at boot" in str(explanation.remedies[0])
    disable, repair = explanation.remedies[0].changes
    assert disable.get_command(tools)
    assert not repair.get_command(tools)
    while session.run(disable.node, disable.get_command(tools)).exit:
        session.wait(1)
    session.wait(200)
    count = len(session.records())
    session.wait(300)
    assert "fenced" not in {record.kind for record in session.records()[count:]}
    assert "app is repaired on node2" in str(session.why("node2").remedies[0])


@pytest.mark.exhaustive
def test_repeated_power_tests_are_not_a_fencing_loop() -> None:
    session = build(APP, fencing=True)
    run(session, "systemctl enable corosync pacemaker")
    for _ in range(3):
        session.fault("power-off", node="node2")
        session.wait(100)
    assert "loop" not in session.why("node2").cause


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("dialect", ["2.1", "1.1", "3.0"])
@pytest.mark.parametrize("tools", ["crm", "pcs"])
def test_remedy_adds_the_colocation_that_the_explanation_asks_for(tools: str, dialect: str) -> None:
    clone = "ms dbs db" if dialect == "1.1" else "clone dbs db meta promotable=true"
    text = (
        f"property stonith-enabled=false\nprimitive db ocf:pacemaker:Stateful\n{clone}\n"
        "primitive vip IPaddr2 params ip=192.168.0.50\norder o Mandatory: dbs:promote vip:start\n"
    )
    session = Session("two-servers", configure=text, dialect=dialect)
    session.replay.tools = tools
    explanation = session.why("vip")
    assert "No colocation" in str(explanation)
    assert ("pcs " in str(explanation), "crm " in str(explanation)) == (tools == "pcs", tools == "crm")
    assert session.run("node1", getattr(explanation.remedies[0].changes[0], tools)).exit == 0
    session.settle()
    assert "No colocation" not in str(session.why("vip"))


@pytest.mark.exhaustive
def test_packaged_cluster_is_destroyed_only_while_it_has_no_resources() -> None:
    session = Session("bare", os="ubuntu")
    run(session, "apt install -y pacemaker pcs; echo hacluster:a | chpasswd")
    run(session, "pcs host auth node1 node2 -u hacluster -p a", "node1")
    used = session.fork()
    run(used, "pcs resource create app ocf:pacemaker:Dummy", "node1")
    assert "node1# pcs cluster destroy" not in str(used.why("node2"))
    for node in session.nodes:
        remedy = session.why("node2").remedies[0]
        assert (remedy.changes[0].node, remedy.pcs) == (node, ("pcs cluster destroy",))
        assert "warning" in str(remedy)
        run(session, remedy.pcs[0], node)
    assert session.run("node1", "pcs cluster setup demo node1 node2").exit == 0


def test_fencing_in_progress_is_not_confirmed() -> None:
    session = build(APP, fencing=True)
    session.fault("cut", between=["node1", "node2"])
    causes = set()
    for _ in range(20):
        explanation = session.why("node2")
        causes.update(cause.key for cause in explanation.causes)
        assert "confirm" not in str(explanation)
        session.wait(0.5)
    assert "unclean" in causes
