"""The view model of a cluster's reported and actual state, independent of language and renderer."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Final, Literal

from hasim.core.cib import INFINITY
from hasim.views.mechanisms import Mechanisms
from hasim.views.session_protocol import SchedulerInput

MEMBER_STATES: Final = frozenset({"online", "standby", "maintenance"})
"""The states of a node that is a cluster member."""
ABSENT_STATES: Final = frozenset({"off", "booting", "stopped", "offline"})
"""The states of a node that is known to be outside the cluster."""
ROLE_OPERATIONS: Final = frozenset({"start", "stop", "promote", "demote", "migrate_to", "migrate_from"})
"""The operations that change the role or location of a resource."""
PROMOTED_ROLES: Final = ("Promoted", "Master")
"""The current and the legacy name of the promoted role."""

ADDRESS, FENCE, CLONE, CONNECTION = "address", "fence", "each", "connection"
"""The values of `ResourceView.kind`, which also select the icons of the live view."""

type InstanceState = Literal["running", "duplicate", "untracked", "pending", "dead", "failed", "blocked"]


@dataclass(frozen=True, slots=True)
class NodeView:
    """The state of a node.

    Attributes
    ----------
    name : str
    state : str
        A node state of ``crm_mon``, or "off", "booting" or "stopped" (no cluster software is running).
    dc : bool
        Whether the node is the Designated Controller of its partition.
    quorate : bool or None
        The quorum state that the node reports, or None if it reports none.
    kind : {"", "remote", "guest"}
    host : str
        The node on which a guest node runs.
    partition : int
        The number of its Corosync partition, starting at 1, or 0 if the cluster is not split.
    fencing : bool
        Whether the node is being fenced.
    is_broken : bool
        Whether it is off because its hardware has failed.
    """

    name: str
    state: str
    dc: bool = False
    quorate: bool | None = None
    kind: str = ""
    host: str = ""
    partition: int = 0
    fencing: bool = False
    is_broken: bool = False

    @property
    def display_state(self) -> str:
        """The state, or "fencing" while the node is being fenced."""
        return "fencing" if self.fencing else self.state

    @property
    def is_up(self) -> bool:
        """Whether the machine is on and has finished booting."""
        return self.state not in ("off", "booting")


@dataclass(frozen=True, slots=True)
class ResourceView:
    """The state of a primitive, including all of its clone instances. Mappings are keyed by node name.

    Attributes
    ----------
    id : str
    parents : tuple of str
        The enclosing bundle, clone and group, outermost first.
    roles : mapping of str to str
        The roles according to the cluster.
    fail_counts : mapping of str to int
        The nonzero fail counts. INFINITY is 1000000.
    threshold : int or None
        The effective ``migration-threshold``, or None if there is no finite limit.
    banned : mapping of str to str
        The id of the location constraint that bans the primitive or one of its parents.
    running : tuple of str
        The nodes on which it actually runs, as in ``Session.running()``.
    dead, blocked, failed : frozenset of str
        The nodes on which it has died undetected, cannot be recovered, or awaits recovery.
    pending : mapping of str to str
        The operations in progress.
    managed, orphan : bool
        Whether the cluster manages it, and whether it is active although it is no longer configured.
    failure_ignored : bool
        Whether the cluster has detected a failure, and ignores it because of ``on-fail=ignore``.
    kind : str
        `ADDRESS`, `FENCE`, `CLONE`, `CONNECTION`, or "" for any other primitive.
    cloned : bool
        Whether it may run on several nodes. Unlike `kind`, this also covers cloned addresses and fence devices.
    group : str
        The id of the enclosing group, or "".
    is_helper : bool
        Whether it serves the cluster rather than its clients: a fence device or a connectivity check.
    """

    id: str
    parents: tuple[str, ...] = ()
    roles: Mapping[str, str] = field(default_factory=dict)
    fail_counts: Mapping[str, int] = field(default_factory=dict)
    threshold: int | None = None
    banned: Mapping[str, str] = field(default_factory=dict)
    running: tuple[str, ...] = ()
    dead: frozenset[str] = frozenset()
    blocked: frozenset[str] = frozenset()
    failed: frozenset[str] = frozenset()
    pending: Mapping[str, str] = field(default_factory=dict)
    managed: bool = True
    orphan: bool = False
    failure_ignored: bool = False
    kind: str = ""
    cloned: bool = False
    group: str = ""
    is_helper: bool = False

    @property
    def is_unmanaged(self) -> bool:
        """Whether it is unmanaged for a reason other than being blocked."""
        return not (self.managed or self.blocked)

    def has_reached_threshold(self, node: str) -> bool:
        """Return whether the fail count prevents the resource from running on `node`."""
        return self.fail_counts.get(node, 0) >= (self.threshold or INFINITY)

    def classify_instances(self) -> dict[str, InstanceState]:
        """Return the state on each node where the resource runs or is believed to run. See `InstanceView`.

        If several states apply to a node, the first one below wins.
        """
        states: dict[str, InstanceState] = {}
        tracked = {*self.roles, *self.failed, *self.pending, *self.blocked}
        for node in sorted(tracked.union(self.running)):
            if node not in tracked:
                states[node] = "untracked"
            elif self.pending.get(node) in ROLE_OPERATIONS:
                states[node] = "pending"
            elif node in self.dead:
                states[node] = "dead"
            elif node in self.blocked:
                states[node] = "blocked"
            elif node in self.failed:
                states[node] = "failed"
            elif node in self.roles:
                states[node] = "running"
            elif node in self.running:  # A probe is in progress and has not reported it yet.
                states[node] = "untracked"

        active = [node for node, state in states.items() if state == "running"]
        may_run_on_several = self.cloned or self.kind == FENCE
        if len(active) > 1 and not may_run_on_several:
            states.update(dict.fromkeys(active, "duplicate"))
        return states


@dataclass(frozen=True, slots=True)
class InstanceView:
    """A resource on one node.

    Attributes
    ----------
    resource : ResourceView
    node : NodeView
    state : str
        "running"; "duplicate" (the cluster also runs it elsewhere although it is not a clone); "untracked" (runs
        unknown to the cluster); "pending" (is changing its role); "dead" (only believed to run); "failed"; or
        "blocked".
    """

    resource: ResourceView
    node: NodeView
    state: InstanceState

    @property
    def role(self) -> str:
        """The role according to the cluster, or "" if it has none."""
        return self.resource.roles.get(self.node.name, "")

    @property
    def key(self) -> str:
        """An identifier that stays the same when the resource moves, so that the move can be animated."""
        return f"{self.resource.id}@{self.node.name}" if self.resource.kind == CLONE else self.resource.id


@dataclass(frozen=True, slots=True)
class HostView:
    """A host outside the cluster and the nodes that cannot reach it.

    `kind` is "gateway", "fence", "quorum", "sbd" or "other". `devices` are the fence resources that use the host.
    `is_used` is false for a gateway that the configuration does not name and that has no fault.
    """

    name: str
    kind: str = "gateway"
    down: bool = False
    unreachable_from: tuple[str, ...] = ()
    devices: tuple[str, ...] = ()
    is_used: bool = True

    @property
    def gateway(self) -> bool:
        """Whether this host is a default gateway."""
        return self.kind == "gateway"


@dataclass(frozen=True, slots=True)
class ClientView:
    """The result of a request to the floating address (see `http_client`) and the nodes that answer.

    `misplaced` is a web server resource that runs only on nodes that lack the address. With `is_served_by_workers`, the
    main process of the web server is dead, but its child processes still answer.
    """

    address: str
    result: str
    servers: tuple[str, ...] = ()
    misplaced: str = ""
    is_served_by_workers: bool = False

    @property
    def served(self) -> bool:
        """Whether the request succeeds."""
        return self.result == "ok"


@dataclass(frozen=True)
class ClusterView:
    """The state of a cluster at one time. Views of the same state at different times compare equal.

    Attributes
    ----------
    nodes : tuple of NodeView
    resources : tuple of ResourceView
        In configuration order.
    hosts : tuple of HostView
    cut : frozenset of frozenset of str
        The pairs of nodes that cannot reach each other.
    client : ClientView or None
        None until a client has been served.
    has_network : bool
        False for a view of a CIB, which does not describe the network.
    has_status : bool
        False if no node runs the cluster software. The resources then describe only what actually runs.
    time : int
        Milliseconds since the start of the session.
    clock : str
        The same time, formatted for display.
    mechanisms : Mechanisms
        Votes, links, fencing, storage and timers.
    scheduler_input : SchedulerInput or None
        The source of the constraints, which are evaluated only for a plot.
    """

    nodes: tuple[NodeView, ...]
    resources: tuple[ResourceView, ...] = ()
    hosts: tuple[HostView, ...] = ()
    cut: frozenset[frozenset[str]] = frozenset()
    client: ClientView | None = None
    has_network: bool = True
    has_status: bool = True
    time: int = field(default=0, compare=False)
    clock: str = field(default="", compare=False)
    mechanisms: Mechanisms = field(default_factory=Mechanisms, compare=False)
    scheduler_input: SchedulerInput | None = field(default=None, compare=False, repr=False)

    @cached_property
    def instances(self) -> tuple[InstanceView, ...]:
        """Every instance that runs or is believed to run, ordered by node and then by resource."""
        classified = [(resource, resource.classify_instances()) for resource in self.resources]
        return tuple(
            InstanceView(resource, node, states[node.name])
            for node in self.nodes
            for resource, states in classified
            if node.name in states
        )

    @cached_property
    def resources_by_id(self) -> Mapping[str, ResourceView]:
        """The `resources` by their ids."""
        return {resource.id: resource for resource in self.resources}

    @cached_property
    def inactive(self) -> tuple[ResourceView, ...]:
        """The resources that have no role according to the cluster and are not awaiting recovery."""
        return tuple(item for item in self.resources if self.has_status and not (item.roles or item.failed))

    @property
    def cut_within_partitions(self) -> list[tuple[str, str]]:
        """The cut links between nodes in the same partition."""
        partitions = {node.name: node.partition for node in self.nodes}
        return sorted((a, b) for a, b in map(sorted, self.cut) if partitions[a] == partitions[b])


@dataclass(frozen=True, slots=True)
class Selection:
    """A node, resource, host or link, or the whole network.

    The string forms are ``node:node1``, ``resource:httpd@node1`` (``resource:httpd`` if it is stopped),
    ``host:192.168.0.1``, ``link:node1|node2`` and ``network``.

    Examples
    --------
    >>> Selection.parse("resource:httpd@node1")
    Selection(kind='resource', names=('httpd', 'node1'))
    """

    kind: str
    names: tuple[str, ...]

    @classmethod
    def parse(cls, text: str) -> Selection:
        """Parse the string form, or raise ValueError if it is malformed."""
        if text == "network":
            return cls(text, ())
        kind, _, names = text.partition(":")
        if kind not in ("node", "resource", "host", "link") or not names:
            raise ValueError(f"invalid selection {text!r}: expected node:, resource:, host: or link: and a name")
        return cls(kind, tuple(re.split(r"[@|]", names)))

    def __str__(self) -> str:
        if not self.names:
            return self.kind
        separator = "|" if self.kind == "link" else "@"
        return f"{self.kind}:{separator.join(self.names)}"
