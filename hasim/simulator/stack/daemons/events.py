"""The types of the events that the cluster daemons exchange through the event queue; see `linux.events`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, NamedTuple

from hasim.simulator.linux.events import ProcessTimer

if TYPE_CHECKING:
    from hasim.core.scheduler.transition import GraphAction, PrimitiveReference
    from hasim.simulator.stack.daemons.daemon_state import ControllerState, OperationRequest
    from hasim.simulator.stack.daemons.executor import OperationResult
    from hasim.simulator.stack.fencing.state import FenceOperation
    from hasim.simulator.stack.status.http_client import ClientResponse


class ResetTimer(NamedTuple):
    """Base class of machine reset events. An event is ignored if ``booted`` is no longer the machine's boot time."""

    booted: int


class OperationTimer(NamedTuple):
    """Base class of the events for the steps of a resource operation."""

    resource: str


class FenceTimer(NamedTuple):
    """Base class of the events for the steps of a fencing operation."""

    id: str


class RemoteEvent(NamedTuple):
    """Base class of messages from a Pacemaker Remote node."""

    remote: str


# Corosync


class CorosyncReady(ProcessTimer):
    """Corosync has finished starting."""


class CorosyncExitDue(ProcessTimer):
    """Corosync finishes an orderly shutdown."""


class CorosyncExited(NamedTuple):
    """Corosync has exited."""

    orderly: bool


class TokenWarning(NamedTuple):
    """The token is ``waited`` ms late."""

    pid: int
    waited: int


class TokenLost(ProcessTimer):
    """The token has timed out."""


class RingFormationDue(NamedTuple):
    """The nodes in ``group`` form a ring. ``announced`` names the node that left in an orderly way, if any."""

    group: tuple[str, ...]
    announced: str


class SyncCompletionDue(NamedTuple):
    """The new ring of ``group`` stops waiting for its quorum device. ``announced`` is as in `RingFormationDue`."""

    group: tuple[str, ...]
    announced: str
    wait_ms: int


class MembershipChanged(NamedTuple):
    """The membership or the votes have changed on a node."""

    joined: tuple[str, ...]
    left: tuple[str, ...]
    quorum_changed: bool


class LastManStandingDue(NamedTuple):
    """``last_man_standing_window`` has passed."""


class QnetdStatusDue(NamedTuple):
    """The quorum device detects a change in the reachability of qnetd."""

    pid: int
    is_up: bool


class QnetdClientExpired(NamedTuple):
    """qnetd drops a node that has stopped sending heartbeats. It has no handler, but new rings wait for it."""


class WatchdogExpired(ResetTimer):
    """A watchdog that was left open resets the machine."""


# Frozen daemons


class BacklogDue(NamedTuple):
    """The events that were deferred for a frozen daemon are retried."""


class LivenessCheckDue(NamedTuple):
    """pacemakerd runs liveness check number ``turn``. ``is_overdue`` means that the check has timed out."""

    pid: int
    turn: int
    is_overdue: bool


class OperationSubmitted(NamedTuple):
    """The controller ``pid`` has sent an operation to a frozen executor; ``known`` is false for a new resource."""

    pid: int
    request: OperationRequest
    known: bool


class RequestTimeout(NamedTuple):
    """A controller's request has timed out. ``request`` is None if it was sent to the attribute daemon."""

    request: OperationRequest | None


# pacemakerd and its children


class PacemakerdReady(ProcessTimer):
    """pacemakerd connects to Corosync and starts its children."""


class PacemakerdStopDue(ProcessTimer):
    """pacemakerd stops its next child."""


class RespawnDue(NamedTuple):
    """pacemakerd restarts the child with this role."""

    pid: int
    role: str


class FailFastResetDue(ResetTimer):
    """``PCMK_fail_fast`` resets the machine."""


class AttrdStarted(NamedTuple):
    """The attribute daemon was launched."""


class AttrdExited(NamedTuple):
    """The attribute daemon has exited."""


class BasedExited(NamedTuple):
    """The CIB manager has exited."""


class ExecdExited(NamedTuple):
    """The executor has exited."""


class SchedulerdExited(NamedTuple):
    """The scheduler has exited."""


class ControllerStarted(ProcessTimer):
    """The controller was launched."""


class ControllerExited(NamedTuple):
    """The controller has exited while in the given state."""

    controller: ControllerState


# Controller and DC election


class ControllerReady(ProcessTimer):
    """The controller has connected to the other daemons."""


class ControllerAppeared(NamedTuple):
    """The controller has become visible to its peers."""


class ControllerShutdownRequested(NamedTuple):
    """pacemakerd asks the controller to shut down."""


class ShutdownEscalationDue(ProcessTimer):
    """``shutdown-escalation`` has passed."""


class ControllerExitDue(ProcessTimer):
    """The controller finishes an orderly shutdown."""


class DcDeadtimeExpired(ProcessTimer):
    """``dc-deadtime`` has passed without a DC."""


class ElectionCountDue(NamedTuple):
    """The votes of a DC election are counted."""


class JoinRoundEndDue(NamedTuple):
    """A join round ends; ``takeover`` is true for the first round of a new DC."""

    takeover: bool


# CIB and node attributes


class ConfigurationChanged(NamedTuple):
    """The configuration has changed. ``properties`` is true if the change includes cluster properties."""

    properties: bool


