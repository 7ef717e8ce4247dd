"""Restoration of a running cluster from the status section of a CIB.

The resources are first started on a cluster with an empty configuration. The configuration and the operation
histories are then installed atomically, after which the scheduler takes over.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from hasim.cib import Cib, Element
from hasim.cib.status import HistoryEntry
from hasim.cib.value_parsing import is_true
from hasim.linux.power import power_off, shut_down
from hasim.pacemaker.agents import NOT_INSTALLED, NOT_RUNNING, ActionPending, AgentCall, find_agent
from hasim.pacemaker.corosync.totem import set_expected_votes
from hasim.pacemaker.daemon_state import (
    OperationRequest,
    TransientAttribute,
    get_controller,
    set_controller,
    set_corosync,
    update_stack,
)
from hasim.pacemaker.daemons import executor, status_edits
from hasim.pacemaker.daemons.cibstore import get_cib
from hasim.pacemaker.daemons.controller import find_dc
from hasim.pacemaker.daemons.executor import MISSING
from hasim.pacemaker.remote.router_node import find_router_node, is_remote
from hasim.pacemaker.scheduler.history.parameter_changes import operation_parameters
from hasim.pacemaker.scheduler.history.result_codes import expected_rc
from hasim.pacemaker.scheduler.history.sorting import PENDING, find_active_recurring
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.roles import Role
from hasim.pacemaker.scheduler.unpack.cib import unpack_cluster
from hasim.pacemaker.scheduler.working_set import ResourceHistory, WorkingSet
from hasim.pacemaker.settle import settle
from hasim.pacemaker.world import ImportedFailure, ImportedStatus, MutableCluster, World
from hasim.session.scenarios.running_cluster import adopt_config, commit_config, find_first_online

DAEMON_ATTRIBUTES = ("#feature-set", "shutdown")
"""Transient attributes that the daemons of the simulated cluster set themselves."""
START_DEADLINE_MS = -60_000
"""The simulation time after which agents that are still starting are abandoned."""
LOSS_MARGIN_MS = 20
"""The delay between the detection of a lost node and the session start."""


def unpack_recorded_status(cib: Cib, now: int) -> WorkingSet | None:
    """Unpack a CIB; return None if no node was online."""
    cluster = unpack_cluster(cib, now)
    return cluster if any(node.online for node in cluster.nodes) else None


def find_recorded_dc(cluster: WorkingSet) -> str:
    """Return the name of the recorded DC, or "" if it was not online."""
    return next((node.name for node in cluster.nodes if node.id == cluster.dc_uuid and node.online), "")


def restore_status(world: World, cib: Cib, cluster: WorkingSet) -> World:
    """Return `world` in the state recorded in `cib`, of which `cluster` is the unpacked form."""
    stage = MutableCluster(world)
    instances = [
        _RecordedInstance(instance, instance.resource)
        for instance in cluster.histories
        if instance.resource is not None
    ]
    instances = [
        instance
        for instance in _filter_installed(instances)
        if instance.node.name in stage.nodes or instance.node.is_guest
    ]
    lost = [node.name for node in cluster.nodes if node.name in stage.nodes and node.unclean and not node.online]
    for node in cluster.nodes:
        if node.name in stage.nodes and not node.online and node.name not in lost:
            shut_down(stage, node.name, again=False)
    settle(stage)
    for instance in instances:
        _restore_ping_losses(stage, instance)
    _run_operations(
        stage, "stop", [instance for instance in instances if not instance.is_active]
    )  # including services that started at boot
    active = [instance for instance in instances if instance.is_active]
    _run_operations(stage, "start", [instance for instance in active if not instance.is_connection])
    _run_operations(
        stage, "start", [instance for instance in active if instance.is_connection]
    )  # a guest boots with the resource that launches it
    _run_operations(stage, "start", [instance for instance in active if instance.node.is_guest])
    _run_operations(stage, "promote", [instance for instance in instances if instance.is_promoted])
    settle(stage)
    _restore_lost_nodes(stage, lost)
    stage.run_until(0)
    _restore_quorum(stage, cib)
    stage.imported_status = ImportedStatus(
        dict(_find_persistent_failures(instances)),
        _read_promotion_scores(cluster, instances),
        {(node.name, name): value for node in cluster.nodes for name, value in node.transient.items()},
    )
    _restore_daemon_state(stage, cib, instances)
    stage.records.clear()
    return stage.freeze()


@dataclass(frozen=True, slots=True)
class _RecordedInstance:
    """A resource with its operation history on one node."""

    history: ResourceHistory
    resource: Primitive

    @property
    def node(self) -> Node:
        return self.history.node

    @property
    def name(self) -> str:
        """The name in executor requests, which the instances of an anonymous clone share."""
        return self.resource.id if self.resource.unique else self.resource.configured_id

    @property
    def operations(self) -> list[HistoryEntry]:
        """The completed operations, oldest first. Pending ones are omitted because no result will arrive."""
        return [operation for operation in self.history.sorted_operations if operation.status != PENDING]

    @property
    def is_active(self) -> bool:
        """Whether the history shows the resource as running."""
        last = self.history.sorted_operations[-1] if self.history.sorted_operations else None
        if last is None or self.node not in self.resource.active_on:
            return False
        if last.operation == "monitor":
            return last.rc != NOT_RUNNING
        return last.operation != "start" or (last.status, last.rc) == (0, 0)

    @property
    def is_connection(self) -> bool:
        """Whether the resource is the connection to a remote or guest node."""
        return self.resource.is_remote_connection

    @property
    def is_promoted(self) -> bool:
        return self.is_active and self.resource.role is Role.PROMOTED

    def build_request(self, operation: str, interval: int = 0, key: str = "", call: int = 0) -> OperationRequest:
        """Build the executor request that the cluster would send for an operation."""
        resource = self.resource
        values = operation_parameters(resource, self.node, operation, interval)
        meta = {name: text for name, text in values.items() if name.startswith("CRM_meta_")}
        resource_meta = resource.meta.items()
        meta |= {
            f"CRM_meta_{name.replace('-', '_')}": text for name, text in resource_meta if name.startswith("remote-")
        }
        parameters = {name: text for name, text in values.items() if name not in meta}
        names = resource.agent_class, resource.provider, resource.type
        timeout = int(meta.get("CRM_meta_timeout", "0"))
        target = 8 if self.is_promoted and interval else 0
        return OperationRequest(self.name, *names, operation, interval, timeout, key, target, parameters, meta, call)


def _filter_installed(instances: list[_RecordedInstance]) -> list[_RecordedInstance]:
    """Drop resources whose agent was missing on every node, since the simulated servers have all agents."""
    missing = {instance.resource.configured_id for instance in instances}
    for instance in instances:
        if not any(operation.rc == NOT_INSTALLED or operation.status == MISSING for operation in instance.operations):
            missing.discard(instance.resource.configured_id)
    return [instance for instance in instances if instance.resource.configured_id not in missing]


def _restore_ping_losses(stage: MutableCluster, instance: _RecordedInstance) -> None:
    """Make enough ping targets unreachable to reproduce the node's ping attribute."""
    request = instance.build_request("monitor")
    if not instance.is_active or (request.provider, request.type) != ("pacemaker", "ping"):
        return
    value = instance.node.attributes.get(request.parameters.get("name", "pingd"), "")
    multiplier = request.parameters.get("multiplier", "1")
    hosts = [host for host in request.parameters.get("host_list", "").split() if host in stage.network.hosts]
    if value.isdecimal() and multiplier.isdecimal() and int(multiplier):
        for host in hosts[int(value) // int(multiplier) :]:
            stage.network = stage.network.block_address(instance.node.name, host)


def _run_operations(stage: MutableCluster, operation: str, instances: list[_RecordedInstance]) -> None:
    """Run an operation on all instances concurrently, bypassing the cluster."""
    reachable = [
        instance
        for instance in instances
        if (machine := stage.machines.get(instance.node.name)) is not None and machine.on
    ]
    calls = [
        AgentCall(stage, instance.node.name, instance.build_request(operation), begun=stage.time)
        for instance in reachable
    ]
    while calls and stage.time < START_DEADLINE_MS:
        waiting, pause = [], 0
        for call in calls:
            names = call.request.agent_class, call.request.provider, call.request.type
            agent = find_agent(*names, stage.stub_agents)
            outcome = agent.execute(call) if agent is not None else None
            if isinstance(outcome, ActionPending):
                waiting.append(call.resume(outcome))
                pause = max(pause, outcome.after)
        calls = waiting
        stage.wait(pause)


def _restore_lost_nodes(stage: MutableCluster, names: list[str]) -> None:
    """Power nodes off so that their loss is detected just before the session starts."""
    if not names:
        return
    trial = MutableCluster(stage.freeze())
    stage.run_until(-_power_off_and_wait(trial, names) - LOSS_MARGIN_MS)
    _power_off_and_wait(stage, names)


def _power_off_and_wait(stage: MutableCluster, names: list[str]) -> int:
    """Power nodes off and return the milliseconds until the cluster records the loss."""
    start = stage.time
    for name in names:
        power_off(stage, name)
    while any(_is_member(stage, name) for name in names) and stage.time < 0 and stage.step():
        pass
    return stage.time - start


def _is_member(stage: MutableCluster, name: str) -> bool:
    states = get_cib(stage, find_first_online(stage)).status.all("node_state")
    return any(state.get("uname") == name and state.get("join") == "member" for state in states)


def _restore_quorum(stage: MutableCluster, cib: Cib) -> None:
    """Force the recorded quorum state, which may have depended on votes that are not simulated."""
    corosync, recorded = stage.stacks[find_first_online(stage)].corosync, cib.root.get("have-quorum")
    if corosync is not None and recorded is not None and corosync.quorate != is_true(recorded):
        for name in corosync.members:
            set_corosync(stage, name, waiting=not is_true(recorded))  # wait_for_all withholds quorum
        set_expected_votes(stage, corosync.members, corosync.total if is_true(recorded) else 2 * corosync.total + 1)


def _find_persistent_failures(
    instances: list[_RecordedInstance],
) -> Iterator[tuple[tuple[str, str, str], ImportedFailure]]:
    """Yield the operations that failed and have not succeeded since; they will fail again."""
    for instance in instances:
        for operation in instance.operations:
            failed = operation.status != 0 or operation.rc != max(expected_rc(operation), 0)
            reached = {"start": instance.is_active, "stop": not instance.is_active, "promote": instance.is_promoted}
            probe = operation.operation == "monitor" and operation.rc in (0, 7, 8)
            if failed and not operation.interval_ms and not probe and not reached.get(operation.operation, False):
                outcome = ImportedFailure(
                    operation.rc, operation.status, operation.exit_reason, max(operation.exec_ms, 0)
                )
                yield (instance.node.name, instance.name, operation.operation), outcome


def _read_promotion_scores(cluster: WorkingSet, instances: list[_RecordedInstance]) -> dict[str, dict[str, str]]:
    """Return the promotion scores of active instances by resource and node."""
    scores: dict[str, dict[str, str]] = {}
    for instance in instances:
        if instance.resource.top.promotable and instance.is_active:
            score = instance.node.attributes.get(f"master-{instance.name}", "")
            scores.setdefault(instance.name, {})[instance.node.name] = score
    return scores


def _restore_daemon_state(stage: MutableCluster, cib: Cib, instances: list[_RecordedInstance]) -> None:
    """Install the configuration and the state of the controllers, executors and attribute daemons."""
    first = find_first_online(stage)
    dc = find_dc(stage, first)
    attributes = _merge_attributes(stage, cib)
    merged = adopt_config(stage, cib)
    section = merged.status
    for name in stage.machines:
        local = [instance for instance in instances if instance.node.name == name]
        histories = {
            instance.name: _rename_history(instance)
            for instance in sorted(local, key=lambda instance: instance.is_active)
        }
        is_up = has_controller(stage, name)
        section, state = _find_node_state(section, cib, name)
        if is_up:
            _resume_operations(stage, name, local)
        if is_up and find_router_node(stage, name) == name:
            set_controller(stage, name, history=histories)
            daemon = stage.stacks[name].attributes
            if daemon is not None:
                update_stack(stage, name, attributes=replace(daemon, attributes=attributes))
        if state is not None:
            section = status_edits.put_section(section, state.id, "lrm", status_edits.build_lrm(state.id, histories))
            values = (
                {key: known.values.get(name) for key, known in attributes.items()}
                if is_up
                else _read_transient_attributes(cib, name)
            )
            for attribute, value in values.items():
                section = status_edits.put_attribute(section, state.id, attribute, value)
    assert dc
    commit_config(stage, merged.with_section(section))
    stage.wake_dormant()


def has_controller(stage: MutableCluster, node: str) -> bool:
    """Return whether a controller manages the node's resources."""
    host = find_router_node(stage, node)
    return bool(host) and stage.stacks[host].controller is not None


def _find_node_state(section: Element, cib: Cib, name: str) -> tuple[Element, Element | None]:
    """Return the status section and a node's state, adding the recorded state of a lost remote node."""
    current = [state for state in section.all("node_state") if state.get("uname") == name]
    if current:
        return section, current[0]
    recorded = [state for state in cib.status.all("node_state") if state.get("uname") == name and is_remote(state)]
    return (section.with_child(recorded[0].with_children(())), recorded[0]) if recorded else (section, None)


def _resume_operations(stage: MutableCluster, node: str, instances: list[_RecordedInstance]) -> None:
    """Resume the recurring operations and continue the recorded call ids."""
    calls = [operation.call_id for instance in instances for operation in instance.operations]
    daemon = stage.stacks[node].executor
    if daemon is not None:
        update_stack(stage, node, executor=replace(daemon, next_call=max([daemon.next_call - 1, *calls]) + 1))
    for instance in instances:
        history, operations = instance.history, instance.operations
        if instance.node not in instance.resource.active_on:
            continue
        for operation in find_active_recurring(history.sorted_operations, history.start_index, history.stop_index):
            last = [entry for entry in operations if entry.operation_key == operation.operation_key][-1]
            key = f"0:-1:{max(expected_rc(operation), 0)}:{get_controller(stage, find_router_node(stage, node)).uuid}"
            request = instance.build_request(operation.operation, operation.interval_ms, key, operation.call_id)
            request = replace(request, target=max(expected_rc(operation), 0))
            executor.resume_recurring(stage, node, request, last.rc, last.status)


def _rename_history(instance: _RecordedInstance) -> Element:
    """Return the history under the resource's executor name, without pending operations."""
    old, element = instance.history.element.id, instance.history.element
    entries = []
    for entry in element.all("lrm_rsc_op"):
        if entry.get("op-status") == str(PENDING):
            continue
        names = {attribute: entry.get(attribute) or "" for attribute in ("id", "operation_key")}
        changes = {
            attribute: instance.name + text.removeprefix(old)
            for attribute, text in names.items()
            if text.startswith(old)
        }
        entries.append(entry.with_attributes(changes))
    return element.with_attributes({"id": instance.name}).with_children(entries)


def _merge_attributes(stage: MutableCluster, cib: Cib) -> dict[str, TransientAttribute]:
    """Combine the daemons' own attributes with the recorded attributes of running nodes."""
    daemon = stage.stacks[find_first_online(stage)].attributes
    current = dict(daemon.attributes) if daemon is not None else {}
    merged = {name: current[name] for name in current if name in DAEMON_ATTRIBUTES}
    for node in (name for name in stage.machines if has_controller(stage, name)):
        for name, value in _read_transient_attributes(cib, node).items():
            attribute = merged.get(name, TransientAttribute(current.get(name, TransientAttribute()).delay))
            merged[name] = replace(attribute, values={**attribute.values, node: value})
    return merged


def _read_transient_attributes(cib: Cib, node: str) -> dict[str, str]:
    """Return a node's recorded transient attributes, except those that the daemons set."""
    states = [state for state in cib.status.all("node_state") if state.get("uname") == node]
    sections = [state.find("transient_attributes", "instance_attributes") for state in states]
    pairs = [pair for section in sections if section is not None for pair in section.all("nvpair")]
    attributes = {pair.get("name") or "": pair.get("value") or "" for pair in pairs}
    return {name: value for name, value in attributes.items() if name and name not in DAEMON_ATTRIBUTES}
