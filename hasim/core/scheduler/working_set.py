"""The working set of one scheduler run, which holds the options, nodes, resources, constraints, and history.

Corresponds to `pcmk_scheduler_t` in Pacemaker.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum

from hasim.core.cib.document import Cib
from hasim.core.cib.element import Element
from hasim.core.cib.rule import RuleContext
from hasim.core.cib.score import INFINITY
from hasim.core.cib.status import HistoryEntry
from hasim.core.cib.value_parsing import natural_key
from hasim.core.constraints import Colocation, Location, OrderingConstraint, Ticket, TicketConstraint
from hasim.core.node import Node
from hasim.core.resource import Primitive, Resource, list_leaves
from hasim.core.roles import OnFail
from hasim.core.scheduler.diagnostics import Diagnostic
from hasim.core.scheduler.reason import ActionReason
from hasim.core.scheduler.version_policy import PACEMAKER_3_0, VersionPolicy
from hasim.core.scores import CauseDetail, CauseKind, ScoreCause, ScoreRecord


class RequestedActionKind(StrEnum):
    """The kinds of actions that unpacking can request (see `RequestedAction`)."""

    FENCE = "fence"
    """Fence `node`, which is already marked as unclean or has a failed launcher."""
    RECURRING = "recurring"
    """The history shows that the recurring operation `task` with `interval` is active."""
    STOP = "stop"
    """A stop is required because of a failure."""
    STOPS_OPTIONAL = "stops-optional"
    """Make earlier stop requests for the resource on `node` optional, because it is not active there."""
    DEMOTE = "demote"
    CLEAR_FAILCOUNT = "clear_failcount"
    LRM_DELETE = "lrm_delete"
    """Delete the resource's history on `node`, because a shutdown lock has ended."""


@dataclass(slots=True, eq=False)
class RequestedAction:
    """A request, made during unpacking, for an action that a later phase creates in the same order as Pacemaker."""

    kind: RequestedActionKind
    resource: Primitive | None = None
    node: Node | None = None
    task: str = ""
    interval: int = 0
    """The interval in milliseconds."""
    reason: ActionReason | None = None
    key: str = ""
    """The operation key, for recurring operations only."""
    priority_delay: bool = False
    """Whether priority-fencing-delay applies to this fencing request."""


@dataclass(frozen=True, slots=True)
class ClusterOptions:
    """The cluster options that the scheduler uses. `values` holds every configured option as a string."""

    values: Mapping[str, str]
    symmetric: bool = True
    fencing_enabled: bool = True
    have_watchdog: bool = False
    startup_fencing: bool = True
    no_quorum_policy: str = "stop"
    """One of stop, freeze, ignore, demote, or fence."""
    maintenance_mode: bool = False
    stop_all_resources: bool = False
    stop_removed_resources: bool = True
    placement_strategy: str = "default"
    """One of default, utilization, balanced, or minimal."""
    shutdown_lock: bool = False
    shutdown_lock_limit: int = 0
    """The maximum duration of a shutdown lock in seconds, or 0 for no limit."""
    node_pending_timeout: int = 0
    """The time in seconds that a node may remain pending, or 0 for no limit."""
    health_strategy: str = "none"
    health_base: int = 0
    health_green: int = 0
    health_yellow: int = 0
    health_red: int = -INFINITY
    start_failure_is_fatal: bool = True
    enable_startup_probes: bool = True
    concurrent_fencing: bool = True
    fencing_action: str = "reboot"
    fence_remote_without_quorum: bool = False


@dataclass(slots=True)
class ResourceHistory:
    """The operation history of one resource on one node (an ``lrm_resource`` element)."""

    node: Node
    element: Element
    operations: Sequence[HistoryEntry]
    """The history entries in document order."""
    sorted_operations: Sequence[HistoryEntry]
    """The history entries in chronological order."""
    resource: Primitive | None = None
    """The resource that the history belongs to."""
    start_index: int = -1
    """The index in `sorted_operations` of the operation that started the resource, or -1."""
    stop_index: int = -1
    """The index in `sorted_operations` of the last successful stop, or -1."""


@dataclass(frozen=True, slots=True, eq=False)
class FailedOperation:
    """A failed operation, to be shown to the user."""

    node: Node
    operation: HistoryEntry
    resource: Primitive
    on_fail: OnFail = OnFail.IGNORE
    element: Element | None = None
    """The original history entry from the status section."""


