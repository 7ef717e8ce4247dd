"""Tests for colocation constraints and the propagation of dependents' scores."""

import pytest

from hasim.core.cib import parse_xml
from hasim.core.cib.score import INFINITY
from tests.support.scheduler_inputs import (
    assign_resources,
    cib,
    collective,
    get_assignments,
    get_final_scores,
    primitive,
)


def format_colocation(first: str, second: str, score: object = "INFINITY", more: str = "") -> str:
    return f'<rsc_colocation id="c-{first}-{second}" rsc="{first}" with-rsc="{second}" score="{score}" {more}/>'


AB = primitive("a") + primitive("b")
PREFER_N2 = '<rsc_location id="l" rsc="a" node="n2" score="10"/>'


def test_primary_inherits_dependent_location_score() -> None:
    cluster = assign_resources(cib(AB, format_colocation("a", "b") + PREFER_N2))
    assert get_assignments(cluster) == {"a": "n2", "b": "n2"}
    assert get_final_scores(cluster, "b") == {"n1": 0, "n2": 10}
    assert get_final_scores(cluster, "a") == {"n1": -INFINITY, "n2": 10}


@pytest.mark.parametrize(("score", "expected"), [("500000", 5), ("1", 1), ("-500000", -5)])
def test_finite_colocation_scales_inherited_score(score: str, expected: int) -> None:
    cluster = assign_resources(cib(AB, format_colocation("a", "b", score) + PREFER_N2))
    assert get_final_scores(cluster, "b") == {"n1": 0, "n2": expected}


def test_anti_colocation_separates_resources() -> None:
    assert (
        len(
            set(
                get_assignments(
                    assign_resources(cib(AB, format_colocation("a", "b", "-INFINITY") + PREFER_N2))
                ).values()
            )
        )
        == 2
    )


def test_mandatory_dependent_stops_without_primary() -> None:
    cluster = assign_resources(cib(primitive("a") + primitive("b", target_role="Stopped"), format_colocation("a", "b")))
    assert get_assignments(cluster) == {"a": "", "b": ""}


def test_optional_dependent_runs_without_primary() -> None:
    cluster = assign_resources(
        cib(primitive("a") + primitive("b", target_role="Stopped"), format_colocation("a", "b", 100))
    )
    assert get_assignments(cluster) == {"a": "n1", "b": ""}


def test_colocation_loops_and_unknown_resources_are_tolerated() -> None:
    constraints = format_colocation("a", "b") + format_colocation("b", "a") + format_colocation("a", "a", 5)
    constraints += format_colocation("a", "x") + format_colocation("", "")
    assert get_assignments(assign_resources(cib(AB, constraints))) == {"a": "n1", "b": "n1"}


def test_active_primary_ignores_dependent_without_influence() -> None:
    ban = '<rsc_location id="l" rsc="a" node="n1" score="-INFINITY"/>'
    resources = primitive("a", critical="false") + primitive("b", resource_stickiness=1)
    assert get_assignments(
        assign_resources(cib(resources, format_colocation("a", "b") + ban, running={"b": "n1"}))
    ) == {"a": "", "b": "n1"}


def test_node_attribute_colocation_matches_equal_values() -> None:
    rack = 'node-attribute="rack"'
    ban = '<rsc_location id="l" rsc="a" node="n2" score="-INFINITY"/>'
    at = '<rsc_location id="m" rsc="b" node="n2" score="INFINITY"/>'
    given = {"n1": {"rack": "East"}, "n2": {"rack": "east"}, "n3": {"rack": "west"}}
    document = cib(AB, format_colocation("a", "b", more=rack) + ban + at, nodes=("n1", "n2", "n3"), attributes=given)
    assert get_assignments(assign_resources(document)) == {"a": "n1", "b": "n2"}


def test_sequential_set_colocates_consecutive_resources() -> None:
    members = "".join(f'<resource_ref id="{name}"/>' for name in "abc")
    members = f'<resource_set id="set">{members}</resource_set>'
    constraint = f'<rsc_colocation id="s" score="INFINITY">{members}</rsc_colocation>'
    cluster = assign_resources(cib(AB + primitive("c"), constraint))
    assert [(each.dependent.id, each.primary.id) for each in cluster.colocations] == [("b", "a"), ("c", "b")]


def test_non_sequential_set_colocates_each_member_with_next_set() -> None:
    first = '<resource_set id="s1" sequential="false"><resource_ref id="a"/><resource_ref id="b"/></resource_set>'
    second = '<resource_set id="s2"><resource_ref id="c"/><resource_ref id="d"/></resource_set>'
    constraint = f'<rsc_colocation id="s" score="5">{first}{second}</rsc_colocation>'
    cluster = assign_resources(cib(AB + primitive("c") + primitive("d"), constraint))
    pairs = [(each.dependent.id, each.primary.id) for each in cluster.colocations]
    assert pairs == [("d", "c"), ("a", "d"), ("b", "d")]


def test_clone_dependent_is_placed_with_instance() -> None:
    clone = collective("clone", "c", primitive("i"), clone_max=1)
    location = '<rsc_location id="l" rsc="c" node="n2" score="10"/>'
    cluster = assign_resources(cib(clone + primitive("a"), format_colocation("a", "c") + location))
    assert get_assignments(cluster) == {"i:0": "n2", "a": "n2"}


def test_utilization_is_summed_over_colocated_resources() -> None:
    use = '<utilization id="{0}-u"><nvpair id="{0}-m" name="memory" value="600"/></utilization>'
    resources = primitive("a", use.format("a")) + primitive("b", use.format("b"))
    document = cib(resources, format_colocation("a", "b"), options={"placement-strategy": "utilization"})
    capacity = '<utilization id="u{0}"><nvpair id="u{0}m" name="memory" value="{1}"/></utilization>'
    listed = "".join(
        f'<node id="{number}" uname="n{number}">{capacity.format(number, amount)}</node>'
        for number, amount in ((1, 1000), (2, 2000))
    )
    document = document.with_section(parse_xml(f"<nodes>{listed}</nodes>"))
    assert get_assignments(assign_resources(document)) == {"a": "n2", "b": "n2"}
