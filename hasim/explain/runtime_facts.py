"""Facts that explanations need but the CIB lacks: quorum votes, fencing problems and why nodes are missing."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial

from hasim.core.cib import Cib
from hasim.core.scheduler.working_set import FailedOperation, WorkingSet
from hasim.explain.scheduling.transition_prediction import strip_instance
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.filesystem import FileContent
from hasim.simulator.linux.network.reachability import can_ping, resolve
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.agents.node_attributes import find_external_attributes, list_resource_stubs
from hasim.simulator.stack.corosync.totem import can_communicate, find_mismatch, is_listed
from hasim.simulator.stack.corosync.votequorum import has_tie_breaker
from hasim.simulator.stack.daemons.daemon_state import CorosyncState
from hasim.simulator.stack.fencing.agents import is_fence_agent_missing
from hasim.simulator.stack.fencing.devices import (
    FenceDevice,
    build_call,
    can_fence,
    find_device_problem,
    list_capable_devices,
    list_configured_devices,
    list_disabled_devices,
    read_devices,
    read_topology,
)
from hasim.simulator.stack.fencing.state import list_fencers
from hasim.simulator.stack.observation import Observation
from hasim.simulator.stack.sbd.watchdog_checks import get_watchdog_timeout
from hasim.simulator.stack.status.cluster_nodes import list_cluster_nodes
from hasim.simulator.stack.status.cluster_status import find_running, read_cib_status, unpack_cached
from hasim.simulator.stack.status.records import OperationResultRecord
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.support.agent_notices import AgentNotice, find_agent_notices
from hasim.simulator.stack.world import Simulation, World


@dataclass(frozen=True, slots=True)
class QuorumVotes:
    """The vote count of a partition. `waiting` is True if ``wait_for_all`` withholds quorum."""

    present: int
    expected: int
    waiting: bool = False
    two_node: bool = False
    missing: tuple[str, ...] = ()
    is_tie: bool = False
    """Whether exactly half of the votes are present, so that ``auto_tie_breaker`` decides."""


@dataclass(frozen=True, slots=True)
class FencingProblem:
    """The reason why a node is not fenced. `key` is the suffix of the message key."""

    key: str
    devices: tuple[str, ...] = ()
    reason: str = ""
    may_work: bool = False
    """Whether a device responds now, so that another attempt may succeed."""


@dataclass(frozen=True, slots=True)
class RuntimeFacts:
    """Facts that are not stored in the CIB. Most fields are empty if only a CIB file is available."""

    votes: QuorumVotes | None = None
    fencing: Mapping[str, FencingProblem] = field(default_factory=dict)
    missing_nodes: Mapping[str, str] = field(default_factory=dict)
    """The actual reason why each missing node is absent: power, booting, software, network or joining."""
    running: Mapping[str, Sequence[str]] = field(default_factory=dict)
    """The nodes on which each primitive actually runs."""
    unknown_attributes: frozenset[str] = frozenset()
    """Node attributes that may be set on the real nodes although the CIB lacks them."""
    is_status_assumed: bool = False
    """Whether the status section comes from a simulated startup rather than from a real cluster."""
    notices: Mapping[str, AgentNotice] = field(default_factory=dict)
    """Notices about simulation limits, keyed by the id of the affected primitive."""
    journals: Mapping[str, FileContent] = field(default_factory=dict, compare=False, repr=False)
    """The systemd journal of each node."""
    observations: Mapping[tuple[str, str, str, int], Observation | None] = field(default_factory=dict)
    """What the agent saw at the last failure of each operation, by node, resource, operation and interval."""
    can_reach: Callable[[str, str], bool] | None = field(default=None, compare=False, repr=False)
    """A test of whether a node can ping a host now."""
    ignored_nodes: frozenset[str] = frozenset()
    """The missing nodes that Corosync's own state or settings separate, although the network connects them."""

    def find_observation(self, failure: FailedOperation) -> Observation | None:
        """Return what the agent saw when an operation failed."""
        operation = failure.operation
        key = failure.node.name, failure.resource.configured_id, operation.operation, operation.interval_ms
        return self.observations.get(key)


NO_FACTS = RuntimeFacts()


