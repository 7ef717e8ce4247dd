"""The working set of one decision: options, nodes, resources, constraints, and what unpacking found.

Corresponds to `pcmk_scheduler_t` in Pacemaker.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from hasim.cib.document import Cib
from hasim.cib.element import Element
from hasim.cib.rule import RuleContext
from hasim.cib.score import INFINITY
from hasim.cib.status import HistoryEntry
from hasim.cib.value_parsing import natural_key
from hasim.core.constraints import Colocation, Location, OrderingConstraint, Ticket, TicketConstraint
from hasim.core.node import Node
from hasim.core.resource import Primitive, Resource
from hasim.core.roles import OnFail
from hasim.core.scheduler.diagnostics import Diagnostic
from hasim.core.scheduler.reason import Reason
from hasim.core.scheduler.version_policy import PACEMAKER_3_0, VersionPolicy
from hasim.core.scores import CauseDetail, CauseKind, ScoreCause, ScoreRecord


class RequestedActionKind(StrEnum):
    """The kinds of actions that unpacking can request (see `RequestedAction`)."""

    FENCE = "fence"
    """`node` is to be fenced; it is marked (unclean, or its launcher failed) already."""
    RECURRING = "recurring"
    """The history shows that the recurring operation `task` with `interval` is active."""
    STOP = "stop"
    """A stop is required because of a failure."""
    STOPS_OPTIONAL = "stops-optional"
    """Stops that were requested earlier for the resource on `node` become optional again: it is not active there."""
    DEMOTE = "demote"
    CLEAR_FAILCOUNT = "clear_failcount"
    LRM_DELETE = "lrm_delete"
    """Delete the resource's history on `node`, because a shutdown lock has ended."""


@dataclass(slots=True, eq=False)
class RequestedAction:
    """An action that unpacking requests; the planning phases create it later, in the same order as Pacemaker."""

    kind: RequestedActionKind
    resource: Primitive | None = None
    node: Node | None = None
    task: str = ""
    interval: int = 0
    """Milliseconds."""
    reason: Reason | None = None
    key: str = ""
    """The operation key; only for recurring operations."""
    priority_delay: bool = False
    """priority-fencing-delay applies to this fencing."""


@dataclass(frozen=True, slots=True)
class ClusterOptions:
    """The cluster options that the scheduler uses; `values` holds all configured ones as text."""

    values: Mapping[str, str]
    symmetric: bool = True
    fencing_enabled: bool = True
    have_watchdog: bool = False
    startup_fencing: bool = True
    no_quorum_policy: str = "stop"
    """stop, freeze, ignore, demote or fence."""
    maintenance_mode: bool = False
    stop_all_resources: bool = False
    stop_removed_resources: bool = True
    placement_strategy: str = "default"
    """default, utilization, balanced or minimal."""
    shutdown_lock: bool = False
    shutdown_lock_limit: int = 0
    """Seconds; 0 = no limit."""
    node_pending_timeout: int = 0
    """Seconds; 0 = none."""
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
    """What a node's executor recorded of one resource (one ``lrm_resource``)."""

    node: Node
    element: Element
    operations: list[HistoryEntry]
    """In document order."""
    sorted_operations: list[HistoryEntry]
    """The oldest first."""
    resource: Primitive | None = None
    """The resource it was found to belong to."""
    start_index: int = -1
    """Index (in `sorted_operations`) of the operation that made the resource active; -1 for none."""
    stop_index: int = -1
    """Index of the last successful stop; -1 for none."""


@dataclass(frozen=True, slots=True, eq=False)
class FailedOperation:
    """A failed operation, to be shown to the user."""

    node: Node
    operation: HistoryEntry
    resource: Primitive
    on_fail: OnFail = OnFail.IGNORE
    element: Element | None = None
    """The entry as it is in the status section."""


@dataclass(slots=True, eq=False)
class WorkingSet:
    """The working set: everything that one decision reads from the CIB and changes in place."""

    cib: Cib = field(repr=False)
    now: int
    """Epoch seconds at which rules and timeouts are evaluated."""
    options: ClusterOptions
    rules: RuleContext
    """The context for rules, without the data of a particular node, resource or operation."""
    policy: VersionPolicy = PACEMAKER_3_0
    """How the CIB is read where releases differ."""
    explain: bool = False
    """Keep the causes of scores."""
    quorate: bool = False
    dc_uuid: str = ""

    nodes: list[Node] = field(default_factory=list)
    """In the natural order of names."""
    resources: list[Resource] = field(default_factory=list)
    """The top-level resources, by descending priority; removed ones last."""
    by_id: dict[str, Resource] = field(default_factory=dict)
    by_history_name: dict[str, Resource] = field(default_factory=dict)
    """The first resource that got each history name."""
    templates: dict[str, list[str]] = field(default_factory=dict)
    """Template id -> ids of the resources made from it."""
    tags: dict[str, list[str]] = field(default_factory=dict)
    tickets: dict[str, Ticket] = field(default_factory=dict)
    has_fence_device: bool = False
    """A fence device is configured, or a watchdog is there."""
    unfencing_used: bool = False
    has_remote_nodes: bool = False
    """There are remote or guest nodes."""

    node_states: list[Element] = field(default_factory=list)
    """The ``node_state`` elements, in document order."""
    histories: list[ResourceHistory] = field(default_factory=list)
    """In the order in which they were read."""
    failures: list[FailedOperation] = field(default_factory=list)
    diagnostics: list[Diagnostic] = field(default_factory=list)
    """Findings for the log, in the order of their discovery."""
    early: list[RequestedAction] = field(default_factory=list)
    containers_to_stop: list[Primitive] = field(default_factory=list)
    """Containers whose connection failed; they are stopped on their current node once all histories have been read."""
    clearing: set[tuple[Resource, Node]] = field(default_factory=set)
    """Pairs whose fail count is about to be cleared."""

    locations: list[Location] = field(default_factory=list)
    colocations: list[Colocation] = field(default_factory=list)
    """In the order of creation: configured ones first."""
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
        """Return a cause for a score; None unless `explain` is set."""
        return ScoreCause(kind, score, id, resource, rule, detail) if self.explain else None

    def node(self, name: str) -> Node | None:
        """Return the node whose id or name is `name`, in any letter case."""
        return self._nodes_by_name.get(name.lower())

    def sort_nodes(self) -> None:
        """Put the nodes in the natural order of their names, and number them."""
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
        """Return all primitives, in list order."""
        for resource in self.resources:
            yield from resource.leaves()

    @property
    def recheck_by(self) -> int | None:
        """The next time (epoch seconds) at which the decision may change although the CIB does not; None for never.

        The reasons are dates in rules, the expiry of failures and shutdown locks, and node-pending-timeout.
        """
        return min((moment for moment in self.rules.boundaries if moment > self.now), default=None)

    @property
    def frozen_without_quorum(self) -> bool:
        """Whether nothing further may start because there is no quorum and no-quorum-policy is ``freeze``."""
        return not self.quorate and self.options.no_quorum_policy == "freeze"
