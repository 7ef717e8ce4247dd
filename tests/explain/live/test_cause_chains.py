"""Tests that a diagnosis follows an intermediate state to its own cause, and promises no more than was tried."""

import pytest

from hasim import Session

pytestmark = pytest.mark.slow

APP = "primitive app ocf:pacemaker:Dummy\nlocation home app 100: node1\nlocation spare app 50: node2\n"


def run(session: Session, *lines: str, node: str = "node1") -> Session:
    for line in lines:
        assert session.run(node, line).exit == 0
        session.settle()
    return session


def lose_node1(configure: str) -> Session:
    session = Session("two-servers", configure=APP + configure)
    session.power("node1", on=False)
    session.wait(120)
    return session


def test_anti_colocation_is_named_and_replaced() -> None:
    session = Session(
        "two-servers",
        configure="property stonith-enabled=false\nprimitive vip IPaddr2 params ip=192.168.0.210 cidr_netmask=24\n"
        "primitive httpd apache\ncolocation apart -inf: httpd vip",
    )
    finding = session.diagnose()[0]
    assert "the constraint apart has the score -INFINITY" in finding.cause
    assert "制約 apart のスコアが -INFINITY" in session.diagnose(lang="ja")[0].cause
    for commands in (finding.remedies[0].commands, finding.remedies[0].pcs):
        fixed = run(session.fork(), *commands)
        assert "apart" not in fixed.run("node1", "crm configure show").stdout
        assert fixed.running()["vip"] == fixed.running()["httpd"] != []


def test_move_names_its_trigger_and_its_constraint() -> None:
    session = Session("two-servers", configure=APP + "property stonith-enabled=false")
    run(session, "crm configure location better app 500: node2")
    assert "because the location constraint better was created. The constraint better" in session.why("app").cause
    assert "制約 better（location）が作成され、その結果" in session.why("app", lang="ja").cause


def test_manual_repair_is_not_called_sufficient() -> None:
    session = Session("two-servers", configure="property stonith-enabled=false")
    run(session, "pcs resource create fs Filesystem device=/dev/sdb1 directory=/mnt fstype=xfs")
    assert "this error may hide others" in str(session.why("fs"))
    assert "ほかのエラーが隠れていないか" in str(session.why("fs", lang="ja"))


def test_member_that_overrides_maintenance_waits_for_its_group() -> None:
    lines = ("stop web", "maintenance web on", "start web", "maintenance vip off")
    session = run(Session("tutorial"), *(f"crm resource {line}" for line in lines))
    assert "web is in maintenance mode" in session.diagnose()[0].cause


def test_broken_device_is_named_after_history_cleanup() -> None:
    session = lose_node1("primitive f stonith:fence_ipmilan params ip=192.168.0.99 username=a pcmk_host_list=node1")
    run(session, "pcs stonith history cleanup", node="node2")
    for lang in ("en", "ja"):
        assert "192.168.0.99" in session.why("app", lang=lang).cause


def test_device_that_has_not_opted_in_is_not_called_banned() -> None:
    session = lose_node1(
        "property symmetric-cluster=false\nprimitive pdu stonith:fence_apc params ip=192.168.0.250 username=apc "
        'password=apc pcmk_host_map="node1:1;node2:2"'
    )
    for lang in ("en", "ja"):
        assert all("symmetric-cluster=false" in session.why(name, lang=lang).cause for name in ("app", "node1"))


def test_missing_ping_instance_is_explained() -> None:
    lines = ("resource meta clone_ping set clone-max 1", "configure location pp clone_ping -inf: node2")
    session = run(Session("tutorial"), *(f"crm {line}" for line in (*lines, "configure location ww web -inf: node1")))
    session.wait(30)
    for lang in ("en", "ja"):
        cause = session.why("web", lang=lang).cause
        assert " pp " in cause
        assert "clone-max=1" in cause
