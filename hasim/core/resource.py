"""Resources, which are the services that the cluster keeps running.

* A `Primitive` is a single service, such as an IP address or a web server, which a resource agent controls.
* A `Group` keeps its members on one node, starts them in order, and stops them in reverse order.
* A `Clone` runs instances of a primitive or group on several nodes. A promotable clone also promotes some of them.
* A `Bundle` runs replicas of a container, optionally with a primitive inside.

The scheduler compares the current state (`role` and `active_on`) with the desired state (`next_role` and `assigned`)
and modifies these objects in place. On a first reading, skip the fields for locks, live migration, and launchers.

Corresponds to `pcmk_resource_t` in Pacemaker.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from hasim.core.cib.element import Element
from hasim.core.cib.score import INFINITY
from hasim.core.cib.value_parsing import is_true
from hasim.core.node import Node
from hasim.core.roles import MultipleActive, Requires, Role
from hasim.core.scores import ScoreTable

if TYPE_CHECKING:
    from hasim.core.constraints import Colocation, Location, TicketConstraint
    from hasim.core.scheduler.actions.action import Action
    from hasim.core.scheduler.working_set import WorkingSet

_REQUIRES_FENCING = (Requires.FENCING, Requires.UNFENCING)


@dataclass(slots=True, eq=False, repr=False)
class Resource:
    """Base class for primitives, groups, clones, and bundles. Resources compare by identity."""

    cluster: WorkingSet
    id: str
    """The full ID. The ID of a clone instance ends in ``:N``."""
    element: Element
    """The configuration, with any template expanded. For a clone instance, this is the clone's child element."""
    parent: Resource | None = None
    children: list[Resource] = field(default_factory=list)
    """The members of a group or the instances of a clone."""
    instance: int | None = None
    """The instance number of a clone instance or of a member of a cloned group, or None."""
    history_name: str | None = None
    """The name used in the status section if it differs from `id`, such as ``rsc`` for ``rsc:0``."""
    meta: dict[str, str] = field(default_factory=dict)
    """The effective meta-attributes, including inherited values, defaults, and the element's XML attributes."""

    # Options
    priority: int = 0
    """The ``priority`` meta-attribute. While instances are chosen for promotion, this holds the promotion score."""
    stickiness: int = 0
    """The score that is added for the node on which the resource is already running."""
    migration_threshold: int = INFINITY
    """The number of failures after which the resource is banned from a node, or 0 for no limit."""
    failure_timeout: int = 0
    """The time in seconds after which failures expire, or 0 if they never expire."""
    target_role: Role = Role.UNKNOWN
    """STOPPED, UNPROMOTED (for promotable clones only), or UNKNOWN if target-role imposes no restriction."""
    multiple_active: MultipleActive = MultipleActive.STOP_START
    requires: Requires = Requires.NOTHING
    critical: bool = True
    """Whether the resources that this one is colocated with move when it can no longer run on their node."""
    allow_migrate: bool = False
    allow_unhealthy_nodes: bool = False
    unique: bool = True
    """Whether the resource is globally unique. False for anonymous clone instances, which share fail counts."""

    # Current state
    managed: bool = True
    """Whether the cluster may start and stop the resource."""
    maintenance: bool = False
    blocked: bool = False
    """Whether recovery must wait for an administrator, as after a failed stop without fencing."""
    failed: bool = False
    has_stop_request: bool = False
    """Whether unpacking has requested a stop on any node."""
    stop_if_failed: bool = False
    """Whether a failure requires the resource to be stopped, and possibly restarted."""
    failure_ignored: bool = False
    """Whether an operation with on-fail=ignore failed, in which case the migration threshold does not apply."""
    removed: bool = False
    """Whether this is an orphan, which exists only in the status section or exceeds its clone's instance limit."""
    role: Role = Role.STOPPED
    """The current role, according to the operation history."""
    next_role: Role = Role.UNKNOWN
    """The role that the resource will have after the transition, or UNKNOWN until that is decided."""
    active_on: list[Node] = field(default_factory=list)
    """The active nodes, in discovery order. A collective resource lists its children's nodes, with duplicates."""
    known_on: set[Node] = field(default_factory=set)
    """The nodes where the resource's role is known from its history, so that no probe is needed."""
    pending_task: str = ""
    pending_node: Node | None = None
    """The node of `pending_task`, which is the first pending operation other than a probe."""
    start_pending: bool = False
    lock_node: Node | None = None
    """The node that shutdown-lock locks the resource to."""
    lock_time: int = 0
    """The Unix time of the shutdown lock, or 0 if there is no lock."""
    dangling_sources: list[Node] = field(default_factory=list)
    """The source nodes of dangling migrations, where the resource was never stopped after migrating."""
    partial_source: Node | None = None
    partial_target: Node | None = None
    """The target node of a partial live migration. It is set together with the source node."""

    # Scheduling results
    scores: ScoreTable = field(default_factory=ScoreTable)
    """The allowed nodes and their scores (``allowed_nodes`` in Pacemaker)."""
    assignment_final: bool = False
    """Whether `assigned` is final. A final value of None means that the resource will not run."""
    assigning: bool = False
    """Whether assignment is in progress. Used to detect dependency loops."""
    assigned: Node | None = None
    """The node where a primitive will run. Use `assigned_nodes` for other resources."""
    assigned_score: int = 0
    """The score of the assigned node at the time of assignment."""
    exclusive_discovery: bool = False
    locations: list[Location] = field(default_factory=list)
    this_with: list[Colocation] = field(default_factory=list)
    """The colocations in which this resource is the dependent, in the order in which they are applied."""
    with_this: list[Colocation] = field(default_factory=list)
    """The colocations in which this resource is the primary."""
    tickets: list[TicketConstraint] = field(default_factory=list)
    merging_scores: bool = False
    """Whether this resource's scores are being merged into those of other resources. Used to detect loops."""

    launcher: Primitive | None = None
    """The virtual machine or container resource that hosts this resource, or None."""
    launched: list[Resource] = field(default_factory=list)

    actions: list[Action] = field(default_factory=list)
    """The actions scheduled for this resource, oldest first."""

    def __repr__(self) -> str:
        nodes = ", ".join(node.name for node in self.current_nodes)
        return f"<{type(self).__name__} {self.id}: {f'on {nodes}' if nodes else 'stopped'}>"

    @property
    def configured_id(self) -> str:
        """The ID in the configuration, without an instance number."""
        return self.element.id

    @property
    def name(self) -> str:
        """The display name, which is the full ID of a unique resource or the configured ID of an anonymous instance."""
        return self.id if self.unique else self.configured_id

    @property
    def implied(self) -> bool:
        """Whether the resource is implicit, like the connection to a guest node. Tools omit such resources."""
        return is_true(self.meta.get("internal-rsc"))

    @property
    def top(self) -> Resource:
        """The outermost ancestor, or the resource itself. Within a bundle, this is the bundle's direct child."""
        ancestor = self
        while ancestor.parent is not None and not isinstance(ancestor.parent, Bundle):
            ancestor = ancestor.parent
        return ancestor

    @property
    def ban_target(self) -> Resource:
        """The resource that a failure bans. Anonymous instances are interchangeable, so their whole clone is banned."""
        return self if self.unique else self.top

    @property
    def bundle(self) -> Bundle | None:
        """The bundle that contains this resource, or None."""
        parent = self.top.parent
        return parent if isinstance(parent, Bundle) else None

    @property
    def instances(self) -> list[Resource]:
        """The instances of a clone or the containers of a bundle, which are assigned individually."""
        return self.children

    @property
    def promotable(self) -> bool:
        """Whether this is a promotable clone."""
        return False

    @property
    def in_clone(self) -> Clone | None:
        """The clone that contains this resource, or None."""
        top = self.top
        return top if isinstance(top, Clone) and top is not self else None

    @property
    def needs_fencing(self) -> bool:
        """Whether a node must be fenced before the resource may start elsewhere."""
        return self.requires in _REQUIRES_FENCING

    @property
    def attribute_name(self) -> str:
        """The name used in fail count and promotion score attributes: the history name if set, or else the ID."""
        return self.history_name or self.id

    def leaves(self) -> Iterator[Primitive]:
        """Iterate over the primitives in this resource, depth first."""
        return iter(list_leaves(self.children))

    def walk(self) -> Iterator[Resource]:
        """Iterate over this resource and its descendants."""
        yield self
        for child in self.children:
            yield from child.walk()

    def contains(self, other: Resource) -> bool:
        """Return whether `other` is this resource or one of its descendants."""
        ancestor: Resource | None = other
        while ancestor is not None and ancestor is not self:
            ancestor = ancestor.parent
        return ancestor is self

    @property
    def is_failed(self) -> bool:
        """Whether this resource or any descendant has failed."""
        return self.failed or any(child.is_failed for child in self.children)

    @property
    def is_blocked(self) -> bool:
        """Whether this resource or any descendant is blocked."""
        return self.blocked or any(child.is_blocked for child in self.children)

    def is_active(self, *, fully: bool = False) -> bool:
        """Return whether any child is active, or with `fully`, whether all children are active."""
        check = all if fully else any
        return check(child.is_active(fully=fully) for child in self.children)

    @property
    def current_role(self) -> Role:
        """The current role. For a group or clone, this is the highest role among its children."""
        return max((child.current_role for child in self.children), default=Role.UNKNOWN)

    @property
    def effective_next_role(self) -> Role:
        """The role after the transition. For a group or clone, this is the highest role among its children."""
        return max((child.effective_next_role for child in self.children), default=Role.UNKNOWN)

    @property
    def assigned_nodes(self) -> list[Node]:
        """The distinct nodes that this resource and its descendants are assigned to, in child order."""
        nodes: list[Node] = []
        for leaf in self.leaves():
            if leaf.assigned is not None and leaf.assigned not in nodes:
                nodes.append(leaf.assigned)
        return nodes

    @property
    def current_nodes(self) -> list[Node]:
        """The distinct nodes where this resource and its descendants are active."""
        return list(dict.fromkeys(self.active_on))

    @property
    def current_node(self) -> Node | None:
        """The node reported as the resource's location, or None if it is inactive.

        During a partial migration, this is the source node. For a resource that does not require fencing, a node that
        is online and clean is preferred.
        """
        source = self.partial_source
        if source is not None and self.partial_target is not None and source in self.active_on:
            return source
        if not self.needs_fencing:
            for node in self.active_on:
                if node.online and not node.unclean:
                    return node
        return self.active_on[0] if self.active_on else None


