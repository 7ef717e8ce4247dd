"""The state that explains a cluster's decisions: votes, links, fencing, watchdogs, storage and timers.

Everything is read from the world without running the scheduler, because the first frame of a step needs it.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from itertools import combinations
from typing import Final

from hasim.core.cib import INFINITY
from hasim.core.moves import read_destinations
from hasim.core.properties import get_flag
from hasim.replay.editing.settings import has_fence_device
from hasim.simulator.linux.network.state import Network
from hasim.simulator.linux.services.httpd import find_listeners
from hasim.simulator.linux.storage import drbd
from hasim.simulator.linux.storage.disks import SHARED_DISKS, DiskStorage, get_parent_disk
from hasim.simulator.linux.storage.mounting import CLUSTER_TYPES
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.corosync.totem import can_communicate, count_links
from hasim.simulator.stack.corosync.votequorum import count_device_votes
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.controller import get_cluster_option, read_cluster_options
from hasim.simulator.stack.daemons.daemon_state import list_peers
from hasim.simulator.stack.fencing.devices import find_device, plan_next_level
from hasim.simulator.stack.fencing.operation import HUMAN, can_self_fence
from hasim.simulator.stack.fencing.state import FenceOperation, FencePhase
from hasim.simulator.stack.sbd.inquisitor import predict_reset
from hasim.simulator.stack.sbd.watchdog_checks import get_watchdog_timeout
from hasim.simulator.stack.status.cluster_status import ClusterStatus, get_current_cib
from hasim.simulator.stack.status.fencing_status import is_retry, list_current_operations
from hasim.simulator.stack.status.http_client import PORT

_MIN_FENCE_DELAY_MS: Final = 500
"""The minimum wait in milliseconds that counts as a fencing delay. Shorter waits are caused by a busy device."""


@dataclass(frozen=True, slots=True)
class Countdown:
    """A running timer. `kind` selects its label; `left` and `total` are in milliseconds."""

    kind: str
    left: int
    total: int


@dataclass(frozen=True, slots=True)
class VoteCount:
    """The votes of a node's partition. `device` is the number of votes from the quorum device.

    `rule` is the Corosync option that overrides the majority, if any. `policy` is ``no-quorum-policy``.
    """

    total: int
    expected: int
    needed: int
    quorate: bool
    device: int = 0
    rule: str = ""
    policy: str = ""


@dataclass(frozen=True, slots=True)
class FencingView:
    """A fencing operation that is in progress, or whose target has not rejoined.

    `phase` is "pending", "done" or "failed". `method` is "device", "watchdog", "manual", or "" if there is none yet.
    `is_retry` is true if the operation is pending and follows one that failed.
    """

    origin: str
    target: str
    phase: str
    method: str = ""
    device: str = ""
    countdown: Countdown | None = None
    action: str = ""
    is_retry: bool = False


@dataclass(frozen=True, slots=True)
class FatalFailure:
    """A failed operation that has set a fail count to INFINITY, and the agent's exit reason."""

    node: str
    resource: str
    operation: str
    reason: str


@dataclass(frozen=True, slots=True)
class WatchdogView:
    """An armed watchdog. Its timeout is in milliseconds, and `reason` explains why `countdown` is running."""

    timeout: int
    countdown: Countdown | None = None
    reason: str = ""


@dataclass(frozen=True, slots=True)
class MountView:
    """A mounted volume and its shared disks. `unsafe` marks a non-cluster file system with several writers."""

    node: str
    directory: str
    fstype: str
    disks: tuple[str, ...]
    unsafe: bool


@dataclass(frozen=True, slots=True)
class DiskView:
    """A shared disk that is in use, with the system IDs of its volume groups and the nodes that cannot reach it."""

    path: str
    owners: Mapping[str, str]
    lost: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class ReplicaView:
    """A DRBD replica. The state names match the output of ``drbdadm status``."""

    node: str
    resource: str
    role: str
    disk: str
    connection: str


