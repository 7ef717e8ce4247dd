"""The ``ocf:pacemaker:remote`` agent, which manages the connection to a Pacemaker Remote node.

The controller executes the operations itself, so the resource has no process on any machine.
"""

from collections.abc import Mapping
from dataclasses import replace
from typing import ClassVar

from hasim.core.cib import is_number
from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import ConnectFailure, connect, resolve
from hasim.simulator.stack.agents import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.ocf import ERROR, NOT_RUNNING, OK
from hasim.simulator.stack.daemons.daemon_state import get_controller, set_controller
from hasim.simulator.stack.remote import connection
from hasim.simulator.stack.remote.daemon import PORT, read_authkey
from hasim.simulator.stack.remote.router_node import get_remoted, is_linked

HANDSHAKE_MS = 550
"""The measured duration of the connection handshake, in milliseconds."""
RETRY_INTERVAL_MS = 1000
RETRY_CUTOFF_MS = 3000
"""The remaining start timeout in milliseconds at or below which a failed connection attempt is not retried."""
DEFAULT_START_TIMEOUT_MS = 60_000
"""The timeout in milliseconds for a start that has no configured timeout."""
UNKNOWN_HOST = "Name or service not known"


@register_agent("ocf:pacemaker:remote")
class RemoteConnectionAgent(ResourceAgent):
    """A connection to a Pacemaker Remote node."""

    checks = "remote"
    wide = True
    in_executor: ClassVar[bool] = True
    parameters = ("server", "port", "reconnect_interval")
    reloadable = frozenset({"reconnect_interval"})

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return False, because a connection exists only in the controller."""
        return False

    def _find_connection_error(self, call: AgentCall) -> str:
        """Return the reason a connection cannot be established, or an empty string if there is no problem."""
        name = call.request.resource
        address = resolve(call.sim, call.node, call.parameters.get("server") or call.parameters.get("addr") or name)
        if address is None:
            return UNKNOWN_HOST
        port_text = call.parameters.get("port", "")
        port = int(port_text) if is_number(port_text) else PORT
        peer = connect(call.sim, call.node, address, port)
        if isinstance(peer, ConnectFailure):
            return peer.value
        remoted = get_remoted(call.sim, peer)
        # Only a daemon on the machine that is named after the resource accepts the connection.
        if peer != name or remoted is None or remoted.port != port or remoted.leaving:
            return ConnectFailure.REFUSED.value
        remote_key = read_authkey(call.sim, peer)
        is_trusted = remote_key and remote_key == read_authkey(call.sim, call.node)
        return "" if is_trusted else "Key was rejected by service"

    def start(self, call: AgentCall) -> ActionOutcome:
        """Connect to the remote node, retrying until the timeout is nearly reached."""
        name = call.request.resource
        reason = self._find_connection_error(call)
        if reason:
            remaining_ms = (call.request.timeout or DEFAULT_START_TIMEOUT_MS) - call.elapsed
            if remaining_ms > RETRY_CUTOFF_MS:
                return ActionPending("", RETRY_INTERVAL_MS)
            return ActionResult(
                ERROR, f"{reason} without enough time to retry", after=0, status=ExecutionStatus.TIMEOUT
            )
        if call.phase != "trusted":
            return ActionPending("trusted", HANDSHAKE_MS)
        connection.connect(call.sim, call.node, name)
        if call.request.operation == "start":  # In a migration, the node is already up.
            connection.mark_node_up(call.sim, call.node, name)
        return ActionResult(OK, after=0)

    def migrate_from(self, call: AgentCall) -> ActionOutcome:
        """Take over the connection from another node without affecting the remote node's resources."""
        return self.start(call)

    def migrate_to(self, call: AgentCall) -> ActionOutcome:
        """Prepare for another node to take over the connection."""
        state = connection.get_connection(call.sim, call.node, call.request.resource)
        if state is not None:
            connections = {**get_controller(call.sim, call.node).connections}
            connections[call.request.resource] = replace(state, awaited=True, taken=False)
            set_controller(call.sim, call.node, connections=connections)
        return ActionResult(OK, after=0)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Close the connection, which takes the remote node offline unless another node has taken it over."""
        name = call.request.resource
        state = connection.get_connection(call.sim, call.node, name)
        # During a migration, the other node gets half of the timeout to take over.
        if state is not None and state.awaited and call.elapsed < call.request.timeout // 2:
            return ActionPending("", RETRY_INTERVAL_MS)
        connection.close(call.sim, call.node, name)
        if state is None or not state.taken:
            connection.mark_node_down(call.sim, call.node, name)
        return ActionResult(OK, after=0)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check that the remote node responds within the operation's timeout."""
        name = call.request.resource
        state = connection.get_connection(call.sim, call.node, name)
        if state is None or state.taken:
            return ActionResult(NOT_RUNNING, "Remote connection inactive", after=0)
        if state.broken:
            return ActionResult(ERROR, "Lost connection to remote executor", after=0, status=ExecutionStatus.ERROR)
        if is_linked(call.sim, call.node, name):
            return ActionResult(OK, after=1)
        if call.elapsed < call.request.timeout:
            return ActionPending("asked", min(RETRY_INTERVAL_MS, call.request.timeout - call.elapsed))
        connection.drop_unresponsive(call.sim, call.node, name)
        return ActionResult(ERROR, "Remote executor did not respond", after=0, status=ExecutionStatus.TIMEOUT)

    def reload(self, call: AgentCall) -> ActionOutcome:
        """Accept a new reconnect_interval, which only the scheduler uses."""
        return ActionResult(OK, after=0)

    def reload_agent(self, call: AgentCall) -> ActionOutcome:
        """Handle ``reload-agent``, the newer name for ``reload``."""
        return self.reload(call)
