"""The agent ``ocf:pacemaker:remote``: a resource that is the connection of a cluster node to a Pacemaker Remote node.

The controller itself carries out the operations; the resource has no process on any machine.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import ClassVar

from hasim.linux.fast_replace import replace
from hasim.linux.machine import Machine
from hasim.linux.reachability import NoAnswer, connect, resolve
from hasim.pacemaker.agents.base import ERROR, NOT_RUNNING, OK, Again, Agent, Call, Done, Outcome, agent
from hasim.pacemaker.daemon_state import controller_of, set_controller
from hasim.pacemaker.remote import connection
from hasim.pacemaker.remote.daemon import PORT, key_of
from hasim.pacemaker.remote.router_node import linked, remoted_of

TIMED_OUT, FAILED = 2, 4
"""Execution statuses: no answer in time, and an operation that could not be run to its end."""
HANDSHAKE = 550
"""Ms that the two ends need to trust each other, as measured."""
RETRY = 1000
LAST_TRY = 3000
"""A failed attempt to connect is the last if no more than these ms are left until the timeout of the start."""
UNLIMITED = 60_000
"""Ms for a start that was given no timeout."""
UNKNOWN_HOST = "Name or service not known"


@agent("ocf:pacemaker:remote")
class Remote(Agent):
    """A connection to a Pacemaker Remote node."""

    wide = True
    in_executor: ClassVar[bool] = True
    parameters = ("server", "port", "reconnect_interval")
    reloadable = frozenset({"reconnect_interval"})
    timeouts: ClassVar[Mapping[str, int]] = {"start": 60, "monitor": 30, "migrate_to": 60, "migrate_from": 60}

    def running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Always false: a connection has no process on the machine, only the controller knows of it."""
        return False

    def _problem(self, call: Call) -> str:
        """Why no connection can be made now; "" if it can."""
        name = call.request.resource
        address = resolve(call.stage, call.node, call.parameters.get("server") or call.parameters.get("addr") or name)
        if address is None:
            return UNKNOWN_HOST
        text = call.parameters.get("port", "")
        port = int(text) if text.isdecimal() else PORT
        found = connect(call.stage, call.node, address, port)
        if isinstance(found, NoAnswer):
            return found.value
        remoted = remoted_of(call.stage, found)
        if found != name or remoted is None or remoted.port != port or remoted.leaving:
            return NoAnswer.REFUSED.value
        trusted = key_of(call.stage, found) and key_of(call.stage, found) == key_of(call.stage, call.node)
        return "" if trusted else "Key was rejected by service"

    def start(self, call: Call) -> Outcome:
        """Connect, again and again until it works or too little time is left."""
        name = call.request.resource
        reason = self._problem(call)
        if reason:
            if call.elapsed + LAST_TRY < (call.request.timeout or UNLIMITED):
                return Again("", RETRY)
            return Done(ERROR, f"{reason} without enough time to retry", 0, TIMED_OUT)
        if call.phase != "trusted":
            return Again("trusted", HANDSHAKE)
        connection.open_to(call.stage, call.node, name)
        if call.request.operation == "start":
            connection.up(call.stage, call.node, name)
        return Done(OK, after=0)

    def migrate_from(self, call: Call) -> Outcome:
        """Take the connection over from another node, which changes nothing for what runs there."""
        return self.start(call)

    def migrate_to(self, call: Call) -> Outcome:
        """Expect that another node takes the connection over."""
        known = connection.connection_of(call.stage, call.node, call.request.resource)
        if known is not None:
            kept = {**controller_of(call.stage, call.node).connections}
            kept[call.request.resource] = replace(known, awaited=True, taken=False)
            set_controller(call.stage, call.node, connections=kept)
        return Done(OK, after=0)

    def stop(self, call: Call) -> Outcome:
        """Close the connection. Unless another node has taken it over, the Pacemaker Remote node is gone for now."""
        name = call.request.resource
        known = connection.connection_of(call.stage, call.node, name)
        if known is not None and known.awaited and call.elapsed < call.request.timeout // 2:
            return Again("", RETRY)
        connection.close(call.stage, call.node, name)
        if known is None or not known.taken:
            connection.down(call.stage, call.node, name)
        return Done(OK, after=0)

    def monitor(self, call: Call) -> Outcome:
        """Ask the other end for a sign of life, and wait for it as long as the operation may take."""
        name = call.request.resource
        known = connection.connection_of(call.stage, call.node, name)
        if known is None or known.taken:
            return Done(NOT_RUNNING, "Remote connection inactive", 0)
        if known.broken:
            return Done(ERROR, "Lost connection to remote executor", 0, FAILED)
        if linked(call.stage, call.node, name):
            return Done(OK, after=1)
        if call.elapsed < call.request.timeout:
            return Again("asked", min(RETRY, call.request.timeout - call.elapsed))
        connection.silent(call.stage, call.node, name)
        return Done(ERROR, "Remote executor did not respond", 0, TIMED_OUT)

    def reload(self, call: Call) -> Outcome:
        """Accept another reconnect_interval, which only the scheduler looks at."""
        return Done(OK, after=0)

    def reload_agent(self, call: Call) -> Outcome:
        """The same under its newer name."""
        return self.reload(call)
