"""Tests that the first remedy is the one that does the least harm when it is typed."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim import Cluster, Session
from hasim.explain.remedies.changes import OVERRIDES
from tests.explain.live.test_remedy_trials import type_remedy
from tests.explain.test_keys import CHANGES
from tests.support.cib_strategies import make_settings


def test_overrides_are_categories_of_changes() -> None:
    assert OVERRIDES <= CHANGES


@pytest.mark.slow
@make_settings(12)
@given(nodes=st.permutations(["a", "b", "c"]), stickiness=st.sampled_from([0, 100]), is_group=st.booleans())
def test_first_remedy_leaves_a_running_service_alone(nodes: list[str], stickiness: int, is_group: bool) -> None:
    cluster = Cluster(nodes, stickiness=stickiness, migration_threshold=1)
    cluster.add_resource("web")
    cluster.add_resource("job")
    if is_group:
        cluster.add_group("stack", ["web", "job"])
    else:
        cluster.add_colocation("job", "web")
    for _ in nodes:
        cluster.kill("job")
    fixed = type_remedy(cluster, cluster.remedies("job")[0], "crm")
    assert fixed.running()["job"] == fixed.running()["web"] == cluster.running()["web"]


def test_leftovers_of_a_move_are_removed_first() -> None:
    session = Session("tutorial")
    session.move("web", "node2", force=True)
    for _ in range(3):
        session.kill("httpd")
    unmove, cleanup, _ = session.remedies("httpd")
    assert unmove.commands == ("crm resource clear web",)
    assert "httpd is at its migration threshold on node2" in unmove.list_remarks("en")[-1]
    assert "ban keeps web off node1" in cleanup.list_remarks("en")[-1]


@pytest.mark.slow
def test_no_obstacle_is_named_if_the_resource_can_fail_over() -> None:
    session = Session("tutorial")
    session.stop("web")
    assert "failover" not in str(session.why("httpd"))


@pytest.mark.slow
@pytest.mark.parametrize("fault", ["power", "cut", "unplug", "gateway"])
def test_physical_remedy_names_a_call_that_works(fault: str) -> None:
    if fault == "gateway":
        session, name = Session("tutorial"), "httpd"
        session.fault("host-down", host=session.world.network.gateway)
    else:
        session, name = Cluster(["a", "b", "c"]), "web"
        session.add_resource(name)
        session.power("c", on=False)
        if fault == "power":
            session.power("b", on=False)
        elif fault == "cut":
            session.partition(["a"], ["b", "c"])
        else:
            session.fault("unplug", node="b")
    session.wait(60)
    assert not session.running()[name]
    key = "power-on" if fault == "power" else "reconnect"
    remedy = next(each for each in session.remedies(name) if each.changes[0].key == key)
    call = remedy.changes[0].fields["call"]
    assert call in remedy.list_remarks("en")[0]
    eval(f"session.{call}")
    session.wait(120)
    assert session.running()[name]
