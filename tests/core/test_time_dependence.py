"""Tests that a CIB gives the same state at any time before its stable end."""

from math import inf

import pytest
from hypothesis import given

from hasim import Session
from hasim.core.cib import Cib
from hasim.core.scheduler.time_dependence import find_stable_end
from hasim.core.scheduler.unpack.cib import unpack_cluster
from tests.support.cib_strategies import NOW, clusters, make_settings


def describe(cib: Cib, now: int) -> object:
    cluster = unpack_cluster(cib, now)
    leaves = [(leaf.id, leaf.role, leaf.failed, leaf.pending_task, repr(leaf.active_on)) for leaf in cluster.leaves()]
    return [node.state for node in cluster.nodes], leaves


@pytest.mark.slow
@make_settings(120)
@given(clusters())
def test_state_is_the_same_until_the_stable_end(cib: Cib) -> None:
    end = min(find_stable_end(cib), 2 * NOW)
    assert end == -inf or describe(cib, 1) == describe(cib, int(end) - 1)


def test_failure_timeout_matters_only_once_a_failure_can_expire() -> None:
    session = Session("tutorial")
    session.configure(failure_timeout=600)
    assert find_stable_end(session.cib("node1")) == inf
    session.kill("httpd", settle=False)
    while not session.view().failcounts:
        session.step()
    cib, now = session.cib("node1"), int(session.world.now)
    assert find_stable_end(cib) == pytest.approx(now + 600, abs=1)
    assert describe(cib, now) == describe(cib, now + 598) != describe(cib, now + 602)
