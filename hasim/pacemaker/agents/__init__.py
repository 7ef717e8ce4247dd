"""Resource agents: what the executor runs to start, stop and monitor a resource.

To add one, write a module here with a class and its registration::

    @agent("ocf:heartbeat:Thing")
    class Thing(Agent):
        def running(self, machine, parameters):     # the real state, whatever the cluster believes
            return machine.file("/run/thing") is not None

        def monitor(self, call):
            return Done(OK if self.running(call.machine, call.parameters) else NOT_RUNNING, after=50)

        def start(self, call):
            call.put(call.machine.with_file("/run/thing", ""))
            return Done(OK, after=200)

        def stop(self, call):
            call.put(call.machine.without_file("/run/thing"))
            return Done(OK, after=100)

Every action returns :class:`ActionResult` (its exit status and its duration in ms) or :class:`ActionPending` (call it again later, in
the phase given). It never waits, and uses nothing but its :class:`AgentCall`. ``start`` of a running resource and ``stop``
of a stopped one return OK; a monitor of a stopped one returns NOT_RUNNING. The registration makes the agent known to
the cluster, to crm and pcs, and to clusters made from a user's own CIB.
"""

from hasim.pacemaker.agents.base import (
    ERROR,
    NOT_CONFIGURED,
    NOT_INSTALLED,
    NOT_RUNNING,
    OK,
    PROMOTED,
    UNIMPLEMENTED,
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    find_agent,
    format_agent_name,
    is_running,
    list_agents,
    register_agent,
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
    "format_agent_name",
    "is_running",
    "list_agents",
    "register_agent",
]