@dataclass(frozen=True, slots=True)
class Mechanisms:
    """The mechanisms of a cluster. Mappings are keyed by node name unless noted.

    Attributes
    ----------
    votes : mapping of str to VoteCount
    quorum_device : str
        The address of the arbiter, or "".
    links : tuple of frozenset
        The pairs of nodes that are cut, for each Corosync link.
    unplugged : tuple of frozenset of str
        The unplugged nodes, for each link.
    membership : mapping of str to Countdown
        The token or consensus timeout of the nodes that have lost a peer.
    frozen : frozenset of str
        The nodes whose Corosync is frozen.
    beliefs : mapping of str to mapping of str to str
        The state of a node according to the DC of each other partition that can act on it.
    fencing : tuple of FencingView
    fencing_enabled, has_fence_device : bool
        A watchdog counts as a device.
    quorum_policy : str
        ``no-quorum-policy``, or "" if the cluster is not running.
    maintenance_mode : bool
    moves : mapping of str to str
        The destination of each resource whose move has not been cleared.
    failures : tuple of FatalFailure
    watchdogs : mapping of str to WatchdogView
    disks, mounts, replicas : tuple of DiskView, MountView and ReplicaView
    monitors : mapping of (str, str) to Countdown
        The next recurring monitor, by primitive and node.
    web_servers : mapping of str to str
        The name of the process that listens for HTTP requests.
    """

    votes: Mapping[str, VoteCount] = field(default_factory=dict)
    quorum_device: str = ""
    links: tuple[frozenset[frozenset[str]], ...] = (frozenset(),)
    unplugged: tuple[frozenset[str], ...] = ()
    membership: Mapping[str, Countdown] = field(default_factory=dict)
    frozen: frozenset[str] = frozenset()
    beliefs: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    fencing: tuple[FencingView, ...] = ()
    fencing_enabled: bool = True
    has_fence_device: bool = False
    quorum_policy: str = ""
    maintenance_mode: bool = False
    moves: Mapping[str, str] = field(default_factory=dict)
    failures: tuple[FatalFailure, ...] = ()
    watchdogs: Mapping[str, WatchdogView] = field(default_factory=dict)
    disks: tuple[DiskView, ...] = ()
    mounts: tuple[MountView, ...] = ()
    replicas: tuple[ReplicaView, ...] = ()
    monitors: Mapping[tuple[str, str], Countdown] = field(default_factory=dict)
    web_servers: Mapping[str, str] = field(default_factory=dict)

    @property
    def severed(self) -> frozenset[frozenset[str]]:
        """The pairs of nodes that have no working link."""
        return frozenset.intersection(*self.links)


def collect_mechanisms(world: World, reports: Mapping[str, ClusterStatus]) -> Mechanisms:
    """Read the mechanisms of a world, given each node's status report."""
    sim = Simulation(world)
    link_count = max((count_links(sim, node) for node in world.nodes), default=0)
    networks = world.network.links[:link_count] if link_count else world.network.links
    fencing_enabled = True
    maintenance = False
    quorum_policy = ""
    if reports:  # The cluster options are those of the first node that has a report.
        first_node = next(iter(reports))
        options = read_cluster_options(sim, first_node)
        fencing_enabled = get_flag(options, "stonith-enabled")
        maintenance = get_flag(options, "maintenance-mode")
        quorum_policy = get_cluster_option(sim, first_node, "no-quorum-policy")
    cib = get_current_cib(world)
    return Mechanisms(
        votes=dict(_collect_votes(sim)),
        quorum_device=_find_quorum_device(world),
        links=tuple(_find_cuts(world, network) for network in networks),
        unplugged=tuple(network.unplugged for network in networks),
        membership=dict(_collect_membership_timers(sim)),
        frozen=frozenset(node for node, stack in world.stacks.items() if "corosync" in stack.frozen),
        beliefs=_collect_beliefs(sim, reports),
        fencing=tuple(_collect_fencing(sim, reports)),
        fencing_enabled=fencing_enabled,
        has_fence_device=cib is not None and has_fence_device(cib),
        quorum_policy=quorum_policy,
        maintenance_mode=maintenance,
        moves=read_destinations(cib) if cib else {},
        failures=tuple(_collect_failures(sim, reports)),
        watchdogs=dict(_collect_watchdogs(sim)),
        disks=tuple(_collect_disks(world.storage)),
        mounts=tuple(_collect_mounts(world.storage)),
        replicas=tuple(_collect_replicas(sim)),
        monitors=_collect_monitors(world),
        web_servers=dict(_collect_web_servers(world)),
    )


def _find_quorum_device(world: World) -> str:
    """Return the address of the quorum device that a running Corosync uses, or ""."""
    for stack in world.stacks.values():
        if stack.corosync and stack.corosync.conf.device:
            return stack.corosync.conf.device.host
    return ""


