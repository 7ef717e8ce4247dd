"""Tests that an explanation names the group, the member, or the node that decided, and has a remedy that works."""

import re

import pytest

from hasim import Cluster, Session
from tests.explain.live.test_prevention_table import A, B, build
from tests.explain.live.test_remedy_trials import play, type_remedy

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("clone", ["", "clone gs g"])
@pytest.mark.parametrize("command", ["crm resource restart a", "crm_resource --force-stop --resource a"])
def test_restart_with_an_earlier_member_names_the_group(command: str, clone: str) -> None:
    session = play(build(A, B, "group g a b", clone), [command])
    assert "an earlier member of its group" in session.why("b").summary


@pytest.mark.parametrize("verb", ["power", "standby"])
def test_unavailable_node_is_not_the_only_reason_if_another_is_available(verb: str) -> None:
    cluster = Cluster(["n1", "n2", "n3"])
    for name in "abc":
        cluster.add_resource(name)
    if verb == "power":
        cluster.power("n1", on=False)
    else:
        cluster.standby("n1")
    assert "same score on n2" in cluster.why("c").summary


def test_member_in_maintenance_is_named_if_it_blocks_a_recovery() -> None:
    session = play(Session("tutorial"), ["crm resource maintenance httpd on"])
    session.kill("vip")
    assert "httpd is in maintenance mode" in session.why("vip").summary


def test_expired_failure_can_be_cleaned_up_before_the_recheck() -> None:
    session = build(f"{A} meta migration-threshold=1 failure-timeout=60", dialect="1.1")
    session.kill("a")
    session.kill("a")
    session.wait(120)
    assert not session.running()["a"]
    assert type_remedy(session, session.remedies("a")[0], "crm").running()["a"]


def test_remedy_is_found_although_the_scheduler_cannot_foresee_a_promotion() -> None:
    lines = [
        "property stonith-enabled=false maintenance-mode=true",
        "primitive data ocf:pacemaker:Stateful",
        "clone mirror data meta promotable=true",
        A,
        "colocation c inf: a mirror:Promoted",
        "order o Mandatory: mirror:promote a:start",
    ]
    session = Session("two-servers", configure="\n".join(lines))
    assert type_remedy(session, session.remedies("a")[0], "crm").running()["a"]


@pytest.mark.parametrize(
    ("meta", "line", "option"),
    [
        ("critical=false", "crm configure colocation together inf: web vip", "critical=false"),
        ("critical=false", "crm configure group site vip web", "critical=false"),
        ("", "pcs constraint colocation add web with vip influence=false", "influence=false"),
        ("critical=false", "crm configure colocation together inf: web vip; crm node standby node2", ""),
    ],
)
def test_missing_influence_is_named_if_it_prevents_the_failover(meta: str, line: str, option: str) -> None:
    cluster = Cluster(["node1", "node2"], stickiness=100)
    cluster.add_resource("vip")
    cluster.run("node1", f"crm configure primitive web Dummy op monitor interval=10s meta migration-threshold=1 {meta}")
    cluster.run("node1", line)
    cluster.settle()
    cluster.kill("web")
    assert cluster.running()["web"] == []
    assert re.findall(r"(?:critical|influence)=false", cluster.why("web").summary) == ([option] if option else [])
