"""Tests for action keys, ordering edges, digests, and inclusion in the transition graph."""

import pytest

from hasim.core.cib import Cib
from hasim.core.node import Node
from hasim.core.scheduler import schedule
from hasim.core.scheduler.actions.action import Action, connect, make_key, make_notify_key, split_key
from hasim.core.scheduler.actions.flags import (
    FORCED,
    ON_DC,
    OPTIONAL,
    ORDERED,
    PSEUDO,
    RUNNABLE,
    THEN_IMPLIES_FIRST,
)
from hasim.core.scheduler.actions.plan import clear, set_reason
from hasim.core.scheduler.history.digest import compute_parameter_digest
from hasim.core.scheduler.ordering.graph_inputs import is_eligible
from hasim.core.scheduler.reason import ActionReason, ReasonKind
from tests.support.scheduler_inputs import NOW, cib, collective, history, operation, primitive

MONITOR = '<operations><op id="{0}-m" name="monitor" interval="10s"/></operations>'


def action(id: int, flags: int = RUNNABLE, *, online: bool = True, task: str = "start") -> Action:
    """Return an action on node n1 that has no resource."""
    return Action(id, f"x_{task}_0", task, None, Node("1", "n1", online=online), flags)


@pytest.mark.parametrize(
    ("key", "parts"),
    [
        (make_key("web", "monitor", 10000), ("web", "monitor", 10000)),
        (make_key("a_b:1", "migrate_from"), ("a_b:1", "migrate_from", 0)),
        (make_notify_key("db:0", "pre", "start"), ("db:0", "pre_notify_start", 0)),
        ("nonsense", ("nonsense", "", 0)),
    ],
)
def test_split_key_returns_resource_task_and_interval(key: str, parts: tuple[str, str, int]) -> None:
    assert split_key(key) == parts


def test_connect_skips_duplicate_edges() -> None:
    first, then = action(1), action(2)
    added = [
        connect(first, then, flags) for flags in (ORDERED, ORDERED, THEN_IMPLIES_FIRST, ORDERED | THEN_IMPLIES_FIRST, 0)
    ]
    assert added == [True, False, True, False, False]
    assert (len(first.after), len(then.before)) == (2, 2)


def test_set_reason_keeps_first_reason_unless_overwritten() -> None:
    given = action(1)
    first, second, third = (ActionReason(ReasonKind.REQUIRED, resource, "start") for resource in "abc")
    for reason, overwrite in ((first, False), (second, False), (None, True)):
        set_reason(given, reason, overwrite=overwrite)
        assert given.reason is first
    set_reason(given, third, overwrite=True)
    assert str(given.reason) == "required c start"


def test_clear_returns_true_only_if_flag_was_set() -> None:
    given = action(1, OPTIONAL | RUNNABLE)
    assert [clear(given, OPTIONAL, action(2)), clear(given, OPTIONAL, action(2))] == [True, False]


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        (action(1), True),
        (action(1, OPTIONAL | RUNNABLE), False),
        (action(1, OPTIONAL | RUNNABLE | FORCED), True),
        (action(1, 0), False),
        (action(1, online=False), False),
        (action(1, RUNNABLE | PSEUDO, online=False), True),
        (action(1, RUNNABLE | ON_DC, online=False), True),
        (action(1, online=False, task="stonith"), True),
    ],
)
def test_eligibility_depends_on_flags_and_node_state(given: Action, expected: bool) -> None:
    assert is_eligible(given) is expected


def test_digest_sorts_names_and_excludes_meta_attributes() -> None:
    given = {"b": '1"<', "a": "2", "CRM_meta_timeout": "20000", "CRM_meta_on_node": "n1", "crm_feature_set": "3"}
    assert compute_parameter_digest(given) == compute_parameter_digest({"a": "2", "b": '1"<'})
    assert compute_parameter_digest(given, recurring=True) != compute_parameter_digest(given)
    assert (
        compute_parameter_digest(given, only=["a"])
        == compute_parameter_digest({"a": "2"})
        == compute_parameter_digest(given, without=["b"])
    )


def build_input_map(document: Cib) -> dict[str, set[str]]:
    """Map each action in the transition, formatted as "key node", to its inputs."""
    graph = schedule(document, NOW).graph
    names = {id: f"{each.operation_key} {each.node}".strip() for id, each in graph.actions.items()}
    found = {}
    for synapse in graph.synapses:
        for each in synapse.actions:
            found[names[each.id]] = {names[given] for given in synapse.inputs}
    return found


def test_start_follows_probes_and_precedes_monitor() -> None:
    assert build_input_map(cib(primitive("a", MONITOR.format("a")))) == {
        "a_monitor_0 n1": set(),
        "a_monitor_0 n2": set(),
        "a_start_0 n1": {"a_monitor_0 n1", "a_monitor_0 n2"},
        "a_monitor_10000 n1": {"a_start_0 n1"},
    }


def test_group_members_start_in_order_between_pseudo_actions() -> None:
    idle = "".join(history(name, operation(name, "monitor", 7)) for name in "ab")
    probed = {"n1": idle, "n2": idle}
    assert build_input_map(cib(collective("group", "g", primitive("a"), primitive("b")), histories=probed)) == {
        "g_start_0": set(),
        "a_start_0 n1": {"g_start_0"},
        "b_start_0 n1": {"g_start_0", "a_start_0 n1"},
        "g_running_0": {"g_start_0", "a_start_0 n1", "b_start_0 n1"},
    }


def test_graph_actions_include_executor_attributes() -> None:
    parameters = '<instance_attributes id="p"><nvpair id="p1" name="fake" value="1"/></instance_attributes>'
    graph = schedule(cib(primitive("a", parameters + MONITOR.format("a")), nodes=("n1",)), NOW).graph
    monitor = next(each for each in graph.actions.values() if each.interval_ms)
    assert (monitor.kind, monitor.operation, monitor.node, monitor.node_id) == ("rsc_op", "monitor", "n1", "1")
    assert (monitor.interval_ms, monitor.timeout_ms, monitor.target_rc) == (10000, 20000, 0)
    assert monitor.attributes == {
        "CRM_meta_interval": "10000",
        "CRM_meta_name": "monitor",
        "CRM_meta_on_node": "n1",
        "CRM_meta_on_node_uuid": "1",
        "CRM_meta_timeout": "20000",
        "crm_feature_set": "3.16.2",
        "fake": "1",
    }
    probe = next(each for each in graph.actions.values() if each.operation_key == "a_monitor_0")
    assert probe.target_rc == 7


def test_blocked_action_has_reason() -> None:
    started = schedule(cib(primitive("a")).with_root_attributes({"have-quorum": "0"}), NOW)
    start = next(each for each in started.actions if each.task == "start")
    assert (start.runnable, str(start.reason)) == (False, "no quorum")
