"""Tests for computing fail counts from node attributes."""

import pytest

from hasim.core.cib import INFINITY, Element
from hasim.core.cib.edits.nvpairs import build_set
from hasim.core.failcount import FailCount, get_fail_count, index_failure_nodes, read_node_fail_counts, sum_fail_counts
from hasim.core.resource import Primitive
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.version_policy import PACEMAKER_3_0, VersionPolicy
from tests.support.scheduler_inputs import NOW, cib, collective, history, operation, primitive


def compute_fail_count(
    name: str, attributes: dict[str, object], resources: str, *, policy: VersionPolicy = PACEMAKER_3_0, **more: object
) -> FailCount:
    document = cib(resources, attributes={"n1": attributes}, **more)  # type: ignore[arg-type]
    cluster = unpack_cluster(document, NOW, policy=policy)
    found = cluster.by_id[name]
    assert isinstance(found, Primitive)
    failures = get_fail_count(found, cluster.nodes[0])
    assert failures == FailCount() or cluster.nodes[0] in index_failure_nodes(cluster)[found]
    return failures


@pytest.mark.parametrize(
    ("attribute", "count"),
    [
        ("fail-count-web.1#monitor_10000", 2),
        ("fail-count-web-1#start_0", 2),  # A dot matches any character.
        ("fail-count-web.1", 0),  # The name must include the operation.
        ("fail-count-web.1#start", 0),
        ("fail-count-web.1:0#start_0", 0),  # Only anonymous clone instances may be numbered.
        ("fail-count-xweb.1#start_0", 0),
        ("last-failure-web.1#start_0", 0),
    ],
)
def test_only_matching_attribute_names_are_counted(attribute: str, count: int) -> None:
    assert compute_fail_count("web.1", {attribute: 2}, primitive("web.1")).count == count


def test_fail_count_sums_operations_and_uses_latest_failure_time() -> None:
    attributes = {
        "fail-count-a#monitor_10000": 2,
        "last-failure-a#monitor_10000": NOW - 5,
        "fail-count-a#start_0": 1,
        "last-failure-a#start_0": NOW - 9,
    }
    assert compute_fail_count("a", attributes, primitive("a")) == FailCount(3, NOW - 5)


def test_anonymous_clone_instances_share_fail_count() -> None:
    clone = collective("clone", "c", primitive("a"))
    attributes = {"fail-count-a#start_0": 1, "fail-count-a:1#start_0": 2}
    assert compute_fail_count("a:0", attributes, clone).count == 3
    assert compute_fail_count("a:0", attributes, clone, histories={"n1": history("a", operation("a"))}).count == 3


def test_old_feature_set_uses_attribute_name_without_operation() -> None:
    attributes = {"fail-count-a": 2, "fail-count-a#start_0": 1}
    assert (
        compute_fail_count("a", attributes, primitive("a"), policy=VersionPolicy(failures_name_operation=False)).count
        == 2
    )


def test_blocking_failure_never_expires() -> None:
    blocking = '<operations><op id="m" name="monitor" interval="10s" on-fail="block"/></operations>'
    failed = operation("a", "monitor", 1, 2, interval=10_000, id="a_last_failure_0")
    found = compute_fail_count(
        "a",
        {"fail-count-a#monitor_10000": 1, "last-failure-a#monitor_10000": NOW - 900},
        primitive("a", blocking, failure_timeout="60s"),
        histories={"n1": history("a", operation("a"), failed)},
    )
    assert found.count == 1


def test_monitor_failure_expires_despite_blocking_stop_failure() -> None:
    """on-fail=block on the stop operation prevents only the stop failure from expiring."""
    stop = '<operations><op id="s" name="stop" interval="0" on-fail="block"/></operations>'
    entries = (operation("a", "monitor", 7, 2, interval=10_000), operation("a", "stop", 1, 3))
    attributes = {"fail-count-a#monitor_10000": 1, "last-failure-a#monitor_10000": NOW - 500}
    document = cib(
        primitive("a", stop, failure_timeout="60"),
        attributes={"n1": attributes},
        histories={"n1": history("a", operation("a"), *entries)},
    )
    cluster = unpack_cluster(document, NOW)
    assert [each.operation.operation for each in cluster.failures] == ["stop"]


def test_fail_counts_add_up_to_at_most_infinity() -> None:
    values = {
        "fail-count-web#monitor_10000": "2",
        "fail-count-web#start_0": "+INFINITY",
        "fail-count-db#monitor_10000": "2",
        "fail-count-db#start_0": "1",
        "fail-count-vip#start_0": "0",
        "last-failure-db#start_0": "1000",
    }
    attributes = Element("transient_attributes", {}, (build_set("instance_attributes", "status-1", values),))
    assert read_node_fail_counts(Element("node_state", {}, (attributes,))) == {"web": INFINITY, "db": 3}
    assert sum_fail_counts([INFINITY - 1, 2]) == sum_fail_counts([INFINITY, INFINITY]) == INFINITY
