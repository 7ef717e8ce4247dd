"""Tests for the loss of a whole site."""

from functools import cache

import pytest

from hasim.analysis.diagnosis import diagnose_trace
from hasim.analysis.fault_injection import ServiceVerdict, inject_disturbance
from hasim.analysis.faults import Disturbance, build_inputs, find_sites, iter_major_faults
from hasim.analysis.state_space import StateSpace
from hasim.analysis.trace_search import FaultTrace
from hasim.importers import parse_config
from hasim.replay.log.inputs import FaultAction, SettleAction
from hasim.session import Session
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.world import World

NODES = ["t1", "t2", "o1", "o2"]
TWO_SITES = """\
node 1: t1 attributes site=tokyo disk=ssd
node 2: t2 attributes site=tokyo disk=ssd
node 3: o1 attributes site=osaka disk=ssd
node 4: o2 attributes site=osaka
primitive vip ocf:heartbeat:IPaddr2 params ip=192.168.0.50 op monitor interval=10s
primitive fence stonith:fence_apc params ip=192.168.0.9 username=a
location home vip rule 100: site eq tokyo
property stonith-enabled=true no-quorum-policy=stop
"""


@cache
def build_world() -> World:
    session = Session._from_header(parse_config(TWO_SITES).build_header())
    session.settle()
    return session.world


def list_site_nodes(events: list[Disturbance], kind: str) -> list[tuple[str, ...]]:
    return [event.site_nodes for event in events if event.kind == kind]


@pytest.mark.slow
def test_node_attributes_define_sites() -> None:
    known = get_current_cib(build_world())
    assert dict(find_sites(known, NODES)) == {"site=tokyo": ("t1", "t2"), "site=osaka": ("o1", "o2")}
    assert dict(find_sites(known, ["t1", "o1", "o2"])) == {"site=osaka": ("o1", "o2")}


def test_site_faults_are_enumerated_once() -> None:
    faults = list(iter_major_faults(build_world()))
    assert list_site_nodes(faults, "site-off") == [("t1", "t2"), ("o1", "o2")]
    assert list_site_nodes(faults, "site-cut") == [("t1", "t2")]


def test_site_nodes_fail_simultaneously() -> None:
    start = build_world()
    off = Disturbance("site-off", other="site=tokyo", site_nodes=("t1", "t2"))
    result = inject_disturbance(start, off, StateSpace(start).services)
    assert result is not None
    lost = [FaultAction("power-off", {"node": name}) for name in ("t1", "t2")]
    assert [step_input.action for step_input in result.inputs[:3]] == [*lost, SettleAction()]
    assert len(build_inputs(start, Disturbance("site-cut", other="site=tokyo", site_nodes=("t1", "t2")))) == 4


@pytest.mark.slow
def test_losing_half_the_votes_suggests_quorum_device() -> None:
    state_space = StateSpace(build_world())
    for site in (("t1", "t2"), ("o1", "o2")):
        event = Disturbance("site-off", other="", site_nodes=site)
        result = state_space.inject((), event)
        assert result is not None
        assert [outcome.verdict for outcome in result.outages] == [ServiceVerdict.DOWN]
        reason = diagnose_trace(state_space, (FaultTrace((event,), result.outages, (result.inputs,)), "en"))
        assert "2 of 4 votes" in reason.cause
        assert "quorum device" in reason.prevention
