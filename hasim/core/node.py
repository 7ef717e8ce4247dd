"""Cluster nodes.

The scheduler reads the CIB into a *working set*: the nodes, resources, and constraints of one scheduler run. A node can
run resources only if it is `Node.available`.

Corresponds to `pcmk_node_t` in Pacemaker.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from enum import StrEnum
from typing import TYPE_CHECKING

from hasim.core.scores import ScoreEntry

if TYPE_CHECKING:
    from hasim.core.resource import Primitive, Resource


class NodeKind(StrEnum):
    """The type of a node. The value is available to rules as ``#kind``."""

    CLUSTER = "cluster"
    REMOTE = "remote"
    GUEST = "container"


@dataclass(slots=True, eq=False)
class Node:
    """A node in the cluster. Nodes compare by identity. `position` is the index in natural name order."""

    id: str
    name: str
    kind: NodeKind = NodeKind.CLUSTER
    position: int = 0

    online: bool = False
    unclean: bool = False
    """Whether the node's state is unknown or it must be fenced, so its resources cannot be assumed to be stopped."""
    seen: bool = False
    """Whether the status section has an entry for the node."""
    pending: bool = False
    """Whether the node is a Corosync member whose Pacemaker controller has not joined the cluster yet."""
    standby: bool = False
    """Whether the node is in standby because of its attribute, on-fail=standby, or a pending join."""
    standby_on_fail: bool = False
    maintenance: bool = False
    shutting_down: bool = False
    is_dc: bool = False
    """Whether the node is the Designated Controller (DC), which runs the scheduler for its partition."""
    needs_reset: bool = False
    """Whether this remote or guest node must be recovered before it is used again."""
    remote_state_unknown: bool = False
    """Whether this remote node's state is unknown, but it need not be fenced if it can be reconnected."""
    remote_was_fenced: bool = False
    """Whether the status section records that this remote node has been fenced."""
    remote_maintenance: bool = False
    """The maintenance state recorded in the status section for a remote or guest node."""
    probes_allowed: bool = True
    """False for a remote or guest node whose attribute ``resource-discovery-enabled`` is false."""
    health: int | None = None
    """The sum of the node's health attributes, or None if there is no node-health-strategy."""

    attributes: dict[str, str] = field(default_factory=dict)
    """All node attributes, including built-in ones such as ``#uname``. Transient values override permanent values."""
    permanent: dict[str, str] = field(default_factory=dict)
    """The permanent attributes, from the nodes section."""
    transient: dict[str, str] = field(default_factory=dict)
    """The transient attributes, such as fail counts, from the status section."""
    capacity: dict[str, int] = field(default_factory=dict)
    """The remaining capacity for each utilization attribute, after subtracting the assigned resources."""
    running: list[Resource] = field(default_factory=list)
    """The primitives that are active on this node, in the order of discovery."""
    connection: Primitive | None = None
    """The resource that connects a remote or guest node."""

    assigned_count: int = 0
    """The number of primitives assigned to this node so far."""
    default_entry: ScoreEntry = field(init=False)
    """The default score entry, which is copied into score tables that have no entry for this node."""

    def __post_init__(self) -> None:
        self.default_entry = ScoreEntry(self)

    @property
    def available(self) -> bool:
        """Whether the node can run resources."""
        return self.online and not (self.shutting_down or self.unclean or self.standby or self.maintenance)

    @property
    def shutdown_requested(self) -> bool:
        """Whether the ``shutdown`` attribute, which holds the time of the request, is set."""
        return self.attributes.get("shutdown", "0") not in ("", "0")

    @property
    def is_remote(self) -> bool:
        """Whether this is a remote or guest node, which does not run the full cluster stack."""
        return self.kind is not NodeKind.CLUSTER

    @property
    def is_guest(self) -> bool:
        """Whether this is a guest node, which is launched by a cluster resource or a bundle."""
        return self.kind is NodeKind.GUEST

    @property
    def launcher(self) -> Primitive | None:
        """The virtual machine or container resource that launches this guest node."""
        return self.connection.launcher if self.connection is not None else None

    @property
    def state(self) -> str:
        """One of "unclean", "pending", "offline", "maintenance", "standby", and "online", in order of precedence."""
        states = {"unclean": self.unclean, "pending": self.pending, "offline": not self.online}
        states |= {"maintenance": self.maintenance, "standby": self.standby}
        return next((name for name, applies in states.items() if applies), "online")

    def __repr__(self) -> str:
        return f"<Node {self.name}: {self.state}>"
