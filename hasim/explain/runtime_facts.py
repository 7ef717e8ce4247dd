"""Facts that explanations need but the CIB lacks: quorum votes, fencing problems and why nodes are missing."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial

from hasim.core.cib import Cib
from hasim.core.scheduler.working_set import FailedOperation
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.filesystem import FileContent
from hasim.simulator.linux.network.reachability import can_ping, resolve
from hasim.simulator.stack.agents.node_attributes import find_external_attributes, list_resource_stubs
from hasim.simulator.stack.corosync.conf import is_loopback
from hasim.simulator.stack.corosync.totem import can_communicate, find_mismatch, is_listed
from hasim.simulator.stack.corosync.votequorum import has_tie_breaker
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
from hasim.simulator.stack.status.cluster_status import find_running, read_cib_status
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


def collect_runtime_facts(world: World, seen_from: str = "", records: Sequence[EventRecord] = ()) -> RuntimeFacts:
    """Collect the facts as seen from a node, or from the default viewpoint. `records` provide the observations."""
    if (viewpoint := find_viewpoint(world, seen_from)) is None:
        return RuntimeFacts()
    node, cib = viewpoint.node, viewpoint.cib
    status = read_cib_status(cib, int(world.now), world.timezone)
    unclean = [name for name, state in status.nodes.items() if state == "unclean"]
    sim = Simulation(world)
    fencing = {name: _diagnose_fencing(sim, node, name) for name in unclean}
    problems = {name: problem for name, problem in fencing.items() if problem is not None}
    has_stubs = list_resource_stubs(world.stub_agents)
    unknown = find_external_attributes(cib) if has_stubs else frozenset()
    notices = find_agent_notices(sim, node, cib)
    missing = dict(_diagnose_missing_nodes(world, node))
    journals = {name: machine.journal for name, machine in world.machines.items()}
    seen = {
        (record.node, record.resource.partition(":")[0], record.operation, record.interval): record.observation
        for record in (*world.setup_transitions, *records)
        if isinstance(record, OperationResultRecord) and record.failed
    }
    votes = _count_votes(world, node)
    return RuntimeFacts(
        votes,
        problems,
        missing,
        find_running(world),
        unknown,
        notices=notices,
        journals=journals,
        observations=seen,
        can_reach=partial(_can_reach, sim),
        ignored_nodes=frozenset(
            name for name in missing if missing[name] == "network" and _is_ignored(sim, node, name)
        ),
    )


def _is_ignored(sim: Simulation, node: str, peer: str) -> bool:
    own, other = sim.stacks[node].corosync, sim.stacks[peer].corosync
    if own is None or other is None or not sim.network.is_connected(node, peer):
        return False
    is_frozen = any("corosync" in sim.stacks[name].frozen for name in (node, peer))
    is_known = is_listed(sim, node, peer) and is_listed(sim, peer, node)
    is_local = is_loopback(own.bind_address) or is_loopback(other.bind_address)
    return is_frozen or is_local or not is_known or bool(find_mismatch(own, other))


def _can_reach(sim: Simulation, node: str, host: str) -> bool:
    address = resolve(sim, node, host) if node in sim.nodes else None
    return address is not None and can_ping(sim, node, address)


def _diagnose_missing_nodes(world: World, node: str) -> Iterator[tuple[str, str]]:
    """Yield each node that is not a cluster member, with the reason."""
    corosync = world.stacks[node].corosync
    down = {name: "power" if item.power == "off" else "booting" for name, item in world.machines.items() if not item.on}
    yield from ((name, reason) for name, reason in down.items() if name not in world.nodes)
    for name in world.nodes:
        if corosync is None or name in corosync.members:
            continue
        stack = world.stacks[name]
        if name in down:
            yield name, down[name]
        elif stack.corosync is None or stack.launcher is None:
            yield name, "software"
        else:
            is_new = corosync is not None and not (corosync.ring[1] and stack.corosync.ring[1])
            # One member that cannot reach the node is enough to keep it out.
            is_reachable = all(can_communicate(Simulation(world), member, name) for member in corosync.members)
            yield name, "joining" if is_new or is_reachable else "network"


def _count_votes(world: World, node: str) -> QuorumVotes | None:
    corosync = world.stacks[node].corosync
    if corosync is None:
        return None
    missing = tuple(name for name in world.nodes if name not in corosync.members)
    is_tie = has_tie_breaker(corosync.conf) and 2 * corosync.total == corosync.expected
    return QuorumVotes(corosync.total, corosync.expected, corosync.waiting, corosync.conf.two_node, missing, is_tie)


def find_fencing_obstacle(sim: Simulation, node: str, target: str) -> FencingProblem | None:
    """Return why the partition of `node` has no device with which it could even try to fence a target, if so."""
    devices, levels = list_configured_devices(sim, node), read_topology(sim, node, target)
    sbd = sim.stacks[node].sbd
    has_watchdog = sbd is not None and bool(get_watchdog_timeout(sim, node))
    if has_watchdog and not levels:  # The fencer falls back on waiting for the watchdog.
        return None
    if not devices and not has_watchdog:
        return FencingProblem("no-watchdog-timeout" if sbd and not sbd.settings.devices else "disabled")
    peers = [name for name in list_fencers(sim, node) if name != target] or [node]
    matching = [device for device in devices if any(can_fence(sim, peer, device, target) for peer in peers)]
    if not matching and not has_watchdog:
        return _diagnose_unmatched(sim, peers[0], devices)
    names = tuple(device.id for device in matching)
    # The fencer provides the watchdog device itself.
    unusable = [[name for name in level if name not in (*names, "watchdog")] for level in levels.values()]
    if unusable and all(unusable):
        return FencingProblem("level", tuple(dict.fromkeys(name for level in unusable for name in level)))
    allowed = [(peer, device) for device in matching for peer in peers if peer not in device.banned]
    if has_watchdog or not all(is_fence_agent_missing(sim, peer, device.type) for peer, device in allowed):
        return None
    if not allowed:
        return FencingProblem("banned", names)
    return FencingProblem("no-agent", tuple(dict.fromkeys(device.id for _, device in allowed)))


def _diagnose_unmatched(sim: Simulation, node: str, devices: Sequence[FenceDevice]) -> FencingProblem:
    """Return why no device claims a target. One that has no fixed list must be able to answer first."""
    if missing := tuple(device.id for device in devices if device.agent is None):
        return FencingProblem("no-agent", missing)
    for device in (device for device in devices if device.check != "static-list"):
        if device.agent and (reason := device.agent.find_problem(build_call(sim, node, device))):
            return FencingProblem("unanswered", (device.id,), reason)
    return FencingProblem("unknown", tuple(device.id for device in devices))


def _diagnose_fencing(sim: Simulation, node: str, target: str) -> FencingProblem | None:
    """Diagnose why a target has not been fenced: no device can be tried, none works, or the last attempt failed."""
    if problem := find_fencing_obstacle(sim, node, target):
        if problem.key == "disabled":
            usable = (device for device in list_disabled_devices(sim, node) if can_fence(sim, node, device, target))
            return FencingProblem("disabled", tuple(device.id for device in usable))
        return problem
    fencer = sim.stacks[node].fencer
    last = next((operation for operation in fencer.history(target) if operation.ended), None) if fencer else None
    # After a cleanup of the history, only the devices themselves can tell why nothing happens.
    corosync = sim.stacks[node].corosync
    is_untried = fencer is not None and not any(fencer.history(target)) and corosync is not None and corosync.quorate
    if not is_untried and (last is None or not last.reason):
        return None
    levels = read_topology(sim, node, target).values()
    devices = [
        (peer, device)
        for peer in list_fencers(sim, node)
        for device in list_capable_devices(sim, peer, target)
        if not levels or any(device.id in level for level in levels)
    ]
    if not devices:
        return None
    may_work = any(peer != target and not find_device_problem(sim, peer, device) for peer, device in devices)
    names = tuple(dict.fromkeys(device.id for _, device in devices))
    if last is not None:
        return FencingProblem("failed", names, last.reason, may_work)
    reasons = [find_device_problem(sim, peer, device) for peer, device in devices]
    return FencingProblem("unusable", names, reasons[0]) if all(reasons) and sim.stacks[node].sbd is None else None


def infer_runtime_facts(cib: Cib, now: int) -> RuntimeFacts:
    """Infer runtime facts from a CIB alone, namely the nodes that no fence device covers."""
    devices = read_devices(cib, now)
    names = [node.get("uname") or node.id for node in cib.nodes.all("node")]
    device_ids = tuple(device.id for device in devices)
    return RuntimeFacts(
        fencing={
            name: FencingProblem("unknown", device_ids)
            for name in names
            if devices and not any(_may_fence(device, name) for device in devices)
        }
    )


def _may_fence(device: FenceDevice, target: str) -> bool:
    """Return whether a device lists the target or determines its targets dynamically."""
    if device.check != "static-list":
        return True
    return target in (device.hosts or device.aliases)
