"""The implementation of `ClusterConnection` for a program on a node of the simulated cluster."""

from collections.abc import Callable

from hasim.core.cib import Cib
from hasim.simulator.stack.corosync.totem import get_delivery_delay
from hasim.simulator.stack.daemons import attributes, status_edits
from hasim.simulator.stack.daemons.action_dispatch import clear_fail_counts
from hasim.simulator.stack.daemons.backlog import is_frozen, reject_hanging_command
from hasim.simulator.stack.daemons.cibstore import get_cib, update_configuration, update_status
from hasim.simulator.stack.daemons.cleanup import request_delete, request_failure, request_reprobe
from hasim.simulator.stack.daemons.controller import find_dc
from hasim.simulator.stack.daemons.daemon_state import get_controller, update_stack
from hasim.simulator.stack.fencing.client import FencerClient
from hasim.simulator.stack.primitive_lookup import find_primitive_reference
from hasim.simulator.stack.remote.router_node import find_router_node
from hasim.simulator.stack.support.agent_notices import find_agent_notices
from hasim.simulator.stack.support.settings import find_unsimulated_settings, format_setting_warnings
from hasim.simulator.stack.support.unsupported import reject_unsupported
from hasim.simulator.stack.world import Simulation

REFUSED = "Connection refused"
NOT_CONNECTED = "Transport endpoint is not connected"
RUNNING = "Pacemaker is running"
STOPPING = "Pacemaker is shutting down"


class DaemonUnreachableError(Exception):
    """Raised when a daemon does not respond.

    `service` is "pacemakerd", "cib", "attrd", "controld", or "corosync". `reason` is the system error message.
    """

    def __init__(self, service: str, reason: str) -> None:
        super().__init__(f"{service}: {reason}")
        self.service = service
        self.reason = reason


def _rebase_change(before: Cib, after: Cib, present: Cib) -> Cib:
    """Apply a change that was made to an older CIB to the current CIB, section by section."""
    # A changed section replaces the current one as a whole.
    for old, new in ((before.configuration, after.configuration), (before.status, after.status)):
        if new is not old:
            present = present.with_section(new)
    return present


