"""Restoration of a running cluster from the status section of a CIB.

The resources are first started on a cluster with an empty configuration. The configuration and the operation
histories are then installed atomically, after which the scheduler takes over.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from hasim.core.cib import Cib, Element
from hasim.core.cib.status import HistoryEntry
from hasim.core.cib.value_parsing import is_true
from hasim.core.node import Node
from hasim.core.scheduler.history.sorting import PENDING, find_active_recurring
from hasim.core.scheduler.working_set import WorkingSet
from hasim.replay.scenarios.recorded_status import (
    DAEMON_ATTRIBUTES,
    RecordedInstance,
    find_agentless_resources,
    get_executor_name,
    is_promotable_instance,
    list_recorded_instances,
    read_transient_attributes,
)
from hasim.replay.scenarios.running_cluster import adopt_config, commit_config, find_first_online
from hasim.simulator.linux.power import power_off, shut_down
from hasim.simulator.linux.services import systemd
from hasim.simulator.stack.agents import ActionPending, AgentCall, find_agent
from hasim.simulator.stack.agents.ocf import OK, PROMOTED
from hasim.simulator.stack.corosync.totem import set_expected_votes
from hasim.simulator.stack.daemons import executor, status_edits
from hasim.simulator.stack.daemons.cibstore import get_cib
from hasim.simulator.stack.daemons.controller import find_dc
from hasim.simulator.stack.daemons.daemon_state import (
    TransientAttribute,
    get_controller,
    set_controller,
    set_corosync,
    update_stack,
)
from hasim.simulator.stack.remote.router_node import find_router_node, is_remote
from hasim.simulator.stack.settle import settle
from hasim.simulator.stack.world import ImportedFailure, ImportedStatus, Simulation, World

START_DEADLINE_MS = -60_000
"""The simulation time in milliseconds after which unfinished start operations are abandoned."""
LOSS_MARGIN_MS = 20
"""The time in milliseconds between the detection of a lost node and the session start."""


def find_recorded_dc(cluster: WorkingSet) -> str:
    """Return the name of the recorded DC, or "" if it was not online."""
    return next((node.name for node in cluster.nodes if node.id == cluster.dc_uuid and node.online), "")


def restore_status(world: World, cib: Cib, cluster: WorkingSet) -> World:
    """Return `world` in the state recorded in `cib`. `cluster` is the unpacked form of that CIB."""
    sim = Simulation(world)
    instances = _list_restorable_instances(sim, cluster)
    nodes = [node for node in cluster.nodes if node.name in sim.nodes]
    lost = [node.name for node in nodes if _is_lost(cib, node)]

    # Bring the machines into the recorded state before the session starts, which is at time 0.
    _stop_absent_nodes(sim, nodes, lost)
    settle(sim)
    for instance in instances:
        _restore_ping_losses(sim, instance)
    _restore_resources(sim, instances)
    settle(sim)
    _restore_lost_nodes(sim, lost)
    sim.run_until(0)

    # Then give the cluster software the recorded configuration and status.
    _restore_quorum(sim, cib)
    sim.imported_status = ImportedStatus(
        failures=dict(_find_persistent_failures(instances)),
        promotion=_read_promotion_scores(cluster, instances),
        attributes={(node.name, name): value for node in cluster.nodes for name, value in node.transient.items()},
        is_recorded=True,
    )
    _restore_daemon_state(sim, cib, cluster, instances)
    _resume_shutdowns(sim, cluster, nodes)
    sim.records.clear()
    return sim.freeze()


def _list_restorable_instances(sim: Simulation, cluster: WorkingSet) -> list[RecordedInstance]:
    """Return the instances that have an agent, and whose node is a simulated machine or a guest."""
    recorded = list_recorded_instances(cluster)
    agentless = find_agentless_resources(recorded)
    on_known_nodes = (instance for instance in recorded if instance.node.name in sim.nodes or instance.node.is_guest)
    return [instance for instance in on_known_nodes if instance.resource.configured_id not in agentless]


def _stop_absent_nodes(sim: Simulation, nodes: list[Node], lost: list[str]) -> None:
    """Shut down the nodes that left cleanly, and stop Pacemaker on those that have not joined yet."""
    for node in nodes:
        # A remote node is offline whenever its connection is stopped, which says nothing about the machine.
        if not node.online and not node.is_remote and node.name not in lost:
            shut_down(sim, node.name, again=False)
        elif node.pending and not node.running and not node.unclean and not node.is_dc:
            systemd.stop(sim, node.name, "pacemaker.service")


def _restore_resources(sim: Simulation, instances: list[RecordedInstance]) -> None:
    """Stop, start, and promote the resources as recorded."""
    # An inactive resource needs a stop, because its service may have started at boot.
    _run_operations(sim, "stop", [instance for instance in instances if not instance.is_active])
    sim.imported_status = ImportedStatus(is_recorded=True)
    active = [instance for instance in instances if instance.is_active]
    # A guest node boots when its virtual machine or container starts. Its connection and its resources come later.
    _run_operations(sim, "start", [instance for instance in active if not instance.is_connection])
    _run_operations(sim, "start", [instance for instance in active if instance.is_connection])
    _run_operations(sim, "start", [instance for instance in active if instance.node.is_guest])
    _run_operations(sim, "promote", [instance for instance in instances if instance.is_promoted])


def _resume_shutdowns(sim: Simulation, cluster: WorkingSet, nodes: list[Node]) -> None:
    """Stop Pacemaker on the online nodes that had asked to shut down."""
    for node in nodes:
        if not node.online:
            continue
        shutdown_time = read_transient_attributes(cluster, node).get("shutdown", "0")
        if shutdown_time in ("", "0"):
            continue
        if node.is_remote:  # The cluster reconnects immediately, so assume that the daemon restarts.
            systemd.restart(sim, node.name, "pacemaker_remote.service")
        else:
            systemd.stop(sim, node.name, "pacemaker.service")


def _is_lost(cib: Cib, node: Node) -> bool:
    """Return whether a node has to be fenced because it, or its controller, stopped responding."""
    if not node.unclean:  # "Unclean" is Pacemaker's term for a node that needs fencing.
        return False
    if node.is_remote:
        # A remote node is lost if its connection has failed, unless the connection's own host is unclean.
        if node.online or node.connection is None or not node.connection.failed:
            return False
        host = node.connection.current_node
        return not (host and host.unclean)
    state = status_edits.find_node_state(cib.status, node.id)
    # "crmd" is the controller's state. Newer releases store the time at which it joined, or "0" if it is down.
    is_controller_down = state is not None and state.get("crmd") in (None, "offline", "0")
    return not node.online or is_controller_down


def _restore_ping_losses(sim: Simulation, instance: RecordedInstance) -> None:
    """Make enough ping targets unreachable to reproduce the node's ping attribute."""
    request = instance.build_request("monitor")
    if not instance.is_active or (request.provider, request.type) != ("pacemaker", "ping"):
        return
    attribute = request.parameters.get("name", "pingd")
    value = instance.node.attributes.get(attribute, "")
    multiplier = request.parameters.get("multiplier", "1")
    hosts = [host for host in request.parameters.get("host_list", "").split() if host in sim.network.hosts]
    if value.isdecimal() and multiplier.isdecimal() and int(multiplier):
        # The attribute is the number of reachable hosts times the multiplier. Block the rest.
        reachable_count = int(value) // int(multiplier)
        for host in hosts[reachable_count:]:
            sim.network = sim.network.block_address(instance.node.name, host)


