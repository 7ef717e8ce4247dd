"""The immutable in-memory state of the cluster daemons on one node.

A daemon's state exists only while its process is alive. Use :func:`update_stack` to change it.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

from hasim.core.cib import Cib, Element
from hasim.core.scheduler.transition import GraphAction, Transition
from hasim.simulator.stack.observation import Observation
from hasim.util.value_class import value_class

if TYPE_CHECKING:
    from hasim.simulator.engine import ScheduledEvent
    from hasim.simulator.engine.event_loop import Handler
    from hasim.simulator.linux.machine import Machine
    from hasim.simulator.linux.network.state import Network
    from hasim.simulator.stack.corosync.conf import CorosyncConf
    from hasim.simulator.stack.fencing.state import FencerState
    from hasim.simulator.stack.sbd.state import SbdDaemon
    from hasim.simulator.stack.world import Simulation


@dataclass(frozen=True, slots=True)
class KnownPeer:
    """A node known to Corosync, with its membership state, join count, and last join time in ms."""

    name: str
    node_id: int
    joined: bool
    join_count: int = 1
    joined_at: int = 0


@dataclass(frozen=True, slots=True)
class CorosyncState:
    """A running Corosync. ``members`` holds machine names, ordered by node ID.

    ``ring`` is (lowest node ID, sequence number). ``expected``, ``highest_expected``, ``total`` and ``quorum`` are vote
    counts. ``waiting`` means that wait_for_all still prevents quorum. ``majority`` holds the node IDs of the last
    membership that had quorum by votes. ``device_connected`` means that the quorum device is connected to its arbiter.
    """

    pid: int
    conf: CorosyncConf
    node_id: int
    key: str = ""
    bind_address: str = ""
    """The local address that Corosync sends from."""
    ring: tuple[int, int] = (0, 0)
    members: tuple[str, ...] = ()
    seen: Mapping[str, KnownPeer] = field(default_factory=dict)
    expected: int = 0
    highest_expected: int = 0
    total: int = 0
    quorum: int = 0
    quorate: bool = False
    waiting: bool = False
    two_node: bool = False
    watchdog: bool = False
    last_man_standing_timer: int = 0
    majority: tuple[int, ...] = ()
    device_connected: bool = False
    has_device_vote: bool = False
    down_links: frozenset[tuple[str, int]] = frozenset()
    """The (node, link number) pairs that are known to be down. Tracked only for nodes with redundant links."""

    @property
    def has_ring(self) -> bool:
        """Whether Corosync has finished starting, which it does by forming its first ring."""
        _, sequence = self.ring
        return sequence != 0

    @property
    def member_ids(self) -> list[int]:
        """The node IDs of the members, in the order of ``members``."""
        return [self.seen[name].node_id for name in self.members]

    @property
    def is_quorum_withheld(self) -> bool:
        """Whether the votes would be enough for quorum, were it not for wait_for_all."""
        return self.waiting and self.total >= self.quorum


@dataclass(frozen=True, slots=True)
class PacemakerdState:
    """The state of a running pacemakerd.

    ``children`` maps roles to process IDs, and ``connected`` is true while Corosync is running. ``columns`` holds the
    scheduler's process ID and its log column widths, which never shrink. ``failed_checks`` counts consecutive failed
    liveness checks by role. ``fatal`` is true if pacemakerd is stopping because a daemon had a fatal error.
    """

    pid: int
    children: Mapping[str, int] = field(default_factory=dict)
    connected: bool = False
    stopping: bool = False
    fail_fast: bool = False
    respawns: Mapping[str, int] = field(default_factory=dict)
    columns: tuple[int, int, int] = (0, 5, 5)
    failed_checks: Mapping[str, int] = field(default_factory=dict)
    fatal: bool = False


@value_class
class OperationRequest:
    """A request for an executor to run an operation.

    ``parameters`` holds the agent's parameters, and ``meta`` holds the ``CRM_meta_...`` attributes. ``interval`` and
    ``timeout`` are in ms. ``key`` is the transition key, and ``target`` is the expected exit status. ``lock_time`` is
    the start (epoch seconds) of the resource's shutdown lock, or empty if there is no lock.
    """

    resource: str
    agent_class: str
    provider: str
    type: str
    operation: str
    interval: int
    timeout: int
    key: str
    target: int
    parameters: Mapping[str, str] = field(default_factory=dict)
    meta: Mapping[str, str] = field(default_factory=dict)
    call: int = 0
    lock_time: str = ""

    @property
    def is_probe(self) -> bool:
        """Whether the operation is a probe, which is a monitor without an interval."""
        return self.operation == "monitor" and self.interval == 0

    @property
    def primitive_id(self) -> str:
        """The resource's ID without the instance number of a unique clone, such as ``app`` for ``app:1``."""
        return self.resource.partition(":")[0]

    @property
    def name(self) -> str:
        """The operation's key, such as ``httpd_monitor_10000``."""
        return f"{self.resource}_{self.operation}_{self.interval}"


