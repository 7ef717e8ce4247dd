"""Requests from tools to controllers: delete a history, record a failure, probe everything again."""

from __future__ import annotations

from hasim.linux.mutable_world import on
from hasim.linux.world import Event
from hasim.pacemaker.daemon_state import Request, change, controller_of
from hasim.pacemaker.daemons import executor
from hasim.pacemaker.daemons.cibstore import cib_of, update_configuration
from hasim.pacemaker.daemons.controller import controllers
from hasim.pacemaker.daemons.election import put_property
from hasim.pacemaker.daemons.executor import COMPLETE, Result
from hasim.pacemaker.daemons.operation_history import drop, history_of
from hasim.pacemaker.remote.router_node import keeper
from hasim.pacemaker.scheduler.transition import PrimitiveReference
from hasim.pacemaker.world import Stage

REPLY = 40
"""Ms from a request to the controller's reply."""


def request_delete(stage: Stage, asker: str, resource: str, node: str) -> None:
    """Ask a node's controller to delete a resource's history; the asker gets one reply."""
    stage.after(REPLY // 2, "forget-history", node, resource=resource, asker=asker)


@on("forget-history")
def forget_history(stage: Stage, event: Event) -> None:
    """Delete a resource's history, and set `last-lrm-refresh` to the time, which makes the DC schedule again."""
    node, resource = event.node, event.data["resource"]
    host = keeper(stage, node)
    if host and stage.stacks[host].controller is not None and stage.stacks[host].cib is not None:
        executor.forget(stage, node, resource)
        drop(stage, node, resource)
        stage.brought = stage.brought.without(node, resource)
        stage.record("cleanup", node, f"the history of {resource} on {node} is cleaned up", resource=resource)
        cib = cib_of(stage, host)
        section = put_property(cib.crm_config, "last-lrm-refresh", str(int(stage.now)))
        if section is not cib.crm_config:
            update_configuration(stage, host, cib.with_section(section), "crmd", "hacluster")
        else:
            stage.tell("status-written", host)
    stage.after(REPLY // 2, "controller-reply", event.data["asker"])


@on("controller-reply")
def reply(stage: Stage, event: Event) -> None:
    """Count a reply that has arrived at the node of the tool."""
    change(stage, event.node, replies=stage.stacks[event.node].replies + 1)


def request_failure(stage: Stage, asker: str, reference: PrimitiveReference, node: str) -> None:
    """Ask a node's controller to record a failed ``asyncmon`` operation of a resource."""
    stage.after(REPLY // 2, "record-failure", node, reference=reference, asker=asker)


@on("record-failure")
def record_failure(stage: Stage, event: Event) -> None:
    """Make the controller handle a failed operation that never ran."""
    node, reference = event.node, event.data["reference"]
    host = keeper(stage, node)
    controller = stage.stacks[host].controller if host else None
    if controller is not None:
        key = f"0:-1:0:{controller.uuid}"
        asked = Request(
            reference.id, reference.agent_class, reference.provider, reference.type, "asyncmon", 0, 0, key, 0
        )
        outcome = Result(asked, 1, COMPLETE, "Simulated failure", stage.time, 0)
        stage.tell("operation-result", node, result=outcome)
    stage.after(REPLY // 2, "controller-reply", event.data["asker"])


def request_reprobe(stage: Stage, asker: str, node: str | None) -> None:
    """Ask the controllers of one node, or of the whole partition, to delete all histories.

    The asker gets one reply only: from its own controller, or else from the first.
    """
    served = [name for host in controllers(stage, asker) for name in (host, *controller_of(stage, host).connections)]
    chosen = [name for name in served if node in (None, name)]
    first = asker if asker in chosen else next(iter(chosen), "")
    for name in chosen:
        stage.after(REPLY // 2, "forget-all", name, asker=asker if name == first else "")


@on("forget-all")
def forget_all(stage: Stage, event: Event) -> None:
    """Delete the histories of all resources on a node."""
    node, host = event.node, keeper(stage, event.node)
    if host and stage.stacks[host].controller is not None:
        for resource in list(history_of(stage, node)):
            executor.forget(stage, node, resource)
            drop(stage, node, resource)
            stage.brought = stage.brought.without(node, resource)
        stage.tell("status-written", host)
    if event.data["asker"]:
        stage.after(REPLY // 2, "controller-reply", event.data["asker"])