@dataclass(slots=True, eq=False, repr=False)
class Primitive(Resource):
    """A single resource, managed by a resource agent."""

    agent_class: str = ""
    provider: str = ""
    type: str = ""
    operations: list[Element] = field(default_factory=list)
    """The ``op`` elements in document order, with ``id-ref`` references resolved."""
    operation_by_key: dict[tuple[str, int], Element] = field(default_factory=dict)
    """The first ``op`` for each name and interval (in milliseconds), including disabled operations."""
    ambiguous: set[tuple[str, int]] = field(default_factory=set)
    """The (name, interval) pairs that several operations share."""
    parameters_on: dict[Node | None, dict[str, str]] = field(default_factory=dict)
    """A cache of the instance attributes by node."""
    derived: dict[str, Any] | None = None
    """Results that depend only on the definition and outlive the run, or None. See `scheduler.definitions`."""
    utilization: dict[str, int] = field(default_factory=dict)
    is_remote_connection: bool = False
    """Whether this is an ``ocf:pacemaker:remote`` resource, which connects to a remote or guest node."""
    replica: Replica | None = None
    """The bundle replica that this container, IP address, connection, or bundled resource belongs to."""
    was_launched: bool = False
    """Whether this resource was launched by another resource and both have been removed from the configuration."""
    reconnect_interval: int = 0
    """The reconnect interval of a remote connection, in milliseconds."""
    stopped_by: str = ""
    """The ID of the failed operation whose ``on-fail`` policy stops the resource."""
    tied_nodes: list[Node] = field(default_factory=list)
    """The nodes that tied with the newly assigned node but sort after it. Recorded if `WorkingSet.explain` is set."""

    @property
    def is_container(self) -> bool:
        """Whether this is the container of a bundle replica."""
        return self.replica is not None and self.replica.container is self

    @property
    def may_nest(self) -> bool:
        """Whether this is the connection to a bundle container, the only guest type that can run on a remote node."""
        return self.is_remote_connection and self.replica is not None

    @property
    def bundled_or_self(self) -> Primitive:
        """The bundled resource if this is a container that has one, or else this primitive."""
        replica = self.replica
        return replica.child if replica is not None and self.is_container and replica.child is not None else self

    @property
    def is_fence_device(self) -> bool:
        """Whether this is a fence device (agent class ``stonith``)."""
        return self.agent_class == "stonith"

    @property
    def agent(self) -> tuple[str, str, str]:
        """The agent's class, provider, and type. The provider is empty for classes that do not use one."""
        return self.agent_class, self.provider, self.type

    def leaves(self) -> Iterator[Primitive]:
        return iter((self,))

    def is_active(self, *, fully: bool = False) -> bool:
        """Return whether the primitive is active. A cleanly offline node counts only if the resource is unmanaged."""
        return any(node.unclean or node.online or not self.managed for node in self.active_on)

    @property
    def assigned_nodes(self) -> list[Node]:
        return [] if self.assigned is None else [self.assigned]

    @property
    def current_role(self) -> Role:
        return self.role

    @property
    def effective_next_role(self) -> Role:
        return self.next_role


