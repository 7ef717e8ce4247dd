"""Tests for `Session.add_clone` and the setting ``on_fail``."""

import pytest

from hasim import Cluster, Session
from hasim.views.captions.headline import build_headline
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.labels import label_instance

pytestmark = pytest.mark.slow


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("dialect", ["2.1", "1.1", "3.0"])
@pytest.mark.parametrize("tools", ["crm", "pcs"])
@pytest.mark.parametrize("promotable", [False, True])
def test_clone_keeps_its_constraints_and_monitors_every_instance(dialect: str, tools: str, promotable: bool) -> None:
    session = Session("two-servers", dialect=dialect, configure="property stonith-enabled=false")
    session.replay.tools = tools
    session.add_resource("db")
    session.add_resource("web")
    session.add_order("db", "web")
    session.add_clone("dbs", "db", promotable, migration_threshold=2)
    roles = sorted(session.view().resources["db"].values())
    assert roles == (["Promoted", "Unpromoted"] if promotable else ["Started", "Started"])
    assert session.constraints[0].resources == ("dbs", "web")
    assert session.resources["db"].migration_threshold == 2
    for node in session.nodes:
        session.kill("db", node)
    assert session.view().failcounts["db"].keys() == set(session.nodes)
    assert Session.loads(session.dumps()).running() == session.running()


@pytest.mark.parametrize(
    ("id", "resource", "message"),
    [
        ("c", "vip", "vip is not one"),
        ("web", "slow", "web"),
        ("c", "slo", "Unknown"),
        ("c", "slow", "promoted role"),
    ],
)
def test_impossible_clone_changes_nothing(id: str, resource: str, message: str) -> None:
    session = Session("tutorial")
    session.add_resource("slow", start_time=1)
    before = session.dumps()
    with pytest.raises(ValueError, match=message):
        session.add_clone(id, resource, promotable=True)
    assert session.dumps() == before


@pytest.mark.parametrize(
    ("value", "nodes"), [("restart", ["a"]), ("standby", ["b"]), ("stop", []), ("block", []), ("ignore", [])]
)
def test_on_fail_decides_the_recovery_and_is_named_as_its_reason(value: str, nodes: list[str]) -> None:
    cluster = Cluster(["a", "b"], on_fail=value)
    cluster.add_resource("web")
    assert cluster.resources["web"].on_fail == value
    cluster.kill("web")
    assert cluster.running()["web"] == nodes
    if value in ("block", "ignore"):
        assert f"on-fail={value}" in cluster.what_if(on_fail="restart").explanation


def test_on_fail_overrides_the_default_for_operations() -> None:
    session = Session("tutorial")
    session.add_resource("db")
    session.run("node1", "crm configure op_defaults on-fail=block")
    assert session.resources["db"].on_fail == "block"
    session.configure("db", on_fail="restart")
    session.kill("db")
    assert session.running()["db"]


def test_ignored_failure_is_not_called_undetected() -> None:
    cluster = Cluster(["a", "b"], on_fail="ignore")
    cluster.add_resource("web")
    before, step_count = cluster.world, len(cluster.history)
    cluster.kill("web")
    shown = build_headline(before, cluster.history[step_count:], "en")
    assert "stays down" in shown
    assert "detected" not in shown
    assert [label_instance(each, "en") for each in build_cluster_view(cluster).instances] == ["down, failure ignored"]


@pytest.mark.parametrize("tools", ["crm", "pcs", "low"])
def test_group_is_stopped_and_started_whatever_was_done_to_its_members(tools: str) -> None:
    configuration = "property stonith-enabled=false\nprimitive one Dummy\nprimitive two Dummy\ngroup both one two"
    session = Session("two-servers", configure=configuration)
    session.replay.tools = tools
    session.stop("one")
    session.start("one")
    session.stop("both")
    assert not any(session.running().values())
    session.stop("two")
    session.start("both")
    assert all(session.running().values())