def _run_operations(sim: Simulation, operation: str, instances: list[RecordedInstance]) -> None:
    """Run an operation on all instances concurrently, bypassing the cluster."""
    powered_on = {name for name, machine in sim.machines.items() if machine.on}
    reachable = [instance for instance in instances if instance.node.name in powered_on]
    calls = [AgentCall(sim, item.node.name, item.build_request(operation), started_at=sim.time) for item in reachable]
    while calls and sim.time < START_DEADLINE_MS:
        # Run each call until it has to wait, and then let the longest wait pass.
        waiting = []
        pause_ms = 0
        for call in calls:
            request = call.request
            agent = find_agent(request.agent_class, request.provider, request.type, sim.stub_agents)
            outcome = agent.execute(call) if agent is not None else None
            if isinstance(outcome, ActionPending):
                waiting.append(call.resume(outcome))
                pause_ms = max(pause_ms, outcome.after)
        calls = waiting
        sim.wait(pause_ms)


def _restore_lost_nodes(sim: Simulation, names: list[str]) -> None:
    """Power nodes off so that their loss is detected just before the session starts."""
    if not names:
        return
    detection_ms = _power_off_and_wait(Simulation(sim.freeze()), names)  # Measure it on a copy.
    sim.run_until(-detection_ms - LOSS_MARGIN_MS)
    _power_off_and_wait(sim, names)


