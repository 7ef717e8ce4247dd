"""Handle requests from tools to delete a resource's history, record a failure, or reprobe all resources."""

from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.core.scheduler.transition import PrimitiveReference
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.stack.agents.ocf import ERROR, OK
from hasim.simulator.stack.daemons import events, executor
from hasim.simulator.stack.daemons.backlog import requires
from hasim.simulator.stack.daemons.cibstore import get_cib, update_configuration
from hasim.simulator.stack.daemons.controller import list_controllers
from hasim.simulator.stack.daemons.daemon_state import OperationRequest, get_controller, list_peers, update_stack
from hasim.simulator.stack.daemons.election import put_property
from hasim.simulator.stack.daemons.executor import OperationResult
from hasim.simulator.stack.daemons.operation_history import drop_history, drop_recorded_history, get_history
from hasim.simulator.stack.remote.router_node import find_router_node
from hasim.simulator.stack.status.records import CleanupRecord
from hasim.simulator.stack.world import Simulation

MESSAGE_DELAY_MS = 20
"""Time in ms that a request takes to reach a controller, and that its reply takes to return."""


def request_delete(sim: Simulation, asker: str, resource: str, node: str) -> None:
    """Ask a node's controller to delete a resource's history and send one reply."""
    sim.schedule(MESSAGE_DELAY_MS, events.HistoryDeletionRequested(resource=resource, asker=asker), node)


@on(events.HistoryDeletionRequested)
@requires("controld", "corosync", "based")
def delete_history(sim: Simulation, event: ScheduledEvent[events.HistoryDeletionRequested]) -> None:
    """Delete a resource's history, and set `last-lrm-refresh` to trigger a scheduler run.

    The history of an offline node is deleted from the CIB only, which ends a shutdown lock.
    """
    node, resource = event.node, event.data.resource
    router = find_router_node(sim, node)
    is_online = router in list_peers(sim, event.data.asker) and sim.stacks[router].controller is not None
    host = router if is_online else event.data.asker
    if sim.stacks[host].controller is not None and sim.stacks[host].cib is not None:
        if is_online:
            executor.unregister(sim, node, resource)
            drop_history(sim, node, resource)
        else:
            drop_recorded_history(sim, host, node, resource)
        sim.imported_status = sim.imported_status.without(node, resource)
        sim.record(CleanupRecord(sim.time, node, f"the history of {resource} was cleared on {node}", resource=resource))
        cib = get_cib(sim, host)
        section = put_property(cib.crm_config, "last-lrm-refresh", str(int(sim.now)))
        if section is not cib.crm_config:
            update_configuration(sim, host, cib.with_section(section), "crmd", "hacluster")
        else:  # A second cleanup within one second leaves the property unchanged.
            sim.emit(events.StatusChanged(), host)
    sim.schedule(MESSAGE_DELAY_MS, events.ControllerReplied(), event.data.asker)


@on(events.ControllerReplied)
def on_reply(sim: Simulation, event: ScheduledEvent[events.ControllerReplied]) -> None:
    """Count a reply that has reached the requesting node."""
    update_stack(sim, event.node, replies=sim.stacks[event.node].replies + 1)


def request_failure(sim: Simulation, asker: str, reference: PrimitiveReference, node: str) -> None:
    """Ask a node's controller to record a failed ``asyncmon`` operation of a resource."""
    sim.schedule(MESSAGE_DELAY_MS, events.ResourceFailureRequested(reference=reference, asker=asker), node)


@on(events.ResourceFailureRequested)
@requires("controld", "corosync", "based")
def record_failure(sim: Simulation, event: ScheduledEvent[events.ResourceFailureRequested]) -> None:
    """Record a simulated failure of an operation that never ran."""
    node, reference = event.node, event.data.reference
    host = find_router_node(sim, node)
    controller = sim.stacks[host].controller if host else None
    if controller is not None:
        key = f"0:-1:0:{controller.uuid}"  # The transition number is -1, because no transition asked for this.
        request = OperationRequest(
            reference.id,
            reference.agent_class,
            reference.provider,
            reference.type,
            "asyncmon",
            interval=0,
            timeout=0,
            key=key,
            target=OK,
        )
        outcome = OperationResult(request, ERROR, ExecutionStatus.DONE, "Simulated failure", sim.time, exec_ms=0)
        sim.emit(events.OperationCompleted(result=outcome), node)
    sim.schedule(MESSAGE_DELAY_MS, events.ControllerReplied(), event.data.asker)


def request_reprobe(sim: Simulation, asker: str, node: str | None) -> None:
    """Ask the controllers of one node, or of the whole partition, to delete all histories.

    The requester receives a single reply, from its local controller if that was asked, or else from the first one.
    """
    # A controller also serves the Pacemaker Remote nodes that it is connected to.
    served = [name for host in list_controllers(sim, asker) for name in (host, *get_controller(sim, host).connections)]
    chosen = [name for name in served if node in (None, name)]
    replier = asker if asker in chosen else next(iter(chosen), "")
    for name in chosen:
        sim.schedule(MESSAGE_DELAY_MS, events.ReprobeRequested(asker=asker if name == replier else ""), name)


@on(events.ReprobeRequested)
@requires("controld", "corosync", "based")
def delete_all_histories(sim: Simulation, event: ScheduledEvent[events.ReprobeRequested]) -> None:
    """Delete the histories of all resources on a node, and reply if the request names an asker."""
    node, host = event.node, find_router_node(sim, event.node)
    if host and sim.stacks[host].controller is not None:
        for resource in list(get_history(sim, node)):
            executor.unregister(sim, node, resource)
            drop_history(sim, node, resource)
            sim.imported_status = sim.imported_status.without(node, resource)
        sim.emit(events.StatusChanged(), host)
    if event.data.asker:
        sim.schedule(MESSAGE_DELAY_MS, events.ControllerReplied(), event.data.asker)
