"""Tests for deriving resource state from the operation history."""

import pytest

from hasim.core.cib import parse_xml
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.history.sorting import find_active_range, merge_sort, sort_by_age
from hasim.core.scheduler.history.status import read_entry
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.version_policy import PACEMAKER_2_1, PACEMAKER_3_0
from hasim.core.scheduler.working_set import RequestedActionKind, WorkingSet
from tests.support.scheduler_inputs import NOW, assign_resources, cib, collective, history, operation, primitive


def unpack_history(
    *operations: str, inner: str = "", options: dict[str, object] | None = None, **meta: object
) -> WorkingSet:
    document = cib(primitive("a", inner, **meta), options=options, histories={"n1": history("a", *operations)})
    return unpack_cluster(document, NOW)


def get_state(cluster: WorkingSet) -> tuple[Role, list[str], bool]:
    (resource,) = cluster.resources
    return resource.role, [node.name for node in resource.active_on], resource.failed


def list_requested_actions(cluster: WorkingSet) -> list[str]:
    return [
        request.kind.value
        for request in cluster.requested_actions
        if request.kind is not RequestedActionKind.STOPS_OPTIONAL
    ]


STOPPED = (Role.STOPPED, [], False)
STARTED = (Role.STARTED, ["n1"], False)
FAILED = (Role.STARTED, ["n1"], True)


@pytest.mark.parametrize(
    ("operations", "expected"),
    [
        ([operation("a", "monitor", 7)], STOPPED),
        ([operation("a", "monitor", 0)], STARTED),  # The probe unexpectedly found it running.
        ([operation("a", "monitor", 5)], STOPPED),  # Not installed.
        ([operation("a", "start")], STARTED),
        ([operation("a", "start"), operation("a", "stop", call=2)], STOPPED),
        ([operation("a", "start", call=3), operation("a", "stop", call=2)], STARTED),
        ([operation("a", "start", 1)], FAILED),
        ([operation("a", "start"), operation("a", "monitor", 7, 2, interval=10_000)], FAILED),
        ([operation("a", "start", -1, -1, op_status=-1, rc_code=193)], STARTED),  # Pending.
        ([operation("a", "start", 0, op_status="")], STOPPED),  # Invalid status.
        ([operation("a", "start", 0, op_status=1)], STOPPED),  # Canceled.
        ([operation("a", "notify", 1)], STOPPED),  # Does not affect the state.
    ],
)
def test_history_determines_role_and_location(operations: list[str], expected: tuple[Role, list[str], bool]) -> None:
    assert get_state(unpack_history(*operations)) == expected


def test_monitor_failure_requests_stop_and_keeps_recurring_monitor() -> None:
    cluster = unpack_history(operation("a", "start"), operation("a", "monitor", 7, 2, interval=10_000))
    assert list_requested_actions(cluster) == ["recurring", "stop"]
    assert [(each.resource.id, each.operation.rc) for each in cluster.failures] == [("a", 7)]


def test_later_success_clears_failed_state() -> None:
    failed = operation("a", "monitor", 1, 2, interval=10_000)
    later = [operation("a", "stop", call=3), operation("a", "start", call=4)]
    assert get_state(unpack_history(operation("a", "start", call=1), failed, *later)) == STARTED


@pytest.mark.parametrize(
    ("on_fail", "standby", "managed", "next_role"),
    [
        ("standby", True, True, Role.UNKNOWN),
        ("block", False, False, Role.UNKNOWN),
        ("stop", False, True, Role.STOPPED),
        ("restart", False, True, Role.UNKNOWN),
    ],
)
def test_on_fail_policy_is_applied(on_fail: str, standby: bool, managed: bool, next_role: Role) -> None:
    monitor = f'<operations><op id="m" name="monitor" interval="10s" on-fail="{on_fail}"/></operations>'
    cluster = unpack_history(operation("a", "start"), operation("a", "monitor", 1, 2, interval=10_000), inner=monitor)
    (resource,) = cluster.resources
    assert (cluster.nodes[0].standby, resource.managed, resource.next_role) == (standby, managed, next_role)