def _power_off_and_wait(sim: Simulation, names: list[str]) -> int:
    """Power nodes off and return the milliseconds until the cluster records the loss."""
    start = sim.time
    for name in names:
        power_off(sim, name)
    while any(_is_member(sim, name) for name in names) and sim.time < 0:  # The session starts at time 0.
        if not sim.step():
            break
    return sim.time - start


def _is_member(sim: Simulation, name: str) -> bool:
    states = get_cib(sim, find_first_online(sim)).status.all("node_state")
    return any(state.get("uname") == name and state.get("join") == "member" for state in states)


def _restore_quorum(sim: Simulation, cib: Cib) -> None:
    """Force the recorded quorum state, which may have depended on votes that are not simulated."""
    corosync = sim.stacks[find_first_online(sim)].corosync
    recorded = cib.root.get("have-quorum")
    if corosync is None or recorded is None:
        return
    had_quorum = is_true(recorded)
    if corosync.quorate != had_quorum:
        for name in corosync.members:
            set_corosync(sim, name, waiting=not had_quorum)  # Use wait_for_all to withhold quorum.
        # With more than twice the present votes expected, the members are a minority.
        expected_votes = corosync.total if had_quorum else 2 * corosync.total + 1
        set_expected_votes(sim, corosync.members, expected_votes)


def _find_persistent_failures(
    instances: list[RecordedInstance],
) -> Iterator[tuple[tuple[str, str, str], ImportedFailure]]:
    """Yield the operations that failed and have not succeeded since. The simulation makes them fail again."""
    for instance in instances:
        for operation in instance.failures:
            # For example, a failed start has since succeeded if the instance is active. Recurring monitors are skipped.
            has_succeeded_since = {
                "start": instance.is_active,
                "stop": not instance.is_active,
                "promote": instance.is_promoted,
            }
            if not operation.interval_ms and not has_succeeded_since.get(operation.operation, False):
                outcome = ImportedFailure(
                    operation.rc, operation.status, operation.exit_reason, max(operation.exec_ms, 0)
                )
                yield (instance.node.name, instance.name, operation.operation), outcome


def _read_promotion_scores(cluster: WorkingSet, instances: list[RecordedInstance]) -> dict[str, dict[str, str]]:
    """Return the promotion scores by resource and node, with "" for an active instance that has no score."""
    attributes = {node: {**node.permanent, **read_transient_attributes(cluster, node)} for node in cluster.nodes}
    active = {(instance.name, instance.node) for instance in instances if instance.is_active}
    scores: dict[str, dict[str, str]] = {}
    for name, target in _read_attribute_targets(cluster).items():
        for node in cluster.nodes:
            # With container-attribute-target=host, a guest node's score is kept on the node that runs its launcher,
            # which is its container or virtual machine.
            is_kept_on_host = target == "host"
            holder = node
            if is_kept_on_host and node.launcher is not None:
                holder = node.launcher.current_node or node
            score = attributes[holder].get(f"master-{name}", "")
            if (name, node) in active or (score and not is_kept_on_host):
                scores.setdefault(name, {})[node.name] = score
    return scores


