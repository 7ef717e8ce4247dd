"""Settings that cost something although nothing is down: told only where that can be played, and spared."""

from __future__ import annotations

from hasim.analysis.advisories import Bite
from hasim.analysis.outage_search import Check
from hasim.importers import take

MOVED = """\
node 1: a
node 2: b
primitive app Dummy op monitor interval=10s
location home app 50: a
property stonith-enabled=false no-quorum-policy=ignore
"""
CLONES = """\
node 1: a
node 2: b
node 3: c
primitive low Dummy op monitor interval=20s
primitive high Dummy op monitor interval=20s
clone c-low low
clone c-high high
order first-low Mandatory: c-low c-high
colocation together inf: c-high c-low
property stonith-enabled=false no-quorum-policy=ignore
"""
WRITERS = """\
node 1: a
node 2: b
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Master op monitor interval=11s
ms ms-db db
primitive vip IPaddr2 params ip=192.168.122.50 op monitor interval=10s
colocation vip-with-db inf: vip ms-db
property stonith-enabled=false no-quorum-policy=ignore
rsc_defaults resource-stickiness=100
"""
UNWATCHED = """\
node 1: a
node 2: b
primitive app Dummy
property stonith-enabled=false no-quorum-policy=ignore
"""


def found(text: str) -> list[Bite]:
    return [one for some in Check(take(text).session()).bites() for one in some]


def test_without_stickiness_users_wait_for_a_move_that_nobody_needed() -> None:
    (one,) = found(MOVED)
    assert (one.kind, one.service, one.nodes) == ("moves-back", "app", ("a",))
    assert [event.key for event in one.way.events] == ["standby:a", "online:a"]
    assert "resource-stickiness=100" in one.line
    assert not found(MOVED + "rsc_defaults resource-stickiness=100\n")


def test_who_is_in_standby_on_purpose_stays_there() -> None:
    assert not found(MOVED.replace("node 1: a", "node 1: a attributes standby=on"))


def test_what_the_other_setting_does_not_spare_is_not_reported() -> None:
    assert not found(MOVED.replace("50: a", "inf: a"))


def test_without_interleave_one_machine_restarts_the_clone_on_all() -> None:
    (one,) = found(CLONES)
    assert (one.kind, one.service, one.nodes) == ("restarts-everywhere", "c-high", ("a", "b"))
    assert not found(CLONES.replace("clone c-high high", "clone c-high high meta interleave=true"))


def test_an_address_that_leaves_the_promoted_instance() -> None:
    (one,) = found(WRITERS)
    address, clone = one.way.outcomes
    assert (one.kind, one.service, clone.service) == ("astray", "vip", "ms-db")
    assert set(address.nodes).isdisjoint(clone.nodes)
    assert one.line.endswith("inf: vip ms-db:Master") or one.line.endswith("inf: vip ms-db:Promoted")
    assert not found(WRITERS.replace("vip ms-db", "vip ms-db:Master"))


def test_an_address_that_is_elsewhere_from_the_beginning() -> None:
    homes = "location home vip 200: a\nlocation main ms-db rule $role=Master 2000: #uname eq b\n"
    (one,) = found(WRITERS + homes)
    assert not one.way.events
    assert "Without any fault: vip is on a while ms-db is promoted on b" in one.text("en")


def test_an_address_for_reading_may_be_anywhere() -> None:
    writing = "primitive main IPaddr2 params ip=192.168.122.51\ncolocation main-with-db inf: main ms-db:Master\n"
    assert not [each for each in found(WRITERS + writing) if each.kind == "astray"]


def test_a_failure_that_nobody_notices() -> None:
    check = Check(take(UNWATCHED).session())
    for _ in check.run(lambda: False, 1):
        pass
    (dead,) = [each for each in check.findings() if each.way.events[0].kind == "fails"]
    (reason,) = check.causes([dead], "en")
    assert "no monitor" in reason.why
    assert "crm configure monitor app 10s:20s" in reason.prevention