def test_ignored_failure_counts_as_success() -> None:
    monitor = '<operations><op id="m" name="monitor" interval="10s" on-fail="ignore"/></operations>'
    cluster = unpack_history(operation("a", "start"), operation("a", "monitor", 1, 2, interval=10_000), inner=monitor)
    assert get_state(cluster) == STARTED
    assert cluster.resources[0].failure_ignored


def test_failed_stop_blocks_resource_without_fencing() -> None:
    (resource,) = unpack_history(operation("a", "start"), operation("a", "stop", 1, 2)).resources
    assert (resource.blocked, resource.managed, resource.failed) == (True, False, True)


def test_failed_stop_fences_node() -> None:
    device = primitive("f", agent="stonith:external/ssh")
    document = cib(
        primitive("a") + device,
        options={"stonith-enabled": "true"},
        histories={"n1": history("a", operation("a"), operation("a", "stop", 1, 2))},
    )
    cluster = unpack_cluster(document, NOW)
    assert cluster.nodes[0].unclean
    assert [(each.kind.value, str(each.reason)) for each in cluster.requested_actions] == [("fence", "a failed there")]


def test_expired_failure_is_ignored_and_fail_count_cleared() -> None:
    failed = operation("a", "start", 1, id="a_last_failure_0")
    document = cib(
        primitive("a", failure_timeout="60s"),
        histories={"n1": history("a", operation("a", "monitor", 7, 0), failed)},
        attributes={"n1": {"fail-count-a#start_0": 1, "last-failure-a#start_0": NOW - 900}},
    )
    cluster = unpack_cluster(document, NOW)
    assert get_state(cluster) == STOPPED
    assert list_requested_actions(cluster) == ["clear_failcount"]


def test_failure_expiry_sets_recheck_time() -> None:
    failed = operation("a", "start", 1, last_rc_change=NOW - 10)
    document = cib(
        primitive("a", failure_timeout="60s"),
        histories={"n1": history("a", failed)},
        attributes={"n1": {"fail-count-a#start_0": 1, "last-failure-a#start_0": NOW - 10}},
    )
    assert assign_resources(document).recheck_by == NOW + 51


def test_operations_are_sorted_by_call_id() -> None:
    entries = [parse_xml(operation("a", task, call=call)) for task, call in (("start", 7), ("stop", 5), ("monitor", 9))]
    ordered = sort_by_age([read_entry(entry) for entry in entries])
    assert [each.operation for each in ordered] == ["stop", "start", "monitor"]
    assert find_active_range(ordered) == (1, 0)


def test_partial_migration_is_active_on_source_and_target() -> None:
    left = operation("a", "migrate_to", call=5).replace("/>", ' migrate_source="n1" migrate_target="n2"/>')
    document = cib(
        primitive("a", allow_migrate="true"),
        histories={
            "n1": history("a", operation("a", call=4), left),
            "n2": history("a", operation("a", "monitor", 7, 1, last_rc_change=NOW - 2000)),
        },
    )
    (resource,) = unpack_cluster(document, NOW).resources
    assert [node.name for node in resource.active_on] == ["n2", "n1"]
    assert resource.partial_source is not None
    assert (resource.partial_source.name, resource.role) == ("n1", Role.STARTED)


def test_legacy_numbered_history_maps_to_anonymous_instances() -> None:
    clone = collective("clone", "c", primitive("a"))
    document = cib(clone, histories={"n2": history("a:0", operation("a:0")), "n1": history("a:1", operation("a:1"))})
    cluster = unpack_cluster(document, NOW)
    places = {leaf.id: [node.name for node in leaf.active_on] for leaf in cluster.leaves()}
    assert places == {"a:0": ["n1"], "a:1": ["n2"]}