def create_scheduler(cib: Cib, world: World) -> WhatIfScheduler:
    """Return a scheduler for a CIB at the present time of a world."""
    return WhatIfScheduler(cib, int(world.now), get_timezone(world.timezone))


def unpack_now(cib: Cib, world: World) -> WorkingSet:
    """Return a CIB unpacked at a world's current time. The result is cached and must not be modified."""
    return unpack_cached(cib, int(world.now), world.timezone)


def is_running(world: World, primitive: str) -> bool:
    """Return whether a primitive actually runs on any machine, whatever the cluster reports."""
    return bool(find_running(world).get(primitive))


def collect_runtime_facts(world: World, seen_from: str = "", records: Sequence[EventRecord] = ()) -> RuntimeFacts:
    """Collect the facts as seen from a node, or from the default viewpoint. `records` provide the observations."""
    viewpoint = find_viewpoint(world, seen_from)
    if viewpoint is None:
        return RuntimeFacts()
    node = viewpoint.node
    cib = viewpoint.cib
    sim = Simulation(world)
    status = read_cib_status(cib, int(world.now), world.timezone)

    # Why each unclean node has not been fenced.
    fencing = {}
    for name, state in status.nodes.items():
        problem = _diagnose_fencing(sim, node, name) if state == "unclean" else None
        if problem:
            fencing[name] = problem

    # What the agents saw when they failed. A later failure of the same operation replaces an earlier one.
    observations = {}
    for record in (*world.setup_transitions, *records):
        if isinstance(record, OperationResultRecord) and record.failed:
            resource = strip_instance(record.resource)
            observations[record.node, resource, record.operation, record.interval] = record.observation

    # A stub stands in for an agent that is not simulated, and the real agent might set node attributes.
    has_stubs = list_resource_stubs(world.stub_agents)
    missing = dict(_diagnose_missing_nodes(world, node))
    cut_off = [name for name, reason in missing.items() if reason == "network"]
    return RuntimeFacts(
        votes=_count_votes(world, node),
        fencing=fencing,
        missing_nodes=missing,
        running=find_running(world),
        unknown_attributes=find_external_attributes(cib) if has_stubs else frozenset(),
        notices=find_agent_notices(sim, node, cib),
        journals={name: machine.journal for name, machine in world.machines.items()},
        observations=observations,
        can_reach=partial(_can_reach, sim),
        ignored_nodes=frozenset(name for name in cut_off if _is_ignored(sim, node, name)),
    )


def _is_ignored(sim: Simulation, node: str, peer: str) -> bool:
    """Return whether Corosync's own state or settings separate two nodes that the network connects."""
    own = sim.stacks[node].corosync
    other = sim.stacks[peer].corosync
    if own is None or other is None or not sim.network.is_connected(node, peer):
        return False
    is_frozen = any("corosync" in sim.stacks[name].frozen for name in (node, peer))
    return is_frozen or has_conflicting_settings(sim, node, peer)


def has_conflicting_settings(sim: Simulation, node: str, peer: str) -> bool:
    """Return whether two nodes run Corosync with settings that keep them from forming one cluster."""
    own = sim.stacks[node].corosync
    other = sim.stacks[peer].corosync
    if own is None or other is None:
        return False
    know_each_other = is_listed(sim, node, peer) and is_listed(sim, peer, node)
    addresses = sim.network.addresses
    is_misbound = own.bind_address != addresses[node] or other.bind_address != addresses[peer]
    return is_misbound or not know_each_other or bool(find_mismatch(own, other))


def _can_reach(sim: Simulation, node: str, host: str) -> bool:
    address = resolve(sim, node, host) if node in sim.nodes else None
    return address is not None and can_ping(sim, node, address)


def _diagnose_missing_nodes(world: World, node: str) -> Iterator[tuple[str, str]]:
    """Yield each node that is not a cluster member, with the reason."""
    down = {}
    for name, machine in world.machines.items():
        if not machine.on:
            down[name] = "power" if machine.power == "off" else "booting"
    # Machines that are not cluster nodes count as missing only while they are down.
    for name, reason in down.items():
        if name not in world.nodes:
            yield name, reason
    corosync = world.stacks[node].corosync
    if corosync is None:
        return
    for name in world.nodes:
        if name not in corosync.members:
            yield name, down.get(name) or _diagnose_running_machine(world, corosync, name)


