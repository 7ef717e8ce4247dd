"""Tests that Check, `Session.diagnose`, and ``hasim check`` report the same unsafe settings."""

import pytest

from hasim import Session
from hasim.course.harm.rules import find_harm
from hasim.course.harm.survey import Survey
from hasim.importers import parse_config

pytestmark = pytest.mark.slow

DEVICE = "switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc pcmk_host_map='node1:1;node2:2'"


@pytest.fixture(scope="module")
def healthy() -> Session:
    session = Session("tutorial")
    session.run("node1", f"crm configure primitive {DEVICE} op monitor interval=60s")
    session.run("node1", "crm configure property stonith-enabled=true no-quorum-policy=stop")
    session.settle()
    return session


def change(session: Session, command: str) -> Session:
    fork = session.fork()
    assert not fork.run("node1", command).exit
    fork.settle()
    return fork


def test_healthy_cluster_has_no_hazard(healthy: Session) -> None:
    assert healthy.diagnose() == []


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize(
    ("command", "words"),
    [
        ("crm configure set switch.monitor.on-fail ignore", "switch has op monitor on-fail=ignore"),
        ("crm configure set httpd.monitor.on-fail block", "does not restart"),
        ("crm configure property startup-fencing=false", "startup-fencing=false"),
        ("crm configure property cluster-recheck-interval=24h", "far above"),
        ("crm configure property stonith-max-attempts=1", "far below"),
        ("crm_attribute --name stonith-timeout --update 1s", "stonith-timeout=1s"),
        ("crm resource param switch set pcmk_delay_base 5min", "90 seconds"),
    ],
)
def test_unsafe_setting_is_reported_everywhere(healthy: Session, command: str, words: str) -> None:
    session = change(healthy, command)
    (finding,) = session.diagnose()
    assert (finding.situation, words in finding.cause) == ("hazard", True)
    assert f"warning: {finding.cause}" in parse_config(session.cib().text()).list_assumptions()
    start = Survey(healthy.world)
    assert words in next(find_harm(start, start, Survey(session.world))).describe("en")


def test_hazard_on_both_nodes_is_one_finding_after_the_others(healthy: Session) -> None:
    session = change(healthy, "systemctl enable httpd; ssh node2 systemctl enable httpd; crm node standby node2")
    *others, last = session.diagnose()
    assert [each.subject for each in others] == ["node2"]
    assert last.cause.startswith("httpd is enabled on node1 and node2")
