"""The rules for counting failures and for the time of their expiry. ``fail_counts.yaml`` covers their effects."""

import pytest

from hasim.core.failcount import (
    FailCount,
    format_name,
    get_fail_count,
    is_counted_failure,
    is_fatal_failure,
    read_node_fail_counts,
)
from hasim.core.scheduler import schedule, unpack_cluster
from tests.support.scheduler_inputs import NOW, cib, history, operation, primitive

BLOCKING_MONITOR = '<operations><op id="monitor" name="monitor" interval="10s" on-fail="block"/></operations>'


def make_failure_attributes(count: int, age_seconds: int) -> dict[str, int]:
    return {"fail-count-a#monitor_10000": count, "last-failure-a#monitor_10000": NOW - age_seconds}


@pytest.mark.parametrize(("option", "fatal"), [(True, ["start", "stop"]), (False, ["stop"])])
def test_failed_stop_is_always_fatal_and_failed_start_optionally(option: bool, fatal: list[str]) -> None:
    tasks = ["start", "stop", "monitor", "promote"]
    assert [task for task in tasks if is_fatal_failure(task, start_failure_is_fatal=option)] == fatal


def test_failed_monitors_and_promotions_count_but_failed_probes_do_not() -> None:
    assert is_counted_failure("monitor", 10_000)
    assert is_counted_failure("promote", 0)
    assert not is_counted_failure("monitor", 0)


def test_one_time_operation_is_counted_under_interval_zero() -> None:
    assert format_name("a", "start") == "fail-count-a#start_0"


def test_single_failure_is_listed() -> None:
    document = cib(attributes={"n1": make_failure_attributes(1, 10)})
    assert read_node_fail_counts(document.status.children[0]) == {"a": 1}


@pytest.mark.parametrize("attributes", [{}, {"fail-count-b#start_0": 1}, {"last-failure-a#start_0": "never"}])
def test_resource_without_failures_has_no_count_or_times(attributes: dict[str, object]) -> None:
    cluster = unpack_cluster(cib(primitive("a", failure_timeout=60), attributes={"n1": attributes}), NOW)
    assert get_fail_count(cluster.by_id["a"], cluster.nodes[0]) == FailCount(0, 0, 0, is_blocking=False)


@pytest.mark.parametrize(("count", "age_seconds", "recheck"), [(1, 10, NOW + 51), (1, 61, None), (0, 10, None)])
def test_scheduler_runs_again_just_after_failures_expire(count: int, age_seconds: int, recheck: int | None) -> None:
    document = cib(primitive("a", failure_timeout=60), attributes={"n1": make_failure_attributes(count, age_seconds)})
    assert schedule(document, NOW).recheck_by == recheck


@pytest.mark.parametrize(
    ("entry", "is_blocking"),
    [
        pytest.param(operation("a", "monitor", 1, interval=10_000), True, id="failed"),
        pytest.param(operation("a", "monitor", 1, interval=10_000, id="a_last_failure_0"), True, id="last failure"),
        pytest.param(operation("a", "monitor", 0, interval=10_000), False, id="succeeded"),
        pytest.param(operation("a", "start", 1, id="a_last_failure_0"), False, id="other operation"),
    ],
)
def test_only_failure_of_blocking_operation_prevents_expiry(entry: str, is_blocking: bool) -> None:
    document = cib(
        primitive("a", BLOCKING_MONITOR),
        attributes={"n2": make_failure_attributes(1, 900)},
        histories={"n2": history("a", entry)},
    )
    cluster = unpack_cluster(document, NOW)
    resource = cluster.by_id["a"]
    resource.failure_timeout = 60  # Unpacking would have disabled a configured timeout.
    failures = get_fail_count(resource, cluster.nodes[1])
    assert failures.is_blocking == is_blocking
    assert failures.count == (1 if is_blocking else 0)
