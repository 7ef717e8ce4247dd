"""Tests for primitive placement: locations, stickiness, ties, thresholds, and options."""

import pytest

from hasim.core.cib.score import INFINITY
from hasim.core.cib.xml import parse_xml
from hasim.core.scores import CauseDetail, CauseKind
from tests.support.scheduler_inputs import (
    NOW,
    assign_resources,
    cib,
    get_assignments,
    get_final_scores,
    history,
    operation,
    primitive,
)


def format_location(node: str, score: object, rsc: str = "a", id: str = "l") -> str:
    return f'<rsc_location id="{id}" rsc="{rsc}" node="{node}" score="{score}"/>'


def test_resources_are_spread_without_preferences() -> None:
    cluster = assign_resources(cib(primitive("a") + primitive("b") + primitive("c")))
    assert get_assignments(cluster) == {"a": "n1", "b": "n2", "c": "n1"}


def test_nodes_are_listed_in_natural_order_but_ties_use_byte_order() -> None:
    cluster = assign_resources(cib(primitive("a"), nodes=("n10", "n9")))
    assert [record.node for record in cluster.records] == ["n9", "n10"]
    assert get_assignments(cluster) == {"a": "n10"}


def test_positive_score_tie_keeps_current_node() -> None:
    locations = format_location("n1", 5) + format_location("n2", 5, id="m")
    cluster = assign_resources(cib(primitive("x") + primitive("a"), locations, running={"a": "n1"}))
    assert get_assignments(cluster)["a"] == "n1"


def test_less_loaded_node_wins_without_stickiness() -> None:
    cluster = assign_resources(cib(primitive("x") + primitive("a"), running={"x": "n1", "a": "n1"}))
    assert get_assignments(cluster) == {"x": "n1", "a": "n2"}


def test_stickiness_outweighs_lower_location_score() -> None:
    cluster = assign_resources(
        cib(primitive("a", resource_stickiness=100), format_location("n2", 99), running={"a": "n1"})
    )
    assert get_final_scores(cluster, "a") == {"n1": 100, "n2": 99}
    assert get_assignments(cluster) == {"a": "n1"}


def test_negative_stickiness_has_no_effect() -> None:
    cluster = assign_resources(cib(primitive("a", resource_stickiness=-100), running={"a": "n1"}))
    assert get_final_scores(cluster, "a") == {"n1": 0, "n2": 0}


@pytest.mark.parametrize(("count", "node"), [(0, "n1"), (2, "n1"), (3, "n2"), ("INFINITY", "n2")])
def test_reaching_migration_threshold_bans_node(count: object, node: str) -> None:
    document = cib(
        primitive("a", migration_threshold=3, resource_stickiness=10),
        running={"a": "n1"},
        attributes={"n1": {"fail-count-a#monitor_10000": count}},
    )
    assert get_assignments(assign_resources(document)) == {"a": node}


def test_threshold_cause_includes_count_and_threshold() -> None:
    counts = {"fail-count-a#monitor_10000": 2, "fail-count-a#start_0": 1}
    cluster = assign_resources(cib(primitive("a", migration_threshold=3), attributes={"n1": counts}))
    (cause,) = next(record.causes for record in cluster.records if record.node == "n1")
    assert (cause.kind, cause.score) == (CauseKind.THRESHOLD, -INFINITY)
    assert cause.detail == CauseDetail.of("threshold", count=3, threshold=3)


@pytest.mark.parametrize(("age", "count"), [(60, 3), (61, 0)])
def test_failures_expire_after_failure_timeout(age: int, count: int) -> None:
    document = cib(
        primitive("a", migration_threshold=3, failure_timeout="60s"),
        attributes={"n1": {"fail-count-a#start_0": 3, "last-failure-a#start_0": NOW - age}},
    )
    assert get_final_scores(assign_resources(document), "a")["n1"] == (-INFINITY if count else 0)