def _find_cuts(world: World, network: Network) -> frozenset[frozenset[str]]:
    """Return the pairs of nodes that are cut on one link. For a node that is off, only an explicit cut counts."""
    off = {node for node in world.nodes if world.machines[node].power == "off"}
    cuts = set()
    for one, other in combinations(world.nodes, 2):
        pair = frozenset((one, other))
        if pair & off:
            is_cut = pair in network.cuts
        else:
            is_cut = not network.is_connected(one, other)
        if is_cut:
            cuts.add(pair)
    return frozenset(cuts)


def _collect_votes(sim: Simulation) -> Iterator[tuple[str, VoteCount]]:
    """Yield each node that runs Corosync, with the votes of its partition."""
    for node in sim.nodes:
        corosync = sim.stacks[node].corosync
        if corosync is None or not corosync.expected:
            continue
        has_majority = 2 * corosync.total > corosync.expected
        rule = ""  # The option that explains why quorum does not follow from a majority.
        if corosync.quorate and corosync.two_node:
            rule = "two_node"
        elif corosync.quorate and not has_majority:
            rule = "auto_tie_breaker"
        elif corosync.is_quorum_withheld:
            rule = "wait_for_all"
        # The policy matters only without quorum, and needs a CIB to be read from.
        policy = ""
        if not corosync.quorate and sim.stacks[node].cib is not None:
            policy = get_cluster_option(sim, node, "no-quorum-policy")
        votes = VoteCount(
            total=corosync.total,
            expected=corosync.expected,
            needed=corosync.expected if rule == "wait_for_all" else corosync.quorum,
            quorate=corosync.quorate,
            device=count_device_votes(corosync) if corosync.has_device_vote else 0,
            rule=rule,
            policy=policy,
        )
        yield node, votes


def _collect_membership_timers(sim: Simulation) -> Iterator[tuple[str, Countdown]]:
    """Yield each node that has lost a peer, with the timeout or the quorum device that it is waiting for.

    Corosync first waits for the token timeout and then for the consensus timeout, before it forms a new ring.
    """
    # The events are read in reverse, so that the first one of each node overwrites the others.
    token_loss_times = {event.node: event.time for event in reversed(sim.list_pending(events.TokenLost))}
    new_ring_times: dict[str, int] = {}
    for formation in reversed(sim.list_pending(events.RingFormationDue)):
        if not formation.data.announced:  # An orderly leave involves no timeout.
            new_ring_times |= dict.fromkeys(formation.data.group, formation.time)

    for node, new_ring_time in new_ring_times.items():
        if "corosync" in sim.stacks[node].frozen:
            continue  # A frozen process runs no timers.
        corosync = sim.stacks[node].corosync
        if corosync is None or all(can_communicate(sim, node, member) for member in corosync.members):
            continue  # The node has not lost a peer.
        token_loss_time = token_loss_times.get(node)
        if token_loss_time is not None and new_ring_time - token_loss_time < corosync.conf.consensus:
            yield node, Countdown("token", left=token_loss_time - sim.time, total=corosync.conf.token)
        else:
            yield node, Countdown("consensus", left=new_ring_time - sim.time, total=corosync.conf.consensus)

    # A ring that has formed may still wait for the quorum device.
    for sync in sim.list_pending(events.SyncCompletionDue):
        for node in sync.data.group:
            yield node, Countdown("device", left=sync.time - sim.time, total=sync.data.wait_ms)


def _collect_beliefs(sim: Simulation, reports: Mapping[str, ClusterStatus]) -> dict[str, dict[str, str]]:
    """Return what each partition believes about the nodes outside it, by observed node and then by observer."""
    relevant = _list_relevant_observers(sim, reports)
    # Map the members of each partition to its observer: its DC, or else its first node. Later entries overwrite.
    observers = {tuple(list_peers(sim, name)): name for name in reversed(relevant)}
    observers |= {tuple(list_peers(sim, name)): name for name in relevant if reports[name].dc == name}

    beliefs: dict[str, dict[str, str]] = {}
    for members, observer in observers.items():
        states = reports[observer].nodes
        for node in sim.nodes:
            is_absent = node not in members or not sim.machines[node].on
            if is_absent and node != observer and node in states:
                beliefs.setdefault(node, {})[observer] = states[node]
    return beliefs


