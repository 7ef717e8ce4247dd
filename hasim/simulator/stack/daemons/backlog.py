"""Deferral of events while a daemon is frozen.

A process that has received SIGSTOP keeps its state but handles no events. An event handler declares the daemons that it
needs with :func:`requires`. While any of them is frozen, the handler's events are queued in the node's backlog. They
are retried in order when a daemon resumes or exits, so a handler must check that its event still applies.
"""

from collections.abc import Callable, Iterable
from functools import wraps
from operator import attrgetter
from typing import Any

from hasim.core.cib import Unsupported
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.engine.event_loop import Handler
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.daemon_state import update_stack
from hasim.simulator.stack.world import Simulation

_get_frozen = attrgetter("frozen")


def is_frozen(sim: Simulation, node: str, *roles: str) -> bool:
    """Return whether any of the given daemons is frozen. A controller blocked on a frozen daemon counts as frozen."""
    stack = sim.stacks.get(node)
    if stack is None or not stack.frozen:
        return False
    is_waiting = stack.controller is not None and stack.controller.waiting_for in stack.frozen
    return not stack.frozen.isdisjoint(roles) or (is_waiting and "controld" in roles)


def requires[Data](
    *roles: str, nodes: Callable[[Simulation, ScheduledEvent[Any]], Iterable[str]] | None = None
) -> Callable[[Handler[Data]], Handler[Data]]:
    """Defer an event handler while any of the given daemons is frozen.

    Parameters
    ----------
    *roles : str
        ``corosync``, ``pacemakerd``, or roles of Pacemaker's daemons such as ``controld``.
    nodes : callable, optional
        Returns the nodes whose daemons an event needs. By default that is the event's own node.
    """

    def must_wait(sim: Simulation, event: ScheduledEvent[Any]) -> bool:
        if nodes is None:
            return is_frozen(sim, event.node, *roles)
        return any(is_frozen(sim, node, *roles) for node in nodes(sim, event))

    def decorate(handler: Handler[Data]) -> Handler[Data]:
        @wraps(handler)
        def handle(sim: Simulation, event: ScheduledEvent[Data]) -> None:
            is_anything_frozen = any(map(_get_frozen, sim.stacks.values()))
            if is_anything_frozen and must_wait(sim, event):
                defer(sim, handle, event)
            else:
                handler(sim, event)

        return handle

    return decorate


def defer[Data](sim: Simulation, handler: Handler[Data], event: ScheduledEvent[Data]) -> None:
    """Add an event to the backlog of its node."""
    update_stack(sim, event.node, backlog=(*sim.stacks[event.node].backlog, (handler, event)))


def has_deferred(sim: Simulation, node: str, *types: type) -> bool:
    """Return whether a node's backlog contains an event of any of the given types."""
    return any(type(event.data) in types for _, event in sim.stacks[node].backlog)


@on(events.BacklogDue)
def retry_backlog(sim: Simulation, event: ScheduledEvent[events.BacklogDue]) -> None:
    """Retry the deferred events of all nodes. Events that still need a frozen daemon are deferred again."""
    for node in list(sim.stacks):
        if backlog := sim.stacks[node].backlog:
            update_stack(sim, node, backlog=())
            for handler, deferred in backlog:
                handler(sim, deferred)


def reject_hanging_command(sim: Simulation, node: str, *roles: str) -> None:
    """Raise Unsupported if a command would hang because any of the given daemons is frozen."""
    if is_frozen(sim, node, *roles):
        raise Unsupported(f"a command that waits for a frozen daemon on {node} (resume it with kill -CONT)")
