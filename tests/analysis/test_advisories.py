"""Tests for advisories on settings that cause avoidable interruptions."""

import pytest

from hasim.analysis.avoidable_interruptions import AvoidableInterruption
from hasim.analysis.outage_search import OutageSearch
from hasim.importers import parse_config
from hasim.session import Session

pytestmark = pytest.mark.slow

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
UNMONITORED = """\
node 1: a
node 2: b
primitive app Dummy
property stonith-enabled=false no-quorum-policy=ignore
"""


def collect_advisories(text: str) -> list[AvoidableInterruption]:
    return [
        item
        for some in OutageSearch(Session._from_header(parse_config(text).build_header())).iter_advisories()
        for item in some
    ]


def test_failback_without_stickiness_is_reported() -> None:
    (advisory,) = collect_advisories(MOVED)
    assert (advisory.kind, advisory.service, advisory.nodes) == ("moves-back", "app", ("a",))
    assert [event.key for event in advisory.trace.events] == ["standby:a", "online:a"]
    assert "resource-stickiness=100" in advisory.command
    assert not collect_advisories(MOVED + "rsc_defaults resource-stickiness=100\n")


def test_standby_node_causes_no_failback_advisory() -> None:
    assert not collect_advisories(MOVED.replace("node 1: a", "node 1: a attributes standby=on"))


def test_unavoidable_failback_is_not_reported() -> None:
    assert not collect_advisories(MOVED.replace("50: a", "inf: a"))


def test_clone_restart_without_interleave_is_reported() -> None:
    (advisory,) = collect_advisories(CLONES)
    assert (advisory.kind, advisory.service, advisory.nodes) == ("restarts-everywhere", "c-high", ("a", "b"))
    assert not collect_advisories(CLONES.replace("clone c-high high", "clone c-high high meta interleave=true"))


def test_address_leaving_promoted_instance_is_reported() -> None:
    (advisory,) = collect_advisories(WRITERS)
    address, clone = advisory.trace.outcomes
    assert (advisory.kind, advisory.service, clone.service) == ("astray", "vip", "ms-db")
    assert set(address.nodes).isdisjoint(clone.nodes)
    assert advisory.command.endswith("inf: vip ms-db:Master") or advisory.command.endswith("inf: vip ms-db:Promoted")
    assert not collect_advisories(WRITERS.replace("vip ms-db", "vip ms-db:Master"))


def test_initially_misplaced_address_is_reported() -> None:
    homes = "location home vip 200: a\nlocation main ms-db rule $role=Master 2000: #uname eq b\n"
    (advisory,) = collect_advisories(WRITERS + homes)
    assert not advisory.trace.events
    assert "Even without a fault: vip runs on a while ms-db is promoted on b" in advisory.describe("en")


def test_read_only_address_is_not_reported() -> None:
    writing = "primitive main IPaddr2 params ip=192.168.122.51\ncolocation main-with-db inf: main ms-db:Master\n"
    assert not [advisory for advisory in collect_advisories(WRITERS + writing) if advisory.kind == "astray"]


def test_unmonitored_failure_is_diagnosed() -> None:
    search = OutageSearch(Session._from_header(parse_config(UNMONITORED).build_header()))
    for _ in search.run(lambda: False, 1):
        pass
    (dead,) = [finding for finding in search.list_findings() if finding.trace.events[0].kind == "fails"]
    (reason,) = search.diagnose([dead], "en")
    assert "no monitor" in reason.cause
    assert "crm configure monitor app 10s:20s" in reason.prevention