def _list_relevant_observers(sim: Simulation, reports: Mapping[str, ClusterStatus]) -> list[str]:
    """Return the nodes that have quorum, and all nodes of a cluster in which no partition has it."""
    # A partition without quorum cannot act, so its view matters only if no partition of its cluster has quorum.
    cluster_names = {}
    for name in reports:
        corosync = sim.stacks[name].corosync
        if corosync:
            cluster_names[name] = corosync.conf.cluster_name
    quorate_clusters = {cluster_names.get(name) for name, report in reports.items() if report.quorate}
    if not quorate_clusters:
        return list(reports)
    in_inquorate_cluster = {name for name, cluster in cluster_names.items() if cluster not in quorate_clusters}
    return [name for name, report in reports.items() if report.quorate or name in in_inquorate_cluster]


def _collect_fencing(sim: Simulation, reports: Mapping[str, ClusterStatus]) -> Iterator[FencingView]:
    """Yield at most one fencing operation for each target: one in progress, or one that explains its state."""
    states = {node: report.nodes for node, report in reports.items()}
    for operation in list_current_operations(sim, states):
        yield _describe_fencing(sim, operation)


def _describe_fencing(sim: Simulation, operation: FenceOperation) -> FencingView:
    """Return the view of a fencing operation, which starts at the node that used the device or handles the request."""
    origin = operation.delegate if operation.delegate in sim.machines else operation.owner
    if operation.phase is FencePhase.FAILED:
        return FencingView(origin, operation.target, "failed")
    if operation.phase is FencePhase.DONE:
        if operation.delegate == HUMAN:
            method = "manual"
        elif operation.used:  # The devices that have succeeded.
            method = "device"
        else:
            method = "watchdog"
        device = operation.used[-1] if operation.used else ""
        return FencingView(origin, operation.target, "done", method, device, action=operation.action)
    return _describe_pending_fencing(sim, operation, origin)


def _describe_pending_fencing(sim: Simulation, operation: FenceOperation, origin: str) -> FencingView:
    """Describe a fencing operation in progress. For a new request, report the device that will be used."""
    target = operation.target
    is_new = operation.phase is FencePhase.QUERYING
    if is_new:
        _, steps = plan_next_level(sim, operation)
    else:
        steps = operation.steps
    due_times = {event.data.id: event.time for event in sim.list_pending(events.FenceAgentDue)}
    due_times |= {event.data.id: event.time for event in sim.list_pending(events.WatchdogFencingAssumed)}
    left_ms = due_times.get(operation.id, sim.time) - sim.time  # This is 0 if nothing is scheduled yet.

    if not steps:  # There is no device to use, which leaves only the target's watchdog.
        if not can_self_fence(sim, operation.owner, target):
            return FencingView(origin, target, "pending")
        timeout_ms = get_watchdog_timeout(sim, operation.owner)
        countdown = Countdown("assumed", left=left_ms or timeout_ms, total=timeout_ms)
        return FencingView(origin, target, "pending", method="watchdog", countdown=countdown)

    attempt = steps[0][0]  # The first attempt of the first step.
    allows_delay = operation.delay >= 0  # -1 disables all delays.
    if is_new and allows_delay:  # The delay has not begun, so all of it is left.
        device = find_device(sim, attempt.peer, attempt.device)
        if device:
            left_ms = operation.delay + device.delay(target, operation.id)
    delay = None
    # Only the wait before the agent's first run counts as a delay. Very short waits come from a busy device.
    if operation.attempt <= 1 and left_ms >= _MIN_FENCE_DELAY_MS:
        elapsed_ms = sim.time - operation.started_at
        delay = Countdown("delay", left=left_ms, total=elapsed_ms + left_ms)
    return FencingView(
        origin=attempt.peer,
        target=target,
        phase="pending",
        method="device",
        device=attempt.device,
        countdown=delay,
        is_retry=is_retry(sim, operation),
    )


def _collect_failures(sim: Simulation, reports: Mapping[str, ClusterStatus]) -> Iterator[FatalFailure]:
    """Yield the failed operations, other than monitors, of the resources whose fail count is INFINITY."""
    for node, report in reports.items():
        controller = sim.stacks[node].controller
        if not controller:
            continue
        for resource, counts in report.failcounts.items():
            history = controller.history.get(resource)
            if not history or counts.get(node, 0) < INFINITY:
                continue
            for entry in history.children:
                operation = entry.get("operation") or ""
                # Pacemaker keeps the last failure in an entry with an id such as "httpd_last_failure_0".
                if entry.id.endswith("_last_failure_0") and operation != "monitor":
                    yield FatalFailure(node, resource, operation, entry.get("exit-reason") or "")


