"""Tests for the goal that injects faults on a copy of the cluster."""

from functools import cache

import pytest

from hasim import Session
from hasim.analysis import failover_trial
from hasim.course import ExerciseResult
from hasim.course.activities.factory import build_task
from hasim.i18n import LANGUAGES

FENCED = {"resources": ["web"], "faults": ["kill", "power-off", "partition"], "fencing": True}
HOST_MAP = "crm_resource -r switch -p pcmk_host_map -v"


def run(session: Session, *commands: str) -> Session:
    session = session.fork()
    for command in commands:
        assert session.run("node1", command).exit == 0, command
        session.settle()
    return session


@cache
def build_fenced_cluster() -> Session:
    return run(
        Session("tutorial"),
        "pcs stonith create switch fence_apc ip=192.168.0.250 username=apc password=apc",
        f"{HOST_MAP} 'node1:1;node2:2'",
        "crm configure property stonith-enabled=yes no-quorum-policy=stop",
    )


def evaluate(session: Session, lang: str = "en", **options: object) -> ExerciseResult:
    table = {"text": "up", "goals": {"failover": options}}
    return build_task("test/up", table).evaluate(session, lang=lang)


@pytest.mark.slow
def test_fenced_cluster_passes_and_is_unchanged():
    session = build_fenced_cluster()
    world = session.world
    result = evaluate(session, **FENCED)
    assert (result.done, result.trial) == (True, ())
    assert session.world is world


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(
    ("command", "observation"),
    [
        (f"{HOST_MAP} node1:1", "node1 is repaired, then node2 loses power. node2 was not fenced"),
        (f"{HOST_MAP} 'node1:2;node2:1'", "node2 was reset although the fault was on node1"),
        ("crm_resource -r switch -p password -v wrong", "node1 was not fenced"),
        ("crm configure property stonith-enabled=off", "active on two nodes"),
        ("crm configure property no-quorum-policy=ignore", "did not settle"),
        ("pcs resource op remove vip monitor", "vip has no monitor"),
        ("echo Nonsense >> /etc/httpd/conf/httpd.conf", "web stayed down"),
        ("crm resource ban web node2", "bans web from node2"),
        (
            "ssh node2 'systemctl start firewalld; firewall-cmd --add-service=high-availability'",
            "A client does not get the page",
        ),
        ("crm resource stop httpd", "httpd is not running"),
    ],
)
def test_rejection_says_what_was_observed(command, observation):
    session = run(build_fenced_cluster(), command)
    results = {lang: evaluate(session, lang, **FENCED | {"resources": ["vip", "httpd"]}) for lang in LANGUAGES}
    assert not any(result.done for result in results.values())
    assert observation in results["en"].hint
    assert results["ja"].hint not in ("", results["en"].hint)


@pytest.mark.exhaustive
def test_hint_asks_for_a_cleanup_if_an_earlier_failure_blocks_a_node():
    session = run(build_fenced_cluster(), "crm_attribute -t status -N node2 -n 'fail-count-httpd#start_0' -v INFINITY")
    assert "clean up the earlier failures" in evaluate(session, **FENCED).hint
    assert "clean up" not in evaluate(run(build_fenced_cluster(), "crm resource ban web node2"), **FENCED).hint


@pytest.mark.slow
def test_trial_inputs_reproduce_the_outage():
    session = run(build_fenced_cluster(), f"{HOST_MAP} node1:1")
    for entry in evaluate(session, **FENCED).trial:
        session.apply(entry)
    assert (session.view("node1").nodes["node2"], session.running()["httpd"]) == ("unclean", [])


@pytest.mark.slow
def test_check_simulates_each_fault_once(monkeypatch):
    events, inject = [], failover_trial.inject_disturbance
    monkeypatch.setattr(failover_trial, "inject_disturbance", lambda *args: events.append(args[1].key) or inject(*args))
    session = run(Session("tutorial"), "crm resource ban web node2")
    assert evaluate(session, resources=["httpd"]).hint
    assert events == ["fails:node1:httpd", "power-off:node1"]


def test_fault_without_effect_is_not_a_pass():
    assert "had no effect" in evaluate(Session("tutorial"), faults=["kill"], kill=["missing"]).hint


@pytest.mark.parametrize(("policy", "is_safe"), [("stop", True), ("freeze", False)])
@pytest.mark.parametrize("fault", ["unplug", "partition"])
def test_isolated_node_must_stop_its_resources(policy, is_safe, fault):
    configure = f"property stonith-enabled=false no-quorum-policy={policy}\nprimitive db ocf:pacemaker:Dummy"
    session = Session("two-servers", nodes=["node1", "node2", "node3"], configure=configure)
    assert evaluate(session, faults=[fault]).done is is_safe


def test_unknown_fault_is_an_error():
    with pytest.raises(ValueError, match="unknown fault 'flood'"):
        evaluate(Session("tutorial"), faults=["flood"])