def test_entry_without_node_is_sorted_by_call_id() -> None:
    """Entries from different nodes would be sorted by timestamp, which these entries lack."""
    earlier = operation("a", "monitor", 7, 1, on_node="n1", last_rc_change="")
    later = operation("a", "start", 0, 2, last_rc_change="")
    assert get_state(unpack_history(earlier, later)) == STARTED
    assert get_state(unpack_history(later, earlier)) == STARTED


def migration(task: str, source: str, target: str, rc: int = 0, id: str = "") -> str:
    """Return the history entry for one step of a live migration."""
    entry = operation("a", task, rc, 3, **({"id": id} if id else {}))
    return entry.replace("/>", f' migrate_source="{source}" migrate_target="{target}"/>')


@pytest.mark.parametrize(("target", "places"), [("n1", ["n2", "n1"]), ("n2", ["n1"])])
def test_failed_migration_is_ignored_if_target_is_another_node(target: str, places: list[str]) -> None:
    """An entry whose target is another node does not imply that the resource is active on the source."""
    left = history("a", operation("a", "start", 0, 1), operation("a", "stop", 0, 2))
    arrival = history("a", migration("migrate_from", "n2", target, rc=1))
    document = cib(primitive("a"), histories={"n1": arrival, "n2": left})
    assert [node.name for node in unpack_cluster(document, NOW).resources[0].active_on] == places


def test_unrunnable_stop_fences_node() -> None:
    """This applies even if maintenance mode prevents fencing the node for its active resources."""
    document = cib(
        primitive("a"),
        options={"stonith-enabled": "true"},
        histories={"n2": history("a", operation("a", "start", 1))},
        attributes={"n2": {"maintenance": "true"}},
        offline=["n2"],
    )
    cluster = unpack_cluster(document, NOW)
    assert cluster.nodes[1].unclean
    assert [str(each.reason) for each in cluster.requested_actions if each.kind is RequestedActionKind.FENCE] == [
        "stop is unrunnable"
    ]


@pytest.mark.parametrize("symmetric", [True, False])
def test_opt_in_cluster_does_not_list_start_failures(symmetric: bool) -> None:
    options: dict[str, object] = {"symmetric-cluster": str(symmetric).lower()}
    assert bool(unpack_history(operation("a", "start", 5), options=options).failures) is symmetric
    assert unpack_history(operation("a", "start", 1), options=options).failures


@pytest.mark.parametrize(("old", "blocked"), [(False, False), (True, True)])
def test_unrecoverable_stop_failure_never_expires_in_2_1_5(old: bool, blocked: bool) -> None:
    stop = operation("a", "stop", 4, 2, last_rc_change=NOW - 1000)
    document = cib(primitive("a", failure_timeout="60"), histories={"n1": history("a", operation("a", "start"), stop)})
    assert unpack_cluster(document, NOW, policy=PACEMAKER_2_1 if old else PACEMAKER_3_0).resources[0].blocked is blocked


def test_merge_sort_matches_pacemaker_for_nontransitive_comparison() -> None:
    """The result must match Pacemaker's list library even if the comparison is not transitive."""
    beats = {(1, 2), (2, 3), (3, 1)}
    found = [
        merge_sort(items, lambda left, right: -1 if (left, right) in beats else 1) for items in ([1, 2, 3], [3, 2, 1])
    ]
    assert found == [[1, 2, 3], [3, 1, 2]]


def test_duplicate_migrate_from_entries_leave_migration_partial() -> None:
    """A failed migrate_from is recorded under two IDs, so the lookup finds neither entry."""
    left = history("a", operation("a"), migration("migrate_to", "n1", "n2"))
    failed = [migration("migrate_from", "n1", "n2", rc=1, id=f"a_{name}_0") for name in ("last", "last_failure")]
    partial = []
    for records in (failed[:1], failed):
        document = cib(primitive("a"), histories={"n1": left, "n2": history("a", *records)})
        resource = unpack_cluster(document, NOW).resources[0]
        partial.append(isinstance(resource, Primitive) and resource.partial_target is not None)
    assert partial == [False, True]
