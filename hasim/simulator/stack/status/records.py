"""The types of the records in a cluster's history, as returned by :meth:`hasim.Session.records`."""

from collections.abc import Iterable
from dataclasses import dataclass

from hasim.core.cib import Cib
from hasim.core.scheduler.summary import ResourceRow
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.daemons.daemon_state import CorosyncState
from hasim.simulator.stack.observation import Observation


@dataclass(frozen=True, slots=True)
class FaultRecord(EventRecord):
    """A fault was injected or repaired; ``fault`` is its kind as in the session file, or "crash" for SysRq."""

    kind = "fault"
    fault: str
    where: str | None = None
    disk: str | None = None


@dataclass(frozen=True, slots=True)
class CrashRecord(EventRecord):
    """A primitive crashed because it is in a crash loop."""

    kind = "crashed"
    resource: str


@dataclass(frozen=True, slots=True)
class KillRecord(EventRecord):
    """A daemon was killed, or exited on its own if ``died`` is set. ``pid`` is set only for a web server."""

    kind = "killed"
    process: str
    pid: int | None = None
    died: bool = False

    @property
    def is_cluster_daemon(self) -> bool:
        """Whether the process belongs to the cluster software."""
        return self.pid is None


@dataclass(frozen=True, slots=True)
class TakedownRecord(EventRecord):
    """A typed ``command`` took a primitive down without the cluster's knowledge, with a ``signal`` if it sent one.

    It is omitted if a `KillRecord` of the same command already names the process.
    """

    kind = "takedown"
    resource: str
    command: str
    signal: int | None = None


@dataclass(frozen=True, slots=True)
class PanicRecord(EventRecord):
    """A node reset itself because ``process`` died, an SBD ``message`` arrived, or the node was fenced."""

    kind = "panic"
    process: str | None = None
    message: str | None = None
    sender: str | None = None
    disk: str | None = None


@dataclass(frozen=True, slots=True)
class WatchdogRecord(EventRecord):
    """The watchdog reset a node; ``why`` is set if sbd stopped feeding it."""

    kind = "watchdog"
    why: str | None = None


@dataclass(frozen=True, slots=True)
class FatalErrorRecord(EventRecord):
    """Pacemaker exited without restarting, because the node is incompatible with the configuration."""

    kind = "fatal"
    reason: str


@dataclass(frozen=True, slots=True)
class MembershipRecord(EventRecord):
    """Corosync formed a new ring on a node."""

    kind = "membership"
    members: list[str]
    joined: list[str]
    left: list[str]


@dataclass(frozen=True, slots=True)
class QuorumRecord(EventRecord):
    """The partition of a DC gained or lost quorum."""

    kind = "quorum"
    quorate: bool


@dataclass(frozen=True, slots=True)
class DcElectionRecord(EventRecord):
    """A DC was elected."""

    kind = "dc"
    dc: str


@dataclass(frozen=True, slots=True)
class JoinRecord(EventRecord):
    """A node joined the partition whose DC is ``dc``."""

    kind = "join"
    dc: str


@dataclass(frozen=True, slots=True)
class NodeLossRecord(EventRecord):
    """The DC detected that a node left the cluster."""

    kind = "node-lost"
    orderly: bool
    dc: str


@dataclass(frozen=True, slots=True)
class TransitionRecord(EventRecord):
    """The DC calculated a transition from ``cib``; ``actions`` are the runnable rows of its summary.

    ``ring`` is the state of the DC's Corosync, which has the votes that the CIB lacks.
    """

    kind = "transition"
    number: int
    actions: tuple[ResourceRow, ...]
    cib: Cib
    ring: CorosyncState | None = None


def format_actions(rows: Iterable[ResourceRow]) -> str:
    """Return the actions of a transition on one line, such as "Move web ( node1 -> node2 )"."""
    parts = []
    for row in rows:
        where = row.origin if row.verb == "Stop" else row.destination or row.origin
        if row.origin and row.destination and row.origin != row.destination:
            where = f"{row.origin} -> {row.destination}"
        reason = f" due to {row.reason}" if row.reason else ""
        parts.append(f"{row.verb} {row.resource} ( {where} ){reason}")
    return "; ".join(parts)


