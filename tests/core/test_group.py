"""Tests for group placement and the propagation of members' scores."""

from hasim.core.cib.score import INFINITY
from hasim.core.scores import CauseDetail
from tests.support.scheduler_inputs import (
    assign_resources,
    cib,
    collective,
    get_assignments,
    get_final_scores,
    primitive,
)

ABC = tuple(primitive(name) for name in "abc")


def test_member_location_scores_apply_to_first_member() -> None:
    group = collective("group", "g", *ABC, resource_stickiness=100)
    constraints = (
        '<rsc_location id="l" rsc="g" node="n2" score="50"/><rsc_location id="m" rsc="c" node="n1" score="20"/>'
    )
    cluster = assign_resources(cib(group, constraints, running={"a": "n1"}))
    assert get_final_scores(cluster, "a") == {"n1": 120, "n2": 50}
    assert get_final_scores(cluster, "b") == {"n1": 20, "n2": -INFINITY}
    assert get_final_scores(cluster, "c") == {"n1": 20, "n2": -INFINITY}


def test_banned_member_stops_only_later_members() -> None:
    constraints = "".join(
        f'<rsc_location id="l{node}" rsc="b" node="{node}" score="-INFINITY"/>' for node in ("n1", "n2")
    )
    assert get_assignments(assign_resources(cib(collective("group", "g", *ABC), constraints))) == {
        "a": "n1",
        "b": "",
        "c": "",
    }


def test_member_at_migration_threshold_moves_group() -> None:
    group = collective("group", "g", *ABC, migration_threshold=3)
    document = cib(
        group,
        running={"a": "n1", "b": "n1", "c": "n1"},
        attributes={"n1": {"fail-count-b#monitor_10000": 3}},
    )
    assert set(get_assignments(assign_resources(document)).values()) == {"n2"}


def test_inherited_score_cause_names_member() -> None:
    group = collective("group", "g", *ABC)
    cluster = assign_resources(cib(group, '<rsc_location id="m" rsc="b" node="n1" score="20"/>'))
    record = next(each for each in cluster.records if each.function == "pcmk__primitive_assign" and each.node == "n1")
    assert [(cause.score, cause.resource) for cause in record.causes] == [(20, "b")]


def test_non_collocated_group_spans_nodes() -> None:
    cluster = assign_resources(cib(collective("group", "g", *ABC, collocated="false")))
    assert get_assignments(cluster) == {"a": "n1", "b": "n2", "c": "n1"}


def test_empty_group_does_not_affect_placement() -> None:
    assert get_assignments(assign_resources(cib(collective("group", "g") + primitive("a")))) == {"a": "n1"}


def test_inherited_score_cause_includes_member_threshold() -> None:
    group = collective("group", "g", *ABC, migration_threshold=1)
    cluster = assign_resources(cib(group, attributes={"n1": {"fail-count-b#start_0": 1}}))
    record = next(each for each in cluster.records if each.function == "pcmk__primitive_assign" and each.node == "n1")
    assert [cause.resource for cause in record.causes] == ["b"]
    assert record.causes[0].because[0].detail == CauseDetail.of("threshold", count=1, threshold=1)
