"""A controller's connection to a Pacemaker Remote node, and what the cluster does when it is made or lost.

Corresponds to `remote_node_up` and `remote_node_down` in Pacemaker's controller.
"""

from __future__ import annotations

from collections.abc import Iterator

from hasim.cib import Element
from hasim.cib.duration import parse_duration
from hasim.linux.fast_replace import replace
from hasim.linux.mutable_world import on
from hasim.linux.world import Event
from hasim.pacemaker.daemon_state import Connection, Controller, Request, change, controller_of, set_controller
from hasim.pacemaker.daemons import attributes, status_edits
from hasim.pacemaker.daemons.cibstore import cib_of, update_status
from hasim.pacemaker.daemons.controller import controllers, dc_of, log, option
from hasim.pacemaker.daemons.executor import Result
from hasim.pacemaker.daemons.operation_history import history_of, remember
from hasim.pacemaker.daemons.transition_engine import abort, fail_actions_on
from hasim.pacemaker.remote import daemon
from hasim.pacemaker.remote.router_node import is_remote, linked
from hasim.pacemaker.world import Stage

NOT_CONNECTED = 8
"""The execution status of operations whose results were lost with the connection."""
DROPPED = "Action was pending when executor connection was dropped"
RECHECK = 900_000
LATE = 30
"""Ms from the result of an operation until its fail count has reached the CIB, as measured."""


def connection_of(stage: Stage, host: str, node: str) -> Connection | None:
    """The connection of the controller on ``host`` to a node; None if it has none."""
    controller = stage.stacks[host].controller
    return controller.connections.get(node) if controller is not None else None


def _keep(stage: Stage, host: str, node: str, connection: Connection | None) -> None:
    kept = {name: one for name, one in controller_of(stage, host).connections.items() if name != node}
    set_controller(stage, host, connections=kept if connection is None else {**kept, node: connection})


def open_to(stage: Stage, host: str, node: str) -> None:
    """Connect the controller on ``host`` to a node. Whoever was connected to it before loses the node."""
    remoted = stage.stacks[node].remoted
    if remoted is None:
        return
    before = remoted.client
    change(stage, node, remoted=replace(remoted, client=host))
    _keep(stage, host, node, Connection())
    old = connection_of(stage, before, node) if before not in ("", host) else None
    if old is not None and linked(stage, before, node):
        if old.awaited:
            _keep(stage, before, node, replace(old, awaited=False, taken=True))
        else:
            log(stage, before, "remote_lrm_op_callback", f"Disconnecting from Pacemaker Remote node {node}", "error")
            _broken(stage, before, node)


def close(stage: Stage, host: str, node: str) -> None:
    """End the connection of the controller on ``host``; the node hears of it if it can be reached."""
    if connection_of(stage, host, node) is None:
        return
    reached = linked(stage, host, node)
    _keep(stage, host, node, None)
    remoted = stage.stacks[node].remoted
    if remoted is not None and remoted.client == host and reached:
        daemon.left(stage, node)


def silent(stage: Stage, host: str, node: str) -> None:
    """Give up a connection whose other end does not answer.

    Nobody will hear of the recurring operations there any more, so the controller reports each of them as failed. (It
    does not if the other end has closed the connection: then the node is usually back soon.)
    """
    pending = list(_recurring(stage, host, node))
    close(stage, host, node)
    for request, begun in pending:
        outcome = Result(request, 1, NOT_CONNECTED, DROPPED, begun, 0, repeat=True)
        text = (
            f"Result of monitor operation for {request.resource} on {node}: Internal communication failure ({DROPPED})"
        )
        log(stage, host, "log_executor_event", f"{text} | call={request.call} key={request.name}", "error")
        remember(stage, node, outcome, host)
        stage.tell("history-written", node, result=outcome, host=host)


def _recurring(stage: Stage, host: str, node: str) -> Iterator[tuple[Request, int]]:
    """The recurring operations on a node that go well as far as the CIB says, each with the time (ms) of its result."""
    for resource, history in history_of(stage, node, host).items():
        calls = {one.id: int(one.get("call-id") or 0) for one in history.children}
        stopped = max((calls[one.id] for one in history.children if one.get("operation") == "stop"), default=0)
        for one in history.children:
            if one.id.endswith("_last_failure_0"):  # a copy of an earlier result, not another operation
                continue
            interval = int(one.get("interval") or 0)
            if interval and one.get("op-status") == "0" and calls[one.id] > stopped:
                kind, provider, type_ = (history.get(name) or "" for name in ("class", "provider", "type"))
                key = one.get("transition-key") or ""
                target = int(key.split(":")[2]) if key.count(":") >= 3 else 0
                operation = one.get("operation") or "monitor"
                request = Request(
                    resource, kind, provider, type_, operation, interval, 0, key, target, call=calls[one.id]
                )
                yield request, (int(one.get("last-rc-change") or 0) - stage.start) * 1000


def up(stage: Stage, host: str, node: str) -> None:
    """Record a node to which a connection was made: whatever was known of it is forgotten, so it is probed anew."""
    log(stage, host, "remote_node_up", f"Announcing Pacemaker Remote node {node}", "info")
    attributes.forget_host(stage, host, node)
    present = {"in_ccm": _when(stage, True), "crm-debug-origin": "remote_node_up", "node_fenced": "0"}
    first = Element("node_state", {"remote_node": "true", "id": node, "uname": node})

    def edit(section: Element) -> Element:
        known = section if status_edits.node_state(section, node) is not None else section.with_child(first)
        return status_edits.put_state(_emptied(known, node), node, present)

    update_status(stage, host, edit)
    stage.record("join", node, f"{host} is connected to {node}", dc=dc_of(stage, host))
    dc = dc_of(stage, host)
    if dc:
        abort(stage, dc, "Pacemaker Remote node integrated")


