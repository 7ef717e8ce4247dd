"""Requests from tools to controllers: delete a history, record a failure, probe everything again."""

from __future__ import annotations

from hasim.linux.mutable_world import on
from hasim.linux.world import ScheduledEvent
from hasim.pacemaker import events
from hasim.pacemaker.backlog import requires
from hasim.pacemaker.daemon_state import OperationRequest, get_controller, list_peers, update_stack
from hasim.pacemaker.daemons import executor
from hasim.pacemaker.daemons.cibstore import get_cib, update_configuration
from hasim.pacemaker.daemons.controller import list_controllers
from hasim.pacemaker.daemons.election import put_property
from hasim.pacemaker.daemons.executor import COMPLETE, OperationResult
from hasim.pacemaker.daemons.operation_history import drop_history, drop_recorded_history, get_history
from hasim.pacemaker.records import CleanupRecord
from hasim.pacemaker.remote.router_node import find_router_node
from hasim.pacemaker.scheduler.transition import PrimitiveReference
from hasim.pacemaker.world import MutableCluster

REPLY = 40
"""Time in ms from a request to the controller's reply."""


def request_delete(stage: MutableCluster, asker: str, resource: str, node: str) -> None:
    """Ask a node's controller to delete a resource's history; it sends one reply."""
    stage.schedule(REPLY // 2, events.HistoryDeletionRequested(resource=resource, asker=asker), node)


@on(events.HistoryDeletionRequested)
@requires("controld", "corosync", "based")
def delete_history(stage: MutableCluster, event: ScheduledEvent[events.HistoryDeletionRequested]) -> None:
    """Delete a resource's history, and set `last-lrm-refresh` to the time, which makes the DC schedule again.

    The history of an offline node is deleted from the CIB only, which ends a shutdown lock.
    """
    node, resource = event.node, event.data.resource
    host = find_router_node(stage, node)
    is_online = host in list_peers(stage, event.data.asker) and stage.stacks[host].controller is not None
    host = host if is_online else event.data.asker
    if stage.stacks[host].controller is not None and stage.stacks[host].cib is not None:
        if is_online:
            executor.unregister(stage, node, resource)
            drop_history(stage, node, resource)
        else:
            drop_recorded_history(stage, host, node, resource)
        stage.imported_status = stage.imported_status.without(node, resource)
        stage.record(CleanupRecord(stage.time, node, f"{resource} was cleaned up on {node}", resource=resource))
        cib = get_cib(stage, host)
        section = put_property(cib.crm_config, "last-lrm-refresh", str(int(stage.now)))
        if section is not cib.crm_config:
            update_configuration(stage, host, cib.with_section(section), "crmd", "hacluster")
        else:
            stage.emit(events.StatusChanged(), host)
    stage.schedule(REPLY // 2, events.ControllerReplied(), event.data.asker)


@on(events.ControllerReplied)
def on_reply(stage: MutableCluster, event: ScheduledEvent[events.ControllerReplied]) -> None:
    """Count a reply that has arrived at the node of the tool."""
    update_stack(stage, event.node, replies=stage.stacks[event.node].replies + 1)


def request_failure(stage: MutableCluster, asker: str, reference: PrimitiveReference, node: str) -> None:
    """Ask a node's controller to record a failed ``asyncmon`` operation of a resource."""
    stage.schedule(REPLY // 2, events.ResourceFailureRequested(reference=reference, asker=asker), node)


@on(events.ResourceFailureRequested)
@requires("controld", "corosync", "based")
def record_failure(stage: MutableCluster, event: ScheduledEvent[events.ResourceFailureRequested]) -> None:
    """Make the controller handle a failed operation that never ran."""
    node, reference = event.node, event.data.reference
    host = find_router_node(stage, node)
    controller = stage.stacks[host].controller if host else None
    if controller is not None:
        key = f"0:-1:0:{controller.uuid}"
        request = OperationRequest(
            reference.id, reference.agent_class, reference.provider, reference.type, "asyncmon", 0, 0, key, 0
        )
        outcome = OperationResult(request, 1, COMPLETE, "Simulated failure", stage.time, 0)
        stage.emit(events.OperationCompleted(result=outcome), node)
    stage.schedule(REPLY // 2, events.ControllerReplied(), event.data.asker)


def request_reprobe(stage: MutableCluster, asker: str, node: str | None) -> None:
    """Ask the controllers of one node, or of the whole partition, to delete all histories.

    The asker gets one reply only: from its own controller, or else from the first.
    """
    served = [
        name for host in list_controllers(stage, asker) for name in (host, *get_controller(stage, host).connections)
    ]
    chosen = [name for name in served if node in (None, name)]
    first = asker if asker in chosen else next(iter(chosen), "")
    for name in chosen:
        stage.schedule(REPLY // 2, events.ReprobeRequested(asker=asker if name == first else ""), name)


@on(events.ReprobeRequested)
@requires("controld", "corosync", "based")
def delete_all_histories(stage: MutableCluster, event: ScheduledEvent[events.ReprobeRequested]) -> None:
    """Delete the histories of all resources on a node."""
    node, host = event.node, find_router_node(stage, event.node)
    if host and stage.stacks[host].controller is not None:
        for resource in list(get_history(stage, node)):
            executor.unregister(stage, node, resource)
            drop_history(stage, node, resource)
            stage.imported_status = stage.imported_status.without(node, resource)
        stage.emit(events.StatusChanged(), host)
    if event.data.asker:
        stage.schedule(REPLY // 2, events.ControllerReplied(), event.data.asker)
