"""Tests for scheduling remote nodes, guest nodes, and their resources."""

from hasim.core.node import NodeKind
from hasim.core.scheduler.decision import schedule
from tests.support.scheduler_inputs import NOW, cib, history, operation, primitive

CONNECTION = primitive("far", agent="ocf:pacemaker:remote")
MACHINE = primitive("vm", remote_node="guest")
PREFER_NODE = '<rsc_location id="l" rsc="app" node="{}" score="100"/>'


def get_assigned_node(decision, resource: str) -> str | None:
    node = decision.cluster.by_id[resource].assigned
    return node.name if node is not None else None


def test_remote_node_is_usable_once_connection_starts() -> None:
    decision = schedule(cib(CONNECTION + primitive("app"), PREFER_NODE.format("far")), NOW)
    assert decision.cluster.node("far").kind is NodeKind.REMOTE
    assert get_assigned_node(decision, "far") in ("n1", "n2")
    assert get_assigned_node(decision, "app") == "far"
    graph = decision.graph
    start = next(a for a in graph.actions.values() if a.operation_key == "app_start_0")
    assert start.router_node == get_assigned_node(decision, "far")
    inputs = next(s.inputs for s in graph.synapses if s.actions[0] is start)
    assert "far_start_0" in {graph.actions[number].operation_key for number in inputs}


def test_remote_node_with_stopped_connection_gets_no_resources() -> None:
    connection = primitive("far", agent="ocf:pacemaker:remote", target_role="Stopped")
    decision = schedule(cib(connection + primitive("app"), PREFER_NODE.format("far")), NOW)
    assert get_assigned_node(decision, "app") in ("n1", "n2")


def test_guest_connection_is_colocated_with_virtual_machine() -> None:
    decision = schedule(cib(MACHINE + primitive("app"), PREFER_NODE.format("guest")), NOW)
    assert decision.cluster.node("guest").kind is NodeKind.GUEST
    assert get_assigned_node(decision, "guest") == get_assigned_node(decision, "vm")
    assert get_assigned_node(decision, "app") == "guest"


def test_connections_and_fence_devices_avoid_remote_nodes() -> None:
    devices = primitive("fence", agent="stonith:fence_dummy") + primitive("other", agent="ocf:pacemaker:remote")
    far = '<rsc_location id="l{0}" rsc="{0}" node="far" score="INFINITY"/>'
    decision = schedule(cib(CONNECTION + devices, far.format("fence") + far.format("other")), NOW)
    assert {get_assigned_node(decision, "fence"), get_assigned_node(decision, "other")} <= {"n1", "n2"}


def test_lost_connection_fences_remote_node() -> None:
    lost = history(
        "far",
        operation("far", call=1),
        operation("far", "monitor", rc=1, call=2, interval=60000, expected=0),
        agent="ocf:pacemaker:remote",
    )
    found = cib(
        primitive("fence", agent="stonith:fence_dummy") + CONNECTION,
        options={"stonith-enabled": "true"},
        histories={"n1": lost},
    )
    rows = schedule(found, NOW).summary.fencing
    assert [(row.node, str(row.reason)) for row in rows] == [("far", "remote connection is unrecoverable")]


def test_mutually_hosted_guests_do_not_cause_infinite_loop() -> None:
    machines = primitive("vm1", remote_node="g1") + primitive("vm2", remote_node="g2")
    states = "".join(
        f'<node_state id="{on}" uname="{on}"><lrm id="{on}"><lrm_resources>'
        f"{history(vm, operation(vm))}</lrm_resources></lrm></node_state>"
        for on, vm in (("g1", "vm2"), ("g2", "vm1"))
    )
    base = cib(machines, options={"stonith-enabled": "true"})
    text = base.text().replace("</status>", f"{states}</status>")
    assert schedule(type(base).parse(text), NOW).cluster.node("g1") is not None
