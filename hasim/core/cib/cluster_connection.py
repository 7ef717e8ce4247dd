"""The interface between command-line tools and the cluster daemons, with live and file-based implementations."""

from dataclasses import dataclass
from typing import Protocol

from hasim.core.cib.document import Cib


class NotConnectedError(Exception):
    """Raised if a required daemon does not respond.

    `service` is "pacemakerd", "cib", "attrd", "controld" or "corosync". `reason` is the system error: "Connection
    refused" if the cluster is not running, "Transport endpoint is not connected" if the daemon is dead or not ready.
    """

    def __init__(self, service: str = "cib", reason: str = "Transport endpoint is not connected") -> None:
        super().__init__(f"{service}: {reason}")
        self.service = service
        self.reason = reason

    @property
    def status(self) -> int:
        """The exit status of a Pacemaker tool that reports this error."""
        return 102  # CRM_EX_DISCONNECT


class MissingCibFileError(NotConnectedError):
    """Raised if `CIB_file` names a file that does not exist."""

    def __init__(self) -> None:
        super().__init__("cib", "No such device or address")

    @property
    def status(self) -> int:
        """The exit status for a missing object."""
        return 105  # CRM_EX_NOSUCH


@dataclass(frozen=True, slots=True)
class ClusterMember:
    """A node as seen by the local membership layer. `state` is "member" or "lost"."""

    node_id: int
    name: str
    state: str


@dataclass(frozen=True, slots=True)
class PacemakerdStatus:
    """The reply of pacemakerd to a ping: a state such as "Pacemaker is running", and its time in epoch seconds."""

    state: str
    checked: float


class ClusterConnection(Protocol):
    """The interface to the cluster daemons.

    Any method may raise NotConnectedError. A CIB file supports only `query` and `replace`.
    """

    @property
    def live(self) -> bool:
        """Whether this is a running cluster; False for a CIB file."""

    def query(self) -> Cib:
        """Return the CIB, including its status."""

    def replace(self, cib: Cib, client: str = "cibadmin", user: str = "root") -> None:
        """Store a changed CIB, which must be based on the result of a `query` at the same simulated time.

        The implementation increments epoch if the configuration changed, or num_updates if only the status changed. A
        live cluster also sets cib-last-written, update-origin, update-client and update-user. Storing an unchanged CIB
        has no effect.
        """

    def update_attribute(
        self, node: str, name: str, value: str | None, *, delay_ms: int | None = None, update_delay: bool = False
    ) -> None:
        """Set a transient attribute through the attribute daemon, or delete it if `value` is None.

        `value` may be "value++" or "value+=n". The dampening `delay_ms` applies to a new attribute, and to an existing
        attribute only if `update_delay` is true. An empty `node` means the local node.
        """

    def update_attribute_delay(self, name: str, delay_ms: int) -> None:
        """Change only the dampening of an attribute."""

    def attribute_values(self, name: str) -> dict[str, str]:
        """Return the attribute daemon's current values by node, sorted by node name; empty for an unknown attribute."""

    def refresh_attributes(self) -> None:
        """Ask the attribute daemon to rewrite all values to the CIB."""

    def clear_failures(
        self, resource: str | None, node: str | None, operation: str | None = None, interval_ms: int | None = None
    ) -> None:
        """Ask the attribute daemon to delete the matching fail count and last-failure attributes. None matches all."""

    def delete_history(self, resource: str, node: str) -> None:
        """Ask the controller to delete a resource instance's history on a node. The controller sends one reply."""

    def fail_resource(self, resource: str, node: str) -> None:
        """Ask the controller to record a failed "asyncmon" operation for a resource instance and send one reply."""

    def refresh_all(self, node: str | None) -> None:
        """Ask the controllers of all nodes, or of `node`, to reprobe all resources. One reply is sent."""

    def replies(self) -> int:
        """Return the number of controller replies received since the previous call."""

    def remove_node(self, name: str) -> None:
        """Remove a node that has left the cluster permanently."""

    def launcher(self) -> PacemakerdStatus | None:
        """Return the status of the local pacemakerd, or None on a Pacemaker Remote node."""

    def designated_controller(self) -> str:
        """Return the name of the DC as known locally, or ""."""

    def controller_state(self, node: str) -> str:
        """Return the state of a node's controller, such as "S_IDLE" or "S_NOT_DC"."""

    def members(self) -> list[ClusterMember]:
        """Return every node that the local membership layer has seen, sorted by id."""

    def quorate(self) -> bool:
        """Return whether the local partition has quorum."""