class StatusChanged(NamedTuple):
    """A tool has changed the status section."""


class StatusReplaced(NamedTuple):
    """A tool erased or overwrote the status section along with the configuration."""


class AttributeUpdateDelivered(NamedTuple):
    """An update that was delayed by token loss reaches the attribute daemons."""

    pid: int
    host: str
    name: str
    text: str | None
    delay: int | None
    set_delay: bool
    cause: str


class DampeningExpired(NamedTuple):
    """The dampening delay of an attribute has passed."""

    name: str


class AttributeWritten(NamedTuple):
    """An attribute was written to the CIB; ``changes`` has the new values by node."""

    name: str
    changes: Mapping[str, str | None]


class AlertDue(NamedTuple):
    """The executor runs an alert agent."""

    alert: str
    path: str
    variables: Mapping[str, str]


# Requests from tools


class HistoryDeletionRequested(NamedTuple):
    """The node ``asker`` requests the cleanup of a resource."""

    resource: str
    asker: str


class ReprobeRequested(NamedTuple):
    """The node ``asker`` requests the deletion of all resource histories."""

    asker: str


class ResourceFailureRequested(NamedTuple):
    """The node ``asker`` requests that a resource be marked as failed."""

    reference: PrimitiveReference
    asker: str


class ControllerReplied(NamedTuple):
    """A controller's reply reaches the requesting node."""


# Transitions


class SchedulerRunDue(NamedTuple):
    """The DC runs the scheduler."""


class RecheckDue(NamedTuple):
    """The cluster recheck timer expires."""


class GraphExecutionDue(NamedTuple):
    """The DC starts all actions whose inputs are confirmed."""


class ActionDispatched(NamedTuple):
    """An action of a transition reaches the node that executes it."""

    transition: int
    action: GraphAction


# Resource operations


class AgentStepDue(OperationTimer):
    """The agent continues its action."""


class OperationTimeout(OperationTimer):
    """The agent has exceeded its timeout."""


class AgentExited(NamedTuple):
    """The agent has exited."""

    resource: str
    rc: int
    reason: str
    status: int


class MonitorDue(NamedTuple):
    """The recurring operation with this key is due."""

    name: str


class OperationCompleted(NamedTuple):
    """The executor reports a result."""

    result: OperationResult


class ResultDelivered(NamedTuple):
    """A result that was delayed by token loss arrives. ``controller`` is the PID of the sender."""

    result: OperationResult
    host: str
    controller: int


class OperationResultRecorded(NamedTuple):
    """A result was written to the CIB. ``host``, if set, is the node whose controller wrote it."""

    result: OperationResult
    host: str = ""


# Fencing


class FenceActionDispatched(NamedTuple):
    """A transition requests fencing."""

    transition: int
    action: GraphAction


class GuestsFenced(NamedTuple):
    """Guest nodes are considered fenced because their launcher or host is down."""

    nodes: tuple[str, ...]


class FenceQueryCompleted(FenceTimer):
    """All fencers have reported their devices."""


class FenceAgentDue(NamedTuple):
    """The fence agent is run."""

    id: str
    attempt: int


class FencePowerCut(NamedTuple):
    """The device powers off the target. The reboot takes another ``rest`` ms."""

    id: str
    device: str
    peer: str
    rest: int


class FenceAgentExited(NamedTuple):
    """A fence agent has completed ``action`` or failed with ``reason``. ``cut`` is true if power was already cut."""

    id: str
    device: str
    peer: str
    reason: str
    action: str
    cut: bool = False
    may_retry: bool = True


class WatchdogFencingAssumed(FenceTimer):
    """``stonith-watchdog-timeout`` has passed."""


class FencingEnded(NamedTuple):
    """The result of a fencing operation reaches the controllers."""

    operation: FenceOperation


class FatalExitDue(NamedTuple):
    """Pacemaker exits and stays down."""


class SelfFenceDue(ResetTimer):
    """A node that learned of its own fencing resets itself."""


class StonithTimeoutTooLow(NamedTuple):
    """The external/sbd agent increases ``stonith-timeout`` because it is too low."""

    seconds: int


# SBD


class SbdStartDue(ProcessTimer):
    """sbd looks for its disks."""


class SbdSlotAllocationDue(ProcessTimer):
    """sbd allocates its message slots."""


class SbdPollDue(ProcessTimer):
    """sbd polls its disks and watchers."""


class SbdWatchdogExpired(NamedTuple):
    """The watchdog resets the machine because sbd stopped feeding it.

    If ``watchers`` is true, the disk watchers of a killed sbd reset it instead, even if sbd has restarted by then.
    """

    booted: int
    why: str
    watchers: bool = False


class SbdDiskWritten(NamedTuple):
    """A shared disk was written to."""


# Pacemaker Remote


class RemoteConnectionClosed(RemoteEvent):
    """The remote node has closed the connection."""


class RemoteShutdownRequested(RemoteEvent):
    """The remote node asks to be shut down."""


class RemotedExitDue(ProcessTimer):
    """pacemaker-remoted finishes an orderly shutdown."""


# HTTP client


class ClientRequestDue(NamedTuple):
    """The simulated client sends a request; ``last`` is the previous response."""

    last: ClientResponse | None
