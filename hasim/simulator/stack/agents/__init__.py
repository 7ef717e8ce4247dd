"""Resource agents, which the executor runs to start, stop, and monitor resources.

To add one, subclass :class:`ResourceAgent` in a module of this package and decorate it with :func:`register_agent`.
See ``docs/how-to/extend.md`` for an example.

An action never blocks. It returns an :class:`ActionResult` with its exit status and duration, or an
:class:`ActionPending` to be called again later. Starting a running resource and stopping a stopped one return OK;
monitoring a stopped one returns NOT_RUNNING.
"""

from hasim.simulator.stack.agents.base import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    find_agent,
    find_installed_agent,
    format_agent_name,
    is_running,
    is_stub,
    list_agents,
    register_agent,
    resolve_agent,
)
from hasim.simulator.stack.agents.ocf import (
    ERROR,
    NOT_CONFIGURED,
    NOT_INSTALLED,
    NOT_RUNNING,
    OK,
    PROMOTED,
    UNIMPLEMENTED,
)

__all__ = [
    "ERROR",
    "NOT_CONFIGURED",
    "NOT_INSTALLED",
    "NOT_RUNNING",
    "OK",
    "PROMOTED",
    "UNIMPLEMENTED",
    "ActionOutcome",
    "ActionPending",
    "ActionResult",
    "AgentCall",
    "ResourceAgent",
    "find_agent",
    "find_installed_agent",
    "format_agent_name",
    "is_running",
    "is_stub",
    "list_agents",
    "register_agent",
    "resolve_agent",
]
