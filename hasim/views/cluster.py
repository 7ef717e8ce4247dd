"""The data of the placement figure as plain values; both its picture and its sentence are made from them."""

from collections.abc import Mapping
from dataclasses import dataclass, field

UP = frozenset({"online", "standby", "maintenance"})
"""States in which a node takes part in the cluster."""


@dataclass(frozen=True, slots=True)
class NodeShot:
    """A machine as it is seen: `state` is a state of crm_mon, or "off", "booting" or "stopped" (no cluster running).

    `quorate` is what the node itself says, None if it says nothing. `kind` is "remote" or "guest", "" for an ordinary
    node; `inside` is the machine on which a guest node runs; `side` is the number of its partition, from 1, or 0 if
    there is only one; `fencing` is True while it is being fenced.
    """

    name: str
    state: str
    dc: bool = False
    quorate: bool | None = None
    kind: str = ""
    inside: str = ""
    side: int = 0
    fencing: bool = False


@dataclass(frozen=True, slots=True)
class ResourceShot:
    """A primitive: where the cluster believes that it runs, and what keeps it from running on other nodes.

    `parents` are the ids of the resources that contain it, outermost first. `threshold` is its migration-threshold,
    None if there is none. `banned` maps a node to the constraint that bans the resource or a parent from it; `dead` are
    the nodes where it died unnoticed, `blocked` those where the cluster has given up acting on it, `failed` those where
    it failed and waits for its recovery. `pending` maps a node to the operation that is under way there. `orphan` says
    that it is active but not configured.
    """

    id: str
    parents: tuple[str, ...] = ()
    roles: Mapping[str, str] = field(default_factory=dict)
    fail_counts: Mapping[str, int] = field(default_factory=dict)
    threshold: int | None = None
    banned: Mapping[str, str] = field(default_factory=dict)
    dead: frozenset[str] = frozenset()
    blocked: frozenset[str] = frozenset()
    failed: frozenset[str] = frozenset()
    pending: Mapping[str, str] = field(default_factory=dict)
    managed: bool = True
    orphan: bool = False

    @property
    def label(self) -> str:
        """Its id, after those of its parents."""
        return " > ".join((*self.parents, self.id))

    def exhausted(self, node: str) -> bool:
        """Whether its fail count on the node has reached the migration-threshold, so that it may not run there."""
        return self.threshold is not None and self.fail_counts.get(node, 0) >= self.threshold


@dataclass(frozen=True, slots=True)
class ClientShot:
    """A client that requests a page from the floating address.

    `seen` is what it sees (see `hasim.pacemaker.clients`), `servers` are the nodes that answered.
    """

    address: str
    seen: str
    servers: tuple[str, ...] = ()

    @property
    def served(self) -> bool:
        """Whether it gets the page."""
        return self.seen == "ok"


@dataclass(frozen=True, slots=True)
class Snapshot:
    """The cluster at one moment: machines, resources, and the paths between them.

    `hosts` are other hosts on the network such as the gateway, `others` those of them that are not gateways. `lost` are
    the pairs of a node and a host that it cannot reach, `cut` the pairs of nodes that cannot reach each other. `client`
    is None if there is none. `wired` says whether the network is known. `marked` are the places to highlight, each a
    `Pick` as a text.
    """

    nodes: tuple[NodeShot, ...]
    resources: tuple[ResourceShot, ...] = ()
    hosts: tuple[str, ...] = ()
    lost: frozenset[tuple[str, str]] = frozenset()
    cut: frozenset[frozenset[str]] = frozenset()
    others: frozenset[str] = frozenset()
    client: ClientShot | None = None
    wired: bool = True
    marked: frozenset[str] = frozenset()

    @property
    def nowhere(self) -> tuple[ResourceShot, ...]:
        """The resources that the cluster runs on no node."""
        return tuple(resource for resource in self.resources if not (resource.roles or resource.failed))