def _diagnose_running_machine(world: World, corosync: CorosyncState, name: str) -> str:
    """Return why a running machine is not in the partition of `corosync`: "software", "joining" or "network"."""
    stack = world.stacks[name]
    if stack.corosync is None or stack.launcher is None:  # Corosync or Pacemaker is not running.
        return "software"
    # The ring number is 0 until a newly started Corosync has formed its first membership.
    _, own_ring_number = corosync.ring
    _, other_ring_number = stack.corosync.ring
    has_just_started = not own_ring_number or not other_ring_number
    # One member that cannot reach the node is enough to keep it out.
    is_reachable = all(can_communicate(Simulation(world), member, name) for member in corosync.members)
    return "joining" if has_just_started or is_reachable else "network"


def _count_votes(world: World, node: str) -> QuorumVotes | None:
    """Return the votes of a node's partition, or None if the node does not run Corosync."""
    corosync = world.stacks[node].corosync
    if corosync is None:
        return None
    missing = tuple(name for name in list_cluster_nodes(world) if name not in corosync.members)
    is_tie = has_tie_breaker(corosync.conf) and 2 * corosync.total == corosync.expected
    waiting = corosync.is_quorum_withheld
    return QuorumVotes(corosync.total, corosync.expected, waiting, corosync.conf.two_node, missing, is_tie)


def find_fencing_obstacle(sim: Simulation, node: str, target: str) -> FencingProblem | None:
    """Return why the partition of `node` has no device with which it could even try to fence a target, if so.

    The checks go from general to specific: whether there is any device or watchdog, whether a device claims the target,
    whether a fencing level is complete, and whether a peer can run the device.
    """
    devices = list_configured_devices(sim, node)
    levels = read_topology(sim, node, target)
    sbd = sim.stacks[node].sbd
    has_watchdog = sbd is not None and bool(get_watchdog_timeout(sim, node))
    if has_watchdog and not levels:  # The fencer falls back on waiting for the watchdog.
        return None
    if not devices and not has_watchdog:
        # Without a disk, SBD provides fencing only if stonith-watchdog-timeout is set.
        is_diskless = sbd is not None and not sbd.settings.devices
        return FencingProblem("no-watchdog-timeout" if is_diskless else "disabled")
    # The nodes that could run a device. If there is none besides the target, `node` stands in.
    peers = [name for name in list_fencers(sim, node) if name != target] or [node]
    matching = _select_matching_devices(sim, devices, peers, target)
    if has_watchdog:
        return _diagnose_levels(levels.values(), matching)
    if not matching:
        return _diagnose_unmatched(sim, peers[0], devices)
    return _diagnose_levels(levels.values(), matching) or _diagnose_executors(sim, peers, matching)


def _list_ids(devices: Iterable[FenceDevice]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(device.id for device in devices))


def _select_matching_devices(
    sim: Simulation, devices: Iterable[FenceDevice], peers: Sequence[str], target: str
) -> list[FenceDevice]:
    """Return the devices that claim a target when at least one of the peers asks them."""
    return [device for device in devices if any(can_fence(sim, peer, device, target) for peer in peers)]


def _diagnose_levels(levels: Iterable[Sequence[str]], matching: Sequence[FenceDevice]) -> FencingProblem | None:
    """Return a problem if there are fencing levels, and each needs a device that cannot fence the target."""
    usable = {device.id for device in matching} | {"watchdog"}  # The fencer provides the watchdog device itself.
    unusable = []
    for level in levels:
        missing = [name for name in level if name not in usable]
        if not missing:
            return None
        unusable += missing
    return FencingProblem("level", tuple(dict.fromkeys(unusable))) if unusable else None


def _diagnose_executors(sim: Simulation, peers: Sequence[str], devices: Sequence[FenceDevice]) -> FencingProblem | None:
    """Return a problem if each of the devices is banned from each peer or lacks its agent there."""
    allowed = [(peer, device) for device in devices for peer in peers if peer not in device.banned]
    if not allowed:
        return FencingProblem("banned", _list_ids(devices))
    if all(is_fence_agent_missing(sim, peer, device.type) for peer, device in allowed):
        return FencingProblem("no-agent", _list_ids(device for _, device in allowed))
    return None