def _read_attribute_targets(cluster: WorkingSet) -> dict[str, str]:
    """Return the ``container-attribute-target`` of each promotable resource, which says where its scores are kept."""
    targets = {}
    for leaf in cluster.leaves():
        if is_promotable_instance(leaf):
            name = get_executor_name(leaf)
            targets[name] = leaf.meta.get("container-attribute-target", "").lower()
    return targets


def _restore_daemon_state(sim: Simulation, cib: Cib, cluster: WorkingSet, instances: list[RecordedInstance]) -> None:
    """Install the configuration and the state of the controllers, executors and attribute daemons.

    `cib` is the imported CIB, and `cluster` is its unpacked form.
    """
    online_node = find_first_online(sim)
    dc = find_dc(sim, online_node)
    recorded_attributes = {node.name: read_transient_attributes(cluster, node) for node in cluster.nodes}
    attributes = _merge_attributes(sim, recorded_attributes)
    merged = adopt_config(sim, cib)
    status = merged.status.with_children((*merged.status.children, *cib.status.all("tickets")))

    # Write each node's history and attributes to the status section and, if it is up, to its daemons.
    for name in dict.fromkeys((*sim.machines, *recorded_attributes)):  # A guest that has crashed has no machine.
        local_instances = [instance for instance in instances if instance.node.name == name]
        # Of several instances with the same name, an active one comes last and wins.
        active_last = sorted(local_instances, key=lambda instance: instance.is_active)
        histories = {instance.name: _rename_history(instance) for instance in active_last}
        is_up = has_controller(sim, name)
        status, node_state = _find_or_add_node_state(status, cib, name)

        values: Mapping[str, str | None] = recorded_attributes.get(name, {})
        if is_up:
            _resume_operations(sim, name, local_instances)
            _restore_node_daemons(sim, name, histories, attributes)
            values = {key: attribute.values.get(name) for key, attribute in attributes.items()}
        if node_state is not None:
            status = _replace_node_status(status, node_state.id, histories, values)
    assert dc
    commit_config(sim, merged.with_section(_sort_node_states(status, cib)))
    sim.wake_dormant()


def _restore_node_daemons(
    sim: Simulation, node: str, histories: dict[str, Element], attributes: dict[str, TransientAttribute]
) -> None:
    """Give a node's controller its operation histories, and its attribute daemon the attributes."""
    if find_router_node(sim, node) != node:  # A remote node has neither daemon.
        return
    set_controller(sim, node, history=histories)
    daemon = sim.stacks[node].attributes
    if daemon is not None:
        update_stack(sim, node, attributes=replace(daemon, attributes=attributes))


def _replace_node_status(
    status: Element, node_id: str, histories: dict[str, Element], attributes: Mapping[str, str | None]
) -> Element:
    """Return the status section with a node's operation histories and transient attributes replaced."""
    lrm = status_edits.build_lrm(node_id, histories)
    status = status_edits.put_section(status, node_id, "lrm", lrm)
    status = status_edits.put_section(status, node_id, "transient_attributes", None)
    for name, value in attributes.items():
        status = status_edits.put_attribute(status, node_id, name, value)
    return status


def _sort_node_states(section: Element, cib: Cib) -> Element:
    """Return a status section in the order of the node states in `cib`, which breaks ties in the scheduler."""
    order = {state.get("uname"): position for position, state in enumerate(cib.status.all("node_state"))}
    return section.with_children(sorted(section.children, key=lambda item: order.get(item.get("uname"), len(order))))


def has_controller(sim: Simulation, node: str) -> bool:
    """Return whether a controller manages the node's resources."""
    host = find_router_node(sim, node)
    return bool(host) and sim.stacks[host].controller is not None