@dataclass(slots=True, eq=False, repr=False)
class Group(Resource):
    """A sequence of primitives that, by default, run on the same node and start in order."""

    ordered: bool = True
    colocated: bool = True


@dataclass(slots=True, eq=False, repr=False)
class Clone(Resource):
    """Several instances of one primitive or group."""

    clone_max: int = 1
    clone_node_max: int = 1
    is_promotable: bool = False
    promoted_max: int = 0
    promoted_node_max: int = 0
    interleave: bool = False
    ordered: bool = False
    promotion_started: bool = False
    """Whether the selection of instances to promote has started."""
    notify: bool = False

    @property
    def promotable(self) -> bool:
        return self.is_promotable


@dataclass(slots=True, eq=False)
class Replica:
    """One container of a bundle, with its address, connection and bundled resource."""

    bundle: Bundle
    number: int
    container: Primitive
    address: str = ""
    """The replica's IP address, or an empty string if the bundle has no address range."""
    ip: Primitive | None = None
    connection: Primitive | None = None
    """The connection to the container's guest node, or None if the bundle has no primitive."""
    child: Primitive | None = None
    """The instance of the bundled primitive."""
    node: Node | None = None
    """The guest node inside the container."""


@dataclass(slots=True, eq=False, repr=False)
class Bundle(Resource):
    """A set of containers that share an image, by default one per host, and the resource that runs in them."""

    image: str = ""
    agent: str = ""
    """The container agent, such as docker or podman."""
    per_host: int = 1
    promoted_max: int = 0
    interleave: bool = False
    notify: bool = False
    replicas: list[Replica] = field(default_factory=list)
    inner: Clone | None = None
    """The clone of the bundled primitive, if there is one."""

    @property
    def instances(self) -> list[Resource]:
        return [replica.container for replica in self.replicas]

    @property
    def current_role(self) -> Role:
        """Always UNKNOWN, because a bundle has no role of its own."""
        return Role.UNKNOWN

    @property
    def effective_next_role(self) -> Role:
        return Role.UNKNOWN

    @property
    def current_node(self) -> Node | None:
        """The first host of an active container, or None. Without required fencing, healthy hosts come first."""
        hosts = dict.fromkeys(node for replica in self.replicas for node in replica.container.active_on)
        if not self.needs_fencing:
            for node in hosts:
                if node.online and not node.unclean:
                    return node
        return next(iter(hosts), None)


def list_leaves(resources: list[Resource]) -> list[Primitive]:
    """Return the primitives in some resources, depth first."""
    leaves: list[Primitive] = []
    for resource in resources:
        if isinstance(resource, Primitive):
            leaves.append(resource)
        else:
            leaves += list_leaves(resource.children)
    return leaves