class LiveCluster(FencerClient):
    """The cluster as seen from a machine. Every method raises ``error`` if the daemon that it needs is not running.

    If ``local`` is a Pacemaker Remote node, requests go to the daemons on ``node``, the cluster node connected to it.
    """

    live = True
    error: Callable[[str, str], Exception] = DaemonUnreachableError
    """A factory for the exception to raise, called with the daemon's role and the system error message."""

    def __init__(self, sim: Simulation, node: str) -> None:
        self.sim = sim
        self.local = node
        self.warn: Callable[[str], object] = lambda _: None
        """A callback that receives a warning when a change adds a setting that is not simulated."""

    @property
    def node(self) -> str:  # type: ignore[override]
        """The node whose daemons handle the requests."""
        return find_router_node(self.sim, self.local) or self.local

    def _require_cib(self) -> None:
        """Raise an error unless the CIB manager responds. The error names pacemakerd if that is down too."""
        reject_hanging_command(self.sim, self.node, "based")
        stack = self.sim.stacks[self.node]
        if stack.launcher is None and stack.cib is None:
            raise self.error("pacemakerd", REFUSED)
        if stack.cib is None:
            raise self.error("cib", NOT_CONNECTED)

    def query(self) -> Cib:
        """Return the node's copy of the CIB."""
        self._require_cib()
        return get_cib(self.sim, self.node)

    def replace(self, cib: Cib, client: str = "cibadmin", user: str = "root") -> None:
        """Store a modified CIB. `update_configuration` sets its version and author.

        Every change goes through Corosync, even on the local node, so it waits while the ring has lost its token.
        """
        self._require_cib()
        reject_hanging_command(self.sim, self.node, "corosync")
        if cib.configuration is not get_cib(self.sim, self.node).configuration:
            reject_unsupported(cib, self.sim.machines[self.node], self.sim.stub_agents)
            self._warn_about_additions(get_cib(self.sim, self.node), cib)
        while delay_ms := get_delivery_delay(self.sim, self.node):
            before = get_cib(self.sim, self.node)
            self.sim.wait(delay_ms)
            self._require_cib()
            cib = _rebase_change(before, cib, get_cib(self.sim, self.node))
        update_configuration(self.sim, self.node, cib, client, user)

    def _warn_about_additions(self, old: Cib, new: Cib) -> None:
        """Warn about the settings and agents that a change adds and that are not fully simulated."""
        known = find_unsimulated_settings(old)
        added = {use: support for use, support in find_unsimulated_settings(new).items() if use not in known}
        for warning in format_setting_warnings(added):
            self.warn(warning)
        notices = find_agent_notices(self.sim, self.node, new)
        shown = find_agent_notices(self.sim, self.node, old, notices) if notices else {}
        for resource, notice in notices.items():
            if notice != shown.get(resource):
                self.warn(notice.describe())

    def _require_attrd(self) -> None:
        reject_hanging_command(self.sim, self.node, "attrd")
        if self.sim.stacks[self.node].attributes is None:
            self._require_cib()
            raise self.error("attrd", NOT_CONNECTED)

    def update_attribute(
        self, node: str, name: str, value: str | None, *, delay_ms: int | None = None, update_delay: bool = False
    ) -> None:
        """Set a transient attribute, or delete it if the value is None."""
        self._require_attrd()
        host = node or self.local
        attributes.update(self.sim, self.node, host, name, value, delay=delay_ms, set_delay=update_delay)

    def update_attribute_delay(self, name: str, delay_ms: int) -> None:
        """Change an attribute's dampening but not its value."""
        self._require_attrd()
        host, old = self.local, attributes.get_value(self.sim, self.node, self.local, name)
        attributes.update(self.sim, self.node, host, name, old, delay=delay_ms, set_delay=True)

    def attribute_values(self, name: str) -> dict[str, str]:
        """Return the attribute daemon's values for an attribute, keyed by node."""
        self._require_attrd()
        daemon = self.sim.stacks[self.node].attributes
        attribute = daemon.attributes.get(name) if daemon else None
        return dict(sorted(attribute.values.items())) if attribute else {}

    def refresh_attributes(self) -> None:
        """Rewrite all attributes to the CIB."""
        self._require_attrd()
        attributes.write_all(self.sim, self.node)

    def clear_failures(
        self, resource: str | None, node: str | None, operation: str | None = None, interval_ms: int | None = None
    ) -> None:
        """Delete the matching fail count and last-failure attributes. None matches everything."""
        self._require_attrd()
        task = f"{operation}_{interval_ms or 0}" if operation else ""
        hosts = [node] if node else attributes.list_attrd_nodes(self.sim, self.node)
        for host in hosts:
            clear_fail_counts(self.sim, self.node, host, resource, task)

    def _require_controller(self) -> None:
        reject_hanging_command(self.sim, self.node, "controld")
        controller = self.sim.stacks[self.node].controller
        if controller is None:
            self._require_cib()
            raise self.error("controld", NOT_CONNECTED)

    def delete_history(self, resource: str, node: str) -> None:
        """Ask a node's controller to delete a resource's history. The controller sends one reply."""
        self._require_controller()
        request_delete(self.sim, self.node, resource, node)

    def fail_resource(self, resource: str, node: str) -> None:
        """Ask a node's controller to record a resource failure. The controller sends one reply."""
        self._require_controller()
        reference = find_primitive_reference(get_cib(self.sim, self.node), resource)
        if reference is not None:
            request_failure(self.sim, self.node, reference, node)

    def refresh_all(self, node: str | None) -> None:
        """Ask one or all controllers to delete all resource histories and reprobe. One reply is sent."""
        self._require_controller()
        request_reprobe(self.sim, self.node, node)

    def replies(self) -> int:
        """Return how many replies have arrived since the last call."""
        count = self.sim.stacks[self.node].replies
        update_stack(self.sim, self.node, replies=0)
        return count

    def remove_node(self, name: str) -> None:
        """Remove the CIB state and transient attributes of a node that has left the cluster."""
        self._require_controller()
        cib = get_cib(self.sim, self.node)
        state = next((state for state in cib.status.children if state.get("uname") == name), None)
        attributes.forget_host(self.sim, self.node, name)
        if state is not None:
            update_status(self.sim, self.node, lambda section: status_edits.drop_state(section, state.id))

    def designated_controller(self) -> str:
        """Return the DC according to the local controller, or an empty string."""
        self._require_controller()
        if is_frozen(self.sim, self.node, "corosync"):
            return get_controller(self.sim, self.node).dc
        return find_dc(self.sim, self.node)

    def controller_state(self, node: str) -> str:
        """Return the state of a node's controller, such as S_IDLE."""
        self._require_controller()
        reject_hanging_command(self.sim, node, "controld")
        if node != self.node:
            reject_hanging_command(self.sim, self.node, "corosync")
        controller = self.sim.stacks[node].controller if node in self._list_members() else None
        if controller is None:
            raise self.error("controld", "No such device or address")
        return controller.state

    def launcher_state(self) -> str:
        """Return pacemakerd's response to a ping: running or shutting down."""
        reject_hanging_command(self.sim, self.local, "pacemakerd")
        launcher = self.sim.stacks[self.local].launcher
        if launcher is None:
            raise self.error("pacemakerd", REFUSED)
        return STOPPING if launcher.stopping else RUNNING

    def _list_members(self) -> list[str]:
        corosync = self.sim.stacks[self.node].corosync
        return list(corosync.members) if corosync else []

    def list_known_peers(self) -> list[tuple[int, str, bool]]:
        """Return every node that Corosync has seen, as (node id, name, whether it is a member), sorted by id."""
        corosync = self.sim.stacks[self.node].corosync
        if corosync is None:
            raise self.error("corosync", REFUSED)
        return sorted((peer.node_id, peer.name, peer.joined) for peer in corosync.seen.values())

    def quorate(self) -> bool:
        """Return whether the local partition has quorum."""
        corosync = self.sim.stacks[self.node].corosync
        if corosync is None:
            raise self.error("corosync", REFUSED)
        return corosync.quorate
