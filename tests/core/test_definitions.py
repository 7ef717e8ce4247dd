"""Tests that what the scheduler remembers about definitions never changes a result."""

from dataclasses import fields

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.core.cib import Cib, Element
from hasim.core.resource import Primitive
from hasim.core.scheduler import schedule
from hasim.core.scheduler.unpack.cib import unpack_cluster
from tests.support.cib_strategies import NOW, clusters, make_settings
from tests.support.scheduler_inputs import cib, collective, nvset, primitive


def describe(document: Cib, now: int = NOW) -> object:
    """Return every field of every unpacked primitive, and the decision."""
    names = [field.name for field in fields(Primitive) if field.name not in ("cluster", "derived")]
    leaves = unpack_cluster(document, now).leaves()
    unpacked = [[repr(getattr(leaf, name)) for name in names if name != "known_on"] for leaf in leaves]
    decision = schedule(document, now)
    return unpacked, decision.scores, decision.graph, decision.summary, decision.recheck_by


def copy_document(document: Cib) -> Cib:
    """Return an equal CIB of which no element has been seen."""
    return Cib.parse(document.text())


@pytest.mark.slow
@make_settings(80)
@given(clusters(), clusters(), st.sets(st.sampled_from(["crm_config", "nodes", "rsc_defaults", "status"])))
def test_resources_in_other_surroundings_are_as_if_new(first: Cib, other: Cib, tags: set[str]) -> None:
    describe(first)
    mixed = first
    for tag in sorted(tags):
        mixed = mixed.with_section(other.section(tag))
    assert describe(mixed) == describe(copy_document(mixed))


def test_unchanged_primitive_is_read_once() -> None:
    document = cib(primitive("a"))
    first, second = (unpack_cluster(document, NOW).by_id["a"] for _ in range(2))
    assert first is not second
    assert first.derived is second.derived is not None
    assert first.meta is not second.meta


def test_primitive_follows_the_group_that_it_moves_into() -> None:
    document = cib(primitive("a") + collective("group", "g", primitive("b"), priority=2))
    describe(document)
    alone, group = document.resources.children
    moved = document.with_section(Element("resources", {}, (group.with_child(alone),)))
    assert unpack_cluster(moved, NOW).by_id["a"].priority == 2
    assert describe(moved) == describe(copy_document(moved))


def test_replicas_follow_their_bundle() -> None:
    inside = f'<podman image="i" replicas="2"/><network ip-range-start="10.0.0.1"/>{primitive("a")}'
    document = cib(f'<bundle id="b">{inside}</bundle>')
    assert describe(document) == describe(document) == describe(copy_document(document))
    (bundle,) = document.resources.children
    meta = cib(collective("group", "g", "", priority=2)).resources.children[0].children[0]
    changed = document.edit(bundle, bundle.with_child(meta))
    assert {leaf.priority for leaf in unpack_cluster(changed, NOW).leaves()} == {2}


UNTIL_NOW = '<rule id="r" score="1"><date_expression id="d" operation="lt" end="2024-01-01"/></rule>'
TIMED = f'<meta_attributes id="m">{UNTIL_NOW}<nvpair id="p" name="priority" value="7"/></meta_attributes>'
DUMMY = '<primitive id="a" class="ocf" provider="pacemaker" type="Dummy">{}</primitive>'


@pytest.mark.parametrize(
    ("resources", "extra"),
    [
        (DUMMY.format(TIMED), ""),
        (f'<group id="g">{TIMED}{DUMMY.format("")}</group>', ""),
        (DUMMY.format(""), f"<rsc_defaults>{TIMED}</rsc_defaults>"),
        (DUMMY.format('<meta_attributes id-ref="m"/>') + f'<group id="g">{TIMED}{primitive("b")}</group>', ""),
    ],
    ids=["own", "group", "defaults", "reference"],
)
def test_rule_is_evaluated_in_every_run(resources: str, extra: str) -> None:
    document = cib(resources, extra=extra)
    assert [unpack_cluster(document, now).by_id["a"].priority for now in (NOW, NOW + 10**8)] == [7, 0]


def test_changed_template_reaches_an_unchanged_primitive() -> None:
    def make_template(priority: int) -> str:
        meta = nvset("meta_attributes", "m", {"priority": priority})
        return f'<template id="t" class="ocf" provider="pacemaker" type="Dummy">{meta}</template>'

    document = cib(make_template(1) + '<primitive id="a" template="t"/>')
    describe(document)
    changed = document.edit(document.resources.children[0], cib(make_template(2)).resources.children[0])
    assert unpack_cluster(changed, NOW).by_id["a"].priority == 2
