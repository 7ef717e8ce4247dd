"""Tests for the explanations of constraints that form a cycle."""

import sys

import pytest

from hasim import Cluster, Session
from hasim.importers import parse_config

pytestmark = pytest.mark.slow

CYCLE_CONFIG = """\
node 1: node1
node 2: node2
primitive a Dummy op monitor interval=10s
primitive b Dummy op monitor interval=10s
primitive c Dummy op monitor interval=10s
order harmless Optional: c a
colocation apart -inf: b a
order first-a Optional: a:start b:stop symmetrical=false
property stonith-enabled=false no-quorum-policy=ignore
rsc_defaults resource-stickiness=1
"""
REAL_LOG = [  # The log of Pacemaker 2.1.5 for this configuration without resource c.
    (
        "warning: Transition 2 (Complete=1, Pending=0, Fired=0, Skipped=0, Incomplete=3, "
        "Source=/var/lib/pacemaker/pengine/pe-input-2.bz2): Terminated"
    ),
    "warning: Transition failed: terminated",
    "notice: Graph 2 with 4 actions: batch-limit=0 jobs, network-delay=60000ms",
    "notice: [Action    5]: Pending resource op a_monitor_10000                on node2 (priority: 0, waiting: 4)",
    "notice: [Action    4]: Pending resource op a_start_0                      on node2 (priority: 0, waiting: 6)",
    "notice: [Action    3]: Completed resource op a_stop_0                     on node1 (priority: 0, waiting: none)",
    "notice: [Action    6]: Pending resource op b_stop_0                       on node2 (priority: 0, waiting: 4)",
]


def standby(text: str) -> Session:
    """Return a cluster in which `a` must move from node1 to the node of `b`."""
    session = Session._from_header(parse_config(text).build_header())
    session.settle()
    assert "node1" in session.run("node1", "crm_resource -W -r a").stdout
    session.run("node1", "crm_standby -N node1 -v on")
    session.settle()
    return session


@pytest.mark.parametrize("resource", ["a", "b"])
def test_explanation_lists_constraints_in_cycle(resource: str) -> None:
    explanation = standby(CYCLE_CONFIG).why(resource)
    assert ["ordering-cycle"] == [cause.key for cause in explanation.causes]
    assert explanation.causes[0].elements == ("apart", "first-a")
    assert "start a → stop b → start a" in str(explanation) or "stop b → start a → stop b" in str(explanation)


@pytest.mark.parametrize("constraint", ["apart", "first-a"])
def test_removing_either_constraint_starts_resource(constraint: str) -> None:
    session = standby(CYCLE_CONFIG)
    offered = [command for remedy in session.why("a").remedies for command in remedy.commands]
    assert f"crm configure delete {constraint}" in offered
    session.run("node1", f"crm configure delete {constraint}")
    session.settle()
    assert "node2" in session.run("node1", "crm_resource -W -r a").stdout


def test_log_matches_real_controller() -> None:
    session = standby("".join(line for line in CYCLE_CONFIG.splitlines(True) if " c " not in line))
    log = session.run("node1", "cat /var/log/pacemaker/pacemaker.log").stdout.splitlines()
    messages = [line.partition("\t")[2] for line in log]
    start = messages.index(REAL_LOG[0])
    assert messages[start : start + len(REAL_LOG)] == REAL_LOG


def test_resource_waiting_for_cycle_is_explained() -> None:
    session = standby(CYCLE_CONFIG + "primitive d Dummy\norder d-after-a Mandatory: a d\n")
    explanation = session.why("d")
    assert ["ordering-cycle"] == [cause.key for cause in explanation.causes]
    assert "start d → start a → stop b → start a" in str(explanation)


def test_remedy_lists_resources_that_it_would_stop() -> None:
    session = standby(CYCLE_CONFIG)
    remedies = {remedy.commands[0].split()[-1]: remedy for remedy in session.why("a").remedies}
    assert [effect.resource for effect in remedies["first-a"].effects] == ["b"]
    assert remedies["apart"].effects == ()


def test_cycle_between_clones_is_explained() -> None:
    clones = "clone ca a\nclone cb b\norder one Mandatory: ca cb\norder other Mandatory: cb ca\n"
    session = Session._from_header(
        parse_config(
            CYCLE_CONFIG.partition("order harmless")[0] + clones + "property stonith-enabled=false\n"
        ).build_header()
    )
    session.settle()
    (cause,) = session.why("a").causes
    assert cause.elements == ("one", "other")
    assert "b" in cause.fields["chain"]


def test_networkx_is_imported_only_for_cycles(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "networkx", None)
    acyclic = standby(CYCLE_CONFIG.replace("order first-a Optional: a:start b:stop symmetrical=false\n", ""))
    assert "apart" in str(acyclic.why("b"))
    with pytest.raises(ImportError, match="networkx"):
        standby(CYCLE_CONFIG.replace("first-a", "uncached")).why("a")


@pytest.mark.slow
@pytest.mark.parametrize("subject", ["a", "b"])
def test_cycle_that_stalls_a_recovery_is_named(subject: str) -> None:
    cluster = Cluster(["node1", "node2"])
    cluster.add_resource("a")
    cluster.add_resource("b")
    cluster.add_order("a", "b")
    cluster.add_order("b", "a")
    cluster.kill("a")
    assert "ordering cycle (order-a-b, order-b-a)" in cluster.why(subject).summary