def test_score_causes_list_location_and_stickiness() -> None:
    document = cib(primitive("a", resource_stickiness=7), format_location("n1", 5), running={"a": "n1"})
    record = next(record for record in assign_resources(document).records if record.node == "n1")
    assert [(cause.kind, cause.score, cause.id) for cause in record.causes] == [
        (CauseKind.LOCATION, 5, "l"),
        (CauseKind.STICKINESS, 7, ""),
    ]


def test_stopped_resource_is_banned_from_all_nodes() -> None:
    cluster = assign_resources(cib(primitive("a", target_role="Stopped"), running={"a": "n1"}))
    assert get_final_scores(cluster, "a") == {"n1": -INFINITY, "n2": -INFINITY}
    assert get_assignments(cluster) == {"a": ""}


def test_unmanaged_resource_ignores_ban() -> None:
    document = cib(primitive("a", is_managed="false"), format_location("n1", "-INFINITY"), running={"a": "n1"})
    assert get_assignments(assign_resources(document)) == {"a": "n1"}


def test_opt_in_cluster_uses_only_listed_nodes() -> None:
    cluster = assign_resources(
        cib(primitive("a") + primitive("b"), format_location("n2", 0), options={"symmetric-cluster": "false"})
    )
    assert [record.node for record in cluster.records] == ["n2"]
    assert get_assignments(cluster) == {"a": "n2", "b": ""}


def test_offline_node_gets_no_resources() -> None:
    cluster = assign_resources(cib(primitive("a"), format_location("n1", 100), offline=["n1"]))
    assert get_assignments(cluster) == {"a": "n2"}


def test_standby_overrides_infinite_stickiness() -> None:
    resource = primitive("a", resource_stickiness="INFINITY")
    document = cib(resource, running={"a": "n1"}, attributes={"n1": {"standby": "on"}})
    assert get_assignments(assign_resources(document)) == {"a": "n2"}


def test_resources_are_unmanaged_without_fence_device() -> None:
    cluster = assign_resources(cib(primitive("a"), options={"stonith-enabled": "true"}))
    assert get_assignments(cluster) == {"a": ""}
    assert not cluster.resources[0].managed


def test_higher_priority_resource_is_placed_first() -> None:
    cluster = assign_resources(cib(primitive("a") + primitive("b", priority=5)))
    assert [resource.id for resource in cluster.resources] == ["b", "a"]


def test_orphaned_resource_is_unassigned_and_not_scored() -> None:
    cluster = assign_resources(cib(histories={"n1": history("old", operation("old"))}))
    (old,) = cluster.resources
    assert (old.removed, old.assigned, cluster.records) == (True, None, [])


def test_red_node_health_bans_resources() -> None:
    document = cib(
        primitive("a"), options={"node-health-strategy": "migrate-on-red"}, attributes={"n1": {"#health-disk": "red"}}
    )
    cluster = assign_resources(document)
    assert get_final_scores(cluster, "a") == {"n1": -INFINITY, "n2": 0}
    assert cluster.nodes[0].health == -INFINITY


def test_exclusive_discovery_bans_other_nodes() -> None:
    location = '<rsc_location id="l" rsc="a" node="n2" score="0" resource-discovery="exclusive"/>'
    assert get_final_scores(assign_resources(cib(primitive("a"), location)), "a") == {"n1": -INFINITY, "n2": 0}


@pytest.mark.parametrize(("capacity", "count"), [(1, 0), (2, 1), (3, 1), (4, 2)])
def test_resources_can_use_entire_node_capacity(capacity: int, count: int) -> None:
    cpu = '<utilization id="{0}-u"><nvpair id="{0}-cpu" name="cpu" value="{1}"/></utilization>'
    resources = "".join(primitive(name, cpu.format(name, 2)) for name in "ab")
    document = cib(resources, nodes=("n1",), options={"placement-strategy": "utilization"})
    nodes = parse_xml(f'<nodes><node id="1" uname="n1">{cpu.format("n1", capacity)}</node></nodes>')
    assert list(get_assignments(assign_resources(document.with_section(nodes))).values()).count("n1") == count
