"""The operation histories that a controller maintains for its node and writes to the CIB."""

from collections.abc import Mapping
from dataclasses import replace
from sys import intern
from types import MappingProxyType

from hasim.core.cib import Dialect, Element
from hasim.core.scheduler.history.digest import compute_parameter_digest
from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.simulator.stack.agents import find_installed_agent
from hasim.simulator.stack.agents.ocf import NOT_RUNNING, OK, find_result_text
from hasim.simulator.stack.agents.script import ScriptAgent, read_metadata
from hasim.simulator.stack.agents.script_metadata import find_reloadable, list_entries
from hasim.simulator.stack.daemons import events, status_edits
from hasim.simulator.stack.daemons.cibstore import FEATURE_SETS, update_status
from hasim.simulator.stack.daemons.daemon_state import OperationRequest, set_controller
from hasim.simulator.stack.daemons.executor import CANCELED, OperationResult
from hasim.simulator.stack.remote.router_node import find_router_node
from hasim.simulator.stack.world import Simulation
from hasim.util.caching import cache_by_value

PENDING_RC = 193
"""The exit status that is recorded for an operation that has not ended."""
LAST_FAILURE = "_last_failure_0"
SECRET_PARAMETERS = ("passwd", "password")
"""Parameters that are always treated as secret."""


def is_failure(result: OperationResult) -> bool:
    """Return whether a result is a failure, meaning a failed execution or an unexpected exit status."""
    if result.status in (ExecutionStatus.PENDING, CANCELED):
        return False
    return result.status != ExecutionStatus.DONE or result.rc != result.request.target


