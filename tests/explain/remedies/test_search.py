"""Tests for the remedy search on hand-written CIBs."""

from __future__ import annotations

import pytest

from hasim import Session
from hasim.explain.remedies import find_remedies
from tests.support.scheduler_inputs import NOW, cib, collective, primitive


@pytest.mark.exhaustive
@pytest.mark.slow
def test_search_is_bounded_on_large_cluster() -> None:
    nodes = [f"n{number}" for number in range(32)]
    groups, running = "", {}
    for number in range(50):
        members = [f"r{number}-{index}" for index in range(5)]
        groups += collective("group", f"g{number}", *[primitive(member, resource_stickiness=100) for member in members])
        running |= dict.fromkeys(members, nodes[number % 32])
    banned = '<rsc_location id="ban" rsc="g0" node="n1" score="-INFINITY"/>'
    document = cib(groups, banned, nodes=nodes, running=running)
    before = document.text()
    result = find_remedies(document, NOW, "r0-1", "n1")
    assert document.text() == before
    assert result.trial_count <= 16
    assert result.remedies
    assert result.is_truncated == bool(result.format_notes())


def test_remedies_include_raising_clone_max() -> None:
    clone = collective("clone", "c", primitive("a"), clone_max=1)
    result = find_remedies(cib(clone, running={"a": "n1"}), NOW, "a", "n2")
    assert {change.crm for remedy in result.remedies for change in remedy.changes} >= {
        "crm resource meta c set clone-max 2",
        "crm resource ban c n1",
    }


def test_side_effects_are_listed() -> None:
    document = cib(
        primitive("a") + primitive("b"),
        '<rsc_colocation id="with" rsc="b" with-rsc="a" score="INFINITY"/>',
        running={"a": "n1", "b": "n1"},
    )
    result = find_remedies(document, NOW, "a", "n2")
    assert [effect.describe() for effect in result.remedies[0].effects] == ["b moves from n1 to n2"]
    assert [effect.describe("ja") for effect in result.remedies[0].effects] == ["b が n1 から n2 へ移動"]


def test_first_remedy_starts_offline_node() -> None:
    document = cib(primitive("a"), offline=["n2"], running={"a": "n1"})
    result = find_remedies(document, NOW, "a", "n2")
    assert result.remedies[0].changes[0].key == "start-node"
    assert result.remedies[0].changes[0].node == "n2"


def test_ticket_and_capacity_remedies_are_offered() -> None:
    ticket = '<rsc_ticket id="t" rsc="a" ticket="gold" loss-policy="stop"/>'
    result = find_remedies(cib(primitive("a"), ticket), NOW, "a", "n1")
    assert {change.key for remedy in result.remedies for change in remedy.changes} >= {"ticket", "remove-constraint"}
    need = '<utilization id="u"><nvpair id="u-cpu" name="cpu" value="2"/></utilization>'
    result = find_remedies(cib(primitive("a", need), options={"placement-strategy": "utilization"}), NOW, "a", "n1")
    assert {change.key for remedy in result.remedies for change in remedy.changes} >= {"capacity", "property"}


@pytest.mark.parametrize(
    ("properties", "name"),
    [("stonith-enabled=true", "stonith-enabled"), ("fencing-enabled=true stonith-enabled=false", "fencing-enabled")],
)
def test_property_is_changed_under_its_effective_name(properties: str, name: str) -> None:
    session = Session.from_config(f"node 1: ash\nnode 2: elm\nprimitive job Dummy\nproperty {properties}\n")
    remedy = find_remedies(session.cib(), int(session.world.now), "job", "elm").remedies[0]
    assert f"crm configure property {name}=false" in remedy.commands
    assert remedy.risk == "data"