def _diagnose_unmatched(sim: Simulation, node: str, devices: Sequence[FenceDevice]) -> FencingProblem:
    """Return why no device lists a target: a missing agent, a device that does not answer, or an unknown target."""
    missing = tuple(device.id for device in devices if device.agent is None)
    if missing:
        return FencingProblem("no-agent", missing)
    for device in devices:
        if device.check == "static-list" or device.agent is None:
            continue  # A device with a static host list is never asked for its targets.
        reason = device.agent.find_problem(build_call(sim, node, device))
        if reason:
            return FencingProblem("unanswered", (device.id,), reason)
    return FencingProblem("unknown", _list_ids(devices))


def _diagnose_fencing(sim: Simulation, node: str, target: str) -> FencingProblem | None:
    """Diagnose why a target has not been fenced: no device can be tried, none works, or the last attempt failed."""
    problem = find_fencing_obstacle(sim, node, target)
    if problem and problem.key == "disabled":  # Name the devices that would help if they were enabled.
        disabled = list_disabled_devices(sim, node)
        capable_ids = tuple(device.id for device in disabled if can_fence(sim, node, device, target))
        return FencingProblem("disabled", capable_ids)
    if problem:
        return problem

    # A device can be tried, so look at the attempts so far. Finished ones are listed newest first.
    stack = sim.stacks[node]
    if stack.fencer is None:
        return None
    attempts = list(stack.fencer.history(target))
    last_finished = next((attempt for attempt in attempts if attempt.ended), None)
    if last_finished is not None and last_finished.reason:
        return _diagnose_failed_attempt(sim, node, target, last_finished.reason)
    # After a cleanup of the history, only the devices themselves can tell why nothing happens.
    is_quorate = stack.corosync is not None and stack.corosync.quorate
    if not attempts and is_quorate and stack.sbd is None:
        return _diagnose_untried_devices(sim, node, target)
    return None


def _diagnose_failed_attempt(sim: Simulation, node: str, target: str, reason: str) -> FencingProblem | None:
    """Return a failed fencing as a problem, with whether another attempt may work. Return None without a device."""
    options = _list_fencing_options(sim, node, target)
    if not options:
        return None
    may_work = any(peer != target and not find_device_problem(sim, peer, device) for peer, device in options)
    names = _list_ids(device for _, device in options)
    return FencingProblem("failed", names, reason, may_work)


def _diagnose_untried_devices(sim: Simulation, node: str, target: str) -> FencingProblem | None:
    """Return a problem if there are devices for a target, but none of them works from any node."""
    options = _list_fencing_options(sim, node, target)
    reasons = [find_device_problem(sim, peer, device) for peer, device in options]
    if not options or not all(reasons):
        return None
    names = _list_ids(device for _, device in options)
    return FencingProblem("unusable", names, reasons[0])


def _list_fencing_options(sim: Simulation, node: str, target: str) -> list[tuple[str, FenceDevice]]:
    """Return each (peer, device) with which the partition of `node` may try to fence a target."""
    levels = read_topology(sim, node, target).values()
    options = []
    for peer in list_fencers(sim, node):
        for device in list_capable_devices(sim, peer, target):
            if not levels or any(device.id in level for level in levels):
                options.append((peer, device))
    return options


def infer_runtime_facts(cib: Cib, now: int) -> RuntimeFacts:
    """Infer runtime facts from a CIB alone, namely the nodes that no fence device covers."""
    devices = read_devices(cib, now)
    if not devices:
        return RuntimeFacts()
    names = [node.get("uname") or node.id for node in cib.nodes.all("node")]
    uncovered = [name for name in names if not any(_may_fence(device, name) for device in devices)]
    problem = FencingProblem("unknown", _list_ids(devices))
    return RuntimeFacts(fencing=dict.fromkeys(uncovered, problem))


def _may_fence(device: FenceDevice, target: str) -> bool:
    """Return whether a device lists the target or determines its targets dynamically."""
    if device.check != "static-list":
        return True
    return target in (device.hosts or device.aliases)
