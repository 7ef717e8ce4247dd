"""Events that wait for a frozen daemon.

A process that has received SIGSTOP keeps its state but handles nothing. An event handler declares with :func:`requires`
which daemons it needs. While one of them is frozen, its events are kept in the backlog of their node. They are tried
again, in order, when a daemon continues or ends, so a handler must check that its event still applies.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import wraps
from typing import Any

from hasim.cib import Unsupported
from hasim.cluster.daemons import events
from hasim.cluster.daemons.daemon_state import update_stack
from hasim.cluster.world import Simulation
from hasim.linux.mutable_world import Data, Handler, on
from hasim.linux.world import ScheduledEvent


def is_frozen(sim: Simulation, node: str, *roles: str) -> bool:
    """Return whether one of these daemons of a node is frozen; a controller that waits for one counts as frozen."""
    stack = sim.stacks.get(node)
    if stack is None or not stack.frozen:
        return False
    is_waiting = stack.controller is not None and stack.controller.waiting_for in stack.frozen
    return not stack.frozen.isdisjoint(roles) or (is_waiting and "controld" in roles)


def requires(
    *roles: str, nodes: Callable[[Simulation, ScheduledEvent[Any]], Iterable[str]] | None = None
) -> Callable[[Handler[Data]], Handler[Data]]:
    """Make an event handler wait while one of these daemons is frozen.

    Parameters
    ----------
    *roles : str
        ``corosync``, ``pacemakerd``, or roles of Pacemaker's daemons such as ``controld``.
    nodes : callable, optional
        Returns the nodes whose daemons an event needs. By default that is the event's own node.
    """

    def decorate(handler: Handler[Data]) -> Handler[Data]:
        @wraps(handler)
        def handle(sim: Simulation, event: ScheduledEvent[Data]) -> None:
            if any(stack.frozen for stack in sim.stacks.values()) and any(
                is_frozen(sim, node, *roles) for node in (nodes(sim, event) if nodes else (event.node,))
            ):
                defer(sim, handle, event)
            else:
                handler(sim, event)

        return handle

    return decorate


def defer(sim: Simulation, handler: Handler[Data], event: ScheduledEvent[Data]) -> None:
    """Add an event to the backlog of its node."""
    update_stack(sim, event.node, backlog=(*sim.stacks[event.node].backlog, (handler, event)))


def has_deferred(sim: Simulation, node: str, *types: type) -> bool:
    """Return whether an event of one of these types is in the backlog of a node."""
    return any(type(event.data) in types for _, event in sim.stacks[node].backlog)


@on(events.BacklogDue)
def retry_backlog(sim: Simulation, event: ScheduledEvent[events.BacklogDue]) -> None:
    """Try the deferred events of all nodes again; those that still need a frozen daemon return to the backlog."""
    for node in list(sim.stacks):
        if backlog := sim.stacks[node].backlog:
            update_stack(sim, node, backlog=())
            for handler, deferred in backlog:
                handler(sim, deferred)


def reject_hanging_command(sim: Simulation, node: str, *roles: str) -> None:
    """Raise Unsupported if a command would wait for one of these daemons because it is frozen."""
    if is_frozen(sim, node, *roles):
        raise Unsupported(f"a command that waits for a frozen daemon on {node} (resume it with kill -CONT)")
