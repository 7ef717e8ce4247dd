"""Creates a cluster that continues from a recorded status.

What ran is running, what had failed is failed, and nodes that were down are down. First, servers with an empty cluster
are brought into this state. Then they get the configuration and its histories in one moment, as if they had always had
them. From there on the scheduler decides as usual.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from hasim.cib import Cib, Element
from hasim.cib.status import HistoryEntry
from hasim.cib.values import is_true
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
from hasim.pacemaker.scheduler.cluster import ResourceHistory, WorkingSet
from hasim.pacemaker.scheduler.history.outcome import expected_rc
from hasim.pacemaker.scheduler.history.parameter_changes import operation_parameters
from hasim.pacemaker.scheduler.history.sorting import PENDING, find_active_recurring
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.roles import Role
from hasim.pacemaker.scheduler.unpack.cib import unpack_cluster
from hasim.pacemaker.settle import settle
from hasim.pacemaker.world import ImportedFailure, ImportedStatus, MutableCluster, World
from hasim.session.scenarios.running_cluster import adopt_config, commit_config, find_first_online

DAEMON_ATTRIBUTES = ("#feature-set", "shutdown")
"""Transient attributes that the daemons of the simulated cluster set themselves."""
START_DEADLINE_MS = -60_000
"""The time (ms) by which all resources have to run; agents that are still waiting then are abandoned."""
LOSS_MARGIN_MS = 20
"""Ms between the moment at which the loss of a node is recorded and the start of the session."""


def unpack_recorded_status(cib: Cib, now: int) -> WorkingSet | None:
    """The cluster with its recorded status; None if no node was online."""
    cluster = unpack_cluster(cib, now)
    return cluster if any(node.online for node in cluster.nodes) else None


def find_recorded_dc(cluster: WorkingSet) -> str:
    """The name of the recorded DC; "" if none was online."""
    return next((node.name for node in cluster.nodes if node.id == cluster.dc_uuid and node.online), "")


def restore_status(world: World, cib: Cib, cluster: WorkingSet) -> World:
    """The world at the start of a session, with configuration and state from `cib`; `cluster` is the same, unpacked."""
    stage = MutableCluster(world)
    places = [_RecordedInstance(each, each.resource) for each in cluster.histories if each.resource is not None]
    places = [each for each in _filter_installed(places) if each.node.name in stage.nodes or each.node.is_guest]
    lost = [node.name for node in cluster.nodes if node.name in stage.nodes and node.unclean and not node.online]
    for node in cluster.nodes:
        if node.name in stage.nodes and not node.online and node.name not in lost:
            shut_down(stage, node.name, again=False)
    settle(stage)
    for place in places:
        _restore_ping_losses(stage, place)
    _run_operations(stage, "stop", [each for each in places if not each.is_active])  # also what started at boot
    active = [each for each in places if each.is_active]
    _run_operations(stage, "start", [each for each in active if not each.is_connection])
    _run_operations(
        stage, "start", [each for each in active if each.is_connection]
    )  # a guest boots with the resource that launches it
    _run_operations(stage, "start", [each for each in active if each.node.is_guest])
    _run_operations(stage, "promote", [each for each in places if each.is_promoted])
    settle(stage)
    _restore_lost_nodes(stage, lost)
    stage.run_until(0)
    _restore_quorum(stage, cib)
    stage.imported_status = ImportedStatus(
        dict(_find_persistent_failures(places)), _read_promotion_scores(cluster, places)
    )
    _restore_daemon_state(stage, cib, places)
    stage.records.clear()
    return stage.freeze()


@dataclass(frozen=True, slots=True)
class _RecordedInstance:
    """A resource on a node that has a history of it."""

    history: ResourceHistory
    resource: Primitive

    @property
    def node(self) -> Node:
        return self.history.node

    @property
    def name(self) -> str:
        """Its name in requests to the executor, which the instances of an anonymous clone share."""
        return self.resource.id if self.resource.unique else self.resource.configured_id

    @property
    def operations(self) -> list[HistoryEntry]:
        """The operations, oldest first, without pending ones, as no result of these will arrive."""
        return [each for each in self.history.sorted_operations if each.status != PENDING]

    @property
    def is_active(self) -> bool:
        """Whether the resource really ran there, according to the status."""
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
        """A request for one of its operations, as the cluster would make it."""
        resource = self.resource
        values = operation_parameters(resource, self.node, operation, interval)
        meta = {name: text for name, text in values.items() if name.startswith("CRM_meta_")}
        known = resource.meta.items()
        meta |= {f"CRM_meta_{name.replace('-', '_')}": text for name, text in known if name.startswith("remote-")}
        parameters = {name: text for name, text in values.items() if name not in meta}
        names = resource.agent_class, resource.provider, resource.type
        timeout = int(meta.get("CRM_meta_timeout", "0"))
        target = 8 if self.is_promoted and interval else 0
        return OperationRequest(self.name, *names, operation, interval, timeout, key, target, parameters, meta, call)


def _filter_installed(places: list[_RecordedInstance]) -> list[_RecordedInstance]:
    """Leave out resources whose agent was missing on every node; the simulated servers have all agents."""
    lacking = {place.resource.configured_id for place in places}
    for place in places:
        if not any(each.rc == NOT_INSTALLED or each.status == MISSING for each in place.operations):
            lacking.discard(place.resource.configured_id)
    return [place for place in places if place.resource.configured_id not in lacking]


def _restore_ping_losses(stage: MutableCluster, place: _RecordedInstance) -> None:
    """Make some pinged hosts unreachable, so that as many answer as the node's attribute says."""
    request = place.build_request("monitor")
    if not place.is_active or (request.provider, request.type) != ("pacemaker", "ping"):
        return
    found = place.node.attributes.get(request.parameters.get("name", "pingd"), "")
    worth = request.parameters.get("multiplier", "1")
    hosts = [each for each in request.parameters.get("host_list", "").split() if each in stage.network.hosts]
    if found.isdecimal() and worth.isdecimal() and int(worth):
        for host in hosts[int(found) // int(worth) :]:
            stage.network = stage.network.block_address(place.node.name, host)


def _run_operations(stage: MutableCluster, operation: str, places: list[_RecordedInstance]) -> None:
    """Run an operation of all these resources at the same time; the cluster, which is still empty, does not notice."""
    up = [each for each in places if (found := stage.machines.get(each.node.name)) is not None and found.on]
    calls = [AgentCall(stage, each.node.name, each.build_request(operation), begun=stage.time) for each in up]
    while calls and stage.time < START_DEADLINE_MS:
        waiting, pause = [], 0
        for call in calls:
            names = call.request.agent_class, call.request.provider, call.request.type
            agent = find_agent(*names, stage.stub_agents)
            outcome = agent.execute(call) if agent is not None else None
            if isinstance(outcome, ActionPending):
                waiting.append(replace(call, phase=outcome.phase))
                pause = max(pause, outcome.after)
        calls = waiting
        stage.wait(pause)


def _restore_lost_nodes(stage: MutableCluster, names: list[str]) -> None:
    """Switch nodes off so that the others notice their loss just before the session starts."""
    if not names:
        return
    trial = MutableCluster(stage.freeze())
    stage.run_until(-_power_off_and_wait(trial, names) - LOSS_MARGIN_MS)
    _power_off_and_wait(stage, names)


def _power_off_and_wait(stage: MutableCluster, names: list[str]) -> int:
    """Switch nodes off, and return how long (ms) it takes until the cluster has recorded it."""
    begun = stage.time
    for name in names:
        power_off(stage, name)
    while any(_is_member(stage, name) for name in names) and stage.time < 0 and stage.step():
        pass
    return stage.time - begun


def _is_member(stage: MutableCluster, name: str) -> bool:
    states = get_cib(stage, find_first_online(stage)).status.all("node_state")
    return any(each.get("uname") == name and each.get("join") == "member" for each in states)


def _restore_quorum(stage: MutableCluster, cib: Cib) -> None:
    """Set quorum as recorded, even if the votes differ here (a quorum device, other expected votes)."""
    corosync, told = stage.stacks[find_first_online(stage)].corosync, cib.root.get("have-quorum")
    if corosync is not None and told is not None and corosync.quorate != is_true(told):
        for name in corosync.members:
            set_corosync(stage, name, waiting=not is_true(told))  # as on two nodes that have not seen each other
        set_expected_votes(stage, corosync.members, corosync.total if is_true(told) else 2 * corosync.total + 1)


def _find_persistent_failures(
    places: list[_RecordedInstance],
) -> Iterator[tuple[tuple[str, str, str], ImportedFailure]]:
    """The operations that failed and have not succeeded since; these would fail again."""
    for place in places:
        for each in place.operations:
            failed = each.status != 0 or each.rc != max(expected_rc(each), 0)
            reached = {"start": place.is_active, "stop": not place.is_active, "promote": place.is_promoted}
            probe = each.operation == "monitor" and each.rc in (0, 7, 8)
            if failed and not each.interval_ms and not probe and not reached.get(each.operation, False):
                outcome = ImportedFailure(each.rc, each.status, each.exit_reason, max(each.exec_ms, 0))
                yield (place.node.name, place.name, each.operation), outcome


def _read_promotion_scores(cluster: WorkingSet, places: list[_RecordedInstance]) -> dict[str, dict[str, str]]:
    """The promotion scores of all instances that ran, by resource and node."""
    found: dict[str, dict[str, str]] = {}
    for place in places:
        if place.resource.top.promotable and place.is_active:
            score = place.node.attributes.get(f"master-{place.name}", "")
            found.setdefault(place.name, {})[place.node.name] = score
    return found


def _restore_daemon_state(stage: MutableCluster, cib: Cib, places: list[_RecordedInstance]) -> None:
    """Install the configuration and the state of controllers, executors and attribute daemons in one moment."""
    first = find_first_online(stage)
    dc = find_dc(stage, first)
    attributes = _merge_attributes(stage, cib)
    taken = adopt_config(stage, cib)
    section = taken.status
    for name in stage.machines:
        own = [each for each in places if each.node.name == name]
        histories = {each.name: _rename_history(each) for each in sorted(own, key=lambda one: one.is_active)}
        up = has_controller(stage, name)
        section, state = _find_node_state(section, cib, name)
        if up:
            _resume_operations(stage, name, own)
        if up and find_router_node(stage, name) == name:
            set_controller(stage, name, history=histories)
            daemon = stage.stacks[name].attributes
            if daemon is not None:
                update_stack(stage, name, attributes=replace(daemon, attributes=attributes))
        if state is not None:
            section = status_edits.put_section(section, state.id, "lrm", status_edits.build_lrm(state.id, histories))
            values = (
                {one: known.values.get(name) for one, known in attributes.items()}
                if up
                else _read_transient_attributes(cib, name)
            )
            for attribute, value in values.items():
                section = status_edits.put_attribute(section, state.id, attribute, value)
    assert dc
    commit_config(stage, taken.with_section(section))
    stage.wake_dormant()


def has_controller(stage: MutableCluster, node: str) -> bool:
    """Whether a controller has operations run on the node."""
    host = find_router_node(stage, node)
    return bool(host) and stage.stacks[host].controller is not None


def _find_node_state(section: Element, cib: Cib, name: str) -> tuple[Element, Element | None]:
    """A node's state in the present status section; that of a lost Pacemaker Remote node is taken from the record."""
    found = [each for each in section.all("node_state") if each.get("uname") == name]
    if found:
        return section, found[0]
    old = [each for each in cib.status.all("node_state") if each.get("uname") == name and is_remote(each)]
    return (section.with_child(old[0].with_children(())), old[0]) if old else (section, None)


def _resume_operations(stage: MutableCluster, node: str, places: list[_RecordedInstance]) -> None:
    """Continue the recurring operations, and count call ids on from the recorded ones."""
    calls = [each.call_id for place in places for each in place.operations]
    runs = stage.stacks[node].executor
    if runs is not None:
        update_stack(stage, node, executor=replace(runs, next_call=max([runs.next_call - 1, *calls]) + 1))
    for place in places:
        history, operations = place.history, place.operations
        if place.node not in place.resource.active_on:
            continue
        for each in find_active_recurring(history.sorted_operations, history.start_index, history.stop_index):
            last = [one for one in operations if one.operation_key == each.operation_key][-1]
            key = f"0:-1:{max(expected_rc(each), 0)}:{get_controller(stage, find_router_node(stage, node)).uuid}"
            request = place.build_request(each.operation, each.interval_ms, key, each.call_id)
            request = replace(request, target=max(expected_rc(each), 0))
            executor.resume_recurring(stage, node, request, last.rc, last.status)


def _rename_history(place: _RecordedInstance) -> Element:
    """The history with the resource's name in this cluster, and without pending operations."""
    old, element = place.history.element.id, place.history.element
    entries = []
    for each in element.all("lrm_rsc_op"):
        if each.get("op-status") == str(PENDING):
            continue
        names = {one: each.get(one) or "" for one in ("id", "operation_key")}
        changes = {one: place.name + text.removeprefix(old) for one, text in names.items() if text.startswith(old)}
        entries.append(each.with_attributes(changes))
    return element.with_attributes({"id": place.name}).with_children(entries)


def _merge_attributes(stage: MutableCluster, cib: Cib) -> dict[str, TransientAttribute]:
    """The content of all attribute daemons: their own attributes, and the recorded ones of running nodes."""
    daemon = stage.stacks[find_first_online(stage)].attributes
    present = dict(daemon.attributes) if daemon is not None else {}
    found = {name: present[name] for name in present if name in DAEMON_ATTRIBUTES}
    for node in (name for name in stage.machines if has_controller(stage, name)):
        for name, value in _read_transient_attributes(cib, node).items():
            known = found.get(name, TransientAttribute(present.get(name, TransientAttribute()).delay))
            found[name] = replace(known, values={**known.values, node: value})
    return found


def _read_transient_attributes(cib: Cib, node: str) -> dict[str, str]:
    """The recorded transient attributes of a node, except those that its daemons set themselves."""
    states = [each for each in cib.status.all("node_state") if each.get("uname") == node]
    sections = [state.find("transient_attributes", "instance_attributes") for state in states]
    pairs = [pair for section in sections if section is not None for pair in section.all("nvpair")]
    found = {pair.get("name") or "": pair.get("value") or "" for pair in pairs}
    return {name: value for name, value in found.items() if name and name not in DAEMON_ATTRIBUTES}