def _collect_watchdogs(sim: Simulation) -> Iterator[tuple[str, WatchdogView]]:
    """Yield each node whose watchdog is armed or about to reset it."""
    for node in sim.nodes:
        sbd = sim.stacks[node].sbd
        reset = predict_reset(sim, node)
        if reset:
            due, reason = reset
            left = due - sim.time
            timeout = sbd.timeout if sbd else left
            countdown = Countdown("watchdog", left=left, total=max(left, timeout))
            yield node, WatchdogView(timeout, countdown, reason)
        elif sbd is not None and sbd.armed:
            yield node, WatchdogView(sbd.timeout)


def _list_shared_disks(storage: DiskStorage, volume: str) -> tuple[str, ...]:
    """Return the shared disks that hold a volume. Its key names a disk, a partition, or a logical volume."""
    places: Iterable[str] = [volume]
    if volume.startswith("lv:"):  # A logical volume is on all disks of its volume group.
        # The key has the form "lv:GROUP/NAME".
        group_key, _, _ = volume.removeprefix("lv:").rpartition("/")
        group = storage.groups.get(group_key)
        if group:
            places = group.places
    disks = {get_parent_disk(place) for place in places}
    return tuple(disk for disk in SHARED_DISKS if disk in disks)


def _collect_disks(storage: DiskStorage) -> Iterator[DiskView]:
    """Yield the shared disks that hold a volume or a mount."""
    volumes = (*storage.volumes, *(mount.place for mount in storage.attached.values()))
    used_disks = {disk for volume in volumes for disk in _list_shared_disks(storage, volume)}
    for disk in sorted(used_disks):
        groups = [group for group in storage.groups.values() if disk in map(get_parent_disk, group.places)]
        owners = {group.name: group.system_id for group in groups}
        lost = sorted(node for node, path in storage.lost if path == disk)
        yield DiskView(disk, owners, tuple(lost))


def _collect_mounts(storage: DiskStorage) -> Iterator[MountView]:
    """Yield the mounts of shared disks and of DRBD devices."""
    for (node, directory), mount in storage.attached.items():
        disks = _list_shared_disks(storage, volume=mount.place)
        if not disks and not mount.place.startswith("drbd:"):
            continue
        writers = {
            name for (name, _), other in storage.attached.items() if other.place == mount.place and not other.readonly
        }
        # Only a cluster file system, such as GFS2, can have writers on several nodes.
        is_unsafe = len(writers) > 1 and mount.fstype not in CLUSTER_TYPES
        yield MountView(node, directory, mount.fstype, disks, is_unsafe)


def _collect_replicas(sim: Simulation) -> Iterator[ReplicaView]:
    """Yield the DRBD replicas that are up."""
    for node, machine in sim.machines.items():
        if not machine.on:
            continue
        for resource in drbd.list_resources(machine):
            replica = drbd.load(machine, resource)
            if replica.role == drbd.DOWN:
                continue
            if replica.alone:
                connection = "StandAlone"
            elif drbd.list_connected_peers(sim, node, resource):
                connection = "Connected"
            else:
                connection = "Connecting"
            yield ReplicaView(node, resource, replica.role, replica.disk_state, connection)


def _collect_web_servers(world: World) -> Iterator[tuple[str, str]]:
    """Yield each node on which a web server listens, with the name of its process."""
    for node in world.nodes:
        for process in find_listeners(world.machines[node], "", PORT, strict=False):
            yield node, process.name


def _collect_monitors(world: World) -> dict[tuple[str, str], Countdown]:
    """Return the countdown to the next recurring monitor, by primitive and node."""
    monitors: dict[tuple[str, str], Countdown] = {}
    # The agenda has the scheduled events. Dormant ones are periodic events whose runs the simulation skips.
    for event in (*world.agenda, *world.dormant.values()):
        if not isinstance(event.data, events.MonitorDue):
            continue
        executor = world.stacks[event.node].executor
        if executor is None:
            continue
        monitor = executor.recurring.get(event.data.name)
        if monitor is None or monitor.event != event.number:  # The monitor was canceled or rescheduled.
            continue
        left = event.time - world.time
        if left < 0:
            # A dormant event still has the time of its first skipped run, so compute the next run from the period.
            left %= event.period
        primitive, _, _ = monitor.request.resource.partition(":")  # Remove the number of a clone instance.
        key = primitive, event.node
        if key not in monitors or left < monitors[key].left:  # Of several monitors, keep the next one.
            monitors[key] = Countdown("monitor", left, monitor.request.interval)
    return monitors
