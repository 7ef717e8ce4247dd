"""Tests for deriving the online, pending, and unclean states from node_state entries."""

import pytest

from hasim.core.cib import Cib
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.version_policy import PACEMAKER_2_1, PACEMAKER_3_0
from hasim.core.scheduler.working_set import WorkingSet
from tests.support.scheduler_inputs import NOW

MEMBER = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}


def unpack_node_state(
    state: dict[str, str] | None, attributes: str = "", *, fencing: bool = True, quorum: str = "1", options: str = ""
) -> WorkingSet:
    text = "" if state is None else " ".join(f'{name}="{value}"' for name, value in state.items())
    transient = f'<transient_attributes id="1"><instance_attributes id="s">{attributes}</instance_attributes>'
    entry = f'<node_state id="1" uname="n1" {text}>{transient}</transient_attributes></node_state>'
    document = (
        f'<cib have-quorum="{quorum}" no-quorum-panic="1"><configuration><crm_config><cluster_property_set id="o">'
        f'<nvpair id="f" name="stonith-enabled" value="{str(fencing).lower()}"/>{options}</cluster_property_set>'
        '</crm_config><nodes><node id="1" uname="n1"/></nodes><resources/><constraints/></configuration>'
        f"<status>{'' if state is None else entry}</status></cib>"
    )
    return unpack_cluster(Cib.parse(document), NOW)


@pytest.mark.parametrize(
    ("change", "expected", "reason"),
    [
        ({}, "online", ""),
        ({"in_ccm": "1699999000", "crmd": "1699999001"}, "online", ""),  # Timestamps instead of booleans.
        ({"in_ccm": None}, "unclean", "peer has not been seen by the cluster"),
        ({"join": "banned"}, "online unclean", "peer failed Pacemaker membership criteria"),
        ({"in_ccm": "false"}, "unclean", "peer is no longer part of the cluster"),
        ({"crmd": "offline"}, "online unclean", "peer process is no longer available"),
        ({"join": "pending"}, "online pending standby", ""),
        ({"join": "odd"}, "online unclean", "peer was in an unknown state"),
        ({"expected": "down"}, "online pending standby", ""),
        ({"expected": "down", "in_ccm": "false", "crmd": "offline"}, "", ""),
    ],
)
def test_node_state_is_derived_with_fencing_enabled(change: dict[str, str | None], expected: str, reason: str) -> None:
    state = {name: value for name, value in {**MEMBER, **change}.items() if value is not None}
    cluster = unpack_node_state(state)
    (node,) = cluster.nodes
    words = [word for word in ("online", "unclean", "pending", "standby") if getattr(node, word)]
    assert (" ".join(words), [str(each.reason) for each in cluster.requested_actions]) == (
        expected,
        [reason] if reason else [],
    )


@pytest.mark.parametrize(
    ("change", "online", "unclean"),
    [
        ({}, True, False),
        ({"join": "pending"}, False, False),
        ({"in_ccm": "false"}, False, False),
        ({"crmd": "offline"}, False, True),  # Unexpectedly offline.
        ({"crmd": "offline", "expected": "down"}, False, False),
    ],
)
def test_node_state_is_derived_with_fencing_disabled(change: dict[str, str], online: bool, unclean: bool) -> None:
    (node,) = unpack_node_state({**MEMBER, **change}, fencing=False).nodes
    assert (node.online, node.unclean) == (online, unclean)


@pytest.mark.parametrize(("crmd", "online"), [("online", True), ("offline", False)])
def test_shutting_down_node_is_online_while_controller_runs(crmd: str, online: bool) -> None:
    shutdown = '<nvpair id="s-s" name="shutdown" value="1699999999"/>'
    (node,) = unpack_node_state({**MEMBER, "crmd": crmd}, shutdown).nodes
    assert (node.online, node.shutting_down, node.unclean, node.available) == (online, True, False, False)


def test_terminate_attribute_requests_fencing() -> None:
    terminate = '<nvpair id="s-t" name="terminate" value="true"/>'
    assert [str(each.reason) for each in unpack_node_state(MEMBER, terminate).requested_actions] == [
        "fencing was requested"
    ]


@pytest.mark.parametrize(("fencing", "unclean"), [(True, True), (False, False)])
def test_unseen_node_is_unclean_if_fencing_is_enabled(fencing: bool, unclean: bool) -> None:
    (node,) = unpack_node_state(None, fencing=fencing).nodes
    assert (node.online, node.seen, node.unclean) == (False, False, unclean)


TOO_LONG = "peer pending timed out on joining the process group"


@pytest.mark.parametrize(("since", "reasons"), [(NOW - 60, [TOO_LONG]), (NOW - 59, [])])
def test_pending_node_is_fenced_after_timeout(since: int, reasons: list[str]) -> None:
    timeout = '<nvpair id="p" name="node-pending-timeout" value="1min"/>'
    cluster = unpack_node_state({"in_ccm": str(since), "crmd": "0", "expected": "down"}, options=timeout)
    assert [str(each.reason) for each in cluster.requested_actions] == reasons
    assert cluster.recheck_by == (None if reasons else NOW + 1)


def test_no_quorum_policy_fence_requests_fencing() -> None:
    policy = '<nvpair id="q" name="no-quorum-policy" value="fence"/>'
    found = [str(each.reason) for each in unpack_node_state(MEMBER, options=policy, quorum="0").requested_actions]
    assert found == ["cluster does not have quorum"]


def test_pending_timeout_requires_membership_timestamp() -> None:
    """A boolean in_ccm has no start time, so node-pending-timeout cannot expire."""
    timeout = '<nvpair id="p" name="node-pending-timeout" value="60s"/>'
    waiting = {**MEMBER, "crmd": "offline", "expected": "down"}
    (node,) = unpack_node_state(waiting, options=timeout).nodes
    assert (node.pending, node.unclean) == (True, False)
    (node,) = unpack_node_state({**waiting, "in_ccm": str(NOW - 60)}, options=timeout).nodes
    assert (node.pending, node.unclean) == (False, True)


def test_missing_join_state_is_unclean_in_2_1_5() -> None:
    state = " ".join(f'{name}="{value}"' for name, value in MEMBER.items() if name != "join")
    document = (
        '<cib have-quorum="1"><configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes><resources/>'
        f'<constraints/></configuration><status><node_state id="1" uname="n1" {state}/></status></cib>'
    )
    unclean = [
        unpack_cluster(Cib.parse(document), NOW, policy=policy).nodes[0].unclean
        for policy in (PACEMAKER_3_0, PACEMAKER_2_1)
    ]
    assert unclean == [False, True]