@dataclass(slots=True, eq=False)
class WorkingSet:
    """The state of one scheduler run, which is unpacked from the CIB and then modified in place."""

    cib: Cib = field(repr=False)
    now: int
    """The Unix time at which rules and timeouts are evaluated."""
    options: ClusterOptions
    rules: RuleContext
    """The base context for rule evaluation, without node, resource, or operation data."""
    policy: VersionPolicy = PACEMAKER_3_0
    """The release-specific options for interpreting the CIB."""
    explain: bool = False
    """Whether to record the causes of each score."""
    keeps_scores: bool = True
    """Whether to fill `records`."""
    quorate: bool = False
    dc_uuid: str = ""

    nodes: list[Node] = field(default_factory=list)
    """All nodes, in natural name order."""
    resources: list[Resource] = field(default_factory=list)
    """The top-level resources by descending priority, with orphans last."""
    by_id: dict[str, Resource] = field(default_factory=dict)
    by_history_name: dict[str, Resource] = field(default_factory=dict)
    """The first resource registered under each history name."""
    templates: dict[str, list[str]] = field(default_factory=dict)
    """Maps each template ID to the IDs of the resources that use it."""
    tags: dict[str, list[str]] = field(default_factory=dict)
    tickets: dict[str, Ticket] = field(default_factory=dict)
    has_fence_device: bool = False
    """Whether a fence device or a watchdog is available."""
    unfencing_used: bool = False
    has_remote_nodes: bool = False
    """Whether the cluster has any remote or guest nodes."""

    node_states: list[Element] = field(default_factory=list)
    """The ``node_state`` elements, in document order."""
    histories: list[ResourceHistory] = field(default_factory=list)
    """The resource histories, in the order in which they were unpacked."""
    failures: list[FailedOperation] = field(default_factory=list)
    diagnostics: list[Diagnostic] = field(default_factory=list)
    """The diagnostics to log, in the order in which they were found."""
    requested_actions: list[RequestedAction] = field(default_factory=list)
    containers_to_stop: list[Primitive] = field(default_factory=list)
    """Containers with a failed connection, which are stopped on their current node after all histories are read."""
    clearing: set[tuple[Resource, Node]] = field(default_factory=set)
    """The (resource, node) pairs whose fail count is about to be cleared."""

    locations: list[Location] = field(default_factory=list)
    colocations: list[Colocation] = field(default_factory=list)
    """All colocations in creation order, starting with the explicitly configured ones."""
    ticket_constraints: list[TicketConstraint] = field(default_factory=list)
    orderings: list[OrderingConstraint] = field(default_factory=list)
    constraint_log: list[OrderingConstraint | Colocation | RequestedAction] = field(default_factory=list)
    """Orderings, colocations and requested actions from the constraints section, in the order of their evaluation."""

    records: list[ScoreRecord] = field(default_factory=list)
    """Score lines in the order in which ``crm_simulate -s`` prints them."""
    _nodes_by_name: dict[str, Node] = field(default_factory=dict)

    def cause(
        self,
        kind: CauseKind,
        score: int,
        id: str = "",
        resource: str = "",
        rule: str = "",
        detail: CauseDetail | None = None,
    ) -> ScoreCause | None:
        """Create a score cause, or return None if `explain` is false."""
        return ScoreCause(kind, score, id, resource, rule, detail) if self.explain else None

    def node(self, name: str) -> Node | None:
        """Return the node with the given ID or name, ignoring case."""
        return self._nodes_by_name.get(name.lower())

    def sort_nodes(self) -> None:
        """Sort the nodes in natural name order and update their positions."""
        self.nodes.sort(key=lambda node: natural_key(node.name))
        for position, node in enumerate(self.nodes):
            node.position = position

    def add_node(self, node: Node) -> None:
        """Add a node. The caller must call `sort_nodes` after the last one."""
        self.nodes.append(node)
        self.has_remote_nodes = self.has_remote_nodes or node.is_remote
        self._nodes_by_name.setdefault(node.name.lower(), node)
        self._nodes_by_name.setdefault(node.id.lower(), node)

    def resource(self, name: str) -> Resource | None:
        """Return the resource whose id or history name is `name`."""
        return self.by_id.get(name) or self.by_history_name.get(name)

    def leaves(self) -> Iterator[Primitive]:
        """Iterate over all primitives, in list order."""
        return iter(list_leaves(self.resources))

    @property
    def recheck_by(self) -> int | None:
        """The next Unix time at which the decision can change without a change to the CIB, or None.

        Such changes come from dates in rules, expiring failures and shutdown locks, and node-pending-timeout.
        """
        return min((moment for moment in self.rules.boundaries if moment > self.now), default=None)

    @property
    def frozen_without_quorum(self) -> bool:
        """Whether new starts are blocked because there is no quorum and no-quorum-policy is ``freeze``."""
        return not self.quorate and self.options.no_quorum_policy == "freeze"