def build_entry(
    sim: Simulation, node: str, entry_id: str, result: OperationResult, call_id: int, host: str = ""
) -> Element:
    """Build the lrm_rsc_op element for a result, with the given id. A last-failure entry omits some digests."""
    request = _normalize_request(result)
    attributes = {  # Interning the values that recur saves memory in a long session.
        "id": intern(entry_id),
        "operation_key": intern(request.name),
        "operation": request.operation,
        "crm-debug-origin": "do_update_resource",
        "crm_feature_set": FEATURE_SETS[sim.dialect],
        "transition-key": request.key,
        "transition-magic": f"{result.status}:{result.rc};{request.key}",
        "exit-reason": result.reason,
        "on_node": host or find_router_node(sim, node) or node,
        "call-id": str(call_id),
        "rc-code": str(result.rc),
        "op-status": str(result.status),
        "interval": intern(str(request.interval)),
        "last-rc-change": intern(str(sim.start + result.started_at // 1000)),
        "exec-time": "0" if result.repeat else str(result.exec_ms),
        "queue-time": "0",
        **_get_migration_nodes(request),
        "op-digest": compute_parameter_digest({**request.parameters, **request.meta}, recurring=request.interval > 0),
    }
    if sim.dialect.records_last_run and not request.interval:
        attributes["last-run"] = attributes["last-rc-change"]
    if entry_id != f"{request.resource}{LAST_FAILURE}":
        attributes |= _compute_partial_digests(sim, node, request)
    return Element("lrm_rsc_op", attributes)


def _normalize_request(result: OperationResult) -> OperationRequest:
    """Return the request as recorded in the history, where a reload becomes a start (on success) or a monitor.

    This matches `pcmk__create_history_xml` and the behavior of a real node. It allows the reload's parameters to be
    compared with later ones.
    """
    request = result.request
    if request.operation not in ("reload", "reload-agent"):
        return request
    has_succeeded = (result.status, result.rc) == (ExecutionStatus.DONE, OK)
    return replace(request, operation="start" if has_succeeded else "monitor")


def _get_migration_nodes(request: OperationRequest) -> dict[str, str]:
    """Return the source and target node attributes for the history entry of a live migration."""
    if request.operation not in ("migrate_to", "migrate_from"):
        return {}
    names = ("migrate_source", "migrate_target")
    return {name: request.meta.get(f"CRM_meta_{name}", "") for name in names}


def _compute_partial_digests(sim: Simulation, node: str, request: OperationRequest) -> dict[str, str]:
    """Return the digests that depend on the agent's metadata."""
    machine = sim.machines.get(node)
    if machine is None:  # A guest node that has never booted.
        return {}
    agent = find_installed_agent(machine, request.agent_class, request.provider, request.type, sim.stub_agents)
    if agent is None:
        return {}
    declared_names = agent.parameters
    reloadable = agent.reloadable if sim.dialect.has_reload_agent else agent.legacy_reloadable
    if isinstance(agent, ScriptAgent):
        metadata = read_metadata(machine, request.provider, request.type)
        declared_names = tuple(entry.get("name") or "" for entry in list_entries(metadata, "parameter"))
        reloadable = find_reloadable(metadata)
    restart_names, secret_names = _classify_parameters(declared_names, reloadable)
    return _compute_restart_digest(request, restart_names) | _compute_secure_digest(request, secret_names)


@cache_by_value(256)
def _classify_parameters(
    declared_names: tuple[str, ...], reloadable: frozenset[str] | None
) -> tuple[tuple[str, ...] | None, tuple[str, ...]]:
    """Return the parameters that need a restart, or None if the agent cannot reload, and the secret ones."""
    names = declared_names[::-1]
    restart_names = None if reloadable is None else tuple(name for name in names if name not in reloadable)
    return restart_names, tuple(name for name in names if name in SECRET_PARAMETERS)


def _compute_restart_digest(request: OperationRequest, restart_names: tuple[str, ...] | None) -> dict[str, str]:
    """Return the parameters that need a restart and their digest, for agents that can reload."""
    if restart_names is None or request.interval:
        return {}
    digest = compute_parameter_digest(request.parameters, only=restart_names)
    return {"op-force-restart": intern(f"  {' '.join(restart_names)}  "), "op-restart-digest": digest}


def _compute_secure_digest(request: OperationRequest, secret_names: tuple[str, ...]) -> dict[str, str]:
    """Return the names of an agent's secret parameters, and the digest of the remaining parameters."""
    if not secret_names:
        return {}
    values = {**request.parameters, **request.meta}
    digest = compute_parameter_digest(values, recurring=request.interval > 0, without=secret_names)
    return {"op-secure-params": intern(f"  {' '.join(secret_names)}  "), "op-secure-digest": digest}


def get_entry_id(dialect: Dialect, request: OperationRequest) -> str:
    """Return the id of the entry for an operation that did not fail.

    Each recurring operation has a separate entry, and all other operations share the last-operation entry. In dialect
    3.0, live migration operations also have separate entries.
    """
    is_kept_migration = dialect.keeps_last_migration and request.operation in ("migrate_to", "migrate_from")
    return request.name if request.interval or is_kept_migration else f"{request.resource}_last_0"


def list_entry_ids(dialect: Dialect, result: OperationResult) -> list[str]:
    """Return the IDs of the entries that store a result, including the last-failure entry for a failure."""
    usual = get_entry_id(dialect, result.request)
    if not is_failure(result):
        return [usual]
    last_failure = f"{result.request.resource}{LAST_FAILURE}"
    return [last_failure] if result.request.interval else [usual, last_failure]


def store_result(sim: Simulation, node: str, result: OperationResult, host: str = "") -> None:
    """Store a result in the controller's history and in the CIB; notifications are not stored.

    ``host`` is the node whose controller stores the result. It defaults to the node that serves ``node``.
    """
    request = result.request
    if request.operation == "notify":
        return
    host = host or find_router_node(sim, node)
    history = get_history(sim, node, host).get(request.resource) or create_history(request)
    if request.operation == "stop":
        # A status imported from Pacemaker 1.0 has one entry per action, which later results would not replace.
        legacy_entry_ids = frozenset(f"{request.resource}_{action}_0" for action in ("start", "promote", "monitor"))
        history = status_edits.drop_operations(history, legacy_entry_ids)
    for entry_id in list_entry_ids(sim.dialect, result):
        history = status_edits.put_operation(history, build_entry(sim, node, entry_id, result, request.call, host))
    _store_history(sim, node, request.resource, history, host, {"crm-debug-origin": "do_update_resource"})
    if request.lock_time:
        _update_lock(sim, node, host, result)


def _update_lock(sim: Simulation, node: str, host: str, result: OperationResult) -> None:
    """Keep a shutdown lock in the CIB while the resource is known to be stopped, and release it otherwise.

    Corresponds to `should_preserve_lock` in daemons/controld/controld_execd.c.
    """
    cib, node_id, request = sim.stacks[host].cib, get_node_id(sim, node), result.request
    history = status_edits.find_histories(cib.status, node_id).get(request.resource) if cib is not None else None
    if history is None:
        return
    is_stopped = (request.operation, result.rc) in (("stop", OK), ("monitor", NOT_RUNNING))
    updated = history.with_attributes({status_edits.LOCK: request.lock_time if is_stopped else "0"})
    update_status(sim, host, lambda section: status_edits.put_resource(section, node_id, request.resource, updated))
    if not is_stopped:
        sim.emit(events.StatusChanged(), host)


def create_history(request: OperationRequest) -> Element:
    """Return an empty operation history for the resource of a request."""
    names = {"id": request.resource, "type": request.type, "class": request.agent_class}
    return Element("lrm_resource", names | ({"provider": request.provider} if request.provider else {}))


def get_history(sim: Simulation, node: str, host: str = "") -> Mapping[str, Element]:
    """Return the results of operations on a node, as lrm_resource elements by resource.

    A cluster node keeps its history in the controller. For a Pacemaker Remote node, it exists only in the CIB.
    """
    controller = sim.stacks[node].controller if node in sim.stacks else None
    if controller is not None:
        return controller.history
    host = host or find_router_node(sim, node)
    cib = sim.stacks[host].cib if host else None
    return status_edits.find_histories(cib.status, node) if cib is not None else {}


def _store_history(
    sim: Simulation,
    node: str,
    resource: str,
    history: Element | None,
    host: str = "",
    state: Mapping[str, str | None] = MappingProxyType({}),
) -> None:
    """Store a resource's history, or delete it if None, and set the attributes in ``state`` on the node_state."""
    host = host or find_router_node(sim, node)
    controller = sim.stacks[host].controller if host else None
    if controller is None:
        return
    if host == node:  # The history of a Pacemaker Remote node exists only in the CIB.
        histories = dict(controller.history)
        if history is None:
            histories.pop(resource, None)
        else:
            histories[resource] = history
        set_controller(sim, node, history=histories)
    node_id = get_node_id(sim, node)

    def edit(section: Element) -> Element:
        # A remote node has no state if the CIB of a restarted node has replaced the one in which it was announced.
        if host != node and history is not None:
            section = status_edits.add_remote_state(section, node)
        return status_edits.put_resource(section, node_id, resource, history, state)

    # A controller that has not joined yet reports its whole history when it does.
    if sim.stacks[host].cib is not None and controller.joined:
        update_status(sim, host, edit)


def drop_history(sim: Simulation, node: str, resource: str) -> None:
    """Delete a resource's whole history, and the parameters that were kept for its next stop."""
    _store_history(sim, node, resource, None)
    host = find_router_node(sim, node)
    if host and (controller := sim.stacks[host].controller) is not None:
        rest = {key: values for key, values in controller.stop_parameters.items() if key != (node, resource)}
        set_controller(sim, host, stop_parameters=rest)


def drop_recorded_history(sim: Simulation, host: str, node: str, resource: str) -> None:
    """Delete a resource's history and shutdown lock from the CIB of ``host``; ``node`` itself may be offline."""
    cib = sim.stacks[host].cib
    states = cib.status.all("node_state") if cib is not None else []
    if node_id := next((state.id for state in states if state.get("uname") == node), ""):
        update_status(sim, host, lambda section: status_edits.put_resource(section, node_id, resource, None))


def drop_entries(sim: Simulation, node: str, resource: str, names: frozenset[str]) -> None:
    """Delete the named entries from a resource's history."""
    history = get_history(sim, node).get(resource)
    if history is not None and any(element.id in names for element in history.children):
        _store_history(sim, node, resource, status_edits.drop_operations(history, names))


def get_node_id(sim: Simulation, node: str) -> str:
    """Return a node's id as it is written in the CIB."""
    corosync = sim.stacks[node].corosync if node in sim.stacks else None
    return str(corosync.node_id) if corosync else node


def describe_rc(rc: int) -> str:
    """Return the text for an agent's exit status in the log."""
    return find_result_text(rc, "exit") or "unknown"