@dataclass(frozen=True, slots=True)
class TransitionEndRecord(EventRecord):
    """A transition ended. The sets contain action IDs."""

    kind = "transition-end"
    number: int
    end: str
    confirmed: frozenset[int]
    failed_actions: frozenset[int]


@dataclass(frozen=True, slots=True)
class OperationStartRecord(EventRecord):
    """An operation that changes the state of a resource was started."""

    kind = "operation-begin"
    resource: str
    operation: str


@dataclass(frozen=True, slots=True)
class OperationResultRecord(EventRecord):
    """Base class for operation results. ``interval`` is in ms, and ``result`` describes the outcome."""

    resource: str
    operation: str
    interval: int
    rc: int
    status: int
    reason: str
    failed: bool
    result: str
    observation: Observation | None = None


class OperationRecord(OperationResultRecord):
    """A non-recurring operation completed, or a recurring operation reported success."""

    kind = "operation"


class MonitorFailureRecord(OperationResultRecord):
    """A recurring operation failed."""

    kind = "monitor-failed"


@dataclass(frozen=True, slots=True)
class FailCountRecord(EventRecord):
    """A resource's total fail count on a node changed. ``forgotten`` means it was cleared when the node left."""

    kind = "fail-count"
    resource: str
    value: int
    cause: str
    forgotten: bool = False


@dataclass(frozen=True, slots=True)
class BanRecord(EventRecord):
    """A resource reached its migration threshold on a node."""

    kind = "ban"
    resource: str
    fail_count: int


@dataclass(frozen=True, slots=True)
class CleanupRecord(EventRecord):
    """The history of a resource on a node was deleted."""

    kind = "cleanup"
    resource: str


@dataclass(frozen=True, slots=True)
class AttributeRecord(EventRecord):
    """A transient node attribute was set, or deleted if ``value`` is None."""

    kind = "attribute"
    name: str
    value: str | None


@dataclass(frozen=True, slots=True)
class FenceRequestRecord(EventRecord):
    """The node ``asker`` requested fencing. ``delays`` lists each option that postpones it, with its share in ms.

    ``can_succeed`` is False if no fence device would have answered at that time.
    """

    kind = "fencing"
    target: str
    action: str
    client: str
    asker: str
    delays: tuple[tuple[str, int], ...] = ()
    can_succeed: bool = True


@dataclass(frozen=True, slots=True)
class FenceAttemptFailureRecord(EventRecord):
    """An attempt by the node ``peer`` to use a fence device failed."""

    kind = "fence-failed"
    target: str
    device: str
    peer: str
    action: str
    reason: str


@dataclass(frozen=True, slots=True)
class FenceResultRecord(EventRecord):
    """Base class of the final results of fencing; ``delegate`` is the node that executed it."""

    target: str
    action: str
    delegate: str
    devices: list[str]
    client: str
    reason: str


class FenceSuccessRecord(FenceResultRecord):
    """A node was fenced."""

    kind = "fenced"


class FenceFailureRecord(FenceResultRecord):
    """A node could not be fenced."""

    kind = "fencing-failed"


@dataclass(frozen=True, slots=True)
class FencedAliveRecord(EventRecord):
    """A running node was notified that it has been fenced."""

    kind = "fenced-alive"
    target: str


@dataclass(frozen=True, slots=True)
class ClientRecord(EventRecord):
    """The response received by the simulated HTTP client changed."""

    kind = "client"
    address: str
    seen: str
    servers: list[str]


@dataclass(frozen=True, slots=True)
class DoubleMountRecord(EventRecord):
    """Two nodes write to the same device without a cluster file system."""

    kind = "double-mount"
    device: str
    nodes: list[str]
