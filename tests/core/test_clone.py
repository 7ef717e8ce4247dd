"""Tests for the numbering, limits, stickiness, and promotion of clone instances."""

from hasim.core.cib.score import INFINITY
from hasim.core.resource import Clone
from hasim.core.roles import Role
from tests.support.scheduler_inputs import (
    assign_resources,
    cib,
    collective,
    get_assignments,
    get_final_scores,
    history,
    operation,
    primitive,
)

THREE = ("n1", "n2", "n3")


def test_clone_has_one_instance_per_node() -> None:
    cluster = assign_resources(cib(collective("clone", "c", primitive("a")), nodes=THREE))
    assert get_assignments(cluster) == {"a:0": "n1", "a:1": "n2", "a:2": "n3"}


def test_instances_are_numbered_in_history_order() -> None:
    document = cib(collective("clone", "c", primitive("a")), running={"a": "n2"})
    cluster = assign_resources(document)
    assert get_assignments(cluster) == {"a:0": "n2", "a:1": "n1"}
    assert cluster.resource("a") is cluster.by_id["a:0"]


def test_clone_max_limits_instance_count() -> None:
    cluster = assign_resources(cib(collective("clone", "c", primitive("a"), clone_max=2), nodes=THREE))
    assert get_assignments(cluster) == {"a:0": "n1", "a:1": "n2"}


def test_instances_beyond_per_node_limit_are_unassigned() -> None:
    cluster = assign_resources(cib(collective("clone", "c", primitive("a"), clone_max=3)))
    assert get_assignments(cluster) == {"a:0": "n1", "a:1": "n2", "a:2": ""}


def test_clone_node_max_allows_several_instances_per_node() -> None:
    cluster = assign_resources(cib(collective("clone", "c", primitive("a"), clone_max=4, clone_node_max=2)))
    assert get_assignments(cluster) == {"a:0": "n1", "a:1": "n2", "a:2": "n1", "a:3": "n2"}


def test_non_ocf_clone_cannot_be_globally_unique() -> None:
    clone = collective("clone", "c", primitive("a", agent="systemd:httpd"), globally_unique="true", clone_max=9)
    (found,) = assign_resources(cib(clone)).resources
    assert isinstance(found, Clone)
    assert (found.unique, found.clone_max) == (False, 2)


def test_instance_stickiness_defaults_to_one() -> None:
    clone = collective("clone", "c", primitive("a"), clone_max=1)
    location = '<rsc_location id="l" rsc="c" node="n1" score="1"/>'
    cluster = assign_resources(cib(clone, location, running={"a": "n2"}))
    assert get_final_scores(cluster, "a:0") == {"n1": 1, "n2": 1}
    assert get_assignments(cluster) == {"a:0": "n2"}


def test_migration_threshold_bans_all_anonymous_instances() -> None:
    clone = collective("clone", "c", primitive("a"), migration_threshold=1)
    document = cib(clone, running={"a": "n1"}, attributes={"n1": {"fail-count-a#monitor_10000": 1}})
    cluster = assign_resources(document)
    assert get_final_scores(cluster, "c", "pcmk__clone_assign")["n1"] == -INFINITY
    assert sorted(get_assignments(cluster).values()) == ["", "n2"]


def test_instance_with_highest_promotion_score_is_promoted() -> None:
    clone = collective("clone", "c", primitive("a"), promotable="true")
    document = cib(clone, attributes={"n1": {"master-a": 5}, "n2": {"master-a": 10}})
    cluster = assign_resources(document)
    roles = {leaf.assigned.name: leaf.next_role for leaf in cluster.leaves() if leaf.assigned}
    assert roles == {"n1": Role.UNPROMOTED, "n2": Role.PROMOTED}
    assert next(record.text() for record in cluster.records if not record.function).endswith("on n2: 10")


def test_no_instance_is_promoted_without_promotion_score() -> None:
    cluster = assign_resources(cib(collective("master", "c", primitive("a"))))
    assert {leaf.next_role for leaf in cluster.leaves()} == {Role.UNPROMOTED}


def test_instance_beyond_clone_max_is_stopped() -> None:
    clone = collective("clone", "c", primitive("a"), clone_max=1)
    cluster = assign_resources(
        cib(clone, running={}, histories={n: history("a", operation("a")) for n in ("n1", "n2")})
    )
    assert sorted(get_assignments(cluster).values()) == ["", "n1"]


def test_empty_clone_is_ignored() -> None:
    assert assign_resources(cib(collective("clone", "c") + primitive("a"))).by_id.keys() == {"a"}


def test_non_promotable_group_member_is_excluded() -> None:
    group = collective("group", "g", primitive("a"), primitive("b", agent="systemd:b"))
    cluster = assign_resources(cib(collective("clone", "c", group, promotable="true", clone_max=1)))
    assert list(get_assignments(cluster)) == ["a:0"]