@value_class
class InFlightOperation:
    """An operation in progress.

    ``started_at`` is its start time in ms, and ``event`` is the ID of its next event. ``phase``, ``progress`` and
    ``note`` come from the agent's latest `ActionPending`. ``is_volatile`` is copied from the agent's result.
    ``observation`` is the latest one that the agent made. ``inspected`` is the state on which its result is based.
    """

    request: OperationRequest
    started_at: int
    event: int
    phase: str = ""
    repeat: bool = False
    progress: object = None
    note: str = ""
    is_volatile: bool = False
    observation: Observation | None = None
    inspected: tuple[Machine, Network] | None = field(default=None, compare=False, repr=False)


@value_class
class RecurringMonitor:
    """A recurring operation with the result and start time (ms) of its last run. ``event`` identifies the next run."""

    request: OperationRequest
    event: int = 0
    rc: int = -1
    status: int = 0
    reason: str = ""
    last_run_at: int = -1


@value_class
class ExecutorState:
    """The state of the local executor.

    ``in_flight`` maps each resource to its operation in progress, and ``queue`` holds the waiting operations.
    ``devices`` are the fence devices that were started on this node.
    """

    pid: int
    next_call: int = 2
    in_flight: Mapping[str, InFlightOperation] = field(default_factory=dict)
    queue: tuple[OperationRequest, ...] = ()
    recurring: Mapping[str, RecurringMonitor] = field(default_factory=dict)
    devices: frozenset[str] = frozenset()
    alerts: int = 0
    """The number of alerts that the executor has run."""


@dataclass(frozen=True, slots=True)
class RemotedState:
    """The state of a running pacemaker-remoted.

    ``port`` is its listening port, and ``client`` is the connected cluster node. ``leaving`` is true while it is
    shutting down and waiting for the cluster to stop the node's resources.
    """

    pid: int
    port: int
    client: str = ""
    leaving: bool = False


@dataclass(frozen=True, slots=True)
class RemoteConnection:
    """A controller's connection to a Pacemaker Remote node.

    ``broken`` means that the remote end has closed the connection. ``awaited`` means that a takeover by another
    controller is pending, and ``taken`` means that the takeover is complete.
    """

    broken: bool = False
    awaited: bool = False
    taken: bool = False


@dataclass(frozen=True, slots=True)
class TransientAttribute:
    """A transient attribute in the attribute daemon: its dampening in ms and its values by node."""

    delay: int = 0
    values: Mapping[str, str] = field(default_factory=dict)
    timer: int = 0


@value_class
class AttrdState:
    """The state of a node's attribute daemon. ``writer`` is true if it was elected to write values to the CIB."""

    pid: int
    writer: bool = False
    attributes: Mapping[str, TransientAttribute] = field(default_factory=dict)


@value_class
class ActiveTransition:
    """A transition that the DC is executing. ``aborted`` is the abort reason, or "" if it was not aborted.

    ``followers`` maps each action to the indexes of the synapses that depend on it. ``open`` holds the indexes of the
    synapses to check next, and ``pending`` holds the actions in progress. ``last`` means that the DC shuts down after
    the transition. ``next_check_at`` is the time in ms of the next scheduled check.
    """

    number: int
    graph: Transition
    source: str
    followers: Mapping[int, tuple[int, ...]] = field(default_factory=dict)
    open: frozenset[int] = frozenset()
    fired: frozenset[int] = frozenset()
    pending: frozenset[int] = frozenset()
    confirmed: frozenset[int] = frozenset()
    failed: frozenset[int] = frozenset()
    aborted: str = ""
    last: bool = False
    next_check_at: int | None = None

    def in_flight(self) -> list[GraphAction]:
        """Return the actions that were started and are not confirmed yet."""
        return [self.graph.actions[number] for number in sorted(self.pending)]


def create_active_transition(number: int, graph: Transition, source: str) -> ActiveTransition:
    """Return the initial execution state of a transition. `source` is the path of its scheduler input file."""
    followers: dict[int, list[int]] = {}
    for index, synapse in enumerate(graph.synapses):
        for input_id in synapse.inputs:
            followers.setdefault(input_id, []).append(index)
    follower_tuples = {action_id: tuple(indexes) for action_id, indexes in followers.items()}
    return ActiveTransition(
        number, graph, source, followers=follower_tuples, open=frozenset(range(len(graph.synapses)))
    )