def down(stage: Stage, host: str, node: str, *, erase: bool = False) -> None:
    """Record that a node is gone. What ran there stays in the history unless the node was fenced (``erase``)."""
    asked = attributes.value(stage, host, node, "shutdown") is not None
    attributes.forget_host(stage, host, node)

    def edit(section: Element) -> Element:
        if status_edits.node_state(section, node) is None:
            return section
        section = (
            _emptied(section, node) if erase else status_edits.put_section(section, node, "transient_attributes", None)
        )
        gone = {"in_ccm": _when(stage, False), "crm-debug-origin": "remote_node_down"}
        return status_edits.put_state(section, node, gone)

    update_status(stage, host, edit)
    dc = dc_of(stage, host)
    if dc:
        fail_actions_on(stage, dc, node)
        if asked:
            _look_later(stage, dc)


def _look_later(stage: Stage, dc: str) -> None:
    """Have the scheduler run after the recheck interval, which is when it tries to reach a node again that had left."""
    wait = parse_duration(option(stage, dc, "cluster-recheck-interval", "15min")) or RECHECK
    stage.cancel(controller_of(stage, dc).recheck)
    set_controller(stage, dc, recheck=stage.after(wait, "recheck", dc))


def fenced(stage: Stage, dc: str, node: str) -> bool:
    """Record the fencing of a Pacemaker Remote node; False for any other node.

    Its connection is given up at once; otherwise only the next monitor would notice the loss.
    """
    state = status_edits.node_state(cib_of(stage, dc).status, node)
    if state is None or not is_remote(state):
        return False
    when = {"node_fenced": str(int(stage.now)), "crm-debug-origin": "send_stonith_update"}
    update_status(stage, dc, lambda section: status_edits.put_state(_emptied(section, node), node, when))
    for host in controllers(stage, dc):
        _broken(stage, host, node)
    return True


def _emptied(section: Element, node: str) -> Element:
    for tag in ("lrm", "transient_attributes"):
        section = status_edits.put_section(section, node, tag, None)
    return section


def _when(stage: Stage, present: bool) -> str:
    if stage.dialect.dates_membership:
        return str(int(stage.now)) if present else "0"
    return "true" if present else "false"


@on("remote-closed")
def lost(stage: Stage, event: Event) -> None:
    """Notice at once that the other end has closed the connection."""
    if connection_of(stage, event.node, event.data["remote"]) is not None:
        _broken(stage, event.node, event.data["remote"])


def _broken(stage: Stage, host: str, node: str) -> None:
    """Mark a connection as broken, and have its monitors notice without waiting for their interval."""
    connection = connection_of(stage, host, node)
    if connection is None or connection.broken:
        return
    _keep(stage, host, node, replace(connection, broken=True))
    log(stage, host, "remote_lrm_op_callback", f"Lost connection to Pacemaker Remote node {node}", "error")
    stage.record("node-lost", node, f"{host} has lost its connection to {node}", orderly=False, dc=dc_of(stage, host))
    executor = stage.stacks[host].executor
    if executor is None:
        return
    recurring = dict(executor.recurring)
    for name, one in executor.recurring.items():
        if one.request.resource == node:
            stage.cancel(one.event)
            recurring[name] = replace(one, event=stage.after(0, "monitor-due", host, name=name))
    change(stage, host, executor=replace(executor, recurring=recurring))


@on("history-written")
def count_comes_late(stage: Stage, event: Event) -> None:
    """Run the scheduler once more after the start of a connection has failed.

    The fail count reaches the CIB only after the scheduler has reacted to the failure, and interrupts the stop that
    follows. On real nodes that is a matter of milliseconds: if it comes sooner, what ran on the lost node starts
    elsewhere only after cluster-recheck-interval.
    """
    outcome = event.data["result"]
    request = outcome.request
    dc = dc_of(stage, event.node)
    if dc and (request.provider, request.type, request.operation) == ("pacemaker", "remote", "start") and outcome.rc:
        stage.after(LATE, "fail-count-late", dc)


@on("fail-count-late")
def look_again(stage: Stage, event: Event) -> None:
    """Interrupt the transition that the failure has led to."""
    abort(stage, event.node, "Transient attribute change")


@on("remote-leaves")
def leaves(stage: Stage, event: Event) -> None:
    """Ask the DC, as a node wishes, to stop everything there and close the connection."""
    attributes.update(stage, event.node, event.data["remote"], "shutdown", str(int(stage.now)))


@on("implied-fencing")
def gone_with_its_host(stage: Stage, event: Event) -> None:
    """A guest node is as good as fenced when the resource that launches it is stopped, or its host is fenced."""
    for node in event.data["nodes"]:
        down(stage, event.node, node, erase=True)


@on("controld-gone")
def host_gone(stage: Stage, event: Event) -> None:
    """The kernel closes the connections of a controller that has died."""
    controller: Controller = event.data["controller"]
    for node in controller.connections:
        remoted = stage.stacks[node].remoted if node in stage.stacks else None
        if remoted is not None and remoted.client == event.node:
            daemon.left(stage, node)
