"""The interface between the programs on a node and the cluster's daemons.

A running node and a CIB file implement the same protocol, so a tool need not know which of them it works on.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Protocol

from hasim.cib.document import Cib


class NotConnectedError(Exception):
    """No answer from a daemon that the program needs.

    `service` is the daemon's role: "pacemakerd", "cib", "attrd", "controld" or "corosync". `reason` is the system's
    text, e.g. "Connection refused" (nothing listens: the cluster is not running on this node) or "Transport endpoint
    is not connected" (the daemon itself is dead or not ready).
    """

    def __init__(self, service: str = "cib", reason: str = "Transport endpoint is not connected") -> None:
        super().__init__(f"{service}: {reason}")
        self.service = service
        self.reason = reason


@dataclass(frozen=True, slots=True)
class ClusterMember:
    """A node as the membership layer of the local node knows it. `state` is "member" or "lost"."""

    node_id: int
    name: str
    state: str


@dataclass(frozen=True, slots=True)
class PacemakerdStatus:
    """What pacemakerd answers to a ping.

    `state` is in words, e.g. "Pacemaker is running"; `checked` is the time of its last check, epoch seconds.
    """

    state: str
    checked: float


class ClusterConnection(Protocol):
    """What a program on one node can ask of the cluster's daemons. Every method may raise NotConnected.

    On a CIB file, which is not a live cluster, only `query` and `replace` work.
    """

    @property
    def live(self) -> bool:
        """Whether this is a running cluster; False for a CIB file."""

    def query(self) -> Cib:
        """The CIB, with its status section."""

    def replace(self, cib: Cib, client: str = "cibadmin", user: str = "root") -> None:
        """Store a changed CIB. It must derive from the result of a `query` at the same simulated time.

        The implementation maintains the versions (epoch on a configuration change, num_updates on a change of status
        only) and, on a live cluster, cib-last-written and update-origin, -client and -user. Equal content changes
        nothing.
        """

    def update_attribute(
        self, node: str, name: str, value: str | None, *, delay_ms: int | None = None, update_delay: bool = False
    ) -> None:
        """Give a transient attribute a value through the attribute daemon, None to delete it.

        `value` may be "value++" or "value+=n". `delay_ms` is the dampening: it applies when the attribute is
        created, later only with `update_delay`. An empty `node` means the local one.
        """

    def update_attribute_delay(self, name: str, delay_ms: int) -> None:
        """Change the dampening of an attribute and nothing else."""

    def attribute_values(self, name: str) -> dict[str, str]:
        """Node name -> value as the attribute daemon holds it now, in name order; {} for an unknown attribute."""

    def refresh_attributes(self) -> None:
        """Have the attribute daemon write all values into the CIB again."""

    def clear_failures(
        self, resource: str | None, node: str | None, operation: str | None = None, interval_ms: int | None = None
    ) -> None:
        """Have the attribute daemon delete the fail-count- and last-failure- attributes that match (None: all)."""

    def delete_history(self, resource: str, node: str) -> None:
        """Ask the controller to forget one resource instance's history on a node. It answers with one reply."""

    def fail_resource(self, resource: str, node: str) -> None:
        """Ask the controller to record a failed "asyncmon" of a resource instance. It answers with one reply."""

    def refresh_all(self, node: str | None) -> None:
        """Ask the controllers of all nodes (or of `node`) to probe all resources again. They answer with one reply."""

    def replies(self) -> int:
        """How many replies of controllers have arrived since the last call of this method."""

    def remove_node(self, name: str) -> None:
        """Remove a node that has left the cluster permanently."""

    def launcher(self) -> PacemakerdStatus | None:
        """The state that the local pacemakerd reports; None on a Pacemaker Remote node, which has none."""

    def designated_controller(self) -> str:
        """The DC's name as the local controller knows it; "" for none."""

    def controller_state(self, node: str) -> str:
        """The state of a node's controller, e.g. "S_IDLE", "S_NOT_DC"."""

    def members(self) -> list[ClusterMember]:
        """All nodes that the local node's membership layer has ever seen, by id."""

    def quorate(self) -> bool:
        """Whether the local node's partition has quorum."""