@value_class
class ControllerState:
    """A running controller. ``state`` is its state in Pacemaker's state machine, and ``dc`` is its DC or "".

    ``history`` maps each resource to the lrm_resource element with its operation results on this node.
    ``expected_members`` holds every past DC and, on the DC, all nodes that have joined. ``lost`` holds the nodes seen
    leaving the membership. ``connections`` maps Pacemaker Remote node names to their connections. ``had_quorum`` means
    that the node has been in a quorate partition. ``waiting_for`` is the role of a frozen daemon that blocks the
    controller, and ``request_timer`` is the event ID of that request's timeout (0 once it has expired).

    The fields from ``run`` onward are used only on the DC. ``transitions`` counts the transitions, and
    ``scheduler_timer`` is the ID of the pending scheduler event. ``banned`` holds each (resource, node) that has
    reached the migration threshold. ``fencing`` maps fencing operations to the transition and action that wait for
    them, and ``fence_failures`` counts failures by target. ``nodes_to_clean``, which every controller maintains, holds
    the nodes fenced while there was no DC.
    """

    pid: int
    started: int
    uuid: str
    state: str = "S_STARTING"
    dc: str = ""
    joined: bool = False
    timer: int = 0
    stopping: bool = False
    history: Mapping[str, Element] = field(default_factory=dict)
    updates: int = 10
    expected_members: frozenset[str] = frozenset()
    lost: frozenset[str] = frozenset()
    connections: Mapping[str, RemoteConnection] = field(default_factory=dict)
    escalated: bool = False
    """Whether the controller is exiting without the DC's permission, which the DC treats as a failure."""
    action_limit: int = 0
    """The node-action-limit that the controller has announced. A value below 1 selects the default."""
    stop_parameters: Mapping[tuple[str, str], Mapping[str, str]] = field(default_factory=dict)
    """The parameters of the last successful start, reload, or monitor, by node and resource."""
    had_quorum: bool = False
    waiting_for: str = ""
    request_timer: int = 0

    run: ActiveTransition | None = None
    transitions: int = 0
    scheduler_timer: int = 0
    recheck: int = 0
    banned: frozenset[tuple[str, str]] = frozenset()
    fencing: Mapping[str, tuple[int, int]] = field(default_factory=dict)
    fence_failures: Mapping[str, int] = field(default_factory=dict)
    nodes_to_clean: frozenset[str] = frozenset()


@value_class
class NodeDaemonStates:
    """The state of all cluster daemons on one node.

    ``disk`` is the saved configuration, which survives a reboot. A Pacemaker Remote node has only ``remoted`` and
    ``executor``.
    """

    corosync: CorosyncState | None = None
    launcher: PacemakerdState | None = None
    cib: Cib | None = None
    executor: ExecutorState | None = None
    attributes: AttrdState | None = None
    controller: ControllerState | None = None
    fencer: FencerState | None = None
    remoted: RemotedState | None = None
    sbd: SbdDaemon | None = None
    disk: Cib | None = None
    ring_sequence: int = 0
    replies: int = 0
    frozen: frozenset[str] = frozenset()
    """The roles of the daemons that were stopped by SIGSTOP."""
    backlog: tuple[tuple[Handler[Any], ScheduledEvent[Any]], ...] = ()
    """The events that wait for a frozen daemon, with their handlers; see `stack.daemons.backlog`."""


def list_internal_resources(stack: NodeDaemonStates) -> frozenset[str]:
    """Return the resources that have no process: started fence devices and Pacemaker Remote connections."""
    devices = stack.executor.devices if stack.executor is not None else frozenset()
    if stack.controller is None or not stack.controller.connections:
        return devices
    return devices | {name for name, connection in stack.controller.connections.items() if not connection.taken}


def update_stack(sim: Simulation, node: str, **changes: Any) -> None:
    """Replace fields of a node's daemon state."""
    sim.stacks[node] = replace(sim.stacks[node], **changes)


def set_cib(sim: Simulation, nodes: Iterable[str], cib: Cib) -> None:
    """Replace the copies of the CIB on some nodes."""
    for node in nodes:
        sim.stacks[node] = replace(sim.stacks[node], cib=cib)


def set_executor(sim: Simulation, node: str, executor: ExecutorState) -> None:
    """Replace the state of a node's executor."""
    sim.stacks[node] = replace(sim.stacks[node], executor=executor)


def get_corosync(sim: Simulation, node: str) -> CorosyncState:
    """Return a node's Corosync state. Corosync must be running."""
    corosync = sim.stacks[node].corosync
    assert corosync is not None, f"no corosync on {node}"
    return corosync


def get_controller(sim: Simulation, node: str) -> ControllerState:
    """Return a node's controller state. The controller must be running."""
    controller = sim.stacks[node].controller
    assert controller is not None, f"no controller on {node}"
    return controller


def set_controller(sim: Simulation, node: str, **changes: Any) -> None:
    """Replace fields of a node's controller, if it has one."""
    stack = sim.stacks[node]
    if stack.controller is not None:
        sim.stacks[node] = replace(stack, controller=replace(stack.controller, **changes))


def set_corosync(sim: Simulation, node: str, **changes: Any) -> None:
    """Replace fields of a node's Corosync state if Corosync is running."""
    old = sim.stacks[node].corosync
    if old is not None:
        update_stack(sim, node, corosync=replace(old, **changes))


def list_peers(sim: Simulation, node: str) -> list[str]:
    """Return the members of the node's partition, including itself, or [] if Corosync is not running there.

    If the node's Corosync is frozen, only the node itself is returned.
    """
    stack = sim.stacks[node]
    if stack.corosync is None:
        return []
    return [node] if "corosync" in stack.frozen else list(stack.corosync.members)
