"""A site that is lost as a whole: which machines belong to it, and what that takes down."""

from __future__ import annotations

from functools import cache

from hasim.analysis.config_diff.compare import Moved
from hasim.analysis.diagnosis import caused
from hasim.analysis.fault_injection import Verdict, attempt
from hasim.analysis.faults import Event, deeds, faults
from hasim.analysis.sites import sites
from hasim.analysis.state_space import Worlds
from hasim.analysis.trace_search import Way
from hasim.importers import take
from hasim.pacemaker.cluster_status import configuration
from hasim.pacemaker.world import World
from hasim.session.inputs import Fault, Settle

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
def world() -> World:
    session = take(TWO_SITES).session()
    session.settle()
    return session.world


def lost(events: list[Event], kind: str) -> list[tuple[str, ...]]:
    return [each.among for each in events if each.kind == kind]


def test_attributes_that_name_a_place_make_sites() -> None:
    known = configuration(world())
    assert dict(sites(known, NODES)) == {"site=tokyo": ("t1", "t2"), "site=osaka": ("o1", "o2")}
    assert dict(sites(known, ["t1", "o1", "o2"])) == {"site=osaka": ("o1", "o2")}


def test_each_site_loses_power_and_their_connection_breaks_once() -> None:
    found = list(faults(world()))
    assert lost(found, "site-off") == [("t1", "t2"), ("o1", "o2")]
    assert lost(found, "site-cut") == [("t1", "t2")]


def test_all_machines_of_a_site_are_lost_at_the_same_moment() -> None:
    start = world()
    off = Event("site-off", other="site=tokyo", among=("t1", "t2"))
    trial = attempt(start, off, Worlds(start).services)
    assert trial is not None
    lost = [Fault("power-off", {"node": name}) for name in ("t1", "t2")]
    assert [each.action for each in trial.inputs[:3]] == [*lost, Settle()]
    assert len(deeds(start, Event("site-cut", other="site=tokyo", among=("t1", "t2")))) == 4


def test_half_of_the_votes_is_no_quorum_and_one_more_from_outside_would_help() -> None:
    known = Worlds(world())
    for site in (("t1", "t2"), ("o1", "o2")):
        event = Event("site-off", other="", among=site)
        trial = known.reached((), event)
        assert trial is not None
        assert [each.verdict for each in trial.lost] == [Verdict.DOWN]
        reason = caused(known, (Way((event,), trial.lost, (trial.inputs,)), "en"))
        assert "2 of 4 votes" in reason.why
        assert "quorum device" in reason.prevention


def test_where_a_service_has_moved_the_loss_of_its_new_site_is_compared_with_that_of_the_old_one() -> None:
    tokyo = Event("site-off", other="site=tokyo", among=("t1", "t2"))
    osaka = Event("site-off", other="site=osaka", among=("o1", "o2"))
    assert Moved("vip", "t1", "o1").before(osaka, [tokyo, osaka]) == tokyo
    assert Moved("vip", "t1", "t2").before(osaka, [tokyo, osaka]) == osaka