def _find_or_add_node_state(section: Element, cib: Cib, name: str) -> tuple[Element, Element | None]:
    """Return the status section and a node's ``node_state``. A missing remote node is first added from `cib`."""
    for state in section.all("node_state"):
        if state.get("uname") == name:
            return section, state
    for state in cib.status.all("node_state"):
        if state.get("uname") == name and is_remote(state):
            return section.with_child(state.with_children(())), state
    return section, None


def _resume_operations(sim: Simulation, node: str, instances: list[RecordedInstance]) -> None:
    """Resume the recurring operations and continue the call ID sequence from the recorded history."""
    call_ids = [operation.call_id for instance in instances for operation in instance.operations]
    daemon = sim.stacks[node].executor
    if daemon is not None:
        last_call = max([daemon.next_call - 1, *call_ids])
        update_stack(sim, node, executor=replace(daemon, next_call=last_call + 1))
    for instance in instances:
        if instance.node not in instance.resource.active_on:
            continue
        history = instance.history
        for operation in find_active_recurring(history.sorted_operations, history.start_index, history.stop_index):
            _resume_recurring(sim, node, instance, operation)


def _resume_recurring(sim: Simulation, node: str, instance: RecordedInstance, operation: HistoryEntry) -> None:
    """Make a node's executor continue a recurring operation from its last recorded result."""
    results = [entry for entry in instance.operations if entry.operation_key == operation.operation_key]
    last_result = results[-1]
    rc = last_result.rc
    expected_rc = max(operation.expected_rc, 0)  # It is -1 if it was not recorded.
    # A successful result may predate a promotion or demotion, so use the exit code of the current role.
    if rc == expected_rc and rc in (OK, PROMOTED):
        rc = PROMOTED if instance.is_promoted else OK
        expected_rc = rc

    controller = get_controller(sim, find_router_node(sim, node))
    # The form is ACTION:TRANSITION:EXPECTED_RC:CONTROLLER. No simulated transition has the number -1.
    transition_key = f"0:-1:{expected_rc}:{controller.uuid}"
    request = instance.build_request(operation.operation, operation.interval_ms, transition_key, operation.call_id)
    executor.resume_recurring(sim, node, replace(request, target=expected_rc), rc, last_result.status)


def _rename_history(instance: RecordedInstance) -> Element:
    """Return the history under the resource's executor name, without pending operations.

    For example, the history of the anonymous clone instance "db:1" is renamed to "db".
    """
    element = instance.history.element
    old_name = element.id
    entries = []
    for entry in element.all("lrm_rsc_op"):
        if entry.get("op-status") == str(PENDING):
            continue
        changes = {}
        for attribute in ("id", "operation_key"):  # These begin with the resource's name.
            text = entry.get(attribute) or ""
            if text.startswith(old_name):
                changes[attribute] = instance.name + text.removeprefix(old_name)
        entries.append(entry.with_attributes(changes))
    return element.with_attributes({"id": instance.name}).with_children(entries)


def _merge_attributes(sim: Simulation, recorded: dict[str, dict[str, str]]) -> dict[str, TransientAttribute]:
    """Combine the daemons' own attributes with the recorded attributes of running nodes.

    `recorded` is keyed by node and then by attribute. The result is keyed by attribute, with a value for each node.
    """
    daemon = sim.stacks[find_first_online(sim)].attributes
    current = dict(daemon.attributes) if daemon is not None else {}
    merged = {name: current[name] for name in current if name in DAEMON_ATTRIBUTES}
    for node in sim.machines:
        if not has_controller(sim, node):
            continue
        for name, value in recorded.get(node, {}).items():
            delay = current.get(name, TransientAttribute()).delay
            attribute = merged.get(name, TransientAttribute(delay))
            merged[name] = replace(attribute, values={**attribute.values, node: value})
    return merged
